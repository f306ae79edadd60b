package sqlite

import (
	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// How half-empty pages are filled
//
// SQLite joins pages only when they are two thirds empty, so that deleting every other row frees none. A Packer goes
// along the leaves of a tree, and has each one take cells from its right neighbour until it is full. The function that
// does so is SQLite's own, with which it fills a new index. A neighbour that is left empty becomes free.

// Packer packs tables and their indexes, in steps between which others may write.
type Packer struct {
	Tables map[string]bool
	tour   tour
}

// Step goes on within the open write transaction, and reads about so many pages.
func (p *Packer) Step(c *Conn, budget int) (done bool, err error) {
	f := c.editPages(budget)
	done = p.tour.walk(f, func(t storedTree, from []int) []int {
		if !p.Tables[t.table] {
			return nil
		}
		for from = f.packLeaf(t.root, from); from != nil && !f.spent(); {
			from = f.packLeaf(t.root, from)
		}
		return from
	})
	return done, f.err
}

// packedUnused is how many bytes of a leaf may be unused for it to count as full.
const packedUnused = PageSize / 8

// packLeaf fills the leaf that a path leads to, and returns the path to go on with, nil after the last.
func (f *pages) packLeaf(root uint32, path []int) []int {
	var parent, left, right node
	f.load(root, &left)
	level := 0
	for ; !left.leaf(); level++ {
		if level == len(path) {
			path = append(path, 0)
		}
		if level > depthMax {
			f.check(lib.SQLITE_CORRUPT)
		}
		if path[level] > left.cells {
			return after(path[:level])
		}
		parent = left
		f.load(parent.number(parent.childAt(path[level])), &left)
	}
	if path = path[:level]; level == 0 || path[level-1] == parent.cells || left.unused() <= packedUnused {
		return after(path)
	}
	neighbour := parent.number(parent.childAt(path[level-1] + 1))
	if f.load(neighbour, &right); left.unused() < (PageSize-right.unused())/max(right.cells, 1) {
		return after(path) // no cell is likely to fit
	}
	switch joined, reshaped := f.fillLeaf(root, path, neighbour); {
	case !joined:
		return after(path)
	case reshaped && level > 1: // the leaves that are left may be below the parent's left neighbours now
		return append(path[:level-2], max(path[level-2]-2, 0))
	}
	return path
}

// after is the path to the right of another, nil for the root's.
func after(path []int) []int {
	if len(path) == 0 {
		return nil
	}
	path[len(path)-1]++
	return path
}

// fillLeaf has the leaf at the end of a path take cells from its right neighbour. It tells whether that has gone, and
// whether their parent has been balanced with its own neighbours. It does what balance in btree.c does, for a leaf that
// this would leave alone.
func (f *pages) fillLeaf(root uint32, path []int, right uint32) (joined, reshaped bool) {
	f.budget -= 2 * writeCost
	memory := libc.Xcalloc(f.tls, 1, libc.Tsize_t(cursorSize(f.tls))+PageSize)
	if memory == 0 {
		f.check(lib.SQLITE_NOMEM)
		return false, false
	}
	defer libc.Xfree(f.tls, memory)
	dividers, cursor := memory, memory+PageSize // the parent may point into dividers until it is balanced
	defer closeCursor(f.tls, cursor)
	if !f.descend(cursor, root, path[:len(path)-1]) {
		return false, false
	}
	page := at[lib.TBtCursor](cursor).FpPage
	parent, isRoot := at[lib.TMemPage](page), int32(0)
	if len(path) == 1 {
		isRoot = 1
	}
	if !f.check(writePage(f.tls, parent.FpDbPage)) || parent.FnFree < 0 && !f.check(computeFree(f.tls, page)) {
		return false, false
	}
	free := f.number(1, headerFreeCount)
	held := f.get(right) // as the cursor of a write would hold it: SQLite counts
	if held == 0 {
		return false, false
	}
	f.check(balanceLeaves(f.tls, page, int32(path[len(path)-1]+1), dividers, isRoot, 1))
	if releasePage(f.tls, held); f.err != nil {
		return false, false
	}
	joined, reshaped = f.number(1, headerFreeCount) > free, parent.FnOverflow > 0 || parent.FnFree*3 > PageSize*2
	f.check(balance(f.tls, cursor))
	return joined, reshaped
}

// descend opens a cursor for writing, and takes it down a path.
func (f *pages) descend(cursor uintptr, root uint32, path []int) bool {
	var n node
	keys := cursor // of an index SQLite asks here only that there is a description of its keys
	if f.load(root, &n); n.data[n.header]&nodeOfTable != 0 {
		keys = 0
	}
	if f.err != nil || !f.check(openCursor(f.tls, f.tree(), root, lib.BTREE_WRCSR, keys, cursor)) || !f.check(moveToRoot(f.tls, cursor)) {
		return false
	}
	for _, i := range path {
		child := n.number(n.childAt(i))
		if at[lib.TBtCursor](cursor).Fix = uint16(i); !f.check(moveToChild(f.tls, cursor, child)) {
			return false
		}
		f.load(child, &n)
	}
	return f.err == nil
}
