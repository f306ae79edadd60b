package txn

import (
	"context"

	"polyreme/locks"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/plans"
)

// Writes that the executor runs
//
// The host runs such a write (plan.Modify). Its query finds and locks the rows (Execute), and it gives the transaction their changes
// (Change), with the statements of triggers between them.

func (t *Transaction) runModify(ctx context.Context, p *Portal) (raftlog.StatementResult, error) {
	p.head.Drop()
	t.changes.MayWrite(p.Plan.MayWrite...) // The queries of its functions read the write buffer.
	defer t.running(&execution{plan: p.Plan})()
	return t.host.Modify(ctx, p)
}

// Writing is what the ModifyTables of a query give their rows to. It is zero for a query that has none.
type Writing struct {
	Writer               exec.Writer
	Repeats, Interleaves bool // those of plan.Stage
}

// Execute runs the query of such a write, or a part of it, and gives take its rows. Each is valid for the call.
func (t *Transaction) Execute(ctx context.Context, p *Portal, w Writing, take func(row []types.Value) error) error {
	defer t.aside()()
	for {
		if p.Plan.ForPart > 0 {
			if err := t.prepareLocks(ctx, p.Plan); err != nil {
				return err
			}
			if err := t.stateFor(ctx, p); err != nil {
				return err
			}
		}
		reads, held := len(t.reads.list), len(t.locks.Items())
		err := t.execute(ctx, p, w, take)
		if !p.Plan.Rival || !conflicts(err) {
			return err
		} else if w.Writer != nil { // an action keeps what it has written, and passes over these rows next time
			reads, held = len(t.reads.list), len(t.locks.Items())
		}
		if cleared, failure := t.kept.clearWay(ctx, p.Plan, p.rivals, reads); !cleared || failure != nil {
			return err
		}
		t.locks.Cut(held)
	}
}

// execute runs a query on the present state, and has a SERIALIZABLE transaction keep what it has read. COPY runs its query for each row.
func (t *Transaction) execute(ctx context.Context, p *Portal, w Writing, take func(row []types.Value) error) error {
	if err := t.ensureState(ctx); err != nil {
		return err
	}
	host, seen := exec.Host{}, (*witness)(nil)
	if w.Writer != nil {
		host.Writer, host.Found, p.interleaves = w.Writer, t.ownSpace(), w.Interleaves
	}
	if t.comparesReads() {
		seen = newWitness()
		host.Witness = seen.see
	}
	rows, err := t.query(ctx, p, t.viewOf(t.state, p.Plan.Catalog), host)
	if err != nil {
		return err
	}
	defer rows.Close()
	end := func(error) {}
	if seen != nil {
		if end = t.reads.begin(p, rows, w, seen); w.Writer == nil {
			give := take
			take = func(row []types.Value) error {
				seen.see(row)
				return give(row)
			}
		}
	}
	if p.Plan.Kind != plan.Copy || w.Writer == nil {
		err = drain(ctx, rows, take)
	} else {
		p.line = 0
		err = p.Copied(func(values []types.Value, count int) (err error) {
			for i, width := 0, len(values)/count; err == nil && i < count; i++ {
				p.line++
				rows.Again(values[i*width : (i+1)*width])
				err = drain(ctx, rows, take)
			}
			return err
		})
	}
	end(err)
	return err
}

// Writes counts the statements of the transaction that have changed rows, also those of functions.
func (t *Transaction) Writes() int { return t.writes }

// RowNow returns where a row is that had a rowid in an earlier state, unless that is 0. Others may have moved or deleted the row since.
func (t *Transaction) RowNow(table uint32, rowid int64, state raftlog.Index) (now int64, there bool) {
	if state == 0 || t.state == nil {
		return rowid, true
	}
	now, there = t.node.Store.Follow(table, []int64{rowid}, state, t.state.Index)[rowid]
	return now, there
}

// Reads returns how many queries the transaction has to validate, for AwaitRows.
func (t *Transaction) Reads() int { return len(t.reads.list) }

// Leaves notes that a row goes to another partition, for those who wait for it.
func (t *Transaction) Leaves(ctx context.Context, table uint32, row int64) error {
	if !t.locks.Covers(locks.OnRow(table, row, locks.ForNoKeyUpdate)) { // only this transaction sees it
		return nil
	}
	_, err := t.lockRows(ctx, locks.Request{Items: []locks.Item{locks.OnLeaving(table, row)}})
	return err
}

// OldNulls returns those tables of a write in which the transaction may see rows from before a NOT NULL constraint.
func (t *Transaction) OldNulls(p *plans.Plan) []uint32 { return t.oldNulls(t.state, p) }
