package raftlog

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/raft-wal/metadb"
	waltypes "github.com/hashicorp/raft-wal/types"
)

// ErrDamaged is within every error about files of a node that are not what was
// written: a flipped bit, a lost page, a missing file. Where it is the log, entries
// that the node acknowledged may be gone: it must neither vote nor lead with it.
var ErrDamaged = errors.New("the data of this node are damaged")

// ErrDiverged is within the error of a database that is not the one that the log makes:
// applying the log again would not mend it.
var ErrDiverged = fmt.Errorf("%w: the database differs from that of other nodes", ErrDamaged)

// damaged is the error of a damaged log.
func damaged(format string, args ...any) error {
	return fmt.Errorf("%w: the log: %s", ErrDamaged, fmt.Sprintf(format, args...))
}

// metaName is the file that says which segments the log has. raft-wal's own store for
// that, and for raft's term and vote (vote.go), is bbolt, which has no checksums for its
// pages and panics over a damaged one.
//
//	{"checksum": CRC-32C of the content as it stands there, "content": {…}}
//
// It is written anew for each change, under another name first.
const metaName = "meta.json"

// metaFormat is the version of the content. In the first the file had raft's term and
// vote, too.
const metaFormat = 2

// metaContent is what the file says.
type metaContent struct {
	Format   int                      `json:"format"`
	Segments waltypes.PersistentState `json:"segments"`
	Values   map[string][]byte        `json:"values,omitempty"` // of the first format
	// Reached is an index that the log had reached, durably, when the file was
	// written. A log that ends before it has lost entries.
	Reached uint64 `json:"reached"`
	// Closed tells that the log was closed since: it had reached no more.
	Closed bool `json:"closed"`
	// Skipped are the entries that an operator has taken out: see Skip.
	Skipped []skipped `json:"skipped,omitempty"`
}

type metaEnvelope struct {
	Checksum string          `json:"checksum"`
	Content  json.RawMessage `json:"content"`
}

// metaStore is raft-wal's MetaStore over that file.
type metaStore struct {
	path string

	mu      sync.Mutex // guards what follows; held during writes of the small files
	content metaContent
	vote    vote
}

var _ waltypes.MetaStore = (*metaStore)(nil)

// openMeta reads the file of a log directory. One that was made by bbolt is
// taken over. A directory without any is a new log, and must be empty.
func openMeta(dir string) (*metaStore, error) {
	m := &metaStore{path: filepath.Join(dir, metaName)}
	text, err := os.ReadFile(m.path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return m, m.create(dir)
	case err != nil:
		return nil, err
	}
	if m.content, err = decodeMeta(text); err != nil {
		return nil, err
	}
	if m.content.Format == 1 {
		return m, m.takeOver(dir)
	}
	m.vote, err = readVote(dir)
	return m, err
}

// takeOver moves raft's values into their own file.
func (m *metaStore) takeOver(dir string) error {
	for i, key := range raftKeys {
		m.vote[i] = m.content.Values[key]
	}
	if err := writeVote(dir, m.vote, true); err != nil {
		return err
	}
	m.content.Values = nil
	return m.write()
}

func decodeMeta(text []byte) (metaContent, error) {
	var envelope metaEnvelope
	var c metaContent
	if json.Unmarshal(text, &envelope) != nil || envelope.Checksum != metaChecksum(envelope.Content) {
		return c, damaged("%s has a wrong checksum", metaName)
	}
	if err := json.Unmarshal(envelope.Content, &c); err != nil {
		return c, fmt.Errorf("read %s: %w", metaName, err)
	}
	if c.Format > metaFormat {
		return c, fmt.Errorf("%s has format %d, this release knows up to %d: start it with the newer release that wrote it", metaName, c.Format, metaFormat)
	}
	return c, nil
}

func metaChecksum(content []byte) string {
	return fmt.Sprintf("%08x", crc32.Checksum(content, crc32.MakeTable(crc32.Castagnoli)))
}

// create begins the file of a directory that has none.
func (m *metaStore) create(dir string) error {
	old := filepath.Join(dir, metadb.FileName)
	if _, err := os.Stat(old); err == nil {
		if m.content.Segments, m.content.Values, err = readBolt(dir); err != nil {
			return err
		}
		if err := m.takeOver(dir); err != nil {
			return err
		}
		return os.Remove(old)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return strings.HasSuffix(e.Name(), ".wal") }) {
		return damaged("%s is missing", metaName)
	}
	return writeVote(dir, vote{}, true)
}

// HasFormat1 tells whether a directory has a log that only the release of Version1 has used. That
// release cannot read it any more once OpenStore has.
func HasFormat1(dir string) bool {
	_, old := os.Stat(filepath.Join(dir, metadb.FileName))
	_, converted := os.Stat(filepath.Join(dir, metaName))
	return old == nil && errors.Is(converted, fs.ErrNotExist)
}

// readBolt reads the store of a log of an earlier release.
func readBolt(dir string) (state waltypes.PersistentState, values map[string][]byte, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = damaged("%s: %v", metadb.FileName, r)
		}
	}()
	bolt := &metadb.BoltMetaDB{}
	if state, err = bolt.Load(dir); err != nil {
		return state, nil, damaged("%s: %v", metadb.FileName, err)
	}
	defer func() { err = errors.Join(err, bolt.Close()) }()
	values = make(map[string][]byte)
	for _, key := range raftKeys {
		v, err := bolt.GetStable([]byte(key))
		if err != nil {
			return state, nil, err
		}
		if v != nil {
			values[key] = v
		}
	}
	return state, values, nil
}

// write replaces the file, whole and durably. The caller holds mu or is alone.
func (m *metaStore) write() error {
	m.content.Format = metaFormat
	content, err := json.Marshal(&m.content)
	if err != nil {
		return err
	}
	text, err := json.Marshal(metaEnvelope{metaChecksum(content), content})
	if err != nil {
		return err
	}
	temporary := m.path + ".new"
	f, err := os.OpenFile(temporary, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(temporary, m.path); err != nil {
		return err
	}
	return syncDirectory(filepath.Dir(m.path))
}

// change changes the content and makes that durable, or leaves it as it was.
func (m *metaStore) change(set func(c *metaContent)) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.content
	set(&m.content)
	if err := m.write(); err != nil {
		m.content = before
		return fmt.Errorf("write %s: %w", metaName, err)
	}
	return nil
}

// Load returns the segments.
func (m *metaStore) Load(string) (waltypes.PersistentState, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	state := m.content.Segments
	state.Segments = slices.Clone(state.Segments)
	return state, nil
}

// CommitState replaces the segments.
func (m *metaStore) CommitState(state waltypes.PersistentState) error {
	return m.change(func(c *metaContent) { c.Segments = state })
}

// reached notes how far the log is, for the next time that the file is written.
// Entries from last on may have been removed.
func (m *metaStore) reached(last uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.content.Reached = last
}

// Close does nothing: every change is on disk.
func (m *metaStore) Close() error { return nil }
