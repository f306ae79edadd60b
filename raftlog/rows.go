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

// AppendRow is AppendValues for a row of the executor, whose values may have types.Value.Blanks. No entry has such a row.
func AppendRow(dst []byte, row []types.Value) []byte {
	for _, v := range row {
		if v.Blanks() > 0 {
			dst = types.AppendWithBlanks(dst, v)
		} else {
			dst = AppendValue(dst, v)
		}
	}
	return dst
}

// DecodeRow is DecodeValues for what AppendRow has written.
func DecodeRow(b []byte, dst []types.Value) (rest []byte, err error) {
	in := reader{b: b}
	for i := range dst {
		if len(in.b) == 0 || in.b[0] != types.BlanksTag {
			in.valueInto(&dst[i])
		} else if v, rest, ok := types.CutWithBlanks(in.b); ok {
			dst[i], in.b = v, rest
		} else {
			in.fail("blanks")
		}
	}
	return in.b, in.err
}

// Append adds one row of r.Columns values.
func (r *Rows) Append(row []types.Value) {
	r.Data = AppendRow(r.Data, row)
	r.Count++
}

// Next decodes the next row into dst, of length r.Columns, and takes it from r.
// The bytes of the values alias r.Data. It returns false after the last row.
func (r *Rows) Next(dst []types.Value) (bool, error) {
	if r.Count == 0 {
		return false, nil
	}
	rest, err := DecodeRow(r.Data, dst[:r.Columns])
	if err != nil {
		return false, err
	}
	r.Data = rest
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
