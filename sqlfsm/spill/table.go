package spill

import (
	"bytes"
	"encoding/binary"
	"sort"

	"polyreme/memory"
)

const (
	// rowBytes and keyBytes are what a row and a distinct key take in memory besides their bytes, about.
	rowBytes = 24
	keyBytes = 64
	// fenceBytes is how far apart the places are that a table on disk has in memory.
	fenceBytes = 1 << 10
)

// Table is a hash table of rows, which are numbered from 1 as they are added. A key may have many, and the empty one has none.
// All rows are added before any is read. Then several goroutines may scan it.
//
// On disk it has its rows twice: in the order of their numbers, and sorted by AppendKey.
type Table struct {
	space *Space // nil: it stays in memory
	count int64

	bytes  []byte // the key and the value of each row
	rows   []row
	chains map[string]chain
	size   int64 // of these
	hold   memory.Hold

	all    *Spool  // nil while it is in memory
	sorter *Sorter // until it is sealed
	sorted *Spool
	fences []fence
	record []byte
}

// row is where one is in Table.bytes. next is the number of the next one with its key, or 0.
type row struct {
	value, end int
	next       int
}

// chain has the numbers of the first and the last row of a key.
type chain struct{ first, last int }

// fence is the place of a record in Table.sorted, with the hash of its key.
type fence struct {
	hash uint64
	at   int64
}

// NewTable returns an empty one. The space may be nil.
func NewTable(space *Space) *Table { return &Table{space: space, chains: map[string]chain{}} }

// AppendKey appends what a record begins with that is to be sorted next to the others of its key: a hash (FNV-1a), the
// key's length, and the key.
func AppendKey(dst, key []byte) []byte {
	hash := uint64(14695981039346656037)
	for _, c := range key {
		hash = (hash ^ uint64(c)) * 1099511628211
	}
	return append(binary.AppendUvarint(binary.BigEndian.AppendUint64(dst, hash), uint64(len(key))), key...)
}

// CutKey returns what AppendKey has written of a record, and the rest.
func CutKey(record []byte) (key, rest []byte) {
	size, n := binary.Uvarint(record[8:])
	return record[:8+n+int(size)], record[8+n+int(size):]
}

// Add adds a copy of a row.
func (t *Table) Add(key, value []byte) error {
	if t.count++; t.all != nil {
		return t.write(t.count, key, value)
	}
	t.bytes = append(append(t.bytes, key...), value...)
	t.rows = append(t.rows, row{value: len(t.bytes) - len(value), end: len(t.bytes)})
	t.size += int64(rowBytes + len(key) + len(value))
	if c, known := t.chains[string(key)]; known {
		t.rows[c.last-1].next = len(t.rows)
		t.chains[string(key)] = chain{c.first, len(t.rows)}
	} else if len(key) > 0 {
		t.chains[string(key)] = chain{len(t.rows), len(t.rows)}
		t.size += int64(keyBytes + len(key))
	}
	if t.space == nil || t.size <= t.space.HashBytes && t.hold.Fits(t.space.Account, t.size) {
		return nil
	}
	defer t.hold.Close()
	return t.spill()
}

// spill moves the rows to disk.
func (t *Table) spill() error {
	t.all, t.sorter, t.chains = t.space.NewSpool(0), t.space.NewSorter(t.space.HashBytes), nil
	from := 0
	for i, r := range t.rows {
		if err := t.write(int64(i+1), t.bytes[from:r.value], t.bytes[r.value:r.end]); err != nil {
			return err
		}
		from = r.end
	}
	t.bytes, t.rows = nil, nil
	return nil
}

func (t *Table) write(number int64, key, value []byte) error {
	if err := t.all.Append(value); err != nil || len(key) == 0 {
		return err
	}
	t.record = append(binary.BigEndian.AppendUint64(AppendKey(t.record[:0], key), uint64(number)), value...)
	return t.sorter.Add(t.record)
}

// Seal ends the adding. charge is Sorter.Drain's. It is idempotent.
func (t *Table) Seal(charge func(bytes int) error) error {
	if t.all == nil || t.sorted != nil {
		return nil
	}
	t.sorted = t.space.NewSpool(0)
	return t.sorter.Drain(charge, func(record []byte) error {
		if at := t.sorted.Size(); len(t.fences) == 0 || at-t.fences[len(t.fences)-1].at >= fenceBytes {
			t.fences = append(t.fences, fence{headOf(record), at})
		}
		return t.sorted.Append(record)
	})
}

// Close drops the files. It is idempotent.
func (t *Table) Close() {
	t.hold.Close()
	t.all.Close()
	t.sorter.Close()
	t.sorted.Close()
}

// Scan goes over some rows of a sealed table, in the order of their numbers.
type Scan struct {
	Number int64 // of the row that Next has given last

	table  *Table
	byKey  bool
	next   int     // the number of the next row in memory, 0 for none
	reader *Reader // on disk; nil at the end
	key    []byte  // that its records begin with there
	idle   *Reader // that the last search has left
}

// All returns a scan of all rows.
func (t *Table) All() Scan {
	if t.all != nil {
		return Scan{table: t, reader: t.all.NewReader(0, bufferBytes)}
	}
	return Scan{table: t, next: min(1, len(t.rows))}
}

// Find makes s a scan of the rows of a key. It uses the memory of its last search again.
func (s *Scan) Find(t *Table, key []byte) {
	*s = Scan{table: t, byKey: true, next: t.chains[string(key)].first, key: s.key, idle: s.idle}
	if len(t.fences) == 0 {
		return
	}
	if s.idle == nil || s.idle.spool != t.sorted {
		s.idle = t.sorted.NewReader(0, 2*fenceBytes)
	}
	s.key, s.reader = AppendKey(s.key[:0], key), s.idle
	hash := headOf(s.key)
	s.reader.MoveTo(t.fences[max(sort.Search(len(t.fences), func(i int) bool { return t.fences[i].hash >= hash })-1, 0)].at)
}

// Next returns the value of a row, which is valid until the next call; ok is false at the end.
func (s *Scan) Next() (value []byte, ok bool, err error) {
	switch {
	case s.next > 0:
		r := s.table.rows[s.next-1]
		if s.Number, s.next = int64(s.next), r.next; !s.byKey {
			s.next = int(s.Number+1) % (len(s.table.rows) + 1)
		}
		return s.table.bytes[r.value:r.end], true, nil
	case s.reader == nil:
		return nil, false, nil
	case !s.byKey:
		s.Number++
		return s.reader.Next()
	}
	for {
		record, more, err := s.reader.Next()
		if rest, found := bytes.CutPrefix(record, s.key); found {
			s.Number = int64(binary.BigEndian.Uint64(rest))
			return rest[8:], true, nil
		}
		if !more || bytes.Compare(record, s.key) > 0 {
			s.reader = nil
			return nil, false, err
		}
	}
}
