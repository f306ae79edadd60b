package plan

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// bindBody gives a function the body that a statement has written with RETURN or BEGIN ATOMIC, and the bindings of its names. cat has the
// function, which may call itself.
//
// The body is planned as a call would plan it, but under the search path of the client, and a lookup.Binder notes what each name has meant.
// The text that is kept has the schemas before these names, for release 0.3.0, which ignores the bindings, and for the dump of a statement
// that PrintBody does not know. The bindings are those of that text, so it is planned, too.
func (a planner) bindBody(s *ast.CreateFunctionStmt, f *catalog.Function, cat *catalog.Catalog) {
	b := bodyCheck{planner: a, f: f, catalog: cat}
	opt, body := b.options(), a.writtenBody(s)
	binder, _, err := b.bind(body, a.names.SQL, opt)
	if own := lookup.SearchPath(f, opt.User, catalog.OwnTemporary(opt.SearchPath)); err != nil && own != nil {
		// Programs for release 0.3.0 may rely on the SET clause to find a name.
		opt.SearchPath = slices.Concat(opt.SearchPath, own)
		binder, _, err = b.bind(body, a.names.SQL, opt)
	}
	a.names.Check(-1, err)
	for _, raw := range body {
		deparse.VisitNodes(raw.Stmt, func(node any) bool {
			spellOut(node, binder, cat)
			return true
		})
	}
	text, ok := bodyText(body, s.Return != nil)
	if !ok {
		a.fail(-1, pgerr.Unsupported("this statement is not supported in BEGIN ATOMIC"))
	}
	body, err = parse.Parse(text)
	b.fail(err)
	binder, f.Bound, err = b.bind(body, text, opt)
	b.fail(err)
	bindings := binder.Bindings()
	f.Body, f.Names = text, neededBy(bindings)
	if f.Bound {
		f.Bindings = bindings
	}
	for _, binding := range bindings {
		if binding.Class == catalog.PgTypeOID {
			a.names.UseType(types.OID(binding.OID))
		}
	}
}

// BindStoredBody gives bindings to a body that an earlier release has stored without any. They record what a call would take its names to
// mean now, so no result changes, and the text stays as it is. After an error the edit is unchanged.
func BindStoredBody(edit *catalog.Edit, f *catalog.Function) error {
	body, err := parse.Parse(f.Body)
	if err != nil {
		return err
	}
	binder, whole, err := bindStored(edit.Base(), f, body)
	if err != nil {
		return err
	} else if !whole {
		return pgerr.Unsupported("only a call can tell what the names in this body mean")
	}
	bound := edit.Function(uint32(f.OID))
	bound.Bound, bound.Bindings = true, binder.Bindings()
	bound.Names = neededBy(bound.Bindings)
	return nil
}

// bindStored is bodyCheck.bind for the body that a function has.
func bindStored(cat *catalog.Catalog, f *catalog.Function, body []ast.RawStmt) (_ *lookup.Binder, whole bool, err error) {
	b := bodyCheck{f: f, catalog: cat}
	return b.bind(body, f.Body, lookup.Options{Catalog: cat, SearchPath: lookup.CatalogPath, ParamTypes: f.Args, Defines: true, Body: f})
}

// laterBody implements ddl.LaterBody for the labels of enums and the attributes of composite types. A body that fails in any case stays as it is.
func laterBody(f *catalog.Function, before, after *catalog.Catalog) string {
	body, _ := parse.Parse(f.Body)
	var constants []*ast.Const
	var rows []*ast.RowExpr
	for _, raw := range body {
		deparse.VisitNodes(raw.Stmt, func(node any) bool {
			if n, ok := node.(*ast.Const); ok && n.Kind == ast.ConstString {
				constants = append(constants, n)
			} else if n, ok := node.(*ast.RowExpr); ok {
				rows = append(rows, n)
			}
			return true
		})
	}
	if len(constants)+len(rows) == 0 {
		return f.Body
	}
	binder, _, err := bindStored(before, f, body)
	if err != nil {
		return f.Body
	}
	changed := false
	for _, n := range constants {
		if c, ok := binder.ConstantAt(n.Pos(), n.Text); ok && types.IsDeclared(c.Type) {
			if is := constantText(after, c.Type, after.Reshaped(before, c.Type, c.Value)); is != constantText(before, c.Type, c.Value) {
				n.Text, changed = is, true
			}
		}
	}
	for _, n := range rows {
		if is := catalog.ReshapedFields(before, after, binder.RowAt(n.Pos()), n.Args, ast.Expr(&ast.Const{Kind: ast.ConstNull})); !slices.Equal(is, n.Args) {
			n.Args, n.Explicit, changed = is, true, true
		}
	}
	if !changed {
		return f.Body
	}
	text, _ := bodyText(body, !strings.HasSuffix(f.Body, ";"))
	return cmp.Or(text, f.Body)
}

// constantText returns a value as a body spells it.
func constantText(cat *catalog.Catalog, oid types.OID, v types.Value) string {
	env := cat.StoredEnv()
	env.Enum = cat.Enum
	return string(types.AppendText(nil, oid, -1, v, env))
}

// neededBy returns the objects that cannot be dropped while a body has some bindings.
func neededBy(bindings []catalog.Binding) (objects []catalog.Named) {
	for _, binding := range bindings {
		if object, ok := binding.Needs(); ok && !slices.Contains(objects, object) {
			objects = append(objects, object)
		}
	}
	return objects
}

// bind plans the statements of a body with a binder. whole is false if some could not be planned, so that the binder may have missed names.
func (b *bodyCheck) bind(body []ast.RawStmt, sql string, opt lookup.Options) (_ *lookup.Binder, whole bool, err error) {
	opt.Binder = &lookup.Binder{}
	_, whole, err = b.plan(body, sql, opt)
	return opt.Binder, whole, err
}

// writtenBody returns the statements of a body in a syntax tree of their own: the statement that is planned may be planned once more.
func (a planner) writtenBody(s *ast.CreateFunctionStmt) (body []ast.RawStmt) {
	all, err := parse.Parse(a.names.SQL)
	a.names.Check(-1, err)
	at := slices.IndexFunc(all, func(raw ast.RawStmt) bool { return reflect.DeepEqual(raw.Stmt, s) })
	if at < 0 {
		a.fail(-1, pgerr.New(pgerr.InternalError, "body of the function is not in the source"))
	}
	fresh := all[at].Stmt.(*ast.CreateFunctionStmt)
	if fresh.Return != nil {
		return []ast.RawStmt{{Stmt: &ast.SelectStmt{Targets: []ast.ResTarget{{Value: fresh.Return}}}}}
	}
	for _, stmt := range fresh.Body {
		body = append(body, ast.RawStmt{Stmt: stmt})
	}
	return body
}

// bodyText prints a body as catalog.Function.Body has it. The query of RETURN has no semicolon. ok is false if a statement cannot be printed.
func bodyText(body []ast.RawStmt, returns bool) (_ string, ok bool) {
	if returns {
		return "SELECT " + ast.String(body[0].Stmt.(*ast.SelectStmt).Targets[0].Value), true
	}
	var lines []string
	for _, raw := range body {
		text, ok := ast.Deparse(raw.Stmt)
		if !ok {
			return "", false
		}
		lines = append(lines, " "+strings.TrimSpace(text)+";")
	}
	return strings.Join(lines, "\n"), true
}

// spellOut writes into a node of a syntax tree what a binder has found out about it.
func spellOut(node any, binder *lookup.Binder, cat *catalog.Catalog) {
	// schemaOf returns the schema to put before a name, or nil.
	schemaOf := func(class uint32, name string, pos int) []string {
		if schema := binder.SchemaAt(class, name, pos); schema != "" && schema != "pg_catalog" {
			return []string{schema}
		}
		return nil
	}
	qualify := func(class uint32, names *[]string, pos int) {
		if len(*names) == 1 {
			*names = append(schemaOf(class, (*names)[0], pos), (*names)[0])
		}
	}
	operator := func(op *ast.Operator, pos int) {
		if op.Schema == nil {
			op.Schema = schemaOf(catalog.PgOperatorOID, op.Name, pos)
		}
	}
	switch n := node.(type) {
	case *ast.RangeVar:
		if schema := schemaOf(catalog.PgClassOID, n.Name, n.Pos()); schema != nil {
			n.Schema = schema[0]
		}
	case *ast.TypeName:
		qualify(catalog.PgTypeOID, &n.Names, n.Pos())
	case *ast.FuncCall:
		qualify(catalog.PgProcOID, &n.Name, n.Pos())
		qualify(catalog.PgTypeOID, &n.Name, n.Pos()) // It may be a cast.
	case *ast.CollateExpr:
		qualify(catalog.PgCollationOID, &n.Collation, n.Pos())
	case *ast.UnaryExpr:
		operator(&n.Op, n.Pos())
	case *ast.BinaryExpr:
		operator(&n.Op, n.Pos())
	case *ast.ScalarArrayExpr:
		operator(&n.Op, n.Pos())
	case *ast.Const:
		if c, ok := binder.ConstantAt(n.Pos(), n.Text); ok && n.Kind == ast.ConstString {
			n.Text = cmp.Or(settledText(c, cat), n.Text)
		}
	}
}

// settledText returns a text for a constant that means the same under all settings, or "" if it needs no other.
func settledText(c lookup.MetConstant, cat *catalog.Catalog) string {
	switch {
	case slices.Contains([]types.OID{types.DateOID, types.TimestampOID, types.TimestamptzOID, types.IntervalOID}, c.Type):
		return string(types.AppendText(nil, c.Type, -1, c.Value, types.DefaultEnv()))
	case catalog.ClassNamedBy(c.Type) != 0 && c.Value.Int64() >= int64(catalog.FirstUserOID):
		name, _ := (&catalog.Functions{Current: func() *catalog.Catalog { return cat }}).Name(c.Type, uint32(c.Value.Int64()), lookup.CatalogPath)
		return name
	}
	return ""
}

// withPresentNames returns the text of a body with the names that the objects of its bindings have now.
func withPresentNames(cat *catalog.Catalog, f *catalog.Function) string {
	body, err := parse.Parse(f.Body)
	if err != nil || len(body) == 0 {
		return ""
	}
	present := func(class uint32, names ...string) []string { return lookup.PresentName(cat, f, class, names) }
	operator := func(op *ast.Operator) {
		if op.Schema != nil {
			op.Schema = present(catalog.PgOperatorOID, op.Schema[len(op.Schema)-1], op.Name)[:1]
		}
	}
	rename := func(node any) bool {
		switch n := node.(type) {
		case *ast.RangeVar:
			now := present(catalog.PgClassOID, n.Schema, n.Name)
			if n.Alias == nil && now[1] != n.Name {
				n.Alias = &ast.Alias{Name: n.Name} // Its columns are called by it.
			}
			n.Schema, n.Name = now[0], now[1]
		case *ast.TypeName:
			n.Names = present(catalog.PgTypeOID, n.Names...)
		case *ast.FuncCall:
			n.Name = present(catalog.PgTypeOID, present(catalog.PgProcOID, n.Name...)...)
		case *ast.CollateExpr:
			n.Collation = present(catalog.PgCollationOID, n.Collation...)
		case *ast.UnaryExpr:
			operator(&n.Op)
		case *ast.BinaryExpr:
			operator(&n.Op)
		case *ast.ScalarArrayExpr:
			operator(&n.Op)
		}
		return true
	}
	for _, raw := range body {
		deparse.VisitNodes(raw.Stmt, rename)
	}
	text, _ := bodyText(body, !strings.HasSuffix(f.Body, ";"))
	return text
}
