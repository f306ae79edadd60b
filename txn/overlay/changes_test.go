package overlay

import (
	"slices"
	"testing"

	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
)

// changesOf returns those of a table whose rowid is a column.
func changesOf(column string, rows ...sqlfsm.ChangedRow) sqlfsm.Changes {
	return sqlfsm.Changes{Tables: []*sqlfsm.TableChanges{{Layout: sqlite.Layout{Columns: []string{column}}, Rows: rows}}}
}

func listed(c *Changes) (rowids []int64) {
	for rowid := range int64(10) {
		if c.Has(sqlfsm.RowID{Row: rowid}) {
			rowids = append(rowids, rowid)
		}
	}
	return rowids
}

func TestChangesListPlaces(t *testing.T) {
	for _, test := range []struct {
		name, column string
		row          sqlfsm.ChangedRow
		want         []int64
	}{
		{"insert with a key", "id", sqlfsm.ChangedRow{After: 1, Stays: true}, []int64{1}},
		{"change of the key", "id", sqlfsm.ChangedRow{Before: 1, After: 2, Found: true, Stays: true}, []int64{1, 2}},
		{"delete", "id", sqlfsm.ChangedRow{Before: 1, Found: true}, []int64{1}},
		{"insert of a numbered row", catalog.RowIDColumn, sqlfsm.ChangedRow{After: 1, Stays: true}, nil},
		{"update of that row", catalog.RowIDColumn, sqlfsm.ChangedRow{Before: 1, After: 1, Found: true, Stays: true, Own: true}, nil},
		{"update of an old numbered row", catalog.RowIDColumn, sqlfsm.ChangedRow{Before: 1, After: 1, Found: true, Stays: true}, []int64{1}},
	} {
		c := &Changes{}
		if c.Note(changesOf(test.column, test.row)); !slices.Equal(listed(c), test.want) || c.Count() != 1 {
			t.Errorf("%s lists %v and counts %d, want %v and 1", test.name, listed(c), c.Count(), test.want)
		}
	}
}

// ROLLBACK TO must keep a row that was also changed before the savepoint.
func TestCutKeepsEarlierChanges(t *testing.T) {
	update := func(rowid int64) sqlfsm.ChangedRow {
		return sqlfsm.ChangedRow{Before: rowid, After: rowid, Found: true, Stays: true}
	}
	c := &Changes{}
	c.Note(changesOf("id", update(1)))
	savepoint := c.Mark()
	if c.Note(changesOf("id", update(2), update(1))); c.had(sqlfsm.RowID{Row: 2}, savepoint) {
		t.Error("a view from the savepoint sees a later change")
	}
	if c.Cut(savepoint); !slices.Equal(listed(c), []int64{1}) || c.Count() != 1 {
		t.Errorf("%v are left, and %d changes", listed(c), c.Count())
	}
}

// Millions of neighbours take little room. Too many scattered rows are not listed.
func TestManyChanges(t *testing.T) {
	const rows = 8 * groupsMax
	dense, scattered := &Changes{}, &Changes{}
	for rowid := range int64(rows) {
		dense.add(sqlfsm.RowID{Row: -rowid})
		scattered.add(sqlfsm.RowID{Row: 1000 * rowid})
	}
	c := &Changes{}
	if c.Join(dense); !c.Complete() || len(c.versions) > rows/64+1 || !slices.Equal(listed(c), []int64{0}) || !c.Has(sqlfsm.RowID{Row: 1 - rows}) {
		t.Errorf("neighbours take %d versions, list %v, and are complete: %v", len(c.versions), listed(c), c.Complete())
	}
	if c.Join(scattered); c.Complete() || len(scattered.versions) > groupsMax {
		t.Errorf("scattered rows take %d versions, and are complete: %v", len(scattered.versions), c.Complete())
	}
}
