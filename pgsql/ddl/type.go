package ddl

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// findType returns the type that a statement about types names, 0 where there is none.
func (d *Planner) findType(names []string) types.OID {
	rv := RangeVarOf(names)
	if rv.Schema == "" || rv.Schema == "pg_catalog" {
		if t := types.ByName(rv.Name); t != nil {
			return t.OID
		}
	}
	if rv.Schema != "" && d.names.Schema(rv.Schema) == nil {
		d.failf(-1, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", rv.Schema)
	}
	t := d.names.DeclaredNamed(names[max(len(names)-2, 0):])
	if t == nil {
		return 0
	}
	return t.OID
}

// declaredType returns the type that an ALTER names, which a schema must have declared.
func (d *Planner) declaredType(names []string) *catalog.Type {
	oid := d.findType(names)
	if oid == 0 {
		d.failf(-1, pgerr.UndefinedObject, "type \"%s\" does not exist", strings.Join(names, "."))
	}
	t := d.names.Catalog.TypeByOID(oid)
	switch {
	case t == nil:
		d.failf(-1, pgerr.InsufficientPrivilege, "must be owner of type %s", d.typeText(oid))
	case t.Elem != 0:
		d.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot alter array type %s", d.typeText(oid)).
			WithHint("You can alter type %s, which will alter the array type as well.", d.typeText(t.Elem)))
	case types.IsShell(oid):
		d.failf(-1, pgerr.UndefinedObject, "type \"%s\" is only a shell", strings.Join(names, "."))
	case t.Relation != 0:
		d.fail(-1, pgerr.New(pgerr.WrongObjectType, "%s is a table's row type", d.typeText(oid)).WithHint("Use ALTER TABLE instead."))
	}
	return t
}

// typeText names any type of the catalog, row types too.
func (d *Planner) typeText(oid types.OID) string {
	return (&catalog.Printer{Catalog: d.names.Catalog, Path: d.names.Options.SearchPath}).TypeName(oid, -1)
}

// renameType is ALTER TYPE … RENAME TO.
func (d *Planner) renameType(s *ast.RenameStmt) *Change {
	t := d.declaredType(s.Names)
	if !d.Edit.FreeTypeName(t.Schema, s.NewName) {
		d.failf(-1, pgerr.DuplicateObject, "type \"%s\" already exists", s.NewName)
	}
	changed := d.Edit.Type(t.OID)
	changed.Name, changed.ArrayName = s.NewName, ""
	changed.ArrayName = d.Edit.ArrayName(t.Schema, s.NewName)
	return d.Finish()
}

// setTypeSchema is ALTER TYPE … SET SCHEMA.
func (d *Planner) setTypeSchema(s *ast.AlterObjectSchemaStmt) *Change {
	t := d.declaredType(s.Names)
	schema := d.schemaFor(s.NewSchema, t.Name, -1)
	switch {
	case schema.OID == t.Schema:
		return d.Nothing()
	case types.RangeElem(t.OID) != 0:
		d.fail(-1, pgerr.Unsupported("types of ranges cannot be moved to another schema"))
	case lookup.IsTemporaryName(schema.Name), lookup.IsTemporaryName(d.names.Catalog.SchemaByOID(t.Schema).Name):
		d.failf(-1, pgerr.FeatureNotSupported, "cannot move objects into or out of temporary schemas")
	case !d.Edit.FreeTypeName(schema.OID, t.Name):
		d.failf(-1, pgerr.DuplicateObject, "type \"%s\" already exists in schema \"%s\"", t.Name, schema.Name)
	}
	changed := d.Edit.Type(t.OID)
	changed.Schema, changed.ArrayName = schema.OID, ""
	changed.ArrayName = d.Edit.ArrayName(schema.OID, t.Name)
	return d.Finish()
}

// targetType resolves a name of DROP TYPE.
func (d *dropper) targetType(s *ast.DropStmt, name *ast.TypeName) {
	rv := RangeVarOf(name.Names)
	if rv.Schema != "" && s.MissingOk && d.names.Catalog.SchemaNamed(d.names.Options.SearchPath, rv.Schema) == nil {
		d.names.Notice(pgerr.SuccessfulCompletion, "schema \"%s\" does not exist, skipping", rv.Schema)
		return
	}
	oid := d.findType(name.Names)
	if len(name.ArrayBounds) > 0 {
		oid = types.ArrayOf(oid)
	}
	t := d.names.Catalog.TypeByOID(oid)
	text := "type " + d.typeText(oid)
	switch {
	case oid == 0 && s.MissingOk:
		d.names.Notice(pgerr.SuccessfulCompletion, "type \"%s\" does not exist, skipping", strings.Join(name.Names, "."))
		return
	case oid == 0:
		d.failf(-1, pgerr.UndefinedObject, "type \"%s\" does not exist", strings.Join(name.Names, "."))
	case s.Object == ast.ObjectDomain && (t == nil || t.Kind != 'd'):
		d.failf(-1, pgerr.WrongObjectType, "\"%s\" is not a domain", strings.Join(name.Names, "."))
	case t == nil:
		d.failf(-1, pgerr.DependentObjectsStillExist, "cannot drop %s because it is required by the database system", text)
	case t.Elem != 0:
		d.required(text, "type "+d.typeText(t.Elem))
	case t.Kind == 'm':
		ranges, _ := types.RangeKin(t.OID)
		d.required(text, "type "+d.typeText(ranges))
	case t.Extension != 0:
		d.required(text, "extension "+d.names.Catalog.ExtensionByOID(t.Extension).Name)
	case t.Relation != 0 && d.names.Catalog.RelationByOID(t.Relation).Kind == catalog.KindComposite:
		d.roots = append(d.roots, root{name: text, relation: d.names.Catalog.RelationByOID(t.Relation)})
		return
	case t.Relation != 0:
		d.required(text, d.describe(d.names.Catalog.RelationByOID(t.Relation)))
	}
	d.roots = append(d.roots, root{name: text, declared: t})
}

// required refuses to drop a part of another object.
func (d *dropper) required(what, by string) {
	d.fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "cannot drop %s because %s requires it", what, by).
		WithHint("You can drop %s instead.", by))
}

// typeUser is a part of a table that depends on a type.
type typeUser struct {
	table  uint32
	column int16  // or its default
	byName bool   // the default, which names the type
	object uint32 // a constraint or an index
}

// dropType notes that a type goes, and what depends on it. PostgreSQL tells that in the order
// in which it was made, what depends on an array before what depends on its elements.
func (d *dropper) dropType(t *catalog.Type, name string) {
	d.types[t.OID] = true
	if _, multi := types.RangeKin(t.OID); t.Kind == 'r' {
		defer d.dropType(d.names.Catalog.TypeByOID(multi), "type "+d.typeText(multi))
	}
	if types.IsShell(t.OID) { // it has no array, and only functions can have it
		d.functionsOfType(name, func(oid types.OID) bool { return oid == t.OID })
		return
	}
	d.functionsOfType(name, func(oid types.OID) bool { return oid == t.OID || oid == t.Array })
	at := len(d.blockers)
	relations := d.names.Catalog.Relations()
	for _, r := range slices.Backward(relations) {
		if r.System || d.gone[r.OID] || d.going[r.OID] {
			continue
		}
		d.sooner(at, func() {
			if d.partitionedBy(r, t) {
				d.depend(r, d.describe(r)+" depends on "+name)
			} else if r.Kind == catalog.KindTable || r.Kind == catalog.KindComposite {
				d.typeInTable(t, name, r)
			} else if r.View != nil && namesType(r.View.SQL, t) {
				d.depend(r, d.describe(r)+" depends on "+name)
			} else if r.Kind == catalog.KindView {
				d.inOrder(d.callsInTable(r, name, func(text string) bool { return namesType(text, t) }))
			}
		})
	}
	for _, over := range slices.Backward(d.names.Catalog.Types()) {
		checks := slices.ContainsFunc(over.Checks, func(k *catalog.Constraint) bool { return namesType(k.Expr, t) })
		if !d.types[over.OID] && (over.Base == t.OID || over.Base == t.Array || over.Subtype == t.OID || checks || namesType(over.Default, t)) {
			d.sooner(at, func() { d.dropDependentType(over, name) })
		}
	}
	for _, r := range slices.Backward(relations) {
		if (r.Kind == catalog.KindTable || r.Kind == catalog.KindComposite) && !r.System && !d.gone[r.OID] && !d.going[r.OID] {
			d.sooner(at, func() { d.columnsOfType(r, t.Array, "type "+d.typeText(t.Array)) })
		}
	}
}

// usedType tells whether a relation or a domain uses a type. Most row types are used by none.
func (d *dropper) usedType(t *catalog.Type) bool {
	if catalog.IsLocalVersion(t.Version) { // Its table would not be local otherwise.
		return false
	} else if d.used == nil {
		d.used = d.names.Catalog.TypesInUse()
	}
	return d.used[t.OID] || d.used[t.Array]
}

// typesOf returns the declared types of a schema in the order in which they were made.
func (d *dropper) typesOf(schema uint32) []*catalog.Type {
	return slices.DeleteFunc(d.names.Catalog.Types(), func(t *catalog.Type) bool { return t.Schema != schema || t.Extension != 0 || t.Kind == 'm' })
}

// dropDependentType notes that a type goes because of something else.
func (d *dropper) dropDependentType(t *catalog.Type, on string) {
	text := "type " + d.typeText(t.OID)
	d.note(text, on)
	d.dropType(t, text)
}

// sooner puts what note adds to the list of dependents at a place in it.
func (d *dropper) sooner(at int, note func()) {
	end := len(d.blockers)
	note()
	if added := len(d.blockers) - end; added > 0 {
		for _, list := range [][]string{d.blockers, d.cascades} {
			copy(list[at:], slices.Concat(list[end:], list[at:end]))
		}
	}
}

// namesType tells whether a text of the catalog names the type, or the array over it.
func namesType(text string, t *catalog.Type) bool {
	return slices.ContainsFunc(catalog.UsedTypes(text), func(oid types.OID) bool { return oid == t.OID || oid == t.Array })
}

func (d *dropper) useOfType(text, name string, u typeUser) {
	if slices.Contains(d.cascades, text) {
		return
	}
	d.note(text, name)
	d.typeUsers = append(d.typeUsers, u)
}

// partitionedBy tells whether the partition key of a table needs a type.
func (d *dropper) partitionedBy(r *catalog.Relation, t *catalog.Type) bool {
	return r.Key != nil && r.Index == nil && (namesType(r.Key.Expressions(), t) || slices.ContainsFunc(r.Columns, func(c *catalog.Column) bool {
		return (cmp.Or(c.Domain, c.Type) == t.OID || c.Type == t.Array) && !c.Dropped && d.inPartitionKey(r, c)
	}))
}

// columnsOfType notes the columns that have the type, and the views that read them.
func (d *dropper) columnsOfType(r *catalog.Relation, oid types.OID, name string) {
	for _, c := range slices.Backward(r.Columns) {
		if cmp.Or(c.Domain, c.Type) != oid {
			continue
		}
		text := "column " + catalog.QuoteIdent(c.Name) + " of " + d.describe(r)
		d.useOfType(text, name, typeUser{table: r.OID, column: c.Num})
		d.viewsOfColumn(r, c, text)
	}
}

// typeInTable notes what depends on t in a table: columns, and the defaults, constraints and
// indexes of others.
func (d *dropper) typeInTable(t *catalog.Type, name string, r *catalog.Relation) {
	d.columnsOfType(r, t.OID, name)
	goes := func(num int16) bool {
		return num > 0 && d.names.Catalog.Declared(cmp.Or(r.Columns[num-1].Domain, r.Columns[num-1].Type)) == t
	}
	on := " of " + d.describe(r)
	for _, c := range r.Columns {
		if !goes(c.Num) && namesType(c.Default, t) {
			d.useOfType("default value for column "+catalog.QuoteIdent(c.Name)+on, name, typeUser{table: r.OID, column: c.Num, byName: true})
		}
	}
	for _, k := range r.Constraints {
		if k.Kind == catalog.Check && namesType(k.Expr, t) && !slices.ContainsFunc(k.Columns, goes) {
			d.useOfType("constraint "+catalog.QuoteIdent(k.Name)+" on "+d.describe(r), name, typeUser{table: r.OID, object: k.OID})
		}
	}
	for _, i := range r.Indexes {
		uses := slices.ContainsFunc(i.Texts(), func(text string) bool { return namesType(text, t) })
		if uses && !slices.ContainsFunc(i.Columns, func(key catalog.IndexColumn) bool { return goes(key.Num) }) {
			d.useOfType("index "+catalog.QuoteIdent(i.Name), name, typeUser{table: r.OID, object: i.OID})
		}
	}
}

// dropTypeUsers takes what depends on dropped types from the tables that stay.
func (d *dropper) dropTypeUsers() {
	var t *alteration
	slices.SortStableFunc(d.typeUsers, func(a, b typeUser) int { return cmp.Compare(a.table, b.table) })
	for _, u := range d.typeUsers {
		if d.gone[u.table] {
			continue
		}
		if r := d.Edit.Relation(u.table); r.Kind == catalog.KindComposite {
			d.Edit.DropColumn(r, u.column)
			continue
		} else if r.Kind == catalog.KindView {
			d.Edit.SetDefault(r.Columns[u.column-1], "")
			continue
		}
		if t == nil || t.r.OID != u.table {
			if t != nil {
				t.finish()
			}
			t = &alteration{Planner: d.Planner, old: d.names.Catalog.RelationByOID(u.table), r: d.Edit.Relation(u.table), quiet: true}
		}
		switch k := t.r.ConstraintByOID(u.object); {
		case u.byName:
			t.Edit.SetDefault(t.r.Columns[u.column-1], "")
		case u.column != 0:
			if c := t.r.Columns[u.column-1]; !c.Dropped {
				t.dropColumn(&ast.AlterTableCmd{Name: c.Name, Behavior: ast.Cascade})
			}
		case k != nil:
			t.removeConstraint(k, ast.Cascade, "")
		default:
			if i := t.r.IndexByOID(u.object); i != nil {
				t.dropIndex(i)
			}
		}
	}
	if t != nil {
		t.finish()
	}
}
