package planner

import (
	"math"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// tableEntry is a table in FROM. Its columns have consecutive slots, which all its partitions and children share.
type tableEntry struct {
	*tree.Entry
	*binding
	first           expr.Slot
	rowid, tableOID expr.Slot         // Discard where the query does not ask for them
	sampled         *catalog.Relation // whose statistics stand for the entry
	label           *label            // nil unless the plan is explained
	changed         bool              // its rows are updated or deleted, so they are read in the end, whatever an index has of them
}

func (e *tableEntry) has(slot expr.Slot) bool {
	return slot >= e.first && int(slot-e.first) < len(e.Columns)
}

// columnOf returns the column that one of the entry's tables has for a slot, or nil.
func (e *tableEntry) columnOf(table *catalog.Relation, slot expr.Slot) *catalog.Column {
	own := &e.Columns[slot-e.first]
	if own.Hidden {
		return nil
	}
	column := e.Relation.ColumnByNum(own.Num)
	if column != nil && table != e.Relation {
		return table.Column(column.Name)
	}
	return column
}

// slotOf returns the slot for a column of one of the entry's tables, or Discard.
func (e *tableEntry) slotOf(table *catalog.Relation, column *catalog.Column) expr.Slot {
	if table != e.Relation && column != nil {
		column = e.Relation.Column(column.Name)
	}
	if at := slices.IndexFunc(e.Columns, func(c tree.Column) bool { return column != nil && !c.Hidden && c.Num == column.Num }); at >= 0 {
		return e.first + expr.Slot(at)
	}
	return expr.Discard
}

// used returns the slots of the columns that the statement names.
func (e *tableEntry) used() expr.Slots {
	var slots []expr.Slot
	for _, x := range e.columns {
		if x != nil {
			slots = append(slots, x.Slot)
		}
	}
	return expr.SlotsOf(slots...)
}

// scan is the rows of one table.
type scan struct {
	properties
	*tableEntry
	table *catalog.Relation
	tree  *storage.Tree
	// gone tells that it is the rows of the table which only the transaction's snapshot still has. They have no indexes.
	gone bool
	// oldNulls tells that the snapshot may have NULL in columns that are NOT NULL by now.
	oldNulls bool
	indexes  []*index // nil until they are needed
}

func (s *scan) plan(p *planner, req request) *path {
	defer func(outer *scan) { p.scanned = outer }(p.scanned)
	p.scanned, req.quals = s, withoutNullTests(p.simplified(req.quals), s.neverNull)
	needed := p.preconditions(req.quals, s.outputs)
	if neverMet(req.quals) || neverMet(needed) || refuseNull(req.quals) {
		return p.nothing(len(req.order))
	}
	t := s.cheapest(p, req)
	if t.total > gatedCostMin {
		return p.gated(t, needed)
	}
	return t
}

// gatedCostMin is the cost of a scan from which on its preconditions are worth an operator.
const gatedCostMin = 200 * rowCost

func (s *scan) cheapest(p *planner, req request) *path {
	c := s.costing(p, req.quals)
	best, restrictions := c.sequential(), p.restrictionsOf(req.quals, s.outputs)
	if s.gone {
		return best
	}
	if whole := c.byWholeIndex(func(i *catalog.Index) bool { return i.Clustered }); whole != nil {
		best = whole // CLUSTER moves no rows, but a query then gets them in the order that it expects.
	} else if p.firstLong(s.table) != 0 || c.missShare() > 0 && best.division == nil {
		best = req.cheaper(best, c.byWholeIndex(descriptor.IsOrdered))
	}
	var searches []*search
	for _, ix := range s.usableIndexes(p, req) {
		found := ix.search(restrictions)
		t := c.byIndex(found, restrictions, &req)
		if found.single() && !p.Facts.Shuns(distribution.IndexScans) {
			return t // no estimate can make another path better
		}
		if best = req.cheaper(best, t); found.quals != nil {
			searches = append(searches, found)
		}
		if skips := c.skipScan(found, restrictions); skips != nil {
			best, searches = req.cheaper(best, c.byIndex(skips, restrictions, &req)), append(searches, skips)
		}
	}
	return req.cheaper(req.cheaper(best, c.byBitmap(searches)), c.byNearest(req))
}

// scanCosting makes the paths of a scan for some conditions.
type scanCosting struct {
	*scan
	p     *planner
	quals []*expr.Expr
	// rows is the size of the table for costs, and result how many rows meet the conditions.
	rows, result float64
	pages        float64
	width        float64
}

func (s *scan) costing(p *planner, quals []*expr.Expr) *scanCosting {
	rows, width := p.sizeOf(s.table)
	c := &scanCosting{scan: s, p: p, quals: quals, rows: max(rows, tableRowsMin), width: width, result: max(1, p.rowsMeeting(rows, quals, s.outputs))}
	c.pages = c.rows * (min(width, pageBytes) + 16) / pageBytes
	return c
}

// descent is the cost of one search in the table or in one of its indexes.
func (c *scanCosting) descent() float64 { return 1 + math.Log2(c.rows)/2 }

// missShare is the share of the table's pages that are not in the cache.
func (c *scanCosting) missShare() float64 { return max(0, 1-cachedPages/c.pages) }

// visit is the cost of a row that is read in the order of the table.
func (c *scanCosting) visit() float64 {
	return rowCost + pageCost*c.missShare()*c.pages/c.rows + stepCost*math.Floor(min(c.width, pageBytes)/longBytes)
}

func (c *scanCosting) sequential() *path {
	off := c.p.disabled(distribution.SeqScans)
	t := &path{rows: c.result, startup: off, total: off + c.rows*(c.visit()+c.p.costOf(c.quals...)), division: c.division()}
	t.build = func(need expr.Slots) *step {
		s := c.newStep("Seq Scan", t)
		node := &exec.SeqScan{Scan: c.reading(s, c.quals, need)}
		if gather := t.division.building(); gather != nil {
			node.Morsel, node.Number, gather.Tables = &gather.Morsel, len(gather.Tables), append(gather.Tables, c.tree)
		}
		s.markDisabled(distribution.SeqScans)
		if s.node = node; s.shown != nil {
			s.shown.Parallel = node.Morsel != nil
		}
		return s
	}
	return t
}

func (c *scanCosting) newStep(kind string, t *path) *step {
	s := c.p.newStep(kind, t)
	c.p.scans = append(c.p.scans, c.table.OID)
	if c.p.query.Stored = true; s.shown != nil {
		s.showTable(c.table)
		s.showScanOf(c.label)
		s.shown.Width = int(c.width)
	}
	return s
}

// early returns the slots that are read before some conditions are tested. Those are all if a condition runs statements,
// which may move the cursor's row.
func (c *scanCosting) early(filter []*expr.Expr, need expr.Slots) expr.Slots {
	early := readsOf(filter)
	if slices.ContainsFunc(filter, (*expr.Expr).Costly) {
		early = early.Union(need)
	}
	return early.Intersect(c.outputs)
}

// reading says which columns a step reads, and which conditions it tests.
func (c *scanCosting) reading(s *step, filter []*expr.Expr, need expr.Slots) exec.Scan {
	early := c.early(filter, need)
	late := need.Intersect(c.outputs).Without(early)
	s.writes = early.Union(late)
	scan := exec.Scan{Table: c.tree, Early: c.stored(early), Late: c.stored(late), Filter: s.filter("Filter", filter)}
	whole := valuesRead(filter).Union(need)
	for i, column := range scan.Early {
		scan.Early[i].NullOnly = !whole.Has(expr.Slot(column.Slot))
	}
	return scan
}

// stored returns the columns of the table for some slots.
func (s *scan) stored(slots expr.Slots) (columns []storage.Column) {
	for slot := range slots.All() {
		c := storage.Column{Name: s.Columns[slot-s.first].Physical, Slot: int(slot)}
		if column := s.columnOf(s.table, slot); column != nil {
			c.Name, c.Blanks = column.Physical, types.StoresBlanks(column.Type, column.Typmod)
		}
		columns = append(columns, c)
	}
	return columns
}
