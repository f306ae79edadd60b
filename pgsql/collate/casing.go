package collate

import (
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"
)

// Casing says how a locale changes the case of letters. It is Simple, Turkish, or for ICU the tag of a language. There a
// letter may become several, or depend on its neighbours: ß is SS.
type Casing string

// The casings of libc, which go character by character.
const (
	Simple  Casing = ""
	Turkish Casing = "turkish" // i is İ, and ı is I
)

func icuCasing(language string) Casing {
	switch language {
	case "az", "el", "lt", "nl", "tr":
		return Casing(language)
	}
	return "und"
}

// Case is one that letters are changed to.
type Case uint8

// Cases.
const (
	Lower Case = iota
	Upper
	Title // the first letter of each word is upper case
)

// Changer returns a function that appends a text in a case. It is for one goroutine.
func (c Casing) Changer(to Case) func(dst, text []byte) []byte {
	switch c {
	case Simple:
		return byCharacter(nil, to)
	case Turkish:
		return byCharacter(unicode.TurkishCase, to)
	}
	caser := [...]func(language.Tag, ...cases.Option) cases.Caser{cases.Lower, cases.Upper, cases.Title}[to](language.Make(string(c)))
	return func(dst, text []byte) []byte { return append(dst, caser.Bytes(text)...) }
}

func byCharacter(special unicode.SpecialCase, to Case) func(dst, text []byte) []byte {
	return func(dst, text []byte) []byte {
		inWord := false
		for _, r := range string(text) {
			if to == Upper || to == Title && !inWord {
				dst = utf8.AppendRune(dst, special.ToUpper(r))
			} else {
				dst = utf8.AppendRune(dst, special.ToLower(r))
			}
			inWord = unicode.IsLetter(r) || unicode.IsDigit(r)
		}
		return dst
	}
}
