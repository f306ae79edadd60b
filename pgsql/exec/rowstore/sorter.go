package rowstore

import (
	"cmp"
	"math"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/spill"
)

// Key is a key of a sort.
type Key struct {
	Slot             expr.Slot
	Order            expr.Order
	Desc, NullsFirst bool
}

// Compare compares two values of the key, either of which may be NULL.
func (k *Key) Compare(a, b *types.Value) int {
	switch {
	case a.IsNull() && b.IsNull():
		return 0
	case a.IsNull() || b.IsNull():
		if a.IsNull() == k.NullsFirst {
			return -1
		}
		return 1
	case k.Desc:
		return k.Order.Compare(b, a)
	}
	return k.Order.Compare(a, b)
}

// Sorting says what a Sorter keeps of a row and how it orders rows. It is immutable.
type Sorting struct {
	keys    []Key
	convert []func(types.Value) types.Value // for each key: what is kept in the place of its value, or nil
	rest    []expr.Slot                     // whose values follow the keys in a record
	all     []expr.Slot                     // where the values of a record go
	// byPrefix tells that the only key is an integer, so that two prefixes are equal only where the keys are, or one is NULL.
	byPrefix bool
}

// NewSorting describes a sort that gives back the values of some slots.
func NewSorting(keys []Key, kept expr.Slots) *Sorting {
	s := &Sorting{keys: make([]Key, len(keys)), convert: make([]func(types.Value) types.Value, len(keys))}
	for i, k := range keys {
		s.keys[i] = k
		if s.convert[i], s.keys[i].Order = k.Order.SortKeys(); s.convert[i] != nil || !kept.Has(k.Slot) {
			s.all = append(s.all, expr.Discard)
		} else {
			s.all, kept = append(s.all, k.Slot), kept.Without(expr.SlotsOf(k.Slot))
		}
	}
	s.rest, s.byPrefix = kept.List(), len(keys) == 1 && keys[0].Order.OfIntegers()
	s.all = append(s.all, s.rest...)
	return s
}

// Slots returns those that Sorter.Next sets.
func (s *Sorting) Slots() []expr.Slot { return s.all }

// Sorter sorts rows. In memory it takes PostgreSQL's steps (tuplesort.c), so that rows with equal keys come in PostgreSQL's
// order. Beyond its memory it writes sorted runs, and merges them (Knuth, The Art of Computer Programming, 5.4).
type Sorter struct {
	Budget
	*Sorting
	// Bound, unless it is 0, is how many of the first rows are wanted.
	Bound int64
	// NotNull counts the rows whose first key is not NULL.
	NotNull int

	arena
	entries []sortEntry
	heap    bool // entries has only the first Bound rows so far, as a heap with the last of them on top
	given   int  // how many of entries Next has given
	record  []byte

	spool *spill.Spool // has the runs; nil while there are none
	runs  []*sortRun   // during a merge a heap, with the least record on top
	// merging tells that the run on top has given its record.
	merging bool
}

// sortEntry is a record, and a number that mostly decides a comparison by itself.
type sortEntry struct {
	prefix uint64
	record []byte
}

const (
	sortEntryBytes = 8 + sliceBytes
	// runsMergedMax is how many runs are merged at once.
	runsMergedMax = 64
	compareWork   = 30
)

// sortRun is a sorted part of the temporary file.
type sortRun struct {
	from, to int64
	reader   *spill.Reader
	head     sortEntry
}

// Spilled tells whether the rows did not fit into memory.
func (s *Sorter) Spilled() bool { return s.spool != nil }

// Bounded tells whether only the first Bound rows are being kept.
func (s *Sorter) Bounded() bool { return s.heap }

// Bytes returns the size of the rows: in the files if they did not fit into memory, and else there.
func (s *Sorter) Bytes() int64 {
	if s.spool != nil {
		return s.spool.Size()
	}
	return s.bytes + int64(len(s.entries))*sortEntryBytes
}

// Add adds the row that the slots have.
func (s *Sorter) Add(values []types.Value) {
	if s.record = s.record[:0]; !values[s.keys[0].Slot].IsNull() {
		s.NotNull++
	}
	for i := range s.keys {
		v := &values[s.keys[i].Slot]
		if convert := s.convert[i]; convert != nil {
			expr.Check(s.Meter.Charge(20 * len(v.Bytes)))
			key := convert(*v)
			v = &key
		}
		s.record = AppendValue(s.record, v)
	}
	e := s.entryOf(s.record)
	if s.heap && s.compare(e, s.entries[0]) >= 0 {
		return
	}
	s.record = Append(s.Meter, s.record, values, s.rest)
	expr.Check(s.Meter.Charge(len(s.record)))
	if s.heap {
		expr.Check(s.Meter.Admit(len(s.record) - cap(s.entries[0].record)))
		e.record = append(s.entries[0].record[:0], s.record...)
		s.replaceTop(e)
		return
	}
	e.record = s.keep(s.record)
	s.entries = append(s.entries, e)
	full := !s.fits(s.bytes+int64(len(s.entries))*sortEntryBytes, s.Space.SortBytes)
	if n := int64(len(s.entries)); s.Bound > 0 && s.spool == nil && (n-s.Bound > s.Bound || full && n > s.Bound) {
		s.makeHeap()
	} else if full {
		s.writeRun()
	}
}

func (s *Sorter) entryOf(record []byte) sortEntry {
	var v types.Value
	CutValue(record, &v)
	switch k := &s.keys[0]; {
	case v.IsNull() && k.NullsFirst:
		return sortEntry{0, record}
	case v.IsNull():
		return sortEntry{math.MaxUint64, record}
	case k.Desc:
		return sortEntry{^k.Order.Prefix(&v), record}
	default:
		return sortEntry{k.Order.Prefix(&v), record}
	}
}

func (s *Sorter) compare(a, b sortEntry) int {
	if a.prefix != b.prefix {
		return cmp.Compare(a.prefix, b.prefix)
	} else if s.byPrefix && a.prefix != 0 && a.prefix != math.MaxUint64 {
		return 0
	}
	return s.compareRecords(a.record, b.record)
}

func (s *Sorter) compareRecords(a, b []byte) int {
	var x, y types.Value
	for i := range s.keys {
		a, b = CutValue(a, &x), CutValue(b, &y)
		expr.Check(s.Meter.Charge(compareWork + len(x.Bytes)))
		if order := s.keys[i].Compare(&x, &y); order != 0 {
			return order
		}
	}
	return 0
}

// makeHeap keeps only the first Bound rows from now on. (make_bounded_heap)
func (s *Sorter) makeHeap() {
	all := s.entries
	s.entries, s.heap = nil, true
	for _, e := range all {
		if e.record = e.record[:len(e.record):len(e.record)]; int64(len(s.entries)) < s.Bound {
			at := len(s.entries)
			for s.entries = append(s.entries, e); at > 0 && s.compare(e, s.entries[(at-1)/2]) > 0; at = (at - 1) / 2 {
				s.entries[at] = s.entries[(at-1)/2]
			}
			s.entries[at] = e
		} else if s.compare(e, s.entries[0]) < 0 {
			s.replaceTop(e)
		}
	}
}

func (s *Sorter) replaceTop(e sortEntry) {
	at := 0
	for child := 1; child < len(s.entries); at, child = child, 2*child+1 {
		if child+1 < len(s.entries) && s.compare(s.entries[child], s.entries[child+1]) < 0 {
			child++
		}
		if s.compare(e, s.entries[child]) >= 0 {
			break
		}
		s.entries[at] = s.entries[child]
	}
	s.entries[at] = e
}

// Sort ends the adding.
func (s *Sorter) Sort() {
	switch {
	case s.heap:
		all := s.entries
		for n := len(all) - 1; n > 0; n-- {
			top, last := all[0], all[n]
			s.entries = all[:n]
			s.replaceTop(last)
			all[n] = top
		}
		s.entries = all
	case s.spool == nil:
		s.quickSort(s.entries)
	default:
		s.writeRun()
		waiting := s.runs
		for len(waiting) > runsMergedMax {
			merged := &sortRun{from: s.spool.Size()}
			s.beginMerge(waiting[:runsMergedMax])
			for record, ok := s.nextMerged(); ok; record, ok = s.nextMerged() {
				expr.Check(s.spool.Append(record))
			}
			merged.to = s.spool.Size()
			waiting = append(waiting[runsMergedMax:], merged)
		}
		s.beginMerge(waiting)
	}
}

func (s *Sorter) writeRun() {
	if s.spool == nil {
		s.spool = s.Space.NewSpool(0)
	}
	s.quickSort(s.entries)
	run := &sortRun{from: s.spool.Size()}
	for _, e := range s.entries {
		expr.Check(s.spool.Append(e.record))
		expr.Check(s.Meter.Charge(compareWork + len(e.record)))
	}
	run.to = s.spool.Size()
	s.reset()
	clear(s.entries)
	s.runs, s.entries = append(s.runs, run), s.entries[:0]
}

func (s *Sorter) beginMerge(runs []*sortRun) {
	s.runs, s.merging = nil, false
	for _, run := range runs {
		if run.reader = s.spool.NewReader(run.from, readBytes); s.advance(run) {
			s.runs = append(s.runs, run)
		}
	}
	for at := len(s.runs)/2 - 1; at >= 0; at-- {
		s.sink(at)
	}
}

// advance reads the next record of a run, and reports whether there was one.
func (s *Sorter) advance(run *sortRun) bool {
	if run.reader.Place() == run.to {
		run.reader = nil
		return false
	}
	run.head = s.entryOf(mustRead(run.reader))
	expr.Check(s.Meter.Charge(4*compareWork + len(run.head.record)))
	return true
}

// sink moves a run down the heap to its place. Of equal records that of the earlier run comes first.
func (s *Sorter) sink(at int) {
	before := func(a, b *sortRun) bool { return cmp.Or(s.compare(a.head, b.head), cmp.Compare(a.from, b.from)) < 0 }
	for child := 2*at + 1; child < len(s.runs); at, child = child, 2*child+1 {
		if child+1 < len(s.runs) && before(s.runs[child+1], s.runs[child]) {
			child++
		}
		if !before(s.runs[child], s.runs[at]) {
			return
		}
		s.runs[at], s.runs[child] = s.runs[child], s.runs[at]
	}
}

func (s *Sorter) nextMerged() (record []byte, ok bool) {
	if s.merging && len(s.runs) > 0 {
		if !s.advance(s.runs[0]) {
			s.runs[0], s.runs = s.runs[len(s.runs)-1], s.runs[:len(s.runs)-1]
		}
		s.sink(0)
	}
	if s.merging = true; len(s.runs) == 0 {
		return nil, false
	}
	return s.runs[0].head.record, true
}

// Next puts the next row into the slots, and reports whether there was one. Its values are valid until the next call.
func (s *Sorter) Next(values []types.Value) bool {
	var record []byte
	if s.spool != nil {
		var ok bool
		if record, ok = s.nextMerged(); !ok {
			return false
		}
	} else if s.given++; s.given <= len(s.entries) {
		record = s.entries[s.given-1].record
		expr.Check(s.Meter.Charge(compareWork))
	} else {
		return false
	}
	Cut(record, values, s.all)
	return true
}

// Close empties the sorter. It can be filled again.
func (s *Sorter) Close() {
	if s.spool != nil {
		s.spool.Close()
	}
	s.reset()
	if clear(s.entries); s.hold.Bytes() > 0 {
		s.entries = nil
	}
	s.hold.Close()
	s.NotNull = 0
	s.entries, s.heap, s.given, s.spool, s.runs = s.entries[:0], false, 0, nil, nil
}
