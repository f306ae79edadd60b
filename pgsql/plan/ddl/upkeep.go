package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/types"
)

// Upkeep plans what a command of maintenance changes in pg_class.
func (d *Planner) Upkeep(s *ast.UpkeepStmt) *Change {
	r := d.names.Catalog.RelationByOID(s.Table)
	if r == nil {
		return d.Nothing()
	}
	if r.IsLocal() { // The system catalogs do not store its rows.
		d.Edit.Relation(r.OID)
	} else {
		d.renumber(s.Renumbered...)
	}
	d.analyzer.UseSafePath()
	d.reindex(r, s.Reindexed)
	if s.Rows != nil {
		d.add(emit.Op{SQL: "UPDATE pg_class SET reltuples = ?2 WHERE oid = ?1", Params: []types.Value{types.IntValue(int64(r.OID)), types.FloatValue(float64(float32(*s.Rows)))}})
	}
	if s.NoIndexes && r.HadIndexes {
		d.Edit.Relation(r.OID).HadIndexes = false
	}
	if s.NoChildren && r.HasSubclass && d.names.Catalog.AllChildren(r.OID) == nil {
		d.Edit.Relation(r.OID).HasSubclass = false
	}
	return d.Finish()
}

// reindex builds those of some indexes anew that have no entries yet, that can become exact ones, or whose keys SQLite computes.
func (d *Planner) reindex(table *catalog.Relation, indexes []uint32) {
	for _, old := range table.Indexes {
		if !slices.Contains(indexes, old.OID) {
			continue
		}
		if old.Unbuilt {
			r, i := d.Edit.Index(old.OID)
			d.resume(r, i)
			d.alter(r.OID).build(i)
		} else if exact := old.Exact || d.names.Catalog.NeedsExact(old); exact != old.Exact || old.MayGoStale() {
			r, i := d.Edit.Index(old.OID)
			d.setExact(r, i, exact)
			d.ops = slices.Concat(d.ops, d.dropEntriesOps(old), d.indexOps(r, i))
		}
	}
}

// renumber gives relations another relfilenode, by which tools know that PostgreSQL has written them anew. Their rows stay
// for older snapshots. A relation without rows of its own has no such number.
func (d *Planner) renumber(relations ...uint32) {
	op := emit.Op{SQL: "UPDATE pg_class SET relfilenode = (relfilenode + ?2) % 4294967296 WHERE oid = ?1 AND relfilenode <> 0", Sets: len(relations)}
	for _, oid := range relations {
		op.Params = append(op.Params, types.IntValue(int64(oid)), types.IntValue(catalog.FilenodeStep))
	}
	if op.Sets > 0 {
		d.add(op)
	}
}
