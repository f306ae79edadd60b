package tree

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
)

// This file finds the entries on the nullable sides of outer joins. As in PostgreSQL (prepjointree.c, reduce_outer_joins), a side
// is not nullable if a condition above its join rejects the rows that the join fills with NULLs.

// nullableEntries has the entries that an outer join of their own query may fill with NULLs.
type nullableEntries map[*Entry]bool

// findNullable returns those of all queries in a statement.
func findNullable(statement *Query) nullableEntries {
	all := nullableEntries{}
	EachQuery(statement, func(q *Query) { all.inQuery(q, nil) })
	return all
}

// inQuery notes the entries of a query, whose rows have to meet some conditions of the queries around it.
func (all nullableEntries) inQuery(q *Query, conditions []Expr) {
	if q.Limit != nil || q.Offset != nil {
		conditions = nil
	}
	for _, item := range q.From {
		all.inItem(item, append(slices.Clip(conditions), q.Where), false)
	}
}

func (all nullableEntries) inItem(item FromItem, conditions []Expr, nullable bool) {
	j, isJoin := item.(*Join)
	if !isJoin {
		r := item.(*FromEntry).Entry
		if _, known := all[r]; !known {
			if all[r] = nullable; r.Query != nil {
				all.inQuery(r.Query, conditions)
			}
		}
		return
	}
	fillsLeft := (j.Kind == ast.JoinRight || j.Kind == ast.JoinFull) && !rejectsSide(conditions, j.Left)
	fillsRight := (j.Kind == ast.JoinLeft || j.Kind == ast.JoinFull) && !rejectsSide(conditions, j.Right)
	side := func(item FromItem, filled, preserved bool) {
		var own []Expr
		if !filled {
			own = slices.Clip(conditions)
		}
		if !preserved {
			own = append(own, j.On)
		}
		all.inItem(item, own, nullable || filled)
	}
	side(j.Left, fillsLeft, fillsRight)
	side(j.Right, fillsRight, fillsLeft)
}

// rejectsSide tells whether one of some conditions cannot be true where all columns of one side of a join are NULL.
func rejectsSide(conditions []Expr, side FromItem) bool {
	return slices.ContainsFunc(Leaves(side), func(r *Entry) bool {
		return slices.ContainsFunc(conditions, func(x Expr) bool { return nullRow{r}.prevents(x, true) })
	})
}

// nullRow is a row of an entry in which all columns are NULL.
type nullRow struct{ entry *Entry }

// prevents tells whether a condition, which may be nil, cannot have an outcome for this row. (find_nonnullable_rels)
func (n nullRow) prevents(x Expr, outcome bool) bool {
	switch x := x.(type) {
	case *Bool:
		if x.Kind == Not {
			return n.prevents(x.Args[0], !outcome)
		} else if (x.Kind == And) == outcome { // all operands need that outcome
			return slices.ContainsFunc(x.Args, func(arg Expr) bool { return n.prevents(arg, outcome) })
		}
		return !slices.ContainsFunc(x.Args, func(arg Expr) bool { return !n.prevents(arg, outcome) && !(outcome && NeverTrue(arg)) })
	case *Let:
		return n.prevents(x.X, outcome)
	case *NullTest:
		return x.Not == outcome && n.nullifies(x.X)
	case *BoolTest:
		holdsForNull := (x.Kind != ast.TestTrue && x.Kind != ast.TestFalse) != x.Not
		return holdsForNull != outcome && n.nullifies(x.X)
	case *SubLink: // these become semi joins
		return outcome && (x.Kind == ast.AnySubLink && !x.Not && slices.ContainsFunc(x.Tests, n.nullifies) ||
			x.Kind == ast.ExistsSubLink && !x.Query.Grouping && n.prevents(x.Query.Where, true))
	case *Var:
		if shown := shownBy(x); shown != nil && x.Entry != n.entry {
			return n.prevents(shown, outcome)
		}
	}
	return n.nullifies(x)
}

// nullifies tells whether x is NULL for this row.
func (n nullRow) nullifies(x Expr) bool {
	switch x := x.(type) {
	case *Var:
		return x.Entry == n.entry || n.nullifies(shownBy(x))
	case *Op:
		f := builtin.FunctionByOID(x.Op.Func)
		return (f == nil || f.Strict) && slices.ContainsFunc(x.Args, n.nullifies)
	case *Call:
		return (x.Fn.Strict || x.Body != nil && NullWith(x.Body, len(x.Args))) && slices.ContainsFunc(x.Args, n.nullifies)
	case *Template:
		return !x.Lax && slices.ContainsFunc(x.Args, n.nullifies)
	case *ArrayOp:
		return n.nullifies(x.Array) || (!x.All || x.Array == nil || x.Literal != nil) && n.nullifies(x.Left)
	case *Bool:
		return !slices.ContainsFunc(x.Args, func(arg Expr) bool { return !n.nullifies(arg) })
	case *Cast, *Collate, *Checked:
		return n.nullifies(*x.Operand(0))
	}
	return false
}

// shownBy returns the expression that a column of a view or a sub-query stands for, or nil.
func shownBy(v *Var) Expr {
	if q := v.Entry.Query; q != nil && q.Output(v.Col) != nil {
		return q.Output(v.Col).X
	}
	return nil
}
