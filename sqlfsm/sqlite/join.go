package sqlite

import (
	"math"

	lib "modernc.org/sqlite/lib"
)

// Snapshot is what a read transaction sees. Any connection to the file can join it, as long as its read lock is held without a gap. It does not
// matter which connection holds that lock, nor for which snapshot.
type Snapshot struct {
	// Lock is one of the five read locks of the WAL. With lock 0 the snapshot is the database file alone, which no checkpoint can then change. Each
	// other lock keeps the WAL from starting over, and checkpoints from passing its mark.
	Lock int

	header     lib.TWalIndexHdr
	firstFrame uint32 // The earlier frames are in the database file.
	cookie     int32
}

// Snapshot returns that of the connection's read transaction. It reports false if there is none.
func (c *Conn) Snapshot() (Snapshot, bool) {
	wal := mainWAL(c)
	if wal == nil || wal.FreadLock < 0 {
		return Snapshot{}, false
	}
	return Snapshot{int(wal.FreadLock), wal.Fhdr, wal.FminFrame, c.schema.parsed().Fschema_cookie}, true
}

// LastSaw tells whether the connection's present or last transaction has a snapshot. Its cache then has the pages of that one.
func (c *Conn) LastSaw(s Snapshot) bool {
	wal := mainWAL(c)
	return wal != nil && wal.Fhdr == s.header
}

// SchemaLead tells by how many changes the connection's parsed schema is newer than that of a snapshot. To go back, it has to parse all of it again.
func (c *Conn) SchemaLead(s Snapshot) int { return int(c.schema.parsed().Fschema_cookie - s.cookie) }

// BeginReadAt is BeginRead on a snapshot. It ends the connection's own transaction first.
//
// sqlite3_snapshot_open fails during a checkpoint, and after the WAL has started over. So the connection is instead shown a copy of the
// wal-index's first block in which the snapshot is the newest, and its lock the only one in use.
func (c *Conn) BeginReadAt(s Snapshot) error {
	if wal := mainWAL(c); wal == nil || wal.FnWiData == 0 { // The first read maps the wal-index.
		if _, err := c.schema.cookie(); err != nil {
			return err
		}
	}
	if err := c.Rollback(); err != nil {
		return err
	}
	wal := mainWAL(c)
	shared, shown := *at[uintptr](wal.FapWiData), c.tls.Alloc(walIndexBlockBytes)
	defer c.tls.Free(walIndexBlockBytes)
	*at[[walIndexBlockBytes]byte](shown) = *at[[walIndexBlockBytes]byte](shared) // The writer changes only the entries of later frames.
	*at[indexHead](shown) = s.indexHead()
	if s.Lock == 0 && !c.LastSaw(s) { // The block may be that of a later WAL, and would mislead refresh.
		wal.Fhdr.FisInit = 0
	}
	*at[uintptr](wal.FapWiData), c.joining = shown, true
	defer func() { *at[uintptr](wal.FapWiData), c.joining = shared, false }()
	return c.BeginRead()
}

// walIndexBlockBytes is the size of a block of the wal-index: its page numbers, and a hash table of the same size.
const walIndexBlockBytes = 2 * 4 * walIndexBlock

// indexHead returns a beginning of the wal-index that leads a new read transaction to the snapshot and its lock.
func (s Snapshot) indexHead() indexHead {
	head, last := indexHead{headers: [2]lib.TWalIndexHdr{s.header, s.header}}, s.header.FmxFrame
	head.checkpoint.FnBackfill = last
	if s.Lock != 0 {
		head.checkpoint.FnBackfill = min(s.firstFrame, last) - 1
		for lock := range head.checkpoint.FaReadMark {
			head.checkpoint.FaReadMark[lock] = math.MaxUint32 // The mark is not in use.
		}
		head.checkpoint.FaReadMark[s.Lock] = last
	}
	return head
}
