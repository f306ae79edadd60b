package txn

import (
	"bytes"
	"context"
	"errors"

	"polyreme/pgsql/effect"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/script"
)

// undoing is a transaction in ROLLBACK TO.
type undoing struct{ *Transaction }

// keepReads has the log validate what a SERIALIZABLE block read in operations
// that ROLLBACK TO has undone: the client knows it, whatever became of the writes
// around it. A read that came after one of them is made again without it, so that
// others' changes to what it is about are still noticed. Where the workspace was
// rebuilt, on a newer state, the reads must be what they were.
func (t undoing) keepReads(ctx context.Context, undone []*script.Step, rebuilt bool) error {
	if !t.comparesReads() {
		return nil
	}
	wrote := false
	for _, st := range undone {
		var reads []raftlog.Operation
		for _, op := range st.Operations {
			if !op.Read {
				wrote = true
				continue
			}
			if op.Expect == nil || st.Plan.Effects.Has(effect.Draws|effect.AsksDrawn) {
				continue // it gave nothing (SET CONSTRAINTS), or what the block drew and nobody else's
			}
			if wrote || rebuilt {
				again, err := t.readAgain(ctx, st, op)
				switch {
				case err != nil && !needsUndone(err):
					return err
				case rebuilt && (wrote || err != nil || !bytes.Equal(again.Expect, op.Expect)):
					return script.Conflict(st)
				case err != nil:
					continue
				}
				op = again
			}
			reads = append(reads, op)
		}
		if len(reads) > 0 {
			st.Operations = reads
			t.script.Push(st)
		}
	}
	return nil
}

// readAgain gives a read of a step with the digest of its result now.
func (t undoing) readAgain(ctx context.Context, st *script.Step, op raftlog.Operation) (raftlog.Operation, error) {
	if err := t.enter(ctx); err != nil {
		return op, err
	}
	op.Returns = true // rows, and so a digest
	running := []raftlog.Operation{op}
	_, err := t.run(ctx, environmentOf(st, t.temporary.number), running)
	op = running[0]
	op.Returns = false
	return op, err
}

// needsUndone tells whether a read failed because it only works on what is undone:
// a table that the block had made, or rows without which an expression has no value.
func needsUndone(err error) bool {
	var e *pgerr.Error
	if !errors.As(err, &e) {
		return false
	}
	return e.Code == pgerr.InternalError || e.Code[:2] == "21" || e.Code[:2] == "22"
}
