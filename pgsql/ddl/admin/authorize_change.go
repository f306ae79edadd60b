package admin

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
)

// AuthorizeChange checks what a statement has made, moved, given away or come to rely on.
func (p Planner) AuthorizeChange(change *ddl.Change) {
	if p.names.Role().Superuser {
		return
	}
	next := change.Catalog
	for _, oid := range change.Changed {
		p.useNewTypes(relationExpressions(p.names.Catalog.RelationByOID(oid)), relationExpressions(next.RelationByOID(oid)))
		p.useNewTypes(typeExpressions(p.names.Catalog.TypeByOID(types.OID(oid))), typeExpressions(next.TypeByOID(types.OID(oid))))
		p.useNewTypes(functionExpressions(p.names.Catalog.Function(oid)), functionExpressions(next.Function(oid)))
		was, is := p.names.Catalog.Owned(oid), next.Owned(oid)
		if is == nil || slices.Contains(change.Respelled, oid) {
			continue
		}
		p.authorizePlace(next, cmp.Or(was, &catalog.Object{}), is)
		switch is.Class {
		case catalog.PgClassOID:
			p.authorizeRelation(next, cmp.Or(p.names.Catalog.RelationByOID(oid), &catalog.Relation{}), next.RelationByOID(oid))
		case catalog.PgProcOID:
			p.authorizeFunction(p.names.Catalog.Function(oid), next.Function(oid))
		case catalog.PgTypeOID:
			if was == nil {
				p.useTypes(next.TypeByOID(types.OID(oid)).Base)
			}
		}
	}
}

func (p Planner) useTypes(all ...types.OID) {
	for _, oid := range all {
		p.names.Require(acl.Usage, catalog.PgTypeOID, uint32(oid))
	}
}

func isTemporary(schema string) bool {
	_, is := catalog.TemporaryNumber(schema)
	return is
}

// authorizePlace requires CREATE where an object has a new name or owner.
func (p Planner) authorizePlace(next *catalog.Catalog, was, is *catalog.Object) {
	database := p.names.Catalog.Current()
	if *was == *is || is.Kind == acl.Schema && isTemporary(is.Name) || is.Class == catalog.PgUserMappingOID {
		return
	}
	if was.Owner != is.Owner {
		p.become(is.Owner)
	}
	switch schema := next.Object(catalog.PgNamespaceOID, is.Schema); {
	case is.Kind == acl.Server:
		if wrapper := next.Owned(next.WrapperOf(is.OID).OID); was.Owner != is.Owner && next.Rights(is.Owner, wrapper)&acl.Usage == 0 {
			p.fail(-1, wrapper.Denied())
		}
	case schema == nil:
		p.names.Require(acl.Create, catalog.PgDatabaseOID, database.OID)
	case isTemporary(schema.Name):
		if p.names.Lacks(acl.Temporary, catalog.PgDatabaseOID, database.OID) != nil {
			p.deny("permission denied to create temporary tables in database \"%s\"", database.Name)
		}
	case was.OID == 0 || was.Owner == is.Owner:
		p.names.Require(acl.Create, schema.Class, schema.OID)
	case p.names.Catalog.Rights(is.Owner, schema)&acl.Create == 0:
		p.fail(-1, schema.Denied())
	}
}

func (p Planner) authorizeRelation(next *catalog.Catalog, was, is *catalog.Relation) {
	for _, column := range is.Columns {
		if old := was.ColumnByNum(column.Num); old == nil || old.Type != column.Type || old.Domain != column.Domain {
			p.useTypes(cmp.Or(column.Domain, column.Type))
		}
	}
	for _, parent := range is.Parents {
		if !slices.Contains(was.Parents, parent) {
			p.own(next.Owned(parent))
			p.own(is.Object())
		}
	}
	for _, k := range is.Constraints {
		to := p.names.Catalog.RelationByOID(k.RefRelation)
		if to != nil && k.Parent == 0 && was.ConstraintByOID(k.OID) == nil && !p.names.Catalog.May(p.names.Role().OID, to, acl.References, k.RefColumns) {
			p.fail(-1, to.Object().Denied())
		}
	}
	for _, t := range is.Triggers {
		if !slices.ContainsFunc(was.Triggers, func(old *catalog.Trigger) bool { return old.OID == t.OID && old.Function == t.Function }) {
			p.names.Require(acl.Execute, catalog.PgProcOID, t.Function)
		}
	}
	if s := is.Sequence; s != nil && (was.Sequence == nil || was.Sequence.OwnedBy != s.OwnedBy) {
		p.own(next.Owned(s.OwnedBy))
	}
}

func (p Planner) authorizeFunction(was, is *catalog.Function) {
	if was == nil || was.Schema == is.Schema { // else its schema was renamed, or it was named to be moved
		p.own(p.names.Catalog.Object(catalog.PgProcOID, uint32(is.OID)))
	}
	fresh := was == nil || was.Body != is.Body || was.Language != is.Language
	if is.Leakproof && (fresh || !was.Leakproof) {
		p.deny("only superuser can define a leakproof function")
	}
	if fresh && !is.Constructs() {
		if is.Aggregation == nil {
			p.names.Require(acl.Usage, catalog.PgLanguageOID, catalog.LanguageOID(is.Language))
		}
		p.useTypes(append(slices.Clip(is.ArgTypes), is.ResultType)...)
	}
	for _, set := range is.Config {
		if name, _, _ := strings.Cut(set, "="); was == nil || !slices.Contains(was.Config, set) {
			p.names.Check(-1, settings.ForAll(name))
		}
	}
}
