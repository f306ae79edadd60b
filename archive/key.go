package archive

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"filippo.io/age"
)

// keyRing has the keys of an environment. Any of them may decrypt an object, and the label says which one encrypts. An empty
// one leaves objects as they are.
type keyRing []*age.X25519Identity

// NewKey returns the text of a new key, as age-keygen would.
func NewKey() (string, error) {
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		return "", err
	}
	return identity.String(), nil
}

// KeyFingerprint names the first key that an environment has; "" for none.
func KeyFingerprint(getenv func(string) string) (string, error) {
	ring, err := loadKeys(getenv)
	return ring.first(), err
}

func loadKeys(getenv func(string) string) (ring keyRing, _ error) {
	text, file := getenv("POLYREME_ARCHIVE_KEY"), getenv("POLYREME_ARCHIVE_KEY_FILE")
	switch {
	case text == "" && file == "":
		return nil, nil
	case text == "":
		data, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("read POLYREME_ARCHIVE_KEY_FILE: %w", err)
		}
		text = string(data)
	}
	all, _ := age.ParseIdentities(strings.NewReader(text)) // its errors may quote the key
	for _, identity := range all {
		if key, ok := identity.(*age.X25519Identity); ok {
			ring = append(ring, key)
		}
	}
	if len(ring) == 0 || len(ring) < len(all) {
		return nil, errors.New("the key of an archive is one line that begins with AGE-SECRET-KEY-1: polyreme backup keygen makes one")
	}
	return ring, nil
}

// fingerprintOf does not give the public half away, with which anybody could write objects.
func fingerprintOf(key *age.X25519Identity) string {
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(key.Recipient().String())))
}

// first returns the fingerprint of the key for new archives; "" for none.
func (r keyRing) first() string {
	if len(r) == 0 {
		return ""
	}
	return fingerprintOf(r[0])
}

// only returns a ring with the key of a fingerprint, if there is one.
func (r keyRing) only(fingerprint string) keyRing {
	return slices.DeleteFunc(slices.Clone(r), func(key *age.X25519Identity) bool { return fingerprintOf(key) != fingerprint })
}

// opens tells whether the ring has the keys that a label names.
func (r keyRing) opens(l label) bool {
	return !slices.ContainsFunc([]string{l.Key, l.Former}, func(fingerprint string) bool { return fingerprint != "" && len(r.only(fingerprint)) == 0 })
}

// encrypt encrypts all but the first bytes of data with the first key.
func (r keyRing) encrypt(data []byte, plain int) ([]byte, error) {
	if len(r) == 0 {
		return data, nil
	}
	out := bytes.NewBuffer(append(make([]byte, 0, len(data)+len(data)>>10+1024), data[:plain]...))
	w, err := age.Encrypt(out, r[0].Recipient())
	if err != nil {
		return nil, err
	}
	_, err = w.Write(data[plain:])
	err = errors.Join(err, w.Close())
	return out.Bytes(), err
}

func (r keyRing) decrypt(data []byte) ([]byte, error) {
	if len(r) == 0 {
		return data, nil
	}
	var identities []age.Identity
	for _, key := range r {
		identities = append(identities, key)
	}
	plain, err := age.Decrypt(bytes.NewReader(data), identities...)
	if err != nil {
		return nil, err
	}
	out := bytes.NewBuffer(make([]byte, 0, len(data)+bytes.MinRead))
	_, err = out.ReadFrom(plain)
	return out.Bytes(), err
}
