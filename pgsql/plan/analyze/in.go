package analyze

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/types"
)

// in is x [NOT] IN (list): PostgreSQL makes x = ANY (ARRAY[list]) of it where
// the elements have a common type, else a chain of OR.
func (a *Analyzer) in(s *Scope, e *ast.InExpr) tree.Expr {
	left := a.expr(s, e.X)
	list := make([]tree.Expr, len(e.List))
	for i, item := range e.List {
		if list[i] = a.expr(s, item); list[i].Type() == types.UnknownOID && types.IsComposite(left.Type()) && len(list) > 1 {
			list[i] = a.coerceOperand(list[i], left.Type(), e.Pos())
		}
	}
	if row, ok := left.(*tree.Row); ok {
		return a.rowIn(row, list, e)
	}
	name := ast.Operator{Name: "="}
	if e.Not {
		name.Name = "<>"
	}
	// Items that read no column of this query get their common type, also where others do.
	ofThisQuery := func(x tree.Expr) bool { return s != nil && tree.ReadsOwner(x, &s.Level) }
	oid := a.listType(left, slices.DeleteFunc(slices.Clone(list), ofThisQuery))
	for i := range list {
		if oid != 0 && !ofThisQuery(list[i]) {
			list[i] = a.coerceCommon(list[i], oid, "IN")
		}
	}
	if oid != 0 && !tree.HasVars(list) {
		op := a.names.Operator(name, left.Type(), oid, e.Pos())
		args := []tree.Expr{left, list[0]}
		a.Operands(op, args, e.Pos())
		a.FinishOp(op, args, e.Pos())
		list[0] = args[1]
		for i := 1; i < len(list); i++ {
			list[i] = a.coerceOperand(list[i], args[1].Type(), e.Pos())
		}
		x := &tree.ArrayOp{Base: tree.TypedBool(e.Pos()), Op: a.collatedOperator(op, append(args[:1:1], list...)...), Left: args[0], List: list, All: e.Not}
		if oid != args[1].Type() {
			x.Elem = oid
		}
		return x
	}
	x := &tree.Bool{Base: tree.TypedBool(e.Pos()), Kind: tree.Or}
	if e.Not {
		x.Kind = tree.And
	}
	for _, item := range list {
		x.Args = append(x.Args, a.makeOp(name, left, item, e.Pos()))
	}
	if len(x.Args) == 1 {
		return x.Args[0]
	}
	return x
}

// listType is the type of the elements where items of IN make an array, else 0.
func (a *Analyzer) listType(left tree.Expr, items []tree.Expr) types.OID {
	if len(items) < 2 {
		return 0
	}
	all := append([]tree.Expr{left}, items...)
	oid := a.commonType(all, "")
	if oid == 0 || types.IsRow(oid) || types.ElemOf(oid) != 0 || slices.ContainsFunc(all, func(x tree.Expr) bool {
		return !typeconv.CanCoerce([]types.OID{x.Type()}, []types.OID{oid}, typeconv.Implicit)
	}) {
		return 0
	}
	return oid
}

// between is x BETWEEN low AND high, as the two comparisons that it stands for.
func (a *Analyzer) between(s *Scope, e *ast.BetweenExpr) tree.Expr {
	x := a.expr(s, e.X)
	low, high := a.expr(s, e.Low), a.expr(s, e.High)
	within := func(low, high tree.Expr) tree.Expr {
		return &tree.Bool{Base: tree.TypedBool(e.Pos()), Kind: tree.And, Args: []tree.Expr{
			a.makeOp(ast.Operator{Name: ">="}, x, low, e.Pos()),
			a.makeOp(ast.Operator{Name: "<="}, x, high, e.Pos()),
		}}
	}
	outside := func(low, high tree.Expr) tree.Expr {
		return &tree.Bool{Base: tree.TypedBool(e.Pos()), Kind: tree.Or, Args: []tree.Expr{
			a.makeOp(ast.Operator{Name: "<"}, x, low, e.Pos()),
			a.makeOp(ast.Operator{Name: ">"}, x, high, e.Pos()),
		}}
	}
	switch {
	case e.Symmetric && e.Not:
		return &tree.Bool{Base: tree.TypedBool(e.Pos()), Kind: tree.And, Args: []tree.Expr{outside(low, high), outside(high, low)}}
	case e.Symmetric:
		return &tree.Bool{Base: tree.TypedBool(e.Pos()), Kind: tree.Or, Args: []tree.Expr{within(low, high), within(high, low)}}
	case e.Not:
		return outside(low, high)
	}
	return within(low, high)
}

// like is LIKE, ILIKE or SIMILAR TO; the last two arguments become a pattern by
// PostgreSQL's own helper functions.
func (a *Analyzer) like(s *Scope, e *ast.LikeExpr) tree.Expr {
	x := a.expr(s, e.X)
	pattern := a.expr(s, e.Pattern)
	switch {
	case e.Kind == ast.SimilarTo:
		args := []tree.Expr{pattern}
		if e.Escape != nil {
			args = append(args, a.expr(s, e.Escape))
		}
		pattern = a.callNamed("similar_to_escape", args, e.Pos())
	case e.Escape != nil:
		pattern = a.callNamed("like_escape", []tree.Expr{pattern, a.expr(s, e.Escape)}, e.Pos())
	}
	return a.makeOp(ast.Operator{Name: e.Operator()}, x, pattern, e.Pos())
}
