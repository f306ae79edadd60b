// Package exclusion makes the queries for rows that must not be in a table together: by an EXCLUDE
// constraint, or by a deferrable key, which is one with = for each column. SQLite has neither, and
// so such a query follows each write, into the log as well (docs/decisions/0038).
// https://www.postgresql.org/docs/15/sql-createtable.html#SQL-CREATETABLE-EXCLUDE
package exclusion

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Constraint is one, by its index.
type Constraint struct {
	*analyze.Analyzer
	Table *catalog.Relation
	Index *catalog.Index
}

// Row is a row of the table as the index sees it.
type Row struct {
	Entry   *tree.Entry
	Keys    []tree.Expr
	Indexed tree.Expr // the predicate, or nil
}

// RowOf is the row of an entry of the table.
func (c Constraint) RowOf(r *tree.Entry) Row {
	s := &analyze.Scope{Items: []analyze.Item{analyze.ItemOf(r)}}
	row := Row{Entry: r, Keys: analyze.Modifier{Analyzer: c.Analyzer}.IndexKeys(s, r, c.Index)}
	if c.Index.Where != "" {
		row.Indexed = c.CatalogExpr(s, c.Index.Where)
	}
	return row
}

// Given is a row whose columns come from elsewhere.
func (r Row) Given(column func(i int) tree.Expr) Row {
	given := Row{Indexed: tree.Given(r.Indexed, r.Entry, column)}
	for _, key := range r.Keys {
		given.Keys = append(given.Keys, tree.Given(key, r.Entry, column))
	}
	return given
}

// Pair is the query for the keys of two rows that conflict. With column the first has the key of
// the row whose columns that gives.
func (c Constraint) Pair(column func(i int) tree.Expr) *tree.Query {
	q, rows := c.query(2)
	first, second := rows[0], rows[1]
	known := first
	if column != nil {
		known = first.Given(column)
		q.Where = tree.Compare(tree.Presence(first.Entry, -1), "=", c.anyLike(known))
	}
	q.Where = tree.Both(q.Where, c.Conflict(second, known))
	q.Where = tree.Both(q.Where, c.neighbours(second, known))
	q.Where = tree.Both(q.Where, tree.Compare(tree.Presence(first.Entry, -1), "<>", tree.Presence(second.Entry, -1)))
	for _, key := range slices.Concat(first.Keys, second.Keys) {
		q.Targets = append(q.Targets, tree.Target{X: key})
	}
	return q
}

// anyLike is the rowid of a row that has the key of another. One stands for all such.
func (c Constraint) anyLike(other Row) tree.Expr {
	q, rows := c.query(1)
	q.Where, q.Targets = rows[0].Indexed, []tree.Target{{X: tree.Presence(rows[0].Entry, -1)}}
	for i, key := range rows[0].Keys {
		q.Where = tree.Both(q.Where, c.same(key, other.Keys[i]))
	}
	return &tree.SubLink{Base: tree.Typed(types.Int8OID, -1, -1), Kind: ast.ExprSubLink, Query: q}
}

// query begins one for at most one result, over n rows of the table.
func (c Constraint) query(n int) (q *tree.Query, rows []Row) {
	s := &analyze.Scope{}
	q = &tree.Query{Level: &s.Level, SingleRow: true, Tail: tree.Tail{Limit: tree.NewInt(1, types.Int8OID)}}
	s.Query = q
	for range n {
		r := c.RelationEntry(s, c.Table)
		q.From, rows = append(q.From, &tree.FromEntry{Entry: r}), append(rows, c.RowOf(r))
	}
	return q, rows
}

// Conflict is the condition under which the index cannot have both rows. It may be a unique one.
func (c Constraint) Conflict(row, other Row) tree.Expr {
	all := tree.Both(row.Indexed, other.Indexed)
	for i, key := range row.Keys {
		all = tree.Both(all, c.compare(i, key, other.Keys[i]))
	}
	return all
}

// compare applies the operator of key number i.
func (c Constraint) compare(i int, x, y tree.Expr) tree.Expr {
	if c.Index.OperatorName(i) == "=" {
		return c.same(x, y)
	}
	op, args := builtin.OperatorByOID(c.Index.Excludes[i]), []tree.Expr{x, y}
	c.Operands(op, args, -1)
	return c.FinishOp(op, args, -1)
}

func (c Constraint) same(x, y tree.Expr) tree.Expr {
	if c.Index.NullsNotDistinct {
		return tree.Compare(x, "IS", y)
	}
	return tree.Compare(x, "=", y)
}

// Served tells whether the index finds the rows that conflict with one: all its operators are =, but
// for one && of ranges.
func Served(index *catalog.Index) bool {
	others := slices.DeleteFunc(index.StoredOrder(), func(i int) bool { return index.OperatorName(i) == "=" })
	return len(others) == 0 ||
		len(others) == 1 && index.OperatorName(others[0]) == "&&" && builtin.OperatorByOID(index.Excludes[others[0]]).Left == types.AnyrangeOID
}

// neighbours has a B-tree serve ranges that must not overlap: where any two do, so do two that
// follow each other in it, and one of them is new. It is nil for other constraints.
func (c Constraint) neighbours(row, of Row) tree.Expr {
	order := c.Index.StoredOrder()
	last, equal := order[len(order)-1], order[:len(order)-1]
	if c.Index.OperatorName(last) == "=" || !Served(c.Index) {
		return nil
	}
	own := of.Keys[last]
	next := func(side string) tree.Expr {
		q, rows := c.query(1)
		key := rows[0].Keys[last]
		q.Where = tree.Both(rows[0].Indexed, tree.Compare(key, side, own))
		for _, i := range equal {
			q.Where = tree.Both(q.Where, c.same(rows[0].Keys[i], of.Keys[i]))
		}
		q.Targets, q.Order = []tree.Target{{X: key}}, []tree.SortKey{{X: key, Desc: side == "<", NullsFirst: side == ">"}}
		typed := tree.Typed(own.Type(), -1, -1)
		return &tree.Choice{Base: typed, Args: []tree.Expr{&tree.SubLink{Base: typed, Kind: ast.ExprSubLink, Query: q}, own}}
	}
	notEmpty := c.compare(last, own, own)
	return tree.Both(notEmpty, tree.Both(tree.Compare(row.Keys[last], ">=", next("<")), tree.Compare(row.Keys[last], "<=", next(">"))))
}

// Declare gives the index its operators, and refuses those that its method has not.
func (c Constraint) Declare(elements []ast.Exclusion) {
	method := c.Index.Method
	if method == "gin" || method == "brin" {
		c.Failf(-1, pgerr.FeatureNotSupported, "access method \"%s\" does not support exclusion constraints", method)
	}
	for i, key := range c.Index.Columns {
		op := c.Operator(elements[i].Op, key.Type, key.Type, -1)
		name := op.Name + "(" + c.TypeText(op.Left) + "," + c.TypeText(op.Right) + ")"
		switch {
		case !slices.Contains([]string{"=", "<>", "&&", "-|-", "~="}, op.Name):
			c.Fail(-1, pgerr.New(pgerr.WrongObjectType, "operator %s is not commutative", name).
				WithDetail("Only commutative operators can be used in exclusion constraints."))
		case op.Name != "=" && (method == "btree" || method == "hash"):
			class := catalog.OpClassByOID(cmp.Or(key.OpClass, catalog.DefaultOpClass(method, key.Type)))
			c.Fail(-1, pgerr.New(pgerr.WrongObjectType, "operator %s is not a member of operator family \"%s\"", name, class.Name).
				WithDetail("The exclusion operator must be related to the index operator class for the constraint."))
		}
		c.Index.Excludes = append(c.Index.Excludes, op.OID)
	}
}
