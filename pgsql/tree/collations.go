package tree

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// Collations finds those of the expressions of a statement, by PostgreSQL's rules (parse_collate.c).
// https://www.postgresql.org/docs/15/collation.html#COLLATION-CONCEPTS
//
// Analysis gives each operator and call the collation of its operands (builtin.Collating). Keys of sorts and groups
// are asked about when they are written.
type Collations struct {
	Catalog *catalog.Catalog
	// Named tells that one is, or that a column has another than its type. Else all texts have the database's.
	Named bool
	// Conflict raises the error for two that COLLATE gives the operands of an expression.
	Conflict func(first, second Derived)

	columns map[columnKey]Derived // that were looked at
	carried map[columnKey]bool
}

// Rank says how a collation came about; the higher one wins.
type Rank uint8

// Ranks.
const (
	NoCollation Rank = iota
	Implicit         // of a column, or of a type
	Mixed            // of two columns that differ
	Explicit         // COLLATE
)

// Derived is the collation that an expression has.
type Derived struct {
	Rank  Rank
	OID   uint32
	Other uint32 // where mixed
	Pos   int    // of the expression that has it; where mixed, of the second one
}

// AsColumn is the collation of a column over the expression: a mixed one is none.
func (c Derived) AsColumn() Derived {
	if c.Rank == Mixed || c.Rank == NoCollation {
		return Derived{}
	}
	return Derived{Rank: Implicit, OID: c.OID}
}

// columnKey is a column of a range table entry.
type columnKey struct {
	entry *Entry
	col   int
}

// Collatable tells whether values of the type have a collation.
func Collatable(oid types.OID) bool { return catalog.TypeCollation(oid) != 0 }

// Matter tells whether any text of the statement may compare otherwise than under C.
func (k *Collations) Matter() bool {
	return k.Named || k.Catalog != nil && !k.Catalog.Locale(catalog.DefaultCollationOID).IsC()
}

// Merge puts the collations of two operands together.
func (k *Collations) Merge(c, d Derived) Derived {
	switch {
	case d.Rank > c.Rank:
		return d
	case d.Rank < c.Rank || c.OID == d.OID || c.Rank == NoCollation || c.Rank == Mixed:
		return c
	case c.Rank == Explicit:
		k.Conflict(c, d)
	case c.OID == catalog.DefaultCollationOID:
		return d
	case d.OID == catalog.DefaultCollationOID:
		return c
	}
	return Derived{Rank: Mixed, OID: c.OID, Other: d.OID, Pos: d.Pos}
}

// Of returns the collation that some expressions agree on. Any of them may be nil.
func (k *Collations) Of(xs ...Expr) (c Derived) {
	for _, x := range xs {
		if x != nil && Collatable(x.Type()) {
			c = k.Merge(c, k.of(x))
		}
	}
	return c
}

// OfColumn is for a column of an entry that has no query, and gives the values of x.
func (k *Collations) OfColumn(x Expr) uint32 {
	if !k.Named {
		return 0
	}
	return k.Of(x).AsColumn().OID
}

func (k *Collations) of(x Expr) Derived {
	own := Derived{Rank: Implicit, OID: catalog.TypeCollation(x.Type()), Pos: x.Position()}
	switch x := x.(type) {
	case *Collate:
		if own.OID = x.Collation; !x.Implicit {
			own.Rank = Explicit
		}
		return own
	case *Var:
		c := k.column(x.Entry, x.Col, own)
		c.Pos = x.Pos
		return c
	case *SubLink:
		return k.Output(x.Query, 0).AsColumn()
	case *SubVar:
		own.OID = cmp.Or(x.Collation, own.OID)
		return own
	case *Let:
		return k.Of(x.X)
	case *CaseTest:
		return k.Of(x.Of.Arg).AsColumn()
	case *FieldSelect:
		if r := k.Catalog.Composite(x.X.Type()); r != nil {
			own.OID = r.LiveColumns()[x.Field].Collation
		}
		return own
	case *Checked:
		if t := k.Catalog.Declared(x.Domain); t != nil && t.Collation != 0 && t.Collation != own.OID {
			own.OID = t.Collation
			return own
		}
	}
	if operands := k.Operands(x); operands.Rank != NoCollation {
		return operands
	}
	return own
}

// Operands is the collation that the operands of x agree on.
func (k *Collations) Operands(x Expr) (c Derived) {
	switch x := x.(type) {
	case *Aggregate: // what it is sorted by does not count, nor a window or a condition
		return k.Merge(k.Of(x.Direct...), k.Of(x.Args...))
	case *WindowCall:
		return k.Of(x.Args...)
	case *Case:
		for _, w := range x.Whens {
			c = k.Merge(c, k.Of(w.Then))
		}
		return k.Merge(c, k.Of(x.Else))
	}
	for i := 0; x.Operand(i) != nil; i++ {
		c = k.Merge(c, k.Of(*x.Operand(i)))
	}
	return c
}

// column is what a column has; own is the collation of its type. Each is looked at once: queries may be nested deeply.
func (k *Collations) column(r *Entry, col int, own Derived) Derived {
	key := columnKey{r, col}
	c, known := k.columns[key]
	if known {
		return c
	}
	switch q := giving(r); {
	case r.Columns[col].Collation != 0:
		c = Derived{Rank: Implicit, OID: r.Columns[col].Collation}
	case q != nil:
		c = k.Output(q, col).AsColumn()
	case r.Relation != nil:
		c = Derived{Rank: Implicit, OID: cmp.Or(cmp.Or(r.Relation.ColumnByNum(r.Columns[col].Num), &catalog.Column{}).Collation, own.OID)}
	case r.Function != nil:
		c = cmp.Or(k.ofCall(r.Function.Calls, col).AsColumn(), own)
	default:
		c = own
	}
	if k.columns == nil {
		k.columns = map[columnKey]Derived{}
	}
	k.columns[key] = c
	return c
}

// giving returns the query whose columns an entry has, or nil. Of a recursive one that is the term which is not.
func giving(r *Entry) *Query {
	switch q := r.Source(); {
	case q != nil && r.CTE != nil && r.CTE.Recursive:
		return q.Left
	case q == nil && r.Kind == SubqueryEntry && r.Owner != nil && r.Owner.Query != nil && (r.Owner.Query.Op != ast.SetOpNone || r.Owner.Query.Values != nil):
		return r.Owner.Query
	default:
		return q
	}
}

// ofCall is the collation of a column of some functions in FROM.
func (k *Collations) ofCall(calls []Expr, col int) Derived {
	for _, call := range calls {
		if col -= len(CallColumns(call, "")); col < 0 {
			return cmp.Or(k.Of(call), k.Operands(call))
		}
	}
	return Derived{}
}

// Output is the collation of an output column of a query.
func (k *Collations) Output(q *Query, col int) (c Derived) {
	if q.Op != ast.SetOpNone {
		return k.Merge(k.Output(q.Left, col), k.Output(q.Right, col))
	}
	return k.Of(outputs(q, col)...)
}

// outputs are the expressions that give a column of a query its values.
func outputs(q *Query, col int) (all []Expr) {
	switch t := q.Output(col); {
	case q.Op != ast.SetOpNone:
		return append(outputs(q.Left, col), outputs(q.Right, col)...)
	case q.Values != nil:
		for _, row := range q.Values {
			all = append(all, row[min(col, len(row)-1)])
		}
	case t != nil:
		all = append(all, t.X)
	}
	return all
}

// Order returns the order in which some expressions of one type compare.
func (k *Collations) Order(xs ...Expr) types.Order {
	oid := xs[0].Type()
	switch composite := types.IsComposite(cmp.Or(types.ElemOf(oid), oid)); {
	case composite && k.Catalog != nil:
		return k.Catalog.Order(oid, 0)
	case !k.Matter():
		return types.Order{}
	case oid == types.RecordOID || oid == types.RecordArrayOID:
		return k.rowOrder(xs)
	}
	return k.Catalog.Order(oid, k.Of(xs...).AsColumn().OID)
}

// rowOrder is that of the first row whose fields are known. Without one all texts have the database's collation.
func (k *Collations) rowOrder(xs []Expr) types.Order {
	for _, x := range xs {
		if v, ok := x.(*Var); ok && giving(v.Entry) != nil {
			x = append(outputs(giving(v.Entry), v.Col), x)[0]
		}
		if row, ok := x.(*Row); ok {
			fields := make([]types.Order, len(row.Args))
			for i, f := range row.Args {
				fields[i] = k.Order(f)
			}
			return types.RowOrder(fields)
		}
	}
	return k.Catalog.Order(types.TextOID, catalog.DefaultCollationOID)
}

// SQLite returns the collation that SQLite is to be told for a comparison of some expressions, "" for none.
//
// SQLite derives collations by rules of its own, from the declarations of columns and from any COLLATE within an operand.
// So a comparison by bytes is named, too, where such a one is within. That depends on the expressions alone: an index
// serves only an expression that is written as its own was.
func (k *Collations) SQLite(xs ...Expr) string {
	oid := xs[0].Type()
	if !k.Matter() {
		return types.Collation(oid)
	}
	name := k.Order(xs...).Collation(oid)
	if name == "" && types.StrictDecl(oid) == "TEXT" && slices.ContainsFunc(xs, k.carries) {
		return "BINARY"
	}
	return name
}

// carries tells whether SQLite may find the collation of a locale in x.
func (k *Collations) carries(x Expr) bool {
	return Contains(x, func(y Expr) bool {
		switch y := y.(type) {
		case *Var:
			return k.columnCarries(y)
		case *Op:
			return y.Op.Order.Collated()
		case *ArrayOp:
			return y.Op.Order.Collated()
		case *Distinct:
			return y.Op.Order.Collated()
		case *NullIf:
			return y.Op.Order.Collated()
		case *SubLink:
			return true
		case *RowCompare, *Choice, *Aggregate, *WindowCall:
			return k.Catalog.Locale(k.Operands(y).OID).Collation() != nil
		case *SubVar:
			return y.Collation != 0
		case *Argument:
			return Collatable(y.OID)
		}
		return false
	})
}

func (k *Collations) columnCarries(v *Var) bool {
	key := columnKey{v.Entry, v.Col}
	carries, known := k.carried[key]
	if known {
		return carries
	}
	if k.carried == nil {
		k.carried = map[columnKey]bool{}
	}
	k.carried[key] = false // for a recursive query
	q := giving(v.Entry)
	k.carried[key] = Collatable(v.OID) && (k.Order(v).Collated() || q != nil && slices.ContainsFunc(outputs(q, v.Col), k.carries))
	return k.carried[key]
}

// Nondeterministic tells whether x is a comparison for which texts may be equal that differ.
func Nondeterministic(x Expr) bool {
	o, ok := x.(*Op)
	return ok && !o.Op.Order.Deterministic()
}
