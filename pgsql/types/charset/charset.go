// Package charset converts between UTF-8, in which all text is kept, and the encodings of clients.
// https://www.postgresql.org/docs/15/multibyte.html
package charset

import (
	"bytes"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/transform"

	"polyreme/pgwire/pgerr"
)

// Encoding is one of PostgreSQL's. The methods of nil convert nothing.
type Encoding struct {
	Name    string
	aliases string
	table   encoding.Encoding // nil: it is not supported
}

// All are the encodings, by their numbers.
var All = []*Encoding{
	{"SQL_ASCII", "", encoding.Nop},
	{"EUC_JP", "", japanese.EUCJP},
	{"EUC_CN", "", nil},
	{"EUC_KR", "", nil},
	{"EUC_TW", "", nil},
	{"EUC_JIS_2004", "", nil},
	{"UTF8", "unicode", encoding.Nop},
	{"MULE_INTERNAL", "", nil},
	{"LATIN1", "iso88591", charmap.ISO8859_1},
	{"LATIN2", "iso88592", charmap.ISO8859_2},
	{"LATIN3", "iso88593", charmap.ISO8859_3},
	{"LATIN4", "iso88594", charmap.ISO8859_4},
	{"LATIN5", "iso88599", charmap.ISO8859_9},
	{"LATIN6", "iso885910", charmap.ISO8859_10},
	{"LATIN7", "iso885913", charmap.ISO8859_13},
	{"LATIN8", "iso885914", charmap.ISO8859_14},
	{"LATIN9", "iso885915", charmap.ISO8859_15},
	{"LATIN10", "iso885916", charmap.ISO8859_16},
	{"WIN1256", "", charmap.Windows1256},
	{"WIN1258", "abc tcvn tcvn5712 vscii", charmap.Windows1258},
	{"WIN866", "alt", charmap.CodePage866},
	{"WIN874", "", charmap.Windows874},
	{"KOI8R", "koi8", charmap.KOI8R},
	{"WIN1251", "win", charmap.Windows1251},
	{"WIN1252", "", charmap.Windows1252},
	{"ISO_8859_5", "", charmap.ISO8859_5},
	{"ISO_8859_6", "", charmap.ISO8859_6},
	{"ISO_8859_7", "", charmap.ISO8859_7},
	{"ISO_8859_8", "", charmap.ISO8859_8},
	{"WIN1250", "", charmap.Windows1250},
	{"WIN1253", "", charmap.Windows1253},
	{"WIN1254", "", charmap.Windows1254},
	{"WIN1255", "", charmap.Windows1255},
	{"WIN1257", "", charmap.Windows1257},
	{"KOI8U", "", charmap.KOI8U},
	{"SJIS", "mskanji shiftjis win932", japanese.ShiftJIS},
	{"BIG5", "win950", traditionalchinese.Big5},
	{"GBK", "win936", simplifiedchinese.GBK},
	{"UHC", "win949", korean.EUCKR},
	{"GB18030", "", simplifiedchinese.GB18030},
	{"JOHAB", "", nil},
	{"SHIFT_JIS_2004", "", nil},
}

// Named returns the encoding of a name, of which letters and digits count, or nil.
func Named(name string) *Encoding {
	return byName()[strings.Replace(reduced(name), "windows", "win", 1)]
}

var byName = sync.OnceValue(func() map[string]*Encoding {
	all := map[string]*Encoding{}
	for _, e := range slices.Backward(All) {
		for _, name := range append(strings.Fields(e.aliases), reduced(e.Name)) {
			all[name] = e
		}
	}
	return all
})

func reduced(name string) string {
	return strings.Map(func(c rune) rune {
		if 'a' <= c && c <= 'z' || '0' <= c && c <= '9' {
			return c
		}
		return -1
	}, strings.ToLower(name))
}

// Converts tells whether texts differ from UTF-8.
func (e *Encoding) Converts() bool { return e != nil && e.table != encoding.Nop }

// Check answers 0A000 for an encoding that is not supported.
func (e *Encoding) Check() error {
	if e.table == nil {
		return pgerr.Unsupported("conversion between %s and UTF8 is not supported", e.Name)
	}
	return nil
}

// Decode converts to UTF-8. The result may be text itself.
func (e *Encoding) Decode(text []byte) ([]byte, error) {
	if !e.Converts() {
		return text, nil
	} else if err := e.Check(); err != nil {
		return nil, err
	}
	out, err := e.table.NewDecoder().Bytes(text)
	at := bytes.IndexRune(out, utf8.RuneError)
	if at < 0 {
		return out, err
	}
	before, _ := e.table.NewEncoder().Bytes(out[:at])
	bad := text[min(len(before), len(text)-1):][:1]
	if _, single := e.table.(*charmap.Charmap); single {
		return nil, untranslatable(bad, e.Name, "UTF8")
	}
	return nil, pgerr.New(pgerr.CharacterNotInRepertoire, "invalid byte sequence for encoding \"%s\": % #x", e.Name, bad)
}

// Encode converts from UTF-8. The result may be text itself.
func (e *Encoding) Encode(text []byte) ([]byte, error) {
	if !e.Converts() {
		return text, nil
	} else if err := e.Check(); err != nil {
		return nil, err
	}
	out, done, err := transform.Bytes(e.table.NewEncoder(), text)
	if err != nil {
		_, size := utf8.DecodeRune(text[done:])
		return nil, untranslatable(text[done:done+size], "UTF8", e.Name)
	}
	return out, nil
}

func untranslatable(character []byte, from, to string) error {
	return pgerr.New(pgerr.UntranslatableCharacter, "character with byte sequence % #x in encoding \"%s\" has no equivalent in encoding \"%s\"", character, from, to)
}

// Message is Encode for what has to be sent in any case.
func (e *Encoding) Message(text string) string {
	if !e.Converts() {
		return text
	}
	out, _ := encoding.ReplaceUnsupported(e.table.NewEncoder()).String(text)
	return out
}
