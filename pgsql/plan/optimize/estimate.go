package optimize

import (
	"cmp"
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/optimize/distribution"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// What is assumed where nothing is known.
const (
	unknownRows   = 1000
	unknownValues = 200
	unknownWidth  = 32
	rowsMax       = 1e18
)

// Estimator tells how many rows the parts of a statement give. Columns are taken to be independent of each other
// (Selinger et al. 1979, "Access Path Selection in a Relational Database Management System").
type Estimator struct {
	facts      *distribution.Facts
	conditions map[*tree.Entry][]*condition
	used       map[*tree.Entry][]int // its columns that are read
	nullable   map[*tree.Entry]bool  // by an outer join
	rows       map[*tree.Query]float64
}

// condition is a conjunct of WHERE or ON, or two that make a range.
type condition struct {
	parts []tree.Expr
	reads []*tree.Entry // of its own query
	share float64
	known bool

	of *tree.Var // where it is a restriction
	restriction
	sides [2]*tree.Var // where it is another equality: those that are columns
}

// conditionsMax is how many of a query are looked at.
const conditionsMax = 100

// NewEstimator returns that of a statement.
func NewEstimator(q *tree.Query, f *distribution.Facts) *Estimator {
	e := &Estimator{f, map[*tree.Entry][]*condition{}, map[*tree.Entry][]int{}, map[*tree.Entry]bool{}, map[*tree.Query]float64{}}
	tree.WalkQuery(q, func(x tree.Expr) bool {
		if v, ok := x.(*tree.Var); ok && !slices.Contains(e.used[v.Entry], v.Col) {
			e.used[v.Entry] = append(e.used[v.Entry], v.Col)
		}
		return true
	})
	tree.EachQuery(q, func(q *tree.Query) {
		for _, r := range tree.Leaves(q.From...) {
			e.nullable[r] = tree.OuterJoinedEntry(q, r)
		}
		for _, c := range conditionsOf(q) {
			if c.of != nil {
				c.share, c.known = c.restriction.share(f)
			} else {
				c.share = e.share(c.parts[0])
			}
			for _, r := range c.reads {
				e.conditions[r] = append(e.conditions[r], c)
			}
		}
	})
	return e
}

// joins are those of join trees.
func joins(items ...tree.FromItem) (all []*tree.Join) {
	for _, item := range items {
		if j, ok := item.(*tree.Join); ok {
			all = append(append(all, joins(j.Left, j.Right)...), j)
		}
	}
	return all
}

func isOuter(j *tree.Join) bool { return j.Kind != ast.JoinInner && j.Kind != ast.JoinCross }

func conjunctsOf(q *tree.Query) (all []tree.Expr) {
	for _, j := range joins(q.From...) {
		all = append(all, tree.Conjuncts(j.On)...)
	}
	return append(all, tree.Conjuncts(q.Where)...)
}

// scanned are the entries that SQLite has loops for.
func scanned(items ...tree.FromItem) (all []*tree.Entry) {
	for _, r := range tree.Leaves(items...) {
		if r.Merged() {
			all = append(all, scanned(r.Query.From...)...)
		} else {
			all = append(all, r)
		}
	}
	return all
}

func conditionsOf(q *tree.Query) (all []*condition) {
	own, conjuncts := scanned(q.From...), conjunctsOf(q)
	for _, x := range conjuncts[:min(len(conjuncts), conditionsMax)] {
		c := &condition{parts: []tree.Expr{x}, reads: readsOf(x, own)}
		if c.of, c.restriction = restrictionOf(x); c.of == nil {
			if o := equality(x); o != nil {
				c.sides = [2]*tree.Var{varOf(o.Args[0]), varOf(o.Args[1])}
			}
		}
		if at := slices.IndexFunc(all, func(d *condition) bool { return same(c.of, d.of) && d.pair(c.restriction) }); at >= 0 {
			all[at].parts = append(all[at].parts, x)
		} else {
			all = append(all, c)
		}
	}
	return all
}

func same(a, b *tree.Var) bool { return a != nil && b != nil && a.Entry == b.Entry && a.Col == b.Col }

func equality(x tree.Expr) *tree.Op {
	if o, ok := x.(*tree.Op); ok && tree.NativeOp(o.Op, "=") {
		return o
	}
	return nil
}

func isUnequal(x tree.Expr) bool {
	o, ok := x.(*tree.Op)
	return ok && o.Op.Name == "<>"
}

// readsOf returns those of some entries that x reads.
func readsOf(x tree.Expr, among []*tree.Entry) (reads []*tree.Entry) {
	tree.Walk(x, func(y tree.Expr) bool {
		if v := varOf(y); v != nil && slices.Contains(among, v.Entry) && !slices.Contains(reads, v.Entry) {
			reads = append(reads, v.Entry)
		}
		return true
	})
	return reads
}

// share is that of the rows for which x is true.
func (e *Estimator) share(x tree.Expr) float64 {
	if v, r := restrictionOf(x); v != nil {
		share, _ := r.share(e.facts)
		return share
	}
	switch x := x.(type) {
	case *tree.Bool:
		all, none := 1.0, 1.0
		for _, arg := range x.Args {
			share := e.share(arg)
			all, none = all*share, none*(1-share)
		}
		return [...]float64{tree.And: all, tree.Or: 1 - none, tree.Not: none}[x.Kind]
	case *tree.NullTest:
		if c := e.described(x.X); c != nil && x.Not {
			return 1 - c.Nulls
		} else if c != nil {
			return c.Nulls
		}
	case *tree.Var:
		if c := e.described(x); c != nil {
			return c.Equal(types.BoolValue(true))
		}
	case *tree.Op:
		return e.operatorShare(x)
	case *tree.Template: // repeats another
		return 1
	}
	return otherShare
}

func (e *Estimator) operatorShare(x *tree.Op) float64 {
	switch name := x.Op.Name; {
	case name == "=":
		return 1 / max(e.values(x.Args[0]), e.values(x.Args[1]))
	case name == "<>" || name[0] == '!':
		return 1 - matchShare
	case tree.Mirrored[name] != "":
		return inequalityShare
	}
	return matchShare
}

// analyzed tells whether an entry is a plain table that has statistics.
func (e *Estimator) analyzed(r *tree.Entry) bool {
	return r.Plain() && e.facts.Tables[r.Relation.OID] != nil
}

func (e *Estimator) described(x tree.Expr) *distribution.Column {
	return columnOf(varOf(x)).in(e.facts)
}

// values is how many x has.
func (e *Estimator) values(x tree.Expr) float64 {
	if c := e.described(x); c != nil {
		return max(c.Distinct, 1)
	}
	if !tree.ContainsVar(x) {
		return 1
	}
	return unknownValues
}

// size is how many rows an entry has before its conditions.
func (e *Estimator) size(r *tree.Entry) (rows float64) {
	if q := r.Source(); q != nil {
		return e.Rows(q)
	}
	tables := r.Family
	if tables == nil && r.Relation != nil {
		tables = append(tables, r.Relation)
	}
	for _, table := range tables {
		if t := e.facts.Tables[table.OID]; t != nil {
			rows += t.Rows
		}
	}
	return cmp.Or(rows, unknownRows)
}

// ready returns the conditions that are tested when an entry is joined to some before it.
func (e *Estimator) ready(before []*tree.Entry, r *tree.Entry) (ready []*condition) {
	for _, c := range e.conditions[r] {
		if !slices.ContainsFunc(c.reads, func(other *tree.Entry) bool { return other != r && !slices.Contains(before, other) }) {
			ready = append(ready, c)
		}
	}
	return ready
}

// Conditions is what ready returns, as expressions.
func (e *Estimator) Conditions(before []*tree.Entry, r *tree.Entry) (all []tree.Expr) {
	for _, c := range e.ready(before, r) {
		all = append(all, c.parts...)
	}
	return all
}

// Compared returns the columns for which an index may serve a condition.
func Compared(x tree.Expr) (all []*tree.Var) {
	switch x := x.(type) {
	case *tree.Op:
		if tree.Mirrored[x.Op.Name] != "" {
			all = append(all, varOf(x.Args[0]), varOf(x.Args[1]))
		}
	case *tree.ArrayOp:
		all = append(all, varOf(x.Left))
	case *tree.NullTest:
		all = append(all, varOf(x.X))
	}
	return slices.DeleteFunc(all, func(v *tree.Var) bool { return v == nil })
}

// Matches is how many rows of an entry there are for each row of some before it.
func (e *Estimator) Matches(before []*tree.Entry, r *tree.Entry) float64 {
	rows, ready := e.size(r), e.ready(before, r)
	with := make([]float64, len(before)) // the share by equalities with each
	for _, c := range ready {
		at := slices.IndexFunc(before, func(other *tree.Entry) bool { return slices.Contains(c.reads, other) })
		switch {
		case at < 0 || c.sides == [2]*tree.Var{}:
			rows *= c.share
		case with[at] == 0:
			with[at] = c.share
		default: // several columns are mostly one key
			with[at] = min(with[at], max(with[at]*c.share, 1/min(e.size(r), e.size(before[at]))))
		}
	}
	for _, share := range with {
		rows *= cmp.Or(share, 1)
	}
	if slices.ContainsFunc(ready, func(c *condition) bool { return tree.UniqueMatch(r, c.parts[0]) }) {
		rows = min(rows, 1)
	}
	if e.nullable[r] || len(before) == 0 {
		return max(rows, 1)
	}
	return rows
}

// surelyLeft is how many rows of an entry are left by those of its conditions whose share is no guess.
func (e *Estimator) surelyLeft(r *tree.Entry) float64 {
	rows := e.size(r)
	for _, c := range e.ready(nil, r) {
		if tree.UniqueMatch(r, c.parts[0]) {
			return 1
		} else if c.known {
			rows *= c.share
		}
	}
	return rows
}

// Joined is how many rows some entries give together.
func (e *Estimator) Joined(entries []*tree.Entry) float64 {
	rows := 1.0
	for i, r := range entries {
		rows = min(rows*e.Matches(entries[:i], r), rowsMax)
	}
	return max(rows, 1)
}

// Groups is how many a query has before HAVING; rows, where it does not group.
func (e *Estimator) Groups(q *tree.Query) float64 {
	rows := e.Joined(scanned(q.From...))
	if q.Grouping {
		return e.combinations(q.Group, rows)
	}
	return rows
}

func (e *Estimator) combinations(keys []tree.Expr, rows float64) float64 {
	n := 1.0
	for _, x := range keys {
		n = min(n*e.values(x), rows)
	}
	return n
}

// Rows is how many a query gives.
func (e *Estimator) Rows(q *tree.Query) (rows float64) {
	if rows, known := e.rows[q]; known {
		return rows
	}
	e.rows[q] = 10 // for a recursive one
	keys := q.On
	for i := 0; q.Distinct && i < len(q.Targets); i++ {
		keys = append(slices.Clip(keys), q.Targets[i].X)
	}
	switch {
	case q.Op != ast.SetOpNone:
		rows = e.Rows(q.Left) + e.Rows(q.Right)
	case q.Values != nil:
		rows = float64(len(q.Values))
	case len(keys) > 0:
		rows = e.combinations(keys, e.Groups(q))
	default:
		rows = e.Groups(q)
	}
	if q.Having != nil {
		rows *= e.share(q.Having)
	}
	e.rows[q] = max(min(rows, e.Limit(q)), 1)
	return e.rows[q]
}

// Limit is how many rows a query gives at most.
func (e *Estimator) Limit(q *tree.Query) float64 { return count(q.Limit, e.facts, rowsMax) }

// wanted is how many rows a query makes until it has given these.
func (e *Estimator) wanted(q *tree.Query) float64 { return e.Limit(q) + count(q.Offset, e.facts, 0) }

// count is the value of LIMIT or OFFSET.
func count(x tree.Expr, f *distribution.Facts, without float64) float64 {
	if v := valueAs(types.Int8OID, x, f); !v.IsNull() {
		return float64(max(v.Int64(), 0))
	}
	return without
}

// Width is how many bytes of an entry's rows are read.
func (e *Estimator) Width(r *tree.Entry) (bytes int) {
	for _, col := range e.used[r] {
		bytes += e.width(tree.NewVar(r, col, -1))
	}
	return bytes
}

func (e *Estimator) width(x tree.Expr) int {
	if t := e.facts.Tables[columnOf(varOf(x)).table]; t != nil && t.Columns[columnOf(varOf(x)).num] != nil {
		return t.Columns[columnOf(varOf(x)).num].Width
	}
	if t := types.ByOID(x.Type()); t != nil && t.Len > 0 {
		return int(t.Len)
	}
	return unknownWidth
}
