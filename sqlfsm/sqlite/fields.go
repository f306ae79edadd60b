package sqlite

import (
	"encoding/binary"
	"math"
	"slices"
	"unsafe"

	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// The fields of a record: https://sqlite.org/fileformat2.html#record_format

// fieldReader implements storage.Reader.
type fieldReader struct {
	cursor *treeCursor
	rowids []int   // the slots that get the rowid
	fields []field // by their places
}

// field is a column that is read.
type field struct {
	place, slot int
	real        bool        // SQLite stores a whole number of such a column as an integer
	nullOnly    bool        // storage.Column.NullOnly
	missing     types.Value // of the rows that were stored before the column was added (columns.go)
}

// Select implements storage.Cursor. It must follow Open before the connection runs another statement.
func (k *treeCursor) Select(columns []storage.Column) (storage.Reader, error) {
	r := &fieldReader{cursor: k, fields: make([]field, 0, len(columns))}
	all := unsafe.Slice(at[lib.TColumn](k.table.FaCol), k.table.FnCol)
	if k.table.FnNVCol != k.table.FnCol {
		return nil, definitionError("a table has columns that are not stored: " + k.tree.Name)
	}
	number := 0
	for _, c := range columns {
		if c.Name == storage.RowID {
			r.rowids = append(r.rowids, c.Slot)
			continue
		}
		if number = columnNamed(all, c.Name, max(number, 0)); number < 0 {
			return nil, definitionError("no such column: " + k.tree.Name + "." + c.Name)
		}
		if number == int(k.table.FiPKey) {
			r.rowids = append(r.rowids, c.Slot)
			continue
		}
		f := field{place: number, slot: c.Slot, nullOnly: c.NullOnly, real: all[number].Faffinity == lib.SQLITE_AFF_REAL}
		if k.index != nil {
			if f.place = slices.Index(unsafe.Slice(at[int16](k.index.FaiColumn), k.fields), int16(number)); f.place < 0 {
				return nil, definitionError("no such key: " + k.tree.Name + "." + c.Name)
			}
		} else if all[number].FiDflt != 0 {
			var err error
			if f.missing, err = k.conn.missingValue(k.table, &all[number]); err != nil {
				return nil, err
			}
		}
		r.fields = append(r.fields, f)
	}
	slices.SortFunc(r.fields, func(a, b field) int { return a.place - b.place })
	return r, nil
}

// columnNamed returns the number of a column, or -1. It looks from a number on, since columns are mostly asked for in order.
func columnNamed(all []lib.TColumn, name string, from int) int {
	for i := range all {
		if n := (from + i) % len(all); borrowedString(all[n].FzCnName) == name {
			return n
		}
	}
	return -1
}

// missingValue computes the default of a column as SQLite does for a record that lacks it (sqlite3ColumnDefault).
func (c *Conn) missingValue(table *lib.TTable, column *lib.TColumn) (v types.Value, err error) {
	*at[uintptr](c.scratch) = 0
	x := columnExpr(c.tls, uintptr(unsafe.Pointer(table)), uintptr(unsafe.Pointer(column)))
	if rc := valueFromExpr(c.tls, c.db, x, lib.SQLITE_UTF8, uint8(column.Faffinity), c.scratch); rc != lib.SQLITE_OK {
		return v, failCode(rc, "read the default of a column")
	}
	if p := *at[uintptr](c.scratch); p != 0 {
		v = cellValue(c.tls, at[cell](p)).Clone()
		lib.Xsqlite3_value_free(c.tls, p)
	}
	if v.Kind == types.Int && column.Faffinity == lib.SQLITE_AFF_REAL {
		v = types.FloatValue(float64(v.Int64()))
	}
	return v, nil
}

// Read implements storage.Reader.
func (r *fieldReader) Read(slots []types.Value) (err error) {
	k := r.cursor
	for _, slot := range r.rowids {
		slots[slot].Set(types.Int, k.RowID(), nil)
	}
	if len(r.fields) == 0 {
		return nil
	}
	record := k.record
	headerBytes, next := recordVarint(record, 0)
	if headerBytes > uint64(k.size) {
		return errDamagedCell
	}
	offset, header := int(headerBytes), record
	if offset <= len(record) {
		header = record[:offset]
	} else if header, err = k.overflow(0, offset); err != nil {
		return err
	}
	place := 0
	for i := range r.fields {
		f := &r.fields[i]
		for ; place < f.place && next < len(header) && header[next] < 0x80; place, next = place+1, next+1 {
			offset += int(shortSizes[header[next]&0x7f])
		}
		var serial uint64
		for size := 0; place <= f.place; place++ {
			if next >= len(header) {
				r.readMissing(slots, i)
				return nil
			}
			serial, next = recordVarint(header, next)
			offset, size = offset+size, serialSize(serial)
		}
		var data []byte
		end := offset + serialSize(serial)
		if end <= len(record) {
			data = record[offset:end:end]
		} else if end == offset || f.nullOnly && serial >= 12 { // The header tells all, so no overflow page is read.
			data = record[:0:0]
		} else if data, err = k.overflow(offset, end-offset); err != nil {
			return err
		}
		v := &slots[f.slot]
		if decodeField(v, serial, data); f.real && v.Kind == types.Int {
			*v = types.FloatValue(float64(v.Int64()))
		}
		offset = end
	}
	return nil
}

// readMissing sets the fields from one on, which the record lacks.
func (r *fieldReader) readMissing(slots []types.Value, from int) {
	for _, f := range r.fields[from:] {
		slots[f.slot] = f.missing
	}
}

// recordReader reads the fields of a whole record one after the other.
type recordReader struct {
	record                []byte
	header, serial, value int // where the header ends, and where the next serial type and the next value are
}

// next reads a field. It reports false at the end of the record, and where that is damaged.
func (r *recordReader) next(v *types.Value) bool {
	if r.header == 0 {
		header, at := recordVarint(r.record, 0)
		r.header = int(min(header, uint64(len(r.record))))
		r.serial, r.value = at, r.header
	}
	if r.serial >= r.header {
		return false
	}
	var serial uint64
	serial, r.serial = recordVarint(r.record, r.serial)
	end := r.value + serialSize(serial)
	if end > len(r.record) {
		return false
	}
	decodeField(v, serial, r.record[r.value:end:end])
	r.value = end
	return true
}

// recordVarint reads the number at an offset, and returns the offset behind it. Where the data ends within the number,
// that offset lies beyond the data.
func recordVarint(data []byte, offset int) (n uint64, next int) {
	if offset < len(data) && data[offset] < 0x80 {
		return uint64(data[offset]), offset + 1
	}
	return longVarint(data, offset)
}

func longVarint(data []byte, offset int) (n uint64, next int) {
	for i := 0; offset+i < len(data); i++ {
		b := data[offset+i]
		if i == 8 {
			return n<<8 | uint64(b), offset + 9
		}
		if n = n<<7 | uint64(b&0x7f); b < 0x80 {
			return n, offset + i + 1
		}
	}
	return math.MaxUint32, len(data) + 1
}

var numberSizes = [12]uint8{0, 1, 2, 3, 4, 6, 8, 8}

// shortSizes has the serialSize of the serial types that take one byte.
var shortSizes = func() (sizes [0x80]uint8) {
	for serial := range sizes {
		sizes[serial] = uint8(serialSize(uint64(serial)))
	}
	return sizes
}()

// serialSize returns how many bytes a field of a serial type has.
func serialSize(serial uint64) int {
	if serial < 12 {
		return int(numberSizes[serial])
	}
	return int(min(serial, math.MaxUint32)-12) / 2
}

// decodeField makes the value of a field. data has serialSize bytes.
func decodeField(v *types.Value, serial uint64, data []byte) {
	var n int64
	switch serial {
	case 0, 10, 11:
		*v = types.Value{}
		return
	case 1:
		n = int64(int8(data[0]))
	case 2:
		n = int64(int16(binary.BigEndian.Uint16(data)))
	case 3:
		n = int64(int8(data[0]))<<16 | int64(binary.BigEndian.Uint16(data[1:]))
	case 4:
		n = int64(int32(binary.BigEndian.Uint32(data)))
	case 5:
		n = int64(int16(binary.BigEndian.Uint16(data)))<<32 | int64(binary.BigEndian.Uint32(data[2:]))
	case 6:
		n = int64(binary.BigEndian.Uint64(data))
	case 7:
		v.Set(types.Float, int64(binary.BigEndian.Uint64(data)), nil)
		return
	case 8, 9:
		n = int64(serial - 8)
	default:
		if serial&1 == 1 {
			v.Set(types.Text, 0, data)
		} else {
			v.Set(types.Blob, 0, data)
		}
		return
	}
	v.Set(types.Int, n, nil)
}

// addressOf returns the address of memory that is SQLite's.
func addressOf(memory []byte) uintptr { return uintptr(unsafe.Pointer(unsafe.SliceData(memory))) }
