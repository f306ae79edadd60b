package plan

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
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
	return func(params []types.Value) (tables []*catalog.Relation) {
		above := map[uint32]*catalog.Relation{} // the partitioned tables that are needed
		for _, table := range family {
			if table.Bound != nil && table != family[0] && !mayHaveRows(table, above[table.Parents[0]], family, asked, params) {
				continue
			} else if table.Key != nil {
				above[table.OID] = table
			} else {
				tables = append(tables, table)
			}
		}
		return tables
	}
}

// mayHaveRows tells whether a partition may have rows for some restrictions. parent is nil if it has none itself.
func mayHaveRows(partition, parent *catalog.Relation, family []*catalog.Relation, asked []restriction, params []types.Value) bool {
	if parent == nil {
		return false
	}
	key := parent.ColumnByNum(parent.Key.Columns[0].Num)
	return key == nil || !slices.ContainsFunc(asked, func(s restriction) bool { return s.column == key.Name && !s.meets(partition, family, params) })
}

// meets tells whether a partition may have rows for a restriction of the first column of its key.
func (s restriction) meets(partition *catalog.Relation, family []*catalog.Relation, params []types.Value) bool {
	b := partition.Bound
	if own := b.OrderOf(0); own.String() != s.order.String() && (s.op != "=" || !own.Deterministic() || !s.order.Deterministic()) {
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
