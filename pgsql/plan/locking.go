package plan

import (
	"slices"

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

// lockTargets has the rows that the query claims among its results: the rowid of each table in FROM, and in
// the views and sub-queries there.
func (a planner) lockTargets(st *Statement, q *tree.Query) {
	for i, c := range claims(q, nil) {
		c.Column = len(st.Columns) + i
		st.Locks, q.Targets = append(st.Locks, c.RowLock), append(q.Targets, tree.Target{X: c.rowid, Hidden: true})
	}
}

// claim is a RowLock and the expression for its rowids.
type claim struct {
	RowLock
	rowid tree.Expr
}

// claims returns those of a query. outer are the locking clauses of the queries around it that apply to all its tables.
func claims(q *tree.Query, outer []ast.LockingClause) (all []claim) {
	if !tree.PlainTargets(q) || q.Grouping || q.HasAgg { // its rows are not those of tables
		return nil
	}
	var visit func(item tree.FromItem)
	visit = func(item tree.FromItem) {
		switch item := item.(type) {
		case *tree.Join:
			visit(item.Left)
			visit(item.Right)
		case *tree.FromEntry:
			clauses := slices.Clone(outer)
			for _, clause := range q.Locking {
				if clause.Rels == nil || names(clause.Rels, item.Entry.Alias) {
					clauses = append(clauses, clause)
				}
			}
			all = append(append(all, tableClaims(item.Entry, clauses)...), subqueryClaims(item.Entry, clauses)...)
		}
	}
	for _, item := range q.From {
		visit(item)
	}
	return all
}

// tableClaims returns the claims of an entry that is a table: one for each table that may store its rows.
func tableClaims(r *tree.Entry, clauses []ast.LockingClause) (all []claim) {
	if len(clauses) == 0 || r.Kind != tree.RelationEntry || r.Relation == nil || r.Relation.Kind != catalog.KindTable || r.Relation.System {
		return nil
	}
	var lock RowLock
	for _, clause := range clauses {
		lock.Strength = max(lock.Strength, clause.Strength)
		lock.Wait = max(lock.Wait, clause.Wait) // NOWAIT before SKIP LOCKED before waiting, as in PostgreSQL
	}
	add := func(table *catalog.Relation, rowid tree.Expr) {
		lock.Relation, lock.Name, lock.Check = table.OID, table.Name, "SELECT "+either(lock.Strength == ast.ForKeyShare, "1", "*")+" FROM "+table.Physical+" WHERE rowid = ?1"
		all = append(all, claim{lock, rowid})
	}
	if r.Family == nil {
		add(r.Relation, tree.Presence(r, -1))
	}
	for _, table := range r.Family {
		args := []tree.Expr{tree.TableOID(r, -1), tree.NewInt(int64(table.OID), types.OidOID), tree.Presence(r, -1)}
		add(table, &tree.Template{Base: tree.Typed(types.Int8OID, -1, -1), SQL: "iif($1 = $2, $3, NULL)", Args: args})
	}
	return all
}

// subqueryClaims returns the claims of an entry that is a view or a sub-query, which gets a hidden column for each.
// A locking clause below a LIMIT makes none: rows that it skips or loses would have to be replaced there.
func subqueryClaims(r *tree.Entry, clauses []ast.LockingClause) []claim {
	if r.Kind != tree.SubqueryEntry || r.Lateral || len(clauses) == 0 && (r.Query.Limit != nil || r.Query.Offset != nil) {
		return nil
	}
	all := claims(r.Query, clauses)
	for i, c := range all {
		r.Query.Targets = append(r.Query.Targets, tree.Target{X: c.rowid, Hidden: true})
		r.Columns = append(r.Columns, tree.Column{OID: types.Int8OID, Typmod: -1, Hidden: true})
		all[i].rowid = &tree.Var{Base: tree.Typed(types.Int8OID, -1, -1), Entry: r, Col: len(r.Columns) - 1}
	}
	return all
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
