package analyze

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// lateralFunction makes a function that gives one row and reads columns of the
// query a LATERAL sub-query of one row.
func (a *Analyzer) lateralFunction(s *Scope, r *tree.Entry) {
	if r.Function == nil || a.prints && slices.ContainsFunc(r.Columns, isSpread) {
		return
	}
	if len(r.Function.Calls) != 1 || r.Function.Ordinality || tree.SetReturning(r.Function.Calls[0]) || !tree.ReadsOwner(r.Function.Calls[0], &s.Level) {
		return
	}
	r.Kind, r.Lateral = tree.SubqueryEntry, true
	r.Query = &tree.Query{Level: &tree.Level{}, Targets: []tree.Target{{X: r.Function.Calls[0], Name: r.Columns[0].Name}}, SingleRow: true}
	r.Function = nil
}

// declaredRows puts the query of a declared function in the place of its call, or notes that it is
// called.
func (a *Analyzer) declaredRows(s *Scope, r *tree.Entry) {
	if len(r.Function.Calls) == 1 && !r.Function.Ordinality {
		if q := a.rowsOf(r.Function.Calls[0], r.Columns); q != nil {
			r.Kind, r.Query, r.Lateral, r.Function = tree.SubqueryEntry, q, readsScope(q, s), nil
			for i := range r.Columns {
				r.Columns[i].Physical = ""
			}
			return
		}
	}
	for _, x := range r.Function.Calls {
		if f, ok := x.(*tree.Call); ok && f.Fn.Called() && f.Fn.ReturnsSet {
			a.called(f.Fn)
		}
	}
}

// from analyzes the FROM clause: its items become the names of the scope.
func (c *selection) from(list []ast.TableExpr) {
	c.s.from = true
	for _, t := range list {
		item, names := c.tableExpr(t)
		if len(names) == 1 && names[0].name == eventRows && c.names.Views > 0 {
			names = ruleItems(names[0].Entry, false)
		}
		for i := range names {
			if names[i].hasRel {
				c.checkAlias(c.s.Items, &names[i], t.Pos())
			}
		}
		c.s.Items = append(c.s.Items, names...)
		if p, ok := item.(*pulledUp); ok {
			item = p.item
			c.q.Pulled = tree.Both(c.q.Pulled, p.cond)
		}
		c.q.From = append(c.q.From, item)
	}
	c.s.from = false
}

// tableExpr analyzes one item of FROM and returns the names it brings.
func (c *selection) tableExpr(t ast.TableExpr) (tree.FromItem, []Item) {
	c.names.Enter(t.Pos())
	defer c.names.Leave()
	switch t := t.(type) {
	case *ast.RangeVar:
		r := c.rangeVar(t)
		return &tree.FromEntry{Entry: r}, []Item{ItemOf(r)}
	case *ast.RangeSubselect:
		r := c.rangeSubselect(t)
		if r.Lateral && !r.Query.SingleRow {
			if p, it, ok := pullUp(c.s, r); ok {
				it.hasRel = t.Alias != nil
				return p, []Item{it}
			}
		}
		it := ItemOf(r)
		it.hasRel = t.Alias != nil
		return &tree.FromEntry{Entry: r}, []Item{it}
	case *ast.RangeFunction:
		if call := jsonTableCall(t); call != nil {
			r := c.jsonTable(t, call)
			return &tree.FromEntry{Entry: r}, []Item{ItemOf(r)}
		}
		r := c.rangeFunction(t)
		if slices.ContainsFunc(r.Columns, isSpread) {
			return &tree.FromEntry{Entry: r}, []Item{c.spread(r, t.Alias)}
		}
		if r.Lateral && !r.Query.SingleRow {
			if p, it, ok := pullUp(c.s, r); ok {
				return p, []Item{it}
			}
		}
		return &tree.FromEntry{Entry: r}, []Item{ItemOf(r)}
	case *ast.JoinExpr:
		return c.join(t)
	case *ast.RangeTableSample:
		r := c.rangeVar(t.Rel)
		r.Sample, r.Method, r.Repeatable = c.sample(r, t), t.Method[len(t.Method)-1], t.Repeatable != nil
		return &tree.FromEntry{Entry: r}, []Item{ItemOf(r)}
	case *ast.RangeTableFunc:
		r := c.xmlTable(t)
		return &tree.FromEntry{Entry: r}, []Item{ItemOf(r)}
	}
	c.fail(t.Pos(), pgerr.Unsupported("this FROM item is not supported"))
	return nil, nil
}

// sample analyzes TABLESAMPLE. Both built-in methods take each row by itself.
func (c *selection) sample(r *tree.Entry, t *ast.RangeTableSample) []tree.Expr {
	r.CountsRows = c.countsRows(t.Method)
	switch method := t.Method[len(t.Method)-1]; {
	case r.Relation == nil || !r.Relation.Stored():
		c.failf(t.Rel.Pos(), pgerr.FeatureNotSupported, "TABLESAMPLE clause can only be applied to tables and materialized views")
	case method != "system" && method != "bernoulli" && !r.CountsRows:
		c.failf(t.Pos(), pgerr.UndefinedObject, "tablesample method %s does not exist", method)
	case len(t.Args) != 1:
		c.failf(t.Pos(), pgerr.InvalidTablesampleArgument, "tablesample method %s requires 1 argument, not %d", method, len(t.Args))
	case r.CountsRows && t.Repeatable != nil:
		c.failf(t.Pos(), pgerr.FeatureNotSupported, "tablesample method %s does not support REPEATABLE", method)
	case r.CountsRows:
		return []tree.Expr{c.coerceCommon(c.ExprIn(c.s, t.Args[0], inFromFunction), types.Int8OID, "TABLESAMPLE"), c.callNamed("random", nil, -1)}
	}
	number := func(e ast.Expr) tree.Expr {
		return c.coerceCommon(c.ExprIn(c.s, e, inFromFunction), types.Float8OID, "TABLESAMPLE")
	}
	if t.Repeatable == nil {
		return []tree.Expr{number(t.Args[0]), c.callNamed("random", nil, -1)}
	}
	return []tree.Expr{number(t.Args[0]), number(t.Repeatable)}
}

// countsRows tells whether a method of TABLESAMPLE is one of an installed extension. These take a number of rows.
func (c *selection) countsRows(method []string) bool {
	return slices.ContainsFunc(c.names.Catalog.Extensions(), func(x *catalog.Extension) bool {
		return slices.Contains(extension.Named(x.Name).CountsRows, method[len(method)-1])
	})
}

// ItemOf is the name that an entry brings into its scope.
func ItemOf(r *tree.Entry) Item {
	it := Item{name: r.Alias, Entry: r, hasCols: true, hasRel: true}
	if !r.Aliased {
		it.schema = r.Schema
	}
	return it
}

// rangeVar resolves a name in FROM: a common table expression, a relation or a
// view.
func (c *selection) rangeVar(rv *ast.RangeVar) *tree.Entry {
	if rv.Schema == "" && rv.Catalog == "" {
		if x := c.s.findCTE(rv.Name); x != nil {
			return c.cteEntry(x, rv)
		}
		for _, def := range c.recursive {
			if sel, _ := def.Query.(*ast.SelectStmt); def.Name == rv.Name && sel.Op == ast.Union {
				c.failf(rv.Pos(), pgerr.InvalidRecursion, "recursive reference to query \"%s\" must not appear within its non-recursive term", def.Name)
			} else if def.Name == rv.Name {
				c.failf(def.Pos(), pgerr.InvalidRecursion, "recursive query \"%s\" does not have the form non-recursive-term UNION [ALL] recursive-term", def.Name)
			}
		}
	}
	if r := c.transitionTable(rv); r != nil {
		return r
	}
	rel := c.names.Relation(rv)
	access := c.names.Access(rel)
	if rel.System && rel.Name == "pg_shdepend" {
		rel = sharedDependencies(rel)
	} else if rel.System && rel.Name == "pg_auth_members" && c.names.Catalog.Level.Has(level.Catalogs) {
		rel = c.memberships(rel)
	}
	var r *tree.Entry
	switch rel.Kind {
	case catalog.KindTable, catalog.KindMatview:
		if rel.View != nil && rel.View.Empty && !c.names.Options.Defines && !c.prints {
			c.names.ReadsUnpopulated(rel)
		}
		if r = c.RelationEntry(c.s, rel); len(c.within) == 0 { // a function's tables are in use only while it runs
			c.names.Open(r)
		}
		c.names.Descend(r, rv.Only)
		c.names.Search(r)
		c.names.Does(effect.Reads)
	case catalog.KindView:
		r = c.viewEntry(rel, rv.Pos())
	case catalog.KindSequence:
		r = c.sequenceEntry(c.s, rel, rv.Pos())
	case catalog.KindIndex:
		c.fail(rv.Pos(), pgerr.New(pgerr.WrongObjectType, "cannot open relation \"%s\"", rel.Name).WithDetail("This operation is not supported for indexes."))
	default:
		c.failf(rv.Pos(), pgerr.WrongObjectType, "\"%s\" is a composite type", rel.Name)
	}
	access.Need(acl.Select)
	r.Access = access
	r.Filter = c.Policies(r).Using(PolicySelect, false)
	r.Alias = c.names.CalledAs(rv, r.Alias)
	c.applyAlias(r, rv.Alias)
	if text := c.names.SQL; c.prints && !c.sent && c.names.Views == 0 && rv.Pos() >= 0 && strings.HasPrefix(text[deparse.NameEnd(text, rv.Pos()):], deparse.MadeAlias) {
		r.Aliased, r.Renames = false, 0
	}
	return r
}

// sequenceEntry is SELECT … FROM sequence: the state of the sequence.
func (a *Analyzer) sequenceEntry(s *Scope, rel *catalog.Relation, _ int) *tree.Entry {
	r := a.NewEntry(s, tree.RelationEntry)
	r.Relation, r.Alias, r.Schema = rel, rel.Name, rel.SchemaName
	a.names.Does(effect.SequenceRows)
	r.Columns = []tree.Column{
		{Name: "last_value", OID: types.Int8OID, Typmod: -1, Physical: "last_value", Relation: rel.OID, Num: 1},
		{Name: "log_cnt", OID: types.Int8OID, Typmod: -1, Physical: "log_cnt", Relation: rel.OID, Num: 2},
		{Name: "is_called", OID: types.BoolOID, Typmod: -1, Physical: "is_called", Relation: rel.OID, Num: 3},
	}
	a.names.Use(rel)
	return r
}

// viewEntry expands a view: its stored query stands in its place.
func (c *selection) viewEntry(rel *catalog.Relation, pos int) *tree.Entry {
	if c.names.Options.NoViews && !c.names.Options.Defines && rel.OID >= catalog.FirstUserOID {
		c.failf(-1, pgerr.ObjectNotInPrerequisiteState, "access to non-system view \"%s\" is restricted", rel.Name)
	}
	r := c.textEntry(rel, rel.View.SQL, pos)
	i := 0
	for _, column := range rel.Columns {
		if column.Dropped {
			continue
		}
		if i < len(r.Columns) {
			r.Columns[i].Name = column.Name
			r.Columns[i].Relation, r.Columns[i].Num = rel.OID, column.Num
			if column.Type < 10000 {
				r.Columns[i].OID, r.Columns[i].Typmod = column.Type, column.Typmod
			}
		}
		i++
	}
	return r
}

// textEntry analyzes the query text of a view as a sub-query.
func (c *selection) textEntry(rel *catalog.Relation, sql string, pos int) *tree.Entry {
	stmts, err := parse.Parse(sql)
	if err != nil || len(stmts) != 1 {
		c.fail(-1, pgerr.New(pgerr.InternalError, "stored query of \"%s\" does not parse: %v", rel.Name, err))
	}
	sel, ok := stmts[0].Stmt.(*ast.SelectStmt)
	if !ok {
		c.fail(-1, pgerr.New(pgerr.InternalError, "stored query of \"%s\" is not a query", rel.Name))
	}
	if c.names.Views > viewDepthMax {
		c.failf(-1, pgerr.InvalidObjectDefinition, "infinite recursion detected in rules for relation \"%s\"", rel.Name)
	}
	c.names.Use(rel) // before its tables, which is the order of their locks
	var q *tree.Query
	c.stored(func() {
		if rel.Says("security_invoker") {
			c.names.CheckAs(0)
		} else {
			c.names.CheckAs(rel.Owner)
		}
		c.names.AsMade(sql)
		q = c.Query(&Scope{}, sel)
	})
	r := c.QueryEntry(c.s, q)
	r.Alias, r.Schema, r.View = rel.Name, rel.SchemaName, rel
	return r
}

// viewDepthMax bounds views over views.
const viewDepthMax = 100

// QueryEntry makes the entry of a sub-query.
func (a *Analyzer) QueryEntry(s *Scope, q *tree.Query) *tree.Entry {
	r := a.NewEntry(s, tree.SubqueryEntry)
	r.Query = q
	for _, t := range q.Visible() {
		c := tree.Column{Name: t.Name, OID: t.X.Type(), Typmod: t.X.Mod(), Domain: tree.DomainOf(t.X)}
		if v, ok := t.X.(*tree.Var); ok {
			c.Relation, c.Num = v.Entry.Columns[v.Col].Relation, v.Entry.Columns[v.Col].Num
		}
		r.Columns = append(r.Columns, c)
	}
	if tree.PlainTargets(q) {
		r.Columns = tree.ExposeFields(r.Columns, q)
	}
	return r
}

// applyAlias gives the entry its alias and column names.
func (a *Analyzer) applyAlias(r *tree.Entry, alias *ast.Alias) {
	if alias == nil {
		return
	}
	r.Alias, r.Aliased, r.Renames = alias.Name, true, len(alias.Columns)
	it := Item{Entry: r}
	if n := it.count(); len(alias.Columns) > n {
		a.failf(-1, pgerr.InvalidColumnReference, "table \"%s\" has %d columns available but %d columns specified", alias.Name, n, len(alias.Columns))
	}
	for i, name := range alias.Columns {
		r.Columns[i].Name = name
	}
}

func (c *selection) rangeSubselect(t *ast.RangeSubselect) *tree.Entry {
	saved := c.s.lateral
	c.s.lateral = t.Lateral
	q := c.subquery(c.s, t.Query, nil)
	c.s.lateral = saved
	r := c.QueryEntry(c.s, q)
	r.Alias, r.Lateral = "unnamed_subquery", t.Lateral && readsScope(q, c.s)
	c.applyAlias(r, t.Alias)
	return r
}

// readsScope tells whether the query reads columns of the scope s.
func readsScope(q *tree.Query, s *Scope) bool {
	return tree.QueryContains(q, func(x tree.Expr) bool {
		v, ok := x.(*tree.Var)
		return ok && v.Entry.Owner == &s.Level
	})
}

// rangeFunction analyzes a function in FROM; its arguments may refer to the
// items before it.
func (c *selection) rangeFunction(t *ast.RangeFunction) *tree.Entry {
	saved, clause := c.s.lateral, c.s.clause
	c.s.lateral, c.s.clause = true, inFromFunction
	r := c.NewEntry(c.s, tree.FunctionEntry)
	r.Function = &tree.TableFunction{Ordinality: t.Ordinality}
	name := ""
	for _, f := range t.Funcs {
		columns := f.Columns
		if len(t.Funcs) == 1 && len(columns) == 0 {
			columns = t.Columns
		} else if len(t.Columns) > 0 && len(t.Funcs) == 1 {
			c.failf(t.Columns[0].Pos(), pgerr.SyntaxError, "multiple column definition lists are not allowed for the same function")
		} else if len(t.Columns) > 0 {
			c.fail(t.Columns[0].Pos(), pgerr.New(pgerr.SyntaxError, "ROWS FROM() with multiple functions cannot have a column definition list").
				WithHint("Put a separate column definition list for each function inside ROWS FROM()."))
		}
		for _, call := range c.tableCalls(c.s, f.Call, columns) {
			c.addCall(r, call, c.columnName(f.Call), columns)
		}
		name = cmp.Or(name, c.columnName(f.Call))
	}
	c.s.lateral, c.s.clause = saved, clause
	r.Alias = name
	tree.NameSetColumns(r)
	named := tree.NamedResult(r)
	if call, _ := r.Function.Calls[0].(*tree.Call); len(r.Function.Calls) == 1 && !t.Ordinality && (t.Alias == nil || len(t.Alias.Columns) == 0) {
		if f := c.declaredFunction(call); f != nil && types.IsComposite(f.ResultType) {
			r.ResultType = f.ResultType
		}
	}
	c.declaredRows(c.s, r)
	c.lateralFunction(c.s, r)
	if t.Ordinality {
		r.Columns = append(r.Columns, tree.Column{Name: "ordinality", OID: types.Int8OID, Typmod: -1})
		tree.NameSetColumns(r)
	}
	if t.Alias != nil && !slices.ContainsFunc(r.Columns, isSpread) {
		if len(r.Columns) == 1+b2i(t.Ordinality) && !named {
			r.Columns[0].Name = t.Alias.Name
		}
		c.applyAlias(r, t.Alias)
	}
	return r
}

// addCall adds a function to an entry, with the columns that it has or that a list defines.
func (a *Analyzer) addCall(r *tree.Entry, x tree.Expr, name string, columns []ast.ColumnDef) {
	var defined *tree.Definition
	if call, _ := x.(*tree.Call); a.checkDefinitions(x, columns) && a.declaredFunction(call) != nil {
		x = a.recordCall(call, columns)
	} else if len(columns) > 0 {
		defined = a.definition(x, columns)
	}
	r.Function.Calls, r.Columns = append(r.Function.Calls, x), append(r.Columns, a.callColumns(x, name)...)
	last := &r.Columns[len(r.Columns)-1]
	last.Spread, last.Defined = types.IsComposite(x.Type()) || defined != nil, defined
}

// callColumns is tree.CallColumns with the lengths and scales that a declared function fits a set of rows to: those of its
// type, or of a column definition list.
func (a *Analyzer) callColumns(x tree.Expr, name string) []tree.Column {
	columns := tree.CallColumns(x, name)
	call, _ := x.(*tree.Call)
	f := a.declaredFunction(call)
	if f == nil || !call.Fn.ReturnsSet || types.IsComposite(x.Type()) {
		return columns
	}
	for defined, i := types.ReadRecord(call.Fn.Defined), 0; defined.Next(); i++ {
		columns[i].Typmod = defined.Typmod
	}
	if fields := a.names.FieldsOf(f.ResultType); types.IsComposite(f.ResultType) && len(fields) == len(columns) {
		for i, field := range fields {
			columns[i].Typmod = field.Typmod
		}
	}
	return columns
}

func isSpread(c tree.Column) bool { return c.Spread }

// spread is the name of a function in FROM that gives values of a composite type.
func (a *Analyzer) spread(r *tree.Entry, alias *ast.Alias) Item {
	it, named := Item{from: &tree.FromEntry{Entry: r}, hasCols: true, hasRel: true}, &tree.Entry{Alias: r.Alias}
	widths := make([]int, len(r.Columns))
	for i, c := range r.Columns {
		x := tree.NewVar(r, i, -1)
		fields := []tree.Target{{X: x, Name: c.Name}}
		if c.Defined != nil {
			x = a.definedFields(x, c.Defined)
		} else if c.Spread && r.Function != nil && len(r.Function.Calls) == 1 {
			x = a.populated(r.Function.Calls[0], x)
		}
		if row, _ := a.fields(x); c.Spread {
			fields = fieldsOf(row)
		}
		if widths[i] = len(fields); len(r.Columns) == 1 {
			it.whole = x
		}
		for _, f := range fields {
			it.cols, named.Columns = append(it.cols, itemColumn{x: f.X}), append(named.Columns, tree.Column{Name: f.Name})
		}
	}
	a.applyAlias(named, alias)
	for i := range it.cols {
		it.cols[i].name = named.Columns[i].Name
	}
	if a.prints {
		r.Alias, r.Aliased = named.Alias, named.Aliased
		for i, rest := 0, named.Columns; i < len(widths); i, rest = i+1, rest[widths[i]:] {
			for _, c := range rest[:widths[i]] {
				r.Columns[i].Called = append(r.Columns[i].Called, c.Name)
			}
		}
	}
	if it.name = named.Alias; it.whole != nil && !a.prints && r.Function != nil && len(r.Function.Calls) == 1 && tree.SetReturning(r.Function.Calls[0]) {
		row, _ := a.fields(it.whole) // a NULL becomes a row of NULLs
		it.whole = &tree.Row{Base: row.Base, Args: row.Args, Names: row.Names, Whole: true, Present: tree.RowIDOf(r)}
	}
	return it
}

func b2i(b bool) int {
	if b {
		return 1
	}
	return 0
}

// tableCalls analyzes the call; unnest of several arrays is one call for each.
func (a *Analyzer) tableCalls(s *Scope, e ast.Expr, columns []ast.ColumnDef) []tree.Expr {
	call, ok := e.(*ast.FuncCall)
	if !ok {
		return []tree.Expr{a.expr(s, e)}
	}
	if call.Name[len(call.Name)-1] == "unnest" && len(call.Args) > 1 {
		if len(columns) > 0 {
			a.fail(columns[0].Pos(), pgerr.New(pgerr.SyntaxError, "UNNEST() with multiple arguments cannot have a column definition list").
				WithHint("Use separate UNNEST() calls inside ROWS FROM(), and attach a column definition list to each one."))
		}
		var out []tree.Expr
		for _, arg := range call.Args {
			one := *call
			one.Args = []ast.Expr{arg}
			out = append(out, a.tableCall(s, &one, nil))
		}
		return out
	}
	return []tree.Expr{a.tableCall(s, call, columns)}
}

// tableCall analyzes one call in FROM without the rewriting of the select list.
func (a *Analyzer) tableCall(s *Scope, e *ast.FuncCall, columns []ast.ColumnDef) tree.Expr {
	args, names, special := a.argsOrSpecial(s, e)
	if special != nil {
		return special
	}
	c, args, cast := a.resolveCall(e, args, names)
	if cast != nil {
		return cast
	}
	if c.Fn.Kind == 'a' {
		a.failf(e.Pos(), pgerr.GroupingError, "aggregate functions are not allowed in functions in FROM")
	}
	if !c.Fn.Called() {
		if x := a.jsonRecordCall(c.Fn.Name, args, columns, e.Pos()); x != nil {
			return x
		}
	}
	x := withForm(a.buildCallForm(c, e.Name[len(e.Name)-1], args, e.Variadic, e.Pos()), e, c, names)
	a.errorInfoForDomain(x)
	return x
}

// setCall is a set-returning function outside of FROM. It becomes a call of the query's Sets.
func (a *Analyzer) setCall(s *Scope, e *ast.FuncCall, x tree.Expr) tree.Expr {
	f, ok := x.(*tree.Call)
	if !ok {
		return x
	}
	rowType := types.RecordOID
	if d := a.names.Catalog.Function(uint32(f.Fn.OID)); d != nil && types.IsComposite(d.ResultType) {
		if rowType = d.ResultType; !d.ReturnsSet { // it has columns only in FROM
			f.Fn, f.Base = d.Function, tree.Typed(rowType, -1, f.Pos)
			return f
		}
	}
	if s.Query == nil || !slices.Contains([]Clause{inSelect, inOrderBy, inGroupBy, inDistinctOn, inWindow, inInsertTarget}, s.clause) {
		name := aggregateForbidden(s.clause)
		if s.clause == inFromFunction {
			a.failf(e.Pos(), pgerr.FeatureNotSupported, "set-returning functions must appear at top level of FROM")
		} else if name == "" {
			name = "this context"
		}
		a.failf(e.Pos(), pgerr.FeatureNotSupported, "set-returning functions are not allowed in %s", name)
	}
	if s.Query.Sets == nil {
		s.Query.Sets = a.NewEntry(s, tree.FunctionEntry)
		s.Query.Sets.Function = &tree.TableFunction{}
	}
	r, first, cols := s.Query.Sets, 0, a.callColumns(f, f.Fn.Name)
	apart := s.clause == inSelect && s.target == ast.Expr(e) && tree.IsVolatile(f)
	if apart {
		s.setTargets = append(s.setTargets, f)
	}
	for _, call := range r.Function.Calls { // Equal calls are one, unless each is a whole column of the result and volatile.
		if tree.Equal(call, f) && !(apart && slices.Contains(s.setTargets, call)) {
			return srfRef(r, rowType, first, len(cols), e.Pos())
		}
		first += len(tree.CallColumns(call, ""))
	}
	s.Query.SetStart = append(s.Query.SetStart, first)
	r.Function.Calls, r.Columns = append(r.Function.Calls, f), append(r.Columns, cols...)
	tree.NameSetColumns(r)
	return srfRef(r, rowType, first, len(cols), e.Pos())
}

func srfRef(r *tree.Entry, rowType types.OID, first, n, pos int) tree.Expr {
	if n == 1 && rowType == types.RecordOID {
		return tree.NewVar(r, first, pos)
	}
	row := &tree.Row{Base: tree.Typed(rowType, -1, pos), OfSet: true}
	for i := range n {
		row.Args = append(row.Args, tree.NewVar(r, first+i, pos))
		row.Names = append(row.Names, r.Columns[first+i].Name)
	}
	return row
}
