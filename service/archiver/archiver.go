// Package archiver keeps the continuous archive of a cluster. docs/decisions/0056.
//
// Each node has an Archiver. While polyreme.archive is set, it asks the leader a few times a second who is to write (seat.go),
// and learns how the archive is doing. The one that is named runs a worker (worker.go), which has five jobs:
//
//	the log   once a second, if a client has written: the entries that this node has applied (shipper.go)
//	chores    one after the other: a state when one is due, and the verification (chores.go)
//	keeping   a survey of the whole archive, which finds what it has lost (keeper.go), and then the expiry (expiry.go)
//	merging   of small segments, so that a survey has few objects to list (merging.go)
//	the copy  in a second place, if polyreme.archive_copy names one (mirror.go)
//
// Every node, also one that does not write, looks into the store a few times a minute: could it restore the newest moment, and
// could it take over (inspector.go)? It keeps the last status on its disk (memory.go), so that a loss is found after a restart, too.
//
// Nothing of this is in the way of a write. The log has only the id of the archive. The archive itself says where to go on, and
// two workers at once do no harm.
//
// # Invariants
//
//  1. What Status.Windows has once had can be restored, has expired, or is in Status.Lost after the next survey.
//  2. An archive is begun only while its recorded id is settings.NewArchive.
//  3. Nothing expires while the clocks of the nodes disagree, or soon after this node's clock has leapt ahead.
package archiver

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"polyreme/archive"
	"polyreme/archive/restore"
	"polyreme/archive/store"
	"polyreme/cluster"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/sqlfsm/databases"
)

const (
	claimMethod = 230 // of the peer port: a claim, answered by a grant, both JSON
	claimPeriod = 250 * time.Millisecond
	claimLimit  = time.Second
	offPeriod   = time.Second // between two looks at the setting while there is no archive

	// patience is for how long a request is made again before its failure is reported.
	patience = 3 * time.Second
)

// Log is what tells a node that it has all that was acknowledged.
type Log interface {
	ReadIndex(ctx context.Context) (raftlog.Index, error)
	WaitApplied(ctx context.Context, index raftlog.Index) error
}

// Cluster is the other nodes; *cluster.Node is one.
type Cluster interface {
	Log
	ID() string
	ClusterID() string
	Members() (ids []string)
	Status(ctx context.Context) cluster.Status
	Leadership() (id string, term raftlog.Term, lasts context.Context)
	Call(ctx context.Context, id string, method uint8, payload []byte) ([]byte, error)
	Handle(method uint8, h cluster.Handler)
}

// Config is what an Archiver works with.
type Config struct {
	Cluster Cluster
	Machine *databases.Machine
	Log     *raftlog.Store
	Catalog func(context.Context) (*catalog.Catalog, error) // the newest of the first database
	// Change has the log take a change of what the databases share.
	Change func(context.Context, func(*catalog.Shared) (changed bool)) error
	// Yield stops the writes of the cluster, because a standby has taken its place. It has that confirmed first.
	Yield func(ctx context.Context, confirm func(context.Context) (bool, error)) error
	// Now is the node's time of day, by which moments expire; nil is time.Now.
	Now func() time.Time

	Name, Release string // of the node
	MemoryFile    string // where the node keeps the last status
	// Key encrypts that file; nil: it is plain.
	Key     *atrest.Key
	Options archive.Options
	Job     restore.Job // for the verification, without its archive
	Logger  *slog.Logger
}

// policy is the settings of the archive.
type policy struct {
	location string // "" for none
	copy     string // is the location of its copy; "" for none
	id       string // as settings.ArchiveID returns it

	retention, stateEvery, verifyEvery time.Duration
	months, years                      int // of which the first state is kept
	// ambiguous is a stored retention that may have lacked its unit, or "". retention is the default then, and nothing expires.
	ambiguous string
}

func (p policy) keeps() archive.Retention {
	return archive.Retention{Moments: p.retention, Months: p.months, Years: p.years}
}

// Archiver is the part of one node. Its methods may be called from any goroutine.
type Archiver struct {
	config    Config
	key       string // the fingerprint of this node's
	seat      seat
	outcomes  outcomes
	inspector *inspector
	clock     clockWatch

	lastPolicy   atomic.Pointer[policy]
	heard        atomic.Pointer[heard]
	watchdog     atomic.Pointer[watchdog]
	copyWatchdog store.Watchdog
	surveyIsDue  atomic.Bool // somebody has seen damage, and the keeper is to look at once
	failures     atomic.Uint64
	requests     atomic.Uint64

	worker *worker // nil while another node writes; it belongs to Run
}

// heard is the last that this node knows of the archive: from the leader, from its own worker, or from its disk.
type heard struct {
	Status
	inspectors []string  // grant.Inspectors
	at         time.Time // zero for what is from the disk
}

// watchdog is that of the requests to one location.
type watchdog struct {
	store.Watchdog
	location string
}

// New returns an Archiver that answers other nodes, and is yet to be run.
func New(c Config) *Archiver {
	if c.Now == nil {
		c.Now = time.Now
	}
	a := &Archiver{config: c}
	a.key, _ = archive.KeyFingerprint(c.Options.Getenv) // the inspector tells what is wrong with it
	a.inspector = newInspector(a)
	a.lastPolicy.Store(new(policy))
	a.watchdog.Store(new(watchdog))
	a.recall()
	a.countRequests()
	c.Machine.Observe(a.outcomes.note)
	c.Cluster.Handle(claimMethod, a.answerClaim)
	c.Cluster.Handle(inspectMethod, a.inspector.answer)
	return a
}

// Run takes this node's turns until ctx ends. Then it tries for a moment to archive the last writes.
func (a *Archiver) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { a.inspector.run(ctx) })
	running.Go(func() { a.remember(ctx) })
	defer a.stopWorker()
	for sleep(ctx, a.takeTurn(ctx)) {
	}
}

// takeTurn starts or stops the worker, and returns when to do so again.
func (a *Archiver) takeTurn(ctx context.Context) time.Duration {
	var own Status // read before the settings, which then have the id that the worker has recorded
	if a.worker != nil {
		own = a.worker.report.status()
	}
	p := a.policy(ctx)
	if !own.isAbout(p) {
		a.stopWorker()
	}
	a.outcomes.keep(p.location != "", a.heard.Load().Shipped)
	if p.location == "" {
		a.heard.Store(new(heard))
		a.seat.vacate()
		return offPeriod
	}
	a.clock.lastLeap(a.config.Now(), p.retention)
	g, err := a.claim(ctx)
	if err == nil {
		a.heard.Store(&heard{g.Status.byClock(g.Clock, time.Now()), g.Inspectors, time.Now()})
	}
	switch {
	case err != nil: // while there is no leader each stays what it is
	case g.Holder != a.config.Cluster.ID():
		a.stopWorker()
	case a.worker == nil:
		a.worker = startWorker(ctx, a, a.known(a.policy(ctx)))
	}
	if a.worker != nil { // it knows more than a leader of release 0.2.0 passes on
		s := a.worker.report.status()
		s.CutOff = g.Status.CutOff
		a.heard.Store(&heard{s, g.Inspectors, time.Now()})
	}
	return claimPeriod
}

func (a *Archiver) stopWorker() {
	if a.worker != nil {
		a.worker.stop()
		a.worker = nil
	}
}

// policy reads the settings. While that fails, as during the installation of a snapshot, the last ones hold.
func (a *Archiver) policy(ctx context.Context) policy {
	cat, err := a.config.Catalog(ctx)
	if err != nil {
		return *a.lastPolicy.Load()
	}
	p := policy{
		location: cat.Setting(settings.Archive), id: settings.ArchiveID(cat.System), retention: settings.Seconds(settings.ArchiveRetention, cat.Setting),
		stateEvery: settings.Seconds(settings.ArchiveStateInterval, cat.Setting), verifyEvery: settings.Seconds(settings.ArchiveVerifyInterval, cat.Setting),
	}
	p.copy = cat.Setting(settings.ArchiveCopy)
	p.months, _ = strconv.Atoi(cat.Setting(settings.ArchiveKeepMonthly)) // "" is 0
	p.years, _ = strconv.Atoi(cat.Setting(settings.ArchiveKeepYearly))
	if settings.RetentionIsAmbiguous(cat.System) {
		p.ambiguous, p.retention = cat.Setting(settings.ArchiveRetention), settings.Seconds(settings.ArchiveRetention, func(string) string { return "" })
	}
	a.lastPolicy.Store(&p)
	return p
}

// options say how this node reaches the archive at a location.
func (a *Archiver) options(location string) archive.Options {
	dog := a.watchdog.Load()
	if dog.location != location {
		dog = &watchdog{location: location}
		a.watchdog.Store(dog)
	}
	o := a.config.Options
	o.Patience, o.Watchdog = patience, &dog.Watchdog
	return o
}

// openOwn opens the archive that the cluster has begun.
func (a *Archiver) openOwn(ctx context.Context, p policy) (*archive.Archive, error) {
	id := p.id
	if id == settings.NewArchive {
		id = ""
	}
	return archive.OpenOwn(ctx, a.config.Cluster.ClusterID(), id, p.location, a.options(p.location))
}

// claim tells the leader of this node, and asks who writes.
func (a *Archiver) claim(ctx context.Context) (g grant, err error) {
	ctx, done := context.WithTimeout(ctx, claimLimit)
	defer done()
	c := claim{Node: a.config.Cluster.ID(), Applied: a.config.Machine.AppliedIndex(), Clock: time.Now(), Found: new(a.inspector.last().NodeReport)}
	if a.worker != nil {
		c.Status = new(a.worker.report.status())
	} else if needed := a.Needed(); needed != 0 && needed <= c.Applied {
		first, err := a.config.Log.FirstIndex()
		c.LacksLog = err == nil && (first == 0 || raftlog.Index(first) > needed)
	}
	question, _ := json.Marshal(c) // strings, numbers and times
	leader, _, _ := a.config.Cluster.Leadership()
	answer, err := a.config.Cluster.Call(ctx, leader, claimMethod, question)
	if err != nil {
		return g, err
	}
	return g, json.Unmarshal(answer, &g)
}

func (a *Archiver) answerClaim(_ context.Context, question []byte) ([]byte, error) {
	var c claim
	if err := json.Unmarshal(question, &c); err != nil {
		return nil, err
	}
	leader, term, _ := a.config.Cluster.Leadership()
	if leader != a.config.Cluster.ID() {
		return nil, errors.New("this node does not lead")
	}
	return json.Marshal(a.seat.decide(c, chair{leader, term, a.config.Machine.AppliedIndex(), a.heard.Load().Status}, time.Now()))
}

// Needed returns the first entry of the log that the archive still needs, 0 for none.
func (a *Archiver) Needed() raftlog.Index {
	if shipped := a.heard.Load().Shipped; shipped > 0 {
		return shipped + 1
	}
	return 0
}

// Failures counts the attempts of this node to write, check or verify the archive that have failed.
func (a *Archiver) Failures() uint64 { return a.failures.Load() }

// Requests counts what this node has asked of the store.
func (a *Archiver) Requests() uint64 { return a.requests.Load() }

// sleep waits, and tells whether ctx goes on.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
