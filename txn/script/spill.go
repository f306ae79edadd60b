package script

import (
	"encoding/binary"
	"maps"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/service/sequence"
	"polyreme/sqlfsm/spill"
)

// Row changes that do not fit into memory
//
// They go to one temporary file of the script: those of a large statement while it runs, and those of many small ones when
// the script has grown too large. Such steps are joined then, so that their number is bounded, too. The queries of
// constraints and of locked rows go there as well, in their places among the changes. Those that are
// Guarded are dropped: the entry has the condition instead that no lock was lost at any time.

// Spilled are operations in that file. A copy stays as it is.
type Spilled struct {
	spool   *spill.Spool
	spans   []span
	weights Weights          // row changes of other tables are passed over
	checks  map[string]check // by their texts; other queries are passed over
}

// check is what is kept of the steps in the form Check that had some query.
type check struct {
	tables    []uint32
	violation func(found []types.Value) error
}

type span struct{ from, to int64 }

// readAhead is how much of the file is read at once.
const readAhead = 64 << 10

// Empty tells whether there are none.
func (s Spilled) Empty() bool { return len(s.weights)+len(s.checks) == 0 }

// add returns s with more operations.
func (s Spilled) add(spool *spill.Spool, operations []raftlog.Operation) (Spilled, error) {
	more := Spilled{spool: spool, spans: []span{{from: spool.Size()}}, weights: Weights{}}
	var record []byte
	for i := range operations {
		op := &operations[i]
		record = raftlog.AppendOperation(binary.AppendUvarint(record[:0], uint64(op.Took.Steps)), op)
		if err := spool.Append(record); err != nil {
			return s, err
		}
		more.weights.add(weigh(op))
	}
	more.spans[0].to = spool.Size()
	return s.then(more), nil
}

// then returns s with the operations of another behind its own.
func (s Spilled) then(next Spilled) Spilled {
	if s.spans == nil {
		return next
	} else if next.spans == nil {
		return s
	}
	s.spans, s.weights = slices.Clone(s.spans), maps.Clone(s.weights)
	for _, more := range next.spans {
		if last := &s.spans[len(s.spans)-1]; last.to == more.from {
			last.to = more.to
		} else {
			s.spans = append(s.spans, more)
		}
	}
	for table, w := range next.weights { // in any order: they are summed
		s.weights.add(table, w)
	}
	return s
}

// Each gives take one operation after the other, which is valid for the call.
func (s Spilled) Each(take func(*raftlog.Operation) error) error {
	if s.Empty() {
		return nil
	}
	var decoder raftlog.Decoder
	var op raftlog.Operation
	reader := s.spool.NewReader(0, readAhead)
	for _, span := range s.spans {
		for reader.MoveTo(span.from); reader.Place() < span.to; {
			record, _, err := reader.Next()
			if err != nil {
				return err
			}
			steps, n := binary.Uvarint(record)
			if err := decoder.Operation(record[max(n, 0):], &op); err != nil {
				return err
			}
			_, checks := s.checks[op.SQL]
			if _, changes := s.weights[op.Table]; !checks && !changes {
				continue
			}
			given := op // take may give it other parameters, which the next operation must not overwrite
			given.Took.Steps = int64(steps)
			if err := take(&given); err != nil {
				return err
			}
		}
	}
	return nil
}

// SpillRows has a step that is not in the script yet keep some row changes in the file, after those that it has there.
func (t *Script) SpillRows(space *spill.Space, st *Step, operations []raftlog.Operation) (err error) {
	if t.spool == nil {
		t.spool = space.NewSpool(0)
	}
	st.Spilled, err = st.Spilled.add(t.spool, operations)
	return err
}

// Grown is how much memory the steps take beyond what the last Spill has left.
func (t *Script) Grown() int64 { return t.Bytes() - t.left }

// Spill moves all row changes to the file, and drops the steps that are Guarded. marks are numbers of steps at which the script may be cut later. It moves these
// to the same places among the steps that it leaves.
func (t *Script) Spill(space *spill.Space, marks []*int) error {
	moved := map[int]int{}
	for _, mark := range marks {
		moved[*mark] = 0
	}
	var steps []*Step
	for from, to := 0, 1; from < len(t.Steps); from, to = to, to+1 {
		st := t.Steps[from]
		for ; st.spills() && to < len(t.Steps) && (t.Steps[to].Guarded || st.joins(t.Steps[to])); to++ {
			if _, marked := moved[to]; marked {
				break
			}
		}
		run := slices.DeleteFunc(slices.Clone(t.Steps[from:to]), func(st *Step) bool { return st.Guarded })
		if t.Unchecked = t.Unchecked || len(run) < to-from; len(run) > 0 {
			if st = run[0]; st.spills() {
				var err error
				if st, err = t.join(space, run); err != nil {
					return err
				}
			}
			steps = append(steps, st)
		}
		if _, marked := moved[to]; marked {
			moved[to] = len(steps)
		}
	}
	for _, mark := range marks {
		*mark = moved[*mark]
	}
	t.joined, t.Steps = t.joined+len(t.Steps)-len(steps), nil
	for _, st := range steps {
		t.Push(st)
	}
	t.left, t.settled = t.Bytes(), t.Len()
	return nil
}

// spills tells whether the operations of the step can go to the file, which keeps only row changes and queries.
func (st *Step) spills() bool {
	return st.Form == Rows && !st.EmitsMessage() || st.Form == Check && st.Operates() && st.Reads == nil && st.OnSnapshot == nil && !st.AsksSettings() &&
		(st.Violation != nil || st.Plan.LocksRows())
}

// joins tells whether a later step can become one with st.
func (st *Step) joins(later *Step) bool {
	return later.spills() && st.Reads == nil && later.Reads == nil && st.Catalog == later.Catalog && st.Plan.Temporary == later.Plan.Temporary &&
		st.KeysOff() == later.KeysOff() && st.mayShareTables(later) && st.Settings.Uncounted == later.Settings.Uncounted &&
		slices.Equal(st.Settings.Replayed, later.Settings.Replayed)
}

// join returns a step that does what some have done, with all their operations in the file.
func (t *Script) join(space *spill.Space, steps []*Step) (*Step, error) {
	all, w, checks := *steps[len(steps)-1], newWriter(0), map[string]check{}
	for _, st := range slices.Backward(steps) {
		if st.Form == Rows {
			all = *st
			break
		}
	}
	all.Spilled, all.Operations, all.Tables, all.Notified, all.Sequences, all.Unlisted = Spilled{}, nil, nil, nil, nil, nil
	all.Drawn = sequence.Drawn{}
	flush := func() error {
		defer func() { w.operations = nil; clear(w.last) }()
		return t.SpillRows(space, &all, w.operations)
	}
	for _, st := range steps {
		if !st.Spilled.Empty() {
			if err := flush(); err != nil {
				return nil, err
			}
			all.Spilled = all.Spilled.then(st.Spilled)
		}
		maps.Copy(checks, st.Spilled.checks)
		for _, op := range st.Operations {
			if w.add(op); st.Form == Check {
				checks[op.SQL] = check{st.Tables, st.Violation}
			}
		}
		if st.Form == Check {
			continue
		}
		for _, op := range st.Sequences {
			w.sequences[op.Params[0].Int64()] = op
		}
		all.Tables, all.Unlisted, all.Notified = union(all.Tables, st.Tables), union(all.Unlisted, st.Unlisted), append(all.Notified, st.Notified...)
		for oid, values := range st.Drawn.Values { // in any order: they go into a map. COMMIT asks only whether a step has drawn several
			for i := len(all.Drawn.Values[oid]); len(values) > 1 && i < 2; i++ {
				all.Drawn.Add(oid, values[i])
			}
		}
		all.Several = all.Several || st.Several || st.Plan.Statement != all.Plan.Statement
	}
	if err := flush(); err != nil {
		return nil, err
	}
	w.flushSequences()
	all.Sequences, all.Spilled.checks = w.operations, checks
	return &all, nil
}

func union[T comparable](list, more []T) []T {
	for _, one := range more {
		if !slices.Contains(list, one) {
			list = append(list, one)
		}
	}
	return list
}

// Len is how many steps were pushed and not cut, whether or not they have been joined since.
func (t *Script) Len() int { return t.joined + len(t.Steps) }

// CutTo is Cut for an earlier Len. It does nothing, and returns false, where the step after that has been joined to others.
func (t *Script) CutTo(n int) bool {
	if n >= t.settled {
		t.Cut(n - t.joined)
	}
	return n >= t.settled
}

// Close drops the file.
func (t *Script) Close() { t.spool.Close() }

// ViolationOf is Violation for one of the step's operations, nil if that is not the query of a constraint.
func (st *Step) ViolationOf(op *raftlog.Operation) func(found []types.Value) error {
	if len(st.Spilled.checks) > 0 {
		return st.Spilled.checks[op.SQL].violation
	}
	return st.Violation
}

// checked returns the tables that the queries in the file read, in order.
func (s Spilled) checked() (tables []uint32) {
	for _, c := range s.checks {
		tables = union(tables, c.tables)
	}
	slices.Sort(tables)
	return tables
}

// without returns s without the changes of some tables, and without the queries that read them.
func (s Spilled) without(names map[string]bool, tables func(uint32) bool) Spilled {
	s.weights, s.checks = maps.Clone(s.weights), maps.Clone(s.checks)
	maps.DeleteFunc(s.weights, func(table string, _ Weight) bool { return names[table] })
	maps.DeleteFunc(s.checks, func(_ string, c check) bool { return slices.ContainsFunc(c.tables, tables) })
	return s
}
