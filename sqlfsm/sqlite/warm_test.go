package sqlite

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"

	lib "modernc.org/sqlite/lib"
)

// misses returns how many pages the connection has read into its cache.
func misses(c *Conn) int64 { return c.status(lib.SQLITE_DBSTATUS_CACHE_MISS) }

// TestCacheOutlivesCommits reads all of a table between commits that change a page or
// two of it.
func TestCacheOutlivesCommits(t *testing.T) {
	path := tempPath(t)
	w := openFile(t, path)
	mustExec(t, w, accountsSQL)
	reader := openConfig(t, Config{Path: path, ReadOnly: true})
	o, workspace := openWorkspace(t, path)
	const sql = "SELECT sum(bal), sum(length(filler)) FROM acc"
	look := func(want string) (read [2]int64) {
		must(t, o.Reset())
		for i, c := range []*Conn{reader, workspace} {
			before := misses(c)
			wantRows(t, c, want, sql)
			read[i] = misses(c) - before
		}
		return read
	}
	if cold := look("0|172786"); cold[0] < 40 || cold[1] < 40 {
		t.Errorf("first look: %d pages read", cold)
	}
	for i := range 5 {
		mustExec(t, w, fmt.Sprintf("UPDATE acc SET bal=bal+1 WHERE id=%d", i*1000+1))
		if warm := look(fmt.Sprintf("%d|172786", i+1)); warm[0] > 4 || warm[1] > 4 {
			t.Errorf("after commit %d: %d pages read", i, warm)
		}
	}
	must(t, o.End())
	_, _, err := openFile(t, path).Checkpoint(CheckpointTruncate)
	must(t, err)
	before := misses(w)
	if warm := look("5|172786"); warm[0] > 0 || warm[1] > 0 {
		t.Errorf("after the log was emptied: %d pages read", warm)
	}
	wantRows(t, w, "5|172786", sql)
	if read := misses(w) - before; read > 0 {
		t.Errorf("after the log was emptied: the writer read %d pages", read)
	}
	// A new log begins: nobody can tell what has changed.
	mustExec(t, w, "UPDATE acc SET bal=bal+1 WHERE id=7")
	if cold := look("6|172786"); cold[0] < 40 || cold[1] < 40 {
		t.Errorf("after the log started over: %d pages read", cold)
	}
}

// TestWarmCachesAgreeWithTheFile lets readers and workspaces look, at random, at a file
// that changes in every way: rows, schema, free pages, spilled and undone transactions,
// checkpoints and logs that start over. Each must see all of the last commit.
func TestWarmCachesAgreeWithTheFile(t *testing.T) {
	for seed := range uint64(5) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { checkWarmCaches(t, rand.New(rand.NewPCG(seed, 1))) })
	}
}

const warmSQL = "SELECT count(*), sum(id*v), sum(length(pad)), (SELECT sum(v) FROM t INDEXED BY tv) FROM t"

func checkWarmCaches(t *testing.T, random *rand.Rand) {
	path := tempPath(t)
	w := openConfig(t, Config{Path: path, CacheKiB: 80}) // twenty pages: transactions spill
	checkpointer := openFile(t, path)
	mustExec(t, w, "CREATE TABLE t(id INTEGER PRIMARY KEY, v INTEGER, pad TEXT) STRICT; CREATE INDEX tv ON t(v)")
	var readers []*Conn
	var overlays []*Overlay
	for range 3 {
		readers = append(readers, openConfig(t, Config{Path: path, ReadOnly: true}))
		o, _ := openWorkspace(t, path)
		must(t, o.End())
		overlays = append(overlays, o)
	}
	for step := range 400 {
		changeAtRandom(t, random, w, step)
		switch random.IntN(40) {
		case 0, 1, 2:
			_, _, err := checkpointer.Checkpoint(CheckpointPassive)
			must(t, err)
		case 3:
			_, _, err := checkpointer.Checkpoint(CheckpointRestart)
			must(t, err)
		case 4:
			_, _, err := checkpointer.Checkpoint(CheckpointTruncate)
			must(t, err)
		}
		want, err := rows(w, warmSQL)
		must(t, err)
		if i := random.IntN(2 * len(readers)); i < len(readers) {
			wantRows(t, readers[i], want, warmSQL)
		} else {
			o := overlays[i-len(readers)]
			must(t, o.Begin())
			wantRows(t, o.conn, want, warmSQL)
			changeAtRandom(t, random, o.conn, step)
			must(t, o.End())
		}
		if t.Failed() {
			t.Fatalf("step %d", step)
		}
	}
	for i, c := range readers {
		wantRows(t, c, "ok", "PRAGMA integrity_check")
		must(t, overlays[i].Begin())
		wantRows(t, overlays[i].conn, "ok", "PRAGMA integrity_check")
		must(t, overlays[i].End())
	}
}

// changeAtRandom changes t, and perhaps the schema.
func changeAtRandom(t *testing.T, random *rand.Rand, c *Conn, step int) {
	t.Helper()
	id := random.IntN(700)
	change := fmt.Sprintf("UPDATE t SET v=v+1 WHERE id=%d", id)
	switch random.IntN(12) {
	case 0, 1, 2, 3:
		change = fmt.Sprintf("INSERT OR REPLACE INTO t VALUES(%d,%d,hex(zeroblob(%d)))", id, step, random.IntN(200))
	case 4:
		change = fmt.Sprintf("INSERT OR REPLACE INTO t VALUES(%d,%d,hex(zeroblob(%d)))", id, step, random.IntN(4000))
	case 5:
		change = fmt.Sprintf("DELETE FROM t WHERE id BETWEEN %d AND %d", id, id+random.IntN(80))
	case 6:
		change = fmt.Sprintf("CREATE TABLE IF NOT EXISTS other%d AS SELECT * FROM t LIMIT %d", step, random.IntN(60))
	case 7:
		change = "DELETE FROM t WHERE length(pad) > 5000"
		if name, err := c.QueryText("SELECT name FROM sqlite_schema WHERE name LIKE 'other%'"); err == nil && name != "" {
			change = "DROP TABLE " + name
		}
	case 8: // spills, and is undone
		must(t, c.Savepoint("undone"))
		mustExec(t, c, "UPDATE t SET v=v+100, pad=pad || 'x'")
		must(t, c.RollbackTo("undone"))
		must(t, c.Release("undone"))
	}
	mustExec(t, c, change)
}

// TestWarmCachesBesideTheWriter is the same with all at once: every snapshot is one
// that the writer has committed.
func TestWarmCachesBesideTheWriter(t *testing.T) {
	path := tempPath(t)
	w := openFile(t, path)
	mustExec(t, w, accountsSQL)
	checkpointer := openFile(t, path)
	readers := []*Conn{openConfig(t, Config{Path: path, ReadOnly: true}), openConfig(t, Config{Path: path, ReadOnly: true})}
	done := make(chan struct{})
	var running sync.WaitGroup
	for _, c := range readers {
		running.Go(func() {
			for {
				select {
				case <-done:
					return
				default:
				}
				// Money moves between accounts, and the index has the same sum.
				wantRows(t, c, "0|0", "SELECT sum(bal), (SELECT sum(bal) FROM acc INDEXED BY acc_bal) FROM acc")
			}
		})
	}
	random := rand.New(rand.NewPCG(1, 1))
	for i := range 1000 {
		must(t, w.BeginImmediate())
		mustExec(t, w, fmt.Sprintf("UPDATE acc SET bal=bal-1 WHERE id=%d", random.IntN(5000)+1))
		mustExec(t, w, fmt.Sprintf("UPDATE acc SET bal=bal+1 WHERE id=%d", random.IntN(5000)+1))
		must(t, w.Commit())
		if i%50 == 0 {
			_, _, err := checkpointer.Checkpoint(CheckpointMode([]int32{lib.SQLITE_CHECKPOINT_PASSIVE, lib.SQLITE_CHECKPOINT_TRUNCATE}[i/50%2]))
			if err != nil && Classify(err) != Busy {
				t.Error(err)
			}
		}
	}
	close(done)
	running.Wait()
}

// TestRefreshNeedsAKnownState forgets which state the cache is of, as SQLite does where
// it cannot tell.
func TestRefreshNeedsAKnownState(t *testing.T) {
	path := tempPath(t)
	w := openFile(t, path)
	reader := openConfig(t, Config{Path: path, ReadOnly: true})
	for _, sql := range []string{"CREATE TABLE t(x)", "INSERT INTO t VALUES(1)"} {
		wantRows(t, reader, "0", "SELECT count(*) FROM sqlite_schema WHERE name='none'")
		header := &mainWAL(reader).Fhdr
		*header = lib.TWalIndexHdr{}
		reader.refresh()
		if *header != (lib.TWalIndexHdr{}) {
			t.Errorf("before %s: a cache of no known state became that of %+v", sql, *header)
		}
		mustExec(t, w, sql)
	}
	wantRows(t, reader, "1", "SELECT x FROM t")
}
