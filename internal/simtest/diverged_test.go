package simtest

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/raftlog"
)

// TestDivergedNode: a node whose data are not those of the others finds out while it runs,
// be it the leader or not, and leaves service. The others go on.
func TestDivergedNode(t *testing.T) { diverge(t, "INSERT INTO words VALUES (1, 'right')") }

// It does so too if only a key of an index differs.
func TestDivergedIndex(t *testing.T) {
	diverge(t, "CREATE INDEX ON words (lower(word)); COMMIT; INSERT INTO words VALUES (1, 'RIGHT')")
}

func diverge(t *testing.T, write string) {
	for wrong := range nodes {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, t.TempDir(), nodes)
			defer c.close()
			c.members[wrong].wrong = true
			for _, m := range c.members {
				c.start(m)
				time.Sleep(10 * time.Second)
			}
			if err := c.exec(c.members[0], "CREATE TABLE words(id int PRIMARY KEY, word text); "+write); err != nil {
				t.Fatal(err)
			}
			select {
			case err := <-c.members[wrong].run.Failed():
				if !errors.Is(err, raftlog.ErrDiverged) {
					t.Errorf("node %d: %v", wrong, err)
				}
			case <-time.After(time.Hour):
				t.Fatalf("node %d does not notice that its data differ", wrong)
			}
			c.members[wrong].run.Close()
			c.members[wrong].run = nil
			if err := c.exec(c.members[(wrong+1)%nodes], "INSERT INTO words VALUES (2, 'more')"); err != nil {
				t.Error(err)
			}
		})
	}
}
