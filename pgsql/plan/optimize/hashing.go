package optimize

import (
	"slices"
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// hashGroups has a query group by a hash table, if it can and that pays.
func (o optimizer) hashGroups(q *tree.Query) bool {
	if len(q.Group) == 0 || o.facts.NoHashGroups || slices.ContainsFunc(tree.Conjuncts(q.Having), ungrouped) ||
		slices.ContainsFunc(q.Group, func(x tree.Expr) bool { return !emit.Hashable(x.Type()) }) {
		return false
	}
	cells, bytes, can := len(q.Group), 0, true
	for _, x := range q.AfterGrouping() {
		tree.Walk(x, func(y tree.Expr) bool {
			switch y := y.(type) {

			case *tree.Aggregate:
				name, _ := y.Fn.Hashed()
				cells, can = cells+1, can && name != "" && !y.Distinct && len(y.Order) == 0
				return false
			case *tree.Var:
				cells, bytes = cells+1, bytes+2*o.width(y)
			}
			return true
		})
	}
	rows := o.Joined(scanned(q.From...))
	if can = can && rows >= worthRows && cells <= builtin.HashColumnsMax && o.combinationsAtMost(q.Group, rows)*float64(cells*cellBytes+bytes) < memoryMax; can {
		q.Hashing = tree.GroupByHash
	}
	return can
}

// combinationsAtMost takes an expression to have as many values as its columns together.
func (o optimizer) combinationsAtMost(keys []tree.Expr, rows float64) float64 {
	most := 1.0
	for _, x := range keys {
		tree.Walk(x, func(y tree.Expr) bool {
			if v, ok := y.(*tree.Var); ok && o.described(v) != nil {
				most *= o.values(v)
			} else if ok {
				most *= o.size(v.Entry)
			}
			return true
		})
	}
	return min(most, rows)
}

// quadratic is a join by equalities for which SQLite reads all rows of its inner side for each of the outer: it makes
// no transient index of an expression, nor for a RIGHT or FULL JOIN.
type quadratic struct {
	inner        *tree.Entry
	outer        []*tree.Entry
	on           *tree.Expr
	keys, probes []tree.Expr // of the inner and of the outer side
	filters      []tree.Expr // without which inner rows are of no use
	nested       bool        // the inner side is in a sub-query
	walks        bool        // which may end at the first match that an index leads to
}

// quadraticJoins finds those of a query.
func quadraticJoins(q *tree.Query) (all []quadratic) {
	add := func(kind ast.JoinType, right tree.FromItem, on *tree.Expr, left ...tree.FromItem) {
		leaf, ok := right.(*tree.FromEntry)
		if !ok || !gatherable(leaf.Entry) || len(q.Locking) > 0 { // locked rows are skipped where their table is read
			return
		}
		j, asked := quadratic{inner: leaf.Entry, outer: tree.Leaves(left...), on: on}, tree.Conjuncts(*on)
		if kind == ast.JoinInner && on != &q.Where && !slices.ContainsFunc(joins(q.From...), isOuter) {
			asked = append(asked, tree.Conjuncts(q.Where)...)
		}
		if j.takes(kind, asked) && !slices.ContainsFunc(conjunctsOf(q), func(x tree.Expr) bool { return !slices.Contains(asked, x) && j.indexed(x) }) {
			all = append(all, j)
		}
	}
	for _, j := range joins(q.From...) {
		add(j.Kind, j.Right, &j.On, j.Left)
	}
	for i := 1; i < len(q.From); i++ {
		add(ast.JoinInner, q.From[i], &q.Where, q.From[:i]...)
	}
	return all
}

// repeatedScans finds the sub-queries in a query that are such joins.
func repeatedScans(top *tree.Query) (all []quadratic) {
	nested, exists := map[*tree.Query]bool{}, map[*tree.Query]bool{}
	for _, link := range tree.SubLinks(top) {
		exists[link.Query] = link.Kind == ast.ExistsSubLink
		nested[link.Query] = !exists[link.Query] || emit.Membership(link) == nil // else its values are gathered anyway
	}
	tree.EachQuery(top, func(q *tree.Query) {
		for _, r := range tree.Leaves(q.From...) {
			nested[r.Query] = nested[r.Query] || r.Lateral
		}
		if nested[q] {
			if j := repeatedScan(q); j != nil {
				j.walks = endsEarly(q, j, exists[q])
				all = append(all, *j)
			}
		}
	})
	return all
}

// repeatedScan returns what a sub-query is to the queries around it, if it reads all of a table for each of their rows.
func repeatedScan(q *tree.Query) *quadratic {
	leaves := tree.Leaves(q.From...)
	if len(leaves) != 1 || !leaves[0].Plain() || !gatherable(leaves[0]) || len(q.Locking) > 0 || len(conjunctsOf(q)) > conditionsMax ||
		tree.Contains(q.Where, func(x tree.Expr) bool { _, argument := x.(*tree.Argument); return argument }) {
		return nil
	}
	j := &quadratic{inner: leaves[0], on: &q.Where, nested: true}
	tree.Walk(q.Where, func(x tree.Expr) bool {
		if v, ok := x.(*tree.Var); ok && v.Entry != j.inner && !slices.Contains(j.outer, v.Entry) {
			j.outer = append(j.outer, v.Entry)
		}
		_, other := x.(*tree.SubLink)
		return !other
	})
	if !j.takes(ast.JoinInner, tree.Conjuncts(q.Where)) {
		return nil
	}
	return j
}

// endsEarly tells whether a sub-query may walk along an index, and end at its first match.
func endsEarly(q *tree.Query, j *quadratic, exists bool) bool {
	if exists {
		return slices.ContainsFunc(tree.Conjuncts(q.Where), j.indexed)
	}
	return len(extremesOf(q)) == 1 || q.Limit != nil && !q.Grouping && (len(q.Order) == 0 || len(leading(varOf(q.Order[0].X))) > 0)
}

// gatherable tells whether the rows of an entry can be read by themselves, and lose nothing by it: emit.FilledTo looks into a sub-query.
func gatherable(r *tree.Entry) bool {
	if r.Hashed() || slices.ContainsFunc(r.Columns, func(c tree.Column) bool {
		return c.Typmod < 0 && (c.OID == types.BpcharOID || c.OID == types.BpcharArrayOID)
	}) {
		return false
	}
	if r.Function != nil {
		return !tree.HasVars(r.Function.Calls)
	}
	return !r.Lateral && (r.Source() != nil || r.Plain() && !r.Relation.System && !special(r))
}

// indexed tells whether a condition may lead to inner rows through an index.
func (j *quadratic) indexed(x tree.Expr) bool {
	_, test := x.(*tree.NullTest)
	for i := 0; !test && !isUnequal(x) && x.Operand(i) != nil; i++ {
		if tree.Reads(*x.Operand(i), j.inner) && len(leading(varOf(*x.Operand(i)))) > 0 {
			return true
		}
	}
	return false
}

// takes sorts out the conditions, and tells whether the join is such a one.
func (j *quadratic) takes(kind ast.JoinType, conditions []tree.Expr) bool {
	keepsAll, bounds := kind == ast.JoinRight || kind == ast.JoinFull, 0
	for _, x := range conditions {
		if readsOnly(x, j.inner) && !keepsAll {
			j.filters = append(j.filters, x)
		} else if j.indexed(x) {
			op, ok := x.(*tree.Op)
			if bounds++; !ok || !isBound(op.Op) || bounds > 1 { // one bound leaves half of the index
				return false
			}
		}
		for i, o := 0, equality(x); o != nil && i < 2; i++ {
			key, probe := o.Args[i], o.Args[1-i]
			switch {
			case !readsOnly(key, j.inner) || !readsOnly(probe, j.outer...):
			case !keepsAll && !j.nested && (varOf(key) != nil || kind == ast.JoinInner && varOf(probe) != nil):
				return false
			case j.nested && mayFail(key) && slices.ContainsFunc(conditions, func(y tree.Expr) bool { return y != x && !readsOnly(y, j.inner) }):
			case emit.Hashable(key.Type()) && emit.Hashable(probe.Type()) && key.Type() != types.BpcharOID && !(keepsAll && guarded(key, conditions)):
				j.keys, j.probes = append(j.keys, key), append(j.probes, probe)
			}
		}
	}
	return j.keys != nil
}

// guarded tells whether other conditions may be what keeps a key from failing.
func guarded(key tree.Expr, conditions []tree.Expr) bool {
	return len(conditions) > 1 && varOf(key) == nil
}

// mayFail tells whether a key has what is often guarded: a cast, but to text, or a division.
func mayFail(key tree.Expr) bool {
	return tree.Contains(key, func(x tree.Expr) bool {
		if op, ok := x.(*tree.Op); ok {
			return op.Op.Name == "/"
		}
		cast, ok := x.(*tree.Cast)
		return ok && cast.Run && cast.OID != types.TextOID
	})
}

// readsOnly tells whether x reads some of the entries, and nothing else.
func readsOnly(x tree.Expr, entries ...*tree.Entry) bool {
	return tree.ContainsVar(x) && !tree.HasQuery(x) && !tree.Contains(x, func(y tree.Expr) bool {
		v, ok := y.(*tree.Var)
		return ok && !slices.Contains(entries, v.Entry)
	})
}

// hashWhatPays gives joins hash tables.
func (o optimizer) hashWhatPays(all []quadratic) {
	const loopsMin = 4 // building one costs as much as that many scans
	for _, j := range all {
		cells, loops := len(o.used[j.inner])+1, o.Joined(j.outer)
		if len(j.outer) == 1 { // a table too many costs little, one too few has no bound
			loops = max(loops, o.surelyLeft(j.outer[0]))
		}
		if keys := o.combinationsAtMost(j.keys, rowsMax); j.walks && keys*keys < o.size(j.inner) { // a walk passes fewer rows than a key has
			continue
		}
		if loops >= loopsMin && cells < builtin.HashColumnsMax && o.Matches(nil, j.inner)*float64(cells*cellBytes+o.Width(j.inner)) < memoryMax {
			o.hashJoin(j)
		}
	}
}

// hashJoin moves what the inner entry reads into a query of its own, and has the entry read the table which that makes.
func (o optimizer) hashJoin(j quadratic) {
	r := j.inner
	q, copied := o.over(r, allOf(j.filters))
	q.Hashing = tree.HashRows
	for _, key := range j.keys {
		q.Group = append(q.Group, copied(key))
	}
	*r = tree.Entry{Kind: tree.SubqueryEntry, ID: r.ID, Alias: r.Alias, Owner: r.Owner, Query: q, Columns: slices.Clone(r.Columns)}
	for col, c := range r.Columns {
		if r.Columns[col].Physical = "rowid"; slices.Contains(o.used[r], col) {
			q.Targets = append(q.Targets, tree.Target{X: copied(&tree.Var{Base: tree.Typed(c.OID, c.Typmod, -1), Entry: r, Col: col})})
			r.Columns[col].Physical = "m" + strconv.Itoa(len(q.Targets))
		}
	}
	r.Columns = append(r.Columns, tree.Column{OID: types.ByteaOID, Physical: "a2", Hidden: true})
	*j.on = tree.Both(*j.on, tree.Compare(tree.NewVar(r, len(r.Columns)-1, -1), "=", emit.HashKey(j.probes)))
}
