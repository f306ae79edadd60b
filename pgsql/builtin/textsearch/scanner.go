package textsearch

import (
	"bytes"
	"unicode"
	"unicode/utf8"

	"polyreme/pgsql/types"
)

// scanner finds the tokens of a text. What stands at a place is found out by trying: a method
// that looks for something from a place on returns where that ends, or -1, and what was tried in
// vain costs nothing but the work. A word may turn out to begin a host, a file or an address; then
// that is the token.
//
// The parts of a hyphenated word, and host and path of a URL, follow as tokens of their own.
type scanner struct {
	text  []byte
	pos   int
	meter *types.Meter
	work  int // bytes looked at since they were charged

	script bool // within <script> or <style>, where all is blank up to the next tag
	parts  bool // within a hyphenated word whose parts are due
	path   bool // at the path of a URL
	host   int  // where the host ends that is due after its URL, or 0
	nested bool // reads the host of an email address: no other address, no URL
	tagged int  // where the tag begins that is being read
}

// scanWork is what looking at a byte is charged.
const scanWork = 4

func (s *scanner) charge() error {
	work := s.work
	s.work = 0
	return s.meter.Charge(scanWork * work)
}

// at returns the byte at a place, 0 after the end.
func (s *scanner) at(i int) byte {
	if i < len(s.text) {
		return s.text[i]
	}
	return 0
}

func isDigit(c byte) bool       { return c-'0' < 10 }
func isASCIILetter(c byte) bool { return c|0x20-'a' < 26 }
func isAlnum(c byte) bool       { return isDigit(c) || isASCIILetter(c) }

// classes of characters in words.
const (
	letter    = 1 << iota // of any script; digits of other scripts count as such
	digit                 // 0 to 9
	combining             // a mark that belongs to the letter before
)

// class returns the class of the character at a place, 0 for all others, and its length.
func (s *scanner) class(i int) (class, size int) {
	c := s.at(i)
	switch {
	case isASCIILetter(c):
		return letter, 1
	case isDigit(c):
		return digit, 1
	case c < utf8.RuneSelf:
		return 0, 1
	}
	r, size := utf8.DecodeRune(s.text[i:])
	switch {
	case unicode.IsLetter(r), unicode.IsDigit(r), unicode.Is(unicode.Nl, r), unicode.Is(unicode.Other_Alphabetic, r):
		return letter, size
	case unicode.IsMark(r):
		return combining, size
	}
	return 0, size
}

// run returns the end of the characters of some classes from a place on.
func (s *scanner) run(i, classes int) int {
	start := i
	for i < len(s.text) {
		class, size := s.class(i)
		if class&classes == 0 {
			break
		}
		i += size
	}
	s.work += i - start
	return i
}

func (s *scanner) runASCII(i int, is func(byte) bool) int {
	start := i
	for i < len(s.text) && is(s.text[i]) {
		i++
	}
	s.work += i - start + 1
	return i
}

func (s *scanner) next() Token {
	start := s.pos
	kind, end := s.find(start)
	s.pos = end
	if kind.compound() { // its parts are next
		s.pos, s.parts = start, kind != URL
	}
	return Token{kind, s.text[start:end]}
}

// find returns the token at a place.
func (s *scanner) find(i int) (Kind, int) {
	switch {
	case s.host > 0:
		end := s.host
		s.host, s.path = 0, true
		return Host, end
	case s.path:
		s.path = false
		return URLPath, s.runASCII(i+1, isURLByte)
	case s.parts:
		if kind, end := s.part(i); end > 0 {
			return kind, end
		}
		s.parts = false
	}
	return s.token(i)
}

// token returns the token that begins at a place where none is due.
func (s *scanner) token(i int) (Kind, int) {
	c := s.at(i)
	if c == '<' {
		if end := s.tag(i); end > 0 {
			return Tag, end
		}
	}
	if s.script {
		return Blank, s.blank(i)
	}
	class, _ := s.class(i)
	switch {
	case isASCIILetter(c):
		return s.asciiWord(i)
	case class == letter:
		return s.word(i)
	case class == digit:
		return s.number(i)
	}
	kind, end := Blank, -1
	switch c {
	case '-', '+':
		kind, end = s.signed(i)
	case '&':
		kind, end = Entity, s.entity(i+1)
	case '~':
		kind, end = File, s.file(i+1, afterTilde)
	case '/':
		kind, end = File, s.file(i+1, afterSlash)
	case '.':
		kind, end = File, s.file(i+1, afterFirstDot)
	}
	if end < 0 {
		return Blank, s.blank(i)
	}
	return kind, end
}

// blank returns the end of what is nothing else. The first character was found to be so.
func (s *scanner) blank(i int) int {
	start := i
	_, size := s.class(i)
	for i += size; i < len(s.text); i += size {
		c := s.text[i]
		if c == '<' {
			break
		}
		class := 0
		if class, size = s.class(i); !s.script && (class&(letter|digit) != 0 || c == '-' || c == '+' || c == '&' || c == '/') {
			break
		}
	}
	s.work += i - start
	return i
}

// asciiWord reads on from an ASCII letter.
func (s *scanner) asciiWord(i int) (Kind, int) {
	i = s.runASCII(i, isASCIILetter)
	c := s.at(i)
	switch {
	case c == '.' || c == '-' || c == '_' || c == '@' || isDigit(c):
		if kind, end := s.hostOrEmail(i); end > 0 {
			return kind, end
		}
	case c == ':' && s.at(i+1) == '/' && s.at(i+2) == '/':
		return Protocol, i + 3
	}
	switch c {
	case '.':
		if end := s.file(i+1, afterNameDot); end > 0 {
			return File, end
		}
	case '-':
		if kind, end := s.hyphenated(i, HyphenatedASCII); end > 0 {
			return kind, end
		}
	case '/':
		if end := s.file(i+1, afterSlash); end > 0 {
			return File, end
		}
	}
	if class, _ := s.class(i); i < len(s.text) && class != 0 {
		return s.word(i)
	}
	return ASCIIWord, i
}

// word reads on at i in a word that is not all ASCII letters.
func (s *scanner) word(i int) (Kind, int) {
	i = s.run(i, letter|combining)
	if isDigit(s.at(i)) {
		return s.numWord(i)
	}
	if s.at(i) == '-' {
		if kind, end := s.hyphenated(i, Hyphenated); end > 0 {
			return kind, end
		}
	}
	return Word, i
}

// numWord reads on at i in a word with digits.
func (s *scanner) numWord(i int) (Kind, int) {
	i = s.run(i, letter|digit|combining)
	kind, end := NumWord, -1
	switch s.at(i) {
	case '@':
		kind, end = Email, s.email(i+1)
	case '/':
		kind, end = File, s.file(i+1, afterSlash)
	case '.':
		kind, end = File, s.file(i+1, afterNameDot)
	case '-':
		kind, end = s.hyphenated(i, HyphenatedNum)
	}
	if end < 0 {
		return NumWord, i
	}
	return kind, end
}

// number reads on from a digit.
func (s *scanner) number(i int) (Kind, int) {
	i = s.runASCII(i, isDigit)
	c := s.at(i)
	if c == '.' || c == '-' || c == '_' || c == '@' {
		if kind, end := s.hostOrEmail(i); end > 0 {
			return kind, end
		}
	}
	if c == '.' && isDigit(s.at(i+1)) {
		return s.decimal(i+1, true)
	}
	if end := s.exponent(i); end > 0 {
		return Scientific, end
	}
	if isASCIILetter(c) {
		if kind, end := s.hostOrEmail(i); end > 0 {
			return kind, end
		}
	}
	if class, _ := s.class(i); i < len(s.text) && class != 0 {
		return s.numWord(i)
	}
	if c == '/' {
		if end := s.file(i+1, afterSlash); end > 0 {
			return File, end
		}
	}
	return UnsignedInt, i
}

// decimal reads on from the first digit after the point. Three numbers are a version, which has
// no sign.
func (s *scanner) decimal(i int, version bool) (Kind, int) {
	i = s.runASCII(i, isDigit)
	if version && s.at(i) == '.' && isDigit(s.at(i+1)) {
		for s.at(i) == '.' && isDigit(s.at(i+1)) {
			i = s.runASCII(i+1, isDigit)
		}
		return Version, i
	}
	if end := s.exponent(i); end > 0 {
		return Scientific, end
	}
	return Float, i
}

// exponent returns the end of e-10, or -1.
func (s *scanner) exponent(i int) int {
	if s.at(i)|0x20 != 'e' {
		return -1
	}
	i++
	if c := s.at(i); c == '-' || c == '+' {
		i++
	}
	if !isDigit(s.at(i)) {
		return -1
	}
	return s.runASCII(i, isDigit)
}

// signed reads a number with its sign.
func (s *scanner) signed(sign int) (Kind, int) {
	if !isDigit(s.at(sign + 1)) {
		return 0, -1
	}
	i := s.runASCII(sign+1, isDigit)
	if s.at(i) == '.' && isDigit(s.at(i+1)) {
		kind, end := s.decimal(i+1, false)
		if kind == Float && s.at(end) == '.' && isDigit(s.at(end+1)) {
			return Blank, sign + 1 // a version comes after it
		}
		return kind, end
	}
	if end := s.exponent(i); end > 0 {
		return Scientific, end
	}
	return SignedInt, i
}

// hyphenated reads on at the hyphen after the first part of a word. Kind is what it is so far: all
// ASCII letters, letters, or with digits.
func (s *scanner) hyphenated(i int, kind Kind) (Kind, int) {
	found := -1
	for s.at(i) == '-' {
		end := s.run(i+1, letter|digit|combining)
		first, _ := s.class(i + 1)
		if end == i+1 || first == combining || s.runASCII(i+1, isDigit) == end {
			break
		}
		if kind == HyphenatedASCII && s.runASCII(i+1, isASCIILetter) != end {
			kind = Hyphenated
		}
		if kind == Hyphenated && bytes.ContainsAny(s.text[i+1:end], "0123456789") {
			kind = HyphenatedNum
		}
		i, found = end, end
	}
	return kind, found
}

// part returns the next part of a hyphenated word, or -1 after its end.
func (s *scanner) part(i int) (Kind, int) {
	class, _ := s.class(i)
	if s.at(i) == '-' {
		if class, _ = s.class(i + 1); i+1 < len(s.text) && class != 0 {
			return Blank, i + 1
		}
		return 0, -1
	}
	if i == len(s.text) || class&(letter|digit) == 0 {
		return 0, -1
	}
	end := s.run(i, letter|digit|combining)
	switch {
	case s.runASCII(i, isDigit) == end:
		return 0, -1
	case s.runASCII(i, isASCIILetter) == end:
		return HyphenatedASCIIPart, end
	case !bytes.ContainsAny(s.text[i:end], "0123456789"):
		return HyphenatedPart, end
	}
	return HyphenatedNumPart, end
}
