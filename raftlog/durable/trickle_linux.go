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

// writeBehind has the disk begin with what was written to a file, when it has taken what the last call gave it.
func writeBehind(fd uintptr) error {
	err := unix.SyncFileRange(int(fd), 0, 0, unix.SYNC_FILE_RANGE_WAIT_BEFORE|unix.SYNC_FILE_RANGE_WRITE)
	if err == unix.EIO || err == unix.ENOSPC || err == unix.EDQUOT { //nolint:errorlint // it is an Errno
		return err
	}
	return nil // some systems do not have the call
}
