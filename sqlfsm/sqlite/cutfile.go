package sqlite

import (
	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/raftlog/durable"
)

// A checkpoint that has copied all frames ends by cutting off the pages that the database no longer has. For a gigabyte that takes
// the disk up to a second, so it is done in steps. EmptyWAL keeps the writer out, and gives up there as if it were busy. The WAL then still
// has all that it had, and the file may be cut later, as it may be found after a crash.

// shortenFile is xTruncate of the database file.
func (c *Conn) shortenFile(size int64, truncate func(length int64) int32) (rc int32) {
	file := mainPager(c).Ffd
	methods := at[lib.Tsqlite3_io_methods](at[lib.Tsqlite3_file](file).FpMethods)
	if rc = callable[func(*libc.TLS, uintptr, uintptr) int32](methods.FxFileSize)(c.tls, file, c.scratch); rc != lib.SQLITE_OK {
		return rc
	}
	length := *at[int64](c.scratch)
	cut := func() error {
		return durable.Shorten(length, size, func(length int64) error {
			if rc = truncate(length); rc != lib.SQLITE_OK {
				return failCode(rc, "shorten database file")
			}
			return nil
		})
	}
	if c.walBuffer.spares && length-size > durable.FreedBytes {
		c.cutFile = cut
		return lib.SQLITE_BUSY
	}
	_ = cut() // rc has its error
	return rc
}

// CutFile does what EmptyWAL has given up for, and tells whether there was that. It has to follow it before any other checkpoint. Others may write meanwhile.
func (c *Conn) CutFile() (cut bool, err error) {
	if c.cutFile == nil {
		return false, nil
	}
	defer func() { c.cutFile = nil }()
	return true, c.cutFile()
}
