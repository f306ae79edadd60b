package catalog

import (
	"polyreme/pgsql/types"
)

// kindName is the word for a kind of relation in descriptions.
func kindName(kind byte) string {
	switch kind {
	case 'i':
		return "index"
	case 'S':
		return "sequence"
	case 'v':
		return "view"
	case 'm':
		return "materialized view"
	case 'c':
		return "composite type"
	}
	return "table"
}

// Describe is pg_describe_object: an object of the catalog class in words.
// Names are qualified where the search path does not find them.
func (f *Functions) Describe(class, oid uint32, sub int) (text string, ok bool) {
	c := f.Current()
	catalog := c.RelationByOID(class)
	if catalog == nil || catalog.Schema != PgCatalogOID {
		return "", false
	}
	if x := c.Entity(oid); x != nil && x.Class == class {
		return f.printer(f.path()).Describe(x), true
	}
	switch catalog.Name {
	case "pg_class", "pg_policy":
		return f.describeRelation(c.RelationByOID(oid), sub)
	case "pg_constraint":
		r, k := c.ConstraintByOID(oid)
		if _, check := c.DomainCheck(oid); check != nil {
			return "constraint " + QuoteIdent(check.Name), true
		}
		if k == nil {
			return "", false
		}
		on, _ := f.describeRelation(r, 0)
		return "constraint " + QuoteIdent(k.Name) + " on " + on, true
	case "pg_extension":
		if x := c.ExtensionByOID(oid); x != nil {
			return "extension " + QuoteIdent(x.Name), true
		}
		return "extension plpgsql", oid < FirstUserOID
	case "pg_cast", "pg_opclass", "pg_opfamily", "pg_ts_dict", "pg_ts_template":
		return f.printer(f.path()).describeMember(catalog.Name, oid)
	case "pg_database":
		if d := c.DatabaseByOID(oid); d != nil {
			return "database " + d.Name, true
		}
	case "pg_language":
		if o := c.Object(class, oid); o != nil {
			return "language " + o.Name, true
		}
	}
	for _, d := range []struct {
		catalog, word string
		kind          types.OID
	}{
		{"pg_type", "type ", types.RegtypeOID},
		{"pg_proc", "function ", types.RegprocedureOID},
		{"pg_operator", "operator ", types.RegoperatorOID},
		{"pg_namespace", "schema ", types.RegnamespaceOID},
		{"pg_authid", "role ", types.RegroleOID},
		{"pg_collation", "collation ", types.RegcollationOID},
		{"pg_ts_config", "text search configuration ", types.RegconfigOID},
		{"pg_ts_dict", "text search dictionary ", types.RegdictionaryOID},
	} {
		if d.catalog == catalog.Name {
			text, ok = f.Name(d.kind, oid, f.path())
			return d.word + text, ok
		}
	}
	return "", false
}

func (f *Functions) describeRelation(r *Relation, sub int) (text string, ok bool) {
	if r == nil {
		return "", false
	}
	if r.On() != 0 {
		text, ok = f.describeRelation(f.Current().RelationByOID(r.On()), 0)
		return map[byte]string{KindPolicy: "policy ", KindRule: "rule "}[r.Kind] + r.Name + " on " + text, ok
	}
	text = kindName(r.Kind) + " " + f.Current().RelationName(r, f.path())
	if sub == 0 {
		return text, true
	}
	column := r.ColumnByNum(int16(sub))
	if column == nil {
		return "", false
	}
	return "column " + QuoteIdent(column.Name) + " of " + text, true
}
