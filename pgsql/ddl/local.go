package ddl

import (
	"slices"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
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
	Local     *catalog.Local
	All       bool                      // otherwise it gives only their schema
	Sequences []catalog.SequenceRestart // the states of its sequences
	Filled    bool                      // the tables have been made and have their rows, so only their remaining checks are due
}

// Replicate plans the creation of these objects, with empty tables that take all rows of the local ones. With Filled it plans their full definitions.
func (d *Planner) Replicate(what *Replica) *Change {
	d.names.Temporary = "" // Otherwise the relations would be local again.
	if what.Filled {
		return d.enforceChecks(what.Local)
	}
	for _, r := range d.Edit.Replicate(what.Local, what.All) {
		if r.View != nil && !d.names.Catalog.HasNamesOf(what.Local.Followed(), r.View) {
			d.failf(-1, pgerr.SerializationFailure, "could not serialize access due to concurrent schema change")
		}
		if r.Stored() {
			d.createStored(lenient(r))
			d.createIndexes(r)
		}
	}
	for _, s := range what.Sequences {
		d.Edit.RestartSequence(s.Sequence, s.Value, s.Called)
	}
	return d.Finish()
}

// lenient returns a local table without the checks that its rows may violate. Those of domains are among them, because
// ALTER DOMAIN of another session does not see these rows.
func lenient(r *catalog.Relation) *catalog.Relation {
	r = onlyValid(r)
	r.Columns = slices.Clone(r.Columns)
	for i, c := range r.Columns {
		r.Columns[i] = new(*c)
		r.Columns[i].Domain = 0
	}
	return r
}

// enforceChecks gives the replicas of some local tables what lenient has left out.
func (d *Planner) enforceChecks(l *catalog.Local) *Change {
	for _, r := range l.Relations() {
		if r.Stored() && d.tableSQL(lenient(r), r.Physical) != d.tableSQL(r, r.Physical) {
			d.add(d.defineOp(d.Edit.Relation(r.OID), r.Physical))
		}
	}
	if d.ops == nil {
		return d.Nothing()
	}
	return d.Finish()
}

// Restriction has the objects that a statement takes away without CASCADE. It must fail if local relations of other sessions need one of them.
type Restriction struct {
	Objects  []catalog.Need
	Refusals []*pgerr.Error // one for each of Objects
}

// Restrict has the statement fail with an error if a local relation of another session needs one of some objects.
func (d *Planner) Restrict(refusal *pgerr.Error, objects ...catalog.Need) {
	for _, o := range objects {
		d.restriction.Objects, d.restriction.Refusals = append(d.restriction.Objects, o), append(d.restriction.Refusals, refusal)
	}
}

// neededElsewhere is the detail of a DROP that a Restriction refuses.
const neededElsewhere = "A temporary relation of another session depends on what would be dropped."

func columnNeed(r *catalog.Relation, c *catalog.Column) catalog.Need {
	return catalog.Need{Class: catalog.PgClassOID, OID: r.OID, Column: c.Num}
}

// FollowDrops plans what DROP … CASCADE of some objects does to the local relations. The catalog is an earlier one, which still has these
// objects. It returns nil where nothing changes.
func (d *Planner) FollowDrops(gone []catalog.Need) *Change {
	cat, drop := d.names.Catalog, newDropper(d, ast.Cascade)
	for _, n := range gone {
		switch n.Class {
		case catalog.PgTablespaceOID: // The relation keeps the OID, which is not given again.
		case catalog.PgClassOID: // FollowViews drops the views over it.
			drop.defaultsOf(cat.RelationByOID(n.OID), "", func(*catalog.Relation, *catalog.Column) bool { return false })
		case catalog.PgExtensionOID:
			drop.dropExtension(cat.ExtensionByOID(n.OID))
		default:
			drop.collect(d.rootOf(catalog.Named{Class: n.Class, OID: n.OID}))
		}
	}
	d.Edit.KeepLocal()
	d.ops, d.work = nil, Work{} // They define tables anew, which FollowDefinitions does for the local ones.
	drop.order = slices.DeleteFunc(drop.order, func(oid uint32) bool { return !cat.RelationByOID(oid).IsLocal() })
	drop.typeUsers = slices.DeleteFunc(drop.typeUsers, func(u typeUser) bool { return !cat.RelationByOID(u.table).IsLocal() })
	drop.dropCollected()
	return d.finishFollowing()
}

// FollowDefinitions plans new definitions for the local tables and indexes that have the checks of a domain, or the body of a function, in
// them as an earlier catalog had it. It returns nil where nothing changes.
func (d *Planner) FollowDefinitions(earlier *catalog.Catalog) *Change {
	for _, r := range d.names.Catalog.Local().Relations() {
		d.followDefinition(r.OID, earlier, d.names.Catalog)
	}
	return d.finishFollowing()
}

func (d *Planner) finishFollowing() *Change {
	if len(d.Edit.Changed()) == 0 {
		return nil
	}
	d.follows = true
	return d.Finish()
}
