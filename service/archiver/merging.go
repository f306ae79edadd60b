package archiver

import (
	"context"
	"slices"
	"time"

	"polyreme/archive"
)

const (
	mergeSpanMin  = 30 * time.Second
	passesPerSpan = 5 // so the parts of a merged segment stay for two minutes, or for less under a short retention
)

// mergeSpan returns the time of which the log is merged into one segment. That segment expires as a whole, so its time is short
// beside the retention.
func mergeSpan(p policy) time.Duration {
	return min(max(p.retention/8, mergeSpanMin), archive.MergeSpanMax)
}

// merge keeps the number of segments small until ctx ends. A failure costs no moment that can be restored, so it is only logged.
func (w *worker) merge(ctx context.Context, a *archive.Archive) {
	merger, failing := a.NewMerger(), false
	for ctx.Err() == nil {
		span := mergeSpan(w.node.policy(ctx))
		damaged, err := merger.Pass(ctx, span)
		if ctx.Err() != nil {
			return
		}
		if w.suspect(damaged); err != nil {
			w.node.failures.Add(1)
		}
		if err != nil && !failing {
			w.node.config.Logger.Warn("the log in the archive is not merged: it is tried again", "err", err)
		}
		failing = err != nil
		sleep(ctx, span/passesPerSpan)
	}
}

// suspect has the next survey read some objects, and report those that are damaged.
func (w *worker) suspect(names []string) {
	w.report.update(func(s *Status) {
		for _, name := range names {
			if len(s.Suspects) < suspectsMax && !slices.Contains(s.Suspects, name) {
				s.Suspects = append(slices.Clone(s.Suspects), name)
			}
		}
	})
}
