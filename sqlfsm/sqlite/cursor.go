package sqlite

import (
	"cmp"
	"encoding/binary"
	"math"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// treeCursor implements storage.Cursor by a cursor of SQLite's b-tree (btree.c).
//
// SQLite loads the pages and moves between them. Within a page the cells are read here, and so are the keys of an index
// compared: that spares the calls for each row. https://sqlite.org/fileformat2.html#b_tree_pages
//
// Nothing but an Editor of this very cursor may change the tree while it is open.
type treeCursor struct {
	conn   *Conn
	p      uintptr // the BtCursor; 0 once it is closed
	tree   *storage.Tree
	root   uint32
	table  *lib.TTable // only valid until the next statement of the connection
	index  *lib.TIndex // likewise; nil for a table
	fields int         // of an entry of an index; 0 for a table
	use    storage.Use
	rows   int64 // how many entries it has stood on
	scan   longScan
	leaf   knownLeaf

	rowid  int64  // of a table's entry
	record []byte // the part of the entry's record that is in its page; for an index the whole record
	size   int    // of the whole record
	spare  []byte // SQLite's memory for the parts of a record that are in overflow pages
}

var errDamagedCell = failCode(lib.SQLITE_CORRUPT, "read a cell")

func (k *treeCursor) open(flags int32) error {
	if k.p = libc.Xcalloc(k.conn.tls, 1, libc.Tsize_t(cursorSize(k.conn.tls))); k.p == 0 {
		return errNoMemory
	}
	var keys uintptr
	if k.fields > 0 {
		keys = k.p // SQLite asks only that there is a description of the keys: it compares none for this cursor
	}
	return cursorError(openCursor(k.conn.tls, k.conn.tree(), k.root, flags, keys, k.p))
}

func (k *treeCursor) close() {
	if k.p == 0 {
		return
	}
	closeCursor(k.conn.tls, k.p)
	libc.Xfree(k.conn.tls, k.p)
	k.freeSpare()
	k.scan.free(k.conn.tls)
	k.p, k.record = 0, nil
}

func cursorError(rc int32) error {
	if rc == lib.SQLITE_OK {
		return nil
	}
	return failCode(rc, "move in a tree")
}

// Seek implements storage.Cursor.
func (k *treeCursor) Seek(key []types.Value, beyond, backward bool) (found bool, err error) {
	switch {
	case k.p == 0:
		return false, ErrClosed
	case len(key) == 0:
		return k.toEnd(backward)
	case k.fields > 0:
		return k.seekKey(key, beyond, backward)
	case key[0].Kind == types.Int:
		return k.seekRow(key[0].Int64(), beyond, backward)
	case key[0].IsNull() == backward: // NULL is before all rowids, and a text is after them
		return false, nil
	}
	return k.toEnd(backward)
}

func (k *treeCursor) toEnd(last bool) (bool, error) {
	move, empty := cursorFirst, k.conn.scratch
	if last {
		move = cursorLast
	}
	if rc := move(k.conn.tls, k.p, empty); rc != lib.SQLITE_OK || *at[int32](empty) != 0 {
		return false, cursorError(rc)
	}
	return k.arrive()
}

// seekKey goes down the tree to the boundary between the entries that are wanted and the others.
func (k *treeCursor) seekKey(key []types.Value, beyond, backward bool) (bool, error) {
	if found, err := k.toRoot(); !found {
		return false, err
	}
	b := at[lib.TBtCursor](k.p)
	least := 0 // the result of Compare from which on an entry is behind the boundary
	if beyond != backward {
		least = 1
	}
	for {
		page := at[lib.TMemPage](b.FpPage)
		low, high := 0, int(page.FnCell)
		for low < high {
			middle := (low + high) / 2
			setCell(b, middle)
			if err := k.load(); err != nil {
				return false, err
			}
			if order, err := k.Compare(key); err != nil {
				return false, err
			} else if order >= least {
				high = middle
			} else {
				low = middle + 1
			}
		}
		if page.Fleaf != 0 {
			return k.besideBoundary(low, backward)
		} else if err := k.toChild(low); err != nil {
			return false, err
		}
	}
}

// toRoot begins a search. It reports whether the tree has any entry.
func (k *treeCursor) toRoot() (bool, error) {
	rc := moveToRoot(k.conn.tls, k.p)
	if rc == lib.SQLITE_EMPTY {
		return false, nil
	}
	return rc == lib.SQLITE_OK, cursorError(rc)
}

// toChild goes down from a cell of the cursor's page. The child after the last cell has none.
func (k *treeCursor) toChild(cell int) error {
	b := at[lib.TBtCursor](k.p)
	page := at[lib.TMemPage](b.FpPage)
	child := int(page.FhdrOffset) + rightChildOffset
	if setCell(b, cell); cell < int(page.FnCell) {
		child = cellOffset(page, cell)
	}
	if child+4 > PageSize {
		return errDamagedCell
	}
	return cursorError(moveToChild(k.conn.tls, k.p, binary.BigEndian.Uint32(at[[PageSize]byte](page.FaData)[child:])))
}

// besideBoundary ends a search in a leaf, at the entry of a cell or with backward at the one before. That may be in another page.
func (k *treeCursor) besideBoundary(cell int, backward bool) (bool, error) {
	b := at[lib.TBtCursor](k.p)
	if backward && cell == 0 || !backward && cell == int(at[lib.TMemPage](b.FpPage).FnCell) {
		setCell(b, max(cell-1, 0))
		return k.stepBySQLite(backward)
	} else if backward {
		cell--
	}
	setCell(b, cell)
	return k.arrive()
}

// rightChildOffset is where the header of an interior page has the number of its last child.
const rightChildOffset = 8

// setCell moves SQLite's cursor within its page, as sqlite3BtreeNext does.
func setCell(b *lib.TBtCursor, cell int) {
	b.Fix, b.Finfo.FnSize = uint16(cell), 0
	b.FcurFlags &^= lib.BTCF_ValidNKey | lib.BTCF_ValidOvfl | lib.BTCF_AtLast
}

func cellOffset(page *lib.TMemPage, cell int) int {
	return int(binary.BigEndian.Uint16(at[[2]byte](page.FaCellIdx + 2*uintptr(cell))[:]) & page.FmaskPage)
}

// Step implements storage.Cursor.
func (k *treeCursor) Step(backward bool) (bool, error) {
	if k.p == 0 {
		return false, ErrClosed
	}
	b := at[lib.TBtCursor](k.p)
	if b.FeState != lib.CURSOR_VALID {
		return false, cursorError(lib.SQLITE_ABORT)
	}
	next := int(b.Fix) + 1
	if backward {
		next -= 2
	}
	if page := at[lib.TMemPage](b.FpPage); page.Fleaf == 0 || uint(next) >= uint(page.FnCell) {
		if k.use == storage.Sequential && !backward && k.conn.config.ReadOnly {
			return k.stepInScan()
		}
		return k.stepBySQLite(backward)
	}
	setCell(b, next)
	return k.arrive()
}

func (k *treeCursor) stepBySQLite(backward bool) (bool, error) {
	move := cursorNext
	if backward {
		move = cursorPrevious
	}
	if rc := move(k.conn.tls, k.p, 0); rc == lib.SQLITE_DONE {
		return false, nil
	} else if rc != lib.SQLITE_OK {
		return false, cursorError(rc)
	}
	return k.arrive()
}

// Reject implements storage.Cursor.
func (k *treeCursor) Reject() { k.rows-- }

// arrive makes the cell of SQLite's cursor the entry.
func (k *treeCursor) arrive() (bool, error) {
	k.rows++
	if err := k.load(); err != nil {
		return false, err
	}
	return true, nil
}

// load finds the record in the cell of SQLite's cursor.
func (k *treeCursor) load() (err error) {
	b := at[lib.TBtCursor](k.p)
	page := at[lib.TMemPage](b.FpPage)
	data := at[[PageSize]byte](page.FaData)[:]
	size, start := recordVarint(data, cellOffset(page, int(b.Fix))+int(page.FchildPtrSize))
	if k.fields == 0 {
		var rowid uint64
		rowid, start = recordVarint(data, start)
		k.rowid = int64(rowid)
	}
	local := size
	if size > uint64(page.FmaxLocal) {
		payloadSize(k.conn.tls, k.p) // has SQLite parse the cell
		payloadFetch(k.conn.tls, k.p, k.conn.scratch)
		local = uint64(*at[uint32](k.conn.scratch))
	}
	if size > math.MaxInt32 || start+int(local) > PageSize {
		return errDamagedCell
	}
	k.size, k.record = int(size), data[start:start+int(local):start+int(local)]
	if k.fields > 0 && local < size {
		k.record, err = k.overflow(0, k.size)
	}
	return err
}

// overflow returns a part of the record that does not lie wholly in its page.
func (k *treeCursor) overflow(offset, bytes int) ([]byte, error) {
	if offset+bytes > k.size {
		return nil, errDamagedCell
	}
	if at[lib.TBtCursor](k.p).FeState != lib.CURSOR_VALID {
		return nil, cursorError(lib.SQLITE_ABORT)
	}
	if len(k.spare) < k.size {
		k.freeSpare()
		if err := k.conn.meter.Admit(k.size); err != nil {
			return nil, err
		}
		p := libc.Xmalloc(k.conn.tls, libc.Tsize_t(k.size))
		if p == 0 {
			return nil, errNoMemory
		}
		k.spare = view(p, k.size)
	}
	if err := k.conn.meter.Charge(bytes); err != nil {
		return nil, err
	}
	part := k.spare[offset : offset+bytes : offset+bytes]
	return part, cursorError(readPayload(k.conn.tls, k.p, uint32(offset), uint32(bytes), addressOf(k.spare)+uintptr(offset)))
}

func (k *treeCursor) freeSpare() {
	if k.spare != nil {
		libc.Xfree(k.conn.tls, addressOf(k.spare))
		k.spare = nil
	}
}

// Compare implements storage.Cursor.
func (k *treeCursor) Compare(key []types.Value) (int, error) {
	if k.fields == 0 {
		if len(key) == 0 {
			return 0, nil
		}
		return types.CompareNative(types.IntValue(k.rowid), key[0]), nil
	}
	r, keys := recordReader{record: k.record}, k.tree.Keys
	var field types.Value
	for i := range key {
		if !r.next(&field) {
			return 0, errDamagedCell
		}
		var order int
		switch {
		case i >= len(keys):
			order = types.CompareNative(field, key[i])
		case field.Kind == types.Int && key[i].Kind == types.Int && !keys[i].Desc:
			order = cmp.Compare(field.Int64(), key[i].Int64())
		default:
			order = keys[i].Order(&field, &key[i])
		}
		if order != 0 {
			return order, nil
		}
	}
	return 0, nil
}

// Keys implements storage.Cursor.
func (k *treeCursor) Keys(into []types.Value) error {
	r := recordReader{record: k.record}
	for i := range into {
		if !r.next(&into[i]) {
			return errDamagedCell
		}
	}
	return nil
}

// RowID implements storage.Cursor. An index has the rowid as the last field of its record.
func (k *treeCursor) RowID() int64 {
	if k.fields == 0 {
		return k.rowid
	}
	var rowid types.Value
	if header, _ := recordVarint(k.record, 0); header > 0 && header <= uint64(len(k.record)) {
		serial := uint64(k.record[header-1])
		if size := serialSize(serial); size <= len(k.record) {
			decodeField(&rowid, serial, k.record[len(k.record)-size:])
		}
	}
	return rowid.Int64()
}

// Until implements storage.Cursor. A stored tree has no entries to pass over, so the key saves nothing.
func (k *treeCursor) Until([]types.Value) {}
