package node

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	"polyreme/service/cumulative"
)

// Point is how a node was doing over some time. Its counts are per second.
type Point struct {
	At         int64   `json:"at"` // is when that time ended, in seconds since 1970
	Statements float64 `json:"statements"`
	Errors     float64 `json:"errors"`
	Conflicts  float64 `json:"conflicts"`  // serialization failures and deadlocks
	Latency    float64 `json:"latency_ms"` // that 99 % of the statements stay under
	CPU        float64 `json:"cpu"`        // in percent of one core
	Memory     float64 `json:"memory_mb"`  // that is resident; 0 where the system does not tell
	Disk       float64 `json:"disk"`       // that is used, in percent
	Sync       float64 `json:"sync_ms"`    // that an append to the log has taken on average
	Lag        float64 `json:"lag"`        // entries that were committed, and not applied
}

// sample has counts since the start of the node, of which only the differences are used.
type sample struct {
	at                 time.Time
	errors, conflicts  uint64
	took               [cumulative.Buckets]uint64
	cpu, appending     time.Duration
	appends            int64
	memory, disk, lags float64 // are as they were at that moment
}

func (n *Node) sample() sample {
	var s sample
	if n.sessions != nil {
		s = sampleOf(&n.sessions.Traffic)
	}
	var usage syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &usage) == nil {
		s.cpu = time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	var size, resident int
	if text, err := os.ReadFile("/proc/self/statm"); err == nil {
		fmt.Sscan(string(text), &size, &resident)
	}
	if d := n.disk(); d.Total > 0 {
		s.disk = 100 * float64(d.Total-d.Free) / float64(d.Total)
	}
	s.at, s.memory, s.lags = time.Now(), float64(resident*os.Getpagesize()>>20), float64(n.cluster.Lag())
	s.appends, s.appending = n.metrics.writes.Load(), time.Duration(n.metrics.took.Load())
	return s
}

func sampleOf(t *cumulative.Traffic) sample {
	s := sample{at: time.Now()}
	for _, h := range []*cumulative.Histogram{&t.Reads, &t.Writes, &t.Others} {
		buckets, _ := h.Read()
		for i, n := range buckets {
			s.took[i] += n
		}
	}
	for code, n := range t.Errors() {
		if s.errors += n; strings.HasPrefix(code, "40") {
			s.conflicts += n
		}
	}
	return s
}

// since returns the point for the time after an earlier sample. All nodes end theirs at the same multiples of samplePeriod.
func (s *sample) since(before *sample) Point {
	seconds := s.at.Sub(before.at).Seconds()
	var took [cumulative.Buckets]float64
	var all float64
	for i := range took {
		took[i] = float64(s.took[i] - before.took[i])
		all += took[i]
	}
	p := Point{
		At: s.at.Truncate(samplePeriod).Unix(), Statements: all / seconds, Errors: float64(s.errors-before.errors) / seconds, Conflicts: float64(s.conflicts-before.conflicts) / seconds,
		CPU: 100 * (s.cpu - before.cpu).Seconds() / seconds, Memory: s.memory, Disk: s.disk, Lag: s.lags,
		Sync: 1000 * (s.appending - before.appending).Seconds() / float64(max(s.appends-before.appends, 1)),
	}
	for i, wanted := 0, 0.99*all; wanted > 0 && i < len(took); i++ {
		if wanted -= took[i]; wanted <= 0 { // its place within the bucket, which begins at half its bound
			p.Latency = 1000 * cumulative.Bound(i).Seconds() * (1 + wanted/took[i]/2)
		}
	}
	return p
}

// merged returns one point for several. It has the mean of what is counted, and the worst of the rest.
func merged(points []Point, at int64) Point {
	m, n := Point{At: at}, float64(len(points))
	for _, p := range points {
		m.Statements, m.Errors, m.Conflicts, m.CPU = m.Statements+p.Statements/n, m.Errors+p.Errors/n, m.Conflicts+p.Conflicts/n, m.CPU+p.CPU/n
		m.Latency, m.Memory, m.Disk, m.Sync, m.Lag = max(m.Latency, p.Latency), max(m.Memory, p.Memory), max(m.Disk, p.Disk), max(m.Sync, p.Sync), max(m.Lag, p.Lag)
	}
	return m
}
