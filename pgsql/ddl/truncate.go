package ddl

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// Truncate plans TRUNCATE: all rows of each table go. It returns the tables, too.
func (d *Planner) Truncate(s *ast.TruncateStmt) (*Change, []*catalog.Relation) {
	c := &Change{}
	d.names.Does(effect.Deletes)
	var rels []*catalog.Relation
	for _, rv := range s.Rels {
		name := *rv
		name.At = ast.NoPos // PostgreSQL shows no place
		rel := d.names.Relation(&name)
		if rel.Kind != catalog.KindTable {
			d.failf(-1, pgerr.WrongObjectType, "\"%s\" is not a table", rel.Name)
		}
		if rel.System {
			d.failf(-1, pgerr.InsufficientPrivilege, "permission denied: \"%s\" is a system catalog", rel.Name)
		}
		if rv.Only && rel.Key != nil {
			d.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot truncate only a partitioned table").
				WithHint("Do not specify the ONLY keyword, or use TRUNCATE ONLY on the partitions directly."))
		}
		d.names.Use(rel) // Tables are locked in the order of their first use.
		all := tree.Entry{Relation: rel}
		d.names.Descend(&all, rv.Only)
		for _, table := range append([]*catalog.Relation{rel}, all.Family...) {
			rels = addRelation(rels, table)
		}
	}
	for i := 0; i < len(rels); i++ {
		for _, ref := range d.names.Catalog.ReferringTo(rels[i]) {
			if containsRelation(rels, ref.Relation) {
				continue
			}
			if s.Behavior != ast.Cascade {
				d.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot truncate a table referenced in a foreign key constraint").
					WithDetail("Table \"%s\" references \"%s\".", ref.Relation.Name, rels[i].Name).
					WithHint("Truncate table \"%s\" at the same time, or use TRUNCATE ... CASCADE.", ref.Relation.Name))
			}
			d.names.Notice(pgerr.SuccessfulCompletion, "truncate cascades to table \"%s\"", ref.Relation.Name)
			d.names.Use(ref.Relation)
			rels = addRelation(rels, ref.Relation)
		}
	}
	ordered := d.childrenFirst(rels)
	c.empty(ordered...)
	c.Ops, c.Placement = append(c.Ops, d.showTruncation(ordered)...), placementOf(rels)
	for _, rel := range ordered {
		d.names.Use(rel)
		if s.RestartIdentity {
			for _, seq := range d.names.Catalog.OwnedSequences(rel.OID) {
				c.Restarts = append(c.Restarts, catalog.SequenceRestart{Sequence: seq.OID, Value: seq.Sequence.Start})
				if seq.IsLocal() {
					continue
				}
				c.Ops = append(c.Ops, restartSequence(seq))
				d.names.Does(effect.SequenceRows)
			}
		}
	}
	return c, rels
}

// empty takes all rows from some tables, of which each comes before those that it refers to.
func (c *Change) empty(tables ...*catalog.Relation) {
	var names []string
	for _, r := range tables {
		names = append(names, r.StoredTables()...)
	}
	c.Ops = append(c.Ops, Op{Step: ClearTables, Params: textValues(names...)})
	c.Work.Emptied = append(c.Work.Emptied, tables...)
}

// showTruncation gives tables another relfilenode, by which older snapshots know that their rows are gone. A plan may run
// many times, so it cannot have new OIDs for that. With a large odd step no number comes twice in 2^32 times.
func (d *Planner) showTruncation(tables []*catalog.Relation) []Op {
	const step = 2654435761
	var shared []uint32
	for _, r := range tables {
		if r.Key == nil && !r.IsTemporary() {
			shared = append(shared, r.OID)
		}
	}
	return advanceFilenodes(step, shared)
}

// restartSequence sets a sequence back to its start.
func restartSequence(seq *catalog.Relation) Op {
	return opOf(catalog.SetSequence(seq.OID, seq.Sequence.Start, false))
}

func addRelation(rels []*catalog.Relation, rel *catalog.Relation) []*catalog.Relation {
	if containsRelation(rels, rel) {
		return rels
	}
	return append(rels, rel)
}

func containsRelation(rels []*catalog.Relation, rel *catalog.Relation) bool {
	for _, r := range rels {
		if r == rel {
			return true
		}
	}
	return false
}

// childrenFirst orders tables so that each comes before those that it
// references, as far as there are no cycles.
func (d *Planner) childrenFirst(rels []*catalog.Relation) []*catalog.Relation {
	var out []*catalog.Relation
	seen := map[*catalog.Relation]bool{}
	var visit func(*catalog.Relation)
	visit = func(rel *catalog.Relation) {
		if seen[rel] {
			return
		}
		seen[rel] = true
		for _, ref := range d.names.Catalog.ReferencingForeignKeys(rel.OID) {
			if containsRelation(rels, ref.Relation) {
				visit(ref.Relation)
			}
		}
		out = append(out, rel)
	}
	for _, rel := range rels {
		visit(rel)
	}
	return out
}
