package password

import (
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/xdg-go/scram"
)

// TestVerifiersOfPostgreSQL: each line of the file has what PostgreSQL 15 stored in pg_authid for a password.
func TestVerifiersOfPostgreSQL(t *testing.T) {
	text, err := os.ReadFile("testdata/verifiers.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		want, quoted, _ := strings.Cut(strings.TrimSpace(line), " ")
		password, err := strconv.Unquote(quoted)
		theirs, ok := Credentials(want)
		if err != nil || !ok {
			t.Fatalf("line not understood: %s", line)
		}
		if got := format(derive(prepare(password), theirs.KeyFactors)); got != want || !Fits(want, "u", password) {
			t.Errorf("%s: got %s, want %s", quoted, got, want)
		}
	}
}

// TestVerifiersOfEarlierReleases: they left SASLprep to the library, and what they stored still fits.
func TestVerifiersOfEarlierReleases(t *testing.T) {
	for _, password := range []string{"plain", "a\u200bb", "\u00ad", "\u1d2c", "a\u1806b", "\u00aa\u0340"} {
		client, err := scram.SHA256.NewClient("", password, "")
		if err != nil {
			t.Fatal(err)
		}
		stored, err := client.GetStoredCredentialsWithError(scram.KeyFactors{Salt: "salt", Iters: Iterations})
		if verifier := format(stored); err != nil || !Fits(verifier, "u", password) || Fits(verifier, "u", password+"x") {
			t.Errorf("%+q does not fit its verifier alone: %v", password, err)
		}
	}
}
