package crypt

import (
	"crypto/des"
	"encoding/binary"
	"errors"
	"testing"
)

// TestDES: without a salt it is the DES of Go's library.
func TestDES(t *testing.T) {
	for _, key := range []string{"\x00\x00\x00\x00\x00\x00\x00\x00", "password", "\xfe\xdc\xba\x98\x76\x54\x32\x10"} {
		c, err := des.NewCipher([]byte(key)) //nolint:gosec // crypt(3) is DES
		if err != nil {
			t.Fatal(err)
		}
		keys, block, want := desSchedule(binary.BigEndian.Uint64([]byte(key))), uint64(0x0123456789abcdef), make([]byte, 8)
		binary.BigEndian.PutUint64(want, block)
		for range 3 {
			c.Encrypt(want, want)
		}
		if got := keys.encrypt(block, 0, 3); got != binary.BigEndian.Uint64(want) {
			t.Errorf("%q: got %x, want %x", key, got, want)
		}
	}
}

// TestPasswordStops: a hash that would take hours ends when it is told to.
func TestPasswordStops(t *testing.T) {
	stop := errors.New("enough")
	for _, salt := range []string{"$2a$31$abcdefghijklmnopqrstuu", "$1$abc", "_zzzzabcd", "ab"} {
		left := 1_000_000
		_, err := Password("secret", salt, func(work int) error {
			if left -= work; left < 0 {
				return stop
			}
			return nil
		})
		if long := salt[0] == '$' && salt[1] == '2' || salt[0] == '_'; long != errors.Is(err, stop) {
			t.Errorf("%s: %v", salt, err)
		}
	}
}
