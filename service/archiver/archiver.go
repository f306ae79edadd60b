// Package archiver keeps the continuous archive of a cluster. docs/decisions/0056.
//
// Each node has an Archiver. While polyreme.archive is set, it asks the leader a few times a second who is to write (seat.go),
// and learns how the archive is doing. The one that is named runs a worker (worker.go), which has three jobs:
//
//	the log   once a second, if a client has written: the entries that this node has applied (shipper.go)
//	chores    one after the other: a state when one is due, and the verification (chores.go)
//	expiry    after a state (expiry.go)
//
// Nothing of this is in the way of a write, and none of it is in the log. The archive itself says where to go on, and two
// workers at once do no harm.
package archiver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"polyreme/archive"
	"polyreme/archive/restore"
	"polyreme/cluster"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/sqlfsm/databases"
)

const (
	claimMethod = 230 // of the peer port: a claim, answered by a grant, both JSON
	claimPeriod = 250 * time.Millisecond
	claimLimit  = time.Second
	offPeriod   = time.Second // between two looks at the setting while there is no archive

	awaitPeriod  = 20 * time.Millisecond
	awaitFailing = 5 * time.Second // for which Await bears with an archive that fails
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

	Name, Release string // of the node
	Options       archive.Options
	Job           restore.Job // for the verification, without its archive
	Logger        *slog.Logger
}

// policy is the settings of the archive.
type policy struct {
	location                           string // "" for none
	retention, stateEvery, verifyEvery time.Duration
}

// Archiver is the part of one node. Its methods may be called from any goroutine.
type Archiver struct {
	config   Config
	key      string // the fingerprint of this node's
	seat     seat
	outcomes outcomes
	heard    atomic.Pointer[Status] // from the leader
	failures atomic.Uint64
	requests atomic.Uint64

	worker *worker // nil while another node writes; it belongs to Run
}

// New returns an Archiver that answers other nodes, and is yet to be run.
func New(c Config) *Archiver {
	a := &Archiver{config: c}
	a.key, _ = archive.KeyFingerprint(c.Options.Getenv) // a worker tells what is wrong with it
	a.heard.Store(new(Status))
	a.countRequests()
	c.Machine.Observe(a.outcomes.note)
	c.Cluster.Handle(claimMethod, a.answerClaim)
	return a
}

// Run takes this node's turns until ctx ends. Then it tries for a moment to archive the last writes.
func (a *Archiver) Run(ctx context.Context) {
	defer a.stopWorker()
	for sleep(ctx, a.look(ctx)) {
	}
}

// look starts or stops the worker, and returns when to look again.
func (a *Archiver) look(ctx context.Context) time.Duration {
	location := a.policy(ctx).location
	if a.worker != nil && a.worker.location != location {
		a.stopWorker()
	}
	a.outcomes.keep(location != "", a.heard.Load().Shipped)
	if location == "" {
		a.heard.Store(new(Status))
		a.seat.vacate()
		return offPeriod
	}
	g, err := a.claim(ctx)
	if err != nil { // while there is no leader each stays what it is
		if a.worker != nil {
			a.heard.Store(new(a.worker.report.status()))
		}
		return claimPeriod
	}
	a.heard.Store(&g.Status)
	switch {
	case g.Holder != a.config.Cluster.ID():
		a.stopWorker()
	case a.worker == nil:
		a.worker = startWorker(ctx, a, a.Status())
	}
	return claimPeriod
}

func (a *Archiver) stopWorker() {
	if a.worker != nil {
		a.worker.stop()
		a.worker = nil
	}
}

// policy reads the settings. A node that cannot has no part in the archive.
func (a *Archiver) policy(ctx context.Context) policy {
	cat, err := a.config.Catalog(ctx)
	if err != nil {
		return policy{}
	}
	return policy{
		location: cat.Setting(settings.Archive), retention: settings.Seconds(settings.ArchiveRetention, cat.Setting),
		stateEvery: settings.Seconds(settings.ArchiveStateInterval, cat.Setting), verifyEvery: settings.Seconds(settings.ArchiveVerifyInterval, cat.Setting),
	}
}

// claim tells the leader of this node, and asks who writes.
func (a *Archiver) claim(ctx context.Context) (g grant, err error) {
	ctx, done := context.WithTimeout(ctx, claimLimit)
	defer done()
	c := claim{Node: a.config.Cluster.ID(), Applied: a.config.Machine.AppliedIndex()}
	if a.worker != nil {
		c.Status = new(a.worker.report.status())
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
	return json.Marshal(a.seat.decide(c, chair{leader, term, a.config.Machine.AppliedIndex(), *a.heard.Load()}, time.Now()))
}

// Status returns what this node knows of the archive. It has no Location where there is none.
func (a *Archiver) Status() Status {
	ctx, done := context.WithTimeout(context.Background(), claimLimit)
	defer done()
	s, policy := *a.heard.Load(), a.policy(ctx)
	if s.Location != policy.location {
		return Status{Location: policy.location}
	}
	if policy.verifyEvery == 0 && s.Proof.Failure != "" { // no later one would take its place
		s.Proof = archive.Proof{}
	}
	return s
}

// Await returns when all that was acknowledged before can be restored, and the newest position that can.
func (a *Archiver) Await(ctx context.Context) (archive.Position, error) {
	index, err := catchUp(ctx, a.config.Cluster)
	if err != nil {
		return archive.Position{}, err
	}
	for began := time.Now(); ; {
		switch s := a.Status(); {
		case s.Location == "":
			return archive.Position{}, fmt.Errorf("this cluster has no continuous archive: set %s", settings.Archive)
		case s.Covered >= index:
			return s.Newest, nil
		case s.Error != "" && time.Since(began) > awaitFailing:
			return archive.Position{}, fmt.Errorf("the archive fails: %s", s.Error)
		case !sleep(ctx, awaitPeriod):
			return archive.Position{}, errors.New("the archive does not have all writes yet: it is at a state, or the store is slow")
		}
	}
}

// catchUpLimit bounds the wait for a leader, and for this node to have what that has.
const catchUpLimit = 30 * time.Second

// catchUp returns when this node has all that was acknowledged before, and an index that covers that.
func catchUp(ctx context.Context, log Log) (raftlog.Index, error) {
	ctx, done := context.WithTimeout(ctx, catchUpLimit)
	defer done()
	index, err := log.ReadIndex(ctx)
	if err == nil {
		err = log.WaitApplied(ctx, index)
	}
	if err != nil {
		return 0, fmt.Errorf("this node cannot catch up with a leader: %w", err)
	}
	return index, nil
}

// Copy is Copier.Copy for databases that have all that was acknowledged before. So their time is now at least.
func Copy(ctx context.Context, log Log, c *databases.Copier, take func(context.Context, databases.Pages) error) (databases.Cut, error) {
	began := time.Now()
	if _, err := catchUp(ctx, log); err != nil {
		return databases.Cut{}, err
	}
	cut, err := c.Copy(ctx, take)
	if began.After(cut.Time) {
		cut.Time = began
	}
	return cut, err
}

// sleep waits, and tells whether ctx goes on.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
