package databases

import (
	"cmp"
	"errors"
	"slices"

	"polyreme/pgwire/pgerr"
)

// The process may have only so many open files. Clients can be told that there is no room, but
// an entry of the log must be applied. So the databases that nobody uses are closed to make room,
// and clients leave enough for the log.
const (
	// filesPerDatabase are those of its writer, its checkpointer and one reader.
	filesPerDatabase = 7
	// filesToApply are enough for the entry that needs most: it copies one database to another.
	filesToApply = 2*filesPerDatabase + 2
	// filesToPin must be spare for an image to keep a database open before its turn, so that clients have room, too.
	filesToPin = filesToApply + 8*filesPerDatabase
)

var errNoRoom = pgerr.New(pgerr.InsufficientResources, "too many databases and clients for the limit of open files of this node").
	WithHint("Close connections, or raise the limit (ulimit -n) and restart the node.")

// TryUse is Use for a client: it does not open a database with the files that the log may need.
func (m *Machine) TryUse(database uint32) (*File, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, there := m.manifest.Files[database]; there && m.find(database) == nil && !m.makeRoom(filesToApply+filesPerDatabase, (*File).unneeded) {
		return nil, errNoRoom
	}
	return m.use(database)
}

// CheckRoom tells a client that has just connected if it takes files that the log may need. While
// only the first database is open, the limit of connections sees to that.
func (m *Machine) CheckRoom() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.open) > 1 && !m.makeRoom(filesToApply, (*File).unneeded) && len(m.open) > 1 {
		return errNoRoom
	}
	return nil
}

// makeRoom closes databases, the least recently used first, until a number of files can be
// opened. It tells whether they can. mu is held.
func (m *Machine) makeRoom(files int, mayClose func(*File) bool) bool {
	for m.spare() < files {
		closable := slices.DeleteFunc(slices.Clone(m.open[1:]), func(f *File) bool { return !mayClose(f) })
		if len(closable) == 0 {
			return false
		}
		oldest := slices.MinFunc(closable, func(a, b *File) int { return cmp.Compare(a.lastUse, b.lastUse) })
		m.stop(errors.Join(oldest.Compact(), m.closeWhere(func(f *File) bool { return f == oldest })))
	}
	return true
}

// unused tells that nobody has the database in hand.
func (f *File) unused() bool { return f.users.Load() == 0 }

// unneeded tells that, moreover, it has neither row locks, which would be forgotten if it were
// closed, nor advisory locks, whose holders are watched only while it is open.
func (f *File) unneeded() bool {
	return f.unused() && !f.Observer.Load().HasLocks() && len(f.Advisory().Nodes()) == 0
}

// useIfOpen is Use for a database that is open. It returns nil for another.
func (m *Machine) useIfOpen(database uint32) *File {
	m.mu.Lock()
	defer m.mu.Unlock()
	f := m.find(database)
	if f != nil {
		f.users.Add(1)
	}
	return f
}
