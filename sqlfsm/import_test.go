package sqlfsm

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// importAll has a workspace import what others have changed.
func (m *machine) importAll(w *Workspace) error {
	m.t.Helper()
	newest, err := m.Reader(m.t.Context())
	if err != nil {
		m.t.Fatal(err)
	}
	defer newest.Release()
	d, known := m.ChangedRows(w.Index, upTo(math.MaxInt))
	if !known {
		m.t.Fatalf("the changes after entry %d are not known", w.Index)
	}
	return w.Import(newest, d)
}

func upTo(changes int) func(uint32) int { return func(uint32) int { return changes } }

// rowsInOrder returns all rows of rowTables, without the numbers that the tables give them.
func rowsInOrder(t *testing.T, conn *sqlite.Conn) (all []byte) {
	for _, query := range []string{"* FROM t1", "c1, c2, c3 FROM t2", "c1, c2, c3 FROM t3", "* FROM t4"} {
		rows, err := queryRows(conn, "SELECT "+query+" ORDER BY rowid")
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range rows {
			all = raftlog.AppendValues(all, row)
		}
	}
	return all
}

// A workspace that imports the changes of others has, in the end, what its own row changes make of the newest state.
func TestImportsGiveTheNewestState(t *testing.T) {
	for seed := range uint64(12) {
		r, m := rand.New(rand.NewPCG(seed, 42)), newMachine(t)
		m.script(rowTables...)
		for round := range 3 {
			w, err := m.Workspace(t.Context(), WorkspaceConfig{})
			if err != nil {
				t.Fatal(err)
			}
			var own raftlog.Entry
			for step := range 20 {
				undoes := r.IntN(5) == 0
				if err := w.Savepoint(0); err != nil {
					t.Fatal(err)
				}
				w.Record(math.MaxInt, nil)
				_, failure := w.Run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: randomWrite(r)})
				changes, _, err := recorded(w, 0)
				if failure == nil && !undoes {
					own.Operations = append(own.Operations, changes...)
				}
				n := 20*round + step
				others := entry(append(othersWrite(r, n), "UPDATE t1 SET c2 = c2 + 1000, c4 = c4 + 1 WHERE c1 >= 1000 AND c1 % 3 = 0")...)
				others.Operations = append(others.Operations, raftlog.Operation{
					Kind: raftlog.OpExec, SQL: "DELETE FROM t2 WHERE c1 = ?1", Params: []types.Value{types.IntValue(int64(1000 + n - r.IntN(3)))},
				})
				for i := range others.Operations[:len(others.Operations)-1] {
					others.Operations[i].Verb = raftlog.VerbFirst
				}
				m.must(others)
				if err = errors.Join(err, m.importAll(w)); err == nil && undoes {
					err = w.RollbackTo(0)
				}
				if err = errors.Join(err, w.Release(0)); err != nil {
					t.Fatalf("seed %d, step %d: %v", seed, n, err)
				}
			}
			if err := m.importAll(w); err != nil {
				t.Fatal(err)
			}
			got := rowsInOrder(t, w.Conn)
			w.Close()
			m.must(&own)
			if err := m.Read(t.Context(), func(conn *sqlite.Conn) error {
				if want := rowsInOrder(t, conn); string(got) != string(want) {
					return fmt.Errorf("the workspace had %d bytes of rows, and the file has %d or others", len(got), len(want))
				}
				return nil
			}); err != nil {
				t.Fatalf("seed %d, round %d: %v", seed, round, err)
			}
		}
		m.Close()
	}
}

func TestImportIsRefusedWhereAParentHasGone(t *testing.T) {
	m := newMachine(t)
	m.script(append(slices.Clip(rowTables), "INSERT INTO t1(c1) VALUES (1)")...)
	w, err := m.Workspace(t.Context(), WorkspaceConfig{})
	if err == nil {
		_, err = w.Run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: "INSERT INTO t4 VALUES (1, 1, NULL, 0)"})
	}
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	m.must(&raftlog.Entry{Operations: []raftlog.Operation{{Kind: raftlog.OpExec, SQL: "UPDATE t1 SET c1 = 2 WHERE c1 = 1", Verb: raftlog.VerbFirst}}})
	if err := m.importAll(w); !errors.Is(err, ErrNotImported) {
		t.Errorf("the import ends with %v", err)
	}
}

// A change whose rows are not listed hides only the rows of its own table.
func TestChangedRowsNameUnlistedTables(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY)", "CREATE TABLE t2(c1 INTEGER PRIMARY KEY)", "CREATE TABLE pg_other(a)")
	write := func(sql string, verb int) *raftlog.Entry {
		return &raftlog.Entry{Operations: []raftlog.Operation{{Kind: raftlog.OpExec, SQL: sql, Verb: verb}}}
	}
	insert := func(rows int) *raftlog.Entry {
		return write(fmt.Sprintf("INSERT INTO t2 WITH n(i) AS (SELECT 1 UNION ALL SELECT 1 FROM n LIMIT %d) SELECT NULL FROM n", rows), raftlog.VerbFirst)
	}
	for name, k := range map[string]struct {
		entries  []*raftlog.Entry
		unlisted uint32
	}{
		"an emptied table": {[]*raftlog.Entry{write("DELETE FROM t2", 0)}, 2},
		"a system table":   {[]*raftlog.Entry{write("INSERT INTO pg_other VALUES (1)", raftlog.VerbFirst)}, systemTables},
		"DDL":              {[]*raftlog.Entry{{ChangesSchema: true, Operations: entry("CREATE TABLE t3(c1)").Operations}}, systemTables},
		"too many rows":    {[]*raftlog.Entry{insert(traceMax + 1)}, 2},
		"forgotten rows":   {[]*raftlog.Entry{insert(traceMax - 1), insert(traceMax - 1), insert(traceMax - 1)}, 2},
	} {
		before := m.AppliedIndex()
		for _, e := range k.entries {
			m.must(e)
		}
		after := m.AppliedIndex()
		m.must(write("INSERT OR REPLACE INTO t1 VALUES (2), (1)", raftlog.VerbFirst))
		if got, want := fmt.Sprint(m.ChangedRows(before, upTo(math.MaxInt))), fmt.Sprintf("{[{1 1} {1 2}] [%d]} true", k.unlisted); got != want {
			t.Errorf("%s: got %.80s, want %s", name, got, want)
		}
		if got := fmt.Sprint(m.ChangedRows(after, upTo(1))); got != "{[] [1]} true" {
			t.Errorf("%s: beyond the limit got %s", name, got)
		}
	}
}
