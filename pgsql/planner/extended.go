package planner

import (
	"cmp"
	"slices"
	"sort"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
)

// Estimates by the statistics of CREATE STATISTICS. They follow PostgreSQL's rules, so that the same statistics help in the same cases.
// https://www.postgresql.org/docs/15/multivariate-statistics-examples.html

// extended is a statistics object of a table in FROM.
type extended struct {
	found *distribution.Extended
	keys  []*expr.Expr // what the query calls them; nil for one that it cannot have
}

// sampledTable is an entry with the table whose statistics stand for it.
type sampledTable struct {
	entry *tableEntry
	table *catalog.Relation
}

// sampledFor returns the table that has a slot. Its entry is nil where there is none.
func (p *planner) sampledFor(slot expr.Slot) sampledTable {
	at := sort.Search(len(p.tables), func(i int) bool { return p.tables[i].first > slot }) - 1
	if at < 0 || !p.tables[at].has(slot) {
		return sampledTable{}
	} else if p.scanned != nil && p.scanned.tableEntry == p.tables[at] {
		return sampledTable{p.tables[at], p.scanned.table}
	}
	return sampledTable{p.tables[at], p.tables[at].sampled}
}

// extendedOf returns the statistics objects of the tables that some expressions read.
func (p *planner) extendedOf(xs ...*expr.Expr) (all []*extended) {
	if !p.extends {
		return nil
	}
	for slot := range readsOf(xs).All() {
		of := p.sampledFor(slot)
		if of.entry == nil {
			continue
		}
		if _, bound := p.objects[of]; !bound {
			p.objects[of] = p.bindExtended(of)
		}
		if list := p.objects[of]; len(list) > 0 && !slices.Contains(all, list[0]) {
			all = append(all, list...)
		}
	}
	return all
}

func (p *planner) bindExtended(of sampledTable) (list []*extended) {
	t := p.statistics(of.table)
	for i := 0; t != nil && i < len(t.Extended); i++ {
		x := &extended{found: t.Extended[i], keys: make([]*expr.Expr, len(t.Extended[i].Keys))}
		if !x.found.OfIndex && p.Common.Collations.Catalog.Entity(x.found.OID) == nil { // it has been dropped since the statistics were read
			continue
		}
		for k, key := range x.found.Keys {
			if key.Num == 0 {
				x.keys[k] = p.bindIfCalled(&scan{tableEntry: of.entry, table: of.table}, key.Expr)
			} else if slot := of.entry.slotOf(of.table, of.table.ColumnByNum(key.Num)); slot != expr.Discard {
				x.keys[k] = expr.ColumnAt(slot, key.Type)
			}
		}
		list = append(list, x)
	}
	return list
}

// place returns that of the key which an expression is, or -1.
func (s *extended) place(x *expr.Expr) int {
	return slices.IndexFunc(s.keys, func(key *expr.Expr) bool { return key != nil && expr.Same(key, x) })
}

// keysAmong returns the keys that are among some expressions.
func (s *extended) keysAmong(xs []*expr.Expr) (set distribution.KeySet) {
	for _, x := range xs {
		if k := s.place(x); k >= 0 {
			set |= 1 << k
		}
	}
	return set
}

// expressionFacts is factsOf for what is no column.
func (p *planner) expressionFacts(x *expr.Expr) (c columnFacts) {
	for _, s := range p.extendedOf(x) {
		if k := s.place(x); k >= 0 && s.found.Keys[k].Values != nil {
			c.stats = s.found.Keys[k].Values
			c.rows, _ = p.sizeOf(p.sampledFor(x.Reads().List()[0]).table)
		}
	}
	return c
}

// jointDistinct estimates how many combinations of values as many as possible of some expressions have, and returns the others.
// It returns 0 where no statistics have two of them.
func (p *planner) jointDistinct(xs []*expr.Expr) (count float64, rest []*expr.Expr) {
	var best *extended
	for _, s := range p.extendedOf(xs...) {
		if set := s.keysAmong(xs); s.found.Distinct[set] > 0 && (best == nil || set.Len() > best.keysAmong(xs).Len()) {
			best = s
		}
	}
	if best == nil {
		return 0, xs
	}
	return best.found.Distinct[best.keysAmong(xs)], slices.DeleteFunc(slices.Clone(xs), func(x *expr.Expr) bool { return best.place(x) >= 0 })
}

// equated returns the expression that a condition asks to have one of some values, or nil.
func equated(x *expr.Expr, own expr.Slots) *expr.Expr {
	if r, ok := restrictionOf(x, own); ok && r.op == expr.Equal {
		return r.operand
	}
	return nil
}

// implication is a dependency between some expressions, by their places in a list.
type implication struct {
	from   []int
	to     int
	degree float64
}

// dependentShare estimates the share of the rows that meet those of some equalities whose operands depend on each other. It returns the
// other conditions.
func (p *planner) dependentShare(quals []*expr.Expr, own expr.Slots) (share float64, rest []*expr.Expr) {
	var operands []*expr.Expr
	var conditions [][]*expr.Expr // of each operand
	for _, x := range quals {
		operand := equated(x, own)
		if at := slices.IndexFunc(operands, func(y *expr.Expr) bool { return operand != nil && expr.Same(y, operand) }); at >= 0 {
			conditions[at] = append(conditions[at], x)
		} else if operand != nil {
			operands, conditions = append(operands, operand), append(conditions, []*expr.Expr{x})
		}
	}
	shares, rest := make([]float64, len(operands)), slices.Clone(quals)
	shareOf := func(i int) float64 {
		if shares[i] == 0 {
			shares[i] = p.independentShare(conditions[i], own)
			rest = slices.DeleteFunc(rest, func(x *expr.Expr) bool { return slices.Contains(conditions[i], x) })
		}
		return shares[i]
	}
	for _, d := range slices.Backward(p.implications(operands)) {
		implying := 1.0
		for _, i := range d.from {
			implying *= shareOf(i)
		}
		implied := shareOf(d.to)
		shares[d.to] = d.degree*min(implied/implying, 1) + (1-d.degree)*implied
	}
	share = 1
	for _, one := range shares {
		share *= cmp.Or(one, 1)
	}
	return share, rest
}

// implications returns dependencies between some expressions, the strongest first. An expression that one implies is in no later one.
func (p *planner) implications(xs []*expr.Expr) (chosen []implication) {
	var all []implication
	for _, s := range p.extendedOf(xs...) {
		at := func(k int) int { return slices.IndexFunc(xs, func(x *expr.Expr) bool { return s.place(x) == k }) }
		has := s.keysAmong(xs)
		for _, d := range s.found.Dependencies {
			if (d.From|1<<d.To)&^has == 0 {
				one := implication{to: at(d.To), degree: d.Degree}
				for k := range d.From.All() {
					one.from = append(one.from, at(k))
				}
				all = append(all, one)
			}
		}
	}
	for slices.Reverse(all); len(all) > 0; {
		best := slices.MaxFunc(all, func(a, b implication) int { return cmp.Or(len(a.from)-len(b.from), cmp.Compare(a.degree, b.degree)) })
		chosen, all = append(chosen, best), slices.DeleteFunc(all, func(d implication) bool { return d.to == best.to || slices.Contains(d.from, best.to) })
	}
	return chosen
}
