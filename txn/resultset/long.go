package resultset

import (
	"encoding/binary"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
)

// Head has the first rows of a long result in a temporary file, while the rest is made. The zero value has none.
type Head struct{ parts *spill.Spool } // each is its number of rows as a uvarint, and their values

// Take moves rows to the file.
func (h *Head) Take(space *spill.Space, rows *raftlog.Rows) error {
	if h.parts == nil {
		h.parts = space.NewSpool(0)
	}
	part := append(binary.AppendUvarint(make([]byte, 0, binary.MaxVarintLen64+len(rows.Data)), uint64(rows.Count)), rows.Data...)
	rows.Count, rows.Data = 0, rows.Data[:0]
	return h.parts.Append(part)
}

// Drop forgets them.
func (h *Head) Drop() {
	h.parts.Close()
	h.parts = nil
}

// Then returns them and the rest, and has none afterwards.
func (h *Head) Then(rest raftlog.Rows) Rows {
	if h.parts == nil {
		return NewValues(rest)
	}
	l := &long{Head: *h, next: h.parts.NewReader(0, 0), rest: rest, part: NewValues(raftlog.Rows{Columns: rest.Columns})}
	h.parts = nil
	return l
}

// long are the rows of Then.
type long struct {
	Head
	next *spill.Reader
	part *Values
	rest raftlog.Rows
}

// Next implements Rows.
func (l *long) Next() (bool, error) {
	for left := &l.part.left; left.Count == 0 && l.parts != nil; {
		part, more, err := l.next.Next()
		if err != nil {
			return false, err
		} else if more {
			count, n := binary.Uvarint(part)
			left.Count, left.Data = int(count), part[n:]
		} else {
			*left = l.rest
			l.Drop()
		}
	}
	return l.part.Next()
}

// Column implements Rows.
func (l *long) Column(i int) types.Value { return l.part.Column(i) }

// Close implements Rows.
func (l *long) Close() { l.Drop() }
