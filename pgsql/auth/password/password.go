// Package password makes and checks verifiers as pg_authid.rolpassword has them.
// https://www.postgresql.org/docs/15/catalog-pg-authid.html
package password

import (
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/xdg-go/scram"
)

const (
	// Iterations is the default of scram_iterations.
	Iterations = 4096
	// IterationsMax is the most that this server computes: a client could keep it busy for hours.
	IterationsMax = 1 << 20

	saltBytes = 16
)

var (
	scramText = regexp.MustCompile(`^SCRAM-SHA-256\$(\d+):([^$]+)\$([^:]+):(.+)$`)
	md5Text   = regexp.MustCompile(`^md5[0-9a-f]{32}$`)
)

// SCRAM makes the verifier of a password, with a salt from a random seed.
func SCRAM(password, seed string, iterations int) string {
	salt := sha256.Sum256([]byte(seed))
	return format(derive(prepare(password), scram.KeyFactors{Salt: string(salt[:saltBytes]), Iters: iterations}))
}

// Mock makes one that no password fits, the same for the same seed.
func Mock(seed string) string {
	salt, key := sha256.Sum256([]byte(seed)), make([]byte, sha256.Size)
	return format(scram.StoredCredentials{KeyFactors: scram.KeyFactors{Salt: string(salt[:saltBytes]), Iters: Iterations}, StoredKey: key, ServerKey: key})
}

func derive(prepared string, factors scram.KeyFactors) scram.StoredCredentials {
	client, _ := scram.SHA256.NewClientUnprepped("", prepared, "")
	c, _ := client.GetStoredCredentialsWithError(factors) // without keys it fits nothing
	return c
}

func format(c scram.StoredCredentials) string {
	text := base64.StdEncoding.EncodeToString
	return fmt.Sprintf("SCRAM-SHA-256$%d:%s$%s:%s", c.Iters, text([]byte(c.Salt)), text(c.StoredKey), text(c.ServerKey))
}

// Credentials reads a verifier for SCRAM.
func Credentials(verifier string) (c scram.StoredCredentials, ok bool) {
	m := scramText.FindStringSubmatch(verifier)
	if m == nil {
		return c, false
	}
	salt, err := base64.StdEncoding.DecodeString(m[2])
	c.Salt = string(salt)
	c.Iters, _ = strconv.Atoi(m[1])
	c.StoredKey, _ = base64.StdEncoding.DecodeString(m[3])
	c.ServerKey, _ = base64.StdEncoding.DecodeString(m[4])
	return c, err == nil && c.Iters > 0 && len(c.StoredKey) == sha256.Size && len(c.ServerKey) == sha256.Size
}

// MD5 is the old verifier of a password with the user's name, and a client's answer of its digits with a salt.
func MD5(secret, salt string) string { return fmt.Sprintf("md5%x", md5.Sum([]byte(secret+salt))) }

// IsMD5 tells whether a text is such a verifier.
func IsMD5(text string) bool { return md5Text.MatchString(text) }

// Fits tells whether a verifier is that of a user's password.
func Fits(verifier, user, password string) bool {
	if c, ok := Credentials(verifier); ok {
		fits := func(prepared string) bool { return hmac.Equal(derive(prepared, c.KeyFactors).StoredKey, c.StoredKey) }
		return c.Iters <= IterationsMax && slices.ContainsFunc(slices.Compact([]string{prepare(password), prepareStrictly(password)}), fits)
	}
	return hmac.Equal([]byte(MD5(password, user)), []byte(verifier))
}
