package databases

import (
	"context"
	"fmt"
	"slices"

	"polyreme/raftlog"
)

// NextDigest implements cluster.Replica: the databases that are open take turns.
func (m *Machine) NextDigest(ctx context.Context) (uint32, *raftlog.Operation, error) {
	files := m.Files()
	for range files {
		f := files[m.digested.Add(1)%uint32(len(files))]
		if op, err := f.NextDigest(ctx); op != nil || err != nil {
			return f.Database, op, err
		}
	}
	return 0, nil, nil
}

// DigestAt implements cluster.Replica.
func (m *Machine) DigestAt(index raftlog.Index) []byte { return m.digester(index).DigestAt(index) }

// Diverged implements cluster.Replica.
func (m *Machine) Diverged(index raftlog.Index) { m.digester(index).Diverged(index) }

func (m *Machine) digester(index raftlog.Index) *File {
	files := m.Files()
	return files[max(0, slices.IndexFunc(files, func(f *File) bool { return f.DigestAt(index) != nil }))]
}

// Digest is sqlfsm.Store.Digest of all databases; the tables of others than the first come after their OID.
func (m *Machine) Digest(ctx context.Context) (map[string][raftlog.DigestBytes]byte, error) {
	all, err := m.first.Digest(ctx)
	if err != nil {
		return nil, err
	}
	for _, database := range m.Others() {
		f, err := m.Use(database)
		if err != nil {
			return nil, err
		}
		own, err := f.Digest(ctx)
		if f.Release(); err != nil {
			return nil, err
		}
		for table, sum := range own { // in any order: it makes a map
			all[fmt.Sprint(database, "/", table)] = sum
		}
	}
	return all, nil
}
