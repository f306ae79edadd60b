package builtin

import (
	"encoding/binary"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// rowSetColumnsMax is how many columns row_set has.
const rowSetColumnsMax = 200

// registerRowSets registers two functions: row_list makes one value of the
// rows of a sub-query, and row_set gives them back in FROM as m1, m2, ….
func registerRowSets(r *registry) {
	r.aggregates = append(r.aggregates, aggregateEntry{name: "row_list", make: func() Aggregate { return &rowList{} }})

	r.supportSet("row_set", 1, numbered("m", rowSetColumnsMax), func(e *Env, a []types.Value) (Rows, error) {
		if len(a) == 0 {
			return &rowSet{}, nil
		} else if IsSpooled(a[0]) {
			return spooledRows(e.conn.SpillSpace(), a[0])
		}
		return rowsOf(a[0]), nil
	})
}

// rowList is the number of columns in a byte, and the values of all rows.
type rowList struct{ values []byte }

func (l *rowList) Step(e *Env, a []types.Value) error {
	if l.values == nil {
		l.values = binary.BigEndian.AppendUint16(nil, uint16(len(a)))
	}
	size := 0
	for i := range a {
		size += valueOverhead + len(a[i].Bytes)
	}
	if err := e.meter.Extend(len(l.values), size); err != nil {
		return err
	}
	for i := range a {
		l.values = types.AppendTagged(l.values, a[i])
	}
	return nil
}

func (l *rowList) Result(*Env) (types.Value, error) {
	if l.values == nil {
		return types.Value{}, nil
	}
	return types.BlobValue(l.values), nil
}

// RowList makes the value of some rows that row_set gives back.
func RowList(rows [][]types.Value) types.Value {
	if len(rows) == 0 {
		return types.Value{}
	}
	var list []byte
	for _, row := range rows {
		list = appendRow(list, row)
	}
	return types.BlobValue(list)
}

func appendRow(list []byte, row []types.Value) []byte {
	if len(list) == 0 {
		list = binary.BigEndian.AppendUint16(list, uint16(len(row)))
	}
	for _, v := range row {
		list = types.AppendWithBlanks(list, v)
	}
	return list
}

type rowSet struct {
	row  []types.Value // as wide as the sub-query: there is one for each outer row
	rest []byte
}

func (s *rowSet) Next() ([]types.Value, error) {
	if len(s.rest) == 0 {
		return nil, nil
	}
	for i := range s.row {
		var ok bool
		if s.row[i], s.rest, ok = types.CutWithBlanks(s.rest); !ok {
			return nil, pgerr.New(pgerr.DataCorrupted, "rows of a sub-query are damaged")
		}
	}
	return s.row, nil
}

// rowsOf returns the rows of what row_list has made.
func rowsOf(v types.Value) *rowSet {
	if v.IsNull() {
		return &rowSet{}
	}
	return &rowSet{row: make([]types.Value, binary.BigEndian.Uint16(v.Bytes)), rest: v.Bytes[2:]}
}

// RowValues returns the values of the rows in what RowList has made, and how many rows these are.
func RowValues(v types.Value) (values []types.Value, rows int) {
	for set := rowsOf(v); ; rows++ {
		row, _ := set.Next()
		if row == nil {
			return values, rows
		}
		values = append(values, row...)
	}
}
