package ddl

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// keepViews has the texts of views mean what they did, after columns have been added, dropped or renamed. A text that would not is
// printed anew, with other names and aliases. That one is kept only if it means what the one before did.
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

// planAlike tells whether two stored queries, each in its catalog, mean the same.
func planAlike(c *catalog.Catalog, text string, other *catalog.Catalog, otherText string) bool {
	x, err := meaningOf(c, text)
	y, otherErr := meaningOf(other, otherText)
	return err == nil && otherErr == nil && x == y
}

// meaningOf describes what the names in the text of a stored query stand for. Entries are numbered in the order in which they come.
func meaningOf(c *catalog.Catalog, text string) (_ string, err error) {
	defer lookup.Recover(&err)
	// The bodies of functions may name what only a session's search path finds.
	a := analyze.New(text, lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath, ChangesSchema: true, SkipBodies: true}, analyze.CatalogText)
	q, numbers, meaning := a.StoredQuery(text), map[*tree.Entry]int{}, &strings.Builder{}
	number := func(r *tree.Entry) int {
		numbers[r] = cmp.Or(numbers[r], len(numbers)+1)
		return numbers[r]
	}
	tree.EachQuery(q, func(q *tree.Query) {
		fmt.Fprint(meaning, "query ", len(q.Targets), len(q.Group), len(q.Order))
		for _, r := range tree.Leaves(q.From...) {
			if fmt.Fprint(meaning, " entry ", number(r)); r.Kind == tree.RelationEntry {
				fmt.Fprint(meaning, " of ", r.Relation.OID)
			}
		}
	})
	tree.WalkQuery(q, func(x tree.Expr) bool {
		switch fmt.Fprintf(meaning, " %T %d", x, x.Type()); x := x.(type) {
		case *tree.Var:
			fmt.Fprint(meaning, " ", number(x.Entry), " ", cmp.Or(x.Entry.Columns[x.Col].Physical, strconv.Itoa(x.Col)))
		case *tree.Const:
			fmt.Fprint(meaning, " ", x.Val)
		case *tree.Call:
			fmt.Fprint(meaning, " ", x.Fn.OID)
		case *tree.FieldSelect:
			fmt.Fprint(meaning, " ", x.Field)
		}
		return true
	})
	return meaning.String(), nil
}
