package plan

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// RowLock is a relation whose rows a query claims with FOR UPDATE or its kin.
type RowLock struct {
	Relation uint32
	Name     string
	Column   int // of the result, beyond Columns: the row's SQLite rowid, or NULL
	Strength ast.LockStrength
	Wait     ast.LockWait
	Check    string // SQL of what the lock keeps of a row, by its rowid, ?1
}

// lockTargets has the rows that the query claims among its results: the rowid of
// each relation in FROM that is a table. Rows of sub-queries are not claimed.
func (a planner) lockTargets(st *Statement, q *tree.Query) {
	for _, item := range q.From {
		a.lockItem(st, q, item)
	}
	column := len(st.Columns)
	for i := range st.Locks {
		st.Locks[i].Column = column + i
	}
}

func (a planner) lockItem(st *Statement, q *tree.Query, item tree.FromItem) {
	if j, ok := item.(*tree.Join); ok {
		a.lockItem(st, q, j.Left)
		a.lockItem(st, q, j.Right)
		return
	}
	leaf, ok := item.(*tree.FromEntry)
	if !ok || leaf.Entry.Kind != tree.RelationEntry || leaf.Entry.Relation == nil || leaf.Entry.Relation.Kind != catalog.KindTable || leaf.Entry.Relation.System {
		return
	}
	r := leaf.Entry
	var lock RowLock
	claimed := false
	for _, clause := range q.Locking {
		if clause.Rels != nil && !names(clause.Rels, r.Alias) {
			continue
		}
		if !claimed || clause.Strength > lock.Strength {
			lock.Strength = clause.Strength
		}
		lock.Wait = max(lock.Wait, clause.Wait) // NOWAIT before SKIP LOCKED before waiting, as in PostgreSQL
		claimed = true
	}
	if !claimed {
		return
	}
	add := func(table *catalog.Relation, rowid tree.Expr) {
		lock.Relation, lock.Name, lock.Check = table.OID, table.Name, "SELECT "+either(lock.Strength == ast.ForKeyShare, "1", "*")+" FROM "+table.Physical+" WHERE rowid = ?1"
		st.Locks, q.Targets = append(st.Locks, lock), append(q.Targets, tree.Target{X: rowid, Hidden: true})
	}
	if r.Family == nil {
		add(r.Relation, tree.Presence(r, -1))
	}
	for _, table := range r.Family {
		args := []tree.Expr{tree.TableOID(r, -1), tree.NewInt(int64(table.OID), types.OidOID), tree.Presence(r, -1)}
		add(table, &tree.Template{Base: tree.Typed(types.Int8OID, -1, -1), SQL: "iif($1 = $2, $3, NULL)", Args: args})
	}
}

func names(list []*ast.RangeVar, alias string) bool {
	for _, rv := range list {
		if rv.Name == alias {
			return true
		}
	}
	return false
}

// lockTexts writes what a query with SKIP LOCKED needs: it counts its rows for
// LIMIT and OFFSET after those that are locked were left out.
func (a planner) lockTexts(st *Statement, q *tree.Query) {
	st.Limited = q.Limit != nil || q.Offset != nil
	skips := false
	for _, l := range st.Locks {
		skips = skips || l.Wait == ast.LockWaitSkip
	}
	if !skips || q.Limit == nil && q.Offset == nil || len(q.On) > 0 || q.WithTies {
		return
	}
	st.LimitSQL = emit.Limit(&a.names.Common, q)
	limit, offset := q.Limit, q.Offset
	q.Limit, q.Offset = nil, nil
	st.UnlimitedSQL = emit.Query(&a.names.Common, q)
	q.Limit, q.Offset = limit, offset
}
