package cluster

import (
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// silenceTold is how long a member is silent before the leader says so: longer than
// a planned restart, shorter than an operator's patience.
const silenceTold = 5 * time.Second

// contacts says once when the leader does not reach a member, and once when it does
// again.
type contacts struct {
	log    *slog.Logger
	silent atomic.Int32 // members in since
	// dead is the leader that this node has taken for dead, until it answers again or another one is followed (vacancy.go).
	dead atomic.Pointer[raft.ServerID]

	mu    sync.Mutex // guards since
	since map[raft.ServerID]silence
}

type silence struct {
	began time.Time
	told  bool
}

// note is told of the outcome of each request to a member.
func (c *contacts) note(id raft.ServerID, err error) {
	if err == nil && c.presumedDead(id) {
		c.dead.Store(nil)
	}
	if err == nil && c.silent.Load() == 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	s, silent := c.since[id]
	switch {
	case err == nil && silent:
		delete(c.since, id)
		if s.told {
			c.log.Info("node answers again", "node", string(id), "silent", time.Since(s.began).Round(time.Second))
		}
	case err != nil && !silent:
		c.since[id] = silence{began: time.Now()}
	case err != nil && !s.told && time.Since(s.began) >= silenceTold:
		c.since[id] = silence{began: s.began, told: true}
		c.log.Warn("node does not answer: start it, or remove it from the cluster", "node", string(id), "err", err)
	}
	c.silent.Store(int32(len(c.since)))
}

func (c *contacts) presumedDead(id raft.ServerID) bool {
	dead := c.dead.Load()
	return dead != nil && *dead == id
}

// silentFor returns for how long all requests to a member have failed, in this leadership.
func (c *contacts) silentFor(id raft.ServerID) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s, silent := c.since[id]; silent {
		return time.Since(s.began)
	}
	return 0
}

// reset begins anew, with a new leadership.
func (c *contacts) reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.since = make(map[raft.ServerID]silence)
	c.silent.Store(0)
}
