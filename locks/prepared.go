package locks

import "polyreme/raftlog"

// Prepared transactions
//
// A transaction that is prepared has no session any more, and outlives every node. So its entry has its locks, and the
// state machine keeps them. The leader gives them to an owner of no node when it applies that entry, and
// each new leader does so again before it grants anything.

// Prepared is a prepared transaction.
type Prepared struct {
	Xact  int64
	Locks []byte // Holder.Encode; nil if a node of format 5 has prepared it
}

// noNode is the Node of the owners that are prepared transactions. Their PID is 0, as in pg_blocking_pids.
const noNode = ""

func (p Prepared) owner() Owner { return Owner{noNode, uint64(p.Xact) << 32} }

// held returns its locks. Should they not be understood, the state machine still keeps others out of its way.
func (p Prepared) held() (list []Held) {
	for d := (reader{b: p.Locks}); d.more(); {
		if it := d.item(); !d.bad {
			list = append(list, Held{p.owner(), it, true})
		}
	}
	return list
}

// Encode returns the locks that the transaction is to keep when it is prepared.
func (h *Holder) Encode() (b []byte) {
	for _, it := range h.list {
		if it.Key.Scope != Turn {
			b = appendItem(b, it)
		}
	}
	return b
}

// Prepare gives a transaction that has just been prepared its locks. name is that of the owner which had them
// (Holder.Name), and ends.
func (c *Client) Prepare(p Prepared, name string) {
	if l := c.leading(); l != nil {
		l.table.Adopt(p.held())
	}
	c.Committed(name, 0)
}

// Finish ends the locks of a prepared transaction. committed is where the log has its commit, 0 if it was rolled back.
func (c *Client) Finish(xact int64, committed raftlog.Index) {
	if l := c.leading(); l != nil {
		l.table.Release(Prepared{Xact: xact}.owner(), committed)
	}
}
