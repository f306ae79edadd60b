package analyze

import (
	"regexp"
	"slices"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// A function in SQL whose body is one SELECT becomes part of the statement that calls it. Nobody
// runs it then: it works wherever expressions do, in constraints and indexes, too, and on every
// node. All others are called (builtin.FunctionCaller).

// body is the function whose body is being analyzed.
type body struct {
	of    *catalog.Function
	names []string    // of the arguments
	args  []tree.Expr // of the call
	// collation is that of the arguments, 0 for the default.
	collation uint32
	rows      bool // the arguments themselves stand in the body, which is an item of FROM
	around    *body
}

const (
	bodyDepthMax = 50   // bodies in bodies
	bodiesMax    = 1000 // in a statement
	// nestedMax is from how many bodies on those within others are called, unless an index may need them.
	nestedMax = 16
)

// declaredCall completes the call of a function that a schema declares.
func (a *Analyzer) declaredCall(x *tree.Call) tree.Expr {
	f := a.names.Catalog.Function(uint32(x.Fn.OID))
	a.checkArguments(f, x.Args)
	if x.Fn.ReturnsSet {
		return x // its place decides
	}
	if base := a.names.Catalog.BaseType(f.ResultType); base != f.ResultType && types.IsComposite(base) {
		x.OID = base
	} else {
		a.inlineBody(x)
	}
	if x.Body == nil {
		a.called(x.Fn)
	}
	if f.ResultType != f.Result && a.names.Catalog.Domain(f.ResultType) != nil {
		checked := a.checkedDomain(x, f.ResultType, x.Pos).(*tree.Checked)
		checked.Result = true
		return checked
	}
	return x
}

// declaredFunction returns the function of a call, if a schema declares it. The call may be nil.
func (a *Analyzer) declaredFunction(x *tree.Call) *catalog.Function {
	if x == nil || !x.Fn.Called() {
		return nil
	}
	return a.names.Catalog.Function(uint32(x.Fn.OID))
}

// called notes what a call of a function does.
func (a *Analyzer) called(fn *builtin.Function) {
	if fn.Volatility == 'v' {
		a.names.MarkVolatile()
		a.operands.calls++
	} else if fn.ReadsByCall() {
		a.names.Does(effect.ReadsByCalls)
		a.operands.calls++
	}
	a.names.Does(fn.Effects)
	a.names.Found.LooksUpNames = a.names.Found.LooksUpNames || fn.LooksUpName()
}

// inlineBody gives a call of a function in SQL its body, if that can be part of the statement.
func (a *Analyzer) inlineBody(x *tree.Call) {
	f := a.names.Catalog.Function(uint32(x.Fn.OID))
	if x.Fn.ReturnsSet || f.ResultType == types.VoidOID || f.ResultType == types.RecordOID {
		return
	}
	sel := a.onlySelect(f)
	if sel == nil {
		return
	}
	undo := a.names.Tentatively()
	q := a.tryBodyQuery(&body{of: f, args: x.Args, collation: x.Fn.Collation}, sel)
	if q == nil {
		return
	}
	if columns := q.Visible(); len(columns) == 1 && tree.Inlinable(q) {
		x.Body = a.bodyResult(f, q, x.OID)
		sees := (f.Volatility == 'v' || a.names.Options.ScansNewest) && tree.ReadsTable(x.Body, nil) // It needs a snapshot of its own.
		if tree.Separable(x) && !sees {
			x.Strict = f.Strict && !tree.NullWith(x.Body, len(x.Args))
			return
		}
		x.Body = nil
	}
	undo()
}

// asksForPath finds what looks at the search path while a body runs. Taken into a statement, it would see the caller's.
var asksForPath = regexp.MustCompile(`(?i)search_path|current_schema|to_reg|_is_visible`)

// hasRoomFor tells whether the statement may take in one more body. Bodies that call each other several times multiply, although a run may need few of them.
func (a *Analyzer) hasRoomFor(f *catalog.Function) bool {
	immutable := func(f *catalog.Function) bool { return f.Volatility == 'i' }
	if len(a.within) < 2 || !a.sent || a.names.Options.ChangesSchema || immutable(f) || slices.ContainsFunc(a.within, immutable) {
		return a.inlined <= bodiesMax
	}
	return a.inlined <= nestedMax
}

// onlySelect returns the query that a function consists of, nil if it is not one, or runs with
// settings of its own.
func (a *Analyzer) onlySelect(f *catalog.Function) *ast.SelectStmt {
	if slices.Contains(a.within, f) || len(a.within) > bodyDepthMax {
		return nil // it calls itself
	}
	own := slices.ContainsFunc(f.Config, func(item string) bool {
		return !strings.HasPrefix(item, "search_path=") || asksForPath.MatchString(f.Body)
	})
	if f.Language != "sql" || f.Procedure() || own || f.Definer && f.Owner != a.names.Role().OID || a.prints || !a.hasRoomFor(f) {
		return nil
	}
	stmts, err := parse.Parse(f.Body)
	if err != nil || len(stmts) != 1 {
		return nil
	}
	sel, ok := stmts[0].Stmt.(*ast.SelectStmt)
	if !ok || sel.Into != nil || len(sel.Locking) > 0 || sel.With.Changes() {
		return nil
	}
	return sel
}

// bodyQuery analyzes the query of a function as one of the user's, with the names that it sees.
func (a *Analyzer) bodyQuery(b *body, sel *ast.SelectStmt) *tree.Query {
	b.names, b.around = lookup.InputNames(b.of.Function), a.body
	path, recursive := a.path, a.recursive
	if own := lookup.SearchPath(b.of, a.names.Options.User, catalog.OwnTemporary(path)); own != nil {
		a.path = a.names.Usable(own)
	}
	text := lookup.Text{SQL: b.of.Body, SearchPath: a.path, Variables: b, Source: true}
	if b.of.Atomic {
		text = lookup.BodyText(b.of, b)
	}
	around := a.names.Turn(text)
	a.body, a.recursive, a.within = b, nil, append(a.within, b.of)
	a.inlined++
	defer func() {
		switch r := recover().(type) {
		case nil:
		case *pgerr.Error:
			panic(lookup.InBody(r, b.of))
		default:
			panic(r)
		}
	}()
	q := a.Query(&Scope{}, sel)
	a.names.Turn(around)
	a.path, a.recursive = path, recursive
	a.body, a.within = b.around, a.within[:len(a.within)-1]
	return q
}

// Internal implements lookup.InternalBody.
func (b *body) Internal() bool { return b.of.Internal != "" }

// Variable implements ast.Variables: columns go before arguments.
func (b *body) Variable(names []string) (*ast.Variable, error) {
	if len(names) > 1 && names[0] == b.of.Name {
		if v := b.variable(names[1:]); v != nil {
			return v, nil
		}
	}
	return b.variable(names), nil
}

func (b *body) variable(names []string) *ast.Variable {
	i := slices.Index(b.names, names[0])
	if i < 0 || names[0] == "" {
		return nil
	}
	v := &ast.Variable{Param: i + 1, Name: names[0], Typmod: -1, Conflict: ast.ConflictColumn}
	if len(names) == 1 {
		return v
	}
	row, ok := b.args[i].(*tree.Row)
	if !ok || len(names) > 2 {
		return nil
	}
	field := slices.Index(row.Names, names[1])
	if field < 0 {
		return nil
	}
	v.Param += (field + 1) * fieldParam
	return v
}

// fieldParam times n is added to the number of an argument for its field n.
const fieldParam = 1 << 20

// argument is $n in the body of a function.
func (a *Analyzer) argument(p *ast.ParamRef) tree.Expr {
	n, field := p.Number%fieldParam, p.Number/fieldParam
	if n < 1 || n > len(a.body.args) {
		a.failf(p.Pos(), pgerr.UndefinedParameter, "there is no parameter $%d", p.Number)
	}
	x := a.body.args[n-1]
	row, isRow := x.(*tree.Row)
	if field > 0 {
		x = row.Args[field-1]
	} else if isRow {
		return a.rowArgument(row, n)
	}
	collation := a.body.collation
	if field > 0 {
		collation = a.inputCollation([]tree.Expr{x})
	}
	if collation == 0 && a.body.rows && a.inputCollation([]tree.Expr{x}) != 0 { // it stands there with its own
		collation = catalog.DefaultCollationOID
	}
	switch c := x.(type) {
	case *tree.Const:
		x = &tree.Const{Base: tree.Typed(c.OID, -1, -1), Val: c.Val}
	case *tree.Param:
	default:
		if !a.body.rows {
			x = &tree.Argument{Base: tree.Typed(x.Type(), -1, -1), Num: n, Field: field}
		}
	}
	return a.WithCollation(x, collation)
}

// rowArgument is $n where the call gives a row. If that may be NULL, its fields do not make up its value.
func (a *Analyzer) rowArgument(given *tree.Row, n int) *tree.Row {
	row := &tree.Row{Base: tree.Typed(given.OID, -1, -1), Names: given.Names, Whole: given.Whole}
	for i := range given.Args {
		row.Args = append(row.Args, a.argument(&ast.ParamRef{At: ast.NoPos, Number: n + (i+1)*fieldParam}))
	}
	switch {
	case !given.MayBeNull():
	case a.body.rows:
		row.Column = given
	default:
		row.Column = &tree.Argument{Base: row.Base, Num: n}
	}
	return row
}

// bodyResult makes the first column of the first row the result.
func (a *Analyzer) bodyResult(f *catalog.Function, q *tree.Query, result types.OID) tree.Expr {
	x := q.Visible()[0].X
	if !tree.OnlyComputes(q) {
		q.SingleRow = true // it may have more: the first counts
		x = &tree.SubLink{Base: tree.Typed(x.Type(), x.Mod(), -1), Kind: ast.ExprSubLink, Query: q}
	}
	y, ok := a.CoerceTo(x, result, -1, typeconv.Assignment, -1)
	if !ok {
		a.fail(-1, lookup.InBody(pgerr.New(pgerr.InvalidFunctionDefinition, "return type mismatch in function declared to return %s", a.names.TypeText(f.ResultType)).
			WithDetail("Actual return type is %s.", a.names.TypeText(x.Type())), f))
	}
	return y
}

// recordCall gives the call of a function that returns record the columns that the query defines.
func (a *Analyzer) recordCall(call *tree.Call, columns []ast.ColumnDef) tree.Expr {
	fn := *call.Fn
	fn.AllArgs, fn.ArgNames = slices.Clone(fn.Args), make([]string, len(fn.Args))
	copy(fn.ArgNames, call.Fn.ArgNames)
	fn.ArgModes = strings.Repeat("i", len(fn.Args)) + strings.Repeat("t", len(columns))
	for i := range columns {
		oid, typmod := a.names.TypeName(columns[i].Type)
		fn.Defined = types.AppendRecord(fn.Defined, types.AppendRecordField(nil, types.RecordField{Type: oid, Typmod: typmod}), types.Value{})
		fn.AllArgs, fn.ArgNames = append(fn.AllArgs, oid), append(fn.ArgNames, columns[i].Name)
	}
	if len(columns) == 1 {
		fn.Result = fn.AllArgs[len(fn.Args)]
	}
	fn.ReturnsSet = true
	fn.Declare()
	called := *call
	called.Fn, called.OID, called.Body = &fn, fn.Result, nil
	return &called
}

// rowsOf makes the call of a function in SQL in FROM the query that it consists of, or returns nil.
// columns are those that the function declares.
func (a *Analyzer) rowsOf(call tree.Expr, columns []tree.Column) *tree.Query {
	x, ok := call.(*tree.Call)
	if !ok || !x.Fn.Called() || !x.Fn.ReturnsSet {
		return nil
	}
	f := a.names.Catalog.Function(uint32(x.Fn.OID))
	sel := a.onlySelect(f)
	if sel == nil || x.Fn.Defined != nil || slices.ContainsFunc(x.Args, tree.IsVolatile) || slices.ContainsFunc(x.Args, tree.HasQuery) {
		return nil
	}
	undo := a.names.Tentatively()
	q := a.tryBodyQuery(&body{of: f, args: x.Args, collation: x.Fn.Collation, rows: true}, sel)
	sees := f.Volatility == 'v' && (a.targets != nil || a.names.Found.Effects.Has(effect.Calls)) // what its statement has done so far
	acts := q != nil && f.Volatility == 'v' && tree.QueryContains(q, tree.IsVolatile)            // for all of its rows, however few the caller wants
	if q != nil && !sees && !acts && tree.Inlinable(q) && (f.ReturnsSet || tree.OnlyComputes(q)) && (!f.Strict || tree.NeverNull(x.Args)) {
		if q = a.asDeclared(q, columns); q != nil && fits(q, columns) {
			return q
		}
	}
	undo()
	return nil
}

// fits tells whether a query gives the lengths and scales of some columns. If not, the function has to fit its rows to them.
func fits(q *tree.Query, columns []tree.Column) bool {
	return slices.EqualFunc(q.Visible(), columns, func(t *tree.Target, c tree.Column) bool { return c.Typmod < 0 || t.X.Mod() == c.Typmod })
}

// asDeclared converts the columns of a query to those of its function, nil where that is an error
// which the function has to report.
func (a *Analyzer) asDeclared(q *tree.Query, columns []tree.Column) *tree.Query {
	if slices.EqualFunc(q.Visible(), columns, func(t *tree.Target, c tree.Column) bool { return t.X.Type() == c.OID }) {
		return q
	}
	s := &Scope{}
	around := &tree.Query{Level: &s.Level}
	s.Query = around
	rows := a.QueryEntry(s, q)
	around.From = []tree.FromItem{&tree.FromEntry{Entry: rows}}
	var given []tree.Expr
	for i := range q.Visible() {
		given = append(given, tree.NewVar(rows, i, -1))
	}
	if row, ok := a.fields(given[0]); ok && len(given) == 1 {
		given = row.Args
	}
	if len(given) != len(columns) {
		return nil
	}
	for i := range columns {
		x, ok := a.CoerceTo(given[i], columns[i].OID, -1, typeconv.Assignment, -1)
		if !ok {
			return nil
		}
		around.Targets = append(around.Targets, tree.Target{X: x, Name: columns[i].Name})
	}
	return around
}

// Arguments are the names by which the statements of a function in SQL call its arguments, $1 and so
// on.
func Arguments(f *catalog.Function) ast.Variables {
	return &body{of: f, names: lookup.InputNames(f.Function), args: make([]tree.Expr, len(f.Args))}
}
