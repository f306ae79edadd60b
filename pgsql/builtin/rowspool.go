package builtin

import (
	"encoding/binary"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm/spill"
)

// spooledMark begins a value of row_set that has the number of a spool, whose records are lists of rows. No list has so many columns.
const spooledMark = 255

// spooledListBytes is the size of these lists.
const spooledListBytes = 32 << 10

// RowSpool is RowList for any number of rows. Many go to a temporary file, which only the queries of the same session can read.
type RowSpool struct {
	space  *spill.Space
	memory int64 // up to how many bytes it needs no file
	list   []byte
	spool  *spill.Spool
}

// NewRowSpool returns an empty one, which makes a file when it has more than some bytes.
func NewRowSpool(space *spill.Space, memory int64) *RowSpool {
	return &RowSpool{space: space, memory: memory}
}

// Add adds a copy of a row.
func (s *RowSpool) Add(row []types.Value) error {
	if s.list = appendRow(s.list, row); int64(len(s.list)) <= s.memory {
		return nil
	} else if s.spool == nil {
		s.spool, s.memory = s.space.NewSpool(0), spooledListBytes
	}
	return s.flush()
}

func (s *RowSpool) flush() (err error) {
	if len(s.list) > 0 {
		err = s.spool.Append(s.list)
	}
	s.list = nil
	return err
}

// Value is that of all rows, for row_set. It holds until Close.
func (s *RowSpool) Value() (types.Value, error) {
	switch {
	case s.spool != nil:
		return types.BlobValue(binary.AppendUvarint([]byte{spooledMark}, s.spool.Number())), s.flush()
	case s.list != nil:
		return types.BlobValue(s.list), nil
	}
	return types.Value{}, nil
}

// Close drops the file.
func (s *RowSpool) Close() { s.spool.Close() }

// spooledSet gives the rows of one list after the other.
type spooledSet struct {
	lists *spill.Reader
	*rowSet
}

// IsSpooled tells whether a value of row_set stands for a temporary file.
func IsSpooled(rows types.Value) bool { return len(rows.Bytes) > 0 && rows.Bytes[0] == spooledMark }

// spooledLists returns what reads the file of such a value.
func spooledLists(space *spill.Space, rows types.Value) (*spill.Reader, error) {
	number, _ := binary.Uvarint(rows.Bytes[1:])
	spool := space.Spool(number)
	if spool == nil {
		return nil, pgerr.New(pgerr.ProgramLimitExceeded, "too many rows of a transition table or of a WITH query for this use").
			WithHint("Write fewer rows at once, or raise polyreme.workspace_mem.")
	}
	return spool.NewReader(0, 2*spooledListBytes), nil
}

// EachList gives take the rows of such a value, as lists that RowList might have made. Each is valid for the call.
func EachList(space *spill.Space, rows types.Value, take func(list types.Value) error) error {
	lists, err := spooledLists(space, rows)
	for more := true; more && err == nil; {
		var list []byte
		if list, more, err = lists.Next(); more {
			err = take(types.BlobValue(list))
		}
	}
	return err
}

func spooledRows(space *spill.Space, rows types.Value) (Rows, error) {
	lists, err := spooledLists(space, rows)
	if err != nil {
		return nil, err
	}
	return &spooledSet{lists, &rowSet{}}, nil
}

func (s *spooledSet) Next() ([]types.Value, error) {
	if len(s.rest) == 0 {
		list, more, err := s.lists.Next()
		if !more {
			return nil, err
		}
		s.rowSet = rowsOf(types.BlobValue(list))
	}
	return s.rowSet.Next()
}
