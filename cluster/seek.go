package cluster

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"sync/atomic"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Members find each other again after their addresses have changed, all at once
// or one by one. A member without a leader asks whoever answers at the addresses
// that it knows: those of the configuration, those it was started with
// (Config.Seeds), and those that others name. Each answer says who answers and
// where the others are, and whoever is asked hears from the greeting where the
// member is now. Elections take place as soon as a majority has found itself; the
// leader then brings the configuration up to date.

// search is a node's search for the others, in which it may learn that it is none of them
// any more.
type search struct {
	node      *Node
	joining   atomic.Bool   // Join runs
	entering  atomic.Bool   // Join has not heard yet that this node was taken in
	dismissed atomic.Bool   // the cluster has gone on without this node
	removal   chan struct{} // closed when dismissed is set
}

// whereabouts is what a node says of the members.
type whereabouts struct {
	// Places are the addresses of the members, by id.
	Places map[string]string `json:"places"`
	// Removed tells the one who asks that it is not a member any more. Only a
	// leader that can still commit says so.
	Removed bool `json:"removed"`
}

// run looks for the others whenever there is no leader, and once at the start,
// to tell at once if a seed is none.
func (s *search) run(ctx context.Context) {
	n := s.node
	for first := true; sleep(ctx, n.cfg.Timing.Heartbeat/2); first = false {
		if first {
			s.checkSeeds(ctx)
		}
		if id, _ := n.Leader(); id != "" || len(n.Servers()) == 0 || s.dismissed.Load() {
			continue
		}
		s.askAround(ctx)
	}
}

// checkSeeds warns of addresses to join where something else answers than a node
// of this cluster.
func (s *search) checkSeeds(ctx context.Context) {
	n := s.node
	for _, addr := range n.cfg.Resolve.Expand(ctx, n.cfg.Seeds...) {
		if _, err := s.ask(ctx, addr); Misdirected(err) {
			n.log.Warn("address of --join is wrong: correct it, it is needed when other addresses have changed", "err", err)
		}
	}
}

// askAround asks each address that may be a member's, all at the same time.
func (s *search) askAround(ctx context.Context) {
	n := s.node
	entering := s.entering.Load() // then it is no news that this node is not a member
	addrs := n.cfg.Resolve.Expand(ctx, n.cfg.Seeds...)
	for _, m := range n.Servers() {
		addrs = append(addrs, n.peers.of(string(m.ID))...) // our own old one may be another's
	}
	slices.Sort(addrs)
	var asked sync.WaitGroup
	for _, addr := range slices.Compact(addrs) {
		if addr == n.cfg.Advertise {
			continue
		}
		asked.Go(func() {
			w, err := s.ask(ctx, addr)
			if err != nil {
				n.log.Debug("no member found", "addr", addr, "err", err)
				return
			}
			for id, place := range w.Places {
				n.peers.put(id, place, false)
			}
			if w.Removed && !entering && s.knowsOneOf(w.Places) {
				s.noteRemoval()
			}
		})
	}
	asked.Wait()
}

// knowsOneOf tells whether another member that this node knows is among the places: they
// are those of its own cluster.
func (s *search) knowsOneOf(places map[string]string) bool {
	for _, m := range s.node.Servers() {
		if _, there := places[string(m.ID)]; there && string(m.ID) != s.node.cfg.ID {
			return true
		}
	}
	return false
}

func (s *search) ask(ctx context.Context, addr string) (whereabouts, error) {
	n := s.node
	ctx, cancel := context.WithTimeout(ctx, infoTimeout)
	defer cancel()
	var w whereabouts
	payload, err := json.Marshal(memberRequest{Node: n.cfg.ID})
	if err != nil {
		return w, err
	}
	reply, err := n.calls.callAt(ctx, addr, methodWhereabouts, payload)
	if err != nil {
		return w, err
	}
	return w, json.Unmarshal(reply, &w)
}

func (s *search) serve(_ context.Context, payload []byte) ([]byte, error) {
	n := s.node
	var q memberRequest
	if err := json.Unmarshal(payload, &q); err != nil {
		return nil, pgerr.New(pgerr.ProtocolViolation, "request for members not understood: %v", err)
	}
	w := whereabouts{Places: make(map[string]string)}
	member := false
	for _, m := range n.Servers() {
		member = member || string(m.ID) == q.Node
		if places := n.peers.of(string(m.ID)); len(places) > 0 {
			w.Places[string(m.ID)] = places[0]
		}
	}
	if !member && n.leadership.ready.Load() != 0 {
		// A removal that is in this leader's log is decided once a later entry is.
		_, err := n.applyControl(raftlog.OpNoop)
		w.Removed = err == nil
	}
	return json.Marshal(w)
}

// tellRemoved has a node that was removed ask whether it was: it would notice only when
// it hears of no leader any more.
func (n *Node) tellRemoved(ctx context.Context, id string) {
	ctx, cancel := context.WithTimeout(ctx, infoTimeout)
	defer cancel()
	if _, err := n.calls.call(ctx, id, methodRemoved, nil); err != nil {
		n.log.Debug("removed node not told", "node", id, "err", err)
	}
}

func (s *search) serveRemoved(ctx context.Context, _ []byte) ([]byte, error) {
	s.askAround(ctx)
	return nil, nil
}

// noteRemoval is what a node does that learns that it was removed: it neither
// votes nor stands for election from now on, and tells its owner.
func (s *search) noteRemoval() {
	if !s.dismissed.CompareAndSwap(false, true) {
		return
	}
	close(s.removal)
	s.node.log.Error("this node was removed from the cluster: stop it and clear its data directory; it can join again as a new node")
}

// Removed returns a channel that is closed when this node learns that it is not a
// member any more.
func (n *Node) Removed() <-chan struct{} { return n.search.removal }

// updateAddresses brings the configuration up to date where members have moved. It
// is the leader's.
func (n *Node) updateAddresses(ctx context.Context) {
	for _, s := range n.Servers() {
		addr := n.peers.addressOf(string(s.ID))
		if addr == "" || addr == addressOf(s) {
			continue
		}
		if err := n.amend(ctx, string(s.ID), func(m *member) { m.addr = addr }); err != nil {
			n.log.Debug("address not updated", "node", string(s.ID), "err", err)
			return
		}
		n.log.Info("node has moved", "node", string(s.ID), "addr", addr, "before", addressOf(s))
	}
}
