package databases

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/snapshot"
	"polyreme/sqlfsm"
)

// image is the bytes of all files at one place in the log.
//
// There may be more databases than the process can have open. Those that are open when the image is
// made are pinned at once. One that is closed cannot change, so it is pinned only when it is opened:
// by the image when its turn has come, or by anybody else before. Each is let go when it has been read.
// If there is no room to keep it open until then, it is copied instead.
type image struct {
	machine *Machine
	applied raftlog.Index
	head    io.Reader
	left    []*piece // to be read; it belongs to the reader

	// The machine's mu guards what follows.
	awaited map[uint32]*piece // those that are not pinned yet
	broken  error             // why one could not be
}

// piece is one database of an image.
type piece struct {
	database uint32
	size     int64
	due      bool          // its turn has come
	file     *File         // while it is pinned
	pages    io.ReadCloser // nil until then
}

// OpenImage is snapshot.OpenImage. Applying waits while the files are pinned.
func (m *Machine) OpenImage() (meta raft.SnapshotMeta, size int64, _ io.ReadCloser, err error) {
	m.prepareImage()
	m.applying.Lock()
	defer m.applying.Unlock()
	if err := m.stampFirst(); err != nil {
		return meta, 0, nil, err
	}
	i := &image{machine: m, applied: m.AppliedIndex(), awaited: map[uint32]*piece{}}
	m.mu.Lock()
	t := m.manifest
	m.images = append(m.images, i)
	m.mu.Unlock()
	t.Applied = i.applied
	text := t.encode()
	files := []snapshot.File{{Name: snapshot.ManifestName, Size: int64(len(text))}}
	if i.left, err = m.incomingPieces(); err != nil {
		return meta, 0, nil, errors.Join(err, i.Close())
	}
	for _, p := range i.left {
		size, files = size+p.size, append(files, snapshot.File{Name: filepath.Base(m.incomingPath(p.database)), Size: p.size})
	}
	for _, database := range append(slices.Sorted(maps.Keys(t.Files)), 0) {
		p := &piece{database: database}
		if i.left = append(i.left, p); !i.await(p) {
			if meta, err = i.pinNow(p); err != nil { // that of the first database, which is last, remains
				return meta, 0, nil, errors.Join(err, i.Close())
			}
		}
		size += p.size
		files = append(files, snapshot.File{Name: filepath.Join(dirOf("", database), sqlfsm.FileName), Size: p.size})
	}
	var head []byte
	if t.Files != nil {
		head = append(snapshot.ArchiveHead(files[:len(files)-1]), text...)
	}
	i.head = bytes.NewReader(head)
	return meta, size + int64(len(head)), i, nil
}

// prepareImage sees to it that few databases must be pinned at once, and that there is room for them.
func (m *Machine) prepareImage() {
	open := m.Databases()
	for _, database := range m.Others() {
		if _, whole := m.sizeAtRest(database); whole || slices.Contains(open, database) {
			continue
		}
		if f, err := m.Use(database); err == nil { // what fails does so again
			f.Release()
			m.Rest(f)
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.makeRoom(filesToPin+len(m.open)*filesPerDatabase, (*File).unneeded)
}

// Others returns the numbers of all databases but the first, open or not.
func (m *Machine) Others() []uint32 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Sorted(maps.Keys(m.manifest.Files))
}

// sizeAtRest returns the size of a database's file, and whether nothing is in its write-ahead log.
func (m *Machine) sizeAtRest(database uint32) (size int64, whole bool) {
	path := filepath.Join(dirOf(m.dir, database), sqlfsm.FileName)
	file, err := os.Stat(path)
	if err != nil || file.Size() == 0 {
		return 0, false
	}
	log, err := os.Stat(path + "-wal")
	return file.Size(), errors.Is(err, fs.ErrNotExist) || err == nil && log.Size() == 0
}

// await leaves a database to be pinned later, if it is closed and its size is known.
func (i *image) await(p *piece) (awaited bool) {
	m := i.machine
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.find(p.database) == nil {
		if p.size, awaited = m.sizeAtRest(p.database); awaited {
			i.awaited[p.database] = p
		}
	}
	return awaited
}

func (i *image) pinNow(p *piece) (meta raft.SnapshotMeta, err error) {
	f, err := i.machine.Use(p.database)
	if err != nil {
		return meta, err
	}
	defer f.Release()
	meta, p.size, err = i.pin(p, f)
	return meta, err
}

func (i *image) pin(p *piece, f *File) (raft.SnapshotMeta, int64, error) {
	meta, size, pages, err := f.OpenImage()
	if err != nil {
		return meta, 0, err
	}
	f.users.Add(1)
	p.file, p.pages = f, pages
	if meta.Index > uint64(i.applied) {
		err = errors.New("the databases are not at one place in the log yet")
	}
	return meta, size, err
}

// woken is told of a database that has been opened, before anything in it changes. The machine's mu is held.
func (i *image) woken(f *File) {
	p := i.awaited[f.Database]
	if delete(i.awaited, f.Database); p == nil || i.broken != nil {
		return
	}
	_, size, err := i.pin(p, f)
	if err == nil && size != p.size {
		err = fmt.Errorf("%s has changed while it was closed", f.Path())
	}
	if err == nil && !p.due && i.machine.spare() < filesToPin {
		err = p.spill(i.machine.dir, i.machine.key)
	}
	i.broken = err
}

// spill puts a copy in the place of the pinned database, which can be closed then.
func (p *piece) spill(dir string, key *atrest.Key) error {
	copied, err := newSpill(dir, key, p.pages)
	if err != nil {
		return err
	}
	err = p.close()
	p.file, p.pages = nil, copied
	return err
}

// Read gives the next bytes.
func (i *image) Read(b []byte) (int, error) {
	n, err := i.head.Read(b)
	for n == 0 && err == io.EOF && len(i.left) > 0 {
		p := i.left[0]
		if err := i.reach(p); err != nil {
			return 0, err
		}
		if n, err = p.pages.Read(b); err == io.EOF {
			i.left = i.left[1:]
			if err := p.close(); err != nil {
				return 0, err
			}
		}
	}
	return n, err
}

// reach makes sure that a piece is pinned.
func (i *image) reach(p *piece) error {
	m := i.machine
	m.mu.Lock()
	defer m.mu.Unlock()
	if p.due = true; p.pages == nil && i.broken == nil {
		f, err := m.use(p.database)
		if err != nil {
			return err
		}
		f.Release()
		if p.pages == nil && i.broken == nil {
			return fmt.Errorf("%s could not be pinned", f.Path())
		}
	}
	return i.broken
}

// Close lets all databases go.
func (i *image) Close() (err error) {
	m := i.machine
	m.mu.Lock()
	m.images = slices.DeleteFunc(m.images, func(other *image) bool { return other == i })
	m.mu.Unlock()
	for _, p := range i.left {
		err = errors.Join(err, p.close())
	}
	i.left = nil
	return err
}

func (p *piece) close() error {
	if p.pages == nil {
		return nil
	}
	if p.file != nil {
		defer p.file.Release()
	}
	return p.pages.Close()
}
