package txn

import (
	"cmp"
	"context"

	"polyreme/locks"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/script"
)

// Writes that the executor runs
//
// The host runs such a write (plan.Modify). Its query finds and locks the rows (Execute), and it gives the transaction their changes
// (Change), with the statements of triggers between them.

func (t *Transaction) runModify(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	p.head.Drop()
	t.script.MayWrite(p.Plan.MayWrite) // the queries of its functions read the workspace
	err = t.asStep(p, func() (err error) {
		result, err = t.host.Modify(ctx, p)
		return err
	})
	return result, err
}

// Writing is what the ModifyTables of a query give their rows to. It is zero for a query that has none.
type Writing struct {
	Writer  exec.Writer
	Repeats bool // plan.Stage.Repeats
}

// Execute runs the query of such a write, or a part of it, and gives take its rows. Each is valid for the call.
func (t *Transaction) Execute(ctx context.Context, p *Portal, w Writing, take func(row []types.Value) error) error {
	defer t.aside()()
	for {
		if p.Plan.ForPart > 0 {
			if err := cmp.Or(t.prepareLocks(ctx, p.Plan), t.stateFor(ctx, p)); err != nil {
				return err
			}
		}
		steps, held := t.script.Len(), len(t.locks.Items())
		err := t.execute(ctx, p, w, take)
		if !p.Plan.Rival || !conflicts(err) {
			return err
		} else if w.Writer != nil { // an action keeps what it has written, and passes over these rows next time
			steps, held = t.script.Len(), len(t.locks.Items())
		}
		if cleared, failure := t.clearWay(ctx, p.Plan, p.rivals, steps); !cleared || failure != nil {
			return err
		}
		t.locks.Cut(held)
	}
}

// execute runs a query in the workspace as it stands, and has a SERIALIZABLE transaction keep what it has read. COPY runs its query for each row.
func (t *Transaction) execute(ctx context.Context, p *Portal, w Writing, take func(row []types.Value) error) error {
	host, seen := t.hostOf(p), (*witness)(nil)
	if w.Writer != nil {
		host.Writer, host.Found = w.Writer, t.ownSpace()
	}
	if t.comparesReads() && p.Plan.Executable {
		seen = newWitness()
		host.Witness = seen.see
	}
	rows, err := t.query(ctx, p, host)
	if err != nil {
		return err
	}
	defer rows.Close()
	end := func() {}
	if seen != nil {
		if end = t.beginRead(p, rows.Execution().Plan(), w, seen); w.Writer == nil {
			give := take
			take = func(row []types.Value) error {
				seen.see(row)
				return give(row)
			}
		}
	}
	if p.Plan.Kind != plan.Copy || w.Writer == nil {
		err = t.drain(ctx, rows, take)
	} else {
		p.line = 0
		err = p.Copied(func(values []types.Value, count int) (err error) {
			for i, width := 0, len(values)/count; err == nil && i < count; i++ {
				p.line++
				rows.Again(values[i*width : (i+1)*width])
				err = t.drain(ctx, rows, take)
			}
			return err
		})
	}
	if err == nil {
		end()
	}
	return err
}

// RowVersion is the version that the transaction gives the rows which it writes.
func (t *Transaction) RowVersion() int64 {
	if t.version == 0 {
		t.version = builtin.VersionAt(t.moment)
	}
	return t.version
}

// Writes counts the statements of the transaction that have changed rows, also those of functions.
func (t *Transaction) Writes() int { return t.writes }

// FoundPlace is Place for a row of the query that computes a row now, which may read a workspace that the transaction has left.
func (t *Transaction) FoundPlace(table uint32, rowid int64) int64 {
	return t.spaceOf(t.stepping).PlaceOf(catalog.TablePhysical(table), rowid)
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

// RowNow is RowAt for a place that a row had in an earlier state, unless that is 0. Others may have moved or deleted the row since.
func (t *Transaction) RowNow(table uint32, place int64, state raftlog.Index) (rowid int64, there bool) {
	if there = true; state != 0 && t.hasWorkspace() {
		place, there = t.node.Store.Follow(table, []int64{place}, state, t.space.Index)[place]
	}
	return t.RowAt(table, place), there
}

// Assert runs the query of a constraint for so many sets of parameters, and returns a row that violates
// it, or nil. It runs again wherever the transaction is rebased, and in the log; violation makes the error for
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
	return nil, t.validateEarly(ctx)
}

// firstRow returns the first of some rows, nil if there is none.
func firstRow(rows raftlog.Rows) []types.Value {
	found := NewValueRows(rows)
	if more, err := found.Next(); err != nil || !more {
		return nil
	}
	return found.Row()
}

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
