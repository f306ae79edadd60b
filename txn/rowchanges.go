package txn

import (
	"context"
	"errors"
	"slices"
	"time"

	"polyreme/locks"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// Writes whose rows travel
//
// A write that changes rows by their keys, or inserts what it says, runs again where the log is
// applied: it costs little there, and what others have done to the row meanwhile it takes into
// account. Any other runs once, in the workspace, where its client can cancel it, and the log has
// the rows that it changed (sqlfsm/rowlog.go). As in PostgreSQL at READ COMMITTED these are the
// rows that it found when it began, and their new values come from what there was then; the block
// has their locks.
//
// Above locks.ItemsMax rows are not locked one by one. An UPDATE or DELETE of more stays a
// statement, unless it takes much for them (script/steps.go). At REPEATABLE READ all that changes rows travels so, and of many the table is locked
// (isolated.go).

// rowsTravel tells whether the log is to have the rows that a write changes.
func (w *writing) rowsTravel() bool {
	p := w.Plan
	switch {
	case p.Fills || !w.mayTravel():
		return false
	case w.comparesReads() && !p.InsertsValues():
		return false
	case w.phase == Trial: // it is alone, and at its place in the log as good as here
		return p.SkipsLocked()
	case p.Effects.Has(effect.AsksDrawn): // the entry only knows what was drawn last
		return true
	case len(w.script.Steps) >= script.StatementsMax:
		return true
	case p.Temporary && !w.isolated():
		return false
	}
	return p.Searches || !p.Bounded || w.isolated() && p.Effects.Has(effect.Updates|effect.Deletes)
}

// mayTravel tells whether the rows that a write changes can take its place in the log. Sequences
// that are the transaction's own have to move there, too.
func (w *writing) mayTravel() bool {
	p := w.Plan
	return (p.ChangesRowsOnly() || p.FillsOnly()) && w.script.TakesRows &&
		(!p.Effects.Has(effect.Draws) || w.phase != Trial && !w.values.OwnsAny())
}

// mayRunOnce is mayTravel where the log need not see whether the write would read the same.
func (w *writing) mayRunOnce() bool {
	return w.mayTravel() && (!w.comparesReads() || !w.Plan.Effects.Has(effect.Reads) && !w.Plan.Searches && !w.Plan.InSteps)
}

// record runs the newest step of the script, and keeps what it does to rows.
func (w *writing) record(ctx context.Context) (result raftlog.StatementResult, err error) {
	if w.direct != nil {
		w.step.Operations = w.direct()
	}
	for i := range w.step.Plan.Ops {
		if each := w.step.Plan.Ops[i].EachRow; each != "" {
			w.step.Operations[i].SQL = each
		}
	}
	w.drawn, w.changes, w.claims.changed.Touched = w.values.Mark(), nil, w.claims.changed.Touched[:0]
	operations, under := w.step.Operations, environmentOf(w.step, w.temporary.number)
	if last := len(operations) - 1; w.Plan.Fills {
		if result, err = w.run(ctx, under, operations[:last]); err != nil {
			return result, err
		}
		operations = operations[last:]
	}
	w.place.workspace.Record()
	result, err = w.run(ctx, under, operations)
	switch {
	case w.place.workspace == nil:
	case err != nil || w.owned() || !w.prefersRows():
		w.place.workspace.Discard()
	default:
		changes, ok, err := w.place.workspace.Recorded(w.step.Number)
		if ok {
			w.changes = &changes
		}
		return result, err
	}
	return result, err
}

// prefersRows tells whether the rows that the write has just changed are to take its place.
func (w *writing) prefersRows() bool {
	few := len(w.claims.changed.Touched) <= locks.ItemsMax
	if w.rows && (few || w.isolated()) {
		return true
	}
	surplus := w.place.surplus + script.Surplus(w.step.Operations)
	if surplus <= script.LightWork {
		w.place.surplus = surplus
		return false
	}
	w.claims.eager = w.claims.eager || w.rows // the table, then
	return true
}

// owned tells whether the write has moved a sequence that is the transaction's own.
func (w *writing) owned() bool { return w.Plan.Effects.Has(effect.Draws) && w.values.OwnsAny() }

// travel has the log take the rows that were recorded, if they were. What nextval gave for them
// is not given again.
func (w *writing) travel() bool {
	st := w.step
	if w.changes == nil {
		for i := range st.Plan.Ops {
			if op := &st.Plan.Ops[i]; op.EachRow != "" {
				st.Operations[i].SQL = op.SQL
			}
		}
		return false
	}
	st.Travel(*w.changes, w.place.workspace)
	w.values.Cut(w.drawn)
	return true
}

// dropClaims gives up the locks of rows among the claims after the first n that the write waited
// for and then did not change.
func (w *writing) dropClaims(ctx context.Context, n int) {
	if w.claims.held.Len() == n || w.isolated() {
		return
	}
	touched := make(map[locks.Key]bool, len(w.claims.changed.Touched))
	for _, row := range w.claims.changed.Touched {
		touched[row] = true
	}
	if gone := w.claims.held.Drop(n, func(it locks.Item) bool {
		return !it.Key.Whole && it.Mode != locks.ForKeyShare && w.Plan.Changed(it.Key.Relation) && !touched[it.Key]
	}); len(gone) > 0 {
		w.node.Locks.Undo(ctx, w.claims.owner, gone)
	}
}

// SKIP LOCKED
//
// A write whose sub-query takes rows with SKIP LOCKED first finds them and claims those that are
// free. Then it changes just these.

// writeFree runs such a write. ok is false where the rows are too many: it has to run as it is.
func (w *writing) writeFree(ctx context.Context) (result raftlog.StatementResult, ok bool, err error) {
	var locked []int64
	held := w.claims.held.Len()
	for range queueRounds {
		rows, err := w.findRows(ctx, locked)
		if err != nil || len(rows) > locks.ItemsMax {
			return result, false, err
		}
		g, taken, err := w.claimRows(ctx, rows, locks.Skip)
		if err != nil {
			return result, false, err
		}
		if len(taken) > 0 {
			if locked, err = w.lockedRows(ctx, w.Plan.Target, append(locked, taken...)); err != nil {
				return result, false, err
			}
			continue
		}
		again, err := w.catchLocks(ctx, g)
		if err != nil {
			return result, false, err
		}
		if !again {
			w.Portal = &Portal{Plan: w.Plan.Rows, Params: append(slices.Clip(w.Params), plans.RowArray(rows))}
			w.step = w.add(w.Portal)
			if result, err = w.writeClaimed(ctx); err == nil && w.step.Rows {
				w.dropClaims(ctx, held)
			}
			return result, true, err
		}
		if err := w.freshPlan(ctx, w.Portal); err != nil || w.Plan.Rows == nil {
			return result, false, err
		}
	}
	return result, false, errChangedTooOften
}

// findRows returns the rowids of what a write changes, in order; of more than can be
// claimed some.
func (w *writing) findRows(ctx context.Context, locked []int64) ([]int64, error) {
	q := &Portal{Plan: w.Plan, Params: append(slices.Clip(w.Params), plans.RowArray(locked))}
	found, err := w.look(ctx, q, w.Plan.Free.Find)
	if err != nil {
		return nil, err
	}
	defer found.Close()
	found.Watch(ctx)
	defer found.Unwatch()
	var rows []int64
	for len(rows) <= 2*locks.ItemsMax {
		more, err := found.Next()
		if err != nil {
			return nil, w.workspaceFailed(ctx, err)
		}
		if !more {
			break
		}
		rows = append(rows, found.Column(0).Int64())
	}
	slices.Sort(rows)
	return slices.Compact(rows), nil
}

// claimRows claims the rows of a write before it runs, and returns those that others have where it
// does not wait for them.
func (w *writing) claimRows(ctx context.Context, rows []int64, wait locks.Wait) (g locks.Grant, taken []int64, err error) {
	if w.Plan.Temporary {
		return g, nil, nil
	}
	table := locks.Item{Key: locks.Key{Relation: w.Plan.Target, Whole: true}, Mode: locks.RowExclusive}
	mode := locks.ForNoKeyUpdate
	if w.Plan.Effects.Has(effect.Deletes) {
		mode = locks.ForUpdate
	}
	if w.barred(w.Plan) {
		if _, err := w.claims.take(ctx, locks.Claim{Items: []locks.Item{table}}); err != nil {
			return g, nil, err
		}
	}
	var items []locks.Item
	for _, row := range rows {
		if it := (locks.Item{Key: locks.Key{Relation: w.Plan.Target, Row: row}, Mode: mode}); !w.claims.held.Covers(it) {
			items = append(items, it)
		}
	}
	switch {
	case len(items) == 0:
		return g, nil, nil
	case len(items) >= locks.ItemsMax:
		items, wait = []locks.Item{locks.WholeTable(w.Plan.Target)}, locks.Block
	case wait == locks.Block:
		items = slices.Insert(items, 0, table)
	}
	g, err = w.claims.take(ctx, locks.Claim{Items: items, Wait: wait})
	for i, held := range g.Held {
		if !held && wait == locks.Skip {
			taken = append(taken, items[i].Key.Row)
		}
	}
	return g, taken, err
}

// lockedRows adds to the rows those of a table that others have locked.
func (w *writing) lockedRows(ctx context.Context, relation uint32, rows []int64) ([]int64, error) {
	list, err := w.node.Locks.List(ctx)
	if err != nil {
		return rows, nil //nolint:nilerr // the leader cannot be asked: one after the other
	}
	for _, h := range list {
		if k := h.Item.Key; k.Relation == relation && !k.Whole && h.Granted && !w.claims.held.Covers(h.Item) {
			rows = append(rows, k.Row)
		}
	}
	return rows, nil
}

// Writes whose functions work much
//
// What the functions of a write by key cost is seen only when they run: the log refuses an entry
// that nobody has run before when they exceed a small share (sqlfsm.TooMuchWork). The statement
// then runs as a block does, and its entry has a larger share. What exceeds that one, too, runs
// with no bound but its client's patience, and its rows travel.

// costlyTime is from when on a write of few rows that runs alone, whatever it reads or computes
// for them, is not run again by all nodes. It is long against what its way as a block costs.
const costlyTime = 50 * time.Millisecond

// tooMuchWork tells whether a write was refused for what its functions cost.
func tooMuchWork(err error) bool { return says(err, sqlfsm.TooMuchWork) }

// tooManySteps tells whether an operation took longer in the log than was known of it.
func tooManySteps(err error) bool { return says(err, sqlfsm.TooManySteps) }

func says(err error, message string) bool {
	e, ok := errors.AsType[*pgerr.Error](err)
	return ok && e != nil && e.Message == message
}

// writeOnce runs a write again whose functions exceeded their share.
func (w *writing) writeOnce(ctx context.Context) (raftlog.StatementResult, error) {
	w.script.Drop()
	w.step, w.rows = w.add(w.Portal), true
	w.place.workspace.RunOnce(true)
	result, err := w.writeClaimed(ctx)
	if w.place.workspace != nil {
		w.place.workspace.RunOnce(false)
	}
	if err == nil && !w.step.Rows {
		err = pgerr.New(pgerr.ProgramLimitExceeded, sqlfsm.TooMuchWork).WithHint("Write fewer rows at once.")
	}
	return result, err
}

// writeCostly runs a write that is a transaction of its own as a block. Where others change its
// rows under it, it runs again. Of more rows than can be locked one by one only those of a snapshot
// travel.
func (c *Client) writeCostly(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	many := false
	for range claimRounds {
		t := c.Begin(Implicit)
		if many {
			t.Isolation = ast.RepeatableRead
		}
		if result, err = t.write(ctx, p); err != nil {
			c.Rollback()
			if !many && tooMuchWork(err) && t.Isolation < ast.RepeatableRead {
				many = true
				continue
			}
			return result, err
		}
		if err = c.Commit(ctx); pgerr.Code(err) != pgerr.SerializationFailure {
			break
		}
	}
	return result, err
}
