package ddl

import (
	"slices"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// ErrNeedsTemporary is the error of a statement that makes a temporary relation for
// a session that has no schema for such yet: the session gets one and plans again.
var ErrNeedsTemporary = pgerr.New(pgerr.InternalError, "the session has no schema of temporary relations")

// temporarySchema returns the schema in which temporary relations go. It is made
// with the first of them, and stays until the session ends.
func (d *Planner) temporarySchema() *catalog.Schema {
	own := d.names.Temporary
	if own == "" {
		panic(ErrNeedsTemporary)
	}
	if s := d.Edit.Schema(own); s != nil {
		return s
	}
	return d.Edit.NewSchema(own, catalog.BootstrapUserOID)
}

// refuseOthersTemporary keeps new functions and types out of the temporary schemas of other sessions.
func (d *Planner) refuseOthersTemporary(s *catalog.Schema) {
	if lookup.IsTemporaryName(s.Name) && !d.names.IsOwnTemporary(s.Name) {
		d.failf(-1, pgerr.InsufficientPrivilege, "permission denied for schema %s", s.Name)
	}
}

// checkPersistence refuses a relation that the schema, which the statement names,
// is not for (RangeVarAdjustRelationPersistence).
func (d *Planner) checkPersistence(rv *ast.RangeVar, s *catalog.Schema) {
	temporary, own := lookup.IsTemporaryName(s.Name), s.Name == d.names.Temporary
	switch {
	case temporary && rv.Persistence == ast.Unlogged:
		d.failf(rv.Pos(), pgerr.InvalidTableDefinition, "only temporary relations may be created in temporary schemas")
	case temporary && !own:
		d.failf(rv.Pos(), pgerr.InvalidTableDefinition, "cannot create relations in temporary schemas of other sessions")
	case !temporary && rv.Persistence == ast.Temporary:
		d.failf(rv.Pos(), pgerr.InvalidTableDefinition, "cannot create temporary relation in non-temporary schema")
	}
}

// checkReferencePersistence refuses foreign keys from relations to such that may go
// before them.
func (d *Planner) checkReferencePersistence(r, ref *catalog.Relation) {
	switch {
	case r.Persistence == 'p' && ref.Persistence != 'p':
		d.failf(-1, pgerr.InvalidTableDefinition, "constraints on permanent tables may reference only permanent tables")
	case r.Persistence == 'u' && ref.IsTemporary():
		d.failf(-1, pgerr.InvalidTableDefinition, "constraints on unlogged tables may reference only permanent or unlogged tables")
	case r.IsTemporary() && !ref.IsTemporary():
		d.failf(-1, pgerr.InvalidTableDefinition, "constraints on temporary tables may reference only temporary tables")
	case d.names.IsOthers(ref):
		d.failf(-1, pgerr.InvalidTableDefinition, "constraints on temporary tables must involve temporary tables of this session")
	}
}

// onCommitOf notes the ON COMMIT of a table that is created.
func (d *Planner) onCommitOf(s *ast.CreateStmt, r *catalog.Relation) {
	if s.OnCommit == ast.OnCommitNone {
		return
	}
	if !r.IsTemporary() {
		d.fail(-1, errOnCommit())
	}
	switch s.OnCommit {
	case ast.OnCommitDrop:
		d.onCommit = &OnCommit{Relation: r.OID, Drop: true}
	case ast.OnCommitDeleteRows:
		d.onCommit = &OnCommit{Relation: r.OID}
	}
}

func errOnCommit() *pgerr.Error {
	return pgerr.New(pgerr.InvalidTableDefinition, "ON COMMIT can only be used on temporary tables")
}

// viewName is the name of a new view: one that reads temporary relations is
// temporary itself.
func (d *Planner) viewName(s *ast.ViewStmt) *ast.RangeVar {
	rv := *s.Rel
	if rv.Persistence == ast.Permanent && slices.ContainsFunc(d.names.Found.Relations, (*catalog.Relation).IsTemporary) {
		rv.Persistence = ast.Temporary
		d.names.Notice(pgerr.SuccessfulCompletion, "view \"%s\" will be a temporary view", rv.Name)
	}
	return lookup.WithoutPlace(&rv)
}

// DropTemporary plans the drop of the session's schema of temporary relations with all that is in it; nil where there is no such schema.
func (d *Planner) DropTemporary() *Change {
	d.unattended = true
	own := d.names.Catalog.Schema(d.names.Temporary)
	if own == nil {
		return nil
	}
	d.emptyTemporary(own)
	d.Edit.DropSchema(own.OID)
	return d.Finish()
}

// emptyTemporary drops all that is in a schema of temporary relations, and tells whether there was anything.
func (d *Planner) emptyTemporary(own *catalog.Schema) bool {
	drop := newDropper(d, ast.Cascade)
	drop.quiet = true
	drop.schemaContents(root{schema: own})
	drop.run()
	return len(drop.gone)+len(drop.types)+len(drop.functions) > 0
}

// dropAll drops relations with everything that depends on them, and says nothing.
func (d *Planner) dropAll(relations []*catalog.Relation) {
	drop := newDropper(d, ast.Cascade)
	drop.quiet = true
	for _, r := range relations {
		if s := r.Sequence; s == nil || s.OwnedBy == 0 { // else it goes with its table
			drop.roots = append(drop.roots, root{name: d.describe(r), relation: r})
		}
	}
	drop.run()
}

// DiscardTemporary plans DISCARD TEMP.
func (d *Planner) DiscardTemporary() *Change {
	c := d.Nothing()
	if own := d.names.Catalog.Schema(d.names.Temporary); own != nil && d.emptyTemporary(own) {
		c = d.Finish()
	}
	c.Temporary = true
	return c
}

// EndTransaction plans what ON COMMIT asks for: the tables to drop, and all that are to be
// empty; of those, dirty tells which may have rows.
func (d *Planner) EndTransaction(drop, empty []uint32, dirty func(uint32) bool) *Change {
	d.unattended = true
	rels := d.temporaryTables(empty)
	for _, r := range rels {
		for _, ref := range d.names.Catalog.ReferringTo(r) {
			if !containsRelation(rels, ref.Relation) {
				d.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "unsupported ON COMMIT and foreign key combination").
					WithDetail("Table \"%s\" references \"%s\", but they do not have the same ON COMMIT setting.", ref.Relation.Name, r.Name))
			}
		}
	}
	c := &Change{Placement: placementOf(rels)}
	for _, r := range d.childrenFirst(rels) {
		if !dirty(r.OID) {
			continue
		}
		d.names.Use(r)
		if d.names.Does(effect.Deletes); r.IsLocal() {
			c.empty(r)
		} else {
			c.Ops = append(c.Ops, Op{Step: ClearTables, Params: textValues(r.StoredTables()...)})
		}
	}
	if gone := d.temporaryTables(drop); len(gone) > 0 {
		d.dropAll(gone)
		dropped := d.Finish()
		dropped.Ops, dropped.Work.Emptied = append(c.Ops, dropped.Ops...), c.Work.Emptied
		return dropped
	}
	return c
}

// temporaryTables returns those of the tables that are still there.
func (d *Planner) temporaryTables(oids []uint32) []*catalog.Relation {
	var tables []*catalog.Relation
	for _, oid := range oids {
		if r := d.names.Catalog.RelationByOID(oid); r != nil && r.IsTemporary() {
			tables = append(tables, r)
		}
	}
	return tables
}
