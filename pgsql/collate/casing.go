package collate

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"
)

// Casing says how a locale changes the case of letters. It is one of libc or of the provider builtin, or for ICU the tag of a language. There a
// letter may become several, or depend on its neighbours: ß is SS.
type Casing string

// The casings of libc, which go character by character.
const (
	Simple  Casing = ""
	Turkish Casing = "turkish" // i is İ, and ı is I
)

// Casings of ICU that languages share.
const (
	Root    Casing = "und"
	Swedish Casing = "sv" // as Root, but a colon between letters does not end a word
)

func icuCasing(language string) Casing {
	switch language {
	case "az", "el", "lt", "nl", "tr":
		return Casing(language)
	case "fi", "sv":
		return Swedish
	}
	return Root
}

// Case is one that letters are changed to.
type Case uint8

// Cases.
const (
	Lower Case = iota
	Upper
	Title // the first letter of each word is upper case
	Fold  // for comparisons that ignore case
)

// Changer returns a function that appends a text in a case. It is for one goroutine.
func (c Casing) Changer(to Case) func(dst, text []byte) []byte {
	if to == Fold && (c == Simple || c == Turkish || c == ASCII) {
		to = Lower
	} else if to == Fold {
		return c.folder()
	}
	switch c {
	case ASCII:
		return byASCII(to)
	case CodePoints:
		return byCodePoint(to)
	case Full:
		return byFullMapping(to)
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
		for text = lowerSigmas(text); len(text) > 0; {
			n := wordLength(text, c == Swedish)
			from, to := titlePart(text[:n])
			dst = lower(append(append(dst, text[:from]...), caser.Bytes(text[from:to])...), text[to:n])
			text = text[n:]
		}
		return dst
	}
}

// turkishCapitals are the capitals that Turkish folds in its own way.
var turkishCapitals = strings.NewReplacer("I", "ı", "İ", "i")

// folder is Changer for Fold where that is not Lower.
func (c Casing) folder() func(dst, text []byte) []byte {
	full := cases.Fold()
	switch c {
	case CodePoints:
		return foldCodePoints
	case "tr", "az":
		return func(dst, text []byte) []byte {
			return append(dst, full.String(turkishCapitals.Replace(string(text)))...)
		}
	}
	return func(dst, text []byte) []byte { return append(dst, full.Bytes(text)...) }
}

// titlePart finds the first letter, number or symbol of a word, and how far package cases would follow the word from there. That
// would look further for a letter with a case, where ICU makes 4th of 4TH.
func titlePart(word []byte) (from, to int) {
	from = bytes.IndexFunc(word, func(r rune) bool {
		return unicode.In(r, unicode.L, unicode.N, unicode.S) && !unicode.Is(unicode.Lm, r) || hasCase(r)
	})
	if from < 0 {
		return len(word), len(word)
	}
	if n := bytes.IndexFunc(word[from:], func(r rune) bool { return !hasCase(r) && classOf(r) <= katakana }); n >= 0 {
		return from, from + n
	}
	return from, len(word)
}

// lowerSigmas makes ς of each Σ that ends a run of letters with a case, and σ of the others. Such a run may span words.
func lowerSigmas(text []byte) []byte {
	counts := func(r rune) bool {
		return !unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf, unicode.Lm, unicode.Sk) && !joins(r, letter, true)
	}
	casedAt := func(part []byte, at int) bool {
		r, _ := utf8.DecodeRune(part[max(at, 0):])
		return at >= 0 && hasCase(r)
	}
	var lowered []byte
	done := 0
	for at := bytes.IndexRune(text, 'Σ'); at >= 0; at = bytes.IndexRune(text[done:], 'Σ') {
		before, after, sigma := text[:done+at], text[done+at+len("Σ"):], "σ"
		if casedAt(before, bytes.LastIndexFunc(before, counts)) && !casedAt(after, bytes.IndexFunc(after, counts)) {
			sigma = "ς"
		}
		lowered, done = append(append(lowered, before[done:]...), sigma...), len(text)-len(after)
	}
	return append(lowered, text[done:]...)
}

func hasCase(r rune) bool {
	return unicode.In(r, unicode.Lu, unicode.Ll, unicode.Lt, unicode.Other_Lowercase, unicode.Other_Uppercase)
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
