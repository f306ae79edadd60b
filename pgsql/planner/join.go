package planner

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
)

// filter is WHERE, HAVING or a policy.
type filter struct {
	properties
	input relation
	quals []*expr.Expr
}

func newFilter(input relation, quals []*expr.Expr) relation {
	if len(quals) == 0 {
		return input
	}
	r := &filter{above(input), input, quals}
	r.computes(quals...)
	return r
}

func (r *filter) plan(p *planner, req request) *path {
	req.quals = append(slices.Clip(r.quals), req.quals...)
	return p.planJoins(r.input, req)
}

// join is a join of two relations. A right join is a left one with its sides swapped.
type join struct {
	properties
	kind        exec.JoinKind
	left, right relation
	on          []*expr.Expr
	// correlated tells that it stands for IN with a sub-query that reads the left side.
	correlated bool
}

func newJoin(kind exec.JoinKind, left, right relation, on []*expr.Expr) relation {
	if kind == exec.RightJoin {
		kind, left, right = exec.LeftJoin, right, left
	}
	r := &join{above(left, right), kind, left, right, on, false}
	r.computes(on...)
	return r
}

func (r *join) plan(p *planner, req request) *path {
	if reduced := r.reduced(req.quals); reduced.kind != exec.FullJoin {
		return p.planJoins(reduced, req)
	}
	left, right := p.best(r.left, request{}), p.best(r.right, request{})
	rows := max(left.rows*right.rows*p.selectivity(r.on, r.outputs), left.rows, right.rows)
	j := joining{kind: exec.FullJoin, outer: left, inner: right, rows: min(rows, rowsMax)}
	j.keys, j.on = hashKeysOf(r.on, r.left.props().outputs, r.right.props().outputs)
	return p.filtered(p.hashJoin(j, 1), req.quals, r.outputs)
}

// reduced returns an outer join without the NULL rows that some conditions would reject anyway.
func (r *join) reduced(quals []*expr.Expr) *join {
	rejects := func(side relation) bool {
		return slices.ContainsFunc(quals, func(x *expr.Expr) bool { return expr.Rejects(x, side.props().outputs) })
	}
	less := *r
	if r.kind == exec.FullJoin && rejects(r.left) {
		less.kind = exec.LeftJoin
	} else if r.kind == exec.FullJoin && rejects(r.right) {
		less.kind, less.left, less.right = exec.LeftJoin, r.right, r.left
	}
	if less.kind == exec.LeftJoin && rejects(less.right) {
		less.kind = exec.InnerJoin
	}
	return &less
}

// joining is two paths that are to be joined.
type joining struct {
	kind         exec.JoinKind
	outer, inner *path
	keys         []hashKey
	on           []*expr.Expr // the other conditions
	rows         float64      // of the result
}

// hashKey is an equality of an outer and an inner value.
type hashKey struct {
	qual, outer, inner *expr.Expr
	// recheck is nil unless the equality only follows from a condition, which the rows with equal keys still have to meet.
	recheck *expr.Expr
}

// condition returns what the key stands for, with the outer side first.
func (k hashKey) condition() *expr.Expr {
	return cmp.Or(k.recheck, expr.Compared(k.outer, k.qual.Op, k.inner, k.qual.Order))
}

// equalKeyOf returns a value that has one storage form wherever an operand equals the other. It is for the equalities that call a
// function: those of rows, of some arrays, and of two types of time.
func equalKeyOf(operand, other *expr.Expr) *expr.Expr {
	return call(builtin.EqualKey, types.ByteaOID, operand, integer(int64(operand.Type)), integer(int64(other.Type)))
}

// operandsByKeys returns the operands of such an equality, or nil for another condition.
func operandsByKeys(x *expr.Expr) []*expr.Expr {
	if x.Kind == expr.Operator {
		x = x.Args[0]
	}
	left, right, _ := strings.Cut(x.Name, "_eq_")
	equates := x.Name == "record_eq" || timeTypes[left] != 0 && timeTypes[right] != 0
	if x.Kind == expr.Compare && x.Op == expr.Equal && x.Args[1].Kind == expr.Const && x.Args[1].Value.Identical(types.IntValue(0)) {
		x, equates = x.Args[0], x.Args[0].Name == "array_cmp"
	}
	if !equates || x.Kind != expr.Call || x.Args[0].Type == 0 || x.Args[1].Type == 0 {
		return nil
	}
	return x.Args[:2]
}

// rechecksOf returns the conditions that the rows with equal keys still have to meet.
func rechecksOf(keys []hashKey) (quals []*expr.Expr) {
	for _, k := range keys {
		quals = append(quals, expr.Conjuncts(k.recheck)...)
	}
	return quals
}

// hashKeysOf finds the conditions that a hash table of the inner rows can decide. outer is empty for all slots but the inner ones.
func hashKeysOf(quals []*expr.Expr, outer, inner expr.Slots) (keys []hashKey, others []*expr.Expr) {
	for _, x := range quals {
		key := hashKey{qual: x}
		if both := operandsByKeys(x); both != nil {
			key = hashKey{qual: expr.Compared(equalKeyOf(both[0], both[1]), expr.Equal, equalKeyOf(both[1], both[0]), expr.Order{}), recheck: x}
		}
		r, ok := comparisonOf(key.qual, inner)
		if ok && r.equates() && r.order.Hashable() && !r.operand.Reads().Meets(outer) && !r.values[0].Invariant() && (outer.Empty() || r.values[0].Reads().Meets(outer)) {
			key.outer, key.inner = r.values[0], r.operand
			keys = append(keys, key)
		} else {
			others = append(others, x)
		}
	}
	return keys, others
}

// nestedLoop joins by running the inner path for each outer row. each is what one such run costs.
func (p *planner) nestedLoop(j joining, each float64) *path {
	if j.kind < exec.SemiJoin {
		each += j.inner.rows * p.costOf(j.on...)
	} else {
		each += j.inner.rows / 2 * p.costOf(j.on...)
	}
	t := &path{rows: j.rows, startup: j.outer.startup + j.inner.startup, sorted: j.outer.sorted, division: j.outer.division}
	t.total = j.outer.total + max(j.inner.total, each) + (j.outer.rows-1)*each + j.rows*emitCost
	t.build = func(need expr.Slots) *step {
		s, need := p.newStep("Nested Loop", t), need.Union(readsOf(j.on))
		inner := j.inner.build(need)
		outer := j.outer.build(need.Union(inner.reads.Without(inner.writes)))
		s.node = &exec.NestedLoop{Join: s.join(j, outer, inner, need)}
		s.markDisabled(distribution.NestedLoops)
		return s
	}
	return t
}

// join makes the part of the operator that all joins have.
func (s *step) join(j joining, outer, inner *step, need expr.Slots) exec.Join {
	node := exec.Join{Kind: j.kind, Outer: s.input(outer), Inner: s.input(inner), InnerSlots: inner.kept(need)}
	if node.On = s.filter("Join Filter", j.on); s.shown != nil {
		s.shown.Join, s.shown.Width = j.kind.String(), outer.shown.Width+inner.shown.Width
	}
	return node
}

// hashJoin joins by a hash table of the inner rows. weight scales the cost of making that table.
func (p *planner) hashJoin(j joining, weight float64) *path {
	j.on, j.inner = append(rechecksOf(j.keys), j.on...), p.gathered(j.inner, request{})
	if j.kind.MarksInner() {
		j.outer = p.gathered(j.outer, request{})
	}
	factor := hashFactor(j.inner.rows)
	build := weight * (j.inner.total + hashSetupCost + j.inner.rows*hashBuildCost*factor)
	t := &path{rows: j.rows, startup: j.outer.startup + build, division: j.outer.division.sharing(build)}
	t.total = j.outer.total + build + j.outer.rows*hashProbeCost*factor + j.rows*(emitCost+rereadCost+p.costOf(j.on...))
	if j.kind >= exec.RightSemiJoin {
		t.startup = t.total - j.rows*rereadCost
	} else if !j.kind.MarksInner() {
		t.sorted = j.outer.sorted
	}
	t.build = func(need expr.Slots) *step {
		var outerKeys, innerKeys, quals []*expr.Expr
		for _, k := range j.keys {
			outerKeys, innerKeys = append(outerKeys, k.outer), append(innerKeys, k.inner)
			quals = append(quals, k.condition())
		}
		s, need := p.newStep("Hash Join", t), need.Union(readsOf(j.on))
		outer, rows := j.outer.build(need.Union(readsOf(outerKeys))), j.inner.build(need.Union(readsOf(innerKeys)))
		hash := p.newStep("Hash", &path{rows: j.inner.rows, startup: j.inner.total, total: j.inner.total})
		hash.node = hash.input(rows)
		node := &exec.HashJoin{Keys: s.hashKeys(j.keys), OuterSlots: outer.kept(need), Dependence: rows.dependence(innerKeys...)}
		if gather := t.division.building(); gather != nil {
			gather.Shared = append(gather.Shared, node)
		}
		node.Join, s.node = s.join(j, outer, hash, need), node
		s.showConditions("Hash Cond", quals...)
		return s
	}
	return t
}

func (s *step) hashKeys(keys []hashKey) (list []exec.HashKey) {
	for _, k := range keys {
		list = append(list, exec.HashKey{Outer: s.eval(k.outer), Inner: s.eval(k.inner), Order: k.qual.Order, NullSafe: k.qual.Op == expr.NotDistinct})
	}
	return list
}

// hashedLookup returns a path that finds the rows for a repeated request in a hash table, which is made once for all runs. It
// returns nil where that cannot be done, or where the given path reads few rows anyway.
func (p *planner) hashedLookup(r relation, req request, given *path) *path {
	switch r.(type) {
	case *scan, *cteScan, *functions, *values, *group, *window, *limit:
	default:
		return nil // it passes its conditions on
	}
	own := r.props()
	// The local conditions and the keys are computed for all rows. They must not fail for a row that another condition keeps from them.
	safe := func(x *expr.Expr) bool { return expr.Leakproof(x, own.outputs) }
	guarded := slices.ContainsFunc(req.quals, func(x *expr.Expr) bool { return safe(x) && !x.Reads().Within(own.outputs) })
	local, correlated := split(req.quals, func(x *expr.Expr) bool {
		return x.Reads().Within(own.outputs) && !x.Volatile() && (safe(x) || !guarded)
	})
	j := joining{rows: given.rows}
	for i, x := range correlated {
		if keys, _ := hashKeysOf(correlated[i:i+1], expr.Slots{}, own.outputs); keys != nil && (i == 0 && !guarded || safe(keys[0].inner)) {
			j.keys = append(j.keys, keys[0])
		} else {
			j.on = append(j.on, x)
		}
	}
	if j.keys == nil || own.volatile || p.hashJoinsOff() {
		return nil
	}
	if scan, ok := r.(*cteScan); !own.outer.Empty() && (!ok || scan.of.query == nil || !scan.of.query.props().outer.Empty()) {
		return nil
	}
	if j.outer, j.inner = p.best(&oneRow{}, request{}), p.best(r, request{quals: local}); given.total < j.inner.total/2 {
		return nil
	}
	t := p.hashJoin(j, 1/repeats)
	t.hashed = true
	return t
}
