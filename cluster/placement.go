package cluster

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// Where the leader is
//
// Each row lock and each commit of a follower's client costs a round trip to the leader. So the leader hands over to a voter through which
// most writes have come for some seconds. It also leaves a zone that is not preferred, and follows no writers there.
//
// A leader tells its successor why it hands over. One that an operator has named is pinned, and stays until the next election. One that
// has followed the writers stays for followedTenure at least, so that writers which come and go do not keep the leadership moving.

// Placement says where the leader should be.
type Placement struct {
	FollowsWriters bool
	Zones          []string // the preferred ones; without any, all are
}

func (p Placement) prefers(zone string) bool {
	return len(p.Zones) == 0 || slices.Contains(p.Zones, zone)
}

const (
	placementPeriod = time.Second
	// The leader follows a voter that had more than half of all writes, twice as many as the leader, and busyWrites at least, in each of
	// busyPeriods periods in a row.
	busyWrites  = 20
	busyPeriods = 5

	followedTenure = time.Minute
	// placementPause is the time after a hand-over that has failed, or for which no voter was fit.
	placementPause = 10 * time.Second
	// appointmentLasts is the time within which a node has to be elected for its appointment to count.
	appointmentLasts = 5 * time.Second
)

// reason is why a node leads. The numbers are those of the peer protocol.
type reason byte

const (
	byElection reason = iota
	byOperator
	byWriters
)

// appointment is what a node was told before it was made the leader.
type appointment struct {
	by reason
	at time.Time
}

// appointed returns the node's appointment, or the zero value.
func (l *leadership) appointed() appointment {
	if a := l.appointment.Load(); a != nil {
		return *a
	}
	return appointment{}
}

// appoint tells a member, which may be this node, why it leads or is about to.
func (n *Node) appoint(ctx context.Context, id string, by reason) error {
	ctx, cancel := context.WithTimeout(ctx, infoTimeout)
	defer cancel()
	_, err := n.Call(ctx, id, methodAppoint, []byte{byte(by)})
	return err
}

func (l *leadership) serveAppoint(_ context.Context, payload []byte) ([]byte, error) {
	if len(payload) != 1 {
		return nil, raftlog.ErrCorrupt
	}
	l.appointment.Store(&appointment{reason(payload[0]), time.Now()})
	return nil, nil
}

// UnpinLeader lets the leader that TransferLeadership has named follow the writers again.
func (n *Node) UnpinLeader(ctx context.Context) error {
	leader, _ := n.Leader()
	if leader == "" {
		return errNotLeader
	}
	return n.appoint(ctx, leader, byElection)
}

// placer looks, for one term, whether another voter should lead.
type placer struct {
	node *Node
	// entries is how many entries of other nodes the leader had packed at the last look.
	entries int64
	// writes has Info.Writes of each node at the last look; it is nil if the nodes were not asked then.
	writes  map[string]uint64
	busiest string // the id of the node that had most of the writes in the last periods
	periods int
}

func (p *placer) run(ctx context.Context) {
	n := p.node
	for pause := placementPeriod; n.cfg.Placement != nil && sleep(ctx, pause); {
		if pause = placementPeriod; !p.look(ctx, n.cfg.Placement(ctx)) {
			pause, *p = placementPause, placer{node: n}
		}
	}
}

// look hands over where that is due, and returns false if it could not.
func (p *placer) look(ctx context.Context, want Placement) bool {
	n, a := p.node, p.node.leadership.appointed()
	before := p.entries
	p.entries = int64(n.stats.BatchEntries.Load()) - int64(n.stats.Proposals.Load())
	switch {
	case a.by == byOperator:
	case !want.prefers(n.cfg.Zone):
		return p.handOver(ctx, byElection, p.survey(ctx), func(i Info) bool { return want.prefers(i.Zone) })
	case want.FollowsWriters && p.entries-before >= busyWrites && (a.by != byWriters || time.Since(a.at) > followedTenure):
		nodes := p.survey(ctx)
		if p.count(nodes); p.periods < busyPeriods {
			return true
		}
		return p.handOver(ctx, byWriters, nodes, func(i Info) bool { return i.ID == p.busiest && want.prefers(i.Zone) })
	}
	p.writes, p.periods = nil, 0
	return true
}

// survey returns what the members with clients say of themselves, in the order of the configuration. It leaves out those that do not answer.
func (p *placer) survey(ctx context.Context) []Info {
	members := withData(p.node.Servers())
	nodes := make([]Info, len(members))
	var asking sync.WaitGroup
	for i, s := range members {
		asking.Go(func() { nodes[i], _ = p.node.infoOf(ctx, s) })
	}
	asking.Wait()
	return slices.DeleteFunc(nodes, func(i Info) bool { return i.ID == "" })
}

// count ends a period: it notes which node has had most of its writes.
func (p *placer) count(nodes []Info) {
	var all, own, most uint64
	busiest, writes := "", map[string]uint64{}
	for _, i := range nodes {
		writes[i.ID] = i.Writes
		before, known := p.writes[i.ID]
		if !known || before > i.Writes { // it has restarted
			continue
		}
		these := i.Writes - before
		if all += these; i.ID == p.node.cfg.ID {
			own = these
		} else if these > most {
			most, busiest = these, i.ID
		}
	}
	switch {
	case most < busyWrites || 2*most <= all || most < 2*own:
		p.periods = 0
	case busiest == p.busiest:
		p.periods++
	default:
		p.periods = 1
	}
	p.writes, p.busiest = writes, busiest
}

// handOver makes the first voter the leader that is wanted and has caught up, and tells whether there was one.
func (p *placer) handOver(ctx context.Context, by reason, nodes []Info, wanted func(Info) bool) bool {
	n := p.node
	for _, i := range nodes {
		next, _ := n.server(i.ID)
		if i.ID == n.cfg.ID || next.Suffrage != raft.Voter || !wanted(i) || n.checkSuccessor(ctx, []raft.Server{next}) != nil {
			continue
		}
		why := "this node is not in a preferred zone"
		if by == byWriters {
			why = "most writes come through that node"
		}
		n.log.Info("the leadership is handed over", "to", n.called(i.ID), "why", why)
		if err := (succession{n, by}).handTo(ctx, next); err != nil {
			n.log.Warn("leadership not handed over", "err", err)
			return false
		}
		return true
	}
	return false
}
