// Package atrest encrypts the files of a node (docs/decisions/0109). It has two ways:
//
//   - What is written and read as a whole is sealed with XChaCha20-Poly1305: an entry of the log, a small file, a key.
//   - A file of pages keeps its length and its offsets. Each block of it is encrypted by itself with Adiantum, and its
//     offset is the tweak. That hides the content, and does not detect a forgery.
//
// A nil *Key stands for a node without encryption. Its methods pass all bytes through unchanged, so callers need not ask.
// A Key may be used from any goroutine.
package atrest

import (
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"os"
	"sync"

	"golang.org/x/crypto/chacha20poly1305"
	"lukechampine.com/adiantum"

	"polyreme/raftlog/durable"
)

// Secret is the random bytes that a Key is derived from.
type Secret [32]byte

// NewSecret draws one.
func NewSecret() (s Secret) {
	rand.Read(s[:])
	return s
}

// Key encrypts and decrypts.
type Key struct {
	id      string
	sealer  cipher.AEAD
	workers sync.Pool // of *worker, since Adiantum's state is for one goroutine
}

// NewKey derives a key of its own for each cipher from a secret.
func NewKey(secret Secret) *Key {
	derive := func(purpose string) []byte {
		key, _ := hkdf.Expand(sha256.New, secret[:], "polyreme "+purpose, len(secret)) // only a wrong length fails
		return key
	}
	k, forBlocks := &Key{id: hex.EncodeToString(derive("id")[:8])}, derive("blocks")
	k.sealer, _ = chacha20poly1305.NewX(derive("seal"))
	k.workers.New = func() any { return &worker{cipher: adiantum.New(forBlocks)} }
	return k
}

// ID names the key, and tells nothing of its secret.
func (k *Key) ID() string { return k.id }

// ErrNotAuthentic is the error of Open for bytes that were changed, or were sealed with another key or label.
var ErrNotAuthentic = errors.New("it was changed, or is not encrypted with this key")

// Seal returns the ciphertext of some bytes, its tag, and a random nonce of 24 bytes. The label says what the bytes
// are. It is not stored, and Open needs the same one.
func (k *Key) Seal(plain, label []byte) []byte {
	if k == nil {
		return plain
	}
	const spare = 8 // for a checksum that the caller appends
	size := len(plain) + chacha20poly1305.Overhead
	sealed := make([]byte, size+chacha20poly1305.NonceSizeX, size+chacha20poly1305.NonceSizeX+spare)
	rand.Read(sealed[size:])
	k.sealer.Seal(sealed[:0], sealed[size:], plain, label)
	return sealed
}

// Open is the inverse of Seal. It overwrites its argument.
func (k *Key) Open(sealed, label []byte) ([]byte, error) {
	if k == nil {
		return sealed, nil
	}
	size := len(sealed) - chacha20poly1305.NonceSizeX
	if size < 0 {
		return nil, ErrNotAuthentic
	}
	plain, err := k.sealer.Open(sealed[:0], sealed[size:], sealed[:size], label)
	if err != nil {
		return nil, ErrNotAuthentic
	}
	return plain, nil
}

const fileLabel = "file"

// WriteFile is durable.WriteFile of the sealed data.
func (k *Key) WriteFile(path string, data []byte) error {
	return durable.WriteFile(path, k.Seal(data, []byte(fileLabel)))
}

// ReadFile reads what WriteFile has written.
func (k *Key) ReadFile(path string) ([]byte, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return k.Open(data, []byte(fileLabel))
}
