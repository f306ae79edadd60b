package deparse

import (
	"cmp"
	"slices"
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
)

// variable writes a column: within a query under the name of its table.
func (p *deparser) variable(x *tree.Var) {
	if p.query == nil {
		if x.Entry.Relation.IsValue() {
			p.s("VALUE")
			return
		}
		if x.Entry.Kind == tree.TriggerEntry {
			p.s(x.Entry.Alias, ".")
		}
		p.s(catalog.QuoteIdent(cmp.Or(x.Entry.Columns[x.Col].Name, x.Entry.Columns[x.Col].SystemName())))
		return
	}
	if q := p.query.calls[x.Entry]; q != nil {
		p.setCall(q, x, 1)
		return
	}
	it := p.query.names[x.Entry]
	if it == nil {
		p.unknown()
	}
	_, at, ok := place(x)
	switch {
	case x.Entry.Columns[x.Col].Spread && len(x.Entry.Columns) == 1:
		p.s(catalog.QuoteIdent(it.alias), ".*")
	case x.Entry.Columns[x.Col].SystemName() != "":
		p.column(it, x.Entry.Columns[x.Col].SystemName())
	case !ok || at >= len(it.known):
		p.hiddenField(x)
	default:
		p.column(it, it.known[at].name)
	}
}

// column writes a column of an item of FROM.
func (p *deparser) column(it *itemNames, name string) {
	if !p.query.bare {
		p.s(catalog.QuoteIdent(it.alias), ".")
	}
	p.s(catalog.QuoteIdent(name))
}

// hiddenField writes a hidden column of a sub-query as the field of the row that it has been taken from.
func (p *deparser) hiddenField(x *tree.Var) {
	for i, c := range x.Entry.Columns {
		if at := slices.Index(c.Fields, x.Col); at >= 0 {
			p.s("(")
			p.variable(&tree.Var{Entry: x.Entry, Col: i})
			p.s(").", catalog.QuoteIdent(c.Names[at]))
			return
		}
	}
	p.unknown()
}

// setCall writes the set-returning function whose columns are x and those after it, width in all.
func (p *deparser) setCall(q *tree.Query, x *tree.Var, width int) {
	bounds := append(slices.Clip(q.SetStart), len(q.Sets.Columns))
	i := slices.Index(q.SetStart, x.Col)
	if i < 0 || bounds[i+1] != x.Col+width {
		p.unknown()
	}
	p.expr(q.Sets.Function.Calls[i], true)
}

// parameter writes an argument of the function whose body is printed.
func (p *deparser) parameter(x *tree.Param) {
	if p.query == nil || p.query.Function == "" {
		panic(unprintable{x})
	}
	names := p.query.Arguments
	if x.Num > len(names) || names[x.Num-1] == "" {
		p.s("$", strconv.Itoa(x.Num))
		return
	}
	if len(p.query.taken) > 0 { // a column may have its name
		p.s(catalog.QuoteIdent(p.query.Function), ".")
	}
	p.s(catalog.QuoteIdent(names[x.Num-1]))
}

// windowCall writes the call of a window function as far as its window.
func (p *deparser) windowCall(x *tree.WindowCall) {
	if x.JSON != nil {
		p.jsonAggregate(x.JSON, x.Args, nil)
	} else {
		p.functionName(x.Fn)
		p.arguments(x.Args, x.Star)
		p.s(")")
	}
	p.filter(x.Filter)
	p.s(" OVER ")
}

// inQuery writes what only queries have.
func (p *deparser) inQuery(x tree.Expr) {
	if p.query == nil {
		p.unknown()
	}
	switch x := x.(type) {
	case *tree.Aggregate:
		p.aggregate(x)
	case *tree.WindowCall:
		p.windowCall(x)
		if x.Win.Name != "" {
			p.s(catalog.QuoteIdent(x.Win.Name))
		} else {
			p.window(x.Win)
		}
	case *tree.SubLink:
		p.subLink(x)
	}
}

// functionName begins a call. The catalog keeps declared functions by their OIDs.
func (p *deparser) functionName(f *builtin.Function) {
	switch {
	case f.Declared() && p.shows():
		show := catalog.Printer{Catalog: p.query.Cat, Path: p.query.Path}
		p.s(show.FunctionName(p.query.Cat.Function(uint32(f.OID))), "(")
		return
	case f.Declared():
		p.s(catalog.FunctionMark(f), "(")
		return
	case f.Schema != "" && f.Schema != "pg_catalog":
		p.s(catalog.QuoteIdent(f.Schema), ".")
	}
	p.s(catalog.QuoteIdent(f.Name), "(")
}

func (p *deparser) arguments(args []tree.Expr, star bool) {
	if star {
		p.s("*")
	}
	p.list(args, true)
}

func (p *deparser) filter(x tree.Expr) {
	if x != nil {
		p.s(" FILTER (WHERE ")
		p.expr(x, false)
		p.s(")")
	}
}

func (p *deparser) aggregate(x *tree.Aggregate) {
	if x.JSON != nil {
		p.jsonAggregate(x.JSON, x.Args, x.Order)
		p.filter(x.Filter)
		return
	}
	p.functionName(x.Fn)
	if x.Distinct {
		p.s("DISTINCT ")
	}
	if x.Direct != nil {
		p.list(x.Direct, true)
		p.s(") WITHIN GROUP (ORDER BY ")
		p.orderKeys(x.Order, false)
	} else {
		p.arguments(x.Args, x.Star)
		if keys := aggregateKeys(x); len(keys) > 0 {
			p.s(" ORDER BY ")
			p.orderKeys(keys, false)
		}
	}
	p.s(")")
	p.filter(x.Filter)
}

// aggregateKeys are the keys of ORDER BY as they were written, arguments as they
// are passed.
func aggregateKeys(x *tree.Aggregate) []tree.SortKey {
	if !x.Distinct {
		return x.Order
	}
	var keys []tree.SortKey
	for _, k := range x.Order {
		if k.X == x.Args[0] {
			continue // that of DISTINCT itself
		}
		for _, arg := range x.Args {
			if tree.Equal(tree.WithoutRelabel(arg), k.X) {
				k.X = arg
			}
		}
		keys = append(keys, k)
	}
	return keys
}

// window is get_rule_windowspec.
func (p *deparser) window(w *tree.Window) {
	p.s("(")
	space := ""
	if len(w.Partition) > 0 {
		p.s("PARTITION BY ")
		p.sortExprs(w.Partition)
		space = " "
	}
	if len(w.Order) > 0 {
		p.s(space, "ORDER BY ")
		p.orderKeys(w.Order, false)
		space = " "
	}
	if f := w.Frame; f != nil {
		p.s(space, map[ast.FrameMode]string{ast.FrameRange: "RANGE ", ast.FrameRows: "ROWS ", ast.FrameGroups: "GROUPS "}[f.Mode])
		if f.Between {
			p.s("BETWEEN ")
		}
		p.bound(f.Start.Kind, w.Start)
		if f.Between {
			p.s(" AND ")
			p.bound(f.End.Kind, w.End)
		}
		p.s([...]string{"", " EXCLUDE CURRENT ROW", " EXCLUDE GROUP", " EXCLUDE TIES"}[f.Exclude])
	}
	p.s(")")
}

func (p *deparser) bound(kind ast.BoundKind, offset tree.Expr) {
	if offset != nil {
		p.count(offset)
		p.s(" ")
	}
	switch kind {
	case ast.UnboundedPreceding:
		p.s("UNBOUNDED PRECEDING")
	case ast.UnboundedFollowing:
		p.s("UNBOUNDED FOLLOWING")
	case ast.CurrentRow:
		p.s("CURRENT ROW")
	case ast.OffsetPreceding:
		p.s("PRECEDING")
	case ast.OffsetFollowing:
		p.s("FOLLOWING")
	}
}

// linkOperator returns the operator by which the rows of a sub-query are compared. A client is shown its schema, if the search path lacks that.
func (p *deparser) linkOperator(x *tree.SubLink) string {
	if p.shows() && len(x.Ops) == 1 && x.Ops[0].Name == x.OpName {
		return p.operatorName(x.Ops[0])
	}
	return x.OpName
}

// subLink is get_sublink_expr.
func (p *deparser) subLink(x *tree.SubLink) {
	if x.Not {
		p.open()
		p.s("NOT ")
	}
	if x.Kind == ast.ArraySubLink {
		p.s("ARRAY(")
	} else {
		p.s("(")
	}
	switch len(x.Tests) {
	case 0:
	case 1:
		p.expr(x.Tests[0], true)
	default:
		p.s("(")
		p.list(x.Tests, true)
		p.s(")")
	}
	inner := true
	switch x.Kind {
	case ast.ExistsSubLink:
		p.s("EXISTS ")
	case ast.AnySubLink:
		if x.OpName == "=" {
			p.s(" IN ")
		} else {
			p.s(" ", p.linkOperator(x), " ANY ")
		}
	case ast.AllSubLink:
		p.s(" ", p.linkOperator(x), " ALL ")
	case ast.RowSubLink:
		p.s(" ", p.linkOperator(x), " ")
	default:
		inner = false
	}
	if inner {
		p.s("(")
	}
	p.nested(x.Query, false)
	if inner {
		p.s(")")
	}
	p.s(")")
	if x.Not {
		p.close()
	}
}
