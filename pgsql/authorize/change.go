package authorize

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/define"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
)

// Change checks what a statement has made, moved, given away or come to rely on.
func (c Checker) Change(change *define.Change) {
	if c.Role().Superuser {
		return
	}
	next := change.Catalog
	for _, oid := range change.Changed {
		was, is := c.Catalog.Owned(oid), next.Owned(oid)
		if is == nil {
			continue
		}
		c.place(next, cmp.Or(was, &catalog.Object{}), is)
		switch is.Class {
		case catalog.PgClassOID:
			c.relation(next, cmp.Or(c.Catalog.RelationByOID(oid), &catalog.Relation{}), next.RelationByOID(oid))
		case catalog.PgProcOID:
			c.function(c.Catalog.Function(oid), next.Function(oid))
		case catalog.PgTypeOID:
			if was == nil {
				c.useTypes(next.TypeByOID(types.OID(oid)).Base)
			}
		}
	}
}

func (c Checker) useTypes(all ...types.OID) {
	for _, oid := range all {
		c.Require(acl.Usage, catalog.PgTypeOID, uint32(oid))
	}
}

func isTemporary(schema string) bool {
	_, is := catalog.TemporaryNumber(schema)
	return is
}

// place requires CREATE where an object has a new name or owner.
func (c Checker) place(next *catalog.Catalog, was, is *catalog.Object) {
	database := c.Catalog.Current()
	if *was == *is || is.Kind == acl.Schema && isTemporary(is.Name) {
		return
	}
	if was.Owner != is.Owner {
		c.Become(is.Owner)
	}
	switch schema := next.Object(catalog.PgNamespaceOID, is.Schema); {
	case schema == nil:
		c.Require(acl.Create, catalog.PgDatabaseOID, database.OID)
	case isTemporary(schema.Name):
		if c.Lacks(acl.Temporary, catalog.PgDatabaseOID, database.OID) != nil {
			c.Deny("permission denied to create temporary tables in database \"%s\"", database.Name)
		}
	case was.OID == 0 || was.Owner == is.Owner:
		c.Require(acl.Create, schema.Class, schema.OID)
	case c.Catalog.Rights(is.Owner, schema)&acl.Create == 0:
		c.Fail(-1, schema.Denied())
	}
}

func (c Checker) relation(next *catalog.Catalog, was, is *catalog.Relation) {
	for _, column := range is.Columns {
		if old := was.ColumnByNum(column.Num); old == nil || old.Type != column.Type || old.Domain != column.Domain {
			c.useTypes(cmp.Or(column.Domain, column.Type))
		}
	}
	for _, parent := range is.Parents {
		if !slices.Contains(was.Parents, parent) {
			c.Own(next.Owned(parent))
			c.Own(is.Object())
		}
	}
	for _, k := range is.Constraints {
		to := c.Catalog.RelationByOID(k.RefRelation)
		if to != nil && k.Parent == 0 && was.ConstraintByOID(k.OID) == nil && !c.Catalog.May(c.Role().OID, to, acl.References, k.RefColumns) {
			c.Fail(-1, to.Object().Denied())
		}
	}
	for _, t := range is.Triggers {
		if !slices.ContainsFunc(was.Triggers, func(old *catalog.Trigger) bool { return old.OID == t.OID && old.Function == t.Function }) {
			c.Require(acl.Execute, catalog.PgProcOID, t.Function)
		}
	}
	if s := is.Sequence; s != nil && (was.Sequence == nil || was.Sequence.OwnedBy != s.OwnedBy) {
		c.Own(next.Owned(s.OwnedBy))
	}
}

func (c Checker) function(was, is *catalog.Function) {
	if was == nil || was.Schema == is.Schema { // else its schema was renamed, or it was named to be moved
		c.Own(c.Catalog.Object(catalog.PgProcOID, uint32(is.OID)))
	}
	fresh := was == nil || was.Body != is.Body || was.Language != is.Language
	if is.Leakproof && (fresh || !was.Leakproof) {
		c.Deny("only superuser can define a leakproof function")
	}
	if fresh && !is.Constructs() {
		c.Require(acl.Usage, catalog.PgLanguageOID, catalog.LanguageOID(is.Language))
		c.useTypes(append(slices.Clip(is.ArgTypes), is.ResultType)...)
	}
	for _, set := range is.Config {
		if name, _, _ := strings.Cut(set, "="); was == nil || !slices.Contains(was.Config, set) {
			c.Check(-1, settings.ForAll(name))
		}
	}
}
