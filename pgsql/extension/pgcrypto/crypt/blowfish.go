package crypt

import (
	"encoding/base64"

	//lint:ignore SA1019 it is what pgcrypto offers
	"golang.org/x/crypto/blowfish"
)

const (
	// blowfishRoundWork is the work of a round, which makes the key's schedule twice.
	blowfishRoundWork = 80_000

	blowfishSaltBytes = 16
	blowfishHashBytes = 23 // of the 24 that are computed
)

var blowfishEncoding = base64.NewEncoding("./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789").WithPadding(base64.NoPadding)

// blowfishPassword is bcrypt: $2a$, the logarithm of the rounds in two digits, $, 22 digits of
// salt and 31 of the hash. (Provos and Mazières, A Future-Adaptable Password Scheme, 1999.)
func blowfishPassword(password, setting string, charge Charge) (string, error) {
	const head, digits = 7, 22
	if len(setting) < head+digits || setting[6] != '$' {
		return "", invalidSalt()
	}
	cost := int(setting[4]-'0')*10 + int(setting[5]-'0')
	if setting[4] < '0' || setting[4] > '3' || setting[5] < '0' || setting[5] > '9' || cost < 4 || cost > 31 {
		return "", invalidSalt()
	}
	salt, err := blowfishEncoding.DecodeString(setting[head : head+digits])
	if err != nil {
		return "", invalidSalt()
	}
	key := append([]byte(password), 0)
	if err := charge(blowfishRoundWork); err != nil {
		return "", err
	}
	c, err := blowfish.NewSaltedCipher(key, salt)
	if err != nil {
		return "", err
	}
	for range uint64(1) << cost {
		if err := charge(blowfishRoundWork); err != nil {
			return "", err
		}
		blowfish.ExpandKey(key, c)
		blowfish.ExpandKey(salt, c)
	}
	hash := []byte("OrpheanBeholderScryDoubt")
	for at := 0; at < len(hash); at += blowfish.BlockSize {
		for range 64 {
			c.Encrypt(hash[at:], hash[at:])
		}
	}
	return setting[:head] + blowfishEncoding.EncodeToString(salt[:blowfishSaltBytes]) + blowfishEncoding.EncodeToString(hash[:blowfishHashBytes]), nil
}
