package deparse

import (
	"cmp"
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// Plan says how the expressions of a plan are printed.
type Plan struct {
	// Env has the settings in which constants are shown, or is nil.
	Env *types.Env
	// Qualifier returns what the columns of an entry are qualified with, or "".
	Qualifier func(*tree.Entry) string
}

// InPlan prints an expression for EXPLAIN, on one line.
func InPlan(x tree.Expr, source string, plan *Plan) string {
	text, _ := (&deparser{source: source, plan: plan, flat: true}).whole(x)
	return cmp.Or(text, `"?column?"`)
}

// planned prints what is otherwise in a plan than in a definition. It reports false for all else.
func (p *deparser) planned(x tree.Expr) bool {
	switch x := x.(type) {
	case *tree.Param:
		p.s("$", strconv.Itoa(x.Num))
	case *tree.SubLink:
		p.s("(SubPlan)")
	case *tree.Formula:
		p.expr(x.X, true)
	case *tree.Aggregate:
		p.aggregate(x)
	case *tree.WindowCall:
		p.windowCall(x)
		if x.Win.Name != "" {
			p.s(catalog.QuoteIdent(x.Win.Name))
		} else {
			p.s("(?)")
		}
	case *tree.Var:
		p.plannedColumn(x.Entry, cmp.Or(x.Entry.Columns[x.Col].Name, "?column?"))
	case *tree.FieldSelect:
		r, _, column := place(x) // a function in FROM shows the fields of its rows as columns
		if column {
			p.plannedColumn(r, x.Name)
		}
		return column
	case *tree.Call:
		if name := x.Fn.Name; x.Fn.Declared() || name != "current_user" && name != "session_user" {
			return false
		}
		p.s(cmp.Or(p.sourceKeyword(x), strings.ToUpper(x.Fn.Name)))
	case *tree.Collate:
		if _, constant := x.X.(*tree.Const); !constant || x.Implicit {
			return false
		}
		p.expr(x.X, true)
		p.s(" COLLATE ", catalog.CollationMark(x.Collation))
	case *tree.JSONTableCall:
		p.jsonTable(&x.Table)
	case *tree.Row:
		return p.wholeRow(x)
	default:
		return false
	}
	return true
}

// QuoteAlias writes the name of an item of FROM in a plan. That of JSON_TABLE is a key word in the versions of PostgreSQL that have the function.
func QuoteAlias(name string) string {
	if name == "json_table" {
		return `"json_table"`
	}
	return catalog.QuoteIdent(name)
}

func (p *deparser) plannedColumn(r *tree.Entry, name string) {
	if table := p.plan.Qualifier(r); table != "" {
		p.s(QuoteAlias(table), ".")
	}
	p.s(catalog.QuoteIdent(name))
}

// wholeRow prints the row of a table by that table's name. It reports false for other rows.
func (p *deparser) wholeRow(x *tree.Row) bool {
	if !x.Whole || x.Entry == nil || x.Entry.Source() != nil || len(x.Args) == 0 {
		return false
	}
	first, ok := x.Args[0].(*tree.Var)
	if ok {
		p.s(catalog.QuoteIdent(first.Entry.Alias), ".*")
	}
	return ok
}
