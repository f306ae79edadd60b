package analyze

import (
	"slices"

	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file gives recursive queries the columns of their SEARCH and CYCLE clauses.
// https://www.postgresql.org/docs/15/queries-with.html#QUERIES-WITH-SEARCH

// traversal is a query of WITH that has been analyzed without these clauses.
type traversal struct {
	*Analyzer
	cte *tree.CTE
	// exprOver analyzes an expression in which the columns a, b and so on are some others.
	exprOver func(e ast.Expr, columns ...tree.Expr) tree.Expr
	// around returns a query of all columns of another.
	around func(*tree.Query) *tree.Query
	// term is the recursive term as it was written, in the FROM of the one that computes the new columns.
	term *tree.Entry
}

// traverse adds the columns of the clauses.
func (q traversal) traverse(def *ast.CommonTableExpr) {
	if !q.cte.Recursive {
		q.failf(def.Pos(), pgerr.SyntaxError, "WITH query is not recursive")
	}
	if q.cte.Query.Left.Op != ast.SetOpNone {
		q.failf(-1, pgerr.FeatureNotSupported, "with a SEARCH or CYCLE clause, the left side of the UNION must be a SELECT")
	}
	if term := q.cte.Query.Right; term.Op != ast.SetOpNone {
		q.failf(-1, pgerr.SyntaxError, "with a SEARCH or CYCLE clause, the right side of the UNION must be a SELECT")
	} else if q.cte.Ref.Owner != term.Level {
		q.failf(-1, pgerr.FeatureNotSupported, "with a SEARCH or CYCLE clause, the recursive reference to WITH query \"%s\" must be at the top level of its right-hand SELECT", def.Name)
	}
	plain := *q.cte.Query
	plain.Right = new(*plain.Right)
	q.cte.Traversal = &tree.Traversal{Query: &plain, Search: def.Search, Cycle: def.Cycle}
	q.cte.Query.Left, q.cte.Query.Right = q.around(q.cte.Query.Left), q.around(q.cte.Query.Right)
	q.term = tree.Leaves(q.cte.Query.Right.From...)[0]
	q.checkNames(def)
	if def.Search != nil {
		q.search(def.Search)
	}
	if def.Cycle != nil {
		q.cycle(def.Cycle)
	}
}

// checkNames refuses one name for two of the columns that are added.
func (q traversal) checkNames(def *ast.CommonTableExpr) {
	switch c, s := def.Cycle, def.Search; {
	case c == nil:
	case c.MarkColumn == c.PathColumn:
		q.failf(c.Pos(), pgerr.SyntaxError, "cycle mark column name and cycle path column name are the same")
	case s != nil && s.SeqColumn == c.MarkColumn:
		q.failf(s.Pos(), pgerr.SyntaxError, "search sequence column name and cycle mark column name are the same")
	case s != nil && s.SeqColumn == c.PathColumn:
		q.failf(s.Pos(), pgerr.SyntaxError, "search sequence column name and cycle path column name are the same")
	}
}

func (q traversal) search(s *ast.CTESearch) {
	first, next := q.keys("search", s.Columns, s.Pos())
	if !s.BreadthFirst {
		q.path("search sequence", s.SeqColumn, s.Pos(), first, next)
		return
	}
	before, step := q.add("search sequence", s.SeqColumn, s.Pos(), traversalRow(append([]tree.Expr{tree.NewInt(0, types.Int8OID)}, first...)))
	depth := q.text("a + 1", &tree.FieldSelect{Base: tree.Typed(types.Int8OID, -1, -1), X: before})
	step(traversalRow(append([]tree.Expr{depth}, next...)))
}

func (q traversal) cycle(c *ast.CTECycle) {
	first, next := q.keys("cycle", c.Columns, c.Pos())
	marked, unmarked := q.text("true"), q.text("false")
	if c.MarkValue != nil {
		marked, unmarked = q.exprOver(c.MarkValue), q.exprOver(c.MarkDefault)
	}
	oid := q.commonType([]tree.Expr{marked, unmarked}, "CYCLE")
	marked, unmarked = q.coerceCommon(marked, oid, "CYCLE/SET/TO"), q.coerceCommon(unmarked, oid, "CYCLE/SET/DEFAULT")
	q.groupable(&tree.Const{Base: tree.Typed(oid, -1, -1)})
	q.cte.Traversal.Marked, q.cte.Traversal.Unmarked = marked, unmarked
	mark, step := q.add("cycle mark", c.MarkColumn, c.Pos(), q.text("CASE WHEN false THEN a ELSE b END", marked, unmarked))
	path := q.path("cycle path", c.PathColumn, c.Pos(), first, next)
	step(q.text("CASE WHEN a = ANY (b) THEN c ELSE d END", traversalRow(next), path, marked, unmarked))
	q.cte.Query.Right.Where = q.text("a <> b", mark, marked)
}

// path adds the array of the keys on the way to a row, and returns that of the row before.
func (q traversal) path(what, name string, pos int, first, next []tree.Expr) tree.Expr {
	before, step := q.add(what, name, pos, q.text("ARRAY[a]", traversalRow(first)))
	step(q.text("a || ARRAY[b]", before, traversalRow(next)))
	return before
}

func traversalRow(fields []tree.Expr) tree.Expr {
	return &tree.Row{Base: tree.Typed(types.RecordOID, -1, -1), Args: fields}
}

func (q traversal) text(text string, columns ...tree.Expr) tree.Expr {
	e, err := parse.ParseExpr(text)
	q.names.Check(-1, err)
	return q.exprOver(e, columns...)
}

func (q traversal) column(name string) int {
	return slices.IndexFunc(q.cte.Columns, func(c tree.Column) bool { return c.Name == name })
}

// keys returns the values that some columns have in both terms.
func (q traversal) keys(clause string, names []string, pos int) (first, next []tree.Expr) {
	for i, name := range names {
		at := q.column(name)
		if at < 0 {
			q.failf(pos, pgerr.SyntaxError, "%s column \"%s\" not in WITH query column list", clause, name)
		} else if slices.Contains(names[:i], name) {
			q.failf(pos, pgerr.DuplicateColumn, "%s column \"%s\" specified more than once", clause, name)
		}
		first, next = append(first, q.cte.Query.Left.Visible()[at].X), append(next, q.cte.Query.Right.Visible()[at].X)
	}
	return first, next
}

// add appends a column with its value in the first rows. It returns its value in the row that the
// recursive term reads; step takes that in the rows which it gives.
func (q traversal) add(what, name string, pos int, first tree.Expr) (before tree.Expr, step func(tree.Expr)) {
	if q.column(name) >= 0 {
		q.failf(pos, pgerr.SyntaxError, "%s column name \"%s\" already used in WITH query column list", what, name)
	}
	x, union, at := q.cte, q.cte.Query, len(q.cte.Columns)
	for _, columns := range []*[]tree.Column{&x.Columns, &x.Ref.Columns, &union.Out.Columns} {
		*columns = append(*columns, tree.Column{Name: name, OID: first.Type(), Typmod: first.Mod()})
	}
	union.Targets = append(union.Targets, tree.Target{X: tree.NewVar(union.Out, at, -1), Name: name})
	union.Left.Targets = append(union.Left.Targets, tree.Target{X: first, Name: name})
	union.Right.Targets = append(union.Right.Targets, tree.Target{})
	last := len(union.Right.Targets) - 1
	q.term.Query.Targets = append(q.term.Query.Targets, tree.Target{X: tree.NewVar(x.Ref, at, -1)})
	q.term.Columns = append(q.term.Columns, x.Ref.Columns[at])
	return tree.NewVar(q.term, len(q.term.Columns)-1, -1), func(next tree.Expr) { union.Right.Targets[last].X = next }
}
