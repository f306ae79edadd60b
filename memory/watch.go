package memory

import (
	"context"
	"time"
)

// Watch cancels clients whose memory no account has, until ctx ends.
func (b *Budget) Watch(ctx context.Context) {
	const bytesPerMillisecond = 2 << 20 // by which a process is taken to grow at most
	for {
		room := b.look()
		select {
		case <-time.After(time.Duration(min(max(room/bytesPerMillisecond, 50), 1000)) * time.Millisecond):
		case <-ctx.Done():
			return
		}
	}
}

// look is one round of Watch. It returns how far the process is from a cancellation.
func (b *Budget) look() (room int64) {
	b.measuring.Lock()
	defer b.measuring.Unlock()
	if room = b.mark(cancelMark) - b.measure(); room >= 0 || b.largest() == nil {
		return room
	}
	b.collect()
	if a := b.largest(); a != nil && b.process.Used() > b.mark(cancelMark) {
		a.canceled.Store(true)
		a.cancel(b.refusal())
	}
	return 0
}

// largest returns the account with the largest statement that may be canceled, or nil.
func (b *Budget) largest() (found *Account) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var most int64
	for a := range b.accounts { // in any order: of equal ones any may be canceled
		if held, made := a.Use(); made > allowanceBytes && held+made > most && !a.exempt.Load() && !a.canceled.Load() {
			found, most = a, held+made
		}
	}
	return found
}
