package ddl

import (
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateOpFamily plans CREATE OPERATOR FAMILY.
func (d *Planner) CreateOpFamily(s *ast.CreateOpFamilyStmt) *Change {
	x := d.beginEntity(catalog.PgOpfamilyOID, s.Family.Name)
	x.Definition = &catalog.OperatorFamily{Method: d.indexMethodOID(s.Family.Using)}
	d.mustBeSuperuser("create an operator family")
	d.addOperatorGroup(x)
	return d.Finish()
}

// CreateOpClass plans CREATE OPERATOR CLASS.
func (d *Planner) CreateOpClass(s *ast.CreateOpClassStmt) *Change {
	x := d.beginEntity(catalog.PgOpclassOID, s.Class.Name)
	class := &catalog.OperatorClass{Method: d.indexMethodOID(s.Class.Using)}
	d.mustBeSuperuser("create an operator class")
	x.Definition, class.Input = class, d.names.SignatureType(s.Type)
	family := d.familyOfClass(x, s)
	class.Family = family.OID
	members := &familyChange{Planner: d, family: family, method: s.Class.Using, input: class.Input}
	for i := range s.Items {
		switch item := &s.Items[i]; {
		case item.Storage == nil:
			members.read(item)
		case class.Storage != 0:
			d.failf(-1, pgerr.InvalidObjectDefinition, "storage type specified more than once")
		default:
			class.Storage = d.names.SignatureType(item.Storage)
		}
	}
	if class.Storage == class.Input {
		class.Storage = 0
	} else if class.Storage != 0 && !builtin.AccessMethodNamed(s.Class.Using).OwnStorage {
		d.failf(-1, pgerr.InvalidObjectDefinition, "storage type cannot be different from data type for access method \"%s\"", s.Class.Using)
	}
	x = d.addOperatorGroup(x)
	if s.Default && types.IsBase(class.Input) {
		d.makeDefaultClass(x, class, members.members)
	} else if s.Default {
		d.refuseDefaultClass(x, class)
	}
	members.add(x.OID)
	return d.Finish()
}

// familyOfClass returns the family of a new class. Without FAMILY that has the name of the class, and is made if it is not there.
func (d *Planner) familyOfClass(class *catalog.Entity, s *ast.CreateOpClassStmt) *catalog.Entity {
	if s.Family != nil {
		return d.ownEntity(ast.ObjectOpFamily, nil, &ast.ObjectWithArgs{Name: s.Family, Using: s.Class.Using})
	}
	family := *class
	family.Class, family.Definition = catalog.PgOpfamilyOID, &catalog.OperatorFamily{Method: class.Method()}
	if there := d.names.UseNamed(d.names.Catalog.Rival(&family)); there != nil {
		return there
	}
	return d.addOperatorGroup(&family)
}

// refuseDefaultClass refuses DEFAULT. Sorting and grouping would have to follow that class, and they know only the types.
func (d *Planner) refuseDefaultClass(x *catalog.Entity, class *catalog.OperatorClass) {
	old := catalog.OpClassByOID(catalog.DefaultOpClass(catalog.AccessMethodName(class.Method), class.Input))
	if d.names.Catalog.HasOpClass(old) && old.Input == class.Input {
		d.failSecondDefault(x, class, old.Name)
	}
	d.fail(-1, pgerr.Unsupported("a user-defined default operator class is not supported").WithHint("Sort, group and index by an expression of a built-in type."))
}

func (d *Planner) failSecondDefault(x *catalog.Entity, class *catalog.OperatorClass, first string) {
	d.fail(-1, pgerr.New(pgerr.DuplicateObject, "could not make operator class \"%s\" be default for type %s", x.Name, d.typeText(class.Input)).
		WithDetail("Operator class \"%s\" already is the default.", first))
}

func (d *Planner) addOperatorGroup(x *catalog.Entity) *catalog.Entity {
	if d.names.Catalog.OperatorGroupIn(x.Class, x.Schema, x.Method(), x.Name) != nil {
		d.failf(-1, pgerr.DuplicateObject, "%s \"%s\" for access method \"%s\" already exists", x.Word(), x.Name, catalog.AccessMethodName(x.Method()))
	}
	return d.Edit.NewEntity(*x)
}

// indexMethodOID returns the access method that USING names.
func (d *Planner) indexMethodOID(name string) uint32 {
	if d.findAccessMethod(name, false); builtin.AccessMethodNamed(name).Functions == 0 {
		d.failf(-1, pgerr.ObjectNotInPrerequisiteState, "access method \"%s\" is not of type INDEX", name)
	}
	return catalog.AccessMethodOID(name)
}

// findOperatorGroup is FindEntity for an operator class or family.
func (d *Planner) findOperatorGroup(class uint32, o *ast.ObjectWithArgs, missingOk bool) *catalog.Entity {
	method := d.indexMethodOID(o.Using)
	if schema := RangeVarOf(o.Name).Schema; schema != "" {
		d.enterSchema(schema)
	}
	x := d.names.Catalog.ResolveOperatorGroup(class, method, d.names.Options.SearchPath, o.Name)
	if x == nil {
		d.missing(missingOk, pgerr.UndefinedObject, "%s \"%s\" does not exist for access method \"%s\"", catalog.ClassWord(class), strings.Join(o.Name, "."), o.Using)
	} else if d.names.Catalog.Entity(x.OID) != nil {
		d.names.UseNamed(x)
	}
	return x
}

// declaredOpClass returns the operator class of a schema that a key names, or nil.
func (d *Planner) declaredOpClass(method string, name []string) *catalog.Entity {
	x := d.names.Catalog.ResolveOperatorGroup(catalog.PgOpclassOID, catalog.AccessMethodOID(method), d.names.Options.SearchPath, name)
	if x == nil || d.names.Catalog.Entity(x.OID) == nil {
		return nil
	}
	return d.findOperatorGroup(x.Class, &ast.ObjectWithArgs{Name: name, Using: method}, false)
}

// keyUsers notes the tables whose partition keys need an operator class or a member of a family that goes.
func (d *dropper) keyUsers(x *catalog.Entity, name string) {
	d.classUsers(x, name)
	for _, r := range d.names.Catalog.Relations() {
		if r.Index == nil && d.names.Catalog.KeyUses(r.Key, x) && !d.going[r.OID] {
			d.depend(r, d.describe(r)+" depends on "+name)
		}
	}
}
