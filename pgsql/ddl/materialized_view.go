package ddl

import (
	"slices"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// RefreshMaterializedView plans REFRESH: all rows go, and those that the query gives now come.
// Others see the old rows until then, so that CONCURRENTLY changes nothing but what it asks for.
func (d *Planner) RefreshMaterializedView(s *ast.RefreshMatViewStmt) *Change {
	r := d.names.Relation(lookup.WithoutPlace(s.Rel))
	if r.Kind != catalog.KindMatview {
		d.failf(-1, pgerr.FeatureNotSupported, "\"%s\" is not a materialized view", r.Name)
	}
	if s.Concurrently {
		d.checkConcurrently(s, r)
	}
	d.names.Use(r)
	c := &Change{}
	if r.View.Empty != s.WithNoData {
		changed := d.Edit.Relation(r.OID)
		view := *r.View
		view.Empty = s.WithNoData
		changed.View = &view
		c = d.Finish()
	}
	d.names.Does(effect.Deletes)
	c.empty(r)
	if !s.WithNoData {
		d.names.Does(effect.Inserts)
		c.Role = r.Owner
		d.analyzer.UseSafePath()
		d.names.AsRole(r.Owner, func() { c.Fill = d.fill(r, d.analyzer.RefreshQuery(r.View.SQL)) })
	}
	return c
}

func (d *Planner) checkConcurrently(s *ast.RefreshMatViewStmt, r *catalog.Relation) {
	switch {
	case s.WithNoData:
		d.failf(-1, pgerr.SyntaxError, "CONCURRENTLY and WITH NO DATA options cannot be used together")
	case r.View.Empty:
		d.failf(-1, pgerr.FeatureNotSupported, "CONCURRENTLY cannot be used when the materialized view is not populated")
	}
	whole := func(i *catalog.Index) bool {
		return i.Unique && i.Where == "" && !slices.ContainsFunc(i.Columns, func(k catalog.IndexColumn) bool { return k.Num == 0 })
	}
	if !slices.ContainsFunc(r.Indexes, whole) {
		d.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot refresh materialized view \"%s.%s\" concurrently", r.SchemaName, r.Name).
			WithHint("Create a unique index with no WHERE clause on one or more columns of the materialized view."))
	}
}
