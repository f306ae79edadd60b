package emit

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
)

// Free is how an UPDATE or DELETE runs whose sub-query takes rows of the target FOR UPDATE SKIP
// LOCKED. Both texts have one parameter more than the statement: a JSON array of SQLite rowids.
type Free struct {
	Find string // the rowids of what matches, without those in the array, which others have
	Op   Op     // changes the rows in the array
}

// FreeRows writes such a change; nil is any other.
func FreeRows(common *tree.Common, c *tree.Change) *Free {
	r := c.Target
	array := common.Params + 1
	f := &Free{}
	e := newEmitter(common)
	e.lockable, e.rowsParam = r, array
	e.with(c.From)
	e.s("SELECT ")
	e.rowID(r)
	e.selfFrom(r, c.From, c.Where)
	if f.Find = e.text(); !e.skips {
		return nil
	}
	picked := tree.Expr(&rawExpr{Base: tree.TypedBool(-1), write: func(e *emitter) {
		e.rowID(r)
		e.amongRows(array)
	}})
	if len(c.From.From) > 0 {
		picked = tree.Both(c.Where, picked)
	}
	e = newEmitter(common)
	e.lockable, e.rowsParam, e.picks = r, array, true
	e.with(c.From)
	e.change(c, picked)
	e.writeReturning(r, c.Returning)
	f.Op = e.changing(c.Returning)
	return f
}

// Among writes an UPDATE or DELETE that changes no other rows than those in one more parameter, a JSON array of
// SQLite rowids. Its condition is checked again, as PostgreSQL does after a wait. There sub-queries see the
// statement's first snapshot, so a term that asks one about nothing but a row's key stays true.
func Among(common *tree.Common, c *tree.Change) []Op {
	among, array := *c, common.Params+1
	among.Where = &rawExpr{Base: tree.TypedBool(-1), write: func(e *emitter) {
		e.rowID(c.Target)
		e.amongRows(array)
	}}
	for _, term := range tree.Conjuncts(c.Where) {
		if !tree.HasQuery(term) || !readsOnlyKey(c, term) {
			among.Where = tree.Both(among.Where, term)
		}
	}
	return Change(common, &among)
}

// readsOnlyKey tells whether an expression has no other columns of a change's tables than the target's primary key and ctid.
func readsOnlyKey(c *tree.Change, x tree.Expr) bool {
	return !tree.Contains(x, func(y tree.Expr) bool {
		v, ok := y.(*tree.Var)
		if !ok || v.Entry.Owner != c.Target.Owner {
			return false
		}
		column := &v.Entry.Columns[v.Col]
		return v.Entry != c.Target || !column.Hidden && !slices.ContainsFunc(c.Target.Relation.Constraints, func(k *catalog.Constraint) bool {
			return k.Kind == catalog.PrimaryKey && slices.Contains(k.Columns, column.Num)
		})
	})
}

// Unlocked writes a query whose sub-queries with SKIP LOCKED leave out the rows of a table that a
// parameter has: of one with descendants as "tableoid:rowid". skips tells that there are such.
func Unlocked(common *tree.Common, q *tree.Query, table *tree.Entry, parameter int) (sql string, skips bool) {
	e := newEmitter(common)
	e.lockable, e.rowsParam = table, parameter
	e.query(q, topLevel)
	return e.text(), e.skips
}

func (e *emitter) amongRows(parameter int) {
	e.s(" IN (SELECT value FROM json_each(")
	e.parameter(parameter)
	e.s("))")
}

// lockedRows writes which rows a query with SKIP LOCKED may take, in a statement that
// knows which are locked, or were taken.
func (e *emitter) lockedRows(q *tree.Query) {
	r := skipped(q, e.lockable)
	if r == nil {
		return
	}
	e.skips = true
	if q.Where == nil {
		e.s(" WHERE ")
	} else {
		e.s(" AND ")
	}
	if !e.picks {
		e.s("NOT ")
	}
	if r.Family != nil {
		e.expand("($1 || ':' || $2)", []tree.Expr{tree.TableOID(r, -1), tree.Presence(r, -1)}, 0, false, false)
	} else {
		e.rowID(r)
	}
	e.amongRows(e.rowsParam)
}

// skipped returns the entry in FROM whose locked rows a query skips, if that has the rows of target.
func skipped(q *tree.Query, target *tree.Entry) *tree.Entry {
	if target == nil || !slices.ContainsFunc(q.Locking, func(l ast.LockingClause) bool { return l.Wait == ast.LockWaitSkip }) {
		return nil
	}
	for _, r := range tree.Leaves(q.From...) {
		if r.Kind == tree.RelationEntry && r.Relation == target.Relation && len(r.Family) == len(target.Family) {
			return r
		}
	}
	return nil
}
