package password

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/xdg-go/stringprep"
	"golang.org/x/text/unicode/norm"
)

const (
	mongolianSoftHyphen = '\u1806' // is in table B.1 of RFC 3454, but not in the library's copy
	graphemeJoiner      = "\u034f" // package norm inserts it into long runs of combining marks
)

// prepare returns the text from which the keys of a password are derived. It is SASLprep (RFC 4013)
// as PostgreSQL and libpq do it, which differs from the RFC in two ways: characters are checked before
// they are normalized, and a password that fails the checks is used as it is.
func prepare(password string) string {
	if !utf8.ValidString(password) {
		return password
	}
	var mapped []rune
	for _, r := range password {
		if stringprep.TableC1_2.Contains(r) {
			mapped = append(mapped, ' ')
		} else if _, dropped := stringprep.TableB1.Map(r); !dropped && r != mongolianSoftHyphen {
			mapped = append(mapped, r)
		}
	}
	if len(mapped) == 0 || slices.ContainsFunc(mapped, prohibited) || mixesDirections(mapped) {
		return password
	}
	return strings.ReplaceAll(norm.NFKC.String(string(mapped)), graphemeJoiner, "")
}

// prohibited tells whether SASLprep forbids a character, or Unicode 3.2 did not have it.
func prohibited(r rune) bool {
	return slices.ContainsFunc(stringprep.SASLprep.Prohibits, func(s stringprep.Set) bool { return s.Contains(r) })
}

// mixesDirections tells whether a text breaks the rules for writing from right to left (RFC 3454, section 6).
func mixesDirections(text []rune) bool {
	rightToLeft, leftToRight := stringprep.TableD1.Contains, stringprep.TableD2.Contains
	return slices.ContainsFunc(text, rightToLeft) &&
		(slices.ContainsFunc(text, leftToRight) || !rightToLeft(text[0]) || !rightToLeft(text[len(text)-1]))
}

// prepareStrictly is SASLprep as the RFC has it. Earlier releases made their verifiers with it.
func prepareStrictly(password string) string {
	if prepared, err := stringprep.SASLprep.Prepare(password); err == nil {
		return prepared
	}
	return password
}
