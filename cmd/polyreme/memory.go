package main

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"

	"polyreme/memory"
	"polyreme/node/hugepages"
)

// heapHeadroom is how much the heap of a node may grow between two collections besides
// what Go lets it, which is as much as is in use: collections of a small heap compete
// with clients for the processors, and a large one should not grow by a multiple.
const heapHeadroom = 24 << 20

// memoryMin leaves room for clients beside the caches of a busy node.
const memoryMin = 256 << 20

// What the process allocates in a restPeriod: at most while it is idle, and at least while it is busy.
const (
	restPeriod   = 5 * time.Second
	restBytesMax = 1 << 20
	busyBytesMin = 16 << 20
)

// tendMemory returns the memory of the heap that is free to the system whenever the process
// has become idle: by itself Go keeps as much as the next collection may need. While the process is busy, it gathers
// its memory into huge pages. It also watches the budget, which may be nil. The result ends all three.
func tendMemory(budget *memory.Budget) (stop func()) {
	var done sync.WaitGroup
	ctx, quit := context.WithCancel(context.Background())
	if budget != nil {
		done.Go(func() { budget.Watch(ctx) })
	}
	done.Go(func() {
		ticker := time.NewTicker(restPeriod)
		defer ticker.Stop()
		allocated := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
		for last, given := uint64(0), false; ; {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
			}
			metrics.Read(allocated)
			now := allocated[0].Value.Uint64()
			idle := now-last < restBytesMax
			if idle && !given {
				debug.FreeOSMemory()
			} else if now-last > busyBytesMin {
				hugepages.Gather()
			}
			last, given = now, idle
		}
	})
	return func() { quit(); done.Wait() }
}
