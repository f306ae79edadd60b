package txn

import (
	"context"

	"polyreme/locks"
	"polyreme/raftlog"
)

// waryMax is how often a statement looks for its rows again before it waits for them regardless. On a node that is
// behind, the request for a hot row is always outdated. From then on the leader sends the statement back only out of a deadlock.
const waryMax = 3

// refusals are the requests of a statement that the leader has found outdated. They keep a statement at READ COMMITTED from waiting for
// rows that others have replaced since it found them (locks/outdated.go).
type refusals struct {
	count   int
	reached raftlog.Index // the entry that the last refusal has named; the statement's state has had it since
}

// lockFound is lockRows for the rows that a statement has found on a state. With the outcome locks.Outdated it has taken
// only the locks before Grant.Missed. The caller must then take a newer state, and look for the rows again.
func (t *Transaction) lockFound(ctx context.Context, v *refusals, state raftlog.Index, r locks.Request) (locks.Grant, error) {
	if state != 0 && !t.oneSnapshot() {
		r.Seen, r.Wary = max(state, v.reached), v.count < waryMax
	}
	g, err := t.lockRows(ctx, r)
	if err != nil || g.Outcome != locks.Outdated {
		return g, err
	}
	v.count, v.reached = v.count+1, g.AsNewAs()
	return g, t.reachIndex(ctx, v.reached)
}
