package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Comment plans COMMENT ON.
func (d *Planner) Comment(s *ast.CommentStmt) *Change {
	text := ""
	if s.Comment != nil {
		text = *s.Comment
	}
	var locked []uint32 // the relation that the comment is on, or on whose column
	switch s.Object {
	case ast.ObjectTable, ast.ObjectForeignTable, ast.ObjectView, ast.ObjectMatView, ast.ObjectIndex, ast.ObjectSequence:
		r := d.alterTarget(RangeVarOf(s.Names), s.Object, false)
		if s.Object == ast.ObjectTable && r.Word() != "table" {
			d.failf(-1, pgerr.WrongObjectType, "\"%s\" is not a table", r.Name)
		}
		d.SetComment(catalog.PgClassOID, r.OID, 0, text)
		if r.Kind != catalog.KindSequence { // which would count as altered, and give up the values drawn ahead
			locked = append(locked, r.OID)
		}
	case ast.ObjectColumn:
		n := len(s.Names)
		if n < 2 {
			d.failf(-1, pgerr.SyntaxError, "column name must be qualified")
		}
		r := d.alterTarget(RangeVarOf(s.Names[:n-1]), ast.ObjectTable, false)
		d.SetComment(catalog.PgClassOID, r.OID, int32(d.column(r, s.Names[n-1]).Num), text)
		locked = append(locked, r.OID)
	case ast.ObjectTableConstraint:
		n := len(s.Names)
		r := d.alterTarget(RangeVarOf(s.Names[:n-1]), ast.ObjectTable, false)
		d.SetComment(catalog.PgConstraintOID, d.constraint(r, s.Names[n-1]).OID, 0, text)
	case ast.ObjectTrigger:
		n := len(s.Names) - 1
		d.SetComment(catalog.PgTriggerOID, d.triggersOf(d.names.NamedRelation(RangeVarOf(s.Names[:n]))).named(s.Names[n]).OID, 0, text)
	case ast.ObjectRule:
		n := len(s.Names) - 1
		d.SetComment(catalog.PgRewriteOID, d.rule(d.names.NamedRelation(RangeVarOf(s.Names[:n])), s.Names[n]).OID, 0, text)
	case ast.ObjectSchema:
		schema := d.Edit.Schema(s.Names[0])
		if schema == nil {
			d.failf(-1, pgerr.InvalidSchemaName, "schema \"%s\" does not exist", s.Names[0])
		}
		d.SetComment(catalog.PgNamespaceOID, schema.OID, 0, text)
	case ast.ObjectDomainConstraint:
		n := len(s.Names) - 1
		t := d.declaredType(s.Names[:n])
		at := slices.IndexFunc(t.Constraints(), func(k *catalog.Constraint) bool { return k.Name == s.Names[n] })
		if at < 0 {
			d.failf(-1, pgerr.UndefinedObject, "constraint \"%s\" for domain %s does not exist", s.Names[n], d.typeText(t.OID))
		}
		d.SetComment(catalog.PgConstraintOID, t.Constraints()[at].OID, 0, text)
	case ast.ObjectType_, ast.ObjectDomain:
		oid := d.findType(s.Type.Names)
		if oid == 0 {
			d.failf(-1, pgerr.UndefinedObject, "type \"%s\" does not exist", strings.Join(s.Type.Names, "."))
		}
		if types.IsBuiltin(oid) {
			d.failf(-1, pgerr.InsufficientPrivilege, "must be owner of type %s", d.typeText(oid))
		}
		d.SetComment(catalog.PgTypeOID, uint32(oid), 0, text)
	case ast.ObjectFunction, ast.ObjectProcedure, ast.ObjectRoutine, ast.ObjectAggregate:
		d.SetComment(catalog.PgProcOID, uint32(d.findFunction(s.Object, s.Function, false).OID), 0, text)
	case ast.ObjectExtension:
		if s.Names[0] == languageExtension {
			return d.Nothing() // its comment is the system's
		}
		d.SetComment(catalog.PgExtensionOID, d.installedExtension(s.Names[0]).OID, 0, text)
	default:
		if !IsEntity(s.Object) {
			d.fail(-1, pgerr.Unsupported("COMMENT ON this kind of object is not supported"))
		}
		x := d.ownEntity(s.Object, s.Names, s.Function)
		d.SetComment(x.Class, x.OID, 0, text)
	}
	c := d.Finish()
	c.Changed = append(c.Changed, locked...)
	return c
}

// SetComment is what COMMENT does to its object.
func (d *Planner) SetComment(class, oid uint32, sub int32, text string) {
	d.commented = catalog.Address{Class: class, OID: oid, Sub: sub}
	d.Edit.SetComment(class, oid, sub, text)
}

// copyComment gives a new object the comment of another of its class.
func (d *Planner) copyComment(class, from, to uint32) {
	if text := d.names.Catalog.Comment(class, from, 0); text != "" {
		d.Edit.SetComment(class, to, 0, text)
	}
}
