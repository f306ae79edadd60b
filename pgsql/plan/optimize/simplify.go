package optimize

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// reshapedMax is how many tables a join may have whose shape is changed: SQLite joins 64 at once.
const reshapedMax = 32

// eachJoin lets change have the joins of a kind, from below.
func eachJoin(q *tree.Query, kind ast.JoinType, change func(*tree.Join) bool) (changed bool) {
	if len(scanned(q.From...)) > reshapedMax {
		return false
	}
	for _, j := range joins(q.From...) {
		changed = j.Kind == kind && change(j) || changed
	}
	return changed
}

// turnRightJoins makes a LEFT JOIN of each RIGHT JOIN: SQLite always begins on the left.
func (optimizer) turnRightJoins(q *tree.Query) bool {
	return eachJoin(q, ast.JoinRight, func(j *tree.Join) bool {
		if slices.ContainsFunc(tree.Leaves(j), func(r *tree.Entry) bool { return r.Lateral || r.Function != nil }) {
			return false
		}
		j.Kind, j.Left, j.Right = ast.JoinLeft, j.Right, j.Left
		return true
	})
}

// inlineCTEs makes sub-queries of those that SQLite merges with their only reader, so that estimates see through them.
func (optimizer) inlineCTEs(q *tree.Query) (changed bool) {
	for _, r := range tree.Leaves(q.From...) {
		if c := r.CTE; c != nil && slices.Contains(q.CTEs, c) && c.Refs == 1 && c.Materialize != ast.MaterializeAlways && tree.Simple(c.Query) {
			r.Kind, r.CTE, r.Query = tree.SubqueryEntry, nil, c.Query
			q.CTEs = slices.DeleteFunc(slices.Clone(q.CTEs), func(other *tree.CTE) bool { return other == c })
			changed = true
		}
	}
	return changed
}

// dropDependentKeys takes the other columns of a table out of a GROUP BY that has its rowid: that alone is in an order which SQLite has.
func (optimizer) dropDependentKeys(q *tree.Query) bool {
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
	keys := len(q.Group)
	q.Group = slices.DeleteFunc(slices.Clone(q.Group), func(x tree.Expr) bool {
		r, rowID := entryOf(x)
		return keyed[r] && !rowID
	})
	return len(q.Group) < keys
}

// unnestJoins takes two tables out of their parentheses, which SQLite would join as a whole whatever is asked of them. ORMs write a
// relation of many to many so:
//
//	a LEFT JOIN (b JOIN c ON c.id = b.c) ON b.a = a.id
//	a LEFT JOIN b ON b.a = a.id AND EXISTS (SELECT FROM c WHERE c.id = b.c) LEFT JOIN c ON c.id = b.c
func (o optimizer) unnestJoins(q *tree.Query) bool { return eachJoin(q, ast.JoinLeft, o.unnest) }

func (o optimizer) unnest(j *tree.Join) bool {
	inner, ok := j.Right.(*tree.Join)
	if !ok || inner.Kind != ast.JoinInner && inner.Kind != ast.JoinLeft || tree.HasQuery(inner.On) || tree.HasQuery(j.On) {
		return false
	}
	both := tree.Leaves(inner)
	if len(both) != 2 || !both[0].Plain() || !both[1].Plain() {
		return false
	}
	b, c := both[0], both[1]
	if inner.Kind == ast.JoinInner && tree.Reads(j.On, c) {
		b, c = c, b
	}
	if tree.Reads(j.On, c) || !searchedBy(j.On, b, tree.Leaves(j.Left)...) || !searchedBy(inner.On, c, b) { // so no row of c is found without one of b
		return false
	}
	first := &tree.Join{Kind: ast.JoinLeft, Left: j.Left, Right: &tree.FromEntry{Entry: b}, On: j.On}
	if inner.Kind == ast.JoinInner {
		sub, _ := o.over(c, inner.On)
		first.On = tree.Both(first.On, &tree.SubLink{Base: tree.TypedBool(-1), Kind: ast.ExistsSubLink, Query: sub})
	}
	*j = tree.Join{Kind: ast.JoinLeft, Left: first, Right: &tree.FromEntry{Entry: c}, On: inner.On}
	return true
}

// searchedBy tells whether a condition has an index find the rows of an entry by a column of some others.
func searchedBy(on tree.Expr, r *tree.Entry, by ...*tree.Entry) bool {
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
func (optimizer) carryConstants(q *tree.Query) bool {
	return eachJoin(q, ast.JoinLeft, func(j *tree.Join) bool { return carry(q, j) })
}

func carry(q *tree.Query, j *tree.Join) (changed bool) {
	leaf, ok := j.Right.(*tree.FromEntry)
	if !ok || leaf.Entry.Source() == nil || leaf.Entry.Lateral || tree.Contains(j.On, tree.Nondeterministic) {
		return false
	}
	for _, sides := range equated(j.On, leaf.Entry) {
		for _, x := range tree.Conjuncts(q.Where) {
			alike := sides[0].OID == sides[1].OID || types.IsInteger(sides[0].OID) && types.IsInteger(sides[1].OID)
			if op := equality(x); op != nil && alike && tree.Equal(op.Args[0], sides[1]) && given(op.Args[1]) != nil {
				j.On = tree.Both(j.On, &tree.Op{Base: op.Base, Op: op.Op, Args: []tree.Expr{sides[0], op.Args[1]}})
				changed = true
				break
			}
		}
	}
	return changed
}
