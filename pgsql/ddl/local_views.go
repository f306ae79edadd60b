package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
)

// FollowViews plans texts for the local views that mean what these meant in an earlier catalog. It drops a view for which there is no such text,
// as the CASCADE of another session would have done. It returns nil where nothing changes.
func (d *Planner) FollowViews(earlier *catalog.Catalog) *Change {
	cat, drop, seen := d.names.Catalog, newDropper(d, ast.Cascade), map[*catalog.Relation]bool{}
	changed := func(dep catalog.ViewDependency) bool {
		return cat.RelationByOID(dep.Relation) != earlier.RelationByOID(dep.Relation)
	}
	var visit func(view *catalog.Relation)
	visit = func(view *catalog.Relation) {
		if !view.IsLocal() || view.View == nil || seen[view] {
			return
		}
		seen[view] = true
		for _, dep := range view.View.Depends { // What it reads has to have its meaning first.
			visit(cat.RelationByOID(dep.Relation))
		}
		if drop.gone[view.OID] || !slices.ContainsFunc(view.View.Depends, changed) {
			return
		}
		if text, ok := laterText(view.View, earlier, d.Edit.Draft()); !ok {
			drop.depend(view, "")
		} else if text != view.View.SQL {
			d.Edit.Relation(view.OID).View.SQL = text
		}
	}
	for _, r := range cat.Local().Relations() {
		visit(r)
	}
	drop.dropCollected()
	return d.finishFollowing()
}

// laterText returns a text that means in a later catalog what that of a view means in an earlier one.
func laterText(view *catalog.View, earlier, later *catalog.Catalog) (text string, ok bool) {
	if slices.ContainsFunc(view.Depends, func(dep catalog.ViewDependency) bool { return !survives(dep, earlier, later) }) {
		return "", false
	}
	// printed has the names of the later catalog, and is "" for a text that means nothing.
	printed := func(in *catalog.Catalog, source string) (text string) {
		if q, err := printableQuery(in, source); err == nil {
			text, _ = keptText(q, source, later)
		}
		return text
	}
	wanted := printed(earlier, view.SQL)
	if wanted == "" {
		return view.SQL, later.HasNamesOf(earlier, view)
	}
	for _, text := range []string{view.SQL, wanted} {
		if printed(later, text) == wanted || text == wanted && planAlike(earlier, view.SQL, later, text) {
			return text, true
		}
	}
	return "", false
}

// survives tells whether a later catalog still has a relation, or a column with the same type.
func survives(dep catalog.ViewDependency, earlier, later *catalog.Catalog) bool {
	r := later.RelationByOID(dep.Relation)
	if r == nil || dep.Column <= 0 {
		return r != nil
	}
	was, is := earlier.RelationByOID(dep.Relation).ColumnByNum(dep.Column), r.ColumnByNum(dep.Column)
	return was == is || is != nil && !is.Dropped && is.Type == was.Type && is.Typmod == was.Typmod && is.Collation == was.Collation
}
