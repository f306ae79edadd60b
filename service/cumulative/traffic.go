package cumulative

import (
	"maps"
	"math/bits"
	"sync"
	"sync/atomic"
	"time"
)

// Buckets is how many a Histogram has. The last is for all that is longer than the bound of the one before.
const Buckets = 20

// Bound returns the longest time that a bucket takes: 125 µs, doubled for each next one.
func Bound(bucket int) time.Duration { return 125 * time.Microsecond << bucket }

// Histogram counts how long things take. The zero value is ready for use, by any goroutine.
type Histogram struct {
	buckets [Buckets]atomic.Uint64
	sum     atomic.Int64
}

// Observe counts one.
func (h *Histogram) Observe(took time.Duration) {
	h.buckets[min(bits.Len64(uint64(max(took-1, 0)/Bound(0))), Buckets-1)].Add(1)
	h.sum.Add(int64(took))
}

// Read returns how many each bucket has, and how long all took.
func (h *Histogram) Read() (buckets [Buckets]uint64, sum time.Duration) {
	for i := range buckets {
		buckets[i] = h.buckets[i].Load()
	}
	return buckets, time.Duration(h.sum.Load())
}

// Traffic is what the clients of a node have done since its start, in all databases.
type Traffic struct {
	Reads, Writes, Others Histogram // statements
	LockWaits             Histogram
	Commits, Rollbacks    atomic.Uint64
	// Inherited counts the updates that have got their row from a transaction which was still committing.
	Inherited atomic.Uint64

	mu     sync.Mutex // guards errors
	errors map[string]uint64
}

// codesMax bounds the SQLSTATEs that are told apart: functions may raise any.
const codesMax = 256

// Failed counts an error that a client was sent.
func (t *Traffic) Failed(code string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.errors == nil {
		t.errors = map[string]uint64{}
	}
	if t.errors[code] == 0 && len(t.errors) >= codesMax {
		code = "P0001" // raise_exception
	}
	t.errors[code]++
}

// Errors returns how many there were of each SQLSTATE.
func (t *Traffic) Errors() map[string]uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	counts := map[string]uint64{}
	maps.Copy(counts, t.errors)
	return counts
}
