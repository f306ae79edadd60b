package advisorylock

import (
	"context"
	"errors"
	"slices"
	"time"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/advisory"
)

// Session is what a session knows of its advisory locks. The state machine knows
// that the session has a lock; how often it asked for it, and which of that ends
// with the transaction, only the session knows. So only the first request for a
// lock and its last release go through the log.
type Session struct {
	Client
	Holders *Holders
	PID     int64
	// Leased is what the statement that runs reads with, or nil.
	Leased *sqlfsm.Reader

	number int64 // of the session as a holder; 0 until it asks for a lock
	held   map[raftlog.AdvisoryLock]*heldLock
}

// Client is the session's client.
type Client interface {
	// Running is the context of the statement that runs.
	Running() context.Context
	// Log has an operation applied.
	Log(ctx context.Context, op raftlog.Operation) (raftlog.Result, error)
	// Wait waits until a lock that was asked for is the holder's, within lock_timeout. stop ends it.
	Wait(ctx context.Context, stop <-chan struct{}, holder raftlog.AdvisoryHolder, lock raftlog.AdvisoryLock) error
	// Requests are those of the transaction in progress, nil without one.
	Requests() *[]raftlog.AdvisoryLock
	Warn(e *pgerr.Error)
	// Terminate ends the session.
	Terminate(why *pgerr.Error)
}

// heldLock is how often a lock was asked for.
type heldLock struct {
	session     int
	transaction int // the transaction's locks have it as often
}

// releaseLimit bounds how long the end of a transaction waits for its locks to be
// released. When that fails the session ends, and with it all of its locks.
const releaseLimit = 10 * time.Second

// Call runs the function with PostgreSQL's prosrc name. known is false where it is
// none on advisory locks.
func (a *Session) Call(function string, args []types.Value) (result types.Value, known bool, err error) {
	ctx, void := a.Running(), types.TextValue("")
	if function == "pg_advisory_unlock_all" {
		return void, true, a.UnlockAll(ctx)
	}
	call, known := CallOf(function, args)
	if !known {
		return result, false, nil
	}
	if call.Unlock {
		done, err := a.unlock(ctx, call.Lock)
		return types.BoolValue(done), true, err
	}
	got, err := a.takeLock(ctx, &call)
	if call.Try {
		return types.BoolValue(got), true, err
	}
	return void, true, err
}

// takeLock asks for a lock once more and tells whether the session has it now.
func (a *Session) takeLock(ctx context.Context, call *Call) (bool, error) {
	h := a.held[call.Lock]
	if h == nil {
		got, err := a.Acquire(ctx, call)
		if err != nil || !got {
			return false, err
		}
		h = a.hold(call.Lock)
	}
	if requests := a.Requests(); call.Transaction && requests != nil {
		h.transaction++
		*requests = append(*requests, call.Lock)
	} else {
		h.session++
	}
	return true, nil
}

// hold notes that the session has a lock now.
func (a *Session) hold(l raftlog.AdvisoryLock) *heldLock {
	if a.held == nil {
		a.held = map[raftlog.AdvisoryLock]*heldLock{}
	}
	h := &heldLock{}
	a.held[l] = h
	return h
}

// Acquire has the lock granted in the log, and waits for it unless the call only
// tries.
func (a *Session) Acquire(ctx context.Context, call *Call) (bool, error) {
	if a.number == 0 {
		a.number = a.Holders.Enter(a.Terminate)
	}
	action := raftlog.AdvisoryWait
	if call.Try {
		action = raftlog.AdvisoryTry
	}
	answer, err := a.propose(ctx, action, call.Lock)
	if err != nil || answer == raftlog.AdvisoryRefused {
		return false, err
	}
	if answer == raftlog.AdvisoryQueued {
		err = a.waitLock(ctx, call.Lock)
	}
	if err == nil {
		err = context.Cause(ctx) // the client is told that the statement was canceled
	}
	if err != nil {
		return false, a.leaveQueue(call.Lock, err)
	}
	return true, nil
}

// waitLock waits in the queue.
func (a *Session) waitLock(ctx context.Context, l raftlog.AdvisoryLock) error {
	var stop <-chan struct{}
	if a.Leased != nil {
		stop = a.Leased.Ended()
	}
	err := a.Wait(ctx, stop, a.holder(), l)
	if errors.Is(err, advisory.ErrStopped) {
		return a.Leased.Err(err)
	}
	return err
}

// leaveQueue gives up a lock that was waited for, and that may have been granted
// meanwhile.
func (a *Session) leaveQueue(l raftlog.AdvisoryLock, why error) error {
	if errors.Is(why, advisory.ErrLost) {
		return a.Lose()
	}
	if err := a.giveBack([]raftlog.AdvisoryLock{l}); err != nil {
		return err
	}
	return why
}

// unlock is pg_advisory_unlock: of what the session locked for itself.
func (a *Session) unlock(ctx context.Context, l raftlog.AdvisoryLock) (bool, error) {
	h := a.held[l]
	if h == nil || h.session == 0 {
		a.Warn(pgerr.New(pgerr.Warning, "you don't own a lock of type %s", l.Mode()))
		return false, nil
	}
	if h.session+h.transaction > 1 {
		h.session--
		return true, nil
	}
	if err := a.release(ctx, []raftlog.AdvisoryLock{l}); err != nil {
		return false, err
	}
	delete(a.held, l)
	return true, nil
}

// UnlockAll is pg_advisory_unlock_all: locks of the transaction stay.
func (a *Session) UnlockAll(ctx context.Context) error {
	var gone []raftlog.AdvisoryLock
	for l, h := range a.held {
		if h.transaction == 0 && !l.Temporary {
			gone = append(gone, l)
		}
	}
	if len(gone) > 0 {
		if err := a.release(ctx, gone); err != nil {
			return err
		}
	}
	for _, l := range gone {
		delete(a.held, l)
	}
	for l, h := range a.held {
		if !l.Temporary {
			h.session = 0
		}
	}
	return nil
}

// giveBack releases locks whatever becomes of the client's statement.
func (a *Session) giveBack(locks []raftlog.AdvisoryLock) error {
	ctx, done := context.WithTimeout(context.Background(), releaseLimit)
	defer done()
	err := a.release(ctx, locks)
	if err != nil {
		return a.Lose()
	}
	return nil
}

// release gives locks back. All must be there still.
func (a *Session) release(ctx context.Context, locks []raftlog.AdvisoryLock) error {
	n, err := a.propose(ctx, raftlog.AdvisoryRelease, locks...)
	if err == nil && n != int64(len(locks)) {
		return a.Lose()
	}
	return err
}

// propose has an operation on locks applied and returns its answer. When
// it cannot be known whether it was, the session ends, and its locks with it.
func (a *Session) propose(ctx context.Context, action raftlog.AdvisoryAction, locks ...raftlog.AdvisoryLock) (int64, error) {
	request := raftlog.Advisory{Action: action, Holder: a.holder(), PID: a.PID, Holds: a.holdsLocks(), Locks: locks}
	result, err := a.Log(ctx, request.Operation())
	switch {
	case pgerr.Code(err) == pgerr.TransactionResolutionUnknown:
		fatal := *pgerr.From(err)
		fatal.Severity = "FATAL"
		a.Terminate(&fatal)
		return 0, &fatal
	case err != nil:
		return 0, err
	case result.Status == raftlog.Applied && len(result.Statements) == 1:
		return result.Statements[0].Changed, nil
	}
	return 0, result.Unexpected()
}

// holdsLocks tells whether the session believes to have a lock.
func (a *Session) holdsLocks() bool { return len(a.held) > 0 }

// Guard makes e a transaction that is refused where the session has lost its
// locks without knowing it yet.
func (a *Session) Guard(e *raftlog.Entry) {
	if a.holdsLocks() && e.Control() == 0 && len(e.Operations) > 0 {
		request := raftlog.Advisory{Action: raftlog.AdvisoryGuard, Holder: a.holder()}
		e.Operations = append(slices.Clip(e.Operations), request.Operation())
	}
}

// Lose ends the session: what it believed to have it has not.
func (a *Session) Lose() error {
	a.Terminate(advisory.ErrLost)
	return advisory.ErrLost
}

func (a *Session) holder() raftlog.AdvisoryHolder {
	return a.Holders.Holder(a.number)
}

// Keep notes a lock that the session has got by Acquire, for as long as it lasts.
func (a *Session) Keep(l raftlog.AdvisoryLock) { a.hold(l).session++ }

// Drop forgets such a lock and releases it.
func (a *Session) Drop(l raftlog.AdvisoryLock) error {
	delete(a.held, l)
	return a.giveBack([]raftlog.AdvisoryLock{l})
}

// Return releases what a transaction has asked for and nothing else has.
func (a *Session) Return(requests []raftlog.AdvisoryLock) {
	var gone []raftlog.AdvisoryLock
	for _, l := range requests {
		h := a.held[l]
		if h.transaction--; h.session+h.transaction == 0 {
			delete(a.held, l)
			gone = append(gone, l)
		}
	}
	if len(gone) > 0 {
		a.giveBack(gone) // a failure ends the session
	}
}

// Close leaves all locks to be released.
func (a *Session) Close() {
	if a.number != 0 {
		a.Holders.Leave(a.number, a.holdsLocks())
	}
}
