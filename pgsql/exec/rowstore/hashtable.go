package rowstore

import (
	"encoding/binary"
	"math"
	"math/bits"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/spill"
)

// Buckets finds records in memory by their hashes. The zero value is empty.
type Buckets struct {
	arena
	entries []bucketEntry
	heads   []int32 // for each bucket the number of its first entry, from 1
	shift   uint8   // what a hash is shifted by to give its bucket
}

type bucketEntry struct {
	record []byte
	hash   uint32
	next   int32
}

const bucketEntryBytes = sliceBytes + 8 + 8 // with its share of the heads

// Len returns the number of records.
func (b *Buckets) Len() int { return len(b.entries) }

// Bytes returns how much memory the records take.
func (b *Buckets) Bytes() int64 { return b.bytes + int64(len(b.entries))*bucketEntryBytes }

// Record returns the record with a number. The first that was added has the number 1.
func (b *Buckets) Record(n int) []byte { return b.entries[n-1].record }

// Insert adds a copy of a record, which can be found at once.
func (b *Buckets) Insert(hash uint64, record []byte) {
	b.add(hash, record)
	if len(b.entries) > len(b.heads) {
		b.link()
	} else {
		b.push(len(b.entries))
	}
}

func (b *Buckets) add(hash uint64, record []byte) {
	b.entries = append(b.entries, bucketEntry{record: b.keep(record), hash: uint32(hash >> 32)})
}

// link makes the buckets anew. The records of each are then in the order in which they were added.
func (b *Buckets) link() {
	size := bits.Len(uint(len(b.entries))) + 1
	b.heads, b.shift = make([]int32, 1<<size), uint8(32-size)
	for n := len(b.entries); n > 0; n-- {
		b.push(n)
	}
}

func (b *Buckets) push(n int) {
	e := &b.entries[n-1]
	head := &b.heads[e.hash>>b.shift]
	e.next, *head = *head, int32(n)
}

// Find returns the number of the first record with a hash, or 0.
func (b *Buckets) Find(hash uint64) int {
	if b.heads == nil {
		return 0
	}
	return b.from(b.heads[uint32(hash>>32)>>b.shift], uint32(hash>>32))
}

// FindNext returns the number of the next record with the hash of another, or 0.
func (b *Buckets) FindNext(n int) int { return b.from(b.entries[n-1].next, b.entries[n-1].hash) }

func (b *Buckets) from(n int32, hash uint32) int {
	for n != 0 && b.entries[n-1].hash != hash {
		n = b.entries[n-1].next
	}
	return int(n)
}

// Reset forgets all records.
func (b *Buckets) Reset() {
	b.reset()
	b.entries, b.heads = b.entries[:0], nil
}

// HashTable is filled with records, and then finds them by their hashes, in the order in which they were added. Beyond its
// memory all records go to a table in temporary files. So the rows that probe it keep their order in either case. Once it is
// sealed, several goroutines may search it.
type HashTable struct {
	Budget
	memory Buckets
	file   *spill.Table // nil while the records are in memory
	count  int
}

// Len returns the number of records.
func (t *HashTable) Len() int { return t.count }

// Add adds a copy of a record.
func (t *HashTable) Add(hash uint64, record []byte) {
	if t.count++; t.file != nil {
		expr.Check(t.file.Add(keyOf(uint32(hash>>32)), record))
		return
	}
	if t.memory.add(hash, record); t.fits(t.memory.Bytes(), t.Space.HashBytes) && t.count < math.MaxInt32/4 {
		return
	}
	t.file = spill.NewTable(t.Space)
	for i, e := range t.memory.entries {
		expr.Check(t.file.Add(keyOf(e.hash), e.record))
		expr.Check(t.Meter.Charge(100 + len(e.record)))
		t.memory.entries[i].record = nil
	}
	t.memory = Buckets{}
	t.hold.Close()
}

func keyOf(hash uint32) []byte { return binary.BigEndian.AppendUint32(make([]byte, 0, 4), hash) }

// Seal ends the filling.
func (t *HashTable) Seal() {
	if t.file != nil {
		expr.Check(t.file.Seal(t.Meter.Charge))
	} else {
		t.memory.link()
	}
}

// Close empties the table. It can be filled again.
func (t *HashTable) Close() {
	if t.file != nil {
		t.file.Close()
	}
	if t.memory.Reset(); t.hold.Bytes() > 0 {
		t.memory = Buckets{}
	}
	t.hold.Close()
	t.file, t.count = nil, 0
}

// Matches goes through some records of a HashTable. The zero value has none.
type Matches struct {
	// Number is that of the record that Next has given last, from 1.
	Number int
	Meter  *types.Meter
	table  *HashTable
	next   int
	all    bool
	scan   spill.Scan
}

// Find begins with the records that have a hash. Some others may be among them.
func (m *Matches) Find(t *HashTable, hash uint64) {
	if m.table, m.all = t, false; t.file != nil {
		m.scan.Find(t.file, keyOf(uint32(hash>>32)))
	} else {
		m.next = t.memory.Find(hash)
	}
}

// All begins with all records.
func (m *Matches) All(t *HashTable) {
	if m.table, m.all = t, true; t.file != nil {
		m.scan = t.file.All()
	} else {
		m.next = min(t.count, 1)
	}
}

// Stop leaves no records to go through.
func (m *Matches) Stop() { m.table = nil }

// Next returns a record, which is valid until the next call. ok is false after the last.
func (m *Matches) Next() (record []byte, ok bool) {
	t := m.table
	switch {
	case t == nil:
		return nil, false
	case t.file != nil:
		record, ok, err := m.scan.Next()
		expr.Check(err)
		expr.Check(m.Meter.Charge(1000))
		m.Number = int(m.scan.Number)
		return record, ok
	case m.next == 0:
		return nil, false
	}
	if m.Number = m.next; m.all {
		m.next = (m.next + 1) % (t.count + 1)
	} else {
		m.next = t.memory.FindNext(m.next)
	}
	return t.memory.Record(m.Number), true
}
