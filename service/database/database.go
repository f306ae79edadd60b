// Package database keeps what a node has for the clients of each database: plans, locks, listeners, values
// of sequences. It starts that when a database is opened, and closes one that nobody needs.
package database

import (
	"cmp"
	"context"
	"errors"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/service/advisorylock"
	"polyreme/service/backfill"
	"polyreme/service/cumulative"
	"polyreme/service/notify"
	"polyreme/service/oid"
	"polyreme/service/sequence"
	"polyreme/service/statistics"
	"polyreme/service/sweep"
	"polyreme/service/xactid"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/replay"
	"polyreme/txn"
	"polyreme/txn/plans"
)

// Database is one that is open.
type Database struct {
	*txn.Node
	Listeners *notify.Hub
	// Open ends when the database is dropped, replaced by a snapshot, or closed while nobody uses it.
	Open context.Context

	file    *databases.File
	locks   *locks.Client
	stop    context.CancelFunc
	running sync.WaitGroup
	users   atomic.Int64
	idle    atomic.Int64 // looks since it was used
}

// Release ends a use.
func (d *Database) Release() {
	d.users.Add(-1)
	d.file.Release()
}

func start(c *Registry, f *databases.File) *Database {
	log := within{c.Cluster, f, c.disks}
	d := &Database{file: f, Listeners: notify.NewHub(), locks: locks.NewClient(log)}
	leads := func() bool { return c.Cluster.IsLeader() && (c.ReadOnly == nil || !c.ReadOnly()) }
	d.Node = &txn.Node{
		Log: log, Store: f.Store, Locks: d.locks, Now: time.Now, Leads: leads, Logger: c.Logger, LockWaits: &c.Traffic.LockWaits,
		Inherited: &c.Traffic.Inherited,
		Catalogs:  plans.NewCatalogs(f.Store), Plans: plans.NewCache(), Statistics: &statistics.Known{Store: f.Store}, OIDs: oid.New(log, time.Now),
		Xacts:    xactid.New(xactid.Config{Node: log.ID(), Log: log, Store: f.Store, Now: time.Now, Ask: log.askXacts, Leader: c.writingLeader, Urge: log.urgeXacts, Logger: c.Logger}),
		Advisory: advisorylock.New(advisorylock.Config{Node: log.ID(), Log: log, Store: f.Store, Locks: d.locks, Now: time.Now, Logger: c.Logger}),
	}
	if c.Probes != nil {
		d.Probes = c.Probes(f.Database)
	}
	d.AwaitFollowers = (&followers{cluster: c.Cluster, absent: map[string]time.Time{}}).await
	d.Graft = func(ctx context.Context, p sqlfsm.Patch, index raftlog.Index) {
		d.graftEverywhere(ctx, log, graftCall{p, index})
	}
	d.Values = sequence.New(sequence.Config{
		Draw: func(ctx context.Context, of uint32, count int, limit time.Duration) ([]int64, error) {
			return sequence.Draw(ctx, log, time.Now(), of, count, limit)
		},
		Set: func(ctx context.Context, of uint32, value int64, called bool, limit time.Duration) error {
			return sequence.Set(ctx, log, time.Now(), of, value, called, limit)
		},
		Moves: f.SequenceMoves, Logged: f.LastDrawn, Now: time.Now, Definition: d.Catalogs.Sequence,
		Leads: c.Cluster.IsLeader, CallLeader: log.askForValues, CatchUp: log.catchUpByLease,
	})
	d.Open, d.stop = context.WithCancel(context.Background())
	d.Listeners.Relay(c.Cluster.PushCommit)
	f.Observer.Store(&databases.Observer{
		OnNotify: d.Listeners.Deliver, OnReplaced: d.Listeners.Replaced, OnReleased: d.released, OnGone: d.stop, OnCaptured: c.relayChanges(d),
		HasLocks: func() bool { return d.Open.Err() == nil && d.locks.Holds() },
	})
	d.Advisory.Start()
	d.running.Go(func() { d.locks.Run(d.Open) })
	forget := d.forgetter(c.Counts)
	d.running.Go(func() { each(d.Open, func() { d.returnValues(); forget() }) })
	d.running.Go(func() { each(d.Open, func() { d.Xacts.Tend(d.Open) }) })
	d.repeat((&sweep.Sweeper{Propose: d.propose, Store: f.Store, Now: time.Now, Logger: c.Logger}).Sweep)
	d.repeat((&sweep.Builds{Propose: d.propose, Store: f.Store, Locks: d.locks, Logger: c.Logger}).Sweep)
	if f.Database == 0 {
		d.repeat(d.dropAbandoned)
	}
	d.repeat(c.tendSlots(d))
	d.repeat(newBodyBinder(d).bind)
	d.repeat(d.nameOldIndexes())
	d.repeat((&backfill.Filler{Propose: d.propose, Store: f.Store, Logger: c.Logger}).Fill)
	analyzed := func(cat *catalog.Catalog, tables []uint32) {
		c.Counts.Maintained(d.Open, cat.Current().OID, tables, cumulative.AutoAnalyze)
	}
	d.repeat((&statistics.Watcher{Analyzer: d.analyzer(), Known: d.Statistics, Analyzed: analyzed}).Look)
	return d
}

// writingLeader returns the id of the leader, or "" if there is none or the cluster is read-only.
func (r *Registry) writingLeader() string {
	if r.ReadOnly != nil && r.ReadOnly() {
		return ""
	}
	id, _ := r.Cluster.Leader()
	return id
}

// idleValues is for how long nobody must have drawn from a sequence before the node gives back what it has drawn ahead.
const idleValues = 200 * time.Millisecond

// returnValues gives back the values of sequences that nobody on this node wants. Those that fail to get there are lost.
func (d *Database) returnValues() {
	d.Values.ReturnIdle(idleValues, func(back []raftlog.Operation) {
		_, _, _ = d.Log.ProposeWithin(d.Open, &raftlog.Entry{Operations: back}, time.Second)
	})
}

func (d *Database) analyzer() statistics.Analyzer {
	return statistics.Analyzer{Propose: d.propose, Store: d.Store}
}

const analyzeTries = 10

// Analyze gathers the statistics of tables, as far as they are committed.
func (d *Database) Analyze(ctx context.Context, tables []*catalog.Relation) error {
	return d.gather(ctx, tables, d.analyzer().Analyze)
}

// Measure is Analyze for only the sizes of the tables.
func (d *Database) Measure(ctx context.Context, tables []*catalog.Relation) error {
	return d.gather(ctx, tables, d.analyzer().Measure)
}

// gather has some statistics recorded, and tries again if one of the tables is altered meanwhile.
func (d *Database) gather(ctx context.Context, tables []*catalog.Relation, record func(context.Context, *catalog.Catalog, []*catalog.Relation) error) error {
	for range analyzeTries {
		cat, err := d.Current(ctx)
		if err != nil {
			return err
		}
		var now []*catalog.Relation
		for _, r := range tables {
			now = append(now, cat.RelationByOID(r.OID))
		}
		if err := record(ctx, cat, now); !errors.Is(err, statistics.ErrAltered) {
			return err
		}
	}
	return statistics.ErrAltered
}

// close releases, until ctx ends, the locks that sessions have left.
func (d *Database) close(ctx context.Context) {
	d.Advisory.Close(ctx)
	d.locks.Leave()
	d.stop()
	d.running.Wait()
}

// released ends the locks of transactions that were applied here, or passes them on.
func (d *Database) released(owners []sqlfsm.Released) {
	for _, o := range owners {
		switch {
		case o.Heir != nil:
			d.locks.Prepare(locks.Prepared{Xact: o.Heir.Xact, Locks: o.Heir.Locks}, o.Owner)
		case o.Finished != 0:
			d.locks.Finish(o.Finished, o.Index)
		default:
			d.locks.Committed(o.Owner, o.Index)
		}
	}
}

func (d *Database) propose(ctx context.Context, e *raftlog.Entry) (raftlog.Result, error) {
	result, _, err := d.Log.Propose(ctx, e)
	return result, err
}

// repeat has the leader look for what is to be done without a client.
func (d *Database) repeat(chore func(context.Context, *catalog.Catalog)) {
	d.running.Go(func() {
		var resumes time.Time
		each(d.Open, func() {
			if !d.Leads() || !d.Store.Version().Writable() {
				return
			}
			if cat, err := d.Catalogs.Newest(d.Open); err == nil && time.Now().After(resumes) && !d.survive(chore, cat) {
				resumes = time.Now().Add(failedChorePause)
			}
		})
	})
}

const failedChorePause = time.Minute

// survive runs a chore, and reports whether it ended without a panic. A chore works on users' tables, and each new
// leader runs it again, so a panic that ended the process would end all nodes in turn.
func (d *Database) survive(chore func(context.Context, *catalog.Catalog), cat *catalog.Catalog) (ok bool) {
	defer func() {
		if r := recover(); r != nil {
			d.Logger.Error("background work has failed, and is tried again later", "panic", r, "stack", string(debug.Stack()))
		}
	}()
	chore(d.Open, cat)
	return true
}

// each runs look once in a second, until ctx ends.
func each(ctx context.Context, look func()) {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			look()
		case <-ctx.Done():
			return
		}
	}
}

// Current returns the catalog with all that was acknowledged before, on any node.
func (d *Database) Current(ctx context.Context) (*catalog.Catalog, error) {
	index, err := d.Log.ReadIndex(ctx)
	if err = cmp.Or(err, d.Log.WaitApplied(ctx, index)); err != nil {
		return nil, err
	}
	return d.Catalogs.Newest(ctx)
}

// Change has the log take a change of what databases share, if change finds one to make.
func (d *Database) Change(ctx context.Context, change func(*catalog.Shared) (changed bool)) error {
	for {
		cat, err := d.Current(ctx)
		if err != nil {
			return err
		}
		edit := cat.Edit()
		if !change(edit.Shared()) {
			return nil
		}
		if result, err := d.propose(ctx, replay.Change(edit)); err != nil || result.Status == raftlog.Applied {
			return err
		} else if result.Status != raftlog.SchemaChanged {
			return result.Unexpected()
		}
	}
}
