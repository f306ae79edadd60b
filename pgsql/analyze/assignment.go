package analyze

import (
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// partAssignment gives a value to an element, a slice or a field, as in SET a[1].f = value. That
// is an expression for the whole with that part replaced. (transformAssignmentIndirection)
type partAssignment struct {
	*Analyzer
	scope  *Scope // of the subscripts
	value  tree.Expr
	pos    int
	byText bool // a value that no cast converts is read from its text, as in PL/pgSQL
}

// withPart is whole with x in the part that a target of INSERT or UPDATE names.
func (a *Analyzer) withPart(s *Scope, whole tree.Expr, t *ast.ResTarget, x tree.Expr) tree.Expr {
	if _, ok := x.(*tree.Default); ok && t.Indirection[0].Kind == ast.FieldStep {
		a.failf(t.Pos(), pgerr.FeatureNotSupported, "cannot set a subfield to DEFAULT")
	} else if ok {
		a.failf(t.Pos(), pgerr.FeatureNotSupported, "cannot set an array element to DEFAULT")
	}
	return a.once(partAssignment{Analyzer: a, scope: s, value: x, pos: t.Pos()}.into(whole, t.Name, t.Indirection))
}

// assignedPart is what PL/pgSQL makes of such an assignment.
func (a *Analyzer) assignedPart(s *Scope, e *ast.IndirectionExpr) tree.Expr {
	whole := a.expr(&Scope{}, e.X) // it is the variable, whatever columns there are
	return partAssignment{a, s, a.expr(s, e.Assigned), e.Pos(), true}.into(whole, ast.ColumnName(e.X), e.Steps)
}

// into replaces the part of whole that a path leads to. name is what errors call the whole.
func (g partAssignment) into(whole tree.Expr, name string, path []ast.Indirection) tree.Expr {
	switch path[0].Kind {
	case ast.StarStep:
		g.failf(g.pos, pgerr.FeatureNotSupported, "row expansion via \"*\" is not supported here")
	case ast.FieldStep:
		return g.intoField(whole, name, path)
	}
	n := subscriptSteps(path)
	part := g.subscript(g.scope, whole, path[:n], g.pos)
	if n < len(path) {
		return g.withElement(part, g.into(part, name, path[n:]))
	}
	return g.withElement(part, g.valueFor(part, "subscripted assignment to \"%s\" requires type %s but expression is of type %s", name))
}

func (g partAssignment) intoField(whole tree.Expr, name string, path []ast.Indirection) tree.Expr {
	const refused = "cannot assign to field \"%s\" of column \"%s\" because "
	field := path[0].Name
	was, ok := g.fields(whole)
	if !ok {
		g.failf(g.pos, pgerr.DatatypeMismatch, refused+"its type %s is not a composite type", field, name, g.names.TypeText(whole.Type()))
	}
	at := slices.Index(was.Names, field)
	if at < 0 {
		g.failf(g.pos, pgerr.UndefinedColumn, refused+"there is no such column in data type %s", field, name, g.names.TypeText(whole.Type()))
	}
	row := &tree.Row{Base: was.Base, Names: was.Names, Args: slices.Clone(was.Args)}
	if len(path) > 1 {
		row.Args[at] = g.into(was.Args[at], field, path[1:])
	} else {
		row.Args[at] = g.valueFor(was.Args[at], "subfield \"%s\" is of type %s but expression is of type %s", field)
	}
	return row
}

// valueFor converts the value to the type of the part that it replaces.
func (g partAssignment) valueFor(part tree.Expr, mismatch, name string) tree.Expr {
	x, ok := g.CoerceTo(g.value, part.Type(), part.Mod(), typeconv.Assignment, g.pos)
	switch {
	case ok && tree.DomainOf(part) != 0:
		return g.checkedDomain(x, tree.DomainOf(part), g.pos)
	case ok:
		return x
	case g.byText:
		return g.coerceTypmod(g.castExplicit(g.castExplicit(g.value, types.TextOID, -1, g.pos), part.Type(), -1, g.pos), part.Mod(), typeconv.Assignment, g.pos)
	}
	g.fail(g.pos, pgerr.New(pgerr.DatatypeMismatch, mismatch, name, g.names.TypeText(part.Type()), g.names.TypeText(g.value.Type())).
		WithHint("You will need to rewrite or cast the expression."))
	return nil
}

// withElement is what subscripts pick a part of, with x in its place.
func (g partAssignment) withElement(part, x tree.Expr) tree.Expr {
	call := func(name string, args ...tree.Expr) tree.Expr {
		return &tree.Template{Base: tree.Typed(args[0].Type(), args[0].Mod(), g.pos), SQL: name + "($*)", Args: args}
	}
	sub, ok := part.(*tree.Subscript)
	switch {
	case !ok && part.Type() == types.CharOID:
		g.fail(g.pos, pgerr.Unsupported("assignment to a byte of a name is not supported").WithHint("Assign the whole name."))
	case !ok: // of a geometric value
		if x.Type() == types.Float8OID {
			x = g.callNamed("point", []tree.Expr{x, tree.NewInt(0, types.Int4OID)}, -1)
		}
		return call("shape_set", append(slices.Clip(part.(*tree.Template).Args), x)...)
	case sub.X.Type() == types.JSONBOID:
		return call("jsonb_assign", append([]tree.Expr{sub.X, x}, sub.Upper...)...)
	case !sub.Slice:
		return call("array_set", append([]tree.Expr{sub.X, x}, sub.Upper...)...)
	}
	return call("array_set_slice", append([]tree.Expr{sub.X, x}, sub.SliceBounds()...)...)
}
