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
// its triggers between them. The rows are locked before a trigger sees them, and travel as row
// changes.

// errRowwise ends a write that turns out to go row by row: others have made a trigger.
var errRowwise = errSchemaConflict()

// writeRowwise runs such a write. One that is a transaction of its own runs again where others
// have changed its rows under it.
func (c *Client) writeRowwise(ctx context.Context, p *Portal, last bool) (result raftlog.StatementResult, err error) {
	if c.tx != nil || !last {
		return c.runRowwise(ctx, p)
	}
	for range claimRounds {
		if result, err = c.runRowwise(ctx, p); err != nil {
			c.Rollback()
		} else {
			err = c.Commit(ctx)
		}
		if pgerr.Code(err) != pgerr.SerializationFailure || pgerr.From(err).Hint == "" { // without: a function's own
			break
		}
	}
	return result, err
}

func (c *Client) runRowwise(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	if c.tx == nil {
		c.Begin(Implicit)
	}
	t := c.tx
	if !t.script.TakesRows {
		return result, pgerr.Unsupported("this statement is not supported while nodes of an older release are in the cluster").WithHint("Upgrade all nodes.")
	}
	if err := c.Settle(ctx); err != nil {
		return result, err
	}
	defer Calls{c}.AskOnce()()
	if err := t.holdReads(ctx, p.Plan); err != nil {
		return result, err
	}
	defer t.claims.rest()
	was := p.Plan
	if err := t.stateFor(ctx, p); err != nil {
		return result, err
	}
	if was.Kind == plan.Copy && (p.Plan.Rowwise == nil || !slices.Equal(was.Columns, p.Plan.Columns)) {
		p.Plan = was // its rows are read already
		return result, errSchemaConflict()
	}
	if p.Plan.Rowwise == nil { // its triggers have been dropped
		return t.write(ctx, p)
	}
	t.script.MayWrite(p.Plan.MayWrite) // its queries read the workspace
	t.constraints.amid++
	defer func() { t.constraints.amid-- }()
	return c.host.RunRowwise(ctx, p)
}

// Rowwise is a transaction as such a write sees it.
type Rowwise struct{ *Transaction }

// Found are rows of one table, by their rowids.
type Found struct {
	Write *plans.Plan // the part that is to change them
	Rows  []int64
}

// Claim locks the rows that a change is about. find returns them, given those by table that are to be
// skipped; it is called again where others had them.
func (t Rowwise) Claim(ctx context.Context, skips bool, find func(locked map[uint32][]int64) ([]Found, error)) error {
	locked, wait, rounds := map[uint32][]int64{}, locks.Block, claimRounds
	if skips {
		wait, rounds = locks.Skip, queueRounds
	}
	for range rounds {
		found, err := find(locked)
		if err != nil || len(found) == 0 {
			return err
		}
		newest, again := locks.Grant{}, false
		for _, of := range found {
			w, table := writing{Transaction: t.Transaction, Portal: &Portal{Plan: of.Write}}, of.Write.Target
			g, taken, err := w.claimRows(ctx, slices.Compact(slices.Sorted(slices.Values(of.Rows))), wait)
			if err == nil && len(taken) > 0 {
				again = true
				locked[table], err = w.lockedRows(ctx, table, append(locked[table], taken...))
			}
			if err != nil {
				return err
			}
			newest.AsNewAs, newest.Unlocked = max(newest.AsNewAs, g.AsNewAs), max(newest.Unlocked, g.Unlocked)
		}
		if moved, err := t.catchLocks(ctx, newest); err != nil || !moved && !again {
			return err
		}
	}
	return errChangedTooOften
}

// Place is PlaceOf for a row that any query of the transaction has just found.
func (t Rowwise) Place(table uint32, rowid int64) int64 {
	if t.place.workspace == nil {
		return rowid
	}
	return t.place.workspace.PlaceOf(catalog.TablePhysical(table), rowid)
}

// RowAt is the inverse of Place.
func (t Rowwise) RowAt(table uint32, place int64) int64 {
	if t.place.workspace == nil {
		return place
	}
	return t.place.workspace.RowAt(catalog.TablePhysical(table), place)
}

// PlaceOf is the place of a row that a query has just found. It stays where the transaction moves.
func (t Rowwise) PlaceOf(of *plan.RowChange, rowid int64) int64 {
	return t.place.workspace.PlaceOf(of.Relation.Physical, rowid)
}

// Change writes rows, by a part of the plan that is for that. A single one that is refused leaves
// the transaction as it was.
func (t Rowwise) Change(ctx context.Context, p *Portal, of *plan.RowChange, rows []plans.Row) error {
	for some := range slices.Chunk(rows, locks.ItemsMax) {
		if err := cmp.Or(t.checkRoom(), t.enter(ctx)); err != nil {
			return err
		}
		if err := t.freshPlan(ctx, p); err != nil {
			return err
		}
		before := len(t.script.Steps)
		w := writing{Transaction: t.Transaction, Portal: p, rows: true, step: t.note(p)}
		t.script.Unnumber(w.step)
		w.direct = func() (operations []raftlog.Operation) {
			for i := range some {
				rowid := t.place.workspace.RowAt(of.Relation.Physical, some[i].Place)
				operations = append(operations, some[i].Operation(of, rowid, w.step.Number))
			}
			return operations
		}
		if _, err := w.writeClaimed(ctx); err != nil {
			if !w.step.Rows {
				t.script.Cut(before)
			}
			return t.translate(p.Plan, err)
		}
	}
	return nil
}

// Assert runs the query of a constraint for so many sets of parameters, and returns a row that violates
// it, or nil. COMMIT fails if it finds one at its place in the log.
func (t Rowwise) Assert(ctx context.Context, p *Portal, sets int) ([]types.Value, error) {
	if err := t.checkRoom(); err != nil {
		return nil, err
	}
	rows, err := t.validate(ctx, p, sets)
	if found := NewValueRows(rows); err == nil {
		if more, _ := found.Next(); more {
			return found.Row(), nil
		}
	}
	return nil, err
}

// Dangles tells whether any foreign key misses a row.
func (t Rowwise) Dangles() bool { return t.place.workspace.Conn.DeferredForeignKeys() }

// Changes returns how far the transaction is, for ChangedSince.
func (t Rowwise) Changes() int { return len(t.script.Steps) }

// ChangedSince tells whether another statement than that of p has changed its table since.
func (t Rowwise) ChangedSince(changes int, p *plans.Plan) bool {
	return slices.ContainsFunc(t.script.Steps[changes:], func(st *script.Step) bool {
		return st.Plan.Statement != p.Statement && st.Plan.Changed(p.Target)
	})
}
