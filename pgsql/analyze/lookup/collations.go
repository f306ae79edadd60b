package lookup

import (
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// FindNamed returns the entity of a class that a name means, or nil.
func (l *Names) FindNamed(class uint32, name []string, pos int) *catalog.Entity {
	schema, last := splitName(name)
	name = l.namesInBody(class, name)
	if n := len(name); n > 1 {
		if l.Catalog.SchemaNamed(l.Options.SearchPath, name[n-2]) == nil {
			l.Failf(pos, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", name[n-2])
		}
		l.enterSchema(name[n-2], pos)
	}
	o := l.Catalog.ResolveNamed(class, l.Options.SearchPath, name)
	if o != nil && o.Schema != 0 {
		l.bind(class, schema, last, pos, o.OID, o.Schema)
	}
	return l.UseNamed(o)
}

// UseNamed records that the statement depends on an object, which may be nil, and returns it.
func (l *Names) UseNamed(o *catalog.Entity) *catalog.Entity {
	if o != nil && o.OID >= catalog.FirstUserOID {
		l.useEntity(o)
	}
	return o
}

// UndefinedNamed is the error for a name that FindNamed has not found.
func UndefinedNamed(class uint32, name []string) *pgerr.Error {
	encoding := ""
	if class == catalog.PgCollationOID {
		encoding = ` for encoding "UTF8"`
	}
	return pgerr.New(pgerr.UndefinedObject, "%s \"%s\"%s does not exist", catalog.ClassWord(class), strings.Join(name, "."), encoding)
}

// Collation returns the one that COLLATE names.
func (l *Names) Collation(name []string, pos int) *catalog.Entity {
	last := name[len(name)-1]
	o := l.FindNamed(catalog.PgCollationOID, name, pos)
	if marked := catalog.MarkedCollation(last); marked != 0 && l.stored() {
		o = l.UseNamed(l.Catalog.Named(catalog.PgCollationOID, marked))
	} else if locale, is := strings.CutSuffix(last, ".UTF-8"); is && o == nil { // as macOS and the BSDs spell it
		o = l.Catalog.NamedIn(catalog.PgCollationOID, catalog.PgCatalogOID, locale+".utf8")
	}
	if o == nil {
		l.Fail(pos, UndefinedNamed(catalog.PgCollationOID, name))
	}
	l.Common.Collations.Named = true
	return o
}

// CollationFor returns the OID of the collation that COLLATE names for values of a type.
func (l *Names) CollationFor(oid types.OID, name []string, pos int) uint32 {
	o := l.Collation(name, pos)
	switch {
	case !tree.Collatable(oid):
		l.Failf(pos, pgerr.DatatypeMismatch, "collations are not supported by type %s", l.TypeText(oid))
	case !o.Collation().Deterministic && (types.IsCaseless(oid) || types.IsCaseless(types.ElemOf(oid))):
		l.Fail(pos, pgerr.Unsupported("nondeterministic collations are not supported for type citext").WithHint("Use text: the collation can ignore case."))
	}
	return o.OID
}

// conflict is tree.Collations.Conflict.
func (l *Names) conflict(first, second tree.Derived) {
	l.Failf(second.Pos, pgerr.CollationMismatch, "collation mismatch between explicit collations \"%s\" and \"%s\"",
		l.Catalog.CollationName(first.OID), l.Catalog.CollationName(second.OID))
}
