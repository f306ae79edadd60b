package advisorylock_test

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/advisorylock"
)

// TestNoLockOutlivesItsSession: neither one of a session that has left nor one of an earlier
// run of the node, and no other.
func TestNoLockOutlivesItsSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := sqltest.Start(t, 1).Nodes[0]
		h := advisorylock.New(advisorylock.Config{
			Node: "another", Log: node, Store: node.Store.First().Store, Now: time.Now, Logger: slog.New(slog.DiscardHandler),
		})
		take := func(holder raftlog.AdvisoryHolder, key int64) {
			a := raftlog.Advisory{Action: raftlog.AdvisoryTry, Holder: holder, Locks: []raftlog.AdvisoryLock{{Key: key}}}
			result, _, err := node.Propose(t.Context(), &raftlog.Entry{Operations: []raftlog.Operation{a.Operation()}})
			if err != nil || result.Status != raftlog.Applied {
				t.Fatal(result, err)
			}
		}
		terminate := func(why *pgerr.Error) { t.Errorf("a session ends: %v", why) }
		stays, leaves := h.Enter(terminate), h.Enter(terminate)
		take(h.Holder(stays), 1)
		take(h.Holder(leaves), 2)
		take(raftlog.AdvisoryHolder{Node: "another", Run: 7, Session: 1}, 3)
		h.Start()
		defer h.Close(t.Context())
		h.Leave(leaves, true)
		time.Sleep(time.Second)
		if left := node.Store.First().Advisory().Locks(); len(left) != 1 || left[0].Lock.Key != 1 {
			t.Errorf("locks %v, want that of the session which stays", left)
		}
	})
}
