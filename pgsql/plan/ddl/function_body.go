package ddl

import (
	"reflect"
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgsql/plan/deparse"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// atomicText is what the catalog keeps of BEGIN ATOMIC … END and of RETURN: the statements, with
// names that mean the same whatever the search path. The query of RETURN has no semicolon.
func (d *Planner) atomicText(f *catalog.Function, s *ast.CreateFunctionStmt) (string, []catalog.Named) {
	body := d.freshBody(s)
	if body == nil {
		d.fail(-1, pgerr.New(pgerr.InternalError, "body of the function is not in the source"))
	}
	called := d.calledIn(f, d.freshBody(s))
	if s.Return != nil {
		d.qualifyBody(body.Return, called)
		return "SELECT " + ast.String(body.Return), d.namedIn(body.Return, called)
	}
	var b strings.Builder
	for i, stmt := range body.Body {
		d.qualifyBody(stmt, called)
		text, ok := ast.Deparse(stmt)
		if !ok {
			d.fail(-1, pgerr.Unsupported("this statement is not supported in BEGIN ATOMIC"))
		}
		if i > 0 {
			b.WriteByte('\n')
		}
		b.WriteString(" " + strings.TrimSpace(text) + ";")
	}
	return b.String(), d.namedIn(body.Body, called)
}

// namedIn returns the relations and functions of users that a qualified syntax tree names. For a call that is not in called,
// these are all functions with its name.
func (d *Planner) namedIn(n any, called map[int]*catalog.Function) (all []catalog.Named) {
	cat := d.names.Catalog
	note := func(class, oid uint32) {
		if named := (catalog.Named{Class: class, OID: oid}); oid >= catalog.FirstUserOID && !slices.Contains(all, named) {
			all = append(all, named)
		}
	}
	deparse.VisitNodes(n, func(n any) bool {
		if rv, ok := n.(*ast.RangeVar); ok && rv.Schema != "" {
			if r := cat.Resolve([]string{rv.Schema}, rv.Name); r != nil {
				note(catalog.PgClassOID, r.OID)
			}
		} else if r := d.sequenceOfCall(n); r != nil {
			note(catalog.PgClassOID, r.OID)
		} else if call, ok := n.(*ast.FuncCall); ok && called[call.Pos()] != nil {
			note(catalog.PgProcOID, uint32(called[call.Pos()].OID))
		} else if ok && len(call.Name) == 2 && cat.Schema(call.Name[0]) != nil {
			for _, f := range cat.FunctionsNamed(cat.Schema(call.Name[0]).OID, call.Name[1]) {
				note(catalog.PgProcOID, uint32(f.OID))
			}
		}
		return true
	})
	return all
}

// sequenceOfCall returns the sequence that a node names by a constant, if the node is a call of nextval or its kin. Else it returns nil.
func (d *Planner) sequenceOfCall(n any) *catalog.Relation {
	call, ok := n.(*ast.FuncCall)
	if !ok || len(call.Args) == 0 || !slices.Contains([]string{"nextval", "currval", "setval"}, call.Name[len(call.Name)-1]) {
		return nil
	}
	name, ok := call.Args[0].(*ast.Const)
	if !ok || name.Kind != ast.ConstString {
		return nil
	}
	names := catalog.Functions{Current: func() *catalog.Catalog { return d.names.Catalog }, Path: func() []string { return d.names.Options.SearchPath }}
	oid, _, _ := names.Resolve(types.RegclassOID, name.Text, d.names.Options.SearchPath) // the check of the body reports a fault
	return d.names.Catalog.RelationByOID(oid)
}

// calledIn returns the declared functions that a body calls, by the places of their names: others may have the same name. It has
// only some where the body has a fault, which is reported later.
func (d *Planner) calledIn(f *catalog.Function, s *ast.CreateFunctionStmt) map[int]*catalog.Function {
	own, signature := *f, *f.Function
	own.Function, signature.Args = &signature, nil
	for _, oid := range f.ArgTypes {
		signature.Args = append(signature.Args, d.names.Catalog.BaseType(oid))
	}
	opt := d.names.Options
	opt.ParamTypes, opt.OIDs, opt.Variables = signature.Args, nil, analyze.Arguments(&own)
	statements, called := s.Body, map[int]*catalog.Function{}
	if s.Return != nil {
		statements = []ast.Stmt{&ast.SelectStmt{Targets: []ast.ResTarget{{Value: s.Return}}}}
	}
	for _, stmt := range statements {
		a := analyze.New(d.names.SQL, opt, analyze.Printing)
		switch stmt.(type) {
		case *ast.SelectStmt, *ast.InsertStmt, *ast.UpdateStmt, *ast.DeleteStmt, *ast.MergeStmt:
			func() {
				defer lookup.Recover(new(error))
				a.AsQuery(stmt)
			}()
		}
		for _, call := range a.Names().Found.Calls {
			called[call.Pos] = call.Function
		}
	}
	return called
}

// freshBody parses the statement again: that which is planned may be planned once more.
func (d *Planner) freshBody(s *ast.CreateFunctionStmt) *ast.CreateFunctionStmt {
	stmts, err := parse.Parse(d.names.SQL)
	d.names.Check(-1, err)
	for _, stmt := range stmts {
		if fresh, ok := stmt.Stmt.(*ast.CreateFunctionStmt); ok && reflect.DeepEqual(fresh, s) {
			return fresh
		}
	}
	return nil
}

// qualifyBody gives the relations, types and functions of users in a syntax tree their schemas. called is of calledIn.
func (d *Planner) qualifyBody(n any, called map[int]*catalog.Function) {
	ctes := map[string]bool{}
	deparse.VisitNodes(n, func(n any) bool {
		if c, ok := n.(*ast.CommonTableExpr); ok {
			ctes[c.Name] = true
		}
		return true
	})
	deparse.VisitNodes(n, func(n any) bool {
		switch n := n.(type) {
		case *ast.RangeVar:
			if n.Schema != "" || ctes[n.Name] {
				break
			}
			if r := d.names.Catalog.Resolve(d.names.Options.SearchPath, n.Name); r != nil && r.Schema != catalog.PgCatalogOID {
				n.Schema = r.SchemaName
			}
		case *ast.TypeName:
			if t := d.names.Catalog.ResolveType(d.names.Options.SearchPath, n.Names[0]); len(n.Names) == 1 && d.names.DeclaredName(n) != 0 && t != nil {
				n.Names = []string{d.names.Catalog.SchemaByOID(t.Schema).Name, t.Name}
			}
		case *ast.FuncCall:
			if len(n.Name) > 1 {
				break
			}
			if f := called[n.Pos()]; f != nil {
				n.Name = []string{f.Schema, n.Name[0]}
				break
			} else if len(builtin.Functions(n.Name[0])) > 0 {
				break
			}
			for _, name := range d.names.Options.SearchPath {
				if s := d.names.Catalog.Schema(name); s != nil && d.hasCallNamed(s, n.Name[0]) {
					n.Name = []string{name, n.Name[0]}
					break
				}
			}
		}
		return true
	})
}

// hasCallNamed tells whether a schema has a function of a name, or a type that a call may cast to.
func (d *Planner) hasCallNamed(s *catalog.Schema, name string) bool {
	t := d.names.Catalog.Type(s.OID, name)
	return len(d.names.Catalog.FunctionsNamed(s.OID, name)) > 0 || t != nil && t.Relation == 0
}
