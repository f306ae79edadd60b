package sequence

import (
	"context"
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"polyreme/raftlog"
)

// nodes are Sources over one sequence in memory.
type nodes struct {
	*drawing
	all    []*Source
	leader int
	cutOff bool // no call reaches the leader
	calls  int
}

func newNodes() *nodes {
	n := &nodes{drawing: newDrawing()}
	for i := range 3 {
		config := n.config
		config.Leads = func() bool { return n.leader == i }
		config.CallLeader = func(ctx context.Context, payload []byte) ([]byte, error) {
			if n.calls++; n.cutOff {
				return nil, errors.New("no answer")
			}
			return n.all[n.leader].Serve(ctx, payload)
		}
		n.all = append(n.all, New(config))
	}
	return n
}

// statement draws so many values on a node.
func (n *nodes) statement(t *testing.T, node, count int) (values []int64) {
	t.Helper()
	var st Statement
	defer n.all[node].Finish(&st)
	for range count {
		n.clock = n.clock.Add(10 * time.Microsecond)
		v, err := n.all[node].Next(t.Context(), &st, 1, 1, time.Second)
		if err != nil {
			t.Fatal(err)
		}
		values = append(values, v)
	}
	return values
}

// apply does what the log does with values that are given back.
func (n *nodes) apply(back []raftlog.Operation) {
	for _, op := range back {
		if op.Params[1].Int64() == n.value {
			n.value = op.Params[2].Int64()
		}
	}
}

// TestNoGapsAcrossNodes: statements of all sizes take turns on the nodes, and few of their values cost a call or an entry.
func TestNoGapsAcrossNodes(t *testing.T) {
	n, random, last := newNodes(), rand.New(rand.NewPCG(1, 1)), int64(0)
	for range 300 {
		for _, v := range n.statement(t, random.IntN(3), 1+random.IntN(500)) {
			if last++; v != last {
				t.Fatalf("got %d, want %d", v, last)
			}
		}
	}
	if int64(n.calls) > last/20 || int64(len(n.batches)) > last/200 {
		t.Errorf("%d calls and %d entries for %d values", n.calls, len(n.batches), last)
	}
	if n.apply(n.all[1].All(t.Context())); n.value != last {
		t.Errorf("the log is at %d after %d was given", n.value, last)
	}
}

// TestValuesAscendThroughFaults: leaders change, calls fail, values go back, and the log draws by itself.
func TestValuesAscendThroughFaults(t *testing.T) {
	n, random, last := newNodes(), rand.New(rand.NewPCG(2, 2)), int64(0)
	for range 20_000 {
		switch node := random.IntN(3); random.IntN(40) {
		case 0:
			n.leader = node
		case 1:
			n.cutOff = !n.cutOff
		case 2:
			n.value++
			last = n.value
		case 3:
			n.apply(n.all[node].Spare(t.Context(), func(uint32) bool { return true }))
		default:
			for _, v := range n.statement(t, node, 1+random.IntN(12)) {
				if v <= last {
					t.Fatalf("%d comes after %d", v, last)
				}
				last = v
			}
		}
	}
}

// TestCachedValuesCostNoCall: with a larger CACHE a follower has its own reserve.
func TestCachedValuesCostNoCall(t *testing.T) {
	n := newNodes()
	n.def.Cache = 20
	for range 100 {
		n.statement(t, 1, 1)
	}
	if n.calls > 0 || len(n.batches) > 20 {
		t.Errorf("%d calls and %d entries", n.calls, len(n.batches))
	}
}

func TestDamagedCallsAreRefused(t *testing.T) {
	for _, payload := range [][]byte{nil, {0x80}, appendNumbers(nil, 9), appendNumbers(nil, callTake, 1), appendNumbers(nil, callTake, 1, -1), appendNumbers(nil, callPutBack, 1, 1)} {
		if _, err := newDrawing().Serve(t.Context(), payload); !errors.Is(err, raftlog.ErrCorrupt) {
			t.Errorf("%x: %v", payload, err)
		}
	}
}
