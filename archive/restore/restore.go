// Package restore makes database files of an archive: it lays down the pages of a state, and gives the log after it to
// the state machine that every node has. It never writes to the archive.
package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"

	"polyreme/archive"
	"polyreme/pgsql/builtin"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/raftlog/durable"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/replay"
	"polyreme/sqlfsm/sqlite"
)

// Job is the work on one archive in one directory.
type Job struct {
	Archive *archive.Archive
	Dir     string // has no databases yet
	// Key encrypts the files that are made; nil: they are plain.
	Key *atrest.Key
	// CheckRoom refuses to write so many more bytes to the directory.
	CheckRoom func(dir string, bytes int64) error
	// SpareFiles, if set, tells how many more files may be opened.
	SpareFiles func() int
	// Progress, if set, is told how far a phase has come.
	Progress func(Progress)
}

// Progress is how far a phase of some work has come.
type Progress struct {
	Phase string `json:"phase"`
	Done  int64  `json:"done"` // bytes
	Total int64  `json:"total"`
	// Trouble, if not "", stands alone: it says why a request to the store is made again.
	Trouble string `json:"trouble,omitempty"`
}

func (j *Job) tell(phase string, done, total int64) {
	if j.Progress != nil {
		j.Progress(Progress{Phase: phase, Done: done, Total: total})
	}
}

// WithDetours has attempt restore by a plan, whose state it reads. While that state proves damaged, it tries an earlier one from which
// the log leads to the same target. It returns the notices of the plan that has worked.
func (j *Job) WithDetours(ctx context.Context, plan archive.Plan, attempt func(*archive.State, archive.Plan) error) (notices []string, _ error) {
	for {
		state, err := j.Archive.ReadState(ctx, plan.State)
		if err == nil {
			err = attempt(state, plan)
		}
		damage, isDamage := errors.AsType[*archive.Damage](err)
		if !isDamage {
			return plan.Notices, err
		}
		other, found, failure := j.Archive.Detour(ctx, plan, damage)
		if !found {
			return nil, cmp.Or(failure, err)
		}
		first := databases.PathOf(j.Dir, 0)
		if err := errors.Join(os.RemoveAll(first), os.RemoveAll(databases.OthersDir(j.Dir))); err != nil {
			return nil, err
		}
		plan = other
	}
}

// Cluster restores all databases by a plan, whose state has been read, and returns the position that they have.
func (j *Job) Cluster(ctx context.Context, state *archive.State, plan archive.Plan) (reached archive.Position, err error) {
	if err := j.layDown(ctx, state, all); err != nil || len(plan.Segments) == 0 {
		return state.Position, err
	}
	err = j.withMachine(func(m *databases.Machine) (err error) {
		reached, err = j.replay(ctx, m, plan, all)
		return err
	})
	return reached, err
}

// choice tells whether a database is restored. nil stands for all.
type choice []uint32

var all choice

func (c choice) has(database uint32) bool { return c == nil || slices.Contains(c, database) }

// layDown writes the files of some databases of a state.
func (j *Job) layDown(ctx context.Context, state *archive.State, chosen choice) error {
	if err := raftlog.CheckVersion("the base backup", state.Format, raftlog.Newest); err != nil {
		return err
	}
	packs := slices.DeleteFunc(slices.Clone(state.Packs), func(p archive.Pack) bool { return state.Files[p.Database] == 0 || !chosen.has(p.Database) })
	var size, done, total int64
	for database, pages := range state.Files {
		if chosen.has(database) {
			size += int64(pages) * sqlite.PageSize
		}
	}
	for _, p := range packs {
		total += int64(p.Pages) * sqlite.PageSize
	}
	if err := j.CheckRoom(j.Dir, size); err != nil {
		return err
	}
	err := j.Archive.ReadPacks(ctx, packs, func(p databases.Pages) error {
		done += int64(len(p.Data))
		defer j.tell("pages", done, total)
		return errors.Join(j.CheckRoom(j.Dir, 0), j.writePages(databases.PathOf(j.Dir, p.Database), p, state.Files[p.Database]))
	})
	for database, pages := range state.Files {
		if err == nil && chosen.has(database) {
			err = finishFile(databases.PathOf(j.Dir, database), pages)
		}
	}
	if err != nil {
		return err
	}
	return databases.Assemble(j.Dir, state.Cut())
}

// writePages puts pages into their places in a file that will have so many.
func (j *Job) writePages(path string, p databases.Pages, pages uint32) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	for first, end := 0, 0; err == nil && first < len(p.Numbers) && p.Numbers[first] <= pages; first = end {
		for end++; end < len(p.Numbers) && p.Numbers[end] == p.Numbers[end-1]+1; {
			end++
		}
		offset, data := int64(p.Numbers[first]-1)*sqlite.PageSize, p.Data[first*sqlite.PageSize:end*sqlite.PageSize]
		if _, err = j.Key.File(f, atrest.Pages).WriteAt(data, offset); len(data) == len(p.Data) { // the disk works while the next packs are read
			durable.Trickle(path, offset, offset+int64(len(data)))
		}
	}
	return errors.Join(err, f.Close())
}

// finishFile gives a file its length, and makes it durable.
func finishFile(path string, pages uint32) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Truncate(int64(pages)*sqlite.PageSize), f.Sync(), f.Close(), durable.SyncDir(filepath.Dir(path)))
}

// withMachine opens the databases for as long as work takes.
func (j *Job) withMachine(work func(*databases.Machine) error) error {
	spare := j.SpareFiles
	if spare == nil {
		spare = func() int { return math.MaxInt }
	}
	m, err := databases.OpenWithin(func() sqlfsm.Config {
		return sqlfsm.Config{Dir: j.Dir, Key: j.Key, Register: builtin.Register, Settings: replay.Settings, LoadSchema: new(replay.Schema).Load}
	}, spare)
	if err != nil {
		return fmt.Errorf("open the restored databases: %w", err)
	}
	err = work(m)
	return errors.Join(err, m.Close())
}

// clear removes all that the directory has.
func (j *Job) clear() error { return errors.Join(os.RemoveAll(j.Dir), os.MkdirAll(j.Dir, 0o700)) }
