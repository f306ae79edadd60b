package analyze

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
)

// This file is for the expressions in the definition of a table, an index, a trigger or a function.

// RelationScope returns a scope in which only the columns of r are visible.
func (a *Analyzer) RelationScope(r *catalog.Relation) *Scope {
	s := &Scope{}
	a.names.WithoutUse(func() { s.Items = []Item{ItemOf(a.RelationEntry(s, r))} })
	return s
}

// TriggerScope is where old and new are the rows of a relation.
type TriggerScope struct {
	Scope    *Scope
	Old, New *tree.Entry
}

// TriggerScope returns the scope of the conditions of a relation's triggers.
func (a *Analyzer) TriggerScope(on *catalog.Relation) TriggerScope {
	in := TriggerScope{Scope: &Scope{}}
	row := func(name string) *tree.Entry {
		r := a.RelationEntry(in.Scope, on)
		r.Kind, r.Alias, r.Aliased = tree.TriggerEntry, name, true
		in.Scope.Items = append(in.Scope.Items, ItemOf(r))
		return r
	}
	a.names.WithoutUse(func() { in.Old, in.New = row("old"), row("new") })
	return in
}

// KeptExpr analyzes an expression that the catalog keeps, such as a default. It does not run with
// this statement, and its constants must mean the same in sessions with other settings.
func (a *Analyzer) KeptExpr(s *Scope, e ast.Expr, in Clause) tree.Expr {
	undo := a.names.Tentatively()
	a.forCatalog = true
	x := a.ExprIn(s, e, in)
	a.forCatalog = false
	undo()
	return x
}
