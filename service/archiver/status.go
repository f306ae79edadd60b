package archiver

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"polyreme/archive"
	"polyreme/archive/store"
	"polyreme/raftlog"
)

// lateAfter is how long a write may wait for the archive before the nodes warn.
const lateAfter = 10 * time.Second

// Status is how the archive is doing, as its writer has told last.
type Status struct {
	Location string `json:"location"`
	Node     string `json:"node"`          // the name of the one that writes
	Key      string `json:"key,omitempty"` // the fingerprint of that which encrypts

	Newest archive.Position `json:"newest,omitzero"` // that can be restored
	State  archive.Position `json:"state,omitzero"`  // the newest
	Proof  archive.Proof    `json:"proof,omitzero"`

	Shipped raftlog.Index `json:"shipped_index"`          // the end of the log in the archive
	Covered raftlog.Index `json:"covered_index"`          // all that clients have written up to here can be restored
	Waiting time.Time     `json:"waiting_since,omitzero"` // the time of the oldest write that is known to wait for the archive

	Error        string    `json:"error,omitempty"` // one of the failures since FailingSince
	FailingSince time.Time `json:"failing_since,omitzero"`
	ExpiryError  string    `json:"expiry_error,omitempty"` // of the last expiry
}

// Lag returns for how long a write has been waiting for the archive, or may have been.
func (s Status) Lag() (lag time.Duration) {
	for _, since := range []time.Time{s.Waiting, s.FailingSince} {
		if !since.IsZero() {
			lag = max(lag, time.Since(since))
		}
	}
	return lag
}

// Warnings say what an operator has to act on. The same trouble has the same text.
func (a *Archiver) Warnings() (all []string) {
	s := a.Status()
	switch {
	case s.Error != "":
		all = append(all, "the archive fails: "+s.Error)
	case s.Lag() > lateAfter:
		all = append(all, fmt.Sprintf("writes wait for the archive for more than %v: its store is slow, or does not answer", lateAfter))
	}
	if s.Proof.Failure != "" {
		all = append(all, "the verification of the archive has failed: "+s.Proof.Failure)
	}
	if s.ExpiryError != "" {
		all = append(all, "the archive grows, for nothing expires: "+s.ExpiryError)
	}
	if s.Node != "" && s.Key != a.key {
		all = append(all, "this node has another key for the archive than the one that writes it, and could not take over: see POLYREME_ARCHIVE_KEY")
	}
	return all
}

// Needed returns the first entry of the log that the archive still needs, 0 for none.
func (a *Archiver) Needed() raftlog.Index {
	if shipped := a.heard.Load().Shipped; shipped > 0 {
		return shipped + 1
	}
	return 0
}

// Failures counts the attempts of this node's workers that have failed.
func (a *Archiver) Failures() uint64 { return a.failures.Load() }

// Requests counts what they have asked of the store.
func (a *Archiver) Requests() uint64 { return a.requests.Load() }

// job is a part of the work that can fail by itself.
type job int

const (
	logJob job = iota // with the opening of the archive
	stateJob
	jobs
)

// report is the Status of a worker. Its methods may be called from any goroutine.
type report struct {
	log      *slog.Logger
	failures *atomic.Uint64

	mu       sync.Mutex // guards what follows
	now      Status
	troubles [jobs]trouble
}

// trouble is a run of failures.
type trouble struct {
	since time.Time
	text  string    // of one of them. It stays for a minute, for a warning is known by its text
	told  time.Time // when that has happened
}

func (r *report) update(change func(*Status)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.now)
}

func (r *report) status() Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.now
	s.Error, s.FailingSince = "", time.Time{}
	for _, t := range r.troubles {
		if s.Error == "" {
			s.Error, s.FailingSince = t.text, t.since
		}
	}
	return s
}

// tell notes how an attempt has ended, unless the worker has.
func (r *report) tell(ctx context.Context, j job, err error) {
	if ctx.Err() != nil {
		return
	}
	r.mu.Lock()
	was := r.troubles[j]
	news := err != nil && time.Since(was.told) > time.Minute
	if err == nil {
		r.troubles[j] = trouble{}
	} else if r.failures.Add(1); news {
		r.troubles[j] = trouble{cmp.Or(was.since, time.Now()), err.Error(), time.Now()}
	}
	r.mu.Unlock()
	if news {
		r.log.Error("the archive fails: writes go on, and it is tried again", "err", err)
	} else if err == nil && was.text != "" {
		r.log.Info("the archive works again", "after", time.Since(was.since).Round(time.Second))
	}
}

// countRequests puts a counter around each store that is opened.
func (a *Archiver) countRequests() {
	inner := a.config.Options.Wrap
	a.config.Options.Wrap = func(s store.Store) store.Store {
		if inner != nil {
			s = inner(s)
		}
		return counted{s, &a.requests}
	}
}

type counted struct {
	store.Store
	requests *atomic.Uint64
}

func (c counted) Put(ctx context.Context, name string, data []byte) error {
	c.requests.Add(1)
	return c.Store.Put(ctx, name, data)
}

func (c counted) Get(ctx context.Context, name string) ([]byte, error) {
	c.requests.Add(1)
	return c.Store.Get(ctx, name)
}

func (c counted) List(ctx context.Context, folder, after string) iter.Seq2[store.Object, error] {
	c.requests.Add(1)
	return c.Store.List(ctx, folder, after)
}

func (c counted) Delete(ctx context.Context, name string) error {
	c.requests.Add(1)
	return c.Store.Delete(ctx, name)
}
