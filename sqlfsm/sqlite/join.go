package sqlite

import (
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// BeginReadAt is BeginRead on the snapshot that another connection to the file has. That one must keep it, and not be
// used by another goroutine, until the call returns. During a checkpoint the call fails as Busy.
func (c *Conn) BeginReadAt(pin *Conn) error {
	if err := c.BeginRead(); err != nil {
		return err
	}
	if want := mainWAL(pin); mainWAL(c).Fhdr != want.Fhdr {
		return c.join(want)
	}
	return nil
}

// joinMemory is what SQLite reads, in C memory, while a connection joins a snapshot.
type joinMemory struct {
	index   indexHead
	regions [1]uintptr
	schema  [len("main") + 1]byte
}

// join leaves the connection's transaction for one on the snapshot of pin. To SQLite a snapshot is a header
// of the wal-index.
func (c *Conn) join(pin *lib.TWal) error {
	if err := c.Rollback(); err != nil {
		return err
	}
	memory := libc.Xcalloc(c.tls, 1, libc.Tsize_t(unsafe.Sizeof(joinMemory{})))
	defer libc.Xfree(c.tls, memory)
	mem := at[joinMemory](memory)
	mem.index = indexHead{headers: [2]lib.TWalIndexHdr{pin.Fhdr, pin.Fhdr}, checkpoint: lib.TWalCkptInfo{FnBackfill: pin.Fhdr.FmxFrame}}
	mem.regions[0] = memory + unsafe.Offsetof(mem.index)
	copy(mem.schema[:], "main")
	if pin.FreadLock == 0 {
		return c.joinFile(memory + unsafe.Offsetof(mem.regions))
	}
	if err := c.Begin(); err != nil {
		return err
	}
	if rc := lib.Xsqlite3_snapshot_open(c.tls, c.db, memory+unsafe.Offsetof(mem.schema), mem.regions[0]); rc != lib.SQLITE_OK {
		_ = c.Rollback()
		return failCode(rc, "open snapshot")
	}
	return c.readSchema() // now: Overlay.reserve hides the wal-index, without which no page may be read
}

// joinFile takes the snapshot of a pin that reads the database file alone: all of the WAL was in it.
// The WAL may have begun anew since, of which SQLite's snapshots know nothing, but the pin's lock
// keeps the file as it is. So the connection is shown the wal-index as the pin has found it.
func (c *Conn) joinFile(index uintptr) error {
	wal := mainWAL(c)
	defer func(own uintptr) { wal.FapWiData = own }(wal.FapWiData)
	wal.FapWiData = index
	return c.BeginRead()
}
