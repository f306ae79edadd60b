package readers

import (
	"slices"
	"sync/atomic"

	"polyreme/sqlfsm/sqlite"
)

// A reader's cache is small, for there are many. But short queries run one after the other on each processor, so a few
// readers can serve nearly all of them: those are favoured, with a cache that holds the tables which are in use.
//
// A long query that goes through an index would read the same pages from the file again and again: a few at a time
// get a larger one. Their connections keep it for the next such query, until none has come for a while or that query gets another connection.
const (
	favouredFactor = 4 // times Config.CacheKiB
	favouredMax    = 4 // in a database

	// The connections beyond so many more have a lean cache, so that hundreds of open queries leave the node its memory.
	usualMax = 24
	leanKiB  = 256

	roomyKiB   = 64 << 10
	roomyMax   = 3
	roomyTurns = 5 // after which a query is long
)

// quota counts who has something that few may.
type quota struct{ taken atomic.Int32 }

func (q *quota) take(most int32) bool {
	n := q.taken.Load()
	return n < most && q.taken.CompareAndSwap(n, n+1)
}

// giveBack takes nil.
func (q *quota) giveBack() {
	if q != nil {
		q.taken.Add(-1)
	}
}

// roomy is over all databases.
var roomy quota

func (p *Pool) openReader() (*connection, error) {
	var among *quota
	config := sqlite.Config{ReadOnly: true, CacheKiB: leanKiB}
	if p.favoured.take(favouredMax) {
		among, config.CacheKiB, config.KeepsCache = &p.favoured, favouredFactor*p.config.CacheKiB, true
	} else if p.usual.take(usualMax) {
		among, config.CacheKiB = &p.usual, p.config.CacheKiB
	}
	conn, env, err := p.config.Open(config)
	if err != nil {
		among.giveBack()
		return nil, err
	}
	own := &connection{conn: conn, env: env, turn: p.turns.newTurn(), among: among}
	own.favoured, own.cache = config.KeepsCache, &growing{pool: p, turn: own.turn, conn: own.conn, usualKiB: config.CacheKiB}
	own.conn.SetPacer(own.cache)
	return own, nil
}

func (p *Pool) closeReader(own *connection) {
	own.among.giveBack()
	own.cache.shrink()
	p.config.Close(own.conn)
}

// takeIdleLocked returns nil where no reader is idle.
func (p *Pool) takeIdleLocked() *connection {
	own, ok := p.idle.take(func(c *connection) bool { return c.favoured })
	if !ok {
		own, _ = p.idle.take(func(*connection) bool { return true })
	}
	return own
}

// growing is the sqlite.Pacer of a reader.
type growing struct {
	*turn
	pool     *Pool
	conn     *sqlite.Conn
	usualKiB int
	grown    bool
	worker   bool
	small    bool // Reader.KeepCacheSmall
	needed   bool // a long query has run since the last look
}

func (g *growing) Pace(first bool, interrupted <-chan struct{}) {
	if g.worker {
		return
	}
	g.turn.Pace(first, interrupted)
	if g.needed = g.needed || g.had > 0; g.had >= roomyTurns && !g.small && g.grow() {
		g.pool.shrinkIdle()
	}
}

// grow tells whether the cache has become a large one just now.
func (g *growing) grow() bool {
	if g.grown || !roomy.take(roomyMax) {
		return false
	}
	g.grown = true
	g.conn.SetCache(roomyKiB)
	return true
}

// shrinkIdle takes the large cache from one idle connection, if there is any.
func (p *Pool) shrinkIdle() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if at := slices.IndexFunc(p.idle.items, func(c *connection) bool { return c.cache.grown }); at >= 0 {
		own := p.idle.items[at]
		_ = own.conn.Rollback() // A transaction would pin a page, and with it all blocks of the cache. The next user meets an error again.
		own.cache.shrink()
	}
}

// KeepCacheSmall tells that the reader needs each page once, however long it takes.
func (r *Reader) KeepCacheSmall() { r.own.cache.small = true }

// serve makes the reader one of the workers, until dismiss. A parallel query is a long one.
func (g *growing) serve() {
	g.worker, g.needed = true, true
	g.grow()
}

func (g *growing) dismiss() {
	if g.small = false; g.worker {
		g.worker = false
		workers.giveBack()
	}
}

// look shrinks a cache that no long query has used since the last look.
func (g *growing) look() {
	if !g.needed {
		g.shrink()
	}
	g.needed = false
}

func (g *growing) shrink() {
	if g.grown {
		g.grown = false
		g.conn.SetCache(g.usualKiB)
		g.conn.ReleaseMemory() // the few pages that would stay are all over the heap
		roomy.giveBack()
	}
}
