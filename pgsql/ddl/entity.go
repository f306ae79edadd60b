package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/builtin/textsearch"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// What is the same for all entities (catalog.Entity): how they are found, renamed, moved, given away and dropped.

var entityClasses = map[ast.ObjectType]uint32{
	ast.ObjectAccessMethod:       catalog.PgAmOID,
	ast.ObjectCast:               catalog.PgCastOID,
	ast.ObjectCollation:          catalog.PgCollationOID,
	ast.ObjectConversion:         catalog.PgConversionOID,
	ast.ObjectEventTrigger:       catalog.PgEventTriggerOID,
	ast.ObjectForeignDataWrapper: catalog.PgForeignDataWrapperOID,
	ast.ObjectForeignServer:      catalog.PgForeignServerOID,
	ast.ObjectOpClass:            catalog.PgOpclassOID,
	ast.ObjectOpFamily:           catalog.PgOpfamilyOID,
	ast.ObjectOperator:           catalog.PgOperatorOID,
	ast.ObjectPublication:        catalog.PgPublicationOID,
	ast.ObjectStatistics:         catalog.PgStatisticExtOID,
	ast.ObjectSubscription:       catalog.PgSubscriptionOID,
	ast.ObjectTSConfiguration:    catalog.PgTSConfigOID,
	ast.ObjectTSDictionary:       catalog.PgTSDictOID,
	ast.ObjectTSParser:           catalog.PgTSParserOID,
	ast.ObjectTSTemplate:         catalog.PgTSTemplateOID,
}

// IsEntity tells whether the objects of a kind are entities.
func IsEntity(kind ast.ObjectType) bool { return entityClasses[kind] != 0 }

func (d *Planner) printer() *catalog.Printer {
	return &catalog.Printer{Catalog: d.names.Catalog, Path: d.names.Options.SearchPath}
}

// beginEntity returns one of the current role in a schema, which is not in the Edit yet.
func (d *Planner) beginEntity(class uint32, name []string) *catalog.Entity {
	rv := RangeVarOf(name)
	schema := d.schemaFor(rv.Schema, rv.Name, -1)
	if lookup.IsTemporaryName(schema.Name) {
		d.fail(-1, pgerr.Unsupported("a temporary %s is not supported", catalog.ClassWord(class)).WithHint("Put it into another schema."))
	}
	return &catalog.Entity{Class: class, Name: rv.Name, Schema: schema.OID, Owner: d.names.Role().OID}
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
	case ast.ObjectAccessMethod:
		return d.findAccessMethod(names[0], missingOk)
	case ast.ObjectOpClass, ast.ObjectOpFamily:
		return d.findOperatorGroup(entityClasses[kind], with, missingOk)
	}
	class := entityClasses[kind]
	x := d.names.FindNamed(class, names, -1)
	if x == nil && !missingOk {
		d.fail(-1, lookup.UndefinedNamed(class, names))
	} else if x == nil {
		d.missing(true, "", "%s \"%s\" does not exist", catalog.ClassWord(class), strings.Join(names, "."))
	}
	return x
}

// ownEntity is FindEntity for one that is changed, which must not be the system's.
func (d *Planner) ownEntity(kind ast.ObjectType, names []string, with *ast.ObjectWithArgs) *catalog.Entity {
	x := d.FindEntity(kind, names, with, false)
	if d.names.Catalog.Entity(x.OID) == nil {
		d.fail(-1, pgerr.Unsupported("changing the system's %s \"%s\" is not supported", x.Word(), x.Name).WithHint("Make a copy of it, and change that."))
	}
	return x
}

func (d *Planner) schemaNamed(name string) *catalog.Schema {
	s := d.names.Catalog.SchemaNamed(d.names.Options.SearchPath, name)
	if s == nil {
		d.failf(-1, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", name)
	}
	return s
}

// enterSchema checks that the user may name objects of a schema.
func (d *Planner) enterSchema(name string) {
	d.names.Require(acl.Usage, catalog.PgNamespaceOID, d.schemaNamed(name).OID)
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

func (d *Planner) renameEntity(s *ast.RenameStmt) *Change {
	x := d.Edit.Entity(d.ownEntity(s.Object, s.Names, s.Function).OID)
	x.Name = s.NewName
	d.checkEntityName(x)
	return d.Finish()
}

func (d *Planner) setEntitySchema(s *ast.AlterObjectSchemaStmt) *Change {
	x := d.ownEntity(s.Object, s.Names, s.Function)
	schema := d.schemaFor(s.NewSchema, x.Name, -1)
	if schema.OID == x.Schema {
		return d.Nothing()
	} else if lookup.IsTemporaryName(schema.Name) {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot move objects into or out of temporary schemas")
	}
	x = d.Edit.Entity(x.OID)
	x.Schema = schema.OID
	d.checkEntityName(x)
	return d.Finish()
}

// checkEntityName refuses the name of an entity where another has it.
func (d *Planner) checkEntityName(x *catalog.Entity) {
	other, where := d.names.Catalog.Rival(x), ""
	if x.Method() != 0 {
		other = d.names.Catalog.OperatorGroupIn(x.Class, x.Schema, x.Method(), x.Name)
	} else if x.Operator() == nil {
		other = d.names.Catalog.NamedIn(x.Class, x.Schema, x.Name)
	}
	if other == nil {
		return
	}
	name := x.Word() + ` "` + x.Name + `"`
	if k := other.Collation(); k != nil && k.Encoding >= 0 {
		name += ` for encoding "UTF8"`
	} else if x.Method() != 0 {
		name += ` for access method "` + catalog.AccessMethodName(x.Method()) + `"`
	}
	if x.Schema != 0 {
		where = ` in schema "` + d.names.Catalog.SchemaByOID(x.Schema).Name + `"`
	}
	d.failf(-1, pgerr.DuplicateObject, "%s already exists%s", name, where)
}

func (d *Planner) giveEntity(s *ast.AlterOwnerStmt) *Change {
	d.GiveEntity(d.ownEntity(s.Object, s.Names, s.Function), d.names.RoleOf(s.NewOwner))
	return d.Finish()
}

// GiveEntity gives an entity another owner, who must be a superuser for some kinds.
func (d *Planner) GiveEntity(x *catalog.Entity, to *catalog.Role) {
	refuse := func(hint string) {
		d.fail(-1, pgerr.New(pgerr.InsufficientPrivilege, "permission denied to change owner of %s \"%s\"", x.Word(), x.Name).WithHint("%s", hint))
	}
	switch {
	case x.Class == catalog.PgForeignDataWrapperOID && !d.names.Role().Superuser:
		refuse("Must be superuser to change owner of a foreign-data wrapper.")
	case x.Class == catalog.PgUserMappingOID: // it stays that of its user
		return
	case to.Superuser || to.OID == x.Owner:
	case x.Class == catalog.PgPublicationOID && !d.names.Role().Superuser:
		if x.Definition.(*catalog.Publication).AllTables {
			refuse("The owner of a FOR ALL TABLES publication must be a superuser.")
		} else if slices.ContainsFunc(d.names.Catalog.Published(x.OID), func(m *catalog.Entity) bool { return m.Class == catalog.PgPublicationNamespaceOID }) {
			refuse("The owner of a FOR TABLES IN SCHEMA publication must be a superuser.")
		}
	case x.Class == catalog.PgSubscriptionOID:
		refuse("The owner of a subscription must be a superuser.")
	case x.Class == catalog.PgEventTriggerOID:
		refuse("The owner of an event trigger must be a superuser.")
	case x.Class == catalog.PgForeignDataWrapperOID:
		refuse("The owner of a foreign-data wrapper must be a superuser.")
	}
	d.Edit.Entity(x.OID).Owner = to.OID
}

// targetEntity resolves a name of DROP.
func (d *dropper) targetEntity(s *ast.DropStmt, names []string, with *ast.ObjectWithArgs) {
	x := d.FindEntity(s.Object, names, with, s.MissingOk)
	if x == nil {
		return
	}
	name := d.printer().Describe(x)
	if x.OID < catalog.FirstUserOID {
		d.failf(-1, pgerr.DependentObjectsStillExist, "cannot drop %s because it is required by the database system", name)
	} else if f := textsearch.FilterOf(x.OID); f != nil {
		d.required(name, "extension "+f.Name)
	} else if d.names.Catalog.Entity(x.OID) == nil {
		d.failf(-1, pgerr.DependentObjectsStillExist, "cannot drop %s because an extension requires it", name)
	}
	d.roots = append(d.roots, root{name: name, entity: x})
}

func (d *dropper) dropEntity(x *catalog.Entity) {
	if d.gone[x.OID] {
		return
	}
	d.gone[x.OID] = true
	name := d.printer().Describe(x)
	d.bodiesNaming(name, x.Class, x.OID)
	switch x.Class {
	case catalog.PgOperatorOID:
		d.needing(name, catalog.Named{Class: x.Class, OID: x.OID})
		d.users(name, func(text string) bool { return slices.Contains(catalog.UsedOperators(text), x.OID) })
	case catalog.PgForeignDataWrapperOID, catalog.PgOpfamilyOID, catalog.PgTSParserOID, catalog.PgTSTemplateOID:
		d.needing(name, catalog.Named{Class: x.Class, OID: x.OID})
	case catalog.PgOpclassOID, catalog.PgAmprocOID:
		d.keyUsers(x, name)
		d.needing(name, catalog.Named{Class: x.Class, OID: x.OID})
	case catalog.PgAmOID:
		d.methodUsers(x, name)
	case catalog.PgForeignServerOID:
		d.serverUsers(x, name)
	case catalog.PgCollationOID:
		d.collationUsers(x.OID, name)
	case catalog.PgTSConfigOID, catalog.PgTSDictOID:
		d.textSearchUsers(x)
	}
}

func (d *dropper) dropDependentEntity(x *catalog.Entity, on string) {
	if m, ok := x.Definition.(*catalog.FamilyMember); ok { // it takes along the class that requires it
		x = d.names.Catalog.Entity(m.Class)
	}
	if !d.gone[x.OID] && !d.goesSilently(x) {
		d.note(d.printer().Describe(x), on)
	}
	d.dropEntity(x)
}

// goesSilently tells whether an entity belongs to something that goes, too: statistics to their table, or a class to its family.
func (d *dropper) goesSilently(x *catalog.Entity) bool {
	if s := x.Statistics(); s != nil {
		return d.gone[s.Table] || d.going[s.Table]
	}
	class, ok := x.Definition.(*catalog.OperatorClass)
	return ok && slices.ContainsFunc(d.roots, func(r root) bool {
		return r.schema != nil && r.schema.OID == d.names.Catalog.Entity(class.Family).Schema
	})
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
		needs := x.Definition.Needs()
		if at := slices.IndexFunc(needs, goes); at >= 0 && x.Dependency(needs[at]) == 'n' {
			d.dropDependentEntity(x, name)
		} else if at >= 0 {
			d.dropEntity(x)
		}
	}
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
	text, err := deparse.Query(q, d.names.SQL, &deparse.Printer{Cat: d.names.Catalog, Keeps: true}, nil, false)
	marked := catalog.UsedOperators(text)
	if err != nil || slices.ContainsFunc(used, func(x *catalog.Entity) bool { return x.Operator() != nil && !slices.Contains(marked, x.OID) }) {
		d.fail(-1, pgerr.Unsupported("this use of a user-defined operator or cast is not supported in a view").WithHint("Write the operator between its operands, or call its function."))
	}
	analyze.New(text, lookup.Options{Catalog: d.names.Catalog, SearchPath: analyze.CatalogPath}, analyze.Printing).StoredQuery(text)
	return text
}
