package ddl

import (
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateCast plans CREATE CAST.
func (d *Planner) CreateCast(s *ast.CreateCastStmt) *Change {
	k := &catalog.Cast{Source: d.names.SignatureType(s.Source), Target: d.names.SignatureType(s.Target), Context: s.Context, Method: s.Method}
	for i, oid := range [...]types.OID{k.Source, k.Target} {
		if t := types.ByOID(oid); t != nil && t.Kind == 'p' {
			d.failf(-1, pgerr.WrongObjectType, "%s data type %s is a pseudo-type", [...]string{"source", "target"}[i], d.typeText(oid))
		}
		d.names.Require(acl.Usage, catalog.PgTypeOID, uint32(oid))
	}
	d.OwnCast(k)
	if d.names.Catalog.BaseType(k.Source) != k.Source {
		d.names.Warning(pgerr.WrongObjectType, "cast will be ignored because the source data type is a domain")
	} else if d.names.Catalog.BaseType(k.Target) != k.Target {
		d.names.Warning(pgerr.WrongObjectType, "cast will be ignored because the target data type is a domain")
	}
	args := 0
	if k.Method == 'f' {
		args = d.castFunction(k, s.Function)
	} else if k.Method == 'b' {
		d.checkBinaryCast(k)
	}
	if k.Source == k.Target && args < 2 {
		d.failf(-1, pgerr.InvalidObjectDefinition, "source data type and target data type are the same")
	}
	if d.names.Catalog.Cast(k.Source, k.Target) != nil || catalog.SystemCast(k.Source, k.Target) {
		d.failf(-1, pgerr.DuplicateObject, "cast from type %s to type %s already exists", d.typeText(k.Source), d.typeText(k.Target))
	}
	d.Edit.NewEntity(catalog.Entity{Class: catalog.PgCastOID, Name: catalog.CastName(k.Source, k.Target), Definition: k})
	return d.Finish()
}

// OwnCast checks that the user owns one of the types of a cast.
func (d *Planner) OwnCast(k *catalog.Cast) {
	owns := func(oid types.OID) bool {
		o := d.names.Catalog.Object(catalog.PgTypeOID, uint32(oid))
		return o != nil && d.names.Catalog.ActsAs(d.names.Role().OID, o.Owner)
	}
	if !d.names.Role().Superuser && !owns(k.Source) && !owns(k.Target) {
		d.failf(-1, pgerr.InsufficientPrivilege, "must be owner of type %s or type %s", d.typeText(k.Source), d.typeText(k.Target))
	}
}

// binaryCoercible is IsBinaryCoercible.
func (d *Planner) binaryCoercible(from, to types.OID) bool {
	base := d.names.Catalog.BaseType(from)
	if k := d.names.DeclaredCast(base, to, typeconv.Implicit); k != nil {
		return k.Method == 'b'
	}
	if typeconv.IsPolymorphic(to) || to == types.AnyOID || to == types.RecordOID {
		return typeconv.CanCoerce([]types.OID{base}, []types.OID{to}, typeconv.Implicit)
	}
	return from == to || base == to || typeconv.FindPathway(to, base, typeconv.Implicit) == typeconv.PathRelabel
}

// castFunction gives a cast its function, and returns how many arguments that takes.
func (d *Planner) castFunction(k *catalog.Cast, o *ast.ObjectWithArgs) int {
	fn := d.names.Catalog.AnyFunction(d.FunctionOID(ast.ObjectFunction, o, false))
	args, problem := fn.Args, ""
	if f := d.names.Catalog.Function(uint32(fn.OID)); f != nil {
		args = f.ArgTypes
	}
	switch {
	case len(args) < 1 || len(args) > 3:
		problem = "cast function must take one to three arguments"
	case !d.binaryCoercible(k.Source, args[0]):
		problem = "argument of cast function must match or be binary-coercible from source data type"
	case len(args) > 1 && args[1] != types.Int4OID:
		problem = "second argument of cast function must be type integer"
	case len(args) > 2 && args[2] != types.BoolOID:
		problem = "third argument of cast function must be type boolean"
	case !d.binaryCoercible(d.resultOf(fn), k.Target):
		problem = "return data type of cast function must match or be binary-coercible to target data type"
	case fn.Kind != 'f':
		problem = "cast function must be a normal function"
	case fn.ReturnsSet:
		problem = "cast function must not return a set"
	}
	if problem != "" {
		d.failf(-1, pgerr.InvalidObjectDefinition, "%s", problem)
	}
	k.Function = d.callable(fn)
	return len(args)
}

func (d *Planner) checkBinaryCast(k *catalog.Cast) {
	if !d.names.Role().Superuser {
		d.failf(-1, pgerr.InsufficientPrivilege, "must be superuser to create a cast WITHOUT FUNCTION")
	}
	source, target := d.names.Catalog.Layout(k.Source), d.names.Catalog.Layout(k.Target)
	if source.Storage = target.Storage; source != target && (types.IsBase(k.Source) || types.IsBase(k.Target)) {
		d.failf(-1, pgerr.InvalidObjectDefinition, "source and target data types are not physically compatible")
	}
	if !types.SameStorage(k.Source, k.Target) && !types.Reinterprets(k.Source, k.Target) {
		d.fail(-1, pgerr.Unsupported("a cast from %s to %s WITHOUT FUNCTION is not supported", d.typeText(k.Source), d.typeText(k.Target)).
			WithHint("Create it WITH INOUT or WITH FUNCTION."))
	}
}

func (d *Planner) findCast(o *ast.ObjectWithArgs, missingOk bool) *catalog.Entity {
	between := d.argTypes(o)
	source, target := d.typeText(between[0]), d.typeText(between[1])
	if catalog.SystemCast(between[0], between[1]) {
		d.failf(-1, pgerr.DependentObjectsStillExist, "cannot drop cast from %s to %s because it is required by the database system", source, target)
	}
	x := d.names.Catalog.Cast(between[0], between[1])
	if x == nil && missingOk {
		source, target = writtenType(o.Args[0]), writtenType(o.Args[1])
	}
	if x == nil {
		d.missing(missingOk, pgerr.UndefinedObject, "cast from type %s to type %s does not exist", source, target)
	}
	return x
}
