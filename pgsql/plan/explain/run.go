package explain

import (
	"cmp"
	"slices"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan/tree"
)

// Run is what was measured while a statement ran. What passes between two events is charged to the entry of the second.
type Run struct {
	Rows           int64
	Planning, Took time.Duration

	entries map[int]*measured
	last    time.Duration
}

type measured struct {
	events [builtin.Grouped + 1]float64
	work
	first time.Duration // of that, until a row passed
}

type work struct {
	time      time.Duration
	hit, read int64 // pages
}

func (w *work) add(more work) { *w = work{w.time + more.time, w.hit + more.hit, w.read + more.read} }

// Note takes what a builtin.Prober is told, at a time since the statement began.
func (r *Run) Note(at time.Duration, entry int, event builtin.Event, hit, read int64) {
	if r.entries == nil { // the pages were those of earlier statements
		r.entries, r.last, hit, read = map[int]*measured{}, at, 0, 0
	}
	m := r.entries[entry]
	if m == nil {
		m = &measured{}
		r.entries[entry] = m
	}
	m.add(work{at - r.last, hit, read})
	if m.events[builtin.Passed] == 0 {
		m.first = m.time
	}
	m.events[event]++
	r.last = at
}

// actual is what a node did in all its loops, with those below it.
type actual struct {
	counted              bool // rows and loops are known
	rows, loops, removed float64
	first                time.Duration
	work
}

func (r *Run) of(entry int) *measured { return cmp.Or(r.entries[entry], &measured{}) }

// measure fills in a node, and those below. outer is the other side, where it is the inner one of a join.
func (r *Run) measure(n *Node, outer *actual) {
	a := &n.actual
	for i, below := range n.Plans {
		switch b := &below.actual; {
		case i == 0:
			r.measure(below, nil)
			a.rows, a.loops, a.first, a.counted = b.rows, b.loops, b.first, b.counted
		case i == 1 && n.Join != "":
			r.measure(below, a)
			a.rows, a.counted = b.rows, b.counted
		default:
			r.measure(below, nil)
		}
		a.add(below.actual.work)
	}
	if n.blocks {
		a.first = a.time
	}
	switch {
	case n.entry != nil:
		r.scan(n.entry, a, outer)
	case n.groups != nil && len(n.groups.Group) > 0:
		a.rows = r.of(tree.Leaves(n.groups.From...)[0].ID).events[builtin.Grouped]
	case n.groups != nil:
		a.rows = a.loops
	case n.Type == "Limit":
		a.rows = min(a.rows, n.limit*a.loops)
	case slices.Contains([]string{"Append", "SetOp", "Unique", "Recursive Union"}, n.Type):
		a.counted = false
	}
}

func (r *Run) scan(entry *tree.Entry, a, outer *actual) {
	m := r.of(entry.ID)
	a.add(m.work)
	a.rows, a.removed, a.first = m.events[builtin.Passed], m.events[builtin.Visited]-m.events[builtin.Passed], a.first+m.first
	a.loops, a.counted = 1, true
	switch q := cmp.Or(entry.Owner.Query, &tree.Query{}); {
	case outer != nil:
		a.loops, a.counted = outer.rows, outer.counted
	case q.From != nil && tree.Outside(q) != nil:
		a.loops = max(r.of(tree.Leaves(q.From...)[0].ID).events[builtin.Started], min(m.events[builtin.Visited], 1))
	}
}

// Measure puts the figures into a plan. The top has those of the whole statement, and no other has any where it was not probed.
func (r *Run) Measure(top *Node) {
	if r.entries != nil {
		r.measure(top, nil)
	}
	a := &top.actual
	if top.blocks || !a.counted {
		a.first = r.Took
	}
	a.rows, a.loops, a.time, a.counted = float64(r.Rows), 1, r.Took, true
}
