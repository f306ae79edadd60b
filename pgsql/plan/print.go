package plan

import (
	"cmp"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/ddl/admin"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
)

// PrintExpr reprints an expression of the catalog for a session: with pretty
// it leaves out the parentheses that pg_get_expr(…, true) does. It is the Expr
// of catalog.Functions.
func PrintExpr(c *catalog.Catalog, path []string, text string, pretty bool) string {
	for i, mark := range catalog.PolicyMarks {
		if query, is := strings.CutPrefix(text, mark+catalog.NoExpressions); is {
			condition, _ := admin.Condition(c, path, catalog.NoExpressions+query, i)
			text = cmp.Or(condition, text)
		}
	}
	if !pretty {
		return text
	}
	return deparse.Pretty(text)
}

// PrintQuery is the query of a view for a session, as ruleutils.c lays it out:
// columns under the names of their tables, implicit casts written out, a line
// for each clause and column. Relations that the search path finds lose their
// schema. With pretty it leaves out the parentheses that pg_get_viewdef(…, true)
// does. It is the Query of catalog.Functions.
//
// What the printer does not know is shown as the catalog keeps it.
func PrintQuery(c *catalog.Catalog, path []string, view *catalog.Relation, pretty bool) string {
	stmts, err := parse.Parse(view.View.SQL)
	if err != nil || len(stmts) != 1 {
		return view.View.SQL
	}
	sel, ok := stmts[0].Stmt.(*ast.SelectStmt)
	if !ok {
		return view.View.SQL
	}
	text, err := printQuery(c, path, view, sel, pretty)
	if err != nil {
		return shortNames(c, path, view.View.SQL, sel)
	}
	return text
}

func printQuery(c *catalog.Catalog, path []string, view *catalog.Relation, sel *ast.SelectStmt, pretty bool) (text string, err error) {
	a := analyze.New(view.View.SQL, lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath}, analyze.Printing)
	defer lookup.Recover(&err)
	a.Names().AsMade(view.View.SQL)
	q := a.Query(&analyze.Scope{}, sel)
	if view.Rule != nil {
		return deparse.Rule(q, view.View.SQL, &deparse.Printer{Cat: c, Path: path}, view.Rule.Instead, pretty)
	}
	return deparse.Query(q, view.View.SQL, &deparse.Printer{Cat: c, Path: path, BareColumns: c.Level.Has(level.BareColumns)}, deparse.LiveNames(view), pretty)
}

// ViewOrigins is the Origins of catalog.Functions.
func ViewOrigins(c *catalog.Catalog, view *catalog.Relation) (origins []catalog.ViewDependency) {
	var err error // a view of the system that cannot be read has none
	defer lookup.Recover(&err)
	q := analyze.New(view.View.SQL, lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath}, analyze.Printing).StoredQuery(view.View.SQL)
	for i := range view.LiveColumns() {
		var from Column
		if q.Op == 0 && i < len(q.Targets) {
			from = resultColumn(&q.Targets[i])
		}
		origins = append(origins, catalog.ViewDependency{Relation: from.Relation, Column: from.Attnum})
	}
	return origins
}

// shortNames takes the schema from relations that are visible.
func shortNames(c *catalog.Catalog, path []string, text string, sel *ast.SelectStmt) string {
	text, _ = catalog.CutUnseen(text)
	var splices []deparse.Splice
	for _, rv := range deparse.QueryRelations(sel) {
		s := c.Schema(rv.Schema)
		if s == nil {
			continue
		}
		if r := c.Relation(s.OID, rv.Name); r != nil && c.Resolve(path, rv.Name) == r {
			splices = append(splices, deparse.Splice{At: rv.Pos(), End: deparse.NameEnd(text, rv.Pos()), Text: catalog.QuoteIdent(rv.Name)})
		}
	}
	return strings.ReplaceAll(deparse.ApplySplices(text, 0, len(text), splices), deparse.MadeAlias, "")
}

// PrintBody is the body of a function that was written without quotes, in the form of catalog.Function.Body but as ruleutils.c lays
// it out. Where the printer does not know all of it, it is shown as it was written. It is the Body of catalog.Functions.
func PrintBody(c *catalog.Catalog, path []string, f *catalog.Function) string {
	if text := printBody(c, path, f); text != "" {
		return text
	}
	return withPresentNames(c, f)
}

// printBody returns "" for a body that the printer does not know.
func printBody(c *catalog.Catalog, path []string, f *catalog.Function) string {
	stmts, err := parse.Parse(f.Body)
	defer lookup.Recover(&err)
	var lines []string
	for _, raw := range stmts {
		opt := lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath, ParamTypes: f.Args, Variables: analyze.Arguments(f)}
		a := analyze.New(f.Body, opt, analyze.Printing)
		a.Names().Turn(lookup.BodyText(f, opt.Variables))
		q := a.AsQuery(raw.Stmt)
		printer := &deparse.Printer{Cat: c, Path: path, Function: f.Name, Arguments: lookup.InputNames(f.Function)}
		var text string
		if strings.HasSuffix(f.Body, ";") {
			text, err = deparse.Atomic(q, f.Body, printer)
			text += ";"
		} else {
			text, err = deparse.Returned(q.Targets[0].X.(*tree.SubLink).Query.Targets[0].X, f.Body, printer)
			text = "SELECT " + text
		}
		if lines = append(lines, text); err != nil {
			return ""
		}
	}
	return strings.Join(lines, "\n")
}

// Updatable returns the events that a view takes. It is the Writable of catalog.Functions.
func Updatable(c *catalog.Catalog, view *catalog.Relation, column int16, byTriggers bool) int {
	var err error
	defer lookup.Recover(&err) // it takes none
	return analyze.New(view.View.SQL, lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath}, analyze.CatalogText).Updatable(view, column, byTriggers)
}

// ExprCollation returns that of an expression of the catalog over a table. It is the Collation of catalog.Functions.
func ExprCollation(c *catalog.Catalog, r *catalog.Relation, text string) uint32 {
	var err error
	defer lookup.Recover(&err) // it has none, and so that of its key is shown
	a := analyze.New(text, lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath}, analyze.Printing)
	return a.Collations().Of(a.CatalogExpr(a.RelationScope(r), text)).AsColumn().OID
}

// ViewAnalysis is what catalog.Upgrade asks about views.
func ViewAnalysis() catalog.ViewAnalysis {
	return catalog.ViewAnalysis{Collations: viewCollations, Dependencies: ddl.StoredDependencies}
}

// viewCollations returns those of the columns of a view's query, or nil if that cannot be analyzed.
func viewCollations(c *catalog.Catalog, view *catalog.Relation) (all []uint32) {
	var err error
	defer lookup.Recover(&err)
	a := analyze.New(view.View.SQL, lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath, ChangesSchema: true, SkipBodies: true}, analyze.CatalogText)
	q := a.StoredQuery(view.View.SQL)
	for i := range q.Visible() {
		all = append(all, a.Collations().Output(q, i).AsColumn().OID)
	}
	return all
}
