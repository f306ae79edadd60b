package rowlocks

import (
	"context"
	"slices"
	"strconv"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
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

// ConflictError ends a transaction that would succeed if it ran again. It is 40001 for the client, but
// not every 40001 is one: a function may raise that code.
type ConflictError struct{ Client *pgerr.Error }

func (e ConflictError) Error() string { return e.Client.Error() }
func (e ConflictError) Unwrap() error { return e.Client }

// ErrUpdated is the error of a transaction that relies on a row which others have changed.
func ErrUpdated() ConflictError {
	return ConflictError{pgerr.New(pgerr.SerializationFailure, sqlfsm.ConcurrentUpdate).WithHint("The transaction might succeed if retried.")}
}

// ErrDeleted is ErrUpdated for a row that is gone.
func ErrDeleted() error {
	return ConflictError{pgerr.New(pgerr.SerializationFailure, sqlfsm.ConcurrentDelete).WithHint("The transaction might succeed if retried.")}
}

// ErrReadChanged is ErrUpdated for a statement that would have another result now than its client was shown.
func ErrReadChanged(p *plans.Plan) error {
	e := ErrUpdated()
	if p.Source() != "" {
		e.Client = e.Client.WithDetail("The result of a statement has changed since: %s", p.Source())
	}
	return e
}
