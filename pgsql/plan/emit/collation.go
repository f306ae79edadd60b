package emit

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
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

// collate writes the COLLATE that x compares under. Columns of stored relations have that of their type already.
func (e *emitter) collate(x tree.Expr) {
	c := e.common.Collations.SQLite(x)
	if v, ok := x.(*tree.Var); ok && v.Entry.Kind == tree.RelationEntry && e.bare != v.Entry && c == types.Collation(v.OID) {
		return
	}
	e.collation(c)
}

// comparedBy writes x as the left operand of an operator that is SQLite's own.
func (e *emitter) comparedBy(op *builtin.Operator, x tree.Expr) {
	if e.expr(x); op != nil && op.Collation != "" {
		e.collation(op.Collation)
	} else if types.IsCaseless(x.Type()) { // that of a column would yield to the COLLATE of a cast to text on the right
		e.collation(e.common.Collations.SQLite(x))
	} else {
		e.collate(x)
	}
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
