package collate

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// wordClass is what a character means for the boundaries of words. These are those of ICU 72, as far as they
// matter to letters with a case. https://unicode.org/reports/tr29/#Word_Boundaries
type wordClass uint8

const (
	letter wordClass = iota
	digit
	katakana
	connector // as _
	attached  // to the character before it, as an accent
	apart
)

func classOf(r rune) wordClass {
	switch {
	case unicode.In(r, unicode.M, unicode.Cf) && r != '\u200b':
		return attached
	case unicode.Is(unicode.Katakana, r) || r == 'ー':
		return katakana
	case unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Hangul):
		return apart
	case unicode.In(r, unicode.L, unicode.Nl) || hasCase(r) || r == '@':
		return letter
	case unicode.IsDigit(r):
		return digit
	case unicode.Is(unicode.Pc, r) || r == '\u202f':
		return connector
	}
	return apart
}

// wordLength returns the bytes of the first word of a text. What is no part of a word is one by itself.
func wordLength(text []byte, colons bool) int {
	_, last, end := character(text)
	for last < attached && end < len(text) {
		r, class, n := character(text[end:])
		if class == apart {
			_, next, _ := character(text[end+n:])
			if next != last || !joins(r, last, colons) {
				break
			}
			class = next
		} else if (class == katakana) != (last == katakana) && class != connector && last != connector {
			break
		}
		last, end = class, end+n
	}
	return end
}

// character returns the first of a text, and its length with those that are attached to it.
func character(text []byte) (r rune, class wordClass, n int) {
	r, n = utf8.DecodeRune(text)
	for n < len(text) {
		next, size := utf8.DecodeRune(text[n:])
		if classOf(next) != attached {
			break
		}
		n += size
	}
	return r, classOf(r), n
}

// joins tells whether r belongs to the word where it stands between two of a class: o'clock, 1,000.
func joins(r rune, class wordClass, colons bool) bool {
	const both = ".'‘’\u2024﹒＇．"
	switch class {
	case letter:
		return strings.ContainsRune(both+"·\u0387\u055f\u05f4‧︓", r) || colons && strings.ContainsRune(":﹕：", r)
	case digit:
		return strings.ContainsRune(both+",;\u037e\u0589\u060c\u060d\u066c\u07f8⁄︐︔﹐﹔，；", r)
	}
	return false
}
