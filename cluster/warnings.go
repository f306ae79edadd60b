package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const (
	warningsPeriod = 5 * time.Second
	warningsRepeat = 24 * time.Hour // after which the log tells of the same trouble again
	// failuresTold is how many connections to a member must fail in a row: one may meet a restart.
	failuresTold = 2
)

// warnings are the troubles that do no harm yet, but will at the next election or restart. A
// working cluster uses only the leader's connections, and those may be months old. An election
// needs new ones, between any two nodes, so each node tries them all the time.
type warnings struct {
	node        *Node
	now         atomic.Pointer[[]string]
	unreachable atomic.Int64  // the number of members that are warned of
	renew       chan struct{} // ends the pause between two rounds

	// These belong to the goroutine of run.
	outages map[raft.ServerID]outage
	told    map[string]time.Time // when the log had each warning last
}

// outage is a run of failed connections to a member.
type outage struct {
	failures int
	warning  string // tells of the first failure, so that it stays the same
}

// Warnings returns what will fail at the next election or restart unless an operator acts.
func (n *Node) Warnings() []string {
	if now := n.warnings.now.Load(); now != nil {
		return *now
	}
	return nil
}

// RenewWarnings has the node ask Config.Warnings now, and not only at the end of its period.
func (n *Node) RenewWarnings() {
	select {
	case n.warnings.renew <- struct{}{}:
	default:
	}
}

const outageBegins = "no new connection to node "

// IsOutage tells whether a warning is that of a member to which a node cannot connect.
func IsOutage(warning string) bool { return strings.HasPrefix(warning, outageBegins) }

// Unreachable returns the number of members to which this node cannot open a new connection.
func (n *Node) Unreachable() int { return int(n.warnings.unreachable.Load()) }

func (w *warnings) run(ctx context.Context) {
	n := w.node
	for {
		var all []string
		for _, id := range slices.Sorted(maps.Keys(w.outages)) {
			if o := w.outages[id]; o.failures >= failuresTold {
				all = append(all, o.warning)
			}
		}
		w.unreachable.Store(int64(len(all)))
		_, votes := n.otherVoters()
		if votes && n.cfg.NonVoter && n.cfg.ReplaceAfter == 0 {
			all = append(all, "the node was started with --non-voter, but it has a vote and may lead: let it leave, and join again with an empty directory")
		}
		if votes && n.cfg.Witness {
			all = append(all, witness{n}.warnings()...)
		}
		if n.cfg.Warnings != nil {
			all = append(all, n.cfg.Warnings()...)
		}
		w.now.Store(&all)
		w.tell(all)
		select {
		case <-w.renew:
		case <-time.After(warningsPeriod):
			w.connect(ctx)
		case <-ctx.Done():
		}
		if ctx.Err() != nil {
			return
		}
	}
}

// connect opens and closes a connection to each other member, and notes the outages.
func (w *warnings) connect(ctx context.Context) {
	n := w.node
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	var mu sync.Mutex // guards outages
	outages := map[raft.ServerID]outage{}
	var dialling sync.WaitGroup
	for _, s := range n.Servers() {
		if string(s.ID) == n.cfg.ID || n.removed() {
			continue
		}
		dialling.Go(func() {
			c, err := n.peers.dial(ctx, string(s.ID), kindCalls)
			if err == nil {
				c.Close()
				return
			}
			o := w.outages[s.ID]
			if o.failures++; o.failures == 1 {
				o.warning = fmt.Sprintf(outageBegins+"%s can be opened, and an election may need one: %v", n.called(string(s.ID)), err)
			}
			mu.Lock()
			defer mu.Unlock()
			outages[s.ID] = o
		})
	}
	dialling.Wait()
	w.outages = outages
}

// tell logs the warnings that are new or were told long ago, and those that have ended.
func (w *warnings) tell(all []string) {
	told := map[string]time.Time{}
	for _, warning := range all {
		last, known := w.told[warning]
		if !known || time.Since(last) >= warningsRepeat {
			w.node.log.Warn("this node needs attention", "why", warning)
			last = time.Now()
		}
		told[warning] = last
	}
	for warning := range w.told {
		if !slices.Contains(all, warning) {
			w.node.log.Info("a warning has ended", "was", warning)
		}
	}
	w.told = told
}
