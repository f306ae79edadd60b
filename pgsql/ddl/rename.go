package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Rename plans ALTER … RENAME. Only the catalog changes: physical names come
// from OIDs.
func (d *Planner) Rename(s *ast.RenameStmt) *Change {
	if IsEntity(s.Object) {
		return d.renameEntity(s)
	}
	switch s.Object {
	case ast.ObjectTable, ast.ObjectForeignTable, ast.ObjectView, ast.ObjectMatView, ast.ObjectIndex, ast.ObjectSequence:
		return d.renameRelation(s)
	case ast.ObjectColumn, ast.ObjectAttribute:
		return d.renameColumn(s)
	case ast.ObjectTableConstraint:
		return d.renameConstraint(s)
	case ast.ObjectRule:
		return d.renameRule(s)
	case ast.ObjectTrigger:
		d.triggersOf(d.names.NamedRelation(s.Rel)).rename(s.Sub, s.NewName)
		return d.Finish()
	case ast.ObjectSchema:
		return d.renameSchema(s)
	case ast.ObjectType_, ast.ObjectDomain:
		if rel := d.composite(s.Names); rel != nil {
			return d.renameRelation(&ast.RenameStmt{Object: ast.ObjectType_, Rel: rel, NewName: s.NewName})
		}
		return d.renameType(s)
	case ast.ObjectDomainConstraint:
		return d.renameDomainCheck(s)
	case ast.ObjectFunction, ast.ObjectProcedure, ast.ObjectRoutine, ast.ObjectAggregate:
		return d.renameFunction(s)
	}
	d.fail(-1, pgerr.Unsupported("RENAME of this kind of object is not supported"))
	return nil
}

// alterTarget resolves the relation of an ALTER; ALTER TABLE takes any kind.
func (d *Planner) alterTarget(rv *ast.RangeVar, object ast.ObjectType, missingOk bool) *catalog.Relation {
	r := d.names.FindRelation(rv)
	if r == nil && missingOk {
		d.skipMissing("relation", rv)
		return nil
	}
	if r == nil {
		r = d.names.NamedRelation(rv) // raises
	}
	if word := relationWords[object]; object != ast.ObjectTable && kindWord(r) != word {
		d.failf(-1, pgerr.WrongObjectType, "\"%s\" is not %s", r.Name, catalog.Indefinite(word))
	}
	d.CheckChangeable(r)
	return r
}

func (d *Planner) renameRelation(s *ast.RenameStmt) *Change {
	kind := s.Object
	if kind == ast.ObjectIndex { // like ALTER TABLE, it renames a relation of any kind
		kind = ast.ObjectTable
	}
	r := d.alterTarget(s.Rel, kind, s.MissingOk)
	if r == nil {
		return d.Nothing()
	}
	if d.Edit.NameTaken(r.Schema, s.NewName) {
		d.failf(-1, pgerr.DuplicateTable, "relation \"%s\" already exists", s.NewName)
	}
	if r.Index != nil {
		table, index := d.Edit.Index(r.OID)
		renameIndex(table, index, s.NewName)
		return d.Finish()
	}
	if r.RowType != 0 && !d.Edit.FreeTypeName(r.Schema, s.NewName) {
		d.failf(-1, pgerr.DuplicateObject, "type \"%s\" already exists", s.NewName)
	}
	d.retarget(r, r.SchemaName, s.NewName)
	d.Edit.MoveRelation(r.OID, d.Edit.Schema(r.SchemaName), s.NewName)
	return d.Finish()
}

// renameIndex names an index of r, and the constraint that it backs.
func renameIndex(r *catalog.Relation, i *catalog.Index, name string) {
	if i.Name = name; i.Constraint != 0 {
		r.ConstraintByOID(i.Constraint).Name = name
	}
}

// SetSchema plans ALTER … SET SCHEMA.
func (d *Planner) SetSchema(s *ast.AlterObjectSchemaStmt) *Change {
	if IsEntity(s.Object) {
		return d.setEntitySchema(s)
	}
	switch s.Object {
	case ast.ObjectTable, ast.ObjectForeignTable, ast.ObjectView, ast.ObjectMatView, ast.ObjectSequence:
	case ast.ObjectType_, ast.ObjectDomain:
		rel := d.composite(s.Names)
		if rel == nil {
			return d.setTypeSchema(s)
		}
		s = &ast.AlterObjectSchemaStmt{Object: ast.ObjectType_, Rel: rel, NewSchema: s.NewSchema}
	case ast.ObjectFunction, ast.ObjectProcedure, ast.ObjectRoutine, ast.ObjectAggregate:
		return d.setFunctionSchema(s)
	case ast.ObjectExtension:
		return d.moveExtension(s)
	default:
		d.fail(-1, pgerr.Unsupported("SET SCHEMA of this kind of object is not supported"))
	}
	r := d.alterTarget(s.Rel, s.Object, s.MissingOk)
	if r == nil {
		return d.Nothing()
	}
	if d.names.IsOwnTemporary(s.NewSchema) || lookup.IsTemporaryName(s.NewSchema) || r.IsTemporary() {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot move objects into or out of temporary schemas")
	}
	schema := d.schemaFor(s.NewSchema, r.Name, -1)
	if r.Sequence != nil && r.Sequence.OwnedBy != 0 {
		d.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot move an owned sequence into another schema").
			WithDetail("Sequence \"%s\" is linked to table \"%s\".", r.Name, d.names.Catalog.RelationByOID(r.Sequence.OwnedBy).Name))
	}
	return d.moveAll(append([]*catalog.Relation{r}, d.names.Catalog.OwnedSequences(r.OID)...), schema)
}

func (d *Planner) moveAll(relations []*catalog.Relation, schema *catalog.Schema) *Change {
	for _, m := range relations {
		if schema.OID == m.Schema {
			continue
		}
		names := []string{m.Name}
		for _, i := range m.Indexes {
			names = append(names, i.Name)
		}
		for _, name := range names {
			if d.Edit.NameTaken(schema.OID, name) {
				d.failf(-1, pgerr.DuplicateTable, "relation \"%s\" already exists in schema \"%s\"", name, schema.Name)
			}
		}
		if m.RowType != 0 && !d.Edit.FreeTypeName(schema.OID, m.Name) {
			d.failf(-1, pgerr.DuplicateObject, "type \"%s\" already exists in schema \"%s\"", m.Name, schema.Name)
		}
		d.retarget(m, schema.Name, m.Name)
		d.Edit.MoveRelation(m.OID, schema, m.Name)
	}
	return d.Finish()
}

// retarget rewrites the text of the views over r for its new name.
func (d *Planner) retarget(r *catalog.Relation, schema, name string) {
	for _, view := range d.names.Catalog.ViewsOver(r.OID) {
		v := d.Edit.Relation(view.OID)
		text := d.withoutSchemasInColumns(v.View.SQL)
		stmts, err := parse.Parse(text)
		d.names.Check(-1, err)
		var splices []deparse.Splice
		for _, rv := range deparse.QueryRelations(stmts[0].Stmt) {
			if rv.Schema != r.SchemaName || rv.Name != r.Name {
				continue
			}
			replacement := catalog.QualifiedName(schema, name)
			if rv.Alias == nil && name != r.Name {
				replacement += deparse.MadeAlias + " " + catalog.QuoteIdent(r.Name) // its columns are called by it
			}
			splices = append(splices, deparse.Splice{At: rv.Pos(), End: deparse.NameEnd(text, rv.Pos()), Text: replacement})
		}
		v.View.SQL = deparse.ApplySplices(text, 0, len(text), splices)
	}
}

func (d *Planner) renameColumn(s *ast.RenameStmt) *Change {
	object := s.Relation
	r := d.alterTarget(s.Rel, object, s.MissingOk)
	if r == nil {
		return d.Nothing()
	}
	if r.Column(s.Sub) == nil {
		d.failf(-1, pgerr.UndefinedColumn, "column \"%s\" does not exist", s.Sub)
	}
	if r.OfType != 0 {
		d.failf(-1, pgerr.WrongObjectType, "cannot rename column of typed table")
	}
	var tables []*catalog.Relation
	for _, top := range append([]*catalog.Relation{r}, d.cascadingTo(r, s.Behavior)...) {
		tables = append(tables, d.renameInFamily(top, "column", s, func(r *catalog.Relation) catalog.Heritage { return r.Column(s.Sub).Heritage })...)
	}
	for _, table := range tables {
		d.renameInTable(table, s)
	}
	for _, table := range tables {
		table.Column(s.Sub).Name = s.NewName
	}
	d.reshapes = true
	return d.Finish()
}

// renameInTable has what a table declares use the new name of a column.
func (d *Planner) renameInTable(r *catalog.Relation, s *ast.RenameStmt) {
	c := r.Column(s.Sub)
	if r.Column(s.NewName) != nil {
		d.failf(-1, pgerr.DuplicateColumn, "column \"%s\" of relation \"%s\" already exists", s.NewName, r.Name)
	}
	if r.Kind != catalog.KindView && r.Kind != catalog.KindComposite && analyze.IsSystemColumn(s.NewName) {
		d.failf(-1, pgerr.DuplicateColumn, "column name \"%s\" conflicts with a system column name", s.NewName)
	}
	d.renameInTexts(r, c, s.NewName)
	if len(r.Triggers) > 0 {
		d.triggersOf(r).renameInConditions(c.Num, s.NewName)
	}
}

// renameInTexts rewrites the expressions over r that use the column c.
func (d *Planner) renameInTexts(r *catalog.Relation, c *catalog.Column, name string) {
	rewrite := func(text string) string {
		if text == "" || !strings.Contains(text, c.Name) {
			return text
		}
		if r.Parents == nil && !r.HasSubclass { // so that a whole row stays one
			text = catalog.ReplaceWholeRows(text, func(string) string { return catalog.QuoteIdent(r.Name) + ".*" })
		}
		s := d.analyzer.RelationScope(r)
		x := d.analyzer.CatalogExpr(s, text)
		for i := range s.Items[0].Entry.Columns {
			if col := &s.Items[0].Entry.Columns[i]; col.Num == c.Num {
				col.Name = name
			}
		}
		defer d.names.InStoredText()()
		return d.deparse(x)
	}
	for _, k := range r.Constraints {
		if k.Kind == catalog.Check {
			k.Expr = rewrite(k.Expr)
		}
	}
	for _, i := range r.Indexes {
		i.Where = rewrite(i.Where)
		for n := range i.Columns {
			i.Columns[n].Expr = rewrite(i.Columns[n].Expr)
		}
	}
	d.rewriteStatistics(r, rewrite)
	d.rewriteFilters(r, rewrite)
	if r.Key != nil {
		r.Key = &catalog.PartitionKey{Strategy: r.Key.Strategy, Columns: slices.Clone(r.Key.Columns), Default: r.Key.Default}
		for n := range r.Key.Columns {
			r.Key.Columns[n].Expr = rewrite(r.Key.Columns[n].Expr)
		}
	}
	for _, other := range r.Columns {
		if other.Generated != 0 {
			other.Default = rewrite(other.Default)
		}
	}
}

func (d *Planner) renameConstraint(s *ast.RenameStmt) *Change {
	r := d.alterTarget(s.Rel, ast.ObjectTable, s.MissingOk)
	if r == nil {
		return d.Nothing()
	}
	changed := d.Edit.Relation(r.OID)
	k := d.constraint(changed, s.Sub)
	tables := []*catalog.Relation{changed}
	if (k.Kind == catalog.Check || k.Kind == catalog.NotNull) && !k.NoInherit {
		tables = d.renameInFamily(r, "constraint", s, func(r *catalog.Relation) catalog.Heritage { return d.constraint(r, s.Sub).Heritage })
	}
	if k.OwnsIndex() {
		if d.Edit.NameTaken(r.Schema, s.NewName) {
			d.failf(-1, pgerr.DuplicateTable, "relation \"%s\" already exists", s.NewName)
		}
		changed.IndexByOID(k.Index).Name = s.NewName
	}
	for _, table := range tables {
		d.explicitName(table, s.NewName)
		table.Constraint(s.Sub).Name = s.NewName
	}
	return d.Finish()
}

// constraint returns the constraint of that name, or raises 42704.
func (d *Planner) constraint(r *catalog.Relation, name string) *catalog.Constraint {
	k := r.Constraint(name)
	if k == nil {
		d.failf(-1, pgerr.UndefinedObject, "constraint \"%s\" for table \"%s\" does not exist", name, r.Name)
	}
	return k
}

func (d *Planner) renameSchema(s *ast.RenameStmt) *Change {
	old := s.Names[len(s.Names)-1]
	schema := d.Edit.Schema(old)
	switch {
	case schema == nil:
		d.failf(-1, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", old)
	case schema.System:
		d.failf(-1, pgerr.InsufficientPrivilege, "permission denied for schema %s", old)
	case lookup.IsTemporaryName(old):
		d.fail(-1, pgerr.Unsupported("a schema of temporary relations cannot be renamed"))
	case d.Edit.Schema(s.NewName) != nil:
		d.failf(-1, pgerr.DuplicateSchema, "schema \"%s\" already exists", s.NewName)
	case strings.HasPrefix(s.NewName, "pg_"):
		d.fail(-1, pgerr.New(pgerr.ReservedName, "unacceptable schema name \"%s\"", s.NewName).
			WithDetail("The prefix \"pg_\" is reserved for system schemas."))
	}
	for _, r := range d.names.Catalog.Relations() {
		if r.Schema == schema.OID && r.Kind != catalog.KindIndex {
			d.retarget(r, s.NewName, r.Name)
		}
	}
	d.Edit.RenameSchema(schema.OID, s.NewName)
	return d.Finish()
}

// GiveType gives a declared type another owner.
func (d *Planner) GiveType(oid types.OID, owner uint32) {
	t := d.Edit.Type(oid)
	if ranges, multiranges := types.RangeKin(t.OID); d.has(level.Multiranges) && t.Kind == 'm' {
		d.fail(-1, pgerr.New(pgerr.WrongObjectType, "cannot alter multirange type %s", d.typeText(t.OID)).
			WithHint("You can alter type %s, which will alter the multirange type as well.", d.typeText(ranges)))
	} else if d.has(level.Multiranges) && t.Kind == 'r' {
		d.Edit.Type(multiranges).Owner = owner
	}
	t.Owner = owner
}

// AlterOwner plans ALTER … OWNER TO of schemas and types.
func (d *Planner) AlterOwner(s *ast.AlterOwnerStmt) *Change {
	if IsEntity(s.Object) {
		return d.giveEntity(s)
	}
	if s.Object == ast.ObjectType_ || s.Object == ast.ObjectDomain {
		if rel := d.composite(s.Names); rel != nil {
			d.Edit.Relation(d.names.NamedRelation(rel).OID).Owner = d.names.RoleOf(s.NewOwner).OID
		} else {
			d.GiveType(d.declaredType(s.Names).OID, d.names.RoleOf(s.NewOwner).OID)
		}
		return d.Finish()
	}
	if s.Function != nil {
		f := d.findFunction(s.Object, s.Function, false)
		d.Edit.Function(uint32(f.OID)).Owner = d.names.RoleOf(s.NewOwner).OID
		return d.Finish()
	}
	if s.Object != ast.ObjectSchema {
		d.fail(-1, pgerr.Unsupported("OWNER TO of this kind of object is not supported"))
	}
	name := s.Names[len(s.Names)-1]
	if d.Edit.Schema(name) == nil {
		d.failf(-1, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", name)
	}
	d.Edit.SetSchemaOwner(d.Edit.Schema(name).OID, d.names.RoleOf(s.NewOwner).OID)
	return d.Finish()
}
