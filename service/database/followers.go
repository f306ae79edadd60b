package database

import (
	"context"
	"encoding/binary"
	"sync"
	"time"

	"polyreme/raftlog"
)

// appliedMethod is answered when the node has applied the log up to an index (uint64, big endian).
const appliedMethod = 216

// absence is for how long a node is not waited for after it has not answered within askLimit.
const absence = 30 * time.Second

// followers lets large work wait for the nodes that a majority does not need. Its methods may be called from any goroutine.
type followers struct {
	cluster Cluster

	mu     sync.Mutex           // guards absent
	absent map[string]time.Time // until when, by id
}

// await returns when all other nodes have applied the log up to an index, but for those that are down or far behind.
func (f *followers) await(ctx context.Context, index raftlog.Index) {
	limited, done := context.WithTimeout(ctx, askLimit)
	defer done()
	var calls sync.WaitGroup
	for _, id := range f.cluster.Members() {
		f.mu.Lock()
		skips := id == f.cluster.ID() || time.Now().Before(f.absent[id])
		f.mu.Unlock()
		if skips {
			continue
		}
		calls.Go(func() {
			if _, err := f.cluster.Call(limited, id, appliedMethod, binary.BigEndian.AppendUint64(nil, uint64(index))); err != nil && ctx.Err() == nil {
				f.mu.Lock()
				defer f.mu.Unlock()
				f.absent[id] = time.Now().Add(absence)
			}
		})
	}
	calls.Wait()
}

func (r *Registry) answerApplied(ctx context.Context, payload []byte) ([]byte, error) {
	if len(payload) != 8 {
		return nil, raftlog.ErrCorrupt
	}
	ctx, done := context.WithTimeout(ctx, askLimit)
	defer done()
	return nil, r.Cluster.WaitApplied(ctx, raftlog.Index(binary.BigEndian.Uint64(payload)))
}
