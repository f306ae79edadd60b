package analyze

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// subquery analyzes a query one level below s.
func (a *Analyzer) subquery(s *Scope, sel *ast.SelectStmt, ctes []*tree.CTE) *tree.Query {
	sub := &Scope{parent: s, ctes: ctes}
	return a.Query(sub, sel)
}

func (a *Analyzer) subLink(s *Scope, e *ast.SubLink) tree.Expr {
	if s.clause >= InDefault { // what a table declares
		a.failf(e.Pos(), pgerr.FeatureNotSupported, "cannot use subquery in %s", strings.TrimSuffix(aggregateForbidden(s.clause), "s"))
	}
	switch e.Kind {
	case ast.ExistsSubLink:
		q := a.subquery(s, e.Query, nil)
		return &tree.SubLink{Base: tree.TypedBool(e.Pos()), Kind: e.Kind, Query: q}
	case ast.ExprSubLink:
		q := a.subquery(s, e.Query, nil)
		cols := q.Visible()
		if len(cols) != 1 {
			a.failf(e.Pos(), pgerr.SyntaxError, "subquery must return only one column")
		}
		if a.linkColumns == nil {
			a.linkColumns = map[*ast.SubLink]string{}
		}
		a.linkColumns[e] = cols[0].Name
		return &tree.SubLink{Base: tree.Typed(cols[0].X.Type(), cols[0].X.Mod(), e.Pos()), Kind: e.Kind, Query: q}
	case ast.ArraySubLink:
		return a.arraySubLink(s, e)
	}
	return a.quantifiedSubLink(s, e)
}

// arraySubLink is ARRAY(SELECT …).
func (a *Analyzer) arraySubLink(s *Scope, e *ast.SubLink) tree.Expr {
	q := a.subquery(s, e.Query, nil)
	cols := q.Visible()
	if len(cols) != 1 {
		a.failf(e.Pos(), pgerr.SyntaxError, "subquery must return only one column")
	}
	elem := cols[0].X.Type()
	oid := elem
	if typeconv.Elem(elem) == 0 {
		oid = a.names.ArrayType(elem, e.Pos())
	}
	return &tree.SubLink{Base: tree.Typed(oid, cols[0].X.Mod(), e.Pos()), Kind: e.Kind, Query: q}
}

// quantifiedSubLink is x op ANY|ALL (SELECT …) and x [NOT] IN (SELECT …).
func (a *Analyzer) quantifiedSubLink(s *Scope, e *ast.SubLink) tree.Expr {
	var left []tree.Expr
	if row, ok := e.Test.(*ast.RowExpr); ok {
		left = a.exprList(s, row.Args)
	} else {
		left = []tree.Expr{a.expr(s, e.Test)}
		_, column := e.Test.(*ast.ColumnRef) // that of a view that is written to stands as its expression
		if row, ok := left[0].(*tree.Row); ok && !column && !row.Whole && row.Column == nil {
			left = asWritten(row)
		}
	}
	q := a.subquery(s, e.Query, nil)
	cols := q.Visible()
	switch {
	case len(cols) > len(left):
		a.failf(e.Pos(), pgerr.SyntaxError, "subquery has too many columns")
	case len(cols) < len(left):
		a.failf(e.Pos(), pgerr.SyntaxError, "subquery has too few columns")
	}
	link := &tree.SubLink{Base: tree.TypedBool(e.Pos()), Kind: e.Kind, Query: q, OpName: e.Op.Name, Not: e.Not}
	op := e.Op
	if op.Name == "" {
		op.Name = "="
		link.OpName = "="
	}
	a.linkTests(link, op, left, cols, e.Pos())
	return link
}

// scalarArray is x op ANY|ALL (array).
func (a *Analyzer) scalarArray(s *Scope, e *ast.ScalarArrayExpr) tree.Expr {
	left := a.expr(s, e.Left)
	return a.overElements(left, a.expr(s, e.Right), e)
}

// overElements is scalarArray for operands that have been analyzed.
func (a *Analyzer) overElements(left, array tree.Expr, e *ast.ScalarArrayExpr) tree.Expr {
	if array.Type() == types.UnknownOID && !tree.IsNullConst(array) || tree.IsNullConst(array) {
		// An untyped literal or parameter: the array of the left type.
		elem := left.Type()
		if elem == types.UnknownOID {
			elem = types.TextOID
		} else if typeconv.Category(elem) == 'U' && typeconv.ExactOperator(builtin.Operators(e.Op.Name), elem, elem) == nil {
			elem = a.names.Operator(e.Op, elem, types.UnknownOID, e.Pos()).Right // a tsvector @@ tsqueries
		}
		array = a.coerceType(array, a.names.ArrayType(elem, e.Pos()), -1, typeconv.Implicit, e.Pos())
	}
	elem := types.ElemOf(array.Type())
	if elem == 0 {
		a.failf(e.Pos(), pgerr.WrongObjectType, "op ANY/ALL (array) requires array on right side")
	}
	op := a.names.Operator(e.Op, left.Type(), elem, e.Pos())
	x := &tree.ArrayOp{Base: tree.TypedBool(e.Pos()), All: e.All, Op: op}
	if op.Result != types.BoolOID {
		a.failf(e.Pos(), pgerr.WrongObjectType, "op ANY/ALL (array) requires operator to yield boolean")
	}
	item := &tree.SubVar{Base: tree.Typed(elem, -1, e.Pos())}
	args := []tree.Expr{left, item}
	a.Operands(op, args, e.Pos())
	a.FinishOp(op, args, e.Pos())
	x.Left = args[0]
	if want := args[1].Type(); want != elem {
		array = a.coerceType(array, a.names.ArrayType(want, e.Pos()), -1, typeconv.Implicit, e.Pos())
	}
	x.Op = a.collatedOperator(op, x.Left, array)
	x.Array = array
	if list, ok := constElements(array); ok {
		x.List, x.Array, x.Literal = list, nil, array.(*tree.Const)
		return x
	}
	if l, ok := array.(*tree.Array); ok && !l.Nested {
		x.List, x.Array, x.Elem = l.Elems, nil, l.From
		if len(x.List) == 0 {
			x.Array, x.List = array, nil
		}
	}
	return x
}

// constElements returns the elements of a constant array of at least one; they
// are compared as a list.
func constElements(array tree.Expr) ([]tree.Expr, bool) {
	c, ok := array.(*tree.Const)
	if !ok || c.Val.Kind != types.Blob {
		return nil, false
	}
	decoded, err := types.DecodeArray(c.Val.Bytes)
	if err != nil || len(decoded.Elems) == 0 || len(decoded.Elems) > listMax {
		return nil, false
	}
	elem := types.ElemOf(c.OID)
	list := make([]tree.Expr, len(decoded.Elems))
	for i, v := range decoded.Elems {
		list[i] = &tree.Const{Base: tree.Typed(elem, -1, c.Pos), Val: v.Clone()}
	}
	return list, true
}

// listMax is the length up to which a constant array is written as a list.
const listMax = 1000

// array is ARRAY[…] without a type of its own.
func (a *Analyzer) array(s *Scope, e *ast.ArrayExpr) tree.Expr {
	if len(e.Elems) == 0 {
		a.fail(e.Pos(), pgerr.New(pgerr.IndeterminateDatatype, "cannot determine type of empty array").
			WithHint("Explicitly cast to the desired type, for example ARRAY[]::integer[]."))
	}
	x := &tree.Array{Base: tree.Typed(0, -1, e.Pos()), Elems: make([]tree.Expr, 0, len(e.Elems))}
	for _, item := range e.Elems {
		x.Elems = append(x.Elems, a.expr(s, item))
	}
	oid := a.commonType(x.Elems, "ARRAY")
	for i := range x.Elems {
		x.Elems[i] = a.coerceCommon(x.Elems[i], oid, "ARRAY")
	}
	if elem := typeconv.Elem(oid); elem != 0 {
		x.OID, x.Elem, x.Nested = oid, elem, true
	} else {
		x.OID, x.Elem = a.names.ArrayType(oid, e.Pos()), oid
	}
	x.Typmod = tree.CommonTypmod(x.Elems, oid)
	a.asCommonBase(x.Elems)
	return x
}

// arrayOf is ARRAY[…]::t[]: the elements are coerced to t one by one, or all to t[] if one is an array.
func (a *Analyzer) arrayOf(s *Scope, e *ast.ArrayExpr, elem, oid types.OID, typmod int32) tree.Expr {
	x := &tree.Array{Base: tree.Typed(oid, typmod, e.Pos()), Elem: elem}
	for _, item := range e.Elems {
		if sub, ok := item.(*ast.ArrayExpr); ok {
			x.Elems = append(x.Elems, a.arrayOf(s, sub, elem, oid, typmod))
		} else {
			x.Elems = append(x.Elems, a.expr(s, item))
		}
	}
	x.Nested = slices.ContainsFunc(x.Elems, func(y tree.Expr) bool { return typeconv.Elem(y.Type()) != 0 })
	for i, y := range x.Elems {
		if _, written := e.Elems[i].(*ast.ArrayExpr); x.Nested && !written {
			x.Elems[i] = a.castExplicit(y, oid, typmod, y.Position())
		} else if !x.Nested {
			x.From = tree.CommonConst(x.From, i, y)
			x.Elems[i] = a.asBase(a.castExplicit(y, elem, typmod, e.Pos()), elem)
		}
	}
	if x.From == elem || x.From == types.UnknownOID {
		x.From = 0
	}
	return x
}

// indirection is (x).f, x[i] and x[i:j].
func (a *Analyzer) indirection(s *Scope, e *ast.IndirectionExpr) tree.Expr {
	x := a.expr(s, e.X)
	for i := 0; i < len(e.Steps); {
		step := e.Steps[i]
		switch step.Kind {
		case ast.FieldStep:
			x = a.field(x, step.Name, e.Pos())
			i++
		case ast.StarStep:
			a.failf(e.Pos(), pgerr.SyntaxError, "row expansion via \"*\" is not supported here")
		default:
			n := i + subscriptSteps(e.Steps[i:])
			x = a.subscript(s, x, e.Steps[i:n], e.Pos())
			i = n
		}
	}
	return x
}

// subscriptSteps counts the subscripts that a path begins with.
func subscriptSteps(path []ast.Indirection) (n int) {
	for n < len(path) && (path[n].Kind == ast.IndexStep || path[n].Kind == ast.SliceStep) {
		n++
	}
	return n
}

// field selects a named field of a row, or else calls the function of that name.
func (a *Analyzer) field(x tree.Expr, name string, pos int) tree.Expr {
	row, ok := a.fields(x)
	if !ok || !slices.Contains(row.Names, name) {
		if call := a.callByField(nil, x, name, pos); call != nil {
			return call
		}
	}
	if !ok {
		a.failf(pos, pgerr.WrongObjectType, "column notation .%s applied to type %s, which is not a composite type", name, a.names.TypeText(x.Type()))
	}
	for i, n := range row.Names {
		if n == name {
			return row.Args[i]
		}
	}
	if len(row.Names) == 0 && len(name) == 2 && name[0] == 'f' && name[1] >= '1' && int(name[1]-'1') < len(row.Args) {
		return row.Args[name[1]-'1']
	}
	if row.Whole && row.Entry != nil {
		a.failf(pos, pgerr.UndefinedColumn, "column %s.%s does not exist", row.Entry.Alias, name)
	}
	if types.IsComposite(x.Type()) {
		a.failf(pos, pgerr.UndefinedColumn, "column \"%s\" not found in data type %s", name, a.names.TypeText(x.Type()))
	}
	a.failf(pos, pgerr.UndefinedColumn, "could not identify column \"%s\" in record data type", name)
	return nil
}

// arrayDimsMax is MAXDIM.
const arrayDimsMax = 6

func (a *Analyzer) subscript(s *Scope, x tree.Expr, steps []ast.Indirection, pos int) tree.Expr {
	container := x.Type()
	if container == types.JSONBOID {
		return a.jsonSubscript(s, x, steps, pos)
	}
	if hint := types.DefinitionOf(container).SubscriptHint; hint != "" {
		a.fail(pos, pgerr.Unsupported("subscripts of %s are not supported", types.FormatType(container, -1)).WithHint("%s", hint))
	}
	elem := types.ElemOf(container)
	if container == types.NameOID && len(steps) == 1 && steps[0].Kind == ast.IndexStep {
		return fixedElement(types.CharOID, "substr($1, $2 + 1, 1)", pos, x, a.subscriptIndex(s, steps[0].Upper))
	}
	if t := types.ByOID(container); t != nil && t.Category == 'G' && t.Elem != 0 && len(steps) == 1 && steps[0].Kind == ast.IndexStep {
		size := tree.NewInt(int64(types.ByOID(t.Elem).Len), types.Int4OID)
		return fixedElement(t.Elem, "shape_part($*)", pos, x, a.subscriptIndex(s, steps[0].Upper), size)
	}
	if t := types.ByOID(container); t != nil && t.Elem != 0 && t.Len > 0 && steps[0].Kind == ast.SliceStep {
		a.failf(-1, pgerr.FeatureNotSupported, "slices of fixed-length arrays not implemented")
	}
	if elem == 0 || typeconv.Category(container) != 'A' {
		a.failf(pos, pgerr.DatatypeMismatch, "cannot subscript type %s because it does not support subscripting", a.names.TypeText(container))
	}
	if len(steps) > arrayDimsMax {
		a.failf(-1, pgerr.ProgramLimitExceeded, "number of array dimensions (%d) exceeds the maximum allowed (%d)", len(steps), arrayDimsMax)
	}
	sub := &tree.Subscript{Base: tree.Typed(elem, x.Mod(), pos), X: x}
	for _, step := range steps {
		sub.Slice = sub.Slice || step.Kind == ast.SliceStep
	}
	for _, step := range steps {
		lower, upper := step.Lower, step.Upper
		if sub.Slice && step.Kind == ast.IndexStep {
			one := &tree.Const{Base: tree.Typed(types.Int4OID, -1, pos), Val: types.IntValue(1)}
			sub.Lower = append(sub.Lower, one)
		} else {
			sub.Lower = append(sub.Lower, a.subscriptIndex(s, lower))
		}
		sub.Upper = append(sub.Upper, a.subscriptIndex(s, upper))
	}
	if sub.Domain = a.names.Catalog.Domain(tree.DomainOf(x)).Elem(); sub.Slice {
		sub.OID = container
		if sub.Domain != 0 {
			sub.Domain++ // the array over it
		}
	}
	return sub
}

// fixedElement is x[index] for a type of fixed length, such as point or name, whose elements count from 0. sql computes it
// from args, which begin with x and index.
func fixedElement(elem types.OID, sql string, pos int, args ...tree.Expr) tree.Expr {
	return &tree.Template{Base: tree.Typed(elem, -1, pos), SQL: sql, Args: args, Element: true}
}

func (a *Analyzer) subscriptIndex(s *Scope, e ast.Expr) tree.Expr {
	if e == nil {
		return nil
	}
	x := a.expr(s, e)
	y, ok := a.CoerceTo(x, types.Int4OID, -1, typeconv.Assignment, x.Position())
	if !ok {
		a.failf(x.Position(), pgerr.DatatypeMismatch, "array subscript must have type integer")
	}
	return y
}

// jsonSubscript is jsonb['key'] or jsonb[position].
func (a *Analyzer) jsonSubscript(s *Scope, x tree.Expr, steps []ast.Indirection, pos int) tree.Expr {
	sub := &tree.Subscript{Base: tree.Typed(types.JSONBOID, -1, pos), X: x}
	for _, step := range steps {
		if step.Kind == ast.SliceStep {
			at := pos
			for _, bound := range []ast.Expr{step.Lower, step.Upper} {
				if bound != nil {
					at = bound.Pos()
				}
			}
			a.failf(at, pgerr.DatatypeMismatch, "jsonb subscript does not support slices")
		}
		key := a.expr(s, step.Upper)
		sub.Lower = append(sub.Lower, nil)
		sub.Upper = append(sub.Upper, a.jsonKey(key))
	}
	return sub
}

// jsonKey makes a subscript text or an integer.
func (a *Analyzer) jsonKey(key tree.Expr) tree.Expr {
	if key.Type() == types.UnknownOID {
		return a.ResolveUnknown(key)
	}
	for _, target := range [...]types.OID{types.Int4OID, types.TextOID} {
		if y, ok := a.CoerceTo(key, target, -1, typeconv.Implicit, key.Position()); ok {
			return y
		}
	}
	a.fail(key.Position(), pgerr.New(pgerr.DatatypeMismatch, "subscript type %s is not supported", a.names.TypeText(key.Type())).
		WithHint("jsonb subscript must be coercible to either integer or text."))
	return nil
}

// callNamed builds the call of a built-in function by name.
func (a *Analyzer) callNamed(name string, args []tree.Expr, pos int) tree.Expr {
	in := make([]types.OID, len(args))
	for i, x := range args {
		in[i] = x.Type()
	}
	call := &ast.FuncCall{At: ast.At(pos), Name: []string{"pg_catalog", name}}
	c, _ := a.names.Function(call, in, nil)
	return a.buildCall(c, name, args, pos)
}
