package analyze

import (
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// variableValue is what a procedural language has for a name: a parameter, or a row of such.
func (a *Analyzer) variableValue(v *ast.Variable, pos int) tree.Expr {
	if v.Param > 0 {
		x := a.paramRef(v.Param, pos)
		x.Typmod = v.Typmod
		if v.Collate != nil {
			return a.withCollation(x, a.names.Collation(v.Collate, -1).OID)
		}
		return a.withCollation(x, v.Collation)
	}
	row := &tree.Row{Base: tree.Typed(types.RecordOID, -1, pos), Whole: true}
	for i := range v.Fields {
		row.Args = append(row.Args, a.variableValue(&v.Fields[i], pos))
		row.Names = append(row.Names, v.Fields[i].Name)
	}
	return row
}
