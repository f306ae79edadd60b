package sqlite

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// cursorTable has values of each size of SQLite's records. Some rows have overflow pages, and all are older than the column late.
const cursorTable = `CREATE TABLE t(id INTEGER PRIMARY KEY, k INTEGER, f REAL, s TEXT, b BLOB) STRICT; CREATE INDEX tk ON t(k DESC, s);
	WITH RECURSIVE c(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM c WHERE i<600)
	INSERT INTO t SELECT 3*i - 900, nullif((i%7 - 3) << (i%64), 0), i/2.0, printf('%.*c', iif(i%50, i%200, 30*i), 'x'), iif(i%3, NULL, zeroblob(i%5)) FROM c;
	ALTER TABLE t ADD late INTEGER DEFAULT 7`

var (
	tableTree = &storage.Tree{Name: "t"}
	indexTree = &storage.Tree{Name: "tk", Keys: []storage.Key{{Desc: true}, {}}}
)

func beginReading(t *testing.T, c *Conn) *Reading {
	r, err := c.BeginReading()
	must(t, err)
	t.Cleanup(func() { r.End(nil) })
	return r
}

// walk returns some columns of the entries of a tree from a key on. visit, which may be nil, is called at each of them.
func walk(t *testing.T, r *Reading, tree *storage.Tree, names string, key []types.Value, beyond, backward bool, visit func(rowid int64)) (all [][]types.Value) {
	cursor, err := r.Open(tree, storage.Sequential)
	must(t, err)
	var columns []storage.Column
	for i, name := range strings.Split(names, ", ") {
		columns = append(columns, storage.Column{Name: name, Slot: i})
	}
	reader, err := cursor.Select(columns)
	must(t, err)
	found, err := cursor.Seek(key, beyond, backward)
	for ; found; found, err = cursor.Step(backward) {
		row := make([]types.Value, len(columns))
		must(t, reader.Read(row))
		for i := range row {
			row[i] = row[i].Clone()
		}
		if all = append(all, row); visit != nil {
			visit(cursor.RowID())
		}
	}
	must(t, err)
	return all
}

func selected(t *testing.T, c *Conn, sql string) (all [][]types.Value) {
	s, err := c.Prepare(sql)
	must(t, err)
	defer s.Release()
	more, err := s.Step()
	for ; more; more, err = s.Step() {
		row := make([]types.Value, s.ColumnCount())
		for i := range row {
			row[i] = s.Column(i).Clone()
		}
		all = append(all, row)
	}
	must(t, err)
	return all
}

func TestCursorsReadWhatStatementsDo(t *testing.T) {
	c := openTemp(t)
	mustExec(t, c, cursorTable)
	r := beginReading(t, c)
	const ofTable, ofIndex = "late, b, s, f, k, id", "k, s, rowid"
	for _, w := range []struct {
		tree             *storage.Tree
		columns          string
		key              []types.Value
		beyond, backward bool
		rest             string
	}{
		{tableTree, ofTable, nil, false, false, "ORDER BY id"},
		{tableTree, ofTable, nil, false, true, "ORDER BY id DESC"},
		{tableTree, "f", []types.Value{types.IntValue(3)}, false, false, "WHERE id >= 3 ORDER BY id"},
		{tableTree, "f", []types.Value{types.IntValue(3)}, true, true, "WHERE id < 3 ORDER BY id DESC"},
		{tableTree, "f", []types.Value{types.IntValue(4)}, true, false, "WHERE id > 4 ORDER BY id"},
		{indexTree, ofIndex, nil, false, false, "ORDER BY k DESC, s, id"},
		{indexTree, ofIndex, []types.Value{types.IntValue(4)}, false, true, "WHERE k >= 4 ORDER BY k, s DESC, id DESC"},
		{indexTree, ofIndex, []types.Value{types.IntValue(4)}, true, false, "WHERE k < 4 OR k IS NULL ORDER BY k DESC, s, id"},
		{indexTree, ofIndex, []types.Value{{}}, false, false, "WHERE k IS NULL ORDER BY s, id"},
	} {
		got, want := walk(t, r, w.tree, w.columns, w.key, w.beyond, w.backward, nil), selected(t, c, "SELECT "+w.columns+" FROM t "+w.rest)
		if len(want) == 0 || !slices.EqualFunc(got, want, func(a, b []types.Value) bool { return slices.EqualFunc(a, b, types.Value.Identical) }) {
			t.Errorf("%s: %d rows differ from the statement's %d", w.rest, len(got), len(want))
		}
	}
}

func TestCursorsCheckTheirTrees(t *testing.T) {
	c := openTemp(t)
	mustExec(t, c, cursorTable)
	r := beginReading(t, c)
	for _, tree := range []*storage.Tree{{Name: "missing"}, {Name: "missing", Keys: indexTree.Keys}, {Name: "tk", Keys: make([]storage.Key, 2)}} {
		if _, err := r.Open(tree, storage.ByKey); err == nil {
			t.Errorf("%+v opens", tree)
		}
	}
}

// unevenRows fills a tree of three levels with rowids that are dense, far apart, and at both ends of their range.
const unevenRows = `CREATE TABLE t(id INTEGER PRIMARY KEY, s TEXT);
	WITH RECURSIVE c(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM c WHERE i<30000)
	INSERT INTO t SELECT CASE i%3 WHEN 0 THEN i WHEN 1 THEN -i*i*i ELSE i<<40 END, printf('%.300c', 'x') FROM c;
	INSERT INTO t VALUES (-9223372036854775808, ''), (9223372036854775807, ''); DELETE FROM t WHERE id BETWEEN 9000 AND 12000`

func TestSearchesByRowID(t *testing.T) {
	c := openTemp(t)
	mustExec(t, c, unevenRows)
	var ids []int64
	for _, row := range selected(t, c, "SELECT id FROM t ORDER BY id") {
		ids = append(ids, row[0].Int64())
	}
	cursor, err := beginReading(t, c).Open(tableTree, storage.Fetching)
	must(t, err)
	random := rand.New(rand.NewPCG(1, 2))
	for n, near := 0, 0; n < 100_000; n++ {
		if near = (near + 1) % len(ids); n%4 == 0 { // the others are mostly in the same leaf
			near = random.IntN(len(ids))
		}
		rowid, beyond, backward := ids[near]+random.Int64N(3)-1, random.IntN(2) == 0, random.IntN(2) == 0
		want, there := slices.BinarySearch(ids, rowid)
		if there && beyond != backward {
			want++
		}
		if backward {
			want--
		}
		found, err := cursor.Seek([]types.Value{types.IntValue(rowid)}, beyond, backward)
		if must(t, err); found != (want >= 0 && want < len(ids)) || found && cursor.RowID() != ids[want] {
			t.Fatalf("the search for %d, beyond %v, backward %v, finds %v, %d", rowid, beyond, backward, found, cursor.RowID())
		}
		if found && cursor.RowIDAhead(1) < cursor.RowID() {
			t.Fatalf("the page of row %d ends at %d", cursor.RowID(), cursor.RowIDAhead(1))
		}
	}
}

// A long scan leaves few pages in the cache, and takes those that the WAL has from there.
func TestLongScans(t *testing.T) {
	path := tempPath(t)
	sums, err := OpenPageSums(path, nil, func(page uint32) { t.Errorf("page %d is damaged", page) })
	must(t, err)
	writer := openConfig(t, Config{Path: path, Sums: sums})
	mustExec(t, writer, unevenRows+"; VACUUM")
	checkpoint(t, writer)
	mustExec(t, writer, "UPDATE t SET s = upper(s) WHERE id % 500 = 0")
	c := openConfig(t, Config{Path: path, Sums: sums, ReadOnly: true, CacheKiB: 64 << 10})
	got, want := walk(t, beginReading(t, c), tableTree, "id, s", nil, false, false, nil), selected(t, writer, "SELECT id, s FROM t")
	if !slices.EqualFunc(got, want, func(a, b []types.Value) bool { return slices.EqualFunc(a, b, types.Value.Identical) }) {
		t.Errorf("%d rows differ from the statement's %d", len(got), len(want))
	}
	if read, kept := int64(c.pageCounts()[1]), c.MemoryUsed()/PageSize; read < 2*scanPagesKept || kept > scanPagesKept*5/4 {
		t.Errorf("%d pages were read, and %d are kept", read, kept)
	}
}
