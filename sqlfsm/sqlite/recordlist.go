package sqlite

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"

	"polyreme/pgsql/types"
)

// Lists of records that are made of values, and not read from a tree (records.go)

// AppendRecord adds the record of some values to a list. rowid is 0 for a tree that has none.
func AppendRecord(list []byte, rowid int64, values []types.Value) []byte {
	header, body := recordSize(values)
	return appendFields(binary.AppendVarint(binary.AppendUvarint(list, uint64(header+body)), rowid), header, values)
}

// Record appends the bare record of some values.
func Record(dst []byte, values []types.Value) []byte {
	header, body := recordSize(values)
	return appendFields(slices.Grow(dst, header+body), header, values)
}

func recordSize(values []types.Value) (header, body int) {
	for i := range values {
		serial := serialType(&values[i])
		header, body = header+varintSize(serial), body+serialSize(serial)
	}
	header += varintSize(uint64(header + varintSize(uint64(header)))) // The size of the header counts itself.
	return header, body
}

func appendFields(list []byte, header int, values []types.Value) []byte {
	list = appendVarint(list, uint64(header))
	for i := range values {
		list = appendVarint(list, serialType(&values[i]))
	}
	for i := range values {
		switch v := &values[i]; v.Kind {
		case types.Int:
			for shift := 8 * (serialSize(serialType(v)) - 1); shift >= 0; shift -= 8 {
				list = append(list, byte(v.Int64()>>shift))
			}
		case types.Float:
			list = binary.BigEndian.AppendUint64(list, math.Float64bits(v.Float64()))
		case types.Text, types.Blob:
			list = append(list, v.Bytes...)
		}
	}
	return list
}

// serialType returns the shortest one that has a value.
func serialType(v *types.Value) uint64 {
	const float, zero, blob, text = 7, 8, 12, 13
	switch v.Kind {
	case types.Int:
		n := v.Int64()
		if n == 0 || n == 1 {
			return zero + uint64(n)
		}
		const byWholeBytes = "\x01\x02\x03\x04\x05\x05\x06\x06" // besides the one that has the sign
		return uint64(byWholeBytes[bits.Len64(uint64(max(n, ^n)))/8])
	case types.Float:
		return float
	case types.Text:
		return text + 2*uint64(len(v.Bytes))
	case types.Blob:
		return blob + 2*uint64(len(v.Bytes))
	}
	return 0
}

// varintSize is the length of a number of a record's header, which has less than 56 bits.
func varintSize(n uint64) (size int) {
	for size = 1; n >= 0x80; n >>= 7 {
		size++
	}
	return size
}

func appendVarint(dst []byte, n uint64) []byte {
	for shift := 7 * (varintSize(n) - 1); shift > 0; shift -= 7 {
		dst = append(dst, byte(n>>shift)|0x80)
	}
	return append(dst, byte(n)&0x7f)
}
