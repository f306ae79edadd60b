package plan

import (
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/tree"
)

// finishTemporary tells whether the statement changes temporary relations only.
func (a planner) finishTemporary(st *Statement) {
	a.names.CheckOthers()
	a.names.CheckLocalViews(a.names.Found.Relations)
	if st.Kind == Schema {
		return
	}
	switch target := a.names.Catalog.RelationByOID(st.Target); {
	case a.names.Found.KeptSequence || a.names.Found.Effects.Has(effect.Notifies):
	case target != nil:
		st.Temporary = target.IsTemporary() &&
			!slices.ContainsFunc(st.OtherTargets, func(oid uint32) bool { return !a.names.Catalog.RelationByOID(oid).IsTemporary() })
	case st.Kind == Write:
		st.Temporary = a.names.Found.Effects.Has(effect.Draws)
	case st.LocksRows():
		st.Temporary = !slices.ContainsFunc(st.Locks, func(l tree.RowLock) bool { return !a.names.Catalog.RelationByOID(l.Relation).IsTemporary() })
	}
}

// Replica is what a session gives the replicated catalog of its local objects.
type Replica = ddl.Replica

// Restriction has what a statement drops without CASCADE.
type Restriction = ddl.Restriction

// Replicate plans the creation of these in the replicated catalog.
func Replicate(what *Replica, opt lookup.Options) (*Statement, error) {
	opt.Catalog = opt.Catalog.Replicated()
	a := newPlanner("", opt, analyze.CatalogText)
	return a.finished(func() *Statement { return a.authorizedChange(a.ddl().Replicate(what)) })
}

// FollowDrops plans what happens to the local relations of a catalog when some objects that they need are dropped with CASCADE. It returns
// nil where nothing does.
func FollowDrops(cat *catalog.Catalog, gone []catalog.Need) (*Statement, error) {
	return planLocal(cat, func(d *ddl.Planner) *ddl.Change { return d.FollowDrops(gone) })
}

// FollowViews plans what the local views of a catalog need because relations have changed since an earlier one. It returns nil where they need nothing.
func FollowViews(cat, earlier *catalog.Catalog) (*Statement, error) {
	return planLocal(cat, func(d *ddl.Planner) *ddl.Change { return d.FollowViews(earlier.With(cat.Local())) })
}

// FollowDefinitions plans what the local tables of a catalog need because domains and functions have changed since
// an earlier one. It returns nil where they need nothing.
func FollowDefinitions(cat, earlier *catalog.Catalog) (*Statement, error) {
	return planLocal(cat, func(d *ddl.Planner) *ddl.Change { return d.FollowDefinitions(earlier.With(cat.Local())) })
}

func localPlanner(cat *catalog.Catalog) planner {
	return newPlanner("", lookup.Options{Catalog: cat, SearchPath: []string{cat.Local().Schema().Name}}, analyze.CatalogText)
}

func planLocal(cat *catalog.Catalog, change func(*ddl.Planner) *ddl.Change) (*Statement, error) {
	a := localPlanner(cat)
	return a.finished(func() *Statement {
		if c := change(a.ddl()); c != nil {
			return a.authorizedChange(c)
		}
		return nil
	})
}

// ForgetLocal plans the drop of all local objects of a catalog, which are about to be replicated.
func ForgetLocal(cat *catalog.Catalog) *Statement {
	st := &Statement{Kind: Schema}
	st.Placement, st.NewCatalog = catalog.InSession, cat.Replicated()
	for _, r := range cat.Local().Relations() {
		st.Changes = append(st.Changes, r.OID)
	}
	return st
}

// DropTemporary plans the drop of a schema of temporary relations, of all that is in it, and of what depends on
// that. It returns nil where there is no such schema.
func DropTemporary(cat *catalog.Catalog, schema string) (*Statement, error) {
	a := newPlanner("", lookup.Options{Catalog: cat, SearchPath: []string{schema}}, analyze.CatalogText)
	return a.finished(func() *Statement {
		c := a.ddl().DropTemporary()
		if c == nil {
			return nil
		}
		return a.schemaChange(c)
	})
}

// EndTransaction plans what ON COMMIT asks for at the end of a transaction that
// leaves the schema as in cat, for the session whose temporary relations are in own:
// the tables to drop, and all that are to be empty; of those, dirty tells which may
// have rows. It returns nil where there is nothing to do.
func EndTransaction(cat *catalog.Catalog, own string, drop, empty []uint32, dirty func(uint32) bool) (*Statement, error) {
	a := newPlanner("", lookup.Options{Catalog: cat, SearchPath: []string{own}}, analyze.CatalogText)
	return a.finished(func() *Statement {
		c := a.ddl().EndTransaction(drop, empty, dirty)
		if len(c.Ops) == 0 && c.Catalog == nil {
			return nil
		}
		return a.schemaChange(c)
	})
}
