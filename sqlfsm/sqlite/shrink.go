package sqlite

import (
	"encoding/binary"
	"slices"
	"strconv"

	lib "modernc.org/sqlite/lib"
)

// How the file becomes shorter
//
// Only free pages at the end can be cut off. SQLite's auto_vacuum moves others out of the way, but it needs a map
// from each page to its parent, which a file has from its beginning or never. A Shrinker needs none:
//
//  1. It chooses a limit, below which all used pages have room. The free pages above it are parked: they go to a list of
//     their own, so that SQLite does not use them again.
//  2. It walks all trees from their roots. Each page above the limit is copied to a free one below, its parent gets the
//     new number, and the old page is parked.
//  3. It puts both lists together again, and cuts off the free pages at the end.
//
// What is cut off is free, whatever has happened meanwhile. A page that the walk has missed only keeps the file
// longer, until the next Shrinker; and one that finds parked pages, after a crash, takes them back.

// Shrinker makes a file shorter, in steps between which others may write. The zero value is ready for the first.
type Shrinker struct {
	limit uint32 // the last page that is to stay; 0 before the first step
	size  uint32 // of the file after that step
	tour  tour
}

// Step goes on within a write transaction that does nothing else, and reads about so many pages. The first and the last
// step write one for each thousand that are free, and the walk does not stop within the pages of one value that
// it only reads.
func (s *Shrinker) Step(c *Conn, budget int) (done bool, err error) {
	f := c.editPages(budget)
	if s.limit == 0 {
		s.limit = f.sortFree(true)
		s.size = f.size()
		return s.limit == s.size, f.err
	}
	m := mover{f, s.limit}
	// A file that has grown has used pages at its end again, and needs the parked ones.
	if done = f.size() > s.size || s.tour.walk(f, m.visitTree) || f.number(1, headerFreeCount) == 0; done {
		f.sortFree(false)
	}
	return done, f.err
}

// slack is how many of its free pages a Shrinker leaves to a file, for those who write meanwhile.
func slack(used, free uint32) uint32 { return min(used/32, free/8) + SlackMin }

// SlackMin is how many it leaves in any case.
const SlackMin = 64

// A list of free pages is a chain of trunks. Each has the number of the next, a count, and so many other pages.
const (
	trunkNext, trunkCount, trunkPages = 0, 4, 8
	trunkPagesMax                     = PageSize/4 - 8
)

// sortFree cuts off the free pages at the end of the file, and lists the others in their order, so that SQLite uses
// the lowest first. With park it parks those that others could take the place of. It returns the last page before these.
func (f *pages) sortFree(park bool) (limit uint32) {
	end := f.size()
	isFree := make([]bool, end+1)
	f.markList(headerFreeTrunk, isFree)
	f.markList(headerParked, isFree)
	for end > 1 && (isFree[end] || end == lockPage) {
		end--
	}
	var free []uint32
	for page, is := range isFree[:end] {
		if is {
			free = append(free, uint32(page))
		}
	}
	if used := end - uint32(len(free)); park {
		limit = min(end, used+slack(used, uint32(len(free))))
	} else {
		limit = end
	}
	low, _ := slices.BinarySearch(free, limit+1)
	f.writeList(headerFreeTrunk, free[:low])
	f.setNumber(1, headerFreeCount, uint32(low))
	f.writeList(headerParked, free[low:])
	if shared := at[lib.TBtShared](f.sharedTree()); f.err == nil && end < shared.FnPage {
		f.setNumber(1, headerPages, end)
		shared.FnPage, shared.FbDoTruncate = end, 1
	}
	return limit
}

// markList marks the pages of the list that begins at an offset of the header.
func (f *pages) markList(list int, marks []bool) {
	mark := func(page uint32) bool {
		if page < 2 || int(page) >= len(marks) || marks[page] {
			return f.check(lib.SQLITE_CORRUPT)
		}
		marks[page] = true
		return true
	}
	var data [PageSize]byte
	for trunk := f.number(1, list); trunk != 0 && mark(trunk); trunk = binary.BigEndian.Uint32(data[trunkNext:]) {
		f.read(trunk, 0, data[:])
		count := min(binary.BigEndian.Uint32(data[trunkCount:]), (PageSize-trunkPages)/4)
		for i := range count {
			mark(binary.BigEndian.Uint32(data[trunkPages+4*i:]))
		}
	}
}

// writeList makes a list from which pages are taken in their order, so that a scan reads the file forwards. A trunk
// gives them from its end, and then itself.
func (f *pages) writeList(list int, free []uint32) {
	next := uint32(0)
	for _, part := range slices.Backward(slices.Collect(slices.Chunk(free, trunkPagesMax+1))) {
		last := len(part) - 1
		slices.Reverse(part[:last])
		f.writeTrunk(part[last], next, part[:last])
		next = part[last]
	}
	f.setNumber(1, list, next)
}

func (f *pages) writeTrunk(trunk, next uint32, listed []uint32) {
	var data [PageSize]byte
	binary.BigEndian.PutUint32(data[trunkNext:], next)
	binary.BigEndian.PutUint32(data[trunkCount:], uint32(len(listed)))
	for i, page := range listed {
		binary.BigEndian.PutUint32(data[trunkPages+4*i:], page)
	}
	f.write(trunk, 0, data[:])
}

// mover moves pages below a limit.
type mover struct {
	*pages
	limit uint32
}

// visitTree moves the pages of a tree, from a path on.
func (m mover) visitTree(t storedTree, from []int) (stopped []int) {
	root := m.lower(t.root)
	if root != t.root && m.err == nil {
		m.budget -= rootCost
		m.err = m.schema.moveRoot(t, root)
	}
	return m.visit(root, from, 0)
}

// rootCost is how many reads it counts for that a root has moved.
const rootCost = 128

// moveRoot tells sqlite_schema, and so all connections, the new root of a tree.
func (c *schema) moveRoot(t storedTree, root uint32) error {
	c.alters(t.table)
	cookie, err := c.write("UPDATE sqlite_schema SET rootpage = " + strconv.FormatUint(uint64(root), 10) + " WHERE rowid = " + strconv.FormatInt(t.row, 10))
	if err != nil {
		return err
	}
	return c.parseAgain(map[string]bool{t.table: true}, cookie)
}

// visit moves the pages below one of a tree, from a path on. It returns the path at which it has stopped, or nil.
func (m mover) visit(page uint32, from []int, depth int) (stopped []int) {
	var n node
	if depth > depthMax {
		m.check(lib.SQLITE_CORRUPT)
	}
	m.load(page, &n)
	i := 0
	if len(from) > 0 {
		i, from = from[0], from[1:]
	}
	for ; i <= n.cells; i, from = i+1, nil {
		overflows := i < n.cells && n.overflowAt(i) != 0
		if overflows && !m.visitChain(page, n.overflowAt(i)) {
			return []int{i}
		}
		if !n.leaf() {
			if stopped := m.visit(m.follow(page, n.childAt(i)), from, depth+1); stopped != nil {
				return append([]int{i}, stopped...)
			}
		}
		if m.spent() && (overflows || !n.leaf()) {
			return []int{i + 1}
		}
	}
	return nil
}

// chainMovesMax is how many pages of one value a step moves.
const chainMovesMax = 256

// visitChain moves overflow pages, the first of which a page names at an offset. It tells whether it has come to the end.
func (m mover) visitChain(page uint32, offset int) bool {
	for moves, length := 0, uint32(0); moves < chainMovesMax; length++ {
		was := m.number(page, offset)
		if length > m.size() {
			m.check(lib.SQLITE_CORRUPT)
		}
		if was == 0 {
			return true
		}
		m.budget--
		if page, offset = m.follow(page, offset), 0; page != was {
			moves++
		}
	}
	return false
}

// follow returns the page that another names at an offset, after it has been moved if need be.
func (m mover) follow(parent uint32, offset int) uint32 {
	was := m.number(parent, offset)
	is := m.lower(was)
	if is != was {
		m.setNumber(parent, offset, is)
	}
	return is
}

// lower moves a page that is above the limit, unless no room is left, and returns where it is.
func (m mover) lower(page uint32) uint32 {
	for page > m.limit {
		to := m.takeFree()
		switch {
		case to == 0:
			return page
		case to > m.limit: // others have freed it since the first step
			m.park(to)
		default:
			m.copyPage(to, page)
			m.park(page)
			return to
		}
	}
	return page
}

// takeFree takes a page off SQLite's list without writing to it, 0 if there is none.
func (m mover) takeFree() uint32 {
	trunk := m.number(1, headerFreeTrunk)
	if trunk == 0 {
		return 0
	}
	m.setNumber(1, headerFreeCount, m.number(1, headerFreeCount)-1)
	count := min(m.number(trunk, trunkCount), (PageSize-trunkPages)/4)
	if count == 0 {
		m.setNumber(1, headerFreeTrunk, m.number(trunk, trunkNext))
		return trunk
	}
	m.setNumber(trunk, trunkCount, count-1)
	return m.number(trunk, trunkPages+4*int(count-1))
}

// park adds a page to the parked ones.
func (m mover) park(page uint32) {
	trunk := m.number(1, headerParked)
	if trunk != 0 {
		if count := m.number(trunk, trunkCount); count < trunkPagesMax {
			m.setNumber(trunk, trunkPages+4*int(count), page)
			m.setNumber(trunk, trunkCount, count+1)
			return
		}
	}
	m.writeTrunk(page, trunk, nil)
	m.setNumber(1, headerParked, page)
}
