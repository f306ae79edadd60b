package sqlfsm

import (
	"sync/atomic"

	"polyreme/sqlfsm/sqlite"
)

// A reader's cache is small, for there are many. A long query that goes through an index would read the same pages
// from the file again and again: a few at a time get a large one, until their connection is given back.
const (
	roomyKiB   = 64 << 10
	roomyMax   = 2
	roomyTurns = 5 // after which a query is long
)

// roomy counts them, over all databases.
var roomy atomic.Int32

// growing is the sqlite.Pacer of a reader.
type growing struct {
	*turn
	conn  *sqlite.Conn
	grown bool
}

func (g *growing) Pace(first bool, interrupted <-chan struct{}) {
	g.turn.Pace(first, interrupted)
	if n := roomy.Load(); g.had >= roomyTurns && !g.grown && n < roomyMax && roomy.CompareAndSwap(n, n+1) {
		g.grown = true
		g.conn.SetCache(roomyKiB)
	}
}

func (g *growing) shrink(toKiB int) {
	if g.grown {
		g.grown = false
		g.conn.SetCache(toKiB)
		g.conn.ReleaseMemory() // the few pages that would stay are all over the heap
		roomy.Add(-1)
	}
}
