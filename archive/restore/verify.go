package restore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"polyreme/archive"
	"polyreme/pgsql/descriptor"
	"polyreme/raftlog"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/replay"
	"polyreme/sqlfsm/sqlite"
)

// ErrDiffers is within the error about restored data that are not those of the cluster, although all objects could be read.
var ErrDiffers = errors.New("the restored data are wrong")

// Report is what Verify has done.
type Report struct {
	State     archive.Position `json:"state"` // the newest
	Databases int              `json:"databases"`
	// From is the earlier state that has given the same rows, by the log between them. It is zero where there is no such pair.
	From    archive.Position `json:"compared_from,omitzero"`
	Reached archive.Position `json:"reached"` // by the log after the newest state
}

// digests are those of the rows of each table, by database and physical name.
type digests map[uint32]map[string][raftlog.DigestBytes]byte

// Verify proves that the newest moment can be restored. It restores the newest state, applies the log after it, and has
// SQLite check each database. If it compares, it first comes to the same index from the state before, and all rows must be the
// same. The directory has one copy of the databases at a time, and is removed in the end.
func (j *Job) Verify(ctx context.Context, compares bool) (r Report, err error) {
	defer func() { err = errors.Join(err, os.RemoveAll(j.Dir)) }()
	plan, err := j.Archive.Plan(ctx, archive.Target{})
	if err != nil {
		return r, err
	}
	var expected digests
	if compares {
		if r.From, expected, err = j.approach(ctx, plan.State); err != nil {
			return r, err
		}
	}
	r.State = plan.State.Position
	err = j.restored(ctx, plan.State, func(m *databases.Machine) error {
		if expected != nil {
			found, err := j.digest(ctx, m)
			if where := found.differs(expected); err == nil && where != "" {
				err = fmt.Errorf("%w: %s is not the same in the base backup of %s as by the log from that of %s",
					ErrDiffers, where, archive.FormatTime(r.State.Time), archive.FormatTime(r.From.Time))
			}
			if err != nil {
				return err
			}
		}
		if r.Reached, err = j.replay(ctx, m, plan, all); err != nil {
			return err
		}
		r.Databases = len(m.Others()) + 1
		return j.eachDatabase(m, "check", func(f *databases.File) error { return checkIntegrity(ctx, m, f) })
	})
	return r, err
}

// approach comes to the index of a state from the one before it, and returns that one and the digests. They are nil where
// the log between the two was never written.
func (j *Job) approach(ctx context.Context, to archive.Listed) (from archive.Position, found digests, err error) {
	states, err := j.Archive.States(ctx)
	at := slices.IndexFunc(states, func(s archive.Listed) bool { return s.Position == to.Position }) - 1
	if err != nil || at < 0 {
		return from, nil, err
	}
	plan, err := j.Archive.PlanFrom(ctx, states[at], archive.Target{Before: archive.Transaction{Index: to.Index, Place: 1}})
	if err != nil {
		return from, nil, err
	} else if plan.Reaches.Index < to.Index {
		return from, nil, j.Archive.CheckGap(ctx, states[at], to)
	}
	plan.Target.Before.Index++ // that index too
	err = j.restored(ctx, plan.State, func(m *databases.Machine) (err error) {
		if _, err = j.replay(ctx, m, plan, all); err == nil {
			found, err = j.digest(ctx, m)
		}
		return err
	})
	return plan.State.Position, found, err
}

// restored gives work the databases of a state, in the place of all that the directory had.
func (j *Job) restored(ctx context.Context, l archive.Listed, work func(*databases.Machine) error) error {
	state, err := j.Archive.ReadState(ctx, l)
	if err != nil {
		return err
	}
	if err := j.clear(); err != nil {
		return err
	}
	if err := j.layDown(ctx, state, all); err != nil {
		return err
	}
	return j.withMachine(work)
}

// eachDatabase is a phase that goes over all, and has one open at a time.
func (j *Job) eachDatabase(m *databases.Machine, phase string, work func(*databases.File) error) error {
	numbers := append(m.Others(), 0)
	var done, total int64
	for _, database := range numbers {
		total += m.Size(database)
	}
	for _, database := range numbers {
		j.tell(phase, min(done, total), total)
		done += m.Size(database)
		f, err := m.Use(database)
		if err != nil {
			return err
		}
		err = work(f)
		if f.Release(); err != nil {
			return fmt.Errorf("%s: %w", called(database), err)
		}
		m.Rest(f)
	}
	return nil
}

func (j *Job) digest(ctx context.Context, m *databases.Machine) (digests, error) {
	found := digests{}
	return found, j.eachDatabase(m, "rows", func(f *databases.File) (err error) {
		found[f.Database], err = f.Digest(ctx)
		return err
	})
}

// dropBuilds does what a leader does with the indexes and tables that were being built for a transaction. No log can follow.
func dropBuilds(ctx context.Context, m *databases.Machine, f *databases.File) error {
	builds, err := f.Builds(ctx)
	if err != nil || len(builds) == 0 {
		return err
	}
	e := raftlog.Entry{Database: f.Database, ChangesSchema: true}
	for _, b := range builds {
		e.Operations = append(e.Operations, b.Drop())
	}
	return applyOwn(m, &e)
}

// checkIntegrity has SQLite go over all pages, and compares each index with its table. SQLite would find fault with what is
// being built, and with pages that wait to be freed, so these go first.
func checkIntegrity(ctx context.Context, m *databases.Machine, f *databases.File) error {
	if err := dropBuilds(ctx, m, f); err != nil {
		return err
	}
	if _, err := f.AwaitReclaimed(ctx); err != nil {
		return err
	}
	r, err := f.Reader(ctx)
	if err != nil {
		return err
	}
	defer r.Release()
	var w sqlite.Watcher
	defer w.Forget()
	w.Begin(ctx, r.Conn)
	defer w.End()
	err = replay.Check(r.Conn, r.Env, f.NewSpace())
	if errors.Is(err, replay.ErrUnsound) || errors.Is(err, descriptor.ErrMismatch) {
		return fmt.Errorf("%w: %w", ErrDiffers, err)
	}
	return err
}

func called(database uint32) string {
	if database == 0 {
		return "the first database"
	}
	return fmt.Sprintf("the database with OID %d", database)
}

// differs names the first table that is not the same in both, "" for none.
func (d digests) differs(other digests) string {
	for _, pair := range [][2]digests{{d, other}, {other, d}} {
		for _, database := range slices.Sorted(maps.Keys(pair[0])) {
			for _, table := range slices.Sorted(maps.Keys(pair[0][database])) {
				if pair[0][database][table] != pair[1][database][table] {
					return fmt.Sprintf("table %s of %s", table, called(database))
				}
			}
		}
	}
	return ""
}
