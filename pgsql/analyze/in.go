package analyze

import (
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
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
	name := ast.Operator{Name: "="}
	if e.Not {
		name.Name = "<>"
	}
	if array := a.arrayOfRows(left, list); array != nil {
		return a.overElements(left, array, &ast.ScalarArrayExpr{At: e.At, Op: name, All: e.Not})
	}
	ofThisQuery := func(x tree.Expr) bool { return s != nil && tree.ReadsOwner(x, &s.Level) }
	if _, ok := left.(*tree.Row); ok {
		return a.rowIn(leftOperands(left, list, types.IsComposite(left.Type()), ofThisQuery), list, e)
	}
	// Items that read no column of this query get their common type, also where others do.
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
	for i, left := range leftOperands(left, list, oid != 0 || types.IsComposite(left.Type()), ofThisQuery) {
		x.Args = append(x.Args, a.makeOp(name, left, list[i], e.Pos()))
	}
	if len(x.Args) == 1 {
		return x.Args[0]
	}
	return x
}

// arrayOfRows returns the array of the items of IN where a definition compares a varying row with them, and else nil. The text of a
// chain of OR would have that row for each item.
func (a *Analyzer) arrayOfRows(left tree.Expr, items []tree.Expr) tree.Expr {
	oid := left.Type()
	if !a.names.Options.ChangesSchema || a.prints || !types.IsComposite(oid) || len(items) < 2 || !tree.Varies(left) ||
		slices.ContainsFunc(items, func(x tree.Expr) bool { return x.Type() != oid || tree.ContainsVar(x) }) {
		return nil
	}
	return &tree.Array{Base: tree.Typed(a.names.ArrayType(oid, -1), -1, -1), Elem: oid, Elems: items}
}

// leftOperands returns the left operand of IN for each item. PostgreSQL computes it once for all items that it makes an array of, and
// again for each other item. asArray tells that there is such an array, which has the items that read no column of the query.
func leftOperands(left tree.Expr, items []tree.Expr, asArray bool, ofThisQuery func(tree.Expr) bool) []tree.Expr {
	lefts, varies := slices.Repeat([]tree.Expr{left}, len(items)), tree.Varies(left)
	for i, item := range items {
		if varies && (!asArray || ofThisQuery(item)) {
			lefts[i] = tree.Again(left)
		}
	}
	return lefts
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

// between is x BETWEEN low AND high, as the two comparisons that it stands for. As in PostgreSQL, each of them computes its operands.
func (a *Analyzer) between(s *Scope, e *ast.BetweenExpr) tree.Expr {
	x := a.expr(s, e.X)
	low, high := a.expr(s, e.Low), a.expr(s, e.High)
	within := func(low, high tree.Expr) tree.Expr {
		return &tree.Bool{Base: tree.TypedBool(e.Pos()), Kind: tree.And, Args: []tree.Expr{
			a.makeOp(ast.Operator{Name: ">="}, tree.Again(x), tree.Again(low), e.Pos()),
			a.makeOp(ast.Operator{Name: "<="}, tree.Again(x), tree.Again(high), e.Pos()),
		}}
	}
	outside := func(low, high tree.Expr) tree.Expr {
		return &tree.Bool{Base: tree.TypedBool(e.Pos()), Kind: tree.Or, Args: []tree.Expr{
			a.makeOp(ast.Operator{Name: "<"}, tree.Again(x), tree.Again(low), e.Pos()),
			a.makeOp(ast.Operator{Name: ">"}, tree.Again(x), tree.Again(high), e.Pos()),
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
