package types

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgwire/pgerr"
)

// A pg_snapshot or txid_snapshot is stored as its text: xmin:xmax:xip,….
func init() {
	for _, oid := range []OID{5038, 2970} {
		implement(oid, behaviour{input: withoutMods(snapshotIn), receive: withoutMods(snapshotRecv), send: snapshotSend})
	}
}

// SnapshotIDs returns xmin, xmax, and the transactions in progress; nil for a text that is no snapshot.
func SnapshotIDs(text []byte) (ids []uint64) {
	parts := strings.Split(string(text), ":")
	if len(parts) != 3 {
		return nil
	}
	for _, part := range append(parts[:2], strings.FieldsFunc(parts[2], func(c rune) bool { return c == ',' })...) {
		id, err := strconv.ParseUint(part, 10, 64)
		if err != nil {
			return nil
		}
		ids = append(ids, id)
	}
	return ids
}

func snapshotValue(ids []uint64, invalid error) (Value, error) {
	if len(ids) < 2 || uint32(ids[0]) == 0 || uint32(ids[1]) == 0 || ids[1] < ids[0] || !slices.IsSorted(ids[2:]) {
		return Value{}, invalid
	}
	text := fmt.Appendf(nil, "%d:%d:", ids[0], ids[1])
	for _, id := range slices.Compact(ids[2:]) {
		if id < ids[0] || id >= ids[1] {
			return Value{}, invalid
		}
		text = append(strconv.AppendUint(text, id, 10), ',')
	}
	return TextBytes(bytes.TrimSuffix(text, []byte(","))), nil
}

func snapshotIn(text []byte) (Value, error) {
	return snapshotValue(SnapshotIDs(text), invalidSyntax("pg_snapshot", text))
}

func snapshotRecv(data []byte) (Value, error) {
	var ids []uint64
	if len(data) >= 4 && int64(len(data)) == 20+8*int64(binary.BigEndian.Uint32(data)) {
		for id := range slices.Chunk(data[4:], 8) {
			ids = append(ids, binary.BigEndian.Uint64(id))
		}
	}
	return snapshotValue(ids, pgerr.New(pgerr.InvalidBinaryRepresentation, "invalid external pg_snapshot data"))
}

func snapshotSend(dst []byte, v Value, _ *Env) []byte {
	ids := SnapshotIDs(v.Bytes)
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(ids)-2))
	for _, id := range ids {
		dst = binary.BigEndian.AppendUint64(dst, id)
	}
	return dst
}
