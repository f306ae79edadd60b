package exec

import (
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// SubPlan is a sub-query in an expression. It runs when its value is first needed, and again only when a slot that it reads has
// changed. One that reads none is PostgreSQL's InitPlan.
type SubPlan struct {
	Kind       SubPlanKind
	Input      Node
	Value      expr.Eval // over a row of the input
	Dependence Dependence

	// For HashedAny, whose Value is the AND of the equalities Keys:
	Keys  []HashKey
	Slots []expr.Slot // of the input that Value reads
	Rows  Dependence  // of the input's rows
	// Rechecks tells that the equalities only follow from Value.
	Rechecks bool
}

// SubPlanKind says what a SubPlan makes of its rows.
type SubPlanKind uint8

// The kinds.
const (
	Exists    SubPlanKind = iota // whether there is a row
	Only                         // Value for the only row, and NULL for none
	First                        // Value for the first row, and NULL for none
	Any                          // the OR of Value for all rows
	HashedAny                    // the same, by a hash table of the rows
)

func (r *Run) runSubPlan(number int) *types.Value {
	if r.subplans[number] == nil {
		r.subplans[number] = (&subPlan{SubPlan: &r.plan.SubPlans[number], r: r}).value
	}
	return r.subplans[number]()
}

type subPlan struct {
	*SubPlan
	r     *Run
	input iterator
	dependent
	result types.Value
	hashed *hashedRows
}

func (s *subPlan) value() *types.Value {
	if s.input == nil {
		s.input = s.Input.open(s.r)
	}
	if s.Kind == HashedAny {
		s.result = s.lookUp()
	} else if s.changed(s.r, &s.Dependence) {
		s.input.rewind()
		s.result = s.compute()
	}
	return &s.result
}

func (s *subPlan) compute() (v types.Value) {
	switch {
	case s.Kind == Exists:
		return types.BoolValue(s.input.next())
	case s.Kind == Any:
		return s.anyOf(s.input)
	case !s.input.next():
		return v
	}
	if v = s.Value(&s.r.Frame).Clone(); s.Kind == Only && s.input.next() {
		expr.Fail(pgerr.New(pgerr.CardinalityViolation, "more than one row returned by a subquery used as an expression"))
	}
	return v
}

// anyOf is true as soon as Value is for a row. Otherwise it is NULL if Value is for some row, and else false.
func (s *subPlan) anyOf(rows iterator) types.Value {
	result := types.BoolValue(false)
	for rows.next() {
		if v := s.Value(&s.r.Frame); v.IsNull() {
			result = *v
		} else if v.Bool() {
			return *v
		}
	}
	return result
}

// hashedRows are the rows of a HashedAny.
type hashedRows struct {
	keyedTable
	dependent
	partial sharedReader // the rows with a NULL among their keys, which are not in the table
}

func (s *subPlan) hashRows() *hashedRows {
	h := s.hashed
	if h == nil {
		h = &hashedRows{keyedTable: s.r.newKeyedTable(s.Keys), partial: sharedReader{rows: &sharedRows{r: s.r, list: s.r.newList()}, into: s.Slots}}
		s.hashed = h
	}
	if !h.changed(s.r, &s.Rows) {
		return h
	}
	h.table.Close()
	partial := h.partial.rows.list
	partial.Close()
	for s.input.rewind(); s.input.next(); {
		switch hash, null := h.hash(true); {
		case null && (len(s.Keys) > 1 || partial.Len() == 0): // with one key all such rows are alike
			partial.Add(s.r.recordOf(s.Slots))
		case !null && (len(s.Keys) > 1 || s.Rechecks):
			h.add(hash, s.Slots)
		case !null:
			h.add(hash, nil)
		}
	}
	h.table.Seal()
	return h
}

// lookUp is anyOf by the hash table. Without a match the result is NULL if a row differs only where one side has a NULL.
func (s *subPlan) lookUp() types.Value {
	h := s.hashRows()
	hash, null := h.hash(false)
	if !null {
		h.matches.Find(h.table, hash)
		for rest, found := h.nextMatch(); found; rest, found = h.nextMatch() {
			if !s.Rechecks {
				return types.BoolValue(true)
			}
			if rowstore.Cut(rest, s.r.Slots, s.Slots); s.Value(&s.r.Frame).Bool() {
				return types.BoolValue(true)
			}
		}
	} else if h.table.Len() > 0 && (len(s.Keys) == 1 || s.mayMatch(h)) {
		return types.Value{}
	}
	for h.partial.rewind(); h.partial.next(); {
		if s.Value(&s.r.Frame).IsNull() {
			return types.Value{}
		}
	}
	return types.BoolValue(false)
}

// mayMatch tells whether a row of the table equals the outer one wherever that is not NULL.
func (s *subPlan) mayMatch(h *hashedRows) bool {
	var key types.Value
	h.matches.All(h.table)
	for record, found := h.matches.Next(); found; record, found = h.matches.Next() {
		for range s.Keys {
			record = rowstore.CutValue(record, &key)
		}
		s.r.Charge(rowWork)
		if rowstore.Cut(record, s.r.Slots, s.Slots); s.Value(&s.r.Frame).IsNull() {
			return true
		}
	}
	return false
}
