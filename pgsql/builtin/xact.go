package builtin

import (
	"slices"
	"strconv"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Transactions serves pg_current_xact_id and its family.
type Transactions interface {
	// CurrentID is pg_current_xact_id(): it gives an id to a transaction that has
	// none.
	CurrentID() (int64, error)
	// AssignedID is pg_current_xact_id_if_assigned(), 0 for NULL.
	AssignedID() (int64, error)
	// Status is pg_xact_status(), "" for NULL.
	Status(id int64) (string, error)
}

func registerTransactions(r *registry) {
	need := func(name string, f func(t Transactions, a []types.Value) (types.Value, error)) {
		r.scalar(name, func(e *Env, a []types.Value) (types.Value, error) {
			if e.Transactions == nil {
				return types.Value{}, unsupportedFunction(name)
			}
			return f(e.Transactions, a)
		})
	}
	need("pg_current_xact_id", func(t Transactions, _ []types.Value) (types.Value, error) {
		return integer(t.CurrentID())
	})
	need("pg_current_xact_id_if_assigned", func(t Transactions, _ []types.Value) (types.Value, error) {
		id, err := t.AssignedID()
		if id == 0 {
			return types.Value{}, err
		}
		return types.IntValue(id), err
	})
	r.does(effect.AsksXact, "pg_current_xact_id", "pg_current_xact_id_if_assigned")
	need("pg_xact_status", func(t Transactions, a []types.Value) (types.Value, error) {
		status, err := t.Status(a[0].Int64())
		if status == "" {
			return types.Value{}, err
		}
		return types.TextValue(status), err
	})
}

// ErrFutureXact is the error of pg_xact_status() for an id that no transaction
// has yet. Ids are unsigned.
func ErrFutureXact(id int64) error {
	return pgerr.New(pgerr.InvalidParameterValue, "transaction ID %s is in the future", strconv.FormatUint(uint64(id), 10))
}

// registerSnapshots implements the functions over values of pg_snapshot.
func registerSnapshots(r *registry) {
	for i, key := range []string{"pg_snapshot_xmin", "pg_snapshot_xmax"} {
		r.scalar(key, func(_ *Env, a []types.Value) (types.Value, error) {
			return types.IntValue(int64(types.SnapshotIDs(a[0].Bytes)[i])), nil
		})
	}
	r.set("pg_snapshot_xip", "$1", []string{"value"}, func(_ *Env, a []types.Value) (Rows, error) {
		var rows valueRows
		for _, id := range types.SnapshotIDs(a[0].Bytes)[2:] {
			rows.values = append(rows.values, types.IntValue(int64(id)))
		}
		return &rows, nil
	})
	r.scalar("pg_visible_in_snapshot", func(_ *Env, a []types.Value) (types.Value, error) {
		id, ids := uint64(a[0].Int64()), types.SnapshotIDs(a[1].Bytes)
		return types.BoolValue(id < ids[1] && !slices.Contains(ids[2:], id)), nil
	})
}
