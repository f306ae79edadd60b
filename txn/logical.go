package txn

import (
	"context"
	"fmt"
	"slices"

	"polyreme/logical/changes"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/advisorylock"
	"polyreme/sqlfsm/xacts"
)

// What logical replication needs of a client and its transactions.

// HoldLock takes an advisory lock of the system's for the session, and tells whether it has got it. It lasts until DropLock.
func (c *Client) HoldLock(ctx context.Context, l raftlog.AdvisoryLock, wait bool) (bool, error) {
	got, err := c.advisory.Acquire(ctx, &advisorylock.Call{Try: !wait, Lock: l})
	if got {
		c.advisory.Keep(l)
	}
	return got, err
}

// DropLock releases such a lock. A failure ends the session, and with it the lock.
func (c *Client) DropLock(l raftlog.AdvisoryLock) { _ = c.advisory.Drop(l) }

// ExportState exports the newest state of this node outside of any transaction, until end is called. It returns a name that begins with
// prefix, and the state's place in the change stream.
func (c *Client) ExportState(ctx context.Context, prefix string) (name string, lsn changes.LSN, end func(), err error) {
	reader, err := c.node.Store.Reader(ctx)
	if err != nil {
		return "", 0, nil, err
	}
	e := &export{pin: reader, readOnly: true}
	e.users.Store(1)
	lsn, err = reader.Position()
	name = fmt.Sprintf("%s%016X", prefix, c.random.Uint64())
	c.node.Exports.add(name, e)
	return name, lsn, func() { c.node.Exports.remove(e) }, err
}

// CannotPin says why Pin must not be called, or returns "".
func (t *Transaction) CannotPin() string {
	switch {
	case !t.repeatableRead():
		return "must be called in REPEATABLE READ isolation mode transaction"
	case t.started():
		return "must be called before any query"
	case len(t.savepoints) > 0:
		return "must not be called in a subtransaction"
	}
	return ""
}

// Pin makes the newest state of this node the transaction's snapshot, and returns its place in the change stream.
func (t *Transaction) Pin(ctx context.Context) (changes.LSN, error) {
	if err := t.ensureState(ctx); err != nil {
		return 0, err
	}
	t.reads.shown = true
	return t.state.Position()
}

// SetOrigin says that the client's transactions are replayed from an origin, which moves with each of them that writes. nil ends that.
func (c *Client) SetOrigin(o *raftlog.Origin) { c.origin = o }

// Origin is what SetOrigin was given.
func (c *Client) Origin() *raftlog.Origin { return c.origin }

// addOrigin puts the operation of the origin before all others of the transaction's entry, as a part of the statement with a number.
func (cm *committer) addOrigin(e *raftlog.Entry, statement int) error {
	if cm.isPrepared() {
		return pgerr.Unsupported("cannot PREPARE a transaction of a replication origin")
	}
	op := cm.tx.origin.Operation()
	op.Statement = statement
	e.Operations = slices.Insert(e.Operations, 0, op)
	return nil
}

// CurrentSnapshot is pg_current_snapshot(): that of the state which the running query reads.
func (c *Client) CurrentSnapshot() (none types.Value, err error) {
	var s xacts.Snapshot
	switch q := c.stepping; {
	case q != nil && q.Conn.InSnapshot():
		s, err = xacts.SnapshotOf(q.Conn)
	case c.tx.hasSnapshot():
		err = c.tx.watching(c.Running(), c.tx.state, func() (err error) {
			s, err = xacts.SnapshotOf(c.tx.state.Conn)
			return err
		})
	default: // The query reads no table.
		s, err = c.newestSnapshot(c.Running())
	}
	if err != nil {
		return none, err
	}
	c.node.Xacts.Noticed(s)
	return types.TextValue(s.String()), nil
}

func (c *Client) newestSnapshot(ctx context.Context) (s xacts.Snapshot, err error) {
	if err := c.freshen(ctx); err != nil {
		return s, err
	}
	reader, err := c.node.Store.Reader(ctx)
	if err != nil {
		return s, err
	}
	defer reader.Release()
	return xacts.SnapshotOf(reader.Conn)
}

// HasWritten tells whether the transaction has changed anything.
func (t *Transaction) HasWritten() bool { return t.changes.Writes() }

// EmitMessage adds a message for logical decoding to the changes of the transaction.
func (t *Transaction) EmitMessage(ctx context.Context, prefix string, content []byte) error {
	if err := t.Flush(ctx); err != nil {
		return err
	}
	if err := t.writeHeldBack(nil); err != nil {
		return err
	}
	return t.changes.Emit(prefix, content)
}
