package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/sequence"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// replansMax is how often a statement is planned again because the schema
// changes under it. Clients that make temporary tables change it all the time.
const replansMax = 100

// Write runs a statement that changes data or schema. last tells that nothing of its
// transaction follows; hold reserves the place of its answer, and is nil where the client
// must have it now. later tells that it comes there.
func (c *Client) Write(ctx context.Context, p *Portal, last bool, hold func() Answer) (result raftlog.StatementResult, later bool, err error) {
	if !p.Plan.OnlyNotifies() && !p.Plan.Temporary {
		if err := c.CheckWritable(p.Plan.Command()); err != nil {
			return result, false, err
		}
	}
	if err := p.Plan.CheckReplica(c.settings); err != nil {
		return result, false, err
	}
	if err := c.callFirst(ctx, p); err != nil {
		return result, false, err
	}
	if err := advise(ctx, c, p); err != nil {
		return result, false, err
	}
	if p.whole = p.Plan.Rowwise == nil; p.whole {
		if result, later, err = c.writeWhole(ctx, p, last, hold); !errors.Is(err, errRowwise) || p.Plan.Rowwise == nil {
			return result, later, err
		}
		p.whole = false
	}
	result, err = c.writeRowwise(ctx, p, last)
	return result, false, err
}

// writeWhole is Write where SQLite runs the statement as a whole.
func (c *Client) writeWhole(ctx context.Context, p *Portal, last bool, hold func() Answer) (result raftlog.StatementResult, later bool, err error) {
	if p.Plan.Effects.Has(effect.Calls) {
		return result, false, errCallsWithin()
	}
	switch c.writeWay(last, hold != nil) {
	case writeAlone:
		result, err = c.writeAlone(ctx, p)
		return result, false, err
	case writeLater:
		t := c.tx
		if t == nil {
			t = c.Begin(Implicit)
		}
		t.waiting = append(t.waiting, waiting{portal: p, step: t.add(p), answer: hold()})
		return result, true, nil
	}
	if c.tx == nil {
		c.Begin(Implicit)
	}
	if err := c.Settle(ctx); err != nil {
		return result, false, err
	}
	if err := c.tx.holdReads(ctx, p.Plan); err != nil {
		return result, false, err
	}
	defer c.tx.claims.rest()
	result, err = c.tx.write(ctx, p)
	return result, false, err
}

// CheckWritable refuses a command that writes in read-only transactions.
func (c *Client) CheckWritable(command string) error {
	readOnly := false
	if c.tx != nil {
		readOnly = c.tx.ReadOnly
	} else if v, _ := c.settings.Get("default_transaction_read_only"); v == "on" {
		readOnly = true
	}
	if readOnly {
		return pgerr.New(pgerr.ReadOnlySQLTransaction, "cannot execute %s in a read-only transaction", command)
	}
	return nil
}

// write runs a write in the workspace.
func (t *Transaction) write(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	if err := t.checkRoom(); err != nil {
		return result, err
	}
	if p.Plan.Effects == effect.Notifies && p.Plan.Result == nil { // NOTIFY depends on no data, and has no result
		t.add(p)
		return result, nil
	}
	if err := t.stateFor(ctx, p); err != nil {
		return result, err
	}
	if result, err = t.runWrite(ctx, p); err != nil {
		return result, t.translate(p.Plan, err)
	}
	return result, nil
}

// checkRoom refuses more steps where the script has all the memory that it may.
func (t *Transaction) checkRoom() error {
	if t.script.Bytes() > t.settings.WorkspaceBytes {
		return errTooManyRows
	}
	return nil
}

// writing is a write that runs in the workspace.
type writing struct {
	*Transaction
	*Portal
	step    *script.Step         // its newest in the script
	rows    bool                 // the log is to have the rows that it changes
	ifHeavy bool                 // else: it is to have them if the write takes much for them
	changes *[]raftlog.Operation // these, where they can travel
	drawn   sequence.Mark        // what nextval had given before
	// direct makes the operations of a write that is given its rows (rowwise.go), nil for all others.
	direct func() []raftlog.Operation
}

// runWrite runs a write in the workspace as it is, and makes it a part of the transaction.
func (t *Transaction) runWrite(ctx context.Context, p *Portal) (raftlog.StatementResult, error) {
	w := writing{Transaction: t, Portal: p}
	if w.rows = w.rowsTravel(); w.rows && !p.Plan.InsertsValues() { // it may take from rows that the transaction has changed
		if _, err := w.showOwn(ctx, p); err != nil {
			return raftlog.StatementResult{}, err
		}
		w.rows = w.rowsTravel()
	}
	if w.rows && p.Plan.SkipsLocked() {
		if result, ok, err := w.writeFree(ctx); ok || err != nil {
			return result, err
		}
	}
	w.step, w.ifHeavy = t.add(p), !w.rows && !p.Plan.Bounded && t.phase != Trial && w.mayRunOnce()
	if w.rows && p.Plan.Bounded && (p.Plan.ForPart > 0 || len(t.script.Steps) > script.StatementsMax) {
		t.script.Unnumber(w.step)
	}
	if !w.rows && (w.showsAtOnce() || p.Plan.Kind == plan.Write && p.Plan.Effects.Has(effect.AsksDrawn)) {
		w.step.CoverRows()
	}
	result, err := w.writeClaimed(ctx)
	if tooMuchWork(err) && !p.Plan.Fills && w.mayRunOnce() {
		return w.writeOnce(ctx)
	}
	if err == nil && p.Plan.ForPart > 0 && len(w.step.Operations) == 0 { // it has drawn values, for rows that travel
		t.script.Drop()
	}
	w.step.Bulk = !w.step.Rows && result.Changed > locks.ItemsMax
	return result, err
}

var errChangedTooOften = pgerr.New(pgerr.SerializationFailure, "could not serialize access: the rows changed too often").
	WithHint("The transaction might succeed if retried.")

// writeClaimed runs a write in the workspace and claims the rows that it changes, as
// far as that must be; when others had them it runs again on what they left.
func (w *writing) writeClaimed(ctx context.Context) (raftlog.StatementResult, error) {
	claims, held := w.claimsOf(), w.claims.held.Len()
	w.claims.changed.AtOnce = w.rows || w.isolated()
	if w.Plan.GivesKeys() {
		done, err := w.watchKeys()
		if err != nil {
			return raftlog.StatementResult{}, err
		}
		defer done()
	}
	for range claimRounds {
		w.claims.changed.Keyed = w.claims.changed.Keyed[:0]
		result, err := w.execute(ctx)
		var move func(context.Context) (bool, error)
		switch {
		case !w.place.fresh && w.place.workspace != nil && !w.Plan.Direct && w.Plan.Doubtful(&result, err):
			move = func(ctx context.Context) (bool, error) { return w.lookAgain(ctx) }
		case err != nil:
			return result, err
		default:
			items := w.claims.changed.Of(claims, w.Plan.Result != nil || w.claims.eager || w.phase == Trial || w.isolated())
			if w.barred(w.Plan) {
				items = append(items, locks.Item{Key: locks.Key{Relation: w.Plan.Target, Whole: true}, Mode: locks.RowExclusive})
			}
			keys, parents, err := w.newKeys(ctx)
			if err == nil && w.comparesReads() && len(parents) > 0 {
				// That somebody had them does not make the snapshot too old: the log sees
				// whether they are there.
				_, err = w.claims.take(ctx, locks.Claim{Items: parents})
				parents = nil
			}
			items = append(append(items, keys...), parents...)
			if err != nil {
				return result, err
			}
			if len(items) == 0 {
				return result, w.settle(ctx, held, w.Plan.GivesKeys() || w.Plan.Direct)
			}
			g, err := w.claims.take(ctx, locks.Claim{Items: items, Keyed: w.Plan.Keyed()})
			if err != nil {
				return result, err
			}
			move = func(ctx context.Context) (bool, error) { return w.catchLocks(ctx, g) }
		}
		again, failure := w.moveWithout(ctx, move)
		if failure != nil {
			return result, failure
		}
		if !again {
			if err == nil {
				err = w.settle(ctx, held, true)
			}
			return result, err
		}
		if err = w.addAgain(ctx); err != nil {
			return result, err
		}
	}
	return raftlog.StatementResult{}, errChangedTooOften
}

// execute runs the step, and keeps what it does to rows where that is to travel.
func (w *writing) execute(ctx context.Context) (raftlog.StatementResult, error) {
	if w.rows || w.ifHeavy {
		return w.record(ctx)
	}
	return w.runStep(ctx, w.step)
}

// settle ends a write whose rows are claimed. It has held so many locks before. meets tells that
// others may be in its way.
func (w *writing) settle(ctx context.Context, held int, meets bool) error {
	switch {
	case w.Plan.Fills && w.changes != nil:
		w.step.Fill(w.changes)
		w.values.Cut(w.drawn)
	case !w.rows && w.ifHeavy:
		w.travel()
	case !w.rows:
	case w.travel():
		w.dropClaims(ctx, held)
	case w.isolated() && !w.owned(), w.Plan.Direct:
		return errTooManyRows
	}
	if meets {
		return w.meetOthers(ctx)
	}
	return nil
}

// errTooManyRows is for what cannot run again as a statement.
var errTooManyRows = pgerr.New(pgerr.OutOfMemory, "transaction changes more rows than fit the workspace memory").
	WithHint("Split the transaction into smaller ones or raise the workspace memory limit.")

// moveWithout moves the block without its newest step. Where the block stays where it is
// this stays in it.
func (w *writing) moveWithout(ctx context.Context, move func(context.Context) (bool, error)) (again bool, err error) {
	w.script.Drop()
	if again, err = move(ctx); err == nil && !again {
		w.script.Push(w.step)
	}
	return again, err
}

// lookAgain moves the block to the newest state if that may give a write another result.
func (w *writing) lookAgain(ctx context.Context) (moved bool, err error) {
	if err := w.ask(ctx); err != nil || !w.behind(w.Plan) {
		return false, err
	}
	return true, w.rebase(ctx)
}

// addAgain makes st, which was taken out of the script, fit the state to which the block
// has moved, and puts it back.
func (w *writing) addAgain(ctx context.Context) error {
	if err := w.freshPlan(ctx, w.Portal); err != nil {
		return err
	}
	if w.Plan != w.step.Plan {
		w.step.Plan = w.Plan
		w.step.Operations = plans.AppendOperations(nil, w.Plan.Statement, w.Params, w.step.Number)
		if w.step.Whole {
			w.step.CoverRows()
		}
	}
	w.script.Push(w.step)
	return nil
}

// claimsOf tells of which relations a write in the block claims the rows: of those that
// it shows the client, since they must be the same at COMMIT; of all when its rows travel, or the
// block has lost to others before; else where there are locks to respect. The rows of temporary
// tables are nobody else's.
func (w *writing) claimsOf() func(relation uint32) bool {
	if w.Plan.Kind != plan.Write || w.Plan.Temporary {
		return func(uint32) bool { return false }
	}
	var shown []uint32
	if w.Plan.Result != nil && w.phase != Trial {
		shown = w.script.Sources(w.Plan.ReadsRelations)
	}
	return func(relation uint32) bool {
		return w.rows || w.isolated() || w.claims.eager || w.Plan.InSteps || slices.Contains(shown, relation) || w.node.Locks.Active(relation)
	}
}

// showsAtOnce tells whether the digest of a write is to cover whole rows from the
// start: where it claims them it costs little, and a query may follow.
func (w *writing) showsAtOnce() bool {
	return !w.comparesReads() && w.Plan.Kind == plan.Write && w.Plan.Bounded && !w.Plan.Temporary &&
		(w.Plan.Result != nil || w.isolated() || w.node.Locks.Active(w.Plan.Target))
}
