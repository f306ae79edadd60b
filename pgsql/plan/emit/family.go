package emit

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// A table with descendants is read as the UNION ALL of them all, under its own names of columns.
// SQLite moves conditions into each part. Partitions that WHERE rules out are left out where it has
// constants, and where it has parameters get a condition that SQLite computes before it reads them.

// compoundMax is below SQLITE_MAX_COMPOUND_SELECT.
const compoundMax = 400

// part is a table that is read, if a condition holds; that may be nil.
type part struct {
	table *catalog.Relation
	only  tree.Expr
}

// family writes an entry with descendants.
func (e *emitter) family(r *tree.Entry) {
	asked := restrictions(r, e.where, tree.ContainsVar)
	e.common.Prunings = append(e.common.Prunings, tree.Pruning{Entry: r, Needs: needs(r.Family, asked)})
	ownRow := func(x tree.Expr) bool { return tree.Reads(x, r) }
	parts := pruned(r.Family, slices.Concat(asked, slices.DeleteFunc(restrictions(r, r.Inside.Where, ownRow), func(s restriction) bool {
		return !tree.HasVars(s.values) // asked has these
	})))
	if parts == nil {
		parts = []part{{table: r.Relation}} // which is empty
	}
	e.s("(")
	for i := 0; i < len(parts); i += compoundMax {
		if i > 0 {
			e.s(" UNION ALL ")
		}
		if len(parts) <= compoundMax {
			e.union(r, parts)
			break
		}
		e.s("SELECT * FROM (")
		e.union(r, parts[i:min(i+compoundMax, len(parts))])
		e.s(")")
	}
	e.s(")")
}

func (e *emitter) union(r *tree.Entry, parts []part) {
	for i, p := range parts {
		if e.common.Check(); i > 0 {
			e.s(" UNION ALL ")
		}
		if r.Inside.Where == nil && r.Inside.Order == nil {
			e.part(r, p)
			continue
		}
		e.s("SELECT * FROM (SELECT * FROM (")
		e.part(r, p)
		e.s(") AS ")
		e.alias(r)
		e.inside(r.Inside, false)
		e.s(")")
	}
}

// part writes the query for one table of an entry.
func (e *emitter) part(r *tree.Entry, p part) {
	e.s("SELECT rowid AS rowid, ", strconv.FormatUint(uint64(p.table.OID), 10), " AS ", tree.TableOIDColumn)
	for _, c := range r.Relation.Columns {
		if !c.Dropped {
			e.s(", ", p.table.Column(c.Name).Physical, " AS ", c.Physical)
		}
	}
	if e.again && r.Claimed {
		e.s(" FROM ")
		e.newest(p.table)
		return
	}
	if slices.Contains(r.Gone, p.table.OID) {
		e.s(" FROM ")
		if e.withGone(p.table); e.common.Binding != nil {
			e.common.Binding.Reads(p.table.OID)
		}
		return
	}
	words := " WHERE "
	if e.s(" FROM ", p.table.Physical); p.only != nil {
		e.s(words)
		e.expr(p.only)
		words = " AND "
	}
	if hasInverted(p.table) && (r.Owner.Query == nil || !tree.OuterJoinedEntry(r.Owner.Query, r)) {
		searcher{e, r, p.table, e.where}.write(words, "rowid")
	}
	if e.common.Binding != nil {
		e.common.Binding.Reads(p.table.OID)
	}
}

// restriction is a condition of WHERE: a column compares so with one of some values.
type restriction struct {
	column string
	op     string
	values []tree.Expr
	order  types.Order // in which they are compared
}

// restrictions finds those of an entry, with values that are not unknown before its rows are read. None holds for NULL, so
// outer joins do not matter.
func restrictions(r *tree.Entry, where tree.Expr, unknown func(tree.Expr) bool) (list []restriction) {
	varies := func(x tree.Expr) bool { return unknown(x) || tree.IsVolatile(x) }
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
		bound := slices.Clone(asked)
		for i := range bound {
			bound[i].values = nil
			for _, x := range asked[i].values {
				bound[i].values = append(bound[i].values, tree.Bound(x, params))
			}
		}
		for _, p := range pruned(family, bound) {
			tables = append(tables, p.table)
		}
		return tables
	}
}

// pruned returns the tables of a family that may have rows for some restrictions.
func pruned(family []*catalog.Relation, asked []restriction) (parts []part) {
	above := map[uint32]part{}
	for _, table := range family {
		p, wanted := part{table: table}, true
		if table.Bound != nil && table != family[0] {
			parent := above[table.Parents[0]]
			p.only, wanted = parent.only, parent.table != nil
			for i := 0; wanted && i < len(asked); i++ {
				if c := parent.table.ColumnByNum(parent.table.Key.Columns[0].Num); c != nil && c.Name == asked[i].column {
					var only tree.Expr
					only, wanted = asked[i].meets(table, family)
					p.only = tree.Both(p.only, only)
				}
			}
		}
		if wanted && table.Key != nil {
			above[table.OID] = p
		} else if wanted {
			parts = append(parts, p)
		}
	}
	return parts
}

// waysMax bounds the condition under which a partition is read.
const waysMax = 16

// meets tells whether a partition may have rows for a restriction of the first column of its key, and
// under which condition.
func (s restriction) meets(partition *catalog.Relation, family []*catalog.Relation) (only tree.Expr, may bool) {
	b, ways := partition.Bound, &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Or}
	if own := b.OrderOf(0); own.String() != s.order.String() && (s.op != "=" || !own.Deterministic() || !s.order.Deterministic()) {
		return nil, true
	}
	for _, x := range s.values {
		if b.Default || b.Modulus > 0 {
			if k, ok := x.(*tree.Const); !ok || s.op != "=" || len(b.Types) > 1 || takes(partition, family, k.Val) {
				return nil, true
			}
		}
		for _, tests := range s.ways(b) {
			if way, may := holding(b.Types[0], b.OrderOf(0), tests, x); may && (way == nil || len(ways.Args) == waysMax) {
				return nil, true
			} else if may {
				ways.Args = append(ways.Args, way)
			}
		}
	}
	return ways, ways.Args != nil
}

// takes tells whether a partition is the one for a key of one column.
func takes(partition *catalog.Relation, family []*catalog.Relation, v types.Value) bool {
	key := []catalog.Datum{{Value: v}}
	return partition.Bound.Holds(key) || partition.Bound.Default && !slices.ContainsFunc(family[1:], func(other *catalog.Relation) bool {
		return other.Parents[0] == partition.Parents[0] && other.Bound.Holds(key)
	})
}

// test compares a value of a bound with that of a restriction.
type test struct {
	catalog.Datum
	op string
}

// ways are those in which a list or a range can have rows for the restriction.
func (s restriction) ways(b *catalog.Bound) (ways [][]test) {
	for _, d := range b.In {
		ways = append(ways, []test{{d, s.op}})
	}
	if b.From == nil {
		return ways
	}
	upper := test{b.To[0], ">"}
	if len(b.To) > 1 {
		upper.op = ">="
	}
	switch s.op {
	case "=":
		return [][]test{{{b.From[0], "<="}, upper}}
	case "<", "<=":
		return [][]test{{{b.From[0], s.op}}}
	}
	return [][]test{{upper}}
}

// holding tells whether all tests may hold, and what is left of them for later.
func holding(oid types.OID, order types.Order, tests []test, x tree.Expr) (left tree.Expr, may bool) {
	for _, t := range tests {
		switch k, known := x.(*tree.Const); {
		case t.Infinite != 0:
		case t.Value.IsNull() || tree.IsNull(x):
			return nil, false
		case !known:
			left = tree.Both(left, tree.CompareIn(order, &tree.Const{Base: tree.Typed(oid, -1, -1), Val: t.Value}, t.op, x))
		case strings.IndexByte(t.op, "<=>"[1+cmp.Compare(order.Compare(oid, t.Value, k.Val), 0)]) < 0:
			return nil, false
		}
	}
	return left, true
}

// HasKey is SQL for whether a table has a row with some values in columns. A partitioned one is
// followed by its descendants. Each value may end in a COLLATE.
func HasKey(tables []*catalog.Relation, nums []int16, values []string) string {
	exists := func(table *catalog.Relation) string {
		same := make([]string, len(nums))
		for i, num := range table.Renumber(tables[0], nums) {
			same[i] = table.ColumnByNum(num).Physical + " = " + values[i]
		}
		return "EXISTS (SELECT 1 FROM " + table.Physical + " WHERE " + strings.Join(same, " AND ") + ")"
	}
	if tables[0].Key == nil {
		return exists(tables[0])
	}
	var sql strings.Builder
	for _, table := range tables {
		sql.WriteString(" WHEN " + exists(table) + " THEN 1")
	}
	return "CASE" + sql.String() + " ELSE 0 END"
}
