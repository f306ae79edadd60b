package deparse

import (
	"bytes"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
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
	printer.names, printer.joinNames = map[*tree.Entry]*itemNames{}, map[*tree.Join]*itemNames{}
	printer.taken, printer.calls = map[string]bool{}, map[*tree.Entry]*tree.Query{}
	p := &deparser{source: source, pretty: pretty, query: printer}
	print(p)
	return string(p.buf), nil
}

// Printer is what a deparser of queries keeps.
type Printer struct {
	Cat   *catalog.Catalog // says what tables and columns are called; it may be newer than the tree
	Path  []string
	Keeps bool // the text is for the catalog, not for a client
	// BareColumns has the outermost query name its columns without their table, if it has only one.
	BareColumns bool

	Function  string   // whose body is printed, or ""
	Arguments []string // their names

	names     map[*tree.Entry]*itemNames // of the tables in the queries being printed
	joinNames map[*tree.Join]*itemNames
	taken     map[string]bool
	joins     []*tree.Join                // of these queries, each before those in it, but for those being printed
	calls     map[*tree.Entry]*tree.Query // of set-returning functions in select lists
	bare      bool                        // columns are written without their table
	outputs   []*tree.Target              // of the query whose ORDER BY is being printed
}

// Condition prints an expression over the only table of a query, whose columns are named without it outside of sub-queries.
func Condition(q *tree.Query, x tree.Expr, source string, printer *Printer) (string, error) {
	return printed(source, printer, false, func(p *deparser) {
		p.nameTables(q)
		printer.bare = true
		p.expr(x, false)
	})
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
	defer func(indent int, bare bool) { p.indent, p.query.bare = indent, bare }(p.indent, p.query.bare)
	defer p.nameTables(q)()
	single := len(q.From) == 1 && len(tree.Leaves(q.From...)) == 1 || q.Values != nil
	p.query.bare, p.query.BareColumns = p.query.BareColumns && single, false
	p.with(q)
	if q.Op != ast.SetOpNone {
		p.setOperation(q, c, true)
	} else {
		p.basicQuery(q, c)
	}
	if len(q.Order) > 0 {
		p.clause(" ORDER BY ", 1)
		p.query.outputs = q.Visible()
		p.orderKeys(q.Order, q.Op != ast.SetOpNone)
		p.query.outputs = nil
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
	p.locking(q)
}

// locking writes FOR UPDATE and its kin, once for each table.
func (p *deparser) locking(q *tree.Query) {
	for _, l := range q.Locking {
		for _, r := range tree.Leaves(q.From...) {
			named := slices.ContainsFunc(l.Rels, func(rv *ast.RangeVar) bool { return rv.Name == r.Alias })
			if named || l.Rels == nil && (r.Kind == tree.RelationEntry || r.Kind == tree.SubqueryEntry) {
				p.clause([...]string{" FOR KEY SHARE", " FOR SHARE", " FOR NO KEY UPDATE", " FOR UPDATE"}[l.Strength], 0)
				p.s(" OF ", catalog.QuoteIdent(p.query.names[r].alias), [...]string{ast.LockWaitError: " NOWAIT", ast.LockWaitSkip: " SKIP LOCKED"}[l.Wait])
			}
		}
	}
}

// count writes a number of rows: a small constant is an integer that was
// coerced.
func (p *deparser) count(x tree.Expr) {
	k, _ := x.(*tree.Const)
	if n, ok := tree.ConstInt(x); ok && n >= 0 && n <= math.MaxInt32 && (k == nil || k.Folded == nil || !k.Folded.Explicit) {
		p.s(strconv.FormatInt(n, 10))
		return
	}
	p.expr(x, false)
}

// nested prints a query within the one being printed.
func (p *deparser) nested(q *tree.Query, visible bool) {
	p.selectQuery(q, queryContext{visible: visible})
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
		query := c.Query
		if c.Traversal != nil {
			query = c.Traversal.Query
		}
		if p.s(catalog.QuoteIdent(c.Name)); c.Renames {
			var names []string
			for _, column := range c.Columns[:len(query.Visible())] {
				names = append(names, column.Name)
			}
			p.s("(", identifiers(names), ")")
		}
		p.s(" AS ", [...]string{"", "MATERIALIZED ", "NOT MATERIALIZED "}[c.Materialize], "(")
		p.keyword("")
		p.nested(query, true)
		p.keyword(")")
		if c.Traversal != nil {
			p.traversal(c.Traversal)
		}
	}
	p.indent -= indentClause
	p.keyword("")
}

// traversal writes SEARCH and CYCLE.
func (p *deparser) traversal(t *tree.Traversal) {
	if s := t.Search; s != nil {
		p.s(" SEARCH ", map[bool]string{true: "BREADTH", false: "DEPTH"}[s.BreadthFirst], " FIRST BY ", identifiers(s.Columns), " SET ", catalog.QuoteIdent(s.SeqColumn))
	}
	if c := t.Cycle; c != nil {
		p.s(" CYCLE ", identifiers(c.Columns), " SET ", catalog.QuoteIdent(c.MarkColumn))
		marks := p.apart(func() {
			p.s(" TO ")
			p.expr(t.Marked, false)
			p.s(" DEFAULT ")
			p.expr(t.Unmarked, false)
		})
		p.s(strings.TrimPrefix(marks, " TO true DEFAULT false"), " USING ", catalog.QuoteIdent(c.PathColumn))
	}
}

func identifiers(names []string) string {
	var list []string
	for _, name := range names {
		list = append(list, catalog.QuoteIdent(name))
	}
	return strings.Join(list, ", ")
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
	if !p.flat {
		p.s(" ")
	}
	if q.Values != nil {
		p.valuesQuery(q, c)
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
	p.where(q)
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

// valuesQuery writes VALUES, within a SELECT if its columns are to have other names.
func (p *deparser) valuesQuery(q *tree.Query, c queryContext) {
	own := q.Visible()
	if len(c.columns) != len(own) || slices.EqualFunc(own, c.columns, func(t *tree.Target, name string) bool { return t.Name == name }) {
		p.values(q.Values)
		return
	}
	rows := own[0].X.(*tree.Var).Entry
	rows.Alias = "*VALUES*"
	defer p.nameTables(&tree.Query{From: []tree.FromItem{&tree.FromEntry{Entry: rows}}})()
	p.s("SELECT")
	p.targets(q, c)
	p.clause(" FROM ", 2)
	p.s("(")
	p.values(q.Values)
	p.s(") ", catalog.QuoteIdent(p.query.names[rows].alias))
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
	if k, ok := x.(*tree.Const); ok && k.Folded != nil && c.operand {
		x = k.Folded
	}
	if cast, ok := x.(*tree.Cast); ok && c.operand && cast.Implicit && !cast.Explicit {
		if _, merged := p.joinColumn(x); merged == "" {
			x = cast.X // the set operation's, which converts again
		}
	}
	if row, ok := x.(*tree.Row); ok && row.Column != nil {
		x = row.Column
	}
	known := ""
	if !c.visible {
		known = "?column?"
	}
	if r, at, ok := place(x); ok && p.query.names[r] != nil {
		known = p.query.names[r].known[at].name
	} else if v, ok := x.(*tree.Var); ok && v.Entry.Columns[v.Col].SystemName() != "" {
		known = v.Entry.Columns[v.Col].SystemName()
	}
	if _, column := p.joinColumn(x); column != "" {
		known = column
	}
	p.element(x, true)
	if i < len(c.columns) {
		name = c.columns[i]
	}
	if name != known {
		p.s(" AS ", p.label(name))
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
		other := func(t *tree.Target) bool { return t.Name == x.Entry.Columns[x.Col].Name && !tree.Equal(t.X, x) }
		if p.query != nil && p.query.bare && slices.ContainsFunc(p.query.outputs, other) { // a bare name would mean that output
			p.query.bare = false
			defer func() { p.query.bare = true }()
		}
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

// jsonWords are the key words of SQL/JSON that PostgreSQL 18 quotes as the name of a column.
var jsonWords = []string{
	"json", "json_array", "json_arrayagg", "json_exists", "json_object", "json_objectagg", "json_query", "json_scalar", "json_serialize",
	"json_table", "json_value",
}

// label writes the name of an output column.
func (p *deparser) label(name string) string {
	if slices.Contains(jsonWords, name) && p.shows() && p.query.Cat.Level.Has(level.BareColumns) {
		return `"` + name + `"`
	}
	return catalog.QuoteIdent(name)
}
