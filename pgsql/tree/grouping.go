package tree

import (
	"slices"

	"polyreme/pgsql/parse/ast"
)

// Groups are what a query groups by.
type Groups struct {
	Group    []Expr
	Grouping bool // GROUP BY, HAVING or an aggregate is there
	// GroupItems are those of GROUP BY as they were written, where there are grouping sets. They
	// are for printing: a query that runs has other expressions in Group.
	GroupItems []GroupItem
}

// GroupItem is an item of GROUP BY: expressions, or sets of such.
type GroupItem struct {
	Set   bool // of Kind; else Keys
	Kind  ast.GroupingSetKind
	Keys  []int // numbers of expressions in Group
	Items []GroupItem
}

// GroupingCall is GROUPING (…). In a query that runs something else is in its place.
type GroupingCall struct {
	Base
	Args  []Expr
	Owner *Level
}

// Operand implements Expr.
func (x *GroupingCall) Operand(i int) *Expr { return at(x.Args, i) }

// Copied implements Expr.
func (x *GroupingCall) Copied() Expr {
	y := *x
	y.Args = slices.Clone(x.Args)
	return &y
}

// Same implements Expr.
func (x *GroupingCall) Same(other Expr) bool {
	y, ok := other.(*GroupingCall)
	return ok && len(x.Args) == len(y.Args)
}
