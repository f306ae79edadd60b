package deparse

import (
	"bytes"
	"errors"
	"math"
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

var errUnprintable = errors.New("the query cannot be printed")

// Query prints a query that was analyzed from source; columns are the names of its output
// where they are given.
func Query(q *tree.Query, source string, printer *Printer, columns []string, pretty bool) (text string, err error) {
	return printed(source, printer, pretty, func(p *deparser) { p.selectQuery(q, queryContext{columns: columns, visible: true}) })
}

func printed(source string, printer *Printer, pretty bool, print func(*deparser)) (text string, err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case unprintable:
			err = errUnprintable
		default:
			panic(r)
		}
	}()
	printer.names, printer.taken, printer.calls = map[*tree.Entry]string{}, map[string]bool{}, map[*tree.Entry]*tree.Query{}
	p := &deparser{source: source, pretty: pretty, query: printer}
	print(p)
	return string(p.buf), nil
}

// Printer is what a deparser of queries keeps.
type Printer struct {
	Cat     *catalog.Catalog
	Path    []string
	names   map[*tree.Entry]string // of the tables in the queries being printed
	taken   map[string]bool
	joins   []*tree.Join                // of these queries, outer ones first, but for those being printed
	calls   map[*tree.Entry]*tree.Query // of set-returning functions in select lists
	Renamed *Renamed
}

// queryContext says how a query is seen from around it.
type queryContext struct {
	columns []string // names of the output where they are given
	visible bool     // the names of the output matter
	operand bool     // of a set operation
}

// Indentation, as in ruleutils.c.
const (
	indentClause = 8
	indentJoin   = 4
	indentItem   = 4
)

// clause starts a line with a word of the query, which is plus columns right of
// the query itself.
func (p *deparser) clause(word string, plus int) {
	level := p.indent
	p.indent = max(level-indentClause, 0) + plus
	p.keyword(word)
	p.indent = level
}

func (p *deparser) unknown() { panic(unprintable{}) }

// selectQuery is get_query_def.
func (p *deparser) selectQuery(q *tree.Query, c queryContext) {
	before := p.indent
	added := p.nameTables(q)
	p.with(q)
	if q.Op != ast.SetOpNone {
		p.setOperation(q, c, true)
	} else {
		p.basicQuery(q, c)
	}
	if len(q.Order) > 0 {
		p.clause(" ORDER BY ", 1)
		p.orderKeys(q.Order, q.Op != ast.SetOpNone)
	}
	if q.Offset != nil {
		p.clause(" OFFSET ", 0)
		p.count(q.Offset)
	}
	switch {
	case q.Limit == nil:
	case q.WithTies:
		p.clause(" FETCH FIRST ", 0)
		p.s("(")
		p.count(q.Limit)
		p.s(") ROWS WITH TIES")
	default:
		p.clause(" LIMIT ", 0)
		if tree.IsNull(tree.WithoutImplicit(q.Limit)) {
			p.s("ALL")
		} else {
			p.count(q.Limit)
		}
	}
	if len(q.Locking) > 0 {
		p.unknown()
	}
	p.indent = before
	for _, name := range added {
		delete(p.query.taken, name)
	}
}

// count writes a number of rows: a small constant is an integer that was
// coerced.
func (p *deparser) count(x tree.Expr) {
	if n, ok := tree.ConstInt(x); ok && n >= 0 && n <= math.MaxInt32 {
		p.s(strconv.FormatInt(n, 10))
		return
	}
	p.expr(x, false)
}

// nested prints a query within the one being printed.
func (p *deparser) nested(q *tree.Query, visible bool) {
	p.selectQuery(q, queryContext{visible: visible})
}

// nameTables gives the tables of the query names that no table around it has.
func (p *deparser) nameTables(q *tree.Query) (added []string) {
	var visit func(item tree.FromItem)
	visit = func(item tree.FromItem) {
		switch f := item.(type) {
		case *tree.Join:
			if p.query.joins = append(p.query.joins, f); f.Alias != nil {
				if p.query.taken[f.Alias.Name] {
					p.unknown()
				}
				p.query.taken[f.Alias.Name], added = true, append(added, f.Alias.Name)
			}
			visit(f.Left)
			visit(f.Right)
		case *tree.FromEntry:
			name := f.Entry.Alias
			for n := 1; p.query.taken[name]; n++ {
				name = f.Entry.Alias + "_" + strconv.Itoa(n)
			}
			p.query.taken[name], p.query.names[f.Entry] = true, name
			added = append(added, name)
		default:
			p.unknown()
		}
	}
	for _, item := range q.From {
		visit(item)
	}
	if q.Sets != nil {
		p.query.calls[q.Sets] = q
	}
	return added
}

func (p *deparser) with(q *tree.Query) {
	if len(q.CTEs) == 0 {
		return
	}
	p.indent += indentClause
	p.s(" WITH ")
	if q.Recurse {
		p.s("RECURSIVE ")
	}
	for i, c := range q.CTEs {
		if i > 0 {
			p.s(", ")
		}
		if c.Traversed {
			p.unknown()
		}
		p.s(catalog.QuoteIdent(c.Name))
		p.columnAliases(c.Columns, targetNames(c.Query))
		p.s(" AS ", [...]string{"", "MATERIALIZED ", "NOT MATERIALIZED "}[c.Materialize], "(")
		p.keyword("")
		p.nested(c.Query, true)
		p.keyword("")
		p.s(")")
	}
	p.indent -= indentClause
	p.keyword("")
}

// targetNames are the names of the columns that a query gives.
func targetNames(q *tree.Query) []string {
	var names []string
	for _, t := range q.Visible() {
		names = append(names, t.Name)
	}
	return names
}

// columnAliases writes (a, b) where the columns have other names than by
// themselves.
func (p *deparser) columnAliases(cols []tree.Column, names []string) {
	differ := false
	var list []string
	for i := range cols {
		if cols[i].Hidden {
			continue
		}
		differ = differ || i >= len(names) || names[i] != cols[i].Name
		list = append(list, catalog.QuoteIdent(cols[i].Name))
	}
	if differ {
		p.s("(", strings.Join(list, ", "), ")")
	}
}

// setOperation is get_setop_query. top tells that q is the query itself, whose
// WITH and ORDER BY are not part of the operation.
func (p *deparser) setOperation(q *tree.Query, c queryContext, top bool) {
	if !top && (q.Op == ast.SetOpNone || hasTail(q)) {
		paren := hasTail(q)
		if paren {
			p.s("(")
		}
		c.operand = true
		p.selectQuery(q, c)
		if paren {
			p.s(")")
		}
		return
	}
	left := q.Left
	paren := left.Op != ast.SetOpNone && !hasTail(left) && (left.Op != q.Op || left.All != q.All)
	if paren {
		p.s("(")
		p.indent += indentClause
		p.keyword("")
	}
	p.setOperation(left, c, false)
	if paren {
		p.indent -= indentClause
		p.keyword(") ")
	} else {
		p.keyword("")
	}
	p.s([...]string{"", "UNION ", "INTERSECT ", "EXCEPT "}[q.Op])
	if q.All {
		p.s("ALL ")
	}
	paren = q.Right.Op != ast.SetOpNone && !hasTail(q.Right)
	if paren {
		p.s("(")
		p.indent += indentClause
	}
	p.keyword("")
	c.visible = false
	p.setOperation(q.Right, c, false)
	if paren {
		p.indent -= indentClause
		p.keyword(")")
	}
}

// hasTail tells whether an operand of a set operation needs parentheses.
func hasTail(q *tree.Query) bool {
	return len(q.CTEs) > 0 || len(q.Order) > 0 || q.Limit != nil || q.Offset != nil
}

// basicQuery is get_basic_select_query.
func (p *deparser) basicQuery(q *tree.Query, c queryContext) {
	p.indent += indentClause
	p.s(" ")
	if q.Values != nil {
		p.values(q.Values)
		return
	}
	p.s("SELECT")
	switch {
	case len(q.On) > 0:
		p.s(" DISTINCT ON (")
		p.sortExprs(q.On)
		p.s(")")
	case q.Distinct:
		p.s(" DISTINCT")
	}
	p.targets(q, c)
	p.from(q)
	if q.Where != nil {
		p.clause(" WHERE ", 1)
		p.expr(q.Where, false)
	}
	if len(q.GroupItems) > 0 {
		p.clause(" GROUP BY ", 1)
		p.groupItems(q, q.GroupItems, true)
	}
	if q.Having != nil {
		p.clause(" HAVING ", 0)
		p.expr(q.Having, false)
	}
	for i, w := range q.Windows {
		if i == 0 {
			p.clause(" WINDOW ", 1)
		} else {
			p.s(", ")
		}
		p.s(catalog.QuoteIdent(w.Name), " AS ")
		p.window(w)
	}
}

// groupItems is get_rule_groupingset for several items; plain tells that an expression alone needs
// no parentheses.
func (p *deparser) groupItems(q *tree.Query, items []tree.GroupItem, plain bool) {
	for i, item := range items {
		if i > 0 {
			p.s(", ")
		}
		if item.Set {
			p.s([...]string{ast.EmptySet: "(", ast.Rollup: "ROLLUP(", ast.Cube: "CUBE(", ast.GroupingSets: "GROUPING SETS ("}[item.Kind])
			p.groupItems(q, item.Items, item.Kind != ast.GroupingSets)
			p.s(")")
			continue
		}
		paren := !plain || len(item.Keys) != 1
		if paren {
			p.s("(")
		}
		for k, key := range item.Keys {
			if k > 0 {
				p.s(", ")
			}
			p.sortExpr(q.Group[key])
		}
		if paren {
			p.s(")")
		}
	}
}

func (p *deparser) values(rows [][]tree.Expr) {
	p.s("VALUES ")
	for i, row := range rows {
		if i > 0 {
			p.s(", ")
		}
		p.s("(")
		for k, x := range row {
			if k > 0 {
				p.s(",")
			}
			p.element(x, false)
		}
		p.s(")")
	}
}

// targets is get_target_list: every column but the first begins a line.
func (p *deparser) targets(q *tree.Query, c queryContext) {
	for i, t := range q.Visible() {
		if i > 0 {
			p.s(",")
		}
		p.s(" ")
		item := p.apart(func() { p.target(t, i, c) })
		switch {
		case strings.HasPrefix(item, "\n"):
			p.buf = p.buf[:len(p.buf)-1]
		case i > 0:
			p.clause("", indentItem)
		}
		p.s(item)
	}
}

// apart returns what print writes.
func (p *deparser) apart(print func()) string {
	saved := p.buf
	p.buf = nil
	print()
	item := string(p.buf)
	p.buf = saved
	return item
}

func (p *deparser) target(t *tree.Target, i int, c queryContext) {
	x, name := t.X, t.Name
	if cast, ok := x.(*tree.Cast); ok && c.operand && cast.Implicit && !cast.Explicit {
		x = cast.X // the set operation's, which converts again
	}
	known := ""
	if !c.visible {
		known = "?column?"
	}
	if v, ok := x.(*tree.Var); ok && p.query.calls[v.Entry] == nil {
		known = p.columnName(v.Entry, v.Col)
	}
	if _, column := p.joinColumn(x); column != "" {
		known = column
	}
	p.element(x, true)
	if i < len(c.columns) {
		name = c.columns[i]
	}
	if name != known {
		p.s(" AS ", catalog.QuoteIdent(name))
	}
}

// orderKeys is get_rule_orderby; numbers tells that keys are those of columns.
func (p *deparser) orderKeys(keys []tree.SortKey, numbers bool) {
	for i, k := range keys {
		if i > 0 {
			p.s(", ")
		}
		if numbers {
			p.s(strconv.Itoa(k.Target + 1))
		} else {
			p.sortExpr(k.X)
		}
		switch {
		case k.ByBytes:
			p.s(" USING ", map[bool]string{false: "~<~", true: "~>~"}[k.Desc], " NULLS ", map[bool]string{false: "LAST", true: "FIRST"}[k.NullsFirst])
		case k.Desc && !k.NullsFirst:
			p.s(" DESC NULLS LAST")
		case k.Desc:
			p.s(" DESC")
		case k.NullsFirst:
			p.s(" NULLS FIRST")
		}
	}
}

func (p *deparser) sortExprs(list []tree.Expr) {
	for i, x := range list {
		if i > 0 {
			p.s(", ")
		}
		p.sortExpr(x)
	}
}

// sortExpr is get_rule_sortgroupclause: what could be read as a function of the
// clause goes in parentheses.
func (p *deparser) sortExpr(x tree.Expr) {
	paren := p.pretty
	switch x := x.(type) {
	case *tree.Const:
		at := len(p.buf)
		if p.expr(x, true); !bytes.Contains(p.buf[at:], []byte("::")) { // a bare number would name a column
			p.s("::", p.typeText(x.OID, x.Typmod))
		}
		return
	case *tree.Var:
		paren = false
	case *tree.Call, *tree.Aggregate, *tree.WindowCall:
		paren = true
	case *tree.Cast:
		c := types.CastLookup(x.X.Type(), x.OID)
		paren = p.pretty || c != nil && c.Method == 'f'
	}
	if _, column := p.joinColumn(x); column != "" {
		paren = false
	}
	if paren {
		p.s("(")
	}
	p.expr(x, true)
	if paren {
		p.s(")")
	}
}
