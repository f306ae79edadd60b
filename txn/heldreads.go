package txn

import (
	"context"
	"time"

	"polyreme/locks"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
)

// What SERIALIZABLE transactions have read
//
// At COMMIT the queries of such a transaction must give what its client was shown. Where others
// write to the same tables that often fails. So the transaction holds the tables that it has
// read (locks.SIRead), and the entries of others that change them wait before they go to the log
// (land): some milliseconds, and no longer than locks.ReadsHeld, or ReadsHeldAsleep while the
// client does nothing. Then validation decides alone.
//
// Only entries wait, never statements; and not those of transactions that hold reads
// themselves. Of two that read what the other changes one has to fail, and should do so at once.
//
// A transaction that does not write is not validated, and needs to hold nothing. So what a query
// reads is held from its start if a write followed it the last time that a SERIALIZABLE
// transaction ran it, or nobody knows; else from the transaction's first write on. What others
// changed before that the client learns at the write, and not at COMMIT.

// heldReads are the tables that a SERIALIZABLE transaction has read, but for single rows.
type heldReads struct {
	rowlocks.Reads
	held   int         // how many of them it holds
	asked  bool        // the leader knows the owner
	shown  bool        // the client has seen rows that the log does not compare: the state stays
	asleep *time.Timer // lets them go while the client does nothing; nil while it does
}

// holdReads has a SERIALIZABLE transaction hold what it reads, before the statement of p.
func (t *Transaction) holdReads(ctx context.Context, p *plans.Plan) error {
	if t.Isolation != ast.Serializable || t.ReadOnly {
		return nil
	}
	t.claims.wake()
	r, wrote := &t.claims.reads, p.Kind != plan.Read || len(t.script.Wrote) > 0
	r.Note(p, wrote)
	if r.held == len(r.Tables) || !wrote && p.Last.Load() {
		return nil
	}
	g := t.claims.ask(ctx, locks.SIRead, r.Tables[r.held:])
	r.held = len(r.Tables)
	t.index = max(t.index, g.AsNewAs) // a state that is taken later is as new
	if t.place.workspace == nil || g.AsNewAs <= t.place.workspace.Index || t.place.stuck() || !t.place.affordable() {
		return nil
	}
	if r.shown || !wrote && len(t.script.Steps) > 0 {
		return nil // what only reads is never refused, and might be in a newer state
	}
	if err := t.reachIndex(ctx, g.AsNewAs); err != nil {
		return err
	}
	return t.rebase(ctx)
}

// rest tells that it is the client's turn.
func (k *claims) rest() {
	if k.owner == 0 || k.reads.held == 0 {
		return
	}
	k.wake()
	owner, items := k.owner, locks.WholeTables(locks.SIRead, k.reads.Tables[:k.reads.held])
	k.reads.asleep = time.AfterFunc(locks.ReadsHeldAsleep, func() { k.node.Locks.Lapse(owner, items) })
}

// wake tells that the client has come back.
func (k *claims) wake() {
	if k.reads.asleep != nil {
		k.reads.asleep.Stop()
		k.reads.asleep = nil
	}
}

// ask asks for locks of tables that spare somebody a conflict. Where it would wait for long, or
// for ever, it goes on without.
func (k *claims) ask(ctx context.Context, mode locks.Mode, tables []uint32) locks.Grant {
	k.own()
	k.reads.asked = true
	items := locks.WholeTables(mode, tables)
	limited, stop := context.WithTimeout(ctx, locks.ReadsHeld)
	defer stop()
	defer k.host.Waits(lockEvent(items))()
	return k.node.Locks.Acquire(limited, k.owner, locks.Claim{Items: items})
}

// land lets those go first who hold what they have read of tables that the next entry changes.
func (k *claims) land(ctx context.Context, tables []uint32) {
	if k.reads.held > 0 {
		return
	}
	var read []uint32
	for _, table := range tables {
		if k.node.Locks.Read(table) {
			read = append(read, table)
		}
	}
	if len(read) > 0 {
		k.ask(ctx, locks.Landing, read)
	}
}
