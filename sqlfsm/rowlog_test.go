package sqlfsm

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"polyreme/raftlog"
	"polyreme/sqlfsm/legacy"
)

// rowTables are tables of each kind: with keys of their own, with numbered rows, with keys of
// several columns, of expressions and of some rows, and with foreign keys that act.
var rowTables = []string{
	"CREATE TABLE t1(c1 INTEGER PRIMARY KEY, c2 INTEGER, c3 TEXT, c4 REAL) STRICT",
	"CREATE UNIQUE INDEX i1 ON t1(c2)",
	"CREATE TABLE t2(rid INTEGER PRIMARY KEY, c1 INTEGER, c2 TEXT, c3 BLOB) STRICT",
	"CREATE TABLE t3(rid INTEGER PRIMARY KEY, c1 TEXT, c2 INTEGER, c3 INTEGER REFERENCES t1(c1) ON DELETE CASCADE ON UPDATE CASCADE) STRICT",
	"CREATE UNIQUE INDEX i3 ON t3(c1, c2)",
	"CREATE INDEX i4 ON t3(c3)",
	"CREATE TABLE t4(c1 INTEGER PRIMARY KEY, c2 INTEGER REFERENCES t1(c1) ON DELETE SET NULL, c3 INTEGER REFERENCES t4(c1) ON DELETE CASCADE, c4 INTEGER CHECK (c4 <> 13)) STRICT",
	"CREATE UNIQUE INDEX i5 ON t4(c4) WHERE c4 > 50",
	"CREATE UNIQUE INDEX i6 ON t4(-c1)",
}

// randomWrite makes a statement. Rows with 1000 and more in their columns are never its.
func randomWrite(r *rand.Rand) string {
	n := func(limit int) int { return r.IntN(limit) }
	return [...]func() string{
		func() string {
			return fmt.Sprintf("INSERT OR IGNORE INTO t1 SELECT value, 40 - value, 'n' || value, value FROM json_each('[%d,%d,%d]') WHERE 1", n(40), n(40), n(40))
		},
		func() string {
			return fmt.Sprintf("INSERT INTO t2(c1, c2, c3) SELECT c1, c3, x'00ff' FROM t1 WHERE c1 BETWEEN %d AND 900", n(40))
		},
		func() string {
			return fmt.Sprintf("INSERT OR IGNORE INTO t3(c1, c2, c3) SELECT 'x' || (c1 %% 7), c2, c1 FROM t1 WHERE c1 < %d", n(40))
		},
		func() string {
			return fmt.Sprintf("INSERT OR IGNORE INTO t4 SELECT c1 + 1, c1, (SELECT max(c1) FROM t4 WHERE c1 < 900), c2 + 30 FROM t1 WHERE c1 < %d AND c2 <> -17", n(40))
		},
		func() string { return fmt.Sprintf("UPDATE t1 SET c2 = %d - c2 WHERE c2 < 900", n(50)) },
		func() string { return fmt.Sprintf("UPDATE OR IGNORE t1 SET c1 = c1 + %d WHERE c1 < %d", n(5), n(40)) },
		func() string {
			return fmt.Sprintf("UPDATE t1 SET c4 = c4 / 2, c3 = c3 WHERE c1 %% 3 = %d AND c1 < 900", n(3))
		},
		func() string {
			return fmt.Sprintf("UPDATE t2 SET c1 = c1 + 1, c2 = NULL WHERE c1 BETWEEN %d AND 900", n(40))
		},
		func() string { return fmt.Sprintf("UPDATE t3 SET c2 = c2 - 1 WHERE c1 = 'x%d'", n(7)) },
		func() string { return fmt.Sprintf("UPDATE OR REPLACE t4 SET c4 = 51 + c4 %% 5 WHERE c1 < %d", n(40)) },
		func() string { return fmt.Sprintf("DELETE FROM t1 WHERE c1 = %d", n(40)) },
		func() string { return fmt.Sprintf("DELETE FROM t2 WHERE c1 > %d AND c1 < 900", 20+n(20)) },
		func() string { return fmt.Sprintf("DELETE FROM t3 WHERE c2 %% 4 = %d AND c2 < 900", n(4)) },
		func() string { return fmt.Sprintf("DELETE FROM t4 WHERE c1 = %d", n(40)) },
		func() string { return "DELETE FROM t2 WHERE c1 < 900" },
	}[n(15)]()
}

// othersWrite makes what others do meanwhile.
func othersWrite(r *rand.Rand, n int) []string {
	return []string{
		fmt.Sprintf("INSERT INTO t1 VALUES (%d, %d, 'other', 0)", 1000+n, 1000+n),
		fmt.Sprintf("INSERT INTO t2(c1) SELECT %d + value FROM json_each('[%s0]')", 1000+n, strings.Repeat("0,", r.IntN(4))),
		fmt.Sprintf("INSERT INTO t3(c1, c2) VALUES ('other', %d)", 1000+n),
	}
}

// TestRowChangesDoTheSame has one database run random transactions as statements. Another has
// their row changes: steps run in a workspace, others write, and then what was recorded is
// applied, with some steps as statements in between.
func TestRowChangesDoTheSame(t *testing.T) {
	rows := 0
	for seed := range uint64(15) {
		r := rand.New(rand.NewPCG(seed, 27))
		byStatement, byRows := newMachine(t), newMachine(t)
		byStatement.script(rowTables...)
		byRows.script(rowTables...)
		for n := range 30 {
			w, err := byRows.Workspace(t.Context(), WorkspaceConfig{})
			if err != nil {
				t.Fatal(err)
			}
			var statements, mixed raftlog.Entry
			for step := range 1 + r.IntN(4) {
				op := raftlog.Operation{Kind: raftlog.OpExec, Statement: step, SQL: randomWrite(r), Counts: true}
				keepRows(w)
				_, failure := w.Run(&op)
				changes, ok, err := recorded(w, step)
				if err != nil {
					t.Fatal(err)
				}
				if failure != nil {
					continue
				}
				statements.Operations = append(statements.Operations, op)
				if !ok || r.IntN(4) == 0 {
					mixed.Operations = append(mixed.Operations, op)
					continue
				}
				rows += len(changes)
				mixed.Operations = append(mixed.Operations, changes...)
			}
			w.Close()
			others := othersWrite(r, n)
			byStatement.must(entry(others...))
			byRows.must(entry(others...))
			byStatement.must(&statements)
			byRows.must(&mixed)
			want, err := byStatement.Digest(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			got, err := byRows.Digest(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			for _, table := range []string{"t1", "t2", "t3", "t4"} {
				if got[table] != want[table] {
					t.Fatalf("seed %d: %s differs after %v\n got %s\nwant %s", seed, table, statements.Operations,
						byRows.rows("SELECT * FROM "+table), byStatement.rows("SELECT * FROM "+table))
				}
			}
		}
		byStatement.Close()
		byRows.Close()
	}
	if rows < 200 {
		t.Errorf("only %d operations changed rows", rows)
	}
}

// TestRowChangesConflict: what others do to the rows that a transaction has changed, to their keys
// and to the rows that these refer to, makes its row changes fail; anything else does not.
func TestRowChangesConflict(t *testing.T) {
	const schema = "CREATE TABLE t1(c1 INTEGER PRIMARY KEY, c2 INTEGER UNIQUE, c3 INTEGER) STRICT;" +
		"CREATE TABLE t2(rid INTEGER PRIMARY KEY, c1 INTEGER REFERENCES t1(c1) ON DELETE CASCADE) STRICT;" +
		"INSERT INTO t1 VALUES (1, 1, 1), (2, 2, 2), (3, 3, 3);INSERT INTO t2(c1) VALUES (1), (2)"
	for _, c := range []struct {
		write, others string
		want          raftlog.Status
		state         string // of t1 and t2
	}{
		{"UPDATE t1 SET c3 = c3 + 10 WHERE c3 < 3", "UPDATE t1 SET c3 = 30 WHERE c1 = 3", raftlog.Applied, "1,1,11;2,2,12;3,3,30 1;2"},
		{"UPDATE t1 SET c3 = c3 + 10 WHERE c3 < 3", "UPDATE t1 SET c2 = 20 WHERE c1 = 2", raftlog.Conflict, "1,1,1;2,20,2;3,3,3 1;2"},
		{"UPDATE t1 SET c3 = c3 + 10 WHERE c3 < 3", "UPDATE t1 SET c2 = 2 WHERE c1 = 2", raftlog.Applied, "1,1,11;2,2,12;3,3,3 1;2"},
		{"UPDATE t1 SET c3 = c3 WHERE c3 = 2", "UPDATE t1 SET c3 = 20 WHERE c1 = 2", raftlog.Conflict, "1,1,1;2,2,20;3,3,3 1;2"},
		{"DELETE FROM t1 WHERE c1 = 1", "INSERT INTO t2(c1) VALUES (3)", raftlog.Applied, "2,2,2;3,3,3 2;3"},
		{"DELETE FROM t1 WHERE c1 = 1", "INSERT INTO t2(c1) VALUES (1)", raftlog.Conflict, "1,1,1;2,2,2;3,3,3 1;2;1"},
		{"DELETE FROM t1 WHERE c1 = 1", "DELETE FROM t1 WHERE c1 = 1", raftlog.Conflict, "2,2,2;3,3,3 2"},
		{"INSERT INTO t2(c1) SELECT 3", "DELETE FROM t1 WHERE c1 = 3", raftlog.Conflict, "1,1,1;2,2,2 1;2"},
		{"INSERT INTO t2(c1) SELECT 3", "DELETE FROM t1 WHERE c1 = 2", raftlog.Applied, "1,1,1;3,3,3 1;3"},
		{"INSERT INTO t1 SELECT 4, 4, 4", "INSERT INTO t1 VALUES (4, 5, 5)", raftlog.Conflict, "1,1,1;2,2,2;3,3,3;4,5,5 1;2"},
		{"UPDATE t1 SET c2 = -c2;UPDATE t1 SET c2 = 4 + c2", "INSERT INTO t1 VALUES (4, 4, 4)", raftlog.Applied, "1,3,1;2,2,2;3,1,3;4,4,4 1;2"},
		{"UPDATE t1 SET c2 = -c2;UPDATE t1 SET c2 = 5 + c2", "INSERT INTO t1 VALUES (5, 4, 4)", raftlog.Conflict, "1,1,1;2,2,2;3,3,3;5,4,4 1;2"},
	} {
		m := newMachine(t)
		m.script(split(schema)...)
		w, err := m.Workspace(t.Context(), WorkspaceConfig{})
		if err != nil {
			t.Fatal(err)
		}
		keepRows(w)
		for _, sql := range split(c.write) {
			if _, err := w.Run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: sql, Counts: true}); err != nil {
				t.Fatalf("%s: %v", sql, err)
			}
		}
		changes, ok, err := recorded(w, 0)
		if !ok || err != nil {
			t.Fatalf("%s is not recorded: %v", c.write, err)
		}
		m.must(entry(c.others))
		r := m.apply(&raftlog.Entry{Operations: changes})[0]
		if r.Status != c.want {
			t.Errorf("%s, others %s: %v, want %v: %v", c.write, c.others, r.Status, c.want, r.Err)
		}
		if got := m.rows("SELECT * FROM t1") + " " + m.rows("SELECT c1 FROM t2"); got != c.state {
			t.Errorf("%s, others %s:\n got %s\nwant %s", c.write, c.others, got, c.state)
		}
		w.Close()
	}
}

// TestRowChangesAreStaged: row changes do the same where they went ahead.
func TestRowChangesAreStaged(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY, c2 INTEGER) STRICT", "CREATE TABLE t2(rid INTEGER PRIMARY KEY, c1 INTEGER REFERENCES t1(c1) ON DELETE CASCADE) STRICT",
		"INSERT INTO t1 VALUES (1, 1), (2, 2), (3, 3), (4, 4)", "INSERT INTO t2(c1) VALUES (1), (2), (3)")
	session, sequence := m.session(), uint64(0)
	do := func(operations ...raftlog.Operation) raftlog.Status {
		sequence++
		return m.apply(numbered(&raftlog.Entry{Operations: operations}, session, 1, sequence))[0].Status
	}
	for _, c := range []struct {
		write, others string
		want          raftlog.Status
		state         string // of t1 and t2
	}{
		{"UPDATE t1 SET c2 = c2 + 10 WHERE c1 < 4", "UPDATE t1 SET c2 = 40 WHERE c1 = 4", raftlog.Applied, "1,11;2,12;3,13;4,40 1;2;3"},
		{"UPDATE t1 SET c2 = c2 + 10 WHERE c1 < 4", "UPDATE t1 SET c2 = 0 WHERE c1 = 3", raftlog.Conflict, "1,11;2,12;3,0;4,40 1;2;3"},
		{"DELETE FROM t1 WHERE c1 < 3", "INSERT INTO t2(c1) VALUES (1)", raftlog.Conflict, "1,11;2,12;3,0;4,40 1;2;3;1"},
		{"DELETE FROM t1 WHERE c1 < 3", "INSERT INTO t2(c1) VALUES (4)", raftlog.Applied, "3,0;4,40 3;4"},
	} {
		w, err := m.Workspace(t.Context(), WorkspaceConfig{})
		if err != nil {
			t.Fatal(err)
		}
		keepRows(w)
		if _, err := w.Run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: c.write}); err != nil {
			t.Fatal(err)
		}
		changes, _, err := recorded(w, 0)
		w.Close()
		if err != nil {
			t.Fatal(err)
		}
		m.must(entry(c.others))
		for i := range changes {
			op := &changes[i]
			stage, width := sequence+1, len(op.Params)/op.Sets
			for part := range slices.Chunk(op.Params, 2*width) {
				do(raftlog.Operation{Kind: raftlog.OpStageAppend, Stage: stage, Params: part, Sets: len(part) / width})
			}
			op.Kind, op.Stage, op.Params, op.Sets = raftlog.OpStageExec, stage, nil, 0
		}
		if got := do(changes...); got != c.want {
			t.Errorf("%s, others %s: %v, want %v", c.write, c.others, got, c.want)
		}
		if got := m.rows("SELECT * FROM t1") + " " + m.rows("SELECT c1 FROM t2"); got != c.state {
			t.Errorf("%s, others %s:\n got %s\nwant %s", c.write, c.others, got, c.state)
		}
	}
}

// keepRows has a workspace keep its row changes, as apply does for a prepared transaction.
func keepRows(w *Workspace) {
	x := &w.view.executor.sql
	if x.Log = (&legacy.RowLog{Digest: rowSHA.of, Room: math.MaxInt}); x.Lowest == nil {
		x.Lowest = map[string]int64{}
	}
}

// recorded returns the row changes since keepRows; ok is false where they cannot take the place of their statement.
func recorded(w *Workspace, statement int) (operations []raftlog.Operation, ok bool, err error) {
	log := w.view.executor.sql.Log
	w.view.executor.sql.Log = nil
	if log.Foreign {
		return nil, false, nil
	}
	operations, err = log.Operations(w.view.executor.conn, statement)
	return operations, true, err
}
