package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// Past is the transaction as it was before a statement changed any row. The statement's sub-queries and
// STABLE functions see that, also where they run after some of its rows are written. It is a second
// workspace, which is made when it is first needed.
type Past struct {
	tx    *Transaction
	steps int // of the script
	space *space
	state raftlog.Index
	runs  bool // the transaction has only the steps of the past now

	changed []uint32 // the tables that have been changed since
	looked  int      // up to which step
}

// Past begins to keep the transaction as it is now. The caller must call Close.
func (t *Transaction) Past() *Past {
	p := &Past{tx: t, steps: len(t.script.Steps), looked: len(t.script.Steps)}
	t.pasts = append(t.pasts, p)
	return p
}

// leave makes the workspace the past. The transaction has none until it moves.
func (t *Transaction) leave() *Past {
	p := t.Past()
	p.space, p.state, t.space = t.space, t.state, nil
	return p
}

// Differs tells whether the transaction has changed one of some tables since, or with nil any.
func (p *Past) Differs(tables []uint32) bool {
	for steps := p.tx.script.Steps; p.looked < len(steps); p.looked++ {
		for _, table := range steps[p.looked].Tables {
			if steps[p.looked].Form != script.Check && !slices.Contains(p.changed, table) {
				p.changed = append(p.changed, table)
			}
		}
	}
	return slices.ContainsFunc(p.changed, func(table uint32) bool { return tables == nil || slices.Contains(tables, table) })
}

// ChangedByOthers tells whether another statement than that of a plan has changed its table since.
func (p *Past) ChangedByOthers(of *plans.Plan) bool {
	return slices.ContainsFunc(p.tx.script.Steps[p.steps:], func(st *script.Step) bool {
		return (st.Several || st.Plan.Statement != of.Statement) && st.Form != script.Check && slices.Contains(st.Tables, of.Target)
	})
}

// Run runs f, whose statements see the past. The steps that they add, such as the reads of a SERIALIZABLE
// transaction, take their place there.
func (p *Past) Run(ctx context.Context, f func() error) (err error) {
	t := p.tx
	defer func(was bool) { p.runs = was }(p.runs)
	p.runs = true
	now, state, all := t.space, t.state, t.script.Steps
	t.space, t.state, t.script.Steps = p.space, p.state, all[:p.steps:p.steps]
	if t.space == nil {
		if err = t.openOwn(ctx); err == nil {
			t.state = t.space.Index
			err = t.replay(ctx, 0)
		}
	}
	var added []*script.Step
	if err == nil {
		err = f()
		added = t.script.Steps[p.steps:]
	}
	p.space, p.state = t.space, t.state
	if t.space, t.state, t.script.Steps = now, state, all; len(added) == 0 {
		return err
	}
	t.script.Steps = slices.Insert(all, p.steps, added...)
	p.steps += len(added)
	if slices.ContainsFunc(added, func(st *script.Step) bool { return st.Form != script.Check }) { // a function has written after all
		t.closeSpace()
		err = cmp.Or(err, t.enter(ctx))
	}
	return err
}

// Close gives up the workspace.
func (p *Past) Close() {
	p.tx.pasts = slices.DeleteFunc(p.tx.pasts, func(other *Past) bool { return other == p })
	if t := p.tx; p.space != nil {
		now := t.space
		t.space = p.space
		t.closeSpace()
		t.space = now
	}
}
