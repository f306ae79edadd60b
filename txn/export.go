package txn

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// Exported snapshots
//
// A snapshot is a state of this node's file, which lives for as long as a connection pins it. An export has a
// connection of its own for that, which runs no statement, and each transaction that imports it gets a clone.
// https://www.postgresql.org/docs/15/functions-admin.html#FUNCTIONS-SNAPSHOT-SYNCHRONIZATION

// Exports are the snapshots that transactions in progress have exported. The zero value has none.
type Exports struct {
	mu     sync.Mutex // guards byName
	byName map[string]*export
}

// export is a state that a transaction has exported, under one or more names.
type export struct {
	pin   *sqlfsm.Reader
	users atomic.Int32 // the exporter, and those who clone pin now; the last one releases it
	names []string     // only the exporter reads them

	serializable, readOnly bool        // the exporter was
	failed                 atomic.Bool // it has
}

func (e *export) release() {
	if e.users.Add(-1) == 0 {
		e.pin.Release()
	}
}

func (x *Exports) add(name string, e *export) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byName == nil {
		x.byName = map[string]*export{}
	}
	x.byName[name], e.names = e, append(e.names, name)
}

// use returns the export with a name, which the caller must release, or nil.
func (x *Exports) use(name string) *export {
	x.mu.Lock()
	defer x.mu.Unlock()
	e := x.byName[name]
	if e != nil {
		e.users.Add(1)
	}
	return e
}

func (x *Exports) remove(e *export) {
	x.mu.Lock()
	for _, name := range e.names {
		delete(x.byName, name)
	}
	x.mu.Unlock()
	e.release()
}

// ExportSnapshot is pg_export_snapshot(). It returns a name that begins with prefix.
func (c *Client) ExportSnapshot(prefix string) (name string, err error) {
	name = fmt.Sprintf("%s%016X", prefix, c.random.Uint64())
	t := c.tx
	if t == nil { // it ends with the query, before anybody has the name
		return name, nil
	}
	if len(t.savepoints) > 0 {
		return "", errMode("cannot export a snapshot from a subtransaction")
	}
	e, err := t.export(c.Running())
	if err != nil {
		return "", err
	}
	t.reads.shown = true // others rely on the state
	t.node.Exports.add(name, e)
	return name, nil
}

// export returns the export of the state that the transaction sees.
func (t *Transaction) export(ctx context.Context) (*export, error) {
	var index raftlog.Index
	var pin func(context.Context) (*sqlfsm.Reader, error)
	switch {
	case t.hasSnapshot():
		if err := t.ensureState(ctx); err != nil {
			return nil, err
		}
		index, pin = t.state.Index, t.state.Clone
	default:
		if err := t.freshen(ctx); err != nil {
			return nil, err
		}
		index, pin = t.node.Store.AppliedIndex(), t.node.Store.Reader
	}
	if i := slices.IndexFunc(t.exports, func(e *export) bool { return e.pin.Index == index && e.readOnly == t.ReadOnly }); i >= 0 {
		return t.exports[i], nil
	}
	if len(t.exports) > 0 && t.node.Store.Crowded() {
		return nil, pgerr.New(pgerr.InsufficientResources, "too many snapshots are open on this node").
			WithHint("Export fewer snapshots in one transaction.")
	}
	reader, err := pin(ctx)
	if err != nil {
		return nil, err
	}
	e := &export{pin: reader, serializable: t.comparesReads(), readOnly: t.ReadOnly}
	e.users.Store(1)
	t.exports = append(t.exports, e)
	return e, nil
}

// HasExported tells whether the transaction has exported a snapshot.
func (t *Transaction) HasExported() bool { return len(t.exports) > 0 }

// failExports tells importers that the transaction has failed.
func (t *Transaction) failExports() {
	for _, e := range t.exports {
		e.failed.Store(true)
	}
}

// endExports lets nobody import the transaction's snapshots any more. Those who have done so keep them.
func (t *Transaction) endExports() {
	for _, e := range t.exports {
		t.node.Exports.remove(e)
	}
}

// ImportSnapshot is SET TRANSACTION SNAPSHOT. found is false where no snapshot of this database on this node
// has the name.
func (t *Transaction) ImportSnapshot(ctx context.Context, name string) (found bool, err error) {
	switch {
	case t.started() || len(t.savepoints) > 0:
		return false, errMode("SET TRANSACTION SNAPSHOT must be called before any query")
	case !t.oneSnapshot():
		return false, errImport("a snapshot-importing transaction must have isolation level SERIALIZABLE or REPEATABLE READ")
	}
	e := t.node.Exports.use(name)
	if e == nil {
		return false, nil
	}
	defer e.release()
	switch {
	case e.failed.Load():
		return true, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "could not import the requested snapshot").
			WithDetail("The source transaction is not running anymore.")
	case !t.comparesReads():
	case !e.serializable:
		return true, errImport("a serializable transaction cannot import a snapshot from a non-serializable transaction")
	case e.readOnly && !t.ReadOnly:
		return true, errImport("a non-read-only serializable transaction cannot import a snapshot from a read-only transaction")
	case t.ReadOnly && t.Deferrable:
		return true, errImport("a snapshot-importing transaction must not be READ ONLY DEFERRABLE")
	}
	reader, err := e.pin.Clone(ctx)
	if err == nil {
		t.reads.shown = true
		t.state, err = t.loadState(reader)
	}
	return true, err
}

func errImport(message string) error { return pgerr.New(pgerr.FeatureNotSupported, "%s", message) }
