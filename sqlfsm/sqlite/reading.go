package sqlite

import (
	"fmt"
	"strings"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/pgsql/exec/storage"
)

// Reading gives one query the trees of a connection. It implements storage.Snapshot.
//
// SQLite knows the query as a statement that has given its row and is not reset yet. That statement has checked the schema,
// and keeps the read transaction open.
type Reading struct {
	conn    *Conn
	pin     *Stmt
	cursors []*treeCursor
	before  [2]uint32 // the connection's hits and reads of pages when the query began
}

// pinSQL begins a read transaction, and reads no page for that.
const pinSQL = "SELECT 1 FROM sqlite_schema WHERE 0 UNION ALL SELECT 1"

// BeginReading begins a query on the state of the connection's transaction, or outside of one on the newest state.
func (c *Conn) BeginReading() (*Reading, error) {
	pin, err := c.Prepare(pinSQL)
	if err != nil {
		return nil, err
	}
	r := &Reading{conn: c, pin: pin, before: c.pageCounts()}
	if _, err := pin.Step(); err != nil {
		pin.Release()
		return nil, err
	}
	c.readings = append(c.readings, r)
	return r, nil
}

// Has implements storage.Snapshot.
func (r *Reading) Has(tree *storage.Tree) bool {
	if tree.Keys == nil {
		return r.conn.tableNamed(tree.Name) != nil
	}
	index := r.conn.indexNamed(tree.Name)
	return index != nil && (index.FpPartIdxWhere != 0) == tree.Partial
}

// Open implements storage.Snapshot.
func (r *Reading) Open(tree *storage.Tree, use storage.Use) (storage.Cursor, error) {
	k := &treeCursor{conn: r.conn, tree: tree, use: use}
	if err := k.findRoot(); err != nil {
		return nil, err
	}
	r.cursors = append(r.cursors, k)
	return k, k.open(0)
}

// findRoot looks the tree of a new cursor up in the parsed schema.
func (k *treeCursor) findRoot() error {
	c, tree := k.conn, k.tree
	if tree.Keys == nil {
		if k.table = c.tableNamed(tree.Name); k.table == nil || k.table.Ftnum == 0 {
			return definitionError("no such table: " + tree.Name)
		}
		k.root = k.table.Ftnum
	} else {
		if k.index = c.indexNamed(tree.Name); k.index == nil {
			return definitionError("no such index: " + tree.Name)
		}
		if !hasKeys(k.index, tree.Keys) {
			return definitionError(fmt.Sprintf("index %s is in another order than the catalog says", tree.Name))
		}
		k.table, k.root, k.fields = at[lib.TTable](k.index.FpTable), k.index.Ftnum, int(k.index.FnColumn)

	}
	return nil
}

// Pages implements storage.Snapshot.
func (r *Reading) Pages() (hits, reads int64) {
	now := r.conn.pageCounts()
	return int64(now[0] - r.before[0]), int64(now[1] - r.before[1])
}

// End closes the cursors, and tells how the query has used the trees. tell may be nil.
func (r *Reading) End(tell func(*Usage)) {
	c := r.conn
	if tell != nil && c.db != 0 {
		usage := Usage{Scans: make([]Scan, len(r.cursors))}
		usage.Hits, usage.Reads = r.Pages()
		for i, k := range r.cursors {
			if usage.Scans[i] = (Scan{Tree: k.tree.Name, Kind: ScanKind(k.use), Rows: k.rows}); k.use == storage.Fetching {
				usage.Scans[i].Rows = 0
			}
		}
		tell(&usage)
	}
	r.closeCursors()
	for i, other := range c.readings {
		if other == r {
			c.readings = append(c.readings[:i], c.readings[i+1:]...)
			break
		}
	}
	r.pin.Release()
}

func (r *Reading) closeCursors() {
	for _, k := range r.cursors {
		k.close()
	}
	r.cursors = nil
}

// lookUp finds a name in the parsed schema by one of SQLite's functions, and returns 0 where it is not there.
func (c *Conn) lookUp(name string, find func(tls *libc.TLS, db, name, database uintptr) uintptr) uintptr {
	if strings.IndexByte(name, 0) >= 0 {
		return 0
	}
	text := c.tls.Alloc(len(name) + 1) // This stack needs no lock, which malloc takes.
	defer c.tls.Free(len(name) + 1)
	bytes := view(text, len(name)+1)
	bytes[copy(bytes, name)] = 0
	return find(c.tls, c.db, text, 0)
}

func (c *Conn) tableNamed(name string) *lib.TTable { return at[lib.TTable](c.lookUp(name, findTable)) }

// indexNamed returns an index, or the primary key of a table WITHOUT ROWID, or nil.
func (c *Conn) indexNamed(name string) *lib.TIndex {
	if p := c.lookUp(name, findIndex); p != 0 {
		return at[lib.TIndex](p)
	}
	if t := c.tableNamed(name); t != nil && t.FtabFlags&lib.TF_WithoutRowid != 0 {
		return at[lib.TIndex](t.FpIndex)
	}
	return nil
}

// hasKeys tells whether an index has the collations and directions of some keys.
func hasKeys(index *lib.TIndex, keys []storage.Key) bool {
	if int(index.FnKeyCol) != len(keys) {
		return false
	}
	for i, key := range keys {
		name := borrowedString(*at[uintptr](index.FazColl + uintptr(i)*unsafe.Sizeof(uintptr(0))))
		if name == "BINARY" {
			name = ""
		}
		if !strings.EqualFold(name, key.Collation) || (*at[uint8](index.FaSortOrder + uintptr(i)) != 0) != key.Desc {
			return false
		}
	}
	return true
}

// borrowedString views a C string of SQLite's without a copy.
func borrowedString(p uintptr) string { return unsafe.String(at[byte](p), cLength(p)) }
