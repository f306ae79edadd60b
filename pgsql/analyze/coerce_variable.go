package analyze

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// variableValue is what a procedural language has for a name: a parameter, or a row of such.
func (a *Analyzer) variableValue(v *ast.Variable, pos int) tree.Expr {
	if v.Param > 0 {
		x := a.paramRef(v.Param, pos)
		x.Typmod = v.Typmod
		if v.Collate != nil {
			return a.WithCollation(x, a.names.Collation(v.Collate, -1).OID)
		}
		return a.WithCollation(x, v.Collation)
	}
	v = a.withPresentFields(v)
	row := &tree.Row{Base: tree.Typed(a.rowType(v), -1, pos), Whole: true}
	for i := range v.Fields {
		if f := &v.Fields[i]; f.Null {
			row.Args = append(row.Args, &tree.Const{Base: tree.Typed(types.OID(f.Type), f.Typmod, pos)})
		} else {
			row.Args = append(row.Args, a.variableValue(f, pos))
		}
		row.Names = append(row.Names, v.Fields[i].Name)
	}
	return row
}

// withPresentFields returns a row with the attributes that its type has now. DDL may have changed these since the variable got its value.
func (a *Analyzer) withPresentFields(v *ast.Variable) *ast.Variable {
	if v.Attributes == nil || a.names.Catalog.Composite(types.OID(v.Type)) == nil {
		return v
	}
	row := &ast.Variable{Type: v.Type}
	for _, c := range a.attributes(types.OID(v.Type)) {
		f := ast.Variable{Type: uint32(c.Type), Typmod: c.Typmod, Null: true}
		if from := slices.Index(v.Attributes, c.Num); from >= 0 {
			f = v.Fields[from]
		}
		f.Name = c.Name
		row.Fields = append(row.Fields, f)
	}
	return row
}

// rowType is the composite type of a variable's row while that has its fields, or else record.
func (a *Analyzer) rowType(v *ast.Variable) types.OID {
	oid := types.OID(v.Type)
	same := func(c *catalog.Column, f ast.Variable) bool { return c.Name == f.Name && c.Type == types.OID(f.Type) }
	if types.IsComposite(oid) && a.names.Catalog.Composite(oid) != nil && slices.EqualFunc(a.attributes(oid), v.Fields, same) {
		return oid
	}
	return types.RecordOID
}
