package analyze

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file finds the collations of expressions, and refuses what PostgreSQL does.
//
// All text compares by bytes, whatever its collation is called. What a collation still
// decides is whether a statement is right: PostgreSQL refuses to compare text of two
// collations unless COLLATE says which one counts (parse_collate.c). That is looked at
// only where a statement names a collation or reads a column with one of its own.

// Collator finds the collations of the expressions of a statement.
type Collator struct {
	names   *lookup.Names
	named   bool                    // a collation is, or a column has another than its type
	columns map[columnKey]collation // that were looked at
}

// collationRank says how a collation came about; the higher one wins.
type collationRank uint8

const (
	noCollation       collationRank = iota
	implicitCollation               // of a column, or of a type
	mixedCollation                  // of two columns that differ
	explicitCollation               // COLLATE
)

// collation is what an expression has.
type collation struct {
	rank  collationRank
	oid   uint32
	other uint32 // where mixed
	pos   int    // of the expression that has it; where mixed, of the second one
}

// Collatable tells whether values of the type have a collation.
func Collatable(oid types.OID) bool { return typeCollation(oid) != 0 }

// typeCollation is the collation of a type; an array has that of its elements.
func typeCollation(oid types.OID) uint32 {
	if elem := types.ElemOf(oid); elem != 0 {
		oid = elem
	}
	return catalog.TypeCollation(oid)
}

// merge puts the collations of two operands together.
func (k *Collator) merge(c, d collation) collation {
	switch {
	case d.rank > c.rank:
		return d
	case d.rank < c.rank || c.oid == d.oid || c.rank == noCollation || c.rank == mixedCollation:
		return c
	case c.rank == explicitCollation:
		k.names.Failf(d.pos, pgerr.CollationMismatch, "collation mismatch between explicit collations \"%s\" and \"%s\"",
			catalog.CollationName(c.oid), catalog.CollationName(d.oid))
	case c.oid == catalog.DefaultCollationOID:
		return d
	case d.oid == catalog.DefaultCollationOID:
		return c
	}
	return collation{rank: mixedCollation, oid: c.oid, other: d.oid, pos: d.pos}
}

// collationOf returns the collation of an expression.
func (k *Collator) collationOf(x tree.Expr) collation {
	own := collation{pos: x.Position()}
	if own.oid = typeCollation(x.Type()); own.oid != 0 {
		own.rank = implicitCollation
	}
	switch x := x.(type) {
	case *tree.Collate:
		k.collationOf(x.X)
		return collation{rank: explicitCollation, oid: x.Collation, pos: x.Pos}
	case *tree.Var:
		if own.rank == noCollation {
			return own
		}
		c := k.columnCollation(x.Entry, x.Col, own)
		c.pos = x.Pos
		return c
	case *tree.SubLink:
		if cols := x.Query.Visible(); x.Kind != ast.ExistsSubLink && len(cols) > 0 && own.rank != noCollation {
			return asColumn(k.collationOf(cols[0].X))
		}
		return own
	}
	operands := k.operandCollation(x)
	if own.rank == noCollation || operands.rank == noCollation {
		return own
	}
	return operands
}

// operandCollation is the collation that the operands of x agree on.
func (k *Collator) operandCollation(x tree.Expr) collation {
	c := collation{}
	add := func(ys ...tree.Expr) {
		for _, y := range ys {
			if y != nil {
				c = k.merge(c, k.collationOf(y))
			}
		}
	}
	switch x := x.(type) {
	case *tree.Aggregate: // what it is sorted by does not count, nor a window or a condition
		add(x.Direct...)
		add(x.Args...)
		return c
	case *tree.WindowCall:
		add(x.Args...)
		return c
	case *tree.Case:
		for _, w := range x.Whens {
			add(w.Then)
		}
		add(x.Else)
		return c
	}
	tree.Walk(x, func(y tree.Expr) bool {
		if y == x {
			return true
		}
		add(y)
		return false
	})
	return c
}

// asColumn is the collation of a column over an expression: a mixed one is none.
func asColumn(c collation) collation {
	if c.rank == mixedCollation || c.rank == noCollation {
		return collation{}
	}
	return collation{rank: implicitCollation, oid: c.oid}
}

// columnCollation is what a column has; own is the collation of its type. Each column
// is looked at once: queries may be nested deeply.
func (k *Collator) columnCollation(r *tree.Entry, col int, own collation) collation {
	key := columnKey{r, col}
	if c, ok := k.columns[key]; ok {
		return c
	}
	if k.columns == nil {
		k.columns = map[columnKey]collation{}
	}
	k.columns[key] = k.readColumnCollation(r, col, own)
	return k.columns[key]
}

// columnKey is a column of a range table entry.
type columnKey struct {
	rte *tree.Entry
	col int
}

func (k *Collator) readColumnCollation(r *tree.Entry, col int, own collation) collation {
	switch {
	case r.Relation != nil && r.Query == nil:
		if c := r.Relation.ColumnByNum(r.Columns[col].Num); c != nil && c.Collation != 0 {
			own.oid = c.Collation
		}
		return own
	case r.Kind == tree.CTEEntry && r.CTE.Recursive && r.CTE.Query != nil:
		return asColumn(k.output(r.CTE.Query.Left, col)) // the term that is not recursive
	case r.Kind == tree.CTEEntry && r.CTE.Query != nil:
		return asColumn(k.output(r.CTE.Query, col))
	case r.Kind == tree.SubqueryEntry && r.Query != nil:
		return asColumn(k.output(r.Query, col))
	case r.Kind == tree.SubqueryEntry && r.Owner != nil && r.Owner.Query != nil:
		return asColumn(k.output(r.Owner.Query, col)) // of a set operation or VALUES
	}
	return own
}

// output is the collation of an output column of a query.
func (k *Collator) output(q *tree.Query, col int) (c collation) {
	switch {
	case q.Op != ast.SetOpNone:
		return k.merge(k.output(q.Left, col), k.output(q.Right, col))
	case q.Values != nil:
		for _, row := range q.Values {
			c = k.merge(c, k.collationOf(row[col]))
		}
		return c
	}
	if t := q.Output(col); t != nil {
		return k.collationOf(t.X)
	}
	return c
}

// check raises the errors of collations that do not fit together in the
// expressions of a query.
func (k *Collator) check(q *tree.Query) {
	if !k.named {
		return
	}
	if q.Op != ast.SetOpNone && (q.Op != ast.Union || !q.All) {
		for i := range q.Left.Visible() {
			k.noMixed(k.output(q, i))
		}
	}
	for i := range q.Order {
		k.checkSortCollation(q.Order[i].X)
	}
	for _, x := range slices.Concat(q.Group, q.On) {
		k.checkSortCollation(x)
	}
	for i := range q.Targets {
		k.checkExprCollations(q.Targets[i].X, "string comparison")
	}
	for _, x := range []tree.Expr{q.Where, q.Having} {
		if x != nil {
			k.checkExprCollations(x, "string comparison")
		}
	}
	for _, item := range q.From {
		k.checkJoinCollations(item)
	}
}

func (k *Collator) checkJoinCollations(item tree.FromItem) {
	if j, ok := item.(*tree.Join); ok {
		k.checkJoinCollations(j.Left)
		k.checkJoinCollations(j.Right)
		if j.On != nil {
			k.checkExprCollations(j.On, "string hashing")
		}
	}
}

// noMixed raises 42P21 for a mixed collation where one must be known.
func (k *Collator) noMixed(c collation) {
	if c.rank == mixedCollation {
		k.names.Fail(c.pos, pgerr.New(pgerr.CollationMismatch, "collation mismatch between implicit collations \"%s\" and \"%s\"",
			catalog.CollationName(c.oid), catalog.CollationName(c.other)).
			WithHint("You can choose the collation by applying the COLLATE clause to one or both expressions."))
	}
}

func (k *Collator) checkSortCollation(x tree.Expr) {
	c := k.collationOf(x)
	k.noMixed(c)
	if c.rank == noCollation && Collatable(x.Type()) {
		k.indeterminateCollation("string comparison")
	}
}

func (k *Collator) indeterminateCollation(what string) {
	k.names.Fail(-1, pgerr.New(pgerr.IndeterminateCollation, "could not determine which collation to use for %s", what).
		WithHint("Use the COLLATE clause to set the collation explicitly."))
}

// checkExprCollations looks at all that compares text within x; what names it in the
// error.
func (k *Collator) checkExprCollations(x tree.Expr, what string) {
	k.collationOf(x)
	tree.Walk(x, func(y tree.Expr) bool {
		switch y := y.(type) {
		case *tree.Op:
			if tree.IsComparison(y.Op) && Collatable(y.Args[0].Type()) {
				k.checkCompared(y, what)
			}
		case *tree.Distinct, *tree.NullIf:
			k.checkCompared(y, what)
		case *tree.Aggregate:
			for i := range y.Order {
				k.checkSortCollation(y.Order[i].X)
			}
		case *tree.SubLink:
			for i, test := range y.Tests {
				cols := y.Query.Visible()
				c := k.merge(k.collationOf(test), asColumn(k.collationOf(cols[i].X)))
				if c.rank == mixedCollation {
					k.indeterminateCollation("string hashing")
				}
			}
			return false // its query was looked at by itself
		}
		return true
	})
}

func (k *Collator) checkCompared(x tree.Expr, what string) {
	if k.operandCollation(x).rank == mixedCollation {
		k.indeterminateCollation(what)
	}
}

// collationFor is COLLATION FOR (x): the name, or NULL where x has none.
func (k *Collator) collationFor(x tree.Expr, pos int) tree.Expr {
	result := &tree.Const{Base: tree.Typed(types.TextOID, -1, pos)}
	if c := k.collationOf(x); c.rank == implicitCollation || c.rank == explicitCollation {
		result.Val = types.TextValue(catalog.QuoteIdent(catalog.CollationName(c.oid)))
	}
	return result
}

// ColumnName is the COLLATE clause of a column that is made for x; nil where
// that of its type does.
func (k *Collator) ColumnName(x tree.Expr, name string) []string {
	if !k.named || !Collatable(x.Type()) {
		return nil
	}
	c := asColumn(k.collationOf(x))
	switch c.oid {
	case 0:
		k.names.Fail(-1, pgerr.New(pgerr.IndeterminateCollation, "no collation was derived for column \"%s\" with collatable type %s", name,
			types.FormatType(x.Type(), x.Mod())).WithHint("Use the COLLATE clause to set the collation explicitly."))
	case typeCollation(x.Type()):
		return nil
	}
	return []string{catalog.CollationName(c.oid)}
}
