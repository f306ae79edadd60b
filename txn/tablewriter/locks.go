package tablewriter

import (
	"bytes"
	"hash/fnv"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// keyLock returns the lock of a unique key. That is a row of its index: the key itself if it is the rowid, and else its hash.
func keyLock(cat *catalog.Catalog, index *catalog.Index, key []types.Value, m locks.Mode) locks.Item {
	if descriptor.IsRowID(index) {
		return locks.OnRow(index.OID, key[0].Int64(), m)
	}
	return locks.OnRow(index.OID, KeyHash(cat, index, key), m)
}

// KeyHash is the same for keys that are equal, on every node.
func KeyHash(cat *catalog.Catalog, ix *catalog.Index, values []types.Value) int64 {
	var encoded []byte
	for i, v := range values {
		key := ix.Columns[min(i, len(ix.Columns)-1)]
		if i < len(ix.Columns) && cat.ExactCollation(ix, i) != "" && len(v.Bytes) > 0 { // the marker of NULL is empty
			encoded = types.AppendEqualKey(encoded, key.Type, cat.KeyOrder(key).Canonical(key.Type, types.BlobValue(v.Bytes)))
			continue
		}
		if key.HasKeyForm() {
			v = types.KeyForm(key.Type, v)
		}
		if key.Collation >= catalog.FirstUserOID && v.Kind == types.Text { // only those can be nondeterministic
			v = cat.KeyOrder(key).Canonical(key.Type, v)
		}
		switch collation := types.Collation(key.Type); {
		case collation == types.CaselessCollation:
			v = types.TextBytes(bytes.ToLower(v.Bytes))
		case collation == types.NumericCollation && bytes.IndexByte(v.Bytes, '.') >= 0:
			v = types.TextBytes(bytes.TrimSuffix(bytes.TrimRight(v.Bytes, "0"), []byte(".")))
		case v.Kind == types.Float && v.Float64() == 0:
			v = types.FloatValue(0) // also for -0
		case collation != "" && collation != types.NumericCollation && len(v.Bytes) > 0:
			v = equalKey(key.Type, v)
		}
		encoded = raftlog.AppendValue(encoded, v)
	}
	h := fnv.New64a()
	h.Write(encoded)
	return int64(h.Sum64())
}

// equalKey returns bytes that equal values of a type share, and that others rarely have: their inserters would wait for each other.
func equalKey(oid types.OID, v types.Value) types.Value {
	key := types.AppendEqualKey(nil, oid, v)
	if len(key) == 0 { // the type has no such bytes
		return v
	}
	if oid == types.JSONBOID || types.RangeElem(oid) != 0 { // the key leaves out their signs
		key = append(key, byte(bytes.Count(v.Bytes, []byte("-"))))
	}
	return types.BlobValue(key)
}

// Inserted tells whether a transaction has given a row the rowid that is its primary key. It holds the lock of that key then.
func Inserted(held *locks.Holder, table *catalog.Relation, rowid int64) bool {
	_, has := lockedRowID(held, table, rowid)
	return has
}

// lockedRowID returns the lock of such a primary key, and whether a transaction holds that lock.
func lockedRowID(held *locks.Holder, table *catalog.Relation, rowid int64) (key locks.Key, has bool) {
	at := slices.IndexFunc(table.Indexes, descriptor.IsRowID)
	if at < 0 {
		return key, false
	}
	key = locks.OnRow(table.Indexes[at].OID, rowid, locks.ForUpdate).Key
	return key, held.HasAny(key, locks.FreshKey, locks.ForUpdate)
}

// parentLocks returns the locks for the parents of a round: each once, or those of all rows of their tables if the statement has
// locked too many.
func (w *Writer) parentLocks(parents []locks.Item) (items []locks.Item) {
	many := w.Tally.parents >= locks.RowsMax || w.Locks.Crowded()
	seen := map[locks.Key]bool{}
	for _, it := range parents {
		if many {
			items = appendAllRows(items, w.Locks, it)
		} else if !seen[it.Key] {
			seen[it.Key], items = true, append(items, it)
			if !w.Locks.Covers(it) {
				w.Tally.parents++
			}
		}
	}
	return items
}

// appendAllRows appends the lock of all rows that stands for that of one. A lock that is held already stays as it is.
func appendAllRows(items []locks.Item, held *locks.Holder, it locks.Item) []locks.Item {
	all := locks.OnAllRows(it.Key.Relation, it.Mode)
	switch {
	case it.Mode == locks.Changed:
		return items
	case it.Mode == locks.AwaitChange: // This waits for all who take keys away.
		all.Mode = locks.ForKeyShare
	}
	if held.Has(all) {
		return items
	} else if held.Covers(it) {
		return append(items, it)
	} else if slices.Contains(items, all) {
		return items
	}
	return append(items, all)
}
