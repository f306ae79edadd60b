package rowlocks_test

import (
	"testing"

	"polyreme/locks"
	"polyreme/txn/rowlocks"
)

// Row 1 is found, and others commit something before it is locked.
func TestUpdateChains(t *testing.T) {
	for _, k := range []struct {
		others  string
		mode    locks.Mode
		place   int64 // 0 for a row that has gone
		differs bool
	}{
		{"UPDATE parent SET n = 1 WHERE id = 2", locks.ForUpdate, 1, false},
		{"UPDATE parent SET n = 1 WHERE id = 1", locks.ForUpdate, 1, true},
		{"UPDATE parent SET n = n WHERE id = 1", locks.ForUpdate, 1, true}, // It has another version.
		{"UPDATE parent SET n = 1 WHERE id = 1", locks.ForKeyShare, 1, false},
		{"UPDATE parent SET code = 'z' WHERE id = 1", locks.ForKeyShare, 1, true},
		{"UPDATE parent SET id = 8 WHERE id = 1; UPDATE parent SET id = 1 WHERE id = 2", locks.ForUpdate, 8, true},
		{"DELETE FROM parent WHERE id = 1; INSERT INTO parent VALUES (1, 'a', 0)", locks.ForUpdate, 0, true},
	} {
		f := newFixture(t, family)
		foundAt, found := f.state()
		rows := []rowlocks.Row{{Item: locks.OnRow(f.oid("parent"), 1, k.mode)}}
		f.commit("BEGIN") // An optimistic write has nobody waiting for its rows.
		f.commit(k.others + "; COMMIT")

		chains := rowlocks.NewChains(f.store, rows, foundAt)
		nowAt, now := f.state()
		chains.Follow(nowAt)
		row, there := chains.Now(0)
		_, differs, err := chains.Newest(0, &rowlocks.Versions{Catalog: f.cat, Found: found, Now: now})
		if f.must(err); there != (k.place != 0) || there && row.Key.Row != k.place || differs != k.differs {
			t.Errorf("after %s the row is there: %v, at %d, and differs: %v", k.others, there, row.Key.Row, differs)
		}
	}
}
