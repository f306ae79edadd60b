package ddl

import (
	"cmp"
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file makes the queries for rows that must not be in a table together: by an EXCLUDE
// constraint, or by a deferrable key, which is one with = for each column. The table writer decides them.
// Apply knows neither, and so such a query follows each write into the log, in case a fault has taken the locks.
// https://www.postgresql.org/docs/15/sql-createtable.html#SQL-CREATETABLE-EXCLUDE

// Exclusion is such a constraint, known by its index.
type Exclusion struct {
	analyzer *analyze.Analyzer
	names    *lookup.Names
	table    *catalog.Relation
	index    *catalog.Index
}

// NewExclusion returns the constraint that an index of a table backs.
func NewExclusion(a *analyze.Analyzer, table *catalog.Relation, index *catalog.Index) Exclusion {
	return Exclusion{analyzer: a, names: a.Names(), table: table, index: index}
}

// ExclusionRow is a row of the table as the index sees it.
type ExclusionRow struct {
	entry   *tree.Entry
	keys    []tree.Expr
	indexed tree.Expr // the predicate, or nil
}

// RowOf is the row of an entry of the table.
func (c Exclusion) RowOf(r *tree.Entry) ExclusionRow {
	if c.index.Computed && c.table.Key == nil { // partitions have hidden columns of their own
		return c.hiddenRow(r)
	}
	s := &analyze.Scope{Items: []analyze.Item{analyze.ItemOf(r)}}
	row := ExclusionRow{entry: r, keys: c.analyzer.Modifier().IndexKeys(s, r, c.index)}
	if c.index.Where != "" {
		row.indexed = c.analyzer.CatalogExpr(s, c.index.Where)
	}
	return row
}

// hiddenRow is RowOf for a computed index.
func (c Exclusion) hiddenRow(r *tree.Entry) ExclusionRow {
	row := ExclusionRow{entry: r}
	for n, key := range c.index.Columns {
		if key.Num == 0 {
			row.keys = append(row.keys, tree.HiddenVar(r, c.index.HiddenKey(n), key.Type))
		} else {
			row.keys = append(row.keys, tree.VarOf(r, key.Num))
		}
	}
	if c.index.Where != "" {
		row.indexed = tree.HiddenVar(r, c.index.HiddenPredicate(), types.BoolOID)
	}
	return row
}

// NewRow gives the columns of a row that is not stored yet.
type NewRow struct {
	Column func(i int) tree.Expr
	Hidden func(physical string) tree.Expr
}

// Given is a row whose columns come from elsewhere.
func (r ExclusionRow) Given(from *NewRow) ExclusionRow {
	column := func(i int) tree.Expr {
		if c := &r.entry.Columns[i]; c.Hidden {
			return from.Hidden(c.Physical)
		}
		return from.Column(i)
	}
	given := ExclusionRow{indexed: tree.Given(r.indexed, r.entry, column)}
	for _, key := range r.keys {
		given.keys = append(given.keys, tree.Given(key, r.entry, column))
	}
	return given
}

// Key is the query for the key of a new row. It has no row where the index leaves that one out.
func (c Exclusion) Key(of *NewRow) *tree.Query {
	_, rows := c.query(1)
	given := rows[0].Given(of)
	return selecting(given.keys, given.indexed)
}

// Conflicts is the condition under which two keys conflict whose columns with = are equal. It is nil where
// there are no other columns. value gives the columns of both keys, which are numbered through.
func (c Exclusion) Conflicts(value func(n int, of types.OID) tree.Expr) tree.Expr {
	_, rows := c.query(1)
	var all tree.Expr
	for i, key := range rows[0].keys {
		if c.index.OperatorName(i) != "=" {
			all = tree.Both(all, c.compare(i, value(i, key.Type()), value(len(rows[0].keys)+i, key.Type())))
		}
	}
	return all
}

// selecting is a query without FROM.
func selecting(list []tree.Expr, where tree.Expr) *tree.Query {
	q := &tree.Query{}
	q.Level, q.Where = &tree.Level{Query: q}, where
	for _, x := range list {
		q.Targets = append(q.Targets, tree.Target{X: x})
	}
	return q
}

// query begins one for at most one result, over n rows of the table.
func (c Exclusion) query(n int) (q *tree.Query, rows []ExclusionRow) {
	s := &analyze.Scope{}
	q = &tree.Query{Level: &s.Level, SingleRow: true, Tail: tree.Tail{Limit: tree.NewInt(1, types.Int8OID)}}
	s.Query = q
	for range n {
		r := c.analyzer.RelationEntry(s, c.table)
		q.From, rows = append(q.From, &tree.FromEntry{Entry: r}), append(rows, c.RowOf(r))
	}
	return q, rows
}

// Conflict is the condition under which the index cannot have both rows. It may be a unique one.
func (c Exclusion) Conflict(row, other ExclusionRow) tree.Expr {
	all := tree.Both(row.indexed, other.indexed)
	for i, key := range row.keys {
		all = tree.Both(all, c.compare(i, key, other.keys[i]))
	}
	return all
}

// compare applies the operator of key number i.
func (c Exclusion) compare(i int, x, y tree.Expr) tree.Expr {
	if c.index.OperatorName(i) == "=" {
		return c.same(i, x, y)
	}
	op, args := builtin.OperatorByOID(c.index.Excludes[i]), []tree.Expr{x, y}
	c.analyzer.Operands(op, args, -1)
	return c.analyzer.FinishOp(op, args, -1)
}

// same compares two values of key number i as the index does.
func (c Exclusion) same(i int, x, y tree.Expr) tree.Expr {
	op, order := "=", c.names.Catalog.KeyOrder(c.index.Columns[i])
	if c.index.NullsNotDistinct {
		op = "IS"
	}
	if exact := c.names.Catalog.ExactCollation(c.index, i); exact != "" {
		return &tree.Template{Base: tree.TypedBool(-1), SQL: "(CAST($1 AS TEXT) COLLATE " + exact + " " + op + " CAST($2 AS TEXT))", Args: []tree.Expr{x, y}}
	}
	if !order.Collated() && types.IsText(x.Type()) && c.analyzer.Collations().SQLite(x) != "" {
		return &tree.Template{Base: tree.TypedBool(-1), SQL: "($1 COLLATE BINARY " + op + " $2)", Args: []tree.Expr{x, y}}
	}
	return tree.CompareIn(order, x, op, y)
}

// declare gives the index its operators, and refuses those that its method has not.
func (c Exclusion) declare(elements []ast.Exclusion) {
	method := c.index.Method
	if !builtin.AccessMethodNamed(method).CanExclude {
		c.names.Failf(-1, pgerr.FeatureNotSupported, "access method \"%s\" does not support exclusion constraints", method)
	}
	for i, key := range c.index.Columns {
		op := c.names.Operator(elements[i].Op, key.Type, key.Type, -1)
		name := op.Name + "(" + c.names.TypeText(op.Left) + "," + c.names.TypeText(op.Right) + ")"
		switch {
		case !slices.Contains([]string{"=", "<>", "&&", "-|-", "~="}, op.Name):
			c.names.Fail(-1, pgerr.New(pgerr.WrongObjectType, "operator %s is not commutative", name).
				WithDetail("Only commutative operators can be used in exclusion constraints."))
		case op.Name != "=" && (method == "btree" || method == "hash"):
			class := catalog.OpClassByOID(cmp.Or(key.OpClass, catalog.DefaultOpClass(method, key.Type)))
			c.names.Fail(-1, pgerr.New(pgerr.WrongObjectType, "operator %s is not a member of operator family \"%s\"", name, class.Name).
				WithDetail("The exclusion operator must be related to the index operator class for the constraint."))
		}
		c.index.Excludes = append(c.index.Excludes, op.OID)
	}
}
