package archiver

import (
	"context"
	"errors"
	"time"

	"polyreme/archive"
)

const expirePauseMax = time.Hour

// expire removes what the retention does not need, until ctx ends: after a state, and while the archive fails, for its store may be
// full. A store that lets nothing be removed is warned of, and is no reason for another node to take over.
func (w *worker) expire(ctx context.Context, a *archive.Archive) {
	var last time.Time
	for state := w.report.status().State; sleep(ctx, time.Second); {
		s, policy := w.report.status(), w.node.policy(ctx)
		followsState, rested := s.State.Index != state.Index, time.Since(last) >= min(policy.retention/4, expirePauseMax)
		due := rested && (followsState || s.Error != "") || followsState && s.ExpiryError != ""
		if state = s.State; !due || policy.location != w.location {
			continue
		}
		err := a.Expire(ctx, policy.retention)
		if last = time.Now(); err == nil {
			w.report.update(func(s *Status) { s.ExpiryError = "" })
		} else if errors.Is(err, archive.ErrNotRemoved) && ctx.Err() == nil { // the other jobs tell of a store that is down
			w.node.failures.Add(1)
			w.report.update(func(s *Status) { s.ExpiryError = err.Error() })
		}
	}
}
