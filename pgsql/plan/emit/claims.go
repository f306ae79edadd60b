package emit

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// The outermost query gives the rowids of what it locks with its rows. A sub-query cannot, and so it passes them
// to a function (builtin.Claims) at the place where PostgreSQL's plan has LockRows:
//
//	SELECT … FROM t AS r1 WHERE … AND (SELECT pg_claim(…, r1.rowid))
//	SELECT m1 FROM (SELECT …, r1.rowid AS m2 FROM t AS r1 WHERE … ORDER BY … LIMIT 1) WHERE pg_claim(…, m2)

// claiming returns a sub-query with a locking clause in one of these forms.
func (e *emitter) claiming(q *tree.Query) *tree.Query {
	claims, rows := tree.Claims(q), *q
	if rows.CTEs, rows.Claimed = nil, true; claims == nil {
		return &rows
	}
	for _, c := range claims {
		e.common.InnerLocks = append(e.common.InnerLocks, c.RowLock)
		if c.Wait == ast.LockWaitSkip {
			rows.Where = tree.Both(rows.Where, &tree.Template{Base: tree.TypedBool(-1), SQL: builtin.Free + "($*)", Args: []tree.Expr{tableOf(c), c.RowID}})
		}
	}
	if len(q.Order) > 0 || q.Limit != nil || q.Offset != nil {
		return e.claimingAfter(&rows, claims)
	}
	// SQLite tests a correlated sub-query after all other conditions of the last table that it reads.
	one := tree.NewInt(1, types.Int4OID)
	anchor := &tree.Template{SQL: "coalesce($*)", Args: []tree.Expr{one, one}}
	for _, r := range tree.Leaves(q.From...) {
		if x := anchorIn(r); x != nil {
			anchor.Args = append(anchor.Args, x)
		}
	}
	rows.Where = tree.Both(rows.Where, claim("(SELECT "+builtin.Claim+"($*))", anchor, claims))
	return &rows
}

// claimingAfter returns a query around one that sorts or limits its rows.
func (e *emitter) claimingAfter(rows *tree.Query, claims []tree.Claim) *tree.Query {
	outer := &tree.Query{Level: &tree.Level{}}
	r := e.common.NewEntry(outer.Level, tree.SubqueryEntry)
	r.Query, outer.From = rows, []tree.FromItem{&tree.FromEntry{Entry: r}}
	column := func(x tree.Expr) tree.Expr {
		r.Columns = append(r.Columns, tree.Column{OID: x.Type(), Typmod: x.Mod()})
		return tree.NewVar(r, len(r.Columns)-1, -1)
	}
	for _, t := range rows.Targets {
		if !t.Junk {
			t.X = column(t.X)
			outer.Targets = append(outer.Targets, t)
		}
	}
	for i, c := range claims {
		rows.Targets, claims[i].RowID = append(slices.Clip(rows.Targets), tree.Target{X: c.RowID}), column(c.RowID)
	}
	if rows.Limit == nil { // SQLite merges no query with a LIMIT into one with a condition
		rows.Limit = &tree.Const{Base: tree.Typed(types.Int8OID, -1, -1)}
	}
	outer.Where = claim(builtin.Claim+"($*)", tree.NewInt(1, types.Int4OID), claims)
	return outer
}

func claim(sql string, anchor tree.Expr, claims []tree.Claim) tree.Expr {
	call := &tree.Template{Base: tree.TypedBool(-1), SQL: sql, Args: []tree.Expr{anchor}}
	for _, c := range claims {
		call.Args = append(call.Args, tableOf(c), tree.NewInt(int64(c.Strength), types.Int4OID), tree.NewInt(int64(c.Wait), types.Int4OID), c.RowID)
	}
	return call
}

func tableOf(c tree.Claim) tree.Expr { return tree.NewInt(int64(c.Relation), types.OidOID) }

// Again writes a query in which each table whose rows it locks has no others than those, in their newest versions.
// That is PostgreSQL's EvalPlanQual (src/backend/executor/README), for all rows at once.
func Again(c *tree.Common, q *tree.Query) string {
	e := newEmitter(c)
	e.again = true
	e.query(q, topLevel)
	return e.text()
}

// newest writes the locked rows of a table, with the names and collations of its columns.
func (e *emitter) newest(table *catalog.Relation) {
	e.s("(")
	defer e.s(")")
	defer e.materialized()()
	e.s("SELECT value AS rowid")
	numbered := true
	for i, c := range table.LiveColumns() {
		e.s(", ", builtin.Newest, "(")
		e.int(int(table.OID))
		e.s(", value, ")
		e.int(i)
		e.s(")")
		e.collation(e.common.Collations.Catalog.Order(c.Type, c.Collation).Collation(c.Type))
		e.s(" AS ", c.Physical)
		numbered = numbered && c.Physical != table.RowID
	}
	if numbered {
		e.s(", value AS ", table.RowID)
	}
	e.s(" FROM json_each(", builtin.LockedRows, "(")
	e.int(int(table.OID))
	e.s("))")
}
