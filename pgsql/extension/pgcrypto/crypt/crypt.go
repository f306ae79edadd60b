// Package crypt hashes passwords and encrypts data as PostgreSQL's pgcrypto does. It uses the
// ciphers of Go's libraries; what these do not have (DES with a salt, the forms of passwords)
// is here. It gives the same on every node: random bytes come from the caller.
package crypt

import (
	"io"
	"strconv"
	"strings"

	"polyreme/pgwire/pgerr"
)

// Charge is told of work before it is done, in the units of types.Meter. Its error ends the work.
type Charge func(work int) error

// Password hashes a password as the salt says: with $1$ by MD5, with $2a$ by Blowfish, with _ by
// extended DES, otherwise by DES.
func Password(password, salt string, charge Charge) (string, error) {
	switch {
	case strings.HasPrefix(salt, "$2a$"):
		return blowfishPassword(password, salt, charge)
	case strings.HasPrefix(salt, "$2x$"):
		return "", pgerr.Unsupported("passwords with $2x$ are not supported")
	case strings.HasPrefix(salt, "$2$"):
		return "", invalidSalt()
	case strings.HasPrefix(salt, "$1$"):
		return md5Password(password, salt, charge)
	}
	return desPassword(password, salt, charge)
}

// failure is an error of the work itself.
func failure(why string) error {
	return pgerr.New(pgerr.ExternalRoutineInvocationException, "%s", why)
}

func invalidSalt() error { return pgerr.New(pgerr.InvalidParameterValue, "invalid salt") }

// Salt makes a salt for Password. rounds is 0 for as many as are usual.
func Salt(kind string, rounds int, random io.Reader) (string, error) {
	kind = strings.ToLower(kind)
	size := map[string]int{"des": 2, "md5": 6, "xdes": 3, "bf": 16}[kind]
	least, most, usual := 0, 0, 0
	switch kind {
	case "des":
		least, most, usual = 25, 25, 25
	case "md5":
		least, most, usual = 1000, 1000, 1000
	case "xdes":
		least, most, usual = 1, 1<<24-1, 29*25
	case "bf":
		least, most, usual = 4, 31, 6
	default:
		return "", pgerr.New(pgerr.InvalidParameterValue, "gen_salt: %s", "Unknown salt algorithm")
	}
	if rounds == 0 {
		rounds = usual
	} else if rounds < least || rounds > most || kind == "xdes" && rounds%2 == 0 {
		return "", pgerr.New(pgerr.InvalidParameterValue, "gen_salt: %s", "Incorrect number of rounds")
	}
	bytes := make([]byte, size)
	if _, err := io.ReadFull(random, bytes); err != nil {
		return "", err
	}
	switch kind {
	case "des":
		return string([]byte{digits64[bytes[0]&0x3f], digits64[bytes[1]&0x3f]}), nil
	case "md5":
		return "$1$" + string(appendDigits(appendDigits(nil, little24(bytes), 4), little24(bytes[3:]), 4)), nil
	case "xdes":
		return string(appendDigits(appendDigits([]byte("_"), uint32(rounds), 4), little24(bytes), 4)), nil
	}
	cost := strconv.Itoa(rounds)
	if rounds < 10 {
		cost = "0" + cost
	}
	return "$2a$" + cost + "$" + blowfishEncoding.EncodeToString(bytes), nil
}

// digits64 are the digits in salts and hashes, but for those of Blowfish.
const digits64 = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

// appendDigits writes the lowest 6 n bits of v, the lowest first.
func appendDigits(dst []byte, v uint32, n int) []byte {
	for range n {
		dst = append(dst, digits64[v&0x3f])
		v >>= 6
	}
	return dst
}

func little24(b []byte) uint32 { return uint32(b[0]) | uint32(b[1])<<8 | uint32(b[2])<<16 }

// digitValue is the inverse of digits64; others are worth 0.
func digitValue(c byte) uint32 {
	if i := strings.IndexByte(digits64, c); i >= 0 {
		return uint32(i)
	}
	return 0
}
