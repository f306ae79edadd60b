package cluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// TestLogIsCut: the log's files stay within their bound however often the node restarts, and
// whatever the sizes of the entries are.
func TestLogIsCut(t *testing.T) {
	const (
		segmentBytes  = 64 << 10
		snapshotBytes = 512 << 10
	)
	for name, test := range map[string]struct {
		sizes    []int // of the entries of one round
		restarts bool
	}{
		"restarts":      {[]int{30 << 10, 30 << 10, 30 << 10, 30 << 10}, true},
		"large entries": {[]int{60 << 10, 60 << 10}, false},
		"mixed entries": {append(make([]int, 40), 60<<10, 60<<10), false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir := t.TempDir()
				c := makeTrial(&trial{t: t, timing: Timing{SnapshotBytes: snapshotBytes, TrailingBytes: snapshotBytes / 4}, openDisk: func(c *trial, i int) {
					s, err := raftlog.OpenStore(raftlog.StoreConfig{Dir: dir, SegmentBytes: segmentBytes})
					if err != nil {
						t.Fatal(err)
					}
					c.nodes[i].disk = s
				}}, 1)
				defer c.close()
				for round := range 16 {
					for _, size := range test.sizes {
						c.write(0, strings.Repeat("x", size))
					}
					time.Sleep(2 * snapshotPoll)
					if bytes := segmentsSize(t, dir); bytes > snapshotBytes+4*segmentBytes {
						t.Fatalf("the log has %d bytes after round %d", bytes, round)
					}
					if test.restarts {
						c.stop(0)
						c.start(0)
					}
				}
			})
		})
	}
}

func segmentsSize(t *testing.T, dir string) (bytes int64) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "*.wal"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		info, err := os.Stat(name)
		if err != nil {
			t.Fatal(err)
		}
		bytes += info.Size()
	}
	return bytes
}

// TestNoSnapshotAfterFailedSync: raft counts an entry as applied although the state machine never
// got it, because the log could not be synced. A snapshot would claim to hold that entry.
func TestNoSnapshotAfterFailedSync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 1)
		defer c.close()
		d := c.nodes[0]
		c.write(0, "durable")
		time.Sleep(time.Second) // the entries of the node itself become durable, too
		d.log.crashed.Store(true)
		if f := d.raft().ApplyLog(raft.Log{Data: []byte("never durable")}, 0); f.Error() != nil {
			t.Fatal(f.Error())
		}
		err := d.Snapshot()
		if taken, _ := d.snaps.List(); err == nil || len(taken) > 0 {
			t.Errorf("got %v and %d snapshots, want an error and none", err, len(taken))
		}
	})
}
