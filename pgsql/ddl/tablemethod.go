package ddl

import (
	"cmp"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateAccessMethod plans CREATE ACCESS METHOD.
func (d *Planner) CreateAccessMethod(s *ast.CreateAmStmt) *Change {
	d.NeedSuperuser(`create access method "`+s.Name+`"`, "Must be superuser to create an access method.")
	x := catalog.Entity{Class: catalog.PgAmOID, Name: s.Name}
	if d.names.Catalog.Rival(&x) != nil || d.names.Catalog.HasAccessMethod(s.Name) {
		d.failf(-1, pgerr.DuplicateObject, "access method \"%s\" already exists", s.Name)
	}
	handler, result := d.requireFunction(s.Handler, types.InternalOID), "table_am_handler"
	if s.Index {
		result = "index_am_handler"
	}
	if d.typeText(handler.Result) != result {
		d.failf(-1, pgerr.WrongObjectType, "function %s must return type %s", handler.Name, result)
	} else if s.Index {
		d.fail(-1, pgerr.Unsupported("user-defined index access methods are not supported").WithHint("Use the built-in method that has this handler."))
	}
	x.Definition = &catalog.TableMethod{Handler: uint32(handler.OID)} // only that of heap has this result
	d.Edit.NewEntity(x)
	return d.Finish()
}

// findAccessMethod is FindEntity for an access method.
func (d *Planner) findAccessMethod(name string, missingOk bool) *catalog.Entity {
	if d.names.Catalog.HasAccessMethod(name) {
		return &catalog.Entity{Class: catalog.PgAmOID, OID: catalog.AccessMethodOID(name), Name: name, Definition: &catalog.TableMethod{}}
	}
	x := d.names.FindNamed(catalog.PgAmOID, []string{name}, -1)
	if x == nil {
		d.missing(missingOk, pgerr.UndefinedObject, "access method \"%s\" does not exist", name)
	}
	return x
}

// setTableMethod gives a table the access method that a statement names, or for "" that of default_table_access_method.
// A partitioned table has one only where it is named.
func (d *Planner) setTableMethod(r *catalog.Relation, name string) {
	if show := d.names.Options.Setting; name == "" && show != nil && r.Key == nil {
		name, _ = show("default_table_access_method")
	}
	if r.Method = 0; name == "" || r.Key != nil && !d.has(level.Inheritance) || r.Foreign != nil {
		return
	}
	x, err := d.names.Catalog.TableMethodNamed(name)
	if err != nil {
		d.fail(-1, err)
	} else if x != nil {
		r.Method = d.names.UseNamed(x).OID
	} else if r.Key != nil {
		r.Method = catalog.HeapAccessMethodOID
	}
}

// methodOfParent returns the name of the access method that a new partition has from its table, or "".
func (d *Planner) methodOfParent(r *catalog.Relation) string {
	if r.Bound == nil {
		return ""
	}
	method := d.Edit.Peek(r.Parents[0]).Method
	if x := d.names.Catalog.Entity(method); x != nil {
		return x.Name
	} else if method == catalog.HeapAccessMethodOID {
		return "heap"
	}
	return ""
}

// checkOneMethod refuses an ALTER TABLE that sets two access methods.
func (d *Planner) checkOneMethod(cmds []ast.AlterTableCmd) {
	var first *ast.AlterTableCmd
	for i := range cmds {
		if c := &cmds[i]; c.Kind == ast.ATSetAccessMethod {
			if first = cmp.Or(first, c); first.Name != c.Name {
				d.failf(-1, pgerr.FeatureNotSupported, "cannot have multiple SET ACCESS METHOD subcommands")
			}
		}
	}
}

// methodUsers notes the tables and materialized views that have an access method which goes.
func (d *dropper) methodUsers(x *catalog.Entity, name string) {
	for _, r := range d.names.Catalog.Relations() {
		if r.Stored() && r.Method == x.OID {
			d.depend(r, d.describe(r)+" depends on "+name)
		}
	}
}
