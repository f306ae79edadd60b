package lookup

import (
	"cmp"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/types"
)

// InputEnv is the environment for the input of type oid.
func (l *Names) InputEnv(oid types.OID) *types.Env {
	switch {
	case types.IsDeclared(oid) && l.stored():
		l.UseType(oid)
		return l.Catalog.StoredEnv()
	case types.IsTextSearchName(cmp.Or(types.ElemOf(oid), oid)):
		return l.catalogEnv()
	case types.IsDeclared(oid), !typeconv.Foldable(oid), types.ElemOf(oid) != 0 && !typeconv.Foldable(types.ElemOf(oid)):
		return l.catalogEnv()
	}
	return l.Options.Literals
}

// catalogEnv looks names up in the catalog of the plan.
func (l *Names) catalogEnv() *types.Env {
	if l.regEnv == nil {
		env := *l.Options.Literals
		env.RegIn, env.Enum, env.Fields = l.regIn, l.enum, l.FieldsOf
		env.RegOut = func(_ types.OID, object int64) string { return l.TypeText(types.OID(object)) } // in errors
		l.regEnv = &env
	}
	return l.regEnv
}

// regIn resolves the text of a regclass, regtype and the like against the
// catalog of the plan: such constants are folded, as PostgreSQL folds them.
func (l *Names) regIn(oid types.OID, name string) (int64, error) {
	names := catalog.Functions{Current: func() *catalog.Catalog { return l.Catalog }}
	found, ok, err := names.Resolve(oid, name, l.Options.SearchPath)
	if err == nil && !ok {
		err = types.UndefinedName(oid, name)
	}
	if parts, valid := catalog.ParseName(name); oid == types.RegclassOID && valid && err == nil {
		rv := ast.RangeVar{Name: parts[len(parts)-1]}
		if len(parts) > 1 {
			rv.Schema = parts[len(parts)-2]
		}
		l.lookUp(&rv) // the plan holds as long as the name means the same
	} else {
		l.Found.WholeSchema = true
	}
	return int64(found), err
}
