package sqlfsm

import (
	"testing"
	"testing/synctest"
	"time"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// megabytes are the statements that make a table of so many.
func megabytes(table, count string) []string {
	return []string{
		"CREATE TABLE " + table + " (v BLOB)",
		"WITH RECURSIVE n (i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < " + count + " * 256) INSERT INTO " + table + " SELECT zeroblob(4000) FROM n",
	}
}

func (m *machine) step(kind raftlog.OpKind, param types.Value) {
	m.t.Helper()
	m.must(&raftlog.Entry{ChangesSchema: true, Operations: []raftlog.Operation{{Kind: kind, Params: []types.Value{param}}}})
}

// A file that an earlier release has left with free pages shrinks once that release cannot come back. It does so
// by itself, and goes on after each restart.
func TestFileShrinksInTheBackground(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t)
		m.format = raftlog.Version5
		m.script(megabytes("a", "8")...)
		m.script(megabytes("b", "12")...)
		m.script(megabytes("c", "3")...)
		m.step(raftlog.OpDropTables, types.TextValue("a"))
		if time.Sleep(time.Minute); m.Stats().Steps > 0 || m.Reclaiming() {
			t.Fatalf("%d steps in format 5", m.Stats().Steps)
		}
		m.format = raftlog.Version6
		m.step(raftlog.OpRaiseVersion, types.IntValue(6))
		m.step(raftlog.OpDropTables, types.TextValue("b"))
		restarts := map[string]int{}
		for ; m.Reclaiming(); time.Sleep(stepPauseMin / 2) {
			if space := m.reclaimer.committed(); space.Unlinked && restarts["unlinked"] < 2 {
				restarts["unlinked"]++
				m.reopen()
			} else if space.Parked && restarts["parked"] < 1 {
				restarts["parked"]++
				m.reopen()
			}
		}
		time.Sleep(agePeriod)
		m.want("ok", "PRAGMA integrity_check")
		m.want("768", "SELECT count(*) FROM c WHERE v = zeroblob(4000)")
		if size := fileSize(m.path); size > 4<<20 || len(restarts) != 2 {
			t.Errorf("the file has %d bytes after the restarts %v", size, restarts)
		}
	})
}

// A long reader keeps its snapshot, holds the steps up before they fill the log, and does not keep VACUUM FULL waiting.
// After it both files shrink, although nobody writes.
func TestSpaceComesBackAfterALongReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMachine(t)
		m.format = raftlog.Version6
		m.step(raftlog.OpRaiseVersion, types.IntValue(6))
		m.script(megabytes("a", "8")...)
		reader, err := m.Reader(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		m.script(megabytes("b", "20")...)
		m.step(raftlog.OpClearTables, types.TextValue("a"))
		m.step(raftlog.OpCompact, types.TextValue("b"))
		before := fileSize(m.path + "-wal")
		if stalled, err := m.AwaitReclaimed(t.Context()); !stalled || err != nil {
			t.Errorf("stalled: %v, %v", stalled, err)
		}
		if time.Sleep(time.Minute); fileSize(m.path+"-wal") > before+1<<20 || rowsOf(t, reader.Conn, "SELECT count(*) FROM a") != "2048" {
			t.Errorf("the log has grown from %d to %d bytes, or the reader has lost rows", before, fileSize(m.path+"-wal"))
		}
		reader.Release()
		if time.Sleep(2 * agePeriod); fileSize(m.path+"-wal") > 0 || fileSize(m.path) > 22<<20 {
			t.Errorf("the log has %d bytes, and the file %d", fileSize(m.path+"-wal"), fileSize(m.path))
		}

		// The log alone.
		if reader, err = m.Reader(t.Context()); err != nil {
			t.Fatal(err)
		}
		m.script(megabytes("c", "20")...)
		time.Sleep(time.Minute)
		reader.Release()
		if time.Sleep(2 * agePeriod); fileSize(m.path+"-wal") > 0 {
			t.Errorf("the log has %d bytes", fileSize(m.path+"-wal"))
		}
		m.want("ok", "PRAGMA integrity_check")
	})
}
