package trigger

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/analyze"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgwire/pgerr"
)

// Scope is where old and new are the rows of a relation.
type Scope struct {
	*analyze.Scope
	Old, New *tree.Entry
}

// ScopeOf returns the scope of the conditions of a relation's triggers.
func ScopeOf(a *analyze.Analyzer, on *catalog.Relation) Scope {
	s, used := &analyze.Scope{}, a.Relations
	row := func(name string) *tree.Entry {
		r := a.RelationEntry(s, on)
		r.Kind, r.Alias, r.Aliased = tree.TriggerEntry, name, true
		s.Items = append(s.Items, analyze.ItemOf(r))
		return r
	}
	defer func() { a.Relations = used }() // it may be in the making
	return Scope{s, row("old"), row("new")}
}

// when returns the text that the catalog keeps of WHEN.
func (p Planner) when(s *ast.CreateTrigStmt) string {
	in := ScopeOf(p.Analyzer, p.On)
	x := p.CoerceBool(p.ExprIn(in.Scope, s.When, analyze.InTriggerWhen), "WHEN")
	tree.Walk(x, func(y tree.Expr) bool {
		switch v, ok := y.(*tree.Var); {
		case !ok:
		case !s.Row:
			p.Failf(v.Pos, pgerr.InvalidObjectDefinition, "statement trigger's WHEN condition cannot reference column values")
		case v.Entry == in.Old && s.Events&ast.OnInsert != 0:
			p.Failf(v.Pos, pgerr.InvalidObjectDefinition, "INSERT trigger's WHEN condition cannot reference OLD values")
		case v.Entry != in.New:
		case s.Events&ast.OnDelete != 0:
			p.Failf(v.Pos, pgerr.InvalidObjectDefinition, "DELETE trigger's WHEN condition cannot reference NEW values")
		case s.Timing == ast.Before && p.On.ColumnByNum(in.New.Columns[v.Col].Num).Generated != 0:
			p.Fail(v.Pos, pgerr.New(pgerr.InvalidObjectDefinition, "BEFORE trigger's WHEN condition cannot reference NEW generated columns").
				WithDetail("Column \"%s\" is a generated column.", in.New.Columns[v.Col].Name))
		}
		return true
	})
	return p.Deparse(x)
}

// Using returns the triggers that name a column.
func (p Planner) Using(num int16) (using []*catalog.Trigger) {
	for _, t := range p.On.Triggers {
		named := slices.Contains(t.Columns, num)
		if t.When != "" {
			tree.Walk(p.CatalogExpr(ScopeOf(p.Analyzer, p.On).Scope, t.When), func(x tree.Expr) bool {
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

// RenameColumn has the conditions call a column by another name.
func (p Planner) RenameColumn(num int16, name string) {
	p.Views++ // these are not the statement's text
	defer func() { p.Views-- }()
	for _, t := range p.Using(num) {
		if t.When == "" {
			continue
		}
		in := ScopeOf(p.Analyzer, p.On)
		x := p.CatalogExpr(in.Scope, t.When)
		at := slices.IndexFunc(in.New.Columns, func(c tree.Column) bool { return c.Num == num })
		in.Old.Columns[at].Name, in.New.Columns[at].Name = name, name
		t.When = p.Deparse(x)
	}
}
