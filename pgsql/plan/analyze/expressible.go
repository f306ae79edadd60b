package analyze

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgwire/pgerr"
)

// This file refuses queries that cannot be written for SQLite.

// checkExpressible raises 0A000 for a query that pgsql/plan/emit cannot write; it writes all others. q is whole but
// for the queries around it.
func (a *Analyzer) checkExpressible(q *tree.Query) {
	switch {
	case q.Op != ast.SetOpNone:
		if len(q.Targets) == 0 && q.All && q.Op != ast.Union {
			a.fail(-1, pgerr.Unsupported("a set operation without columns is not supported"))
		}
	case q.Values != nil:
		for _, k := range q.Order {
			if q.Targets[k.Target].Junk {
				a.fail(k.X.Position(), pgerr.Unsupported("ORDER BY an expression over VALUES is not supported"))
			}
		}
	}
	if tree.SetsLast(q) {
		a.checkLateSets(q)
	}
	a.checkExpressibleFrom(q)
}

// checkLateSets refuses set-returning functions that are computed after grouping within an
// expression that is computed before.
func (a *Analyzer) checkLateSets(q *tree.Query) {
	check := func(x tree.Expr) {
		tree.Walk(x, func(y tree.Expr) bool {
			switch y.(type) {
			case *tree.SubLink, *tree.Aggregate, *tree.WindowCall:
				if tree.Reads(y, q.Sets) {
					a.fail(y.Position(), pgerr.Unsupported("a set-returning function in this place is not supported"))
				}
				return false
			}
			return true
		})
	}
	for _, call := range q.Sets.Function.Calls {
		check(call)
	}
	for i := range q.Targets {
		check(q.Targets[i].X)
	}
	for _, x := range q.On {
		check(x)
	}
}

// checkExpressibleFrom looks at the items of FROM that need more than a name in SQLite.
func (a *Analyzer) checkExpressibleFrom(q *tree.Query) {
	for _, item := range q.From {
		a.checkFromItem(item)
	}
}

func (a *Analyzer) checkFromItem(item tree.FromItem) {
	switch f := item.(type) {
	case *tree.Join:
		a.checkFromItem(f.Left)
		a.checkFromItem(f.Right)
	case *tree.FromEntry:
		switch r := f.Entry; {
		case r.Kind == tree.SubqueryEntry && r.Lateral && len(r.Columns) > builtin.RowSetColumnsMax && !tree.Inlined(r):
			a.fail(-1, pgerr.Unsupported("a LATERAL sub-query of more than %d columns is not supported", builtin.RowSetColumnsMax))
		case r.Kind == tree.FunctionEntry && len(r.Function.Calls) > 1 && len(r.Columns) >= builtin.RowSetColumnsMax && tree.Correlated(r):
			a.fail(-1, pgerr.Unsupported("functions side by side with %d columns or more are not supported", builtin.RowSetColumnsMax))
		}
	}
}
