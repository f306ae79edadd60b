package txn

import (
	"context"
	"errors"

	"polyreme/locks"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/rowlocks"
)

// UPDATE and DELETE by key
//
// Such a write does not ask the leader how new its state must be, since the grant of its row's lock tells that. It locks the row,
// takes the newest state if others have changed that row, and runs once. Only a write that finds no row has no grant to go by. That write asks,
// and looks again if its state was too old. It has computed nothing for a row by then.
//
// A write also asks before it waits, if its WHERE has more than the key, or if its row has or may have another key. The row may
// have ceased to meet the condition before the statement began, and PostgreSQL would not wait for that row.

// firstLook is what has happened to a write by key on a state that may be older than the statement.
type firstLook struct {
	state raftlog.Index
	found bool        // it has found a row, and asked for its lock
	row   locks.Key   // of that lock
	grant locks.Grant // of that lock
	heir  bool        // it may inherit the row (handover.go)
	asked bool        // its state is as new as the statement
}

// errMustAsk ends a write that would have to wait before it has asked.
var errMustAsk = errors.New("the row is locked, and may not meet the condition any more")

// changeByKey runs such a write at READ COMMITTED.
func (t *Transaction) changeByKey(ctx context.Context, p *Portal) (raftlog.StatementResult, error) {
	result, err := t.tryByKey(ctx, p, false)
	if !errors.Is(err, errMustAsk) {
		return result, err
	}
	stale, err := t.behind(ctx, p.Plan)
	if err == nil {
		err = t.takeState(ctx, p, stale)
	}
	if err != nil {
		return result, err
	}
	return t.tryByKey(ctx, p, true)
}

// tryByKey runs the write on the state that its portal has. asked is for firstLook.
func (t *Transaction) tryByKey(ctx context.Context, p *Portal, asked bool) (raftlog.StatementResult, error) {
	look, held := firstLook{state: t.state.Index, heir: (asked || !p.Plan.Conditional) && t.hot.mayInherit(p.Plan), asked: asked}, len(t.locks.Items())
	p.byKey = &look
	result, failure := t.runModify(ctx, p)
	if p.byKey = nil; look.grant.Inherited != nil {
		return t.hot.inherit(ctx, p, &look)
	} else if failure == nil && result.Changed == 1 && look.grant.Waited {
		t.hot.awaited = append(t.hot.awaited, look.row)
	}
	missed := failure == nil && result.Changed == 0 || dependsOnData(failure) && !look.found
	if !missed || t.state == nil || look.began(p) != 0 {
		return result, failure
	}
	stale, err := t.behind(ctx, p.Plan)
	if err != nil {
		return result, err
	} else if !stale && t.state.Index <= look.state {
		return result, failure
	}
	t.locks.Cut(held)
	if err := t.takeState(ctx, p, stale); err != nil {
		return result, err
	}
	return t.runModify(ctx, p)
}

// began returns a state as new as the statement in which the write would have found its row in the same place, or 0 if none is known.
// After a wait the grant tells one. What became of the row later happened during that wait, and counts as it does in PostgreSQL.
func (l *firstLook) began(p *Portal) raftlog.Index {
	if l == nil || l.grant.Began > l.state && !p.Plan.ByRowID {
		return 0
	}
	return l.grant.Began
}

// note takes down the grant for the row that the write has found. There may be no look.
func (l *firstLook) note(rows []rowlocks.Row, g locks.Grant) {
	if l == nil {
		return
	}
	if l.found = true; len(rows) == 1 {
		l.row = rows[0].Key
	}
	l.grant.Join(g)
}

// dependsOnData tells whether a statement with this failure might succeed on another state.
func dependsOnData(failure error) bool {
	code := pgerr.Code(failure)
	byPolicy := code == pgerr.InsufficientPrivilege
	return byPolicy || len(code) == 5 && code[0] == '2'
}
