package cluster

import (
	"cmp"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// release is what a node says of its program and its data when it greets another.
type release struct {
	name, commit   string
	knows, inForce raftlog.Version // inForce is 0 where it is not known
}

func (n *Node) release() release {
	return release{n.cfg.Version, n.cfg.Revision, n.cfg.Knows, n.cfg.Machine.Version()}
}

// DescribeRelease names a program for an operator, with the newest format that it knows.
func DescribeRelease(name, commit string, knows raftlog.Version) string {
	return fmt.Sprintf("release %s (commit %.12s, format %d)", cmp.Or(name, "unknown"), cmp.Or(commit, "unknown"), knows)
}

func (r release) String() string { return DescribeRelease(r.name, r.commit, r.knows) }

// check tells why the node that runs r cannot be in one cluster with another.
func (r release) check(node string, other release) error {
	if r.knows >= other.inForce {
		return nil
	}
	return pgerr.New(pgerr.FeatureNotSupported, "node %s runs %v, but the cluster has format %d: start it with %v or a later one",
		node, r, other.inForce, other)
}

// What the log says on the two sides of a refusal.
const (
	messageRefusing = "a node of an older release is refused"
	messageRefused  = "this node is refused: its release is too old for the cluster"
)

// checkRelease ends a connection one of whose ends could not read the other's log. Both ends find
// that out from the greetings, and say so.
func (p *peers) checkRelease(g greeting) error {
	own := p.release()
	if err := own.check(p.id, g.release); err != nil {
		p.refusals.warn(messageRefused, g.id, err)
		return err
	}
	if err := g.release.check(g.id, own); err != nil {
		p.refusals.warn(messageRefusing, g.id, err)
		return err
	}
	if g.release.knows == raftlog.Version6 {
		p.refusals.warn(MessageAllAtOnce, g.id, errFormat6)
		return errFormat6
	}
	return nil
}

// refusals tells the log of nodes that are refused. They call again many times in a second.
type refusals struct {
	log *slog.Logger // nil says nothing

	mu    sync.Mutex // guards what follows
	told  map[[2]string]bool
	since time.Time // when told was emptied
}

const refusalsRepeat = time.Minute

// warn logs a message about another node, unless it has done so lately.
func (r *refusals) warn(message, other string, why error) {
	r.mu.Lock()
	if r.told == nil || time.Since(r.since) >= refusalsRepeat {
		r.told, r.since = map[[2]string]bool{}, time.Now()
	}
	news := !r.told[[2]string{message, other}] && len(r.told) < peersKnownMax
	if news {
		r.told[[2]string{message, other}] = true
	}
	r.mu.Unlock()
	if news && r.log != nil {
		r.log.Warn(message, "other", other, "why", why)
	}
}
