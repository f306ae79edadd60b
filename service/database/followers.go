package database

import (
	"context"
	"encoding/binary"
	"sync"
	"time"

	"polyreme/raftlog"
)

// appliedMethod is answered when the node has applied the log up to an index, or after half of askLimit, with the index that it
// has come to (both uint64, big endian).
const appliedMethod = 216

// absence is for how long a node is waited for while it gets on, and for how long it is not after it has failed to.
const absence = 30 * time.Second

// followers lets large work wait for the nodes that a majority does not need. Its methods may be called from any goroutine.
type followers struct {
	cluster Cluster

	mu     sync.Mutex           // guards absent
	absent map[string]time.Time // until when, by id
}

// await returns when all other nodes have applied the log up to an index, but for those that are down or far behind.
func (f *followers) await(ctx context.Context, index raftlog.Index) {
	var calls sync.WaitGroup
	for _, id := range f.cluster.Members() {
		f.mu.Lock()
		skips := id == f.cluster.ID() || time.Now().Before(f.absent[id])
		f.mu.Unlock()
		if skips {
			continue
		}
		calls.Go(func() {
			if !f.reaches(ctx, id, index) && ctx.Err() == nil {
				f.mu.Lock()
				defer f.mu.Unlock()
				f.absent[id] = time.Now().Add(absence)
			}
		})
	}
	calls.Wait()
}

// reaches waits for one node, as long as that gets on.
func (f *followers) reaches(ctx context.Context, id string, index raftlog.Index) bool {
	var before raftlog.Index
	for end := time.Now().Add(absence); time.Now().Before(end); {
		limited, done := context.WithTimeout(ctx, askLimit)
		reply, err := f.cluster.Call(limited, id, appliedMethod, binary.BigEndian.AppendUint64(nil, uint64(index)))
		if done(); err != nil || len(reply) != 8 {
			return false
		}
		applied := raftlog.Index(binary.BigEndian.Uint64(reply))
		if applied >= index || applied == before {
			return applied >= index
		}
		before = applied
	}
	return false
}

func (r *Registry) answerApplied(ctx context.Context, payload []byte) ([]byte, error) {
	if len(payload) != 8 {
		return nil, raftlog.ErrCorrupt
	}
	ctx, done := context.WithTimeout(ctx, askLimit/2)
	defer done()
	index := raftlog.Index(binary.BigEndian.Uint64(payload))
	if r.Cluster.WaitApplied(ctx, index) != nil {
		index = r.First.Store.AppliedIndex()
	}
	return binary.BigEndian.AppendUint64(nil, uint64(index)), nil
}
