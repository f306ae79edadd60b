package analyze

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/tree"
)

// trueTypeColumns are what the functions over a row of pg_attribute and one of pg_type give: of the attribute, and for a domain.
var trueTypeColumns = map[string][2]string{"_pg_truetypid": {"atttypid", "typbasetype"}, "_pg_truetypmod": {"atttypmod", "typtypmod"}}

// overCatalogRows spells out a call of one of them, or returns nil. Rows of the catalogs are no values.
func overCatalogRows(e *ast.FuncCall) ast.Expr {
	if len(e.Name) != 2 || e.Name[0] != "information_schema" || len(e.Args) != 2 {
		return nil
	}
	columns, known := trueTypeColumns[e.Name[1]]
	attribute, isRow := e.Args[0].(*ast.ColumnRef)
	typ, isRowToo := e.Args[1].(*ast.ColumnRef)
	if !known || !isRow || !isRowToo {
		return nil
	}
	of := func(row *ast.ColumnRef, column string) string {
		return quote.Ident(row.Names[len(row.Names)-1]) + "." + column
	}
	spelled, _ := parse.ParseExpr("CASE WHEN " + of(typ, "typtype") + " = 'd' THEN " + of(typ, columns[1]) + " ELSE " + of(attribute, columns[0]) + " END")
	return spelled
}

// asNodeTree shows pg_rewrite.ev_action of a view, where the catalog keeps the text of the query, as a tree of nodes.
// Other expressions stay as they are.
func (a *Analyzer) asNodeTree(x tree.Expr) tree.Expr {
	v, ok := x.(*tree.Var)
	if !ok || v.Entry.Relation == nil || v.Entry.Relation.OID != catalog.PgRewriteOID || v.Entry.Kind != tree.RelationEntry ||
		v.Entry.Relation.Column("ev_action").Num != v.Entry.Columns[v.Col].Num || a.prints {
		return x
	}
	column := func(name string) tree.Expr { return tree.VarOf(v.Entry, v.Entry.Relation.Column(name).Num) }
	return &tree.Template{
		Base: v.Base, SQL: "CASE WHEN $2 = '_RETURN' THEN view_tree($3) ELSE $1 END", Args: []tree.Expr{x, column("rulename"), column("ev_class")},
	}
}

// readCatalog notes the system catalog that a built-in function reads, if there is one. The statement then sees the rows that its own
// session has there.
func (a *Analyzer) readCatalog(call *tree.Call) {
	if uint32(call.Fn.OID) >= catalog.FirstUserOID {
		return
	}
	switch call.Fn.Name {
	case "pg_relation_filenode": // pg_class alone knows of rewrites. The tables of the system have no number there.
		fn := *call.Fn
		fn.SQL = "(SELECT iif(filed.oid < 16384 AND filed.relkind <> 'v', filed.oid, nullif(filed.relfilenode, 0)) FROM pg_class AS filed WHERE filed.oid = $1)"
		call.Fn = &fn
		a.names.Use(a.names.Catalog.RelationByOID(catalog.PgClassOID))
	case "pg_relation_is_publishable", "pg_get_replica_identity_index":
		a.names.Use(a.names.Catalog.RelationByOID(catalog.PgClassOID))
	case "obj_description", "col_description":
		a.names.Use(a.names.Catalog.Relation(catalog.PgCatalogOID, "pg_description"))
	}
}
