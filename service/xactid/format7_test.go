package xactid

import (
	"testing"
	"time"

	"polyreme/sqlfsm/xacts"
)

func TestXactRange(t *testing.T) {
	x, now := New(Config{}), time.Unix(0, 0)
	if id := x.take(now); id != 0 {
		t.Fatalf("id %d of no range", id)
	}
	x.refill(3, now.Add(rangeUse))
	a, b := x.take(now), x.take(now.Add(rangeUse))
	if a != 3 || b != 4 {
		t.Fatalf("ids %d and %d of a range from 3", a, b)
	}
	x.Release(a)
	x.Release(a)
	x.Release(0)
	for id, want := range map[int64]State{
		2: Ended, a: Ended, b: Open, 5: Unused,
		2 + xacts.RangeSize: Unused, 3 + xacts.RangeSize: Ended,
	} {
		if got := x.State(id); got != want {
			t.Errorf("id %d: got %v, want %v", id, got, want)
		}
	}
	if id := x.take(now.Add(rangeUse + 1)); id != 0 {
		t.Errorf("id %d of a range that was given up", id)
	}
	if got := x.State(5); got != Ended {
		t.Errorf("what is left of it: got %v", got)
	}
	x.refill(5000, now.Add(rangeUse))
	for i := range int64(xacts.RangeSize) {
		if id := x.take(now); id != 5000+i {
			t.Fatalf("id %d, want %d", id, 5000+i)
		}
	}
	if id := x.take(now); id != 0 {
		t.Errorf("id %d behind the end of the range", id)
	}
	if got := x.State(b); got != Open {
		t.Errorf("an older transaction: got %v", got)
	}
}
