package raftlog

import (
	"encoding/binary"

	"polyreme/pgsql/types"
)

// Rows are result rows in encoded form.
type Rows struct {
	Columns int
	Count   int
	Data    []byte
}

// Append adds one row of r.Columns values. A client's node also keeps rows of the executor so, whose values may have
// types.Value.Blanks. Those of an entry's result come from SQLite, and have none.
func (r *Rows) Append(row []types.Value) {
	for _, v := range row {
		if v.Blanks() > 0 {
			r.Data = types.AppendWithBlanks(r.Data, v)
		} else {
			r.Data = AppendValue(r.Data, v)
		}
	}
	r.Count++
}

// Next decodes the next row into dst, of length r.Columns, and takes it from r.
// The bytes of the values alias r.Data. It returns false after the last row.
func (r *Rows) Next(dst []types.Value) (bool, error) {
	if r.Count == 0 {
		return false, nil
	}
	in := reader{b: r.Data}
	for i := range dst[:r.Columns] {
		if len(in.b) == 0 || in.b[0] != types.BlanksTag {
			dst[i] = in.value()
		} else if v, rest, ok := types.CutWithBlanks(in.b); ok {
			dst[i], in.b = v, rest
		} else {
			in.fail("blanks")
		}
	}
	if in.err != nil {
		return false, in.err
	}
	r.Data = in.b
	r.Count--
	return true, nil
}

func (r *Rows) append(dst []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(r.Columns))
	dst = binary.AppendUvarint(dst, uint64(r.Count))
	return appendBytes(dst, r.Data)
}

func (r *Rows) read(in *reader) {
	r.Columns, r.Count = in.int(), in.int()
	r.Data = in.bytes()
	if len(r.Data) == 0 {
		r.Data = nil
	}
	if uint64(r.Columns)*uint64(r.Count) > uint64(len(r.Data)) || r.Columns == 0 && r.Count > 0 {
		in.fail("rows")
	}
}
