package raftlog

import (
	"errors"

	"github.com/hashicorp/raft"
)

// Command is an entry of raft's log, for who does not know raft.
type Command struct {
	Index Index
	Term  Term
	Data  []byte // a Batch; nil for an entry of raft's own
}

// ErrDropped is for an index that the log does not have, any more or yet.
var ErrDropped = errors.New("the log does not have this entry")

// Command reads the entry at an index. Its data must not be changed.
func (s *Store) Command(index Index) (Command, error) {
	var l raft.Log
	if err := s.GetLog(uint64(index), &l); errors.Is(err, raft.ErrLogNotFound) {
		return Command{}, ErrDropped
	} else if err != nil {
		return Command{}, err
	}
	if l.Type != raft.LogCommand {
		l.Data = nil
	}
	return Command{index, Term(l.Term), l.Data}, nil
}
