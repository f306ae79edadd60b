package sqlite

import (
	"encoding/binary"
	"slices"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// How a table gets the content that it has elsewhere
//
// A table and each of its indexes is a tree of records (https://sqlite.org/fileformat2.html#record_format). One connection
// reads them in their order, and another appends them to an empty tree, as VACUUM does: nothing is compared or computed, and
// the pages are full. That tree belongs to a table which no query knows, so it can be filled in many transactions. In the
// end its root takes the place of the real one's.
//
// A list of records has for each its length as a uvarint, its rowid as a varint (0 where the tree has none), and its bytes.

// Tree is a table or an index, as sqlite_schema has it.
type Tree struct {
	Name, Definition string
	Keyed            bool // its records are keys, and have no rowid: it is an index, or a table WITHOUT ROWID
	root             uint32
	table            bool
}

// Trees returns those of some tables and of their indexes, by name.
func (c *Conn) Trees(tables []string) (trees []Tree, err error) {
	names := map[string]bool{}
	for _, table := range tables {
		names[table] = true
	}
	s, err := c.Prepare("SELECT name, sql, rootpage, type = 'table' FROM sqlite_schema WHERE rootpage > 0 AND tbl_name IN (" + nameList(names) + ") ORDER BY name")
	if err != nil {
		return nil, err
	}
	defer s.Close()
	f := &pages{Conn: c}
	for f.err == nil {
		if row, err := s.Step(); err != nil || !row {
			return trees, err
		}
		root := uint32(s.ColumnInt64(2))
		trees = append(trees, Tree{string(s.ColumnBytes(0)), string(s.ColumnBytes(1)), f.keyed(root), root, s.ColumnInt64(3) != 0})
	}
	return nil, f.err
}

func (f *pages) keyed(root uint32) bool {
	var kind [1]byte
	f.read(root, 0, kind[:])
	return kind[0]&nodeOfTable == 0
}

// withCursor gives use a cursor of a tree, which compares no keys.
func (f *pages) withCursor(root uint32, write int32, use func(cursor uintptr)) {
	cursor := libc.Xcalloc(f.tls, 1, libc.Tsize_t(cursorSize(f.tls)))
	if cursor == 0 {
		f.check(lib.SQLITE_NOMEM)
		return
	}
	defer libc.Xfree(f.tls, cursor)
	defer closeCursor(f.tls, cursor)
	var keys uintptr
	if f.keyed(root) {
		keys = cursor // SQLite asks only that there is a description of its keys
	}
	if f.err == nil && f.check(openCursor(f.tls, f.tree(), root, write, keys, cursor)) {
		use(cursor)
	}
}

// AppendRecords puts a list of records behind those that a table without indexes has.
func (c *Conn) AppendRecords(table string, list []byte) error {
	roots, err := c.rootsOf(table)
	if err != nil {
		return err
	}
	payload := libc.Xmalloc(c.tls, libc.Tsize_t(payloadBytes)+libc.Tsize_t(len(list)))
	if payload == 0 {
		return errNoMemory
	}
	defer libc.Xfree(c.tls, payload)
	first := payload + payloadBytes
	copy(view(first, len(list)), list)
	f := c.editPages(0)
	keyed := f.keyed(roots[0])
	f.withCursor(roots[0], lib.BTREE_WRCSR, func(cursor uintptr) {
		at[lib.TBtCursor](cursor).Fhints = lib.BTREE_BULKLOAD
		for rest := list; len(rest) > 0 && f.check(cursorLast(f.tls, cursor, f.scratch)); {
			size, n := binary.Uvarint(rest)
			rowid, m := binary.Varint(rest[max(n, 0):])
			empty := *at[int32](f.scratch) != 0
			if n <= 0 || m <= 0 || size > uint64(len(rest)-n-m) || !keyed && !empty && rowid <= cursorRowID(f.tls, cursor) {
				f.err = definitionError("a list of records is malformed, or out of order: " + table)
				return
			}
			record := first + uintptr(len(list)-len(rest)+n+m)
			if rest = rest[n+m+int(size):]; keyed {
				*at[lib.TBtreePayload](payload) = lib.TBtreePayload{FpKey: record, FnKey: int64(size)}
			} else {
				*at[lib.TBtreePayload](payload) = lib.TBtreePayload{FnKey: rowid, FpData: record, FnData: int32(size)}
			}
			const behindCursor = -1
			f.check(cursorInsert(f.tls, cursor, payload, lib.BTREE_APPEND, behindCursor))
		}
	})
	return f.err
}

// AdoptTrees gives some tables and all their indexes the records of other tables, which are left empty. trees are what Trees
// has said of them where the records come from; from has a name for each. fits is false if they are not that here.
//
// A table takes the definition that it has there, which knows the values of the columns that its older rows lack (columns.go).
func (c *Conn) AdoptTrees(tables []string, trees []Tree, from []string) (fits bool, err error) {
	here, err := c.Trees(tables)
	same := func(a, b Tree) bool { return a.Name == b.Name && (a.table || a.Definition == b.Definition) }
	if err != nil || !slices.EqualFunc(here, trees, same) {
		return false, err
	}
	for i, t := range here {
		source, err := c.rootsOf(from[i])
		if err == nil {
			err = c.clearTrees(t.root)
		}
		if err == nil {
			err = c.moveTree(t.root, source[0])
		}
		if err == nil && t.Definition != trees[i].Definition {
			err = c.schema.redefine(func() error { return c.schema.replace(t.Name, t.Name, trees[i].Definition) })
		}
		if err != nil {
			return false, err
		}
	}
	return true, nil
}

// moveTree exchanges the content of two roots, of which the first is empty.
func (c *Conn) moveTree(to, from uint32) error {
	f := c.editPages(0)
	if f.keyed(to) != f.keyed(from) {
		return definitionError("the records are of another kind than the tree")
	}
	var empty [PageSize]byte
	f.read(to, 0, empty[:])
	f.check(saveCursors(c.tls, c.sharedTree(), 0, 0))
	f.copyPage(to, from)
	f.write(from, 0, empty[:])
	return f.err
}
