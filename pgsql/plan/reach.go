package plan

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/tree"
)

// checkForeignTables refuses a statement that would read or write one. A new row of a partitioned table is
// refused when it turns out to be for one (Route.Choose).
func (a planner) checkForeignTables(st *Statement) {
	plannedAgain := st.Planned != nil && a.names.Options.Facts != nil // its first plan has been checked
	if a.names.Options.Defines || st.Kind == Schema && st.Fill == nil || plannedAgain {
		return
	}
	for _, r := range a.names.Found.Relations {
		if r.Foreign != nil && a.reaches(r) && !(st.Kind == Copy && st.Target != 0 && a.names.Found.Descendants[r.OID]) {
			a.fail(-1, a.names.Catalog.NoHandler(r.Foreign.Server))
		}
	}
}

// checkPublished refuses a statement whose changes a publication could not tell.
func (a planner) checkPublished(st *Statement) {
	if a.names.Options.Defines || st.Kind == Schema && st.Fill == nil || a.names.Catalog.Overloads == 0 {
		return
	}
	for _, c := range a.names.Found.Changed {
		tables := append([]*catalog.Relation{c.Entry.Relation}, c.Entry.Family...)
		if c.Routed && tables[0] != nil && tables[0].Key != nil {
			tables = a.names.Catalog.Family(tables[0])
		}
		for _, r := range tables {
			if r != nil && r.Key == nil && (c.Routed || a.reaches(r)) {
				ddl.CheckReplicaIdentity(a.analyzer, r, c.Deletes)
			}
		}
	}
}

// reaches tells of a relation that the statement uses whether it looks at its rows for some parameters: constants
// may rule out a partition.
func (a planner) reaches(r *catalog.Relation) bool {
	prunings := a.names.Common.Prunings
	return !a.names.Found.Descendants[r.OID] || prunings == nil ||
		slices.ContainsFunc(prunings, func(p tree.Pruning) bool { return p.Entry != nil && slices.Contains(p.Needs(nil), r) })
}
