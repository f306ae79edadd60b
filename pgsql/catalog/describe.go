package catalog

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Word is the kind of a relation in messages.
func (r *Relation) Word() string {
	switch r.Kind {
	case KindIndex:
		return "index"
	case KindSequence:
		return "sequence"
	case KindView:
		return "view"
	case KindMatview:
		return "materialized view"
	case KindComposite:
		return "composite type"
	}
	if r.Foreign != nil {
		return "foreign table"
	}
	return "table"
}

// NotFor is an error that says that something is not done with relations of the kind. (errdetail_relkind_not_supported)
func (r *Relation) NotFor(code, format string, args ...any) *pgerr.Error {
	plural := strings.Replace(r.Word(), "index", "indexe", 1) + "s"
	if r.Key != nil {
		plural = "partitioned " + plural
	}
	return pgerr.New(code, format, args...).WithDetail("This operation is not supported for %s.", plural)
}

// Indefinite is a word with its indefinite article.
func Indefinite(word string) string {
	if strings.ContainsRune("aeiou", rune(word[0])) {
		return "an " + word
	}
	return "a " + word
}

// Describe is pg_describe_object: an object of the catalog class in words.
// Names are qualified where the search path does not find them.
func (f *Functions) Describe(class, oid uint32, sub int) (text string, ok bool) {
	c, a := f.Current(), Address{class, oid, int32(sub)}
	p, id := f.printer(f.path()), c.Identify(a)
	if id.Text == "" {
		return "", false
	} else if x := c.Named(class, oid); x != nil {
		return p.Describe(x), true
	}
	switch on, name, column := c.partOf(a); {
	case column != 0:
		return "default value for " + p.describeRelation(on, column), true
	case on != nil:
		return strings.TrimPrefix(id.Type, "table ") + " " + name + " on " + p.describeRelation(on, 0), true
	}
	named := func(word string, kind types.OID) (string, bool) {
		name, ok := f.Name(kind, oid, p.Path)
		return word + " " + name, ok
	}
	switch c.className(class) {
	case "pg_class":
		return p.describeRelation(c.RelationByOID(oid), int16(sub)), true
	case "pg_constraint":
		return "constraint " + id.Args[0], true
	case "pg_type":
		return named("type", types.RegtypeOID)
	case "pg_proc":
		return named("function", types.RegprocedureOID)
	case "pg_operator":
		return named("operator", types.RegoperatorOID)
	case "pg_cast":
		source, target := c.castTypes(oid)
		return "cast " + (&Cast{Source: source, Target: target}).describe(p, nil), true
	case "pg_default_acl":
		d := first(c.Defaults, func(d *DefaultACL) bool { return d.OID == oid })
		text = "default privileges on new " + strings.Replace(defaultWords[d.Kind], "tables", "relations", 1) + " belonging to role "
		return text + strings.Join(id.Names, " in schema "), true
	case "pg_opclass", "pg_opfamily":
		return id.Type + " " + p.visibleName(id) + " for access method " + id.Names[0], true
	case "pg_amop", "pg_amproc":
		return id.Text, true
	}
	if id.Schema == "" {
		return id.Type + " " + id.Names[0], true
	}
	return id.Type + " " + p.visibleName(id), true
}

// visibleName is the name of what the system or an extension has.
func (p *Printer) visibleName(id Identity) string {
	if id.Schema == "pg_catalog" || slices.Contains(p.Path, id.Schema) {
		return QuoteIdent(id.Name)
	}
	return QualifiedName(id.Schema, id.Name)
}

func (p *Printer) describeRelation(r *Relation, column int16) string {
	text := r.Word() + " " + p.Catalog.RelationName(r, p.Path)
	if column != 0 {
		return "column " + r.ColumnName(column) + " of " + text
	}
	return text
}
