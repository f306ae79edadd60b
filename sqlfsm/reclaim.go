package sqlfsm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"polyreme/sqlfsm/sqlite"
)

// Giving space back
//
// Which pages hold the rows is each node's own affair: no result and no digest depends on it. So the work on pages
// needs neither the log nor a leader. Each node does it in short transactions of its writer, between two groups of
// entries, and pauses after each for as long as it has taken. The first of these that has something to do takes a step:
//
//  1. Trees that DROP and TRUNCATE have unlinked are freed (sqlite/unlink.go).
//  2. The tables that VACUUM FULL has named are packed (sqlite/pack.go).
//  3. The file is shortened (sqlite/shrink.go): after VACUUM FULL, and when an eighth of it has stayed free for a while.
//
// The file says what is left of 1 and 3, so they go on after a restart. 2 and 3 wait while there is a graft (graft.go),
// whose steps are taken here, too. docs/decisions/0052.

const (
	stepPages    = 1024                  // that a step reads at most; it writes a quarter as many
	stepPagesMin = 64                    // where they have to come from a slow disk
	stepTime     = 10 * time.Millisecond // beyond which the next step has half as many
	stepPauseMin = time.Millisecond
	// stepBacklogFactor times CheckpointBytes may wait for a checkpoint before steps that write much stop.
	stepBacklogFactor = 2
	stepLogFactor     = 4 // times CheckpointBytes: steps have the log emptied at that size, for it is space that they are after
	stalledPause      = 100 * time.Millisecond
	failedPause       = time.Minute

	freePagesMin     = 1024 // that are worth shortening the file unasked
	shrinkRounds     = 3    // the walks of one attempt: each may miss pages that others move
	shrinkBackoffMax = 720  // looks between two attempts that others defeat
)

// reclaimer takes the steps. It runs on the checkpointer's goroutine, so that it never outruns that.
type reclaimer struct {
	store *Store
	wake  chan struct{}
	graft atomic.Pointer[graft]

	mu      sync.Mutex   // guards what follows, up to the empty line
	space   sqlite.Space // of the last commit
	tables  map[string]bool
	asked   bool            // to pack tables, and to shorten the file
	working bool            // the fields below have work left
	resting bool            // an attempt to shorten the file has failed lately
	waiters []chan struct{} // closed when nothing is left that can be done

	pages    int // that the next step may read
	packer   *sqlite.Packer
	shrinker *sqlite.Shrinker
	rounds   int    // of shrinking that may follow
	aim      uint32 // the free pages that the shrinker may leave if it is to count as a success
	free     uint32 // pages at the last look
	backoff  int    // looks to let pass after an attempt has failed
	wait     int    // of these, still to pass
}

// load begins with a file that has been opened. The goroutine takes no step meanwhile.
func (r *reclaimer) load(conn *sqlite.Conn) error {
	if err := conn.BeginRead(); err != nil {
		return err
	}
	r.endGraft(r.graft.Swap(nil))
	r.pages = stepPages
	r.note(conn.Space())
	return conn.Rollback()
}

// note takes the space of a commit.
func (r *reclaimer) note(space sqlite.Space) {
	r.mu.Lock()
	r.space = space
	r.mu.Unlock()
	if space.Unlinked {
		r.nudge()
	}
}

// committed returns the space of the last commit.
func (r *reclaimer) committed() sqlite.Space {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.space
}

// ask is OpCompact.
func (r *reclaimer) ask(tables []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.asked = true; r.tables == nil {
		r.tables = map[string]bool{}
	}
	for _, table := range tables {
		r.tables[table] = true
	}
	r.nudge()
}

func (r *reclaimer) nudge() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// Reclaiming tells whether the store is giving space back, or is about to.
func (s *Store) Reclaiming() bool {
	r := &s.reclaimer
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.working || r.asked || r.space.Unlinked || r.space.Parked || !r.resting && r.worthShrinking(r.space)
}

// AwaitReclaimed returns when the store has given back what the entries so far have asked for, or an old
// snapshot keeps it from going on. It tells whether that is why.
func (s *Store) AwaitReclaimed(ctx context.Context) (stalled bool, err error) {
	r, done := &s.reclaimer, make(chan struct{})
	r.mu.Lock()
	r.waiters = append(r.waiters, done)
	r.mu.Unlock()
	r.nudge()
	select {
	case <-done:
		r.mu.Lock()
		working := r.working
		r.mu.Unlock()
		return s.checkpoint.pinned() && (working || s.checkpoint.excess() >= freePagesMin*sqlite.PageSize), s.Fault()
	case <-ctx.Done():
		return false, context.Cause(ctx)
	case <-s.checkpoint.quit:
		return false, ErrClosed
	}
}

// next takes on new work. It tells whether a step is due, or else after what time to ask again; 0 for when there is news.
func (r *reclaimer) next() (due bool, again time.Duration) {
	c := &r.store.checkpoint
	r.mu.Lock()
	if r.asked && r.packer == nil && r.shrinker == nil {
		r.packer, r.rounds = &sqlite.Packer{Tables: r.tables}, shrinkRounds
		r.asked, r.tables = false, nil
	}
	moves := r.packer != nil || r.shrinker != nil || r.rounds > 0 || r.space.Parked
	unlinked, waiters := r.space.Unlinked, r.waiters
	r.working, r.resting = moves, r.wait > 0
	r.mu.Unlock()
	switch g := r.graft.Load(); {
	case c.conn == nil: // the file is being replaced
		r.packer, r.shrinker = nil, nil
	case r.store.Fault() != nil:
	case g != nil:
		return unlinked || g.life.Err() != nil, 0
	case unlinked || moves && c.caughtUp():
		return true, 0
	case moves && !c.pinned():
		return false, stalledPause
	case moves:
		again = stalledPause
	case len(waiters) > 0:
		c.trim(true)
	}
	r.mu.Lock()
	r.waiters = r.waiters[len(waiters):]
	r.mu.Unlock()
	for _, done := range waiters {
		close(done)
	}
	return false, again
}

// step takes one, with the write token, which it gives back. It returns how long to pause, and the error of the work.
func (r *reclaimer) step(work func(*sqlite.Conn) error) (time.Duration, error) {
	s, began := r.store, time.Now()
	conn, before := s.fsm.applier.writer.conn, r.committed()
	s.readers.Stir()
	var space sqlite.Space
	err := survive(func() (err error) {
		space, err = commitStep(conn, work)
		return err
	})
	if err != nil {
		r.fail(err)
		s.checkpoint.unlock()
		return failedPause, err
	}
	s.showState(s.fsm.applier)
	r.note(space)
	s.checkpoint.resize(conn.WALBytes())
	s.checkpoint.unlock()
	pause := max(time.Since(began), stepPauseMin)
	if pause > stepTime {
		r.pages = max(r.pages/2, stepPagesMin)
	} else {
		r.pages = min(r.pages+stepPagesMin, stepPages)
	}
	s.reclaimSteps.Add(1)
	switch {
	case space.Pages < before.Pages:
		s.checkpoint.trim(true)
	case s.checkpoint.backlog() >= s.config.CheckpointBytes:
		s.checkpoint.background(min(stepLogFactor*s.config.CheckpointBytes, s.config.TruncateBytes))
	}
	return pause, nil
}

// fail follows a step that has failed, with the write token. Only a local fault stops the node: all nodes may lay out
// their pages alike, and would then meet any other error together.
func (r *reclaimer) fail(err error) {
	s := r.store
	if isUnforeseen(err) {
		s.config.OnUnforeseen()
		s.log.Error("a step that gives disk space back has failed, and is tried again later", "file", s.path, "error", err, "stack", stackOf(err))
		r.packer, r.shrinker, r.rounds = nil, nil, 0
		err = s.fsm.replaceWriter()
	}
	if err != nil {
		_ = s.fatal(fmt.Errorf("work on pages: %w", err))
	}
}

func commitStep(conn *sqlite.Conn, work func(*sqlite.Conn) error) (space sqlite.Space, err error) {
	if err := conn.BeginImmediate(); err != nil {
		return space, err
	}
	if err := work(conn); err != nil {
		return space, errors.Join(err, conn.Rollback())
	}
	space = conn.Space()
	return space, conn.Commit()
}

// work does what comes first.
func (r *reclaimer) work(conn *sqlite.Conn) error {
	before := conn.Space()
	switch g := r.graft.Load(); {
	case g != nil && g.life.Err() != nil:
		r.graft.Store(nil)
		return conn.Unpark()
	case g != nil || before.Unlinked:
		return conn.FreeUnlinked(r.pages)
	case r.packer != nil:
		done, err := r.packer.Step(conn, r.pages)
		if done {
			r.packer = nil
		}
		return err
	case r.shrinker == nil:
		r.shrinker, r.rounds, r.aim = new(sqlite.Shrinker), max(r.rounds-1, 0), before.Free/2+2*sqlite.SlackMin
	}
	done, err := r.shrinker.Step(conn, r.pages)
	if !done || err != nil {
		return err
	}
	after := conn.Space()
	if r.shrinker = nil; after.Pages+freePagesMin <= before.Pages {
		r.store.log.Info("database file shortened", "file", r.store.path, "bytes", int64(after.Pages)*sqlite.PageSize, "before", int64(before.Pages)*sqlite.PageSize)
	}
	switch {
	case after.Free <= r.aim:
		r.rounds, r.backoff = 0, 0
	case r.rounds == 0:
		r.backoff = min(2*r.backoff+1, shrinkBackoffMax)
		r.wait = r.backoff
	}
	return nil
}

// look decides, once in an agePeriod, whether to shorten the file unasked. Free pages that writes are using up are left to them.
func (r *reclaimer) look() {
	space := r.committed()
	stays := r.free > 0 && space.Free >= r.free-r.free/16
	if r.free = 0; r.wait > 0 {
		r.wait--
	} else if r.shrinker == nil && r.worthShrinking(space) {
		if r.free = space.Free; stays || r.store.config.DiskIsShort() {
			r.rounds = shrinkRounds
		}
	}
}

// worthShrinking tells whether enough of a file is free. An older release would never find parked pages.
func (r *reclaimer) worthShrinking(space sqlite.Space) bool {
	return space.Free >= freePagesMin && r.store.MovesPages() && (space.Free >= space.Pages/8 || r.store.config.DiskIsShort())
}

// graftStep has the reclaimer take a step, and pauses.
func (s *Store) graftStep(ctx context.Context, work func(*sqlite.Conn) error) error {
	c, pause := &s.checkpoint, time.Duration(0)
	err := c.do(func() (err error) {
		if c.conn == nil || ctx.Err() != nil {
			return cmp.Or(context.Cause(ctx), errGraftGone)
		}
		select {
		case c.token <- struct{}{}:
		case <-c.quit:
			return ErrClosed
		}
		if err := s.Fault(); err != nil {
			c.unlock()
			return err
		}
		pause, err = s.reclaimer.step(work)
		return cmp.Or(s.Fault(), err)
	})
	if err != nil {
		return err
	}
	select {
	case <-time.After(pause):
	case <-ctx.Done():
	}
	return context.Cause(ctx)
}
