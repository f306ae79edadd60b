package rowlocks

import (
	"context"
	"slices"
	"strconv"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgwire/pgerr"
)

// Refusal is the error of a request that was not granted, and nil for one that was. names gives the catalog that has
// the name of a relation which is busy.
func Refusal(ctx context.Context, g locks.Grant, names func(context.Context) (*catalog.Catalog, error)) error {
	switch g.Outcome {
	case locks.Busy:
		what, key := "row in relation", g.Missed.Key
		if key.Scope == locks.WholeTable {
			what = "relation"
		}
		name := strconv.FormatUint(uint64(key.Relation), 10)
		if cat, err := names(ctx); err == nil && cat.RelationByOID(key.Relation) != nil {
			name = cat.RelationByOID(key.Relation).Name
		}
		return pgerr.New(pgerr.LockNotAvailable, "could not obtain lock on %s \"%s\"", what, name)
	case locks.Deadlock:
		return ErrDeadlock()
	case locks.Lost:
		return ErrLost()
	case locks.Abandoned:
		return context.Cause(ctx)
	case locks.Unreachable:
		return pgerr.New(pgerr.CannotConnectNow, "the cluster has no leader that can be reached").WithDetail("Nothing was changed.")
	}
	return nil
}

// ErrDeadlock is for the transaction that has to give way in a deadlock.
func ErrDeadlock() error {
	return pgerr.New(pgerr.DeadlockDetected, "deadlock detected").
		WithDetail("This transaction and others wait for each other's locks.").
		WithHint("The transaction might succeed if retried.")
}

// ErrLost ends a transaction whose node was cut off from the leader, while others got its locks.
func ErrLost() *pgerr.Error {
	return pgerr.New(pgerr.SerializationFailure, "could not serialize access due to lost locks").
		WithDetail("This node was out of the leader's reach for some seconds.").
		WithHint("The transaction might succeed if retried.")
}

// WaitEvent is what PostgreSQL calls a wait for items: for a row it waits for the transaction that has changed it.
func WaitEvent(items []locks.Item) string {
	if slices.ContainsFunc(items, func(it locks.Item) bool {
		return it.Key.Scope == locks.OneRow || it.Key.Scope == locks.RowRange || it.Mode == locks.AwaitChange
	}) {
		return "transactionid"
	}
	return "relation"
}
