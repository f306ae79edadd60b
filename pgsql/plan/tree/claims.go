package tree

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// RowLock is how a query locks the rows of one table.
type RowLock struct {
	Relation uint32
	Strength ast.LockStrength
	Wait     ast.LockWait
}

// Claim is a RowLock, and the expression for the SQLite rowid of what it locks. That may be NULL.
type Claim struct {
	RowLock
	RowID Expr
	// Limited tells that it lies below a LIMIT or OFFSET.
	Limited bool
}

// Claims returns those of FOR UPDATE and its kin in a query, and in the views and sub-queries in its FROM
// whose rows are also its own. These get a hidden column for each, and count as Claimed from now on.
func Claims(q *Query) []Claim { return claims(q, nil) }

// claims is Claims. outer are the locking clauses of the queries around q that apply to all its tables.
func claims(q *Query, outer []ast.LockingClause) (all []Claim) {
	if q.Op != ast.SetOpNone || q.Values != nil || q.Distinct || len(q.On) > 0 || q.Grouping || q.HasAgg { // its rows are not those of tables
		return nil
	}
	for _, r := range Leaves(q.From...) {
		clauses := slices.Clone(outer)
		for _, clause := range q.Locking {
			if clause.Rels == nil || slices.ContainsFunc(clause.Rels, func(rv *ast.RangeVar) bool { return rv.Name == r.Alias }) {
				clauses = append(clauses, ast.LockingClause{Strength: clause.Strength, Wait: clause.Wait})
			}
		}
		all = slices.Concat(all, TableClaims(r, clauses...), subqueryClaims(r, clauses))
	}
	for i := range all {
		all[i].Limited = all[i].Limited || q.Limit != nil || q.Offset != nil
	}
	return all
}

// TableClaims returns the claims of an entry that is a table: one for each table that may store its rows.
func TableClaims(r *Entry, clauses ...ast.LockingClause) (all []Claim) {
	if len(clauses) == 0 || r.Kind != RelationEntry || r.Relation == nil || r.Relation.Kind != catalog.KindTable || r.Relation.System && !r.Relation.HasRewrites() {
		return nil
	}
	var c Claim
	for _, clause := range clauses {
		c.Strength = max(c.Strength, clause.Strength)
		c.Wait = max(c.Wait, clause.Wait) // NOWAIT before SKIP LOCKED before waiting, as in PostgreSQL
	}
	if r.Claimed = true; r.Family == nil {
		c.Relation, c.RowID = r.Relation.OID, Presence(r, -1)
		return []Claim{c}
	}
	for _, table := range r.Family {
		args := []Expr{TableOID(r, -1), NewInt(int64(table.OID), types.OidOID), Presence(r, -1)}
		c.Relation, c.RowID = table.OID, &Template{Base: Typed(types.Int8OID, -1, -1), SQL: "iif($1 = $2, $3, NULL)", Args: args}
		all = append(all, c)
	}
	return all
}

// subqueryClaims returns the claims of an entry that is a view or a sub-query. One that is LATERAL, or that
// locks below a LIMIT of its own, makes its claims itself.
func subqueryClaims(r *Entry, clauses []ast.LockingClause) []Claim {
	if r.Kind != SubqueryEntry {
		return nil
	}
	q := r.Query
	if r.Lateral || q.WithTies || (len(q.Locking) > 0 || len(clauses) == 0) && (q.Limit != nil || q.Offset != nil) {
		if !q.Claimed && len(q.From) > 0 {
			q.Locking = slices.Concat(q.Locking, clauses)
		}
		return nil
	}
	all := claims(q, clauses)
	for i, c := range all {
		q.Targets, q.Claimed = append(q.Targets, Target{X: c.RowID, Hidden: true}), true
		r.Columns = append(r.Columns, Column{OID: types.Int8OID, Typmod: -1, Hidden: true})
		all[i].RowID = &Var{Base: Typed(types.Int8OID, -1, -1), Entry: r, Col: len(r.Columns) - 1}
	}
	return all
}
