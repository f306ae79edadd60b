package textsearch

import (
	"bytes"
	"cmp"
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

	by         [kinds][]*Dictionary
	hasPhrases bool // one of them is a thesaurus
}

// Dictionaries returns those for tokens of a kind.
func (c *Config) Dictionaries(k Kind) []*Dictionary { return c.by[k] }

// Add appends a dictionary to those of a kind.
func (c *Config) Add(k Kind, d *Dictionary) {
	_, phrases := d.file.(*thesaurus)
	c.by[k], c.hasPhrases = append(c.by[k], d), c.hasPhrases || phrases
}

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

// lexemes calls each with the normal forms of the words of a text and their places, which are
// counted on from one. Stop words have a place, but no form. It returns the last place.
func (c *Config) lexemes(text []byte, place int, k known, m *types.Meter, each func(f Form, place int) error) (int, error) {
	n := normalizer{config: c, known: k, meter: m}
	err := n.read(text, func(_ Token, forms []Form, found bool) error {
		if !found {
			return nil
		}
		place++
		for _, f := range forms {
			if f.Advances {
				place++
			}
			if err := each(f, place); err != nil {
				return err
			}
		}
		return nil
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
	place, err := d.config.lexemes(text, d.place, d.known, d.meter, func(f Form, place int) error {
		d.words = append(d.words, documentWord{f.Text, place})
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
		o := operand{join: join}
		_, err := c.lexemes(word, 0, known{}, m, func(f Form, place int) error {
			o.add(&types.TSQuery{Word: f.Text, Weights: weights, Prefix: prefix || f.Prefix}, f.Variant, place)
			return o.err
		})
		o.endPlace()
		return cmp.Or(o.places, &types.TSQuery{Op: types.TSStop}), cmp.Or(err, o.err)
	})
}

// operand joins the forms that one operand of a query has. Those of a variant are all asked for, and any variant of a place will do.
type operand struct {
	join types.TSOp // between places

	// What has been joined so far, each nil if nothing: the places before the last, its variants before the last, and the forms of that.
	places, variants, forms *types.TSQuery
	place, variant          int
	err                     error
}

func (o *operand) add(form *types.TSQuery, variant, place int) {
	if place != o.place {
		for o.endPlace(); o.place > 0 && o.place+1 < place; o.place++ { // of a stop word the place remains
			o.places = o.joined(o.join, o.places, &types.TSQuery{Op: types.TSStop})
		}
	} else if variant != o.variant {
		o.endVariant()
	}
	o.forms, o.place, o.variant = o.joined(types.TSAnd, o.forms, form), place, variant
}

func (o *operand) endVariant() { o.variants, o.forms = o.joined(types.TSOr, o.variants, o.forms), nil }

func (o *operand) endPlace() {
	o.endVariant()
	o.places, o.variants = o.joined(o.join, o.places, o.variants), nil
}

func (o *operand) joined(op types.TSOp, left, right *types.TSQuery) (q *types.TSQuery) {
	if left == nil || right == nil || o.err != nil {
		return cmp.Or(left, right)
	}
	q, o.err = types.JoinTSQueries(op, 1, left, right)
	return q
}
