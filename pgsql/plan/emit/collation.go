package emit

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// collation writes COLLATE, unless the name is "".
func (w *writer) collation(name string) {
	if name != "" {
		w.collations++
		w.s(" COLLATE ", name)
	}
}

// collate writes the COLLATE that x compares under. Columns of stored relations have that of their type already,
// unless they come from a lower query, which may be a hash table.
func (e *emitter) collate(x tree.Expr) {
	c := e.common.Collations.SQLite(x)
	if v, ok := x.(*tree.Var); ok && v.Entry.Kind == tree.RelationEntry && e.bare != v.Entry && e.hoisted.of(columnOf{v.Entry, v.Col}) == nil && c == types.Collation(v.OID) {
		return
	}
	e.collation(c)
}

// comparedBy writes x as the left operand of an operator that is SQLite's own.
func (e *emitter) comparedBy(op *builtin.Operator, x tree.Expr) {
	if e.expr(x); op != nil && op.Collation != "" {
		e.collation(op.Collation)
	} else if x.Type() == types.CitextOID { // that of a column would yield to the COLLATE of a cast to text on the right
		e.collation(e.common.Collations.SQLite(x))
	} else {
		e.collate(x)
	}
}

// compared writes x as SQLite is to compare it for equality.
func (e *emitter) compared(x tree.Expr) {
	if e.common.Collations.Order(x).Deterministic() {
		e.expr(x)
		e.collate(x)
	} else {
		e.expr(e.keyed(x, x))
		e.collation(e.common.Collations.SQLite(x))
	}
}

// grouped writes x as a key of groups or partitions. SQLite compares arrays by their bytes, and rows by what is in them.
func (e *emitter) grouped(x tree.Expr) {
	if types.ByElements(x.Type()) && e.common.Collations.Order(x).Deterministic() {
		x = recordOf(x)
	}
	e.compared(x)
}

// sortKey writes a key of ORDER BY with its direction. value stands for its expression.
func (e *emitter) sortKey(k *tree.SortKey, value tree.Expr) {
	value = e.keyed(k.X, value)
	if types.ByElements(k.X.Type()) {
		e.expand(builtin.InRowSQL(k.X.Type())+" COLLATE "+types.RecordCollation, []tree.Expr{value}, 0, false, false)
	} else if e.expr(value); k.ByBytes || value != k.X {
		e.collation(e.sortCollation(k, k.X))
	} else {
		e.collate(k.X)
	}
	e.direction(k)
}

// sortCollation is SQLite's for a key whose expression is x.
func (e *emitter) sortCollation(k *tree.SortKey, x tree.Expr) string {
	if k.ByBytes && e.common.Collations.Matter() {
		return "BINARY"
	}
	return e.common.Collations.SQLite(x)
}

// keyed returns the keys of a value of x where SQLite has no collation for it, else the value.
func (e *emitter) keyed(x, value tree.Expr) tree.Expr {
	if order := e.common.Collations.Order(x); order.ByKeys(x.Type()) {
		return keysOf(order, value)
	}
	return value
}

// keysOf is types.Order.Keys of x.
func keysOf(order types.Order, x tree.Expr) tree.Expr {
	return &tree.Template{Base: tree.Typed(x.Type(), -1, -1), SQL: builtin.KeysSQL(order, 1), Args: []tree.Expr{x}}
}

// canonicalIn is types.Order.Canonical of x.
func canonicalIn(order types.Order, x tree.Expr) tree.Expr {
	if order.Deterministic() {
		return x
	}
	return keysOf(order, x)
}

// sortsByKeys tells whether a query is ordered by a value that needs them.
func (e *emitter) sortsByKeys(q *tree.Query) bool {
	return slices.ContainsFunc(q.Order, func(k tree.SortKey) bool { return e.needsKey(k.X) })
}

// needsKey tells whether SQLite cannot sort by a value as it is.
func (e *emitter) needsKey(x tree.Expr) bool { return types.ByElements(x.Type()) || e.keyed(x, x) != x }

// sortedOutside writes a set operation or VALUES within a query that sorts it: SQLite orders those only by their columns.
func (e *emitter) sortedOutside(q *tree.Query) {
	rows := *q
	rows.CTEs, rows.Tail = nil, tree.Tail{}
	e.s("SELECT * FROM (")
	e.query(&rows, inner)
	e.s(")")
	e.tailOutside(q)
}

// tailOutside writes ORDER BY and the limits of a query in one around it, which reads its columns.
func (e *emitter) tailOutside(q *tree.Query) {
	for i := range q.Order {
		k := &q.Order[i]
		e.s([...]string{" ORDER BY ", ", "}[min(i, 1)])
		e.sortKey(k, &tree.SubVar{Base: tree.Typed(k.X.Type(), -1, -1), Col: q.Ordinal(k.Target) - 1})
	}
	e.limits(q)
}

// abbreviation writes a key before the first of ORDER BY, where that is a text under a collation and all rows have to be
// sorted. SQLite compares it several times as fast, and asks the collation only where it does not decide.
func (e *emitter) abbreviation(q *tree.Query, k *tree.SortKey) {
	c := e.common.Collations.Order(k.X).Text
	if c != nil && !k.ByBytes && types.IsText(k.X.Type()) && q.Limit == nil && tree.PlainTargets(q) && !q.Grouping && !q.HasWindow && unindexed(k.X) {
		e.expand(builtin.AbbreviationSQL(c, k.NullsFirst != k.Desc), []tree.Expr{k.X}, 0, false, false)
		e.s(" COLLATE BINARY", map[bool]string{false: ", ", true: " DESC, "}[k.Desc])
	}
}

// unindexed tells whether x can be computed twice, and no index has its order.
func unindexed(x tree.Expr) bool {
	_, column := tree.WithoutCollate(tree.WithoutRelabel(x)).(*tree.Var)
	return !tree.Contains(x, func(y tree.Expr) bool {
		switch y := y.(type) {
		case *tree.Var:
			return y.Entry.Function == nil && (!y.Entry.Plain() || slices.ContainsFunc(y.Entry.Relation.Indexes, func(i *catalog.Index) bool {
				return column && i.HasColumn(y.Entry.Columns[y.Col].Num) || !column && i.HasColumn(0)
			}))
		case *tree.Call:
			return y.Fn.Called() || y.Volatile()
		case *tree.SubLink, *tree.Argument:
			return true
		}
		return false
	})
}

// sameBytes writes before an equality of texts the same under the collation of an index, if that has the column only
// under another one. Under all that are deterministic the same texts are equal.
func (e *emitter) sameBytes(x tree.Expr) {
	o, ok := x.(*tree.Op)
	if !ok || !e.common.Collations.Matter() || !tree.NativeOp(o.Op, "=") || tree.Nondeterministic(o) || e.bare != nil || tree.IsVolatile(o) || tree.HasQuery(o) {
		return
	}
	for i, side := range o.Args {
		v, ok := tree.WithoutCollate(tree.WithoutRelabel(tree.WithoutCollate(side))).(*tree.Var)
		if !ok || !v.Entry.Plain() || !types.IsText(v.OID) || !types.IsText(side.Type()) {
			continue
		}
		var names []string
		for _, index := range v.Entry.Relation.Indexes {
			for _, key := range index.Columns {
				if key.Num == v.Entry.Columns[v.Col].Num && !index.Inverted {
					names = append(names, e.common.Collations.Catalog.KeyOrder(key).Text.Name())
				}
			}
		}
		if names != nil && !slices.Contains(names, o.Op.Order.Text.Name()) {
			e.expand("($1 COLLATE "+cmp.Or(names[0], "BINARY")+" = $2) AND ", []tree.Expr{v, o.Args[1-i]}, 0, false, false)
		}
	}
}
