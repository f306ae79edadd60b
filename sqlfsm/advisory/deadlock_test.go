package advisory

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// machine is a Writer on an empty file, with its View.
type machine struct {
	Writer
	View
	t *testing.T
}

func newMachine(t *testing.T) *machine {
	conn, err := sqlite.Open(sqlite.Config{Path: filepath.Join(t.TempDir(), "locks.db")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	m := &machine{t: t, Writer: Writer{Format: raftlog.Version8}}
	if err := errors.Join(conn.Exec(Tables), m.Load(conn), conn.BeginImmediate()); err != nil {
		t.Fatal(err)
	}
	m.Replace(nil)
	return m
}

func (m *machine) apply(action raftlog.AdvisoryAction, h raftlog.AdvisoryHolder, locks ...raftlog.AdvisoryLock) raftlog.Result {
	a := raftlog.Advisory{Action: action, Holder: h, PID: 100 + h.Session, Locks: locks}
	result, err := m.Apply(&raftlog.Entry{Operations: []raftlog.Operation{a.Operation()}})
	if err != nil {
		m.t.Fatal(err)
	}
	m.Publish(&m.Writer)
	return result
}

// advise returns the answer to an operation that must succeed.
func (m *machine) advise(action raftlog.AdvisoryAction, h raftlog.AdvisoryHolder, lock raftlog.AdvisoryLock) int64 {
	result := m.apply(action, h, lock)
	if result.Status != raftlog.Applied {
		m.t.Fatal(result.Err)
	}
	return result.Statements[0].Changed
}

func client(n int64) raftlog.AdvisoryHolder {
	return raftlog.AdvisoryHolder{Node: "n1", Run: 1, Session: n}
}

func exclusive(key int64) raftlog.AdvisoryLock { return raftlog.AdvisoryLock{Key: key} }

// TestDeadlocksAreThose compares the refusal of waiters with a plain search for
// circles, over random histories of a few clients and keys.
func TestDeadlocksAreThose(t *testing.T) {
	for _, format := range []raftlog.Version{raftlog.Version5, raftlog.Version6} {
		testDeadlocks(t, format)
	}
}

func testDeadlocks(t *testing.T, format raftlog.Version) {
	m := newMachine(t)
	m.Format = format
	queues := format < raftlog.Version6
	r := rand.New(rand.NewPCG(1, 2))
	refused, queued := 0, 0
	for range 3000 {
		c := client(int64(r.IntN(7) + 1))
		lock := raftlog.AdvisoryLock{Key: int64(r.IntN(3)), Shared: r.IntN(2) == 0}
		if w := waitsFor(m.Locks(), c); w != nil { // a client that waits can only give up
			if r.IntN(4) == 0 {
				m.advise(raftlog.AdvisoryRelease, c, w.Lock)
			}
			continue
		}
		if r.IntN(3) == 0 {
			m.advise(raftlog.AdvisoryRelease, c, lock)
			continue
		}
		before := m.Locks()
		result := m.apply(raftlog.AdvisoryWait, c, lock)
		switch {
		case result.Status == raftlog.Failed && result.Err.Code == pgerr.DeadlockDetected:
			refused++
			row := Row{ID: 1 << 40, Holder: c, Lock: lock, place: 1}
			for _, o := range before {
				if o.Holder == c && o.Lock.Key == lock.Key {
					row.place = 0
				}
			}
			if !inCircle(append(before, row), c, queues) {
				t.Fatalf("refused without a circle: %v asks for %v among %v", c, lock, before)
			}
		case result.Status != raftlog.Applied:
			t.Fatalf("%v %v", result.Status, result.Err)
		case result.Statements[0].Changed == raftlog.AdvisoryQueued:
			queued++
			if inCircle(m.Locks(), c, queues) {
				t.Fatalf("waits for ever: %v asks for %v among %v", c, lock, before)
			}
		}
	}
	if refused < 50 || queued < 50 {
		t.Errorf("%d refused, %d queued: the test shows little", refused, queued)
	}
}

func waitsFor(rows []Row, c raftlog.AdvisoryHolder) *Row {
	for i := range rows {
		if rows[i].Holder == c && !rows[i].Granted {
			return &rows[i]
		}
	}
	return nil
}

// inCircle tells whether c waits, directly or not, for itself. Without queues only waits for holders count.
func inCircle(rows []Row, c raftlog.AdvisoryHolder, queues bool) bool {
	slices.SortFunc(rows, func(a, b Row) int {
		if a.Granted != b.Granted {
			return map[bool]int{true: -1, false: 1}[a.Granted]
		}
		return cmp.Or(cmp.Compare(a.place, b.place), cmp.Compare(a.ID, b.ID))
	})
	seen := map[raftlog.AdvisoryHolder]bool{}
	var visit func(h raftlog.AdvisoryHolder) bool
	visit = func(h raftlog.AdvisoryHolder) bool {
		for i, w := range rows {
			if w.Holder != h || w.Granted {
				continue
			}
			for j, o := range rows {
				if o.Lock.Key != w.Lock.Key || j >= i || !o.Granted && !queues || !blocks(&o, &w) {
					continue
				}
				if o.Holder == c {
					return true
				}
				if !seen[o.Holder] {
					seen[o.Holder] = true
					if visit(o.Holder) {
						return true
					}
				}
			}
		}
		return false
	}
	return visit(c)
}

// TestLongQueue: as many waiters as a node has clients, each of whom is checked.
func TestLongQueue(t *testing.T) {
	m := newMachine(t)
	const clients = 1000
	for i := range int64(clients) {
		m.advise(raftlog.AdvisoryWait, client(i+1), exclusive(1))
	}
	for i := range int64(clients) {
		if n := m.advise(raftlog.AdvisoryRelease, client(i+1), exclusive(1)); n != 1 {
			t.Fatalf("client %d released %d locks", i+1, n)
		}
	}
	if got, err := m.Rows(); got != nil || err != nil {
		t.Errorf("locks %v, %v", got, err)
	}
}

// TestAdvisoryViewReplaced: a snapshot that is installed tells who has lost what
// it had, and wakes who waited.
func TestAdvisoryViewReplaced(t *testing.T) {
	var told []raftlog.AdvisoryHolder
	v := View{waiting: map[rowID]chan struct{}{}, ended: func(h raftlog.AdvisoryHolder) { told = append(told, h) }}
	kept := Row{ID: 1, Holder: client(1), Lock: exclusive(1), Granted: true}
	lost := Row{ID: 2, Holder: client(2), Lock: exclusive(2)}
	v.Replace([]Row{kept, lost})
	woken := make(chan struct{})
	v.waiting[rowID{lost.Holder, lost.Lock}] = woken
	v.Replace([]Row{kept})
	if len(told) != 1 || told[0] != lost.Holder {
		t.Errorf("told %v", told)
	}
	select {
	case <-woken:
	default:
		t.Error("the waiter was not woken")
	}
}
