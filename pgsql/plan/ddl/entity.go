package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgsql/plan/deparse"
	"polyreme/pgsql/plan/lookup"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// What is the same for all entities: operators, casts, extended statistics.

var entityClasses = map[ast.ObjectType]uint32{
	ast.ObjectOperator: catalog.PgOperatorOID, ast.ObjectCast: catalog.PgCastOID, ast.ObjectStatistics: catalog.PgStatisticExtOID,
}

// IsEntity tells whether the objects of a kind are entities.
func IsEntity(kind ast.ObjectType) bool { return entityClasses[kind] != 0 }

func (d *Planner) printer() *catalog.Printer {
	return &catalog.Printer{Catalog: d.names.Catalog, Path: d.names.Options.SearchPath}
}

// newEntity adds one, which nodes of an older format would not know.
func (d *Planner) newEntity(x catalog.Entity) *catalog.Entity {
	d.format6 = true
	return d.Edit.NewEntity(x)
}

// FindEntity returns the entity that a statement names, by names or with types. Where there is none it fails, or with missingOk
// returns nil after a notice.
func (d *Planner) FindEntity(kind ast.ObjectType, names []string, with *ast.ObjectWithArgs, missingOk bool) *catalog.Entity {
	if with != nil {
		names = with.Name
	}
	if missingOk && (d.skipsSchema(names) || with != nil && d.skipsTypes(with.Args...)) {
		return nil
	}
	switch kind {
	case ast.ObjectOperator:
		return d.findOperator(with, missingOk)
	case ast.ObjectCast:
		return d.findCast(with, missingOk)
	}
	rv, places := RangeVarOf(names), d.names.Options.SearchPath
	if rv.Schema != "" {
		places = []string{d.schemaNamed(rv.Schema).Name}
	}
	for _, place := range places {
		if s := d.names.Catalog.Schema(place); s != nil && (rv.Schema != "" || !lookup.IsTemporaryName(place)) {
			if x := d.names.Catalog.Rival(&catalog.Entity{Class: entityClasses[kind], Schema: s.OID, Name: rv.Name}); x != nil {
				return x
			}
		}
	}
	d.missing(missingOk, pgerr.UndefinedObject, "statistics object \"%s\" does not exist", strings.Join(names, "."))
	return nil
}

func (d *Planner) schemaNamed(name string) *catalog.Schema {
	s := d.names.Catalog.SchemaNamed(d.names.Options.SearchPath, name)
	if s == nil {
		d.failf(-1, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", name)
	}
	return s
}

// missing says that an object does not exist: by an error, or for IF EXISTS by a notice.
func (d *Planner) missing(ok bool, code, format string, args ...any) {
	if !ok {
		d.failf(-1, code, format, args...)
	}
	d.names.Notice(pgerr.SuccessfulCompletion, format+", skipping", args...)
}

// skipsSchema tells, also the client, whether a name is in a schema that does not exist. (schema_does_not_exist_skipping)
func (d *Planner) skipsSchema(names []string) bool {
	if len(names) < 2 || d.names.Catalog.SchemaNamed(d.names.Options.SearchPath, names[len(names)-2]) != nil {
		return false
	}
	d.missing(true, "", "schema \"%s\" does not exist", names[len(names)-2])
	return true
}

// skipsTypes is the same for types, of which some may be nil. (type_in_list_does_not_exist_skipping)
func (d *Planner) skipsTypes(list ...*ast.TypeName) bool {
	for _, t := range list {
		switch {
		case t == nil || t.PctType:
		case d.skipsSchema(t.Names):
			return true
		case !d.names.TypeExists(t):
			d.missing(true, "", "type \"%s\" does not exist", writtenType(t))
			return true
		}
	}
	return false
}

// writtenType is TypeNameToString.
func writtenType(t *ast.TypeName) string {
	return strings.Join(t.Names, ".") + strings.Repeat("[]", min(1, len(t.ArrayBounds)))
}

// moveEntity gives an entity another schema or name.
func (d *Planner) moveEntity(x *catalog.Entity, schema uint32, name string) *Change {
	if x.Schema == schema && x.Name == name && x.Schema != 0 {
		return d.Nothing()
	}
	moved, place := d.Edit.Entity(x.OID), d.names.Catalog.SchemaByOID(schema)
	if schema != x.Schema && (place == nil || lookup.IsTemporaryName(place.Name)) {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot move objects into or out of temporary schemas")
	}
	if moved.Schema, moved.Name = schema, name; d.names.Catalog.Rival(moved) != nil {
		if place == nil {
			d.failf(-1, pgerr.DuplicateObject, "%s \"%s\" already exists", x.Word(), name)
		}
		d.failf(-1, pgerr.DuplicateObject, "%s \"%s\" already exists in schema \"%s\"", x.Word(), name, place.Name)
	}
	return d.Finish()
}

func (d *Planner) dropEntities(s *ast.DropStmt) *Change {
	drop := newDropper(d, s.Behavior)
	add := func(x *catalog.Entity) {
		if x != nil {
			drop.roots = append(drop.roots, root{name: d.printer().Describe(x), entity: x})
		}
	}
	for _, names := range s.Names {
		add(d.FindEntity(s.Object, names, nil, s.MissingOk))
	}
	for i := range s.Functions {
		add(d.FindEntity(s.Object, nil, &s.Functions[i], s.MissingOk))
	}
	if len(drop.roots) == 0 {
		return d.Nothing()
	}
	drop.run()
	return d.Finish()
}

func (d *dropper) dropEntity(x *catalog.Entity) {
	if d.gone[x.OID] {
		return
	}
	d.gone[x.OID] = true
	switch name := d.printer().Describe(x); x.Class {
	case catalog.PgOperatorOID:
		d.needing(name, catalog.Named{Class: x.Class, OID: x.OID})
		d.users(name, func(text string) bool { return slices.Contains(catalog.UsedOperators(text), x.OID) })
	case catalog.PgCollationOID:
		d.collationUsers(x.OID, name)
	case catalog.PgTSConfigOID, catalog.PgTSDictOID:
		d.textSearchUsers(x)
	}
}

func (d *dropper) dropDependentEntity(x *catalog.Entity, on string) {
	if s := x.Statistics(); !d.gone[x.OID] && (s == nil || !d.gone[s.Table] && !d.going[s.Table]) {
		d.note(d.printer().Describe(x), on)
	}
	d.dropEntity(x)
}

// needing drops the aggregates and entities that cannot be without an object.
func (d *dropper) needing(name string, object catalog.Named) {
	for _, f := range d.names.Catalog.Functions() {
		if slices.Contains(f.Aggregation.Needs(), object) {
			d.dropDependentFunction(f, name)
		}
	}
	d.entitiesNeeding(name, func(n catalog.Named) bool { return n == object })
}

func (d *dropper) entitiesNeeding(name string, goes func(catalog.Named) bool) {
	for _, x := range d.names.Catalog.Entities(0) {
		if slices.ContainsFunc(x.Definition.Needs(), goes) {
			d.dropDependentEntity(x, name)
		}
	}
}

// absentKind is a kind of objects of which none can be created.
type absentKind struct {
	word            string
	catalog, column string // with the names of those that every database has
}

var absentKinds = map[ast.ObjectType]absentKind{
	ast.ObjectAccessMethod:       {"access method", "pg_am", "amname"},
	ast.ObjectConversion:         {"conversion", "pg_conversion", "conname"},
	ast.ObjectEventTrigger:       {word: "event trigger"},
	ast.ObjectForeignDataWrapper: {word: "foreign-data wrapper"},
	ast.ObjectForeignServer:      {word: "server"},
	ast.ObjectForeignTable:       {word: "foreign table"},
	ast.ObjectLanguage:           {"language", "pg_language", "lanname"},
	ast.ObjectOpClass:            {"operator class", "pg_opclass", "opcname"},
	ast.ObjectOpFamily:           {"operator family", "pg_opfamily", "opfname"},
	ast.ObjectPublication:        {word: "publication"},
	ast.ObjectSubscription:       {word: "subscription"},
	ast.ObjectTablespace:         {"tablespace", "pg_tablespace", "spcname"},
	ast.ObjectTransform:          {word: "transform"},
	ast.ObjectTSConfiguration:    {"text search configuration", "pg_ts_config", "cfgname"},
	ast.ObjectTSDictionary:       {"text search dictionary", "pg_ts_dict", "dictname"},
	ast.ObjectTSParser:           {"text search parser", "pg_ts_parser", "prsname"},
	ast.ObjectTSTemplate:         {"text search template", "pg_ts_template", "tmplname"},
	ast.ObjectUserMapping:        {word: "user mapping"},
}

// KindWord is the kind of an entity, or of objects that cannot be created, in a command tag; else "".
func KindWord(kind ast.ObjectType) string {
	word := map[ast.ObjectType]string{ast.ObjectOperator: "operator", ast.ObjectCast: "cast", ast.ObjectStatistics: "statistics"}[kind]
	return strings.ToUpper(strings.ReplaceAll(word+absentKinds[kind].word, "-", " "))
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
		case s.Object == ast.ObjectForeignTable && d.names.FindRelation(rv) != nil:
			d.failf(-1, pgerr.WrongObjectType, "\"%s\" is not a foreign table", rv.Name)
		case s.Object == ast.ObjectUserMapping:
			d.missing(s.MissingOk, pgerr.UndefinedObject, "server \"%s\" does not exist", s.Using)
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

// optionNames returns the value of an option that names a function or an operator. (defGetQualifiedName)
func (d *Planner) optionNames(o *ast.DefElem) []string {
	switch v := o.Arg.(type) {
	case nil:
		d.failf(-1, pgerr.SyntaxError, "%s requires a parameter", o.Name)
	case ast.DefString:
		return []string{string(v)}
	case *ast.TypeName:
		return v.Names
	case ast.DefOperator:
		return append(slices.Clone(v.Schema), v.Name)
	}
	d.failf(-1, pgerr.SyntaxError, "argument of %s must be a name", o.Name)
	return nil
}

// optionType returns the value of an option that names a type. (defGetTypeName)
func (d *Planner) optionType(o *ast.DefElem) *ast.TypeName {
	if t, ok := o.Arg.(*ast.TypeName); ok {
		unplaced := *t
		unplaced.At = ast.NoPos
		return &unplaced
	}
	return &ast.TypeName{At: ast.NoPos, Names: d.optionNames(o)}
}

// optionFlag is defGetBoolean.
func (d *Planner) optionFlag(o *ast.DefElem) bool {
	text, _ := optionText(o)
	on, ok := booleanWord(strings.ToLower(text))
	if !ok {
		d.failf(-1, pgerr.SyntaxError, "%s requires a Boolean value", o.Name)
	}
	return on
}

// resultOf is the type that a function is declared to return.
func (d *Planner) resultOf(fn *builtin.Function) types.OID {
	if f := d.names.Catalog.Function(uint32(fn.OID)); f != nil {
		return f.ResultType
	}
	return fn.Result
}

// exactFunction returns the function with a name that takes just some types, or nil.
func (d *Planner) exactFunction(name []string, args ...types.OID) *builtin.Function {
	for _, c := range d.names.Overloads(name) {
		if slices.Equal(c.Args, args) {
			return c.Fn
		}
	}
	return nil
}

// requireFunction is exactFunction for one that has to be there.
func (d *Planner) requireFunction(name []string, args ...types.OID) *builtin.Function {
	fn := d.exactFunction(name, args...)
	if fn == nil {
		d.failf(-1, pgerr.UndefinedFunction, "function %s does not exist", typeconv.CallSignature(name, args, nil, d.typeText))
	}
	return fn
}

// callable checks that the user may call a function, and that it can be called for a value.
func (d *Planner) callable(fn *builtin.Function) uint32 {
	if !fn.Implemented() || fn.ReturnsSet || fn.Kind != 'f' {
		d.fail(-1, pgerr.Unsupported("function %s is not supported here", typeconv.CallSignature([]string{fn.Name}, fn.Args, nil, d.typeText)).
			WithHint("Use a function in SQL or PL/pgSQL that returns one value."))
	}
	d.names.Require(acl.Execute, catalog.PgProcOID, uint32(fn.OID))
	return uint32(fn.OID)
}

// printedQuery is the text that the catalog keeps of a query with operators or casts of schemas. These have no place in its
// source where a mark could go.
func (d *Planner) printedQuery(q *tree.Query, used []*catalog.Entity) string {
	text, err := deparse.Query(q, d.names.SQL, &deparse.Printer{Cat: d.names.Catalog, Renamed: &deparse.Renamed{}}, nil, false)
	marked := catalog.UsedOperators(text)
	if err != nil || slices.ContainsFunc(used, func(x *catalog.Entity) bool { return x.Operator() != nil && !slices.Contains(marked, x.OID) }) {
		d.fail(-1, pgerr.Unsupported("this use of a user-defined operator or cast is not supported in a view").WithHint("Write the operator between its operands, or call its function."))
	}
	analyze.New(text, lookup.Options{Catalog: d.names.Catalog, SearchPath: analyze.CatalogPath}, analyze.Printing).StoredQuery(text)
	return text
}
