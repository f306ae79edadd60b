package sqlite

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/types"
	"polyreme/sqlfsm/spill"
)

// Keys that wait for their indexes
//
// SQLite changes each index for each row. Where that goes all over an index which is larger than the cache, each row reads and
// writes a page. So a workspace may keep the keys of a large change in a sorter, and store them in their order in the end.
//
// That is for the indexes which a statement writes and does not search (keywrites.go), so not for a unique one that gets new keys.
// Nobody misses what is pending: it is stored before any statement that would read its index, and before any savepoint.

// pending is what a connection has for that.
type pending struct {
	sorter  *spill.Sorter // nil while no key waits
	indexes []pendingIndex
	count   uint64 // of all keys so far, which numbers them
	record  []byte

	writer *Stmt  // that runs with its writes diverted, or nil
	first  uint64 // the number of its first key
	// undoable tells that keys of earlier statements were stored within it, and would be undone if it failed.
	undoable bool
	err      error // once keys are lost
}

type pendingIndex struct {
	root    uint32
	keyInfo uintptr // to which it holds a reference
}

// A record of the sorter is the number of its index, the beginning of its key (appendOrder), its own number, and SQLite's record of the key.
// The last byte has the length of that beginning, and this bit for a key that is deleted.
const (
	pendingDeletes = 0x80
	orderBytesMax  = 64
	numberBytes    = 8
	indexesMax     = 1 << 8 // that have keys waiting
)

// PostponeKeys lets keys wait from now on, those of a statement that is running too, until StoreKeys. It is for a workspace
// that has a place for its overflow, and does nothing elsewhere.
func (c *Conn) PostponeKeys() {
	if c.overlay == nil || c.overlay.space == nil {
		return
	}
	if c.pending == nil {
		c.pending = new(pending)
	}
	if s := c.current; s != nil && c.pending.writer == nil && at[lib.TVdbe](s.p).FpFrame == 0 {
		c.pending.divert(s)
	}
}

// StoreKeys ends PostponeKeys. If it fails the transaction is rolled back.
func (c *Conn) StoreKeys() error {
	p := c.pending
	if p == nil {
		return nil
	}
	c.pending = nil
	if p.store(c, p.count); p.err != nil {
		_ = c.Rollback() // nothing else is left to do with the connection
	}
	return p.err
}

// dropKeys ends PostponeKeys with the transaction.
func (c *Conn) dropKeys() {
	if c.pending != nil {
		c.pending.drop(c)
		c.pending = nil
	}
}

// admit comes before the first step of a program.
func (p *pending) admit(s *Stmt) {
	writes := s.keyWrites()
	if slices.ContainsFunc(p.indexes, func(i pendingIndex) bool { return writes.needs(i.root) }) {
		p.undoable = p.undoable || p.writer != nil && p.first > 0
		p.store(s.conn, p.count)
	}
	if p.writer == nil {
		p.divert(s)
	} else if len(writes.places) > 0 {
		p.err = cmp.Or(p.err, error(definitionError("a statement writes within another whose keys are pending")))
	}
}

func (p *pending) divert(s *Stmt) {
	if writes := s.keyWrites(); len(writes.places) > 0 {
		p.writer, p.first, p.undoable = s, p.count, false
		writes.divert(s)
	}
}

// follow goes on after a step of the writer until that has a real row, or ends.
func (p *pending) follow(rc int32) int32 {
	s := p.writer
	c, v := s.conn, at[lib.TVdbe](s.p)
	for ; rc == lib.SQLITE_ROW; rc = lib.Xsqlite3_step(c.tls, s.p) {
		w := s.keys.at(int(v.Fpc) - 1)
		if w == nil {
			break
		}
		if p.err == nil {
			p.err = p.add(s, w)
		}
		if p.err != nil {
			c.FailLater(p.err)
		}
	}
	return rc
}

// leave ends the run of the writer. SQLite has undone one that has failed, and so its keys go.
func (p *pending) leave(failed bool) {
	s := p.writer
	s.keys.restore(s)
	if p.writer = nil; !failed {
		return
	}
	if p.undoable {
		p.err = cmp.Or(p.err, error(definitionError("a statement has failed after the keys of others were stored")))
	}
	if p.count > p.first {
		p.store(s.conn, p.first)
	}
}

// add keeps the key of the instruction that a statement has come to.
func (p *pending) add(s *Stmt, w *keyWrite) error {
	c, v, op := s.conn, at[lib.TVdbe](s.p), s.instruction(w.place)
	cursor := at[lib.TVdbeCursor](unsafe.Slice(at[uintptr](v.FapCsr), v.FnCursor)[op.Fp1])
	index := slices.IndexFunc(p.indexes, func(i pendingIndex) bool { return i.root == cursor.FpgnoRoot })
	if index < 0 && len(p.indexes) == indexesMax {
		p.undoable = p.undoable || p.first > 0
		if p.store(c, p.count); p.err != nil {
			return p.err
		}
	}
	if index < 0 {
		index, p.indexes = len(p.indexes), append(p.indexes, pendingIndex{cursor.FpgnoRoot, holdKeyInfo(c.tls, cursor.FpKeyInfo)})
	}
	if p.sorter == nil {
		const sortShare = 16 // of the memory for pages
		p.sorter = c.overlay.space.NewSorter(c.overlay.limit / sortShare)
	}
	registers := func(first, n int32) []cell { return unsafe.Slice(at[cell](v.FaMem+uintptr(first)*cellSize), n) }
	key, last := registers(w.values, w.count), byte(0)
	r := appendOrder(c.tls, append(p.record[:0], byte(index)), cursor.FpKeyInfo, key)
	last, r = byte(len(r)-1), binary.BigEndian.AppendUint64(r, p.count)
	if w.opcode == lib.OP_IdxDelete {
		last, r = last|pendingDeletes, appendRecord(c.tls, r, key)
	} else {
		r = append(r, cellBytes(c.tls, &registers(op.Fp2, 1)[0])...)
	}
	p.record, p.count = append(r, last), p.count+1
	return p.sorter.Add(p.record)
}

// appendOrder appends bytes that sort about as a key does. Keys that the index takes for equal get the same, so that they stay in
// the order in which they came: it ends before a text that has a collation, and before the rowid.
func appendOrder(tls *libc.TLS, dst []byte, keyInfo uintptr, key []cell) []byte {
	info, end := at[lib.TKeyInfo](keyInfo), len(dst)+orderBytesMax
	collations := unsafe.Slice(at[uintptr](keyInfo+unsafe.Sizeof(*info)), info.FnAllField)
	for i := 0; i < int(min(info.FnKeyField, info.FnAllField-1)) && len(dst) < end; i++ {
		switch kind := cellKind(&key[i]); {
		case kind == types.Null:
			dst = append(dst, 0)
		case kind == types.Int || kind == types.Float:
			var bits uint64 // of 0 and -0
			if f := cellFloat(&key[i]); f < 0 {
				bits = -math.Float64bits(-f)
			} else if f > 0 {
				bits = math.Float64bits(f)
			}
			dst = binary.BigEndian.AppendUint64(append(dst, 1), bits^1<<63)
		case kind == types.Text && collations[i] != 0:
			return dst
		default:
			bytes := cellBytes(tls, &key[i])
			dst = append(append(append(dst, 2), bytes[:min(len(bytes), orderBytesMax)]...), 0)
		}
	}
	return dst[:min(len(dst), end)]
}

// appendRecord appends values in SQLite's record format, with four bytes for each number of its header.
func appendRecord(tls *libc.TLS, dst []byte, values []cell) []byte {
	const null, integer, float, blob, text = 0, 6, 7, 12, 13
	varint := func(at, n int) {
		dst[at], dst[at+1], dst[at+2], dst[at+3] = byte(n>>21)|0x80, byte(n>>14)|0x80, byte(n>>7)|0x80, byte(n)&0x7f
	}
	header := len(dst)
	dst = append(dst, make([]byte, 4+4*len(values))...)
	varint(header, len(dst)-header)
	for i := range values {
		serial := null
		switch v := cellValue(tls, &values[i]); v.Kind {
		case types.Int:
			serial, dst = integer, binary.BigEndian.AppendUint64(dst, uint64(v.Int64()))
		case types.Float:
			serial, dst = float, binary.BigEndian.AppendUint64(dst, math.Float64bits(v.Float64()))
		case types.Text:
			serial, dst = text+2*len(v.Bytes), append(dst, v.Bytes...)
		case types.Blob:
			serial, dst = blob+2*len(v.Bytes), append(dst, v.Bytes...)
		}
		varint(header+4+4*i, serial)
	}
	return dst
}

// store gives the indexes the keys with a number below end, and forgets all.
func (p *pending) store(c *Conn, end uint64) {
	defer p.drop(c)
	if p.sorter == nil || p.err != nil || end == 0 || !c.InTransaction() {
		return
	}
	k := keyStore{pages: c.editPages(0), index: -1}
	defer k.close()
	p.err = p.sorter.Drain(func(int) error { return nil }, func(r []byte) error {
		index, last := int(r[0]), r[len(r)-1]
		r = r[1+last&^pendingDeletes : len(r)-1]
		if binary.BigEndian.Uint64(r) >= end {
			return nil
		}
		if index != k.index {
			k.open(index, p.indexes[index])
		}
		return k.change(r[numberBytes:], last&pendingDeletes != 0)
	})
}

func (p *pending) drop(c *Conn) {
	p.sorter.Close()
	for _, i := range p.indexes {
		releaseKeyInfo(c.tls, i.keyInfo)
	}
	p.sorter, p.indexes = nil, nil
}

// keyStore changes one index after the other.
type keyStore struct {
	*pages
	index            int
	cursor, unpacked uintptr // 0 before the first
	buffer           uintptr // a BtreePayload, and then room for a record
	room, changed    int
}

const payloadBytes = unsafe.Sizeof(lib.TBtreePayload{})

func (k *keyStore) open(index int, of pendingIndex) {
	k.close()
	k.index, k.cursor, k.unpacked = index, libc.Xcalloc(k.tls, 1, libc.Tsize_t(cursorSize(k.tls))), allocateUnpacked(k.tls, of.keyInfo)
	if k.cursor == 0 || k.unpacked == 0 {
		k.check(lib.SQLITE_NOMEM)
	} else if k.err == nil {
		k.check(openCursor(k.tls, k.tree(), of.root, lib.BTREE_WRCSR, of.keyInfo, k.cursor))
	}
}

func (k *keyStore) close() {
	if k.cursor != 0 {
		closeCursor(k.tls, k.cursor)
	}
	libc.Xfree(k.tls, k.cursor)
	libc.Xfree(k.tls, k.buffer)
	freeOfConnection(k.tls, k.db, k.unpacked)
	k.cursor, k.buffer, k.unpacked, k.room = 0, 0, 0, 0
}

// change does what OP_IdxInsert or OP_IdxDelete would have done.
func (k *keyStore) change(record []byte, deletes bool) error {
	const keysPerPace = 256
	if k.changed++; k.changed%keysPerPace == 0 {
		k.pace()
	}
	if k.interrupted.Load() {
		return errInterrupted()
	}
	if len(record) > k.room {
		libc.Xfree(k.tls, k.buffer)
		k.room = max(len(record), PageSize)
		if k.buffer = libc.Xmalloc(k.tls, libc.Tsize_t(payloadBytes)+libc.Tsize_t(k.room)); k.buffer == 0 {
			k.check(lib.SQLITE_NOMEM)
		}
	}
	if k.err != nil {
		return k.err
	}
	key, size := k.buffer+payloadBytes, len(record)
	copy(view(key, size), record)
	unpackRecord(k.tls, int32(size), key, k.unpacked)
	rc := seekKey(k.tls, k.cursor, k.unpacked, k.scratch)
	switch beside := *at[int32](k.scratch); {
	case rc != lib.SQLITE_OK:
	case deletes && beside != 0: // the pages are sound, and the index lacks the key
		return cmp.Or(k.overlay.failure, error(ErrStaleKey))
	case deletes:
		rc = cursorDelete(k.tls, k.cursor, 0)
	default:
		*at[lib.TBtreePayload](k.buffer) = lib.TBtreePayload{FpKey: key, FnKey: int64(size)}
		rc = cursorInsert(k.tls, k.cursor, k.buffer, 0, beside)
	}
	k.check(rc)
	return cmp.Or(k.overlay.failure, k.err)
}
