package node

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"polyreme/cluster/trust"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
	"polyreme/snapshot"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/sqlite"
)

// Encrypting a plain data directory
//
// A node that is started with a key encrypts its files before it opens them. It copies them byte for byte, so it is
// the same node in the same state afterwards, even if it had crashed. Each step is durable before the next:
//
//	copy    encryptingDir gets the new data key, and an encrypted copy of each file that has data
//	commit  the identity gets encryptedFormat. A directory without an identity commits by the first move
//	move    the data key, and then each copy, takes the place of its original
//
// After a crash before the commit the directory is plain, and the copies are dropped. After a later one, whoever takes the
// directory's lock next finishes the moves.
const encryptingDir = "encrypting"

// unlock gets the key of the data directory, and first encrypts a plain one if the configuration has a master key.
func (c *Config) unlock() error {
	dir, e := c.DataDir, c.Encryption
	if !e.wanted() && !isEncrypted(dir) && !exists(filepath.Join(dir, encryptingDir)) {
		return nil
	}
	encrypted := isEncrypted(dir)
	k, err := c.findDataKey(encrypted)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("create data directory: %w", err)
	}
	lock, err := lockToRun(dir)
	if err != nil {
		return err
	}
	defer lock.Close()
	switch {
	case isEncrypted(dir) != encrypted:
		return fmt.Errorf("another process has encrypted %s meanwhile: start the node again", dir)
	case k == nil:
		return os.RemoveAll(filepath.Join(dir, encryptingDir))
	}
	c.key = atrest.NewKey(k.secret)
	if !encrypted {
		return c.encrypt(k)
	}
	if err := e.moveCopies(dir); err != nil {
		return err
	}
	if err := e.reseal(dir, k); err != nil {
		return err
	}
	c.Logger.Info("the data directory is encrypted", "master_key", k.newMaster.ID(), "rotated", k.sealedBy != k.newMaster.ID())
	return nil
}

// findDataKey returns the key that the data directory has or is to get, or nil if it stays plain. It changes nothing.
func (c *Config) findDataKey(encrypted bool) (*dataKey, error) {
	id, err := loadIdentity(c.DataDir)
	if err == nil && id == nil {
		if err = checkEmpty(c.DataDir); err == nil {
			err = c.checkFounder()
		}
	}
	switch {
	case err != nil:
		return nil, err
	case encrypted:
		return c.Encryption.readDataKey(c.DataDir)
	case c.Encryption.wanted():
		return c.Encryption.newDataKey(c.DataDir)
	}
	return nil, nil
}

// encrypt takes all steps. The caller holds the lock of the directory.
func (c *Config) encrypt(k *dataKey) error {
	dir, began := c.DataDir, time.Now()
	id, err := loadIdentity(dir)
	if err != nil {
		return err
	}
	if id != nil {
		c.Logger.Info("encrypting the data directory: the node starts when all files are copied", "master_key", k.newMaster.ID())
		c.Supervisor.report(Waiting, "encrypting the data directory")
	}
	if exists(filepath.Join(dir, asideDir)) || id != nil && id.Repair != nil && id.Repair.Aside {
		err = errors.New("the node is being healed: start it without the key until it has joined its cluster")
	} else if err = c.copyEncrypted(k); errors.Is(err, raftlog.ErrDamaged) {
		err = fmt.Errorf("%s: start the node without the key first, so that it heals", err.Error())
	}
	if err != nil {
		return errors.Join(fmt.Errorf("%s is not encrypted, and is as it was: %w", dir, err), os.RemoveAll(filepath.Join(dir, encryptingDir)))
	}
	if err := c.Encryption.step("commit"); err != nil {
		return err
	}
	if id != nil {
		id.Format = encryptedFormat
		if err := id.save(dir); err != nil {
			return err
		}
	}
	if err := c.Encryption.moveCopies(dir); err != nil {
		return err
	}
	c.Logger.Info("the data directory is encrypted", "master_key", k.newMaster.ID(), "took", time.Since(began).Round(time.Millisecond))
	return nil
}

// smallSecrets are the files that atrest.Key.WriteFile writes.
var smallSecrets = []string{trust.SecretFile, archiveFile, historyFile}

// layoutOf tells whether the file of a name has the pages of a database or their checksums, and in which layout.
func layoutOf(name string) (_ atrest.Layout, hasPages bool) {
	switch {
	case strings.HasSuffix(name, "-wal"):
		return atrest.WAL, true
	case strings.HasSuffix(name, sqlite.SumsSuffix):
		return atrest.Sums, true
	}
	return atrest.Pages, name == sqlfsm.FileName || name == snapshot.StagedName || strings.HasPrefix(name, databases.IncomingPrefix)
}

// copyEncrypted is the step "copy". It first removes the plain files that a start would remove anyway.
func (c *Config) copyEncrypted(k *dataKey) error {
	dir, copies := c.DataDir, filepath.Join(c.DataDir, encryptingDir)
	err := errors.Join(os.RemoveAll(copies), os.RemoveAll(filepath.Join(dir, scratchDir)), os.RemoveAll(filepath.Join(dir, droppedLogDir)),
		snapshot.DropIncoming(dir), databases.RemoveSpills(databases.OthersDir(dir)))
	for _, name := range smallSecrets {
		err = errors.Join(err, removeTemporaries(filepath.Join(dir, name)))
	}
	if err != nil {
		return err
	}
	names, bytes, err := listFiles(dir)
	if err != nil {
		return err
	}
	if err := errors.Join(CheckRoom(dir, bytes), os.Mkdir(copies, 0o700)); err != nil {
		return err
	}
	for _, name := range names {
		if err := copyFile(dir, copies, name, c.key); err != nil {
			return err
		}
	}
	if exists(filepath.Join(dir, logDir)) {
		if err := raftlog.CopyEncrypted(filepath.Join(dir, logDir), filepath.Join(copies, logDir), c.LogSegmentBytes, c.key); err != nil {
			return err
		}
	}
	return errors.Join(k.save(copies), syncDirs(copies), durable.SyncDir(dir))
}

// listFiles returns the paths of the files within a directory, but for those of the log, and the size of all. It follows
// no link, and refuses one to what a node has: the files behind it would stay plain.
func listFiles(dir string) (names []string, bytes int64, err error) {
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if name == "lost+found" {
			return fs.SkipDir
		} else if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		} else if info.Mode()&fs.ModeSymlink != 0 {
			return fmt.Errorf("%s is a symbolic link: put what it leads to in its place", filepath.Join(dir, name))
		}
		if bytes += info.Size(); !strings.HasPrefix(name, logDir+"/") {
			names = append(names, name)
		}
		return nil
	})
	return names, bytes, err
}

// copyFile makes the encrypted copy of a file in another directory, unless the file has nothing to hide.
func copyFile(dir, copies, name string, key *atrest.Key) error {
	from, to := filepath.Join(dir, name), filepath.Join(copies, name)
	layout, hasPages := layoutOf(filepath.Base(name))
	if !hasPages && !slices.Contains(smallSecrets, name) {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	if !hasPages {
		data, err := os.ReadFile(from)
		if err != nil {
			return err
		}
		return key.WriteFile(to, data)
	}
	plain, err := os.Open(from)
	if err != nil {
		return err
	}
	defer plain.Close()
	file, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(key.File(file, layout).Writer(), plain)
	return errors.Join(err, file.Sync(), file.Close())
}

// syncDirs makes the names in a directory durable, and those in all directories below it.
func syncDirs(dir string) error {
	return filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		return durable.SyncDir(path)
	})
}

// moveCopies is the step "move", as far as it is still to be taken. The caller holds the lock of the directory, and knows
// that the encryption is committed.
func (e Encryption) moveCopies(dir string) error {
	copies := filepath.Join(dir, encryptingDir)
	if !exists(copies) {
		return nil
	}
	names, _, err := listFiles(copies)
	if err != nil {
		return err
	}
	for _, name := range append([]string{dataKeyFile, logDir}, names...) {
		from, to := filepath.Join(copies, name), filepath.Join(dir, name)
		if !exists(from) {
			continue
		}
		if name == logDir { // A rename replaces no directory.
			if err := os.RemoveAll(to); err != nil {
				return err
			}
		}
		if err := e.step("move " + name); err != nil {
			return err
		}
		if err := os.Rename(from, to); err != nil {
			return fmt.Errorf("finish the encryption of %s: %w", dir, err)
		}
		if err := durable.SyncDir(filepath.Dir(to)); err != nil {
			return err
		}
	}
	return errors.Join(os.RemoveAll(copies), durable.SyncDir(dir))
}
