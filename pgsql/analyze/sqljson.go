package analyze

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The constructors of SQL/JSON, and IS JSON. Each becomes a template that has both the call of a support function and the words that
// definitions show. https://www.postgresql.org/docs/18/functions-json.html#FUNCTIONS-JSON-CREATION-TABLE

// jsonArgsMax is how many arguments a constructor may have.
const jsonArgsMax = 400

// jsonCall is a call of SQL/JSON under analysis.
type jsonCall struct {
	*Analyzer
	*ast.JSONClauses
	s    *Scope
	pos  int
	name string // in small letters
}

// sqlJSON analyzes a call. args are its arguments without their FORMAT clauses.
func (a *Analyzer) sqlJSON(s *Scope, e *ast.FuncCall, args []tree.Expr) tree.Expr {
	c := jsonCall{a, cmp.Or(e.JSON, &ast.JSONClauses{}), s, e.Pos(), e.Name[0]}
	if len(args) > jsonArgsMax {
		a.failf(c.pos, pgerr.TooManyArguments, "cannot pass more than %d arguments to %s", jsonArgsMax, c.word())
	}
	for i := range args {
		if key, is := args[i].(*tree.Const); is && c.Pairs && i%2 == 0 && key.OID == types.UnknownOID && !key.Val.IsNull() {
			args[i] = withoutType(a.ResolveUnknown(key).(*tree.Const))
		} else if i == 0 || c.name != ast.JSONValue && c.name != ast.JSONQuery && c.name != ast.JSONExists { // a path gets a type of its own
			args[i] = a.ResolveUnknown(args[i])
		}
	}
	switch c.name {
	case ast.JSONTable:
		a.failf(c.pos, pgerr.SyntaxError, "JSON_TABLE is allowed only as an item of FROM")
	case ast.JSONValue, ast.JSONQuery, ast.JSONExists:
		return c.queryFunction(e, args)
	case ast.JSONParse:
		return c.parse(args[0], formatOf(e.Args[0]))
	case ast.JSONSerialize:
		return c.serialize(args[0], formatOf(e.Args[0]))
	case ast.JSONScalar:
		x := c.worded(types.JSONOID, builtin.Functions("to_json")[0].SQL, args[0], "")
		x.Shows, x.Stable = true, !hasOneJSON(args[0].Type())
		return x
	}
	if c.JSONClauses.Query != nil {
		return c.arrayOfQuery()
	}
	for i := range args {
		if format := formatOf(e.Args[i]); format != nil {
			args[i] = c.formatted(args[i], format, 0)
		}
	}
	if c.name == ast.JSONArrayAgg || c.name == ast.JSONObjectAgg {
		return c.aggregate(e, args)
	}
	return c.construct(args)
}

// withoutType returns a constant text that is printed without its type.
func withoutType(k *tree.Const) *tree.Template {
	return &tree.Template{Base: k.Base, SQL: "($1)", Clause: true, Args: []tree.Expr{k}, Words: []string{"'" + strings.ReplaceAll(string(k.Val.Bytes), "'", "''") + "'"}}
}

// word is the name of the function as it is printed.
func (c jsonCall) word() string { return strings.ToUpper(c.name) }

func formatOf(e ast.Expr) *ast.JSONFormat {
	format, _ := e.(*ast.JSONFormat)
	return format
}

func withoutFormat(e ast.Expr) ast.Expr {
	if format := formatOf(e); format != nil {
		return format.X
	}
	return e
}

func isJSON(oid types.OID) bool   { return oid == types.JSONOID || oid == types.JSONBOID }
func isString(oid types.OID) bool { return typeconv.Category(oid) == 'S' }

// hasOneJSON tells whether the values of a type become the same JSON under all settings. (to_json_is_immutable)
func hasOneJSON(oid types.OID) bool {
	return !types.IsRow(oid) && types.ElemOf(oid) == 0 && typeconv.Category(oid) != 'D' && (isJSON(oid) || typeconv.Immutable(oid, types.TextOID))
}

// worded is a call with one argument, which some clauses follow.
func (c jsonCall) worded(result types.OID, sql string, arg tree.Expr, clauses string) *tree.Template {
	return &tree.Template{Base: tree.Typed(result, -1, c.pos), SQL: sql, Args: []tree.Expr{arg}, Words: []string{c.word() + "(", clauses + ")"}, Lax: true}
}

// converted returns the SQL that casts a value, also between JSON and its bytes.
func (a *Analyzer) converted(sql string, from, to types.OID, typmod int32, how typeconv.Context, pos int) string {
	switch {
	case from == to:
		return sql
	case from == types.ByteaOID:
		return a.converted("sql_json_decode("+sql+")", types.TextOID, to, typmod, how, pos)
	case to == types.ByteaOID:
		return "sql_json_encode(" + sql + ")"
	}
	_, allowed := a.CoerceTo(&tree.Template{Base: tree.Typed(from, -1, -1)}, to, -1, how, -1)
	cast, ok := builtin.CastSQL(from, to, typmod, how == typeconv.Explicit, sql)
	if !allowed || !ok {
		a.failf(pos, pgerr.CannotCoerce, "cannot cast type %s to %s", a.names.TypeText(from), a.names.TypeText(to))
	}
	return cast
}

// formatted reads a text as JSON. to is the type that it has to get, or 0 for json unless it is jsonb. (transformJsonValueExpr)
func (c jsonCall) formatted(x tree.Expr, format *ast.JSONFormat, to types.OID) tree.Expr {
	from := x.Type()
	switch {
	case format != nil && format.Encoding != "" && from != types.ByteaOID:
		c.failf(format.Pos(), pgerr.DatatypeMismatch, "JSON ENCODING clause is only allowed for bytea input type")
	case isJSON(from) && cmp.Or(to, from) == from:
		return x
	case from == types.ByteaOID && format == nil && to == types.JSONBOID:
		c.failf(x.Position(), pgerr.CannotCoerce, "cannot cast type bytea to jsonb")
	case to != 0, from == types.ByteaOID, isString(from):
	case format == nil:
		c.failf(x.Position(), pgerr.DatatypeMismatch, "cannot use non-string types with implicit FORMAT JSON clause")
	default:
		c.failf(format.Pos(), pgerr.DatatypeMismatch, "cannot use non-string types with explicit FORMAT JSON clause")
	}
	c.checkEncoding(format)
	to = cmp.Or(to, types.JSONOID)
	sql := "(" + c.converted("$1", from, to, -1, typeconv.Explicit, x.Position()) + ")"
	return &tree.Template{Base: tree.Typed(to, -1, x.Position()), SQL: sql, Args: []tree.Expr{x}, Words: []string{"", format.Words()}}
}

func (c jsonCall) checkEncoding(format *ast.JSONFormat) {
	if format != nil && format.Encoding != "" && format.Encoding != "UTF8" {
		c.fail(format.Pos(), pgerr.New(pgerr.FeatureNotSupported, "unsupported JSON encoding").WithHint("Only UTF8 JSON encoding is supported."))
	}
}

// resultType returns the type of RETURNING or of a column, or else the usual one. (transformJsonOutput)
func (c jsonCall) resultType(usual types.OID) (t tree.Column) {
	if c.Type == nil {
		return tree.Column{OID: usual, Typmod: -1}
	} else if c.Type.SetOf {
		c.failf(-1, pgerr.FeatureNotSupported, "returning SETOF types is not supported in SQL/JSON functions")
	}
	if t.OID, t.Typmod, t.Domain = c.names.ValueType(c.Type); types.ByOID(t.OID).Kind == 'p' {
		c.failf(-1, pgerr.FeatureNotSupported, "returning pseudo-types is not supported in SQL/JSON functions")
	}
	switch format := c.TypeFormat; {
	case format == nil:
	case c.name == ast.JSONQuery && t.OID != types.ByteaOID && !isJSON(t.OID) && !isString(t.OID):
		c.failf(format.Pos(), pgerr.FeatureNotSupported, "cannot use JSON format with non-string output types")
	case format.Encoding != "" && t.OID != types.ByteaOID:
		c.failf(format.Pos(), pgerr.FeatureNotSupported, "cannot set JSON encoding for non-bytea output types")
	}
	c.checkEncoding(c.TypeFormat)
	return t
}

// returningWords is the clause RETURNING.
func (c jsonCall) returningWords(t tree.Column) string {
	if t.OID == types.JSONBOID { // where FORMAT JSON is not the usual one
		return " RETURNING " + tree.TypeWord + c.TypeFormat.Words()
	}
	return " RETURNING " + tree.TypeWord
}

// returned makes x, whose SQL gives the type that it has so far, one of a result type.
func (c jsonCall) returned(x *tree.Template, t tree.Column) tree.Expr {
	if x.OID != t.OID {
		x.SQL = c.converted(x.SQL, x.OID, t.OID, t.Typmod, typeconv.Assignment, c.pos)
	}
	x.OID, x.Typmod, x.Written = t.OID, t.Typmod, cmp.Or(t.Domain, t.OID)
	if t.Domain == 0 {
		return x
	}
	checked := c.checkedDomain(x, t.Domain, c.pos).(*tree.Checked)
	checked.Result = true
	return checked
}

// building returns what the clauses of a constructor say, and their words.
func (c jsonCall) building(args []tree.Expr) (how builtin.JSONBuild, t tree.Column, words string) {
	if t = c.resultType(types.JSONOID); c.Type == nil && slices.ContainsFunc(args, func(x tree.Expr) bool { return x.Type() == types.JSONBOID }) {
		t.OID = types.JSONBOID
	}
	if t.OID == types.JSONBOID && t.Domain == 0 && c.TypeFormat == nil {
		how |= builtin.JSONBinary
	}
	usual := "NULL"
	if c.name == ast.JSONArray || c.name == ast.JSONArrayAgg {
		usual = "ABSENT"
	}
	onNull := cmp.Or(c.OnNull, usual)
	if onNull == "ABSENT" {
		how |= builtin.JSONAbsent
	}
	if onNull != usual {
		words = " " + onNull + " ON NULL"
	}
	if c.Unique == "WITH" {
		how, words = how|builtin.JSONUnique, words+" WITH UNIQUE KEYS"
	}
	return how, t, words + c.returningWords(t)
}

func builtType(how builtin.JSONBuild) types.OID {
	if how&builtin.JSONBinary != 0 {
		return types.JSONBOID
	}
	return types.JSONOID
}

// construct is JSON_OBJECT or JSON_ARRAY of values.
func (c jsonCall) construct(args []tree.Expr) tree.Expr {
	how, t, clauses := c.building(args)
	x := &tree.Template{Base: tree.Typed(builtType(how), -1, c.pos), Args: args, Words: []string{c.word() + "("}, Shows: true, Lax: true}
	if x.SQL = fmt.Sprintf("sql_%s(%d,@*)", c.name, how); args == nil {
		x.SQL = fmt.Sprintf("sql_%s(%d)", c.name, how)
	}
	for i, arg := range args {
		between := ", "
		if i == len(args)-1 {
			between = ""
		} else if c.Pairs && i%2 == 0 {
			between = " : "
		}
		x.Words, x.Stable = append(x.Words, between), x.Stable || !hasOneJSON(arg.Type())
	}
	x.Words[len(args)] += clauses + ")"
	return c.returned(x, t)
}

// aggregate is JSON_OBJECTAGG or JSON_ARRAYAGG: a call of json_agg or one of its kin.
func (c jsonCall) aggregate(e *ast.FuncCall, args []tree.Expr) tree.Expr {
	how, t, clauses := c.building(args)
	name := types.ByOID(builtType(how)).Name
	if c.Pairs {
		name += "_object"
	}
	if name += "_agg"; how&builtin.JSONUnique != 0 {
		name += "_unique"
	}
	if how&builtin.JSONAbsent != 0 {
		name += "_strict"
	}
	call := *e
	call.Name = []string{"pg_catalog", name}
	found, _ := c.names.Function(&call, rowTypes(args), nil)
	var x tree.Expr
	if written := (&tree.JSONAggregate{Clauses: clauses, Type: cmp.Or(t.Domain, t.OID), Typmod: t.Typmod}); e.Over != nil {
		x = c.windowCall(c.s, &call, found, args)
		x.(*tree.WindowCall).JSON = written
	} else {
		x = c.aggregateCall(c.s, &call, found, args, nil)
		x.(*tree.Aggregate).JSON = written
	}
	if x.Type() == t.OID && t.Domain == 0 {
		return x
	}
	return c.returned(&tree.Template{Base: tree.Typed(x.Type(), -1, c.pos), SQL: "($1)", Args: []tree.Expr{x}, Words: []string{"", ""}}, t)
}

// arrayOfQuery is JSON_ARRAY(query), which means (SELECT JSON_ARRAYAGG(q.a) FROM (query) q(a)).
func (c jsonCall) arrayOfQuery() tree.Expr {
	at := ast.At(c.pos)
	if q := c.JSONClauses.Query; q.Op == ast.SetOpNone && q.Values == nil && len(q.Targets) == 0 {
		c.failf(c.pos, pgerr.SyntaxError, "subquery must return only one column")
	}
	var column ast.Expr = &ast.ColumnRef{At: at, Names: []string{"q", "a"}}
	if c.Format != nil {
		column = &ast.JSONFormat{At: c.Format.At, X: column, Encoding: c.Format.Encoding}
	}
	all := &ast.FuncCall{At: at, Name: []string{ast.JSONArrayAgg}, Args: []ast.Expr{column}, JSON: &ast.JSONClauses{Type: c.Type, TypeFormat: c.TypeFormat}}
	x := c.expr(c.s, &ast.SubLink{At: at, Kind: ast.ExprSubLink, Query: &ast.SelectStmt{
		Targets: []ast.ResTarget{{At: at, Value: all}},
		From:    []ast.TableExpr{&ast.RangeSubselect{At: at, Query: c.JSONClauses.Query, Alias: &ast.Alias{At: at, Name: "q", Columns: []string{"a"}}}},
	}})
	if rows := tree.Leaves(x.(*tree.SubLink).Query.From...)[0]; len(rows.Query.Visible()) != 1 {
		c.failf(c.pos, pgerr.SyntaxError, "subquery must return only one column")
	}
	return x
}

// parse is JSON().
func (c jsonCall) parse(x tree.Expr, format *ast.JSONFormat) tree.Expr {
	if c.Unique != "WITH" {
		return c.worded(types.JSONOID, "($1)", c.formatted(x, format, types.JSONOID), "")
	} else if x.Type() != types.ByteaOID && !isString(x.Type()) {
		c.failf(c.pos, pgerr.DatatypeMismatch, "cannot use non-string types with WITH UNIQUE KEYS clause")
	}
	return c.worded(types.JSONOID, "sql_json_unique($1)", c.formatted(x, format, types.JSONOID), " WITH UNIQUE KEYS")
}

// serialize is JSON_SERIALIZE.
func (c jsonCall) serialize(x tree.Expr, format *ast.JSONFormat) tree.Expr {
	x = c.formatted(x, format, 0)
	t := c.resultType(types.TextOID)
	if t.OID != types.ByteaOID && !isString(t.OID) {
		c.fail(-1, pgerr.New(pgerr.DatatypeMismatch, "cannot use type %s in RETURNING clause of JSON_SERIALIZE()", c.names.TypeText(cmp.Or(t.Domain, t.OID))).
			WithHint("Try returning a string type or bytea."))
	}
	return c.returned(c.worded(x.Type(), "($1)", x, c.returningWords(t)), t)
}

// jsonTest is IS JSON.
func (a *Analyzer) jsonTest(s *Scope, e *ast.JSONTest) tree.Expr {
	x, text := a.ResolveUnknown(a.expr(s, e.X)), "$1"
	switch oid := x.Type(); {
	case oid == types.ByteaOID:
		text = "sql_json_decode($1)"
	case isString(oid):
		a.converted("$1", oid, types.TextOID, -1, typeconv.Implicit, x.Position()) // for its error
		x = a.coerceCommon(x, types.TextOID, "IS JSON")
	case !isJSON(oid):
		a.failf(-1, pgerr.DatatypeMismatch, "cannot use type %s in IS JSON predicate", a.names.TypeText(oid))
	}
	sql := fmt.Sprintf("sql_json_is(%s,'%s',%d)", text, strings.ToLower(e.Kind), b2i(e.Unique))
	return &tree.Template{Base: tree.TypedBool(e.Pos()), SQL: sql, Args: []tree.Expr{x}, Words: []string{"", e.Words()}, Postfix: true}
}
