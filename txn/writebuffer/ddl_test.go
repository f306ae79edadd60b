package writebuffer

import (
	"slices"
	"testing"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// expectColumn compares the integers in one column of the table, in the order of the rowids.
func expectColumn(t *testing.T, v View, stored rows, column string, want ...int64) {
	t.Helper()
	all, err := storage.OpenRows(v.Over(stored, schema{}), tableTree, storage.Named(column), 1)
	must(t, err)
	var got []int64
	must(t, all.Each(func(_ int64, row []types.Value) error {
		got = append(got, row[0].Int64())
		return nil
	}))
	if !slices.Equal(got, want) {
		t.Errorf("column %s has %v, want %v", column, got, want)
	}
}

func TestCreatedTableHidesTheEarlierOne(t *testing.T) {
	b, _ := newBuffer(t, 1<<30)
	stored := rows{1: numbered(1)}
	must(t, newTable(t, b, tableTree.Name, false).Insert(changeOf(2, numbered(2))))
	before := b.View()
	must(t, newTable(t, b, tableTree.Name, true).Insert(changeOf(1, numbered(3))))
	expectColumn(t, b.View(), stored, "number", 3)
	expectColumn(t, before, stored, "number", 1, 2)
	b.RollbackTo(before)
	expectColumn(t, b.View(), stored, "number", 1, 2)
}

func TestEarlierRowsShowTheMissingValue(t *testing.T) {
	b, _ := newBuffer(t, 1<<30)
	table, stored := newTable(t, b, tableTree.Name, false), rows{1: numbered(1), 2: numbered(2)}
	must(t, table.Insert(changeOf(3, numbered(3))))
	before := b.View()
	must(t, table.AddField("new", types.IntValue(7)))
	must(t, table.Update(&Change{RowID: 2, Fields: []int{table.Field("new")}, Values: numbered(8)[:1]}))
	expectColumn(t, b.View(), stored, "new", 7, 8, 7)
	b.RollbackTo(before)
	must(t, table.AddField("new", types.IntValue(9)))
	expectColumn(t, b.View(), stored, "new", 9, 9, 9)
}

func TestCompactedKeepsOnlyThePresentRows(t *testing.T) {
	b, _ := newBuffer(t, 64<<10)
	table := newTable(t, b, tableTree.Name, true)
	for n := range int64(50_000) {
		must(t, table.Insert(changeOf(n, numbered(n))))
		if n%20_000 != 0 {
			must(t, table.Delete(changeOf(n, nil)))
		}
	}
	next, err := b.Compacted()
	must(t, err)
	defer next.Close()
	if !b.Bloated() || next.Bloated() || next.Bytes() > 200 {
		t.Errorf("a buffer of %d bytes (bloated: %v) has become one of %d", b.Bytes(), b.Bloated(), next.Bytes())
	}
	expectColumn(t, next.View(), nil, "number", 0, 20_000, 40_000)
}
