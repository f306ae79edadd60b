package sqlite

import lib "modernc.org/sqlite/lib"

// TableSize is an estimate.
type TableSize struct {
	Bytes   int64 // with its indexes
	Rows    int64
	Indexes int
}

// TableSize returns that of a table in the state of the open transaction. It reads some hundred pages of each tree.
func (c *Conn) TableSize(table string) (size TableSize, err error) {
	roots, err := c.rootsOf(table)
	if err != nil {
		return size, err
	}
	f := &pages{Conn: c}
	for i, root := range roots {
		pages, rows := f.estimate(root, samplesMax, 0)
		if size.Bytes, size.Indexes = size.Bytes+pages*PageSize, i; i == 0 {
			size.Rows = rows
		}
	}
	return size, f.err
}

// TreeSize estimates the bytes of a table without its indexes, or of one of these, by so many leaves. Of a table it
// also estimates the rows. It is exact for a tree that has fewer leaves, and 0 for one that is not there.
func (c *Conn) TreeSize(table, tree string, samples int) (bytes, rows int64, err error) {
	if err := c.parseCurrent(); err != nil {
		return 0, 0, err
	}
	root, f := c.rootOf(treeNames{tree, table}), &pages{Conn: c}
	if root == 0 {
		return 0, 0, nil
	}
	pages, rows := f.estimate(root, samples, 0)
	return pages * PageSize, rows, f.err
}

// samplesMax is how many leaves stand for all of a tree.
const samplesMax = 64

// estimate returns about how many pages a tree has and how many cells its leaves, by so many of these.
func (f *pages) estimate(page uint32, samples, depth int) (pages, cells int64) {
	var n node
	if depth > depthMax {
		f.check(lib.SQLITE_CORRUPT)
	}
	f.load(page, &n)
	own := int64(1)
	for i := range n.cells {
		if n.overflowAt(i) != 0 {
			size, _ := n.varint(n.payloadAt(i))
			own += max(1, int64(size/PageSize))
		}
	}
	if n.leaf() {
		return own, int64(n.cells)
	}
	children := n.cells + 1
	taken := min(samples, children)
	for i := range taken {
		p, c := f.estimate(n.number(n.childAt((2*i+1)*children/(2*taken))), samples/taken, depth+1)
		pages, cells = pages+p, cells+c
	}
	return own + pages*int64(children)/int64(taken), cells * int64(children) / int64(taken)
}
