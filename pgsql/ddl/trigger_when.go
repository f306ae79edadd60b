package ddl

import (
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// when returns the text that the catalog keeps of WHEN.
func (p triggerChange) when(s *ast.CreateTrigStmt) string {
	in := p.analyzer.TriggerScope(p.on)
	x := p.analyzer.CoerceBool(p.analyzer.ExprIn(in.Scope, s.When, analyze.InTriggerWhen), "WHEN")
	tree.Walk(x, func(y tree.Expr) bool {
		switch v, ok := y.(*tree.Var); {
		case !ok:
		case !s.Row:
			p.failf(v.Pos, pgerr.InvalidObjectDefinition, "statement trigger's WHEN condition cannot reference column values")
		case v.Entry == in.Old && s.Events&ast.OnInsert != 0:
			p.failf(v.Pos, pgerr.InvalidObjectDefinition, "INSERT trigger's WHEN condition cannot reference OLD values")
		case v.Entry != in.New:
		case s.Events&ast.OnDelete != 0:
			p.failf(v.Pos, pgerr.InvalidObjectDefinition, "DELETE trigger's WHEN condition cannot reference NEW values")
		case s.Timing == ast.Before && p.on.ColumnByNum(in.New.Columns[v.Col].Num).Generated != 0:
			p.fail(v.Pos, pgerr.New(pgerr.InvalidObjectDefinition, "BEFORE trigger's WHEN condition cannot reference NEW generated columns").
				WithDetail("Column \"%s\" is a generated column.", in.New.Columns[v.Col].Name))
		}
		return true
	})
	return p.deparse(x)
}

// using returns the triggers that name a column.
func (p triggerChange) using(num int16) (using []*catalog.Trigger) {
	for _, t := range p.on.Triggers {
		named := slices.Contains(t.Columns, num)
		if t.When != "" {
			tree.Walk(p.analyzer.CatalogExpr(p.analyzer.TriggerScope(p.on).Scope, t.When), func(x tree.Expr) bool {
				if v, ok := x.(*tree.Var); ok && v.Entry.Columns[v.Col].Num == num {
					named = true
				}
				row, ok := x.(*tree.Row)
				return !ok || !row.Whole
			})
		}
		if named {
			using = append(using, t)
		}
	}
	return using
}

// renameInConditions has the conditions call a column by another name.
func (p triggerChange) renameInConditions(num int16, name string) {
	defer p.names.InStoredText()() // these are not the statement's text
	for _, t := range p.using(num) {
		if t.When == "" {
			continue
		}
		in := p.analyzer.TriggerScope(p.on)
		x := p.analyzer.CatalogExpr(in.Scope, t.When)
		at := slices.IndexFunc(in.New.Columns, func(c tree.Column) bool { return c.Num == num })
		in.Old.Columns[at].Name, in.New.Columns[at].Name = name, name
		t.When = p.deparse(x)
	}
}
