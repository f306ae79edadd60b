package sqlfsm

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/readers"
	"polyreme/sqlfsm/sqlite"
)

func TestReaderSeesOneState(t *testing.T) {
	m := newMachine(t)
	counter(m)
	r, err := m.Reader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer r.Release()
	if r.Index != m.AppliedIndex() {
		t.Errorf("reader at %d, store at %d", r.Index, m.AppliedIndex())
	}
	m.must(increment())
	if got := rowsOf(t, r.Conn, "SELECT n FROM t1"); got != "0" {
		t.Errorf("pinned reader sees %s", got)
	}
	later, err := m.Reader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer later.Release()
	if got := rowsOf(t, later.Conn, "SELECT n FROM t1"); got != "1" || later.Index != m.AppliedIndex() {
		t.Errorf("a later reader sees %s at %d", got, later.Index)
	}
	if err := r.Conn.Exec("DELETE FROM t1"); err == nil {
		t.Error("a reader wrote")
	}
}

// A connection keeps its transaction for the next reader, unless that state is an old one.
func TestKeptStateIsTheNewest(t *testing.T) {
	m := newMachine(t)
	counter(m)
	read := func(want string) *Reader {
		r, err := m.Reader(t.Context())
		if err != nil {
			t.Fatal(err)
		} else if got := rowsOf(t, r.Conn, "SELECT n FROM t1"); got != want {
			t.Errorf("a new reader sees %s, want %s", got, want)
		}
		return r
	}
	all := func(want string) { // It takes each connection of the pool.
		for range 8 {
			defer read(want).Release()
		}
	}
	held, anchor, parked := read("0"), read("0"), read("0")
	anchor.Park()
	parked.Park()
	defer anchor.Release()
	m.must(increment())
	all("1")
	if err := parked.Resume(t.Context()); err != nil {
		t.Fatal(err)
	}
	parked.Release()
	held.Release()
	all("1")
	last := read("1")
	conn := last.Conn
	if last.Release(); !conn.InTransaction() {
		t.Error("the next statement has to begin a transaction, although nothing was applied")
	}
}

func TestReaderWaitsForASlot(t *testing.T) {
	m := newMachine(t)
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	config := m.config()
	config.Readers = 1
	m.open(config)
	first, err := m.Reader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	second, err := m.Reader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer second.Release()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	if _, err := m.Reader(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("third reader: %v", err)
	}
	got := make(chan error, 1)
	go func() {
		r, err := m.Reader(t.Context())
		if err == nil {
			r.Release()
		}
		got <- err
	}()
	first.Release()
	first.Release()
	if err := <-got; err != nil {
		t.Error(err)
	}
}

func TestWaitApplied(t *testing.T) {
	m := newMachine(t)
	counter(m)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Millisecond)
	defer cancel()
	next := m.AppliedIndex() + 1
	if err := m.WaitApplied(ctx, next); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("waiting for the future: %v", err)
	}
	done := make(chan error, 1)
	go func() { done <- m.WaitApplied(t.Context(), next) }()
	m.must(increment())
	if err := <-done; err != nil {
		t.Error(err)
	}
	go func() { done <- m.WaitApplied(context.Background(), next+1) }()
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	if err := <-done; !errors.Is(err, ErrClosed) {
		t.Errorf("after Close: %v", err)
	}
	if _, err := m.Reader(t.Context()); !errors.Is(err, ErrClosed) {
		t.Errorf("reader after Close: %v", err)
	}
}

func TestOldReadersAreEndedWhenTheLogIsTooLarge(t *testing.T) {
	m := newMachine(t)
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	config := m.config()
	config.CheckpointBytes, config.LogBytesMax = 100<<10, 1<<20
	m.open(config)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY, c2 BLOB) STRICT")
	r, err := m.Reader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer r.Release()
	for ended := false; !ended; {
		m.must(entry("INSERT INTO t1(c2) VALUES(zeroblob(50000))"))
		select {
		case <-r.Ended():
			ended = true
		default:
		}
		if m.AppliedIndex() > 5000 {
			t.Fatal("the reader was not ended")
		}
	}
	_, err = r.Conn.QueryInt64("SELECT count(*) FROM t1")
	if got := pgerr.Code(r.Err(err)); got != pgerr.SnapshotTooOld {
		t.Errorf("SQLSTATE %s: %v", got, err)
	}
	r.Release()
	for range 100 { // while the log is too large a new reader may be ended too
		if r, err = m.Reader(t.Context()); err != nil {
			t.Fatal(err)
		}
		n, err := r.Conn.QueryInt64("SELECT count(*) FROM t1")
		err = r.Err(err)
		r.Release()
		if err == nil && n > 10 {
			return
		}
		if pgerr.Code(err) != pgerr.SnapshotTooOld {
			t.Fatalf("%d rows, %v", n, err)
		}
	}
	t.Error("no reader comes to its end")
}

// The log is used again and again while readers come and go.
func TestLogStaysSmall(t *testing.T) {
	m := newMachine(t)
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	config := m.config()
	config.CheckpointBytes, config.TruncateBytes = 128<<10, 4<<20
	m.open(config)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY, c2 BLOB) STRICT", "INSERT INTO t1 VALUES(1, zeroblob(20000))")
	stop := make(chan struct{})
	var readers sync.WaitGroup
	for range 2 {
		readers.Go(func() {
			for {
				select {
				case <-stop:
					return
				default:
				}
				r, err := m.Reader(context.Background())
				if err != nil {
					t.Error(err)
					return
				}
				if _, err := r.Conn.QueryInt64("SELECT length(c2) FROM t1"); err != nil {
					t.Error(err)
				}
				r.Release()
			}
		})
	}
	largest := int64(0)
	for i := range 2000 {
		m.must(entry(fmt.Sprintf("UPDATE t1 SET c2 = zeroblob(%d)", 20000+i%100)))
		largest = max(largest, m.checkpoint.size.Load())
	}
	close(stop)
	readers.Wait()
	if largest > 32<<20 {
		t.Errorf("the log grew to %d bytes", largest)
	}
	if got := m.Stats(); got.Checkpoints == 0 || got.Groups < 2000 || got.Leases != 0 {
		t.Errorf("stats %+v", got)
	}
}

func TestWorkspaces(t *testing.T) {
	m := newMachine(t)
	counter(m)
	open := func() *Workspace {
		w, err := m.Workspace(t.Context(), WorkspaceConfig{})
		if err != nil {
			t.Fatal(err)
		}
		return w
	}
	run := func(w *Workspace, sql string) raftlog.StatementResult {
		t.Helper()
		r, err := w.Run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: sql, Counts: true, Returns: true})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	a, b := open(), open()
	run(a, "UPDATE t1 SET n = 5")
	if err := a.Conn.Savepoint("s"); err != nil {
		t.Fatal(err)
	}
	run(a, "CREATE TABLE t9(c1 INTEGER PRIMARY KEY) STRICT")
	run(a, "DELETE FROM t1")
	if err := a.Conn.RollbackTo("s"); err != nil {
		t.Fatal(err)
	}
	run(b, "UPDATE t1 SET n = n + 7")
	m.must(increment())
	for w, want := range map[*Workspace]string{a: "5", b: "7"} {
		if got := rowsOf(t, w.Conn, "SELECT n FROM t1"); got != want {
			t.Errorf("workspace sees %s, want %s", got, want)
		}
	}
	m.want("1", "SELECT n FROM t1")
	if err := b.Close(); err != nil {
		t.Fatal(err)
	}
	b = open()
	if got := rowsOf(t, b.Conn, "SELECT n FROM t1"); got != "1" || b.Index != m.AppliedIndex() {
		t.Errorf("a new workspace sees %s at %d", got, b.Index)
	}
	if r := run(b, "UPDATE t1 SET n = n + 1 RETURNING n"); r.Changed != 1 || r.Rows.Count != 1 || len(r.Digest) != raftlog.DigestBytes {
		t.Errorf("result %+v", r)
	}
	if err := errors.Join(a.Close(), a.Close(), b.Close()); err != nil {
		t.Error(err)
	}
	c := open() // on a used connection
	defer c.Close()
	if got := rowsOf(t, c.Conn, "SELECT n FROM t1"); got != "1" {
		t.Errorf("next workspace sees %s", got)
	}
	if _, err := c.Run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: "UPDATE t1 SET n = ?1 / 0"}); err != nil {
		t.Error(err)
	}
}

// TestWriterIsNotTurnedAway: a connection that reads the log's header while the
// writer changes it takes the write lock for a moment, to read it in peace. The
// writer must wait for that and not take it for a fault.
func TestWriterIsNotTurnedAway(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY, n INTEGER) STRICT", "INSERT INTO t1 VALUES(1, 0)")
	stop := make(chan struct{})
	var others sync.WaitGroup
	others.Go(func() {
		for {
			select {
			case <-stop:
				return
			default:
			}
			if err := m.checkpoint.do(func() error { _, err := m.checkpoint.passive(); return err }); err != nil {
				t.Error(err)
				return
			}
		}
	})
	writes := 20_000
	if testing.Short() { // as under the race detector, which does not see the header in SQLite's memory
		writes = 2_000
	}
	for range writes {
		m.must(increment())
	}
	close(stop)
	others.Wait()
}

// TestDigestOfSchemaChange: how many rows the statement before changed is no
// part of the digest of one that changes none by itself.
func TestDigestOfSchemaChange(t *testing.T) {
	m := newMachine(t)
	counter(m)
	digest := func(before string) []byte {
		w, err := m.Workspace(t.Context(), WorkspaceConfig{})
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		if _, err := w.Run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: before}); err != nil {
			t.Fatal(err)
		}
		r, err := w.Run(&raftlog.Operation{Kind: raftlog.OpExec, SQL: "CREATE TABLE t9(c1 INTEGER PRIMARY KEY) STRICT", Counts: true})
		if err != nil {
			t.Fatal(err)
		}
		if r.Changed != 0 {
			t.Errorf("CREATE TABLE after %q changed %d rows", before, r.Changed)
		}
		return r.Digest
	}
	if a, b := digest("UPDATE t1 SET n = 5"), digest("UPDATE t1 SET n = 5 WHERE false"); !bytes.Equal(a, b) {
		t.Errorf("digests differ: %x, %x", a, b)
	}
}

// TestIndexOfAState compares the index and schema version that readers and workspaces
// know with those in the state that they see.
func TestIndexOfAState(t *testing.T) {
	m := newMachine(t)
	counter(m)
	old, err := m.Reader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer old.Release()
	check := func(when string, conn *sqlite.Conn, index raftlog.Index, schema raftlog.SchemaVersion) {
		t.Helper()
		if got, want := fmt.Sprintf("%d,%d", index, schema), rowsOf(t, conn, "SELECT idx, schema FROM polyreme_applied"); got != want {
			t.Errorf("%s: %s, file says %s", when, got, want)
		}
	}
	look := func(when string) {
		t.Helper()
		r, err := m.Reader(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer r.Release()
		check(when, r.Conn, r.Index, r.Schema)
		w, err := m.Workspace(t.Context(), WorkspaceConfig{})
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		check(when, w.Conn, w.Index, w.Schema)
		m.must(increment())
		check(when+", later", w.Conn, w.Index, w.Schema)
	}
	look("at first")
	check("before", old.Conn, old.Index, old.Schema)
	old.Release()
	if err := m.checkpoint.do(m.checkpoint.truncate); err != nil {
		t.Fatal(err)
	}
	look("with an empty log")
	change := entry("CREATE TABLE t2(x)", "INSERT INTO polyreme_relation_version VALUES(0, 7)")
	change.ChangesSchema = true
	m.must(change)
	look("after a change of the schema")
	m.reopen()
	look("after a restart")
}

// TestKeptTransactions: one that a reader keeps hides no write, whether it is idle then or in use, and holds up no checkpoint.
func TestKeptTransactions(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY) STRICT")
	read := func(want int64) *Reader {
		r, err := m.Newest(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if got, err := r.Conn.QueryInt64("SELECT count(*) FROM t1"); got != want || err != nil {
			t.Errorf("%d rows, want %d: %v", got, want, err)
		}
		return r
	}
	for n := range int64(4) {
		read(n).Release()
		r := read(n)
		if !r.Conn.InTransaction() {
			t.Error("none is kept")
		}
		if n%2 == 0 {
			r.Release()
		}
		m.must(entry("INSERT INTO t1 DEFAULT VALUES"))
		r.Release()
	}
	read(4).Release()
	read(4).Release()
	if err := m.checkpoint.do(m.checkpoint.truncate); err != nil || m.checkpoint.truncations.Load() != 1 {
		t.Errorf("the log is not truncated: %v", err)
	}
}

// TestFavouredReaders: after many readers at once a single one has a table in its cache that those of the others cannot hold, and keeps it
// over a commit.
func TestFavouredReaders(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY, c2 BLOB) STRICT")
	m.must(entry("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 400) INSERT INTO t1 SELECT i, zeroblob(3000) FROM n"))
	for range 2 { // those that are closed leave their places to others
		var all []*Reader
		for range 8 { // Half of them are favoured.
			r, err := m.Reader(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, r)
		}
		for _, r := range all {
			r.Release()
		}
		var read int64
		for range 2 {
			m.must(entry("INSERT INTO t1 DEFAULT VALUES"))
			if err := m.Read(t.Context(), func(conn *sqlite.Conn) error {
				conn.PagesUsed()
				_, err := conn.QueryInt64("SELECT sum(length(c2)) FROM t1")
				_, read = conn.PagesUsed()
				return err
			}); err != nil {
				t.Fatal(err)
			}
		}
		if read > 4 {
			t.Errorf("%d pages are read again", read)
		}
		m.readers.Retire(readers.ErrReplaced)
	}
}

// The lease of a worker does not wait, but it may open a connection.
func TestLeaseAtOnceOpensConnections(t *testing.T) {
	m := newMachine(t)
	atOnce, cancel := context.WithCancel(t.Context())
	cancel()
	for i := range 20 {
		r, err := m.Lease(atOnce)
		if err != nil {
			t.Fatalf("lease %d: %v", i, err)
		}
		defer r.Release()
	}
}
