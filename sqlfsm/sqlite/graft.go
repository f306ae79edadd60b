package sqlite

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"

	"polyreme/sqlfsm/spill"
)

// How trees get the changes of a workspace, in steps and yet at once
//
// This is shadow paging (Lorie, Physical Integrity in a Large Segmented Database, 1977). A workspace comes to each page from
// its root, so the pages that it has used are the top of each tree, and all that hangs below them is as it was.
//
//  1. Cut copies these pages to a temporary file, children before their parents, and lists the old pages that they replace.
//  2. Place writes the copies to free pages of the file, where they point to each other and to the unchanged rest. They are
//     parked (shrink.go): nobody finds or uses them, and after a crash they are free again.
//  3. Switch overwrites the roots, and parks the old pages in the place of the new ones.
//
// From the snapshot of the workspace to the end, nobody may change the trees, move pages or park others. Afterwards, or
// to give up, Unpark frees whichever pages are parked.

// Graft is the changes of a workspace to some tables, on their way to its file.
type Graft struct {
	tables []string
	trees  []graftedTree
	copies *spill.Spool // each is the number of its page in the workspace, and a pageCopy
	next   *spill.Reader

	places   map[uint32]uint32 // in the file, of the copies whose parents have not come yet
	replaced []uint32          // the old pages that are not on the list yet
	list     uint32            // the first trunk of that
	parked   uint32            // the first trunk of the new pages, when all are placed
}

// graftedTree has the root of a tree, which stays in its page.
type graftedTree struct {
	Tree
	was [PageSize]byte
	is  pageCopy
}

// pageCopy is the content of a page, and then the offsets (uint16) at which it has the numbers of other copies.
type pageCopy []byte

// pageSet has a bit for each page.
type pageSet []uint64

func (s pageSet) has(page uint32) bool { return int(page/64) < len(s) && s[page/64]>>(page%64)&1 != 0 }

func (s *pageSet) add(page uint32) {
	if more := int(page/64) + 1 - len(*s); more > 0 {
		*s = append(*s, make([]uint64, more)...)
	}
	(*s)[page/64] |= 1 << (page % 64)
}

// Cutter watches a workspace, to make a Graft of what it does.
type Cutter struct {
	overlay *Overlay
	used    pageSet
	began   Space
	done    bool
}

// NewCutter begins with a workspace that has a place for its overflow and has changed no row of the tables. It cannot be used again afterwards.
func NewCutter(o *Overlay) *Cutter {
	c, pager := &Cutter{overlay: o, began: o.conn.Space()}, mainPager(o.conn)
	o.grow()
	usual := callable[getter](pager.FxGet)
	pager.FxGet = kept(o.conn, getter(func(tls *libc.TLS, pager uintptr, page uint32, into uintptr, flags int32) int32 {
		if !c.done {
			c.used.add(page)
		}
		return usual(tls, pager, page, into, flags)
	}))
	return c
}

// Cut returns the changes of rows that the workspace has made since, which must all be to some tables. base has the
// snapshot that it began with, in which these may have other definitions and more indexes. The caller must call Close.
func (c *Cutter) Cut(base *Conn, tables []string) (*Graft, error) {
	c.done = true
	trees, err := c.overlay.conn.Trees(tables)
	if err != nil {
		return nil, err
	}
	old, err := base.Trees(tables)
	if err != nil {
		return nil, err
	}
	for _, t := range trees {
		if !slices.ContainsFunc(old, func(was Tree) bool { return was.Name == t.Name && was.root == t.root }) {
			return nil, fmt.Errorf("the snapshot lacks the tree of %s", t.Name)
		}
	}
	g := &Graft{tables: tables, copies: c.overlay.space.NewSpool(0), places: map[uint32]uint32{}}
	s := survey{Graft: g, used: c.used, now: &pages{Conn: c.overlay.conn}, before: &pages{Conn: base}}
	for _, t := range trees {
		root := graftedTree{Tree: t, is: s.copyNode(t.root, 0)}
		s.before.read(t.root, 0, root.was[:])
		g.trees = append(g.trees, root)
	}
	more := s.now.Space().used() - c.began.used()
	if s.listOld(false); more != s.copied-len(g.replaced) { // long values have gone, which only the old leaves know
		s.listOld(true)
	}
	err = errors.Join(s.now.err, s.before.err)
	if err == nil && more != s.copied-len(g.replaced) {
		err = fmt.Errorf("%d pages replace %d, but the workspace uses %d more than before", s.copied, len(g.replaced), more)
	}
	if err != nil {
		g.Close()
		return nil, err
	}
	g.next = g.copies.NewReader(0, 16*PageSize)
	return g, nil
}

// used is how many pages are neither free nor the one that SQLite leaves out for its locks.
func (s Space) used() int {
	if s.Pages >= lockPage {
		return int(s.Pages - s.Free - 1)
	}
	return int(s.Pages - s.Free)
}

// survey walks the tops of trees, as they are in a workspace and as they were.
type survey struct {
	*Graft
	used        pageSet
	now, before *pages
	shared      pageSet // the first pages of the long values that stay where they are
	copied      int
	record      []byte // the last that was kept
}

// copyNode returns the copy of a node, after it has kept those of the used pages below. A long value counts as used if its first page is.
func (s *survey) copyNode(page uint32, depth int) pageCopy {
	var n node
	if depth > depthMax {
		s.now.check(lib.SQLITE_CORRUPT)
	}
	s.now.load(page, &n)
	c := pageCopy(n.data[:])
	for i := 0; i < n.cells; i++ {
		if at := n.overflowAt(i); at != 0 && s.used.has(n.number(at)) {
			s.copyChain(n.number(at))
			c = c.linking(at)
		} else if at != 0 {
			s.shared.add(n.number(at))
		}
	}
	for i := 0; i <= n.cells && !n.leaf(); i++ {
		if child := n.number(n.childAt(i)); s.used.has(child) {
			s.keep(child, s.copyNode(child, depth+1))
			c = c.linking(n.childAt(i))
		}
	}
	return c
}

func (s *survey) copyChain(first uint32) {
	for _, page := range slices.Backward(s.now.chain(first)) {
		c := make(pageCopy, PageSize, PageSize+2)
		if s.now.read(page, 0, c); binary.BigEndian.Uint32(c) != 0 {
			c = c.linking(0)
		}
		s.keep(page, c)
	}
}

func (s *survey) keep(page uint32, c pageCopy) {
	if s.copied++; s.now.err == nil {
		s.record = append(binary.BigEndian.AppendUint32(s.record[:0], page), c...)
		s.now.err = s.copies.Append(s.record)
	}
}

func (c pageCopy) linking(offset int) pageCopy {
	return binary.BigEndian.AppendUint16(c, uint16(offset))
}

// listOld lists the old pages that the new trees do not have. Without leaves it reads few of those, and misses their long values.
func (s *survey) listOld(leaves bool) {
	s.replaced = s.replaced[:0]
	for _, t := range s.trees {
		s.listNode(t.root, 0, leaves)
	}
}

// listNode is listOld below a node, and tells whether that is a leaf.
func (s *survey) listNode(page uint32, depth int, leaves bool) bool {
	var n node
	if depth > depthMax {
		s.before.check(lib.SQLITE_CORRUPT)
	}
	s.before.load(page, &n)
	for i := 0; i < n.cells; i++ {
		if at := n.overflowAt(i); at != 0 && !s.shared.has(n.number(at)) {
			s.replaced = append(s.replaced, s.before.chain(n.number(at))...)
		}
	}
	overLeaves := false // all children are, or none
	for i := 0; i <= n.cells && !n.leaf(); i++ {
		if child := n.number(n.childAt(i)); s.used.has(child) {
			if s.replaced = append(s.replaced, child); leaves || !overLeaves {
				overLeaves = s.listNode(child, depth+1, leaves)
			}
		}
	}
	return n.leaf()
}

// chain returns the overflow pages of a value.
func (f *pages) chain(first uint32) (all []uint32) {
	for page := first; page != 0; page = f.number(page, 0) {
		if all = append(all, page); len(all) > int(f.size()) {
			f.check(lib.SQLITE_CORRUPT)
		}
	}
	return all
}

// Place goes on within a write transaction that does nothing else, and writes about a quarter of so many pages. None may be
// parked before the first step.
func (g *Graft) Place(c *Conn, budget int) (done bool, err error) {
	f := c.editPages(budget)
	for !f.spent() {
		record, more, err := g.next.Next()
		switch {
		case err != nil:
			return false, err
		case more:
			place := g.take(f)
			f.write(place, 0, g.linked(f, record[4:]))
			g.places[binary.BigEndian.Uint32(record)] = place
		case len(g.replaced) > 0:
			g.listReplaced(f)
		default:
			for i := range g.trees {
				g.trees[i].is = g.linked(f, g.trees[i].is)
			}
			g.parked = f.number(1, headerParked)
			return true, f.err
		}
	}
	return false, f.err
}

// linked gives a copy the places of the copies that it points to, and returns its content.
func (g *Graft) linked(f *pages, c pageCopy) []byte {
	for offset := range slices.Chunk(c[PageSize:], 2) {
		number := c[binary.BigEndian.Uint16(offset):]
		page := binary.BigEndian.Uint32(number)
		if g.places[page] == 0 {
			f.check(lib.SQLITE_CORRUPT)
		}
		binary.BigEndian.PutUint32(number, g.places[page])
		delete(g.places, page)
	}
	return c[:PageSize]
}

// take allocates a page, and parks it. The trunks of that list are of no use after the switch, and so count as replaced.
func (g *Graft) take(f *pages) uint32 {
	trunk := f.number(1, headerParked)
	if trunk == 0 || f.number(trunk, trunkCount) == trunkPagesMax {
		next := trunk
		trunk = f.allocate()
		f.writeTrunk(trunk, next, nil)
		f.setNumber(1, headerParked, trunk)
		g.replaced = append(g.replaced, trunk)
	}
	page, count := f.allocate(), f.number(trunk, trunkCount)
	f.setNumber(trunk, trunkPages+4*int(count), page)
	f.setNumber(trunk, trunkCount, count+1)
	return page
}

// listReplaced adds a trunk to the list of the old pages. It is a new page, for these are still in use.
func (g *Graft) listReplaced(f *pages) {
	trunk := g.take(f)
	rest := max(len(g.replaced)-trunkPagesMax, 0)
	f.writeTrunk(trunk, g.list, g.replaced[rest:])
	g.list, g.replaced = trunk, g.replaced[:rest]
}

// Close drops the temporary file. A graft that is placed has no need of it.
func (g *Graft) Close() { g.copies.Close() }

// Switch gives the tables the changes, within the open write transaction. It does nothing, and returns false, where
// their definitions or roots or the parked pages are not what they were.
//
// The old pages do not become free here: SQLite would use them without keeping their content for ROLLBACK TO.
func (g *Graft) Switch(c *Conn) (fits bool, err error) {
	trees, err := c.Trees(g.tables)
	if err != nil {
		return false, err
	}
	f := c.editPages(0)
	if f.number(1, headerParked) != g.parked || !slices.EqualFunc(trees, g.trees, func(t Tree, ours graftedTree) bool {
		var root [PageSize]byte
		f.read(t.root, 0, root[:])
		return t == ours.Tree && root == ours.was
	}) {
		return false, f.err
	}
	f.check(saveCursors(c.tls, c.sharedTree(), 0, 0))
	for i := range g.trees {
		f.write(g.trees[i].root, 0, g.trees[i].is)
	}
	f.setNumber(1, headerParked, g.list)
	return true, f.err
}

// Unpark makes the parked pages free, within a write transaction that does nothing else.
func (c *Conn) Unpark() error {
	f := c.editPages(0)
	if f.number(1, headerParked) != 0 {
		f.sortFree(false)
	}
	return f.err
}
