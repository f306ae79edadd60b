package main

import (
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"

	"polyreme/node/hugepages"
)

// heapHeadroom is how much the heap of a node may grow between two collections besides
// what Go lets it, which is as much as is in use: collections of a small heap compete
// with clients for the processors, and a large one should not grow by a multiple.
const heapHeadroom = 24 << 20

// What the process allocates in a restPeriod: at most while it is idle, and at least while it is busy.
const (
	restPeriod   = 5 * time.Second
	restBytesMax = 1 << 20
	busyBytesMin = 16 << 20
)

// tendMemory returns the memory of the heap that is free to the system whenever the process
// has become idle: by itself Go keeps as much as the next collection may need. While the process is busy, it gathers
// its memory into huge pages. The result ends both.
func tendMemory() (stop func()) {
	var done sync.WaitGroup
	quit := make(chan struct{})
	done.Go(func() {
		ticker := time.NewTicker(restPeriod)
		defer ticker.Stop()
		allocated := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
		for last, given := uint64(0), false; ; {
			select {
			case <-quit:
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
	return func() { close(quit); done.Wait() }
}
