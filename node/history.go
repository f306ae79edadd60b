package node

import (
	"context"
	"strings"
	"sync"
	"time"

	"polyreme/service/cumulative"
)

const (
	samplePeriod = 10 * time.Second
	historyTime  = 24 * time.Hour
	pointsMax    = 180 // of a graph
)

// history has the traffic of the node's last day, for the graphs of the console.
type history struct {
	mu      sync.Mutex // guards samples
	samples []sample   // the oldest first
}

// sample has counts since the start of the node. They may wrap round: only their differences are used.
type sample struct {
	at                int64 // seconds since 1970
	errors, conflicts uint32
	took              [cumulative.Buckets]uint32
}

// Point is the traffic of a node over some time, per second.
type Point struct {
	At         int64   `json:"at"` // when that ended
	Statements float64 `json:"statements"`
	Errors     float64 `json:"errors"`
	Conflicts  float64 `json:"conflicts"`  // serialization failures and deadlocks
	Latency    float64 `json:"latency_ms"` // that 99 % of the statements stay under
}

// keep takes samples until ctx ends.
func (h *history) keep(ctx context.Context, t *cumulative.Traffic) {
	ticker := time.NewTicker(samplePeriod)
	defer ticker.Stop()
	for {
		s := sampleOf(t)
		h.mu.Lock()
		if h.samples = append(h.samples, s); len(h.samples) > int(historyTime/samplePeriod)+1 {
			h.samples = h.samples[1:]
		}
		h.mu.Unlock()
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

func sampleOf(t *cumulative.Traffic) sample {
	s := sample{at: time.Now().Unix()}
	for _, h := range []*cumulative.Histogram{&t.Reads, &t.Writes, &t.Others} {
		buckets, _ := h.Read()
		for i, n := range buckets {
			s.took[i] += uint32(n)
		}
	}
	for code, n := range t.Errors() {
		if s.errors += uint32(n); strings.HasPrefix(code, "40") {
			s.conflicts += uint32(n)
		}
	}
	return s
}

// points returns those of the last seconds. All nodes end theirs at the same multiples of a step.
func (h *history) points(seconds int64) (points []Point) {
	step, since := max(seconds/pointsMax, int64(samplePeriod.Seconds())), time.Now().Unix()-seconds
	h.mu.Lock()
	defer h.mu.Unlock()
	from := 0
	for i, s := range h.samples {
		switch last := i == len(h.samples)-1; {
		case s.at <= since:
			from = i
		case s.at > h.samples[from].at && (last || h.samples[i+1].at/step != s.at/step):
			points, from = append(points, s.since(&h.samples[from], s.at/step*step)), i
		}
	}
	return points
}

func (s *sample) since(before *sample, at int64) Point {
	seconds := float64(s.at - before.at)
	var took [cumulative.Buckets]float64
	var all float64
	for i := range took {
		took[i] = float64(s.took[i] - before.took[i])
		all += took[i]
	}
	p := Point{At: at, Statements: all / seconds, Errors: float64(s.errors-before.errors) / seconds, Conflicts: float64(s.conflicts-before.conflicts) / seconds}
	for i, wanted := 0, 0.99*all; wanted > 0 && i < len(took); i++ {
		if wanted -= took[i]; wanted <= 0 { // its place within the bucket, which begins at half its bound
			p.Latency = 1000 * cumulative.Bound(i).Seconds() * (1 + wanted/took[i]/2)
		}
	}
	return p
}
