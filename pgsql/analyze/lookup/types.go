package lookup

import (
	"cmp"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CheckImplemented refuses types that are only known by name.
func (l *Names) CheckImplemented(oid types.OID, pos int) {
	if t := types.ByOID(oid); t != nil && !t.Implemented && t.Kind != 'p' {
		l.Fail(pos, pgerr.Unsupported("type %s is not supported", l.TypeText(oid)))
	}
}

// NamedRelation resolves a name in a statement about the schema: unlike in
// queries, errors have no position.
func (l *Names) NamedRelation(rv *ast.RangeVar) *catalog.Relation {
	return l.Relation(WithoutPlace(rv))
}

// WithoutPlace is the name in a statement whose errors have no position.
func WithoutPlace(rv *ast.RangeVar) *ast.RangeVar {
	bare := *rv
	bare.At = ast.NoPos
	return &bare
}

// TypeName resolves a type as written to its OID and typmod, in a place that knows no domains.
func (l *Names) TypeName(t *ast.TypeName) (types.OID, int32) {
	oid, typmod, domain := l.ValueType(t)
	if domain != 0 {
		l.Fail(t.Pos(), pgerr.Unsupported("the domain %s is not supported in this place", l.TypeText(domain)).WithHint("Name the type that it is over."))
	}
	return oid, typmod
}

// ValueType resolves a type as written. Of a domain it returns the type that it is over, and the
// domain.
func (l *Names) ValueType(t *ast.TypeName) (oid types.OID, typmod int32, domain types.OID) {
	if oid = l.lookupType(t); l.Catalog.Domain(oid) == nil {
		oid, typmod = l.plainType(oid, t)
		return oid, typmod, 0
	}
	if len(t.ArrayBounds) > 0 && !types.IsDomainArray(oid) {
		oid++
	}
	if types.IsDomainArray(oid) {
		if elem, _ := l.Catalog.Domain(oid - 1).Base(); types.ArrayOf(elem) == 0 || types.ByOID(elem).IsArray() {
			l.Fail(t.Pos(), pgerr.Unsupported("arrays over a domain that is an array are not supported").WithHint("Use an array of two dimensions."))
		}
	}
	if len(t.Typmods) > 0 {
		l.Failf(t.Pos(), pgerr.SyntaxError, "type modifier is not allowed for type \"%s\"", strings.Join(t.Names, "."))
	}
	domain = oid
	oid, typmod = l.Catalog.Domain(domain).Base()
	return oid, typmod, domain
}

// plainType adds the modifiers and array bounds.
func (l *Names) plainType(oid types.OID, t *ast.TypeName) (types.OID, int32) {
	l.checkDefined(oid, t)
	typmod := l.typmod(oid, t)
	if len(t.ArrayBounds) > 0 {
		array := types.ArrayOf(oid)
		if types.ByOID(oid) != nil && types.ByOID(oid).IsArray() {
			array = oid
		}
		if array == 0 {
			l.Failf(t.Pos(), pgerr.UndefinedObject, "could not find array type for data type %s", l.TypeText(oid))
		}
		oid = array
	}
	if bt := types.ByOID(oid); bt != nil && !bt.Implemented && bt.Kind != 'p' {
		l.Fail(t.Pos(), pgerr.Unsupported("type %s is not supported", l.TypeText(oid)))
	}
	return oid, typmod
}

// lookupType resolves the name, without array bounds and modifiers.
func (l *Names) lookupType(t *ast.TypeName) types.OID {
	if t.PctType {
		return l.columnType(t)
	}
	if oid := types.OID(t.OID); l.Catalog.Declared(oid) != nil {
		l.UseType(oid)
		return oid
	}
	name := t.Names[len(t.Names)-1]
	switch len(t.Names) {
	case 1:
		if oid := catalog.MarkedType(name); oid != 0 && (l.stored() || l.inInternalBody()) {
			l.UseType(oid)
			return oid
		}
		if bt := types.ByName(name); bt != nil {
			return bt.OID
		}
	case 2:
		if t.Names[0] == "pg_catalog" {
			if bt := types.ByName(name); bt != nil {
				return bt.OID
			}
		}
		if l.Schema(l.namesInBody(catalog.PgTypeOID, t.Names)[0]) == nil {
			l.Failf(t.Pos(), pgerr.InvalidSchemaName, "schema \"%s\" does not exist", t.Names[0])
		}
		if t.Names[0] == "information_schema" {
			if oid := informationSchemaType(name); oid != 0 {
				return oid
			}
		}
	}
	if declared := l.DeclaredNamed(t.Names); declared != nil {
		return l.declaredType(t, declared)
	}
	l.Failf(t.Pos(), pgerr.UndefinedObject, "type \"%s%s\" does not exist", strings.Join(t.Names, "."), strings.Repeat("[]", min(len(t.ArrayBounds), 1)))
	return 0
}

func (l *Names) unsupportedType(t *ast.TypeName, ut *catalog.Type) {
	l.Fail(t.Pos(), pgerr.Unsupported("type \"%s\" is not supported here", ut.Name))
}

// informationSchemaType returns the base type of the domains that
// information_schema defines.
func informationSchemaType(name string) types.OID {
	switch name {
	case "sql_identifier":
		return types.NameOID
	case "character_data", "yes_or_no":
		return types.VarcharOID
	case "cardinal_number":
		return types.Int4OID
	case "time_stamp":
		return types.TimestamptzOID
	}
	return 0
}

// columnType resolves table.column%TYPE.
func (l *Names) columnType(t *ast.TypeName) types.OID {
	n := len(t.Names)
	if n < 2 {
		l.Failf(t.Pos(), pgerr.SyntaxError, "improper %%TYPE reference (too few dotted names): %s", strings.Join(t.Names, "."))
	}
	rel := l.RelationByNames(t.Names[:n-1], t.Pos())
	c := rel.Column(t.Names[n-1])
	if c == nil {
		l.Failf(t.Pos(), pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", t.Names[n-1], rel.Name)
	}
	oid := cmp.Or(c.Domain, c.Type)
	l.Notice(pgerr.SuccessfulCompletion, "type reference %s%%TYPE converted to %s", strings.Join(t.Names, "."), l.TypeText(oid))
	return oid
}

// typmod computes the type modifier.
func (l *Names) typmod(oid types.OID, t *ast.TypeName) int32 {
	if len(t.Typmods) == 0 {
		return -1
	}
	mods := make([]int64, len(t.Typmods))
	for i, m := range t.Typmods {
		c, ok := m.(*ast.Const)
		if !ok || c.Kind != ast.ConstInt4 {
			l.Failf(m.Pos(), pgerr.SyntaxError, "type modifiers must be simple constants or identifiers")
		}
		mods[i] = c.Int
	}
	mod, err := types.MakeTypmod(oid, mods)
	l.Check(t.Pos(), err)
	return mod
}

// RelationByNames resolves a qualified or bare relation name, or raises 42P01.
func (l *Names) RelationByNames(names []string, pos int) *catalog.Relation {
	rv := &ast.RangeVar{At: ast.At(pos), Name: names[len(names)-1]}
	if len(names) > 1 {
		rv.Schema = names[len(names)-2]
	}
	if len(names) > 2 {
		rv.Catalog = names[len(names)-3]
	}
	return l.Relation(rv)
}

// Relation resolves the name of a relation, or raises 42P01.
func (l *Names) Relation(rv *ast.RangeVar) *catalog.Relation {
	if r := l.FindRelation(rv); r != nil {
		return r
	}
	if rv.Schema != "" {
		l.Failf(rv.Pos(), pgerr.UndefinedTable, "relation \"%s.%s\" does not exist", rv.Schema, rv.Name)
	}
	l.Failf(rv.Pos(), pgerr.UndefinedTable, "relation \"%s\" does not exist", rv.Name)
	return nil
}

// FindRelation resolves the name of a relation; it returns nil where there is none.
func (l *Names) FindRelation(rv *ast.RangeVar) *catalog.Relation {
	if rv.Catalog != "" && rv.Catalog != l.Catalog.Current().Name {
		l.Failf(rv.Pos(), pgerr.FeatureNotSupported, "cross-database references are not implemented: \"%s.%s.%s\"", rv.Catalog, rv.Schema, rv.Name)
	}
	r := l.lookUp(rv)
	if r != nil && l.Options.Named != nil {
		l.Options.Named(r)
	}
	return r
}
