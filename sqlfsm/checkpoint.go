package sqlfsm

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"polyreme/raftlog/durable"
	"polyreme/sqlfsm/readers"
	"polyreme/sqlfsm/sqlite"
)

// checkpointer moves the write-ahead log into the database file in the
// background, and ends readers that keep it from being reused. On its timer it also
// closes connections that nobody needed lately, and empties page caches where nothing is
// written. Between checkpoints it lets the reclaimer take its steps.
//
// A passive checkpoint runs beside the writer and all readers; when it has
// copied everything and no reader needs the log, the next write starts the log
// over, so in the usual case that is all there is. Readers that overlap without
// a gap keep the log growing; then, beyond Config.TruncateBytes, leases are
// held up for a moment and the log is emptied under the write token. Its file is cut
// later, in steps.
//
// One goroutine owns the connection; others ask it through requests.
type checkpointer struct {
	store *Store
	conn  *sqlite.Conn

	// token is held by a group while it is applied and by a checkpoint that
	// needs the write lock: neither ever sees the other's lock.
	token chan struct{}

	truncateAt int64 // size at which a truncation is tried again
	heldAt     int64 // size at which the writer waited; the applying goroutine's
	trickled   int64 // size at the last trickle
	trimmedAt  int64 // size at the last look for space to give back
	scrubbing  scrubbing
	resting    resting

	size atomic.Int64 // bytes of the log after the last commit
	done atomic.Int64 // bytes of it that are in the database file

	passives, truncations, scrubbed atomic.Uint64

	wake     chan struct{}
	requests chan request
	quit     chan struct{}
	stop     sync.Once
	ended    sync.WaitGroup
}

// request is work for the checkpoint goroutine.
type request struct {
	run  func() error
	done chan error
}

const (
	agePeriod        = 5 * time.Second        // how often the readers' age is looked at
	drainTimeMax     = 100 * time.Millisecond // how long leases are held up for a truncation
	holdTimeMax      = 100 * time.Millisecond // how long the writer waits for a checkpoint
	overlapAgeMax    = time.Second            // an older lease makes a truncation pointless
	readersEndedStep = 2                      // divides the age from which leases end when the log is too large
	idleFactor       = 2                      // times CheckpointBytes that the file of an idle log keeps
	backlogFactor    = 8                      // times CheckpointBytes that the writer may be ahead
	streamLogFactor  = 4                      // a snapshot stream may hold that many times LogBytesMax
)

// start opens the connection and the goroutine.
func (c *checkpointer) start(s *Store) error {
	c.store = s
	c.token = make(chan struct{}, 1)
	c.wake = make(chan struct{}, 1)
	c.requests = make(chan request)
	c.quit = make(chan struct{})
	if err := c.open(); err != nil {
		return err
	}
	c.ended.Go(c.loop)
	return nil
}

func (c *checkpointer) open() error {
	conn, err := c.store.open(sqlite.Config{CacheKiB: 64})
	if err != nil {
		return fmt.Errorf("open checkpoint connection: %w", err)
	}
	c.conn = conn
	c.scrubbing = scrubbing{next: 1}
	return nil
}

func (c *checkpointer) lock()   { c.token <- struct{}{} }
func (c *checkpointer) unlock() { <-c.token }

// grown notes the size of the log after a commit. The applying goroutine calls
// it, without the token.
func (c *checkpointer) grown(bytes int64) {
	c.resize(bytes)
	due := c.store.config.CheckpointBytes
	if c.backlog() < due {
		return
	}
	select {
	case c.wake <- struct{}{}:
	default:
	}
	c.hold(bytes, due)
}

// resize notes the size of the log.
func (c *checkpointer) resize(bytes int64) {
	c.size.Store(bytes)
	if done := c.done.Load(); bytes < done {
		c.done.CompareAndSwap(done, 0) // the log started over
	}
}

// backlog is how much of the log is not in the database file.
func (c *checkpointer) backlog() int64 { return c.size.Load() - c.done.Load() }

// caughtUp tells whether the backlog is small, after a checkpoint if need be.
func (c *checkpointer) caughtUp() bool {
	most := stepBacklogFactor * c.store.config.CheckpointBytes
	return c.backlog() < most || c.copyPages() && c.backlog() < most
}

// pinned tells whether a reader is so old that to wait for it is pointless.
func (c *checkpointer) pinned() bool {
	oldest := c.store.readers.Oldest()
	return !oldest.IsZero() && time.Since(oldest) > overlapAgeMax
}

// hold lets the writer wait for a checkpoint when it runs away from the
// background: once for each backlog, for readers may keep it from shrinking. All writes wait
// with it, and so it goes on after holdTimeMax unless the log is too large.
func (c *checkpointer) hold(bytes, due int64) {
	if bytes < c.heldAt {
		c.heldAt = 0
	}
	if bytes-max(c.done.Load(), c.heldAt) < backlogFactor*due {
		return
	}
	c.heldAt = bytes
	var over <-chan time.Time
	if bytes < c.store.config.LogBytesMax {
		over = time.After(holdTimeMax)
	}
	r := request{func() error { c.copyPages(); return nil }, make(chan error, 1)}
	for requests := c.requests; ; requests = nil {
		select {
		case requests <- r:
			continue
		case <-r.done:
		case <-over:
		case <-c.quit:
		}
		return
	}
}

func (c *checkpointer) loop() {
	ticker := time.NewTicker(agePeriod)
	defer ticker.Stop()
	reclaimer := &c.store.reclaimer
	var pause <-chan time.Time // of the reclaimer
	for {
		var turn chan<- struct{}
		if pause == nil {
			if due, again := reclaimer.next(); due {
				turn = c.token
			} else if again > 0 {
				pause = time.After(again)
			}
		}
		select {
		case turn <- struct{}{}:
			rest, _ := reclaimer.step(reclaimer.work) // which has dealt with its error
			pause = time.After(rest)
		case <-pause:
			pause = nil
		case <-reclaimer.wake:
		case <-c.quit:
			return
		case r := <-c.requests:
			r.done <- r.run()
		case <-c.wake:
			c.background(c.store.config.TruncateBytes)
		case <-ticker.C:
			c.limitReaders()
			c.store.readers.Trim()
			c.scrub()
			c.rest()
			c.trim(false)
			reclaimer.look()
		}
	}
}

// do runs a function on the goroutine, between checkpoints.
func (c *checkpointer) do(run func() error) error {
	r := request{run, make(chan error, 1)}
	select {
	case c.requests <- r:
		return <-r.done
	case <-c.quit:
		return ErrClosed
	}
}

// close ends the goroutine and closes the connection.
func (c *checkpointer) close() error {
	c.stop.Do(func() { close(c.quit) })
	c.ended.Wait()
	if c.conn == nil {
		return nil
	}
	err := c.conn.Close()
	c.conn = nil
	return err
}

// background does what the log's size asks for, and empties a log that has reached a limit.
func (c *checkpointer) background(limit int64) {
	if !c.copyPages() {
		return
	}
	if c.store.config.DiskIsShort() {
		limit = min(limit, c.store.config.CheckpointBytes)
	}
	if err := c.shorten(limit); err != nil {
		_ = c.store.fatal(err)
		return
	}
	c.limitReaders()
}

// copyPages is a passive checkpoint whose failure stops the node. It tells whether that goes on.
func (c *checkpointer) copyPages() bool {
	if c.conn == nil || c.store.Fault() != nil {
		return false
	}
	_, err := c.passive()
	if err != nil {
		_ = c.store.fatal(err)
	}
	return err == nil
}

// shorten truncates a log that is too large. A truncation that readers
// prevented is tried again only when the log has grown by as much again: each
// try holds up new readers.
func (c *checkpointer) shorten(limit int64) error {
	size := c.size.Load()
	if size < limit {
		c.truncateAt = 0
	}
	if size < max(limit, c.truncateAt) {
		return nil
	}
	c.truncateAt = size + limit
	return c.empty(limit)
}

// empty truncates the log if the readers let it, and leaves its file so many bytes.
func (c *checkpointer) empty(keep int64) error {
	for again := true; again; {
		err := c.truncate()
		if err == nil {
			again, err = c.conn.CutFile()
		}
		if err != nil {
			return err
		}
	}
	return c.cut(keep)
}

// trim shortens the two files where they are longer than they need be: the database after it has shrunk, and the log
// after a long reader or a large write. Unless it is to do so now, it leaves a busy log the length that it may soon need again.
func (c *checkpointer) trim(now bool) {
	config, size := &c.store.config, c.size.Load()
	idle := size-c.trimmedAt < config.CheckpointBytes/8 && size >= c.trimmedAt
	c.trimmedAt = size
	keep := config.TruncateBytes
	if idle || config.DiskIsShort() {
		keep = idleFactor * config.CheckpointBytes
	}
	if !now && fileSize(c.store.path+"-wal") <= keep && c.excess() <= 0 || !c.copyPages() {
		return
	}
	if now || keep < config.TruncateBytes {
		keep = 0
	}
	if err := c.empty(keep); err != nil {
		_ = c.store.fatal(err)
	}
}

// cut shortens the log's file to a length, as far as that is not in use. It lets the writer in between its steps, and stops before that would have to wait for a checkpoint.
func (c *checkpointer) cut(keep int64) error {
	length := fileSize(c.store.path + "-wal")
	if length <= max(keep, c.size.Load()) {
		return nil
	}
	if err := c.conn.SyncWAL(); err != nil {
		return err
	}
	for more := true; more; more = more && length > keep && c.backlog() < backlogFactor/2*c.store.config.CheckpointBytes {
		select {
		case c.token <- struct{}{}:
		case <-time.After(drainTimeMax):
			return nil
		}
		var err error
		length = max(keep, length-durable.FreedBytes)
		more, err = c.conn.CutWAL(length)
		if c.unlock(); err != nil && sqlite.Classify(err) != sqlite.Busy {
			return err
		}
	}
	return nil
}

// excess is by how much the database file is longer than its pages.
func (c *checkpointer) excess() int64 {
	return fileSize(c.store.path) - int64(c.store.reclaimer.committed().Pages)*sqlite.PageSize
}

// fileSize is 0 where it is not known.
func fileSize(path string) int64 {
	info, err := os.Stat(path)
	if err != nil {
		return 0
	}
	return info.Size()
}

// passive copies what can be copied now and tells whether that was all.
func (c *checkpointer) passive() (bool, error) {
	c.trickle()
	log, copied, err := c.conn.Checkpoint(sqlite.CheckpointPassive)
	if err != nil {
		if sqlite.Classify(err) == sqlite.Busy {
			return false, nil
		}
		return false, fmt.Errorf("checkpoint: %w", err)
	}
	c.passives.Add(1)
	if log > 0 {
		c.done.Store(int64(copied) * (sqlite.PageSize + frameHeaderBytes))
	}
	c.scrubbing.settled = c.scrubbing.settled || log == copied
	return log == copied, nil
}

// trickle has the disk take what is new in the log, which the checkpoint will sync.
func (c *checkpointer) trickle() {
	size := c.size.Load()
	if size < c.trickled {
		c.trickled = 0
	}
	durable.Trickle(c.store.path+"-wal", c.trickled, size)
	c.trickled = size
}

// frameHeaderBytes is what each page costs more in the log.
const frameHeaderBytes = 24

// truncate empties the log if the readers let it.
func (c *checkpointer) truncate() error {
	pool := c.store.readers
	if c.pinned() {
		return nil
	}
	if c.backlog() >= c.store.config.CheckpointBytes/8 { // it has come during the last checkpoint, which was long
		if _, err := c.passive(); err != nil {
			return err
		}
	}
	drained := pool.Pause()
	defer pool.Resume()
	select {
	case <-drained:
	case <-time.After(drainTimeMax):
		return nil
	case <-c.quit:
		return nil
	}
	select {
	case c.token <- struct{}{}:
	case <-time.After(drainTimeMax): // a group takes long, and readers are held up
		return nil
	}
	defer c.unlock()
	pool.Stir()
	defer pool.Settle()
	err := c.conn.EmptyWAL()
	switch {
	case err == nil:
		c.size.Store(0)
		c.done.Store(0)
		c.truncateAt, c.trickled = 0, 0
		c.truncations.Add(1)
		return nil
	case sqlite.Classify(err) == sqlite.Busy:
		return nil
	}
	return fmt.Errorf("checkpoint: %w", err)
}

// limitReaders ends readers that are too old, or, when the log is too large,
// the older ones first.
func (c *checkpointer) limitReaders() {
	config := &c.store.config
	now := time.Now()
	limit := config.SnapshotAgeMax
	if c.size.Load() > config.LogBytesMax {
		if oldest := c.store.readers.Oldest(); !oldest.IsZero() {
			limit = min(limit, now.Sub(oldest)/readersEndedStep)
		}
	}
	streams := c.size.Load() > streamLogFactor*config.LogBytesMax
	n := c.store.readers.EndWhere(readers.ErrSnapshotTooOld, func(l *readers.Lease) bool {
		if l.Stream {
			return streams
		}
		return now.Sub(l.Began()) > limit
	})
	if n > 0 {
		c.store.log.Warn("ended readers with old snapshots", "readers", n, "log bytes", c.size.Load())
	}
}

// harden makes the state that is committed now survive a power cut: all that is
// in the log goes to the database file, or, where readers hold some of it back,
// the log itself is made durable. Either way the file can never be found behind
// this state again: SQLite reuses the log only after it has copied and synced
// all of it.
func (c *checkpointer) harden() error {
	return c.store.mustSucceed(c.do(func() error {
		if c.conn == nil {
			return ErrClosed
		}
		complete, err := c.passive()
		if err != nil || complete {
			return err
		}
		return syncFile(c.store.path + "-wal")
	}))
}

// mustSucceed stops the node when a sync has failed, unless the store is closed. The kernel may
// have dropped the pages, and would call the next attempt a success.
func (s *Store) mustSucceed(err error) error {
	if err == nil || errors.Is(err, ErrClosed) || s.closed.Load() {
		return err
	}
	return s.fatal(err)
}

// syncFile makes a file and its name durable. SQLite keeps no locks on the
// log's file, which a second descriptor would drop when it closes.
func syncFile(path string) error {
	for _, name := range []string{path, filepath.Dir(path)} {
		f, err := os.Open(name)
		if err != nil {
			return err
		}
		if err := errors.Join(f.Sync(), f.Close()); err != nil {
			return fmt.Errorf("sync %s: %w", name, err)
		}
	}
	return nil
}
