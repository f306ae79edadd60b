package ddl

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// For table.column%TYPE in a signature, the releases of format 5 stored the type that the column's domain is over. The statement
// that made such a function must still find it.

// baseTypes returns what those releases made of some types as written.
func (d *Planner) baseTypes(written []*ast.TypeName, declared []types.OID) []types.OID {
	bases := slices.Clone(declared)
	for i, t := range written {
		if t.PctType {
			bases[i] = d.names.Catalog.BaseType(declared[i])
		}
	}
	return bases
}

// storedArgs returns the argument types by which a schema has a function: those declared, unless it has one only with their bases.
func (d *Planner) storedArgs(schema uint32, name string, written []*ast.TypeName, declared []types.OID) []types.OID {
	cat, bases := d.names.Catalog, d.baseTypes(written, declared)
	if cat.FunctionWith(schema, name, declared) == nil && cat.FunctionWith(schema, name, bases) != nil {
		return bases
	}
	return declared
}

// keepBaseTypes gives f the signature of the function that it replaces, if that is its own with base types.
func (d *Planner) keepBaseTypes(s *ast.CreateFunctionStmt, schema uint32, f *catalog.Function) {
	var in, all []*ast.TypeName
	result := s.Returns
	for _, p := range s.Params {
		if all = append(all, p.Type); p.Mode != ast.ParamOut && p.Mode != ast.ParamTable {
			in = append(in, p.Type)
		}
		if p.Mode == ast.ParamOut || p.Mode == ast.ParamInOut || p.Mode == ast.ParamTable {
			result = p.Type
		}
	}
	args := d.storedArgs(schema, f.Name, in, f.ArgTypes)
	old := d.names.Catalog.FunctionWith(schema, f.Name, args)
	if old == nil {
		return
	}
	f.ArgTypes = args
	if f.AllTypes != nil && slices.Equal(old.AllTypes, d.baseTypes(all, f.AllTypes)) {
		f.AllTypes = old.AllTypes
	}
	if result != nil && result.PctType && old.ResultType == d.names.Catalog.BaseType(f.ResultType) {
		f.ResultType = old.ResultType
	}
}
