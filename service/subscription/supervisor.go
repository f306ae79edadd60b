// Package subscription runs the subscriptions of all databases, on the leader (docs/decisions/0120).
//
// Each enabled subscription has one worker. It reads the publisher's stream and changes the rows by statements of a session, many of the
// publisher's transactions in one of its own.
//
// # Invariants
//
//  1. Every commit of a worker moves the subscription's origin, on the condition that the worker knows of all earlier moves. So the tables have
//     exactly the transactions before the origin's LSN, also if an old leader goes on or the outcome of a commit is unknown.
//  2. The publisher is told only of what has been committed here.
//  3. Rows are copied only while the origin stands at the LSN of the snapshot that they are read from (copy.go).
package subscription

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"polyreme/logical/changes"
	"polyreme/logical/publisher"
	"polyreme/pgsql/catalog"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/database"
)

// Session is how a worker changes its database. Its statements form one transaction until Commit or Rollback.
type Session interface {
	PID() uint32
	// Change runs a statement that changes rows.
	Change(ctx context.Context, sql string, params []publisher.Datum) error
	// Copy runs a COPY FROM STDIN with all of its data.
	Copy(ctx context.Context, sql string, data []byte) error
	// Commit ends the transaction, if there is one, together with a move of its origin.
	Commit(ctx context.Context, move raftlog.Origin) error
	Rollback()
	// Forget drops the prepared statements, whose parameters keep the types that their columns had.
	Forget()
	// Alter runs a statement as a transaction of its own.
	Alter(ctx context.Context, sql string) error
	Close()
}

// Config is what a Supervisor needs.
type Config struct {
	Databases *database.Registry
	Dial      publisher.Dial
	// Open begins a session of a role in a database. The session calls end when somebody terminates it.
	Open func(ctx context.Context, database string, role *catalog.Role, end func(why error)) (Session, error)
}

// Key names a subscription in the cluster, by OIDs.
type Key struct{ Database, Subscription uint32 }

// Status is what the leader knows of a subscription.
type Status struct {
	Key
	PID     uint32 // of the worker's session; 0 while it does not stream
	Copying uint32 // the table whose rows it copies, or 0

	Reached   changes.LSN // All of the publisher's transactions before it are committed here.
	ReachedAt time.Time
	SentAt    int64 // of the last message, by the publisher's clock, in microseconds since 2000-01-01

	ApplyErrors, CopyErrors int64
	Reset                   time.Time    // of these two
	Failure                 *pgerr.Error // that has stopped it, until it gets on again
	failedAt                changes.LSN  // where the last transaction that could not be applied commits
}

// Supervisor starts and stops the workers of a node.
type Supervisor struct {
	config  Config
	stop    context.CancelFunc
	running sync.WaitGroup
	workers map[Key]*worker // Only the goroutine of supervise uses it.

	mu       sync.Mutex // guards statuses and what they point to
	statuses map[Key]*Status
}

// The pauses between two looks, without subscriptions and with some.
const idlePause, busyPause = time.Second, 50 * time.Millisecond

// Start starts a Supervisor, which runs until Close.
func Start(config Config) *Supervisor {
	s := &Supervisor{config: config, workers: map[Key]*worker{}, statuses: map[Key]*Status{}}
	var ctx context.Context
	ctx, s.stop = context.WithCancel(context.Background())
	s.running.Go(func() { s.supervise(ctx) })
	return s
}

// Close stops all workers, and waits for them.
func (s *Supervisor) Close() {
	s.stop()
	s.running.Wait()
}

func (s *Supervisor) supervise(ctx context.Context) {
	for pause := idlePause; ; {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
		if all, err := s.subscriptions(ctx); err == nil { // A database that cannot be read now is looked at again.
			if pause = idlePause; len(all) > 0 {
				pause = busyPause
			}
			s.follow(ctx, all)
		}
	}
}

// found is a subscription with its database.
type found struct {
	*catalog.Entity
	database *catalog.Database
}

// subscriptions returns those that this node is to run if they are enabled.
func (s *Supervisor) subscriptions(ctx context.Context) (map[Key]found, error) {
	if !s.config.Databases.First.Leads() {
		return nil, nil
	}
	all := map[Key]found{}
	return all, s.config.Databases.EachSubscription(ctx, func(d *catalog.Database, x *catalog.Entity) { all[Key{d.OID, x.OID}] = found{x, d} })
}

// follow gives each enabled subscription a worker for its newest definition, and ends all others.
func (s *Supervisor) follow(ctx context.Context, all map[Key]found) {
	for key, w := range s.workers {
		if now, ok := all[key]; !ok || now.Version != w.subscription.Version {
			w.stop()
			select {
			case <-w.ended:
				delete(s.workers, key)
			case <-time.After(busyPause): // It may wait for the outcome of a commit.
			}
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.statuses, func(key Key, _ *Status) bool { return all[key].Entity == nil && s.workers[key] == nil })
	for key, x := range all {
		if s.workers[key] != nil || !x.Subscription().Enabled {
			continue
		}
		if s.statuses[key] == nil {
			s.statuses[key] = &Status{Key: key}
		}
		w := &worker{Supervisor: s, subscription: x, status: s.statuses[key], ended: make(chan struct{})}
		w.log = s.config.Databases.Logger.With(slog.String("subscription", x.Name), slog.String("database", x.database.Name))
		var lasts context.Context
		lasts, w.stop = context.WithCancel(ctx)
		s.workers[key] = w
		s.running.Go(func() { w.run(lasts) })
	}
}

// Statuses returns those of the subscriptions that this node runs, or has run since it became the leader.
func (s *Supervisor) Statuses() (all []Status) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, status := range s.statuses {
		all = append(all, *status)
	}
	return all
}

// ResetCounts forgets how often a subscription has failed. With the OID 0 it does so for all.
func (s *Supervisor) ResetCounts(of Key) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, status := range s.statuses {
		if key == of || of.Subscription == 0 {
			status.ApplyErrors, status.CopyErrors, status.Reset = 0, 0, time.Now()
		}
	}
}
