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

// Config says which dictionary normalizes the tokens of each kind. Kinds without one are left out.
type Config struct{ by [kinds]*Dictionary }

// Dictionary returns that for tokens of a kind, or nil.
func (c *Config) Dictionary(k Kind) (types.OID, *Dictionary) {
	if d := c.by[k]; d != nil {
		return d.oid, d
	}
	return 0, nil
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
		config.by[oid(row[1])] = dictionaries()[oid(row[2])]
	}
	return all
})

// ConfigOf returns a configuration of the catalog.
func ConfigOf(oid types.OID) (*Config, error) {
	config := configs()[oid]
	if config == nil {
		return nil, pgerr.New(pgerr.InternalError, "cache lookup failed for text search configuration %d", oid)
	}
	return config, config.by[Word].check() // the others have the same dictionary, or one that works
}

// known are normal forms that were found before. By the letters of a word it is clear which
// dictionary has its stem.
type known map[string][]byte

func (k known) lexeme(d *Dictionary, word []byte, m *types.Meter) ([]byte, error) {
	if d.stem == nil {
		return d.Lexeme(word, m)
	}
	if lexeme, ok := k[string(word)]; ok {
		return lexeme, m.Charge(wordWork)
	}
	lexeme, err := d.Lexeme(word, m)
	k[string(word)] = lexeme
	return lexeme, err
}

// lexemes calls each with the normal forms of the words of a text and their places, which are
// counted on from one. Stop words have a place, but no form. It returns the last place.
func (c *Config) lexemes(text []byte, place int, k known, m *types.Meter, each func(lexeme []byte, place int) error) (int, error) {
	err := Tokens(text, m, func(t Token) error {
		d := c.by[t.Kind]
		if d == nil || len(t.Text) > types.LexemeBytesMax {
			return nil
		}
		lexeme, err := k.lexeme(d, t.Text, m)
		if err != nil {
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
// each other, or with and stand anywhere.
func (c *Config) Query(text []byte, syntax types.TSSyntax, join types.TSOp, m *types.Meter) (*types.TSQuery, error) {
	return types.ParseTSQuery(text, syntax, func(word []byte, weights uint8, prefix bool) (*types.TSQuery, error) {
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
