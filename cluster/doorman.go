package cluster

import (
	"cmp"
	"encoding/binary"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// promiseTime is how long a voter promises not to vote. It is shorter than the silence after which anybody
// stands for election, so that none is delayed. All releases must have the same.
const promiseTime = 500 * time.Millisecond

// doorman keeps this node's promises: rule 1 of lease.go. raft stores each vote before it counts, for itself
// or another and for whatever reason, so that its store is the one door to them all.
type doorman struct {
	raft.StableStore
	node *Node

	mu    sync.Mutex // guards all below
	last  promise
	until time.Time
	voted uint64 // the last term in which raft has wanted to
}

// promise is what the leader of a term asks for: these fields, little endian.
type promise struct {
	Term, Number uint64        // the higher overrides
	Length       time.Duration // 0 releases
}

// SetUint64 holds up a vote.
func (d *doorman) SetUint64(key []byte, value uint64) error {
	if string(key) == "LastVoteTerm" {
		d.mu.Lock()
		left := time.Until(d.until)
		d.voted = value
		d.mu.Unlock()
		time.Sleep(left)
	}
	return d.StableStore.SetUint64(key, value)
}

// bind makes the promise last from now.
func (d *doorman) bind(length time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.until = time.Now().Add(length)
}

// serve makes a promise. Those to earlier leaders have done their work when there is a later one.
func (d *doorman) serve(question []byte) ([]byte, error) {
	var p promise
	if _, err := binary.Decode(question, binary.LittleEndian, &p); err != nil || p.Length > promiseTime {
		return nil, raftlog.ErrCorrupt
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if p.Term != d.node.raft().CurrentTerm() || p.Term < d.voted || cmp.Or(cmp.Compare(p.Term, d.last.Term), cmp.Compare(p.Number, d.last.Number)) < 0 {
		return nil, errNotLeader
	}
	d.last, d.until = p, time.Now().Add(p.Length)
	return nil, nil
}
