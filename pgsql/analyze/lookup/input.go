package lookup

import (
	"cmp"
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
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
	return l.literalEnv()
}

// literalEnv is Options.Literals with the forms of input that the level allows.
func (l *Names) literalEnv() *types.Env {
	if l.plainEnv == nil {
		env := *l.Options.Literals
		env.Level = func() level.Level { return l.Catalog.Level }
		l.plainEnv = &env
	}
	return l.plainEnv
}

// catalogEnv looks names up in the catalog of the plan.
func (l *Names) catalogEnv() *types.Env {
	if l.regEnv == nil {
		env := *l.literalEnv()
		env.RegIn, env.Enum, env.Fields = l.regIn, l.enum, l.FieldsOf
		env.RegOut = func(_ types.OID, object int64) string { return l.TypeText(types.OID(object)) } // in errors
		l.regEnv = &env
	}
	return l.regEnv
}

// regIn resolves the text of a regclass, regtype and the like against the
// catalog of the plan: such constants are folded, as PostgreSQL folds them.
func (l *Names) regIn(oid types.OID, name string) (found int64, err error) {
	if found = int64(l.constantInBody(oid, name)); found != 0 {
		l.Found.WholeSchema = true
	} else {
		found, err = l.regInPath(oid, name)
	}
	if err == nil && catalog.ClassNamedBy(oid) != 0 {
		l.bind(uint32(oid), "", name, -1, uint32(found), 0)
	}
	return found, err
}

// regInPath is regIn by the search path.
func (l *Names) regInPath(oid types.OID, name string) (int64, error) {
	parts, valid := catalog.ParseName(name)
	var rv *ast.RangeVar
	if oid == types.RegclassOID && valid {
		if rv = (&ast.RangeVar{Name: parts[len(parts)-1]}); len(parts) > 1 {
			rv.Schema = parts[len(parts)-2]
		}
		if r := l.made(rv); r != nil && (len(parts) < 3 || len(parts) == 3 && parts[0] == l.Catalog.Current().Name) {
			return int64(r.OID), nil
		}
	}
	names := catalog.Functions{Current: func() *catalog.Catalog { return l.Catalog }}
	found, ok, err := names.Resolve(oid, name, l.Options.SearchPath)
	if err == nil && !ok {
		err = types.UndefinedName(oid, name)
	}
	if rv != nil && err == nil {
		l.lookUp(rv) // the plan holds as long as the name means the same
	} else {
		l.Found.WholeSchema = true
	}
	return int64(found), err
}

// made returns the relation that a name means if the statement itself has created it, as the sequence of a serial column. Else it is nil.
func (l *Names) made(rv *ast.RangeVar) *catalog.Relation {
	if l.Edit == nil {
		return nil
	}
	r, path := l.Edit.Made(rv.Name), l.Options.SearchPath
	if r == nil {
		return nil
	}
	meant := r.IsTemporary() // its schema comes first if that is new, too
	if rv.Schema != "" {
		meant = rv.Schema == r.SchemaName || rv.Schema == catalog.TemporaryAlias && r.IsTemporary()
	} else if at := slices.Index(path, r.SchemaName); at >= 0 {
		meant = l.Catalog.Resolve(path[:at], rv.Name) == nil
	}
	if !meant {
		return nil
	}
	return r
}
