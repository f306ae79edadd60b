package sqlite

import (
	"os"
	"testing"

	"polyreme/raftlog/durable"
)

// EmptyWAL leaves a long cut to CutFile. Others write in between, also to pages that have just gone, and a crash loses nothing.
func TestFileIsCutBesideTheWriter(t *testing.T) {
	path, damaged := tempPath(t), new([]uint32)
	writer := summed(t, path, damaged)
	checkpointer := openConfig(t, writer.config)
	length := func() int64 {
		info, err := os.Stat(path)
		must(t, err)
		return info.Size()
	}
	mustExec(t, writer, "CREATE TABLE kept (v); CREATE TABLE gone AS SELECT zeroblob(20000000) AS v")
	checkpoint(t, writer)
	mustExec(t, writer, "DROP TABLE gone")
	must(t, writer.BeginImmediate())
	writer.editPages(0).sortFree(false)
	must(t, writer.Commit())
	if err := checkpointer.EmptyWAL(); Classify(err) != Busy || length() < 2*durable.FreedBytes {
		t.Fatalf("EmptyWAL has left %d bytes: %v", length(), err)
	}
	mustExec(t, writer, "INSERT INTO kept VALUES (printf('%.*c', 100000, 'x'))")
	if cut, err := checkpointer.CutFile(); err != nil || !cut || length() > 10*PageSize {
		t.Fatalf("CutFile has left %d bytes: %v", length(), err)
	}
	crashed := tempPath(t)
	for _, suffix := range []string{"", "-wal"} {
		data, err := os.ReadFile(path + suffix)
		must(t, err)
		must(t, os.WriteFile(crashed+suffix, data, 0o600))
	}
	must(t, checkpointer.EmptyWAL())
	for _, c := range []*Conn{openConfig(t, writer.config), openFile(t, crashed)} {
		wantRows(t, c, "ok", "PRAGMA integrity_check")
		wantRows(t, c, "100000", "SELECT length(v) - length(replace(v, 'x', '')) FROM kept")
	}
	if len(*damaged) > 0 {
		t.Errorf("damaged pages: %v", *damaged)
	}
}
