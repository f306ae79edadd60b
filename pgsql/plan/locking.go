package plan

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// Locking is about the rows that a query locks.
type Locking struct {
	KeySQL string // where it reads one row of a table by its key: that row's SQLite rowid
	RowID  RowID  // the same without a query, where it reads nothing else and the key is the rowid

	// Locks are those of the rows of its result. Inner are those of its sub-queries, which tell of their rows
	// while they run (builtin.Claims). A write has those of all its parts there.
	Locks []RowLock
	Inner []tree.RowLock
	// Again is the query for after a wait. It reads the locked rows alone, in their newest versions, and all other
	// tables as before. It is "" where the query is to start anew, which it also has to where it GoesOn and has
	// lost a row: others may take the place of that.
	Again  string
	GoesOn bool
	// ByPlace tells that it names its rows by ctid. PostgreSQL gives a changed row another one, so that it counts no more.
	ByPlace bool
	Rival   bool // its row is in the way of ON CONFLICT, which looks again wherever that goes

	LimitSQL     string // with SKIP LOCKED or OFFSET: LIMIT and OFFSET as a row, -1 for none
	UnlimitedSQL string // and the query without them
}

// RowLock is a table whose rows a query gives and locks.
type RowLock struct {
	tree.RowLock
	Column  int  // of the result, beyond Columns: the row's SQLite rowid, or NULL
	Changes bool // the query finds the rows that a write is about to change
}

// LocksRows tells whether the statement has FOR UPDATE or its kin anywhere, or finds the rows of a write.
func (l *Locking) LocksRows() bool { return len(l.Locks)+len(l.Inner) > 0 }

// Waits tells whether any of its locks does so about a row that another transaction has.
func (l *Locking) Waits(how ast.LockWait) bool {
	return slices.ContainsFunc(l.Locks, func(lock RowLock) bool { return lock.Wait == how }) ||
		slices.ContainsFunc(l.Inner, func(lock tree.RowLock) bool { return lock.Wait == how })
}

// AllLocks yields Locks and Inner.
func (l *Locking) AllLocks(yield func(tree.RowLock) bool) {
	for _, lock := range l.Locks {
		if !yield(lock.RowLock) {
			return
		}
	}
	slices.Values(l.Inner)(yield)
}

// lockTargets has the rows that a query locks among its results. changed are those that a write finds by it.
func (a planner) lockTargets(st *Statement, q *tree.Query, changed []tree.Claim) {
	all := changed
	if q.Claimed = !q.WithTies; q.Claimed && changed == nil {
		all = tree.Claims(q)
	}
	for i, c := range all {
		st.Locks = append(st.Locks, RowLock{c.RowLock, len(st.Columns) + i, changed != nil})
		st.GoesOn, q.Targets = st.GoesOn || c.Limited, append(q.Targets, tree.Target{X: c.RowID, Hidden: true})
	}
}

// byPlace tells whether a condition holds for no other rows of a table than those with some ctids.
func byPlace(where tree.Expr, table *tree.Entry) bool {
	isPlace := func(x tree.Expr) bool {
		v, ok := x.(*tree.Var)
		return ok && v.Entry == table && v.OID == types.TidOID && table.Columns[v.Col].Hidden
	}
	return slices.ContainsFunc(tree.Conjuncts(where), func(x tree.Expr) bool {
		switch x := x.(type) {
		case *tree.Op:
			return x.Op.Name != "<>" && slices.ContainsFunc(x.Args, isPlace)
		case *tree.ArrayOp:
			return !x.All && isPlace(x.Left)
		case *tree.SubLink:
			return x.Kind == ast.AnySubLink && !x.Not && slices.ContainsFunc(x.Tests, isPlace)
		}
		return false
	})
}

// noteInner returns the text that write makes, and gives a statement the locks of the sub-queries in it.
func (a planner) noteInner(st *Statement, write func() string) string {
	common := &a.names.Common
	before := len(common.InnerLocks)
	sql := write()
	st.Inner = slices.Clone(common.InnerLocks[before:])
	st.GoesOn = st.GoesOn || st.Inner != nil
	return sql
}

// lockTexts writes the other texts of a query that locks. The transaction applies LIMIT and OFFSET itself where rows
// that others have do not count for them, and where the rows that are passed over are to be locked, too.
func (a planner) lockTexts(st *Statement, q *tree.Query) {
	skips := slices.ContainsFunc(st.Locks, func(l RowLock) bool { return l.Wait == ast.LockWaitSkip })
	if len(st.Locks) > 0 && len(q.On) == 0 && (q.Offset != nil || q.Limit != nil && skips) {
		st.LimitSQL = emit.Limit(&a.names.Common, q)
		defer func(limit, offset tree.Expr) { q.Limit, q.Offset = limit, offset }(q.Limit, q.Offset)
		q.Limit, q.Offset = nil, nil
		st.UnlimitedSQL = emit.Query(&a.names.Common, q)
	}
	if st.Inner != nil && !stopsEarly(q) {
		st.GoesOn = false
	}
	if st.LocksRows() && !st.Waits(ast.LockWaitSkip) {
		st.Again = emit.Again(&a.names.Common, q)
	}
}

// stopsEarly tells whether a query may leave rows of one within it unread.
func stopsEarly(q *tree.Query) (may bool) {
	tree.EachQuery(q, func(q *tree.Query) { may = may || q.Limit != nil })
	return may || tree.QueryContains(q, tree.HasQuery)
}
