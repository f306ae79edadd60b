package lookup

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
)

// operatorsNamed returns the operators that a name may mean: those of PostgreSQL, and those that
// extensions have brought into the schema that it gives, or into one of the search path.
func (l *Names) operatorsNamed(name ast.Operator) []*builtin.Operator {
	schema := ""
	if n := len(name.Schema); n > 0 {
		schema = name.Schema[n-1]
	}
	if op := catalog.MarkedOperator(schema); op != nil && l.stored() {
		return []*builtin.Operator{op}
	}
	var found []*builtin.Operator
	if schema == "" || schema == "pg_catalog" {
		found = builtin.Operators(name.Name)
	}
	for _, op := range builtin.AddedOperators(name.Name) {
		if x := l.Catalog.Extension(op.Extension); x != nil && l.sees(x, schema) {
			found = append(slices.Clip(found), op)
		}
	}
	return found
}

// sees tells whether what an extension owns is found by a name with the schema, "" for none. Texts
// of the catalog mean what was there when they were made.
func (l *Names) sees(x *catalog.Extension, schema string) bool {
	if schema != "" {
		s := l.Catalog.SchemaNamed(l.Options.SearchPath, schema)
		return s != nil && s.OID == x.Schema
	}
	return l.stored() || slices.Contains(l.Options.SearchPath, l.Catalog.SchemaByOID(x.Schema).Name)
}

// usedOperator notes that the statement uses an operator.
func (l *Names) usedOperator(op *builtin.Operator) *builtin.Operator {
	if op.Extension != "" {
		if x := l.Catalog.Extension(op.Extension); x != nil && !slices.Contains(l.Found.Extensions, x) {
			l.Found.Extensions = append(l.Found.Extensions, x)
		}
	}
	return op
}
