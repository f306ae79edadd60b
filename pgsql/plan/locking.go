package plan

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
)

// Locking is about the rows that a statement locks.
type Locking struct {
	// Locks are those of FOR UPDATE and its kin, and those of the rows that a ModifyTable finds.
	Locks []tree.RowLock
	// Rival tells that the rows are in the way of ON CONFLICT, or of a key that goes. They count as they are now, whatever the snapshot has.
	Rival bool
	// Action tells that it is the second case: the statement is the action of a foreign key.
	Action bool

	// Of a query that reads one row of a table by its key:
	Row   *Search // finds the columns of that row which the query reads, where it does nothing else; it may be nil
	RowID RowID   // is the rowid without a query, where that is the key
}

// LocksRows tells whether the statement has any such locks.
func (l *Locking) LocksRows() bool { return len(l.Locks) > 0 }

// SkipsRows tells whether one of them has SKIP LOCKED.
func (l *Locking) SkipsRows() bool {
	return slices.ContainsFunc(l.Locks, func(lock tree.RowLock) bool { return lock.Wait == ast.LockWaitSkip })
}

// markLocks applies the locking clauses of a statement, and returns all its locks of rows.
func (a planner) markLocks(q *tree.Query) []tree.RowLock {
	locks, err := tree.MarkLocks(q)
	if err != nil {
		a.fail(-1, err)
	}
	return locks
}
