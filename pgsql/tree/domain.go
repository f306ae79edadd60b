package tree

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// DomainOf returns the domain that an expression has its values from, 0 for none.
func DomainOf(x Expr) types.OID {
	switch x := x.(type) {
	case *Checked:
		return x.Domain
	case *Var:
		return x.Entry.Columns[x.Col].Domain
	case *FieldSelect:
		return x.Domain
	case *Subscript:
		return x.Domain
	case *Call:
		return x.Fn.Domain
	case *Collate:
		return DomainOf(x.X)
	case *Let:
		return DomainOf(x.X)
	case *Choice:
		return domainOfAll(x.Args)
	case *Case:
		results := []Expr{x.Else}
		for _, w := range x.Whens {
			results = append(results, w.Then)
		}
		return domainOfAll(results)
	}
	return 0
}

// PassesDomain tells whether PostgreSQL may take x for a value of a domain, also where DomainOf does not: through sub-queries and
// polymorphic functions. A cast of such a value to the base type has to be printed.
func PassesDomain(x Expr) bool {
	polymorphic := func(fn *builtin.Function, args []Expr) bool {
		return (fn.Result == types.AnyelementOID || fn.Result == types.AnycompatibleOID) && slices.ContainsFunc(args, PassesDomain)
	}
	if x == nil || DomainOf(x) != 0 {
		return x != nil
	}
	switch x := x.(type) {
	case *Aggregate:
		return polymorphic(x.Fn, x.Args)
	case *WindowCall:
		return polymorphic(x.Fn, x.Args)
	case *Call:
		return polymorphic(x.Fn, x.Args)
	case *SubLink:
		return x.Kind == ast.ExprSubLink && slices.ContainsFunc(outputs(x.Query, 0), PassesDomain)
	case *Var:
		q := giving(x.Entry)
		return q != nil && slices.ContainsFunc(outputs(q, x.Col), PassesDomain)
	case *Choice:
		return !slices.ContainsFunc(x.Args, func(y Expr) bool { return !PassesDomain(y) })
	case *Case:
		return PassesDomain(x.Else) && !slices.ContainsFunc(x.Whens, func(w When) bool { return !PassesDomain(w.Then) })
	}
	return false
}

// withinBase returns the value of a domain that x casts to its base type, or else x. Operands have that cast whether it is written or not.
func withinBase(x Expr) Expr {
	if cast, ok := x.(*Cast); ok && !cast.Run && cast.OID == cast.X.Type() && DomainOf(cast.X) != 0 {
		return cast.X
	}
	return x
}

// RowType is the type of an expression; that of a relation's row is the relation's.
func RowType(x Expr) types.OID {
	row, ok := x.(*Row)
	if !ok || !row.Whole || row.Entry == nil {
		return x.Type()
	}
	if r := cmp.Or(row.Entry.View, row.Entry.Relation); r != nil && r.RowType != 0 {
		return types.OID(r.RowType)
	}
	return cmp.Or(row.Entry.ResultType, x.Type())
}

// domainOfAll returns the domain of expressions of which one gives the value. They have it where
// it is the same for all. (select_common_type)
func domainOfAll(xs []Expr) types.OID {
	domain := types.OID(0)
	for i, x := range xs {
		if x == nil {
			return 0
		}
		if d := DomainOf(x); i > 0 && d != domain {
			return 0
		} else if domain = d; d == 0 {
			return 0
		}
	}
	return domain
}
