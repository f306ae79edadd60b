package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// What the planners of privileges and policies need of this one.

// FindFunction returns the OID of a function that a statement names, also of the system's; 0 for none.
func FindFunction(d *Planner, object ast.ObjectType, o *ast.ObjectWithArgs, missingOk bool) uint32 {
	notices := d.Notices
	defer func() { d.Notices = notices }()
	if f := (callable{d}).find(object, o, true); f != nil {
		return uint32(f.OID)
	}
	if f := systemFunction(o, callable{d}.argTypes(o)); f != nil && (len(o.Name) == 1 || o.Name[0] == "pg_catalog") {
		return uint32(f.OID)
	}
	callable{d}.find(object, o, missingOk)
	return 0
}

// FindType returns the OID of a type, 0 for none.
func FindType(d *Planner, names []string) uint32 {
	if schema := RangeVarOf(names).Schema; schema != "" && d.Catalog.SchemaNamed(d.Options.SearchPath, schema) == nil {
		return 0
	}
	return uint32(declaration{d}.findType(names))
}

// ViewOf returns what the catalog keeps of a query that is no part of the statement's text.
func ViewOf(d *Planner, query string) (_ *catalog.View, _ *tree.Query, err error) {
	defer lookup.Recover(&err)
	own := New(analyze.New("CREATE VIEW v AS "+query, d.Options))
	own.Planning, own.Options.Defines = true, true
	stmts, err := parse.Parse(own.SQL)
	d.Check(-1, err)
	sel := stmts[0].Stmt.(*ast.ViewStmt).Query
	q := own.Query(&analyze.Scope{}, sel)
	return viewing{own}.viewOf(sel), q, nil
}

// DropAll drops objects of any kind, which may depend on each other.
func DropAll(p *Planner, objects []*catalog.Object, behavior ast.DropBehavior) {
	d := newDropper(p, behavior)
	for _, o := range slices.Backward(objects) { // schemas and extensions last
		r := root{name: o.Word + " " + o.Name}
		switch o.Class {
		case catalog.PgClassOID:
			r.relation = d.Catalog.RelationByOID(o.OID)
		case catalog.PgNamespaceOID:
			r.schema = d.Catalog.SchemaByOID(o.OID)
		case catalog.PgProcOID:
			r.function = d.Catalog.Function(o.OID)
		case catalog.PgExtensionOID:
			r.extension = d.Catalog.ExtensionByOID(o.OID)
		default:
			if r.declared = d.Catalog.TypeByOID(types.OID(o.OID)); r.declared.Extension != 0 {
				continue
			}
		}
		d.roots = append(d.roots, r)
	}
	d.run()
}
