package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/parse/ast"
	"polyreme/raftlog"
)

// Writes that go straight to the log
//
// The simple writes and the DDL of an implicit transaction are held until it ends: they are one entry
// of the log then, and have never run before. Where something needs their effects earlier, or the
// client its answers, they are flushed: they run on the client's node, as all other statements do.

// Answer is the place of an answer that the client does not have yet.
type Answer interface {
	// Fill gives the result.
	Fill(result *raftlog.StatementResult)
	// Settle sends all answers that wait, in order.
	Settle()
	// Drop sends the answers before this one, and drops this and all behind it.
	Drop()
}

// keptAnswer is the Answer of a write whose caller waits for it.
type keptAnswer struct{ raftlog.StatementResult }

func (a *keptAnswer) Fill(result *raftlog.StatementResult) { a.StatementResult = *result }
func (a *keptAnswer) Settle()                              {}
func (a *keptAnswer) Drop()                                {}

// heldWrite is a write whose outcome is decided later. It is among the last statements of the changes.
type heldWrite struct {
	portal *Portal
	number int // changeset.Statement.Number
	answer Answer
}

// hold makes a write a statement that only the log runs.
func (t *Transaction) hold(p *Portal, answer Answer) {
	st := t.logStatement(p)
	t.changes.Add(st)
	t.changes.MayWrite(p.Plan.MayWrite...)
	t.created = append(t.created, p.Plan.Created()...)
	t.held = append(t.held, heldWrite{p, st.Number, answer})
}

// takeHeld takes the held writes out of the transaction.
func (t *Transaction) takeHeld() []heldWrite {
	writes := t.held
	t.held = nil
	t.changes.Statements, t.created = nil, nil // Nothing has run before them.
	return writes
}

// Flush runs the held writes, so that what follows sees their effects and the client has its answers.
func (c *Client) Flush(ctx context.Context) error {
	if c.tx == nil || len(c.tx.held) == 0 {
		return nil
	}
	writes := c.tx.takeHeld()
	results, err := c.tx.runHeld(ctx, writes)
	return answer(writes, results, err)
}

// FlushBefore is Flush before the statement of p, which has to fit the schema that the
// transaction has then.
func (c *Client) FlushBefore(ctx context.Context, p *Portal) error {
	if err := c.Flush(ctx); err != nil || c.tx == nil || c.tx.schema() == nil {
		return err
	}
	return c.Refresh(ctx, p, c.tx.schema())
}

// runHeld runs writes that were held, up to the first that fails.
func (t *Transaction) runHeld(ctx context.Context, writes []heldWrite) (results []raftlog.StatementResult, err error) {
	for _, w := range writes {
		result, err := t.writeNow(ctx, w.portal)
		if err != nil {
			return results, err
		}
		results = append(results, result)
	}
	return results, nil
}

// answer gives the writes the results that there are. The next one, if any, has failed.
func answer(writes []heldWrite, results []raftlog.StatementResult, failure error) error {
	for i := range results {
		writes[i].answer.Fill(&results[i])
	}
	if len(results) < len(writes) {
		writes[len(results)].answer.Drop()
	} else if len(writes) > 0 {
		writes[0].answer.Settle()
	}
	return failure
}

// commitHeld commits a transaction that has held writes, and answers them.
func (t *Transaction) commitHeld(ctx context.Context) error {
	for range replansMax {
		before := len(t.locks.Items())
		if err := t.lockForCommit(ctx); err != nil {
			return err
		}
		if !t.lockStraight() {
			t.locks.Cut(before)
			return t.commitFlushed(ctx)
		}
		result, err := t.send(ctx)
		switch {
		case errors.Is(err, errLocksLost): // nothing has run under them, so it takes them again
			t.unlock(0)
			before, result.Status = 0, raftlog.SchemaChanged
		case err != nil:
			return err
		case result.Status == raftlog.Applied:
			results := make([]raftlog.StatementResult, len(t.held))
			for i, w := range t.held {
				if w.number < len(result.Statements) {
					results[i] = result.Statements[w.number]
					t.countStraight(ctx, w.portal.Plan, &results[i])
				}
			}
			writes := t.held
			t.held = nil
			return answer(writes, results, nil)
		case result.Status == raftlog.Failed:
			t.locks.Cut(before)
			return t.answerFailed(ctx, &result)
		}
		t.locks.Cut(before)
		switch result.Status {
		case raftlog.TooCostly:
			return t.commitFlushed(ctx)
		case raftlog.Outdated:
			err = t.refusal(&result)
		case raftlog.Held:
			err = t.awaitPrepared(ctx, &result)
		case raftlog.SchemaChanged:
			if err = t.replanHeld(ctx); err == nil && !t.holdsOnlyStraight() {
				return t.commitFlushed(ctx)
			}
		default:
			err = result.Unexpected()
		}
		if err != nil {
			return err
		}
	}
	return errSchemaUnstable()
}

// lockStraight takes the locks that the held writes need to go straight to the log, if that needs no wait.
func (t *Transaction) lockStraight() bool {
	for _, w := range t.held {
		items := w.portal.Plan.StraightLocks
		if t.changesSchema() {
			items = slices.DeleteFunc(slices.Clone(items), func(it locks.Item) bool {
				return t.private(it.Key.Relation) || t.private(w.portal.Plan.Target) && it.Mode == locks.StraightWrite
			})
		}
		if _, ok := t.locks.Try(items); !ok && len(items) > 0 {
			return false
		}
	}
	return true
}

// holdsOnlyStraight tells whether all held writes may go straight with the plans that they have now.
func (t *Transaction) holdsOnlyStraight() bool {
	return !slices.ContainsFunc(t.held, func(w heldWrite) bool { return !goesStraight(w.portal.Plan) })
}

// commitFlushed commits held writes by way of the write buffer. At first their locks yield to other such
// writes, so that these may go straight again once no block wants the table. If one of them is faster, they
// run again with locks that do not: the client has had no answer yet.
func (t *Transaction) commitFlushed(ctx context.Context) error {
	before, simple := len(t.locks.Items()), t.holdsOnlyStraight() && !t.changesSchema()
	writes := t.takeHeld()
	simple = simple && !t.changes.Writes()
	t.Isolation = ast.ReadCommitted // they change rows by key, and see nothing else: every level is the same to them
	for t.yields = simple; ; t.yields = false {
		results, err := t.runHeld(ctx, writes)
		if err == nil {
			err = t.fireDeferred(ctx, nil)
		}
		if err == nil {
			err = t.commitChanges(ctx)
		}
		if !conflicts(err) || !t.yields {
			return answer(writes, results, err)
		}
		t.dropState()
		t.changes.RollbackTo(t.begun, false)
		t.changes.Replaced, t.hasRun = nil, false
		t.locks.Cut(before)
	}
}

// answerFailed answers the held writes of an entry that has failed. Those before the one that failed have
// what they would have returned.
func (t *Transaction) answerFailed(ctx context.Context, result *raftlog.Result) error {
	n := slices.IndexFunc(t.held, func(w heldWrite) bool { return w.number == result.Statement })
	if n < 0 {
		return t.refusal(result)
	}
	writes := t.takeHeld()
	results, err := t.runHeld(ctx, writes[:n])
	if err == nil {
		err = t.translate(writes[n].portal.Plan, result.Err)
	}
	return answer(writes, results, err)
}

// replanHeld plans the held writes again for the newest schema. They have not run, and the client has no answer yet.
func (t *Transaction) replanHeld(ctx context.Context) error {
	cat, err := t.newestCatalog(ctx)
	if err != nil {
		return err
	}
	writes := t.takeHeld()
	for _, w := range writes {
		own := t.oids
		t.oids = w.portal.Plan.OIDs // The parameters of later writes may have a type that this one makes.
		next, err := t.planAgain(ctx, w.portal.Plan, cat)
		t.node.OIDs.Give(t.oids)
		t.oids = own
		if err == nil && !w.portal.Plan.SameResult(next) {
			err = ErrPlanChanged()
		}
		if err == nil {
			err = w.portal.Renew(next)
		}
		if err == nil {
			err = t.Admit(ctx, w.portal)
		}
		if err != nil {
			t.held = writes // for their answers to be dropped
			return err
		}
		if t.hold(w.portal, w.answer); t.schema() != nil {
			cat = t.schema()
		}
	}
	return nil
}
