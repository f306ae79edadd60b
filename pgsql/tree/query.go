package tree

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
)

// BoundedQuery tells whether the text of a query bounds its work: it reads no
// table, or one by a unique key.
func BoundedQuery(q *Query) bool {
	return q.Op == 0 && q.Sets == nil && SubLinks(q) == nil && (q.Values != nil || len(q.From) == 0 || BoundedFrom(q))
}

// HasQuery tells whether a sub-query is in x.
func HasQuery(x Expr) bool {
	return Contains(x, func(y Expr) bool {
		_, ok := y.(*SubLink)
		return ok
	})
}

// OuterJoined tells whether an entry that is meant is on the nullable side of a join.
func OuterJoined(item FromItem, meant func(*Entry) bool, nullable bool) bool {
	switch f := item.(type) {
	case *FromEntry:
		return nullable && meant(f.Entry)
	case *Join:
		left := f.Kind == ast.JoinRight || f.Kind == ast.JoinFull
		right := f.Kind == ast.JoinLeft || f.Kind == ast.JoinFull
		return OuterJoined(f.Left, meant, nullable || left) || OuterJoined(f.Right, meant, nullable || right)
	}
	return false
}

// A select list may have effects: nextval() draws, pg_notify() sends. With ORDER
// BY PostgreSQL computes such columns after the sort, and so in its order and
// for the rows within LIMIT only (make_sort_input_target in planner.c).

// IsEffect tells whether x is a call of a function that has an effect.
func IsEffect(x Expr) bool {
	f, ok := x.(*Call)
	return ok && f.Body == nil && (f.Fn.Effects.Has(effect.Draws|effect.Notifies) || f.Fn.Called() && f.Fn.Volatility == 'v')
}

// MayWrite tells whether x is a call of a volatile function that has statements of its own.
func MayWrite(x Expr) bool {
	f, ok := x.(*Call)
	return ok && f.Body == nil && f.Fn.Called() && f.Fn.Volatility == 'v'
}

// OuterJoinedEntry tells whether an entry of the FROM clause is on the nullable side of
// a join.
func OuterJoinedEntry(q *Query, r *Entry) bool {
	return slices.ContainsFunc(q.From, func(item FromItem) bool {
		return OuterJoined(item, func(other *Entry) bool { return other == r }, false)
	})
}

// SetCall returns x where it is the call of a set-returning function.
func SetCall(x Expr) (*Call, bool) {
	f, ok := x.(*Call)
	return f, ok && f.Fn.ReturnsSet
}

// SetReturning tells whether x is the call of a set-returning function.
func SetReturning(x Expr) bool {
	_, ok := SetCall(x)
	return ok
}

// ReadsOwner tells whether x reads a column of an entry of the level.
func ReadsOwner(x Expr, l *Level) bool {
	return Contains(x, func(y Expr) bool {
		v, ok := y.(*Var)
		return ok && v.Entry.Owner == l
	})
}

// VolatileQuery tells whether a query calls a volatile function: it must then
// run as often as PostgreSQL runs it.
func VolatileQuery(q *Query) bool {
	return QueryContains(q, func(x Expr) bool {
		f, ok := x.(*Call)
		return ok && f.Volatile()
	})
}

// Within is a query without columns yet, over some items, under the WITH clause of another.
func Within(with *Query, from ...FromItem) *Query {
	return &Query{Level: with.Level, CTEs: with.CTEs, Recurse: with.Recurse, From: from}
}

// Rows is the query for the rows that a change is about, without columns yet. The target is its first entry.
func (c *Change) Rows() *Query {
	q := Within(c.From, &FromEntry{Entry: c.Target})
	q.From, q.Where = append(q.From, c.From.From...), c.Where
	return q
}

// Sets tells whether a column gets a new value.
func (c *Change) Sets(column *catalog.Column) bool {
	return slices.ContainsFunc(c.Set, func(v Assignment) bool { return v.Column == column })
}

// PlainTargets tells whether a query may have more columns than it shows.
func PlainTargets(q *Query) bool {
	return q.Op == ast.SetOpNone && q.Values == nil && !q.Distinct && len(q.On) == 0 && !q.WithTies
}

// NameSetColumns gives the columns of a single set-returning function the names
// that its implementation has for them. That of WITH ORDINALITY is called rowid.
func NameSetColumns(r *Entry) {
	f, ok := SoleSetCall(r)
	for i := range r.Columns {
		r.Columns[i].Physical = ""
		switch {
		case ok && i < len(f.Fn.Columns):
			r.Columns[i].Physical = f.Fn.Columns[i]
		case ok:
			r.Columns[i].Physical = "rowid"
		}
	}
}

// SoleSetCall returns the call where the entry is one set-returning function.
func SoleSetCall(r *Entry) (*Call, bool) {
	if len(r.Function.Calls) != 1 {
		return nil, false
	}
	return SetCall(r.Function.Calls[0])
}

// Reads tells whether x reads a column of the entry.
func Reads(x Expr, r *Entry) bool {
	return Contains(x, func(y Expr) bool {
		v, ok := y.(*Var)
		return ok && v.Entry == r
	})
}

// HasVars tells whether any of the expressions reads a column: such items of an
// IN list are compared one by one, with their own operators.
func HasVars(list []Expr) bool {
	for _, x := range list {
		if ContainsVar(x) {
			return true
		}
	}
	return false
}

// ContainsVar tells whether x reads a column, or may do so in a sub-query.
func ContainsVar(x Expr) bool {
	return Contains(x, func(e Expr) bool {
		switch e.(type) {
		case *Var, *SubLink, *Argument:
			return true
		}
		return false
	})
}

// IsVolatile tells whether x calls a volatile function.
func IsVolatile(x Expr) bool {
	return Contains(x, func(y Expr) bool {
		f, ok := y.(*Call)
		return ok && f.Volatile()
	})
}

// FindTarget returns the index of the target equal to x, after adding it as a
// junk one where there is none.
func (q *Query) FindTarget(x Expr) int {
	for i := range q.Targets {
		if Equal(q.Targets[i].X, x) {
			return i
		}
	}
	q.Targets = append(q.Targets, Target{X: x, Junk: true})
	return len(q.Targets) - 1
}

// SingleRow tells whether a query gives at most one row by its shape.
func SingleRow(q *Query) bool {
	if n, ok := ConstInt(q.Limit); q.Limit != nil && ok && n <= 1 && !q.WithTies {
		return true
	}
	if q.Sets != nil {
		return false
	}
	if len(q.Group) == 0 && q.Grouping {
		return true
	}
	if len(q.From) == 0 {
		return true
	}
	return BoundedFrom(q)
}

// BoundedFrom tells whether the query reads one relation by a unique key.
func BoundedFrom(q *Query) bool {
	if len(q.From) != 1 {
		return false
	}
	leaf, ok := q.From[0].(*FromEntry)
	if !ok || leaf.Entry.Kind != RelationEntry {
		return false
	}
	return UniqueMatch(leaf.Entry, q.Where)
}

// UniqueMatch tells whether the condition fixes all columns of a unique key of
// the relation to values that do not come from it.
func UniqueMatch(r *Entry, cond Expr) bool { return FixedKeyWidth(r, cond) > 0 }

// FixedKeyWidth returns the number of columns of the key by which a condition is a UniqueMatch, or 0.
func FixedKeyWidth(r *Entry, cond Expr) int {
	if cond == nil || r.Relation == nil || r.Family != nil {
		return 0
	}
	fixed := map[int16]bool{}
	CollectFixed(r, cond, fixed)
	if len(fixed) == 0 {
		return 0
	}
	if pk := r.Relation.RowIDPrimaryKey(); pk != nil && fixed[pk.Num] {
		return 1
	}
	for _, ix := range r.Relation.Indexes {
		if !ix.Immediate() || ix.Where != "" {
			continue
		}
		all := true
		for _, c := range ix.Columns {
			all = all && c.Num != 0 && fixed[c.Num]
		}
		if all {
			return len(ix.Columns)
		}
	}
	return 0
}

// CollectFixed notes the columns of r that the condition fixes to values from elsewhere.
func CollectFixed(r *Entry, cond Expr, fixed map[int16]bool) {
	switch c := cond.(type) {
	case *Bool:
		if c.Kind == And {
			for _, arg := range c.Args {
				CollectFixed(r, arg, fixed)
			}
		}
	case *Op:
		if c.Op.Name != "=" || len(c.Args) != 2 || Nondeterministic(c) {
			return
		}
		for i := range 2 {
			v, ok := WithoutCollate(c.Args[i]).(*Var)
			if ok && v.Entry == r && !MayRead(c.Args[1-i], r) {
				fixed[r.Columns[v.Col].Num] = true
			}
		}
	}
}

// MayRead tells whether x reads a column of r, or may do so in a sub-query.
func MayRead(x Expr, r *Entry) bool {
	return Contains(x, func(e Expr) bool {
		switch e := e.(type) {
		case *Var:
			return e.Entry == r
		case *SubLink:
			return true
		}
		return false
	})
}

// Visible returns the targets that the outside sees.
func (q *Query) Visible() []*Target {
	out := make([]*Target, 0, len(q.Targets))
	for i := range q.Targets {
		if !q.Targets[i].Junk && !q.Targets[i].Hidden {
			out = append(out, &q.Targets[i])
		}
	}
	return out
}

// Output returns the target that is column number col of the result.
func (q *Query) Output(col int) *Target {
	for i := range q.Targets {
		if q.Targets[i].Junk {
			continue
		}
		if col == 0 {
			return &q.Targets[i]
		}
		col--
	}
	return nil
}

// Pick is the query that gives only one column of another.
func Pick(q *Query, col int) *Query {
	r := &Entry{Kind: SubqueryEntry, Query: q, Owner: &Level{}}
	for _, t := range q.Visible() {
		r.Columns = append(r.Columns, Column{Name: t.Name, OID: t.X.Type(), Typmod: t.X.Mod()})
	}
	return &Query{
		Level: r.Owner, From: []FromItem{&FromEntry{Entry: r}}, SingleRow: q.SingleRow,
		Targets: []Target{{X: NewVar(r, col, -1), Name: r.Columns[col].Name}},
	}
}

// AfterGrouping are the expressions of a query that may have aggregates and window functions.
func (q *Query) AfterGrouping() []Expr {
	all := append([]Expr{q.Having}, q.On...)
	for i := range q.Targets {
		all = append(all, q.Targets[i].X)
	}
	for i := range q.Order {
		all = append(all, q.Order[i].X)
	}
	return all
}

// IsAggregate tells whether x is the call of one.
func IsAggregate(x Expr) bool {
	_, ok := x.(*Aggregate)
	return ok
}
