package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/lookup"
)

// namesLocal tells whether the statement may tie something to a local relation (catalog.Local). CREATE TABLE only copies from the
// relations that it names, unless it changes them as well.
func (d *Planner) namesLocal() bool {
	found, cat := &d.names.Found, d.names.Catalog
	return cat.Local() != nil && !d.createsTable && (slices.ContainsFunc(found.Relations, (*catalog.Relation).IsLocal) ||
		slices.ContainsFunc(found.Used, func(n lookup.UsedName) bool { return cat.RelationByOID(n.OID).IsLocal() }) ||
		slices.ContainsFunc(found.Types, func(t *catalog.Type) bool { return catalog.IsLocalVersion(t.Version) }))
}

// placementOf is that of a statement which changes only the rows of some tables.
func placementOf(tables []*catalog.Relation) catalog.Placement {
	switch {
	case !slices.ContainsFunc(tables, (*catalog.Relation).IsLocal):
		return catalog.InLog
	case slices.ContainsFunc(tables, func(r *catalog.Relation) bool { return !r.IsLocal() }):
		return catalog.NeedsLocal
	}
	return catalog.InSession
}

// Replica is what a session gives the replicated catalog of its local objects.
type Replica struct {
	Schema    *catalog.Schema
	Relations []*catalog.Relation
	Sequences []catalog.SequenceRestart // the states of those among Relations
}

// Replicate plans the creation of these objects, with empty tables.
func (d *Planner) Replicate(what *Replica) *Change {
	for _, r := range d.Edit.Replicate(what.Schema, what.Relations) {
		if r.Stored() {
			d.AddSQL(d.tableSQL(r, r.Physical))
			d.createIndexes(r)
		}
	}
	for _, s := range what.Sequences {
		d.Edit.RestartSequence(s.Sequence, s.Value, s.Called)
	}
	d.names.Temporary = "" // Otherwise the relations would be local again.
	return d.Finish()
}
