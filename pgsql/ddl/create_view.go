package ddl

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CreateView plans CREATE VIEW. The catalog keeps the query's text with every
// relation and column qualified and every * and NATURAL spelled out, so that it
// means the same whatever the search path and whatever columns come later.
func (d *Planner) CreateView(s *ast.ViewStmt) *Change {
	if s.Recursive {
		return d.createRecursiveView(s)
	}
	if s.Query.Into != nil {
		d.failf(-1, pgerr.FeatureNotSupported, "views must not contain SELECT INTO")
	}
	q := d.analyzer.Query(&analyze.Scope{}, s.Query)
	if d.analyzer.WritesInWith > 0 {
		d.failf(-1, pgerr.FeatureNotSupported, "views must not contain data-modifying statements in WITH")
	}
	if len(d.analyzer.Params) > 0 {
		d.failf(-1, pgerr.UndefinedParameter, "there is no parameter $1")
	}
	schema := d.creationSchema(d.viewName(s))
	view := d.viewOf(s.Query)
	view.Check = catalog.CheckOption(d.viewOptions(s))
	if why := tree.NotWritable(q); why != "" && view.Check != 0 {
		d.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "WITH CHECK OPTION is supported only on automatically updatable views").WithHint("%s", why))
	}
	columns := d.viewColumns(s, q)
	if old := d.names.Catalog.Relation(schema.OID, s.Rel.Name); old != nil {
		d.replaceView(s, old, view, columns)
	} else {
		d.freeRowTypeName(schema, s.Rel.Name)
		r := d.Edit.NewView(schema, s.Rel.Name, d.names.Role().OID, view)
		r.Options = d.viewOptions(s)
		for _, c := range columns {
			d.addViewColumn(r, c)
		}
	}
	d.names.CheckOthers()
	d.names.ForgetQuery() // the plan itself reads nothing
	return d.Finish()
}

// createRecursiveView plans CREATE RECURSIVE VIEW in the text of the query that the parser has made of it.
func (d *Planner) createRecursiveView(s *ast.ViewStmt) *Change {
	query, _ := ast.Deparse(s.Query)
	text := d.names.Turn(lookup.Text{})
	long := text
	long.SQL = "CREATE VIEW v AS " + query
	d.names.Turn(long)
	defer func() {
		d.names.Turn(text)
		if r := recover(); r != nil {
			if err, ok := r.(*pgerr.Error); ok {
				r = err.At(0) // its place is in the other text
			}
			panic(r)
		}
	}()
	stmts, err := parse.Parse(long.SQL)
	d.names.Check(-1, err)
	plain := *s
	plain.Recursive, plain.Query = false, stmts[0].Stmt.(*ast.ViewStmt).Query
	return d.CreateView(&plain)
}

// viewOf is what the catalog keeps of a view's query, which has been analyzed.
func (d *Planner) viewOf(sel *ast.SelectStmt) *catalog.View {
	view := &catalog.View{}
	view.SQL, view.Depends = d.viewText(sel)
	slices.Sort(d.analyzer.Keys)
	view.Keys = slices.Clip(slices.Compact(d.analyzer.Keys))
	return view
}

func (d *Planner) addViewColumn(r *catalog.Relation, c viewColumn) {
	column := d.Edit.NewColumn(r, c.name, c.oid, c.typmod)
	column.Physical, column.Domain, column.Collation = "", c.domain, cmp.Or(c.collation, column.Collation)
}

type viewColumn struct {
	name      string
	oid       types.OID
	typmod    int32
	domain    types.OID
	collation uint32
}

// viewColumns returns the columns of the view.
func (d *Planner) viewColumns(s *ast.ViewStmt, q *tree.Query) []viewColumn {
	var columns []viewColumn
	for _, t := range queryTargets(q) {
		oid, typmod := t.X.Type(), t.X.Mod()
		if oid == types.UnknownOID {
			oid = types.TextOID
		}
		name := t.Name
		if len(columns) < len(s.Columns) {
			name = s.Columns[len(columns)]
		}
		if slices.ContainsFunc(columns, func(c viewColumn) bool { return c.name == name }) {
			d.failf(-1, pgerr.DuplicateColumn, "column \"%s\" specified more than once", name)
		}
		if bt := types.ByOID(oid); bt != nil && bt.Kind == 'p' {
			d.failf(-1, pgerr.InvalidTableDefinition, "column \"%s\" has pseudo-type %s", name, d.names.TypeText(oid))
		}
		columns = append(columns, viewColumn{name, oid, typmod, tree.DomainOf(t.X), d.analyzer.ColumnCollation(t.X, "view", name)})
	}
	if len(s.Columns) > len(columns) {
		d.failf(-1, pgerr.SyntaxError, "CREATE VIEW specifies more column names than columns")
	}
	return columns
}

// queryTargets returns the output columns of a query.
func queryTargets(q *tree.Query) []tree.Target {
	for q.Op != ast.SetOpNone && len(q.Targets) == 0 {
		q = q.Left
	}
	var targets []tree.Target
	for _, t := range q.Targets {
		if !t.Junk {
			targets = append(targets, t)
		}
	}
	return targets
}

// typmodNow is what this release makes of a view's column. Format 5 gave the columns of functions no lengths, and left constants theirs
// under a cast, and such a view can be replaced by its own text.
func (d *Planner) typmodNow(view *catalog.Relation, column int) int32 {
	a := analyze.New(view.View.SQL, lookup.Options{Catalog: d.names.Catalog, SearchPath: analyze.CatalogPath}, analyze.Printing)
	return queryTargets(a.StoredQuery(view.View.SQL))[column].X.Mod()
}

// replaceView is CREATE OR REPLACE VIEW on an existing one.
func (d *Planner) replaceView(s *ast.ViewStmt, old *catalog.Relation, view *catalog.View, columns []viewColumn) {
	if !d.names.Catalog.ActsAs(d.names.Role().OID, old.Owner) {
		d.failf(-1, pgerr.InsufficientPrivilege, "must be owner of %s %s", old.Object().Word, old.Name)
	}
	if !s.Replace {
		d.failf(-1, pgerr.DuplicateTable, "relation \"%s\" already exists", s.Rel.Name)
	}
	if old.Kind != catalog.KindView {
		d.failf(-1, pgerr.WrongObjectType, "\"%s\" is not a view", s.Rel.Name)
	}
	d.CheckChangeable(old)
	d.checkReplaced(old.Named())
	r := d.Edit.Relation(old.OID)
	if len(columns) < len(r.Columns) {
		d.failf(-1, pgerr.InvalidTableDefinition, "cannot drop columns from view")
	}
	for i, c := range r.Columns {
		n := columns[i]
		if c.Name != n.name {
			d.fail(-1, pgerr.New(pgerr.InvalidTableDefinition, "cannot change name of view column \"%s\" to \"%s\"", c.Name, n.name).
				WithHint("Use ALTER VIEW ... RENAME COLUMN ... to change name of view column instead."))
		}
		if c.Type != n.oid || c.Typmod != n.typmod && d.typmodNow(old, i) != n.typmod {
			d.failf(-1, pgerr.InvalidTableDefinition, "cannot change data type of view column \"%s\" from %s to %s",
				c.Name, d.names.FullTypeText(c.Type, c.Typmod), d.names.FullTypeText(n.oid, n.typmod))
		}
		if cat := d.names.Catalog; n.collation != 0 && c.Collation != n.collation {
			d.failf(-1, pgerr.InvalidTableDefinition, "cannot change collation of view column \"%s\" from \"%s\" to \"%s\"",
				c.Name, cat.CollationName(c.Collation), cat.CollationName(n.collation))
		}
	}
	d.reshapes = len(columns) > len(r.Columns)
	for _, n := range columns[len(r.Columns):] {
		d.addViewColumn(r, n)
	}
	view.RuleOID = r.View.RuleOID
	r.View, r.Options = view, d.viewOptions(s)
}

// viewText returns the text to keep of the query, and what it depends on.
func (d *Planner) viewText(sel *ast.SelectStmt) (string, []catalog.ViewDependency) {
	d.names.RecordSpellings()
	written := analyze.New(d.names.SQL, d.names.Options, analyze.Statement|analyze.Printing) // no function's body takes the place of its arguments
	q := written.Query(&analyze.Scope{}, sel)
	from, to := d.viewBounds(sel)
	var splices []deparse.Splice
	direct := map[uint32]bool{}
	for _, rv := range deparse.QueryRelations(sel) {
		r := d.names.FindRelation(rv)
		if r == nil {
			continue
		}
		direct[r.OID] = true
		if rv.Schema == "" && r.Schema != catalog.PgCatalogOID {
			splices = append(splices, deparse.Splice{At: rv.Pos(), End: rv.Pos(), Text: catalog.QuoteIdent(r.SchemaName) + "."})
		}
	}
	for _, t := range deparse.QueryTypes(sel) {
		if oid := d.names.DeclaredName(t); oid != 0 {
			splices = append(splices, deparse.Splice{At: t.Pos(), End: deparse.NameEnd(d.names.SQL, t.Pos()), Text: catalog.TypeMark(oid)})
		}
	}
	if d.analyzer.FieldCalls {
		d.fail(-1, pgerr.Unsupported("functions called as columns are not supported in views").WithHint("Write f(t) in the place of t.f."))
	}
	for _, call := range written.Names().Found.Calls {
		splices = append(splices, deparse.Splice{At: call.Pos, End: deparse.NameEnd(d.names.SQL, call.Pos), Text: catalog.FunctionMark(call.Function.Function)})
	}
	found := written.Names().Found
	if found.CastCalls || slices.ContainsFunc(found.Entities, (*catalog.Entity).Overloads) {
		return catalog.WithUnseen(d.printedQuery(q, found.Entities), found.Unseen), viewDependencies(d.names.Catalog, q, direct)
	}
	natural := d.spellColumns(sel, &splices)
	splices = append(splices, d.settleLiterals(sel, written.Literals, direct)...)
	text := d.canonicalQuery(deparse.ApplySplices(d.names.SQL, from, to, splices), natural)
	return catalog.WithUnseen(text, found.Unseen), viewDependencies(d.names.Catalog, q, direct)
}

// canonicalQuery prints a query anew: without comments, in one form of blanks
// and parentheses, and with the given columns in the place of each NATURAL.
func (d *Planner) canonicalQuery(text string, natural [][]string) string {
	stmts, err := parse.Parse(text)
	d.names.Check(-1, err)
	deparse.VisitNodes(stmts[0].Stmt, func(n any) bool {
		if c, ok := n.(*ast.CollateExpr); ok {
			c.Collation = []string{strings.Trim(catalog.CollationMark(d.names.Collation(c.Collation, -1).OID), `"`)}
		}
		if j, ok := n.(*ast.JoinExpr); ok && j.Natural {
			j.Natural, j.Using, natural = false, natural[0], natural[1:]
			if j.Using == nil && j.Type == ast.JoinInner {
				j.Type = ast.JoinCross
			} else if j.Using == nil {
				j.On = &ast.Const{Kind: ast.ConstString, Text: "true"}
			}
		}
		return true
	})
	canonical, ok := ast.Deparse(stmts[0].Stmt)
	if !ok {
		d.fail(-1, pgerr.New(pgerr.InternalError, "query of the view cannot be printed"))
	}
	return " " + canonical
}

// viewBounds finds the query in the source: what follows AS.
func (d *Planner) viewBounds(sel *ast.SelectStmt) (from, to int) {
	stmts, err := parse.Parse(d.names.SQL)
	d.names.Check(-1, err)
	for _, stmt := range stmts {
		if sel.Pos() >= stmt.Start && sel.Pos() <= stmt.End {
			from = bodyStart(d.names.SQL, stmt.Start)
			return from, from + queryLength(d.names.SQL[from:stmt.End])
		}
	}
	d.fail(-1, pgerr.New(pgerr.InternalError, "query of the view is not in the source"))
	return 0, 0
}

// queryLength returns the length of a query without WITH … DATA or WITH … CHECK OPTION behind it.
func queryLength(text string) int {
	tokens, err := parse.Options{}.Tokens(text)
	if n := len(tokens) - 2; err == nil && n > 1 && (tokens[n].Text == "data" || tokens[n].Text == "option") {
		n--
		for n > 0 && slices.Contains([]string{"no", "check", "local", "cascaded"}, tokens[n].Text) {
			n--
		}
		if tokens[n].Text == "with" && tokens[n].Kind == parse.TokenWord {
			return tokens[n].Start
		}
	}
	return len(text)
}

// bodyStart returns the offset after the first AS that stands outside of
// parentheses, quotes and comments.
func bodyStart(text string, at int) int {
	depth := 0
	for i := at; i < len(text); {
		switch c := text[i]; {
		case c == '"' || c == '\'':
			i = catalog.QuotedEnd(text, i)
			continue
		case strings.HasPrefix(text[i:], "--"):
			if end := strings.IndexByte(text[i:], '\n'); end >= 0 {
				i += end
			}
		case strings.HasPrefix(text[i:], "/*"):
			if end := strings.Index(text[i:], "*/"); end >= 0 {
				i += end + 1
			}
		case c == '(':
			depth++
		case c == ')':
			depth--
		case deparse.IsWordByte(c):
			start := i
			for i < len(text) && deparse.IsWordByte(text[i]) {
				i++
			}
			if depth == 0 && strings.EqualFold(text[start:i], "as") {
				return i
			}
			continue
		}
		i++
	}
	return at
}

// spellColumns puts the names of tables before columns, and columns in the place of stars. It returns
// what each NATURAL JOIN is USING.
func (d *Planner) spellColumns(sel *ast.SelectStmt, splices *[]deparse.Splice) (natural [][]string) {
	put := func(ref any, at, end int, format string) {
		if list := d.names.Options.Spelled[ref]; len(list) > 0 {
			*splices = append(*splices, deparse.Splice{At: at, End: end, Text: fmt.Sprintf(format, strings.Join(list, ", "))})
		}
	}
	deparse.VisitNodes(sel, func(node any) bool {
		switch n := node.(type) {
		case *ast.SelectStmt:
			if len(n.Targets) == 1 && n.Targets[0].At == ast.NoPos {
				put(n.Targets[0].Value, n.Pos(), n.Pos()+len("TABLE"), "SELECT %s FROM ")
			}
		case *ast.JoinExpr:
			if n.Natural {
				natural = append(natural, d.names.Options.Spelled[n])
			}
		case *ast.ColumnRef:
			switch {
			case n.At == ast.NoPos:
			case n.Star:
				put(n, n.Pos(), n.Pos()+strings.IndexByte(d.names.SQL[n.Pos():], '*')+1, " %s ")
			default:
				put(n, n.Pos(), deparse.NameEnd(d.names.SQL, n.Pos()), " %s ")
			}
		}
		return true
	})
	return natural
}

// viewDependencies returns the columns of the direct relations that q uses, and those that it reads of
// the rows which functions give.
func viewDependencies(cat *catalog.Catalog, q *tree.Query, direct map[uint32]bool) []catalog.ViewDependency {
	seen := map[catalog.ViewDependency]bool{}
	used := map[uint32]bool{}
	var consumed []tree.Expr
	tree.WalkQuery(q, func(x tree.Expr) bool {
		if consumed = append(consumed, consumedRows(x)...); slices.Contains(consumed, x) {
			return false
		} else if v, ok := x.(*tree.Var); ok {
			if c := &v.Entry.Columns[v.Col]; direct[c.Relation] {
				seen[catalog.ViewDependency{Relation: c.Relation, Column: c.Num}] = true
				used[c.Relation] = true
			} else if dep, ok := attributeOfFunction(cat, v); ok {
				seen[dep] = true
			}
		}
		return true
	})
	var list []catalog.ViewDependency
	for dep := range seen { // in any order: sorted below
		list = append(list, dep)
	}
	for oid := range direct { // in any order: sorted below
		if !used[oid] {
			list = append(list, catalog.ViewDependency{Relation: oid})
		}
	}
	slices.SortFunc(list, func(a, b catalog.ViewDependency) int {
		if a.Relation != b.Relation {
			return int(a.Relation) - int(b.Relation)
		}
		return int(a.Column) - int(b.Column)
	})
	return list
}

// consumedRows returns the whole rows among the operands of x, if they end there, as in to_json(t). Such a row has whichever
// columns there are. Of any other some query may read a field.
func consumedRows(x tree.Expr) (rows []tree.Expr) {
	if _, field := x.(*tree.FieldSelect); field || types.IsRow(x.Type()) || types.IsRow(types.ElemOf(x.Type())) {
		return nil
	}
	for i := 0; x.Operand(i) != nil; i++ {
		if row, ok := (*x.Operand(i)).(*tree.Row); ok && row.Whole {
			rows = append(rows, row)
		}
	}
	return rows
}

// settleLiterals replaces literals by texts that mean the same to every reader, and later: dates and
// times whatever TimeZone and DateStyle, values of enums and relations by their numbers. It adds the
// tables and sequences among these to direct.
func (d *Planner) settleLiterals(sel *ast.SelectStmt, read []analyze.Literal, direct map[uint32]bool) (splices []deparse.Splice) {
	written := deparse.QueryLiterals(sel)
	for _, l := range read {
		c, own := l.Value, written[l.Value.Pos]
		if own == nil || own.Text != l.Text {
			continue // of another view
		}
		oid, cast := c.OID, ""
		switch {
		case types.IsDeclared(oid):
			cast = "::" + catalog.TypeMark(oid)
		case types.IsTextSearchName(oid) && c.Val.Int64() >= int64(catalog.FirstUserOID):
			cast = "::" + types.FormatType(oid, -1)
		case oid == types.RegclassOID:
			oid, cast = types.OidOID, "::regclass"
			if r := d.names.Catalog.RelationByOID(uint32(c.Val.Int64())); r != nil && (r.Stored() || r.Sequence != nil) {
				direct[r.OID] = true
			}
		case !slices.Contains([]types.OID{types.DateOID, types.TimestampOID, types.TimestamptzOID, types.IntervalOID}, oid):
			continue
		}
		text := quote.Literal(string(types.AppendText(nil, oid, -1, c.Val, types.DefaultEnv()))) + cast
		splices = append(splices, deparse.Splice{At: c.Pos, End: deparse.LiteralEnd(d.names.SQL, c.Pos), Text: text})
	}
	return splices
}

// attributeOfFunction returns the attribute that a column is, if it comes from a function in FROM that gives rows of a table or a
// composite type.
func attributeOfFunction(cat *catalog.Catalog, v *tree.Var) (dep catalog.ViewDependency, ok bool) {
	if v.Entry.Function == nil {
		return dep, false
	}
	at := v.Col
	for _, x := range v.Entry.Function.Calls {
		call, ok := x.(*tree.Call)
		if !ok {
			at--
			continue
		}
		if call.Fn.Called() && at >= 0 {
			if r := cat.Composite(cat.Function(uint32(call.Fn.OID)).ResultType); r != nil && at < len(r.LiveColumns()) {
				return catalog.ViewDependency{Relation: r.OID, Column: r.LiveColumns()[at].Num}, true
			}
		}
		at -= len(tree.FunctionColumns(call, ""))
	}
	return dep, false
}
