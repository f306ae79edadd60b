// Package exec runs the plans of queries and writes over the cursors of a storage.Snapshot.
//
// A plan is a tree of operators, which have PostgreSQL's names and a file each. Rows are pulled: an operator asks its
// input for one row at a time, so nothing is read or computed before somebody wants it.
//
// # Rows are slots
//
// No row is passed from one operator to the next. Every column and every computed value has a slot in the run's expr.Frame,
// and "the input has a row" means that the input has set its slots. A join therefore copies nothing, and the inner side of a
// nested loop reads the outer row as any expression does. Operators that hold rows (package rowstore) save the slots that
// the planner has listed, and set them again later.
//
// # Locks and writes
//
// The executor changes no row and takes no lock itself. LockRows asks the run's Locker, for as many rows as are sure to be wanted, and
// computes a row again if the Locker finds a newer version. ModifyTable gives each old and new row to the run's Writer. The snapshot
// of a run never shows what its Writer has written; whoever starts the run sees to that.
//
// # Workers
//
// A Gather runs its input on other goroutines, each with a Run, a snapshot and an Env of its own (workers.go). They share with
// the leader only the plan, its parameters and sealed hash tables.
//
// # Invariants
//
//  1. A Node is immutable, and any number of goroutines may run it. All that changes is in its iterator.
//  2. The values of a row are valid until its operator is asked for the next row, or is rewound.
//  3. An operator that sets slots of its input puts their values back before it asks the input for another row (stash).
//  4. What an operator holds is kept when it is rewound, unless a slot that its input reads has changed (Dependence).
//  5. Every loop charges the meter, which ends the query when it is canceled.
//  6. An error is a panic (expr.Fail) up to Run.Next. All cursors, temporary files and workers belong to the Run, so no
//     operator has to clean up after one.
package exec
