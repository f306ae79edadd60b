package sqlite

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"polyreme/raftlog/atrest"
)

func readBytes(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	must(t, err)
	return data
}

func openEncrypted(t *testing.T, path string, key *atrest.Key) *Conn {
	t.Helper()
	sums, err := OpenPageSums(path, key, func(page uint32) { t.Errorf("page %d is damaged", page) })
	must(t, err)
	return openConfig(t, Config{Path: path, Key: key, Sums: sums, CacheKiB: 64})
}

// TestEncryptedFiles has a transaction outgrow the cache and change its pages again, so that SQLite rewrites frames.
func TestEncryptedFiles(t *testing.T) {
	path, key := tempPath(t), atrest.NewKey(atrest.NewSecret())
	c := openEncrypted(t, path, key)
	mustExec(t, c, `CREATE TABLE marker (id INTEGER PRIMARY KEY, n, v); BEGIN;
		WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 20000) INSERT INTO marker SELECT i, 0, 'marker ' || i FROM s;
		UPDATE marker SET n = 1; COMMIT`)
	_, _, err := c.Checkpoint(CheckpointPassive)
	must(t, err)
	mustExec(t, c, "UPDATE marker SET n = 2 WHERE id <= 10")
	files, _ := filepath.Glob(path + "*")
	for _, file := range files {
		if data := readBytes(t, file); bytes.Contains(data, []byte("marker")) || bytes.Contains(data, []byte("SQLite")) {
			t.Errorf("%s is not encrypted", filepath.Base(file))
		}
	}
	must(t, c.Close())
	for _, other := range []*atrest.Key{nil, atrest.NewKey(atrest.NewSecret())} {
		if c, err := Open(Config{Path: path, Key: other}); err == nil {
			c.Close()
			t.Error("the file opens without its key")
		}
	}
	c = openEncrypted(t, path, key)
	wantRows(t, c, "20000|20010", "SELECT count(*), sum(n) FROM marker")
	mustExec(t, c, "SELECT count(*) FROM (SELECT DISTINCT v FROM marker ORDER BY 1)")
}

// TestEncryptedTornWrites loses each sector of the WAL in turn, as a power cut may, and then sectors of a checkpoint.
func TestEncryptedTornWrites(t *testing.T) {
	const sector, commits = 512, 4
	path, key := tempPath(t), atrest.NewKey(atrest.NewSecret())
	c := openEncrypted(t, path, key)
	mustExec(t, c, "CREATE TABLE a (n); CREATE TABLE b (n); INSERT INTO a VALUES (0); INSERT INTO b VALUES (0)")
	_, _, err := c.Checkpoint(CheckpointTruncate)
	must(t, err)
	var ends []int // of each commit in the WAL
	for i := range commits {
		mustExec(t, c, fmt.Sprintf("BEGIN; UPDATE a SET n = n + 1; UPDATE b SET n = n + 1; CREATE TABLE t%d (n); COMMIT", i))
		ends = append(ends, len(readBytes(t, path+"-wal")))
	}
	before, sums, wal := readBytes(t, path), readBytes(t, path+SumsSuffix), readBytes(t, path+"-wal")
	_, _, err = c.Checkpoint(CheckpointPassive)
	must(t, err)
	after, torn := readBytes(t, path), tempPath(t)
	recovers := func(database, wal []byte, want int) {
		t.Helper()
		for suffix, data := range map[string][]byte{"": database, "-wal": wal, SumsSuffix: sums} {
			must(t, os.WriteFile(torn+suffix, data, 0o600))
		}
		c := openEncrypted(t, torn, key)
		wantRows(t, c, fmt.Sprintf("%d|%[1]d", want), "SELECT a.n, b.n FROM a, b")
		mustExec(t, c, "UPDATE a SET n = -1")
		wantRows(t, c, "-1", "SELECT n FROM a")
		must(t, c.Close())
	}
	for at, whole := 0, 0; at < len(wal); at += sector {
		for ends[whole] <= at {
			whole++
		}
		holed := bytes.Clone(wal)
		clear(holed[at:min(at+sector, len(wal))])
		recovers(before, holed, whole)
		recovers(before, wal[:at], whole)
	}
	for at := 0; at < len(before); at += sector {
		mixed := bytes.Clone(after)
		copy(mixed[at:at+sector], before[at:])
		recovers(mixed, wal, commits)
	}
}
