package builtin

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/sqlfsm/spill"
)

// hashGroups has the states of all groups, in the order of their first rows. Once memory is full, the rows of further
// groups are sorted by their keys, and the results of these by their first rows.
type hashGroups struct {
	columns []groupColumn
	keysAt  int // among the arguments
	places  map[string]int
	states  []Aggregate
	key     []byte
	size    hashBytes

	further *spill.Sorter // each row is spill.AppendKey, its number, and its arguments; nil while there is memory
	rows    uint64        // how many it has got
	record  []byte
	results *spill.Spool // of those groups, once they are read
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
	switch {
	case known:
	case h.further != nil:
		h.rows++
		h.record = appendKey(binary.BigEndian.AppendUint64(spill.AppendKey(h.record[:0], h.key), h.rows), a[1:h.keysAt])
		return h.further.Add(h.record)
	default:
		at = len(h.states)
		h.places[string(h.key)], h.states = at, h.begin(h.states)
		if err := h.size.add(e, a[1:]); err != nil {
			return err
		}
		if space := e.conn.SpillSpace(); space != nil && int64(h.size) > space.HashBytes {
			h.further = space.NewSorter(space.SortBytes)
			e.conn.Hold(h) // so that it is closed if the statement fails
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
func (h *hashGroups) Close() {
	h.further.Close()
	h.results.Close()
}

func (h *hashGroups) scan(e *Env) (Rows, error) {
	s := &groupScan{env: e, rest: h.states, row: make([]types.Value, len(h.columns))}
	if h.further == nil {
		return s, nil
	}
	if h.results == nil {
		if err := h.finishFurther(e); err != nil {
			return nil, err
		}
	}
	s.further = h.results.NewReader(0, 32<<10)
	return s, nil
}

// finishFurther computes the groups that are not in memory, one after the other.
func (h *hashGroups) finishFurther(e *Env) error {
	space := e.conn.SpillSpace()
	results := space.NewSorter(space.SortBytes)
	defer results.Close()
	var key, result []byte // of the group; the result begins with the number of its first row
	var states []Aggregate
	end := func() error {
		for _, state := range states {
			v, err := state.Result(e)
			if err != nil {
				return err
			}
			result = types.AppendTagged(result, v)
		}
		if states == nil {
			return nil
		}
		return results.Add(result)
	}
	args := make([]types.Value, h.keysAt)
	err := h.further.Drain(e.meter.Charge, func(record []byte) error {
		own, rest := spill.CutKey(record)
		if !bytes.Equal(own, key) {
			if err := end(); err != nil {
				return err
			}
			key, result, states = append(key[:0], own...), append(result[:0], rest[:8]...), h.begin(states[:0])
		}
		if err := cutValues(args[1:], rest[8:]); err != nil {
			return err
		}
		return h.step(e, states, args)
	})
	if err != nil {
		return err
	}
	if err := end(); err != nil {
		return err
	}
	h.results = space.NewSpool(0)
	return results.Drain(e.meter.Charge, func(record []byte) error { return h.results.Append(record[8:]) })
}

type groupScan struct {
	env     *Env
	rest    []Aggregate
	further *spill.Reader // of the groups after these, or nil
	row     []types.Value
}

func (s *groupScan) Next() ([]types.Value, error) {
	if len(s.rest) == 0 {
		return s.nextFurther()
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

func (s *groupScan) nextFurther() ([]types.Value, error) {
	if s.further == nil {
		return nil, nil
	}
	record, more, err := s.further.Next()
	if !more {
		return nil, err
	}
	return s.row, cutValues(s.row, record)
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
