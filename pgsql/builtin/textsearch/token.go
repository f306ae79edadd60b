package textsearch

import "polyreme/pgsql/types"

// Kind is the kind of a token, with PostgreSQL's number.
type Kind uint8

// The kinds of tokens.
const (
	ASCIIWord Kind = 1 + iota
	Word
	NumWord
	Email
	URL
	Host
	Scientific
	Version
	HyphenatedNumPart
	HyphenatedPart
	HyphenatedASCIIPart
	Blank
	Tag
	Protocol
	HyphenatedNum
	HyphenatedASCII
	Hyphenated
	URLPath
	File
	Float
	SignedInt
	UnsignedInt
	Entity

	kinds
)

// Kinds are the names of all kinds with their descriptions, the first being that of ASCIIWord.
var Kinds = [kinds - 1][2]string{
	{"asciiword", "Word, all ASCII"},
	{"word", "Word, all letters"},
	{"numword", "Word, letters and digits"},
	{"email", "Email address"},
	{"url", "URL"},
	{"host", "Host"},
	{"sfloat", "Scientific notation"},
	{"version", "Version number"},
	{"hword_numpart", "Hyphenated word part, letters and digits"},
	{"hword_part", "Hyphenated word part, all letters"},
	{"hword_asciipart", "Hyphenated word part, all ASCII"},
	{"blank", "Space symbols"},
	{"tag", "XML tag"},
	{"protocol", "Protocol head"},
	{"numhword", "Hyphenated word, letters and digits"},
	{"asciihword", "Hyphenated word, all ASCII"},
	{"hword", "Hyphenated word, all letters"},
	{"url_path", "URL path"},
	{"file", "File or path name"},
	{"float", "Decimal notation"},
	{"int", "Signed integer"},
	{"uint", "Unsigned integer"},
	{"entity", "XML entity"},
}

// compound tells whether the parts of a token follow it as tokens of their own.
func (k Kind) compound() bool {
	return k == URL || k == HyphenatedNum || k == HyphenatedASCII || k == Hyphenated
}

// Token is a part of a text.
type Token struct {
	Kind Kind
	Text []byte
}

// Tokens takes a text apart, as PostgreSQL's default parser does. Reading is charged to m.
func Tokens(text []byte, m *types.Meter, each func(Token) error) error {
	s := scanner{text: text, meter: m}
	for s.pos < len(text) {
		t := s.next()
		if err := s.charge(); err != nil {
			return err
		}
		if err := each(t); err != nil {
			return err
		}
	}
	return nil
}
