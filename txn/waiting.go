package txn

import (
	"context"
	"slices"

	"polyreme/pgsql/plan"
	"polyreme/raftlog"
	"polyreme/txn/script"
)

// Writes that wait
//
// The writes of an implicit transaction wait until its end decides them: they are one entry
// of the log then, and have never run before. Where something needs their effects, or the
// client its answers, they run in a workspace, as statements of the transaction.

// Answer is the place of an answer that the client does not have yet.
type Answer interface {
	// Fill gives the result.
	Fill(result *raftlog.StatementResult)
	// Settle sends all answers that wait, in order.
	Settle()
	// Drop sends the answers before this one, and drops this and all behind it.
	Drop()
}

// waiting is a write whose outcome is decided later.
type waiting struct {
	portal *Portal
	step   *script.Step
	answer Answer
}

// Settle runs the writes that wait, so that what follows sees their effects and the client
// has its answers.
func (c *Client) Settle(ctx context.Context) error {
	if c.tx == nil || len(c.tx.waiting) == 0 {
		return nil
	}
	writes := c.tx.takeWaiting()
	err := c.tx.runWaiting(ctx, writes)
	if err == nil {
		writes[0].answer.Settle()
	}
	return err
}

// SettleBefore is Settle before the statement of p, which has to fit the schema that the
// transaction has then.
func (c *Client) SettleBefore(ctx context.Context, p *Portal) error {
	if err := c.Settle(ctx); err != nil || c.tx == nil || c.tx.schema() == nil {
		return err
	}
	return c.Refresh(ctx, p, c.tx.schema())
}

// settleRivals runs the writes that wait before COMMIT, if one of them may change what others
// have locked, or more than its text says: it must be possible to cancel it.
func (t *Transaction) settleRivals(ctx context.Context) error {
	if t.changesSchema() || !slices.ContainsFunc(t.waiting, func(w waiting) bool {
		p := w.portal.Plan
		return p.Kind == plan.Write && !p.Bounded || t.meetsLocks(p)
	}) {
		return nil
	}
	return t.Settle(ctx)
}

// takeWaiting takes the writes that wait out of the transaction.
func (t *Transaction) takeWaiting() []waiting {
	writes := t.waiting
	t.waiting = nil
	t.script.Cut(len(t.script.Steps) - len(writes))
	return writes
}

// runWaiting runs writes that waited as statements of the transaction: they find their
// rows and wait for locks. It answers them, up to the first that fails.
func (t *Transaction) runWaiting(ctx context.Context, writes []waiting) error {
	if err := t.enter(ctx); err != nil {
		writes[0].answer.Drop()
		return err
	}
	for _, w := range writes {
		err := t.freshPlan(ctx, w.portal)
		if err == nil {
			var result raftlog.StatementResult
			if result, err = t.runWrite(ctx, w.portal); err == nil {
				w.answer.Fill(&result)
				continue
			}
		}
		w.answer.Drop()
		return t.translate(w.portal.Plan, err)
	}
	return nil
}

// answerFailed answers the writes before number n of those that wait, with which the
// transaction failed in the log: what they would have returned.
func (t *Transaction) answerFailed(ctx context.Context, n int, cause error) error {
	writes := t.takeWaiting()
	if n > 0 {
		if err := t.runWaiting(ctx, writes[:n]); err != nil {
			return err
		}
	}
	writes[n].answer.Drop()
	return t.translate(writes[n].portal.Plan, cause)
}

// answerWaiting answers the writes of a transaction that has committed.
func (t *Transaction) answerWaiting(result *raftlog.Result) {
	for _, w := range t.waiting {
		var done raftlog.StatementResult
		if w.step.Number < len(result.Statements) {
			done = result.Statements[w.step.Number]
		}
		w.answer.Fill(&done)
	}
	if len(t.waiting) > 0 {
		t.waiting[0].answer.Settle()
	}
	t.waiting = nil
}

// dropWaiting gives up the answers.
func (t *Transaction) dropWaiting() {
	if len(t.waiting) > 0 {
		t.waiting[0].answer.Drop()
	}
	t.waiting = nil
}

// replanWaiting plans the writes that wait, which are all that the transaction did, again for
// the newest schema.
func (t *Transaction) replanWaiting(ctx context.Context) error {
	cat, err := t.newestCatalog(ctx)
	if err != nil {
		return err
	}
	writes := t.takeWaiting()
	defer func() { t.waiting = writes }() // also for their answers to be dropped
	for i := range writes {
		w := &writes[i]
		next, err := t.planSame(ctx, w.portal.Plan, cat)
		if err != nil {
			return err
		}
		if !w.portal.Plan.SameResult(next) {
			return ErrPlanChanged()
		}
		if err := w.portal.Renew(next); err != nil {
			return err
		}
		w.step = t.add(w.portal)
		if own := t.schema(); own != nil {
			cat = own
		}
	}
	return nil
}
