package rowstore

import (
	"polyreme/pgsql/exec/expr"
	"polyreme/sqlfsm/spill"
)

// List is a list of records that grows at its end, and that any number of cursors read in any order.
type List struct {
	Budget
	arena
	memory [][]byte     // the first records
	spool  *spill.Spool // the others; nil while there are none
	places []int64      // in spool, of every placeStride-th record there
	count  int
}

// placeStride is how many records a cursor may have to read to find one in the temporary file.
const placeStride = 64

// Len returns the number of records.
func (l *List) Len() int { return l.count }

// Bytes returns the size of the records, and whether some are in a temporary file.
func (l *List) Bytes() (size int64, spilled bool) {
	if l.spool == nil {
		return l.bytes, false
	}
	return l.bytes + l.spool.Size(), true
}

// Add appends a copy of a record.
func (l *List) Add(record []byte) {
	if l.count++; l.spool == nil && l.fits(l.bytes+int64(len(l.memory)*sliceBytes), l.Space.SortBytes) {
		l.memory = append(l.memory, l.keep(record))
		return
	}
	if l.spool == nil {
		l.spool = l.Space.NewSpool(0)
	}
	if (l.count-1-len(l.memory))%placeStride == 0 {
		l.places = append(l.places, l.spool.Size())
	}
	expr.Check(l.spool.Append(record))
}

// Close empties the list. It can be filled again.
func (l *List) Close() {
	if l.spool != nil {
		l.spool.Close()
	}
	if l.reset(); l.hold.Bytes() > 0 {
		l.memory = nil
	}
	l.hold.Close()
	l.memory, l.spool, l.places, l.count = l.memory[:0], nil, l.places[:0], 0
}

// Cursor reads a List. The zero value is ready for use.
type Cursor struct {
	reader *spill.Reader
	spool  *spill.Spool // that the reader reads
	next   int          // the number of the record in the file that the reader gives next
	record []byte       // the one before that
}

// At returns the record with a number. It is valid until the cursor reads another, or the list is emptied.
func (c *Cursor) At(l *List, n int) []byte {
	if n < len(l.memory) {
		return l.memory[n]
	}
	if c.spool != l.spool {
		*c = Cursor{reader: l.spool.NewReader(0, readBytes), spool: l.spool}
	}
	if n -= len(l.memory); n < c.next-1 || n/placeStride > c.next/placeStride+1 {
		c.reader.MoveTo(l.places[n/placeStride])
		c.next = n - n%placeStride
	}
	for ; c.next <= n; c.next++ {
		c.record = mustRead(c.reader)
	}
	return c.record
}
