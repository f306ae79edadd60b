package writebuffer

import (
	"cmp"
	"math/bits"
	"strings"
	"testing"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

func numbered(n int64) []types.Value {
	return []types.Value{types.IntValue(n), types.TextValue("word"), {}}
}

func (t *tree) entries() int {
	count := t.memory.count
	for _, r := range t.runs {
		count += r.count
	}
	return count
}

func TestLargeTransactionKeepsToItsBudget(t *testing.T) {
	const budget, count = 64 << 10, 100_000
	b, _ := newBuffer(t, budget)
	table := newTable(t, b, tableTree.Name, true)
	must(t, table.AddIndex(indexTree.Name))
	for n := range int64(count) {
		must(t, table.Insert(changeOf(n*7919%count, numbered(n))))
		if b.used > budget/2 || len(table.rows.runs) > bits.Len(count) {
			t.Fatalf("%d rows have %d bytes in memory, and %d runs", n, b.used, len(table.rows.runs))
		}
	}
	if table.indexes[indexTree.Name].entries != nil {
		t.Error("an index that nobody has opened has a tree")
	}
	passed := 0
	for absent := range uint64(1000) {
		if table.rows.runs[0].filter.mayHave(count + absent) {
			passed++
		}
	}
	if passed > 50 {
		t.Errorf("%d of 1000 absent rows pass a filter", passed)
	}
}

func TestMergesKeepOnlyVersionsThatViewsSee(t *testing.T) {
	b, _ := newBuffer(t, 0)
	table := newTable(t, b, tableTree.Name, false)
	for n := range int64(1000) {
		must(t, table.Update(changeOf(1, numbered(n)[:1])))
		if n%250 == 0 {
			defer b.View().Release()
		}
	}
	if n := table.rows.entries(); n < 5 || n > 8 {
		t.Errorf("a row with four views has %d entries", n)
	}
}

func TestUndoneVersionsDoNotPileUp(t *testing.T) {
	b, _ := newBuffer(t, 1<<30)
	table, other := newTable(t, b, tableTree.Name, false), newTable(t, b, "other", true)
	for n := range int64(1000) {
		must(t, other.Insert(changeOf(n, nil)))
		savepoint := b.View()
		for range 2 {
			must(t, table.Update(changeOf(1, numbered(n)[:1])))
		}
		b.RollbackTo(savepoint)
		savepoint.Release()
	}
	if n := table.rows.entries(); n > 2 {
		t.Errorf("the row has %d entries", n)
	}
}

func TestFindStopsAtItsKey(t *testing.T) {
	b, _ := newBuffer(t, 1<<30)
	table, stored := newTable(t, b, tableTree.Name, false), rows{}
	for n := range int64(1000) {
		stored[n] = numbered(n)
		must(t, table.Delete(changeOf(n, nil)))
	}
	opened, err := b.View().Over(stored, schema{}).Open(tableTree, storage.ByKey)
	must(t, err)
	c := opened.(*cursor)
	if found, err := storage.Find(c, numbered(0)[:1]); found || err != nil || c.stored.(*sliceCursor).steps > 1 {
		t.Errorf("Find gives %v, %v after %d steps", found, err, c.stored.(*sliceCursor).steps)
	}
}

func TestUnchangedValueStaysInItsStoredRow(t *testing.T) {
	b, _ := newBuffer(t, 1<<30)
	row := append(numbered(1)[:2], types.TextValue(strings.Repeat("x", 1<<20)))
	if must(t, newTable(t, b, tableTree.Name, false).Update(changeOf(1, row[:1]))); b.End() > 100 {
		t.Errorf("the log has %d bytes", b.End())
	}
	c, err := b.View().Over(rows{2: row}, schema{}).Open(tableTree, storage.ByKey) // Others have deleted that row.
	must(t, err)
	fields, err := c.Select(allColumns)
	must(t, err)
	_, err = c.Seek(nil, false, false)
	if err = cmp.Or(err, fields.Read(make([]types.Value, len(allColumns)))); pgerr.Code(err) != pgerr.SerializationFailure {
		t.Errorf("without the stored row a read gives %v", err)
	}
}

func TestFullFileLeavesTheBufferWhole(t *testing.T) {
	b, space := newBuffer(t, 0)
	space.LimitBytes = 100 << 10
	table := newTable(t, b, tableTree.Name, true)
	must(t, table.Insert(changeOf(0, numbered(0))))
	savepoint := b.View()
	var failure error
	for n := int64(1); failure == nil && n < 100_000; n++ {
		failure = table.Insert(changeOf(n, numbered(n)))
	}
	b.RollbackTo(savepoint)
	space.LimitBytes = -1
	if err := table.Insert(changeOf(-1, numbered(0))); failure == nil || err != nil {
		t.Errorf("after the failure %v a change gives %v", failure, err)
	}
	count := 0
	if must(t, b.View().Rows(table, func(*Version) error { count++; return nil })); count != 2 {
		t.Errorf("the table has %d rows, want one from before the savepoint and one from after the rollback", count)
	}
}

func TestLongValueIsWrittenOnce(t *testing.T) {
	b, _ := newBuffer(t, 1<<30)
	table := newTable(t, b, tableTree.Name, true)
	must(t, table.Insert(changeOf(1, append(numbered(1)[:2], types.TextValue(strings.Repeat("x", 1<<20))))))
	for n := range int64(100) {
		must(t, table.Update(changeOf(1, numbered(n)[:1])))
	}
	if b.Bytes() > 1<<20+10_000 {
		t.Errorf("the buffer has %d bytes", b.Bytes())
	}
}

// BenchmarkLoad inserts rows with scattered unique keys, and probes each batch of keys first.
func BenchmarkLoad(bench *testing.B) {
	b, _ := newBuffer(bench, 32<<20)
	table := newTable(bench, b, tableTree.Name, true)
	var keys storage.Cursor
	var err error
	for n := int64(0); bench.Loop(); n++ {
		if n%4096 == 0 {
			keys, err = b.View().Over(rows{}, schema{}).Open(indexTree, storage.ByKey)
			must(bench, err)
		}
		row := numbered(int64(bits.Reverse64(uint64(n))))
		_, err = storage.Find(keys, row[:2])
		must(bench, cmp.Or(err, table.Insert(changeOf(n, row))))
	}
}
