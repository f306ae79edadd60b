package writebuffer

import (
	"maps"
	"math/rand/v2"
	"testing"

	"polyreme/pgsql/exec/storage"
)

// The table is a queue. Between two looks at its first row the transaction changes other rows and rolls back, and others insert.
func TestShortcutsMissNoRow(t *testing.T) {
	for seed := range uint64(48) {
		m := &model{T: t, Rand: rand.New(rand.NewPCG(seed, 1)), rowIDs: 150, stored: rows{}}
		for range m.rowIDs {
			m.stored[m.rowID()] = m.row()
		}
		m.buffer, _ = newBuffer(t, []int64{2 << 10, 1 << 30}[m.IntN(2)])
		m.now, m.table = maps.Clone(m.stored), newTable(t, m.buffer, tableTree.Name, false)
		tree, from := []*storage.Tree{tableTree, indexTree}[seed%2], bound{backward: seed/2%2 == 0}
		if seed%3 == 0 {
			from.key, from.beyond = numbered(10)[:1], m.IntN(2) == 0
		}
		var others schema
		first := func(v View, want rows) (rowid int64, found bool) {
			c, err := v.Over(m.stored, others).Open(tree, storage.ByKey)
			must(t, err)
			sorted := want.sorted(tree)
			found, _ = sorted.Seek(from.key, from.beyond, from.backward)
			if got, err := c.Seek(from.key, from.beyond, from.backward); err != nil || got != found || found && c.RowID() != sorted.RowID() {
				t.Fatalf("seed %d: the cursor has another first row: %v, %v", seed, got, err)
			} else if found {
				rowid = c.RowID()
			}
			return rowid, found
		}
		savepoint, saved := m.buffer.View(), maps.Clone(m.now)
		for step := range int64(600) {
			switch n := m.IntN(100); {
			case n < 25:
				m.change()
			case n < 29:
				savepoint, saved = m.buffer.View(), maps.Clone(m.now)
			case n < 31:
				m.buffer.RollbackTo(savepoint)
				m.now = maps.Clone(saved)
			case n < 35:
				first(savepoint, saved)
			case n < 37:
				rowid, row := (1000+step)*(1-step%2*2), m.row()
				m.stored[rowid], m.now[rowid], saved[rowid] = row, row, row
				others.version++
			default:
				if rowid, found := first(m.buffer.View(), m.now); found {
					must(t, m.table.Delete(changeOf(rowid, nil)))
					delete(m.now, rowid)
				}
			}
		}
	}
}
