package analyze

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// comparesByFields tells whether the equality of two rows is spelled out. PostgreSQL asks for the operator of a field only when it gets there,
// unless both rows are written with ROW. So rows with a field such as json are compared as values.
func (a *Analyzer) comparesByFields(l, r *tree.Row) bool {
	lacksEquality := func(x tree.Expr) bool { return a.names.Unordered(x.Type()) }
	return !l.OfTrigger() && !a.staysWhole(l) && !a.staysWhole(r) && (l.Written() && r.Written() || !slices.ContainsFunc(l.Args, lacksEquality))
}

// distinctRows is IS [NOT] DISTINCT FROM over rows. A NULL is distinct from a row of NULLs.
func (a *Analyzer) distinctRows(l, r *tree.Row, not bool, pos int) tree.Expr {
	x := a.distinctFields(l, r, not, pos)
	if left, right := isMissing(l), isMissing(r); left != nil || right != nil {
		never := constant(types.BoolOID, types.BoolValue(false))
		x.Args = append(x.Args, a.makeDistinct(cmp.Or[tree.Expr](left, never), cmp.Or[tree.Expr](right, never), not, pos))
	}
	return x
}

// equalRows is = or <> for two whole rows, in whose fields NULLs are equal (record_eq).
func (a *Analyzer) equalRows(l, r *tree.Row, equal bool, pos int) tree.Expr {
	x := &tree.Case{Base: tree.TypedBool(pos), Else: a.distinctFields(l, r, equal, pos)}
	for _, row := range []*tree.Row{l, r} {
		if missing := isMissing(row); missing != nil {
			x.Whens = append(x.Whens, tree.When{When: missing, Then: constant(types.BoolOID, types.Value{})})
		}
	}
	if x.Whens == nil {
		return x.Else
	}
	return x
}

func (a *Analyzer) distinctFields(l, r *tree.Row, not bool, pos int) *tree.Bool {
	if len(l.Args) != len(r.Args) {
		a.failf(pos, pgerr.SyntaxError, "unequal number of entries in row expressions")
	}
	x := &tree.Bool{Base: tree.TypedBool(pos), Kind: tree.Or}
	if not {
		x.Kind = tree.And
	}
	left, right := asWritten(l), asWritten(r)
	for i := range left {
		x.Args = append(x.Args, a.makeDistinct(left[i], right[i], not, pos))
	}
	return x
}

// isMissing returns the test of whether a row is NULL as a whole, or nil for one that never is.
func isMissing(row *tree.Row) tree.Expr {
	if row.Column == nil && !row.Optional {
		return nil
	}
	return &tree.NullTest{Base: tree.TypedBool(row.Pos), X: cmp.Or(row.Column, row.Present)}
}

// compareRows is PostgreSQL's make_row_comparison_op.
func (a *Analyzer) compareRows(name ast.Operator, left, right []tree.Expr, pos int) tree.Expr {
	if len(left) != len(right) {
		a.failf(pos, pgerr.SyntaxError, "unequal number of entries in row expressions")
	}
	if len(left) == 0 {
		a.failf(pos, pgerr.FeatureNotSupported, "cannot compare rows of zero length")
	}
	parts := make([]tree.Expr, len(left))
	for i := range left {
		parts[i] = a.makeOp(name, left[i], right[i], pos)
		if parts[i].Type() != types.BoolOID {
			a.failf(pos, pgerr.DatatypeMismatch, "row comparison operator must yield type boolean, not type %s", a.names.TypeText(parts[i].Type()))
		}
	}
	switch {
	case len(parts) == 1:
		return parts[0]
	case name.Name == "=":
		return &tree.Bool{Base: tree.TypedBool(pos), Kind: tree.And, Args: parts}
	case name.Name == "<>":
		return &tree.Bool{Base: tree.TypedBool(pos), Kind: tree.Or, Args: parts}
	}
	a.checkOrdering(name.Name, pos)
	if slices.ContainsFunc(parts, func(x tree.Expr) bool { o, ok := x.(*tree.Op); return !ok || !a.prints && !tree.IsComparison(o.Op) }) {
		return a.fieldOrder(name.Name, left, right, pos)
	}
	return rowOrder(name.Name, parts, pos)
}

// checkOrdering refuses an operator by which rows have no order.
func (a *Analyzer) checkOrdering(op string, pos int) {
	if op != "<" && op != "<=" && op != ">" && op != ">=" {
		a.fail(pos, pgerr.New(pgerr.FeatureNotSupported, "could not determine interpretation of row comparison operator %s", op).
			WithHint("Row comparison operators must be associated with btree operator families."))
	}
}

// rowOrder builds the node of an ordering comparison from the comparisons of the fields, which are SQLite's own.
func rowOrder(op string, parts []tree.Expr, pos int) tree.Expr {
	x := &tree.RowCompare{Base: tree.TypedBool(pos), Op: op}
	for _, p := range parts {
		o := p.(*tree.Op)
		x.Ops = append(x.Ops, o.Op)
		x.Left = append(x.Left, o.Args[0])
		x.Right = append(x.Right, o.Args[1])
	}
	return x
}

// fieldOrder spells such a comparison out, for other operators: the first fields that are not equal decide.
func (a *Analyzer) fieldOrder(op string, left, right []tree.Expr, pos int) tree.Expr {
	if len(left) == 1 {
		return a.makeOp(ast.Operator{Name: op}, left[0], right[0], pos)
	}
	before := a.makeOp(ast.Operator{Name: op[:1]}, left[0], right[0], pos)
	equal := a.makeOp(ast.Operator{Name: "="}, left[0], right[0], pos)
	return &tree.Bool{Base: tree.TypedBool(pos), Kind: tree.Or, Args: []tree.Expr{before, tree.Both(equal, a.fieldOrder(op, left[1:], right[1:], pos))}}
}

// linkOrder finds the equalities that the ordering of a row and those of a sub-query needs, unless SQLite can compare them as rows.
func (a *Analyzer) linkOrder(link *tree.SubLink, pos int) {
	a.checkOrdering(link.OpName, pos)
	if !slices.ContainsFunc(link.Ops, func(op *builtin.Operator) bool { return !tree.IsComparison(op) }) {
		return
	}
	for i, test := range link.Tests[:len(link.Tests)-1] {
		equal, ok := a.makeOp(ast.Operator{Name: "="}, test, link.Compared[i], pos).(*tree.Op)
		if !ok || link.Ops[i].Declared() {
			a.fail(pos, pgerr.Unsupported("this comparison of rows is not supported").WithHint("Compare their fields one by one."))
		}
		link.Equals = append(link.Equals, equal.Op)
	}
}

// linkTests resolves the comparisons of an ANY, ALL or IN sub-query.
func (a *Analyzer) linkTests(link *tree.SubLink, name ast.Operator, left []tree.Expr, cols []*tree.Target, pos int) {
	link.Tests = make([]tree.Expr, len(left))
	link.Ops = make([]*builtin.Operator, len(left))
	link.Compared = make([]tree.Expr, len(left))
	for i := range left {
		col := &tree.SubVar{Base: tree.Typed(cols[i].X.Type(), cols[i].X.Mod(), pos), Col: i}
		if tree.Collatable(col.OID) && a.Collations().Matter() {
			col.Collation = a.Collations().Output(link.Query, i).AsColumn().OID
		}
		x := a.makeOp(name, left[i], col, pos)
		if call, ok := x.(*tree.Call); ok && call.Operator != nil {
			x = a.FinishOp(call.Operator, call.Args, pos)
		}
		o, ok := x.(*tree.Op)
		if !ok || x.Type() != types.BoolOID {
			a.failf(pos, pgerr.DatatypeMismatch, "row comparison operator must yield type boolean, not type %s", a.names.TypeText(x.Type()))
		}
		link.Tests[i], link.Ops[i], link.Compared[i] = o.Args[0], o.Op, o.Args[1]
	}
	if len(left) > 1 && name.Name != "=" && name.Name != "<>" {
		a.linkOrder(link, pos)
	}
}

// rowIn is row [NOT] IN (list). rows has that row for each item.
func (a *Analyzer) rowIn(rows, list []tree.Expr, e *ast.InExpr) tree.Expr {
	x := &tree.Bool{Base: tree.TypedBool(e.Pos()), Kind: tree.Or}
	for i, item := range list {
		x.Args = append(x.Args, a.makeOp(ast.Operator{Name: "="}, rows[i], item, e.Pos()))
	}
	var result tree.Expr = x
	if len(x.Args) == 1 {
		result = x.Args[0]
	}
	if e.Not {
		result = &tree.Bool{Base: tree.TypedBool(e.Pos()), Kind: tree.Not, Args: []tree.Expr{result}}
	}
	return result
}
