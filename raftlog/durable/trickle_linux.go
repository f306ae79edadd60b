package durable

import (
	"os"

	"golang.org/x/sys/unix"
)

// trickleBytes is what a disk writes in about the time of a sync.
const trickleBytes = 512 << 10

// Trickle has the disk take the bytes of a file from one offset to another, piece by piece, so that the sync which
// follows has little left to do: behind one of some megabytes a sync of the log waits for milliseconds. PostgreSQL's
// checkpoint_flush_after is the same. It makes nothing durable, and leaves failures to that sync.
func Trickle(path string, from, to int64) {
	f, err := os.Open(path) // a descriptor of its own: each is told of a failed write once
	if err != nil {
		return
	}
	defer f.Close()
	for ; from < to && err == nil; from += trickleBytes {
		err = unix.SyncFileRange(int(f.Fd()), from, min(trickleBytes, to-from), unix.SYNC_FILE_RANGE_WRITE|unix.SYNC_FILE_RANGE_WAIT_AFTER)
	}
}
