package sqlite

import (
	"encoding/binary"
	"slices"

	lib "modernc.org/sqlite/lib"
)

// Trees that are unlinked at once and freed later
//
// To free a tree is to read all its pages. So a large one only loses its name, and goes on a list that begins in
// the header of the file: each link is a page with the number of the next one and that of a root. FreeUnlinked takes
// the first tree apart from its right end, and leaves in its pages how far it has come. So the file alone says what is left
// to do, also after a crash and in a copy. Until then SQLite's integrity_check calls these pages "never used".

// Offsets in a link.
const linkNext, linkRoot = 0, 4

// smallTree is how many pages of a tree are freed right away.
const smallTree = 64

// Clear takes all rows from tables and their indexes, in a time that does not depend on how many they are. No
// trigger, foreign key or hook hears of it. Their root pages stay, so that the schema is the same.
func (c *Conn) Clear(tables []string) error {
	var roots []uint32
	for _, table := range tables {
		own, err := c.rootsOf(table)
		if err != nil {
			return err
		}
		roots = append(roots, own...)
	}
	return c.clearTrees(roots...)
}

// DropIndex drops an index, if it is there, in a time that does not depend on its size. After an error nothing has changed.
func (c *Conn) DropIndex(index string) error {
	return c.schema.redefine(func() error {
		found, err := c.find(findIndex, index)
		if found == 0 {
			return err
		}
		if err := c.clearTrees(at[lib.TIndex](found).Ftnum); err != nil {
			return err
		}
		return c.Exec("DROP INDEX " + Quote(index))
	})
}

// rootsOf returns the root page of a table, and then those of its indexes.
func (c *Conn) rootsOf(table string) ([]uint32, error) {
	found, err := c.find(findTable, table)
	if found == 0 && err == nil {
		err = definitionError("no such table: " + table)
	}
	if err != nil {
		return nil, err
	}
	roots := []uint32{at[lib.TTable](found).Ftnum}
	for p := at[lib.TTable](found).FpIndex; p != 0; p = at[lib.TIndex](p).FpNext {
		if root := at[lib.TIndex](p).Ftnum; !slices.Contains(roots, root) { // a table without rowid is its own first index
			roots = append(roots, root)
		}
	}
	return roots, nil
}

// clearTrees moves the content of each root to a page that is unlinked, and makes the root an empty leaf.
func (c *Conn) clearTrees(roots ...uint32) error {
	f := c.editPages(0)
	for _, root := range roots {
		var n, empty node
		if f.load(root, &n); n.cells == 0 || !f.check(saveCursors(c.tls, c.sharedTree(), root, 0)) {
			continue
		}
		moved := f.allocate()
		f.write(moved, 0, n.data[:])
		empty.data[0] = n.data[0] | nodeIsLeaf
		binary.BigEndian.PutUint16(empty.data[nodeContent:], PageSize)
		f.write(root, 0, empty.data[:])
		f.unlink(moved)
	}
	return f.err
}

// unlink frees a tree that nothing refers to: a small one now, any other later.
func (f *pages) unlink(root uint32) {
	if f.budget = smallTree; f.freeTree(root) {
		return
	}
	link := f.allocate()
	f.setNumber(link, linkNext, f.number(1, headerUnlinked))
	f.setNumber(link, linkRoot, root)
	f.setNumber(1, headerUnlinked, link)
}

// FreeUnlinked frees about so many pages of unlinked trees, within the open write transaction.
func (c *Conn) FreeUnlinked(budget int) error {
	f := c.editPages(budget)
	for link := f.number(1, headerUnlinked); link != 0 && !f.spent() && f.freeTree(f.number(link, linkRoot)); {
		next := f.number(link, linkNext)
		f.free(link)
		f.setNumber(1, headerUnlinked, next)
		link = next
	}
	return f.err
}

// freeTree frees the pages of a tree, and tells whether that was all. Otherwise each page that stays has lost
// its last cells, and has 0 for a right child that has gone.
func (f *pages) freeTree(page uint32) (all bool) {
	var n node
	f.load(page, &n)
	var child uint32
	if !n.leaf() {
		child = n.number(n.childAt(n.cells))
	}
	for child == 0 || !f.spent() && f.freeTree(child) {
		if child = 0; n.cells == 0 {
			f.free(page)
			return f.err == nil
		}
		if at := n.overflowAt(n.cells - 1); at != 0 {
			if n.set(at, f.freeChain(n.number(at))); n.number(at) != 0 {
				break
			}
		}
		if n.cells--; !n.leaf() {
			child = n.number(n.cell(n.cells))
		}
	}
	if binary.BigEndian.PutUint16(n.data[nodeCells:], uint16(n.cells)); !n.leaf() {
		n.set(nodeRight, child)
	}
	f.write(page, 0, n.data[:])
	return false
}

// freeChain frees overflow pages, and returns the first that is left, or 0.
func (f *pages) freeChain(page uint32) uint32 {
	for ; page != 0 && !f.spent(); f.budget-- {
		next := f.number(page, 0)
		f.free(page)
		page = next
	}
	return page
}
