package specs

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
)

// shownMax is how many permutations a pin shows in full. A digest stands for each further one.
const shownMax = 8

const permutationBegins = "\nstarting permutation: "

// pinned returns those permutations of an output that are not as expected.
func pinned(got, expected string) string {
	permutations := func(output string) []string {
		return strings.Split(strings.Join(sortRows(output), "\n"), permutationBegins)
	}
	var b strings.Builder
	wanted, shown := permutations(expected), 0
	for i, text := range permutations(got) {
		switch steps, _, _ := strings.Cut(text, "\n"); {
		case slices.Contains(wanted, text):
		case i == 0:
			b.WriteString(text)
		case shown < shownMax:
			b.WriteString(permutationBegins + text)
			shown++
		default:
			fmt.Fprintf(&b, "%.4x: %s\n", sha256.Sum256([]byte(text)), steps)
		}
	}
	fmt.Fprintf(&b, "\npermutations run: %d\n", strings.Count(got, permutationBegins))
	return b.String()
}

func pinPath(name string) string {
	return filepath.Join("testdata", "pinned"+harness.SuiteVersion, name+".out")
}

// checkPin compares the output of a spec that is known to differ with its pin. With -rewrite it writes the pin.
func checkPin(t *testing.T, name, got, expected string) {
	path, now := pinPath(name), pinned(got, expected)
	if golden.Rewriting() {
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(now), 0o644)); err != nil {
			t.Fatal(err)
		}
		return
	}
	was, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("%s is missing: make isolation SPEC=%s REWRITE=1 writes it", path, name)
	} else if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Split(string(was), "\n"), strings.Split(now, "\n")); diff != "" {
		t.Errorf("the output is not that of %s (-pinned +got):\n%s", path, diff)
	}
}
