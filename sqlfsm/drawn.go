package sqlfsm

import (
	"maps"
	"sync"
	"sync/atomic"
)

// drawnValues tells a node whether the log has moved a sequence since the node reserved values of it.
type drawnValues struct {
	moves atomic.Uint64
	mu    sync.RWMutex     // guards last
	last  map[uint32]int64 // of the sequences that were drawn from since the last of the moves
}

// publish takes over what a group of entries has done to sequences.
func (d *drawnValues) publish(q *sequences) {
	if q.moves == 0 && len(q.flushed) == 0 {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if q.moves > 0 { // sequences may have been dropped
		d.last = map[uint32]int64{}
		d.moves.Add(q.moves)
	}
	maps.Copy(d.last, q.flushed)
	clear(q.flushed)
	q.moves = 0
}

// SequenceMoves counts what changed sequences by other means than nextval: values
// drawn before such a change are not to be given after it.
func (s *Store) SequenceMoves() uint64 { return s.drawn.moves.Load() }

// LastDrawn returns the last value of a sequence in the newest state. It is known if the log has drawn from the sequence since
// SequenceMoves last changed.
func (s *Store) LastDrawn(oid uint32) (value int64, known bool) {
	s.drawn.mu.RLock()
	defer s.drawn.mu.RUnlock()
	value, known = s.drawn.last[oid]
	return value, known
}
