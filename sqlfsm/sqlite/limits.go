package sqlite

import (
	"sync"
	"sync/atomic"
	"time"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/types"
)

// progressPeriod is the number of VM steps between two calls of the progress
// handler. It is part of what makes the step limit deterministic: every node
// uses the same.
const progressPeriod = 250

// bounds are what the statements of a connection may use, and whom they wait for.
type bounds struct {
	stepMax  int64 // VM steps a statement may use; 0 unlimited
	progress int32 // VM steps between two calls of the progress handler; 0 none
	pacer    Pacer
	paced    bool // the Pacer knows of the running statement

	meter       types.Meter // of functions
	workLeft    int64       // of their share, without the portion that the meter has
	workLimited bool
	worked      int64 // all that was given to the meter, and the steps of statements
	stepped     int64 // these
}

// interruption is how others end a connection's statements.
type interruption struct {
	interrupted atomic.Bool
	wake        chan struct{} // capacity 1: has a value after Interrupt
	// closeMu guards the connection against Interrupt while Close runs.
	closeMu sync.Mutex
}

// Interrupt ends the running statement, and fails every later one until
// ClearInterrupt. It may be called from any goroutine. Never use it on a
// connection that applies the log: an interrupted write rolls back its whole
// transaction.
func (c *Conn) Interrupt() {
	c.interrupted.Store(true)
	select {
	case c.wake <- struct{}{}:
	default:
	}
	c.closeMu.Lock()
	defer c.closeMu.Unlock()
	if c.db != 0 {
		lib.Xsqlite3_interrupt(c.tls, c.db)
	}
}

func errInterrupted() error {
	return &Error{Code: lib.SQLITE_INTERRUPT, Extended: lib.SQLITE_INTERRUPT, Message: "interrupted", Offset: -1, cause: ErrInterrupted}
}

// Interrupted returns the error with which a statement would fail for Interrupt, or nil.
func (c *Conn) Interrupted() error {
	if c.interrupted.Load() {
		return errInterrupted()
	}
	return nil
}

// ClearInterrupt makes the connection usable again after Interrupt.
func (c *Conn) ClearInterrupt() { c.interrupted.Store(false) }

// SetVMStepLimit bounds each later execution of a statement to about n steps
// of SQLite's virtual machine, rounded up to a multiple of 250; 0 lifts the
// bound. The statement that exceeds it fails with ErrStepLimit at the same
// step on every node.
func (c *Conn) SetVMStepLimit(n int64) {
	c.stepMax = n
	c.watch()
}

// watch installs or removes the progress handler.
func (c *Conn) watch() {
	want := int32(0)
	switch {
	case c.stepMax > 0 || c.overlay != nil:
		want = progressPeriod
	case c.pacer != nil:
		want = pacePeriod
	}
	if want == c.progress {
		return
	}
	c.progress = want
	if want == 0 {
		lib.Xsqlite3_progress_handler(c.tls, c.db, 0, 0, 0)
		return
	}
	if c.hooks.progress == nil {
		c.hooks.progress = func(*libc.TLS, uintptr) int32 { return c.tick() }
	}
	lib.Xsqlite3_progress_handler(c.tls, c.db, want, funcPointer(c.hooks.progress), 0)
}

// tick is the progress handler: not 0 ends the statement.
func (c *Conn) tick() int32 {
	if c.interrupted.Load() {
		c.fault = ErrInterrupted
		return 1
	}
	if at[lib.Tsqlite3](c.db).FpParse != 0 {
		return 0 // a statement is compiled: only nodes that do not have it in their cache do that
	}
	if c.workLimited {
		c.workLeft += progressPeriod * workPerStep
	}
	c.worked += progressPeriod * workOfStep
	c.stepped += progressPeriod
	if c.current == nil {
		return 0
	}
	c.current.ticks++
	c.growTransients()
	if c.paceStep(); c.interrupted.Load() {
		c.fault = ErrInterrupted
		return 1
	}
	if c.stepMax == 0 {
		return 0
	}
	if c.current.ticks*progressPeriod >= c.stepMax {
		c.fault = ErrStepLimit
		return 1
	}
	return 0
}

// SetBusyTimeout makes statements wait for a lock that another connection holds,
// at most for the time, before they answer Busy. Without it they answer at once.
func (c *Conn) SetBusyTimeout(wait time.Duration) {
	lib.Xsqlite3_busy_timeout(c.tls, c.db, int32(wait.Milliseconds()))
}
