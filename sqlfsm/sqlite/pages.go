package sqlite

import (
	"encoding/binary"

	lib "modernc.org/sqlite/lib"
)

// The pages of the file
//
// SQLite frees a table, and gives space back, only in one transaction that is as long as the data are large. So
// unlink.go, shrink.go and pack.go do that in steps, and graft.go changes many rows so, on the pages themselves (https://sqlite.org/fileformat2.html).
// They read and write through SQLite's pager: a step is a part of a transaction like any statement, and readers
// keep their snapshots. No step changes what a query finds.

// Numbers in the header of the file, by their offsets. The last two are those that SQLite leaves to applications.
const (
	headerPages     = 28
	headerFreeTrunk = 32
	headerFreeCount = 36
	headerUnlinked  = 60 // the first of the trees that wait to be freed (unlink.go)
	headerParked    = 68 // the first trunk of the free pages that nobody may use (shrink.go)
	headerBytes     = 100
)

// Space says what the pages of a file are used for.
type Space struct {
	Pages, Free uint32
	Unlinked    bool // some are of dropped trees, and not free yet
	Parked      bool // a Shrinker or a Graft has set some free ones aside
}

// Space is that of the state which the connection has in its open transaction.
func (c *Conn) Space() Space {
	shared := at[lib.TBtShared](c.sharedTree())
	header := view(at[lib.TMemPage](shared.FpPage1).FaData, headerBytes)
	number := func(offset int) uint32 { return binary.BigEndian.Uint32(header[offset:]) }
	return Space{Pages: shared.FnPage, Free: number(headerFreeCount), Unlinked: number(headerUnlinked) != 0, Parked: number(headerParked) != 0}
}

func (c *Conn) tree() uintptr       { return at[lib.TDb](at[lib.Tsqlite3](c.db).FaDb).FpBt }
func (c *Conn) sharedTree() uintptr { return at[lib.TBtree](c.tree()).FpBt }

// pages reads and writes those of a connection's transaction. After the first error it does nothing, and reads zeros.
type pages struct {
	*Conn
	budget int // about how many pages the step may still read
	err    error
}

// writeCost is how many reads a page counts for that is written: to the log, and later to the file.
const writeCost = 4

// editPages begins a step within the open write transaction.
func (c *Conn) editPages(budget int) *pages {
	f := &pages{Conn: c, budget: budget}
	if !c.InTransaction() {
		f.check(lib.SQLITE_MISUSE)
		return f
	}
	f.check(beginTree(c.tls, c.tree(), 1, 0)) // as each statement does: the pager learns of savepoints only here
	return f
}

// check notes a result code, and tells whether all has gone well.
func (f *pages) check(rc int32) bool {
	if rc != lib.SQLITE_OK && f.err == nil {
		f.err = failCode(rc, "work on pages")
	}
	return f.err == nil
}

// spent tells whether the step has to end.
func (f *pages) spent() bool { return f.budget <= 0 || f.err != nil }

// size is the number of pages.
func (f *pages) size() uint32 { return at[lib.TBtShared](f.sharedTree()).FnPage }

// get returns a page that has to be released, 0 after an error.
func (f *pages) get(page uint32) uintptr {
	if page == 0 || page > f.size() {
		f.check(lib.SQLITE_CORRUPT)
	}
	if f.err != nil || !f.check(getPage(f.tls, f.sharedTree(), page, f.scratch, 0)) {
		return 0
	}
	return *at[uintptr](f.scratch)
}

// read copies a part of a page.
func (f *pages) read(page uint32, offset int, into []byte) {
	p := f.get(page)
	if p == 0 {
		clear(into)
		return
	}
	copy(into, view(at[lib.TMemPage](p).FaData, PageSize)[offset:])
	releasePage(f.tls, p)
}

// write changes a part of a page. SQLite has to look anew at one that changes as a whole.
func (f *pages) write(page uint32, offset int, data []byte) {
	p := f.get(page)
	if p == 0 {
		return
	}
	if parsed := at[lib.TMemPage](p); f.check(writePage(f.tls, parsed.FpDbPage)) {
		if copy(view(parsed.FaData, PageSize)[offset:], data) == PageSize {
			parsed.FisInit, f.budget = 0, f.budget-writeCost
		}
	}
	releasePage(f.tls, p)
}

// number reads the four bytes at an offset of a page.
func (f *pages) number(page uint32, offset int) uint32 {
	var b [4]byte
	f.read(page, offset, b[:])
	return binary.BigEndian.Uint32(b[:])
}

func (f *pages) setNumber(page uint32, offset int, n uint32) {
	var b [4]byte
	binary.BigEndian.PutUint32(b[:], n)
	f.write(page, offset, b[:])
}

// copyPage gives one page the content of another.
func (f *pages) copyPage(to, from uint32) {
	var data [PageSize]byte
	f.read(from, 0, data[:])
	f.write(to, 0, data[:])
}

// allocate takes a free page, or adds one to the file.
func (f *pages) allocate() uint32 {
	if f.err != nil || !f.check(allocatePage(f.tls, f.sharedTree(), f.scratch, f.scratch+8, 0, 0)) {
		return 0
	}
	releasePage(f.tls, *at[uintptr](f.scratch))
	return *at[uint32](f.scratch + 8)
}

// free puts a page on SQLite's list of free ones.
func (f *pages) free(page uint32) {
	if f.err == nil {
		f.check(freePage(f.tls, f.sharedTree(), 0, page))
	}
}

// node is a copy of a page of a b-tree.
type node struct {
	data   [PageSize]byte
	header int // its offset
	cells  int
}

// Bits of the first byte of a node's header, and offsets in that.
const (
	nodeOfTable, nodeIsLeaf = 0x01, 0x08

	nodeFreeBlock, nodeCells, nodeContent, nodeFragments, nodeRight = 1, 3, 5, 7, 8
)

// load reads a page of a tree. After an error it is an empty leaf.
func (f *pages) load(page uint32, n *node) {
	f.budget--
	f.read(page, 0, n.data[:])
	if n.header = 0; page == 1 {
		n.header = headerBytes
	}
	if n.cells = n.short(n.header + nodeCells); !n.sound() {
		f.check(lib.SQLITE_CORRUPT)
		*n = node{data: [PageSize]byte{nodeIsLeaf}}
	}
}

// cellBytesMin is the least that a cell takes.
const cellBytesMin = 4

// sound tells whether the node is one, and all that is read of its cells lies within it.
func (n *node) sound() bool {
	if kind := n.data[n.header] &^ nodeIsLeaf; kind != 2 && kind != 5 || n.cellList()+2*n.cells > PageSize {
		return false
	}
	for i := range n.cells {
		if n.cell(i)+cellBytesMin > PageSize || n.overflowAt(i)+4 > PageSize {
			return false
		}
	}
	return true
}

func (n *node) short(offset int) int      { return int(binary.BigEndian.Uint16(n.data[offset:])) }
func (n *node) number(offset int) uint32  { return binary.BigEndian.Uint32(n.data[offset:]) }
func (n *node) set(offset int, to uint32) { binary.BigEndian.PutUint32(n.data[offset:], to) }
func (n *node) leaf() bool                { return n.data[n.header]&nodeIsLeaf != 0 }

// cellList is where the offsets of the cells begin.
func (n *node) cellList() int {
	if n.leaf() {
		return n.header + nodeRight
	}
	return n.header + nodeRight + 4
}

func (n *node) cell(i int) int { return n.short(n.cellList() + 2*i) }

// childAt is where an interior node has the page of child i. There is one more than it has cells.
func (n *node) childAt(i int) int {
	if i == n.cells {
		return n.header + nodeRight
	}
	return n.cell(i)
}

// payloadAt is where cell i has the size of its row or key.
func (n *node) payloadAt(i int) int {
	if n.leaf() {
		return n.cell(i)
	}
	return n.cell(i) + 4
}

// localBytesMin is how much a node has at least of a row or key that overflows.
const localBytesMin = (PageSize-12)*32/255 - 23

// overflowAt is where cell i has the first page of what does not fit into the node, 0 if all does. Each such page
// begins with the number of the next.
func (n *node) overflowAt(i int) int {
	const least, mostOfIndex, mostOfTable = localBytesMin, (PageSize-12)*64/255 - 23, PageSize - 35
	most, ofTable := mostOfIndex, n.data[n.header]&nodeOfTable != 0
	if ofTable && !n.leaf() {
		return 0
	} else if ofTable {
		most = mostOfTable
	}
	size, offset := n.varint(n.payloadAt(i))
	if size <= uint64(most) {
		return 0
	}
	if ofTable {
		_, offset = n.varint(offset) // the rowid
	}
	if local := least + int((size-least)%(PageSize-4)); local <= most {
		return offset + local
	}
	return offset + least
}

// varint reads one of SQLite's, and returns the offset behind it.
func (n *node) varint(offset int) (value uint64, next int) {
	for next = offset; next < PageSize; next++ {
		if next == offset+8 {
			return value<<8 | uint64(n.data[next]), next + 1
		}
		if value = value<<7 | uint64(n.data[next]&0x7f); n.data[next] < 0x80 {
			return value, next + 1
		}
	}
	return value, next
}

// unused is how many bytes of the node are.
func (n *node) unused() int {
	bytes := n.short(n.header+nodeContent) - n.cellList() - 2*n.cells + int(n.data[n.header+nodeFragments])
	for last, block := 0, n.short(n.header+nodeFreeBlock); block > last && block+4 <= PageSize; last, block = block, n.short(block) {
		bytes += n.short(block + 2)
	}
	return bytes
}

// depthMax bounds the levels of a tree, as SQLite does.
const depthMax = 20

// storedTree is a table or an index, by its row of sqlite_schema.
type storedTree struct {
	row   int64
	root  uint32
	table string
}

// treeFrom returns the first tree at or after a row of sqlite_schema, whose own is at 0. Its root is 0 where there is none.
func (f *pages) treeFrom(row int64) (t storedTree) {
	if f.budget--; row == 0 {
		return storedTree{root: 1, table: "sqlite_schema"}
	}
	if f.err != nil {
		return t
	}
	s, err := f.Prepare("SELECT rowid, rootpage, tbl_name FROM sqlite_schema WHERE rowid >= ?1 AND rootpage > 0 ORDER BY rowid LIMIT 1")
	if f.err = err; err != nil {
		return t
	}
	defer s.Release()
	found := false
	if f.err = s.BindInt64(1, row); f.err == nil {
		found, f.err = s.Step()
	}
	if found {
		t = storedTree{s.ColumnInt64(0), uint32(s.ColumnInt64(1)), string(s.ColumnBytes(2))}
	}
	return t
}

// tour is how far a walk over all trees has come. Others change them between its steps, so it keeps no page's number,
// and may miss some or meet them twice.
type tour struct {
	row  int64 // of the tree in sqlite_schema
	path []int // the child to go on with, at each level
}

// walk calls visit for one tree after the other, until that returns where it has stopped or the step has to
// end. It tells whether all have been visited.
func (t *tour) walk(f *pages, visit func(tree storedTree, from []int) (stopped []int)) (done bool) {
	for !f.spent() {
		tree := f.treeFrom(t.row)
		if tree.root == 0 {
			return true
		}
		if tree.row != t.row {
			t.row, t.path = tree.row, nil
		}
		if t.path = visit(tree, t.path); t.path != nil {
			return false
		}
		t.row++
	}
	return false
}
