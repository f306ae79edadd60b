package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// DDL that rewrites a table under an old snapshot
//
// PostgreSQL rewrites the newest rows, and shows them afterwards. The log does the same. A workspace at REPEATABLE READ gets these rows before the DDL,
// unless the table is large. Where it keeps the rows of the snapshot, a later statement would miss the rows of others, and a volatile default gives
// other values than it will in the log. Such a table is provisional: the transaction can commit, but must not use its rows.

// renewRows gives the tables that DDL is about to rewrite their newest rows. outdated tells that one of them keeps older rows.
func (t *Transaction) renewRows(ctx context.Context, p *Portal) (outdated bool, err error) {
	if len(p.Plan.Refiled) == 0 || p.Plan.IsLocal() || !t.oneSnapshot() || !t.node.Store.Changed(p.Plan.Refiled, t.space.Index) {
		return false, nil
	} else if !t.repeatableRead() {
		return true, nil
	}
	st := t.step(p, script.Check)
	err = t.onNewestState(ctx, 0, func() (err error) {
		for i := 0; err == nil && i < len(p.Plan.Refiled); i++ {
			before := len(st.OnSnapshot)
			st.OnSnapshot, err = t.appendCopy(st.OnSnapshot, p.Plan.Refiled[i])
			outdated = outdated || len(st.OnSnapshot) == before
		}
		return err
	})
	if err != nil || st.OnSnapshot == nil {
		return outdated, err
	}
	if err := t.tryStep(ctx, st); err != nil {
		return false, cmp.Or(context.Cause(ctx), script.Conflict(nil))
	}
	t.script.Push(st)
	return outdated, nil
}

// appendCopy appends the operations that give a table in another workspace the rows which it has in this one, unless the table is large.
func (t *Transaction) appendCopy(operations []raftlog.Operation, table uint32) ([]raftlog.Operation, error) {
	name := catalog.TablePhysical(table)
	if size, err := t.space.Conn.TableSize(name); err != nil || size.Bytes > t.largeBytes() {
		return operations, err
	}
	operations = append(operations, raftlog.Operation{Kind: raftlog.OpUncheck}, raftlog.Operation{Kind: raftlog.OpExec, SQL: "DELETE FROM " + name + " AS copied"})
	err := t.space.CopyRows(table, t.largeBytes(), func(op raftlog.Operation) error {
		operations = append(operations, op)
		return nil
	})
	return append(operations, raftlog.Operation{Kind: raftlog.OpCheck}), err
}

// noteProvisional follows DDL that has rewritten outdated rows. The log moves the sequences of that DDL by itself.
func (t *Transaction) noteProvisional(p *plans.Plan) {
	t.provisional, t.sequences.moved = slices.Concat(t.provisional, p.Refiled, t.sequencesTakenBy(p)), nil
}

// checkProvisional refuses a statement that would see such rows.
func (t *Transaction) checkProvisional(p *plans.Plan) error {
	uses := func(oid uint32) bool {
		return slices.Contains(p.ReadsRelations, oid) || slices.Contains(p.DrawsFrom, oid)
	}
	if !slices.ContainsFunc(t.provisional, uses) || p.AsStatement() && p.Fill == nil {
		return nil
	}
	return script.ConflictError{Client: pgerr.New(pgerr.SerializationFailure, "could not serialize access due to concurrent update").
		WithDetail("The transaction has rewritten a table that others have changed since its snapshot.").
		WithHint("Lock the table before the first query of the transaction, or use READ COMMITTED.")}
}
