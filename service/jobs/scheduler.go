// Package jobs runs the jobs of the extension pg_cron (docs/decisions/0126). It is a client of its own node: one session as the first
// superuser reads the jobs and records the runs, and each run has a session as the job's role.
//
// Invariants:
//
//  1. A run starts only after a transaction has moved the job's row in cron.job_claim to the run's due time. So no due time is
//     run twice, whichever nodes take themselves for the leader.
//  2. That row has the PID of the run's session until the outcome is recorded, and the session stays open that long. So a PID that no
//     node knows is that of a run whose node has died, and two runs of one job do not overlap while their nodes reach each other.
package jobs

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/extension/cron"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/service/database"
)

// Config is what a Scheduler needs of its node.
type Config struct {
	Databases *database.Registry
	Server    *pgwire.Server
	Logger    *slog.Logger
}

// Scheduler is that of one node. It starts runs only while the node leads, and sees those that it has started to their end.
type Scheduler struct {
	Config
	lasts    context.Context    // ends when all work must end at once
	stop     context.CancelFunc // ends that
	patience time.Duration      // is that of Close, and is set before closing is closed
	closing  chan struct{}      // is closed by Close: no more runs start
	ended    chan struct{}      // is closed when the loop has returned
	woken    chan struct{}      // tells the loop that a run has ended
	once     sync.Once          // closes closing
	workers  sync.WaitGroup     // has the goroutines of the runs

	// The rest belongs to the loop.
	book     *book          // is nil while there is no session
	runs     map[int64]*run // are by their jobs, from the claim until the outcome is recorded
	invalid  map[int64]bool // has the jobs whose schedules were logged as invalid
	cancelAt time.Time      // is when runs are canceled; it is zero until the node stops
	trouble  string         // is the last error that was logged
}

// lookLimit bounds one look at the jobs.
const lookLimit = time.Minute

// Start starts a Scheduler. Close ends it.
func Start(c Config) *Scheduler {
	s := &Scheduler{
		Config: c, closing: make(chan struct{}), ended: make(chan struct{}), woken: make(chan struct{}, 1), runs: map[int64]*run{}, invalid: map[int64]bool{},
	}
	s.lasts, s.stop = context.WithCancel(context.Background())
	go s.loop(s.lasts)
	return s
}

// Close starts no more runs. Those under way have half of the patience to end, and are canceled then. It is idempotent.
func (s *Scheduler) Close(patience time.Duration) {
	s.once.Do(func() { s.patience = patience; close(s.closing) })
	select {
	case <-s.ended:
	case <-time.After(patience):
	}
	s.stop()
	<-s.ended
}

func (s *Scheduler) loop(ctx context.Context) {
	defer close(s.ended)
	defer s.abandon()
	for closing := s.closing; ctx.Err() == nil && (closing != nil || len(s.runs) > 0); {
		select {
		case <-time.After(time.Until(time.Now().Truncate(time.Second).Add(time.Second))):
		case <-s.woken:
		case <-closing:
			closing, s.cancelAt = nil, time.Now().Add(s.patience/2)
		case <-ctx.Done():
			return
		}
		limited, done := context.WithTimeout(ctx, lookLimit)
		s.report(ctx, s.look(limited))
		done()
	}
}

// report logs an error, unless it is the same as the last one.
func (s *Scheduler) report(ctx context.Context, err error) {
	if err == nil {
		s.trouble = ""
		return
	}
	if s.closeBook(); err.Error() != s.trouble && ctx.Err() == nil {
		s.trouble = err.Error()
		s.Logger.Warn("the scheduler of jobs has failed, and tries again each second", "err", err)
	}
}

// abandon ends the sessions of the runs without a record. The next leader finds them gone.
func (s *Scheduler) abandon() {
	for _, r := range s.runs {
		r.cancel(s.Server)
	}
	s.stop()
	s.workers.Wait()
	for _, r := range s.runs {
		r.close()
	}
	s.closeBook()
}

func (s *Scheduler) closeBook() {
	if s.book != nil {
		closeSession(s.book.conn)
		s.book = nil
	}
}

// policy is the settings of the cluster, and its roles.
type policy struct{ *catalog.Shared }

func (p policy) get(name string) string { return settings.OfCluster(p.System, name) }
func (p policy) on(name string) bool    { return p.get(name) == "on" }

// look records the runs that have ended, and starts those that are due.
func (s *Scheduler) look(ctx context.Context) error {
	starts := s.cancelAt.IsZero() && s.Databases.WorksInBackground(ctx)
	if !starts && len(s.runs) == 0 {
		s.closeBook()
		return nil
	}
	cat, err := s.Databases.First.Catalogs.Newest(ctx)
	if err != nil {
		return err
	}
	p := policy{cat.Shared}
	if err := s.openBook(ctx, p); err != nil {
		return err
	}
	var jobs []job
	if s.book != nil {
		if jobs, err = s.book.jobs(ctx); err != nil {
			return err
		}
	}
	failures := s.tendRuns(ctx, p, jobs) // A client may have locked the rows of its own job, which must not hold up the others.
	for _, j := range jobs {
		if starts && s.runs[j.id] == nil && !s.book.conn.IsClosed() {
			failures = append(failures, s.consider(ctx, p, j))
		}
	}
	return errors.Join(failures...)
}

// openBook has the scheduler's own session in the database with the jobs, or has none if the extension is not installed there.
func (s *Scheduler) openBook(ctx context.Context, p policy) error {
	home := p.Database(p.get(cron.DatabaseName))
	installed, err := s.installedIn(ctx, home)
	if err != nil {
		return err
	}
	if !installed || s.book != nil && s.book.database != home.OID {
		s.closeBook()
	}
	if installed && s.book == nil {
		s.book, err = openBook(ctx, s.Server, home, p.Attributes(catalog.BootstrapUserOID).Name)
	}
	return err
}

func (s *Scheduler) installedIn(ctx context.Context, home *catalog.Database) (bool, error) {
	if home == nil || home.File() != 0 && len(s.Databases.First.Catalogs.Last().Files) <= 1 { // A template may have no file yet.
		return false, nil
	}
	db, err := s.Databases.Use(home.File())
	if err != nil {
		return false, err
	}
	defer db.Release()
	cat, err := db.Catalogs.Newest(ctx)
	return err == nil && cat.Extension(cron.Extension.Name) != nil, err
}

// tendRuns records the runs of this node that have ended. It cancels those whose jobs are gone, and all when the node stops.
func (s *Scheduler) tendRuns(ctx context.Context, p policy, jobs []job) (failures []error) {
	for id, r := range s.runs {
		at := slices.IndexFunc(jobs, func(j job) bool { return j.id == id })
		outcome := r.outcome.Load()
		if outcome == nil {
			if at < 0 || !s.cancelAt.IsZero() && time.Now().After(s.cancelAt) {
				r.cancel(s.Server)
			}
			continue
		}
		if s.book != nil && s.book.database == r.book {
			if err := s.book.finish(ctx, id, r.id, *outcome); err != nil {
				failures = append(failures, err)
				continue
			}
		}
		if p.on(cron.LogStatement) || outcome.failed {
			s.Logger.Info("job ended", "job", id, "run", r.id, "status", outcome.status(), "took", outcome.at.Sub(r.began).Round(time.Millisecond))
		}
		r.close()
		if delete(s.runs, id); at >= 0 {
			jobs[at].claimed = false
		}
	}
	return failures
}

// consider starts a run of a job that has none on this node, if one is due.
func (s *Scheduler) consider(ctx context.Context, p policy, j job) error {
	if j.last.IsZero() { // It was inserted while triggers were off.
		return s.book.enter(ctx, j.id)
	}
	if j.claimed {
		return s.book.finishIfLost(ctx, j)
	}
	schedule, err := cron.Parse(j.schedule)
	if err != nil && !s.invalid[j.id] {
		s.invalid[j.id] = true
		s.Logger.Warn("a job has an invalid schedule, and does not run", "job", j.id, "schedule", j.schedule)
	}
	most, _ := strconv.Atoi(p.get(cron.RunningMax)) // ALTER SYSTEM has checked it.
	if err != nil || !j.active || !p.on(cron.Launch) || len(s.runs) >= most {
		return nil
	}
	zone, err := types.LoadZone(p.get(cron.TimeZone))
	if err != nil {
		return err
	}
	if due, found := schedule.Due(j.last, time.Now(), zone); found {
		return s.start(ctx, p, j, due)
	}
	return nil
}

// start claims a run, and starts it unless another node was first.
func (s *Scheduler) start(ctx context.Context, p policy, j job, due time.Time) error {
	r := &run{book: s.book.database}
	refusal := r.connect(ctx, s.Server, p, j)
	if transient(refusal) {
		return refusal
	}
	command, claimed, err := s.book.claim(ctx, j, due, r, p.on(cron.LogRun))
	if !claimed {
		r.close()
		return err
	}
	if s.runs[j.id], r.began = r, time.Now(); p.on(cron.LogStatement) {
		s.Logger.Info("job started", "job", j.id, "run", r.id, "name", j.name, "user", j.user, "database", j.database)
	}
	s.workers.Go(func() {
		if refusal != nil {
			r.outcome.Store(failure(refusal))
		} else {
			r.outcome.Store(r.execute(s.lasts, command))
		}
		select {
		case s.woken <- struct{}{}:
		default:
		}
	})
	return nil
}
