// Package expressible refuses queries that cannot be written for SQLite.
package expressible

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgwire/pgerr"
)

type checker struct{ *lookup.Reporter }

// Check raises 0A000 for a query that pgsql/plan/emit cannot write; it writes all others. q is whole but
// for the queries around it.
func Check(r *lookup.Reporter, q *tree.Query) {
	a := checker{r}
	switch {
	case q.Op != ast.SetOpNone:
		if len(q.Targets) == 0 && q.All && q.Op != ast.Union {
			a.Fail(-1, pgerr.Unsupported("a set operation without columns is not supported"))
		}
	case q.Values != nil:
		for _, k := range q.Order {
			if q.Targets[k.Target].Junk {
				a.Fail(k.X.Position(), pgerr.Unsupported("ORDER BY an expression over VALUES is not supported"))
			}
		}
	case q.Distinct && q.WithTies:
		a.Fail(-1, pgerr.Unsupported("WITH TIES with DISTINCT is not supported"))
	case q.Distinct && (tree.ContainsVar(q.Limit) || tree.ContainsVar(q.Offset)):
		a.Fail(-1, pgerr.Unsupported("LIMIT and OFFSET that depend on an outer query are not supported with DISTINCT"))
	}
	if tree.SetsLast(q) {
		a.checkSets(q)
	}
	CheckFrom(r, q)
}

// checkSets refuses set-returning functions that are computed after grouping within an
// expression that is computed before.
func (a checker) checkSets(q *tree.Query) {
	check := func(x tree.Expr) {
		tree.Walk(x, func(y tree.Expr) bool {
			switch y.(type) {
			case *tree.SubLink, *tree.Aggregate, *tree.WindowCall:
				if tree.Reads(y, q.Sets) {
					a.Fail(y.Position(), pgerr.Unsupported("a set-returning function in this place is not supported"))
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

// CheckFrom looks at the items of FROM that need more than a name in SQLite.
func CheckFrom(r *lookup.Reporter, q *tree.Query) {
	for _, item := range q.From {
		checker{r}.checkFromItem(item)
	}
}

func (a checker) checkFromItem(item tree.FromItem) {
	switch f := item.(type) {
	case *tree.Join:
		a.checkFromItem(f.Left)
		a.checkFromItem(f.Right)
	case *tree.FromEntry:
		switch r := f.Entry; {
		case r.Kind == tree.SubqueryEntry && r.Lateral && len(r.Columns) > builtin.RowSetColumnsMax && !tree.Inlined(r):
			a.Fail(-1, pgerr.Unsupported("a LATERAL sub-query of more than %d columns is not supported", builtin.RowSetColumnsMax))
		case r.Kind == tree.FunctionEntry:
			a.checkFunctions(r)
		}
	}
}

func (a checker) checkFunctions(r *tree.Entry) {
	if _, ok := tree.SoleSetCall(r); ok || tree.SeveralCorrelated(r) {
		return
	}
	if i := slices.IndexFunc(r.Function.Calls, func(c tree.Expr) bool { return tree.ReadsOwner(c, r.Owner) }); i >= 0 {
		a.Fail(r.Function.Calls[i].Position(), pgerr.Unsupported("this use of functions in FROM or in the select list is not supported"))
	}
}
