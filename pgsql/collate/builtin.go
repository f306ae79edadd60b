package collate

import (
	"bytes"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"
)

// The locales of PostgreSQL's provider builtin order texts by their bytes, and differ only in what they take for letters.
// https://www.postgresql.org/docs/18/locale.html#LOCALE-PROVIDERS

// Their casings.
const (
	ASCII      Casing = "ascii"      // of C: only A to Z have a case
	CodePoints Casing = "codepoints" // of C.UTF-8: each character becomes one other
	Full       Casing = "full"       // of PG_UNICODE_FAST: a character may become several
)

var builtinCasings = map[string]Casing{"C": ASCII, "C.UTF-8": CodePoints, "PG_UNICODE_FAST": Full}

// Builtin returns the locale of that provider with a name, or ErrUnknown.
func Builtin(name string) (Locale, error) {
	if casing, ok := builtinCasings[name]; ok {
		return Locale{Casing: casing}, nil
	}
	return Locale{}, ErrUnknown
}

// isAlphabetic tells whether a character has Unicode's property of that name.
func isAlphabetic(r rune) bool {
	return unicode.In(r, unicode.L, unicode.Nl, unicode.Other_Alphabetic, unicode.Other_Lowercase, unicode.Other_Uppercase)
}

func isASCIIDigit(r rune) bool { return r >= '0' && r <= '9' }

func byASCII(to Case) func(dst, text []byte) []byte {
	return bySimpleMapping(to, func(r rune) bool { return r < utf8.RuneSelf })
}

func byCodePoint(to Case) func(dst, text []byte) []byte {
	return bySimpleMapping(to, func(rune) bool { return true })
}

// bySimpleMapping changes the characters that a locale knows, one by one. Words consist of its letters and of the digits of ASCII.
func bySimpleMapping(to Case, knows func(rune) bool) func(dst, text []byte) []byte {
	return func(dst, text []byte) []byte {
		inWord := false
		for _, r := range string(text) {
			switch {
			case !knows(r):
				dst = utf8.AppendRune(dst, r)
			case to == Upper || to == Title && !inWord:
				dst = utf8.AppendRune(dst, unicode.ToUpper(r))
			default:
				dst = utf8.AppendRune(dst, unicode.ToLower(r))
			}
			inWord = to == Title && knows(r) && (isAlphabetic(r) || isASCIIDigit(r))
		}
		return dst
	}
}

// foldCodePoints is Unicode's simple case folding. That leaves the two Turkish letters alone, and makes capitals of Cherokee.
func foldCodePoints(dst, text []byte) []byte {
	for _, r := range string(text) {
		if unicode.Is(unicode.Cherokee, r) {
			r = unicode.ToUpper(r)
		} else if r != 'ı' && r != 'İ' {
			r = unicode.ToLower(unicode.ToUpper(r))
		}
		dst = utf8.AppendRune(dst, r)
	}
	return dst
}

// byFullMapping changes case as the root of ICU does, except that any character which is no letter and no digit ends a word.
func byFullMapping(to Case) func(dst, text []byte) []byte {
	if to == Upper {
		return Root.Changer(Upper)
	}
	lower, title := cases.Lower(language.Und, cases.HandleFinalSigma(false)), cases.Title(language.Und)
	inWord := func(r rune) bool { return isAlphabetic(r) || unicode.IsDigit(r) }
	return func(dst, text []byte) []byte {
		if text = lowerSigmas(text); to == Lower {
			return append(dst, lower.Bytes(text)...)
		}
		for len(text) > 0 {
			first, size := utf8.DecodeRune(text)
			end := bytes.IndexFunc(text, func(r rune) bool { return inWord(r) != inWord(first) })
			if end < 0 {
				end = len(text)
			}
			dst, text = append(append(dst, title.Bytes(text[:size])...), lower.Bytes(text[size:end])...), text[end:]
		}
		return dst
	}
}
