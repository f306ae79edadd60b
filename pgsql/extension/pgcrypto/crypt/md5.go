package crypt

import (
	"crypto/md5"
	"strings"
)

// md5Work is the work of one of the thousand rounds, less that of reading the password.
const md5Work = 400

// md5Password is FreeBSD's $1$: a thousand rounds of MD5 over the password, the salt and the hash
// of the round before.
func md5Password(password, setting string, charge Charge) (string, error) {
	salt, _, _ := strings.Cut(setting[3:], "$")
	salt = salt[:min(len(salt), 8)]
	if err := charge(8 * len(password)); err != nil {
		return "", err
	}
	inner := md5.Sum([]byte(password + salt + password))
	first := []byte(password + "$1$" + salt)
	for n := len(password); n > 0; n -= md5.Size {
		first = append(first, inner[:min(n, md5.Size)]...)
	}
	for n := len(password); n > 0; n >>= 1 {
		if n&1 != 0 {
			first = append(first, 0)
		} else {
			first = append(first, password[0])
		}
	}
	hash := md5.Sum(first)
	round := make([]byte, 0, 2*len(password)+md5.Size+len(salt))
	for i := range 1000 {
		if err := charge(md5Work + 4*len(password)); err != nil {
			return "", err
		}
		round = round[:0]
		if i&1 != 0 {
			round = append(round, password...)
		} else {
			round = append(round, hash[:]...)
		}
		if i%3 != 0 {
			round = append(round, salt...)
		}
		if i%7 != 0 {
			round = append(round, password...)
		}
		if i&1 != 0 {
			round = append(round, hash[:]...)
		} else {
			round = append(round, password...)
		}
		hash = md5.Sum(round)
	}
	out := []byte("$1$" + salt + "$")
	for _, at := range [...][3]int{{0, 6, 12}, {1, 7, 13}, {2, 8, 14}, {3, 9, 15}, {4, 10, 5}} {
		out = appendDigits(out, uint32(hash[at[0]])<<16|uint32(hash[at[1]])<<8|uint32(hash[at[2]]), 4)
	}
	return string(appendDigits(out, uint32(hash[11]), 2)), nil
}
