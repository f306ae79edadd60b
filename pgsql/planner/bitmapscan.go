package planner

import (
	"cmp"
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
)

// bitmapSearch is a search of a b-tree or of an inverted index whose rowids go into a bitmap.
type bitmapSearch struct {
	entries, cost float64
	tree          *search
	or            *expr.Expr // the OR for one of whose arms it is, or nil
	// Of an inverted index:
	index *index
	match
}

// bitmap is some searches that together find all rows which meet the conditions of a scan.
type bitmap []bitmapSearch

const (
	// bitmapSearchesMax bounds the searches for one OR.
	bitmapSearchesMax = 1000
	// bitmapRowsMin is from how many rows on it may pay to read those of one range of a b-tree in the order of the table.
	bitmapRowsMin = 500
	invertedCost  = 100.0 // of a search of an inverted index
)

func (c *scanCosting) bitmapEstimate(b bitmap) (startup, total float64) {
	entries := 0.0
	for _, s := range b {
		entries, startup = entries+s.entries, startup+s.cost+s.entries*rowCost
	}
	entries = min(entries, c.rows)
	return startup, startup + entries*(rowCost+c.descent()/4+c.p.costOf(c.quals...)) + min(entries, c.pages)*pageCost*c.missShare()
}

// cheaperBitmap returns the better of two, either of which may be nil.
func (c *scanCosting) cheaperBitmap(a, b bitmap) bitmap {
	_, first := c.bitmapEstimate(a)
	if _, second := c.bitmapEstimate(b); a == nil || b != nil && second < first {
		return b
	}
	return a
}

func (c *scanCosting) treeBitmap(s *search) bitmap {
	entries, descents := c.entries(s)
	return bitmap{{tree: s, entries: entries, cost: descents*c.descent() + entries*rowCost}}
}

// byBitmap returns the path of a Bitmap Heap Scan, or nil. searches are those of the b-trees for all conditions.
func (c *scanCosting) byBitmap(searches []*search) *path {
	best := c.otherBitmaps(c.quals, c.quals)
	for _, s := range searches {
		if b := c.treeBitmap(s); s.def != nil && (b[0].entries >= bitmapRowsMin || c.p.Facts.Shuns(distribution.IndexScans)) {
			best = c.cheaperBitmap(best, b)
		}
	}
	if best == nil {
		return nil
	}
	t := &path{rows: c.result}
	t.startup, t.total = c.bitmapEstimate(best)
	t.startup, t.total = t.startup+c.p.disabled(distribution.BitmapScans), t.total+c.p.disabled(distribution.BitmapScans)
	t.build = func(need expr.Slots) *step { return c.buildBitmap(best, t, need) }
	return t
}

// otherBitmaps returns the best bitmap for an OR, or for an operator of an inverted index, among some conditions. given are all
// conditions that the rows are known to meet.
func (c *scanCosting) otherBitmaps(quals, given []*expr.Expr) (best bitmap) {
	for _, x := range quals {
		if m, ok := matchOf(x, c.outputs); ok {
			best = c.cheaperBitmap(best, c.invertedBitmap(m, given))
		} else if x.Kind == expr.Or && !x.Volatile() && len(x.Args) <= bitmapSearchesMax {
			best = c.cheaperBitmap(best, c.orBitmap(x, given))
		}
	}
	return best
}

// orBitmap returns searches for all arms of an OR, or nil if an arm has none.
func (c *scanCosting) orBitmap(x *expr.Expr, given []*expr.Expr) (all bitmap) {
	_, others := split(given, func(y *expr.Expr) bool { return y == x })
	for _, arm := range x.Args {
		own := expr.Conjuncts(arm)
		quals := slices.Concat(own, others)
		best, restrictions := c.otherBitmaps(own, quals), c.p.restrictionsOf(quals, c.outputs)
		for _, ix := range c.indexesFor(c.p, quals, false) {
			if s := ix.search(restrictions); s.quals != nil || s.predicate != nil {
				best = c.cheaperBitmap(best, c.treeBitmap(s))
			}
		}
		if best == nil {
			return nil
		}
		all = append(all, best...)
	}
	for i := range all {
		all[i].or = x
	}
	return all
}

func (c *scanCosting) invertedBitmap(m match, given []*expr.Expr) bitmap {
	for _, ix := range c.indexesFor(c.p, given, true) {
		for n, column := range ix.def.Columns {
			if m.Column, m.Type = n, ix.def.InvertedAs(column); ix.keys[n].is(m.operand) && m.isServed() {
				share, _ := c.p.shareByTerms(m)
				return bitmap{{entries: c.rows * cmp.Or(share, matchShare), cost: min(invertedCost, c.rows/10), index: ix, match: m}}
			}
		}
	}
	return nil
}

func (c *scanCosting) buildBitmap(b bitmap, t *path, need expr.Slots) *step {
	s := c.newStep("Bitmap Heap Scan", t)
	node, parent := &exec.BitmapHeapScan{}, s
	if len(b) > 1 {
		parent = c.p.newStep("BitmapOr", &path{rows: t.rows, startup: t.startup, total: t.startup})
	}
	for _, one := range b {
		search := c.p.newStep("Bitmap Index Scan", &path{rows: one.entries, total: one.cost})
		search.showScanOf(c.label)
		scan := exec.BitmapIndexScan{Counters: search.counters()}
		if one.tree != nil {
			scan.Range = new(c.keyRange(search, one.tree, ordering{}, nil))
		} else {
			scan.Inverted = &exec.InvertedSearch{Index: one.index.tree, InvertedSearch: one.InvertedSearch, Value: search.eval(one.value)}
			c.showSearch(search, one.index, []*expr.Expr{one.qual})
		}
		node.Searches = append(node.Searches, scan)
		parent.input(search)
	}
	if parent != s {
		if s.input(parent); parent.shown != nil {
			parent.shown.Counters = nil // it is no operator
		}
	}
	node.Scan, s.node = c.reading(s, c.quals, need), node
	s.showRechecks(b)
	s.markDisabled(distribution.BitmapScans)
	return s
}
