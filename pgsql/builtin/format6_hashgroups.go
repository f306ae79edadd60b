package builtin

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// Only entries of released formats call what is here (format6.go).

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
		at = len(h.states)
		h.places[string(h.key)], h.states = at, h.begin(h.states)
		if err := h.size.add(e, a[1:]); err != nil {
			return err
		}
	}
	return h.step(e, h.states[at:], a)
}

// begin appends the states of a new group.
func (h *hashGroups) begin(states []Aggregate) []Aggregate {
	for i := range h.columns {
		states = append(states, h.columns[i].make())
	}
	return states
}

// step gives the states of a group a row.
func (h *hashGroups) step(e *Env, states []Aggregate, a []types.Value) (err error) {
	for i := 0; i < len(h.columns) && err == nil; i++ {
		c := &h.columns[i]
		if args := a[c.from:c.to]; (!c.filtered || a[c.to].Bool()) && !(c.skipNulls && anyNull(args)) {
			err = states[i].Step(e, args)
		}
	}
	return err
}

func (h *hashGroups) Result(e *Env) (types.Value, error) {
	h.places = nil
	return types.IntValue(e.conn.Hold(h)), nil
}

// Close implements sqlite.Held.
func (h *hashGroups) Close() {}

func (h *hashGroups) scan(e *Env) (Rows, error) {
	return &groupScan{env: e, rest: h.states, row: make([]types.Value, len(h.columns))}, nil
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

// Step takes a value, its type, and maybe its order.
func (c *chosen) Step(e *Env, a []types.Value) (err error) {
	var order types.Order
	if len(a) > 2 && c.sign != 0 {
		if order, err = e.order(a[2].Bytes); err != nil {
			return err
		}
	}
	if !c.seen || c.sign != 0 && c.sign*order.Compare(types.OID(a[1].Int64()), a[0], c.value) > 0 {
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
