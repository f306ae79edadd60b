package txn

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

// REPEATABLE READ
//
// It is snapshot isolation, as in PostgreSQL (Berenson and others, A Critique of ANSI SQL Isolation
// Levels, 1995). All queries see one state, the reader's, and the workspace begins there as often as
// it is opened. The log has the rows that the transaction has changed: where others have changed one
// of them since, it is refused. What it has only read may have changed.
//
// Its client learns of that at the statement. As soon as the transaction has the locks of the rows,
// what it did so far runs in the newest state as well, as it will at COMMIT.

// isolated tells whether the transaction has snapshot isolation. While older nodes do not know row
// changes REPEATABLE READ is as strict as SERIALIZABLE.
func (t *Transaction) isolated() bool {
	return t.Isolation == ast.RepeatableRead && t.phase != Trial && t.script.TakesRows
}

// comparesReads tells whether what the transaction reads must be the same when it commits.
func (t *Transaction) comparesReads() bool { return t.oneSnapshot() && !t.isolated() }

// takeSnapshot has the transaction see one state.
func (t *Transaction) takeSnapshot(ctx context.Context) (err error) {
	if t.reader == nil {
		t.reader, err = t.node.Store.Reader(ctx)
	}
	return err
}

// meetOthers runs what an isolated transaction did in the newest state, if others have changed there
// what its last statement touches. The error is that which COMMIT would give.
func (t *Transaction) meetOthers(ctx context.Context) error {
	if !t.isolated() || !t.place.affordable() {
		return nil
	}
	if err := t.reachIndex(ctx, t.index); err != nil { // its locks may ask for it
		return err
	}
	here, last := t.place, t.script.Steps[len(t.script.Steps)-1]
	if !t.node.Store.Changed(last.Plan.Touches, here.workspace.Index) {
		return nil
	}
	began := time.Now()
	newest, err := t.workspace(ctx, nil)
	if err != nil {
		return err
	}
	t.place = place{workspace: newest, sequences: newest.Env.Sequences, reruns: true}
	defer func() {
		t.place.close()
		t.place = here
		t.place.replayed += time.Since(began)
	}()
	if newest.Schema != here.workspace.Schema {
		return nil // its operations are for another one: COMMIT plans them again
	}
	for _, st := range (meeting{t}).steps(last) {
		if err := (meeting{t}).meetStep(ctx, st); err != nil {
			return err
		}
	}
	if here.workspace.Conn.DeferredForeignKeys() {
		return nil
	}
	return meeting{t}.inTheWay(last, newest.CheckConstraints(nil)) // of row changes they are left for the end
}

// meeting is a transaction whose place is the newest state, for a while.
type meeting struct{ *Transaction }

// steps are those that decide about the last one: of the tables that it touches. Values of sequences
// are given in the order of all.
func (t meeting) steps(last *script.Step) []*script.Step {
	t.values.Again()
	if t.changesSchema() || len(t.values.All()) > 0 {
		return t.script.Steps
	}
	return slices.DeleteFunc(slices.Clone(t.script.Steps), func(st *script.Step) bool {
		return st != last && st.Plan.Kind != plan.Utility &&
			!slices.ContainsFunc(st.Plan.MayWrite, func(table uint32) bool { return slices.Contains(last.Plan.Touches, table) })
	})
}

func (t meeting) meetStep(ctx context.Context, st *script.Step) error {
	t.equip(environmentOf(st, t.temporary.number))
	t.watcher.Begin(ctx, t.place.workspace.Conn)
	defer t.watcher.End()
	for i := range st.Operations {
		op := &st.Operations[i]
		got, err := t.place.workspace.Run(op)
		if err != nil {
			return t.inTheWay(st, t.workspaceFailed(ctx, err))
		}
		if op.Expect != nil && !bytes.Equal(op.Expect, got.Digest) {
			return script.Conflict(st)
		}
	}
	return nil
}

// inTheWay is the error of a step that only fails in the newest state. Where it would do something
// else there, and not nothing, PostgreSQL asks for the transaction to be repeated: the row that it
// refers to has gone, an action had to reach further, ON CONFLICT has a row.
func (t meeting) inTheWay(st *script.Step, err error) error {
	var e *pgerr.Error
	if errors.As(err, &e) && e.Schema == sqlfsm.RawSchema {
		insert, _ := st.Plan.Raw.Stmt.(*ast.InsertStmt)
		switch e.Code {
		case pgerr.ForeignKeyViolation:
			if e.Table == catalog.TablePhysical(st.Plan.Target) || len(st.Plan.Writes) > 1 {
				return script.Conflict(st)
			}
		case pgerr.UniqueViolation:
			if insert != nil && insert.OnConflict != nil {
				return script.Conflict(st)
			}
		}
	}
	return t.translate(st.Plan, err)
}

// findStaged has the workspace find what a large COPY has staged since the one state.
func (t *rerun) findStaged(ctx context.Context, st *script.Step) (done func(), err error) {
	if t.reader == nil || len(st.Operations) == 0 || st.Operations[0].Kind != raftlog.OpStageExec {
		return func() {}, nil
	}
	newest, err := t.node.Store.Reader(ctx)
	if err != nil {
		return nil, err
	}
	w := t.place.workspace
	w.StagesOf(newest)
	return func() {
		w.StagesOf(nil)
		newest.Release()
	}, nil
}
