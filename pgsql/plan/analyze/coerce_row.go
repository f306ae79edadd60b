package analyze

import (
	"slices"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// fields returns x as a row whose fields are known, if it is one or has a composite type.
func (a *Analyzer) fields(x tree.Expr) (row *tree.Row, ok bool) {
	if row, ok = x.(*tree.Row); ok || !types.IsComposite(x.Type()) {
		return row, ok
	}
	row = &tree.Row{Base: tree.Typed(x.Type(), -1, x.Position()), Column: x}
	for i, f := range a.names.FieldsOf(x.Type()) {
		row.Args = append(row.Args, &tree.FieldSelect{Base: tree.Typed(f.Type, f.Typmod, x.Position()), X: x, Field: i, Name: f.Name})
		row.Names = append(row.Names, f.Name)
	}
	return row, true
}

// toComposite converts ROW(…) field by field. (coerce_record_to_complex)
func (a *Analyzer) toComposite(x *tree.Row, target types.OID, ctx typeconv.Context, pos int) tree.Expr {
	refuse := func(at int, format string, args ...any) {
		a.fail(at, pgerr.New(pgerr.CannotCoerce, "cannot cast type record to %s", a.names.TypeText(target)).WithDetail(format, args...))
	}
	row := &tree.Row{Base: tree.Typed(target, -1, x.Pos)}
	for i, f := range a.names.FieldsOf(target) {
		if i == len(x.Args) {
			refuse(pos, "Input has too few columns.")
		}
		y := x.Args[i]
		if x.Untyped != nil && x.Untyped[i] {
			y = a.retyped(y, f.Type)
		}
		y, ok := a.CoerceTo(y, f.Type, f.Typmod, ctx, pos)
		if !ok {
			refuse(pos, "Cannot cast type %s to %s in column %d.", a.names.TypeText(x.Args[i].Type()), a.names.TypeText(f.Type), i+1)
		}
		row.Args, row.Names = append(row.Args, y), append(row.Names, f.Name)
	}
	if len(x.Args) > len(row.Args) {
		refuse(pos, "Input has too many columns.")
	}
	return row
}

// retyped gives a literal or a parameter that was taken for text the type that has turned out.
func (a *Analyzer) retyped(x tree.Expr, target types.OID) tree.Expr {
	if c, ok := x.(*tree.Const); ok {
		return &tree.Const{Base: tree.Typed(types.UnknownOID, -1, c.Pos), Val: c.Val}
	}
	return a.coerceType(x, target, -1, typeconv.Explicit, x.Position())
}

// withField is a value of a composite type with another value in a field, which path leads to.
// column is how errors call it.
func (a *Analyzer) withField(of tree.Expr, column string, path []ast.Indirection, x tree.Expr, pos int) tree.Expr {
	if path[0].Kind != ast.FieldStep {
		a.fail(pos, pgerr.Unsupported("assignment to an element of a field is not supported").WithHint("Assign the whole field."))
	}
	name := path[0].Name
	was, ok := a.fields(of)
	if !ok {
		a.failf(pos, pgerr.DatatypeMismatch, "cannot assign to field \"%s\" of column \"%s\" because its type %s is not a composite type", name, column, a.names.TypeText(of.Type()))
	}
	at := slices.Index(was.Names, name)
	if at < 0 {
		a.failf(pos, pgerr.UndefinedColumn, "cannot assign to field \"%s\" of column \"%s\" because there is no such column in data type %s", name, column, a.names.TypeText(of.Type()))
	}
	if len(path) > 1 {
		x = a.withField(was.Args[at], name, path[1:], x, pos)
	}
	row, f := &tree.Row{Base: was.Base, Names: was.Names, Args: slices.Clone(was.Args)}, a.names.FieldsOf(of.Type())[at]
	if row.Args[at], ok = a.CoerceTo(x, f.Type, f.Typmod, typeconv.Assignment, pos); !ok {
		a.fail(pos, pgerr.New(pgerr.DatatypeMismatch, "subfield \"%s\" is of type %s but expression is of type %s", name, a.names.TypeText(f.Type), a.names.TypeText(x.Type())).
			WithHint("You will need to rewrite or cast the expression."))
	}
	return row
}
