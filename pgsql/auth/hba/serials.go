package hba

import (
	"math/big"
	"strings"
	"unicode"

	"polyreme/pgwire/pgerr"
)

// ParseSerials reads the serial numbers of certificates, separated by commas or blanks. A number is decimal, or hexadecimal
// after 0x. The error is a 22023.
func ParseSerials(text string) (all []*big.Int, err error) {
	for _, word := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }) {
		digits, base := word, 10
		if rest, isHex := strings.CutPrefix(word, "0x"); isHex {
			digits, base = strings.ReplaceAll(rest, ":", ""), 16
		}
		serial, ok := new(big.Int).SetString(digits, base)
		if !ok {
			return nil, pgerr.New(pgerr.InvalidParameterValue, "%q is not the serial number of a certificate", word).
				WithHint("Write it as pg_stat_ssl shows it, or put 0x before what openssl shows.")
		}
		all = append(all, serial)
	}
	return all, nil
}
