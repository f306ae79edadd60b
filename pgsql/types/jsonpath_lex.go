package types

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"polyreme/pgwire/pgerr"
)

// pathToken is a kind of token; an operator is its characters.
type pathToken string

const (
	pathEnd      pathToken = ""
	pathName     pathToken = "name"
	pathString   pathToken = "string"
	pathVariable pathToken = "variable"
	pathInteger  pathToken = "integer"
	pathNumber   pathToken = "number"
)

// pathWords are the keywords, which may be keys as well. Those of JSON are in small letters only.
var pathWords = []string{
	"is", "to", "abs", "lax", "flag", "last", "null", "size", "true", "type", "with", "false", "floor", "double", "exists", "starts",
	"strict", "ceiling", "datetime", "keyvalue", "like_regex", "unknown", "date", "time", "time_tz", "timestamp", "timestamp_tz", "bigint",
	"boolean", "decimal", "integer", "number", "string",
}

// pathLexer is the scanner of PostgreSQL's jsonpath_scan.l.
type pathLexer struct {
	text []byte
	pos  int
	env  *Env // may be nil

	tok   pathToken
	word  string // the keyword that a name is
	value []byte // of names, strings, variables and numbers
	near  string // what an error shows of the token
}

const pathSpecial = `?%$.[]{}()|&!=<>@#,*:-+/`

func isPathSpecial(c byte) bool { return strings.IndexByte(pathSpecial, c) >= 0 }

func isPathBlank(c byte) bool { return strings.IndexByte(" \t\n\r\f", c) >= 0 }

// isPathLetter is {other}: what may be in a name without quotes.
func isPathLetter(c byte) bool { return !isPathSpecial(c) && !isPathBlank(c) && c != '\\' && c != '"' }

// fail makes the error of a jsonpath that is wrong at the token.
func (l *pathLexer) fail(message string) *pgerr.Error {
	if l.near == "" {
		return pgerr.New(pgerr.SyntaxError, "%s at end of jsonpath input", message)
	}
	return pgerr.New(pgerr.SyntaxError, "%s at or near \"%s\" of jsonpath input", message, l.near)
}

func (l *pathLexer) unexpected() *pgerr.Error { return l.fail("syntax error") }

// next reads the next token.
func (l *pathLexer) next() error {
	if err := l.skip(); err != nil {
		return err
	}
	l.word, l.value = "", nil
	rest := l.text[l.pos:]
	if len(rest) == 0 {
		l.tok, l.near = pathEnd, ""
		return nil
	}
	c := rest[0]
	switch {
	case c == '"':
		l.pos++
		return l.quoted(pathString)
	case c == '$' && len(rest) > 1 && rest[1] == '"':
		l.pos += 2
		return l.quoted(pathVariable)
	case c == '$' && len(rest) > 1 && isPathLetter(rest[1]):
		n := 1
		for n < len(rest) && isPathLetter(rest[n]) {
			n++
		}
		l.take(pathVariable, n)
		l.value = rest[1:n]
		return nil
	case isDigit(c) || c == '.' && len(rest) > 1 && isDigit(rest[1]):
		return l.number()
	case !isPathSpecial(c):
		return l.name()
	}
	for _, operator := range []string{"&&", "||", "**", "<=", "==", "<>", "!=", ">="} {
		if bytes.HasPrefix(rest, []byte(operator)) {
			l.take(pathToken(operator), len(operator))
			if operator == "<>" {
				l.tok = "!="
			}
			return nil
		}
	}
	l.take(pathToken(rest[:1]), 1)
	return nil
}

// take makes the next n bytes the token.
func (l *pathLexer) take(tok pathToken, n int) {
	l.tok, l.near = tok, string(l.text[l.pos:l.pos+n])
	l.pos += n
}

// skip passes over blanks and comments.
func (l *pathLexer) skip() error {
	for l.pos < len(l.text) {
		rest := l.text[l.pos:]
		if isPathBlank(rest[0]) {
			l.pos++
			continue
		}
		if !bytes.HasPrefix(rest, []byte("/*")) {
			return nil
		}
		end := bytes.Index(rest[2:], []byte("*/"))
		if end < 0 {
			l.near = ""
			return l.fail("unexpected end of comment")
		}
		l.pos += 2 + end + 2
	}
	return nil
}

func (l *pathLexer) number() error {
	if taken, err := l.laterNumber(); taken {
		return err
	}
	s, n := l.text[l.pos:], 0
	digits := func() int {
		from := n
		for n < len(s) && isDigit(s[n]) {
			n++
		}
		return n - from
	}
	tok := pathInteger
	if s[0] == '0' {
		n = 1
	} else {
		digits()
	}
	if n < len(s) && s[n] == '.' {
		tok = pathNumber
		n++
		digits()
	}
	if n < len(s) && s[n]|0x20 == 'e' {
		mantissa := n
		n++
		sign := n < len(s) && (s[n] == '+' || s[n] == '-')
		if sign {
			n++
		}
		switch {
		case digits() > 0:
			tok = pathNumber
		case sign:
			l.take(tok, n)
			return l.fail("invalid numeric literal")
		default:
			n = mantissa
		}
	}
	if n < len(s) && isPathLetter(s[n]) {
		letters := slices.IndexFunc(s, func(c byte) bool { return !isPathLetter(c) })
		if letters < 0 && n+1 < len(s) || letters > n+1 {
			return l.name()
		}
		_, size := utf8.DecodeRune(s[n:])
		l.take(tok, n+size)
		return l.fail("trailing junk after numeric literal")
	}
	l.take(tok, n)
	l.value = s[:n]
	return nil
}

// name reads a name without quotes, which may have escapes. An error shows what ended it.
func (l *pathLexer) name() error {
	for l.pos < len(l.text) && (isPathLetter(l.text[l.pos]) || l.text[l.pos] == '\\') {
		if l.text[l.pos] == '\\' {
			if err := l.escape(); err != nil {
				return err
			}
			continue
		}
		l.value = append(l.value, l.text[l.pos])
		l.pos++
	}
	l.tok, l.near = pathName, ""
	if from := l.pos; from < len(l.text) && isPathBlank(l.text[from]) {
		for l.pos < len(l.text) && isPathBlank(l.text[l.pos]) {
			l.pos++
		}
		l.near = string(l.text[from:l.pos])
	}
	for _, word := range pathWords {
		if strings.EqualFold(word, string(l.value)) && (word == string(l.value) || word != "null" && word != "true" && word != "false") {
			l.word = word
		}
	}
	return nil
}

// quoted reads up to the closing quote.
func (l *pathLexer) quoted(tok pathToken) error {
	l.value = []byte{}
	for l.pos < len(l.text) {
		switch c := l.text[l.pos]; c {
		case '"':
			l.take(tok, 1)
			return nil
		case '\\':
			if err := l.escape(); err != nil {
				return err
			}
		default:
			l.value = append(l.value, c)
			l.pos++
		}
	}
	l.near = ""
	return l.fail("unexpected end of quoted string")
}

// escape reads an escape sequence.
func (l *pathLexer) escape() error {
	rest := l.text[l.pos+1:]
	if len(rest) == 0 {
		l.near = `\`
		return l.fail("unexpected end after backslash")
	}
	switch c := rest[0]; c {
	case 'b', 'f', 'n', 'r', 't', 'v':
		l.value = append(l.value, "\b\f\n\r\t\v"[strings.IndexByte("bfnrtv", c)])
	case 'x':
		r, n := hexadecimal(rest[1:], 2)
		if n != 2 {
			l.near = `\x`
			return l.fail("invalid hex character sequence")
		}
		l.pos += 2 + n
		return l.character(r)
	case 'u':
		return l.unicode()
	default:
		_, size := utf8.DecodeRune(rest)
		l.value = append(l.value, rest[:size]...)
		l.pos += 1 + size
		return nil
	}
	l.pos += 2
	return nil
}

// hexadecimal reads up to so many digits.
func hexadecimal(s []byte, digits int) (r rune, n int) {
	for n < min(digits, len(s)) {
		d, ok := hexValue(s[n])
		if !ok {
			break
		}
		r = r<<4 | rune(d)
		n++
	}
	return r, n
}

func (l *pathLexer) failUnicode() error {
	if l.env.edges18() {
		return l.fail("invalid Unicode escape sequence")
	}
	return l.fail("invalid unicode sequence")
}

// unicode reads \uXXXX or \u{X…}, and the other half of a surrogate pair.
func (l *pathLexer) unicode() error {
	r, ok := l.unicodeValue()
	if !ok {
		return l.failUnicode()
	}
	const low, high = 0xdc00, 0xd800
	if r >= low && r < low+0x400 {
		return pathSurrogate("Unicode low surrogate must follow a high surrogate.")
	}
	if r < high || r >= low {
		return l.character(r)
	}
	if !bytes.HasPrefix(l.text[l.pos:], []byte(`\u`)) {
		return pathSurrogate("Unicode low surrogate must follow a high surrogate.")
	}
	second, ok := l.unicodeValue()
	switch {
	case !ok:
		return l.failUnicode()
	case second >= high && second < low:
		return pathSurrogate("Unicode high surrogate must not follow a high surrogate.")
	case second < low || second >= low+0x400:
		return pathSurrogate("Unicode low surrogate must follow a high surrogate.")
	}
	return l.character(0x10000 + (r&0x3ff)<<10 + second&0x3ff)
}

func pathSurrogate(detail string) error {
	return pgerr.New(pgerr.InvalidTextRepresentation, "invalid input syntax for type jsonpath").WithDetail("%s", detail)
}

func (l *pathLexer) unicodeValue() (r rune, ok bool) {
	s := l.text[l.pos+2:]
	if len(s) > 0 && s[0] == '{' {
		r, n := hexadecimal(s[1:], 6)
		if n == 0 || 1+n >= len(s) || s[1+n] != '}' {
			l.near = string(l.text[l.pos : l.pos+3+n])
			return 0, false
		}
		l.pos += 2 + 1 + n + 1
		return r, true
	}
	r, n := hexadecimal(s, 4)
	if n < 4 {
		l.near = string(l.text[l.pos : l.pos+2+n])
		return 0, false
	}
	l.pos += 2 + n
	return r, true
}

func (l *pathLexer) character(r rune) error {
	if r == 0 {
		return pgerr.New(pgerr.UntranslatableCharacter, "unsupported Unicode escape sequence").WithDetail("\\u0000 cannot be converted to text.")
	}
	if !utf8.ValidRune(r) {
		return pgerr.New(pgerr.SyntaxError, "invalid Unicode escape value")
	}
	l.value = utf8.AppendRune(l.value, r)
	return nil
}

// laterPathNumber matches a number with the prefixes and underscores of PostgreSQL 16. No underscore follows a prefix here.
var laterPathNumber = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?i:0x[\da-f](_?[\da-f])*|0o[0-7](_?[0-7])*|0b[01](_?[01])*|` +
		`((0|[1-9](_?\d)*)(\.(\d(_?\d)*)?)?|\.\d(_?\d)*)(e[-+]?\d(_?\d)*)?)`)
})

// laterNumber takes a number that has one of those forms. After a dot it stays a key, which it is in PostgreSQL 15.
func (l *pathLexer) laterNumber() (taken bool, err error) {
	s := l.text[l.pos:]
	at := slices.IndexFunc(s, func(c byte) bool { return !isDigit(c) && strings.IndexByte(".eE", c) < 0 })
	if at < 0 || s[at] != '_' && Radix(s[at]) == 0 || l.tok == "." || l.env.oldInput() {
		return false, nil
	}
	n := len(laterPathNumber().Find(s))
	plain := PlainDigits(s[:n])
	junk := n < len(s) && isPathLetter(s[n])
	if junk && n > at && s[at] == '_' && s[n] < utf8.RuneSelf && l.env.edges18() {
		l.take(pathNumber, n+1)
		return true, l.fail("trailing junk after numeric literal")
	} else if n <= at || plain == nil || junk {
		return false, nil
	}
	tok := pathInteger
	if bytes.ContainsAny(plain, ".eE") {
		tok = pathNumber
	}
	l.take(tok, n)
	l.value = plain
	return true, nil
}
