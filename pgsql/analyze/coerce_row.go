package analyze

import (
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// fields returns x as a row whose fields are known, if it is one or has a composite type.
func (a *Analyzer) fields(x tree.Expr) (row *tree.Row, ok bool) {
	if row, ok = x.(*tree.Row); ok || !types.IsComposite(x.Type()) {
		return row, ok
	}
	columns := a.attributes(x.Type())
	a.noteCollations(a.names.Catalog.Composite(x.Type()))
	row = &tree.Row{Base: tree.Typed(x.Type(), -1, x.Position()), Column: x}
	for i, f := range columns {
		row.Args = append(row.Args, &tree.FieldSelect{Base: tree.Typed(f.Type, f.Typmod, x.Position()), X: x, Field: i, Name: f.Name, Domain: f.Domain})
		row.Names = append(row.Names, f.Name)
	}
	return row, true
}

// attributes are those of a composite type.
func (a *Analyzer) attributes(oid types.OID) []*catalog.Column {
	a.names.UseType(oid)
	if r := a.names.Catalog.Composite(oid); r != nil {
		return r.LiveColumns()
	}
	return nil
}

// toComposite converts ROW(…) field by field. (coerce_record_to_complex)
func (a *Analyzer) toComposite(x *tree.Row, target types.OID, ctx typeconv.Context, pos int) tree.Expr {
	refuse := func(at int, format string, args ...any) {
		a.fail(at, pgerr.New(pgerr.CannotCoerce, "cannot cast type record to %s", a.names.TypeText(target)).WithDetail(format, args...))
	}
	a.names.BindRow(x.Pos, target)
	row, given := &tree.Row{Base: tree.Typed(target, -1, x.Pos)}, asWritten(x)
	for i, f := range a.attributes(target) {
		if i == len(x.Args) {
			refuse(pos, "Input has too few columns.")
		}
		y, ok := a.CoerceTo(given[i], f.Type, f.Typmod, ctx, pos)
		if !ok {
			refuse(pos, "Cannot cast type %s to %s in column %d.", a.names.TypeText(x.Args[i].Type()), a.names.TypeText(f.Type), i+1)
		}
		if f.Domain != 0 && tree.DomainOf(y) != f.Domain {
			y = a.checkedDomain(y, f.Domain, pos)
		}
		row.Args, row.Names = append(row.Args, a.asAttribute(y, f)), append(row.Names, f.Name)
	}
	if len(x.Args) > len(row.Args) {
		refuse(pos, "Input has too many columns.")
	}
	return row
}

// toAncestor converts the row of a table to one of a table that it inherits from, by the names of the fields. (ConvertRowtypeExpr)
func (a *Analyzer) toAncestor(x tree.Expr, target types.OID, ctx typeconv.Context) tree.Expr {
	as := tree.Typed(target, -1, x.Position())
	written := &tree.Cast{Base: as, X: x, Explicit: ctx == typeconv.Explicit, Implicit: ctx != typeconv.Explicit}
	if a.prints {
		return written
	}
	own, _ := a.fields(x)
	row, columns := &tree.Row{Base: as}, a.attributes(x.Type())
	for _, f := range a.attributes(target) {
		at := slices.IndexFunc(columns, func(c *catalog.Column) bool { return c.Name == f.Name })
		row.Args, row.Names = append(row.Args, own.Args[at]), append(row.Names, f.Name)
	}
	if missing := isMissing(own); missing != nil {
		return a.once(spelledOut(x, written, &tree.Case{Base: as, Whens: []tree.When{{When: missing, Then: constant(target, types.Value{})}}, Else: row}))
	}
	return row
}

// asAttribute gives a field the collation of its attribute, whichever its value has.
func (a *Analyzer) asAttribute(x tree.Expr, f *catalog.Column) tree.Expr {
	if !a.Collations().Named && f.Collation == catalog.TypeCollation(f.Type) {
		return x
	}
	if has := a.Collations().Of(x); has.Rank == tree.Implicit && has.OID == f.Collation {
		return x
	}
	return a.WithCollation(x, f.Collation)
}

// asWritten returns the fields of a row. The literals among them that were taken for text have no type again.
func asWritten(row *tree.Row) []tree.Expr {
	fields := slices.Clone(row.Args)
	for i, untyped := range row.Untyped {
		if c, ok := fields[i].(*tree.Const); ok && untyped {
			fields[i] = &tree.Const{Base: tree.Typed(types.UnknownOID, -1, c.Pos), Val: c.Val}
		}
	}
	return fields
}
