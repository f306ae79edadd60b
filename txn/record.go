package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

// Recording
//
// SQLite reports each row that an operation changes in the workspace. These reports become the row changes of a step, which the log applies.

// record runs operations under the session's environment, and returns what they did to rows. Where that is too much for
// the memory, it is the rest of what part was given.
func (t *Transaction) record(ctx context.Context, st *script.Step, operations source, part func(sqlfsm.Changes) error) (raftlog.StatementResult, sqlfsm.Changes, error) {
	result, changes, err := t.recordRows(ctx, st, operations, part)
	return result, changes, cmp.Or(err, t.StoreKeys(ctx))
}

// recordRows is record, but the keys of many rows may still wait afterwards.
func (t *Transaction) recordRows(ctx context.Context, st *script.Step, operations source, part func(sqlfsm.Changes) error) (result raftlog.StatementResult, changes sqlfsm.Changes, err error) {
	t.equipSession(t.space, st.Catalog)
	t.space.Deferred = t.deferredKeys(st.Catalog)
	t.space.Record(int(t.rowsBytes()), part)
	if st.Plan.ForPart == 0 { // the executor has counted how it found its rows
		t.space.Tally(t.use)
	}
	if result, err = t.runEach(ctx, st, operations); t.space == nil {
		return result, changes, err
	}
	t.space.Tally(nil)
	changes, failure := t.space.Changes()
	if failure != nil { // it may have come too late to end the operation
		t.loseWorkspace()
	}
	return result, changes, cmp.Or(failure, err)
}

// spillRows gives a step a part of what it does.
func (t *Transaction) spillRows(st *script.Step, part sqlfsm.Changes) error {
	operations, err := t.rowOperations(st, part)
	if err != nil {
		return err
	}
	return t.script.SpillRows(t.ownSpace(), st, operations)
}

// rowOperations returns those of some changes, and adds their tables to a step.
func (t *Transaction) rowOperations(st *script.Step, changes sqlfsm.Changes) ([]raftlog.Operation, error) {
	for _, table := range changes.Tables {
		if !slices.Contains(st.Tables, table.Relation) {
			st.Tables = append(slices.Clip(st.Tables), table.Relation)
		}
	}
	return t.space.RowOperations(changes, st.Number)
}

// takeRows gives a step what it has just done.
func (t *Transaction) takeRows(st *script.Step, changes sqlfsm.Changes) (err error) {
	if changes.Foreign {
		return pgerr.Unsupported("a statement that changes a system table and other tables is not supported")
	}
	if t.spillsAtOnce(changes) {
		err = t.spillRows(st, changes)
	} else {
		st.Operations, err = t.rowOperations(st, changes)
	}
	if err != nil {
		return err
	}
	st.Notified, st.Open = append(st.Notified, changes.Notified...), t.space.Conn.DeferredForeignKeys()
	st.Sequences, err = t.movedSequences()
	return err
}

// push adds a step to the script, unless nothing is left of it.
func (t *Transaction) push(st *script.Step) {
	if st.Operates() || len(st.Notified)+len(st.Sequences)+len(st.Reads) > 0 {
		t.script.Push(st)
	}
}
