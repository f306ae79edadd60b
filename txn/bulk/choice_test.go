package bulk

import (
	"slices"
	"testing"

	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/changeset"
)

const megabyte = 1 << 20

// changed is a table of so many megabytes, of which a transaction has written so many.
func changed(oid uint32, size, written float64) Table {
	return Table{OID: oid, Changes: changeset.Weight{Bytes: int64(written * megabyte)}, Size: sqlite.TableSize{Bytes: int64(size * megabyte)}}
}

func TestChoose(t *testing.T) {
	with := func(table Table, change func(*Table)) []Table {
		change(&table)
		return []Table{table}
	}
	for _, k := range []struct {
		name      string
		tables    []Table
		noPatches bool
		want      Choice
	}{
		{name: "a short entry", tables: []Table{changed(1, 3, 3), changed(2, 1000, 3)}},
		{name: "most of a table", tables: []Table{changed(1, 40, 5)}, want: Choice{Whole: []uint32{1}}},
		{name: "a small part of a table", tables: []Table{changed(1, 41, 5)}, want: Choice{Patched: []uint32{1}}},
		{name: "both", tables: []Table{changed(1, 5, 5), changed(2, 1000, 5)}, want: Choice{Whole: []uint32{1}, Patched: []uint32{2}}},
		{name: "tables that are long together", tables: []Table{changed(1, 2, 2), changed(2, 2, 2), changed(3, 1, 0.01)}, want: Choice{Whole: []uint32{1, 2}}},
		{name: "few rows on many pages", tables: with(changed(1, 1000, 0.1), func(t *Table) { t.Changes.Jumps = 33 * megabyte / sqlite.PageSize }), want: Choice{Patched: []uint32{1}}},
		{name: "DDL rules the patch out", tables: []Table{changed(1, 1000, 5), changed(2, 1000, 3)}, noPatches: true, want: Choice{Whole: []uint32{1}}},
		{name: "a new index", tables: with(changed(1, 5, 0), func(t *Table) { t.Changes.Builds = true }), want: Choice{Whole: []uint32{1}}},
		{
			name:   "short rows with many keys",
			tables: with(changed(1, 5, 0), func(t *Table) { t.Changes.Deleted, t.Postings = 1000, 20 }), want: Choice{Whole: []uint32{1}},
		},
	} {
		got := Choose(Sizes{Tables: k.tables, Large: megabyte}, func(Choice) func(uint32) bool {
			return func(uint32) bool { return !k.noPatches }
		})
		if !slices.Equal(got.Whole, k.want.Whole) || !slices.Equal(got.Patched, k.want.Patched) {
			t.Errorf("%s: %+v, want %+v", k.name, got, k.want)
		}
	}
}
