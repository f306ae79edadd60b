package textsearch

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/types"
)

// hostOrEmail reads on in what may be the name of a host or the beginning of an email address:
// letters, digits, and between them . - and _. A name of a host ends with a dot and at least two
// letters. The longest counts, and an address more than a host.
func (s *scanner) hostOrEmail(i int) (Kind, int) {
	start, end := i, -1
	label := -1 // letters since the last dot; -1 where something else was among them
	for {
		c := s.at(i)
		switch {
		case isASCIILetter(c):
			if label >= 0 {
				label++
			}
			i++
			continue
		case isDigit(c):
			label = -1
			i++
			continue
		}
		if label >= 2 {
			end = i
			if c == ':' && isDigit(s.at(i+1)) {
				end = s.runASCII(i+1, isDigit)
				c = s.at(end)
			}
			if c == '/' && !s.nested && isURLByte(s.at(end+1)) {
				s.host = end
				return URL, s.runASCII(end+1, isURLByte)
			}
			if end > i {
				break
			}
		}
		if c == '@' {
			if address := s.email(i + 1); address > 0 {
				return Email, address
			}
			break
		}
		next := s.at(i + 1)
		if c != '.' && c != '-' && c != '_' || !isAlnum(next) {
			break
		}
		label = -1
		if c == '.' && isASCIILetter(next) {
			label = 0
		}
		i++
	}
	s.work += i - start
	return Host, end
}

// email returns the end of the host after an @, or -1.
func (s *scanner) email(i int) int {
	if s.nested || !isAlnum(s.at(i)) {
		return -1
	}
	s.nested = true
	kind, end := s.token(i)
	s.nested = false
	if kind != Host {
		return -1
	}
	return end
}

// isURLByte tells whether a byte may be in the path of a URL.
func isURLByte(c byte) bool {
	return c > ' ' && c < 0x7f && strings.IndexByte("\"<>\\^`{|}", c) < 0
}

// pathPlace is where in the name of a file the scanner is.
type pathPlace uint8

const (
	afterSlash    pathPlace = iota
	afterTilde              // ~
	afterFirstDot           // a dot at the beginning
	afterDot                // /.
	afterDots               // ..
	afterNameDot            // a dot in a name
	inName
)

func isNameByte(c byte) bool { return isAlnum(c) || c == '_' }

// file returns the end of the name of a file, or -1.
func (s *scanner) file(i int, place pathPlace) int {
	start, end := i, -1
	for {
		c := s.at(i)
		switch {
		case place == inName && (isNameByte(c) || c == '-'):
		case isNameByte(c) && place != afterFirstDot && place != afterDots:
			place = inName
		case place == inName && (c == '.' || c == '/'):
			end = i
			place = afterSlash
			if c == '.' {
				place = afterNameDot
			}
		case place == inName:
			return s.looked(start, i, i)
		case place == afterDots && (i == len(s.text) || s.blankAt(i)):
			return s.looked(start, i, i)
		case c == '/' && place != afterSlash && place != afterNameDot:
			if place == afterDots {
				end = i
			}
			place = afterSlash
		case c == '.' && (place == afterDot || place == afterFirstDot):
			place = afterDots
		case c == '.' && place == afterSlash:
			place = afterDot
		case c == '~' && place == afterSlash:
			place = afterTilde
		default:
			return s.looked(start, i, end)
		}
		i++
	}
}

func (s *scanner) looked(from, to, result int) int {
	s.work += to - from + 1
	return result
}

func (s *scanner) blankAt(i int) bool {
	r, _ := utf8.DecodeRune(s.text[i:])
	return types.IsTextSpace(r)
}

// entity returns the end of &amp; &#10; or &#xa; after its first character, or -1.
func (s *scanner) entity(i int) int {
	end := -1
	switch {
	case s.at(i) == '#' && s.at(i+1)|0x20 == 'x':
		if end = s.runASCII(i+2, isHexDigit); end == i+2 {
			return -1
		}
	case s.at(i) == '#':
		if end = s.runASCII(i+1, isDigit); end == i+1 {
			return -1
		}
	case isASCIILetter(s.at(i)) || s.at(i) == ':' || s.at(i) == '_':
		for end = i + 1; end < len(s.text); {
			class, size := s.class(end)
			if class&(letter|digit) == 0 && strings.IndexByte(":_.-", s.text[end]) < 0 {
				break
			}
			end += size
		}
		s.work += end - i
	}
	if end < 0 || s.at(end) != ';' {
		return -1
	}
	return end + 1
}

func isHexDigit(c byte) bool { return isDigit(c) || c|0x20-'a' < 6 }

// tag returns the end of a tag or comment, or -1.
func (s *scanner) tag(start int) int {
	s.tagged = start
	i := start + 1
	switch c := s.at(i); {
	case c == '!' && s.at(i+1) == '-' && s.at(i+2) == '-':
		n := bytes.Index(s.text[i+3:], []byte("-->"))
		if n < 0 {
			s.work += len(s.text) - i
			return -1
		}
		s.work += n
		return i + 3 + n + 3
	case c == '!' && s.at(i+1)|0x20 == 'd', c == '?' && s.at(i+1) == 'x':
		return s.attributes(i + 2)
	case c == '/' && isASCIILetter(s.at(i+1)):
		i += 2
	case isASCIILetter(c) || c == ':' || c == '_':
		i++
	default:
		return -1
	}
	for ; i < len(s.text); s.work++ {
		class, size := s.class(i)
		switch c := s.text[i]; {
		case c == '/':
			if s.at(i+1) != '>' {
				return -1
			}
			return i + 2
		case c == '>':
			s.enter(i)
			return i + 1
		case s.blankAt(i):
			s.enter(i)
			return s.attributes(i + size)
		case class&(letter|digit) == 0 && strings.IndexByte(":_.-", c) < 0:
			return -1
		}
		i += size
	}
	return -1
}

// enter takes note of where scripts and styles begin and end: their tag has been read up to i.
func (s *scanner) enter(i int) {
	if i-s.tagged > len("</script") {
		return
	}
	switch strings.ToLower(string(s.text[s.tagged:i])) {
	case "<script", "<style":
		s.script = true
	case "</script", "</style":
		s.script = false
	}
}

// attributes returns the end of a tag after its name, or -1.
func (s *scanner) attributes(i int) int {
	start := i
	for i < len(s.text) {
		_, size := s.class(i)
		switch c := s.text[i]; {
		case c == '>':
			return s.looked(start, i, i+1)
		case c == '\'' || c == '"':
			for i++; i < len(s.text) && s.text[i] != c; i++ {
				if s.text[i] == '\\' {
					i++
				}
			}
			size = 1
		case !isAlnum(c) && strings.IndexByte("=-_#/:.&?%~", c) < 0 && !s.blankAt(i):
			return s.looked(start, i, -1)
		}
		i += size
	}
	return s.looked(start, i, -1)
}
