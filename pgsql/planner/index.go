package planner

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
)

// index is an index of a scan's table, or that table itself as an index of its rowids.
type index struct {
	def  *catalog.Index // nil for the table
	name string         // for EXPLAIN
	tree *storage.Tree
	keys []indexKey // of a b-tree the last is the rowid
	// unique is how many of the first keys no two rows have in common.
	unique    int
	covers    expr.Slots   // the columns that can be read from it
	predicate []*expr.Expr // of a partial index
	primary   bool         // it is the table, whose primary key is the rowid
	bound     bool         // the expressions and the predicate have been analyzed
}

// indexKey is a key of an index.
type indexKey struct {
	storage.Key
	xs       []*expr.Expr // what the query may call it; none where it cannot use it
	equality string       // the collation of the equalities that it serves
	notNull  bool
	// marksNulls tells that the index has another value in the place of NULL, as one with NULLS NOT DISTINCT has.
	marksNulls bool
}

func (k *indexKey) is(x *expr.Expr) bool { return hasSame(k.xs, x) }

// serves tells whether the key can be searched for a restriction.
func (k *indexKey) serves(r *restriction) bool {
	if !k.is(r.operand) || k.marksNulls && (r.op == expr.NotDistinct || r.op == expr.Distinct) {
		return false
	}
	return r.anyOrder || r.order.Collation == k.Collation || r.equates() && r.order.Collation == k.equality
}

// allIndexes returns the indexes of the table, without their expressions.
func (s *scan) allIndexes(p *planner) []*index {
	if s.indexes != nil {
		return s.indexes
	}
	rowid := indexKey{notNull: true}
	alias := slices.IndexFunc(s.table.Columns, func(c *catalog.Column) bool { return c.Physical == s.table.RowID })
	slots := []expr.Slot{s.rowid}
	if alias >= 0 {
		slots = append(slots, s.slotOf(s.table, s.table.Columns[alias]))
	}
	for _, slot := range slots {
		if slot != expr.Discard {
			rowid.xs = append(rowid.xs, expr.ColumnAt(slot, 0))
		}
	}
	own := &index{name: s.table.Name + "_rowid", tree: s.tree, keys: []indexKey{rowid}, unique: 1, covers: s.outputs, bound: true}
	s.indexes = append(s.indexes, own)
	for _, def := range s.table.Indexes {
		if def.Physical == "" && def.Primary {
			own.name, own.primary = def.Name, true
		} else if def.Physical != "" && !def.Invalid && !slices.Contains(p.Facts.Lacks.Indexes, def.Physical) {
			s.indexes = append(s.indexes, s.indexOf(p, def, rowid))
		}
	}
	return s.indexes
}

func (s *scan) indexOf(p *planner, def *catalog.Index, rowid indexKey) *index {
	cat := p.Common.Collations.Catalog
	ix := &index{def: def, name: def.Name, tree: descriptor.IndexTree(cat, s.table, def), covers: readsOf(rowid.xs)}
	for i, n := range def.StoredOrder() {
		column, exact := def.Columns[n], cat.ExactCollation(def, n)
		key := indexKey{Key: ix.tree.Keys[i], marksNulls: def.NullsNotDistinct && def.Immediate()}
		if key.Collation != "" {
			key.equality = expr.OrderNamed(key.Collation, column.Type).ForEquality().Collation
		}
		stored := s.table.ColumnByNum(column.Num)
		if slot := s.slotOf(s.table, stored); slot != expr.Discard && exact == "" {
			if key.xs, key.notNull = []*expr.Expr{expr.ColumnAt(slot, column.Type)}, stored.NotNull && !s.oldNulls; !key.marksNulls && key.FormOf == 0 {
				ix.covers = ix.covers.Union(key.xs[0].Reads())
			}
		}
		ix.keys = append(ix.keys, key)
	}
	ix.bound = def.Where == "" && !def.HasColumn(0)
	if def.Inverted {
		ix.tree = descriptor.PostingsTree(s.table, def)
		return ix
	}
	if ix.keys = append(ix.keys, rowid); def.Immediate() {
		ix.unique = len(def.Columns)
	} else {
		ix.unique = len(ix.keys)
	}
	return ix
}

// bindExpressions analyzes the expressions and the predicate of an index. It reports false if the statement cannot have
// that predicate.
func (s *scan) bindExpressions(p *planner, ix *index) bool {
	if ix.bound {
		return true
	}
	if predicate := p.bindIfCalled(s, ix.def.Where); predicate != nil {
		ix.predicate = expr.Conjuncts(predicate)
	} else if ix.def.Where != "" {
		return false
	}
	for i, n := range ix.def.StoredOrder() {
		if column := ix.def.Columns[n]; column.Num == 0 && p.Common.Collations.Catalog.ExactCollation(ix.def, n) == "" {
			if x := p.bindIfCalled(s, column.Expr); x != nil {
				ix.keys[i].xs = []*expr.Expr{x}
			}
		}
	}
	ix.bound = true
	return true
}

// indexesFor returns the b-trees or the inverted indexes that have all rows which meet some conditions.
func (s *scan) indexesFor(p *planner, quals []*expr.Expr, inverted bool) (usable []*index) {
	for _, ix := range s.allIndexes(p) {
		if (ix.def != nil && ix.def.Inverted) == inverted && s.bindExpressions(p, ix) && (ix.predicate == nil || p.implied(ix.predicate, quals)) {
			usable = append(usable, ix)
		}
	}
	return usable
}

// usableIndexes returns the b-trees that may help with a request.
func (s *scan) usableIndexes(p *planner, req request) []*index {
	if req.quals == nil && req.order == nil {
		return nil
	}
	return s.indexesFor(p, req.quals, false)
}

// hasAtMostOne tells whether a unique index lets at most one row meet some conditions, none of which is volatile.
func (s *scan) hasAtMostOne(p *planner, quals []*expr.Expr) bool {
	restrictions := p.restrictionsOf(quals, s.outputs)
	return !slices.ContainsFunc(quals, (*expr.Expr).Volatile) &&
		slices.ContainsFunc(s.indexesFor(p, quals, false), func(ix *index) bool { return ix.search(restrictions).single() })
}
