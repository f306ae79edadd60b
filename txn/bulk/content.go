package bulk

import (
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
)

// List is some records for the tree with a number (sqlite/records.go).
type List struct {
	Tree, Records int
	Bytes         []byte
}

// recordOverhead is what storing a record counts for in a piece, besides its bytes.
const recordOverhead = 32

// Full tells whether a list of so many bytes and records is enough for a piece of some size.
func Full(bytes, records int, pieceBytes int64) bool {
	return int64(bytes+records*recordOverhead) >= pieceBytes
}

// Lister makes lists of the records for one tree of a build.
type Lister struct {
	Tree       int
	PieceBytes int64
	Take       func(List) error // The list is valid for the call.

	list List
}

// Add adds the record of some values. rowid is 0 for a key.
func (l *Lister) Add(rowid int64, values ...types.Value) error {
	l.list.Bytes = sqlite.AppendRecord(l.list.Bytes, rowid, values)
	if l.list.Records++; Full(len(l.list.Bytes), l.list.Records, l.PieceBytes) {
		return l.Flush()
	}
	return nil
}

// Flush ends the current list.
func (l *Lister) Flush() error {
	list := l.list
	if l.list = (List{Bytes: list.Bytes[:0]}); list.Records == 0 {
		return nil
	}
	list.Tree = l.Tree
	return l.Take(list)
}

// Content keeps the lists of a build in a temporary file. The state that they were read from can then go before they are sent: it would keep
// all pieces in the write-ahead log.
type Content struct {
	Bytes, Records int64

	file  *spill.Spool
	from  int64
	lists []List // without their bytes
}

// NewContent begins one at the end of a file. Nothing else may be appended to that file until the content is complete.
func NewContent(file *spill.Spool) *Content { return &Content{file: file, from: file.Size()} }

// Add keeps a list.
func (c *Content) Add(list List) error {
	c.Bytes, c.Records = c.Bytes+int64(len(list.Bytes)), c.Records+int64(list.Records)
	c.lists = append(c.lists, List{Tree: list.Tree, Records: list.Records})
	return c.file.Append(list.Bytes)
}

// Each gives take the lists in order. Each is valid for the call.
func (c *Content) Each(take func(List) error) (err error) {
	const readAhead = 64 << 10
	reader := c.file.NewReader(c.from, readAhead)
	for _, list := range c.lists {
		if list.Bytes, _, err = reader.Next(); err == nil {
			err = take(list)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
