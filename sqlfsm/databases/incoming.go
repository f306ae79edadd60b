package databases

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
	"polyreme/sqlfsm"
)

// The file of a database that is being loaded (sqlfsm.Loading) is only bytes. They are durable before their entry counts as
// applied, and to write them again does no harm. The barrier that gives the database its name renames the file.

// IncomingPrefix begins the name of such a file.
const IncomingPrefix = "incoming-"

func (m *Machine) incomingPath(database uint32) string {
	return filepath.Join(m.dir, fmt.Sprint(IncomingPrefix, database))
}

// loading returns the databases that are being loaded.
func (m *Machine) loading() (all []uint32) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, o := range m.shared.Files {
		if o.Template == sqlfsm.Loading {
			all = append(all, o.Database)
		}
	}
	return all
}

// writeIncoming is sqlfsm.Config.OnLoad.
func (m *Machine) writeIncoming(database uint32, offset int64, data []byte) (loading bool, err error) {
	if !slices.Contains(m.loading(), database) {
		return false, nil
	}
	f, err := os.OpenFile(m.incomingPath(database), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return true, err
	}
	_, err = m.key.File(f, atrest.Pages).WriteAt(data, offset)
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil && offset == 0 {
		err = durable.SyncDir(m.dir)
	}
	return true, err
}

// adoptIncoming makes it the file of its database, unless an earlier attempt has.
func (m *Machine) adoptIncoming(database uint32) error {
	dir := dirOf(m.dir, database)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := os.Rename(m.incomingPath(database), filepath.Join(dir, sqlfsm.FileName)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return errors.Join(durable.SyncDir(dir), durable.SyncDir(m.dir))
}

// isAbandoned tells whether a name in the directory of the others is that of a load which has been given up.
func (m *Machine) isAbandoned(name string) bool {
	var database uint32
	_, err := fmt.Sscanf(name, IncomingPrefix+"%d", &database)
	return err == nil && !slices.Contains(m.loading(), database)
}

// incomingPieces are the parts of an image that have the bytes so far. No entry is applied meanwhile.
func (m *Machine) incomingPieces() (pieces []*piece, err error) {
	for _, database := range m.loading() {
		path := m.incomingPath(database)
		if info, err := os.Stat(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		} else if err == nil && info.Size() > 0 {
			pieces = append(pieces, &piece{database: database, size: info.Size(), pages: io.NopCloser(io.NewSectionReader(incoming{path, m.key}, 0, info.Size()))})
		}
	}
	return pieces, nil
}

// incoming reads such a file by its path. SQLite may change it once it has another, so that ends the image.
type incoming struct {
	path string
	key  *atrest.Key
}

func (i incoming) ReadAt(b []byte, offset int64) (int, error) {
	f, err := os.Open(i.path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	n, err := i.key.File(f, atrest.Pages).ReadAt(b, offset)
	if _, renamed := os.Stat(i.path); renamed != nil {
		return 0, renamed
	}
	return n, err
}
