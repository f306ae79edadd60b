package tree

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// Step is a statement as it was written, or as a rule has made it. It is one of Query, Insert and Change.
type Step struct {
	Query  *Query
	Insert *Insert
	Change *Change

	Shows  bool // it is a SELECT of a rule, whose rows a client may get
	Counts bool // its rows are those of the command tag
}

// Table is the table that the step changes.
func (s *Step) Table() *catalog.Relation {
	if s.Insert != nil {
		return s.Insert.Target.Relation
	}
	return s.Change.Target.Relation
}

// Write is what a query does to a table for each row of its FROM and WHERE.
type Write struct {
	Target  *Entry
	Actions []*Action // one, or the WHEN clauses of MERGE
	Merges  bool
	// NoSource tells which rows of a MERGE have no row of the source. It is nil where the join gives no such rows.
	NoSource Expr
	Counts   bool     // its rows are those of the command tag
	Rows     [][]Expr // of INSERT … VALUES, by the first Action's Set; else nil

	// ReadsFirst tells that all rows are found before the first is written.
	ReadsFirst bool
	// SetsFirst tells that an UPDATE of one row computes its new values before it locks the row, and again if others have changed that.
	SetsFirst bool
	// Unread tells of each live column whether nobody needs its value. The old and the new row have NULL there. It may be nil.
	Unread []bool
	// Mark locks the rows that are found, with the strength that their action gives. It is nil where there are none.
	Mark *RowMark
}

// Action is INSERT, UPDATE or DELETE of one row.
type Action struct {
	Event    catalog.TriggerType // 0 for DO NOTHING
	When     Expr                // of MERGE
	Set      []Assignment
	Given    []*catalog.Column // the columns that an INSERT names
	Checks   []ViewCheck
	Conflict *Conflict

	Change int // the number by which the executor names it; ON CONFLICT DO UPDATE has the next one
	// Strength is that of the lock of the old row. TakesKey, unless it is nil, tells for which rows it is FOR UPDATE instead.
	Strength ast.LockStrength
	TakesKey Expr
}

// Gives tells whether the statement names a column as one that gets a value.
func (a *Action) Gives(column *catalog.Column) bool {
	if a.Event == catalog.OnInsert {
		return slices.Contains(a.Given, column)
	}
	return slices.ContainsFunc(a.Set, func(v Assignment) bool { return v.Column == column })
}

// AsUpdate returns the action of DO UPDATE.
func (c *Conflict) AsUpdate() *Action {
	return &Action{Event: catalog.OnUpdate, When: c.Where, Set: c.Set, Checks: c.Checks}
}

func (w *Write) walk(visit func(Expr) bool) {
	for i := 0; w != nil && i < len(w.Actions); i++ {
		w.Actions[i].Walk(visit)
	}
}

// Walk walks the expressions of an action.
func (a *Action) Walk(visit func(Expr) bool) {
	Walk(a.When, visit)
	for _, set := range a.Set {
		Walk(set.X, visit)
	}
	for _, check := range a.Checks {
		Walk(check.Condition, visit)
	}
	if a.Conflict != nil {
		a.Conflict.AsUpdate().Walk(visit)
	}
}

// AsQuery returns the step as the executor runs it.
func (s *Step) AsQuery(c *Common) (q *Query) {
	switch i, change := s.Insert, s.Change; {
	case i != nil:
		var values []Expr
		q, values = i.Query(c)
		action := &Action{Event: catalog.OnInsert, Set: i.Assignments(values), Given: i.Given, Checks: i.Checks, Conflict: i.Conflict}
		q.Targets, q.Write = i.Returning, &Write{Target: i.Target, Actions: []*Action{action}, Counts: s.Counts, Rows: i.Rows}
	case change != nil:
		action := &Action{Event: catalog.OnUpdate, Set: change.Set, Checks: change.Checks}
		if change.Deletes {
			action.Event = catalog.OnDelete
		}
		q = change.Rows()
		q.Where = unguarded(change.Target, q.Where)
		q.Targets, q.Write = change.Returning, &Write{Target: change.Target, Actions: []*Action{action}, Counts: s.Counts}
	default:
		q = s.Query
	}
	return q
}

// Query returns a query without targets for the rows of an INSERT, and the values of its columns. What all rows of VALUES have
// alike, such as a default, is no column of that query.
func (i *Insert) Query(c *Common) (*Query, []Expr) {
	q := Within(i.With)
	if i.Source != nil {
		q.From = []FromItem{&FromEntry{Entry: i.Source}}
		return q, i.Values
	}
	values := slices.Clone(i.Rows[0])
	if len(i.Rows) == 1 {
		return q, values
	}
	var differ []int
	for n, x := range values {
		if i.Columns[n].Generated == 0 && (HasQuery(x) || slices.ContainsFunc(i.Rows, func(row []Expr) bool { return !Equal(row[n], x) })) {
			differ = append(differ, n)
		}
	}
	rows := make([][]Expr, len(i.Rows))
	for r, row := range i.Rows {
		for _, n := range differ {
			rows[r] = append(rows[r], row[n])
		}
		if differ == nil {
			rows[r] = []Expr{NewInt(0, types.Int4OID)}
		}
	}
	item, columns := c.ValuesEntry(q, rows)
	q.From = []FromItem{item}
	for k, n := range differ {
		values[n] = columns[k]
	}
	return q, values
}

// Assignments pairs the columns of an INSERT with some values.
func (i *Insert) Assignments(values []Expr) (set []Assignment) {
	for n, x := range values {
		set = append(set, Assignment{Column: i.Columns[n], X: x})
	}
	return set
}

// unguarded returns a condition without its Guards over a table, and makes these the Filter of that table. The planner keeps conditions
// from the hidden rows just as well then, and can use them for joins.
func unguarded(r *Entry, where Expr) (plain Expr) {
	var filter Expr
	given := Conjuncts(where)
	rest := slices.Clone(given) // nil for those that have gone into the filter
	for i, x := range given {
		guard, guarded := Guarded(x)
		if guard == nil || r.Kind != RelationEntry || Contains(guard, func(y Expr) bool {
			v, isVar := y.(*Var)
			return isVar && v.Entry != r && v.Entry.Owner == r.Owner
		}) {
			continue
		}
		// The conditions of a guard stand before it, too, perhaps as copies. Each of them must run once.
		before := slices.Clone(given[:i])
		for _, test := range Conjuncts(guard) {
			at := slices.IndexFunc(before, func(y Expr) bool { return y != nil && (y == test || Equal(y, test)) })
			if at < 0 || rest[at] != nil {
				filter = Both(filter, test)
			}
			if at >= 0 {
				before[at], rest[at] = nil, nil
			}
		}
		rest[i] = guarded
	}
	for _, x := range rest {
		plain = Both(plain, x)
	}
	if filter != nil {
		r.Filter = filter
	}
	return plain
}
