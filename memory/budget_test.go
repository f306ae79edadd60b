package memory

import (
	"slices"
	"testing"

	"polyreme/pgwire/pgerr"
)

const mb = 1 << 20

// model is a Process whose size a test sets.
type model struct{ live, garbage int64 }

func (m *model) Used() int64 { return m.live + m.garbage }
func (m *model) Collect()    { m.garbage = 0 }

func TestHoldsShareTheBudget(t *testing.T) {
	b := New(100*mb, &model{})
	first, second := b.Open(nil), b.Open(nil)
	var sort, other, states Hold
	if !sort.Fits(first, 20*mb) || other.Fits(second, 10*mb) {
		t.Error("only the second sort has to spill")
	}
	if states.Need(second, 29*mb) != nil || pgerr.Code(states.Need(second, 31*mb)) != pgerr.OutOfMemory {
		t.Error("what cannot spill has to get the rest of one half")
	}
	if !other.Fits(second, allowanceBytes) {
		t.Error("a small sort spills")
	}
	sort.Close()
	if second.Close(); b.Use().Held != 0 {
		t.Errorf("left over: %+v", b.Use())
	}
}

func TestValuesAreAdmittedByMeasurement(t *testing.T) {
	process := &model{}
	b := New(100*mb, process)
	a, short := b.Open(nil), b.Open(nil)
	for range 100 {
		if err := a.Admit(10 * mb); err != nil || process.Used() > 66*mb {
			t.Fatalf("garbage of %d bytes: %v", process.garbage, err)
		}
		process.garbage += 10 * mb
	}
	for ; a.Admit(10*mb) == nil; process.live += 10 * mb {
		if process.live > 66*mb {
			t.Fatal("values that stay are never refused")
		}
	}
	process.live = 90 * mb
	b.measure()
	if short.Admit(allowanceBytes) != nil || short.Keep(allowanceBytes) == nil {
		t.Error("a full node has to admit a short statement, but nothing that stays")
	}
	if a.Exempt(true); a.Admit(10*mb) != nil {
		t.Error("COMMIT is refused")
	}
}

func TestTheLargestClientIsCanceled(t *testing.T) {
	process := &model{}
	b := New(100*mb, process)
	var canceled []int64
	for _, size := range []int64{0, 1, 3, 2} {
		a := b.Open(func(*pgerr.Error) { canceled = append(canceled, size) })
		if a.Exempt(size == 3); a.Admit(size*mb) != nil {
			t.Fatal("an empty node refuses")
		}
	}
	process.garbage = 90 * mb
	if b.look(); canceled != nil {
		t.Errorf("canceled for garbage: %v", canceled)
	}
	process.live = 90 * mb
	for range 4 {
		b.look()
	}
	if !slices.Equal(canceled, []int64{2, 1}) {
		t.Errorf("canceled: %v", canceled)
	}
}

func TestFilesAreCounted(t *testing.T) {
	b := New(100*mb, &model{})
	b.LimitFiles(1)
	first, second := b.Open(nil), b.Open(nil)
	if first.OpenFile() != nil || second.OpenFile() == nil {
		t.Error("only one client may have a file")
	}
	if first.Close(); second.OpenFile() != nil {
		t.Error("the file has not come back")
	}
}
