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
	ast.ObjectLanguage:  {"language", "pg_language", "lanname"},
	ast.ObjectTransform: {word: "transform"},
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
		if catalog.SystemHas(kind.catalog, kind.column, names[0]) {
			d.fail(-1, pgerr.Unsupported("dropping %s %s is not supported", kind.word, names[0]).WithHint("It is part of the database system."))
		}
		d.missing(s.MissingOk, pgerr.UndefinedObject, "%s \"%s\" does not exist", kind.word, names[0])
	}
	return d.Nothing()
}
