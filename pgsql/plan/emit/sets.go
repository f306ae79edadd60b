package emit

import "polyreme/pgsql/plan/tree"

// setSplit takes a query apart into one below, without set-returning functions, and
// one above it, with them.
type setSplit struct {
	srf   *tree.Entry // of the query
	below *tree.Query
	rows  *tree.Entry // what below gives
	sets  *tree.Entry // the functions, over rows
}

// splitSets returns the query above.
func (e *emitter) splitSets(q *tree.Query) *tree.Query {
	s := &setSplit{srf: q.Sets, rows: e.common.NewEntry(q.Level, tree.SubqueryEntry), sets: e.common.NewEntry(q.Level, tree.FunctionEntry)}
	below := *q
	s.below, s.rows.Query = &below, &below
	below.CTEs, below.Targets, below.On, below.Distinct = nil, nil, nil, false
	below.Tail, below.SetFunctions = tree.Tail{}, tree.SetFunctions{}

	above := &tree.Query{
		Level: q.Level, From: []tree.FromItem{&tree.FromEntry{Entry: s.rows}}, Distinct: q.Distinct,
		SetFunctions: tree.SetFunctions{Sets: s.sets, SetStart: q.SetStart},
		Tail:         tree.Tail{Limit: q.Limit, Offset: q.Offset, WithTies: q.WithTies},
	}
	s.sets.Columns = append([]tree.Column(nil), q.Sets.Columns...)
	s.sets.Function = &tree.TableFunction{}
	for _, call := range q.Sets.Function.Calls {
		f := *call.(*tree.Call)
		f.Args = append([]tree.Expr(nil), f.Args...)
		for i := range f.Args {
			f.Args[i] = s.above(f.Args[i])
		}
		s.sets.Function.Calls = append(s.sets.Function.Calls, &f)
	}
	tree.NameSetColumns(s.sets)
	for _, t := range q.Targets {
		t.X = s.above(t.X)
		above.Targets = append(above.Targets, t)
	}
	for _, k := range q.Order {
		if q.DistinctBeforeSets() {
			first := k
			first.Target = s.push(k.X)
			below.Order = append(below.Order, first)
		}
		if k.Target >= 0 {
			k.X = above.Targets[k.Target].X
		} else {
			k.X = s.above(k.X)
		}
		above.Order = append(above.Order, k)
	}
	if q.DistinctBeforeSets() {
		below.On = q.On
		return above
	}
	for _, x := range q.On {
		above.On = append(above.On, s.above(x))
	}
	return above
}

// above returns x as the query above reads it: what has no set-returning function in
// it is a column of the query below.
func (s *setSplit) above(x tree.Expr) tree.Expr {
	return tree.Rewrite(x, func(y tree.Expr) tree.Expr {
		switch y := y.(type) {
		case *tree.Const, *tree.Param:
			return y
		case *tree.Var:
			if y.Entry == s.srf {
				v := *y
				v.Entry = s.sets
				return &v
			}
		case *tree.Row:
			return nil // its fields one by one
		}
		if !tree.Reads(y, s.srf) {
			return tree.NewVar(s.rows, s.push(y), y.Position())
		}
		return nil
	})
}

// push makes x a column of the query below and returns its number.
func (s *setSplit) push(x tree.Expr) int {
	for i := range s.below.Targets {
		if s.below.Targets[i].X == x {
			return i
		}
	}
	s.below.Targets = append(s.below.Targets, tree.Target{X: x})
	s.rows.Columns = append(s.rows.Columns, tree.Column{OID: x.Type(), Typmod: x.Mod()})
	return len(s.below.Targets) - 1
}
