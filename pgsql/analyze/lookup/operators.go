package lookup

import (
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// operatorsNamed returns the operators that a name may mean: those of PostgreSQL, and those that
// extensions have brought into the schema that it gives, or into one of the search path.
func (l *Names) operatorsNamed(name ast.Operator) []*builtin.Operator {
	schema := ""
	if n := len(name.Schema); n > 0 {
		schema = name.Schema[n-1]
	}
	if oid := catalog.MarkedOperator(schema); oid != 0 && l.stored() {
		if op := l.Catalog.AnyOperator(oid); op != nil {
			return []*builtin.Operator{op}
		}
	}
	var found []*builtin.Operator
	if schema == "" || schema == "pg_catalog" {
		found = builtin.Operators(name.Name)
	}
	for _, op := range builtin.AddedOperators(name.Name) {
		if x := l.Catalog.Extension(op.Extension); x != nil && l.seesOperator(op, x, schema) {
			found = append(slices.Clip(found), op)
		}
	}
	if l.stored() {
		return found
	}
	return l.withDeclared(found, schema, name.Name)
}

// DeclaredOperators returns the operators with a name that a schema declares, or for "" those of the search path, in its order.
func (l *Names) DeclaredOperators(schema, name string) (found []*catalog.Entity) {
	all := l.Catalog.EntitiesNamed(catalog.PgOperatorOID, name)
	if l.Options.Body != nil {
		return l.operatorsInBody(all, schema, name)
	} else if len(all) == 0 {
		return nil
	}
	l.enterSchema(schema, -1)
	for _, place := range (&UsedName{path: l.Options.SearchPath, schema: schema}).schemas() {
		s := l.Catalog.SchemaNamed(l.Options.SearchPath, place)
		for _, x := range all {
			if s != nil && x.Schema == s.OID && (schema != "" || !IsTemporaryName(place)) {
				found = append(found, x)
			}
		}
	}
	return found
}

// withDeclared adds the operators of schemas to those of the system. Of two with the same operands the first in the search
// path hides the other.
func (l *Names) withDeclared(found []*builtin.Operator, schema, name string) []*builtin.Operator {
	for _, x := range l.DeclaredOperators(schema, name) {
		op := l.Catalog.AnyOperator(x.OID)
		switch at := slices.IndexFunc(found, func(other *builtin.Operator) bool { return other.Left == op.Left && other.Right == op.Right }); {
		case at < 0:
			found = append(slices.Clip(found), op)
		case !found[at].Declared() && l.beforeSystem(x):
			found = slices.Clone(found)
			found[at] = op
		}
	}
	return found
}

// beforeSystem tells whether a declared operator hides that of the system with the same operands.
func (l *Names) beforeSystem(x *catalog.Entity) bool {
	if f := l.Options.Body; f != nil {
		return f.Bound // It would have no binding otherwise.
	}
	path := l.Options.SearchPath
	return slices.Index(path, l.Catalog.SchemaByOID(x.Schema).Name) < slices.Index(path, "pg_catalog")
}

// OperatorOverDomains returns the operator that is declared for just these types, of which one is a domain, or nil.
func (l *Names) OperatorOverDomains(name ast.Operator, left, right types.OID) *builtin.Operator {
	if l.Catalog.Overloads == 0 || l.stored() {
		return nil
	}
	schema := ""
	if n := len(name.Schema); n > 0 {
		schema = name.Schema[n-1]
	}
	for _, x := range l.DeclaredOperators(schema, name.Name) {
		if has := x.Operator().Operands; (left == has[0] || left == types.UnknownOID && has[0] == right) && (right == has[1] || right == types.UnknownOID && has[1] == left) {
			return l.usedOperator(name, l.Catalog.AnyOperator(x.OID), -1)
		}
	}
	return nil
}

// DeclaredCast returns the cast that has been created between two types, if it applies in a context. Texts of the catalog
// mean the casts that were there when they were made.
func (l *Names) DeclaredCast(source, target types.OID, ctx typeconv.Context) *catalog.Cast {
	if k := l.storageCast(source, target); k != nil {
		return k
	}
	x, k := l.createdCast(source, target)
	if k == nil && ctx == typeconv.Explicit && types.IsIntegerCast(source, target) {
		return &catalog.Cast{Source: source, Target: target, Context: 'e', Method: 'b'} // as any later form, it gives way to a user's
	}
	if k == nil || l.stored() && typeconv.FindPathway(target, source, ctx) != typeconv.PathNone {
		return nil
	}
	if k.Context != 'i' && ctx != typeconv.Explicit && (k.Context != 'a' || ctx != typeconv.Assignment) {
		return nil
	}
	if x != nil {
		l.useEntity(x)
	}
	l.bindUnnamed(catalog.CastBinding(k))
	return k
}

// createdCast returns the cast that CREATE CAST has made between two types, or nil. One that a body is bound to needs no entity.
func (l *Names) createdCast(source, target types.OID) (*catalog.Entity, *catalog.Cast) {
	f := l.Options.Body
	if f != nil && f.Bound {
		return nil, boundCast(f, source, target)
	}
	x := l.Catalog.Cast(source, target)
	if x == nil {
		return nil, nil
	}
	k := x.Definition.(*catalog.Cast)
	if f != nil && !l.trusts(catalog.PgProcOID, k.Function) {
		return nil, nil
	}
	return x, k
}

// mayHaveCasts tells whether the text may use a cast that has been created.
func (l *Names) mayHaveCasts() bool {
	f := l.Options.Body
	return l.Catalog.Overloads > 0 || f != nil && slices.ContainsFunc(f.Bindings, func(b catalog.Binding) bool { return b.Class == catalog.PgCastOID })
}

// matching returns the candidates that arguments of some types can be given to, also by casts that have been created.
func (l *Names) matching(in []types.OID, all []typeconv.Candidate) []typeconv.Candidate {
	if !l.mayHaveCasts() {
		return typeconv.MatchArgTypes(in, all)
	}
	return slices.DeleteFunc(slices.Clone(all), func(c typeconv.Candidate) bool {
		given := slices.Clone(in)
		for i := range given {
			if l.DeclaredCast(in[i], c.Args[i], typeconv.Implicit) != nil {
				given[i] = c.Args[i]
			}
		}
		return !typeconv.CanCoerce(given, c.Args, typeconv.Implicit)
	})
}

func (l *Names) useEntity(x *catalog.Entity) {
	if !slices.Contains(l.Found.Entities, x) {
		l.Found.Entities = append(l.Found.Entities, x)
	}
}

// seesOperator tells whether a name with the schema, "" for none, may mean an operator of an extension.
func (l *Names) seesOperator(op *builtin.Operator, x *catalog.Extension, schema string) bool {
	if l.Options.Body != nil {
		return l.seesInBody(op, x, schema)
	}
	return l.sees(x, schema)
}

// sees tells whether what an extension owns is found by a name with the schema, "" for none. Texts
// of the catalog mean what was there when they were made.
func (l *Names) sees(x *catalog.Extension, schema string) bool {
	if schema != "" {
		s := l.Catalog.SchemaNamed(l.Options.SearchPath, schema)
		return s != nil && s.OID == x.Schema
	}
	if l.stored() {
		return !slices.Contains(l.unseen, x.Name)
	}
	return slices.Contains(l.Options.SearchPath, l.Catalog.SchemaByOID(x.Schema).Name)
}

// noteUnseen records the extensions outside of the search path that have an operator for such operands.
func (l *Names) noteUnseen(name ast.Operator, left, right types.OID) {
	if len(name.Schema) > 0 || l.stored() || l.Source {
		return
	}
	for _, op := range builtin.AddedOperators(name.Name) {
		x := l.Catalog.Extension(op.Extension)
		if x == nil || l.sees(x, "") || slices.Contains(l.Found.Unseen, x.Name) || (op.Left == 0) != (left == 0) {
			continue
		}
		if left == 0 || typeconv.CanCoerce([]types.OID{left, right}, []types.OID{op.Left, op.Right}, typeconv.Implicit) {
			l.Found.Unseen = append(l.Found.Unseen, x.Name)
		}
	}
}

// usedOperator notes that the statement uses an operator.
func (l *Names) usedOperator(name ast.Operator, op *builtin.Operator, pos int) *builtin.Operator {
	l.bindOperator(name, op, pos)
	if op.Declared() {
		if l.useEntity(l.Catalog.Entity(uint32(op.OID))); op.Func == 0 {
			l.Failf(pos, pgerr.UndefinedFunction, "operator is only a shell: %s", typeconv.OperatorSignature(ast.Operator{Name: op.Name}, op.Left, op.Right, l.TypeText))
		}
	} else if op.Extension != "" {
		if x := l.Catalog.Extension(op.Extension); x != nil && !slices.Contains(l.Found.Extensions, x) {
			l.Found.Extensions = append(l.Found.Extensions, x)
		}
	}
	return op
}
