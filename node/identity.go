package node

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"

	"polyreme/raftlog/durable"
)

const (
	identityFile = "node.json"
	logDir       = "log"
	// plainFormat and encryptedFormat are the versions of the layout of the data directory. A release that knows no
	// encryption refuses the second, and so does not take its files for damaged ones.
	plainFormat     = 1
	encryptedFormat = 2
)

// identity is who a data directory belongs to. The id is random and never
// used again: a node whose directory was wiped is another node.
type identity struct {
	Format int    `json:"format"`
	ID     string `json:"id"`
	// Cluster is the random id of the cluster that the node belongs to, or is to join. It is ""
	// in a cluster that began with format 1.
	Cluster string `json:"cluster,omitempty"`
	// Joining holds the addresses of the cluster that the node was started to
	// join, until it is a member.
	Joining []string `json:"joining,omitempty"`
	Witness bool     `json:"witness,omitempty"` // it has no database
	// Forming is set until a node of --bootstrap-expect knows its cluster (form.go).
	Forming *forming `json:"forming,omitempty"`
	// Founding is set while the databases of another cluster are made those of this node's own (found.go).
	Founding bool       `json:"founding,omitempty"`
	Standby  *following `json:"standby,omitempty"` // nil unless the node follows an archive (standby.go)
	Repair   *repair    `json:"repair,omitempty"`  // nil: it never was damaged
	// Checksum is the CRC-32C of the identity without it, as JSON; "" from an earlier
	// release.
	Checksum string `json:"checksum,omitempty"`
}

func (id identity) checksum() string {
	id.Checksum = ""
	text, _ := json.Marshal(&id) // it has strings and numbers only
	return fmt.Sprintf("%08x", crc32.Checksum(text, crc32.MakeTable(crc32.Castagnoli)))
}

// loadIdentity reads the identity of a data directory; nil when it has none.
func loadIdentity(dir string) (*identity, error) {
	path := filepath.Join(dir, identityFile)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read data directory: %w", err)
	}
	var id identity
	err = json.Unmarshal(data, &id)
	if err == nil && id.Format > encryptedFormat {
		return nil, fmt.Errorf("data directory %s has format %d, this release knows up to %d: start it with the newer release that wrote it", dir, id.Format, encryptedFormat)
	}
	if err != nil || id.ID == "" || id.Checksum != "" && id.Checksum != id.checksum() {
		return nil, fmt.Errorf("%s is damaged: restore it from a backup, or remove the whole directory and let the node join again as a new one", path)
	}
	return &id, nil
}

// IsDataDir reports whether a directory belongs to a node.
func IsDataDir(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, identityFile))
	return err == nil
}

func newIdentity(joining []string) *identity {
	id := &identity{Format: plainFormat, ID: randomID(), Joining: joining}
	if len(joining) == 0 {
		id.Cluster = randomID()
	}
	return id
}

func randomID() string {
	var b [8]byte
	rand.Read(b[:])
	return hex.EncodeToString(b[:])
}

// save writes the identity durably: whole or not at all.
func (id *identity) save(dir string) error {
	if exists(filepath.Join(dir, dataKeyFile)) {
		id.Format = encryptedFormat
	}
	id.Checksum = id.checksum()
	data, err := json.MarshalIndent(id, "", "  ")
	if err != nil {
		return err
	}
	path := filepath.Join(dir, identityFile)
	if err := durable.WriteFile(path, append(data, '\n')); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}
