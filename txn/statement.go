package txn

import (
	"context"

	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/sequence"
	"polyreme/txn/local"
	"polyreme/txn/plans"
)

// execution is one run of a statement that may draw from sequences and notify.
type execution struct {
	plan *plans.Plan
	// local has the local sequences of DDL that may make some. It is nil for any other statement.
	local *local.State
	// drew are the shared sequences that it has drawn from.
	drew []uint32
	// drawn has all values at SERIALIZABLE, where its query may run again.
	drawn sequence.Drawn
}

// running makes an execution the present one, until done is called.
func (t *Transaction) running(run *execution) (done func()) {
	outer := t.current
	t.current = run
	return func() { t.current = outer }
}

// runQuery runs a query that draws from sequences or notifies.
func (t *Transaction) runQuery(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	if p.computesOnDemand() {
		return result, t.startQuery(ctx, p)
	}
	defer t.running(&execution{plan: p.Plan})()
	err = t.execute(ctx, p, Writing{}, t.collecting(p, &result.Rows))
	return result, err
}

// startQuery gives a portal the rows of such a query, or of one at SERIALIZABLE. The query computes each row only when it is asked for.
func (t *Transaction) startQuery(ctx context.Context, p *Portal) error {
	rows, err := t.resumable(ctx, p, t.viewOf(t.state, p.Plan.Catalog))
	if err != nil {
		return err
	}
	if t.comparesReads() {
		t.reads.witnessRows(p, rows)
	}
	if p.Plan.Kind == plan.Write {
		rows.Around = func(step func() error) error {
			defer t.running(&execution{plan: p.Plan})()
			return step()
		}
	}
	return nil
}

// notifier implements builtin.Notifier.
type notifier struct{ tx *Transaction }

func (n notifier) Notify(channel, payload string) error {
	if n.tx.current == nil {
		return pgerr.Unsupported("pg_notify() in this place is not supported")
	}
	return n.tx.notify(channel, payload)
}

// notify adds a notification. These stay in memory.
func (t *Transaction) notify(channel, payload string) error {
	if err := t.memory.Admit(2 * int64(len(channel)+len(payload))); err != nil {
		return err
	}
	return t.changes.Notify(channel, payload)
}
