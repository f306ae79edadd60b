package databases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/snapshot"
	"polyreme/sqlfsm"
)

// Machine has the databases of a node. Its methods may be called from any goroutine.
type Machine struct {
	config   func() sqlfsm.Config
	spare    func() int  // how many more files may be opened
	dir      string      // of the others
	key      *atrest.Key // of all files
	first    *File
	progress sqlfsm.Progress
	fault    atomic.Pointer[error]
	digested atomic.Uint32 // counts the parts that were compared
	copiers  atomic.Pointer[[]*Copier]
	observer atomic.Pointer[func(raftlog.Index, []raftlog.Result)]

	applying turn         // held while files change by the log; guards what follows
	term     raftlog.Term // of the last entry
	clock    int64        // of the last batch; not the latest ever, which one wrong clock would spoil for good
	gate     func(raftlog.Footprint, raftlog.Term) error
	several  bool // the group that is applied is for more than one database
	batch    raftlog.Batch

	syncing turn // held while files are made durable, closed or removed; taken after applying

	mu       sync.Mutex // taken last; guards what follows, which is replaced and never changed
	open     []*File    // the first is first
	manifest manifest
	shared   *sqlfsm.Shared
	images   []*image // that are being read; changed in place
	uses     uint64   // counts the uses of all files
}

// File is an open database.
type File struct {
	*sqlfsm.Store
	Database uint32 // as entries name it
	Observer atomic.Pointer[Observer]
	users    atomic.Int64
	used     atomic.Bool
	gone     atomic.Bool
	written  atomic.Uint64 // index of its last entry since it was opened
	lastUse  uint64        // by Machine.uses, under its mu
}

// Observer is told what sqlfsm.Config describes, and that a file was closed while it was in use.
type Observer struct {
	OnNotify                       func([]sqlfsm.Notification)
	OnReleased                     func([]sqlfsm.Released)
	OnCaptured, OnReplaced, OnGone func()
	// HasLocks tells whether there may be row locks in memory, which end when the file is closed.
	HasLocks func() bool
}

// ErrDropped is for a database that is not there.
var ErrDropped = pgerr.New(pgerr.InvalidCatalogName, "the database does not exist any more")

// Open opens the databases of a data directory. config makes that of the first, anew for each.
func Open(config func() sqlfsm.Config) (*Machine, error) {
	return OpenWithin(config, func() int { return math.MaxInt })
}

// OpenWithin is Open for a process with a limit of open files. spare tells how many more the databases may take.
func OpenWithin(config func() sqlfsm.Config, spare func() int) (m *Machine, err error) {
	m = &Machine{
		config: config, spare: spare, applying: make(turn, 1), syncing: make(turn, 1),
		dir: OthersDir(config().Dir), key: config().Key, gate: func(raftlog.Footprint, raftlog.Term) error { return nil },
	}
	if m.first, err = m.openFile(0, config().Dir); err != nil {
		return nil, err
	}
	m.open = []*File{m.first}
	if err := errors.Join(RemoveSpills(m.dir), m.load()); err != nil {
		return nil, errors.Join(err, m.Close())
	}
	return m, nil
}

// OthersDir is where a data directory has all databases but the first.
func OthersDir(dir string) string { return filepath.Join(dir, sqlfsm.FileName+snapshot.OthersSuffix) }

func dirOf(others string, database uint32) string {
	return filepath.Join(others, strconv.FormatUint(uint64(database), 10))
}

func (m *Machine) openFile(database uint32, dir string) (f *File, err error) {
	f = &File{Database: database}
	f.Observer.Store(&Observer{func([]sqlfsm.Notification) {}, func([]sqlfsm.Released) {}, func() {}, func() {}, func() {}, func() bool { return false }})
	c := m.config()
	c.Dir, c.Database, c.OnFatal = dir, database, func(err error) { m.stop(err) }
	c.OnNotify = func(sent []sqlfsm.Notification) { f.Observer.Load().OnNotify(sent) }
	c.OnReleased = func(owners []sqlfsm.Released) { f.Observer.Load().OnReleased(owners) }
	c.OnCaptured = func() { f.Observer.Load().OnCaptured() }
	c.OnReplaced = func() { f.Observer.Load().OnReplaced() }
	c.OnPageWritten = func(page uint32) { m.pageWritten(database, page) }
	if database != 0 {
		c.InForce = m.Version
	} else {
		c.OnLoad = m.writeIncoming
	}
	if f.Store, err = sqlfsm.Open(c); err != nil {
		return nil, err
	}
	f.FSM().SetGate(func(of raftlog.Footprint, term raftlog.Term) error { return m.gate(of, term) })
	return f, nil
}

// load finds out what is on disk beside the first database, and finishes a barrier that was cut short.
func (m *Machine) load() error {
	shared, err := m.first.FSM().Shared()
	if err != nil {
		return err
	}
	known, err := readManifest(m.dir)
	if err != nil {
		return err
	}
	if known.Files == nil && len(shared.Files) > 1 || known.Generation > shared.Generation {
		return fmt.Errorf("%w: %s is missing, or does not fit %s", raftlog.ErrDamaged, m.dir, m.first.Path())
	}
	if known.Files == nil {
		known.Applied = m.first.AppliedIndex()
	}
	m.mu.Lock()
	m.manifest, m.shared = known, shared
	m.mu.Unlock()
	if known.Generation < shared.Generation {
		known.Applied = m.first.AppliedIndex()
		if err := m.settle(shared, known.Applied, 0); err != nil {
			return err
		}
	}
	m.pass(known.Applied)
	for _, database := range known.Open {
		if f, err := m.Use(database); err == nil {
			f.Release()
		}
	}
	return errors.Join(m.Fault(), m.removeDropped())
}

// First returns the database that every cluster has.
func (m *Machine) First() *File { return m.first }

// Use returns a database, which stays open until Release unless it is dropped or replaced.
func (m *Machine) Use(database uint32) (*File, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.use(database)
}

// use is Use while mu is held.
func (m *Machine) use(database uint32) (f *File, err error) {
	if f = m.find(database); f == nil {
		if _, there := m.manifest.Files[database]; !there {
			return nil, ErrDropped
		}
		if !m.makeRoom(filesToApply+filesPerDatabase, (*File).unneeded) {
			m.makeRoom(filesPerDatabase, (*File).unused) // better to lose locks than to stop the node
		}
		if f, err = m.wake(database); errors.Is(err, raftlog.ErrDamaged) {
			m.stop(err)
		}
		if err != nil {
			return nil, err
		}
		m.open = append(slices.Clip(m.open), f)
	}
	m.uses++
	f.lastUse = m.uses
	f.users.Add(1)
	return f, nil
}

// find returns a database if it is open. mu is held.
func (m *Machine) find(database uint32) *File {
	if at := slices.IndexFunc(m.open, func(f *File) bool { return f.Database == database }); at >= 0 {
		return m.open[at]
	}
	return nil
}

func (m *Machine) wake(database uint32) (*File, error) {
	dir := dirOf(m.dir, database)
	if info, err := os.Stat(filepath.Join(dir, sqlfsm.FileName)); errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0 {
		return nil, fmt.Errorf("%w: the database in %s is missing", raftlog.ErrDamaged, dir)
	}
	f, err := m.openFile(database, dir)
	if err != nil {
		return nil, err
	}
	if f.AppliedIndex() < m.manifest.Files[database] {
		err = fmt.Errorf("%w: %s has lost the entries after %d", raftlog.ErrDamaged, f.Path(), f.AppliedIndex())
	} else {
		for _, i := range m.images {
			i.woken(f)
		}
		err = f.FSM().Adopt(m.shared, m.manifest.Applied, 0)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	f.Passed(m.progress.Index())
	return f, nil
}

// Release ends a use.
func (f *File) Release() { f.users.Add(-1) }

// Used tells whether a client of any node has written to the database since the last call.
func (f *File) Used() bool { return f.used.Swap(false) }

// Gone tells whether the file was closed.
func (f *File) Gone() bool { return f.gone.Load() }

// Files returns the databases that are open.
func (m *Machine) Files() []*File {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.open
}

// Databases returns their numbers.
func (m *Machine) Databases() (all []uint32) {
	for _, f := range m.Files() {
		all = append(all, f.Database)
	}
	return all
}

// Rest closes a database other than the first, unless it is in use, has locks, gives space back, or entries are being applied.
func (m *Machine) Rest(f *File) {
	if f == m.first || !f.unneeded() || f.Reclaiming() || f.Compact() != nil || !m.applying.TryLock() {
		return
	}
	defer m.applying.Unlock()
	m.syncing.Lock()
	defer m.syncing.Unlock()
	m.mu.Lock()
	defer m.mu.Unlock()
	if !f.Gone() && f.unneeded() {
		m.stop(errors.Join(f.Sync(), m.closeWhere(func(other *File) bool { return other == f })))
	}
}

// closeWhere closes some files, whoever uses them. mu is held, and the other mutexes too unless nobody does.
func (m *Machine) closeWhere(pick func(*File) bool) (err error) {
	m.open = slices.DeleteFunc(slices.Clone(m.open), func(f *File) bool {
		if f == m.first || !pick(f) {
			return false
		}
		f.gone.Store(true)
		f.Observer.Load().OnGone()
		err = errors.Join(err, f.Close())
		return true
	})
	return err
}

// closeOthers leaves the first database alone, until load.
func (m *Machine) closeOthers() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.manifest = manifest{}
	return m.closeWhere(func(*File) bool { return true })
}

// Close closes all databases. Raft must not apply any more.
func (m *Machine) Close() error {
	m.progress.Close()
	return errors.Join(m.closeOthers(), m.first.Close())
}

// stop ends all applying for a local fault, if there is one, and returns the first.
func (m *Machine) stop(err error) error {
	if err != nil && m.fault.CompareAndSwap(nil, &err) {
		m.progress.Close()
		m.config().OnFatal(err)
	}
	return m.Fault()
}

// Fault returns why the machine has stopped for ever, or nil.
func (m *Machine) Fault() error {
	if err := m.fault.Load(); err != nil {
		return *err
	}
	return nil
}

// AppliedIndex returns the index up to which all databases have their entries.
func (m *Machine) AppliedIndex() raftlog.Index { return m.progress.Index() }

// WaitApplied returns when they have them up to an index.
func (m *Machine) WaitApplied(ctx context.Context, index raftlog.Index) error {
	err := m.progress.Wait(ctx, index)
	return cmp.Or(m.Fault(), err)
}

// Version returns the version of the log that is in force.
func (m *Machine) Version() raftlog.Version { return m.first.Version() }

// Size returns the bytes that a database takes on this node's disk.
func (m *Machine) Size(database uint32) (bytes int64) {
	path := filepath.Join(dirOf(m.dir, database), sqlfsm.FileName)
	if database == 0 {
		path = m.first.Path()
	}
	for _, name := range []string{path, path + "-wal"} {
		if info, err := os.Stat(name); err == nil {
			bytes += info.Size()
		}
	}
	return bytes
}

// AdvisoryNodes returns the nodes whose clients have advisory locks or wait for them.
func (m *Machine) AdvisoryNodes() (nodes []string) {
	for _, f := range m.Files() {
		nodes = append(nodes, f.Advisory().Nodes()...)
	}
	return nodes
}
