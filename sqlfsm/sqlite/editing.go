package sqlite

import (
	"cmp"
	"slices"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// Editing writes the records of trees within the open write transaction. No index follows its table, and no constraint, trigger or hook hears of it.
// The zero value is ready for Begin, and is so again after End.
type Editing struct {
	conn *Conn
	// editors are the open ones. Closed ones wait in the rest of its capacity.
	editors []*Editor
}

// Begin returns the schema cookie. Until End the connection may run statements on other trees, but none that controls its transaction or changes the schema.
func (e *Editing) Begin(c *Conn) (cookie uint32, err error) {
	if e.conn = c; !c.InTransaction() {
		return 0, cursorError(lib.SQLITE_MISUSE)
	}
	if rc := beginTree(c.tls, c.tree(), 1, c.scratch); rc != lib.SQLITE_OK { // The pager learns of savepoints only here.
		return 0, cursorError(rc)
	}
	cookie = *at[uint32](c.scratch)
	if parsed := c.schema.parsed(); parsed.FschemaFlags&lib.DB_SchemaLoaded == 0 || uint32(parsed.Fschema_cookie) != cookie {
		err = c.parseCurrent()
	}
	return cookie, err
}

// Open returns the one Editor of a tree.
func (e *Editing) Open(tree *storage.Tree) (*Editor, error) {
	for _, k := range e.editors {
		if k.tree.Name == tree.Name {
			return k, nil
		}
	}
	n := len(e.editors)
	if e.editors = slices.Grow(e.editors, 1)[:n+1]; e.editors[n] == nil {
		e.editors[n] = new(Editor)
	}
	k := e.editors[n]
	*k = Editor{treeCursor: treeCursor{conn: e.conn, tree: tree}}
	if err := k.findRoot(); err != nil {
		return nil, err
	}
	return k, k.open(lib.BTREE_WRCSR)
}

// ErrLostRow is the local fault of an index that names a row which its table lacks.
var ErrLostRow = failCode(lib.SQLITE_CORRUPT, "find the row of an index entry")

// End closes all editors.
func (e *Editing) End() {
	for _, k := range e.editors {
		k.close()
	}
	e.editors = e.editors[:0]
}

// Editor is a storage.Cursor that can write. Put and Delete act where the last call, which is FindRow or FindKey, has ended.
type Editor struct {
	treeCursor
	// side is 0 if the cursor is on what was sought, negative if it is before that, and else positive.
	side int32
}

// FindRow goes to a row of a table, or to its place.
func (k *Editor) FindRow(rowid int64) (found bool, err error) {
	cell, found, err := k.toLeaf(rowid)
	if k.rowid = rowid; !found {
		k.standBefore(cell)
		return false, err
	}
	k.side = 0
	setCell(at[lib.TBtCursor](k.p), cell)
	return k.arrive()
}

// standBefore has Put insert before a cell of the leaf, or with -1 into an empty tree.
func (k *Editor) standBefore(cell int) {
	b := at[lib.TBtCursor](k.p)
	if k.side = -1; cell > 0 {
		setCell(b, cell-1)
	} else if cell == 0 {
		k.side = 1
		setCell(b, 0)
	}
}

// FindKey goes to the entry of an index that has a key and, unless that is NULL, a rowid. Where there is none it goes to its place, and
// tells whether another row has the key: a search meets both neighbours on its way down.
func (k *Editor) FindKey(key []types.Value, rowid types.Value) (found, taken bool, err error) {
	if filled, err := k.toRoot(); !filled {
		k.standBefore(-1)
		return false, false, err
	}
	for b := at[lib.TBtCursor](k.p); ; {
		page := at[lib.TMemPage](b.FpPage)
		low, high := 0, int(page.FnCell)
		for low < high {
			middle := (low + high) / 2
			setCell(b, middle)
			if err := k.load(); err != nil {
				return false, false, err
			}
			order, err := k.Compare(key)
			if order == 0 && !rowid.IsNull() {
				order, taken = cmp.Compare(k.RowID(), rowid.Int64()), true
			}
			switch {
			case err != nil:
				return false, false, err
			case order > 0:
				high = middle
			case order < 0:
				low = middle + 1
			default:
				k.side = 0
				return true, false, nil
			}
		}
		if page.Fleaf != 0 {
			k.standBefore(low)
			return false, taken, nil
		} else if err := k.toChild(low); err != nil {
			return false, false, err
		}
	}
}

// ReadRow gives a value for each of the columns of a table. They are valid until the cursor moves or writes.
func (k *Editor) ReadRow(table *DeclaredTable, row []types.Value) error {
	reader := table.reader
	reader.cursor = &k.treeCursor
	return reader.Read(row)
}

const payloadBytes = unsafe.Sizeof(lib.TBtreePayload{})

// stackBytesMax is up to which size a record goes on SQLite's stack, which takes no lock and never shrinks.
const stackBytesMax = 8 << 10

// Put stores a record, in the place of the one that was found.
func (k *Editor) Put(record []byte) error {
	c := k.conn
	if len(record) > int(at[lib.Tsqlite3](c.db).FaLimit[lib.SQLITE_LIMIT_LENGTH]) {
		return &Error{Code: lib.SQLITE_TOOBIG, Extended: lib.SQLITE_TOOBIG, Message: "string or blob too big", Offset: -1}
	}
	var payload uintptr
	if size := int(payloadBytes) + len(record); size <= stackBytesMax {
		payload = c.tls.Alloc(size)
		defer c.tls.Free(size)
	} else if payload = libc.Xmalloc(c.tls, libc.Tsize_t(size)); payload != 0 {
		defer libc.Xfree(c.tls, payload)
	} else {
		return errNoMemory
	}
	data := payload + payloadBytes
	copy(view(data, len(record)), record)
	var flags int32
	if k.fields == 0 {
		*at[lib.TBtreePayload](payload) = lib.TBtreePayload{FnKey: k.rowid, FpData: data, FnData: int32(len(record))}
	} else {
		*at[lib.TBtreePayload](payload) = lib.TBtreePayload{FpKey: data, FnKey: int64(len(record))}
	}
	if k.side == 0 { // SQLite would search again otherwise, and has no way to compare keys for this cursor.
		flags = lib.BTREE_SAVEPOSITION
		payloadSize(c.tls, k.p)
	}
	rc := cursorInsert(c.tls, k.p, payload, flags, k.side)
	if at[lib.TBtCursor](k.p).FeState != lib.CURSOR_VALID { // Cells have moved to other pages.
		k.leaf = knownLeaf{}
	}
	return k.writeError(rc)
}

// Delete takes away what was found.
func (k *Editor) Delete() error {
	k.leaf = knownLeaf{}
	return k.writeError(cursorDelete(k.conn.tls, k.p, 0))
}

func (k *Editor) writeError(rc int32) error {
	if rc == lib.SQLITE_OK {
		return nil
	}
	return failCode(rc, "write to "+k.tree.Name)
}
