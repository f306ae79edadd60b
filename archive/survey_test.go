package archive

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"polyreme/archive/store"
	"polyreme/raftlog"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/sqlite"
)

func indexes(windows []Window) string {
	var texts []string
	for _, w := range windows {
		texts = append(texts, fmt.Sprintf("%d-%d", w.From.Index, w.To.Index))
	}
	return strings.Join(texts, " ")
}

// objectAt returns the path of the object of a folder that ends at an index.
func objectAt(a *Archive, folder string, index int) string {
	return must(filepath.Glob(fmt.Sprintf("%s/%s%020d-*", a.location, folder, index)))[0]
}

func TestSurveys(t *testing.T) {
	remove := func(folder string, index int) func(*Archive) error {
		return func(a *Archive) error { return os.Remove(objectAt(a, folder, index)) }
	}
	touch := func(folder string, index int) func(*Archive) error {
		return func(a *Archive) error {
			path := objectAt(a, folder, index)
			return errors.Join(os.Truncate(path, 20), os.Chtimes(path, time.Time{}, time.Now().Add(time.Hour)))
		}
	}
	for name, test := range map[string]struct {
		damage        func(*Archive) error
		windows, lost string
		confirms      bool // that the newest moment is at 35, from the state at 30
	}{
		"nothing":                       {func(*Archive) error { return nil }, "10-35", "", true},
		"a segment between states":      {remove(logFolder, 15), "10-10 20-35", "11-19", true},
		"the segment before a state":    {remove(logFolder, 30), "10-25 30-35", "26-29", true},
		"a segment after the newest":    {remove(logFolder, 32), "10-30", "31-35", false},
		"the last segment":              {remove(logFolder, 35), "10-32", "", false},
		"a state in the middle":         {remove(stateFolder, 20), "10-35", "", true},
		"the newest state":              {remove(stateFolder, 30), "10-35", "", false},
		"an old segment is cut":         {touch(logFolder, 20), "10-15 20-35", "16-19", true},
		"the oldest state is cut":       {touch(stateFolder, 10), "20-35", "10-19", true},
		"the newest state is cut short": {touch(stateFolder, 30), "10-35", "", false},
	} {
		a := newArchive(t)
		lay(t, a, "s10 10-15 15-20 s20 20-25 25-30 s30 30-32 32-35")
		if err := test.damage(a); err != nil {
			t.Fatal(err)
		}
		for _, surveyor := range []*Surveyor{a.NewSurveyor(), {archive: a, batch: 2}, {archive: a, batch: 3}} {
			s := must(surveyor.Survey(t.Context(), Scope{}))
			windows, lost, err := indexes(s.Windows), indexes(Without(s.Intended, s.Windows)), s.Confirm(30, 35)
			if windows != test.windows || lost != test.lost || (err == nil) != test.confirms {
				t.Errorf("%s, in batches of %d: the windows are %s, lost are %s, %v; want %+v", name, surveyor.batch, windows, lost, err, test)
			}
		}
	}
}

// TestStateTellsOfMissingLog: no segment follows the one that is lost, and the state knows that the log has led to it.
func TestStateTellsOfMissingLog(t *testing.T) {
	for follows, missing := range map[raftlog.Index]bool{0: false, 10: true} {
		a := newArchive(t)
		lay(t, a, "s10 10-15")
		must(a.NewChain(t.Context()).Finish(databases.Cut{Index: 20, Time: at(20).Time, Files: map[uint32]uint32{0: 1}}, "", follows))
		states := must(a.States(t.Context()))
		for _, err := range []error{a.CheckObjects(t.Context(), func(int64, int64) {}), a.CheckGap(t.Context(), states[0], states[1])} {
			if errors.Is(err, ErrDamaged) != missing {
				t.Errorf("after the state at %d: %v", follows, err)
			}
		}
	}
}

// TestLogAfterManualBackups: release 0.2.0 began the log with the index of the newest one as that of a previous segment.
func TestLogAfterManualBackups(t *testing.T) {
	a := newArchive(t)
	lay(t, a, "s5 s10 10-15")
	if err := a.CheckObjects(t.Context(), func(int64, int64) {}); err != nil {
		t.Error(err)
	}
}

// TestArchiveIsBegunOnce: of clusters that begin in one place at the same moment, one succeeds.
func TestArchiveIsBegunOnce(t *testing.T) {
	for range 10 {
		where, errs := filepath.Join(t.TempDir(), "new"), make([]error, 4)
		var beginning sync.WaitGroup
		for i := range errs {
			beginning.Go(func() { _, errs[i] = OpenOrBegin(t.Context(), fmt.Sprint("c", i), where, withKey("")) })
		}
		beginning.Wait()
		if refused := errors.Join(errs...); refused == nil || strings.Count(refused.Error(), "is that of another cluster") != len(errs)-1 {
			t.Fatal(errs)
		}
	}
}

func withKey(key string) Options {
	return Options{Options: store.Options{Getenv: func(name string) string { return map[string]string{"POLYREME_ARCHIVE_KEY": key}[name] }}}
}

// TestKeyBesideAPlainArchive: it is read, and not written.
func TestKeyBesideAPlainArchive(t *testing.T) {
	a, keyed := newArchive(t), withKey(must(NewKey()))
	lay(t, a, "s10")
	reader := must(Open(t.Context(), a.location, keyed))
	if _, err := reader.ReadState(t.Context(), must(reader.States(t.Context()))[0]); err != nil || len(reader.Notices()) != 1 {
		t.Errorf("reading: %v", err)
	}
	if _, err := OpenOrBegin(t.Context(), "c1", a.location, keyed); err == nil || !strings.Contains(err.Error(), "is not encrypted") {
		t.Errorf("writing: %v", err)
	}
}

// TestPlaceWithoutItsLabel: an empty listing or a missing object says nothing of the archive then.
func TestPlaceWithoutItsLabel(t *testing.T) {
	a := newArchive(t)
	lay(t, a, "s10 10-15")
	state := must(a.States(t.Context()))[0]
	if err := errors.Join(os.RemoveAll(a.location), os.Mkdir(a.location, 0o700)); err != nil {
		t.Fatal(err)
	}
	_, listing := a.PlanFrom(t.Context(), state, Target{})
	_, reading := a.ReadState(t.Context(), state)
	for _, err := range []error{listing, reading, a.WriteSegment(t.Context(), &Segment{After: 15, End: at(20)})} {
		if !errors.Is(err, ErrNone) || !errors.Is(err, store.ErrUnavailable) || errors.Is(err, ErrDamaged) {
			t.Errorf("got %v", err)
		}
	}
}

// TestLostLabel: the archive is read without it, by who has the key. Only its own cluster gives it a new one.
func TestLostLabel(t *testing.T) {
	ctx, keyed := t.Context(), withKey(must(NewKey()))
	a := must(OpenOrBegin(ctx, "c1", t.TempDir(), keyed))
	lay(t, a, "s10 10-15")
	if err := os.Remove(filepath.Join(a.location, labelName)); err != nil {
		t.Fatal(err)
	}
	reader := must(Open(ctx, a.location, keyed))
	if got := indexes(must(reader.Windows(ctx))); got != "10-15" || reader.Cluster() != "c1" || len(reader.Notices()) != 1 {
		t.Errorf("cluster %s has the windows %s", reader.Cluster(), got)
	}
	if err := reader.CheckObjects(ctx, func(int64, int64) {}); !errors.Is(err, ErrDamaged) {
		t.Errorf("the check of its objects: %v", err)
	}
	_, keyless := Open(ctx, a.location, withKey(""))
	_, writer := OpenOwn(ctx, "c1", "", a.location, keyed)
	_, stranger := OpenOrBegin(ctx, "c2", a.location, keyed)
	_, owner := OpenOrBegin(ctx, "c1", a.location, keyed)
	if !errors.Is(keyless, ErrNone) || !errors.Is(writer, ErrNone) || stranger == nil || owner != nil {
		t.Errorf("without the key: %v; a writer: %v; another cluster: %v; its own: %v", keyless, writer, stranger, owner)
	}
}

func TestTimeline(t *testing.T) {
	const day = 24 * 60
	for name, minutes := range map[string][2][]int{
		"behind":         {{100, 40, 41, 101}, {100, 100, 100, 101}},
		"far behind":     {{9 * day, 9*day + 1, day, 9*day + 2}, {9 * day, 9*day + 1, 9*day + 1, 9*day + 2}},
		"a little ahead": {{100, 160, 101, 161}, {100, 160, 160, 161}},
		"far ahead":      {{100, 8 * day, 8*day + 1, 102, 103}, {100, 8 * day, 8*day + 1, 102, 103}},
	} {
		var line Timeline
		for i, minute := range minutes[0] {
			if got := line.Next(time.Unix(int64(60*minute), 0)); got.Unix() != int64(60*minutes[1][i]) {
				t.Errorf("%s: minute %d gives %d, want %d", name, minute, got.Unix()/60, minutes[1][i])
			}
		}
	}
}

// TestOldestNeeded passes over states whose clocks were wrong, as release 0.2.0 wrote them and as this one does.
func TestOldestNeeded(t *testing.T) {
	const day = 24 * time.Hour
	now := time.Date(2026, 3, 20, 0, 0, 0, 0, time.UTC)
	for want, ages := range map[raftlog.Index][]time.Duration{
		0: {6 * day, 20 * day, day},
		1: {8 * day, 8*day - time.Microsecond, day},
		2: {9 * day, 8 * day, 6 * day, 15 * day, day},
		3: {9 * day, -400 * day, 8 * day, day},
	} {
		var s Survey
		for i, age := range ages {
			s.states = append(s.states, Listed{Position: Position{Index: raftlog.Index(i + 1), Time: now.Add(-age)}})
		}
		if got := s.OldestNeeded(now.Add(-7 * day)); got.Index != want {
			t.Errorf("of %v the state %d is needed, want %d", ages, got.Index, want)
		}
	}
}

// TestPackTouchedBeforeALaterState is found by a surveyor that has not seen it whole.
func TestPackTouchedBeforeALaterState(t *testing.T) {
	a, ctx := newArchive(t), t.Context()
	w := a.NewChain(ctx)
	var newest *State
	for index := 1; index <= 3; index++ {
		if err := w.Add(ctx, databases.Pages{Numbers: []uint32{1}, Data: make([]byte, sqlite.PageSize)}); err != nil {
			t.Fatal(err)
		}
		newest = must(w.Finish(databases.Cut{Index: raftlog.Index(index), Time: at(index).Time, Files: map[uint32]uint32{0: 1}}, "", 0))
	}
	second, later := newest.Packs[1], time.Now().Add(time.Hour)
	path := filepath.Join(a.location, pagesFolder, second.Name)
	err := errors.Join(os.WriteFile(path, make([]byte, second.Bytes), 0o600), os.Chtimes(path, later, later), os.Chtimes(objectAt(a, stateFolder, 3), later, later))
	if got := indexes(must(a.Windows(ctx))); err != nil || got != "1-1" {
		t.Errorf("the windows are %s: %v", got, err)
	}
}

// TestPackTouchedBeforeItsState has no date that a survey could doubt, so its writer finds it.
func TestPackTouchedBeforeItsState(t *testing.T) {
	a, ctx := newArchive(t), t.Context()
	w := a.NewChain(ctx)
	if err := w.Add(ctx, databases.Pages{Numbers: []uint32{1}, Data: make([]byte, sqlite.PageSize)}); err != nil {
		t.Fatal(err)
	}
	w.uploading.Wait()
	pack, uploaded := w.added[0], time.Now().Add(-time.Hour)
	err := errors.Join(os.Chtimes(filepath.Join(a.location, sumsFolder, pack.Name), uploaded, uploaded),
		os.WriteFile(filepath.Join(a.location, pagesFolder, pack.Name), make([]byte, pack.Bytes), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.Finish(databases.Cut{Index: 1, Files: map[uint32]uint32{0: 1}}, "", 0); !errors.Is(err, ErrDamaged) {
		t.Errorf("the state is finished with %v", err)
	}
}

// TestSuspectBehindMissingPack: a survey that forgot the suspect would call the state whole as soon as the other pack is back.
func TestSuspectBehindMissingPack(t *testing.T) {
	a, ctx := newArchive(t), t.Context()
	w := a.NewChain(ctx)
	for page := range uint32(2) {
		if err := w.Add(ctx, databases.Pages{Numbers: []uint32{page + 1}, Data: make([]byte, sqlite.PageSize)}); err != nil {
			t.Fatal(err)
		}
	}
	packs := must(w.Finish(databases.Cut{Index: 1, Files: map[uint32]uint32{0: 2}}, "", 0)).Packs
	missing, suspect := pagesFolder+packs[0].Name, pagesFolder+packs[1].Name
	err := errors.Join(os.Remove(filepath.Join(a.location, missing)), os.WriteFile(filepath.Join(a.location, suspect), make([]byte, packs[1].Bytes), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	if found := must(a.NewSurveyor().Survey(ctx, Scope{Suspects: []string{suspect}})).Damage; len(found) != 2 || found[1].Object != suspect {
		t.Errorf("the damage is %v", found)
	}
}
