package optimize

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// reshapedMax is how many tables a join may have whose shape is changed: SQLite joins 64 at once.
const reshapedMax = 32

// simplify gives a query the shape that SQLite does best with, whatever its tables hold.
func (o optimizer) simplify(q *tree.Query) {
	inlineCTEs(q)
	dropDependentKeys(q)
	if len(scanned(q.From...)) > reshapedMax || len(conjunctsOf(q)) > conditionsMax {
		return
	}
	reword(q)
	for _, j := range joins(q.From...) { // from below
		if j.Kind == ast.JoinRight && !slices.ContainsFunc(tree.Leaves(j), func(r *tree.Entry) bool { return r.Lateral || r.Function != nil }) {
			j.Kind, j.Left, j.Right = ast.JoinLeft, j.Right, j.Left // SQLite always begins on the left
		}
		if j.Kind == ast.JoinLeft {
			o.unnest(j)
			carryConstants(q, j)
		}
	}
}

// inlineCTEs makes sub-queries of those that SQLite merges with their only reader, so that estimates see through them.
func inlineCTEs(q *tree.Query) {
	for _, r := range tree.Leaves(q.From...) {
		if c := r.CTE; c != nil && slices.Contains(q.CTEs, c) && c.Refs == 1 && c.Materialize != ast.MaterializeAlways && tree.Simple(c.Query) {
			r.Kind, r.CTE, r.Query = tree.SubqueryEntry, nil, c.Query
			q.CTEs = slices.DeleteFunc(slices.Clone(q.CTEs), func(other *tree.CTE) bool { return other == c })
		}
	}
}

// dropDependentKeys takes the other columns of a table out of a GROUP BY that has its rowid: that alone is in an order which SQLite has.
func dropDependentKeys(q *tree.Query) {
	entryOf := func(x tree.Expr) (r *tree.Entry, rowID bool) {
		if v, ok := x.(*tree.Var); ok && v.Entry.Plain() {
			key := v.Entry.Relation.RowIDPrimaryKey()
			return v.Entry, key != nil && key.Num == v.Entry.Columns[v.Col].Num
		}
		return nil, false
	}
	keyed := map[*tree.Entry]bool{}
	for _, x := range q.Group {
		if r, rowID := entryOf(x); rowID {
			keyed[r] = true
		}
	}
	q.Group = slices.DeleteFunc(slices.Clone(q.Group), func(x tree.Expr) bool {
		r, rowID := entryOf(x)
		return keyed[r] && !rowID
	})
}

// unnest takes two tables out of their parentheses, which SQLite would join as a whole whatever is asked of them. ORMs write a
// relation of many to many so:
//
//	a LEFT JOIN (b JOIN c ON c.id = b.c) ON b.a = a.id
//	a LEFT JOIN b ON b.a = a.id AND EXISTS (SELECT FROM c WHERE c.id = b.c) LEFT JOIN c ON c.id = b.c
func (o optimizer) unnest(j *tree.Join) {
	inner, ok := j.Right.(*tree.Join)
	if !ok || inner.Kind != ast.JoinInner && inner.Kind != ast.JoinLeft || tree.HasQuery(inner.On) || tree.HasQuery(j.On) {
		return
	}
	both := tree.Leaves(inner)
	if len(both) != 2 || !both[0].Plain() || !both[1].Plain() {
		return
	}
	b, c := both[0], both[1]
	if inner.Kind == ast.JoinInner && tree.Reads(j.On, c) {
		b, c = c, b
	}
	if tree.Reads(j.On, c) || !searches(j.On, b, tree.Leaves(j.Left)...) || !searches(inner.On, c, b) { // so no row of c is found without one of b
		return
	}
	first := &tree.Join{Kind: ast.JoinLeft, Left: j.Left, Right: &tree.FromEntry{Entry: b}, On: j.On}
	if inner.Kind == ast.JoinInner {
		sub, _ := o.over(c, inner.On)
		first.On = tree.Both(first.On, &tree.SubLink{Base: tree.TypedBool(-1), Kind: ast.ExistsSubLink, Query: sub})
	}
	*j = tree.Join{Kind: ast.JoinLeft, Left: first, Right: &tree.FromEntry{Entry: c}, On: inner.On}
}

// searches tells whether a condition has an index find the rows of an entry by a column of some others.
func searches(on tree.Expr, r *tree.Entry, by ...*tree.Entry) bool {
	return slices.ContainsFunc(equated(on, r), func(sides [2]*tree.Var) bool {
		return len(leading(sides[0])) > 0 && slices.Contains(by, sides[1].Entry)
	})
}

// equated are the columns of an entry that a condition wants equal to columns of others, each with that one.
func equated(on tree.Expr, r *tree.Entry) (all [][2]*tree.Var) {
	for _, x := range tree.Conjuncts(on) {
		for i, op := 0, equality(x); op != nil && i < 2; i++ {
			own, _ := tree.WithoutRelabel(op.Args[i]).(*tree.Var)
			other, _ := tree.WithoutRelabel(op.Args[1-i]).(*tree.Var)
			if own != nil && other != nil && own.Entry == r && other.Entry != r {
				all = append(all, [2]*tree.Var{own, other})
			}
		}
	}
	return all
}

// carryConstants tells the sub-query of a LEFT JOIN the value that WHERE wants of a column which it is joined by. SQLite moves
// that condition into it, and makes one group instead of all.
func carryConstants(q *tree.Query, j *tree.Join) {
	leaf, ok := j.Right.(*tree.FromEntry)
	if !ok || leaf.Entry.Source() == nil || leaf.Entry.Lateral {
		return
	}
	for _, sides := range equated(j.On, leaf.Entry) {
		for _, x := range tree.Conjuncts(q.Where) {
			alike := sides[0].OID == sides[1].OID || types.IsInteger(sides[0].OID) && types.IsInteger(sides[1].OID)
			if op := equality(x); op != nil && alike && tree.Equal(op.Args[0], sides[1]) && given(op.Args[1]) != nil {
				j.On = tree.Both(j.On, &tree.Op{Base: op.Base, Op: op.Op, Args: []tree.Expr{sides[0], op.Args[1]}})
				break
			}
		}
	}
}
