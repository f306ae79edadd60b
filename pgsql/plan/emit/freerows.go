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
	f.Op = e.changing(r.Relation, c.Returning)
	return f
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

// KeyAlone tells whether the condition is nothing but values for the columns of a unique
// key: whether it holds for a row then does not depend on the rest of the row.
func KeyAlone(r *tree.Entry, where tree.Expr) bool {
	fixed := map[int16]bool{}
	tree.CollectFixed(r, where, fixed)
	terms := countTerms(where)
	if terms != len(fixed) {
		return false
	}
	if pk := r.Relation.RowIDPrimaryKey(); pk != nil && fixed[pk.Num] && terms == 1 {
		return true
	}
	for _, ix := range r.Relation.Indexes {
		if ix.Immediate() && ix.Where == "" && len(ix.Columns) == terms &&
			!slices.ContainsFunc(ix.Columns, func(c catalog.IndexColumn) bool { return !fixed[c.Num] }) {
			return true
		}
	}
	return false
}

func countTerms(where tree.Expr) int {
	b, ok := where.(*tree.Bool)
	if !ok || b.Kind != tree.And {
		return 1
	}
	n := 0
	for _, arg := range b.Args {
		n += countTerms(arg)
	}
	return n
}
