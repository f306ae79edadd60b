package archiver

import (
	"sync"
	"time"

	"polyreme/raftlog"
)

// Who writes
//
// The leader decides, in its memory. The holder of the seat keeps it while it is heard of and is fit: it has applied what
// the leader had a second or two ago, and the store has not refused it for long. When it is not, the first fit node that
// asks after its own delay gets the seat. So a follower comes before the leader, which has enough to do, and that before a
// node which has failed lately. Among those the one comes first whose failure is the oldest. A node without databases never asks.

const (
	followerDelay = 1500 * time.Millisecond
	leaderDelay   = 2000 * time.Millisecond
	failedDelay   = 2500 * time.Millisecond
	turnDelay     = 2 * claimPeriod // more, for each node that has failed before
	headStart     = time.Second     // shortens them where nobody is known to hold the seat: who does says so at once

	lagPeriod    = time.Second
	failingMax   = 10 * time.Second // after which another node tries: it may be this one that lacks a credential or a mount
	failedMemory = time.Hour
)

// claim is what a node tells the leader.
type claim struct {
	Node    string        `json:"node"`
	Applied raftlog.Index `json:"applied"`
	Status  *Status       `json:"status,omitempty"` // if it has a worker
}

// grant is the answer.
type grant struct {
	Holder string `json:"holder"` // "" for none yet
	Status Status `json:"status"`
}

// chair is what the leader knows by itself.
type chair struct {
	id      string
	term    raftlog.Term
	applied raftlog.Index
	status  Status // as it has heard last, perhaps from an earlier leader
}

// seat is the leader's record.
type seat struct {
	mu   sync.Mutex // guards what follows
	term raftlog.Term
	grant
	seated time.Time            // since when the holder is that
	fit    time.Time            // when it was last known to be fit
	failed map[string]time.Time // when a node has last been found to fail

	marks  [2]raftlog.Index // the leader's applied index at the last two beginnings of a lagPeriod
	marked time.Time
}

func (s *seat) decide(c claim, leader chair, now time.Time) grant {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.term != leader.term {
		s.term, s.grant, s.fit, s.failed = leader.term, grant{Status: leader.status}, now.Add(-headStart), map[string]time.Time{}
	}
	if now.Sub(s.marked) >= lagPeriod {
		s.marks, s.marked = [2]raftlog.Index{s.marks[1], leader.applied}, now
	}
	keepsUp := c.Applied >= s.marks[0]
	if c.Node != s.Holder && keepsUp && s.mayTake(c, leader.id, now) {
		s.Holder, s.seated, s.fit = c.Node, now, now
	}
	if c.Node == s.Holder && c.Status != nil {
		s.Status = *c.Status
		if s.Status.Error != "" && min(now.Sub(s.Status.FailingSince), now.Sub(s.seated)) > failingMax {
			s.failed[c.Node] = now
		} else if keepsUp {
			s.fit = now
		}
	}
	return s.grant
}

// vacate forgets all, when there is no archive.
func (s *seat) vacate() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.term = 0
}

// mayTake tells whether another node than the holder gets the seat.
func (s *seat) mayTake(c claim, leader string, now time.Time) bool {
	switch vacant := now.Sub(s.fit); {
	case s.Holder == "" && c.Status != nil: // an earlier leader has named it
		return true
	case now.Sub(s.failed[c.Node]) < failedMemory:
		for _, failed := range s.failed { // in any order: they are counted
			if failed.Before(s.failed[c.Node]) {
				vacant -= turnDelay
			}
		}
		return vacant > failedDelay
	case c.Node == leader:
		return vacant > leaderDelay
	default:
		return vacant > followerDelay || s.Holder == leader
	}
}
