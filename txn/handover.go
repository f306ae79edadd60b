package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// The hand-over of hot rows
//
// A transaction that has had to wait for a row offers that row with its entry (locks/handover.go). The next UPDATE by key then need not
// wait until the entry is applied. It inherits the row: its workspace assumes the offered values, and the statement runs on these. So the
// writers of a hot row share a batch of the log.
//
// The client must see nothing that is not committed. So an heir is told only that its UPDATE has changed one row, and may go on only with
// other writes by key that show no values, and with COMMIT. Before any other statement, and before any other outcome of that
// UPDATE, the transaction waits for the end of the one from which it has inherited (confirm).
//
// The heir's entry has the inherited values as its condition. Where the first transaction has failed after all, the heir finds that out
// by the log's refusal or when it confirms. Its UPDATE then runs again on the true row, and the client notices nothing if that
// changes one row, too. Otherwise the transaction fails with 40001.

// handOverStepsMax is up to how many steps a transaction takes part. A longer one has no hot row for long, and may be spilled.
const handOverStepsMax = 64

// hotRows are what a transaction knows of the hand-over.
type hotRows struct {
	awaited     []locks.Key           // It has waited for these rows or inherited them, and changed them.
	unconfirmed []*script.Inheritance // Also those of steps that were undone.
}

// handsOver tells whether the transaction may offer and inherit rows.
func (t *Transaction) handsOver() bool {
	return !t.oneSnapshot() && !t.yields && !t.changesSchema() && len(t.script.Steps) <= handOverStepsMax
}

// showsNoValues tells whether a write finds its rows by their keys, and tells its client only their number.
func showsNoValues(p *plans.Plan) bool { return p.SelfContained && p.GoesByLocks() && p.Result == nil }

// mayInherit tells whether an UPDATE by key that is about to run may inherit its row. No query may be open that would see the values, and
// a transaction that can restart would keep the lock without them.
func (t *Transaction) mayInherit(p *plans.Plan) bool {
	return t.handsOver() && !t.restarts() && t.current == nil && len(t.space.open) == 0 && showsNoValues(p) && p.Catalog.RelationByOID(p.Target).Versioned
}

// errInherited ends the first run of an UPDATE whose lock has come with newer values than the workspace has.
var errInherited = errors.New("the row was inherited")

// inherit runs such an UPDATE on these values. Unless it changes just that row it runs once more, when they are committed.
func (t *Transaction) inherit(ctx context.Context, p *Portal, look *firstLook) (result raftlog.StatementResult, err error) {
	from := &script.Inheritance{Inheritance: *look.grant.Inherited, Row: look.row}
	for _, v := range p.Params {
		from.Params = append(from.Params, v.Clone())
	}
	st, steps := t.step(p, script.Check), t.script.Len()
	st.Inherits, st.Tables = from, []uint32{from.Row.Relation}
	if t.assume(st) == nil {
		t.script.Push(st)
		t.hot.unconfirmed = append(t.hot.unconfirmed, from)
		result, err = t.runModify(ctx, p)
		if t.index = max(t.index, look.grant.AsNewAs()); err == nil && result.Changed == 1 && t.script.Len() == steps+2 {
			t.node.Inherited.Add(1)
			t.hot.awaited = append(t.hot.awaited, from.Row)
			return result, nil
		} else if err != nil && !dependsOnData(err) {
			return result, err
		} else if !t.script.CutTo(steps) {
			return result, script.Conflict(nil)
		}
	}
	if err := t.outlast(ctx, from); err != nil {
		return result, err
	}
	if err := t.takeState(ctx, p, true); err != nil {
		return result, err
	}
	return t.changeByKey(ctx, p)
}

// assume gives the workspace the values that a step has inherited, unless its state is known to have them.
func (t *Transaction) assume(st *script.Step) error {
	from := st.Inherits
	if from.Confirmed && t.space.Index >= from.Ended {
		return nil
	}
	t.equipLog(st)
	fits, err := t.space.Assume(sqlfsm.RowID{Relation: from.Row.Relation, Row: from.Row.Row}, []byte(from.Values))
	if err != nil {
		return t.workspaceFailed(t.Running(), err)
	} else if !fits {
		return script.Conflict(nil)
	}
	return nil
}

// outlast waits until the transaction from which a row was inherited has ended, and until this node has what that has committed.
func (t *Transaction) outlast(ctx context.Context, from *script.Inheritance) error {
	if from.Ended != 0 {
		return nil
	}
	row := locks.Item{Key: from.Row, Mode: locks.ForNoKeyUpdate}
	if _, err := t.request(ctx, locks.Request{Items: []locks.Item{row}, Wait: locks.Outlast, Only: from.From, Patience: t.settings.CommitTimeout}); err != nil {
		return err
	}
	if err := t.catchUp(ctx); err != nil {
		return err
	}
	from.Ended = t.node.Store.AppliedIndex()
	t.index = max(t.index, from.Ended)
	return nil
}

// outlastAll is outlast for all rows that are not confirmed. For the client these transactions have committed, so what it looks for next
// has to be found if they have written it.
func (t *Transaction) outlastAll(ctx context.Context) (err error) {
	for i := 0; err == nil && i < len(t.hot.unconfirmed); i++ {
		err = t.outlast(ctx, t.hot.unconfirmed[i])
	}
	return err
}

// confirmBefore is confirm before a statement that might show inherited values, or change their rows again.
func (c *Client) confirmBefore(ctx context.Context, p *plans.Plan) error {
	t := c.tx
	if t == nil || len(t.hot.unconfirmed) == 0 {
		return nil
	}
	uses := func(from *script.Inheritance) bool {
		return slices.Contains(p.ReadsRelations, from.Row.Relation) || slices.Contains(p.MayWrite, from.Row.Relation)
	}
	if showsNoValues(p) && t.handsOver() && !slices.ContainsFunc(t.hot.unconfirmed, uses) {
		return nil
	}
	return t.confirm(ctx)
}

// confirm makes sure that all inherited values are committed. Where they are not, the UPDATE runs again.
func (t *Transaction) confirm(ctx context.Context) error {
	for len(t.hot.unconfirmed) > 0 {
		from := t.hot.unconfirmed[0]
		if at := slices.IndexFunc(t.script.Steps, func(st *script.Step) bool { return st.Inherits == from }); at >= 0 {
			if err := t.confirmStep(ctx, at); err != nil {
				return err
			}
		}
		t.hot.unconfirmed = t.hot.unconfirmed[1:]
	}
	return nil
}

// confirmStep is confirm for the step with a number.
func (t *Transaction) confirmStep(ctx context.Context, at int) error {
	from := t.script.Steps[at].Inherits
	if err := t.outlast(ctx, from); err != nil {
		return err
	}
	err := t.node.Store.Read(ctx, func(conn *sqlite.Conn) error {
		committed, err := sqlfsm.RowImage(conn, catalog.TablePhysical(from.Row.Relation), from.Row.Row)
		from.Confirmed = string(committed) == from.Values
		return err
	})
	if err != nil || from.Confirmed {
		return err
	}
	return t.updateAgain(ctx, at)
}

// updateAgain takes back the UPDATE that has inherited in the step with a number, and runs it on the newest state. It becomes the
// last step: no later one depends on it, and no savepoint has been set since.
func (t *Transaction) updateAgain(ctx context.Context, at int) error {
	st := t.script.Steps[at]
	if !t.script.Disinherit(at) {
		return script.Conflict(nil)
	}
	defer func(now *settings.State) { t.settings = now }(t.settings)
	t.settings = st.Settings
	p := &Portal{Plan: st.Plan, Params: st.Inherits.Params}
	if err := t.takeState(ctx, p, true); err != nil {
		return err
	}
	result, err := t.runModify(ctx, p)
	if dependsOnData(err) || err == nil && result.Changed != 1 {
		return script.Conflict(nil)
	} else if err != nil {
		return err
	}
	return t.inspectAgain(ctx)
}

// offers returns the raftlog.Entry.Notice that offers the hot rows of the transaction, or nil.
func (t *Transaction) offers() ([]byte, error) {
	if len(t.hot.awaited) == 0 || !t.handsOver() || !t.hasWorkspace() || t.isPrepared() || t.script.Replaced != nil {
		return nil, nil
	}
	var offers []locks.Offer
	for _, row := range t.hot.awaited[:min(len(t.hot.awaited), locks.OffersMax)] {
		if !t.locks.Has(locks.Item{Key: row, Mode: locks.ForNoKeyUpdate}) { // ROLLBACK TO has given it up.
			continue
		}
		image, err := sqlfsm.RowImage(t.space.Conn, catalog.TablePhysical(row.Relation), row.Row)
		if err != nil {
			return nil, t.space.Err(err)
		} else if image != nil && len(image) <= locks.OfferBytesMax {
			offers = append(offers, locks.Offer{Row: row, Values: string(image)})
		}
	}
	if offers == nil {
		return nil, nil
	}
	return t.locks.Offer(offers), nil
}
