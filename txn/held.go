package txn

import (
	"context"

	"polyreme/raftlog"
)

// Held writes
//
// Outside of a block, a write that may run twice (plan.Writing.Reruns) is held until its transaction ends: at once, at Sync, or at the end of the
// query string. Only then does it run, and it needs no locks of rows (attempt.go). If another statement needs its effects earlier, or the client
// its answer, the write is flushed: it runs as it would in a block.

// Answer is the place of an answer that the client does not have yet.
type Answer interface {
	// Fill gives the result.
	Fill(result *raftlog.StatementResult)
	// Settle sends all answers that wait, in order.
	Settle()
	// Drop sends the answers before this one, and drops this and all behind it.
	Drop()
}

// keptAnswer is the Answer of a write that is a transaction of its own.
type keptAnswer struct {
	raftlog.StatementResult
	portal *Portal
	// rows are all that the write returns, or nil. The portal cannot keep them, because it is closed with its transaction.
	rows Rows
}

func (a *keptAnswer) Fill(result *raftlog.StatementResult) {
	a.StatementResult = *result
	if result.Rows.Count > 0 {
		a.rows, a.portal.Rows = a.portal.Returned(result.Rows), nil
	}
}
func (a *keptAnswer) Settle() {}
func (a *keptAnswer) Drop()   {}

// heldWrite is a write that has the locks of its tables, and has not run.
type heldWrite struct {
	portal *Portal
	answer Answer
}

// Flush runs the held writes, so that what follows sees their effects and the client has its answers.
func (c *Client) Flush(ctx context.Context) error {
	if c.tx == nil || len(c.tx.held) == 0 {
		return nil
	}
	writes := c.tx.held
	c.tx.held = nil
	results, err := runHeld(ctx, writes, c.tx.writeNow)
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

// writeFunc is one way to run a write.
type writeFunc func(context.Context, *Portal) (raftlog.StatementResult, error)

// runHeld runs writes that were held, up to the first that fails.
func runHeld(ctx context.Context, writes []heldWrite, write writeFunc) (results []raftlog.StatementResult, err error) {
	for _, w := range writes {
		result, err := write(ctx, w.portal)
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
