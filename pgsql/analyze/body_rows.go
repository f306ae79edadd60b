package analyze

import (
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// RowArguments is Arguments for the check of a function that takes rows. It also returns the types of the parameters:
// the arguments, and then the fields of the rows among them.
func RowArguments(cat *catalog.Catalog, f *catalog.Function) (ast.Variables, []types.OID) {
	var params []types.OID
	for _, oid := range f.ArgTypes {
		params = append(params, cat.BaseType(oid))
	}
	known := rowArguments{function: f.Name, params: map[[2]string]int{}}
	for i, name := range lookup.InputNames(f.Function) {
		known.params[[2]string{name}] = i + 1
		if cat.Composite(params[i]) == nil || types.ElemOf(params[i]) != 0 {
			continue
		}
		for _, field := range cat.Fields(params[i]) {
			params = append(params, field.Type)
			known.params[[2]string{name, field.Name}] = len(params)
		}
	}
	return known, params
}

type rowArguments struct {
	function string
	params   map[[2]string]int // by the name of an argument, and that of a field or ""
}

// Variable implements ast.Variables: columns go before arguments.
func (r rowArguments) Variable(names []string) (*ast.Variable, error) {
	if len(names) > 1 && names[0] == r.function {
		if v := r.variable(names[1:]); v != nil {
			return v, nil
		}
	}
	return r.variable(names), nil
}

func (r rowArguments) variable(names []string) *ast.Variable {
	var key [2]string
	if copy(key[:], names) < len(names) || r.params[key] == 0 {
		return nil
	}
	return &ast.Variable{Param: r.params[key], Name: names[0], Typmod: -1, Conflict: ast.ConflictColumn}
}
