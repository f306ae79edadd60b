package sqlfsm

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/zeebo/xxh3"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// rowDigest is a function of SQL that tells whether a row is as it was found. Its arguments are all columns but the rowid. One changed
// row in 2^64 would pass for the same.
type rowDigest struct {
	raftlog.RowHash
	encode func([]byte, types.Value) []byte
	sum    func(encoded []byte) uint64
}

var (
	// rowHash is that of format 7. It costs a tenth of the other for a long value, which it does not copy.
	rowHash = &rowDigest{raftlog.RowXXH3, appendShortened, xxh3.Hash}
	// rowSHA is that of earlier formats, and of the changes that a prepared transaction keeps.
	rowSHA = &rowDigest{raftlog.RowSHA, raftlog.AppendValue, func(encoded []byte) uint64 {
		sum := sha256.Sum256(encoded)
		return binary.LittleEndian.Uint64(sum[:])
	}}
)

// appendShortened is raftlog.AppendValue, but a long value is represented by its hash.
func appendShortened(dst []byte, v types.Value) []byte {
	const shortBytesMax, hashed = 256, 0x80
	if len(v.Bytes) <= shortBytesMax {
		return raftlog.AppendValue(dst, v)
	}
	return binary.LittleEndian.AppendUint64(append(dst, hashed|byte(v.Kind)), xxh3.Hash(v.Bytes))
}

// of returns the digest of the values of a row. That of a very wide one is the digest of those of its parts. scratch is memory that it may use.
func (d *rowDigest) of(row []types.Value, scratch []byte) int64 {
	if len(row) > raftlog.RowHashColumnsMax {
		var parts []types.Value
		for part := range slices.Chunk(row, raftlog.RowHashColumnsMax) {
			parts = append(parts, types.IntValue(d.of(part, scratch)))
		}
		row = parts
	}
	for _, v := range row {
		scratch = d.encode(scratch, v)
	}
	return int64(d.sum(scratch))
}

func (d *rowDigest) register(conn *sqlite.Conn) error {
	var encoded []byte
	return conn.CreateFunction(d.Name(), -1, sqlite.DirectOnly, func(ctx *sqlite.Context, args *sqlite.Args) {
		encoded = encoded[:0]
		for i := range args.Len() {
			encoded = d.encode(encoded, args.Value(i))
		}
		ctx.ResultInt64(int64(d.sum(encoded)))
		if cap(encoded) > entryKeptBytesMax {
			encoded = nil
		}
	})
}

// RowHasher computes the hash by which a raftlog.RowChange knows its old row. The zero value is ready.
type RowHasher struct{ scratch [1024]byte }

// Sum returns that of the values of RowChange.Old.
func (h *RowHasher) Sum(row []types.Value) int64 { return rowHash.of(row, h.scratch[:0]) }
