package database

import (
	"cmp"
	"context"
	"encoding/binary"
	"math"
	"slices"
	"sync"
	"time"

	"polyreme/cluster"
	"polyreme/locks"
	"polyreme/raftlog"
	"polyreme/service/advisorylock"
	"polyreme/service/diskspace"
	"polyreme/service/xactid"
	"polyreme/sqlfsm/databases"
	"polyreme/txn"
)

// Cluster is the log and the other nodes; *cluster.Node is one.
type Cluster interface {
	txn.Log
	ID() string
	Leader() (id, addr string)
	Leadership() (id string, term raftlog.Term, lasts context.Context)
	IsLeader() bool
	Members() []string
	Call(ctx context.Context, id string, method uint8, payload []byte) ([]byte, error)
	Handle(method uint8, h cluster.Handler)
	HandleNow(method uint8, h cluster.NowHandler)
	PushCommit()
	PushCommitIfIdle()
}

// Methods of the peer port that are about the first database. Each next one is the same about another, whose
// OID comes before the payload (uint32, big endian).
const (
	lockMethod   = cluster.MethodUserMin + 1
	xactMethod   = 210 // whether some transactions are in progress
	usageMethod  = 212 // how full the queues of notifications are; the answer is a float64, big endian
	graftMethod  = 218 // a graftCall as JSON; it is answered when the node is ready
	urgeMethod   = 242 // to settle the transaction ids below one (int64, big endian)
	valuesMethod = 240 // for sequence.Source.Serve
)

// diskMethod asks for diskspace.Guard.Answer.
const diskMethod = 214

// within is the cluster as one database sees it: its txn.Log and its locks.Peers.
type within struct {
	Cluster
	file  *databases.File
	disks *diskspace.Guard
}

func (w within) addressed(e *raftlog.Entry) *raftlog.Entry {
	e.Database = w.file.Database
	e.Shares = e.ChangesSchema && slices.ContainsFunc(e.Dependencies, func(d raftlog.Dependency) bool { return d.Relation == raftlog.SharedRelation })
	return e
}

func (w within) Propose(ctx context.Context, e *raftlog.Entry) (raftlog.Result, raftlog.Index, error) {
	bytes, err := w.admit(ctx, e)
	if err != nil {
		return raftlog.Result{}, 0, err
	}
	defer w.disks.Done(bytes)
	return w.Cluster.Propose(ctx, w.addressed(e))
}

func (w within) ProposeWithin(ctx context.Context, e *raftlog.Entry, limit time.Duration) (raftlog.Result, raftlog.Index, error) {
	bytes, err := w.admit(ctx, e)
	if err != nil {
		return raftlog.Result{}, 0, err
	}
	defer w.disks.Done(bytes)
	return w.Cluster.ProposeWithin(ctx, w.addressed(e), limit)
}

// admit refuses an entry that some node could not apply: for what it says, or for the bytes that it takes of a disk.
func (w within) admit(ctx context.Context, e *raftlog.Entry) (bytes int64, err error) {
	if err := w.file.Vouch(e); err != nil {
		return 0, err
	}
	bytes, adds, err := w.file.DiskNeed(ctx, e)
	if err != nil {
		return 0, txn.Failure(ctx, err)
	}
	return bytes, w.disks.Admit(ctx, bytes, adds)
}

func (w within) Written(relation uint32) raftlog.Index { return w.file.Written(relation) }

func (w within) AppliedIndex() raftlog.Index { return w.file.AppliedIndex() }

func (w within) Version() raftlog.Version { return w.file.Version() }

func (w within) Prepared() (all []locks.Prepared) {
	for _, p := range w.file.Prepared() {
		all = append(all, locks.Prepared{Xact: p.Xact, Locks: p.Locks})
	}
	return all
}

func (w within) AdvisoryWaits() []locks.AdvisoryWait { return advisorylock.Edges(w.file.Store) }

func (w within) CatchUp(ctx context.Context) error {
	index, err := w.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return w.WaitApplied(ctx, index)
}

// catchUpByLease is CatchUp that asks nobody while this node has a read lease.
func (w within) catchUpByLease(ctx context.Context) error {
	index, err := w.ReadIndexByLease(ctx, raftlog.Interest{})
	if err != nil || index <= w.AppliedIndex() {
		return err
	}
	return w.WaitApplied(ctx, index)
}

// askForValues calls the leader about sequences. The call ends when the leader is another one.
func (w within) askForValues(ctx context.Context, payload []byte) ([]byte, error) {
	leader, _, lasts := w.Leadership()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(lasts, cancel)()
	return w.call(ctx, leader, valuesMethod, payload)
}

func (w within) CallLocks(ctx context.Context, id string, payload []byte) ([]byte, error) {
	return w.call(ctx, id, lockMethod, payload)
}

func (w within) Notice(payload []byte) []byte {
	method, payload := w.address(lockMethod, payload)
	return append([]byte{method}, payload...)
}

func (w within) call(ctx context.Context, id string, method uint8, payload []byte) ([]byte, error) {
	method, payload = w.address(method, payload)
	return w.Call(ctx, id, method, payload)
}

// address makes a call about the first database one about this one.
func (w within) address(method uint8, payload []byte) (uint8, []byte) {
	if w.file.Database == 0 {
		return method, payload
	}
	return method + 1, append(binary.BigEndian.AppendUint32(nil, w.file.Database), payload...)
}

// askXacts asks another node whether some transactions that it began are in progress.
func (w within) askXacts(ctx context.Context, node string, ids ...int64) (states []xactid.State, err error) {
	var payload []byte
	for _, id := range ids {
		payload = binary.BigEndian.AppendUint64(payload, uint64(id))
	}
	reply, err := w.call(ctx, node, xactMethod, payload)
	if err != nil || len(reply) != len(ids) {
		return nil, cmp.Or(err, raftlog.ErrCorrupt)
	}
	for _, state := range reply {
		states = append(states, xactid.State(state))
	}
	return states, nil
}

// urgeXacts has another node settle its transaction ids below one. Whoever still sees them in progress urges it again.
func (w within) urgeXacts(ctx context.Context, id string, below int64) {
	_, _ = w.call(ctx, id, urgeMethod, binary.BigEndian.AppendUint64(nil, uint64(below)))
}

type handler func(*Database, context.Context, []byte) ([]byte, error)

// guardDisks returns what keeps the writes of this node from filling any node's disk.
func guardDisks(c Config) *diskspace.Guard {
	if c.Disk == nil {
		c.Disk = func() diskspace.Disk { return diskspace.Disk{} }
	}
	return diskspace.New(diskspace.Config{
		Name: cmp.Or(c.Name, c.Cluster.ID()), Measure: c.Disk,
		Others: func() []string {
			return slices.DeleteFunc(slices.Clone(c.Cluster.Members()), func(id string) bool { return id == c.Cluster.ID() })
		},
		Ask: func(ctx context.Context, id string) ([]byte, error) { return c.Cluster.Call(ctx, id, diskMethod, nil) },
	})
}

func (r *Registry) listen() {
	r.Cluster.Handle(diskMethod, func(context.Context, []byte) ([]byte, error) { return r.disks.Answer(), nil })
	r.Cluster.Handle(appliedMethod, r.answerApplied)
	for method, h := range map[uint8]handler{
		lockMethod: (*Database).answerLocks, xactMethod: (*Database).answerXact, usageMethod: (*Database).answerUsage, graftMethod: (*Database).answerGraft,
		valuesMethod: (*Database).answerValues, urgeMethod: (*Database).answerUrge,
	} {
		r.Cluster.Handle(method, func(ctx context.Context, payload []byte) ([]byte, error) { return h(r.First, ctx, payload) })
		r.Cluster.Handle(method+1, func(ctx context.Context, payload []byte) ([]byte, error) { return r.pass(ctx, h, payload) })
	}
	r.Cluster.HandleNow(lockMethod, func(payload []byte) ([]byte, error) { return r.First.grantNow(r.First.Open, payload) })
	r.Cluster.HandleNow(lockMethod+1, func(payload []byte) ([]byte, error) { return r.pass(r.First.Open, (*Database).grantNow, payload) })
}

func (r *Registry) pass(ctx context.Context, h handler, payload []byte) ([]byte, error) {
	if len(payload) < 4 {
		return nil, raftlog.ErrCorrupt
	}
	d, err := r.Use(binary.BigEndian.Uint32(payload))
	if err != nil {
		return nil, err
	}
	defer d.Release()
	return h(d, ctx, payload[4:])
}

func (d *Database) answerLocks(ctx context.Context, payload []byte) ([]byte, error) {
	return d.locks.Serve(ctx, payload)
}

func (d *Database) answerValues(ctx context.Context, payload []byte) ([]byte, error) {
	return d.Values.Serve(ctx, payload)
}

// grantNow answers requests for locks that are free.
func (d *Database) grantNow(_ context.Context, payload []byte) ([]byte, error) {
	if reply, ok := d.locks.ServeNow(payload); ok {
		return reply, nil
	}
	return nil, cluster.ErrLater
}

func (d *Database) answerXact(_ context.Context, payload []byte) (states []byte, err error) {
	if len(payload)%8 != 0 {
		return nil, raftlog.ErrCorrupt
	}
	for id := range slices.Chunk(payload, 8) {
		states = append(states, byte(d.Xacts.State(int64(binary.BigEndian.Uint64(id)))))
	}
	return states, nil
}

func (d *Database) answerUrge(_ context.Context, payload []byte) ([]byte, error) {
	if len(payload) != 8 {
		return nil, raftlog.ErrCorrupt
	}
	if below := int64(binary.BigEndian.Uint64(payload)); below != 0 {
		d.Xacts.SettleSoon(below)
	}
	return nil, nil
}

// answerUsage counts the notifications that were committed before the question.
func (d *Database) answerUsage(ctx context.Context, _ []byte) ([]byte, error) {
	if _, err := d.Current(ctx); err != nil {
		return nil, err
	}
	return binary.BigEndian.AppendUint64(nil, math.Float64bits(d.Listeners.Usage())), nil
}

// QueueUsage is how full the fullest queue of notifications in a database is, from 0 to 1, on the nodes that answer.
func (r *Registry) QueueUsage(ctx context.Context, d *Database) float64 {
	method, payload := within{file: d.file}.address(usageMethod, nil)
	usage := 0.0
	r.AskOthers(ctx, method, payload, func(reply []byte) bool {
		if len(reply) == 8 {
			usage = max(usage, math.Float64frombits(binary.BigEndian.Uint64(reply)))
		}
		return false
	})
	return max(usage, d.Listeners.Usage())
}

// askLimit bounds the wait for a node that may be down.
const askLimit = 2 * time.Second

// AskOthers calls all other nodes, and gives take one reply at a time until it has enough.
func (r *Registry) AskOthers(ctx context.Context, method uint8, payload []byte, take func(reply []byte) (enough bool)) {
	ctx, done := context.WithTimeout(ctx, askLimit)
	defer done()
	var turn sync.Mutex
	var calls sync.WaitGroup
	for _, id := range r.Cluster.Members() {
		if id == r.Cluster.ID() {
			continue
		}
		calls.Go(func() {
			reply, err := r.Cluster.Call(ctx, id, method, payload)
			turn.Lock()
			defer turn.Unlock()
			if err == nil && take(reply) {
				done()
			}
		})
	}
	calls.Wait()
}
