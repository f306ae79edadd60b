package ddl

import (
	"fmt"
	"strings"

	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgwire/pgerr"
)

// What is the same for the entities of catalog.Catalog.Named, of which some are the system's.

// NamedClass returns the class of such a kind of object, else 0.
func NamedClass(kind ast.ObjectType) uint32 {
	return map[ast.ObjectType]uint32{
		ast.ObjectCollation: catalog.PgCollationOID, ast.ObjectTSConfiguration: catalog.PgTSConfigOID, ast.ObjectTSDictionary: catalog.PgTSDictOID,
	}[kind]
}

// newNamed begins an object of the current role, which is not in the Edit yet.
func (d *Planner) newNamed(class uint32, name []string) *catalog.Entity {
	d.names.NeedsFormat6(-1)
	rv := RangeVarOf(name)
	return &catalog.Entity{Class: class, Name: rv.Name, Schema: d.lastingSchema(class, rv.Schema, rv.Name).OID, Owner: d.names.Role().OID}
}

// lastingSchema is schemaFor where a temporary one will not do.
func (d *Planner) lastingSchema(class uint32, name, object string) *catalog.Schema {
	s := d.schemaFor(name, object, -1)
	if lookup.IsTemporaryName(s.Name) {
		d.fail(-1, pgerr.Unsupported("a temporary %s is not supported", catalog.ClassWord(class)).WithHint("Put it into another schema."))
	}
	return s
}

// named returns the object that a statement is about.
func (d *Planner) named(class uint32, name []string) *catalog.Entity {
	o := d.names.FindNamed(class, name, -1)
	if o == nil {
		d.fail(-1, lookup.UndefinedNamed(class, name))
	}
	return o
}

// changeNamed is named for one that is changed.
func (d *Planner) changeNamed(class uint32, name []string) *catalog.Entity {
	return d.Edit.Entity(d.ownNamed(class, name).OID)
}

// ownNamed is named for one that must not be the system's.
func (d *Planner) ownNamed(class uint32, name []string) *catalog.Entity {
	o := d.named(class, name)
	if o.OID < catalog.FirstUserOID || o.OID == textsearch.UnaccentDictionary {
		d.fail(-1, pgerr.Unsupported("changing the system's %s \"%s\" is not supported", catalog.ClassWord(class), o.Name).WithHint("Make a copy of it, and change that."))
	}
	return o
}

// moveNamed is RENAME TO and SET SCHEMA; one of the two names is "".
func (d *Planner) moveNamed(class uint32, name []string, schema, newName string) *Change {
	o := d.changeNamed(class, name)
	if schema != "" {
		o.Schema = d.lastingSchema(class, schema, o.Name).OID
	} else {
		o.Name = newName
	}
	if other := d.names.Catalog.NamedIn(class, o.Schema, o.Name); other != nil && (other.OID != o.OID || schema == "") {
		encoding := ""
		if other.Collation() != nil && other.Collation().Encoding >= 0 {
			encoding = ` for encoding "UTF8"`
		}
		d.failf(-1, pgerr.DuplicateObject, "%s \"%s\"%s already exists in schema \"%s\"", catalog.ClassWord(class), o.Name, encoding, d.names.Catalog.SchemaByOID(o.Schema).Name)
	}
	return d.Finish()
}

// optionText is the value of an option as a text.
func (d *Planner) optionText(o *ast.DefElem) string {
	if t, ok := o.Arg.(*ast.TypeName); ok {
		return strings.Join(t.Names, ".")
	} else if o.Arg == nil {
		d.failf(-1, pgerr.SyntaxError, "%s requires a parameter", o.Name)
	}
	return fmt.Sprint(o.Arg)
}

// optionName is the value of an option as a name that may have a schema.
func (d *Planner) optionName(o *ast.DefElem) []string {
	if t, ok := o.Arg.(*ast.TypeName); ok {
		return t.Names
	}
	return []string{d.optionText(o)}
}

// targetNamed resolves a name of DROP.
func (d *dropper) targetNamed(s *ast.DropStmt, name []string) {
	class, schema := NamedClass(s.Object), RangeVarOf(name).Schema
	switch {
	case s.MissingOk && schema != "" && d.names.Catalog.SchemaNamed(d.names.Options.SearchPath, schema) == nil:
		d.names.Notice(pgerr.SuccessfulCompletion, "schema \"%s\" does not exist, skipping", schema)
	case s.MissingOk && d.names.FindNamed(class, name, -1) == nil:
		d.names.Notice(pgerr.SuccessfulCompletion, "%s \"%s\" does not exist, skipping", catalog.ClassWord(class), strings.Join(name, "."))
	case d.named(class, name).OID < catalog.FirstUserOID:
		d.failf(-1, pgerr.DependentObjectsStillExist, "cannot drop %s because it is required by the database system", d.printer().Describe(d.named(class, name)))
	case d.named(class, name).OID == textsearch.UnaccentDictionary:
		d.fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "cannot drop %s because extension unaccent requires it", d.printer().Describe(d.named(class, name))).
			WithHint("You can drop extension unaccent instead."))
	default:
		o := d.named(class, name)
		d.roots = append(d.roots, root{name: d.printer().Describe(o), entity: o})
	}
}
