package sqlfsm

import (
	"context"
	"sync"
	"sync/atomic"

	"polyreme/raftlog"
)

// Progress is how far a state machine has come, and who waits for it.
type Progress struct {
	index   atomic.Uint64
	waiting atomic.Int64

	mu     sync.Mutex    // guards moved and closed
	moved  chan struct{} // closed by Advance, when somebody waits
	closed bool
}

// Advance says that index is applied and committed.
func (p *Progress) Advance(index raftlog.Index) {
	p.index.Store(uint64(index))
	if p.waiting.Load() == 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wake()
}

func (p *Progress) wake() {
	if p.moved != nil {
		close(p.moved)
		p.moved = nil
	}
}

// Close ends all waiting.
func (p *Progress) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	p.wake()
}

// Wait returns when index is applied.
func (p *Progress) Wait(ctx context.Context, index raftlog.Index) error {
	if p.index.Load() >= uint64(index) {
		return nil
	}
	p.waiting.Add(1)
	defer p.waiting.Add(-1)
	for {
		p.mu.Lock()
		if p.closed {
			p.mu.Unlock()
			return ErrClosed
		}
		if p.moved == nil {
			p.moved = make(chan struct{})
		}
		moved := p.moved
		p.mu.Unlock()
		if p.index.Load() >= uint64(index) {
			return nil
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		if p.index.Load() >= uint64(index) {
			return nil
		}
	}
}

// AppliedIndex returns the index of the last entry in the committed state.
func (s *Store) AppliedIndex() raftlog.Index {
	return s.progress.Index()
}

// WaitApplied returns when the committed state contains the entry at index, or
// with an error when ctx ends, the store closes or the state machine stopped.
func (s *Store) WaitApplied(ctx context.Context, index raftlog.Index) error {
	if err := s.Fault(); err != nil {
		return err
	}
	err := s.progress.Wait(ctx, index)
	if fault := s.Fault(); err != nil && fault != nil {
		return fault
	}
	return err
}

// Passed tells that the log has nothing more for this database up to an index. No entry is being applied.
func (s *Store) Passed(index raftlog.Index) { s.progress.Advance(max(index, s.AppliedIndex())) }

// Index returns how far it is.
func (p *Progress) Index() raftlog.Index { return raftlog.Index(p.index.Load()) }
