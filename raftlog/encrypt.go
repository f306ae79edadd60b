package raftlog

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
)

// copyBytes is about how much of the log CopyEncrypted appends at once.
const copyBytes = 4 << 20

// CopyEncrypted makes a durable, encrypted copy of a plain log that nobody has open, in a directory that does not exist
// yet. The copy has the same entries, term and vote, and skips the same entries.
func CopyEncrypted(from, to string, segmentBytes int, key *atrest.Key) (err error) {
	plain, err := OpenStore(StoreConfig{Dir: from, SegmentBytes: segmentBytes})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, plain.Close()) }()
	if err := os.Mkdir(to, 0o755); err != nil {
		return err
	}
	for _, name := range []string{voteName, metaName} {
		data, err := os.ReadFile(filepath.Join(from, name))
		if err == nil {
			err = durable.WriteFile(filepath.Join(to, name), data)
		}
		if err != nil {
			return err
		}
	}
	if err := Empty(to); err != nil {
		return err
	}
	encrypted, err := OpenStore(StoreConfig{Dir: to, SegmentBytes: segmentBytes, Key: key})
	if err != nil {
		return err
	}
	return errors.Join(encrypted.appendAll(plain), encrypted.Close())
}

// appendAll appends the entries of another log, as its files have them.
func (s *Store) appendAll(other *Store) error {
	first, last, err := other.bounds()
	var group []*raft.Log
	for index, bytes := first, 0; err == nil && last != 0 && index <= last; index++ {
		entry := new(raft.Log)
		if err := other.wal.GetLog(uint64(index), entry); err != nil {
			return err
		}
		if group, bytes = append(group, entry), bytes+len(entry.Data)+entryOverheadBytes; bytes >= copyBytes || index == last {
			err, group, bytes = s.StoreLogs(group), nil, 0
		}
	}
	return err
}
