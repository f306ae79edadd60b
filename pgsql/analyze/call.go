package analyze

import (
	"slices"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// call analyzes a function call of any kind.
func (a *Analyzer) call(s *Scope, e *ast.FuncCall) tree.Expr {
	if spelled := overCatalogRows(e); spelled != nil {
		return a.expr(s, spelled)
	}
	args, names, special := a.argsOrSpecial(s, e)
	if special != nil {
		return special
	}
	var ordered []tree.SortKey
	if e.WithinGroup {
		// The aggregated arguments follow the direct ones in resolution.
		ordered = a.aggregateOrder(s, e.OrderBy)
		for _, k := range ordered {
			args = append(args, k.X)
		}
	}
	c, args, cast := a.resolveCall(e, args, names)
	if cast != nil {
		return cast
	}
	switch {
	case e.Over != nil:
		return a.collatedAggregate(c.Fn, a.windowCall(s, e, c, args))
	case c.Fn.Kind == 'a':
		return a.collatedAggregate(c.Fn, a.aggregateCall(s, e, c, args, ordered))
	}
	name := e.Name[len(e.Name)-1]
	x := withForm(a.buildCallForm(c, name, args, e.Variadic, e.Pos()), e, c, names)
	if call, ok := x.(*tree.Call); ok && !c.Fn.Called() && !a.prints && (s.Query != nil || !a.names.Options.ChangesSchema) {
		a.readCatalog(call)
	}
	if call, ok := x.(*tree.Call); ok && a.sent && a.names.Views == 0 && s.Query != nil && !c.Fn.Called() {
		a.checkConstants(call)
	}
	if call, ok := x.(*tree.Call); ok && c.Fn.Source == "satisfies_hash_partition" && !a.prints && (s.Query != nil || !a.sent || a.names.Views > 0) {
		a.hashPartitionArgs(call, a.sent && a.names.Views == 0)
	}
	if call, ok := x.(*tree.Call); ok && c.Fn.Later && name == "pg_input_is_valid" && !a.prints && s.clause < InDefault {
		return a.validForDomain(call)
	}
	if c.Fn.ReturnsSet {
		a.errorInfoForDomain(x)
		a.called(c.Fn)
		return a.populated(x, nullIfStrict(x, a.setCall(s, e, x)))
	}
	return a.populated(x, x)
}

// nullIfStrict makes the row of a strict function NULL where an argument is the constant NULL. Its table has a row of NULLs then.
func nullIfStrict(call, result tree.Expr) tree.Expr {
	f, _ := call.(*tree.Call)
	if row, ok := result.(*tree.Row); ok && f != nil && f.Fn.OneRow && f.Fn.Strict && slices.ContainsFunc(f.Args, tree.IsNull) {
		row.Column = &tree.Const{Base: row.Base}
	}
	return result
}

// argsOrSpecial is callArgs, but analyzes the whole call where that is one of SQL/JSON or merge_action(). Their names are no key words: a
// function that takes the arguments goes first.
func (a *Analyzer) argsOrSpecial(s *Scope, e *ast.FuncCall) (args []tree.Expr, names []string, special tree.Expr) {
	json, later := e.FitsJSON(), a.names.Catalog.Level.Has(level.Refusals)
	if e.JSON != nil && !json {
		a.failf(e.Pos(), pgerr.SyntaxError, "%s is not an aggregate function", strings.ToUpper(e.Name[0]))
	} else if e.JSON != nil || json && len(e.Args) > callArgsMax {
		for _, x := range e.Args {
			args = append(args, a.expr(s, withoutFormat(x)))
		}
		return nil, nil, a.sqlJSON(s, e, args)
	}
	switch args, names = a.callArgs(s, e); {
	case json && len(args) == len(e.Args) && (e.Name[0] != ast.JSONParse || args[0].Type() == types.ByteaOID || later) && !a.names.Takes(e, rowTypes(args)...):
		special = a.sqlJSON(s, e, args) // at level 15, json(x) of another type is a cast
	case later && len(args) == 0 && len(e.Name) == 1 && slices.Contains([]string{ast.JSONParse, ast.JSONScalar, ast.JSONSerialize}, e.Name[0]) && !a.names.Takes(e):
		a.failf(e.Pos()+len(e.Name[0])+1, pgerr.SyntaxError, "syntax error at or near \")\"")
	case len(args) == 0 && len(e.Name) == 1 && e.Name[0] == "merge_action" && !e.Star && e.Over == nil && e.Filter == nil && !a.names.Takes(e):
		special = a.mergeAction(s, e.Pos())
	}
	return args, names, special
}

func rowTypes(xs []tree.Expr) []types.OID {
	all := make([]types.OID, len(xs))
	for i, x := range xs {
		all[i] = tree.RowType(x)
	}
	return all
}

// withForm notes in a call what only its printing needs.
func withForm(x tree.Expr, e *ast.FuncCall, c *typeconv.Candidate, names []string) tree.Expr {
	if call, ok := x.(*tree.Call); ok {
		if call.Form = e.Form; len(names) > 0 && len(c.Order) >= len(e.Args) {
			call.Notation = &tree.Notation{Places: c.Order[:len(e.Args)], Names: names}
		}
	}
	return x
}

// fieldByCall is name(row) as a way to say (row).name, or nil. A function that takes the row goes first.
func (a *Analyzer) fieldByCall(e *ast.FuncCall, args []tree.Expr) tree.Expr {
	if len(args) != 1 || len(e.Name) != 1 || e.Over != nil || !types.IsRow(args[0].Type()) {
		return nil
	}
	row, ok := a.fields(args[0])
	if !ok || !slices.Contains(row.Names, e.Name[0]) || a.names.Takes(e, tree.RowType(args[0])) {
		return nil
	}
	return a.field(row, e.Name[0], e.Pos())
}

// callArgsMax is how many arguments a call may have.
const callArgsMax = 100

// callArgs analyzes the arguments and the names of the named ones.
func (a *Analyzer) callArgs(s *Scope, e *ast.FuncCall) (args []tree.Expr, names []string) {
	if len(e.Args) > callArgsMax {
		a.failf(e.Pos(), pgerr.TooManyArguments, "cannot pass more than %d arguments to a function", callArgsMax)
	}
	for _, arg := range e.Args {
		if n, ok := arg.(*ast.NamedArg); ok {
			for _, other := range names {
				if other == n.Name {
					a.failf(n.Pos(), pgerr.SyntaxError, "argument name \"%s\" used more than once", n.Name)
				}
			}
			names = append(names, n.Name)
			args = append(args, a.expr(s, n.X))
			continue
		}
		if len(names) > 0 {
			a.failf(arg.Pos(), pgerr.SyntaxError, "positional argument cannot follow named argument")
		}
		if ref, ok := arg.(*ast.ColumnRef); ok && ref.Star {
			row := a.wholeRowRef(s, ref)
			args = append(args, row)
			continue
		}
		x := a.expr(s, arg)
		if p, ok := x.(*tree.Param); ok && p.OID == types.VoidOID {
			continue // JDBC's {? = call f(?)} declares its result as a parameter of type void
		}
		args = append(args, x)
	}
	return args, names
}

// resolveCall finds the function that a call names, and puts the arguments in its
// order. A call that is a cast in disguise gives the cast instead.
func (a *Analyzer) resolveCall(e *ast.FuncCall, args []tree.Expr, names []string) (c *typeconv.Candidate, ordered []tree.Expr, cast tree.Expr) {
	in := rowTypes(args)
	if x := a.fieldByCall(e, args); x != nil {
		return nil, nil, x
	}
	c, to := a.names.Function(e, in, names)
	if domain := a.names.Catalog.Domain(to); domain != nil {
		base, typmod := domain.Base()
		return nil, nil, a.checkedDomain(a.castExplicit(args[0], base, typmod, e.Pos()), to, e.Pos())
	} else if to != 0 {
		return nil, nil, a.castExplicit(args[0], to, -1, e.Pos())
	}
	if c.Fn.Kind == 'p' {
		a.fail(e.Pos(), pgerr.New(pgerr.WrongObjectType, "%s is a procedure", typeconv.CallSignature(e.Name, in, names, a.names.TypeText)).
			WithHint("To call a procedure, use CALL."))
	}
	a.names.CheckCallForm(e, c.Fn)
	if len(names) > 0 {
		args = reorder(c, args)
	}
	return c, args, nil
}

// callByField is x.name as a way to say name(x), or nil. Without a scope the function cannot return a set.
func (a *Analyzer) callByField(s *Scope, x tree.Expr, name string, pos int) tree.Expr {
	call := &ast.FuncCall{At: ast.NoPos, Name: []string{name}}
	if !a.names.Takes(call, tree.RowType(x)) {
		return nil
	}
	c, _ := a.names.Function(call, []types.OID{tree.RowType(x)}, nil)
	if c == nil || c.Fn.Kind != 'f' || c.Fn.ReturnsSet && s == nil {
		return nil
	}
	a.FieldCalls = true
	x = a.buildCall(c, name, []tree.Expr{x}, pos)
	if c.Fn.ReturnsSet {
		a.called(c.Fn)
		return a.setCall(s, call, x)
	}
	return x
}

// reorder puts named arguments in the order of the parameters; places to be
// filled by defaults are nil.
func reorder(c *typeconv.Candidate, args []tree.Expr) []tree.Expr {
	out := make([]tree.Expr, len(c.Fn.Args))
	for i, at := range c.Order {
		out[at] = args[i]
	}
	c.Args = c.Fn.Args
	return out
}

func (a *Analyzer) buildCall(c *typeconv.Candidate, name string, args []tree.Expr, pos int) tree.Expr {
	return a.buildCallForm(c, name, args, false, pos)
}

// buildCallForm coerces the arguments, fills in defaults, gathers variadic ones
// and makes the node.
func (a *Analyzer) buildCallForm(c *typeconv.Candidate, name string, args []tree.Expr, variadic bool, pos int) tree.Expr {
	fn := c.Fn
	a.checkFunction(fn, name, pos)
	if variadic && args[len(args)-1] != nil {
		last := args[len(args)-1]
		if t := last.Type(); t != types.UnknownOID && types.ElemOf(t) == 0 {
			a.failf(last.Position(), pgerr.DatatypeMismatch, "VARIADIC argument must be an array")
		}
	}
	given := len(args)
	for given > 0 && args[given-1] == nil {
		given--
	}
	args, result := a.coerceArgs(c, args, pos)
	if fn.Called() {
		return a.declaredCall(&tree.Call{Base: tree.Typed(result, -1, pos), Fn: a.calledWith(lookup.Actual(fn, args), args), Args: args, Name: name, Defaults: max(0, len(args)-given)})
	}
	if a.called(fn); pos >= 0 { // else nobody has written it, as for an identity
		a.names.PermitCall(fn, args)
	}
	if f := a.names.Catalog.Function(uint32(fn.OID)); f != nil && fn.Extension != "" {
		a.checkArguments(f, args)
	}
	switch fn.Name {
	case "pg_typeof":
		if domain := tree.DomainOf(args[0]); domain != 0 {
			return &tree.Const{Base: tree.Typed(result, -1, pos), Val: types.IntValue(int64(domain))}
		}
	case "pg_collation_for":
		if !a.prints && (tree.Collatable(args[0].Type()) || args[0].Type() == types.UnknownOID) {
			return a.collationFor(args[0], pos)
		}
	case "array_length":
		if _, stored := args[0].(*tree.Var); stored && types.ElemOf(args[0].Type()) == types.AclitemOID {
			fn = new(*fn) // PostgreSQL's catalogs keep a list without privileges as one dimension of length 0, which psql asks for
			fn.SQL = "coalesce(" + fn.SQL + ", CASE WHEN $1 IS NOT NULL AND $2 = 1 THEN 0 END)"
		}
	case "set_config":
		a.names.Common.Configures = true
	case "currval":
		a.names.IsTemporarySequence(args[0])
	case "nextval", "setval":
		if !a.names.IsTemporarySequence(args[0]) {
			a.names.MarkKeptSequence(args[0])
		}
	}
	return &tree.Call{Base: tree.Typed(result, -1, pos), Fn: a.collatedCall(fn, args), Args: args, Variadic: variadic, Name: name, Defaults: max(0, len(args)-given)}
}

func (a *Analyzer) checkFunction(fn *builtin.Function, name string, pos int) {
	if !fn.Implemented() {
		a.names.Require(acl.Execute, catalog.PgProcOID, uint32(fn.OID))
		a.fail(pos, pgerr.Unsupported("function %s is not supported", fn.Signature()))
	}
}

// coerceArgs makes the arguments what the function declares and returns the
// actual result type.
func (a *Analyzer) coerceArgs(c *typeconv.Candidate, args []tree.Expr, pos int) ([]tree.Expr, types.OID) {
	fn := c.Fn
	given := len(args)
	declared := c.Args
	args = a.fillDefaults(fn, args, pos)
	if len(args) > len(declared) {
		declared = append(append([]types.OID{}, declared...), fn.Args[given:]...)
	}
	in := make([]types.OID, len(args))
	for i, x := range args {
		in[i] = x.Type()
	}
	actual, result := a.names.ResolveGenerics(in, declared, fn.Result, pos)
	f := a.names.Catalog.Function(uint32(fn.OID))
	for i := range args {
		if actual[i] == types.AnyOID {
			if fn.Name != "pg_typeof" && fn.Name != "pg_collation_for" { // which tell that a literal is unknown
				args[i] = a.ResolveUnknown(args[i])
			}
			continue
		}
		if f != nil && i < len(f.ArgTypes) && (c.Variadic == 0 || i < len(f.ArgTypes)-1) && a.names.Catalog.Domain(f.ArgTypes[i]) != nil {
			a.inferDomain(args[i], f.ArgTypes[i])
		}
		if f != nil && len(f.ArgTypes) == len(args) && types.IsComposite(a.names.Catalog.BaseType(f.ArgTypes[i])) {
			if args[i] = a.coerceOperand(args[i], a.names.Catalog.BaseType(f.ArgTypes[i]), args[i].Position()); types.IsComposite(f.ArgTypes[i]) {
				args[i], _ = a.fields(args[i])
			}
			continue
		}
		if row := withRowType(args[i]); row != nil && fn.Extension != "" && actual[i] == types.RecordOID {
			args[i] = row // of a NULL only the type has the fields
			continue
		}
		args[i] = a.coerceOperand(args[i], actual[i], args[i].Position())
		if f == nil || i >= len(f.ArgTypes) || a.names.Catalog.Domain(f.ArgTypes[i]) == nil {
			args[i] = a.asBase(args[i], declared[i])
		}
	}
	if c.Variadic > 0 {
		args = a.gatherVariadic(c, args, pos)
	}
	return args, result
}

// withRowType returns a value of a composite type, without the cast to record that texts of format 5 have; nil for other values.
func withRowType(x tree.Expr) tree.Expr {
	if cast, ok := x.(*tree.Cast); ok && cast.OID == types.RecordOID {
		x = cast.X
	}
	if !types.IsComposite(x.Type()) {
		return nil
	}
	return x
}

// gatherVariadic makes one array of the last arguments.
func (a *Analyzer) gatherVariadic(c *typeconv.Candidate, args []tree.Expr, pos int) []tree.Expr {
	fixed := len(args) - c.Variadic
	rest := args[fixed:]
	elem := rest[0].Type()
	array := &tree.Array{Base: tree.Typed(a.names.ArrayType(elem, pos), -1, pos), Elem: elem, Elems: append([]tree.Expr{}, rest...)}
	return append(append([]tree.Expr{}, args[:fixed]...), array)
}

// fillDefaults adds the expressions of arguments that were left out.
func (a *Analyzer) fillDefaults(fn *builtin.Function, args []tree.Expr, pos int) []tree.Expr {
	if len(fn.Defaults) == 0 {
		return args
	}
	first := len(fn.Args) - len(fn.Defaults)
	for len(args) < len(fn.Args) && len(args) >= first {
		args = append(args, nil)
	}
	for i, x := range args {
		if x == nil {
			args[i] = a.CatalogExpr(&Scope{}, fn.Defaults[i-first])
			if !typeconv.IsPolymorphic(fn.Args[i]) && args[i].Type() != types.UnknownOID { // it is assigned to the parameter
				if y, ok := a.CoerceTo(args[i], fn.Args[i], -1, typeconv.Assignment, -1); ok {
					args[i] = y
				}
			}
		}
	}
	return args
}

// CatalogPath is the search path of stored text.
var CatalogPath = lookup.CatalogPath

// CatalogExpr analyzes an expression that is stored as text: a default, a check,
// an index expression. Positions in it mean nothing to the client.
func (a *Analyzer) CatalogExpr(s *Scope, text string) tree.Expr {
	e, err := parse.ParseExpr(text)
	if err != nil {
		a.fail(-1, pgerr.New(pgerr.InternalError, "stored expression %q does not parse: %v", text, err))
	}
	var x tree.Expr
	a.stored(func() { x = a.expr(s, e) })
	return x
}

// stored has a text of the catalog analyzed: names in it are qualified, and nobody's variables.
func (a *Analyzer) stored(analyze func()) {
	body, from := a.body, a.names.Turn(lookup.Text{SQL: a.names.SQL, Views: a.names.Views + 1, SearchPath: CatalogPath, Checker: a.names.Checker})
	a.body = nil
	analyze()
	a.body = body
	a.names.Turn(from)
}

// valueFunction is CURRENT_DATE and its kin.
func (a *Analyzer) valueFunction(s *Scope, e *ast.SQLValueFunction) tree.Expr {
	now := func(oid types.OID) tree.Expr {
		x := a.callNamed("now", nil, e.Pos())
		mod := int32(min(e.Precision, builtin.TimePrecisionMax))
		if e.Precision > builtin.TimePrecisionMax {
			reduced := builtin.PrecisionReduced(oid, int(e.Precision))
			a.names.Warning(reduced.Code, "%s", reduced.Message)
		}
		y, _ := a.CoerceTo(x, oid, mod, typeconv.Explicit, e.Pos())
		return y
	}
	switch e.Kind {
	case ast.CurrentDate:
		return now(types.DateOID)
	case ast.CurrentTime:
		return now(types.TimetzOID)
	case ast.CurrentTimestamp:
		return now(types.TimestamptzOID)
	case ast.LocalTime:
		return now(types.TimeOID)
	case ast.LocalTimestamp:
		return now(types.TimestampOID)
	case ast.SessionUser:
		return a.callNamed("session_user", nil, e.Pos())
	case ast.CurrentCatalog:
		return a.callNamed("current_database", nil, e.Pos())
	case ast.CurrentSchema:
		return a.callNamed("current_schema", nil, e.Pos())
	}
	return a.callNamed("current_user", nil, e.Pos())
}
