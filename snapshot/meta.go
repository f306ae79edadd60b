package snapshot

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
	"polyreme/raftlog/durable"
)

// formatVersion is the version of the metadata file. A higher one on disk was
// written by a newer release.
const formatVersion = 1

// ErrNewerFormat tells that the data directory was written by a newer release:
// run that release, or a later one, on it.
var ErrNewerFormat = errors.New("snapshot metadata was written by a newer version of Polyreme")

// The kinds of a recorded snapshot.
const (
	kindLive   = "live"
	kindStaged = "staged"
)

// record is the content of the metadata file, as JSON.
type record struct {
	Format int               `json:"format"`
	Kind   string            `json:"kind"`
	Meta   raft.SnapshotMeta `json:"meta"`
	// Applied is the applied index in the database file when the snapshot was
	// taken. It may be below Meta.Index, which also counts entries that raft
	// keeps to itself.
	Applied uint64 `json:"applied"`
	// Checksum is the CRC-32C of the record without it, as JSON; "" from an earlier
	// release. A wrong index here would drop the log.
	Checksum string `json:"checksum,omitempty"`
}

func (r record) checksum() string {
	r.Checksum = ""
	text, _ := json.Marshal(&r) // as it was read: it can be written
	return fmt.Sprintf("%08x", crc32.Checksum(text, crc32.MakeTable(crc32.Castagnoli)))
}

// readRecord returns the recorded snapshot, or nil where there is none.
func readRecord(path string) (*record, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read snapshot metadata: %w", err)
	}
	var version struct {
		Format int `json:"format"`
	}
	if err := json.Unmarshal(text, &version); err != nil {
		return nil, fmt.Errorf("%w: %s: %w", raftlog.ErrDamaged, path, err)
	}
	if version.Format > formatVersion {
		return nil, fmt.Errorf("%w: %s has format %d, this version reads up to %d", ErrNewerFormat, path, version.Format, formatVersion)
	}
	r := new(record)
	if err := json.Unmarshal(text, r); err != nil {
		return nil, fmt.Errorf("%w: %s: %w", raftlog.ErrDamaged, path, err)
	}
	if r.Checksum != "" && r.Checksum != r.checksum() {
		return nil, fmt.Errorf("%w: %s has a wrong checksum", raftlog.ErrDamaged, path)
	}
	if r.Kind != kindLive && r.Kind != kindStaged {
		return nil, fmt.Errorf("read snapshot metadata %s: unknown kind %q", path, r.Kind)
	}
	return r, nil
}

// writeRecord replaces the metadata file, atomically and durably.
func writeRecord(path string, r *record) error {
	r.Format = formatVersion
	r.Checksum = r.checksum()
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("write snapshot metadata: %w", err)
	}
	temporary := path + ".new"
	if err := writeFile(temporary, append(text, '\n')); err != nil {
		return fmt.Errorf("write snapshot metadata: %w", err)
	}
	if err := renameDurably(temporary, path); err != nil {
		return fmt.Errorf("write snapshot metadata: %w", err)
	}
	return nil
}

// writeFile writes and fsyncs a whole file.
func writeFile(path string, content []byte) (err error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if _, err := f.Write(content); err != nil {
		return err
	}
	return f.Sync()
}

// renameDurably renames within a directory and fsyncs the directory.
func renameDurably(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return durable.SyncDir(filepath.Dir(to))
}

// removeDurably removes the files that exist and fsyncs their directory, which
// is that of the first.
func removeDurably(paths ...string) error {
	removed := false
	for _, p := range paths {
		_, err := os.Lstat(p)
		if err == nil {
			err = os.RemoveAll(p)
		}
		switch {
		case err == nil:
			removed = true
		case !errors.Is(err, fs.ErrNotExist):
			return err
		}
	}
	if !removed {
		return nil
	}
	return durable.SyncDir(filepath.Dir(paths[0]))
}

// exists tells whether path names a file.
func exists(path string) (bool, error) {
	_, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// Adopt records, in the data directory dir that no node uses, that the database file
// is the snapshot at meta. All of it must be durable.
func Adopt(dir string, meta raft.SnapshotMeta) error {
	meta.Version, meta.ID = 1, snapshotID(meta.Term, meta.Index)
	return writeRecord(filepath.Join(dir, metadataName), &record{Kind: kindLive, Meta: meta, Applied: meta.Index})
}

// Recorded tells whether the data directory dir has a snapshot: then the log may begin
// behind it. An ErrDamaged says that the record cannot be read.
func Recorded(dir string) (bool, error) {
	r, err := readRecord(filepath.Join(dir, metadataName))
	return r != nil, err
}
