package archive

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"strings"

	"filippo.io/age"
)

// key encrypts objects. The zero value leaves them as they are.
type key struct{ identity *age.X25519Identity }

// NewKey returns the text of a new key, as age-keygen would.
func NewKey() (string, error) {
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		return "", err
	}
	return identity.String(), nil
}

// KeyFingerprint names the key that an environment has; "" for none.
func KeyFingerprint(getenv func(string) string) (string, error) {
	k, err := loadKey(getenv)
	return k.fingerprint(), err
}

func loadKey(getenv func(string) string) (key, error) {
	text, file := getenv("POLYREME_ARCHIVE_KEY"), getenv("POLYREME_ARCHIVE_KEY_FILE")
	switch {
	case text == "" && file == "":
		return key{}, nil
	case text == "":
		data, err := os.ReadFile(file)
		if err != nil {
			return key{}, fmt.Errorf("read POLYREME_ARCHIVE_KEY_FILE: %w", err)
		}
		text = string(data)
	}
	if all, _ := age.ParseIdentities(strings.NewReader(text)); len(all) == 1 { // its errors may quote the key
		if identity, ok := all[0].(*age.X25519Identity); ok {
			return key{identity}, nil
		}
	}
	return key{}, errors.New("the key of an archive is one line that begins with AGE-SECRET-KEY-1: polyreme backup keygen makes one")
}

// fingerprint does not give the public half away, with which anybody could write objects.
func (k key) fingerprint() string {
	if k.identity == nil {
		return ""
	}
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(k.identity.Recipient().String())))
}

// encrypt encrypts all but the first bytes of data.
func (k key) encrypt(data []byte, plain int) ([]byte, error) {
	if k.identity == nil {
		return data, nil
	}
	out := bytes.NewBuffer(append(make([]byte, 0, len(data)+len(data)>>10+1024), data[:plain]...))
	w, err := age.Encrypt(out, k.identity.Recipient())
	if err != nil {
		return nil, err
	}
	_, err = w.Write(data[plain:])
	err = errors.Join(err, w.Close())
	return out.Bytes(), err
}

func (k key) decrypt(data []byte) ([]byte, error) {
	if k.identity == nil {
		return data, nil
	}
	r, err := age.Decrypt(bytes.NewReader(data), k.identity)
	if err != nil {
		return nil, err
	}
	out := bytes.NewBuffer(make([]byte, 0, len(data)+bytes.MinRead))
	_, err = out.ReadFrom(r)
	return out.Bytes(), err
}
