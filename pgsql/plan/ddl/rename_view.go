package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgsql/plan/deparse"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgwire/pgerr"
)

// renameInViews rewrites the queries of the views that use the column. A text
// is kept only if it is planned, against the schema after the change, to the
// very statement of the one before.
func (d *Planner) renameInViews(tables []*catalog.Relation, from, to string) {
	type rewritten struct {
		view        *catalog.Relation
		before, now string
	}
	var done []rewritten
	for _, r := range tables {
		c := r.Column(from)
		n := &deparse.Renamed{Relation: r.OID, Num: c.Num, From: from, To: to}
		for _, view := range d.names.Catalog.ViewsOver(r.OID) {
			if !usesColumn(view, n) {
				continue
			}
			before, text, err := renamedQuery(d.names.Catalog, view, n)
			if err != nil {
				d.refuseRename(view)
			}
			done = append(done, rewritten{view, before, text})
		}
		c.Name = to
	}
	if len(done) == 0 {
		return
	}
	for _, w := range done {
		d.Edit.Relation(w.view.OID).View.SQL = w.now
	}
	after := d.Edit.Catalog()
	for _, w := range done {
		if sql, err := emittedQuery(after, w.now); err != nil || sql != w.before {
			d.refuseRename(w.view)
		}
	}
}

func (d *Planner) refuseRename(view *catalog.Relation) {
	d.fail(-1, pgerr.Unsupported("renaming a column that view \"%s\" uses in this way is not supported", view.Name))
}

func usesColumn(view *catalog.Relation, n *deparse.Renamed) bool {
	for _, dep := range view.View.Depends {
		if dep.Relation == n.Relation && dep.Column == n.Num {
			return true
		}
	}
	return false
}

// renamedQuery returns the statement that a view's query is planned to, and the
// query's text with the other name.
func renamedQuery(c *catalog.Catalog, view *catalog.Relation, n *deparse.Renamed) (sql, text string, err error) {
	if sql, err = emittedQuery(c, view.View.SQL); err != nil {
		return "", "", err
	}
	defer lookup.Recover(&err)
	a := analyze.New(view.View.SQL, lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath}, analyze.Printing)
	q := a.StoredQuery(view.View.SQL)
	text, err = deparse.Query(q, view.View.SQL, &deparse.Printer{Cat: c, Renamed: n}, nil, false)
	return sql, text, err
}

// emittedQuery plans the text of a stored query.
func emittedQuery(c *catalog.Catalog, text string) (sql string, err error) {
	defer lookup.Recover(&err)
	// The bodies of functions may name what only a session's search path finds.
	a := analyze.New(text, lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath, ChangesSchema: true, SkipBodies: true}, analyze.CatalogText)
	return emit.Query(&a.Names().Common, a.StoredQuery(text)), nil
}

// keepingViews refuses a change of columns after which the text of a view would mean something else:
// USING finds a name twice, or the aliases in t(a, b) go to other columns.
func (d *Planner) keepingViews(c *Change) *Change {
	for _, oid := range c.Changed {
		for _, view := range c.Catalog.ViewsOver(oid) {
			before, broken := columnsRead(d.names.Catalog, d.names.Catalog.RelationByOID(view.OID))
			now, err := columnsRead(c.Catalog, view)
			lost := slices.ContainsFunc(before, func(dep catalog.ViewDependency) bool { return dep.Column > 0 && !slices.Contains(now, dep) })
			if broken == nil && (err != nil || lost) {
				d.fail(-1, pgerr.Unsupported("changing what the names of columns in view \"%s\" stand for is not supported", view.Name).
					WithHint("Drop the view first, and create it again afterwards."))
			}
		}
	}
	return c
}

// columnsRead returns the columns that the text of a view names.
func columnsRead(c *catalog.Catalog, view *catalog.Relation) (columns []catalog.ViewDependency, err error) {
	defer lookup.Recover(&err)
	a := analyze.New(view.View.SQL, lookup.Options{Catalog: c, SearchPath: analyze.CatalogPath}, analyze.Printing)
	direct := map[uint32]bool{}
	for _, dep := range view.View.Depends {
		direct[dep.Relation] = true
	}
	return viewDependencies(c, a.StoredQuery(view.View.SQL), direct), nil
}
