package textsearch

import (
	"embed"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/snowballstem"
	"github.com/blevesearch/snowballstem/arabic"
	"github.com/blevesearch/snowballstem/danish"
	"github.com/blevesearch/snowballstem/dutch"
	"github.com/blevesearch/snowballstem/english"
	"github.com/blevesearch/snowballstem/finnish"
	"github.com/blevesearch/snowballstem/french"
	"github.com/blevesearch/snowballstem/german"
	"github.com/blevesearch/snowballstem/hungarian"
	"github.com/blevesearch/snowballstem/irish"
	"github.com/blevesearch/snowballstem/italian"
	"github.com/blevesearch/snowballstem/norwegian"
	"github.com/blevesearch/snowballstem/portuguese"
	"github.com/blevesearch/snowballstem/romanian"
	"github.com/blevesearch/snowballstem/russian"
	"github.com/blevesearch/snowballstem/spanish"
	"github.com/blevesearch/snowballstem/swedish"
	"github.com/blevesearch/snowballstem/tamil"
	"github.com/blevesearch/snowballstem/turkish"

	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// stemmers are the languages whose words can be reduced to their stems.
var stemmers = map[string]func(*snowballstem.Env) bool{
	"arabic": arabic.Stem, "danish": danish.Stem, "dutch": dutch.Stem, "english": english.Stem, "finnish": finnish.Stem,
	"french": french.Stem, "german": german.Stem, "hungarian": hungarian.Stem, "irish": irish.Stem, "italian": italian.Stem,
	"norwegian": norwegian.Stem, "portuguese": portuguese.Stem, "romanian": romanian.Stem, "russian": russian.Stem,
	"spanish": spanish.Stem, "swedish": swedish.Stem, "tamil": tamil.Stem, "turkish": turkish.Stem,
}

// spellings are replaced before and after the stemmer of a language. Its algorithm does so itself in
// the version that PostgreSQL has.
var spellings = map[string][2]*strings.Replacer{
	"french":  {strings.NewReplacer("ë", "He", "ï", "Hi"), strings.NewReplacer("He", "ë", "Hi", "ï", "H", "")},
	"russian": {strings.NewReplacer("ё", "е"), strings.NewReplacer()},
}

// stopwords has PostgreSQL's lists, one word a line.
//
//go:embed stopwords/*.stop
var stopwords embed.FS

// Dictionary normalizes words.
type Dictionary struct {
	oid   types.OID
	name  string
	stem  func(*snowballstem.Env) bool // nil keeps the word as it is
	spell [2]*strings.Replacer
	stops map[string]bool
	lacks string // the language that has no stemmer here

	filter *Filter // that changes a word and hands it on, or nil
	passes bool    // it knows only its stop words

	file wordFile // nil unless its template reads one
}

// wordFile is what a dictionary of the template ispell, synonym or thesaurus has read.
type wordFile interface {
	// forms returns nil for a word that it does not know.
	forms(word []byte, m *types.Meter) ([]Form, error)
}

// OID is that of its row in pg_ts_dict.
func (d *Dictionary) OID() types.OID { return d.oid }

// Knows tells whether what Lexeme has made of a word is an answer.
func (d *Dictionary) Knows(word, lexeme []byte) bool {
	if d.filter != nil {
		return string(word) != string(lexeme)
	}
	return !d.passes || lexeme == nil
}

// stemBytesMax is the length from which on a word is none of any language, and kept as it is.
const stemBytesMax = 1000

// What normalizing a word is charged: for any word, and for each byte of a word that has a stem.
const (
	wordWork     = 200
	stemWork     = 600
	stemByteWork = 60
)

// Lexeme returns the normal form of a word, or nil for a stop word. It is for dictionaries that read no file.
func (d *Dictionary) Lexeme(word []byte, m *types.Meter) ([]byte, error) {
	work := wordWork + len(word)
	if d.stem != nil {
		work += stemWork + stemByteWork*min(len(word), stemBytesMax)
	}
	if err := m.Charge(work); err != nil {
		return nil, err
	}
	if d.filter != nil {
		return d.filter.Append([]byte{}, word), m.Charge(d.filter.Work * len(word))
	}
	word = lower(word)
	if d.stem == nil && d.stops[string(word)] {
		return nil, nil
	} else if d.stem == nil || len(word) > stemBytesMax {
		return word, nil
	}
	if len(word) == 0 || d.stops[string(word)] {
		return nil, nil
	}
	if stem := d.stemOf(string(word)); stem != "" {
		return []byte(stem), nil
	}
	return word, nil
}

// stemOf returns the stem of a word. Should the code of a stemmer, which no person has written, fail
// for one, the word stays: on all nodes alike, none of which may end by it.
func (d *Dictionary) stemOf(word string) (stem string) {
	defer func() {
		if recover() != nil {
			stem = word
		}
	}()
	if d.spell[0] != nil {
		word = d.spell[0].Replace(word)
	}
	env := snowballstem.NewEnv(word)
	d.stem(env)
	stem = env.Current()
	if d.spell[1] == nil {
		return stem
	}
	if rest := word[min(len(stem), len(word)):]; strings.HasSuffix(stem, "H") && (rest == "i" || rest == "ir" || rest == "it") {
		stem = word // an ï begins no ending of a verb: haïr
	}
	return d.spell[1].Replace(stem)
}

// lower returns a word in lower case: itself if it is so already.
func lower(word []byte) []byte {
	for i := 0; i < len(word); {
		r, size := rune(word[i]), 1
		if r >= utf8.RuneSelf {
			r, size = utf8.DecodeRune(word[i:])
		}
		if r != unicode.ToLower(r) {
			return []byte(strings.ToLower(string(word)))
		}
		i += size
	}
	return word
}

// dictionaries are all that the catalog has.
var dictionaries = sync.OnceValue(func() map[types.OID]*Dictionary {
	all := map[types.OID]*Dictionary{}
	for row := range syscat.Select("pg_ts_dict", "oid dictname dictinitoption dicttemplate") {
		d := &Dictionary{oid: oid(row[0]), name: row[1]}
		given, err := readOptions(oid(row[3]), row[2])
		if err == nil {
			err = d.setRules(oid(row[3]), given)
		}
		if err != nil {
			panic("textsearch: " + err.Error()) // a test loads all
		}
		all[d.oid] = d
	}
	return all
})

// DictionaryOf returns a dictionary of the catalog.
func DictionaryOf(oid types.OID) (*Dictionary, error) {
	d := dictionaries()[oid]
	if d == nil {
		return nil, pgerr.New(pgerr.InternalError, "cache lookup failed for text search dictionary %d", oid)
	}
	return d, d.Check()
}

// Check refuses a dictionary that needs a stemmer which there is not.
func (d *Dictionary) Check() error {
	if d.lacks == "" {
		return nil
	}
	return pgerr.Unsupported("text search dictionary \"%s\" is not supported", d.name).
		WithHint("There is no stemmer for this language. The configuration \"simple\" finds its words as they are written.")
}
