// Package advisorylock sees to it that no advisory lock outlives its session: whatever the state
// machine has in the name of this node for a session that is not there is released, whether
// the session has just ended, a release of it failed, or it was one of an earlier run of the
// node.
package advisorylock

import (
	"context"
	crand "crypto/rand"
	"encoding/binary"
	"log/slog"
	"sync"
	"time"

	"polyreme/locks"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/advisory"
)

// Log orders entries.
type Log interface {
	Propose(ctx context.Context, e *raftlog.Entry) (raftlog.Result, raftlog.Index, error)
}

// Config configures Holders.
type Config struct {
	Node   string // its id, for ever
	Log    Log
	Store  *sqlfsm.Store
	Locks  *locks.Client // whose leader finds deadlocks
	Now    func() time.Time
	Logger *slog.Logger
}

// Holders are the sessions of this node that hold advisory locks, or did.
type Holders struct {
	config Config
	run    int64 // names this run of the node among its runs

	kick   chan struct{} // tells tend that a session has left
	stop   context.CancelFunc
	tended chan struct{} // closed when tend has ended; nil: never started

	mu       sync.Mutex // guards what follows
	last     int64
	sessions map[int64]func(why *pgerr.Error) // ends each
	left     []int64                          // sessions that have ended, and whose locks have not
}

const (
	// orphanInterval is how often locks without a session are looked for.
	orphanInterval = 200 * time.Millisecond
	// orphanLimit bounds one attempt to release them.
	orphanLimit = 10 * time.Second
)

// New returns Holders. Start begins its work.
func New(config Config) *Holders {
	k := &Holders{config: config, kick: make(chan struct{}, 1), sessions: map[int64]func(*pgerr.Error){}}
	var b [8]byte
	crand.Read(b[:])
	k.run = int64(binary.LittleEndian.Uint64(b[:])>>1 | 1)
	return k
}

// Start begins to look for locks without a session. Close ends it.
func (k *Holders) Start() {
	ctx, stop := context.WithCancel(context.Background())
	k.stop, k.tended = stop, make(chan struct{})
	k.config.Store.Advisory().Watch(k.lost)
	go func() {
		defer close(k.tended)
		k.tend(ctx)
	}()
}

// Close ends tend, and releases what the sessions that have left still hold.
func (k *Holders) Close(ctx context.Context) {
	if k.tended == nil {
		return
	}
	k.stop()
	<-k.tended
	k.endLeft(ctx)
}

// Enter makes a session a holder and returns its number. terminate ends the session when its
// locks are lost; any goroutine may call it.
func (k *Holders) Enter(terminate func(why *pgerr.Error)) int64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.last++
	k.sessions[k.last] = terminate
	return k.last
}

// Holder names a session in the log.
func (k *Holders) Holder(number int64) raftlog.AdvisoryHolder {
	return raftlog.AdvisoryHolder{Node: k.config.Node, Run: k.run, Session: number}
}

// Leave ends a session as a holder. The locks that it still holds are released soon.
func (k *Holders) Leave(number int64, holds bool) {
	k.mu.Lock()
	delete(k.sessions, number)
	if holds {
		k.left = append(k.left, number)
	}
	k.mu.Unlock()
	select {
	case k.kick <- struct{}{}:
	default:
	}
}

func (k *Holders) session(number int64) func(*pgerr.Error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.sessions[number]
}

// lost ends the session whose locks were released without its doing.
func (k *Holders) lost(h raftlog.AdvisoryHolder) {
	if h.Node != k.config.Node || h.Run != k.run {
		return
	}
	if terminate := k.session(h.Session); terminate != nil {
		terminate(advisory.ErrLost)
	}
}

// tend releases the locks of sessions that are no more.
func (k *Holders) tend(ctx context.Context) {
	look := time.NewTicker(orphanInterval)
	defer look.Stop()
	for {
		select {
		case <-k.kick:
			k.endLeft(ctx)
		case <-look.C:
			k.endOrphans(ctx)
		case <-ctx.Done():
			return
		}
	}
}

// endLeft ends the sessions that have left. One for which that fails is an orphan.
func (k *Holders) endLeft(ctx context.Context) {
	k.mu.Lock()
	left := k.left
	k.left = nil
	k.mu.Unlock()
	for _, number := range left {
		k.end(ctx, k.Holder(number))
	}
}

// endOrphans ends the holders of this node that are not among its sessions.
func (k *Holders) endOrphans(ctx context.Context) {
	ended := map[raftlog.AdvisoryHolder]bool{}
	for _, h := range k.config.Store.Advisory().Holders(k.config.Node) {
		if h.Run == k.run && k.session(h.Session) != nil {
			continue
		}
		if h.Run != k.run {
			h.Session = 0 // all of the earlier run
		}
		if !ended[h] {
			ended[h] = true
			k.end(ctx, h)
		}
	}
}

// end has the locks of a holder released.
func (k *Holders) end(ctx context.Context, h raftlog.AdvisoryHolder) {
	if err := k.propose(ctx, raftlog.Advisory{Action: raftlog.AdvisoryEnd, Holder: h}); err != nil {
		k.config.Logger.Debug("advisory locks not released yet", "session", h.Session, "err", err)
	}
}

// propose has an operation applied that no client asks for.
func (k *Holders) propose(ctx context.Context, a raftlog.Advisory) error {
	ctx, done := context.WithTimeout(ctx, orphanLimit)
	defer done()
	result, _, err := k.config.Log.Propose(ctx, &raftlog.Entry{
		Moment: raftlog.Moment{Time: raftlog.Microseconds(k.config.Now())}, Operations: []raftlog.Operation{a.Operation()},
	})
	if err == nil && result.Err != nil {
		return result.Err
	}
	return err
}
