package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"polyreme/cluster/trust"
	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
)

// dataKeyFile, in an encrypted data directory, has the key of all other files, sealed with the master key. A rotation of
// the master key replaces this file alone, whole or not at all. Each node has a data key of its own.
const dataKeyFile = "data-key.json"

// sealedKey is the content of that file.
type sealedKey struct {
	Master string `json:"master"` // is the id of the master key
	Key    []byte `json:"key"`
}

const dataKeyLabel = "data key"

// dataKey is that of a directory.
type dataKey struct {
	secret    atrest.Secret
	sealedBy  string      // is the id of the master key that the file needs
	newMaster *atrest.Key // is the master key in force
}

// save seals the key with the master key in force.
func (k *dataKey) save(dir string) error {
	data, _ := json.Marshal(sealedKey{k.newMaster.ID(), k.newMaster.Seal(k.secret[:], []byte(dataKeyLabel))}) // it has strings only
	return durable.WriteFile(filepath.Join(dir, dataKeyFile), append(data, '\n'))
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// isEncrypted tells whether a directory needs a key.
func isEncrypted(dir string) bool {
	id, _ := loadIdentity(dir) // Whoever needs the identity reports one that cannot be read.
	return id != nil && id.Format == encryptedFormat || exists(filepath.Join(dir, dataKeyFile))
}

// readDataKey returns that of an encrypted directory. It changes nothing.
func (e Encryption) readDataKey(dir string) (*dataKey, error) {
	path := filepath.Join(dir, dataKeyFile)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) { // A crash may have come before the file was moved into its place.
		data, err = os.ReadFile(filepath.Join(dir, encryptingDir, dataKeyFile))
	}
	const remedy = "put a copy of that file back, or clear the directory and let the node join again as a new one"
	var sealed sealedKey
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("data directory %s is encrypted, and its %s is missing: %s", dir, dataKeyFile, remedy)
	case err != nil:
		return nil, err
	case json.Unmarshal(data, &sealed) != nil:
		return nil, fmt.Errorf("%s is damaged: %s", path, remedy)
	case !e.wanted():
		return nil, fmt.Errorf("data directory %s is encrypted: give its master key (%s) with --encryption-key-file or --encryption-key-command", dir, sealed.Master)
	}
	masters, err := e.masterKeys(dir)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(masters, func(k *atrest.Key) bool { return k.ID() == sealed.Master })
	if at < 0 {
		return nil, fmt.Errorf("wrong key: data directory %s needs the master key %s, and %s has %s", dir, sealed.Master, e.source(), masters[0].ID())
	}
	secret, err := masters[at].Open(sealed.Key, []byte(dataKeyLabel))
	if err != nil || len(secret) != len(atrest.Secret{}) {
		return nil, fmt.Errorf("%s is damaged: %s", path, remedy)
	}
	return &dataKey{atrest.Secret(secret), sealed.Master, masters[0]}, nil
}

// newDataKey draws one for a directory.
func (e Encryption) newDataKey(dir string) (*dataKey, error) {
	masters, err := e.masterKeys(dir)
	if err != nil {
		return nil, err
	}
	return &dataKey{secret: atrest.NewSecret(), newMaster: masters[0]}, nil
}

// Key returns the key of a directory's files, or nil if they are plain. It changes nothing.
func (e Encryption) Key(dir string) (*atrest.Key, error) {
	if !isEncrypted(dir) {
		return nil, nil
	}
	k, err := e.readDataKey(dir)
	if err != nil {
		return nil, err
	}
	return atrest.NewKey(k.secret), nil
}

// Authority returns the CA of a data directory, or nil if the directory has none.
func (e Encryption) Authority(dir string) (trust.Authority, error) {
	if !exists(filepath.Join(dir, trust.Dir)) { // A command needs no key for a node without TLS.
		return nil, nil
	}
	key, err := e.Key(dir)
	if err != nil {
		return nil, err
	}
	return trust.Load(dir, key)
}

// Rotate seals the data key of a directory with the master key in force, and returns the ids of the master keys before and
// after. The node may run meanwhile, since it has the data key in memory.
func (e Encryption) Rotate(dir string) (before, after string, err error) {
	switch {
	case !IsDataDir(dir):
		return "", "", fmt.Errorf("%s is not the data directory of a node", dir)
	case !isEncrypted(dir):
		return "", "", fmt.Errorf("data directory %s is not encrypted: restart its node with a key", dir)
	case exists(filepath.Join(dir, encryptingDir)):
		return "", "", fmt.Errorf("the encryption of %s is not finished: start its node first", dir)
	}
	k, err := e.readDataKey(dir)
	if err != nil {
		return "", "", err
	}
	return k.sealedBy, k.newMaster.ID(), e.reseal(dir, k)
}

// reseal has the master key in force protect a data key, unless it does.
func (e Encryption) reseal(dir string, k *dataKey) error {
	if err := removeTemporaries(filepath.Join(dir, dataKeyFile)); err != nil || k.sealedBy == k.newMaster.ID() {
		return err
	}
	if err := e.step("rotate"); err != nil {
		return err
	}
	if err := k.save(dir); err != nil {
		return fmt.Errorf("rotate the master key: %w", err)
	}
	return e.step("rotated")
}

func (e Encryption) step(name string) error {
	if e.Interrupt == nil {
		return nil
	}
	return e.Interrupt(name)
}

// removeTemporaries removes what a crash in durable.WriteFile has left beside a file.
func removeTemporaries(path string) (err error) {
	entries, _ := os.ReadDir(filepath.Dir(path)) // There may be no directory.
	for _, e := range entries {
		if left, _ := filepath.Match(filepath.Base(path)+".[0-9]*", e.Name()); left {
			err = errors.Join(err, os.Remove(filepath.Join(filepath.Dir(path), e.Name())))
		}
	}
	return err
}
