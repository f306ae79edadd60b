package treewriter

import (
	"errors"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// file is a database in memory, within a write transaction.
type file struct {
	*Writer
	t       *testing.T
	changes raftlog.RowChanges
}

type deaf struct{}

func (deaf) Row(*Change) error   { return nil }
func (deaf) Wrote(string, int64) {}
func (deaf) Searched(string)     {}

func hashOf(row []types.Value) int64 {
	h := fnv.New64a()
	h.Write(raftlog.AppendValues(nil, row))
	return int64(h.Sum64())
}

func newFile(t *testing.T, schema string) *file {
	conn, err := sqlite.Open(sqlite.Config{Path: filepath.Join(t.TempDir(), "db")})
	f := &file{Writer: New(conn, hashOf, deaf{}), t: t}
	f.must(err)
	t.Cleanup(func() { conn.Close() })
	f.must(conn.SetForeignKeys(false))
	f.must(conn.Exec(MarksTable + ";" + schema))
	f.must(conn.BeginImmediate())
	return f
}

func (f *file) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *file) text(query string) string {
	f.t.Helper()
	text, err := f.conn.QueryText(query)
	f.must(err)
	return text
}

// apply runs an entry, and tells whether it is accepted.
func (f *file) apply(operations ...raftlog.Operation) bool {
	f.t.Helper()
	f.Begin()
	err := f.conn.Savepoint("entry")
	for i := 0; err == nil && i < len(operations); i++ {
		err = f.Write(&operations[i])
	}
	if err == nil {
		err = f.End()
	}
	if errors.Is(err, ErrRefused) {
		f.must(f.conn.RollbackTo("entry"))
	} else {
		f.must(err)
	}
	f.must(f.conn.Release("entry"))
	return err == nil
}

func (f *file) one(c raftlog.RowChange, params ...types.Value) raftlog.Operation {
	op := f.changes.Write(c)
	op.Sets, op.Params = 1, params
	return op
}

func integers(numbers ...int64) (values []types.Value) {
	for _, n := range numbers {
		values = append(values, types.IntValue(n))
	}
	return values
}

// The next three change a table of two integers, of which c1 is the rowid.
func (f *file) insert(table uint32, id, n int64) raftlog.Operation {
	return f.one(raftlog.RowChange{Relation: table, New: []string{"c1", "c2"}}, integers(id, n)...)
}

func (f *file) update(table uint32, id, was, newID, n int64) raftlog.Operation {
	c := raftlog.RowChange{Relation: table, Action: raftlog.Update, Old: []string{"c2"}, New: []string{"c1", "c2"}}
	return f.one(c, integers(id, hashOf(integers(was)), newID, n)...)
}

func (f *file) delete(table uint32, id, was int64) raftlog.Operation {
	return f.one(raftlog.RowChange{Relation: table, Action: raftlog.Delete, Old: []string{"c2"}}, integers(id, hashOf(integers(was)))...)
}

func TestConditions(t *testing.T) {
	const parents, byKey, byRowID = 1, 2, 3
	for _, index := range []string{"", "CREATE INDEX i2 ON t2 (c2 DESC); CREATE INDEX i3 ON t3 (c2, c1)"} {
		f := newFile(t, `CREATE TABLE t1 (c1 INTEGER PRIMARY KEY, c2 INTEGER); CREATE UNIQUE INDEX i1 ON t1 (c2);
			CREATE TABLE t2 (c1 INTEGER PRIMARY KEY, c2 INTEGER REFERENCES t1 (c2));
			CREATE TABLE t3 (c1 INTEGER PRIMARY KEY, c2 INTEGER REFERENCES t1 (c1));
			INSERT INTO t1 VALUES (1, 10), (2, 20), (3, 30); INSERT INTO t2 VALUES (1, 10), (9, 90); INSERT INTO t3 VALUES (1, 2);`+index)
		try := func(what string, accepted bool, operations ...raftlog.Operation) {
			t.Helper()
			f.must(f.conn.Savepoint("case"))
			if got, says := f.apply(operations...), f.text("PRAGMA integrity_check"); got != accepted || says != "ok" {
				t.Errorf("%s, with %q: accepted is %v, and SQLite says %s", what, index, got, says)
			}
			f.must(f.conn.RollbackTo("case"))
		}
		try("a row has other values", false, f.delete(parents, 3, 31))
		try("a row is gone", false, f.delete(parents, 4, 30))
		try("a rowid is taken", false, f.insert(parents, 3, 31))
		try("a row moves onto another", false, f.update(parents, 3, 30, 2, 30))
		try("a key is taken by an earlier row", false, f.insert(parents, 4, 30))
		try("a key is taken by a later row", false, f.insert(parents, 0, 30))
		try("two new rows have one key", false, f.insert(parents, 4, 40), f.insert(parents, 5, 40))
		try("rows swap keys", true, f.update(parents, 1, 10, 1, 30), f.update(parents, 3, 30, 3, 10))
		try("a parent is missing", false, f.insert(byKey, 2, 40))
		try("a parent's rowid is missing", false, f.update(byRowID, 1, 2, 1, 4))
		try("a child without a parent moves", false, f.insert(byKey, 2, 40), f.update(byKey, 2, 40, 3, 40))
		try("the parent comes later", true, f.insert(byKey, 2, 40), f.insert(parents, 4, 40))
		try("a parent has a child", false, f.delete(parents, 1, 10))
		try("a parent with a child moves", false, f.update(parents, 2, 20, 4, 20))
		try("the child goes later", true, f.delete(parents, 1, 10), f.delete(byKey, 1, 10))
		try("an old orphan moves", true, f.update(byKey, 9, 90, 8, 90))
		try("a second orphan comes and goes", true, f.insert(byKey, 2, 90), f.delete(byKey, 2, 90))
		try("a mended orphan makes up for no new one", false, f.insert(parents, 9, 90), f.insert(byKey, 2, 40))
		f.Unchecked = true
		try("foreign keys are off", true, f.delete(parents, 1, 10))
	}
}

// Random changes give the trees that SQLite's statements give. Long keys make deep trees with overflow pages.
func TestSameAsSQL(t *testing.T) {
	const schema = `CREATE TABLE t1 (c1 INTEGER PRIMARY KEY, c2 INTEGER, c3 TEXT); CREATE INDEX i1 ON t1 (c2 DESC, c1); CREATE INDEX i2 ON t1 (c3, c2)`
	const content = "SELECT group_concat(c1 || ':' || quote(c2) || c3) FROM t1"
	f, model, random := newFile(t, schema), newFile(t, schema), rand.New(rand.NewPCG(1, 1))
	rows, others := map[int64][]types.Value{}, []string{"c2", "c3"}
	for round := range 200 {
		var entry []raftlog.Operation
		for range 1 + random.IntN(80) {
			id, next := random.Int64N(1500)-500, random.Int64N(1500)-500
			n, s := random.Int64N(50), strings.Repeat(string(rune('a'+random.IntN(5))), 1<<random.IntN(14))
			c, old := raftlog.RowChange{Relation: 1, New: []string{"c1", "c2", "c3"}}, rows[id]
			var params []types.Value
			if old != nil {
				c.Action, c.Old, params = raftlog.Update, others, integers(id, hashOf(old))
				model.must(model.conn.Exec(fmt.Sprint("DELETE FROM t1 WHERE c1 = ", id)))
				delete(rows, id)
			}
			if old != nil && random.IntN(200) < round {
				c.Action, c.New = raftlog.Delete, nil
			} else {
				if rows[next] == nil && random.IntN(4) == 0 {
					id = next
				}
				rows[id] = []types.Value{types.IntValue(n), types.TextValue(s)}
				params = slices.Concat(params, integers(id), rows[id])
				model.must(model.conn.Exec(fmt.Sprintf("INSERT INTO t1 VALUES (%d, %d, '%s')", id, n, s)))
			}
			if op, last := f.one(c, params...), len(entry)-1; last >= 0 && op.Continues(&entry[last]) {
				entry[last].Params, entry[last].Sets = append(entry[last].Params, params...), entry[last].Sets+1
			} else {
				entry = append(entry, op)
			}
		}
		if !f.apply(entry...) {
			t.Fatalf("entry %d is refused", round)
		}
		if round%20 < 19 {
			continue
		}
		if says := f.text("PRAGMA integrity_check"); says != "ok" || f.text(content) != model.text(content) {
			t.Fatalf("after entry %d the rows differ, or SQLite says %s", round, says)
		}
	}
}

// More keys than may wait are written in several rounds. A key that is there twice between two of these is no violation.
func TestKeysBeyondMemory(t *testing.T) {
	const rows = waitingBytesMax / (3 * valueBytes)
	f := newFile(t, fmt.Sprintf(`CREATE TABLE t1 (c1 INTEGER PRIMARY KEY, c2 INTEGER); CREATE UNIQUE INDEX i1 ON t1 (c2);
		WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT %d) INSERT INTO t1 SELECT i, i FROM n`, rows))
	shift := f.update(1, 1, 1, 1, 2)
	for i := int64(2); i < rows; i++ {
		shift.Params, shift.Sets = append(shift.Params, integers(i, hashOf(integers(i)), i, i+1)...), shift.Sets+1
	}
	if f.apply(shift) || !f.apply(shift, f.delete(1, rows, rows)) || f.text("PRAGMA integrity_check") != "ok" {
		t.Error("the shift has to succeed just where the last row goes")
	}
}

func TestNumbersAreGivenOnce(t *testing.T) {
	f := newFile(t, "CREATE TABLE t1 (rid INTEGER PRIMARY KEY, c2 INTEGER); INSERT INTO t1 VALUES (1, 0), (2, 0)")
	insert := func(rowid int64, numbered bool) raftlog.Operation {
		return f.one(raftlog.RowChange{Relation: 1, Numbered: numbered, New: []string{"rid", "c2"}}, integers(rowid, 0)...)
	}
	f.apply(f.delete(1, 2, 0), insert(1, true), insert(2, true))
	f.apply(f.delete(1, 4, 0))
	if f.apply(insert(4, false)) {
		t.Error("a guessed number of a deleted row is accepted")
	}
	f.apply(insert(1, true))
	if got := f.text("SELECT group_concat(rid) FROM t1"); got != "1,3,5" {
		t.Errorf("the rows have the numbers %s", got)
	}
}

// The digest of a search changes just when SQLite finds other rows for it, whatever indexes there are.
func TestSearches(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	for _, index := range []string{"", "CREATE INDEX i1 ON t1 (c2, c3 DESC)", "CREATE INDEX i1 ON t1 (c3 DESC, c2); CREATE INDEX i2 ON t1 (c2) WHERE 0"} {
		f := newFile(t, "CREATE TABLE t1 (c1 INTEGER PRIMARY KEY, c2 INTEGER, c3 INTEGER);"+index)
		for range 1500 {
			search, where := raftlog.Search{Table: "t1", Fields: []string{"c1", "c3"}}, "1"
			for range random.IntN(4) {
				c := raftlog.Comparison{Field: fmt.Sprint("c", 1+random.IntN(3)), Operator: []string{"=", "=", "<", "<=", ">", ">="}[random.IntN(6)]}
				a, b := random.Int64N(5), random.Int64N(5)
				c.Values = append(integers(a, b), types.Value{})
				search.Terms = append(search.Terms, c)
				where += fmt.Sprintf(" AND (%s %s %d OR %[1]s %[2]s %[4]d)", c.Field, c.Operator, a, b)
			}
			op := search.Operation(raftlog.Newest)
			look := func() (string, string) {
				digest, err := Digest(f.conn, &op)
				f.must(err)
				return string(digest), f.text("SELECT group_concat(c1 || ':' || quote(c3) ORDER BY c1) FROM t1 WHERE " + where)
			}
			digest, rows := look()
			f.must(f.conn.Exec(fmt.Sprintf("REPLACE INTO t1 VALUES (%d, nullif(%d, 5), nullif(%d, 5))", random.IntN(8), random.IntN(6), random.IntN(6))))
			if digestNow, rowsNow := look(); (digest == digestNow) != (rows == rowsNow) {
				t.Fatalf("with %q, WHERE %s finds %s and then %s, and the digest says otherwise", index, where, rows, rowsNow)
			}
		}
	}
}
