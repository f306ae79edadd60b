package txn

import (
	"maps"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
)

// New partitions and children at SERIALIZABLE
//
// ATTACH PARTITION and INHERITS do not wait for the readers of the parent. A query that runs again for COMMIT keeps its plan, and so
// would miss the rows of the new table. Therefore any new child of a table that was searched counts as a change of what was read.

// family is a table that a query has searched.
type family struct {
	plan *plans.Plan
	// known is the newest catalog of others in which the table has no further child.
	known *catalog.Catalog
}

// noteFamilies takes down the tables of a query that begins.
func (rs *readSet) noteFamilies(p *plans.Plan) {
	if !rs.tx.comparesReads() || !p.Searches() {
		return
	}
	for _, table := range p.ReadsRelations {
		if _, noted := rs.families[table]; noted || !plans.Lockable(p.Catalog.RelationByOID(table)) {
			continue
		} else if rs.families == nil {
			rs.families = map[uint32]*family{}
		}
		rs.families[table] = &family{plan: p, known: rs.tx.committedUnder(p.Catalog)}
	}
}

// followFamilies looks for new children in a catalog of others. Only a transaction that writes fails for them.
func (rs *readSet) followFamilies(cat *catalog.Catalog) error {
	for table, f := range rs.families { // in any order: one is enough
		if cat.Version <= f.known.Version {
			continue
		}
		isNew := func(child *catalog.Relation) bool {
			was := f.known.RelationByOID(child.OID)
			return was == nil || !slices.Contains(was.Parents, table)
		}
		if slices.ContainsFunc(cat.Children(table), isNew) {
			rs.overtaken = f.plan
		}
		f.known = cat
	}
	return rs.refuseOvertaken()
}

func (rs *readSet) refuseOvertaken() error {
	if rs.overtaken != nil && rs.tx.changes.Writes() {
		return rowlocks.ErrReadChanged(rs.overtaken)
	}
	return nil
}

// familyVersions adds the dependencies by which apply finds a child that this node does not know yet.
func (rs *readSet) familyVersions(list []raftlog.Dependency) []raftlog.Dependency {
	list = slices.Clip(list)
	for _, table := range slices.Sorted(maps.Keys(rs.families)) {
		if known := rs.families[table].known; table >= catalog.FirstUserOID && known.RelationByOID(table) != nil {
			list = append(list, raftlog.Dependency{Relation: table, Version: raftlog.SchemaVersion(known.VersionOf(table))})
		}
	}
	return list
}
