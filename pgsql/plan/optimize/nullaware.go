package optimize

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
)

// splitIn is for an IN whose false is not the same as NULL: under NOT, or as a value. SQLite tells the two apart by all rows of the
// sub-query, but for its own equality of one column. So the equal row is looked up, in a hash table of hashRepeatedScan, and
// only rows with a NULL are searched for one that leaves the answer open.
//
//	(WITH rows AS (SELECT v, w …), nulls AS (SELECT * FROM rows WHERE v IS NULL OR w IS NULL) SELECT CASE
//		WHEN EXISTS (SELECT FROM rows WHERE a = v AND b = w) THEN true
//		WHEN EXISTS (SELECT FROM nulls, or rows if a or b is NULL, WHERE (a = v AND b = w) IS NULL) THEN NULL ELSE false END)
func (o optimizer) splitIn(q *tree.Query) bool {
	links := o.openIns(q)
	for _, link := range links {
		rows := o.common.NewCTE(link.Query)
		withNull, columns := o.rowsOf(rows)
		withNull.Where = anyNull(columns)
		nulls := o.common.NewCTE(withNull)

		answer := newQuery()
		answer.CTEs, answer.SingleRow = []*tree.CTE{rows, nulls}, true
		var x tree.Expr = &tree.Template{Base: link.Base, SQL: "CASE WHEN $1 THEN 1 WHEN iif($2, $3, $4) THEN NULL ELSE 0 END", Args: []tree.Expr{
			o.someRow(link, rows, false), anyNull(link.Tests), o.someRow(link, rows, true), o.someRow(link, nulls, true),
		}}
		answer.Targets = []tree.Target{{X: affirmed(x, link.Not)}}
		*link = tree.SubLink{Base: link.Base, Kind: ast.ExprSubLink, Query: answer}
	}
	return links != nil
}

// openIns returns the tests of a query that splitIn is for. The conditions of WHERE that other rules take are not among them, nor is
// what follows GROUP BY: in a sub-query its expressions would not be those of the groups.
func (o optimizer) openIns(q *tree.Query) (links []*tree.SubLink) {
	var visit func(x tree.Expr, truthOnly bool)
	visit = func(x tree.Expr, truthOnly bool) {
		switch x := x.(type) {
		case nil:
			return
		case *tree.SubLink:
			slow := !nativeIn(x) || len(x.Ops) > 1 && (x.Not || !truthOnly)
			if slow && o.hashableIn(x) && !locksRows(x.Query) && !slices.ContainsFunc(x.Tests, staysInPlace) && !slices.Contains(links, x) {
				links = append(links, x)
			}
			return
		case *tree.Bool:
			truthOnly = truthOnly && x.Kind != tree.Not
		default:
			truthOnly = false
		}
		for i := 0; x.Operand(i) != nil; i++ {
			visit(*x.Operand(i), truthOnly)
		}
	}
	for _, x := range conjunctsOf(q) {
		if link, ok := x.(*tree.SubLink); !ok || !slices.Contains(tree.Conjuncts(q.Where), x) || !nativeIn(link) && link.Not {
			visit(x, true)
		}
	}
	for _, t := range q.Targets {
		tree.Walk(t.X, func(x tree.Expr) bool {
			_, query := x.(*tree.SubLink)
			if !q.Grouping || tree.IsAggregate(x) {
				visit(x, false)
				return false
			}
			return !query
		})
	}
	return links
}

// staysInPlace tells whether an expression must not be repeated in a sub-query.
func staysInPlace(x tree.Expr) bool {
	return tree.IsVolatile(x) || hasArgument(x) || tree.Contains(x, func(y tree.Expr) bool {
		_, window := y.(*tree.WindowCall)
		return window || tree.IsAggregate(y) || calls(y)
	})
}

// rowsOf returns a query that gives all columns of a query of WITH, and these.
func (o optimizer) rowsOf(c *tree.CTE) (q *tree.Query, columns []tree.Expr) {
	q = newQuery()
	r := o.common.NewEntry(q.Level, tree.CTEEntry)
	r.CTE, r.Columns, q.From = c, c.Columns, []tree.FromItem{&tree.FromEntry{Entry: r}}
	c.Refs++
	for i := range c.Columns {
		columns, q.Targets = append(columns, tree.NewVar(r, i, -1)), append(q.Targets, tree.Target{X: tree.NewVar(r, i, -1)})
	}
	return q, columns
}

// someRow asks whether the equalities of a test are true for one of some rows, or with open NULL.
func (o optimizer) someRow(link *tree.SubLink, rows *tree.CTE, open bool) tree.Expr {
	q, _ := o.rowsOf(rows)
	q.Targets = q.Targets[:1]
	if q.Where = equalities(link, comparedIn(link, tree.Leaves(q.From...)[0])); open {
		q.Where = anyNull([]tree.Expr{q.Where})
	}
	return &tree.SubLink{Base: link.Base, Kind: ast.ExistsSubLink, Query: q}
}

// anyNull asks whether one of some values is NULL itself. A row of NULLs is not.
func anyNull(values []tree.Expr) tree.Expr {
	some := &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Or}
	for _, x := range values {
		some.Args = append(some.Args, &tree.Template{Base: some.Base, SQL: "($1 IS NULL)", Args: []tree.Expr{tree.Unshared(x)}})
	}
	return some
}
