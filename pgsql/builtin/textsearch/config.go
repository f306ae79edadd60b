package textsearch

import (
	"bytes"
	"slices"
	"strconv"
	"sync"

	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Config says which dictionaries are asked about the tokens of each kind. What none of them knows is left out.
type Config struct {
	NoHeadlines bool // its parser was declared without a function for them

	by [kinds][]*Dictionary
}

// Dictionaries returns those for tokens of a kind.
func (c *Config) Dictionaries(k Kind) []*Dictionary { return c.by[k] }

// Add appends a dictionary to those of a kind.
func (c *Config) Add(k Kind, d *Dictionary) { c.by[k] = append(c.by[k], d) }

// Check refuses a configuration that needs a stemmer which there is not.
func (c *Config) Check() error {
	for _, list := range c.by {
		for _, d := range list {
			if d.lacks != "" {
				return d.Check()
			}
		}
	}
	return nil
}

// normalize returns the normal form of a token, which is nil for a stop word, and whether a dictionary knows it.
func (c *Config) normalize(t Token, k known, m *types.Meter) (lexeme []byte, found bool, err error) {
	word := t.Text
	for _, d := range c.by[t.Kind] {
		switch lexeme, err = k.lexeme(d, word, m); {
		case err != nil:
			return nil, false, err
		case d.filters:
			word = lexeme
		case d.Knows(word, lexeme):
			return lexeme, true, nil
		}
	}
	return nil, false, nil
}

func oid(field string) types.OID {
	n, err := strconv.ParseUint(field, 10, 32)
	if err != nil {
		panic("textsearch: " + err.Error()) // a test reads all
	}
	return types.OID(n)
}

// configs are all that the catalog has.
var configs = sync.OnceValue(func() map[types.OID]*Config {
	all := map[types.OID]*Config{}
	for row := range syscat.Select("pg_ts_config_map", "mapcfg maptokentype mapdict") {
		config := all[oid(row[0])]
		if config == nil {
			config = &Config{}
			all[oid(row[0])] = config
		}
		config.Add(Kind(oid(row[1])), dictionaries()[oid(row[2])])
	}
	return all
})

// ConfigOf returns a configuration of the catalog.
func ConfigOf(oid types.OID) (*Config, error) {
	config := configs()[oid]
	if config == nil {
		return nil, pgerr.New(pgerr.InternalError, "cache lookup failed for text search configuration %d", oid)
	}
	return config, config.by[Word][0].Check() // the others have the same dictionary, or one that works
}

// known are normal forms that were found before. It may be nil.
type known map[knownWord][]byte

type knownWord struct {
	to   *Dictionary
	word string
}

func (k known) lexeme(d *Dictionary, word []byte, m *types.Meter) ([]byte, error) {
	if d.stem == nil || k == nil {
		return d.Lexeme(word, m)
	}
	if lexeme, ok := k[knownWord{d, string(word)}]; ok {
		return lexeme, m.Charge(wordWork)
	}
	lexeme, err := d.Lexeme(word, m)
	k[knownWord{d, string(word)}] = lexeme
	return lexeme, err
}

// lexemes calls each with the normal forms of the words of a text and their places, which are
// counted on from one. Stop words have a place, but no form. It returns the last place.
func (c *Config) lexemes(text []byte, place int, k known, m *types.Meter, each func(lexeme []byte, place int) error) (int, error) {
	err := Tokens(text, m, func(t Token) error {
		if len(t.Text) > types.LexemeBytesMax {
			return nil
		}
		lexeme, found, err := c.normalize(t, k, m)
		if !found {
			return err
		}
		place++
		if lexeme == nil {
			return nil
		}
		return each(lexeme, place)
	})
	return place, err
}

// Document collects the words of texts that follow each other.
type Document struct {
	config *Config
	meter  *types.Meter
	words  []documentWord
	known  known
	place  int
}

type documentWord struct {
	lexeme []byte
	place  int
}

// NewDocument begins a document.
func NewDocument(c *Config, m *types.Meter) *Document {
	return &Document{config: c, meter: m, known: known{}}
}

// Add takes in a text. Where several are added, no phrase reaches from one into the next.
func (d *Document) Add(text []byte) error {
	before := len(d.words)
	place, err := d.config.lexemes(text, d.place, d.known, d.meter, func(lexeme []byte, place int) error {
		d.words = append(d.words, documentWord{lexeme, place})
		return d.meter.Extend(len(d.words)*sortedBytes, sortedBytes)
	})
	if d.place = place; len(d.words) > before {
		d.place++
	}
	return err
}

// sortedBytes is the memory that a word of a document takes, and the work to sort it.
const sortedBytes = 64

// positionsMax is how many positions of a word a document keeps.
const positionsMax = 255

// Vector returns the words of the document.
func (d *Document) Vector() types.TSVector {
	slices.SortFunc(d.words, func(a, b documentWord) int {
		if c := bytes.Compare(a.lexeme, b.lexeme); c != 0 {
			return c
		}
		return a.place - b.place
	})
	v := make(types.TSVector, 0, len(d.words))
	at := make([]types.TSPosition, 0, len(d.words))
	for i, w := range d.words {
		p := types.TSAt(w.place, 0)
		if i == 0 || string(w.lexeme) != string(d.words[i-1].lexeme) {
			v = append(v, types.Lexeme{Text: w.lexeme})
		}
		l := &v[len(v)-1]
		if n := len(l.At); n == positionsMax || n > 0 && l.At[n-1] == p {
			continue
		}
		at = append(at, p)
		l.At = at[len(at)-len(l.At)-1 : len(at) : len(at)]
	}
	return v
}

// Query reads a query whose words are normalized. Those of one operand that become several follow
// each other, or with and stand anywhere. longWords is that of types.ParseTSQuery.
func (c *Config) Query(text []byte, syntax types.TSSyntax, join types.TSOp, longWords bool, m *types.Meter) (*types.TSQuery, error) {
	return types.ParseTSQuery(text, syntax, longWords, func(word []byte, weights uint8, prefix bool) (*types.TSQuery, error) {
		var q *types.TSQuery
		last := 0
		add := func(part *types.TSQuery) (err error) {
			if q == nil {
				q = part
				return nil
			}
			q, err = types.JoinTSQueries(join, 1, q, part)
			return err
		}
		_, err := c.lexemes(word, 0, known{}, m, func(lexeme []byte, place int) error {
			for ; last > 0 && last+1 < place; last++ { // of a stop word the place remains
				if err := add(&types.TSQuery{Op: types.TSStop}); err != nil {
					return err
				}
			}
			last = place
			return add(&types.TSQuery{Word: lexeme, Weights: weights, Prefix: prefix})
		})
		if q == nil {
			q = &types.TSQuery{Op: types.TSStop}
		}
		return q, err
	})
}
