package plan

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgsql/plan/ddl"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgsql/plan/tree"
)

// finishTemporary tells whether the statement changes temporary relations only.
func (a planner) finishTemporary(st *Statement) {
	a.names.CheckOthers()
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

// DropTemporary plans the drop of all relations of a schema, and of what depends on
// them. It returns nil where the schema has none.
func DropTemporary(cat *catalog.Catalog, schema string) (*Statement, error) {
	a := newPlanner("", lookup.Options{Catalog: cat, SearchPath: []string{schema}}, analyze.CatalogText)
	return a.finished(func() *Statement {
		c := ddl.New(a.analyzer).DropTemporary()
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
		c := ddl.New(a.analyzer).EndTransaction(drop, empty, dirty)
		if len(c.Ops) == 0 {
			return nil
		}
		return a.schemaChange(c)
	})
}
