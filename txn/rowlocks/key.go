package rowlocks

import (
	"encoding/binary"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// KeyItem is the claim of a key; whole is false where a value is NULL, which equals nothing.
func KeyItem(index uint32, values []types.Value) (it locks.Item, whole bool) {
	if slices.ContainsFunc(values, func(v types.Value) bool { return v.Kind == types.Null }) {
		return it, false
	}
	digester := raftlog.NewDigester()
	digester.Row(values)
	sum := digester.Sum(nil, len(values), 0)
	return locks.Item{
		Key: locks.Key{Relation: index, Row: int64(binary.LittleEndian.Uint64(sum))}, Mode: locks.ForUpdate,
	}, true
}
