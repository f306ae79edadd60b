package sqlite

import (
	"math"
	"slices"

	"github.com/zeebo/xxh3"
	lib "modernc.org/sqlite/lib"
)

// Samples of trees
//
// SQL can take a sample only by reading all rows. These read the interior pages of a tree, and a bounded number of its leaves.

// Dice gives a random number from 0 to n-1.
type Dice func(n int64) int64

// SampleRows returns the rowids of so many rows of a table in order, and estimates how many it has. It reads as many leaves: of a
// table that has no more the number is exact.
func (c *Conn) SampleRows(table string, wanted int, dice Dice) (rowids []int64, rows int64, err error) {
	stride, err := c.sampleLeaves(treeNames{table, table}, wanted, dice, func(n *node) {
		for i := range n.cells { // Vitter's algorithm R
			_, offset := n.varint(n.payloadAt(i))
			rowid, _ := n.varint(offset)
			if rows++; len(rowids) < wanted {
				rowids = append(rowids, int64(rowid))
			} else if place := dice(rows); place < int64(wanted) {
				rowids[place] = int64(rowid)
			}
		}
	})
	slices.Sort(rowids)
	return rowids, int64(math.Round(float64(rows) * stride)), err
}

// KeysPerValue estimates how many keys of an index have the same value in the first column, in the first two, and so on up to so
// many, where the last of these is not NULL. It counts how often neighbours differ in their bytes, within so many leaves.
func (c *Conn) KeysPerValue(table, index string, columns, leaves int, dice Dice) ([]float64, error) {
	prefixes := make([]struct {
		keys, within, between float64 // the last two are changes of the value: in a leaf, and from one leaf to the next
		last                  uint64
	}, columns)
	stride, err := c.sampleLeaves(treeNames{index, table}, leaves, dice, func(n *node) {
		for i := range n.cells {
			var hash uint64
			n.eachField(i, columns, func(column int, serial uint64, value []byte) {
				p := &prefixes[column]
				if hash = xxh3.HashSeed(value, hash+serial); serial == serialNull {
					return
				}
				if hash != p.last && i > 0 && p.keys > 0 {
					p.within++
				} else if hash != p.last {
					p.between++
				}
				p.keys, p.last = p.keys+1, hash
			})
		}
	})
	each := make([]float64, columns)
	for i, p := range prefixes {
		each[i] = max(1, p.keys*stride/max(p.within*stride, p.within+p.between, 1))
	}
	return each, err
}

// sampleLeaves gives visit at most so many leaves of a tree, in order. It returns how many each stands for. To take them at even
// distances would miss values that come at even distances.
func (c *Conn) sampleLeaves(tree treeNames, most int, dice Dice, visit func(*node)) (stride float64, err error) {
	if err := c.parseCurrent(); err != nil {
		return 0, err
	}
	root, f := c.rootOf(tree), &pages{Conn: c}
	if root == 0 {
		return 0, definitionError("no such table or index: " + tree.tree)
	}
	var n node
	var height, all int
	for f.load(root, &n); !n.leaf() && height <= depthMax; height++ {
		f.load(n.number(n.childAt(0)), &n)
	}
	f.eachLeaf(root, height, func(uint32) { all++ })
	most = min(most, all)
	left, wanted := int64(all), int64(most)
	f.eachLeaf(root, height, func(page uint32) { // Knuth's algorithm S
		if left--; dice(left+1) >= wanted {
			return
		}
		wanted--
		if f.load(page, &n); !n.leaf() {
			f.check(lib.SQLITE_CORRUPT)
			return
		}
		visit(&n)
	})
	return float64(all) / float64(max(most, 1)), f.err
}

// eachLeaf gives visit the numbers of the leaves that are so many levels below a page, without reading them.
func (f *pages) eachLeaf(page uint32, height int, visit func(page uint32)) {
	if height == 0 {
		visit(page)
		return
	}
	if f.pace(); f.interrupted.Load() && f.err == nil {
		f.err = errInterrupted()
	}
	var n node
	if f.load(page, &n); n.leaf() || height > depthMax {
		f.check(lib.SQLITE_CORRUPT)
	}
	for i := 0; i <= n.cells && f.err == nil; i++ {
		f.eachLeaf(n.number(n.childAt(i)), height-1, visit)
	}
}

// serialNull is the type that a record has for NULL.
const serialNull = 0

// eachField gives visit the first so many fields of the key in cell i of an index. Of a key that overflows they end with the
// bytes that are always in the node.
func (n *node) eachField(i, fields int, visit func(field int, serial uint64, value []byte)) {
	_, start := n.varint(n.payloadAt(i))
	header, next := n.varint(start)
	at, end := start+int(min(header, PageSize)), PageSize
	if n.overflowAt(i) != 0 {
		end = min(start+localBytesMin, end)
	}
	for field := range fields {
		var serial uint64
		serial, next = n.varint(next)
		size := int(min(serial, 4*PageSize)-12) / 2
		if serial < 12 {
			size = [12]int{0, 1, 2, 3, 4, 6, 8, 8}[serial]
		}
		visit(field, serial, n.data[min(at, end):min(at+size, end)])
		at += size
	}
}
