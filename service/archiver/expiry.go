package archiver

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"polyreme/archive"
	"polyreme/cluster"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
)

const (
	expirePauseMax = time.Hour
	clocksApartMax = 10 * time.Second // between two nodes, while anything expires
	leapHoldMax    = 24 * time.Hour   // for which nothing expires after the writer's clock has leapt ahead
)

// expiry is what a keeper knows of the last one.
type expiry struct {
	state raftlog.Index // the newest then
	at    time.Time
	owed  bool // it has failed or was held back, and is tried again after each survey
}

func expirePause(p policy) time.Duration { return min(p.retention/4, expirePauseMax) }

// expiryIsDue reports whether it is: after a state, and while the archive fails, for its store may be full.
func (e expiry) expiryIsDue(s Status, p policy) bool {
	return time.Since(e.at) >= expirePause(p) && (s.State.Index != e.state || s.Error != "")
}

// expire removes what the retention does not need, if that is due and safe. A store that lets nothing be removed is warned of,
// and is no reason for another node to take over.
func (k *keeper) expire(ctx context.Context, found *archive.Survey, p policy) {
	s, now := k.report.status(), k.node.config.Now()
	due := k.owed || k.expiryIsDue(s, p)
	obstacle, waits := k.obstacle(ctx, p, now)
	if due {
		k.expiry = expiry{state: s.State.Index, at: time.Now(), owed: true}
	}
	// A store that has just lost something may only be hiding it, and would let the log that it needs expire.
	if waits = waits || time.Since(s.DamageFound).Abs() < expirePause(p); due && obstacle == "" && !waits {
		oldest := found.OldestNeeded(now.Add(-p.retention))
		k.report.update(func(s *Status) { s.Windows, s.Lost = archive.Since(s.Windows, oldest), archive.Since(s.Lost, oldest) })
		if err := k.archive.Expire(ctx, found, p.keeps(), now); ctx.Err() != nil {
			return
		} else if k.owed = err != nil; k.owed {
			k.node.failures.Add(1)
			obstacle = err.Error()
		}
	}
	k.report.update(func(s *Status) { s.ExpiryError = obstacle })
}

// obstacle returns why the age of a moment cannot be trusted, or "". waits tells that the other clocks are not known now.
func (w *worker) obstacle(ctx context.Context, p policy, now time.Time) (obstacle string, waits bool) {
	if p.ambiguous != "" {
		return fmt.Sprintf("an earlier release has stored %s = %s, which is seconds and may have been meant as days: set it again, with a unit",
			settings.ArchiveRetention, p.ambiguous), false
	}
	status := w.node.config.Cluster.Status(ctx)
	if obstacle := disagreement(status.Nodes); obstacle != "" {
		return obstacle, false
	}
	if leap, hold := w.node.clock.lastLeap(now, p.retention), min(p.retention/4, leapHoldMax); now.Sub(leap) < hold {
		return fmt.Sprintf("the clock of %s has leapt ahead to %s, or the node was stopped for long. If that time is right, expiry goes on %v later",
			w.node.config.Name, archive.FormatTime(leap), hold), false
	}
	return "", status.Leader == ""
}

// disagreement names two nodes whose clocks are too far apart, or returns "".
func disagreement(nodes []cluster.NodeStatus) string {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n cluster.NodeStatus) bool { return n.Error != "" })
	slices.SortStableFunc(nodes, func(a, b cluster.NodeStatus) int {
		return cmp.Compare(a.Skew.Round(time.Second), b.Skew.Round(time.Second))
	})
	if len(nodes) == 0 {
		return ""
	}
	slowest, fastest := nodes[0], nodes[len(nodes)-1]
	if apart := fastest.Skew - slowest.Skew; apart > clocksApartMax {
		return fmt.Sprintf("the clock of %s is about %v ahead of that of %s: set the clocks", fastest.Name, apart.Round(clocksApartMax), slowest.Name)
	}
	return ""
}

// clockWatch notices when this node's time of day leaps ahead. That is the only sign of a wrong clock in a cluster of one node,
// or where all nodes have the same wrong source of time. Its methods may be called from any goroutine.
type clockWatch struct {
	mu sync.Mutex // guards what follows
	clockMemory
	measured time.Time // when Read was, by the monotonic clock; zero if that was before the node started
}

// clockMemory is what a clockWatch keeps over a restart. The times are those of the time of day.
type clockMemory struct {
	Read  time.Time `json:"read,omitzero"`  // last
	Leapt time.Time `json:"leapt,omitzero"` // to where it has leapt last; zero for never
}

// lastLeap takes the time of day, and returns that of the last leap which is large beside a retention.
func (w *clockWatch) lastLeap(now time.Time, retention time.Duration) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	now = now.Round(0)
	step := now.Sub(w.Read)
	if !w.measured.IsZero() {
		step -= time.Since(w.measured)
	}
	if !w.Read.IsZero() && step > max(retention/8, time.Minute) {
		w.Leapt = now
	} else if w.Leapt.Sub(now) > time.Minute { // the clock has come back
		w.Leapt = time.Time{}
	}
	w.Read, w.measured = now, time.Now()
	return w.Leapt
}

func (w *clockWatch) memory() clockMemory {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.clockMemory
}
