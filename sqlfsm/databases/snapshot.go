package databases

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"maps"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
	"polyreme/snapshot"
	"polyreme/sqlfsm"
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
	if err := errors.Join(m.closeOthers(), m.first.FSM().Restore(source)); err != nil {
		return m.stop(err)
	}
	return m.stop(m.load())
}

// image is the bytes of all files at one place in the log.
type image struct {
	io.Reader
	used   []*File
	pinned []io.ReadCloser
}

func (i *image) Close() (err error) {
	for _, pages := range i.pinned {
		err = errors.Join(err, pages.Close())
	}
	for _, f := range i.used {
		f.Release()
	}
	return err
}

// useAll opens all databases but the first.
func (m *Machine) useAll(i *image) (manifest, error) {
	m.mu.Lock()
	t := m.manifest
	m.mu.Unlock()
	for _, database := range slices.Sorted(maps.Keys(t.Files)) {
		f, err := m.Use(database)
		if err != nil {
			return t, err
		}
		i.used = append(i.used, f)
	}
	return t, nil
}

// OpenImage is snapshot.OpenImage. Applying waits while the files are pinned, not while they are opened.
func (m *Machine) OpenImage() (meta raft.SnapshotMeta, size int64, _ io.ReadCloser, err error) {
	warm, i := &image{}, &image{}
	defer warm.Close()
	m.useAll(warm) // what fails does so again
	m.applying.Lock()
	defer m.applying.Unlock()
	t, err := m.useAll(i)
	if err = cmp.Or(err, m.stampFirst()); err != nil {
		return meta, 0, nil, errors.Join(err, i.Close())
	}
	t.Applied = m.AppliedIndex()
	text := t.encode()
	files, parts := []snapshot.File{{Name: manifestName, Size: int64(len(text))}}, []io.Reader{nil}
	for _, f := range append(slices.Clip(i.used), m.first) {
		own, length, pages, err := f.OpenImage()
		if err == nil {
			i.pinned = append(i.pinned, pages)
		}
		if own.Index > uint64(t.Applied) {
			err = errors.New("the databases are not at one place in the log yet")
		}
		if err != nil {
			return meta, 0, nil, errors.Join(err, i.Close())
		}
		meta, size, parts = own, size+length, append(parts, pages)
		files = append(files, snapshot.File{Name: filepath.Join(dirOf("", f.Database), sqlfsm.FileName), Size: length})
	}
	var head []byte
	if t.Files != nil {
		head = append(snapshot.ArchiveHead(files[:len(files)-1]), text...)
	}
	parts[0] = bytes.NewReader(head)
	i.Reader = io.MultiReader(parts...)
	return meta, size + int64(len(head)), i, nil
}
