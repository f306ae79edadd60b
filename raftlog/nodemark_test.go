package raftlog

import (
	"fmt"
	"testing"
)

func TestNodesThatShareAShortMark(t *testing.T) {
	first, other := NodeMark("n0"), NodeMark("n1")
	short := relationIn(Version7, first)
	for i := 2; relationIn(Version7, other) != short; i++ {
		other = NodeMark(fmt.Sprint("n", i))
	}
	if short != 862 {
		t.Errorf("the short mark %d is not that of release 0.3.0", short)
	}
	for _, c := range []struct {
		condition, written uint32
		broken             bool
	}{{first, first, true}, {first, other, false}, {first, short, true}, {short, first, true}, {first, short + 1, false}} {
		if got := (Condition{Relation: c.condition}).Concerns(c.written); got != c.broken {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
