package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/pgwire/pgerr"
)

const (
	configTimeout = 10 * time.Second // of one change of the configuration
)

type memberRequest struct {
	Node string `json:"node"` // id or name
}

func (n *Node) suffrage(id string) (raft.ServerSuffrage, bool) {
	s, ok := n.server(id)
	return s.Suffrage, ok
}

// removed tells whether this node knows that it does not belong to the cluster any more.
func (n *Node) removed() bool { return n.search.dismissed.Load() }

// passOn sends a request that is for the leader to it.
func (n *Node) passOn(ctx context.Context, method uint8, payload []byte) ([]byte, error) {
	v := n.view.get()
	if v.id == "" || v.id == n.cfg.ID {
		return nil, errNotLeader
	}
	ctx, cancel := context.WithTimeout(ctx, configTimeout)
	defer cancel()
	return n.calls.call(ctx, v.id, method, payload)
}

// configuredAddress returns the address of a member in the configuration, or "".
func (n *Node) configuredAddress(id string) string {
	if n.raft() == nil {
		return "" // it is being started
	}
	s, _ := n.server(id)
	return addressOf(s)
}

func configError(err error) error {
	if errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipLost) {
		return errNotLeader
	}
	return fmt.Errorf("change configuration: %w", err)
}

// Leave removes a member, named by its id or name, from the cluster; "" is this
// node. A leader hands its leadership over first. It refuses to remove a voter that the
// majority needs.
func (n *Node) Leave(ctx context.Context, node string) error {
	if node == "" {
		node = n.cfg.ID
	}
	s, err := n.find(ctx, node)
	if err != nil {
		return err
	}
	if err := n.checkChangeable(ctx); err != nil {
		return err
	}
	if !n.IsLeader() { // the leader may be of a release that does not check
		if err := n.checkDispensable(ctx, string(s.ID)); err != nil {
			return err
		}
	}
	payload, err := json.Marshal(memberRequest{Node: string(s.ID)})
	if err != nil {
		return err
	}
	for {
		if n.IsLeader() {
			_, err = n.serveLeave(ctx, payload)
		} else {
			_, err = n.passOn(ctx, methodLeave, payload)
		}
		if err == nil || !retriable(err) {
			return err
		}
		if !sleep(ctx, joinRetry) {
			return fmt.Errorf("leave cluster: %w: members change only while a majority of them runs", err)
		}
	}
}

// retriable tells that a request to the leader may be sent again, to the next.
func retriable(err error) bool {
	return errors.Is(err, errNotLeader) || errors.Is(err, errConnection) || errors.Is(err, errClosing) ||
		errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

// find returns the member with the id or the name.
func (n *Node) find(ctx context.Context, node string) (raft.Server, error) {
	servers := n.Servers()
	for _, s := range servers {
		if string(s.ID) == node {
			return s, nil
		}
	}
	var named []raft.Server
	for _, s := range servers {
		i, err := n.infoOf(ctx, s)
		if err != nil {
			i.Name = n.nameOf(string(s.ID))
		}
		if i.Name == node && node != "" {
			named = append(named, s)
		}
	}
	const hint = "Give the id that polyreme cluster status shows."
	switch len(named) {
	case 0:
		return raft.Server{}, pgerr.New(pgerr.UndefinedObject, "node %q is not a member of the cluster", node).WithHint(hint)
	case 1:
		return named[0], nil
	}
	return raft.Server{}, pgerr.New(pgerr.InvalidParameterValue, "%d nodes have the name %q", len(named), node).WithHint(hint)
}

func (n *Node) serveLeave(ctx context.Context, payload []byte) ([]byte, error) {
	var q memberRequest
	if err := json.Unmarshal(payload, &q); err != nil {
		return nil, pgerr.New(pgerr.ProtocolViolation, "leave request not understood: %v", err)
	}
	if !n.IsLeader() {
		return nil, errNotLeader
	}
	if q.Node == n.cfg.ID {
		if err := n.checkDispensable(ctx, q.Node); err != nil {
			return nil, err
		}
		if err := n.transfer(ctx, ""); err != nil {
			return nil, err
		}
		return nil, errNotLeader // the caller asks the new leader
	}
	if removed, err := n.remove(ctx, q.Node); !removed {
		return nil, err
	}
	n.log.Info("node removed", "node", q.Node)
	n.group.start(func(ctx context.Context) { n.tellRemoved(ctx, q.Node) })
	return nil, nil
}

// TransferLeadership hands the leadership to another voter: the one named by id
// or name, or the most advanced for "". Without another voter it does nothing. It refuses
// a voter that does not answer or is behind. The new leader is pinned: it does not follow the writers.
func (n *Node) TransferLeadership(ctx context.Context, to string) error {
	id := ""
	if to != "" {
		s, err := n.find(ctx, to)
		if err != nil {
			return err
		}
		id = string(s.ID)
	}
	if n.IsLeader() {
		return n.transfer(ctx, id)
	}
	payload, err := json.Marshal(memberRequest{Node: id})
	if err != nil {
		return err
	}
	_, err = n.passOn(ctx, methodTransfer, payload)
	return err
}

func (n *Node) serveTransfer(ctx context.Context, payload []byte) ([]byte, error) {
	var q memberRequest
	if err := json.Unmarshal(payload, &q); err != nil {
		return nil, pgerr.New(pgerr.ProtocolViolation, "transfer request not understood: %v", err)
	}
	if !n.IsLeader() {
		return nil, errNotLeader
	}
	return nil, n.transfer(ctx, q.Node)
}

// transfer is the leader's: it hands over to the voter with the id, or to any.
func (n *Node) transfer(ctx context.Context, id string) error {
	others := withData(n.votersBut(n.cfg.ID))
	if id == n.cfg.ID {
		return n.appoint(ctx, id, byOperator)
	} else if id == "" && len(others) == 0 {
		return nil
	}
	if id == "" {
		if err := n.checkSuccessor(ctx, others); err != nil {
			return err
		}
		if err := (succession{n, byOperator}).handOver(ctx); err != nil {
			return fmt.Errorf("transfer leadership: %w", err)
		}
		return nil
	}
	i := slices.IndexFunc(others, func(s raft.Server) bool { return string(s.ID) == id })
	if n.isWitness(raft.ServerID(id)) {
		return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "node %q is a witness, and could serve nobody", id)
	}
	if i < 0 {
		return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "node %q has no vote and cannot lead", id)
	}
	if err := n.checkSuccessor(ctx, others[i:i+1]); err != nil {
		return err
	}
	if err := (succession{n, byOperator}).handTo(ctx, others[i]); err != nil {
		return fmt.Errorf("transfer leadership: %w", err)
	}
	return nil
}
