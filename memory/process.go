package memory

import (
	"cmp"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// goMark is the percent of the limit under which Go's collector tries to keep the process.
const goMark = 75

// ForProcess returns the budget of the running process. With a limit of 0 it takes what the system allows, and returns nil if the system does not tell.
func ForProcess(limit int64) *Budget {
	if limit = cmp.Or(limit, systemLimit()); limit == 0 {
		return nil
	}
	return New(limit, thisProcess{target: limit / 100 * goMark, given: debug.SetMemoryLimit(-1)})
}

// thisProcess implements Process. given is the operator's GOMEMLIMIT.
type thisProcess struct{ target, given int64 }

// Used also tells Go's collector how much of the target SQLite has left. SQLite maps its memory by itself, so that is what Go cannot explain.
func (p thisProcess) Used() int64 {
	samples := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}, {Name: "/memory/classes/heap/free:bytes"}, {Name: "/gc/gomemlimit:bytes"},
	}
	metrics.Read(samples)
	value := func(i int) int64 { return int64(samples[i].Value.Uint64()) }
	ofGo := value(0) - value(1)
	others := max(resident()-ofGo, 0)
	if limit := min(max(p.target-others, p.target/4), p.given); max(limit-value(3), value(3)-limit) > p.target/32 { // A change stops all goroutines.
		debug.SetMemoryLimit(limit)
	}
	return ofGo - value(2) + others
}

func (thisProcess) Collect() { runtime.GC() }
