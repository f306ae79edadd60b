package exec

import (
	"errors"
	"maps"
	"sync"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/exec/storage"
)

// Crew lends a run the workers of its Gathers. Only the goroutine of that run, the leader, calls it.
type Crew interface {
	// Hire returns a worker, or nil if none can be had now.
	Hire() *Worker
	// Processors returns how many workers may be busy at the moment, which is at least one.
	Processors() int
}

// Worker is what another goroutine needs to run a part of a plan.
type Worker struct {
	Snapshot storage.Snapshot // of the same state as the leader's
	Env      *builtin.Env
	Dismiss  func()
}

// team is the workers of a Gather. Their goroutines end in dismiss, which the leader calls at the latest when its run is closed.
type team struct {
	*Gather
	leader  *Run
	workers []*Worker
	runs    []*Run // one for each worker
	todo    chan *morsel
	spare   chan []byte   // the memory of batches that the leader has read
	beat    chan struct{} // has a value when a worker has used up a portion of its meter
	stop    chan struct{}
	running sync.WaitGroup
}

// morsel is a task of a worker.
type morsel struct {
	rowRange
	batches chan batch // closed after the last
	err     error      // set before that
}

// batch is some rows as records, one after the other.
type batch struct {
	records []byte
	rows    int
}

const (
	batchBytes = 32 << 10
	// morselsEach is how many morsels may be under way for each worker. With one, a worker would wait until the leader has read its rows.
	morselsEach = 2
	// beatWork is what the leader is charged for a beat. So it looks for a cancellation, and takes turns with other long statements.
	beatWork = 1 << 20
)

var errDismissed = errors.New("the worker was dismissed")

// hire returns nil if it gets no worker.
func hire(leader *Run, g *Gather) *team {
	t := &team{Gather: g, leader: leader}
	for len(t.workers) < g.Workers {
		w := leader.Crew.Hire()
		if w == nil {
			break
		}
		t.workers = append(t.workers, w)
	}
	if t.workers == nil {
		return nil
	}
	most := morselsEach * len(t.workers)
	t.todo, t.spare, t.beat, t.stop = make(chan *morsel, most), make(chan []byte, most), make(chan struct{}, 1), make(chan struct{})
	for _, w := range t.workers {
		r := leader.plan.Start(w.Snapshot, w.Env, leader.Params)
		r.tables, r.counted = maps.Clone(leader.tables), map[*Counters]*Counters{}
		t.runs = append(t.runs, r)
		t.running.Go(func() { t.work(r) })
	}
	return t
}

// window returns how many morsels may be under way.
func (t *team) window() int {
	if processors := t.leader.Crew.Processors(); processors < len(t.workers) {
		return processors
	}
	return cap(t.todo)
}

// give hands out a morsel. The rows that wait for the leader, of all morsels together, keep to work_mem.
func (t *team) give(rows rowRange) *morsel {
	m := &morsel{rowRange: rows, batches: make(chan batch, min(t.leader.Env.SpillSpace().SortBytes/int64(cap(t.todo)*batchBytes), 1024))}
	t.todo <- m
	return m
}

// await returns the next batch of a morsel, or reports that it has no more. read is one that the leader is done with.
func (t *team) await(m *morsel, read batch) (b batch, more bool) {
	if read.records != nil && cap(read.records) <= 2*batchBytes {
		offer(t.spare, read.records[:0])
	}
	for {
		select {
		case b, more = <-m.batches:
			if !more {
				expr.Check(m.err)
			}
			return b, more
		case <-t.beat:
			t.leader.Charge(beatWork)
		}
	}
}

// offer sends a value if the channel has room.
func offer[T any](to chan T, value T) {
	select {
	case to <- value:
	default:
	}
}

// dismiss ends the workers. Each notices that within a portion of its meter.
func (t *team) dismiss() {
	close(t.stop)
	close(t.todo)
	t.running.Wait()
	for i, r := range t.runs {
		for shared, own := range r.counted { // in any order: these are sums
			shared.add(own)
		}
		r.Close()
		t.workers[i].Dismiss()
	}
}

// work is the goroutine of a worker. After an error it takes no more morsels: the leader fails before it comes to these.
func (t *team) work(r *Run) {
	more := r.Meter.More
	defer func() { r.Meter.More = more }()
	r.Meter.More = func() (int64, error) {
		select {
		case <-t.stop:
			return 0, errDismissed
		default:
			offer(t.beat, struct{}{})
			return more()
		}
	}
	var input iterator
	for m := range t.todo {
		var last batch
		m.err = t.run(r, &input, m, &last)
		t.send(m, &last)
		if close(m.batches); m.err != nil {
			return
		}
	}
}

// run sends the rows of a morsel, but for the last ones, which it leaves in b.
func (t *team) run(r *Run, input *iterator, m *morsel, b *batch) (err error) {
	defer catch(&err)
	if *input == nil {
		*input = t.Input.open(r)
	}
	t.Morsel.set(r, m.rowRange)
	for (*input).rewind(); (*input).next(); {
		if b.rows == 0 {
			select {
			case b.records = <-t.spare:
			default:
			}
		}
		b.records, b.rows = rowstore.Append(r.Meter, b.records, r.Slots, t.Slots), b.rows+1
		if len(b.records)+b.rows >= batchBytes && !t.send(m, b) {
			return errDismissed
		}
	}
	return nil
}

// send empties a batch. It reports false if the team was dismissed.
func (t *team) send(m *morsel, b *batch) bool {
	if b.rows == 0 {
		return true
	}
	select {
	case m.batches <- *b:
		*b = batch{}
		return true
	case <-t.stop:
		return false
	}
}
