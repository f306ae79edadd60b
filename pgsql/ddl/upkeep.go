package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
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
		d.ChangeRows(catalog.UpdateRows("pg_class", []string{"reltuples"}, []string{"oid"}, types.FloatValue(float64(float32(*s.Rows))), types.IntValue(int64(r.OID))))
	}
	if s.NoIndexes && r.HadIndexes {
		d.Edit.Relation(r.OID).HadIndexes = false
	}
	if s.NoChildren && r.HasSubclass && d.names.Catalog.AllChildren(r.OID) == nil {
		d.Edit.Relation(r.OID).HasSubclass = false
	}
	return d.Finish()
}

// reindex builds those of some indexes anew that have no entries yet, that can become exact ones, or whose keys may have gone stale.
func (d *Planner) reindex(table *catalog.Relation, indexes []uint32) {
	for _, old := range table.Indexes {
		if !slices.Contains(indexes, old.OID) {
			continue
		}
		if old.Invalid && table.Key == nil {
			d.Edit.Relation(table.OID).IndexByOID(old.OID).Invalid = false
		}
		if old.Unbuilt {
			r, i := d.Edit.Index(old.OID)
			d.resume(r, i)
			d.alter(r.OID).build(i)
		} else if exact := old.Exact || d.names.Catalog.NeedsExact(old); exact != old.Exact || old.MayGoStale() {
			r, i := d.Edit.Index(old.OID)
			d.setExact(r, i, exact)
			d.buildAgain(r, i)
		}
	}
}

// renumber gives relations another relfilenode, by which tools know that PostgreSQL has written them anew. Their rows stay
// for older snapshots.
func (d *Planner) renumber(relations ...uint32) {
	d.ops = append(d.ops, advanceFilenodes(catalog.FilenodeStep, relations)...)
}

// advanceFilenodes adds a step to the relfilenode of some relations. One without rows of its own has no such number.
func advanceFilenodes(step int64, relations []uint32) []Op {
	if len(relations) == 0 {
		return nil
	}
	op := opOf(catalog.UpdateRows("pg_class", []string{"relfilenode"}, []string{"oid"}))
	op.Rows.Rule = rowedit.Filenode
	for _, oid := range relations {
		op.Params = append(op.Params, types.IntValue(step), types.IntValue(int64(oid)))
	}
	return []Op{op}
}

// SetValid hides an index from the planner or shows it again, or makes a constraint NOT VALID.
func (d *Planner) SetValid(s *ast.SetValidStmt) *Change {
	if r, k := d.names.Catalog.ConstraintByOID(s.OID); k != nil {
		d.Edit.Relation(r.OID).ConstraintByOID(k.OID).Validated = false
		return d.Finish()
	}
	i := d.names.Catalog.Index(s.OID)
	if i == nil || i.Invalid != s.Valid {
		return d.Nothing()
	} else if r := d.names.Catalog.RelationByOID(i.Table); r.System || r.Key != nil || i.Unbuilt || i.Unique || i.Constraint != 0 {
		d.fail(-1, pgerr.Unsupported("setting indisvalid of index \"%s\" is not supported", i.Name).
			WithHint("That works for built indexes that are neither unique nor partitioned. Use REINDEX or DROP INDEX for others."))
	}
	d.Edit.Relation(i.Table).IndexByOID(i.OID).Invalid = !s.Valid
	return d.Finish()
}
