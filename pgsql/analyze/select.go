package analyze

import (
	"slices"
	"strconv"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// selection is a SELECT under analysis: the query that is made of it, in its scope.
type selection struct {
	*Analyzer
	s *Scope
	q *tree.Query
}

// Query analyzes a SELECT at any level.
func (a *Analyzer) Query(s *Scope, sel *ast.SelectStmt) *tree.Query {
	a.names.Enter(sel.Pos())
	defer a.names.Leave()
	q := &tree.Query{Level: &s.Level}
	s.Query = q
	if sel.Into != nil {
		a.failf(sel.Into.Pos(), pgerr.SyntaxError, "SELECT ... INTO is not allowed here")
	}
	c := &selection{a, s, q}
	if sel.With != nil {
		c.with(sel.With)
	}
	switch {
	case sel.Op != ast.SetOpNone:
		c.setOperation(sel)
	case sel.Values != nil:
		c.valuesQuery(sel)
	default:
		a.names.Selecting(func() { c.plainSelect(sel) }, func() bool { return tree.NeverTrue(q.Where) })
	}
	a.checkCollations(q)
	c.locking(sel)
	if !a.prints && c.computesKeyAgain() {
		a.lowerKeys(q)
	}
	if !a.prints && (s.hasSets || s.asksSet) {
		c.spreadGroupingSets(sel.GroupDistinct)
	}
	if !a.prints && s.lends {
		a.lowerGroups(q)
	}
	return q
}

// plainSelect analyzes SELECT … FROM ….
func (c *selection) plainSelect(sel *ast.SelectStmt) {
	c.from(sel.From)
	c.s.clause = inSelect
	c.windowClause(sel)
	c.q.Targets = c.targetList(c.s, sel.Targets)
	if sel.Where != nil {
		c.q.Where = c.CoerceBool(c.ExprIn(c.s, sel.Where, inWhere), "WHERE")
	}
	c.q.Where = tree.Both(c.q.Where, c.q.Pulled)
	if sel.Having != nil {
		c.q.Having = c.CoerceBool(c.ExprIn(c.s, sel.Having, inHaving), "HAVING")
	}
	c.orderBy(sel)
	c.groupBy(sel)
	c.distinctClause(sel)
	c.limits(sel)
	for i := range c.q.Targets {
		if !c.s.keepUnknown {
			c.q.Targets[i].X = c.ResolveUnknown(c.q.Targets[i].X)
		}
	}
	for i := range c.q.Order {
		if k := &c.q.Order[i]; k.Target >= 0 {
			k.X = c.q.Targets[k.Target].X
		}
	}
	c.q.Grouping = len(c.q.Group) > 0 || c.q.Having != nil || c.q.HasAgg
	if c.q.Grouping {
		c.checkGrouping()
	}
	c.s.clause = inOther
	c.q.SingleRow = tree.SingleRow(c.q)
}

// windowClause analyzes WINDOW name AS (…), each of which may refer to those
// before it.
func (c *selection) windowClause(sel *ast.SelectStmt) {
	for _, def := range sel.Windows {
		for _, w := range c.s.windows {
			if w.Name == def.Name {
				c.failf(def.Pos(), pgerr.WindowingError, "window \"%s\" is already defined", def.Name)
			}
		}
		w := c.windowDef(c.s, def)
		w.Name = def.Name
		c.s.windows = append(c.s.windows, w)
		c.q.Windows = append(c.q.Windows, w)
	}
}

// targetsMax is PostgreSQL's MaxTupleAttributeNumber.
const targetsMax = 1664

// targetList analyzes a select list and expands stars.
func (a *Analyzer) targetList(s *Scope, list []ast.ResTarget) []tree.Target {
	out := make([]tree.Target, 0, len(list))
	for i := range list {
		rt := &list[i]
		if ref, ok := rt.Value.(*ast.ColumnRef); ok && ref.Star {
			out = append(out, a.expandStar(s, ref)...)
			continue
		}
		if ind, ok := rt.Value.(*ast.IndirectionExpr); ok && ind.Steps[len(ind.Steps)-1].Kind == ast.StarStep {
			out = append(out, a.expandRow(s, ind)...)
			continue
		}
		s.target = rt.Value
		x := a.expr(s, rt.Value)
		name := rt.Name
		if name == "" {
			name = a.columnName(rt.Value)
		}
		out = append(out, tree.Target{X: x, Name: name})
	}
	if len(out) > targetsMax {
		a.failf(-1, pgerr.TooManyColumns, "target lists can have at most %d entries", targetsMax)
	}
	return out
}

// columnName is the name of an output column without a label.
func (a *Analyzer) columnName(e ast.Expr) string {
	_, name := catalog.MarkedFunction(ast.ColumnNameWith(e, a.linkColumns))
	if t := a.names.Catalog.TypeByOID(catalog.MarkedType(name)); t != nil && slices.ContainsFunc(deparse.QueryTypes(&ast.SelectStmt{Where: e}), func(n *ast.TypeName) bool {
		return n.Names[0] == name
	}) {
		return t.Name // the text of a view has its number
	}
	return name
}

// expandStar expands * and t.*.
func (a *Analyzer) expandStar(s *Scope, ref *ast.ColumnRef) []tree.Target {
	var out []tree.Target
	if len(ref.Names) == 0 {
		if !hasVisible(s) {
			a.failf(ref.Pos(), pgerr.SyntaxError, "SELECT * with no tables specified is not valid")
		}
		for i := range s.Items {
			if it := &s.Items[i]; it.hasCols {
				out = appendItem(out, it, ref.Pos())
			}
		}
		return a.spelled(s, ref, out...)
	}
	schema := ""
	if len(ref.Names) > 1 {
		schema = ref.Names[len(ref.Names)-2]
	}
	name := ref.Names[len(ref.Names)-1]
	it := a.findItem(s, schema, name, ref.Pos())
	if it == nil && a.names.Options.Variables != nil {
		if row, ok := a.variableRow(s, ref); ok {
			return fieldsOf(row)
		}
	}
	if it == nil {
		a.missingFrom(s, name, ref.Pos())
	}
	return a.spelled(s, ref, appendItem(out, it, ref.Pos())...)
}

func hasVisible(s *Scope) bool {
	for i := range s.Items {
		if s.Items[i].hasCols {
			return true
		}
	}
	return false
}

func appendItem(out []tree.Target, it *Item, pos int) []tree.Target {
	for i, n := 0, it.count(); i < n; i++ {
		out = append(out, tree.Target{X: it.column(i, pos), Name: it.colName(i)})
	}
	return out
}

// expandRow expands (row).*.
func (a *Analyzer) expandRow(s *Scope, e *ast.IndirectionExpr) []tree.Target {
	inner := *e
	inner.Steps = e.Steps[:len(e.Steps)-1]
	var x tree.Expr
	if len(inner.Steps) == 0 {
		x = a.expr(s, e.X)
	} else {
		x = a.expr(s, &inner)
	}
	row, ok := a.fields(x)
	if !ok {
		a.failf(e.Pos(), pgerr.WrongObjectType, "type %s is not composite", a.names.TypeText(x.Type()))
	}
	fields := fieldsOf(row)
	for i := range fields { // PostgreSQL computes the row for each field, too
		fields[i].X = tree.Again(fields[i].X)
	}
	return fields
}

func fieldsOf(row *tree.Row) []tree.Target {
	var out []tree.Target
	for i, f := range row.Args {
		out = append(out, tree.Target{X: f, Name: tree.FieldName(row, i)})
	}
	return out
}

// limits analyzes LIMIT and OFFSET.
func (c *selection) limits(sel *ast.SelectStmt) {
	c.q.WithTies = sel.WithTies
	if sel.Offset != nil {
		c.q.Offset = c.limitExpr(c.s, sel.Offset, inOffset, "OFFSET")
		if n, ok := tree.ConstInt(c.q.Offset); ok && n < 0 {
			c.failf(-1, pgerr.InvalidRowCountInOffset, "OFFSET must not be negative")
		}
	}
	if sel.Limit != nil {
		c.q.Limit = c.limitExpr(c.s, sel.Limit, inLimit, "LIMIT")
		if n, ok := tree.ConstInt(c.q.Limit); ok && n < 0 {
			c.failf(-1, pgerr.InvalidRowCountInLimit, "LIMIT must not be negative")
		}
	}
	if c.q.WithTies {
		if len(c.q.Order) == 0 {
			c.failf(-1, pgerr.SyntaxError, "WITH TIES cannot be specified without ORDER BY clause")
		}
		if tree.IsNull(tree.WithoutImplicit(c.q.Limit)) {
			c.failf(-1, pgerr.InvalidRowCountInLimit, "row count cannot be null in FETCH FIRST ... WITH TIES clause")
		}
	}
}

func (a *Analyzer) limitExpr(s *Scope, e ast.Expr, c Clause, name string) tree.Expr {
	return a.withoutVariables(s, a.coerceSpecific(a.ExprIn(s, e, c), types.Int8OID, name), name)
}

// withoutVariables returns the argument of a clause that may not read the rows of its query.
func (a *Analyzer) withoutVariables(s *Scope, x tree.Expr, name string) tree.Expr {
	tree.Walk(x, func(v tree.Expr) bool {
		if v, ok := v.(*tree.Var); ok && v.Entry.Owner == &s.Level {
			a.failf(v.Pos, pgerr.InvalidColumnReference, "argument of %s must not contain variables", name)
		}
		return true
	})
	return x
}

// valuesQuery analyzes VALUES (…), (…).
func (c *selection) valuesQuery(sel *ast.SelectStmt) {
	c.s.clause = inValues
	c.q.Values = c.valuesRows(c.s, sel.Values)
	cols := make([]tree.Column, len(c.q.Values[0]))
	for i := range cols {
		column := make([]tree.Expr, len(c.q.Values))
		for r := range c.q.Values {
			column[r] = c.q.Values[r][i]
		}
		oid := c.commonType(column, "VALUES")
		for r := range column {
			column[r] = c.coerceCommon(column[r], oid, "VALUES")
			c.q.Values[r][i] = column[r]
		}
		cols[i] = tree.Column{Name: "column" + strconv.Itoa(i+1), OID: oid, Typmod: tree.CommonTypmod(column, oid)}
	}
	r := c.NewEntry(c.s, tree.SubqueryEntry)
	r.Columns = cols
	r.Alias = "*VALUES*"
	for i := range cols {
		c.q.Targets = append(c.q.Targets, tree.Target{X: tree.NewVar(r, i, -1), Name: cols[i].Name})
	}
	c.s.Items = []Item{{Entry: r, hasCols: true}}
	c.s.clause = inOther
	c.orderBy(sel)
	c.limits(sel)
	c.s.Items = nil
	c.q.SingleRow = len(c.q.Values) == 1
	for r, row := range c.q.Values {
		if len(row) == 0 { // t.* of a table without columns: SQLite has no row of none
			c.q.Values[r] = []tree.Expr{tree.NewInt(1, types.Int4OID)}
		}
	}
}

// valuesRows analyzes the rows of a VALUES and checks that they are alike.
func (a *Analyzer) valuesRows(s *Scope, rows [][]ast.Expr) [][]tree.Expr {
	out := make([][]tree.Expr, len(rows))
	for i, row := range rows {
		if len(row) != len(rows[0]) {
			a.failf(row[0].Pos(), pgerr.SyntaxError, "VALUES lists must all be the same length")
		}
		out[i] = a.exprList(s, row)
	}
	return out
}
