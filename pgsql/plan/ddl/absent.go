package ddl

import (
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// absentKind is a kind of objects of which none can be created.
type absentKind struct {
	word            string
	catalog, column string // with the names of those that every database has
}

var absentKinds = map[ast.ObjectType]absentKind{
	ast.ObjectAccessMethod: {"access method", "pg_am", "amname"},
	ast.ObjectConversion:   {"conversion", "pg_conversion", "conname"},
	ast.ObjectLanguage:     {"language", "pg_language", "lanname"},
	ast.ObjectOpClass:      {"operator class", "pg_opclass", "opcname"},
	ast.ObjectOpFamily:     {"operator family", "pg_opfamily", "opfname"},
	ast.ObjectSubscription: {word: "subscription"},
	ast.ObjectTransform:    {word: "transform"},
	ast.ObjectTSParser:     {"text search parser", "pg_ts_parser", "prsname"},
	ast.ObjectTSTemplate:   {"text search template", "pg_ts_template", "tmplname"},
}

// KindWord is the kind of an entity, or of objects that cannot be created, in a command tag; else "".
func KindWord(kind ast.ObjectType) string {
	word := absentKinds[kind].word
	if IsEntity(kind) {
		word = strings.TrimSuffix(catalog.ClassWord(entityClasses[kind]), " object")
	}
	return strings.ToUpper(strings.ReplaceAll(word, "-", " "))
}

// dropAbsent plans DROP for such a kind. Scripts begin with DROP … IF EXISTS of whatever they may have made.
func (d *Planner) dropAbsent(s *ast.DropStmt) *Change {
	kind := absentKinds[s.Object]
	for _, t := range s.Types {
		if !s.MissingOk || !d.skipsTypes(t) {
			d.missing(s.MissingOk, pgerr.UndefinedObject, "transform for type %s language \"%s\" does not exist", d.typeText(d.names.SignatureType(t)), s.Using)
		}
	}
	for _, names := range s.Names {
		rv, name := RangeVarOf(names), strings.Join(names, ".")
		if s.MissingOk && d.skipsSchema(names) {
			continue
		}
		if rv.Schema != "" {
			d.schemaNamed(rv.Schema)
		}
		switch {
		case (rv.Schema == "" || rv.Schema == "pg_catalog") && catalog.SystemHas(kind.catalog, kind.column, rv.Name):
			d.fail(-1, pgerr.Unsupported("dropping %s %s is not supported", kind.word, name).WithHint("It is part of the database system."))
		case s.Using != "" && !catalog.SystemHas("pg_am", "amname", s.Using):
			d.failf(-1, pgerr.UndefinedObject, "access method \"%s\" does not exist", s.Using)
		case s.Using != "":
			d.missing(s.MissingOk, pgerr.UndefinedObject, "%s \"%s\" does not exist for access method \"%s\"", kind.word, name, s.Using)
		default:
			d.missing(s.MissingOk, pgerr.UndefinedObject, "%s \"%s\" does not exist", kind.word, name)
		}
	}
	return d.Nothing()
}
