package memory

import (
	"math"
	"sync"
	"sync/atomic"

	"polyreme/pgwire/pgerr"
)

// The marks of the limit, in percent.
const (
	spillMark  = 25 // of all holds, above which one spills if it can
	holdMark   = 50 // of all holds, above which none grows
	refuseMark = 55 // of the process after a collection, above which nothing is admitted
	lookMark   = 66 // of the process, above which the garbage is collected
	cancelMark = 75 // of the process after a collection, above which the largest client is canceled
)

// Process is what a Budget measures.
type Process interface {
	// Used returns how many bytes it needs, with its garbage.
	Used() int64
	// Collect frees the garbage.
	Collect()
}

// Budget is the memory of a node, and its temporary files. Any goroutine may use it.
type Budget struct {
	limit   int64
	process Process
	// held is the sum of all holds. expected is the last measurement with all that was admitted since.
	held, expected atomic.Int64
	filesLeft      atomic.Int64
	refusals       atomic.Uint64

	// measuring lets one goroutine measure at a time, and collections counts how often one has collected.
	measuring   sync.Mutex
	collections atomic.Uint64

	mu       sync.Mutex // guards accounts
	accounts map[*Account]struct{}
}

// New returns a budget of so many bytes for a process.
func New(limit int64, process Process) *Budget {
	b := &Budget{limit: limit, process: process, accounts: map[*Account]struct{}{}}
	b.filesLeft.Store(math.MaxInt32)
	return b
}

// LimitFiles says how many temporary files all clients may have. It comes before the first account.
func (b *Budget) LimitFiles(count int) {
	if b != nil {
		b.filesLeft.Store(int64(count))
	}
}

// Use is what a Budget shows of itself.
type Use struct {
	Limit, Held int64
	// Refusals counts the statements that have failed for lack of memory.
	Refusals uint64
}

// Use returns that of this moment.
func (b *Budget) Use() Use {
	if b == nil {
		return Use{}
	}
	return Use{b.limit, b.held.Load(), b.refusals.Load()}
}

func (b *Budget) mark(percent int64) int64 { return b.limit / 100 * percent }

func (b *Budget) refusal() *pgerr.Error {
	b.refusals.Add(1)
	return pgerr.New(pgerr.OutOfMemory, "out of memory").WithDetail("The node may use %d MB, and has no more room for this statement.", b.limit>>20).
		WithHint("Work on less at a time, try again later, or give the node more memory (--memory). polyreme_memory() shows who uses it.")
}

// admits tells whether the process has room for so many more bytes of an account.
func (b *Budget) admits(a *Account, bytes int64) bool {
	coming := max(bytes, a.coming.Load()/8*7) // What was admitted before may be allocated bit by bit.
	if b.expected.Add(bytes) <= b.mark(lookMark) {
		a.coming.Store(coming)
		return true
	}
	a.coming.Store(0)
	before := b.collections.Load()
	b.measuring.Lock()
	defer b.measuring.Unlock()
	if b.measure()+bytes > b.mark(lookMark) {
		if b.collections.Load() == before { // One collection serves all who have waited for it.
			b.collect()
		}
		if b.expected.Load()+bytes > b.mark(refuseMark) {
			return false
		}
	}
	a.coming.Store(coming)
	b.expected.Add(bytes)
	return true
}

// measure sets expected, and returns it. Its caller has locked measuring.
func (b *Budget) measure() int64 {
	before, bytes := b.expected.Load(), b.process.Used()
	b.mu.Lock()
	defer b.mu.Unlock()
	for a := range b.accounts { // in any order: a sum
		bytes += a.coming.Load()
	}
	return b.expected.Add(bytes - before)
}

func (b *Budget) collect() {
	b.process.Collect()
	b.collections.Add(1)
	b.measure()
}
