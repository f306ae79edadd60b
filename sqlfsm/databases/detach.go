package databases

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/sqlfsm"
)

// ApplyRest applies all entries of a log that the databases lack, committed or not. Raft must not run, and no node
// may go on in the log's cluster with these databases.
func (m *Machine) ApplyRest(log raft.LogStore) error {
	first, err := log.FirstIndex()
	if err != nil {
		return err
	}
	last, err := log.LastIndex()
	if err != nil {
		return err
	}
	var group []*raft.Log
	for index, bytes := max(first, uint64(m.AppliedIndex())+1), 0; index <= last; index++ {
		entry := new(raft.Log)
		if err := log.GetLog(index, entry); err != nil {
			return err
		}
		if group, bytes = append(group, entry), bytes+len(entry.Data); bytes < groupBytesMax && index < last {
			continue
		}
		if err, failed := m.ApplyBatch(group)[len(group)-1].(error); failed {
			return err
		}
		group, bytes = nil, 0
	}
	return nil
}

// Detach is sqlfsm.Detach for all databases of a data directory, which have all their entries up to one index. It
// returns the snapshot that they are then, of a cluster with these members.
func Detach(dir string, key *atrest.Key, members raft.Configuration, now int64) (raft.SnapshotMeta, error) {
	t, err := readManifest(OthersDir(dir))
	if err != nil {
		return raft.SnapshotMeta{}, err
	}
	paths := []string{filepath.Join(dir, sqlfsm.FileName)}
	for _, database := range slices.Sorted(maps.Keys(t.Files)) {
		paths = append(paths, filepath.Join(dirOf(OthersDir(dir), database), sqlfsm.FileName))
	}
	meta := raft.SnapshotMeta{Index: uint64(t.Applied), Configuration: members}
	for _, path := range paths { // each knows only the last entry that had something for it
		own, err := sqlfsm.Inspect(path, key)
		if err != nil {
			return meta, err
		}
		meta.Index, meta.Term = max(meta.Index, own.Index), max(meta.Term, own.Term)
	}
	meta.ConfigurationIndex = meta.Index
	for _, path := range paths {
		if err := sqlfsm.Detach(path, key, meta, now); err != nil {
			return meta, err
		}
	}
	if t.Files == nil {
		return meta, nil
	}
	t.Applied = raftlog.Index(meta.Index)
	return meta, t.write(OthersDir(dir))
}
