package tree

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// RowLock is how a statement locks the rows of one table.
type RowLock struct {
	Relation uint32
	Strength ast.LockStrength
	Wait     ast.LockWait
}

// RowMark is a table in FROM whose rows a query locks.
type RowMark struct {
	Entry        *Entry
	Strength     ast.LockStrength
	Wait         ast.LockWait
	Table, RowID Expr

	// Changes tells that the statement is about to change the rows.
	Changes bool
	// Version is the StoredVersion of such rows, or nil if nothing reads it.
	Version Expr
	// ByPlace tells that it names them by ctid. PostgreSQL gives a changed row another one, so that the row counts no more.
	ByPlace bool
}

// NewRowMark marks the rows that a condition finds in an entry. It returns nil for an entry that has no rows to lock.
func NewRowMark(r *Entry, where Expr, clauses ...ast.LockingClause) *RowMark {
	if len(clauses) == 0 || r.Kind != RelationEntry || r.Relation == nil || r.Relation.Kind != catalog.KindTable || r.Relation.System && !r.Relation.HasRewrites() && !r.Relation.OfLargeObjects() {
		return nil
	}
	m := &RowMark{Entry: r, Table: TableOID(r, -1), RowID: RowIDOf(r), ByPlace: byPlace(where, r)}
	for _, clause := range clauses {
		m.Strength = max(m.Strength, clause.Strength)
		m.Wait = max(m.Wait, clause.Wait) // NOWAIT before SKIP LOCKED before waiting, as in PostgreSQL
	}
	return m
}

// Tables returns those that may store the rows of an entry.
func (r *Entry) Tables() []*catalog.Relation {
	if r.Family != nil {
		return r.Family
	}
	return []*catalog.Relation{r.Relation}
}

// MarkLocks gives each query in a statement the Marks for its locking clauses. It returns all locks of the statement, also those of
// the rows that it changes. It fails for a clause that applies to the nullable side of an outer join.
func MarkLocks(statement *Query) (all []RowLock, err *pgerr.Error) {
	var marker marker
	note := func(m *RowMark) {
		for _, table := range m.Entry.Tables() {
			all = append(all, RowLock{table.OID, m.Strength, m.Wait})
		}
	}
	EachQuery(statement, func(q *Query) {
		if len(q.Locking) > 0 && givesTableRows(q) {
			if marker.nullable == nil {
				marker.nullable = findNullable(statement)
			}
			q.Marks = marker.marksOf(q, nil, false)
		}
		for i := range q.Marks {
			note(&q.Marks[i])
		}
		if q.Write != nil && q.Write.Mark != nil {
			note(q.Write.Mark)
		}
	})
	return all, marker.err
}

// marker applies the locking clauses of a statement.
type marker struct {
	nullable nullableEntries
	err      *pgerr.Error // the first refusal
}

// givesTableRows tells whether each row of a query comes from one row of each item in its FROM.
func givesTableRows(q *Query) bool {
	return q.Op == ast.SetOpNone && q.Values == nil && !q.Distinct && len(q.On) == 0 && !q.Grouping && !q.HasAgg
}

// isOnlyJoin tells whether the rows of a sub-query are all that its FROM and WHERE give, and it does not lock them itself.
func isOnlyJoin(q *Query) bool {
	return givesTableRows(q) && len(q.Locking) == 0 && q.Limit == nil && q.Offset == nil && q.Sets == nil && !q.HasWindow
}

// marksOf returns the marks of the tables in a query, and in the views and sub-queries in its FROM. One of these that is more than a
// join gets the clauses instead, and locks its rows itself. outer are the clauses that apply to all tables of q, and nullable tells
// that an outer join around q may fill its columns with NULLs.
func (k *marker) marksOf(q *Query, outer []ast.LockingClause, nullable bool) (marks []RowMark) {
	for _, r := range Leaves(q.From...) {
		clauses := slices.Clone(outer)
		for _, clause := range q.Locking {
			if clause.Rels == nil || slices.ContainsFunc(clause.Rels, func(rv *ast.RangeVar) bool { return rv.Name == r.Alias }) {
				clauses = append(clauses, ast.LockingClause{Strength: clause.Strength, Wait: clause.Wait})
			}
		}
		switch sub, nullable := r.Query, nullable || k.nullable[r]; {
		case clauses == nil, r.Kind != RelationEntry && r.Kind != SubqueryEntry, sub != nil && sub.Values != nil:
		case r.Kind == SubqueryEntry && isOnlyJoin(sub) && !r.View.Says("security_barrier"):
			marks = append(marks, k.marksOf(sub, clauses, nullable)...)
		case nullable:
			strongest := slices.MaxFunc(clauses, func(a, b ast.LockingClause) int { return cmp.Compare(a.Strength, b.Strength) }).Strength
			k.err = cmp.Or(k.err, pgerr.New(pgerr.FeatureNotSupported, "%s cannot be applied to the nullable side of an outer join", strongest))
		case r.Kind == RelationEntry:
			if m := NewRowMark(r, q.Where, clauses...); m != nil {
				marks = append(marks, *m)
			}
		case !sub.HasWindow:
			sub.Locking = slices.Concat(sub.Locking, clauses)
		}
	}
	return marks
}

// byPlace tells whether a condition holds for no other rows of a table than those with some ctids.
func byPlace(where Expr, table *Entry) bool {
	isPlace := func(x Expr) bool {
		v, ok := x.(*Var)
		return ok && v.Entry == table && v.OID == types.TidOID && table.Columns[v.Col].Hidden
	}
	return slices.ContainsFunc(Conjuncts(where), func(x Expr) bool {
		switch x := x.(type) {
		case *Op:
			return x.Op.Name != "<>" && slices.ContainsFunc(x.Args, isPlace) && !locksWithin(x)
		case *ArrayOp:
			return !x.All && isPlace(x.Left) && !locksWithin(x)
		case *SubLink:
			return x.Kind == ast.AnySubLink && !x.Not && slices.ContainsFunc(x.Tests, isPlace) && !locksWithin(x)
		}
		return false
	})
}

// locksWithin tells whether a sub-query in x has a locking clause. Such a one gives the places of the newest versions.
func locksWithin(x Expr) bool {
	return Contains(x, func(y Expr) bool {
		link, ok := y.(*SubLink)
		return ok && len(link.Query.Locking) > 0
	})
}
