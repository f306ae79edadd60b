package databases

import (
	"cmp"
	"errors"
	"io"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// stampFirst has the first database say how far all are: snapshots are described by it.
func (m *Machine) stampFirst() error {
	if m.term == 0 {
		return m.Fault()
	} // nothing was applied since it was opened
	err, _ := m.first.FSM().Apply(&raft.Log{Index: uint64(m.AppliedIndex()), Term: uint64(m.term), Type: raft.LogNoop}).(error)
	return cmp.Or(m.Fault(), err)
}

// Snapshot returns the state as it is. Its Persist copies nothing.
func (m *Machine) Snapshot() (raft.FSMSnapshot, error) {
	m.applying.Lock()
	defer m.applying.Unlock()
	if err := m.stampFirst(); err != nil {
		return nil, err
	}
	first, err := m.first.FSM().Snapshot()
	return &state{first, m, m.AppliedIndex()}, err
}

type state struct {
	raft.FSMSnapshot // of the first database
	machine          *Machine
	applied          raftlog.Index
}

// Persist makes all files durable.
func (s *state) Persist(sink raft.SnapshotSink) error {
	m := s.machine
	if err := s.FSMSnapshot.Persist(sink); err != nil {
		return err
	}
	m.syncing.Lock()
	defer m.syncing.Unlock()
	next, err := m.syncOpen()
	if err != nil || next.Files == nil {
		return m.stop(err)
	}
	next.Applied = max(next.Applied, s.applied)
	if err := next.write(m.dir); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.manifest = next
	return nil
}

// Restore puts a received snapshot in the place of all databases.
func (m *Machine) Restore(source io.ReadCloser) error {
	m.applying.Lock()
	defer m.applying.Unlock()
	m.syncing.Lock()
	defer m.syncing.Unlock()
	m.term = 0
	m.endCopiers()
	if err := errors.Join(m.closeOthers(), m.first.FSM().Restore(source)); err != nil {
		return m.stop(err)
	}
	return m.stop(m.load())
}

// Harden makes all files durable where there is no raft to ask for a snapshot.
func (m *Machine) Harden() error {
	state, err := m.Snapshot()
	if err != nil {
		return err
	}
	defer state.Release()
	return state.Persist(unrecorded{})
}

// unrecorded is the sink of a snapshot of which nobody keeps a record.
type unrecorded struct{ raft.SnapshotSink }

func (unrecorded) Live(uint64) {}
