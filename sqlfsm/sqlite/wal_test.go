package sqlite

import (
	"os"
	"testing"
)

// After a crash a WAL that was emptied and cut has none of its old frames, and all of its new ones.
func TestEmptyAndCutWAL(t *testing.T) {
	path := tempPath(t)
	writer, checkpointer := openFile(t, path), openFile(t, path)
	crashed := func(want string) (length int) {
		t.Helper()
		copied := tempPath(t)
		for _, suffix := range []string{"", "-wal"} {
			data, err := os.ReadFile(path + suffix)
			must(t, err)
			must(t, os.WriteFile(copied+suffix, data, 0o600))
			length = len(data)
		}
		c := openFile(t, copied)
		wantRows(t, c, "ok", "PRAGMA integrity_check")
		wantRows(t, c, want, "SELECT sum(bal) FROM acc")
		return length
	}
	mustExec(t, writer, accountsSQL+"UPDATE acc SET bal = 1; UPDATE acc SET bal = 2")
	whole := crashed("10000")
	must(t, checkpointer.EmptyWAL())
	must(t, checkpointer.SyncWAL())
	if length := crashed("10000"); length != whole {
		t.Errorf("the file has %d of %d bytes", length, whole)
	}
	if reached, err := checkpointer.CutWAL(int64(whole / 2)); err != nil || !reached || crashed("10000") != whole/2 {
		t.Errorf("it is not cut by half: %v", err)
	}
	mustExec(t, writer, "UPDATE acc SET bal = 3 WHERE id = 1")
	if reached, err := checkpointer.CutWAL(0); err != nil || reached || int64(crashed("10001")) != walHeaderBytes+writer.WALBytes() {
		t.Errorf("it is not cut behind its frames: %v", err)
	}
}
