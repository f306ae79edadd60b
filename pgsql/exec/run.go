package exec

import (
	"slices"

	"polyreme/memory"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/spill"
)

// Plan is a query that is ready to run.
type Plan struct {
	Root     Node
	Columns  []expr.Slot // of the result
	SubPlans []SubPlan   // by the numbers that expr.Query gives
	Layout   expr.Layout

	// Tables are those that the plan scans, in order.
	Tables []uint32
}

// Host is what a run needs of its transaction. Without a Locker nothing is locked, and without a Writer nothing is written.
type Host struct {
	Locker Locker
	Writer Writer
	Crew   Crew // without one a Gather has no workers
	// Found, unless it is nil, is where an eager Materialize keeps its rows. Those that a write has found do not count for work_mem.
	Found *spill.Space
	// Witness, unless it is nil, is shown which rows a ModifyTable writes, and all values that decide how.
	Witness func(values []types.Value)
}

// Node is an operator of a plan.
type Node interface {
	// open returns the operator's state in a run. It does no work yet.
	open(r *Run) iterator
}

// iterator gives the rows of an operator.
type iterator interface {
	// rewind begins with the first row, for the values that the slots of the outer queries have now.
	rewind()
	// next sets the slots of the next row. Once it has reported that there is none, only rewind may follow.
	next() bool
}

// rowWork is about how many nanoseconds an operator needs for a row.
const rowWork = 40

// Run is one execution of a plan. It belongs to one goroutine at a time.
type Run struct {
	expr.Frame
	Host
	// Wanted is how many more rows of the result are sure to be asked for, or 0 for all. It keeps rows from being locked ahead.
	Wanted int64

	plan     *Plan
	snapshot storage.Snapshot
	root     iterator
	over     bool
	subplans []func() *types.Value // each is opened when it is first needed
	shared   map[expr.Slot]*sharedRows
	writes   []*sharedRows // the queries of WITH that write, in their order
	stores   []interface{ Close() }
	record   []byte // memory in which operators make records

	gathers []*gather
	tables  map[*HashJoin]*rowstore.HashTable // that a leader has built for its workers
	counted map[*Counters]*Counters           // what a worker has counted for these; nil in a leader
}

// Start begins a run, which does no work before the first call of Next.
func (p *Plan) Start(snapshot storage.Snapshot, env *builtin.Env, params []types.Value) *Run {
	r := &Run{plan: p, snapshot: snapshot}
	r.Init(p.Layout, env, params)
	r.Catalogs.Snapshot = snapshot
	if p.SubPlans != nil {
		r.subplans, r.Subquery = make([]func() *types.Value, len(p.SubPlans)), r.runSubPlan
	}
	return r
}

// Restart begins the run anew, with other parameters.
func (r *Run) Restart(params []types.Value) {
	r.Close()
	r.Forget(params)
	clear(r.subplans)
	r.root, r.over, r.shared, r.writes, r.tables = nil, false, nil, nil, nil
}

// Next moves to the next row of the result, and reports whether there is one. There is none after an error.
func (r *Run) Next() (more bool, err error) {
	if r.over {
		return false, nil
	}
	defer func() {
		if r.over = !more; !more {
			err = expr.ErrorOf(recover())
		}
	}()
	if r.root == nil {
		r.root = r.plan.Root.open(r)
		r.root.rewind()
	}
	if r.root.next() {
		r.Wanted = max(r.Wanted-1, min(r.Wanted, 1))
		return true, nil
	}
	for _, rows := range slices.Backward(r.writes) { // PostgreSQL's order for those that nobody has read to the end
		rows.readAll()
	}
	return false, nil
}

// catch turns the panic of an expression into an error, for callers outside of the executor.
func catch(err *error) { *err = expr.ErrorOf(recover()) }

// Column returns a column of the row, which is valid until the next call of Next.
func (r *Run) Column(i int) types.Value { return r.Slots[r.plan.Columns[i]] }

// Close ends the workers and drops the temporary files. The owner of the snapshot closes the cursors.
func (r *Run) Close() {
	for _, g := range r.gathers {
		g.stop()
	}
	for _, store := range r.stores {
		store.Close()
	}
	r.gathers, r.stores, r.over = nil, nil, true
}

// budget returns what a store of rows may use, and has the store closed with the run.
func (r *Run) budget(store interface{ Close() }) rowstore.Budget {
	r.stores = append(r.stores, store)
	return rowstore.Budget{Space: r.Env.SpillSpace(), Meter: r.Meter}
}

// newHold returns one for what an operator keeps outside of a store. It ends with the run.
func (r *Run) newHold() *memory.Hold {
	h := new(memory.Hold)
	r.stores = append(r.stores, h)
	return h
}

func (r *Run) newList() *rowstore.List {
	l := &rowstore.List{}
	l.Budget = r.budget(l)
	return l
}

func (r *Run) newSorter(s *rowstore.Sorting) *rowstore.Sorter {
	sorter := &rowstore.Sorter{Sorting: s}
	sorter.Budget = r.budget(sorter)
	return sorter
}

func (r *Run) newHashTable() *rowstore.HashTable {
	t := &rowstore.HashTable{}
	t.Budget = r.budget(t)
	return t
}

// recordOf returns the values of some slots as a record, which is valid until the next call.
func (r *Run) recordOf(slots []expr.Slot) []byte {
	r.record = rowstore.Append(r.Meter, r.record[:0], r.Slots, slots)
	r.Charge(rowWork + len(r.record))
	return r.record
}

func (r *Run) setNull(slots []expr.Slot) {
	for _, slot := range slots {
		r.Slots[slot] = types.Value{}
	}
}

// passes tells whether a condition holds. A nil one does.
func (r *Run) passes(test expr.Test) bool { return test == nil || test(&r.Frame) }

// stash has the values that the input of an operator has set, while the operator shows others in these slots. They stay
// valid meanwhile, since the input does not move.
type stash struct {
	values []types.Value
	full   bool
}

func (s *stash) save(r *Run, slots []expr.Slot) {
	s.values, s.full = slices.Grow(s.values[:0], len(slots))[:len(slots)], true
	for i, slot := range slots {
		s.values[i].Assign(&r.Slots[slot])
	}
}

// restore puts the values back, if there are any.
func (s *stash) restore(r *Run, slots []expr.Slot) {
	if s.full {
		for i, slot := range slots {
			r.Slots[slot].Assign(&s.values[i])
		}
	}
	s.full = false
}

// Dependence says when the rows of a part of a plan have to be computed anew.
type Dependence struct {
	Slots    []expr.Slot // that the part reads from outside of it
	Volatile bool        // it calls a volatile function
}

// dependent remembers for which values of these slots an operator holds rows.
type dependent struct {
	record []byte
	known  bool
}

// keepValid gives the slots copies of their values. It is for an input that may be left partly read, and go on for a later outer
// row with equal values: by then the memory of this row is used for another.
func (on *Dependence) keepValid(r *Run) {
	for _, slot := range on.Slots {
		r.Slots[slot] = r.Slots[slot].Clone()
	}
}

// changed tells whether what was computed at the last call is out of date. A volatile part that reads no slot is
// computed once, as in PostgreSQL.
func (d *dependent) changed(r *Run, on *Dependence) bool {
	if d.known && len(on.Slots) == 0 {
		return false
	}
	now := r.recordOf(on.Slots)
	if d.known && !on.Volatile && string(now) == string(d.record) {
		return false
	}
	d.record, d.known = append(d.record[:0], now...), true
	return true
}
