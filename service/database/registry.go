package database

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/service/cumulative"
	"polyreme/service/diskspace"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/replay"
	"polyreme/txn"
)

// Config is what databases are made of.
type Config struct {
	Cluster   Cluster
	Machine   *databases.Machine
	Logger    *slog.Logger
	ClusterID func() string
	Name      string                // of the node, for messages
	Disk      func() diskspace.Disk // measures its disk; nil where that has no limit
	ReadOnly  func() bool           // tells that the cluster takes no writes, so that background work rests; nil for never
	// Probes, unless it is nil, gives those of the transactions in a database. Only tests have any.
	Probes func(database uint32) txn.Probes
}

// Registry has those of a node. Its methods may be called from any goroutine.
type Registry struct {
	Config
	First      *Database // is always open
	Counts     *cumulative.Node
	Traffic    cumulative.Traffic
	disks      *diskspace.Guard
	stop       context.CancelFunc
	tending    sync.WaitGroup
	unreadable atomic.Pointer[string] // the last failure of Catalog that was logged

	mu   sync.Mutex // guards open, which is nil after Close
	open map[*databases.File]*Database
}

const (
	idleLooks  = 20 // seconds after which a database is closed: longer than row locks last without a word
	crowd      = 32 // open ones, of some megabytes each, beyond which they close sooner
	closeLimit = 2 * time.Second
)

// Open starts a Registry, and has it answer other nodes.
func Open(c Config) *Registry {
	r := &Registry{Config: c, disks: guardDisks(c), open: map[*databases.File]*Database{}}
	r.countUse()
	r.First, _ = r.Use(0)
	r.listen()
	var ctx context.Context
	ctx, r.stop = context.WithCancel(context.Background())
	r.tending.Go(func() { each(ctx, func() { r.tend(ctx) }) })
	r.tending.Go(func() { each(ctx, func() { r.disks.Look(ctx) }) })
	return r
}

// Use returns the database that has a file, until Release.
func (r *Registry) Use(file uint32) (*Database, error) {
	f, err := r.Machine.TryUse(file)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.open == nil {
		f.Release()
		return nil, sqlfsm.ErrClosed
	}
	d := r.open[f]
	if d == nil {
		d = start(r, f)
		r.open[f] = d
	}
	d.users.Add(1)
	d.idle.Store(0)
	return d, nil
}

// tend starts the databases that the log has opened, and closes those that are idle or gone.
func (r *Registry) tend(ctx context.Context) {
	r.mu.Lock()
	known := maps.Clone(r.open)
	r.mu.Unlock()
	for _, f := range r.Machine.Files() {
		if f.Used() || len(f.Advisory().Nodes()) > 0 {
			if d, err := r.Use(f.Database); err == nil {
				d.Release()
			}
		} else if known[f] == nil {
			r.Machine.Rest(f)
		}
	}
	for _, d := range known {
		if r.retire(d) {
			limited, done := context.WithTimeout(ctx, closeLimit)
			d.close(limited)
			done()
		}
	}
}

func (r *Registry) retire(d *Database) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	looks := int64(idleLooks)
	if len(r.open) > crowd && d.locks.Idle() {
		looks = 2
	}
	if !d.file.Gone() && (d.users.Load() > 0 || d.idle.Add(1) < looks) {
		return false
	}
	delete(r.open, d.file)
	return true
}

// Close ends all. Until ctx ends it releases the locks of the sessions that have ended.
func (r *Registry) Close(ctx context.Context) {
	r.stop()
	r.tending.Wait()
	r.mu.Lock()
	open := r.open
	r.open = nil
	r.mu.Unlock()
	for _, d := range open {
		d.close(ctx)
	}
	if open != nil {
		r.saveCounts()
	}
}

// CheckRoomForCopy refuses a copy of the database with a file that would fill some node's disk.
func (r *Registry) CheckRoomForCopy(ctx context.Context, file uint32) error {
	bytes := r.Machine.Size(file)
	if err := r.disks.Admit(ctx, bytes, true); err != nil {
		return err
	}
	r.disks.Done(bytes)
	return nil
}

// MakeTemplates gives template0 and template1 their files, as far as nobody has: a cluster that keeps to
// one database has one file.
func (r *Registry) MakeTemplates(ctx context.Context) error {
	if cat, err := r.First.Catalogs.Newest(ctx); err != nil || len(cat.Files) > 1 {
		return err
	}
	give := func(database uint32) error {
		err := r.First.Change(ctx, func(s *catalog.Shared) bool {
			lacks := !s.HasFile(database) && s.DatabaseByOID(database) != nil
			s.Files = append(s.Files, catalog.File{Database: database, Template: catalog.Template0OID})
			return lacks
		})
		if err == nil {
			_, err = r.First.Current(ctx)
		}
		return err
	}
	if err := give(catalog.Template0OID); err != nil {
		return err
	}
	genesis := replay.Genesis(time.Now())
	genesis.Database, genesis.Shares = catalog.Template0OID, true // it gets its copy right after
	if result, _, err := r.Cluster.Propose(ctx, genesis); err != nil {
		return err
	} else if result.Status != raftlog.Applied && result.Status != raftlog.SchemaChanged {
		return result.Unexpected()
	}
	return give(catalog.Template1OID)
}
