package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// Writes that go row by row
//
// The host runs such a write (plan.Rowwise) as several statements of the transaction, with those of
// its triggers between them. The rows are locked before a trigger sees them.

func (t *Transaction) runRowwise(ctx context.Context, p *Portal) (raftlog.StatementResult, error) {
	p.head.Drop()
	t.script.MayWrite(p.Plan.MayWrite) // its queries read the workspace
	return t.host.RunRowwise(ctx, p)
}

// Place is PlaceOf for a row that any query of the transaction has just found.
func (t *Transaction) Place(table uint32, rowid int64) int64 {
	if t.space == nil {
		return rowid
	}
	return t.space.PlaceOf(catalog.TablePhysical(table), rowid)
}

// RowAt is the inverse of Place.
func (t *Transaction) RowAt(table uint32, place int64) int64 {
	if t.space == nil {
		return place
	}
	return t.space.RowAt(catalog.TablePhysical(table), place)
}

// Change writes rows, by a part of the plan that is for that. A single one that is refused leaves
// the transaction as it was. Among several new rows the error has the number of its own (pgerr.Error.Row), if it is of one.
func (t *Transaction) Change(ctx context.Context, p *Portal, of *plan.RowChange, rows []plans.Row) error {
	rowAt := func(place int64) int64 { return t.RowAt(of.Relation.OID, place) }
	before := 0
	for some := range slices.Chunk(rows, locks.RowsMax+1) {
		if err := cmp.Or(t.makeRoom(), t.enter(ctx)); err != nil {
			return err
		}
		if err := t.freshPlan(ctx, p); err != nil {
			return err
		}
		w := t.writing(p)
		w.asked, w.operations = true, func() []raftlog.Operation { return plans.RowOperations(of, some, rowAt, w.step.Number) }
		if _, err := w.write(ctx); err != nil {
			if row := pgerr.From(err).Row; row > 0 {
				return pgerr.AtRow(t.translate(p.Plan, err), before+row)
			}
			return t.translate(p.Plan, err)
		}
		before += len(some)
	}
	return nil
}

// Assert runs the query of a constraint for so many sets of parameters, and returns a row that violates
// it, or nil. It runs again wherever the transaction moves, and in the log; violation makes the error for
// a row that it finds then.
func (t *Transaction) Assert(ctx context.Context, p *Portal, sets int, violation func([]types.Value) error) ([]types.Value, error) {
	if err := cmp.Or(t.makeRoom(), t.stateFor(ctx, p)); err != nil {
		return nil, err
	}
	st := t.step(p, script.Check)
	query := []raftlog.Operation{p.Plan.Validated(st.Number, p.Plan.SQL, p.Params)}
	query[0].Sets = sets
	t.equipLog(st)
	result, err := t.run(ctx, st, query)
	if found := firstRow(result.Rows); err != nil || found != nil {
		return found, err
	}
	query[0].Returns = false // the log needs the digest only
	st.Operations, st.Tables, st.Violation = query, p.Plan.ReadsRelations, violation
	t.script.Push(st)
	if !t.oneSnapshot() {
		return nil, nil
	}
	if stale, err := t.behind(ctx, p.Plan); err != nil || !stale { // a constraint holds in the newest state
		return nil, err
	}
	return nil, t.meetOthers(ctx)
}

// firstRow returns the first of some rows, nil if there is none.
func firstRow(rows raftlog.Rows) []types.Value {
	found := NewValueRows(rows)
	if more, err := found.Next(); err != nil || !more {
		return nil
	}
	return found.Row()
}

// Dangles tells whether any foreign key misses a row.
func (t *Transaction) Dangles() bool { return t.space.Conn.DeferredForeignKeys() }

// Changes returns how far the transaction is, for AwaitRows.
func (t *Transaction) Changes() int { return t.script.Len() }

// Leaves notes that the row at a place goes to another partition, for those who wait for it.
func (t *Transaction) Leaves(ctx context.Context, table uint32, place int64) error {
	row := t.RowAt(table, place)
	if !t.locks.Covers(locks.OnRow(table, row, locks.ForNoKeyUpdate)) { // only this transaction sees it
		return nil
	}
	_, err := t.lockRows(ctx, locks.Request{Items: []locks.Item{locks.OnLeaving(table, row)}})
	return err
}

// State is the index of the state that the transaction stands on, 0 for none.
func (t *Transaction) State() raftlog.Index {
	if t.space == nil {
		return 0
	}
	return t.space.Index
}
