package crypt

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/des"
	"strings"

	//lint:ignore SA1019 it is what pgcrypto offers
	"golang.org/x/crypto/blowfish"

	"polyreme/pgwire/pgerr"
)

// way is how data is encrypted: "aes", "aes-ecb", "bf-cbc/pad:none".
type way struct {
	make    func(key []byte) (cipher.Block, error)
	ecb     bool
	keep    bool // no padding
	keySize int  // of the longest key
}

// ciphers are those that go by a name.
var ciphers = map[string]way{
	"aes":      {make: newAES, keySize: 32},
	"rijndael": {make: newAES, keySize: 32},
	"bf":       {make: func(key []byte) (cipher.Block, error) { return blowfish.NewCipher(key) }, keySize: 56},
	"blowfish": {make: func(key []byte) (cipher.Block, error) { return blowfish.NewCipher(key) }, keySize: 56},
	"des":      {make: func(key []byte) (cipher.Block, error) { return des.NewCipher(filled(key, 8)) }, keySize: 8},
	"3des":     {make: func(key []byte) (cipher.Block, error) { return des.NewTripleDESCipher(filled(key, 24)) }, keySize: 24},
	"des3":     {make: func(key []byte) (cipher.Block, error) { return des.NewTripleDESCipher(filled(key, 24)) }, keySize: 24},
}

func newAES(key []byte) (cipher.Block, error) {
	size := 16
	for size < len(key) {
		size += 8
	}
	return aes.NewCipher(filled(key, size))
}

// filled is a key with zeros behind it, or as much of it as is used.
func filled(key []byte, size int) []byte {
	return append(make([]byte, 0, size), append(key[:min(len(key), size):min(len(key), size)], make([]byte, size-min(len(key), size))...)...)
}

// parseWay reads ALGORITHM[-MODE][/pad:PADDING].
func parseWay(text string) (w way, err error) {
	text = strings.ToLower(text)
	unknown := pgerr.New(pgerr.InvalidParameterValue, "Cannot use \"%s\": %s", text, "No such cipher algorithm")
	name, option, _ := strings.Cut(text, "/")
	algorithm, mode, moded := strings.Cut(name, "-")
	w, known := ciphers[algorithm]
	if !known || moded && mode != "cbc" && mode != "ecb" {
		return w, unknown
	}
	w.ecb = mode == "ecb"
	switch option {
	case "", "pad:pkcs":
	case "pad:none":
		w.keep = true
	default:
		return w, unknown
	}
	return w, nil
}

func (w *way) cipher(key, vector []byte) (cipher.Block, []byte, error) {
	block, err := w.make(key[:min(len(key), w.keySize)])
	if err != nil {
		return nil, nil, failure("encrypt error: Cipher cannot be initialized")
	}
	return block, filled(vector, block.BlockSize()), nil
}

// Encrypt encrypts data with a key and an initialization vector, which may be short.
func Encrypt(data, key, vector []byte, text string) ([]byte, error) {
	w, err := parseWay(text)
	if err != nil {
		return nil, err
	}
	block, vector, err := w.cipher(key, vector)
	if err != nil {
		return nil, err
	}
	size := block.BlockSize()
	out := bytes.Clone(data)
	if !w.keep {
		pad := size - len(data)%size
		out = append(out, bytes.Repeat([]byte{byte(pad)}, pad)...)
	}
	if len(out)%size != 0 {
		return nil, failure("encrypt error: Encryption failed")
	}
	if !w.ecb {
		cipher.NewCBCEncrypter(block, vector).CryptBlocks(out, out)
		return out, nil
	}
	for at := 0; at < len(out); at += size {
		block.Encrypt(out[at:], out[at:])
	}
	return out, nil
}

// Decrypt undoes Encrypt.
func Decrypt(data, key, vector []byte, text string) ([]byte, error) {
	w, err := parseWay(text)
	if err != nil {
		return nil, err
	}
	block, vector, err := w.cipher(key, vector)
	if err != nil {
		return nil, err
	}
	failed := failure("decrypt error: Decryption failed")
	size := block.BlockSize()
	if len(data)%size != 0 {
		return nil, failed
	}
	out := bytes.Clone(data)
	if w.ecb {
		for at := 0; at < len(out); at += size {
			block.Decrypt(out[at:], out[at:])
		}
	} else {
		cipher.NewCBCDecrypter(block, vector).CryptBlocks(out, out)
	}
	if w.keep {
		return out, nil
	}
	if len(out) == 0 {
		return nil, failed
	}
	pad := int(out[len(out)-1])
	if pad == 0 || pad > size || !bytes.Equal(out[len(out)-pad:], bytes.Repeat([]byte{byte(pad)}, pad)) {
		return nil, failed
	}
	return out[:len(out)-pad], nil
}
