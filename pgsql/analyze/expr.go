package analyze

import (
	"unsafe"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// ExprIn analyzes an expression that stands in the given clause.
func (a *Analyzer) ExprIn(s *Scope, e ast.Expr, c Clause) tree.Expr {
	saved := s.clause
	s.clause = c
	x := a.expr(s, e)
	s.clause = saved
	return x
}

// expr analyzes an expression.
func (a *Analyzer) expr(s *Scope, e ast.Expr) tree.Expr {
	a.names.Enter(e.Pos())
	calls := a.operands.calls
	x := a.exprNode(s, e)
	if a.operands.calls != calls {
		x = a.once(x)
	}
	a.names.Leave()
	return x
}

func (a *Analyzer) exprNode(s *Scope, e ast.Expr) tree.Expr {
	switch e := e.(type) {
	case *ast.Const:
		return a.constant(e)
	case *ast.ColumnRef:
		if e.Star {
			return a.named(a.wholeRowRef(s, e))
		}
		return a.named(a.columnRef(s, e))
	case *ast.ParamRef:
		if a.names.Options.Variables != nil {
			return a.numbered(e)
		}
		return a.param(e)
	case *ast.BinaryExpr:
		return a.binary(s, e)
	case *ast.UnaryExpr:
		return a.unary(s, e)
	case *ast.BoolExpr:
		return a.boolean(s, e)
	case *ast.NotExpr:
		x := a.CoerceBool(a.expr(s, e.X), "NOT")
		return &tree.Bool{Base: tree.TypedBool(e.Pos()), Kind: tree.Not, Args: []tree.Expr{x}}
	case *ast.NullTest:
		return a.nullTest(s, e)
	case *ast.BooleanTest:
		return &tree.BoolTest{Base: tree.TypedBool(e.Pos()), X: a.CoerceBool(a.expr(s, e.X), boolTestName(e)), Kind: e.Kind, Not: e.Not}
	case *ast.DistinctExpr:
		return a.distinct(s, e)
	case *ast.InExpr:
		return a.in(s, e)
	case *ast.BetweenExpr:
		return a.between(s, e)
	case *ast.LikeExpr:
		return a.like(s, e)
	case *ast.ScalarArrayExpr:
		return a.scalarArray(s, e)
	case *ast.SubLink:
		return a.subLink(s, e)
	case *ast.CaseExpr:
		return a.caseExpr(s, e)
	case *ast.CoalesceExpr:
		return a.list(s, tree.Coalesce, "COALESCE", e.Args, e.Pos())
	case *ast.NullIfExpr:
		return a.nullIf(s, e)
	case *ast.MinMaxExpr:
		if e.Least {
			return a.list(s, tree.Least, "LEAST", e.Args, e.Pos())
		}
		return a.list(s, tree.Greatest, "GREATEST", e.Args, e.Pos())
	case *ast.TypeCast:
		return a.typeCast(s, e)
	case *ast.CollateExpr:
		return a.collate(s, e)
	case *ast.FuncCall:
		return a.call(s, e)
	case *ast.SQLValueFunction:
		return a.valueFunction(s, e)
	}
	return a.rareExpr(s, e)
}

// rareExpr analyzes the nodes that are not on the common path.
func (a *Analyzer) rareExpr(s *Scope, e ast.Expr) tree.Expr {
	xml := xmlBuilder{Analyzer: a, operand: func(e ast.Expr) tree.Expr { return a.expr(s, e) }}
	switch e := e.(type) {
	case *ast.RowExpr:
		row := &tree.Row{Base: tree.Typed(types.RecordOID, -1, e.Pos())}
		for _, x := range a.exprList(s, e.Args) {
			row.Untyped = append(row.Untyped, x.Type() == types.UnknownOID)
			if p, ok := x.(*tree.Param); ok && p.OID == types.UnknownOID {
				a.Params[p.Num-1].inRow = true // what the row is compared with or converted to may tell
			} else {
				x = a.ResolveUnknown(x)
			}
			row.Args = append(row.Args, x)
		}
		return row
	case *ast.ArrayExpr:
		return a.array(s, e)
	case *ast.IndirectionExpr:
		if e.Assigned != nil {
			return a.assignedPart(s, e)
		}
		return a.indirection(s, e)
	case *ast.SetToDefault:
		a.failf(e.Pos(), pgerr.SyntaxError, "DEFAULT is not allowed in this context")
	case *ast.GroupingFunc:
		return a.grouping(s, e)
	case *ast.XMLExpr:
		return xml.build(e)
	case *ast.XMLSerialize:
		return xml.serialize(e)
	case *ast.JSONTest:
		return a.jsonTest(s, e)
	case *ast.NamedArg:
		a.failf(e.Pos(), pgerr.SyntaxError, "named argument is not allowed here")
	}
	a.fail(e.Pos(), pgerr.Unsupported("expression %T is not supported", e))
	return nil
}

// exprList analyzes expressions; t.* among them is expanded.
func (a *Analyzer) exprList(s *Scope, list []ast.Expr) []tree.Expr {
	out := make([]tree.Expr, 0, len(list))
	for _, e := range list {
		if ref, ok := e.(*ast.ColumnRef); ok && ref.Star {
			for _, t := range a.expandStar(s, ref) {
				out = append(out, t.X)
			}
			continue
		}
		out = append(out, a.expr(s, e))
	}
	return out
}

// valueOrDefault analyzes what INSERT or UPDATE gives a column.
func (a *Analyzer) valueOrDefault(s *Scope, e ast.Expr) tree.Expr {
	if _, ok := e.(*ast.SetToDefault); ok {
		return &tree.Default{Base: tree.Typed(types.UnknownOID, -1, e.Pos())}
	}
	return a.expr(s, e)
}

// exprsOrDefault is exprList for such values.
func (a *Analyzer) exprsOrDefault(s *Scope, list []ast.Expr) []tree.Expr {
	out := make([]tree.Expr, 0, len(list))
	for i, e := range list {
		if ref, ok := e.(*ast.ColumnRef); ok && ref.Star {
			out = append(out, a.exprList(s, list[i:i+1])...)
			continue
		}
		out = append(out, a.valueOrDefault(s, e))
	}
	return out
}

// constant gives a literal its type.
func (a *Analyzer) constant(c *ast.Const) tree.Expr {
	x := &tree.Const{Base: tree.Typed(types.UnknownOID, -1, c.Pos())}
	switch c.Kind {
	case ast.ConstNull:
	case ast.ConstBool:
		x.OID, x.Val = types.BoolOID, types.BoolValue(c.Bool())
	case ast.ConstInt4:
		x.OID, x.Val = types.Int4OID, types.IntValue(c.Int)
	case ast.ConstInt8:
		x.OID, x.Val = types.Int8OID, types.IntValue(c.Int)
	case ast.ConstNumeric:
		v, err := types.ParseText(types.NumericOID, -1, []byte(c.Text), a.names.Options.Literals)
		a.names.Check(c.Pos(), err)
		x.OID, x.Val = types.NumericOID, v.Clone()
	case ast.ConstString:
		x.Val = literalText(c.Text)
	case ast.ConstBitString:
		v, err := types.ParseText(types.BitOID, -1, []byte(c.Text), a.names.Env)
		a.names.Check(c.Pos(), err)
		x.OID, x.Val = types.BitOID, v.Clone()
	}
	return x
}

// longLiteralBytes is the length from which a string constant is not copied out of its statement.
const longLiteralBytes = 4 << 10

// literalText is the value of a string constant. Nobody changes the bytes of a constant, so a long one can share them.
func literalText(text string) types.Value {
	if len(text) < longLiteralBytes {
		return types.TextValue(text)
	}
	return types.TextBytes(unsafe.Slice(unsafe.StringData(text), len(text)))
}

// param is $n, of the statement or of the function whose body this is.
func (a *Analyzer) param(p *ast.ParamRef) tree.Expr {
	if a.body != nil {
		return a.argument(p)
	}
	if f, ok := a.names.Options.Variables.(*body); ok && p.Number > len(f.args) {
		a.failf(p.Pos(), pgerr.UndefinedParameter, "there is no parameter $%d", p.Number)
	}
	x := a.paramRef(p.Number, p.Pos())
	if domain := a.Params[p.Number-1].domain; domain != 0 {
		_, typmod := a.names.Catalog.Domain(domain).Base()
		return a.checkedDomain(a.coerceTypmod(x, typmod, typeconv.Assignment, x.Pos), domain, x.Pos)
	}
	if types.IsDeclared(x.OID) {
		return a.checkedAs(x, 0)
	}
	return x
}

func (a *Analyzer) binary(s *Scope, e *ast.BinaryExpr) tree.Expr {
	if e.Op.Is("=") || e.Op.Is("<>") || e.Op.Is("<") || e.Op.Is("<=") || e.Op.Is(">") || e.Op.Is(">=") {
		if x := a.rowComparison(s, e); x != nil {
			return x
		}
	}
	left := a.expr(s, e.Left)
	right := a.expr(s, e.Right)
	return a.makeOp(e.Op, left, right, e.Pos())
}

func (a *Analyzer) unary(s *Scope, e *ast.UnaryExpr) tree.Expr {
	if c := ast.Negated(e); c != nil {
		return a.constant(c)
	}
	return a.makeOp(e.Op, nil, a.expr(s, e.X), e.Pos())
}

func (a *Analyzer) boolean(s *Scope, e *ast.BoolExpr) tree.Expr {
	x := &tree.Bool{Base: tree.TypedBool(e.Pos()), Args: make([]tree.Expr, 0, len(e.Args))}
	name := "AND"
	if e.Op == ast.Or {
		x.Kind, name = tree.Or, "OR"
	}
	for _, arg := range e.Args {
		x.Args = append(x.Args, a.CoerceBool(a.expr(s, arg), name))
	}
	return x
}

func boolTestName(e *ast.BooleanTest) string {
	name := "IS "
	if e.Not {
		name += "NOT "
	}
	return name + [...]string{"TRUE", "FALSE", "UNKNOWN"}[e.Kind]
}

// nullTest is IS [NOT] NULL; over a row it asks for each field.
func (a *Analyzer) nullTest(s *Scope, e *ast.NullTest) tree.Expr {
	x := a.expr(s, e.X)
	row, ok := a.fields(x)
	if !ok || a.staysWhole(row) {
		if x.Type() == types.UnknownOID {
			x = a.ResolveUnknown(x)
		}
		return &tree.NullTest{Base: tree.TypedBool(e.Pos()), X: x, Not: e.Not}
	}
	if len(row.Args) == 0 { // all its fields are null, and all are not
		return &tree.Const{Base: tree.TypedBool(e.Pos()), Val: types.BoolValue(true)}
	}
	all := &tree.Bool{Base: tree.TypedBool(e.Pos())}
	for _, f := range row.Args {
		all.Args = append(all.Args, &tree.NullTest{Base: tree.TypedBool(e.Pos()), X: f, Not: e.Not})
	}
	return spelledOut(row.Column, &tree.NullTest{Base: all.Base, X: x, Not: e.Not}, all)
}

// staysWhole tells whether x is a row that a query has as a whole, and the query is printed. Spelled out, it would depend on each of
// the columns, and could not be NULL.
func (a *Analyzer) staysWhole(x tree.Expr) bool {
	row, ok := x.(*tree.Row)
	return ok && a.prints && (row.Column != nil || row.Optional || row.Entry != nil && row.MayBeNull())
}

func (a *Analyzer) distinct(s *Scope, e *ast.DistinctExpr) tree.Expr {
	left, right := a.expr(s, e.Left), a.expr(s, e.Right)
	if l, ok := left.(*tree.Row); ok {
		if r, ok := right.(*tree.Row); ok && a.comparesByFields(l, r) {
			return a.distinctRows(l, r, e.Not, e.Pos())
		}
	}
	return a.makeDistinct(left, right, e.Not, e.Pos())
}

// nullIf is NULLIF(a, b).
func (a *Analyzer) nullIf(s *Scope, e *ast.NullIfExpr) tree.Expr {
	left, right := a.expr(s, e.Left), a.expr(s, e.Right)
	op := a.names.Equality(left.Type(), right.Type(), e.Pos())
	args := []tree.Expr{left, right}
	a.Operands(op, args, e.Pos())
	a.FinishOp(op, args, e.Pos())
	if types.IsComposite(left.Type()) { // the operator is that of all rows
		args[0] = left
	}
	return &tree.NullIf{Base: tree.Typed(args[0].Type(), args[0].Mod(), e.Pos()), Op: a.collatedOperator(op, args...), Left: args[0], Right: args[1]}
}

// list is COALESCE, GREATEST and LEAST.
func (a *Analyzer) list(s *Scope, kind tree.ChoiceKind, name string, list []ast.Expr, pos int) tree.Expr {
	args := make([]tree.Expr, len(list))
	for i, e := range list {
		args[i] = a.expr(s, e)
	}
	oid := a.commonType(args, name)
	for i := range args {
		args[i] = a.coerceCommon(args[i], oid, name)
	}
	if kind != tree.Coalesce {
		// The comparison must exist for the type.
		a.names.Operator(ast.Operator{Name: "<"}, oid, oid, pos)
	}
	x := &tree.Choice{Base: tree.Typed(oid, tree.CommonTypmod(args, oid), pos), Kind: kind, Args: args}
	a.asCommonBase(x.Args)
	if kind == tree.Coalesce {
		a.noSetsIn(s, x, "COALESCE")
		return x
	}
	return a.byKeys(x, x.Args)
}

// noSetsIn raises an error where a set-returning function is in an expression that
// need not compute all its parts.
func (a *Analyzer) noSetsIn(s *Scope, x tree.Expr, what string) {
	if at := setWithin(s, x); at != nil {
		a.fail(at.Position(), pgerr.New(pgerr.FeatureNotSupported, "set-returning functions are not allowed in %s", what).WithHint(setHint))
	}
}

// caseExpr is CASE; CASE x WHEN y is CASE WHEN x = y.
func (a *Analyzer) caseExpr(s *Scope, e *ast.CaseExpr) tree.Expr {
	c := &tree.Case{Base: tree.Typed(0, -1, e.Pos())}
	if e.Arg != nil {
		c.Arg = a.ResolveUnknown(a.expr(s, e.Arg))
	}
	results := []tree.Expr{&tree.Const{Base: tree.Typed(types.UnknownOID, -1, -1)}}
	for _, w := range e.Whens {
		cond := a.expr(s, w.When)
		if c.Arg != nil {
			test := &tree.CaseTest{Base: tree.Typed(c.Arg.Type(), c.Arg.Mod(), w.When.Pos()), Of: c}
			cond = a.makeOp(ast.Operator{Name: "="}, test, cond, w.When.Pos())
		}
		cond = a.CoerceBool(cond, "CASE/WHEN")
		then := a.expr(s, w.Then)
		c.Whens = append(c.Whens, tree.When{When: cond, Then: then})
		results = append(results, then)
	}
	if e.Else != nil {
		results[0] = a.expr(s, e.Else)
	}
	// PostgreSQL puts ELSE first when it chooses the type.
	c.OID = a.commonType(results, "CASE")
	for i := range results {
		results[i] = a.coerceCommon(results[i], c.OID, "CASE/WHEN")
	}
	a.asCommonBase(results)
	for i := range c.Whens {
		c.Whens[i].Then = results[i+1]
	}
	c.Else = results[0]
	c.Typmod = tree.CommonTypmod(results, c.OID)
	a.noSetsIn(s, c, "CASE")
	return c
}

// typeCast is x::t.
func (a *Analyzer) typeCast(s *Scope, e *ast.TypeCast) tree.Expr {
	oid, typmod, domain := a.names.ValueType(e.Type)
	x := a.castTo(s, e, oid, typmod, domain)
	if domain != 0 {
		x = a.checkedDomain(x, domain, e.Pos())
	} else if a.ofDomain(x) { // it is no value of the domain any more
		x = &tree.Cast{Base: tree.Typed(oid, x.Mod(), e.Pos()), X: x, Length: typmod >= 0, Explicit: true}
	}
	return x
}

func (a *Analyzer) castTo(s *Scope, e *ast.TypeCast, oid types.OID, typmod int32, domain types.OID) tree.Expr {
	if l, ok := e.X.(*ast.ArrayExpr); ok {
		if elem := typeconv.Elem(oid); elem != 0 {
			return a.arrayOf(s, l, elem, oid, typmod)
		}
	}
	x := a.expr(s, e.X)
	if collated, ok := e.X.(*ast.CollateExpr); ok && !tree.Collatable(oid) {
		if literal, ok := collated.X.(*ast.Const); ok { // it is read as the type, which has no use for a collation
			x = a.expr(s, literal)
		}
	}
	a.inferDomain(x, domain)
	if e.Input {
		return a.coerceTypmod(a.castExplicit(x, oid, -1, e.Pos()), typmod, typeconv.Assignment, e.Pos())
	}
	return a.castExplicit(x, oid, typmod, e.Pos())
}

func (a *Analyzer) castExplicit(x tree.Expr, oid types.OID, typmod int32, pos int) tree.Expr {
	y, ok := a.CoerceTo(x, oid, typmod, typeconv.Explicit, x.Position())
	if !ok {
		a.failf(pos, pgerr.CannotCoerce, "cannot cast type %s to %s", a.names.TypeText(x.Type()), a.names.TypeText(oid))
	}
	if c, ok := y.(*tree.Cast); ok && y != x {
		c.Implicit = false
	}
	_, constant := y.(*tree.Const)
	if folded := constant && y != x; typmod < 0 && y.Type() == oid && y.Mod() >= 0 && !folded {
		return &tree.Cast{Base: tree.Typed(oid, -1, pos), X: y, Explicit: true} // without the length
	}
	return y
}
