package diskspace

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/pgwire/pgerr"
)

const mb = 1 << 20

// pair is two guards, of which the second has the smaller disk.
type pair struct {
	a, b   *Guard
	free   atomic.Int64 // of the second
	asked  atomic.Int64
	silent atomic.Bool
}

func newPair(free int64) *pair {
	p := new(pair)
	p.free.Store(free)
	p.a = New(Config{
		Name: "a", Measure: func() Disk { return Disk{Free: 9000 * mb, Total: 10000 * mb, Reserve: 100 * mb} }, Others: func() []string { return []string{"b"} },
		Ask: func(ctx context.Context, _ string) ([]byte, error) {
			if p.asked.Add(1); p.silent.Load() {
				<-ctx.Done()
			}
			return p.b.Answer(), ctx.Err()
		},
	})
	p.b = New(Config{
		Name: "b", Measure: func() Disk { return Disk{Free: p.free.Load(), Total: 1000 * mb, Reserve: 100 * mb} }, Others: func() []string { return []string{"a"} },
		Ask: func(context.Context, string) ([]byte, error) { return p.a.Answer(), nil },
	})
	return p
}

// write has the first node admit and end a write, and returns the SQLSTATE of its refusal.
func (p *pair) write(t *testing.T, bytes int64, adds bool) string {
	if err := p.a.Admit(t.Context(), bytes, adds); err != nil {
		return pgerr.Code(err)
	}
	if adds {
		p.free.Add(-bytes)
	}
	p.a.Done(bytes)
	return ""
}

func TestWritesStopAtTheReserveOfAnyNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(900 * mb)
		writes := 0
		for ; p.write(t, mb, true) == ""; writes++ { // faster than anybody looks
		}
		if p.free.Load() != 100*mb || p.asked.Load() > int64(writes)/8 {
			t.Errorf("%d writes with %d questions have left %d bytes", writes, p.asked.Load(), p.free.Load())
		}
		if err := p.a.Admit(t.Context(), 100, true); pgerr.Code(err) != pgerr.DiskFull || !strings.Contains(err.Error(), `node "b"`) {
			t.Errorf("a small insert: %v", err)
		}
		if small, large, huge := p.write(t, 100, false), p.write(t, 70*mb, false), p.write(t, 80*mb, false); small+large != "" || huge != pgerr.DiskFull {
			t.Errorf("deletes: %q, %q and %q", small, large, huge)
		}
		if p.free.Store(0); p.write(t, 100, false) != "" {
			t.Error("no DROP on a disk that is full")
		}
		p.free.Store(200 * mb)
		if time.Sleep(2 * askPause); p.write(t, 90*mb, true) != "" {
			t.Error("no write after space was freed")
		}
	})
}

func TestTwoNodesDoNotUseTheSameRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(900 * mb)
		if err := p.b.Admit(t.Context(), 500*mb, true); err != nil {
			t.Fatal(err)
		}
		if got := p.write(t, 500*mb, true); got != pgerr.DiskFull {
			t.Errorf("the second write: %q", got)
		}
	})
}

func TestANodeThatIsDownStopsNobodyForLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(50 * mb)
		p.write(t, 2*mb, true)
		p.silent.Store(true)
		if time.Sleep(time.Second); p.write(t, 2*mb, true) == "" {
			t.Error("a slow node is forgotten")
		}
		if time.Sleep(silenceMax); p.write(t, 2*mb, true) != "" {
			t.Error("a node that is down still counts")
		}
	})
}

func TestWarningsComeBeforeRefusals(t *testing.T) {
	for free, want := range map[int64]string{500 * mb: "", 150 * mb: "less than 200 MB free", 50 * mb: "fail on all nodes"} {
		if got := (Disk{Free: free, Total: 1000 * mb, Reserve: 100 * mb}).Warning(); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%d bytes free: %q, want %q", free, got, want)
		}
	}
	if d, err := Measure(t.TempDir(), 0); err != nil || d.Free > d.Total || d.Reserve <= 0 || d.Reserve > d.Total/4 {
		t.Errorf("%+v, %v", d, err)
	}
}
