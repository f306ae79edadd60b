package sqlite

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/types"
)

// summed opens a connection with checksums; damaged pages are appended to the slice.
func summed(t testing.TB, path string, damaged *[]uint32) *Conn {
	t.Helper()
	sums, err := OpenPageSums(path, nil, func(page uint32) { *damaged = append(*damaged, page) })
	if err != nil {
		t.Fatal(err)
	}
	return openConfig(t, Config{Path: path, Sums: sums})
}

// fillPages writes a table of some hundred pages and checkpoints it.
func fillPages(t testing.TB, c *Conn, value string) {
	t.Helper()
	mustExec(t, c, `CREATE TABLE IF NOT EXISTS t(id INTEGER PRIMARY KEY, v TEXT);
		INSERT OR REPLACE INTO t WITH RECURSIVE n(i) AS (VALUES(1) UNION ALL SELECT i+1 FROM n WHERE i < 2000) SELECT i, '`+value+`' || hex(zeroblob(200)) FROM n`)
	checkpoint(t, c)
}

func checkpoint(t testing.TB, c *Conn) {
	t.Helper()
	if log, copied, err := c.Checkpoint(CheckpointPassive); err != nil || log != copied {
		t.Fatalf("checkpoint: %d of %d, %v", copied, log, err)
	}
}

func change(t testing.TB, path string, edit func(data []byte)) {
	t.Helper()
	data, err := os.ReadFile(path)
	must(t, err)
	edit(data)
	must(t, os.WriteFile(path, data, 0o600))
}

// TestDamagedPages damages each page of a file in turn: reading it fails and tells
// which it is.
func TestDamagedPages(t *testing.T) {
	path := tempPath(t)
	var none []uint32
	c := summed(t, path, &none)
	fillPages(t, c, "old")
	old, err := os.ReadFile(path)
	must(t, err)
	fillPages(t, c, "new")
	must(t, c.Close())
	must(t, os.Remove(path+"-wal"))
	pages := len(old) / PageSize
	random := rand.New(rand.NewPCG(1, 2))
	for _, damage := range []struct {
		name string
		edit func(page []byte, n int)
	}{
		{"flipped bit", func(page []byte, _ int) { page[random.IntN(PageSize)] ^= 1 << random.IntN(8) }},
		{"zeroed", func(page []byte, _ int) { clear(page) }},
		{"lost write", func(page []byte, n int) { copy(page, old[n*PageSize:]) }},
	} {
		for range 40 {
			n := random.IntN(pages)
			whole, err := os.ReadFile(path)
			must(t, err)
			change(t, path, func(data []byte) { damage.edit(data[n*PageSize:][:PageSize], n) })
			if now, _ := os.ReadFile(path); bytes.Equal(now, whole) {
				continue // a page that had not changed
			}
			var found []uint32
			sums, err := OpenPageSums(path, nil, func(page uint32) { found = append(found, page) })
			must(t, err)
			c, err := Open(Config{Path: path, Sums: sums})
			if err == nil {
				_, err = c.CheckPages(1, pages)
				must(t, c.Close())
			}
			if Classify(err) != LocalFault || len(found) == 0 || found[0] != uint32(n+1) {
				t.Errorf("%s, page %d: found %v, %v", damage.name, n+1, found, err)
			}
			must(t, os.WriteFile(path, whole, 0o600))
		}
	}
}

// TestUnknownSums: pages without a checksum get one when they are read, also where
// the checksum was damaged.
func TestUnknownSums(t *testing.T) {
	path := tempPath(t)
	plain := openFile(t, path)
	fillPages(t, plain, "a")
	must(t, plain.Close())
	var found []uint32
	learn := func() {
		c := summed(t, path, &found)
		if next, err := c.CheckPages(1, 10); next != 11 || err != nil {
			t.Fatalf("after 10 pages: %d, %v", next, err)
		}
		if next, err := c.CheckPages(11, 1<<20); next != 0 || err != nil {
			t.Fatalf("after all pages: %d, %v", next, err)
		}
		must(t, c.config.Sums.Save())
		must(t, c.Close())
	}
	learn()
	sums, err := os.ReadFile(path + SumsSuffix)
	must(t, err)
	change(t, path+SumsSuffix, func(data []byte) { data[17] ^= 4; data[30] ^= 1 })
	learn()
	if again, _ := os.ReadFile(path + SumsSuffix); !bytes.Equal(again, sums) || len(found) > 0 {
		t.Errorf("damaged checksums were not made again, or pages %v are called damaged", found)
	}
	change(t, path, func(data []byte) { data[5*PageSize+100]++ })
	c := summed(t, path, &found)
	if _, err := c.CheckPages(1, 1<<20); err == nil || len(found) != 1 || found[0] != 6 {
		t.Errorf("page 6 is damaged: found %v, %v", found, err)
	}
}

// TestSumsSurviveCrashes copies the files after each write of checkpoints, as a crash
// there would leave them: no page is called damaged afterwards.
func TestSumsSurviveCrashes(t *testing.T) {
	path := tempPath(t)
	var found []uint32
	c := summed(t, path, &found)
	mustExec(t, c, "CREATE TABLE t(id INTEGER PRIMARY KEY, v TEXT)")
	file := at[lib.Tsqlite3_file](mainPager(c).Ffd)
	methods := *at[lib.Tsqlite3_io_methods](file.FpMethods)
	write := callable[func(*libc.TLS, uintptr, uintptr, int32, int64) int32](methods.FxWrite)
	var crashes []string
	xWrite := func(tls *libc.TLS, file, p uintptr, n int32, off int64) int32 {
		rc := write(tls, file, p, n, off)
		dir := t.TempDir()
		for _, suffix := range []string{"", "-wal", SumsSuffix} {
			data, _ := os.ReadFile(path + suffix)
			must(t, os.WriteFile(filepath.Join(dir, "test.db")+suffix, data, 0o600))
		}
		crashes = append(crashes, filepath.Join(dir, "test.db"))
		return rc
	}
	at[lib.Tsqlite3_io_methods](file.FpMethods).FxWrite = funcPointer(xWrite)
	c.keep = append(c.keep, xWrite)
	for _, step := range []string{
		"INSERT INTO t WITH RECURSIVE n(i) AS (VALUES(1) UNION ALL SELECT i+1 FROM n WHERE i < 200) SELECT i, hex(zeroblob(200)) FROM n",
		"UPDATE t SET v = 'x' || v WHERE id % 3 = 0", "DELETE FROM t WHERE id < 150", "VACUUM",
		"INSERT INTO t WITH RECURSIVE n(i) AS (VALUES(1) UNION ALL SELECT i+1 FROM n WHERE i < 100) SELECT i, hex(zeroblob(200)) FROM n",
	} {
		mustExec(t, c, step)
		checkpoint(t, c)
	}
	if len(crashes) < 20 {
		t.Errorf("only %d writes", len(crashes))
	}
	for _, crash := range crashes {
		c := summed(t, crash, &found)
		wantRows(t, c, "ok", "PRAGMA integrity_check")
		checkpoint(t, c)
		if _, err := c.CheckPages(1, 1<<20); err != nil || len(found) > 0 {
			t.Fatalf("pages %v are called damaged: %v", found, err)
		}
		must(t, c.Close())
	}
}

// TestSumWriter: a file that was written through it has the checksums of its pages.
func TestSumWriter(t *testing.T) {
	path := tempPath(t)
	var found []uint32
	c := summed(t, path, &found)
	fillPages(t, c, "a")
	must(t, c.Close())
	want, err := os.ReadFile(path + SumsSuffix)
	must(t, err)
	must(t, os.Remove(path+SumsSuffix))
	data, err := os.ReadFile(path)
	must(t, err)
	w := NewSumWriter(path, nil)
	for len(data) > 0 {
		n, err := w.Write(data[:min(len(data), 1000)])
		must(t, err)
		data = data[n:]
	}
	must(t, w.Save())
	if got, _ := os.ReadFile(path + SumsSuffix); !bytes.Equal(got, want) {
		t.Error("the checksums differ from those of a checkpoint")
	}
}

// BenchmarkSummedSelect selects by key from a file that is much larger than the cache.
func BenchmarkSummedSelect(b *testing.B) {
	path := tempPath(b)
	var none []uint32
	c := summed(b, path, &none)
	mustExec(b, c, `CREATE TABLE t(id INTEGER PRIMARY KEY, v TEXT);
		INSERT INTO t WITH RECURSIVE n(i) AS (VALUES(1) UNION ALL SELECT i+1 FROM n WHERE i < 300000) SELECT i, hex(zeroblob(50)) FROM n`)
	checkpoint(b, c)
	for _, sums := range []*PageSums{nil, c.config.Sums} {
		b.Run(map[bool]string{true: "summed", false: "plain"}[sums != nil], func(b *testing.B) {
			c := openConfig(b, Config{Path: path, Sums: sums, CacheKiB: 4096})
			s, err := c.Prepare("SELECT v FROM t WHERE id = ?1")
			must(b, err)
			defer s.Release()
			random := rand.New(rand.NewPCG(1, 2))
			for b.Loop() {
				must(b, s.Bind(1, types.IntValue(random.Int64N(300000)+1)))
				if row, err := s.Step(); !row || err != nil {
					b.Fatal(row, err)
				}
				s.Reset()
			}
		})
	}
}
