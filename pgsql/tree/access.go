package tree

import (
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// Access is what a statement does with one of its entries, as a role whose privileges have to be checked.
// Nil needs none.
type Access struct {
	Relation *catalog.Relation
	Role     uint32
	Needs    map[acl.Rights][]int16 // each privilege, on which columns; on none is on any
}

// Need notes a privilege.
func (a *Access) Need(right acl.Rights, columns ...int16) {
	if a == nil {
		return
	}
	had := a.Needs[right]
	for _, c := range columns {
		if !slices.Contains(had, c) {
			had = append(had, c)
		}
	}
	a.Needs[right] = had
}

// Reads tells whether the values of rows may matter.
func (a *Access) Reads() bool { return a == nil || a.Needs[acl.Select] != nil }

// Named notes that a statement names what x is made of, and returns x.
func Named(x Expr) Expr {
	Walk(x, func(y Expr) bool {
		if v, ok := y.(*Var); ok {
			v.Entry.Access.Need(acl.Select, v.Entry.Columns[v.Col].Num)
		}
		return true
	})
	return x
}

// Conditions are computed in any order: that of a client may be given rows which a policy or a
// view is about to hide. It must not then, unless it can tell nothing of them, not even by an error.

// leaks tells whether a node may tell of what its operands read.
func leaks(x Expr) bool {
	switch x := x.(type) {
	case *Var:
		return IsVirtual(x)
	case *Const, *Param, *Bool, *NullTest, *BoolTest, *Collate, *SubVar:
		return false
	case *Op:
		if compares(x.Op) {
			return false
		}
	case *ArrayOp:
		if compares(x.Op) {
			return false
		}
	case *Cast:
		if !x.Run {
			return false
		}
	case *SubLink:
		if x.Kind == ast.ExistsSubLink || x.Kind == ast.AnySubLink {
			return leakyRows(x.Query)
		}
	case *Call:
		if x.Fn.Volatility == 'v' {
			return true
		}
	}
	return readsRow(x)
}

func readsRow(x Expr) bool {
	return Contains(x, func(y Expr) bool { _, is := y.(*Var); return is })
}

func compares(op *builtin.Operator) bool {
	t := types.ByOID(op.Left)
	return slices.Contains([]string{"=", "<>", "<", "<=", ">", ">="}, op.Name) && t != nil && t.Kind == 'b' &&
		(t.Category == 'N' || t.Category == 'S' || op.Left == op.Right && t.Category != 'G')
}

// leakyRows tells whether a count of rows comes from a row around the query: it may be negative.
func leakyRows(q *Query) bool {
	return readsRow(q.Limit) || readsRow(q.Offset)
}

// Behind is guard AND x, where the parts of x that could tell of a row see only those that pass the guard.
func Behind(guard, x Expr) Expr {
	if guard == nil {
		return x
	}
	all, hidden := guard, Expr(nil)
	for _, part := range Conjuncts(x) {
		if Contains(part, leaks) {
			hidden = Both(hidden, part)
		} else {
			all = Both(all, part)
		}
	}
	if hidden == nil {
		return all
	}
	return Both(all, Guard(guard, hidden))
}

const guardSQL = "(CASE WHEN $1 THEN $2 END)"

// Guard is x for the rows that pass a guard. For others it is NULL, and x is not computed.
func Guard(guard, x Expr) Expr {
	return &Template{Base: Typed(x.Type(), -1, -1), SQL: guardSQL, Args: []Expr{guard, x}}
}

// Guarded returns the two operands of a Guard, or nil for another expression.
func Guarded(x Expr) (guard, guarded Expr) {
	if t, ok := x.(*Template); ok && t.SQL == guardSQL {
		return t.Args[0], t.Args[1]
	}
	return nil, nil
}

// Hides tells whether an entry has policies, or is a view with security_barrier.
func (r *Entry) Hides() bool { return r.Filter != nil || r.View.Says("security_barrier") }
