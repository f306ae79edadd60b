package sqlite

import (
	"encoding/binary"
	"slices"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/sqlfsm/spill"
)

// The rows that a DELETE has found
//
// Where a table has foreign keys or triggers SQLite first collects the rowids, in a RowSet of 24 bytes for each. In a workspace the progress
// handler moves them to a sorter when they are many. The instruction that reads them then returns to Step as if there were a row, and
// Step gives it the next one.

// foundRows are those of a statement that has come to that.
type foundRows struct {
	place  int // of OP_RowSetRead
	sorter *spill.Sorter
	sorted *spill.Spool
	next   *spill.Reader // nil while they are collected
}

const (
	rowSetTicks = 1 << 17 / progressPeriod // between two looks
	rowSetShare = 16                       // of the memory for pages
	signBit     = 1 << 63
)

// spillRowSet is the part of the progress handler.
func (s *Stmt) spillRowSet() error {
	c := s.conn
	if s.ticks%rowSetTicks != 0 || c.overlay == nil || c.overlay.space == nil || at[lib.TVdbe](s.p).FpFrame != 0 {
		return nil
	}
	memory := c.overlay.limit / rowSetShare
	if s.found == nil {
		place := slices.IndexFunc(s.program(), func(op lib.TVdbeOp) bool { return op.Fopcode == lib.OP_RowSetRead })
		if place < 0 || rowSetBytes(s.rowSet(place)) < memory {
			return nil
		}
		s.found = &foundRows{place: place, sorter: c.overlay.space.NewSorter(memory), sorted: c.overlay.space.NewSpool(0)}
		s.instruction(place).Fopcode = lib.OP_ResultRow
	}
	return s.found.take(s)
}

// rowSet returns the one that the instruction at a place will read, 0 if there is none yet or it has begun to.
func (s *Stmt) rowSet(place int) uintptr {
	holder := at[cell](s.registerAt(s.instruction(place).Fp1))
	if holder.Fflags&lib.MEM_Blob == 0 || at[lib.TRowSet](holder.Fz).FrsFlags&lib.ROWSET_NEXT != 0 {
		return 0
	}
	return holder.Fz
}

func rowSetBytes(set uintptr) (bytes int64) {
	if set == 0 {
		return 0
	}
	for chunk := at[lib.TRowSet](set).FpChunk; chunk != 0; chunk = at[lib.TRowSetChunk](chunk).FpNextChunk {
		bytes += int64(unsafe.Sizeof(lib.TRowSetChunk{}))
	}
	return bytes
}

// take empties the RowSet.
func (f *foundRows) take(s *Stmt) (err error) {
	tls, set := s.conn.tls, s.rowSet(f.place)
	if set == 0 || at[lib.TRowSet](set).FpEntry == 0 {
		return nil
	}
	rowid := tls.Alloc(8)
	defer tls.Free(8)
	var record [8]byte
	for err == nil && at[lib.TRowSet](set).FpEntry != 0 { // after the last it takes rowids again
		rowSetNext(tls, set, rowid)
		binary.BigEndian.PutUint64(record[:], *at[uint64](rowid)^signBit)
		err = f.sorter.Add(record[:])
	}
	return err
}

// follow goes on after a step of the statement until that has a real row, or ends.
func (f *foundRows) follow(s *Stmt, rc int32) int32 {
	c, v := s.conn, at[lib.TVdbe](s.p)
	for rc == lib.SQLITE_ROW && int(v.Fpc)-1 == f.place {
		if err := f.give(s); err != nil {
			c.FailLater(err)
		}
		if rc = lib.Xsqlite3_step(c.tls, s.p); s.diverted() {
			rc = c.pending.follow(rc)
		}
	}
	return rc
}

// give does what OP_RowSetRead would. A rowid may come twice: the program passes over rows that have gone.
func (f *foundRows) give(s *Stmt) error {
	c, op := s.conn, s.instruction(f.place)
	if f.next == nil {
		if err := f.take(s); err != nil {
			return err
		}
		err := f.sorter.Drain(func(int) error {
			if c.interrupted.Load() {
				return errInterrupted()
			}
			return nil
		}, f.sorted.Append)
		if err != nil {
			return err
		}
		f.next = f.sorted.NewReader(0, 16*PageSize)
	}
	record, more, err := f.next.Next()
	if more {
		setInteger(c.tls, s.registerAt(op.Fp3), int64(binary.BigEndian.Uint64(record)^signBit))
	} else {
		at[lib.TVdbe](s.p).Fpc = op.Fp2
	}
	return err
}

// dropFound ends a run.
func (s *Stmt) dropFound() {
	if f := s.found; f != nil {
		s.instruction(f.place).Fopcode, s.found = lib.OP_RowSetRead, nil
		f.sorter.Close()
		f.sorted.Close()
	}
}

//go:linkname rowSetNext modernc.org/sqlite/lib._sqlite3RowSetNext
func rowSetNext(tls *libc.TLS, set, rowid uintptr) int32

//go:linkname setInteger modernc.org/sqlite/lib._sqlite3VdbeMemSetInt64
func setInteger(tls *libc.TLS, cell uintptr, value int64)
