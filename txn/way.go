package txn

import (
	"slices"

	"polyreme/pgsql/effect"
	"polyreme/txn/plans"
	"polyreme/txn/tablewriter"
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
	writeHeld   // with the end of the transaction, and without locks of rows if it can
	writeOwn    // in the transaction: DDL, and queries that draw or notify
	writeModify // there, by the executor
)

var wayNames = [...]string{
	readNewest: "the newest state", readSnapshot: "the transaction's state", readOwn: "the transaction's write buffer",
	readValidated: "the transaction's write buffer; COMMIT compares the rows",
	readLocked:    "the transaction's write buffer, with locks",
	readPinned:    "the state of the calling query",
	writeHeld:     "the executor and the write buffer, then the log; optimistic",
	writeOwn:      "the write buffer, then the log", writeModify: "the executor and the write buffer, then the log",
}

// Way says which way a statement would take now.
func (c *Client) Way(p *plans.Plan) string {
	if p.OnlyQueries() {
		return wayNames[c.queryWay(p)]
	}
	return wayNames[c.writeWay(&Portal{Plan: p})]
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

// writeWay chooses the way of a write whose client can do without the answer until the transaction ends.
func (c *Client) writeWay(p *Portal) way {
	switch {
	case c.isUntouched() && c.mayHold(p):
		return writeHeld
	case p.Plan.Modify != nil:
		return writeModify
	}
	return writeOwn
}

// isUntouched tells whether the client is outside of a block, and has nothing in its transaction that a refused entry would spoil.
func (c *Client) isUntouched() bool {
	t := c.tx
	return t == nil || !t.Explicit() && !t.hasRun && t.xact == 0 && !t.changes.Writes()
}

// mayHold tells whether a write may run later, more than once, and at READ COMMITTED.
func (c *Client) mayHold(portal *Portal) bool {
	p := portal.Plan
	seeded := p.Volatile && c.seeded.Begun()
	showsLevel := p.Effects.Has(effect.AsksSettings) && c.tx != nil && c.tx.oneSnapshot()
	return p.Reruns && !p.KeysOff && !p.NamesLocal && !seeded && !showsLevel && portal.namedRows() <= tablewriter.RowsMax
}

// validates tells whether the rows that a query returns must still be the same when the transaction
// commits: at SERIALIZABLE, if it may write. What pg_locks shows is not the transaction's to rely on,
// and nobody else can change what a query without tables shows.
func (t *Transaction) validates(p *plans.Plan) bool {
	return t.comparesReads() && (!t.staysReadOnly() || t.hadTemporary) && p.OnlyQueries() && !p.ListsLocks() && p.UsesSchema()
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
