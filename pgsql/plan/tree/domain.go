package tree

import (
	"cmp"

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
	case *Collate:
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

// RowType is the type of an expression; that of a relation's row is the relation's.
func RowType(x Expr) types.OID {
	row, ok := x.(*Row)
	if !ok || !row.Whole || row.Entry == nil {
		return x.Type()
	}
	if r := cmp.Or(row.Entry.View, row.Entry.Relation); r != nil && r.RowType != 0 && !r.System {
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
