package plan

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"sync"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// Which partitions a statement needs
//
// It locks only these, and others may be foreign or lack a replica identity. That has to be known before there is a plan, so it
// is decided here by the plain comparisons of WHERE. The planner prunes by all that it knows.

// notePrunings adds a tree.Pruning for each entry with descendants that a query reads.
func (a planner) notePrunings(statement *tree.Query) {
	tree.EachQuery(statement, func(q *tree.Query) {
		for _, r := range tree.Leaves(q.From...) {
			if r.Kind == tree.RelationEntry && r.Family != nil {
				a.names.Common.Prunings = append(a.names.Common.Prunings, tree.Pruning{Entry: r, Needs: needs(r.Family, restrictions(r, q.Where))})
			}
		}
	})
}

// restriction is a condition of WHERE: a column compares so with one of some values.
type restriction struct {
	column string
	op     string
	values []tree.Expr
	order  types.Order // in which they are compared
}

// restrictions finds those of an entry, with values that are known before its rows are read. None holds for NULL, so
// outer joins do not matter.
func restrictions(r *tree.Entry, where tree.Expr) (list []restriction) {
	varies := func(x tree.Expr) bool { return tree.ContainsVar(x) || tree.IsVolatile(x) }
	add := func(column tree.Expr, op *builtin.Operator, name string, values []tree.Expr) {
		v, ok := tree.WithoutRelabel(column).(*tree.Var)
		if ok && v.Entry == r && !r.Columns[v.Col].Hidden && tree.Mirrored[name] != "" && tree.NativeOp(op, op.Name) &&
			types.Collation(v.OID) == types.Collation(column.Type()) && !slices.ContainsFunc(values, varies) {
			list = append(list, restriction{r.Relation.ColumnByNum(r.Columns[v.Col].Num).Name, name, values, op.Order})
		}
	}
	for _, x := range tree.Conjuncts(where) {
		if o, ok := x.(*tree.Op); ok && len(o.Args) == 2 {
			add(o.Args[0], o.Op, o.Op.Name, o.Args[1:])
			add(o.Args[1], o.Op, tree.Mirrored[o.Op.Name], o.Args[:1])
		} else if o, ok := x.(*tree.ArrayOp); ok && !o.All && o.Array == nil {
			add(o.Left, o.Op, o.Op.Name, o.List)
		}
	}
	return list
}

// needs is tree.Pruning.Needs for a query.
func needs(family []*catalog.Relation, asked []restriction) func([]types.Value) []*catalog.Relation {
	if family[0].Key == nil {
		return func([]types.Value) []*catalog.Relation { return slices.Clone(family) }
	}
	below := sync.OnceValue(func() map[uint32]*siblings { return siblingsOf(family) })
	return func(params []types.Value) (tables []*catalog.Relation) {
		var visit func(table *catalog.Relation)
		visit = func(table *catalog.Relation) {
			if table.Key == nil {
				tables = append(tables, table)
				return
			}
			for _, partition := range below()[table.OID].candidates(table, asked, params) {
				if mayHaveRows(partition, table, family, asked, params) {
					visit(partition)
				}
			}
		}
		visit(family[0])
		return tables
	}
}

// siblings are the partitions of one table, in the order of their bounds.
type siblings struct {
	all    []*catalog.Relation
	search *catalog.PartitionSearch
}

// siblingsOf returns those of each table in a family that has any.
func siblingsOf(family []*catalog.Relation) map[uint32]*siblings {
	below := map[uint32]*siblings{}
	for _, partition := range family[1:] {
		parent := partition.Parents[0]
		if below[parent] == nil {
			below[parent] = &siblings{}
		}
		below[parent].all = append(below[parent].all, partition)
	}
	for _, s := range below { // in any order: each for itself
		s.search = catalog.NewPartitionSearch(s.all)
	}
	return below
}

// candidates leaves out the partitions that a binary search can exclude, so that a statement need not look at thousands. p may be nil.
func (p *siblings) candidates(parent *catalog.Relation, asked []restriction, params []types.Value) []*catalog.Relation {
	if p == nil {
		return nil
	}
	key, first := parent.ColumnByNum(parent.Key.Columns[0].Num), p.all[0].Bound
	ranges, fallback := p.all, []*catalog.Relation(nil)
	if last := len(ranges) - 1; ranges[last].Bound.Default {
		ranges, fallback = ranges[:last], ranges[last:]
	}
	for _, s := range asked {
		if key == nil || s.column != key.Name || !s.comparesAs(first) {
			continue
		} else if found, ok := p.find(s, params); ok {
			return found
		} else if first.From == nil || len(s.values) != 1 {
			continue
		}
		meets := func(n int, op string) bool {
			return restriction{s.column, op, s.values, s.order}.meets(ranges[n], nil, params)
		}
		if s.op[0] != '<' {
			ranges = ranges[sort.Search(len(ranges), func(n int) bool { return meets(n, ">=") }):]
		}
		if s.op[0] != '>' {
			ranges = ranges[:sort.Search(len(ranges), func(n int) bool { return !meets(n, "<=") })]
		}
	}
	return slices.Concat(ranges, fallback)
}

// find returns the partitions for a restriction that gives the whole key as one of some known values.
func (p *siblings) find(s restriction, params []types.Value) (found []*catalog.Relation, ok bool) {
	if b := p.all[0].Bound; s.op != "=" || len(b.Types) != 1 || b.TakesHashes() {
		return nil, false
	}
	var numbers []int
	for _, x := range s.values {
		k, known := tree.Bound(x, params).(*tree.Const)
		if !known {
			return nil, false
		} else if n := p.search.Find([]catalog.Datum{{Value: k.Val}}); n >= 0 {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	for _, n := range slices.Compact(numbers) {
		found = append(found, p.all[n])
	}
	return found, true
}

// mayHaveRows tells whether a partition may have rows for some restrictions.
func mayHaveRows(partition, parent *catalog.Relation, family []*catalog.Relation, asked []restriction, params []types.Value) bool {
	key := parent.ColumnByNum(parent.Key.Columns[0].Num)
	return key == nil || !slices.ContainsFunc(asked, func(s restriction) bool { return s.column == key.Name && !s.meets(partition, family, params) })
}

// meets tells whether a partition may have rows for a restriction of the first column of its key.
func (s restriction) meets(partition *catalog.Relation, family []*catalog.Relation, params []types.Value) bool {
	b := partition.Bound
	if !s.comparesAs(b) {
		return true
	}
	return slices.ContainsFunc(s.values, func(x tree.Expr) bool {
		k, known := tree.Bound(x, params).(*tree.Const)
		if (b.Default || b.Modulus > 0) && (!known || s.op != "=" || len(b.Types) > 1 || takes(partition, family, k.Val)) {
			return true
		}
		return slices.ContainsFunc(s.ways(b), func(tests []boundTest) bool { return mayHold(b, tests, k) })
	})
}

// comparesAs tells whether the restriction orders values as a bound does, as far as its operator needs that.
func (s restriction) comparesAs(b *catalog.Bound) bool {
	own := b.OrderOf(0)
	return own.String() == s.order.String() || s.op == "=" && own.Deterministic() && s.order.Deterministic()
}

// takes tells whether a partition is the one for a key of one column.
func takes(partition *catalog.Relation, family []*catalog.Relation, v types.Value) bool {
	key := []catalog.Datum{{Value: v}}
	return partition.Bound.Holds(key) || partition.Bound.Default && !slices.ContainsFunc(family[1:], func(other *catalog.Relation) bool {
		return other.Parents[0] == partition.Parents[0] && other.Bound.Holds(key)
	})
}

// boundTest compares a value of a bound with that of a restriction.
type boundTest struct {
	catalog.Datum
	op string
}

// ways are those in which a list or a range can have rows for the restriction.
func (s restriction) ways(b *catalog.Bound) (ways [][]boundTest) {
	for _, d := range b.In {
		ways = append(ways, []boundTest{{d, s.op}})
	}
	if b.From == nil {
		return ways
	}
	upper := boundTest{b.To[0], ">"}
	if len(b.To) > 1 {
		upper.op = ">="
	}
	switch s.op {
	case "=":
		return [][]boundTest{{{b.From[0], "<="}, upper}}
	case "<", "<=":
		return [][]boundTest{{{b.From[0], s.op}}}
	}
	return [][]boundTest{{upper}}
}

// mayHold tells whether all tests of a bound may hold for a value, which is nil if it is not known.
func mayHold(b *catalog.Bound, tests []boundTest, k *tree.Const) bool {
	return !slices.ContainsFunc(tests, func(t boundTest) bool {
		if t.Infinite != 0 || k == nil && !t.Value.IsNull() {
			return false
		} else if t.Value.IsNull() || k.Val.IsNull() {
			return true
		}
		return strings.IndexByte(t.op, "<=>"[1+cmp.Compare(b.OrderOf(0).Compare(b.Types[0], t.Value, k.Val), 0)]) < 0
	})
}
