package ddl

import (
	"cmp"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// bounding is FOR VALUES in the reading.
type bounding struct {
	*Planner
	*catalog.Bound
	written  *ast.PartitionBound
	name     string // of the partition
	parent   *catalog.Relation
	key      []tree.Expr
	siblings []*catalog.Relation
}

// partitionBound reads FOR VALUES, and refuses keys that another partition has.
func (d *Planner) partitionBound(r, parent *catalog.Relation, s *ast.PartitionBound) *catalog.Bound {
	b := bounding{d, &catalog.Bound{Default: s.Default}, s, r.Name, parent, d.partitionKeyOf(parent), d.Edit.Children(parent.OID)}
	var orders []types.Order
	for i, x := range b.key {
		b.Bound.Types, orders = append(b.Bound.Types, x.Type()), append(orders, d.names.Catalog.Order(x.Type(), parent.Key.Columns[i].Collation))
	}
	for i, function := range d.names.Catalog.HashFunctions(parent.Key) {
		if function != 0 {
			b.Bound.Types[i], orders[i] = types.HashedOID, types.Order{}
		}
	}
	b.Orders = types.RowOrder(orders).Fields
	switch by := parent.Key.Strategy; {
	case s.Default && by == catalog.ByHash:
		d.failf(-1, pgerr.InvalidTableDefinition, "a hash-partitioned table may not have a default partition")
	case s.Default && parent.Key.Default != 0:
		d.failf(s.Pos(), pgerr.InvalidObjectDefinition, "partition \"%s\" conflicts with existing default partition \"%s\"", r.Name, d.Edit.Peek(parent.Key.Default).Name)
	case s.Default:
	case by == catalog.ByHash && s.Hash:
		b.hash()
	case by == catalog.ByList && s.In != nil:
		b.list()
	case by == catalog.ByRange && s.From != nil:
		b.span()
	default:
		d.failf(s.Pos(), pgerr.InvalidTableDefinition, "invalid bound specification for a %s partition", parent.Key.StrategyName())
	}
	return b.Bound
}

func (b bounding) overlaps(other *catalog.Relation, pos int) {
	b.failf(pos, pgerr.InvalidObjectDefinition, "partition \"%s\" would overlap partition \"%s\"", b.name, other.Name)
}

func (b bounding) hash() {
	switch b.Modulus, b.Remainder = b.written.Modulus, b.written.Remainder; {
	case b.Modulus <= 0:
		b.failf(-1, pgerr.InvalidTableDefinition, "modulus for hash partition must be an integer value greater than zero")
	case b.Remainder >= b.Modulus:
		b.failf(-1, pgerr.InvalidTableDefinition, "remainder for hash partition must be less than modulus")
	}
	for _, other := range b.siblings {
		if m := other.Bound.Modulus; max(m, b.Modulus)%min(m, b.Modulus) != 0 {
			not := map[bool]string{true: "divisible by", false: "a factor of"}[m < b.Modulus]
			b.fail(-1, pgerr.New(pgerr.InvalidObjectDefinition, "every hash partition modulus must be a factor of the next larger modulus").
				WithDetail("The new modulus %d is not %s %d, the modulus of existing partition \"%s\".", b.Modulus, not, m, other.Name))
		}
	}
	for _, other := range b.siblings {
		if m := min(other.Bound.Modulus, b.Modulus); other.Bound.Remainder%m == b.Remainder%m {
			b.overlaps(other, b.written.Pos())
		}
	}
}

func (b bounding) list() {
	for _, e := range b.written.In {
		key := []catalog.Datum{b.datum(e, 0)}
		for _, other := range b.siblings {
			if other.Bound.Holds(key) {
				b.overlaps(other, e.Pos())
			}
		}
		if !b.Holds(key) {
			b.In = append(b.In, key[0])
		}
	}
}

func (b bounding) span() {
	from, to := b.written.From, b.written.To
	for i, word := range [...]string{"FROM", "TO"} {
		if len([][]ast.Expr{from, to}[i]) != len(b.key) {
			b.failf(-1, pgerr.InvalidTableDefinition, "%s must specify exactly one value per partitioning column", word)
		}
	}
	b.From, b.To = b.end(from), b.end(to)
	at := func(end []ast.Expr, order int) int { return end[max(order, -order, 1)-1].Pos() }
	if order := b.Order(b.From, b.To); order >= 0 {
		show := catalog.Printer{Catalog: b.names.Catalog}
		b.fail(at(from, cmp.Or(order, len(from))), pgerr.New(pgerr.InvalidObjectDefinition, "empty range bound specified for partition \"%s\"", b.name).
			WithDetail("Specified lower bound %s is greater than or equal to upper bound %s.", show.Datums(b.From), show.Datums(b.To)))
	}
	for _, other := range b.siblings {
		switch o := other.Bound; {
		case o.Default || b.Order(b.From, o.To) >= 0 || b.Order(o.From, b.To) >= 0:
		case b.Order(o.From, b.From) <= 0:
			b.overlaps(other, at(from, b.Order(o.From, b.From)))
		default:
			b.overlaps(other, at(to, b.Order(o.From, b.To)))
		}
	}
}

// end reads FROM or TO.
func (b bounding) end(list []ast.Expr) (end []catalog.Datum) {
	for i, e := range list {
		var d catalog.Datum
		if ref, ok := e.(*ast.ColumnRef); ok && len(ref.Names) == 1 {
			d = catalog.Datum{Text: strings.ToUpper(ref.Names[0]), Infinite: map[string]int{"minvalue": -1, "maxvalue": 1}[ref.Names[0]]}
		}
		if d.Infinite == 0 {
			if d = b.datum(e, i); d.Value.IsNull() {
				b.failf(-1, pgerr.InvalidObjectDefinition, "cannot specify NULL in range bound")
			}
		}
		if i > 0 && end[i-1].Infinite != 0 && end[i-1].Infinite != d.Infinite {
			b.failf(e.Pos(), pgerr.DatatypeMismatch, "every bound following %s must also be %[1]s", end[i-1].Text)
		}
		end = append(end, d)
	}
	return end
}

// datum reads a value for column i of the key.
func (b bounding) datum(e ast.Expr, i int) catalog.Datum {
	if ref := findColumnRef(e); ref != nil {
		b.failf(ref.Pos(), pgerr.FeatureNotSupported, "cannot use column reference in partition bound expression")
	}
	oid := b.key[i].Type()
	x, ok := b.analyzer.CoerceTo(tree.WithoutCollate(b.analyzer.ExprIn(&analyze.Scope{}, e, analyze.InPartitionBound)), oid, b.key[i].Mod(), typeconv.Assignment, e.Pos())
	if !ok {
		b.failf(e.Pos(), pgerr.DatatypeMismatch, "specified value cannot be cast to type %s for column \"%s\"", b.names.TypeText(oid), b.parent.KeyTexts()[i])
	}
	d := catalog.Datum{Text: "NULL", Value: b.value(x)}
	if !d.Value.IsNull() {
		d.Text = b.deparse(&tree.Const{Base: tree.Typed(oid, -1, -1), Val: d.Value})
	}
	return d
}

// value is that of a constant, or of casts of one.
func (b bounding) value(x tree.Expr) types.Value {
	if k, ok := x.(*tree.Const); ok && (k.OID != types.UnknownOID || k.Val.IsNull()) {
		return k.Val
	}
	cast, ok := x.(*tree.Cast)
	if !ok {
		b.fail(x.Position(), pgerr.Unsupported("this partition bound is not supported").WithHint("Write it as a constant of the type of the key."))
	}
	v := b.value(cast.X)
	if v.IsNull() || !cast.Run {
		return v
	}
	v, err := types.Cast(cast.X.Type(), cast.OID, cast.Typmod, v, cast.Explicit, b.names.Env)
	b.names.Check(-1, err)
	return v.Clone()
}

// ComputesBounds tells whether a statement has a partition bound that is neither a constant nor a cast of one.
func ComputesBounds(a *analyze.Analyzer, s ast.Stmt) (computes bool) {
	ast.WithBounds(s, func(e ast.Expr) ast.Expr {
		if findColumnRef(e) != nil { // MINVALUE, or an error
			return e
		}
		x := tree.WithoutCollate(a.ExprIn(&analyze.Scope{}, e, analyze.InPartitionBound))
		for cast, ok := x.(*tree.Cast); ok; cast, ok = x.(*tree.Cast) {
			x = cast.X
		}
		_, constant := x.(*tree.Const)
		computes = computes || !constant
		return e
	})
	return computes
}
