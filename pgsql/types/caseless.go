package types

import (
	"cmp"
	"unicode"
	"unicode/utf8"
)

// IsCaseless tells whether a type is a text that compares in lower case, and is stored as it was written. An extension makes such
// a type by giving it the CaselessCollation.
func IsCaseless(oid OID) bool { return IsDeclared(oid) && Collation(oid) == CaselessCollation }

// CompareCaseless compares two texts in lower case.
func CompareCaseless(a, b []byte) int {
	for len(a) > 0 && len(b) > 0 {
		if a[0] < utf8.RuneSelf && b[0] < utf8.RuneSelf {
			if x, y := LowerRune(rune(a[0])), LowerRune(rune(b[0])); x != y {
				return cmp.Compare(x, y)
			}
			a, b = a[1:], b[1:]
			continue
		}
		x, n := utf8.DecodeRune(a)
		y, m := utf8.DecodeRune(b)
		if x, y = LowerRune(x), LowerRune(y); x != y {
			return cmp.Compare(x, y)
		}
		a, b = a[n:], b[m:]
	}
	return cmp.Compare(len(a), len(b))
}

// LowerRune is lower() of one character.
func LowerRune(r rune) rune {
	if r < utf8.RuneSelf {
		if r >= 'A' && r <= 'Z' {
			return r + 'a' - 'A'
		}
		return r
	}
	return unicode.ToLower(r)
}

// AppendLower appends lower() of a text.
func AppendLower(dst, s []byte) []byte {
	for len(s) > 0 {
		c, n := utf8.DecodeRune(s)
		dst = utf8.AppendRune(dst, LowerRune(c))
		s = s[n:]
	}
	return dst
}
