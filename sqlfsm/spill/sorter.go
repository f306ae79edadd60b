package spill

import (
	"bytes"
	"cmp"
	"container/heap"
	"encoding/binary"
	"slices"

	"polyreme/memory"
)

const (
	// waysMax is how many runs are merged at once, each through runAheadBytes of memory.
	waysMax       = 64
	runAheadBytes = 16 << 10
	entryBytes    = 24
)

// Sorter orders records by their bytes: it sorts as many as fit its memory, writes them as a run, and merges the runs in the
// end (Knuth, The Art of Computer Programming, 5.4).
type Sorter struct {
	memory  int64
	hold    memory.Hold
	records []byte // of the next run
	entries []entry
	spool   *Spool // has the runs
	runs    []run
}

// entry is where a record is, with its first bytes as a number.
type entry struct {
	head     uint64
	from, to int
}

type run struct{ from, to int64 }

// NewSorter returns an empty one that takes about so many bytes of memory.
func (s *Space) NewSorter(memory int64) *Sorter { return &Sorter{memory: memory, spool: s.NewSpool(0)} }

// Add adds a copy of a record.
func (s *Sorter) Add(record []byte) error {
	s.entries = append(s.entries, entry{headOf(record), len(s.records), len(s.records) + len(record)})
	s.records = append(s.records, record...)
	if size := int64(len(s.records) + entryBytes*len(s.entries)); size < s.memory && s.hold.Fits(s.spool.space.Memory(), size) {
		return nil
	}
	return s.writeRun(s.inMemory)
}

func headOf(record []byte) uint64 {
	var head [8]byte
	copy(head[:], record)
	return binary.BigEndian.Uint64(head[:])
}

// inMemory gives take the records of the next run in order, and forgets them.
func (s *Sorter) inMemory(take func([]byte) error) error {
	slices.SortFunc(s.entries, func(a, b entry) int {
		if a.head != b.head {
			return cmp.Compare(a.head, b.head)
		}
		return bytes.Compare(s.records[a.from:a.to], s.records[b.from:b.to])
	})
	for _, e := range s.entries {
		if err := take(s.records[e.from:e.to]); err != nil {
			return err
		}
	}
	s.records, s.entries = s.records[:0], s.entries[:0]
	return nil
}

func (s *Sorter) writeRun(source func(take func([]byte) error) error) error {
	from := s.spool.Size()
	err := source(s.spool.Append)
	s.runs = append(s.runs, run{from, s.spool.Size()})
	return err
}

// Drain gives take all records in order, and closes the sorter. charge is told the bytes of each record that is
// merged, and may end that.
func (s *Sorter) Drain(charge func(bytes int) error, take func(record []byte) error) error {
	defer s.Close()
	if s.runs == nil {
		return s.inMemory(take)
	}
	if err := s.writeRun(s.inMemory); err != nil {
		return err
	}
	s.records, s.entries = nil, nil
	for len(s.runs) > waysMax {
		some := s.runs[:min(waysMax, len(s.runs)-waysMax+1)]
		s.runs = s.runs[len(some):]
		if err := s.writeRun(func(take func([]byte) error) error { return s.merge(some, charge, take) }); err != nil {
			return err
		}
	}
	return s.merge(s.runs, charge, take)
}

func (s *Sorter) merge(runs []run, charge func(bytes int) error, take func([]byte) error) error {
	var ways ways
	for _, r := range runs {
		w := &way{reader: s.spool.NewReader(r.from, runAheadBytes), end: r.to}
		if more, err := w.advance(); err != nil {
			return err
		} else if more {
			ways = append(ways, w)
		}
	}
	for heap.Init(&ways); len(ways) > 0; {
		least := ways[0]
		if err := cmp.Or(charge(len(least.record)), take(least.record)); err != nil {
			return err
		}
		if more, err := least.advance(); err != nil {
			return err
		} else if more {
			heap.Fix(&ways, 0)
		} else {
			heap.Pop(&ways)
		}
	}
	return nil
}

// Close drops the records. It is idempotent, and takes nil.
func (s *Sorter) Close() {
	if s != nil {
		s.spool.Close()
		s.hold.Close()
		s.records, s.entries, s.runs = nil, nil, nil
	}
}

// way is a run that is being merged, at its least record that is left.
type way struct {
	reader *Reader
	end    int64
	record []byte
}

func (w *way) advance() (more bool, err error) {
	if w.reader.Place() == w.end {
		return false, nil
	}
	w.record, more, err = w.reader.Next()
	return more, err
}

// ways is a heap.Interface.
type ways []*way

func (w ways) Len() int           { return len(w) }
func (w ways) Less(i, j int) bool { return bytes.Compare(w[i].record, w[j].record) < 0 }
func (w ways) Swap(i, j int)      { w[i], w[j] = w[j], w[i] }
func (w *ways) Push(x any)        { *w = append(*w, x.(*way)) }

func (w *ways) Pop() any {
	last := (*w)[len(*w)-1]
	*w = (*w)[:len(*w)-1]
	return last
}
