package ddl

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Drop plans DROP of what is in a database, but for policies.
func (d *Planner) Drop(s *ast.DropStmt) *Change {
	if len(s.Owner) > 1 && !s.MissingOk {
		d.schemaNamed(RangeVarOf(s.Owner).Schema)
	}
	_, absent := absentKinds[s.Object]
	switch {
	case absent:
		return d.dropAbsent(s)
	case s.Object == ast.ObjectRule:
		return d.dropRule(s)
	case s.Object == ast.ObjectTrigger:
		return d.dropTrigger(s)
	case s.Concurrently && len(s.Names) > 1:
		d.failf(-1, pgerr.FeatureNotSupported, "DROP INDEX CONCURRENTLY does not support dropping multiple objects")
	case s.Concurrently && s.Behavior == ast.Cascade:
		d.failf(-1, pgerr.FeatureNotSupported, "DROP INDEX CONCURRENTLY does not support CASCADE")
	}
	drop := newDropper(d, s.Behavior)
	drop.targetAll(s)
	if len(drop.roots) == 0 {
		return d.Nothing()
	}
	drop.run()
	return d.Finish()
}

// dropper drops objects with what depends on them.
type dropper struct {
	*Planner
	cascade bool
	quiet   bool // says nothing of what CASCADE drops
	roots   []root
	gone    map[uint32]bool    // relations and schemas to be dropped
	going   map[uint32]bool    // relations of schemas to be dropped
	order   []uint32           // relations, dependents first
	types   map[types.OID]bool // declared types to be dropped

	functions map[uint32]bool // declared functions to be dropped
	schemas   []uint32        // to be dropped

	used      map[types.OID]bool // declared types that relations use; nil before it is asked
	typeUsers []typeUser         // what uses them in tables

	blockers []string // RESTRICT: what depends
	cascades []string // CASCADE: what goes too
}

func newDropper(d *Planner, behavior ast.DropBehavior) *dropper {
	return &dropper{
		Planner: d, cascade: behavior == ast.Cascade, gone: map[uint32]bool{}, going: map[uint32]bool{}, types: map[types.OID]bool{},
		functions: map[uint32]bool{},
	}
}

// root is an object that the statement names: how messages call it.
type root struct {
	name      string // "table p"
	relation  *catalog.Relation
	schema    *catalog.Schema
	index     *catalog.Index
	declared  *catalog.Type
	function  *catalog.Function
	extension *catalog.Extension
	entity    *catalog.Entity
}

// targetAll resolves the names of the statement.
func (d *dropper) targetAll(s *ast.DropStmt) {
	for _, names := range s.Names {
		d.target(s, names)
	}
	for _, name := range s.Types {
		d.targetType(s, name)
	}
	for i := range s.Functions {
		if IsEntity(s.Object) {
			d.targetEntity(s, nil, &s.Functions[i])
		} else {
			d.targetFunction(s, &s.Functions[i])
		}
	}
}

// target resolves one name of the statement.
func (d *dropper) target(s *ast.DropStmt, names []string) {
	switch s.Object {
	case ast.ObjectSchema:
		d.targetSchema(s, names[0])
		return
	case ast.ObjectExtension:
		d.targetExtension(s, names[0])
		return
	}
	if IsEntity(s.Object) {
		d.targetEntity(s, names, nil)
		return
	}
	word, rv, missingCode := relationWords[s.Object], RangeVarOf(names), pgerr.UndefinedTable
	if s.Object == ast.ObjectIndex || s.Object == ast.ObjectForeignTable {
		missingCode = pgerr.UndefinedObject
	}
	if rv.Schema != "" && d.names.Catalog.SchemaNamed(d.names.Options.SearchPath, rv.Schema) == nil {
		if !s.MissingOk {
			d.failf(-1, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", rv.Schema)
		}
		d.names.Notice(pgerr.SuccessfulCompletion, "schema \"%s\" does not exist, skipping", rv.Schema)
		return
	}
	r := d.names.FindRelation(rv)
	if r == nil {
		if !s.MissingOk {
			d.failf(-1, missingCode, "%s \"%s\" does not exist", word, rv.Name)
		}
		d.skipMissing(word, rv)
		return
	}
	if kindWord(r) != word {
		d.fail(-1, pgerr.New(pgerr.WrongObjectType, "\"%s\" is not %s", r.Name, catalog.Indefinite(word)).
			WithHint("Use DROP %s to remove %s.", strings.ToUpper(kindWord(r)), catalog.Indefinite(kindWord(r))))
	}
	if r.System {
		d.failf(-1, pgerr.InsufficientPrivilege, "permission denied: \"%s\" is a system catalog", r.Name)
	}
	if s.Concurrently && r.Key != nil && !r.IsTemporary() {
		d.failf(-1, pgerr.FeatureNotSupported, "cannot drop partitioned index \"%s\" concurrently", r.Name)
	}
	d.roots = append(d.roots, root{name: d.describe(r), relation: r, index: r.Index})
}

// RangeVarOf is a qualified name as that of a relation.
func RangeVarOf(names []string) *ast.RangeVar {
	rv := &ast.RangeVar{At: ast.NoPos, Name: names[len(names)-1]}
	if len(names) > 1 {
		rv.Schema = names[len(names)-2]
	}
	if len(names) > 2 {
		rv.Catalog = names[len(names)-3]
	}
	return rv
}

func (d *dropper) targetSchema(s *ast.DropStmt, name string) {
	schema := d.names.Catalog.Schema(name)
	switch {
	case schema == nil && s.MissingOk:
		d.names.Notice(pgerr.SuccessfulCompletion, "schema \"%s\" does not exist, skipping", name)
	case schema == nil:
		d.failf(-1, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", name)
	case schema.System:
		d.failf(-1, pgerr.DependentObjectsStillExist, "cannot drop schema %s because it is required by the database system", name)
	default:
		d.roots = append(d.roots, root{name: "schema " + catalog.QuoteIdent(name), schema: schema})
	}
}

// run drops the roots.
func (d *dropper) run() {
	for _, r := range d.roots {
		d.checkNoMember(r)
		d.named = append(d.named, r.address())
		if r.relation != nil && r.index == nil {
			d.gone[r.relation.OID] = true
			d.goWith(r.relation)
		}
	}
	for _, r := range d.roots {
		d.collect(r)
	}
	d.followMembers()
	d.report()
	d.dropCollected()
	for _, oid := range slices.Sorted(maps.Keys(d.types)) {
		if t := d.names.Catalog.Declared(oid); d.types[oid] && t != nil && t.OID == oid && t.Relation == 0 && t.Extension == 0 {
			d.Edit.DropType(t.OID)
		}
	}
	for _, f := range d.names.Catalog.Functions() {
		if d.functions[uint32(f.OID)] && f.Extension == 0 {
			d.Edit.DropFunction(uint32(f.OID))
		}
	}
	for _, x := range d.names.Catalog.Entities(0) {
		if d.gone[x.OID] {
			d.Edit.DropEntity(x)
		}
	}
	for _, x := range d.names.Catalog.Extensions() {
		if d.gone[x.OID] {
			d.Edit.DropExtension(x.OID)
		}
	}
	for _, oid := range d.schemas {
		d.Edit.DropSchema(oid)
	}
}

// dropCollected drops the relations that go, and the parts that go of the others.
func (d *dropper) dropCollected() {
	d.dropTypeUsers()
	for _, oid := range d.order {
		d.detachReferences(oid)
	}
	d.dropRelations()
}

// collect notes that an object goes, and what depends on it.
func (d *dropper) collect(r root) {
	switch {
	case r.schema != nil:
		if !slices.Contains(d.schemas, r.schema.OID) {
			d.schemas = append(d.schemas, r.schema.OID)
			d.schemaContents(r)
		}
	case r.index != nil:
		d.dropIndexRoot(r)
	case r.declared != nil:
		d.dropType(r.declared, r.name)
	case r.function != nil:
		d.dropFunction(r.function, r.name)
	case r.entity != nil:
		d.dropEntity(r.entity)
	case r.extension != nil:
		d.dropExtension(r.extension)
	default:
		d.dependents(r.relation, r.name)
		d.order = append(d.order, r.relation.OID)
	}
}

// dropRelations drops the relations, the tables among them at once.
func (d *dropper) dropRelations() {
	var tables []string
	for _, oid := range d.order {
		if r := d.names.Catalog.RelationByOID(oid); r.Stored() {
			tables = append(tables, r.StoredTables()...)
		}
		d.dropRelation(oid)
	}
	if len(tables) > 0 {
		d.dropTables(tables)
	}
	for _, oid := range d.order {
		d.childDropped(d.names.Catalog.RelationByOID(oid))
	}
}

// goWith notes that the partitions of a table go, of which nothing is said.
func (d *dropper) goWith(r *catalog.Relation) {
	if r.Key != nil {
		for _, partition := range d.names.Catalog.Edit().Family(r) {
			d.going[partition.OID] = true
		}
	}
}

// referring returns the foreign keys that cannot stay without a table. Those to a table that it is a
// partition of are left to that one, if it goes too.
func (d *dropper) referring(r *catalog.Relation) []catalog.ForeignKeyRef {
	return slices.DeleteFunc(d.names.Catalog.ReferringTo(r), func(ref catalog.ForeignKeyRef) bool {
		to := ref.Constraint.RefRelation
		return d.gone[ref.Relation.OID] || d.going[ref.Relation.OID] || to != r.OID && (d.gone[to] || d.going[to])
	})
}

// noteForeignKey takes down that a foreign key depends on something; a partition's copy goes silently.
func (d *dropper) noteForeignKey(ref catalog.ForeignKeyRef, on string) {
	if ref.Constraint.Parent == 0 {
		d.note("constraint "+catalog.QuoteIdent(ref.Constraint.Name)+" on "+d.describe(ref.Relation), on)
	}
}

// dependent is an object that goes because of another.
type dependent struct {
	made uint32 // its place in the order in which objects were made
	drop func()
}

// inOrder notes dependents. PostgreSQL begins with the newest, and tells of them in the order in
// which they were made.
func (d *dropper) inOrder(list []dependent) {
	at := len(d.blockers)
	slices.SortStableFunc(list, func(a, b dependent) int { return cmp.Compare(b.made, a.made) })
	for _, one := range list {
		d.sooner(at, one.drop)
	}
}

// schemaContents collects all that is in a schema.
func (d *dropper) schemaContents(r root) {
	var contents []dependent
	for _, relation := range d.names.Catalog.Relations() {
		if relation.Schema != r.schema.OID || relation.Kind == catalog.KindIndex || d.gone[relation.OID] {
			continue
		}
		d.going[relation.OID] = true
		if relation.Bound != nil && d.names.Catalog.RelationByOID(relation.Parents[0]).Schema == relation.Schema {
			continue
		}
		if s := relation.Sequence; s == nil || s.OwnedBy == 0 { // else it goes with its table
			contents = append(contents, dependent{relation.OID, func() { d.depend(relation, d.describe(relation)+" depends on "+r.name) }})
		}
	}
	for _, t := range d.typesOf(r.schema.OID) {
		contents = append(contents, dependent{types.Made(t.OID), func() {
			if !d.types[t.OID] {
				d.dropDependentType(t, r.name)
			}
		}})
	}
	for _, f := range d.names.Catalog.Functions() {
		if f.SchemaOID == r.schema.OID && f.Extension == 0 {
			contents = append(contents, dependent{uint32(f.OID), func() { d.dropDependentFunction(f, r.name) }})
		}
	}
	for _, x := range d.names.Catalog.Entities(0) {
		if x.Schema == r.schema.OID {
			contents = append(contents, dependent{x.OID, func() { d.dropDependentEntity(x, r.name) }})
		}
	}
	d.inOrder(append(contents, d.extensionsOfSchema(r.schema.OID, r.name)...))
}

// depend notes that the relation goes too, and what depends on it.
func (d *dropper) depend(r *catalog.Relation, why string) {
	if d.gone[r.OID] {
		return
	}
	if d.gone[r.OID] = true; r.On() == 0 || !d.gone[r.On()] && !d.going[r.On()] {
		d.blockers, d.cascades = append(d.blockers, why), append(d.cascades, d.describe(r))
	}
	d.dependents(r, d.describe(r))
	d.order = append(d.order, r.OID)
}

// dependents collects what depends on r: views, foreign keys of other tables,
// defaults over a sequence, and the sequences that it owns.
func (d *dropper) dependents(r *catalog.Relation, name string) {
	owned := slices.DeleteFunc(slices.Clone(d.names.Catalog.OwnedSequences(r.OID)), func(s *catalog.Relation) bool { return d.gone[s.OID] })
	for _, s := range owned {
		d.gone[s.OID] = true
		d.order = append(d.order, s.OID)
	}
	for _, v := range d.names.Catalog.ViewsOver(r.OID) {
		d.depend(v, d.describe(v)+" depends on "+name)
	}
	d.bodiesNaming(name, catalog.PgClassOID, r.OID)
	d.goWith(r)
	for _, child := range d.names.Catalog.AllChildren(r.OID) {
		if r.Key == nil {
			d.depend(child, d.describe(child)+" depends on "+name)
		} else if !d.gone[child.OID] {
			d.gone[child.OID] = true
			d.dependents(child, d.describe(child))
			d.order = append(d.order, child.OID)
		}
	}
	for _, ref := range d.referring(r) {
		d.noteForeignKey(ref, name)
	}
	if r.Sequence != nil {
		d.sequenceUsers(r, name)
	}
	if t := d.names.Catalog.TypeByOID(types.OID(r.RowType)); t != nil && d.usedType(t) {
		d.dropType(t, "type "+d.typeText(t.OID))
	} else if t != nil {
		d.functionsOfType("type "+d.typeText(types.OID(r.RowType)), func(oid types.OID) bool { return oid == t.OID || oid == t.Array })
	}
	for _, table := range d.typedTables(r) {
		d.depend(table, d.describe(table)+" depends on "+name)
	}
	for _, s := range owned { // by now the children are gone, whose defaults have them too
		d.dependents(s, d.describe(s))
	}
}

// sequenceUsers collects the defaults that call nextval on the sequence.
func (d *dropper) sequenceUsers(r *catalog.Relation, name string) {
	if s := r.Sequence; s.Identity && !d.gone[s.OwnedBy] {
		table := d.names.Catalog.RelationByOID(s.OwnedBy)
		column := "column " + catalog.QuoteIdent(table.Columns[s.OwnedColumn-1].Name) + " of " + d.describe(table)
		d.fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "cannot drop %s because %s requires it", name, column).
			WithHint("You can drop %s instead.", column))
	}
	d.defaultsOf(r, name, func(*catalog.Relation, *catalog.Column) bool { return false })
}

// usersOfOwned collects what depends on the sequence of a column that is dropped, from its table and the descendants of that.
func (d *dropper) usersOfOwned(r *catalog.Relation, c *catalog.Column) {
	s := d.names.Catalog.RelationByOID(c.OwnedSequence)
	if s == nil {
		return
	}
	name, family := d.describe(s), d.Edit.Family(r)
	for _, v := range d.names.Catalog.ViewsOver(s.OID) {
		d.depend(v, d.describe(v)+" depends on "+name)
	}
	d.defaultsOf(s, name, func(table *catalog.Relation, other *catalog.Column) bool {
		edited := d.Edit.Peek(table.OID).Columns[other.Num-1] // by an earlier action of the statement
		return edited.Dropped || edited.Default != other.Default ||
			other.Name == c.Name && slices.ContainsFunc(family, func(member *catalog.Relation) bool { return member.OID == table.OID })
	})
}

// defaultsOf collects the defaults that name a sequence, but for those that go anyway.
func (d *dropper) defaultsOf(r *catalog.Relation, name string, goes func(*catalog.Relation, *catalog.Column) bool) {
	for _, table := range d.names.Catalog.Relations() {
		if d.gone[table.OID] || d.going[table.OID] || table.System {
			continue
		}
		for _, c := range table.Columns {
			if !slices.Contains(catalog.UsedRelations(c.Default), r.OID) || goes(table, c) {
				continue
			}
			text := "default value for column " + catalog.QuoteIdent(c.Name) + " of " + d.describe(table)
			d.note(text, name)
			if d.cascade {
				d.Edit.SetDefault(d.Edit.Relation(table.OID).Columns[c.Num-1], "")
			}
		}
	}
}

// note takes down that an object depends on one that goes.
func (d *dropper) note(object, on string) {
	d.blockers, d.cascades = append(d.blockers, object+" depends on "+on), append(d.cascades, object)
}

// report raises 2BP01 for RESTRICT, or tells what CASCADE drops.
func (d *dropper) report() {
	d.checkMembersStay()
	switch {
	case !d.cascade && len(d.blockers) > 0:
		d.fail(-1, d.refusal(strings.Join(d.blockers, "\n")))
	case !d.cascade:
		d.restricted = d.refusal(neededElsewhere)
	case !d.quiet && len(d.blockers) > 0:
		d.cascadeNotice()
	}
}

func (d *dropper) refusal(detail string) *pgerr.Error {
	e := &pgerr.Error{Code: pgerr.DependentObjectsStillExist, Message: "cannot drop desired object(s) because other objects depend on them"}
	if len(d.roots) == 1 {
		e.Message = "cannot drop " + d.roots[0].name + " because other objects depend on it"
	}
	e.Detail, e.Hint = detail, "Use DROP ... CASCADE to drop the dependent objects too."
	return e
}

// cascadeNotice tells what CASCADE drops.
func (d *dropper) cascadeNotice() {
	if len(d.cascades) == 1 {
		d.names.Notice(pgerr.SuccessfulCompletion, "drop cascades to %s", d.cascades[0])
		return
	}
	d.names.Notice(pgerr.SuccessfulCompletion, "drop cascades to %d other objects", len(d.cascades))
	lines := make([]string, len(d.cascades))
	for i, c := range d.cascades {
		lines[i] = "drop cascades to " + c
	}
	d.names.Detail(strings.Join(lines, "\n"))
}

// detachReferences takes away the foreign keys that point to the table from tables that
// stay.
func (d *dropper) detachReferences(oid uint32) {
	for _, ref := range d.referring(d.names.Catalog.RelationByOID(oid)) {
		d.dropForeignKey(ref)
	}
}

// dropRelation takes one relation out of the catalog.
func (d *dropper) dropRelation(oid uint32) {
	if r := d.names.Catalog.RelationByOID(oid); r.Kind == catalog.KindSequence {
		if s := r.Sequence; s.OwnedBy != 0 && !d.gone[s.OwnedBy] {
			d.Edit.Relation(s.OwnedBy).Columns[s.OwnedColumn-1].OwnedSequence = 0
		}
	}
	d.Edit.DropRelation(oid)
}

// dropIndexRoot drops an index that is not a constraint's.
func (d *dropper) dropIndexRoot(r root) {
	table, index := d.Edit.Index(r.index.OID)
	if index == nil { // it has gone with another
		return
	}
	if d.checkDetached(index); index.Constraint != 0 {
		k := table.ConstraintByOID(index.Constraint)
		text := "constraint " + catalog.QuoteIdent(k.Name) + " on " + d.describe(table)
		d.fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "cannot drop %s because %s requires it", r.name, text).
			WithHint("You can drop %s instead.", text))
	}
	d.dropIndex(table, index, r.name)
}

// checkDetached refuses to drop an index of a partition while its table has the one that it belongs to.
func (d *Planner) checkDetached(i *catalog.Index) {
	if _, parent := d.Edit.Index(i.Parent); parent != nil {
		own, above := d.describe(d.names.Catalog.RelationByOID(i.OID)), d.describe(d.names.Catalog.RelationByOID(parent.OID))
		d.fail(-1, pgerr.New(pgerr.DependentObjectsStillExist, "cannot drop %s because %s requires it", own, above).WithHint("You can drop %s instead.", above))
	}
}

// dropIndex drops an index with those of partitions that are attached to it.
func (d *dropper) dropIndex(table *catalog.Relation, index *catalog.Index, name string) {
	for _, ref := range d.names.Catalog.ReferencingForeignKeys(table.OID) {
		if ref.Constraint.Index != index.OID {
			continue
		}
		d.noteForeignKey(ref, name)
		if d.cascade {
			d.dropForeignKey(ref)
		}
	}
	d.ops = append(d.ops, d.dropIndexOps(index)...)
	d.Edit.DropIndex(table, index.OID)
	for _, partition := range d.Edit.Children(table.OID) {
		switch below := partition.IndexBelow(index.OID); {
		case below == nil:
		case below.Constraint != 0:
			d.alter(partition.OID).removeConstraint(partition.ConstraintByOID(below.Constraint), ast.Restrict, name)
		default:
			d.dropIndex(d.Edit.Relation(partition.OID), below, name)
		}
	}
}

// viewsOfColumn notes the views that read a column.
func (d *dropper) viewsOfColumn(r *catalog.Relation, c *catalog.Column, name string) {
	for _, view := range d.names.Catalog.ViewsOver(r.OID) {
		if slices.Contains(view.View.Depends, catalog.ViewDependency{Relation: r.OID, Column: c.Num}) {
			d.depend(view, d.describe(view)+" depends on "+name)
		}
	}
}
