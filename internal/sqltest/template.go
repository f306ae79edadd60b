package sqltest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/pgsql/builtin"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/replay"
)

// ramDisk is a file system in memory, where there is one: nothing here is about disks.
const ramDisk = "/dev/shm"

// newDir returns a directory for a database.
func newDir(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp(ramDisk, "sqltest")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// genesis is the database, by file name, after the first entry of the log. It is made once.
var genesis = sync.OnceValues(func() (files map[string][]byte, err error) {
	dir, err := os.MkdirTemp(ramDisk, "sqltest")
	if err != nil {
		dir, err = os.MkdirTemp("", "sqltest")
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	store, err := sqlfsm.Open(sqlfsm.Config{Dir: dir, Register: builtin.Register, Settings: replay.Settings})
	if err != nil {
		return nil, err
	}
	data := raftlog.AppendBatch(nil, 0, raftlog.EncodeEntry(replay.Genesis(time.Now())))
	switch r := store.FSM().Apply(&raft.Log{Index: 1, Term: 1, Type: raft.LogCommand, Data: data}).(type) {
	case []raftlog.Result:
		if r[0].Status != raftlog.Applied {
			err = fmt.Errorf("genesis: status %v: %w", r[0].Status, r[0].Err)
		}
	case error:
		err = r
	}
	if err := errors.Join(err, store.Close()); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	files = map[string][]byte{}
	for _, e := range entries {
		if files[e.Name()], err = os.ReadFile(filepath.Join(dir, e.Name())); err != nil {
			return nil, err
		}
	}
	return files, nil
})

// Prepare returns the data of a node that has run some statements, for Options.Data. It must not be called in a synctest bubble.
func Prepare(t *testing.T, statements ...string) string {
	t.Helper()
	dir := newDir(t)
	synctest.Test(t, func(t *testing.T) {
		n := startIn(t, []string{dir}, Options{}).Nodes[0]
		for _, sql := range statements {
			n.Query(sql)
		}
	})
	return dir
}

// writeData puts a copy of prepared data into a directory, or for "" the first database.
func writeData(dir, prepared string) error {
	if prepared != "" {
		return os.CopyFS(dir, os.DirFS(prepared))
	}
	files, err := genesis()
	for name, data := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), data, 0o600))
	}
	return err
}
