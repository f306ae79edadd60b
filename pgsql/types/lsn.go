package types

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"
)

// A pg_lsn is stored as its eight bytes in network order.
func init() {
	implement(PgLSNOID, behaviour{
		input: withoutMods(lsnIn), output: lsnOut, send: bytesOut, class: "BLOB",
		receive: withoutMods(func(data []byte) (Value, error) { return BlobValue(data), checkLength(data, 8) }),
		hashed:  func(dst []byte, v Value, _ *Env) []byte { return hashedInt8(dst, IntValue(int64(LSNOf(v))), nil) },
	})
}

// LSNOf is the number that a pg_lsn is.
func LSNOf(v Value) uint64 {
	var b [8]byte
	copy(b[:], v.Bytes)
	return binary.BigEndian.Uint64(b[:])
}

// LSNValue is the inverse.
func LSNValue(n uint64) Value { return BlobValue(binary.BigEndian.AppendUint64(nil, n)) }

func lsnIn(text []byte) (Value, error) {
	first, second, _ := strings.Cut(string(text), "/")
	high, err1 := strconv.ParseUint(first, 16, 32)
	low, err2 := strconv.ParseUint(second, 16, 32)
	if err1 != nil || err2 != nil || max(len(first), len(second)) > 8 {
		return Value{}, invalidSyntax("pg_lsn", text)
	}
	return LSNValue(high<<32 | low), nil
}

func lsnOut(dst []byte, v Value, _ *Env) []byte {
	return fmt.Appendf(dst, "%X/%X", LSNOf(v)>>32, uint32(LSNOf(v)))
}
