package cluster

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/raft"
)

// Elections after the leader's process has ended
//
// raft notices a silent leader after one to three heartbeat timeouts, on each follower by itself. Nobody is elected
// before a majority has noticed, and if the last of them has the shorter log, another election timeout passes. That
// caution is for a leader that may only be slow. But where its machine refuses connections, or it answers as a
// follower, it is gone. Then the followers ask each other, and if a majority misses it, the one with the longest log
// stands for election at once. Read leases do not depend on when that is: the voters keep their promises (doorman.go).
//
// With Timing.Silence a leader is also taken for gone that has sent nothing for half of that time, and then leaves a question
// unanswered for the other half. That is better than short timeouts for raft: the time is not random, and the question needs
// neither the leader's raft nor any disk. A leader that is slow stays, and it keeps its own timeout for its followers. Its successor
// does not wait for it either, as it would for the locks of its clients, until it has heard of it again (presumedDead).

// vacancyLooks is how often a follower looks whether it misses its leader, within the time after which it does.
const vacancyLooks = 5

var errPresumedDead = errors.New("the node has fallen silent while it led")

// missed is after how long a follower misses its leader.
func (t Timing) missed() time.Duration { return cmp.Or(t.Silence, t.Heartbeat) / 2 }

// vacancy finds out that the leader is gone, and who is to stand.
type vacancy struct{ node *Node }

// standing is what a voter answers who asks about a vacancy: these fields, little endian.
type standing struct {
	Term, Last uint64
	Misses     bool // it has not heard of a leader for Timing.missed
	Stands     bool // it would take the leadership
}

func (v vacancy) own() standing {
	n, r := v.node, v.node.raft()
	return standing{
		Term: r.CurrentTerm(), Last: r.LastIndex(), Stands: !n.leadership.resigned.Load() && n.state() == "",
		Misses: r.State() != raft.Leader && time.Since(r.LastContact()) >= n.cfg.Timing.missed(),
	}
}

func (v vacancy) serve([]byte) ([]byte, error) {
	return binary.Append(nil, binary.LittleEndian, v.own())
}

// watch has this node stand for election when the leader that it knew last is gone, once for each term.
func (v vacancy) watch(ctx context.Context) {
	n := v.node
	var leader raft.ServerID
	var term uint64
	for sleep(ctx, n.cfg.Timing.missed()/vacancyLooks) {
		own := v.own()
		if _, id := n.raft().LeaderWithID(); id != "" && !own.Misses {
			if leader, term = id, own.Term; string(id) != n.cfg.ID && !n.isWitness(id) {
				n.leadership.contacts.dead.Store(nil)
			}
		}
		if !own.Misses || own.Term != term || !v.isGone(ctx, leader) {
			continue
		}
		if own = v.own(); own.Misses && own.Stands && own.Term == term && v.isNext(ctx, leader, own) {
			n.log.Info("the leader is gone: this node stands for election", "leader", string(leader))
			n.instance.electSelf(ctx)
			term = 0
		}
	}
}

// isGone tells whether another node is known not to lead any more. One that says nothing may still do so, but not for
// longer than Timing.Silence.
func (v vacancy) isGone(ctx context.Context, leader raft.ServerID) bool {
	n := v.node
	if leader == "" || string(leader) == n.cfg.ID {
		return false
	}
	limit, began := n.cfg.Timing.Silence/2, time.Now()
	asking, done := impatient(ctx, cmp.Or(limit, ever))
	defer done()
	i, err := n.infoOf(asking, raft.Server{ID: leader})
	// Where this node is late by as much again it has stood still itself, and the silence may be its own.
	if errors.Is(err, context.Canceled) && ctx.Err() == nil && time.Since(began) < 2*limit {
		v.presumeDead(leader)
		return true
	}
	return notRunning(err) || err == nil && i.Role == "follower"
}

// presumeDead has the calls to a node fail at once while this one leads, also those that a witness was quicker than.
func (v vacancy) presumeDead(id raft.ServerID) {
	n := v.node
	n.leadership.contacts.dead.Store(&id)
	if cc := n.calls.live(string(id)); cc != nil && n.elected() {
		cc.fail(errConnection)
	}
}

// isNext tells whether a majority of the voters misses the leader, and no voter is a better successor.
func (v vacancy) isNext(ctx context.Context, leader raft.ServerID, own standing) bool {
	n := v.node
	ctx, cancel := context.WithTimeout(ctx, successorLimit)
	defer cancel()
	others, votes := n.otherVoters()
	var missing, better atomic.Int64
	var asked sync.WaitGroup
	for _, s := range others {
		if n.leadership.contacts.presumedDead(s.ID) {
			continue
		}
		asked.Go(func() {
			var other standing
			reply, err := n.calls.call(ctx, string(s.ID), methodVacancy, nil)
			if err == nil {
				_, err = binary.Decode(reply, binary.LittleEndian, &other)
			}
			if err != nil || other.Term != own.Term {
				return
			}
			if other.Misses {
				missing.Add(1)
			}
			if s.ID != leader && other.Stands && cmp.Or(cmp.Compare(other.Last, own.Last), v.precedence(s)) > 0 {
				better.Add(1)
			}
		})
	}
	asked.Wait()
	return votes && better.Load() == 0 && int(missing.Load())+1 > (len(others)+1)/2
}

// precedence compares another voter with this one where their logs are equally long. A witness could only hand over.
func (v vacancy) precedence(other raft.Server) int {
	switch own := &v.node.cfg; {
	case memberOf(other).witness == own.Witness:
		return cmp.Compare(string(other.ID), own.ID)
	case own.Witness:
		return 1
	}
	return -1
}

// notRunning tells whether a call has failed because nothing listens at any address of the node. Its process has
// ended then, and with it the connections of its clients.
func notRunning(err error) bool {
	if each, ok := err.(interface{ Unwrap() []error }); ok { //nolint:errorlint // peers.dial joins the errors of all addresses
		return !slices.ContainsFunc(each.Unwrap(), func(err error) bool { return !notRunning(err) })
	}
	return errors.Is(err, syscall.ECONNREFUSED)
}
