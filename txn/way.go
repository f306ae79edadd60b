package txn

import (
	"slices"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/raftlog"
	"polyreme/txn/plans"
)

// way is how a statement runs. The package's doc has them as a table.
type way uint8

const (
	// Queries.
	readNewest    way = iota // on a state of its own, as new as the consistency level asks
	readSnapshot             // on the one state of the transaction
	readOwn                  // with what the transaction did
	readValidated            // the same, and the log compares the rows
	readLocked               // the same, with locks of the rows
	readPinned               // on the state of the query that has called its function

	// Writes.
	writeStraight // held, and to the log with the end of the transaction
	writeOwn      // in the transaction: DDL, and queries that draw or notify
	writeModify   // there, by the executor
)

var wayNames = [...]string{
	readNewest: "the newest state", readSnapshot: "the transaction's state", readOwn: "the transaction's write buffer",
	readValidated: "the transaction's write buffer; COMMIT compares the rows",
	readLocked:    "the transaction's write buffer, with locks",
	readPinned:    "the state of the calling query",
	writeStraight: "the log", writeOwn: "the write buffer, then the log", writeModify: "the executor and the write buffer, then the log",
}

// Way says which way a statement would take now.
func (c *Client) Way(p *plans.Plan) string {
	if p.Modify == nil && (p.Kind == plan.Read || p.Kind == plan.Copy) {
		return wayNames[c.queryWay(p)]
	}
	return wayNames[c.writeWay(p, true)]
}

// queryWay chooses the way of a query.
func (c *Client) queryWay(p *plans.Plan) way {
	t := c.tx
	switch {
	case c.readsPinned(p):
		return readPinned
	case t == nil && p.NeedsLocal():
		return readOwn
	case t == nil:
		return readNewest
	case p.LocksRows():
		return readLocked
	case t.validates(p):
		return readValidated
	case p.NeedsLocal(), t.hasRun && (len(t.changes.Wrote) > 0 || t.changesSchema()) && !t.readsFresh(p):
		return readOwn
	case t.oneSnapshot():
		return readSnapshot
	}
	return readNewest
}

// readsPinned tells whether a query of a STABLE function has to run on what the query sees that has called that.
func (c *Client) readsPinned(p *plans.Plan) bool {
	switch q := c.pinned; {
	case q == nil || p.LocksRows() || len(p.ReadsRelations) == 0 && !p.Effects.Has(effect.ReadsByCalls) || p.Effects.Has(effect.SequenceRows):
		return false
	case p.NewerThan(raftlog.SchemaVersion(q.Catalog.Version)):
		return false
	case p.NamesLocal || p.ShowsLocal():
		return q.InTransaction() && q.Catalog.Local() == p.Catalog.Local()
	default:
		return q.InTransaction() || c.tx == nil || !c.tx.oneSnapshot()
	}
}

// writeWay chooses the way of a write. waits tells that the client can do without the answer until the
// transaction ends.
func (c *Client) writeWay(p *plans.Plan, waits bool) way {
	switch seeded := p.Volatile && c.seeded.Begun(); { // only the session knows what random() gives next then
	case waits && !seeded && goesStraight(p) && c.mayGoStraight():
		return writeStraight
	case p.Modify != nil || p.SelfContained:
		return writeModify
	}
	return writeOwn
}

// mayGoStraight tells whether the client is outside of a block, and has neither read nor written in its transaction. It must have no
// local relations, which a function could name by a text.
func (c *Client) mayGoStraight() bool {
	t := c.tx
	return (t == nil || !t.Explicit() && !t.hasRun) && !c.localState().Relations().HasRelations()
}

// goesStraight tells whether the log may run a write that has run nowhere before.
func goesStraight(p *plans.Plan) bool {
	return p.Simple && !p.KeysOff && !p.Effects.Has(effect.SequenceRows) ||
		p.Modify == nil && p.AsStatement() && !p.IsLocal() && !p.NeedsRows()
}

// validates tells whether the rows that a query returns must still be the same when the transaction
// commits: at SERIALIZABLE, if it may write. What pg_locks shows is not the transaction's to rely on,
// and nobody else can change what a query without tables shows.
func (t *Transaction) validates(p *plans.Plan) bool {
	return t.comparesReads() && (!t.ReadOnly || t.hadTemporary) && p.Kind == plan.Read && !p.ListsLocks() && p.UsesSchema()
}

// readsFresh tells whether a query may run without the write buffer: what the transaction has
// changed itself is not among what it reads. At READ COMMITTED it sees what is committed when it
// begins.
func (t *Transaction) readsFresh(p *plans.Plan) bool {
	if t.comparesReads() || t.changesSchema() || p.Effects.Has(effect.Draws|effect.SequenceRows|effect.ReadsByCalls) || len(p.ReadsRelations) == 0 {
		return false
	}
	return !slices.ContainsFunc(p.ReadsRelations, func(relation uint32) bool { return t.changes.Wrote[relation] || t.sequences[relation] != nil })
}
