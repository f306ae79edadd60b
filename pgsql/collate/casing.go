package collate

import (
	"regexp"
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
	if to != Title {
		return func(dst, text []byte) []byte { return append(dst, caser.Bytes(text)...) }
	}
	lower := c.Changer(Lower)
	return func(dst, text []byte) []byte {
		done := 0
		for _, at := range noInitial.FindAllIndex(text, -1) {
			dst, done = lower(append(dst, caser.Bytes(text[done:at[0]])...), text[at[0]:at[1]]), at[1]
		}
		return append(dst, caser.Bytes(text[done:])...)
	}
}

// noInitial finds ideographs, each of which ends a word, and the rest of a word from a digit on: ICU makes 4th of 4TH. Package cases
// would go on with the word after the first, and look for the first letter in the second.
var noInitial = regexp.MustCompile(`\p{Han}+|\p{Nd}(?:[\p{Lu}\p{Ll}]['’.][\p{Lu}\p{Ll}]|[\p{Lu}\p{Ll}\pM\p{Nd}_])*`)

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
