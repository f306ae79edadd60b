package ddl

import (
	"regexp"
	"slices"
	"strconv"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgsql/plan/deparse"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgwire/pgerr"
)

// keepViews has the texts of views mean what they did, after columns have been added, dropped or renamed. A text that would not is
// printed anew, with other names and aliases. That one is kept only if it is planned to the very statement of the one before.
func (d *Planner) keepViews() {
	var views []*catalog.Relation
	for _, oid := range d.Edit.Changed() {
		for _, view := range d.names.Catalog.ViewsOver(oid) {
			if !slices.Contains(views, view) {
				views = append(views, view)
			}
		}
	}
	var after *catalog.Catalog // nil while it has to be drafted
	var visit func(view *catalog.Relation)
	seen := map[*catalog.Relation]bool{}
	visit = func(view *catalog.Relation) {
		if view == nil || view.View == nil || view.System || seen[view] {
			return
		}
		seen[view] = true
		for _, dep := range view.View.Depends { // what it reads has to have its meaning first
			visit(d.names.Catalog.RelationByOID(dep.Relation))
		}
		if !slices.Contains(views, view) {
			return
		}
		if after == nil {
			after = d.Edit.Draft()
		}
		if now := after.RelationByOID(view.OID); now != nil && now.View.SQL == view.View.SQL && d.keepView(view, after) {
			after = nil
		}
	}
	for _, view := range views {
		visit(view)
	}
}

// keepView tells whether it has given the view another text.
func (d *Planner) keepView(view *catalog.Relation, after *catalog.Catalog) bool {
	before, text := d.names.Catalog, view.View.SQL
	was, err := printableQuery(before, text)
	if err != nil {
		return false // it meant nothing before
	}
	direct := dependedOn(view)
	wanted, _ := keptText(was, text, after)
	now, err := printableQuery(after, text)
	broken := err != nil
	if !broken {
		read := viewDependencies(after, now, direct)
		broken = slices.ContainsFunc(viewDependencies(before, was, direct), func(dep catalog.ViewDependency) bool {
			return dep.Column > 0 && !slices.Contains(read, dep)
		})
		if got, _ := keptText(now, text, after); got == wanted && !broken {
			return false
		}
	}
	if wanted != "" && planAlike(before, text, after, wanted) {
		d.Edit.Relation(view.OID).View.SQL = wanted
		return true
	}
	if broken {
		d.fail(-1, pgerr.Unsupported("changing what the names of columns in view \"%s\" stand for is not supported", view.Name).
			WithHint("Drop the view first, and create it again afterwards."))
	}
	return false
}

// dependedOn returns the relations that a view depends on.
func dependedOn(view *catalog.Relation) map[uint32]bool {
	relations := map[uint32]bool{}
	for _, dep := range view.View.Depends {
		relations[dep.Relation] = true
	}
	return relations
}

// StoredDependencies returns what a view would depend on if it were made now, nil if its query cannot be analyzed.
func StoredDependencies(c *catalog.Catalog, view *catalog.Relation) []catalog.ViewDependency {
	q, err := printableQuery(c, view.View.SQL)
	if err != nil {
		return nil
	}
	return viewDependencies(c, q, dependedOn(view))
}

// withoutSchemasInColumns returns the text of a view so that no column is named by its table's schema, which is about to change.
func (d *Planner) withoutSchemasInColumns(text string) string {
	stmts, err := parse.Parse(text)
	d.names.Check(-1, err)
	found := false
	deparse.VisitNodes(stmts[0].Stmt, func(n any) bool {
		ref, ok := n.(*ast.ColumnRef)
		found = found || ok && (len(ref.Names) > 2 || len(ref.Names) == 2 && ref.Star)
		return !found
	})
	if !found {
		return text
	}
	if q, err := printableQuery(d.names.Catalog, text); err == nil {
		if plain, err := keptText(q, text, d.names.Catalog); err == nil && planAlike(d.names.Catalog, text, d.names.Catalog, plain) {
			return plain
		}
	}
	return text
}

// printableQuery analyzes the text of a stored query.
func printableQuery(c *catalog.Catalog, text string) (q *tree.Query, err error) {
	defer lookup.Recover(&err)
	return analyze.New(text, lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath}, analyze.Printing).StoredQuery(text), nil
}

// keptText prints a query for a catalog to keep, with the names that it has there.
func keptText(q *tree.Query, source string, c *catalog.Catalog) (string, error) {
	text, err := deparse.Query(q, source, &deparse.Printer{Cat: c, Keeps: true}, nil, false)
	if err != nil {
		return "", err
	}
	_, unseen := catalog.CutUnseen(source)
	return catalog.WithUnseen(text, unseen), nil
}

// planAlike tells whether two stored queries, each in its catalog, are planned to one statement.
func planAlike(c *catalog.Catalog, text string, other *catalog.Catalog, otherText string) bool {
	x, err := emittedQuery(c, text)
	y, otherErr := emittedQuery(other, otherText)
	return err == nil && otherErr == nil && renumbered(x) == renumbered(y)
}

// numbered finds the names of entries and of the queries of WITH in SQLite's text.
var numbered = regexp.MustCompile(`\b[rwg]\d+\b`)

// renumbered numbers these in the order of the text. A sub-query that ORDER BY or GROUP BY repeats has used up some numbers.
func renumbered(sql string) string {
	numbers := map[string]int{}
	return numbered.ReplaceAllStringFunc(sql, func(name string) string {
		if numbers[name] == 0 {
			numbers[name] = len(numbers) + 1
		}
		return name[:1] + strconv.Itoa(numbers[name])
	})
}

// emittedQuery plans the text of a stored query.
func emittedQuery(c *catalog.Catalog, text string) (sql string, err error) {
	defer lookup.Recover(&err)
	// The bodies of functions may name what only a session's search path finds.
	a := analyze.New(text, lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath, ChangesSchema: true, SkipBodies: true}, analyze.CatalogText)
	return emit.Query(&a.Names().Common, a.StoredQuery(text)), nil
}
