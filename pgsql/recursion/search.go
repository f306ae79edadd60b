// Package recursion checks the form of recursive queries, and gives them the columns of their SEARCH
// and CYCLE clauses.
// https://www.postgresql.org/docs/15/queries-with.html#QUERIES-WITH-SEARCH
package recursion

import (
	"slices"

	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Query is one of WITH that has been analyzed without these clauses.
type Query struct {
	*lookup.Reporter
	CTE *tree.CTE
	// Expr analyzes an expression in which the columns a, b and so on are some others.
	Expr func(e ast.Expr, columns ...tree.Expr) tree.Expr
	// Around returns a query of all columns of another.
	Around func(*tree.Query) *tree.Query
}

// Traverse adds the columns of the clauses.
func (q Query) Traverse(def *ast.CommonTableExpr) {
	if !q.CTE.Recursive {
		q.Failf(def.Pos(), pgerr.SyntaxError, "WITH query is not recursive")
	}
	if q.CTE.Query.Left.Op != ast.SetOpNone {
		q.Failf(-1, pgerr.FeatureNotSupported, "with a SEARCH or CYCLE clause, the left side of the UNION must be a SELECT")
	}
	q.CTE.Traversed, q.CTE.Query.Left = true, q.Around(q.CTE.Query.Left)
	if def.Search != nil {
		q.search(def.Search)
	}
	if def.Cycle != nil {
		q.cycle(def.Cycle)
	}
}

func (q Query) search(s *ast.CTESearch) {
	first, next := q.keys("search", s.Columns, s.Pos())
	if !s.BreadthFirst {
		q.path("search sequence", s.SeqColumn, s.Pos(), first, next)
		return
	}
	before, step := q.add("search sequence", s.SeqColumn, s.Pos(), row(append([]tree.Expr{tree.NewInt(0, types.Int8OID)}, first...)))
	depth := q.text("a + 1", &tree.FieldSelect{Base: tree.Typed(types.Int8OID, -1, -1), X: before})
	step(row(append([]tree.Expr{depth}, next...)))
}

func (q Query) cycle(c *ast.CTECycle) {
	first, next := q.keys("cycle", c.Columns, c.Pos())
	marked, unmarked := q.text("true"), q.text("false")
	if c.MarkValue != nil {
		marked, unmarked = q.Expr(c.MarkValue), q.Expr(c.MarkDefault)
	}
	mark, step := q.add("cycle mark", c.MarkColumn, c.Pos(), q.text("CASE WHEN false THEN a ELSE b END", marked, unmarked))
	path := q.path("cycle path", c.PathColumn, c.Pos(), first, next)
	step(q.text("CASE WHEN a = ANY (b) THEN c ELSE d END", row(next), path, marked, unmarked))
	term := q.CTE.Query.Right
	term.Where = tree.Both(term.Where, q.text("a <> b", mark, marked))
}

// path adds the array of the keys on the way to a row, and returns that of the row before.
func (q Query) path(what, name string, pos int, first, next []tree.Expr) tree.Expr {
	before, step := q.add(what, name, pos, q.text("ARRAY[a]", row(first)))
	step(q.text("a || ARRAY[b]", before, row(next)))
	return before
}

func row(fields []tree.Expr) tree.Expr {
	return &tree.Row{Base: tree.Typed(types.RecordOID, -1, -1), Args: fields}
}

func (q Query) text(text string, columns ...tree.Expr) tree.Expr {
	e, err := parse.ParseExpr(text)
	q.Check(-1, err)
	return q.Expr(e, columns...)
}

func (q Query) column(name string) int {
	return slices.IndexFunc(q.CTE.Columns, func(c tree.Column) bool { return c.Name == name })
}

// keys returns the values that some columns have in both terms.
func (q Query) keys(clause string, names []string, pos int) (first, next []tree.Expr) {
	for i, name := range names {
		at := q.column(name)
		if at < 0 {
			q.Failf(pos, pgerr.SyntaxError, "%s column \"%s\" not in WITH query column list", clause, name)
		} else if slices.Contains(names[:i], name) {
			q.Failf(pos, pgerr.DuplicateColumn, "%s column \"%s\" specified more than once", clause, name)
		}
		first, next = append(first, q.CTE.Query.Left.Visible()[at].X), append(next, q.CTE.Query.Right.Visible()[at].X)
	}
	if slices.ContainsFunc(next, tree.IsVolatile) || q.CTE.Query.Right.Grouping {
		q.Fail(pos, pgerr.Unsupported("%s columns that are volatile or grouped are not supported", clause).WithHint("Keep the path in an array of your own."))
	}
	return first, next
}

// add appends a column with its value in the first rows. It returns its value in the row that the
// recursive term reads; step takes that in the rows which it gives.
func (q Query) add(what, name string, pos int, first tree.Expr) (before tree.Expr, step func(tree.Expr)) {
	if q.column(name) >= 0 {
		q.Failf(pos, pgerr.SyntaxError, "%s column name \"%s\" already used in WITH query column list", what, name)
	}
	x, union, at := q.CTE, q.CTE.Query, len(q.CTE.Columns)
	for _, columns := range []*[]tree.Column{&x.Columns, &x.Ref.Columns, &union.Out.Columns} {
		*columns = append(*columns, tree.Column{Name: name, OID: first.Type(), Typmod: first.Mod()})
	}
	union.Targets = append(union.Targets, tree.Target{X: tree.NewVar(union.Out, at, -1), Name: name})
	union.Left.Targets = append(union.Left.Targets, tree.Target{X: first, Name: name})
	union.Right.Targets = append(union.Right.Targets, tree.Target{})
	last := len(union.Right.Targets) - 1
	return tree.NewVar(x.Ref, at, -1), func(next tree.Expr) { union.Right.Targets[last].X = next }
}
