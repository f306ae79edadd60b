package planner

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
)

// This file finds the keys of sorts and groups that make no difference, and the orders in which indexes have the keys of groups.

// varyingKeys leaves out the keys that have one value in all rows of a relation that meet some conditions.
func varyingKeys(keys []sortKey, of relation, quals []*expr.Expr) []sortKey {
	own, constant := of.props().outputs, expr.Slots{}
	for r := of; r != nil; {
		switch top := r.(type) {
		case *project:
			for i, x := range top.values {
				if known(x, own) {
					constant = constant.Union(expr.SlotsOf(top.slots[i]))
				}
			}
			r = top.input
		case *filter:
			quals, r = append(slices.Clip(quals), top.quals...), top.input
		case *sorted:
			r = top.input
		case *group:
			r = top.input
			if top.keys == nil { // its row may come of no row, and then meets no condition of its input
				r = nil
			}
		default:
			r = nil
		}
	}
	_, varying := split(keys, func(k sortKey) bool {
		return k.x.Kind == expr.Column && constant.Has(k.x.Slot) || slices.ContainsFunc(quals, func(x *expr.Expr) bool {
			r, ok := comparisonOf(x, own)
			return ok && r.fixesKey(&k)
		})
	})
	return varying
}

// independentKeys leaves out the keys of GROUP BY that follow from others: the columns of a table whose unique key is among them.
func (p *planner) independentKeys(keys []sortKey) []sortKey {
	if len(keys) < 2 {
		return keys
	}
	for _, e := range p.tables {
		own, _ := split(keys, func(k sortKey) bool { return e.has(k.x.Slot) })
		if len(own) < 2 || e.Relation.System || e.Family != nil && e.Relation.Key == nil || e.Gone != nil {
			continue
		}
		if key := e.uniqueKeyAmong(p, own); !key.Empty() {
			keys, _ = split(keys, func(k sortKey) bool { return !e.has(k.x.Slot) || key.Has(k.x.Slot) })
		}
	}
	return keys
}

// uniqueKeyAmong returns the fewest of some keys in which no two rows of the table agree, or no slots.
func (e *tableEntry) uniqueKeyAmong(p *planner, keys []sortKey) (fewest expr.Slots) {
	cat := p.Common.Collations.Catalog
	for _, def := range e.Relation.Indexes {
		if !def.Immediate() || def.Invalid || def.Where != "" || def.HasColumn(0) || slices.Contains(p.Facts.Lacks.Indexes, def.Physical) {
			continue
		}
		var slots []expr.Slot
		for _, c := range def.Columns {
			column := e.Relation.ColumnByNum(c.Num)
			slot, equality := e.slotOf(e.Relation, column), expr.OrderOf(c.Type, cat.KeyOrder(c)).ForEquality().Collation
			// The NULLs of an outer join are in no index.
			if (column.NotNull && !p.hasOldNulls(e.Relation) || def.NullsNotDistinct && !p.nullable.Has(slot)) && slices.ContainsFunc(keys, func(k sortKey) bool {
				return k.x.Slot == slot && k.order.ForEquality().Collation == equality
			}) {
				slots = append(slots, slot)
			}
		}
		if len(slots) == len(def.Columns) && (fewest.Empty() || len(slots) < len(fewest.List())) {
			fewest = expr.SlotsOf(slots...)
		}
	}
	return fewest
}

// inOrderOfInput arranges the keys of groups so that they begin with as many keys as can be of an order that their input may have: that of
// its ORDER BY, or that of an index of its only table.
func (p *planner) inOrderOfInput(keys []sortKey, input relation) []sortKey {
	if len(keys) < 2 {
		return keys
	}
	leading := func(slots []expr.Slot) (first []sortKey) {
		for _, slot := range slots {
			at := slices.IndexFunc(keys, func(k sortKey) bool { return k.x.Slot == slot })
			if at < 0 {
				break
			}
			first = append(first, keys[at])
		}
		return first
	}
	var best []sortKey
	switch r := input.(type) {
	case *project:
		return p.inOrderOfInput(keys, r.input)
	case *filter:
		return p.inOrderOfInput(keys, r.input)
	case *sorted:
		best = leading(slotList(r.keys))
	case *scan:
		for _, def := range r.table.Indexes {
			if first := leading(r.slotsOfIndex(def)); len(first) > len(best) || len(first) == len(best) && commonKeys(first, keys) == len(first) {
				best = first
			}
		}
	}
	return withKeys(best, keys)
}

// slotsOfIndex returns the slots of the keys of a b-tree that has all rows. An expression has Discard.
func (s *scan) slotsOfIndex(def *catalog.Index) (slots []expr.Slot) {
	for i := 0; i < len(def.Columns) && !def.Inverted && def.Where == ""; i++ {
		slots = append(slots, s.slotOf(s.table, s.table.ColumnByNum(def.Columns[i].Num)))
	}
	return slots
}

// reorderingOf returns the way that a setting may turn off for the keys of a group.
func reorderingOf(g *group) distribution.Ways {
	if g.written {
		return distribution.GroupReorderings
	}
	return distribution.DistinctReorderings
}
