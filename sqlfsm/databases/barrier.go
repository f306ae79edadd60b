package databases

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strconv"

	"polyreme/raftlog"
	"polyreme/raftlog/durable"
	"polyreme/sqlfsm"
)

// applyBarrier takes the steps of the package's description.
func (m *Machine) applyBarrier(g *group) error {
	m.syncing.Lock()
	defer m.syncing.Unlock()
	if len(g.parts) > 1 {
		return m.stop(fmt.Errorf("%w: entry %d changes what databases share, and is not alone", raftlog.ErrCorrupt, g.logs[0].Index))
	}
	if _, err := m.syncOpen(); err != nil {
		return m.stop(err)
	}
	if err := m.applyPart(g.parts[0]); err != nil {
		return err
	}
	f, err := m.Use(g.parts[0].Database)
	if err != nil {
		return m.Fault()
	} // nil for one that is dropped
	defer f.Release()
	shared, err := f.FSM().Shared()
	if err == nil && f != m.first {
		err = f.Sync()
	}
	if err != nil {
		return m.stop(err)
	}
	if shared.Generation <= m.shared.Generation {
		shared = m.shared
	}
	return m.stop(m.settle(shared, raftlog.Index(g.logs[0].Index), raftlog.Term(g.logs[0].Term)))
}

// settle takes them from the third on.
func (m *Machine) settle(shared *sqlfsm.Shared, index raftlog.Index, term raftlog.Term) error {
	if err := m.first.FSM().Adopt(shared, index, term); err != nil || len(shared.Files) == 0 {
		return err
	}
	if err := m.first.Sync(); err != nil {
		return err
	}
	next := manifest{Applied: index, Generation: shared.Generation, Files: map[uint32]raftlog.Index{}, Open: m.Databases()}
	for _, o := range shared.Files {
		if o.Template == sqlfsm.Loading {
			continue
		}
		reached, there := m.manifest.Files[o.Database]
		if next.Files[o.Database] = reached; !there {
			if err := m.create(o); err != nil {
				return fmt.Errorf("create database %d: %w", o.Database, err)
			}
		}
	}
	for _, f := range m.Files() {
		next.note(f)
	}
	if err := next.write(m.dir); err != nil {
		return err
	}
	m.mu.Lock()
	m.manifest, m.shared = next, shared
	err := m.closeWhere(func(f *File) bool { _, there := next.Files[f.Database]; return !there })
	for _, f := range m.open {
		err = errors.Join(err, f.FSM().Adopt(shared, index, term))
	}
	m.mu.Unlock()
	return errors.Join(err, m.removeDropped())
}

// create makes the file of a new database, in the place of what an earlier attempt has left.
func (m *Machine) create(o sqlfsm.Origin) error {
	if o.Template == sqlfsm.Loaded {
		return m.adoptIncoming(o.Database)
	}
	dir := dirOf(m.dir, o.Database)
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	m.mu.Lock()
	m.makeRoom(filesToApply, (*File).unneeded)
	m.mu.Unlock()
	if o.Template == o.Database {
		f, err := m.openFile(o.Database, dir)
		if err != nil {
			return err
		}
		return errors.Join(f.Compact(), f.Close(), durable.SyncDir(filepath.Dir(m.dir)), durable.SyncDir(m.dir))
	}
	template, err := m.Use(o.Template)
	if err != nil {
		return err
	}
	defer template.Release()
	return errors.Join(template.CopyTo(dir, o.Database), durable.SyncDir(m.dir))
}

// removeDropped removes the directories that the manifest does not have, and the files of loads that were given up.
func (m *Machine) removeDropped() error {
	entries, err := os.ReadDir(m.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		database, other := strconv.ParseUint(e.Name(), 10, 32)
		if _, there := m.manifest.Files[uint32(database)]; other == nil && !there || m.isAbandoned(e.Name()) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(m.dir, e.Name())))
		}
	}
	return err
}

// syncOpen makes the entries durable that files have got since the manifest was written, and returns
// one that says so. Closed files are durable.
func (m *Machine) syncOpen() (next manifest, err error) {
	if next = m.manifest; next.Files == nil {
		return next, nil
	}
	next.Files, next.Open = maps.Clone(next.Files), m.Databases()
	for _, database := range next.Open { // one at a time, so that clients can have the others closed meanwhile
		f := m.useIfOpen(database)
		if f == nil {
			continue
		}
		if f.written.Load() > uint64(next.Applied) {
			next.note(f)
			err = errors.Join(err, f.Sync())
		}
		f.Release()
	}
	return next, err
}
