package databases

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
	"polyreme/snapshot"
	"polyreme/sqlfsm"
)

// manifest is a file of JSON, after its CRC-32 in 8 hexadecimal digits. There is none while a
// cluster has only its first database.
type manifest struct {
	Applied    raftlog.Index            // all files have their entries up to here
	Generation int64                    // of what they share, there
	Files      map[uint32]raftlog.Index // an entry that each is known to have
	Open       []uint32                 // they are opened at the start: they may have locks and temporary tables of the dead
}

func (t *manifest) note(f *File) {
	if reached, there := t.Files[f.Database]; there {
		t.Files[f.Database] = max(reached, raftlog.Index(f.written.Load()))
	}
}

func sealed(text []byte) []byte { return fmt.Appendf(nil, "%08x%s", crc32.ChecksumIEEE(text), text) }

func (t *manifest) encode() []byte {
	text, _ := json.Marshal(t) // numbers
	return sealed(text)
}

func (t *manifest) write(dir string) error {
	return durable.WriteFile(filepath.Join(dir, snapshot.ManifestName), t.encode())
}

func readManifest(dir string) (t manifest, err error) {
	path := filepath.Join(dir, snapshot.ManifestName)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return t, nil
	} else if err != nil {
		return t, err
	}
	if text := data[min(len(data), 8):]; !bytes.Equal(sealed(text), data) || json.Unmarshal(text, &t) != nil {
		return t, fmt.Errorf("%w: %s has a wrong checksum", raftlog.ErrDamaged, path)
	}
	return t, nil
}

// Applied returns the index before the first entry that a database of a stopped node lacks. first is
// how far the first database is.
func Applied(dir string, key *atrest.Key, first raftlog.Index, log raft.LogStore) (raftlog.Index, error) {
	t, err := readManifest(OthersDir(dir))
	if err != nil || t.Files == nil {
		return first, err
	}
	for _, database := range slices.Sorted(maps.Keys(t.Files)) {
		meta, err := sqlfsm.Inspect(filepath.Join(dirOf(OthersDir(dir), database), sqlfsm.FileName), key)
		if err != nil {
			return 0, err
		}
		t.Files[database] = raftlog.Index(meta.Index)
	}
	t.Files[0] = first
	for entry := new(raft.Log); log.GetLog(uint64(t.Applied+1), entry) == nil; t.Applied++ {
		for _, p := range new(Machine).divide([]*raft.Log{entry}).parts {
			if reached, there := t.Files[p.Database]; there && reached <= t.Applied && entry.Type == raft.LogCommand {
				return t.Applied, nil
			}
		}
	}
	return t.Applied, nil
}
