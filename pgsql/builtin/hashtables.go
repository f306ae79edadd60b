package builtin

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// SQLite groups by sorting and joins by indexes. For hash tables an aggregate gathers all rows of a query, and gives a
// number by which a table-valued function finds them until the statement ends:
//
//	hashed_rows((SELECT hash_groups('first:$ count:? sum_int4:$', a, b > 0, c, key…) FROM t))
//	JOIN hashed_rows((SELECT hash_rows(hash_key(key…), a, b) FROM t)) AS r ON r.a2 = hash_key(key…)
//
// The text has an aggregate for each column, with $ for each of its arguments and ? for a filter after them.
// Keys are equal where their storage forms are. The log may have such texts: rows and groups come in the order in which they were gathered.

const (
	// HashColumnsMax is how many columns hashed_rows has: m1, m2, ….
	HashColumnsMax = 64
	hashBytesMax   = 1 << 30
	hashCellBytes  = 80 // what a key, a value or a state takes besides its bytes, about
)

func registerHashTables(r *registry) {
	r.aggregates = append(r.aggregates,
		aggregateEntry{name: "hash_groups", make: func() Aggregate { return &hashGroups{} }},
		aggregateEntry{name: "hash_rows", make: func() Aggregate { return &hashRows{} }})
	r.support("hash_key", false, func(e *Env, a []types.Value) (types.Value, error) {
		if e.scratch = e.scratch[:0]; !anyNull(a) { // the empty key finds nothing
			e.scratch = appendKey(e.scratch, a)
		}
		return types.BlobValue(e.scratch), nil
	})
	r.support(EqualKey, true, equalKey)
	r.supportSet("hashed_rows", 2, numbered("m", HashColumnsMax), func(e *Env, a []types.Value) (Rows, error) {
		if g, ok := e.conn.Held(a[0].Int64()).(*hashGroups); ok {
			return &groupScan{env: e, rest: g.states, row: make([]types.Value, len(g.columns))}, nil
		}
		scan := &hashScan{hashRows: e.conn.Held(a[0].Int64()).(*hashRows), byKey: len(a) > 1}
		if scan.byKey {
			scan.matches = scan.places[string(a[1].Bytes)]
		}
		return scan, nil
	})
}

// EqualKey is a function of a value, its type, and the type of the values that it is compared with. It gives equal
// values one storage form. It is there from format 6 on.
const EqualKey = "pg_equal_key"

func equalKey(e *Env, a []types.Value) (types.Value, error) {
	v, own, other := a[0], types.OID(a[1].Int64()), types.OID(a[2].Int64())
	if own == types.DateOID && other != own {
		v = types.IntValue(dateMicroseconds(v.Int64()))
	}
	if other == types.TimestamptzOID && other != own {
		v = types.IntValue(localToUTC(e, v.Int64()))
	}
	e.scratch = types.AppendEqualKey(append(e.scratch[:0], 1), own, v)
	return types.BlobValue(e.scratch), nil
}

func appendKey(key []byte, values []types.Value) []byte {
	for i := range values {
		key = types.AppendTagged(key, values[i])
	}
	return key
}

// hashBytes is about the size of a table.
type hashBytes int

func (n *hashBytes) add(values []types.Value) error {
	for i := range values {
		*n += hashBytes(hashCellBytes + len(values[i].Bytes))
	}
	if *n > hashBytesMax {
		return pgerr.New(pgerr.OutOfMemory, "a hash table exceeds %d MB", hashBytesMax>>20).
			WithHint("ANALYZE the tables of the query, or SET enable_hashagg and enable_hashjoin to off.")
	}
	return nil
}

// hashRows has the rows of a join's inner side.
type hashRows struct {
	rows   [][]types.Value
	places map[string][]int
	size   hashBytes
}

func (h *hashRows) Step(_ *Env, a []types.Value) error {
	if h.places == nil {
		h.places = map[string][]int{}
	}
	if key := string(a[0].Bytes); key != "" {
		h.places[key] = append(h.places[key], len(h.rows))
	}
	row := make([]types.Value, len(a)-1)
	for i := range row {
		row[i] = a[1+i].Clone()
	}
	h.rows = append(h.rows, row)
	return h.size.add(a)
}

func (h *hashRows) Result(e *Env) (types.Value, error) { return types.IntValue(e.conn.Hold(h)), nil }

// hashScan gives those of a key, or all.
type hashScan struct {
	*hashRows
	byKey   bool
	matches []int
	number  int // of the last row, from 1
}

func (s *hashScan) Next() ([]types.Value, error) {
	switch {
	case len(s.matches) > 0:
		s.number, s.matches = s.matches[0]+1, s.matches[1:]
	case !s.byKey && s.number < len(s.rows):
		s.number++
	default:
		return nil, nil
	}
	return s.rows[s.number-1], nil
}

// RowID is the same by whichever way a row is found: a FULL JOIN tells by it which ones had a match.
func (s *hashScan) RowID() int64 { return int64(s.number) }

// hashGroups has the states of all groups, in the order of their first rows.
type hashGroups struct {
	columns []groupColumn
	keysAt  int // among the arguments
	places  map[string]int
	states  []Aggregate
	key     []byte
	size    hashBytes
}

type groupColumn struct {
	aggregateEntry
	from, to int // its arguments
	filtered bool
}

// ownAggregates are those that SQLite computes otherwise. min and max take a value and its type.
var ownAggregates = []aggregateEntry{
	{name: "first", make: func() Aggregate { return &chosen{} }},
	{name: "min", skipNulls: true, make: func() Aggregate { return &chosen{sign: -1} }},
	{name: "max", skipNulls: true, make: func() Aggregate { return &chosen{sign: 1} }},
	{name: "count", skipNulls: true, make: func() Aggregate { return new(tally) }},
}

// Hashed returns what hash_groups calls an aggregate, and the templates of its arguments. The name is "" for one
// that it does not compute, or whose state grows with its rows.
func (f *Function) Hashed() (name string, args []string) {
	name, list, _ := strings.Cut(strings.TrimSuffix(f.SQL, ")"), "(")
	switch {
	case f.Name == "count":
		return name, []string{"$1"}[:len(f.Args)]
	case (f.Name == "min" || f.Name == "max") && f.Args[0] != types.AnyarrayOID:
		return name, []string{"$1", "@1"}
	case f.Aggregate != 'n' || strings.HasSuffix(f.Name, "agg") || name != sqliteName(keyOf(f)):
		return "", nil
	}
	return name, strings.Split(list, ",")
}

func (h *hashGroups) start(text string) {
	h.keysAt, h.places = 1, map[string]int{}
	all := slices.Concat(ownAggregates, Builtins().aggregates)
	for column := range strings.FieldsSeq(text) {
		name, marks, _ := strings.Cut(column, ":")
		entry := all[slices.IndexFunc(all, func(a aggregateEntry) bool { return a.name == name })]
		h.columns = append(h.columns, groupColumn{entry, h.keysAt, h.keysAt + strings.Count(marks, "$"), strings.HasSuffix(marks, "?")})
		h.keysAt += len(marks)
	}
}

func (h *hashGroups) Step(e *Env, a []types.Value) (err error) {
	if h.places == nil {
		h.start(string(a[0].Bytes))
	}
	h.key = appendKey(h.key[:0], a[h.keysAt:])
	at, known := h.places[string(h.key)]
	if !known {
		at, err = len(h.states), h.size.add(a[1:])
		h.places[string(h.key)] = at
		for i := range h.columns {
			h.states = append(h.states, h.columns[i].make())
		}
	}
	for i := 0; i < len(h.columns) && err == nil; i++ {
		c := &h.columns[i]
		if args := a[c.from:c.to]; (!c.filtered || a[c.to].Bool()) && !(c.skipNulls && anyNull(args)) {
			err = h.states[at+i].Step(e, args)
		}
	}
	return err
}

func (h *hashGroups) Result(e *Env) (types.Value, error) {
	h.places = nil
	return types.IntValue(e.conn.Hold(h)), nil
}

type groupScan struct {
	env  *Env
	rest []Aggregate
	row  []types.Value
}

func (s *groupScan) Next() ([]types.Value, error) {
	if len(s.rest) == 0 {
		return nil, nil
	}
	for i := range s.row {
		v, err := s.rest[i].Result(s.env)
		if err != nil {
			return nil, err
		}
		s.row[i] = v.Clone()
	}
	s.rest = s.rest[len(s.row):]
	return s.row, nil
}

// chosen is the first value, or by its sign the least or the greatest.
type chosen struct {
	value types.Value
	sign  int
	seen  bool
}

func (c *chosen) Step(_ *Env, a []types.Value) error {
	if !c.seen || c.sign != 0 && c.sign*types.Compare(types.OID(a[1].Int64()), a[0], c.value) > 0 {
		c.value, c.seen = a[0].Clone(), true
	}
	return nil
}

func (c *chosen) Result(*Env) (types.Value, error) { return c.value, nil }

type tally int64

func (n *tally) Step(*Env, []types.Value) error {
	*n++
	return nil
}

func (n *tally) Result(*Env) (types.Value, error) { return types.IntValue(int64(*n)), nil }
