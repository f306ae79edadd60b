package sqlfsm

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// rowDigest is the function that tells whether a row is as it was found: row_digest(column, …),
// of all columns but the rowid. One changed row in 2^64 would pass for the same.
const rowDigest = "row_digest"

// rowDigestColumnsMax is how many arguments SQLite's functions may have.
const rowDigestColumnsMax = 1000

// digestRow returns the digest of a row whose values are encoded.
func digestRow(encoded []byte) int64 {
	sum := sha256.Sum256(encoded)
	return int64(binary.LittleEndian.Uint64(sum[:]))
}

// digestOf returns the digest of the values of a row. That of a very wide one is the digest of those of
// its parts. scratch is memory that it may use.
func digestOf(row []types.Value, scratch []byte) int64 {
	if len(row) <= rowDigestColumnsMax {
		return digestRow(raftlog.AppendValues(scratch, row))
	}
	var parts []types.Value
	for part := range slices.Chunk(row, rowDigestColumnsMax) {
		parts = append(parts, types.IntValue(digestOf(part, scratch)))
	}
	return digestOf(parts, scratch)
}

// digestSQL computes digestOf from columns.
func digestSQL(columns []string) string {
	if len(columns) <= rowDigestColumnsMax {
		return rowDigest + "(" + strings.Join(columns, ", ") + ")"
	}
	var parts []string
	for part := range slices.Chunk(columns, rowDigestColumnsMax) {
		parts = append(parts, digestSQL(part))
	}
	return digestSQL(parts)
}

func registerRowDigest(conn *sqlite.Conn) error {
	var encoded []byte
	return conn.CreateFunction(rowDigest, -1, sqlite.DirectOnly, func(ctx *sqlite.Context, args *sqlite.Args) {
		encoded = encoded[:0]
		for i := range args.Len() {
			encoded = raftlog.AppendValue(encoded, args.Value(i))
		}
		ctx.ResultInt64(digestRow(encoded))
		if cap(encoded) > entryKeptBytesMax {
			encoded = nil
		}
	})
}

// appendRow appends the encoding of a row, without its rowid.
func appendRow(dst []byte, layout *sqlite.Layout, column func(int) types.Value) []byte {
	for i := range layout.Columns {
		if i != layout.RowID {
			dst = raftlog.AppendValue(dst, column(i))
		}
	}
	return dst
}

// SameRow returns the condition for columns to have the values of a row. Its one parameter is the RowDigest of these.
func SameRow(columns []string) string { return digestSQL(columns) + " = ?" }

// RowDigest is that parameter.
func RowDigest(row []types.Value) types.Value { return types.IntValue(digestOf(row, nil)) }
