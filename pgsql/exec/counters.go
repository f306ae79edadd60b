package exec

import (
	"sync/atomic"
	"time"

	"polyreme/pgsql/exec/rowstore"
)

// Counters are what EXPLAIN ANALYZE shows of an operator. A plan that has any serves one run only.
type Counters struct {
	Loops, Rows int64
	// Removed and RemovedByJoin count the rows that its filter and its join condition have not let pass.
	Removed, RemovedByJoin atomic.Int64
	Startup, Total         time.Duration // up to the first row of each loop, and in all, with its inputs
	Hits, Reads            int64         // pages that were in the cache, and others, with its inputs
	Spilled                bool          // it has needed temporary files
	Bounded                bool          // a Sort has kept only the first rows
	Bytes                  int64         // the most that a Sort, a Materialize or a WindowAgg has held, in memory or in files
	Searches               int64         // how often it has gone down an index
	Workers                int           // that a Gather has got
	// A ModifyTable counts the rows that it has been given, and those of them that it has written.
	Given, Inserted, Updated, Deleted int64
}

// counters returns those in which a run counts for an operator, which may have none. A worker has its own, until it is dismissed.
func (r *Run) counters(shared *Counters) *Counters {
	if shared == nil || r.counted == nil {
		return shared
	}
	if r.counted[shared] == nil {
		r.counted[shared] = &Counters{}
	}
	return r.counted[shared]
}

func (c *Counters) add(other *Counters) {
	c.Loops, c.Rows, c.Startup, c.Total = c.Loops+other.Loops, c.Rows+other.Rows, c.Startup+other.Startup, c.Total+other.Total
	c.Hits, c.Reads, c.Spilled = c.Hits+other.Hits, c.Reads+other.Reads, c.Spilled || other.Spilled
	c.Bounded, c.Bytes, c.Searches = c.Bounded || other.Bounded, max(c.Bytes, other.Bytes), c.Searches+other.Searches
}

// wrote counts a row that an action has written. The counters may be nil.
func (c *Counters) wrote(a *Action) {
	switch {
	case c == nil:
	case a.Inserts:
		c.Inserted++
	case a.Deletes:
		c.Deleted++
	default:
		c.Updated++
	}
}

// holds notes the size of a list. The counters may be nil.
func (c *Counters) holds(list *rowstore.List) {
	if c != nil {
		size, spilled := list.Bytes()
		c.Bytes, c.Spilled = max(c.Bytes, size), c.Spilled || spilled
	}
}

// begin starts a loop of an operator that does all its work at once. The counters may be nil.
func (c *Counters) begin() (began time.Time) {
	if c != nil {
		began = time.Now()
	}
	return began
}

func (c *Counters) end(began time.Time, rows int) {
	if c != nil {
		took := time.Since(began)
		c.Loops, c.Rows, c.Startup, c.Total = c.Loops+1, c.Rows+int64(rows), c.Startup+took, c.Total+took
	}
}

// Measured counts what its input does.
type Measured struct {
	Input    Node
	Counters *Counters
	Timed    bool
}

type measured struct {
	*Measured
	r     *Run
	own   *Counters
	input iterator
	fresh bool // no row was asked for since it was rewound
}

func (n *Measured) open(r *Run) iterator {
	return &measured{Measured: n, r: r, own: r.counters(n.Counters), input: n.Input.open(r)}
}

func (it *measured) rewind() {
	it.fresh = true
	it.measure(it.input.rewind)
}

func (it *measured) next() (more bool) {
	it.measure(func() { more = it.input.next() })
	if it.fresh {
		it.own.Loops++
	}
	if it.fresh = false; more {
		it.own.Rows++
	}
	return more
}

func (it *measured) measure(work func()) {
	c := it.own
	var began time.Time
	if it.Timed {
		began = time.Now()
	}
	hits, reads := it.r.snapshot.Pages()
	work()
	hitsNow, readsNow := it.r.snapshot.Pages()
	if c.Hits, c.Reads = c.Hits+hitsNow-hits, c.Reads+readsNow-reads; it.Timed {
		took := time.Since(began)
		if c.Total += took; it.fresh {
			c.Startup += took
		}
	}
}
