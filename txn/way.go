package txn

import (
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/txn/plans"
)

// way is how a statement runs. The package's doc has them as a table.
type way uint8

const (
	// Queries.
	readNewest    way = iota // on a state of its own, as new as the consistency level asks
	readSnapshot             // on the one state of the transaction
	readWorkspace            // with what the transaction did
	readValidated            // the same, and the log compares the rows
	readLocked               // the same, with locks of the rows

	// Writes.
	writeAlone // as an entry of its own
	writeLater // with the end of the transaction, or before a statement that needs it
	writeNow   // in the workspace
)

var wayNames = [...]string{
	readNewest: "the newest state", readSnapshot: "the transaction's state", readWorkspace: "the transaction's workspace",
	readValidated: "the transaction's workspace; COMMIT compares the rows",
	readLocked:    "the transaction's workspace, with locks; COMMIT compares the rows",
	writeAlone:    "the log", writeLater: "the log, at the end of the transaction", writeNow: "the transaction's workspace, then the log",
}

// Way says which way a statement would take now.
func (c *Client) Way(p *plans.Plan) string {
	switch {
	case p.Rowwise != nil:
		return "a workspace, row by row, then the log"
	case p.Kind == plan.Read || p.Kind == plan.Copy:
		return wayNames[c.queryWay(p)]
	case c.tx == nil && !p.Bounded && p.Kind == plan.Write:
		return "a workspace, then the log"
	}
	return wayNames[c.writeWay(true, false)]
}

// queryWay chooses the way of a query.
func (c *Client) queryWay(p *plans.Plan) way {
	t := c.tx
	switch {
	case t == nil:
		return readNewest
	case len(p.Locks) > 0:
		return readLocked
	case t.validates(p):
		return readValidated
	case t.place.used() && !t.readsFresh(p):
		return readWorkspace
	case t.oneSnapshot():
		return readSnapshot
	}
	return readNewest
}

// writeWay chooses the way of a write. last tells that nothing of its transaction follows,
// waits that the client can do without the answer until then.
func (c *Client) writeWay(last, waits bool) way {
	switch t := c.tx; {
	case t == nil && last:
		return writeAlone
	case waits && (t == nil || !t.Explicit() && t.place.workspace == nil && t.reader == nil):
		return writeLater
	}
	return writeNow
}

// validates tells whether the rows that a query returns must still be the same
// when the transaction commits: at SERIALIZABLE, if it may write,
// and for FOR UPDATE and FOR SHARE at every level. (Kung and Robinson 1981, the
// read phase: what was read is part of what is validated.) So must currval and
// lastval of sequences whose values are the transaction's own: in the log's order another
// may have drawn the value that the client was shown. What pg_locks shows is not the
// transaction's to rely on, and nobody else can change what a query without tables shows.
func (t *Transaction) validates(p *plans.Plan) bool {
	if t.ReadOnly && !t.hadTemporary || p.Kind != plan.Read || p.ListsLocks() {
		return false
	}
	return t.comparesReads() && p.ReadsShared() || t.Explicit() && p.Effects.Has(effect.Locks) ||
		t.place.workspace != nil && t.values.OwnsAny() && p.Effects.Has(effect.AsksDrawn)
}

// readsFresh tells whether a query may run outside of the workspace: what the transaction has
// changed itself is not among what it reads. At READ COMMITTED it sees what is committed when it
// begins.
func (t *Transaction) readsFresh(p *plans.Plan) bool {
	if t.comparesReads() || t.changesSchema() || t.place.unseen > 0 || p.Effects.Has(effect.Draws) || len(p.ReadsRelations) == 0 {
		return false
	}
	for _, relation := range p.ReadsRelations {
		if t.script.Wrote[relation] {
			return false
		}
	}
	return true
}
