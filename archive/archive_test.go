package archive

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"polyreme/raftlog"
	"polyreme/sqlfsm/databases"
	"polyreme/sqlfsm/sqlite"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newArchive(t *testing.T) *Archive {
	return must(OpenOrBegin(t.Context(), "c1", t.TempDir(), withKey("")))
}

// at is the position of an entry in a log that has one for each second since 1970.
func at(index int) Position {
	return Position{raftlog.Index(index), 1, time.Unix(int64(index), 0).UTC()}
}

// lay writes states ("s10") and segments ("10-20") that have nothing in them.
func lay(t *testing.T, a *Archive, objects string) {
	for object := range strings.FieldsSeq(objects) {
		var first, last int
		var err error
		if _, other := fmt.Sscanf(object, "%d-%d", &first, &last); other == nil {
			err = a.WriteSegment(t.Context(), &Segment{After: raftlog.Index(first), End: at(last), Previous: raftlog.Index(first)})
		} else if _, err = fmt.Sscanf(object, "s%d", &last); err == nil {
			_, err = a.NewChain(t.Context()).Finish(databases.Cut{Index: at(last).Index, Term: 1, Time: at(last).Time, Files: map[uint32]uint32{0: 1}}, "", 0)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestPlans(t *testing.T) {
	before := func(index raftlog.Index) Target { return Target{Before: Transaction{index, 1}} }
	for _, test := range []struct {
		objects string
		target  Target
		want    string // the state and the segments, or a part of the error
		windows string
	}{
		{"s10", Target{}, "s10", "10-10"},
		{"5-12 s10 12-20 s20 20-30", Target{}, "s20 20-30", "10-30"},
		{"5-12 s10 12-20 s20 20-30", Target{Time: at(12).Time}, "s10 5-12", "10-30"},
		{"5-12 s10 12-20 s20 20-30", Target{Time: at(20).Time}, "s20", "10-30"},
		{"5-12 s10 12-20 s20 20-30", before(20), "s10 5-12 12-20", "10-30"},
		{"5-12 s10 12-20 s20 20-30", before(10), "is outside", "10-30"},
		{"5-12 s10 12-20 s20 20-30", Target{Time: at(9).Time}, "is outside", "10-30"},
		{"5-12 s10 12-20 s20 20-30", Target{Time: at(31).Time}, "is outside", "10-30"},
		{"s10 10-15 10-18 15-20 18-25", Target{}, "s10 10-15 10-18 15-20 18-25", "10-25"}, // two writers
		{"s10 14-16 10-20", Target{}, "s10 10-20", "10-20"},
		{"s10 10-15 20-25", Target{}, "is missing after position 15", "10-15"},
		{"s10 10-15 20-25 s22", Target{}, "s22 20-25", "10-15 22-25"},
		{"s10 10-15 20-25 s22", Target{Time: at(21).Time}, "is outside", "10-15 22-25"},
		{"10-15", Target{}, "no base backup yet", ""},
	} {
		a := newArchive(t)
		lay(t, a, test.objects)
		p, err := a.Plan(t.Context(), test.target)
		got := fmt.Sprint("s", p.State.Index)
		for _, l := range p.Segments {
			got += fmt.Sprintf(" %d-%d", l.after(), l.Index)
		}
		if err == nil && got != test.want || err != nil && !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s, to %v: %s, %v; want %s", test.objects, test.target, got, err, test.want)
		}
		if got := indexes(must(a.Windows(t.Context()))); got != test.windows {
			t.Errorf("%s has the windows %s, want %s", test.objects, got, test.windows)
		}
	}
}

// TestAGapIsNoMissingObject: the segment after a gap says that nothing was written there.
func TestAGapIsNoMissingObject(t *testing.T) {
	for previous, missing := range map[raftlog.Index]bool{15: false, 17: true} {
		a := newArchive(t)
		lay(t, a, "s10 10-15 s22")
		err := errors.Join(a.WriteSegment(t.Context(), &Segment{After: 20, End: at(25), Previous: previous}), a.CheckObjects(t.Context(), func(int64, int64) {}))
		if errors.Is(err, ErrDamaged) != missing {
			t.Errorf("after %d: %v", previous, err)
		}
	}
}

// TestChainGoesOn: another writer leaves out the pages that the chain has, but not one that has changed and changed back.
func TestChainGoesOn(t *testing.T) {
	a, ctx := newArchive(t), t.Context()
	add := func(w *Writer, letters string) {
		p := databases.Pages{}
		for i, letter := range []byte(letters) {
			p.Numbers, p.Data = append(p.Numbers, uint32(i+1)), append(p.Data, bytes.Repeat([]byte{letter}, sqlite.PageSize)...)
		}
		if err := w.Add(ctx, p); err != nil {
			t.Fatal(err)
		}
	}
	first := a.NewChain(ctx)
	add(first, "abc")
	second := must(a.ContinueChain(ctx, must(first.Finish(databases.Cut{Index: 1, Files: map[uint32]uint32{0: 3}}, "", 0))))
	add(second, "aXYd")
	add(second, "ab")
	var got []string
	err := a.ReadPacks(ctx, must(second.Finish(databases.Cut{Index: 2, Files: map[uint32]uint32{0: 4}}, "", 0)).Packs, func(p databases.Pages) error {
		got = append(got, fmt.Sprintf("%v %c", p.Numbers, p.Data[0]))
		return nil
	})
	if diff := cmp.Diff([]string{"[1 2 3] a", "[2 3 4] X", "[2] b"}, got); err != nil || diff != "" {
		t.Error(err, diff)
	}
}

// TestExpiry removes states first, then what only they have needed, and nothing that is not the archive's.
func TestExpiry(t *testing.T) {
	a := newArchive(t)
	lay(t, a, "s10 10-15 15-22 s20 22-30")
	left := func() (names []string) {
		for _, path := range must(filepath.Glob(a.location + "/*/*")) {
			names = append(names, filepath.Base(filepath.Dir(path))+" "+strings.TrimLeft(filepath.Base(path), "0")[:2])
		}
		return names
	}
	for _, stray := range []string{at(12).name(logFolder, "10") + ".123", logFolder + "mine"} {
		if err := os.WriteFile(filepath.Join(a.location, stray), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, want := range [][]string{{"log 12", "log 15", "log 22", "log 30", "log mi", "state 20"}, {"log 22", "log 30", "log mi", "state 20"}} {
		if err := a.Expire(t.Context(), must(a.NewSurveyor().Survey(t.Context(), Scope{})), Retention{Moments: time.Hour}, time.Now()); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, left()); diff != "" {
			t.Error(diff)
		}
	}
}

// FuzzContents: no bytes make a decoder panic, or give it entries out of order.
func FuzzContents(f *testing.F) {
	f.Add([]byte{7, 1, 2, 3, 'a', 'b', 'c', 3, 1, 1, 9})
	f.Add(append(packHead(databases.Pages{Numbers: []uint32{5}}), make([]byte, sumBytes)...))
	c := must(newCodec(func(string) string { return "" }))
	f.Fuzz(func(t *testing.T, content []byte) {
		if s, err := parseSegment(10, at(20), content); err == nil {
			for _, command := range s.Commands {
				if command.Outcomes.Decode(); command.Index <= 10 || command.Index > 20 {
					t.Errorf("entry %d", command.Index)
				}
			}
		}
		parsePack(content, sumBytes)
		raftlog.DecodeNote(content)
		c.unseal("name\n", content)
		if back, err := c.unseal("name\n", must(c.seal(c.frame("name\n", content, content), c.keys().first()))); err != nil || !bytes.Equal(back, bytes.Repeat(content, 2)) {
			t.Errorf("an object gives %q, %v", back, err)
		}
	})
}
