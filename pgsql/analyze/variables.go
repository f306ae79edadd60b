package analyze

import (
	"strconv"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// variable returns what a name means in the function around the statement, nil where it is a
// column's or nobody's.
func (a *Analyzer) variable(s *Scope, ref *ast.ColumnRef) tree.Expr {
	v, err := a.names.Options.Variables.Variable(ref.Names)
	if v == nil && err == nil {
		return nil
	}
	if a.isColumn(s, ref.Names) {
		if v == nil || v.Conflict == ast.ConflictColumn {
			return nil
		}
		if v.Conflict == ast.ConflictError {
			a.fail(ref.Pos(), pgerr.New(pgerr.AmbiguousColumn, "column reference \"%s\" is ambiguous", ref.Names[len(ref.Names)-1]).
				WithDetail("It could refer to either a PL/pgSQL variable or a table column."))
		}
	}
	if err != nil {
		a.fail(-1, pgerr.From(err))
	}
	if v.Version != nil {
		versions := []tree.Expr{a.variableValue(v.Version, ref.Pos()), tree.VersionOf(a.variableValue(v, ref.Pos()).(*tree.Row).Args, ref.Pos())}
		return &tree.Template{Base: tree.Typed(types.XidOID, -1, ref.Pos()), SQL: "coalesce($1, $2)", Args: versions, Lax: true}
	} else if v.Null && v.Type != 0 && !types.IsRow(types.OID(v.Type)) {
		return &tree.Const{Base: tree.Typed(types.OID(v.Type), -1, ref.Pos())}
	} else if v.Null && !ref.Star {
		return &tree.Const{Base: tree.Typed(a.rowType(a.withPresentFields(v)), -1, ref.Pos())}
	}
	if a.body != nil {
		return a.argument(&ast.ParamRef{At: ast.At(ref.Pos()), Number: v.Param})
	}
	return a.variableValue(v, ref.Pos())
}

// variableRow is the variable in name.*, where its fields are wanted.
func (a *Analyzer) variableRow(s *Scope, ref *ast.ColumnRef) (*tree.Row, bool) {
	x := a.variable(s, ref)
	if x == nil {
		return nil, false
	}
	return a.fields(x)
}

// numbered is $n in a function: one of its arguments, where these are variables.
func (a *Analyzer) numbered(p *ast.ParamRef) tree.Expr {
	if x := a.variable(nil, &ast.ColumnRef{At: p.At, Names: []string{"$" + strconv.Itoa(p.Number)}}); x != nil {
		return x
	}
	return a.param(p)
}

// transitionTable returns the rows that a name means in the function around the statement, or nil.
func (c *selection) transitionTable(rv *ast.RangeVar) *tree.Entry {
	in, ok := c.names.Options.Variables.(ast.Tables)
	if !ok || rv.Schema != "" {
		return nil
	}
	rows := in.Table(rv.Name)
	if rows == nil {
		return nil
	}
	r := c.NewEntry(c.s, tree.KeptEntry)
	r.Param, r.Alias = rows.Param, rv.Name
	for _, f := range rows.Fields {
		r.Columns = append(r.Columns, tree.Column{Name: f.Name, OID: types.OID(f.Type), Typmod: f.Typmod, Collation: f.Collation})
		c.Collations().Named = c.Collations().Named || f.Collation != 0
	}
	c.applyAlias(r, rv.Alias)
	return r
}

// isColumn tells whether a name is that of a column, or of a row.
func (a *Analyzer) isColumn(s *Scope, names []string) bool {
	for level := s; level != nil; level = level.parent {
		if !level.visible() {
			continue
		}
		for i := range level.Items {
			it := &level.Items[i]
			switch n := len(names); {
			case n == 1 && (it.hasCols && it.Find(names[0]) != -1 || it.hasRel && it.name == names[0]),
				n > 1 && it.hasRel && it.name == names[n-2] && it.Find(names[n-1]) != -1:
				return true
			}
		}
	}
	return false
}
