package emit

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
)

// SQLite runs EXISTS for each row of the query around it, unless it is a condition of WHERE by
// itself, and without an index it reads all rows each time. What only asks for equal values is
// written as IN then, whose values SQLite gathers once:
//
//	EXISTS (SELECT 1 FROM b WHERE b.k = a.i AND b.l > 5)
//	a.i IN (SELECT b.k FROM b WHERE b.l > 5) IS TRUE

// exists writes EXISTS; condition tells that NULL is as good as false.
func (e *emitter) exists(x *tree.SubLink, condition bool) {
	in := membership(x)
	if x.Query.Offset != nil { // SQLite drops DISTINCT from the query of EXISTS, although OFFSET counts its rows
		e.s("EXISTS (SELECT 1 FROM (")
		e.query(x.Query, inner)
		e.s("))")
		return
	}
	if in == nil {
		e.s("EXISTS (")
		e.query(x.Query, inner)
		e.s(")")
		return
	}
	if condition {
		e.inQuery(in, false)
		return
	}
	e.s("(")
	e.inQuery(in, false)
	e.s(" IS TRUE)")
}

// membership is Membership where the schema alone tells that it is faster.
func membership(x *tree.SubLink) *tree.SubLink {
	leaves := tree.Leaves(x.Query.From...)
	if len(leaves) != 1 {
		return nil
	}
	in, r := Membership(x), leaves[0]
	if in == nil || indexed(r, in.Query.Targets) && !narrower(r, in.Query.Where, in.Tests[0]) || slices.ContainsFunc(in.Tests, ofOneRow) {
		return nil
	}
	return in
}

// Membership returns the test of IN that an EXISTS amounts to, but for NULL in place of false; nil where there is none.
func Membership(x *tree.SubLink) *tree.SubLink {
	q := x.Query
	if !tree.PlainTargets(q) || q.Grouping || q.HasWindow || q.Sets != nil || len(q.CTEs) > 0 || q.Offset != nil || len(q.Locking) > 0 {
		return nil
	}
	if n, ok := tree.ConstInt(q.Limit); q.Limit != nil && (!ok || n < 1) {
		return nil
	}
	leaves := tree.Leaves(q.From...)
	if slices.ContainsFunc(leaves, func(r *tree.Entry) bool {
		return r.Relation == nil || r.Relation.Kind != catalog.KindTable || r.Relation.System
	}) {
		return nil
	}
	in := &tree.SubLink{Base: x.Base, Kind: ast.AnySubLink, OpName: "="}
	rows := *q
	rows.Targets, rows.Order, rows.Where, rows.Limit = nil, nil, nil, nil
	for _, condition := range tree.Conjuncts(q.Where) {
		if r := readingOf(condition, leaves...); !r.others && !r.unclear {
			rows.Where = tree.Both(rows.Where, condition)
			continue
		}
		own, asked := equated(condition, leaves)
		if own == nil {
			return nil
		}
		in.Tests, in.Ops = append(in.Tests, asked), append(in.Ops, condition.(*tree.Op).Op)
		in.Compared = append(in.Compared, &tree.SubVar{Base: tree.Typed(own.Type(), own.Mod(), -1), Col: len(rows.Targets)})
		rows.Targets = append(rows.Targets, tree.Target{X: own})
	}
	if len(in.Tests) == 0 {
		return nil
	}
	in.Query = &rows
	return in
}

// reading tells whose columns an expression reads.
type reading struct {
	own     bool // those of the entries
	others  bool
	unclear bool // it has more in it, or not the same value each time
}

func readingOf(x tree.Expr, entries ...*tree.Entry) (of reading) {
	tree.Walk(x, func(y tree.Expr) bool {
		switch y := y.(type) {
		case *tree.Var:
			own := slices.Contains(entries, y.Entry)
			of.own, of.others = of.own || own, of.others || !own
		case *tree.SubLink, *tree.SubVar, *tree.Aggregate, *tree.WindowCall, *tree.Row, *rawExpr:
			of.unclear = true
		case *tree.Call:
			of.unclear = of.unclear || y.Fn.Volatility == 'v'
		}
		return true
	})
	return of
}

// equated returns the sides of a condition that compares something of the entries with something
// of others, nil if it is another.
func equated(condition tree.Expr, entries []*tree.Entry) (own, other tree.Expr) {
	o, ok := condition.(*tree.Op)
	if !ok || !tree.NativeOp(o.Op, "=") || len(o.Args) != 2 {
		return nil, nil
	}
	for i := range 2 {
		own, other = o.Args[i], o.Args[1-i]
		if readingOf(own, entries...) == (reading{own: true}) && readingOf(other, entries...) == (reading{others: true}) {
			return own, other
		}
	}
	return nil, nil
}

// indexed tells whether an index of the entry finds a value of one of the targets.
func indexed(r *tree.Entry, targets []tree.Target) bool {
	key := r.Relation.RowIDPrimaryKey()
	return slices.ContainsFunc(targets, func(t tree.Target) bool {
		num := int16(0) // an expression
		if v, ok := tree.WithoutCollate(tree.WithoutRelabel(t.X)).(*tree.Var); ok {
			num = r.Columns[v.Col].Num
		}
		return key != nil && key.Num == num || slices.ContainsFunc(r.Relation.Indexes, func(i *catalog.Index) bool {
			return i.Columns[0].Num == num && i.Where == ""
		})
	})
}

// narrower tells whether an index finds the rows of the entry that meet a condition, while x is asked for all rows of a table that is summed up.
func narrower(r *tree.Entry, where, x tree.Expr) bool {
	v, ok := x.(*tree.Var)
	if !ok || v.Entry.Relation == nil || v.Entry.Owner == nil || v.Entry.Owner.Query == nil {
		return false
	}
	q := v.Entry.Owner.Query
	return q.Grouping && len(tree.Conjuncts(q.Where)) == 1 && tree.HasQuery(q.Where) && slices.ContainsFunc(tree.Conjuncts(where), func(c tree.Expr) bool {
		o, ok := c.(*tree.Op)
		return ok && tree.NativeOp(o.Op, "=") && readingOf(o.Args[1], r) == reading{} && indexed(r, []tree.Target{{X: o.Args[0]}})
	})
}

// ofOneRow tells whether x reads a query that gives one row by its key.
func ofOneRow(x tree.Expr) bool {
	return tree.Contains(x, func(y tree.Expr) bool {
		v, ok := y.(*tree.Var)
		return ok && v.Entry.Owner != nil && v.Entry.Owner.Query != nil && tree.BoundedFrom(v.Entry.Owner.Query)
	})
}
