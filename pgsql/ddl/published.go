package ddl

import (
	"cmp"
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgwire/pgerr"
)

// What being in a publication means for a table.

// filterColumns returns those that a row filter reads.
func filterColumns(a *analyze.Analyzer, r *catalog.Relation, m *catalog.Published) []int16 {
	if m.Where == "" {
		return nil
	}
	defer a.Names().Tentatively()()
	return usedColumns(r, a.CatalogExpr(a.RelationScope(r), m.Where))
}

// publishedWith returns the memberships of the table that name a column.
func (t *alteration) publishedWith(c *catalog.Column) []*catalog.Entity {
	return slices.DeleteFunc(t.names.Catalog.Published(t.r.OID), func(x *catalog.Entity) bool {
		return !slices.Contains(x.Published().Columns, c.Num) && !slices.Contains(filterColumns(t.analyzer, t.old, x.Published()), c.Num)
	})
}

func (d *Planner) rewriteFilters(r *catalog.Relation, rewrite func(string) string) {
	for _, x := range d.names.Catalog.Published(r.OID) {
		m := *x.Published()
		m.Where, d.Edit.Entity(x.OID).Definition = rewrite(m.Where), &m
	}
}

// CheckReplicaIdentity refuses to update or delete rows of a table where a subscriber could not tell which they are.
// (CheckCmdReplicaIdentity)
func CheckReplicaIdentity(a *analyze.Analyzer, r *catalog.Relation, deletes bool) {
	cat, index := a.Names().Catalog, r.IdentityIndex()
	verb, does, doing := "update", "updates", "updating"
	if deletes {
		verb, does, doing = "delete from", "deletes", "deleting from"
	}
	var identity []int16
	for _, key := range cmp.Or(index, &catalog.Index{}).Columns {
		identity = append(identity, key.Num)
	}
	outside := func(some, all []int16) bool {
		return slices.ContainsFunc(some, func(num int16) bool { return !slices.Contains(all, num) })
	}
	published, full := false, r.ReplicaIdentity == 'f'
	for _, x := range cat.Entities(catalog.PgPublicationOID) {
		def, as := x.Definition.(*catalog.Publication), cat.PublishedAs(x, r)
		if as == nil || deletes && !def.Delete || !deletes && !def.Update {
			continue
		}
		m, refusal := cat.PublishedTable(x.OID, as.OID), pgerr.New(pgerr.InvalidColumnReference, "cannot %s table \"%s\"", verb, r.Name)
		unsent := func(c *catalog.Column) bool { return !def.Sends(c) && (full || slices.Contains(identity, c.Num)) }
		switch published = true; {
		case (m == nil || m.Columns == nil) && cat.Level.Has(level.PublishedGenerated) && slices.ContainsFunc(r.LiveColumns(), unsent):
			a.Names().Fail(-1, refusal.WithDetail("Replica identity must not contain unpublished generated columns."))
		case m == nil:
		case !full && outside(r.Renumber(as, filterColumns(a, as, m)), identity):
			a.Names().Fail(-1, refusal.WithDetail("Column used in the publication WHERE expression is not part of the replica identity."))
		case m.Columns != nil && (full || outside(identity, r.Renumber(as, m.Columns))):
			a.Names().Fail(-1, refusal.WithDetail("Column list used by the publication does not cover the replica identity."))
		}
	}
	if published && index == nil && !full {
		a.Names().Fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot %s table \"%s\" because it does not have a replica identity and publishes %s", verb, r.Name, does).
			WithHint("To enable %s the table, set REPLICA IDENTITY using ALTER TABLE.", doing))
	}
}
