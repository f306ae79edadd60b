package simtest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/archive"
	"polyreme/archive/restore"
	"polyreme/archive/store"
	"polyreme/node"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/sqlite"
)

const (
	truthRounds    = 5
	truthRetention = 4 * time.Minute
	truthSamples   = 3 // positions that are restored after each round, beside the ends of the windows
)

// truth follows what the nodes say of an archive, and what a client has written.
type truth struct {
	*archived
	random *rand.Rand
	table  string // the physical name of t

	rows     []row                       // the row n is at n-1
	promised map[raftlog.Index]time.Time // when a position was first called restorable
	lost     map[raftlog.Index]bool      // it was reported lost, and not called restorable since
	merges   map[string]bool             // the names of the merged segments that the store has had
}

// row is committed after one index, and at or before another.
type row struct {
	after, upTo raftlog.Index
	answered    time.Time
}

// TestSimulationOfLyingStores has the store lose, hide, delay and misreport objects, while clocks are wrong and nodes crash.
// The retention is so short that the log of each 30 seconds is merged meanwhile.
// A minute after each round, whatever a status has ever called restorable within the retention must be restorable with the right
// rows, or have been reported lost since.
func TestSimulationOfLyingStores(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed int64, dir string) {
		synctest.Test(t, func(t *testing.T) {
			s := &truth{
				archived: newArchived(t, dir, nodes), random: rand.New(rand.NewPCG(uint64(seed), 15)),
				promised: map[raftlog.Index]time.Time{}, lost: map[raftlog.Index]bool{}, merges: map[string]bool{},
			}
			defer s.close()
			s.begin(fmt.Sprintf("_state_interval=12 _retention='%.0fs'", truthRetention.Seconds()))
			s.table = catalog.TablePhysical(uint32(number(s.in(s.some(), "postgres", "SELECT 't'::regclass::oid"))))
			s.pass(20*time.Second, true)
			for range truthRounds {
				for range 4 {
					s.misbehave()
					s.pass(time.Duration(1+s.random.IntN(12))*time.Second, true)
				}
				s.behave()
				s.pass(time.Duration(s.random.IntN(10))*time.Second, true)
				s.pass(time.Minute, false)
				s.checkPromises()
			}
			s.await()
			s.check("the newest moment", s.restored(archive.Target{}, "postgres", "SELECT count(*) FROM t"), fmt.Sprint(len(s.rows)))
			t.Logf("%d rows; %d positions were called restorable, and %d are lost; %d merges", len(s.rows), len(s.promised), len(s.lost), len(s.merges))
			if len(s.merges) < truthRounds {
				t.Error("too little of the log was merged")
			}
		})
	})
}

func (s *truth) applied() (most raftlog.Index) {
	for _, m := range s.members {
		most = max(most, m.run.Store().AppliedIndex())
	}
	return most
}

// pass lets some time go by. Each second it listens to a node, and writes a row if asked to.
func (s *truth) pass(d time.Duration, writes bool) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
		if writes {
			r := row{after: s.applied()}
			s.insert(len(s.rows)+1, len(s.rows)+1, 0)
			r.upTo, r.answered = s.applied(), time.Now()
			s.rows = append(s.rows, r)
		}
		for _, name := range s.merged() {
			s.merges[name] = true
		}
		status := s.statusAt(s.members[s.random.IntN(nodes)])
		for _, w := range status.Windows {
			for index := w.From.Index; index <= w.To.Index; index++ {
				if delete(s.lost, index); s.promised[index].IsZero() {
					s.promised[index] = time.Now()
				}
			}
		}
		for _, w := range status.Lost {
			for index := w.From.Index; index <= w.To.Index; index++ {
				s.lost[index] = true
			}
		}
	}
}

// someObject returns the name of one, and of a recent one more often than not. Of the log it often takes a merged segment.
func (s *truth) someObject(folder string) (name string, found bool) {
	names := s.objects(folder)
	if merged := s.merged(); folder == "log" && len(merged) > 0 && s.random.IntN(2) == 0 {
		names = merged
	}
	if s.random.IntN(2) == 0 {
		names = names[max(0, len(names)-3):]
	}
	if len(names) == 0 {
		return "", false
	}
	return names[s.random.IntN(len(names))], true
}

// misbehave begins one fault.
func (s *truth) misbehave() {
	folder, m := []string{"log", "log", "state", "pages"}[s.random.IntN(4)], s.members[s.random.IntN(nodes)]
	name, found := s.someObject(folder)
	fault := s.random.IntN(13)
	s.t.Logf("%v: fault %d, with %s or %s", time.Now().Format(time.TimeOnly), fault, name, m.name)
	switch {
	case fault <= 1 && found:
		os.Remove(filepath.Join(s.location, name)) // unless it has just expired
	case fault == 2 && found:
		s.alter(name)
	case fault == 3:
		s.hidden.Store(name, true)
	case fault == 4:
		s.resized.Store(name, true)
	case fault == 5 || fault == 6:
		s.lies.Store(folder+"/", putLie(s.random.IntN(int(putLies))))
	case fault == 7:
		s.lateBy.Store(s.random.Int64N(int64(5 * time.Second)))
		s.delay.Store(s.random.Int64N(int64(time.Second)))
	case fault == 8:
		s.stalls.Store("PUT "+folder+"/", true)
		s.silent.Store(m, true)
	case fault == 9:
		s.busy.Store(true)
	case fault == 10 || fault == 11:
		s.clocks.Store(m, []time.Duration{8 * day, -8 * day, time.Hour, -time.Hour}[s.random.IntN(4)])
	case s.random.IntN(3) == 0:
		s.restartAll()
	default:
		s.burn(m)
		time.Sleep(3 * time.Second)
		s.repair()
	}
}

// behave ends the faults. Now and then objects stay hidden.
func (s *truth) behave() {
	for _, faults := range []*sync.Map{&s.resized, &s.lies, &s.stalls, &s.silent, &s.clocks} {
		faults.Clear()
	}
	if s.random.IntN(2) == 0 {
		s.hidden.Clear()
	}
	s.lateBy.Store(0)
	s.delay.Store(int64(50 * time.Millisecond))
	s.busy.Store(false)
}

// isRetained tells whether a position is younger than the retention: it follows a row that was written within that time.
func (s *truth) isRetained(index raftlog.Index) bool {
	return slices.ContainsFunc(s.rows, func(r row) bool { return r.upTo < index && time.Since(r.answered) < truthRetention })
}

func (s *truth) checkPromises() {
	status := s.status()
	restorable := func(index raftlog.Index) bool {
		return slices.ContainsFunc(status.Windows, func(w archive.Window) bool { return w.From.Index <= index && index <= w.To.Index })
	}
	for index, when := range s.promised {
		if s.isRetained(index) && !restorable(index) && !s.lost[index] {
			s.t.Fatalf("position %d was called restorable at %v, and is neither that nor lost: %+v", index, when, status)
		}
	}
	if status.Newest.Index < s.rows[len(s.rows)-1].after || status.Rebuilding != "" || status.Error != "" || len(status.CutOff) > 0 {
		s.t.Fatalf("the archive has not recovered: %+v", status)
	}
	var positions []raftlog.Index
	for _, w := range status.Windows {
		positions = append(positions, w.From.Index, w.To.Index)
	}
	for range truthSamples {
		w := status.Windows[s.random.IntN(len(status.Windows))]
		positions = append(positions, w.From.Index+raftlog.Index(s.random.Uint64N(uint64(w.To.Index-w.From.Index+1))))
	}
	s.delay.Store(0) // so nothing expires meanwhile
	defer s.delay.Store(int64(50 * time.Millisecond))
	for _, index := range positions {
		least := slices.IndexFunc(append(s.rows, row{upTo: index + 1}), func(r row) bool { return r.upTo > index })
		most := slices.IndexFunc(append(s.rows, row{after: index}), func(r row) bool { return r.after >= index })
		if rows, err := s.rowsAt(s.t.Context(), index); err != nil || rows < least || rows > most {
			s.t.Fatalf("position %d has %d rows, want %d to %d: %v\n%+v", index, rows, least, most, err, status)
		}
	}
}

// rowsAt restores a position as a command would, which sees what the store hides no more than the nodes do.
func (s *truth) rowsAt(ctx context.Context, index raftlog.Index) (rows int, err error) {
	from := must(archive.Open(ctx, s.location, archive.Options{Wrap: func(real store.Store) store.Store { return faultyStore{real, &s.storeFaults, nil} }}))
	job := restore.Job{Archive: from, Dir: must(os.MkdirTemp(s.dir, "restored")), CheckRoom: node.CheckRoom}
	defer os.RemoveAll(job.Dir)
	states := slices.DeleteFunc(must(from.States(ctx)), func(l archive.Listed) bool { return l.Index > index })
	if len(states) == 0 {
		return 0, errors.New("no state is at or before it")
	}
	plan := must(from.PlanFrom(ctx, states[len(states)-1], archive.Target{Before: archive.Transaction{Index: index, Place: 1}}))
	_, err = job.WithDetours(ctx, plan, func(state *archive.State, plan archive.Plan) error {
		if plan.Reaches.Index < index {
			return fmt.Errorf("the log ends at %d", plan.Reaches.Index)
		}
		plan.Target.Before.Index++ // that index too
		_, err := job.Cluster(ctx, state, plan)
		return err
	})
	if err != nil {
		return 0, err
	}
	m := must(databases.Open(func() sqlfsm.Config { return sqlfsm.Config{Dir: job.Dir, Register: builtin.Register} }))
	defer m.Close()
	err = m.First().Read(ctx, func(conn *sqlite.Conn) error {
		text, err := conn.QueryText("SELECT count(*) FROM " + s.table)
		rows = number(text)
		return err
	})
	return rows, err
}
