package session

import (
	"sort"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm/spill"
)

// markBytes is how far apart the rows are whose places a rowStore has in memory.
const markBytes = 4 << 10

// rowStore has rows by their numbers, from 1 on: in memory up to work_mem, and then in a temporary file.
type rowStore struct {
	space  *spill.Space
	spool  *spill.Spool
	count  int64
	marks  []rowMark // the first is that of the first row that is not forgotten
	record []byte

	reader *spill.Reader
	next   int64 // the number of the row that reader gives
	row    []types.Value
}

// rowMark is the place of a row in the spool.
type rowMark struct{ number, at int64 }

func newRowStore(space *spill.Space, columns int) *rowStore {
	s := &rowStore{space: space, row: make([]types.Value, columns)}
	s.forget()
	return s
}

// forget drops the rows so far. Later ones go on with the next number.
func (s *rowStore) forget() {
	s.spool.Close()
	s.spool, s.marks, s.next = s.space.NewSpool(s.space.SortBytes), nil, s.count+1
	s.reader = s.spool.NewReader(0, 2*markBytes)
}

// add adds a copy of a row.
func (s *rowStore) add(row []types.Value) error {
	if at := s.spool.Size(); s.marks == nil || at-s.marks[len(s.marks)-1].at >= markBytes {
		s.marks = append(s.marks, rowMark{s.count + 1, at})
	}
	s.record = s.record[:0]
	for _, v := range row {
		s.record = types.AppendWithBlanks(s.record, v)
	}
	err := s.spool.Append(s.record)
	if err == nil {
		s.count++
	}
	return err
}

// has tells whether a row that was added is not forgotten.
func (s *rowStore) has(number int64) bool { return s.marks != nil && number >= s.marks[0].number }

// get returns a row that it has, which is valid until the next call.
func (s *rowStore) get(number int64) ([]types.Value, error) {
	if number == s.next-1 {
		return s.row, nil
	}
	if number != s.next {
		mark := s.marks[sort.Search(len(s.marks), func(i int) bool { return s.marks[i].number > number })-1]
		s.reader.MoveTo(mark.at)
		s.next = mark.number
	}
	var record []byte
	var ok bool
	for ; s.next <= number; s.next++ {
		var err error
		if record, ok, err = s.reader.Next(); err != nil {
			s.next = -1
			return nil, err
		}
	}
	for i := 0; ok && i < len(s.row); i++ {
		s.row[i], record, ok = types.CutWithBlanks(record)
	}
	if !ok {
		s.next = -1
		return nil, pgerr.New(pgerr.IOError, "a temporary file is damaged")
	}
	return s.row, nil
}

func (s *rowStore) close() { s.spool.Close() }

// storedRows are all rows of a store of their own, as txn.Rows.
type storedRows struct {
	store *rowStore
	at    int64
}

func (r *storedRows) Next() (bool, error) {
	if r.at == r.store.count {
		return false, nil
	}
	r.at++
	_, err := r.store.get(r.at)
	return err == nil, err
}

func (r *storedRows) Column(i int) types.Value { return r.store.row[i] }

func (r *storedRows) Close() { r.store.close() }

// rowQueue has rows that are read once, those of a function or of a query in one: the first in memory, the rest in a
// temporary file.
type rowQueue struct {
	space *spill.Space
	room  int64 // bytes of memory that are left
	first [][]types.Value
	rest  *storedRows
}

// add adds a row, which it may keep.
func (s *rowQueue) add(row []types.Value) error {
	if s.room > 0 {
		s.first, s.room = append(s.first, row), s.room-types.Footprint(row)
		return nil
	} else if s.rest == nil {
		s.rest = &storedRows{store: newRowStore(s.space, len(row))}
	}
	return s.rest.store.add(row)
}

// Next implements builtin.Rows and plpgsql.Rest.
func (s *rowQueue) Next() (row []types.Value, err error) {
	if len(s.first) > 0 {
		row, s.first = s.first[0], s.first[1:]
		return row, nil
	} else if s.rest == nil {
		return nil, nil
	} else if more, err := s.rest.Next(); !more {
		return nil, err
	}
	return types.CloneRow(s.rest.store.row), nil
}

// Drop implements builtin.KeptRows and plpgsql.Rest.
func (s *rowQueue) Drop() {
	if s.rest != nil {
		s.rest.Close()
	}
}
