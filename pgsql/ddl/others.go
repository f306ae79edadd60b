package ddl

import (
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// What the planners of privileges and policies need of this one.

// FunctionOID returns the OID of a function that a statement names, also of the system's; 0 for none.
func (d *Planner) FunctionOID(object ast.ObjectType, o *ast.ObjectWithArgs, missingOk bool) uint32 {
	defer d.names.Quietly()()
	if f := d.findFunction(object, o, true); f != nil {
		return uint32(f.OID)
	}
	if missingOk && d.skipsTypes(o.Args...) {
		return 0
	}
	if f := systemFunction(o, d.argTypes(o)); f != nil && (len(o.Name) == 1 || o.Name[0] == "pg_catalog") {
		return uint32(f.OID)
	}
	d.findFunction(object, o, missingOk)
	return 0
}

// TypeOID returns the OID of a type, 0 for none.
func (d *Planner) TypeOID(names []string) uint32 {
	if schema := RangeVarOf(names).Schema; schema != "" && d.names.Catalog.SchemaNamed(d.names.Options.SearchPath, schema) == nil {
		return 0
	}
	return uint32(d.findType(names))
}

// ViewOf returns what the catalog keeps of a query that is no part of the statement's text.
func (d *Planner) ViewOf(query string) (_ *catalog.View, _ *tree.Query, err error) {
	defer lookup.Recover(&err)
	opt := d.names.Options
	opt.Defines = true
	own := New(analyze.New("CREATE VIEW v AS "+query, opt, analyze.Statement), d.laterBody)
	stmts, err := parse.Parse(own.names.SQL)
	d.names.Check(-1, err)
	sel := stmts[0].Stmt.(*ast.ViewStmt).Query
	q := own.analyzer.Query(&analyze.Scope{}, sel)
	return own.viewOf(sel), q, nil
}

// DropAll drops objects of any kind, which may depend on each other.
func (p *Planner) DropAll(objects []*catalog.Object, behavior ast.DropBehavior) {
	d := newDropper(p, behavior)
	for _, o := range slices.Backward(objects) { // schemas and extensions last
		r := root{name: o.Word + " " + o.Name}
		switch o.Class {
		case catalog.PgClassOID:
			r.relation = d.names.Catalog.RelationByOID(o.OID)
		case catalog.PgNamespaceOID:
			r.schema = d.names.Catalog.SchemaByOID(o.OID)
		case catalog.PgProcOID:
			r.function = d.names.Catalog.Function(o.OID)
		case catalog.PgExtensionOID:
			r.extension = d.names.Catalog.ExtensionByOID(o.OID)
		default:
			if r.entity = d.names.Catalog.Entity(o.OID); r.entity != nil {
				break
			}
			if r.declared = d.names.Catalog.TypeByOID(types.OID(o.OID)); r.declared.Extension != 0 {
				continue
			}
		}
		d.roots = append(d.roots, r)
	}
	d.run()
}
