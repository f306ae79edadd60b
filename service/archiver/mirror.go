package archiver

import (
	"cmp"
	"context"
	"time"

	"polyreme/archive"
	"polyreme/raftlog"
)

// mirrorPeriod is how often the copy is brought up to date while nothing is written: somebody may have added a manual backup.
const mirrorPeriod = time.Minute

// CopyStatus is how the copy of the archive in a second place is doing.
type CopyStatus struct {
	Location string           `json:"location"`
	ID       string           `json:"id,omitempty"`    // of the archive there, once a writer has opened it
	Newest   archive.Position `json:"newest,omitzero"` // that it can restore
	Error    string           `json:"error,omitempty"` // why it does not follow the archive, or nothing expires in it
}

// mirror keeps the copy until ctx ends. Its troubles never hold up the archive itself.
func (w *worker) mirror(ctx context.Context, a *archive.Archive) {
	var expired time.Time // It outlasts failures: a store that is full gets its expiry, but not a survey each second.
	for ok := true; ok; ok = sleep(ctx, retryPause) {
		location := w.node.policy(ctx).copy
		w.report.update(func(s *Status) {
			if s.Copy.Location != location {
				s.Copy = CopyStatus{Location: location}
			}
		})
		if location == "" {
			continue
		}
		if err := w.mirrorTo(ctx, a, location, &expired); err != nil && ctx.Err() == nil {
			w.node.failures.Add(1)
			w.report.update(func(s *Status) { s.Copy.Error = explain(err) })
		}
	}
}

// openCopy begins an archive only in a place that is new to the cluster, and so never in a mount point without its disk.
func (w *worker) openCopy(ctx context.Context, location string) (*archive.Archive, error) {
	o, cluster := w.node.config.Options, w.node.config.Cluster.ClusterID()
	o.Patience, o.Watchdog = patience, &w.node.copyWatchdog
	if id := w.report.status().Copy.ID; id != "" {
		return archive.OpenOwn(ctx, cluster, id, location, o)
	}
	return archive.OpenOrBegin(ctx, cluster, location, o)
}

// mirrorTo returns at a failure, when ctx ends, and when the setting has changed.
func (w *worker) mirrorTo(ctx context.Context, a *archive.Archive, location string, expired *time.Time) error {
	copied, err := w.openCopy(ctx, location)
	if err != nil {
		return err
	}
	defer copied.Close()
	w.report.update(func(s *Status) { s.Copy.ID = copied.ID() })
	m, err := archive.NewMirror(ctx, a, copied)
	if err != nil {
		return err
	}
	var seen [2]raftlog.Index
	var passed, merged time.Time
	merger := copied.NewMerger()
	for ok := true; ok; ok = sleep(ctx, shipPeriod) {
		p, s := w.node.policy(ctx), w.report.status()
		if p.copy != location {
			return nil
		}
		w.heed(ctx, copied)
		if now := [2]raftlog.Index{s.Shipped, s.State.Index}; now != seen || time.Since(passed) > mirrorPeriod {
			seen, passed, err = now, time.Now(), m.Pass(ctx)
			w.report.update(func(s *Status) { s.Copy.Newest = m.Newest() })
		}
		if span := mergeSpan(p); err == nil && time.Since(merged) > span/passesPerSpan {
			merged = time.Now()
			_, err = merger.Pass(ctx, span)
		}
		if time.Since(*expired) > expirePause(p) {
			*expired, err = time.Now(), cmp.Or(err, w.expireCopy(ctx, copied, p))
		}
		if err != nil {
			return err
		}
		w.report.update(func(s *Status) { s.Copy.Error = "" })
	}
	return nil
}

// expireCopy applies the archive's retention to the copy, under the same care about clocks.
func (w *worker) expireCopy(ctx context.Context, copied *archive.Archive, p policy) error {
	now := w.node.config.Now()
	if obstacle, waits := w.obstacle(ctx, p, now); obstacle != "" || waits {
		return nil // The keeper reports it.
	}
	found, err := copied.NewSurveyor().Survey(ctx, archive.Scope{})
	if err != nil {
		return err
	}
	return copied.Expire(ctx, found, p.keeps(), now)
}
