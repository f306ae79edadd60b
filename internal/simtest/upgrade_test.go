package simtest

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/node"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// upgradeSteps are statements whose entries have much besides rows: they bring
// values of sequences, settings, a transaction's id and a sender, and change the schema.
const upgradeSteps = `BEGIN; INSERT INTO t(by) VALUES ('%[1]s') RETURNING id; SET LOCAL timezone = 'Asia/Tokyo';
INSERT INTO t(by, at) VALUES (current_setting('timezone'), now()::text); SELECT count(*) FROM t; COMMIT;
INSERT INTO t(by) VALUES (currval('t_id_seq')::text); SELECT pg_notify('news', '%[1]s');
CREATE TABLE %[1]s(id int PRIMARY KEY, up int REFERENCES %[1]s DEFERRABLE INITIALLY DEFERRED);
INSERT INTO %[1]s VALUES (1, 2), (2, 1); DROP TABLE %[1]s`

// TestUpgrade restarts the nodes of a cluster one by one with a newer release while clients
// write. The newer version is in force when the last one has it, and not before; a node of the older
// release can neither go on with its data then nor join.
func TestUpgrade(t *testing.T) {
	const next = raftlog.LastReleased + 1
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, nodes)
		defer c.close()
		members := c.members
		for _, m := range members {
			m.knows = raftlog.LastReleased
			c.start(m)
		}
		time.Sleep(30 * time.Second) // all become voters
		if err := c.exec(members[0], "CREATE TABLE t(id serial PRIMARY KEY, by text, at text)"); err != nil {
			t.Fatal(err)
		}
		var written atomic.Int64
		var clients sync.WaitGroup
		ctx, stop := context.WithCancel(t.Context())
		for i := range members {
			clients.Go(func() {
				for n := 0; ctx.Err() == nil; n++ {
					m := members[(i+n)%nodes]
					if conn, err := c.connect(ctx, m); err == nil {
						if _, err := conn.Exec(ctx, fmt.Sprintf(upgradeSteps, fmt.Sprintf("c%d_%d", i, n))).ReadAll(); err == nil {
							written.Add(1)
						}
						conn.Close(context.Background())
					}
					time.Sleep(200 * time.Millisecond)
				}
			})
		}
		inForce := func(want raftlog.Version) {
			t.Helper()
			for _, m := range members {
				if got := m.run.Store().Version(); got != want {
					t.Errorf("%s has version %d in force, want %d", m.name, got, want)
				}
			}
		}
		for _, m := range members {
			time.Sleep(3 * time.Second)
			inForce(raftlog.LastReleased)
			c.crash(m)
			m.knows = next
			before := written.Load()
			time.Sleep(5 * time.Second)
			c.start(m)
			time.Sleep(3 * time.Second)
			if written.Load() == before {
				t.Errorf("nothing was written while %s was upgraded", m.name)
			}
		}
		inForce(next)
		before := written.Load()
		time.Sleep(3 * time.Second)
		if written.Load() == before {
			t.Error("nothing is written in the newer version")
		}
		stop()
		clients.Wait()
		time.Sleep(5 * time.Second)

		if equal, err := c.equal(t.Context()); err != nil || !equal {
			t.Errorf("the replicas are equal: %v, %v", equal, err)
		}
		late := &member{name: "late", dir: filepath.Join(dir, "late"), knows: raftlog.LastReleased}
		if run, err := node.Open(c.config(late)); err == nil {
			run.Abort()
			t.Error("a node of the older release joins")
		} else if !strings.Contains(err.Error(), fmt.Sprint("the cluster has format ", next)) {
			t.Errorf("a node of the older release is refused with %v", err)
		}
		c.close()
		if _, err := sqlfsm.Open(sqlfsm.Config{Dir: members[0].dir, Knows: raftlog.LastReleased}); !errors.Is(err, sqlfsm.ErrNewerFormat) {
			t.Errorf("the older release opens %s: %v", filepath.Base(members[0].dir), err)
		}
	})
}
