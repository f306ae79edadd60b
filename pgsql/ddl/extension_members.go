package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The members of an extension are ordinary objects that go with it, and not without it. Only its own scripts may drop them.

// ExtensionMember plans ALTER EXTENSION … ADD and DROP.
func (d *Planner) ExtensionMember(s *ast.ExtensionMemberStmt) *Change {
	x := d.installedExtension(s.Name)
	member := d.memberNamed(&s.Member)
	if o := d.names.Catalog.Object(member.Class, member.OID); o != nil && !d.names.Catalog.ActsAs(d.names.Role().OID, o.Owner) {
		d.failf(-1, pgerr.InsufficientPrivilege, "must be owner of %s %s", o.Word, o.Name)
	} else if o == nil {
		d.mustBeSuperuser("change the extension of an object that has no owner")
	}
	r, has := d.rootOf(member), d.names.Catalog.ExtensionOf(member)
	switch {
	case s.Add && has != nil:
		d.failf(-1, pgerr.ObjectNotInPrerequisiteState, "%s is already a member of extension \"%s\"", r.name, has.Name)
	case s.Add && member.OID == x.Schema:
		d.failf(-1, pgerr.ObjectNotInPrerequisiteState, "cannot add schema \"%s\" to extension \"%s\" because the schema contains the extension", r.schema.Name, x.Name)
	case s.Add:
		d.Edit.Extension(x.OID).Add(member)
	case has != x:
		d.failf(-1, pgerr.ObjectNotInPrerequisiteState, "%s is not a member of extension \"%s\"", r.name, x.Name)
	default:
		d.Edit.Extension(x.OID).Remove(func(m catalog.Named) bool { return m == member })
	}
	if r.relation != nil {
		d.Edit.Relation(r.relation.OID) // A DROP that is under way must see the change.
	}
	return d.Finish()
}

// memberNamed finds the object of ALTER EXTENSION … ADD or DROP.
func (d *Planner) memberNamed(s *ast.CommentStmt) (member catalog.Named) {
	builtIn, schema := false, uint32(0)
	switch s.Object {
	case ast.ObjectTable, ast.ObjectForeignTable, ast.ObjectView, ast.ObjectMatView, ast.ObjectSequence:
		r := d.alterTarget(RangeVarOf(s.Names), s.Object, false)
		if s.Object == ast.ObjectTable && r.Word() != "table" {
			d.failf(-1, pgerr.WrongObjectType, "\"%s\" is not a table", r.Name)
		}
		member, schema = r.Named(), r.Schema
	case ast.ObjectSchema:
		found := d.schemaNamed(s.Names[0])
		member, schema, builtIn = catalog.Named{Class: catalog.PgNamespaceOID, OID: found.OID}, found.OID, found.System
	case ast.ObjectType_, ast.ObjectDomain:
		oid := d.findType(s.Type.Names)
		if oid == 0 {
			d.failf(-1, pgerr.UndefinedObject, "type \"%s\" does not exist", strings.Join(s.Type.Names, "."))
		}
		t := d.names.Catalog.TypeByOID(oid)
		if builtIn = t == nil || t.Extension != 0; !builtIn && d.isWhole(t) {
			member, schema = catalog.Named{Class: catalog.PgTypeOID, OID: uint32(oid)}, t.Schema
		}
	case ast.ObjectFunction, ast.ObjectProcedure, ast.ObjectRoutine, ast.ObjectAggregate:
		f := d.findFunction(s.Object, s.Function, false)
		member, schema, builtIn = catalog.Named{Class: catalog.PgProcOID, OID: uint32(f.OID)}, f.SchemaOID, f.Extension != 0 || f.Constructs()
	default:
		if IsEntity(s.Object) {
			if x := d.ownEntity(s.Object, s.Names, s.Function); x.MayBeMember() {
				member = catalog.Named{Class: x.Class, OID: x.OID}
			}
		}
	}
	if builtIn || schema != 0 && lookup.IsTemporaryName(d.names.Catalog.SchemaByOID(schema).Name) {
		d.fail(-1, pgerr.Unsupported("changing the extension of a built-in or temporary object is not supported").WithHint("Name an object that a statement has made."))
	} else if member.OID == 0 {
		d.failf(-1, pgerr.WrongObjectType, "cannot add an object of this type to an extension")
	}
	return member
}

// isWhole tells whether a type is an object of its own, and not a part of another type or of a table.
func (d *Planner) isWhole(t *catalog.Type) bool {
	return t.Elem == 0 && t.Kind != 'm' && (t.Relation == 0 || d.names.Catalog.RelationByOID(t.Relation).Kind == catalog.KindComposite)
}

// rootOf returns a member as DROP would name it.
func (d *Planner) rootOf(member catalog.Named) root {
	switch cat := d.names.Catalog; member.Class {
	case catalog.PgClassOID:
		r := cat.RelationByOID(member.OID)
		return root{name: d.describe(r), relation: r}
	case catalog.PgNamespaceOID:
		s := cat.SchemaByOID(member.OID)
		return root{name: "schema " + catalog.QuoteIdent(s.Name), schema: s}
	case catalog.PgProcOID:
		f := cat.Function(member.OID)
		return root{name: "function " + d.signatureText(f), function: f}
	case catalog.PgTypeOID:
		t := cat.TypeByOID(types.OID(member.OID))
		if t.Relation != 0 {
			return root{name: "type " + d.typeText(t.OID), relation: cat.RelationByOID(t.Relation)}
		}
		return root{name: "type " + d.typeText(t.OID), declared: t}
	}
	x := d.names.Catalog.Entity(member.OID)
	return root{name: d.printer().Describe(x), entity: x}
}

// checkNoMember refuses to drop a member by its name, unless its extension is named too.
func (d *dropper) checkNoMember(r root) {
	a := r.address()
	x := d.names.Catalog.ExtensionOf(catalog.Named{Class: a.Class, OID: a.OID})
	if x != nil && x != d.scripted() && !slices.ContainsFunc(d.roots, func(r root) bool { return r.extension == x }) {
		d.required(r.name, "extension "+x.Name)
	}
}

// dropMembers notes that the members of an extension go, and what depends on them.
func (d *dropper) dropMembers(x *catalog.Extension) {
	var list []dependent
	for _, m := range x.Members {
		if d.takes(m) {
			continue
		}
		r, made := d.rootOf(m), m.OID
		if r.relation != nil {
			d.gone[r.relation.OID], made = true, r.relation.OID
			d.goWith(r.relation)
		} else if r.declared != nil {
			made = types.Made(r.declared.OID)
		}
		list = append(list, dependent{made, func() {
			if r.relation != nil || !d.takes(m) {
				d.collect(r)
			}
		}})
	}
	d.inOrder(list)
}

// takes tells whether a member is among what goes.
func (d *dropper) takes(member catalog.Named) bool {
	if member.Class == catalog.PgTypeOID {
		t := d.names.Catalog.TypeByOID(types.OID(member.OID))
		return t.Relation == 0 && d.types[t.OID] || d.gone[t.Relation]
	}
	return d.gone[member.OID] || d.functions[member.OID] || slices.Contains(d.schemas, member.OID)
}

// harmed returns an extension that is not dropped although one of its members is, with that member.
func (d *dropper) harmed() (*catalog.Extension, root) {
	for _, x := range d.names.Catalog.Extensions() {
		if at := slices.IndexFunc(x.Members, d.takes); at >= 0 && !d.gone[x.OID] && x != d.scripted() {
			return x, d.rootOf(x.Members[at])
		}
	}
	return nil, root{}
}

// followMembers has an extension go with any of its members. Clients are told of the extension, and not of these.
func (d *dropper) followMembers() {
	for x, member := d.harmed(); x != nil; x, member = d.harmed() {
		on := member.name
		if at := slices.Index(d.cascades, member.name); at >= 0 {
			on = strings.TrimPrefix(d.blockers[at], member.name+" depends on ")
		}
		d.note("extension "+x.Name, on)
		d.dropExtension(x)
	}
	for _, x := range d.names.Catalog.Extensions() {
		for i := 0; d.gone[x.OID] && i < len(x.Members); i++ {
			if at := slices.Index(d.cascades, d.rootOf(x.Members[i]).name); at >= 0 {
				d.blockers, d.cascades = slices.Delete(d.blockers, at, at+1), slices.Delete(d.cascades, at, at+1)
			}
		}
	}
}

// checkMembersStay refuses to let a member go with a column or a constraint. PostgreSQL would drop its whole extension.
func (d *dropper) checkMembersStay() {
	if x, member := d.harmed(); x != nil && d.cascade {
		d.required(member.name, "extension "+x.Name)
	}
}
