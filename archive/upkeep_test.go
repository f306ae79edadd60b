package archive

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"polyreme/archive/store"
	"polyreme/raftlog"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/sqlite"
)

// addState writes a full state with one page.
func addState(t *testing.T, a *Archive, index int, when time.Time) *State {
	w := a.NewChain(t.Context())
	defer w.Close()
	must(0, w.Add(t.Context(), databases.Pages{Numbers: []uint32{1}, Data: make([]byte, sqlite.PageSize)}))
	return must(w.Finish(databases.Cut{Index: raftlog.Index(index), Term: 1, Time: when, Files: map[uint32]uint32{0: 1}}, "", 0))
}

func checkWhole(t *testing.T, a *Archive) {
	t.Helper()
	if err := a.CheckObjects(t.Context(), func(_, _ int64) {}); err != nil {
		t.Fatal(err)
	}
}

// TestKeptStates takes two states a month for more than three years. The dates lie ahead, so that no pack counts as new.
func TestKeptStates(t *testing.T) {
	a, now := newArchive(t), time.Time{}
	expire := func(r Retention) (kept string) {
		for range 2 {
			must(0, a.Expire(t.Context(), must(a.NewSurveyor().Survey(t.Context(), Scope{})), r, now))
		}
		for _, k := range must(a.Overview(t.Context())).Kept {
			kept += k.Time.Format("2006-01-02 ")
		}
		return kept
	}
	r, manual := Retention{Moments: time.Hour, Months: 3, Years: 2}, time.Date(2200, 2, 20, 0, 0, 0, 0, time.UTC)
	for i := range 2 * 40 {
		now = time.Date(2200, time.Month(1+i/2), 5+i%2*15, 0, 0, 0, 0, time.UTC)
		if s := addState(t, a, i+1, now); now.Equal(manual) {
			must(0, a.Keep(t.Context(), s))
		}
		now = now.Add(2 * time.Hour)
		expire(r)
	}
	if got, want := expire(r), "2200-02-20 2202-01-05 2203-01-05 2203-02-05 2203-03-05 2203-04-05 "; got != want {
		t.Errorf("kept are %s, want %s", got, want)
	}
	checkWhole(t, a)
	if p, err := a.Plan(t.Context(), Target{Time: manual}); err != nil || p.State.Index != 4 {
		t.Errorf("the plan for the manual state begins at %d: %v", p.State.Index, err)
	}
	if _, err := a.Plan(t.Context(), Target{Time: manual.Add(time.Second)}); err == nil || a.Forget(t.Context(), now) == nil {
		t.Error("a moment without a kept state is taken for one")
	}
	must(0, a.Forget(t.Context(), manual))
	if got, packs := expire(Retention{Moments: time.Hour}), must(a.packsOf(t.Context(), pagesFolder, "")); got != "" || len(packs) != 1 {
		t.Errorf("without a reason to keep any, there are %d packs and the kept states %s", len(packs), got)
	}
}

// beforePut calls a function before each Put, and fails with its error.
type beforePut struct {
	store.Store
	before func(name string) error
}

func (h beforePut) Put(ctx context.Context, name string, data []byte) error {
	if err := h.before(name); err != nil {
		return err
	}
	return h.Store.Put(ctx, name, data)
}

func withBeforePut(o Options, before func(name string) error) Options {
	o.Wrap = func(s store.Store) store.Store { return beforePut{s, before} }
	return o
}

// TestRekey interrupts a change of the key in each folder. Then it has a whole change come between a writer's look at the label and its write.
func TestRekey(t *testing.T) {
	ctx, dir, quiet := t.Context(), t.TempDir(), func(_, _ int64) {}
	former, next, last := must(NewKey()), must(NewKey()), must(NewKey())
	a := must(OpenOrBegin(ctx, "c1", dir, withKey(former)))
	must(0, a.Keep(ctx, addState(t, a, 10, at(10).Time)))
	lay(t, a, "10-20 20-30")
	refuses := func(keys, want string) {
		t.Helper()
		if _, err := Open(ctx, dir, withKey(keys)); err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("Open: %v, want %s", err, want)
		}
	}
	for left := []string{pagesFolder, logFolder, stateFolder, manualFolder}; len(left) > 0; left = left[1:] {
		killed := must(Open(ctx, dir, withBeforePut(withKey(next+"\n"+former), func(name string) error {
			return map[bool]error{true: fs.ErrClosed}[slices.Contains(left, filepath.Dir(name)+"/")]
		})))
		if _, err := killed.Rekey(ctx, quiet); !errors.Is(err, fs.ErrClosed) {
			t.Fatalf("Rekey: %v", err)
		}
		checkWhole(t, must(Open(ctx, dir, withKey(former+"\n"+next))))
		refuses(next, "give both keys")
	}
	if err := a.Probe(ctx, "n1"); err == nil {
		t.Error("a writer goes on with the former key")
	}
	must(must(Open(ctx, dir, withKey(next+"\n"+former))).Rekey(ctx, quiet))
	checkWhole(t, must(Open(ctx, dir, withKey(next))))
	refuses(former, "another key")

	changed := false
	writer := must(OpenOwn(ctx, "c1", "", dir, withBeforePut(withKey(last+"\n"+next), func(string) (err error) {
		if !changed {
			changed = true
			_, err = must(Open(ctx, dir, withKey(last+"\n"+next))).Rekey(ctx, quiet)
		}
		return err
	})))
	lay(t, writer, "30-40")
	checkWhole(t, must(Open(ctx, dir, withKey(last))))
}

// TestMirror: the copy follows, keeps what the original loses, and goes around damage.
func TestMirror(t *testing.T) {
	ctx, dir, key := t.Context(), t.TempDir(), withKey(must(NewKey()))
	from, to := must(OpenOrBegin(ctx, "c1", dir, key)), must(OpenOrBegin(ctx, "c1", t.TempDir(), withKey(must(NewKey()))))
	follows := func(want string, damaged bool) {
		t.Helper()
		m := must(NewMirror(ctx, from, to))
		err, got := m.Pass(ctx), ""
		for _, w := range must(to.Windows(ctx)) {
			got += fmt.Sprintf("%d-%d ", w.From.Index, w.To.Index)
		}
		if got += fmt.Sprint(m.Newest().Index); got != want || errors.Is(err, ErrDamaged) != damaged {
			t.Errorf("the copy has %s, want %s: %v", got, want, err)
		}
	}
	must(0, from.Keep(ctx, addState(t, from, 10, at(10).Time)))
	lay(t, from, "10-20 20-30")
	follows("10-30 30", false)
	must(0, os.RemoveAll(filepath.Join(dir, logFolder)))
	lay(t, from, "30-40")
	follows("10-40 40", false)
	if checkWhole(t, to); len(must(to.kept(ctx))) != 1 {
		t.Error("the copy lacks the manual state")
	}
	lay(t, from, "40-50 50-60")
	must(0, os.Truncate(filepath.Join(dir, at(50).name(logFolder, "40")), 9))
	addState(t, from, 55, at(55).Time)
	follows("10-40 55-60 60", true)
	for _, wrong := range []*Archive{from, newArchive(t)} {
		if _, err := NewMirror(ctx, from, wrong); err == nil {
			t.Error("the archive itself, or a plain one, is taken for its copy")
		}
	}
}
