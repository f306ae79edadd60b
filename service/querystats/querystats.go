// Package querystats counts the statements that a node runs, for pg_stat_statements.
// https://www.postgresql.org/docs/15/pgstatstatements.html
package querystats

import (
	"cmp"
	"hash/fnv"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"polyreme/pgsql/parse"
)

const (
	entriesMax = 5000 // pg_stat_statements.max
	// TextBytesMax is how much of a statement is kept, and textsBytesMax how much of all.
	TextBytesMax  = 8 << 10
	textsBytesMax = 4 << 20
)

// Normalize returns a statement with parameters in the places of its constants, and a number that those share which differ only
// in constants, parameters, case, blanks and comments.
func Normalize(text string, tokens []parse.Token) (normal string, id int64) {
	params, sum, b := 0, fnv.New64a(), []byte{}
	for _, t := range tokens {
		if t.Kind == parse.TokenParam {
			n, _ := strconv.Atoi(t.Text) // the parser has taken it
			params = max(params, n)
		}
	}
	for i, t := range tokens {
		if t.Kind == parse.TokenEnd {
			break
		}
		if i > 0 {
			b = append(b, text[tokens[i-1].End:t.Start]...)
		}
		shown := text[t.Start:t.End]
		if t.Kind == parse.TokenString || t.Kind == parse.TokenNumber && !isPosition(tokens[:i]) {
			params++
			shown, t.Kind = "$"+strconv.Itoa(params), parse.TokenParam
		}
		if b = append(b, shown...); t.Kind == parse.TokenParam {
			t.Text = ""
		}
		sum.Write(append([]byte(t.Text), 0))
	}
	return strings.ToValidUTF8(string(b[:min(len(b), TextBytesMax)]), ""), int64(sum.Sum64())
}

// isPosition tells whether a number after some tokens names a column, as in GROUP BY 1, 2.
func isPosition(before []parse.Token) bool {
	const looksMax = 32
	for i := len(before) - 1; i >= max(len(before)-looksMax, 0); i-- {
		if t := before[i]; t.Kind != parse.TokenNumber && t.Text != "," && t.Text != "asc" && t.Text != "desc" {
			return t.Text == "by"
		}
	}
	return false
}

// Key tells statements apart.
type Key struct {
	Role, Database uint32
	Query          int64
}

// Entry is what was counted of one. Times are in milliseconds.
type Entry struct {
	Key
	Text                     string
	Calls, Rows              int64
	Total, Min, Max, Squares float64

	usage float64 // calls, of which old ones count less
}

// Call is the entry of one.
func Call(key Key, text string, took time.Duration, rows int64) Entry {
	ms := 1000 * took.Seconds()
	return Entry{Key: key, Text: text, Calls: 1, Rows: rows, Total: ms, Min: ms, Max: ms, Squares: ms * ms}
}

// Counts are all that a Table has.
type Counts struct {
	Entries []Entry
	Evicted int64     // how often entries had to go
	Reset   time.Time // when all did last; zero for never
}

// Table has the entries that are used most. The zero value is ready for use.
type Table struct {
	mu      sync.Mutex // guards what follows
	entries map[Key]*Entry
	bytes   int
	evicted int64
	reset   time.Time
}

// Add counts calls.
func (t *Table) Add(more Entry) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.entries[more.Key]
	if e == nil {
		t.makeRoom()
		e = &Entry{Key: more.Key, Text: more.Text, Min: more.Min}
		t.entries[e.Key], t.bytes = e, t.bytes+len(e.Text)
	}
	e.Calls, e.Rows, e.usage = e.Calls+more.Calls, e.Rows+more.Rows, e.usage+float64(more.Calls)
	e.Total, e.Squares, e.Min, e.Max = e.Total+more.Total, e.Squares+more.Squares, min(e.Min, more.Min), max(e.Max, more.Max)
}

func (t *Table) makeRoom() {
	if t.entries == nil {
		t.entries = map[Key]*Entry{}
	}
	if len(t.entries) < entriesMax && t.bytes < textsBytesMax {
		return
	}
	t.evicted++
	all := slices.SortedFunc(maps.Values(t.entries), func(a, b *Entry) int { return cmp.Compare(a.usage, b.usage) })
	for i, e := range all {
		if e.usage *= 0.99; i <= len(all)/20 {
			t.drop(e)
		}
	}
}

func (t *Table) drop(e *Entry) {
	t.bytes -= len(e.Text)
	delete(t.entries, e.Key)
}

// Reset drops the entries that match. A part of the key that is 0 matches all.
func (t *Table) Reset(which Key) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for key, e := range t.entries {
		if key == (Key{cmp.Or(which.Role, key.Role), cmp.Or(which.Database, key.Database), cmp.Or(which.Query, key.Query)}) {
			t.drop(e)
		}
	}
	if which == (Key{}) {
		t.evicted, t.reset = 0, time.Now()
	}
}

// Counts returns a copy.
func (t *Table) Counts() Counts {
	t.mu.Lock()
	defer t.mu.Unlock()
	c := Counts{Evicted: t.evicted, Reset: t.reset}
	for _, e := range t.entries {
		c.Entries = append(c.Entries, *e)
	}
	return c
}
