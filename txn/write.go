package txn

import (
	"context"

	"polyreme/locks"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

const (
	// replansMax is how often a statement is planned again because the schema
	// changes under it. Clients that make temporary tables change it all the time.
	replansMax = 100
	// retriesMax is how often a write that is a transaction of its own runs after a conflict.
	retriesMax = 20
)

// Write runs a statement that changes data or schema. last tells that nothing of its
// transaction follows; hold reserves the place of its answer, and is nil where the client
// must have it now. later tells that it comes there.
func (c *Client) Write(ctx context.Context, p *Portal, last bool, hold func() Answer) (result raftlog.StatementResult, later bool, err error) {
	if !p.Plan.OnlyNotifies() && !p.Plan.Temporary {
		if err := c.CheckWritable(p.Plan.Command()); err != nil {
			return result, false, err
		}
	}
	if err := c.followLocal(ctx, p); err != nil {
		return result, false, err
	}
	if err := c.FollowDDL(ctx, p); err != nil {
		return result, false, err
	}
	if c.tx != nil || !last {
		if err := c.numberRole(ctx, p); err != nil {
			return result, false, err
		}
	}
	if err := c.replicateFor(ctx, p); err != nil {
		return result, false, err
	}
	if err := c.Outlast(ctx, p.Plan.Outlasts()); err != nil {
		return result, false, err
	}
	if err := c.Admit(ctx, p); err != nil {
		return result, false, err
	}
	if err := c.lockBriefly(ctx, p, p.Plan.CopiedIndexes()); err != nil {
		return result, false, err
	}
	if err := c.checkPins(ctx, p.Plan.Restriction); err != nil {
		return result, false, err
	}
	c.audit(p)
	if err := c.callFirst(ctx, p); err != nil {
		return result, false, err
	}
	c.returnReserves(ctx, p.Plan)
	if c.tx == nil && last {
		result, err = c.writeAlone(ctx, p)
		return result, false, err
	}
	if c.tx == nil {
		c.Begin(Implicit)
	}
	return c.tx.write(ctx, p, hold)
}

// writeAlone runs a write as a transaction of its own. Its client has seen nothing of it, so after a
// conflict it runs again, with the locks that it has.
func (c *Client) writeAlone(ctx context.Context, p *Portal) (raftlog.StatementResult, error) {
	for attempt := 1; ; attempt++ {
		t, answer := c.Begin(Implicit), &keptAnswer{portal: p}
		t.keepsLocks = t.oneSnapshot()
		t.changes.GuessesRowIDs = p.Plan.NamesCtid && attempt <= retriesMax/2 // A provisional ctid would be of no use to its client.
		var hold func() Answer
		if p.Plan.Modify != nil { // The others lock no rows in any case.
			hold = func() Answer { return answer }
		}
		result, later, err := t.write(ctx, p, hold)
		if err != nil {
			c.Rollback()
		} else {
			if !later {
				answer.Fill(&result)
			}
			err = c.Commit(ctx)
		}
		if err == nil {
			result, p.Rows = answer.StatementResult, answer.rows
		} else if answer.rows != nil {
			answer.rows.Close()
		}
		if !conflicts(err) || attempt == retriesMax {
			c.unlock(t.commit.index)
			return result, err
		}
		if err := c.Admit(ctx, p); err != nil {
			return result, err
		}
		if err := c.callFirst(ctx, p); err != nil { // where their results have ended with the attempt
			return result, err
		}
	}
}

// write sends a write on its way.
func (t *Transaction) write(ctx context.Context, p *Portal, hold func() Answer) (result raftlog.StatementResult, later bool, err error) {
	if err := t.writeHeldBack(p.Plan); err != nil {
		return result, false, err
	}
	if err := t.confirmBefore(ctx, p.Plan); err != nil {
		return result, false, err
	}

	if hold != nil && t.writeWay(p) == writeHeld {
		t.held = append(t.held, heldWrite{p, hold()})
		return result, true, nil
	} else if p.Plan.DoesNothing() && t.isUntouched() {
		t.reads.noteSkipped(p.Plan)
		return result, false, nil
	}
	if err := t.Flush(ctx); err != nil {
		return result, false, err
	}
	result, err = t.writeNow(ctx, p)
	return result, false, err
}

// writeNow runs a write on this node.
func (t *Transaction) writeNow(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	if err := t.confirmBefore(ctx, p.Plan); err != nil { // A held write may have inherited a row meanwhile.
		return result, err
	}

	if s, ok := p.Plan.Raw.Stmt.(*ast.NotifyStmt); ok { // it depends on no data
		return result, t.notify(s.Channel, s.Payload)
	}
	if p.Plan.Modify != nil && !p.Plan.GoesByLocks() {
		defer t.AskOnce()()
	}
	if err := t.reads.hold(ctx, p.Plan); err != nil {
		return result, err
	}
	defer t.reads.startIdleTimer()
	if err := t.prepareLocks(ctx, p.Plan); err != nil {
		return result, err
	}
	if err := t.stateFor(ctx, p); err != nil {
		return result, err
	}
	if t.kept.awaitedRow = (locks.Key{}); p.Plan.Target != 0 {
		t.writes++
	}
	switch t.reads.noteSkipped(p.Plan); {
	case p.Plan.DoesNothing():
		return result, nil
	case p.Plan.Modify == nil && p.Plan.AsStatement():
		return t.runDefinition(ctx, p)
	case p.Plan.Modify == nil:
		return t.runQuery(ctx, p)
	case p.Plan.GoesByLocks() && !p.Plan.InsertsValues() && !t.oneSnapshot():
		return t.changeByKey(ctx, p)
	case p.Plan.Repeatable:
		return t.runUpdate(ctx, p)
	}
	return t.runModify(ctx, p)
}

// CheckWritable refuses a command that writes in read-only transactions.
func (c *Client) CheckWritable(command string) error {
	if c.tx != nil && c.tx.ReadOnly || c.tx == nil && c.settings.Is("default_transaction_read_only", "on") {
		return pgerr.New(pgerr.ReadOnlySQLTransaction, "cannot execute %s in a read-only transaction", command)
	}
	return nil
}
