package xacts

import (
	"errors"
	"path/filepath"
	"testing"

	"polyreme/sqlfsm/sqlite"
)

func open(t *testing.T) *Writer {
	conn, err := sqlite.Open(sqlite.Config{Path: filepath.Join(t.TempDir(), "file")})
	check(t, err)
	t.Cleanup(func() { check(t, conn.Close()) })
	w := new(Writer)
	check(t, conn.Exec(Tables), w.Load(conn))
	return w
}

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func begin(t *testing.T, w *Writer, clock int64) int64 {
	id, err := w.Begin("a", clock)
	check(t, err, w.Flush())
	return id
}

func expect(t *testing.T, w *Writer, snapshot string, fates map[int64]Fate) {
	t.Helper()
	if s, err := SnapshotOf(w.conn); err != nil || s.String() != snapshot {
		t.Errorf("snapshot %v, %v; want %s", s, err, snapshot)
	}
	for id, want := range fates {
		if got, _, err := LookUp(w.conn, id); err != nil || got != want {
			t.Errorf("id %d: fate %d, %v; want %d", id, got, err, want)
		}
	}
}

func TestUpgradeKeepsAllFates(t *testing.T) {
	w := open(t)
	_, err := w.DrawRange("a", 0)
	check(t, err, w.End(3, true, 0), w.End(4, false, 0), w.Settle(Settlement{Node: "a", Below: 1026, Open: []int64{5}}.Params(), []int64{6}))
	fates := map[int64]Fate{3: Committed, 4: Aborted, 5: Undecided, 6: Undecided, 7: Aborted, 1026: Undecided, 1027: Future}
	expect(t, w, "5:1027:5,6,1026", fates)
	check(t, w.Upgrade([]int64{6}, 0))
	expect(t, w, "5:1027:5,6,1026", fates)
	check(t, w.End(5, true, 0), w.End(6, false, 0), w.End(1026, false, 0))
	if w.AnyRunning() || begin(t, w, 0) != 1027 {
		t.Errorf("after the upgrade: %+v", w)
	}
}

// An abort that is forgotten must not look like a commit of the applier, and a long transaction outlives the outcomes around it.
func TestForgetting(t *testing.T) {
	w := open(t)
	check(t, w.Upgrade(nil, 0))
	long := begin(t, w, 0)
	check(t, w.End(begin(t, w, 0), false, 0))
	w.Take()
	check(t, w.Flush(), w.Forget(kept))
	expect(t, w, "3:6:3", map[int64]Fate{4: Aborted, 5: Committed})
	begin(t, w, kept+1)
	expect(t, w, "3:7:3,6", map[int64]Fate{long: Undecided, 4: Forgotten, 5: Committed})
	check(t, w.End(long, true, kept+1), w.Forget(2*kept))
	expect(t, w, "6:7:6", map[int64]Fate{long: Committed})
	check(t, w.Forget(3*kept))
	expect(t, w, "6:7:6", map[int64]Fate{long: Forgotten, 4: Forgotten})
}

func TestLeap(t *testing.T) {
	const now = 10_000_000_000
	w := open(t)
	check(t, w.Upgrade(nil, 0))
	w.Take()
	check(t, w.Flush(), Leap(w.conn, now), w.Load(w.conn))
	w.Take()
	check(t, w.Flush())
	expect(t, w, "10000000001:10000000001:", map[int64]Fate{3: Committed, 4: Aborted, now - 1: Aborted, now: Committed})
}
