package txn

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
)

// What SERIALIZABLE has read of the schema, and no lock protects
//
// ATTACH PARTITION and INHERITS do not wait for the readers of the parent. A query that runs again for COMMIT keeps its plan, and so
// would miss the rows of the new table. Therefore any new child of a table that was searched counts as a change of what was read.
//
// DDL that is skipped for IF EXISTS or IF NOT EXISTS has read whether a relation exists.

// schemaRead is a query that has searched a table, or DDL that has skipped something.
type schemaRead struct {
	plan *plans.Plan
	// known is the newest catalog of others that was compared.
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
			rs.families = map[uint32]*schemaRead{}
		}
		rs.families[table] = &schemaRead{plan: p, known: rs.tx.committedUnder(p.Catalog)}
	}
}

// noteSkipped takes down DDL that is about to run, if it skips anything.
func (rs *readSet) noteSkipped(p *plans.Plan) {
	if !rs.tx.comparesReads() || p.SkipsFor == nil {
		return
	} else if rs.skipping == nil {
		rs.skipping = map[string]*schemaRead{}
	}
	if key := fmt.Sprint(p.SkipsFor); rs.skipping[key] == nil {
		rs.skipping[key], rs.shown = &schemaRead{plan: p, known: rs.tx.committedUnder(p.Catalog)}, true
	}
}

// followSchema looks for such changes in a catalog of others. Only a transaction that writes fails for them.
func (rs *readSet) followSchema(cat *catalog.Catalog) error {
	for _, r := range rs.skipping { // in any order: one is enough
		if cat.Version <= r.known.Version {
			continue
		}
		if slices.ContainsFunc(r.plan.SkipsFor, func(n lookup.UsedName) bool { return (n.Find(r.known) == nil) != (n.Find(cat) == nil) }) {
			rs.overtaken = r.plan
		}
		r.known = cat
	}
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

// schemaVersions adds the dependencies by which apply finds such a change that this node does not know yet.
func (rs *readSet) schemaVersions(list []raftlog.Dependency) []raftlog.Dependency {
	list = slices.Clip(list)
	for _, table := range slices.Sorted(maps.Keys(rs.families)) {
		if known := rs.families[table].known; table >= catalog.FirstUserOID && known.RelationByOID(table) != nil {
			list = append(list, raftlog.Dependency{Relation: table, Version: raftlog.SchemaVersion(known.VersionOf(table))})
		}
	}
	if rs.skipping == nil || rs.tx.commit.isPrepared() { // A prepared transaction would hold up all DDL.
		return list
	}
	oldest := uint64(math.MaxUint64)
	for _, r := range rs.skipping {
		oldest = min(oldest, r.known.Version)
	}
	return append(list, raftlog.Dependency{Version: raftlog.SchemaVersion(oldest)})
}
