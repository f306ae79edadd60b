package analyze

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// with analyzes the WITH clause of a query; its names are visible in the query
// and, in order, in each other.
func (c *selection) with(w *ast.WithClause) {
	c.q.Recurse = w.Recursive
	defs := w.CTEs
	for i, def := range defs {
		for _, other := range w.CTEs[:i] {
			if other.Name == def.Name {
				c.failf(def.Pos(), pgerr.DuplicateAlias, "WITH query name \"%s\" specified more than once", def.Name)
			}
		}
	}
	if w.Recursive {
		defs = c.inOrderOfUse(defs)
		for _, def := range defs {
			c.checkRecursiveForm(def)
		}
	}
	for _, def := range defs {
		x := &tree.CTE{Name: def.Name, ID: c.names.Common.NewCTEID(), Materialize: def.Materialize, Renames: def.Columns != nil}
		sel, ok := def.Query.(*ast.SelectStmt)
		switch {
		case !ok:
			c.changingCTE(x, def)
		case w.Recursive && sel.Op == ast.Union:
			c.recursiveCTE(x, def, sel)
		default:
			if w.Recursive {
				c.recursive = append(c.recursive, def)
			}
			x.Query = c.subquery(c.s, sel, nil)
			if w.Recursive {
				c.recursive = c.recursive[:len(c.recursive)-1]
			}
			c.finishCTE(x, def)
		}
		if def.Search != nil || def.Cycle != nil {
			traversal{Analyzer: c.Analyzer, cte: x, exprOver: c.exprOver, around: c.around}.traverse(def)
		}
		c.s.ctes = append(c.s.ctes, x)
		c.q.CTEs = append(c.q.CTEs, x)
	}
}

// changingCTE analyzes INSERT, UPDATE, DELETE or MERGE in WITH: what refers to it reads its RETURNING.
func (c *selection) changingCTE(x *tree.CTE, def *ast.CommonTableExpr) {
	if c.s.parent != nil {
		c.failf(def.Pos(), pgerr.FeatureNotSupported, "WITH clause containing a data-modifying statement must be at the top level")
	}
	step := Modifier{Analyzer: c.Analyzer, outer: c}.inWith(def.Query)
	step.Counts = false
	x.Query = step.AsQuery(&c.names.Common)
	x.Query.CTEs = slices.DeleteFunc(slices.Clone(x.Query.CTEs), func(other *tree.CTE) bool { return slices.Contains(c.q.CTEs, other) })
	if c.WritesInWith++; len(x.Query.Targets) > 0 {
		c.finishCTE(x, def)
	}
}

// exprOver is Query.Expr.
func (c *selection) exprOver(e ast.Expr, columns ...tree.Expr) tree.Expr {
	it := Item{hasCols: true}
	for i, x := range columns {
		it.cols = append(it.cols, itemColumn{string(rune('a' + i)), x})
	}
	defer c.names.HideVariables()()
	return c.expr(&Scope{Items: []Item{it}}, e)
}

// around is Query.Around.
func (c *selection) around(q *tree.Query) *tree.Query {
	s := &Scope{}
	r := c.QueryEntry(s, q)
	s.Query = &tree.Query{Level: &s.Level, From: []tree.FromItem{&tree.FromEntry{Entry: r}}}
	for i, t := range q.Visible() {
		s.Query.Targets = append(s.Query.Targets, tree.Target{X: tree.NewVar(r, i, -1), Name: t.Name})
	}
	return s.Query
}

// finishCTE gives a common table expression the columns of its query.
func (c *selection) finishCTE(x *tree.CTE, def *ast.CommonTableExpr) {
	c.cteColumns(x, def, x.Query)
	if tree.PlainTargets(x.Query) {
		x.Columns = tree.ExposeFields(x.Columns, x.Query)
	}
}

// cteColumns names the columns of a common table expression after its query.
func (c *selection) cteColumns(x *tree.CTE, def *ast.CommonTableExpr, q *tree.Query) {
	for _, t := range q.Visible() {
		col := tree.Column{Name: t.Name, OID: t.X.Type(), Typmod: t.X.Mod()}
		if x.Query == nil { // its recursive term is yet to be analyzed
			col.Collation = c.Collations().OfColumn(t.X)
		}
		if v, ok := t.X.(*tree.Var); ok {
			col.Relation, col.Num = v.Entry.Columns[v.Col].Relation, v.Entry.Columns[v.Col].Num
		}
		x.Columns = append(x.Columns, col)
	}
	if len(def.Columns) > len(x.Columns) {
		c.failf(def.Pos(), pgerr.InvalidColumnReference, "WITH query \"%s\" has %d columns available but %d columns specified", def.Name, len(x.Columns), len(def.Columns))
	}
	for i, n := range def.Columns {
		x.Columns[i].Name = n
	}
}

// recursiveCTE analyzes non-recursive-term UNION [ALL] recursive-term: the
// first gives the columns, which the second may read.
func (c *selection) recursiveCTE(x *tree.CTE, def *ast.CommonTableExpr, sel *ast.SelectStmt) {
	sub := &Scope{parent: c.s}
	c.recursive = append(c.recursive, def)
	sub.onLeft = func(left *tree.Query) {
		c.recursive = c.recursive[:len(c.recursive)-1]
		for i := range left.Targets {
			left.Targets[i].X = c.ResolveUnknown(left.Targets[i].X)
		}
		c.cteColumns(x, def, left)
		x.Working = true
		sub.ctes = append(sub.ctes, x)
	}
	x.Query = c.Query(sub, sel)
	x.Working = false
	if x.Recursive = x.Refs > 0; !x.Recursive {
		x.Columns = nil
		c.cteColumns(x, def, x.Query)
		return
	}
	c.checkRecursiveRefs(x, def)
	x.Refs = 0
	c.checkRecursiveTypes(x, def)
	if !sel.All && slices.ContainsFunc(x.Columns, func(column tree.Column) bool { return !hashable(column.OID) }) {
		c.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "could not implement recursive UNION").
			WithDetail("All column datatypes must be hashable."))
	}
}

// hashable tells whether PostgreSQL can hash the values of a type that has an order.
func hashable(oid types.OID) bool {
	if elem := types.ElemOf(oid); elem != 0 {
		oid = elem
	}
	switch oid {
	case types.MoneyOID, types.BitOID, types.VarbitOID, types.TsvectorOID, types.TsqueryOID:
		return false
	}
	return true
}

// checkRecursiveTypes raises 42804 where the recursive term widened a column.
func (c *selection) checkRecursiveTypes(x *tree.CTE, def *ast.CommonTableExpr) {
	for i, t := range x.Query.Visible() {
		if t.X.Type() != x.Columns[i].OID || t.X.Mod() != x.Columns[i].Typmod {
			c.fail(x.Query.Left.Visible()[i].X.Position(), pgerr.New(pgerr.DatatypeMismatch,
				"recursive query \"%s\" column %d has type %s in non-recursive term but type %s overall",
				def.Name, i+1, c.names.FullTypeText(x.Columns[i].OID, x.Columns[i].Typmod), c.names.FullTypeText(t.X.Type(), t.X.Mod())).
				WithHint("Cast the output of the non-recursive term to the correct type."))
		}
		c.checkRecursiveCollation(x, def, i)
	}
}

func (c *selection) checkRecursiveCollation(x *tree.CTE, def *ast.CommonTableExpr, col int) {
	if !c.Collations().Named || !tree.Collatable(x.Columns[col].OID) {
		return
	}
	first, overall := c.Collations().Output(x.Query.Left, col), c.Collations().Output(x.Query, col)
	if first.OID != overall.OID {
		c.fail(x.Query.Left.Visible()[col].X.Position(), pgerr.New(pgerr.CollationMismatch,
			"recursive query \"%s\" column %d has collation \"%s\" in non-recursive term but collation \"%s\" overall",
			def.Name, col+1, c.names.Catalog.CollationName(first.OID), c.names.Catalog.CollationName(overall.OID)).
			WithHint("Use the COLLATE clause to set the collation of the non-recursive term."))
	}
}

// cteEntry makes the entry of a reference to a common table expression.
func (c *selection) cteEntry(x *tree.CTE, rv *ast.RangeVar) *tree.Entry {
	if !x.Working && (x.Query == nil || x.Query.Write != nil && len(x.Query.Targets) == 0) {
		c.failf(rv.Pos(), pgerr.FeatureNotSupported, "WITH query \"%s\" does not have a RETURNING clause", x.Name)
	}
	r := c.NewEntry(c.s, tree.CTEEntry)
	r.CTE = x
	x.Refs++
	x.Ref = r
	r.Alias = x.Name
	r.Columns = append([]tree.Column{}, x.Columns...)
	for i := range r.Columns {
		r.Columns[i].Physical = ""
	}
	c.applyAlias(r, rv.Alias)
	return r
}
