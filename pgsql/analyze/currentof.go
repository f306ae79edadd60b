package analyze

import (
	"cmp"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// currentOf is WHERE CURRENT OF: the session tells which row it is.
func (m Modifier) currentOf(target *tree.Entry, e *ast.CurrentOfExpr) tree.Expr {
	var cursor tree.Expr = &tree.Const{Base: tree.Typed(types.TextOID, -1, -1), Val: types.TextValue(e.Cursor)}
	if m.names.Options.Variables != nil {
		cursor = cmp.Or(m.variable(nil, &ast.ColumnRef{At: e.At, Names: []string{e.Cursor}}), cursor)
	}
	if target.View != nil || !target.Aliased && target.Alias != target.Relation.Name {
		m.failf(-1, pgerr.FeatureNotSupported, "WHERE CURRENT OF on a view is not implemented")
	}
	m.called(builtin.CurrentOf)
	args := []tree.Expr{cursor, tree.NewInt(int64(target.Relation.OID), types.OidOID), tree.TableOID(target, -1)}
	return tree.Compare(tree.RowIDAs(types.TidOID, target, -1), "=", &tree.Call{Base: tree.Typed(types.TidOID, -1, -1), Fn: builtin.CurrentOf, Args: args})
}
