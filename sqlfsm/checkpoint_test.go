package sqlfsm

import (
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestSlowCheckpointHoldsTheWriterBriefly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &Store{config: Config{CheckpointBytes: 1 << 20, LogBytesMax: 1 << 30}}
		c := &checkpointer{store: store, requests: make(chan request), quit: make(chan struct{})} // nobody answers
		time.AfterFunc(time.Minute, func() { close(c.quit) })
		began := time.Now()
		if c.grown(100 << 20); time.Since(began) != holdTimeMax {
			t.Errorf("the writer waited for %v, want %v", time.Since(began), holdTimeMax)
		}
		if c.grown(2 << 30); time.Since(began) != time.Minute {
			t.Errorf("the writer went on after %v with a log that is too large", time.Since(began))
		}
	})
}

// TestFailedSyncStopsTheNode: a second attempt could succeed although the pages are lost.
func TestFailedSyncStopsTheNode(t *testing.T) {
	for name, sync := range map[string]func(*Store) error{
		"snapshot": func(s *Store) error { return s.checkpoint.harden() }, "sync": (*Store).Sync, "compact": (*Store).Compact,
	} {
		m := newMachine(t)
		m.script("CREATE TABLE t (n INTEGER)")
		reader, err := m.Store.Reader(t.Context()) // it keeps a checkpoint from copying all
		if err != nil {
			t.Fatal(err)
		}
		m.script("INSERT INTO t VALUES (1)")
		if err := os.Rename(m.Store.path+"-wal", m.Store.path+"-away"); err != nil {
			t.Fatal(err)
		}
		if err := sync(m.Store); err == nil || m.Store.Fault() == nil {
			t.Errorf("%s: got %v, and the fault is %v", name, err, m.Store.Fault())
		}
		reader.Release()
	}
}
