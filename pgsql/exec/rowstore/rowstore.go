// Package rowstore holds the rows of the executor's operators: in a List, in a Sorter, or in a HashTable. Each keeps to the
// memory that work_mem and the node's budget give it, and puts what is beyond that into the temporary files of sqlfsm/spill.
//
// A row is a record: the values of some slots, one after the other. Values that are read from a record alias it.
//
// Like the rest of the executor, the package reports errors by expr.Fail.
package rowstore

import (
	"encoding/binary"
	"math"

	"polyreme/memory"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/spill"
)

// Budget is what a store may use.
type Budget struct {
	Space *spill.Space
	Meter *types.Meter // it ends long work when the query is canceled
	hold  memory.Hold
}

// fits tells whether a store may have a size in memory, of which the settings allow some bytes.
func (b *Budget) fits(size, allowed int64) bool {
	return size < allowed && b.hold.Fits(b.Space.Account, size)
}

// shortInt tags an integer of four bytes. Other values are tagged by their types.Kind, or by types.BlanksTag.
const shortInt = 0xff

// AppendValue appends a value to a record.
func AppendValue(record []byte, v *types.Value) []byte {
	switch v.Kind {
	case types.Null:
		return append(record, byte(types.Null))
	case types.Int:
		if n := v.Int64(); n == int64(int32(n)) {
			return binary.LittleEndian.AppendUint32(append(record, shortInt), uint32(n))
		}
		return binary.LittleEndian.AppendUint64(append(record, byte(types.Int)), uint64(v.Int64()))
	case types.Float:
		return binary.LittleEndian.AppendUint64(append(record, byte(types.Float)), math.Float64bits(v.Float64()))
	}
	if v.Blanks() > 0 {
		return types.AppendWithBlanks(record, *v)
	}
	return append(binary.AppendUvarint(append(record, byte(v.Kind)), uint64(len(v.Bytes))), v.Bytes...)
}

// CutValue reads the first value of a record, and returns the rest.
func CutValue(record []byte, v *types.Value) []byte {
	switch kind := types.Kind(record[0]); kind {
	case shortInt:
		v.Set(types.Int, int64(int32(binary.LittleEndian.Uint32(record[1:]))), nil)
		return record[5:]
	case types.Null:
		*v = types.Value{}
		return record[1:]
	case types.Int, types.Float:
		v.Set(kind, int64(binary.LittleEndian.Uint64(record[1:])), nil)
		return record[9:]
	case types.BlanksTag:
		*v, record, _ = types.CutWithBlanks(record)
		return record
	default:
		size, n := uint64(record[1]), 1
		if size >= 0x80 {
			size, n = binary.Uvarint(record[1:])
		}
		end := 1 + n + int(size)
		v.Set(kind, 0, record[1+n:end:end])
		return record[end:]
	}
}

// Append appends the values of some slots to a record.
func Append(meter *types.Meter, record []byte, values []types.Value, slots []expr.Slot) []byte {
	for _, slot := range slots {
		if size := len(record) + len(values[slot].Bytes); size > cap(record) {
			expr.Check(meter.Admit(2 * size)) // Whoever keeps the record copies it.
		}
		record = AppendValue(record, &values[slot])
	}
	return record
}

// Cut reads the first values of a record into some slots, and returns the rest.
func Cut(record []byte, values []types.Value, slots []expr.Slot) []byte {
	for _, slot := range slots {
		record = CutValue(record, &values[slot])
	}
	return record
}

// arena keeps records in blocks of memory that do not move.
type arena struct {
	block []byte
	bytes int64 // of all records
}

const (
	blockBytesMin = 256
	blockBytesMax = 64 << 10
	sliceBytes    = 24 // that a reference to a record takes
	// readBytes is how much of a temporary file is read at once.
	readBytes = 16 << 10
)

// keep returns a copy of a record.
func (a *arena) keep(record []byte) []byte {
	a.bytes += int64(len(record))
	if len(record) > blockBytesMax/4 {
		return append([]byte(nil), record...)
	}
	if len(record) > cap(a.block)-len(a.block) {
		a.block = make([]byte, 0, max(min(2*cap(a.block), blockBytesMax), blockBytesMin, len(record)))
	}
	a.block = append(a.block, record...)
	return a.block[len(a.block)-len(record):]
}

// reset forgets all records, and uses the last block again.
func (a *arena) reset() { a.block, a.bytes = a.block[:0], 0 }

// mustRead returns the next record of a temporary file, which has one.
func mustRead(r *spill.Reader) []byte {
	record, _, err := r.Next()
	expr.Check(err)
	return record
}
