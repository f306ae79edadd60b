package node

import (
	"context"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/service/cumulative"
)

// TestHistory: two days of a statement a second, of which each tenth is slow and fails.
func TestHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var h history
		var traffic cumulative.Traffic
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go h.keep(ctx, &traffic)
		time.Sleep(samplePeriod / 2)
		for range 2 * historyTime / samplePeriod {
			for range 9 {
				traffic.Reads.Observe(time.Millisecond)
			}
			traffic.Writes.Observe(100 * time.Millisecond)
			traffic.Failed("40001")
			time.Sleep(samplePeriod)
		}
		for seconds, count := range map[int64]int{600: 60, 86400: pointsMax} {
			points := h.points(seconds)
			if len(points) < count || len(points) > count+1 {
				t.Errorf("%d points for %d s, want %d", len(points), seconds, count)
			}
			for _, p := range points {
				if p.Statements != 1 || math.Abs(p.Errors+p.Conflicts-0.2) > 1e-9 || p.Latency < 64 || p.Latency > 128 {
					t.Fatalf("of %d s: %+v", seconds, p)
				}
			}
		}
		if len(h.samples) > int(historyTime/samplePeriod)+1 {
			t.Errorf("%d samples are kept", len(h.samples))
		}
	})
}
