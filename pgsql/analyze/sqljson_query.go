package analyze

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// JSON_EXISTS, JSON_QUERY and JSON_VALUE, also as the columns of JSON_TABLE.
// https://www.postgresql.org/docs/18/functions-json.html#SQLJSON-QUERY-FUNCTIONS

// jsonAsking is one of them in the making. The first operands of its template are the item, the path and the variables.
type jsonAsking struct {
	jsonCall
	column string // of JSON_TABLE, or ""
	result tree.Column
	how    builtin.JSONQuery
	x      *tree.Template
}

// queryFunction analyzes a call, given its item and its path.
func (c jsonCall) queryFunction(e *ast.FuncCall, args []tree.Expr) tree.Expr {
	item, variables := c.formatted(args[0], formatOf(e.Args[0]), types.JSONBOID), c.variables()
	q := c.ask("", item, c.path(args[1], variables), passing(variables))
	if q.x.Words[0], q.x.Words[1] = c.word()+"(", ", "; c.name != ast.JSONExists {
		q.x.Words[3] = c.returningWords(q.result) + q.x.Words[3]
	}
	q.say(")")
	return q.value()
}

// path makes a path of an expression, which is given some variables. A constant one is printed without its type.
func (c jsonCall) path(x tree.Expr, variables []tree.Target) tree.Expr {
	path, ok := c.CoerceTo(x, types.JsonpathOID, -1, typeconv.Explicit, x.Position())
	if !ok {
		c.failf(x.Position(), pgerr.DatatypeMismatch, "JSON path expression must be of type jsonpath, not of type %s", c.names.TypeText(x.Type()))
	}
	k, ok := path.(*tree.Const)
	if !ok || k.Val.IsNull() {
		return &tree.Template{Base: tree.Typed(types.JsonpathOID, -1, x.Position()), SQL: "($1)", Args: []tree.Expr{path}, Words: []string{"", ""}, Stable: true}
	}
	literal := withoutType(k)
	parsed, err := types.ParsePath(k.Val.Bytes, nil)
	c.names.Check(k.Pos, err)
	given := map[string]types.OID{}
	for _, v := range slices.Backward(variables) { // the first of a name counts
		given[v.Name] = v.X.Type()
	}
	literal.Stable = parsed.Mutable(given)
	return literal
}

// variables analyzes PASSING.
func (c jsonCall) variables() (all []tree.Target) {
	if len(c.Passing) > jsonArgsMax {
		c.failf(c.pos, pgerr.TooManyArguments, "cannot pass more than %d arguments to %s", jsonArgsMax, c.word())
	}
	for _, t := range c.Passing {
		x := c.ResolveUnknown(c.expr(c.s, withoutFormat(t.Value)))
		if format := formatOf(t.Value); format != nil {
			x = c.formatted(x, format, 0)
		}
		all = append(all, tree.Target{Name: t.Name, X: x})
	}
	return all
}

// passing is the value that has all variables, and is printed as the clause.
func passing(variables []tree.Target) *tree.Template {
	x := &tree.Template{Base: tree.Typed(types.ByteaOID, -1, -1), SQL: "x''", Words: []string{""}, Clause: true, Shows: true, Lax: true}
	names := ""
	for i, v := range variables {
		x.Words[i] += [...]string{" PASSING ", ", "}[min(i, 1)]
		x.Args, x.Words, names = append(x.Args, v.X), append(x.Words, " AS "+catalog.QuoteIdent(v.Name)), names+v.Name+"\x00"
		isMoment := typeconv.Category(v.X.Type()) == 'D' && v.X.Type() != types.TimestamptzOID // which no setting changes
		x.Stable = x.Stable || !isMoment && !hasOneJSON(v.X.Type())
	}
	if variables != nil {
		x.SQL = fmt.Sprintf("sql_json_passing(x'%x',@*)", names)
	}
	return x
}

// ask builds the call. Its words are only those of the clauses after RETURNING.
func (c jsonCall) ask(column string, item, path, variables tree.Expr) *jsonAsking {
	q := &jsonAsking{jsonCall: c, column: column}
	q.readClauses()
	q.x = &tree.Template{Base: tree.Typed(q.result.OID, q.result.Typmod, c.pos), Args: []tree.Expr{item, path, variables}, Words: make([]string, 4), Lax: true}
	q.x.Stable = !typeconv.Immutable(types.TextOID, q.result.OID)
	if c.name == ast.JSONQuery {
		q.say(" " + cmp.Or(c.Wrapper, "WITHOUT") + " WRAPPER " + cmp.Or(c.Quotes, "KEEP") + " QUOTES")
	}
	onEmpty, onError := q.behavior(c.OnEmpty, "ON EMPTY", builtin.JSONErrorOnEmpty), q.behavior(c.OnError, "ON ERROR", builtin.JSONErrorOnError)
	if c.name != ast.JSONExists {
		onEmpty = q.tested(onEmpty, c.OnEmpty, "ON EMPTY")
	}
	q.compute(onEmpty, q.tested(onError, c.OnError, "ON ERROR"))
	return q
}

// value is the call with the tests of the domains in its result.
func (q *jsonAsking) value() tree.Expr {
	if q.result.Domain == 0 && types.IsDeclared(q.result.OID) {
		return q.checkedAs(q.returned(q.x, q.result), 0)
	}
	return q.returned(q.x, q.result)
}

// say adds words at the end.
func (q *jsonAsking) say(words string) { q.x.Words[len(q.x.Words)-1] += words }

// readClauses sets the type of the result and what the function is to do.
func (q *jsonAsking) readClauses() {
	switch q.name {
	case ast.JSONExists:
		q.how, q.result = builtin.JSONExists, q.resultType(types.BoolOID)
	case ast.JSONValue:
		if q.TypeFormat != nil {
			q.failf(q.TypeFormat.Pos(), pgerr.SyntaxError, "cannot specify FORMAT JSON in RETURNING clause of JSON_VALUE()")
		}
		q.how, q.result = builtin.JSONValue, q.resultType(types.TextOID)
	default:
		q.how = map[string]builtin.JSONQuery{"WITH CONDITIONAL": builtin.JSONConditionalWrapper, "WITH UNCONDITIONAL": builtin.JSONWrapper}[q.Wrapper]
		if q.Quotes == "OMIT" && q.how != 0 {
			q.failf(q.pos, pgerr.SyntaxError, "SQL/JSON QUOTES behavior must not be specified when WITH WRAPPER is used")
		} else if q.Quotes == "OMIT" {
			q.how = builtin.JSONOmitQuotes
		}
		q.result = q.resultType(types.JSONBOID)
	}
}

// jsonBehaviors are what each function allows ON EMPTY and ON ERROR, the usual one first, and how messages call these and its columns.
var jsonBehaviors = map[string]struct {
	allowed       []string
	list, columns string
}{
	ast.JSONExists: {[]string{"FALSE", "ERROR", "TRUE", "UNKNOWN"}, "ERROR, TRUE, FALSE, or UNKNOWN", "EXISTS columns"},
	ast.JSONValue:  {[]string{"NULL", "ERROR", "DEFAULT"}, "ERROR, NULL, or DEFAULT expression", "scalar columns"},
	ast.JSONQuery: {
		[]string{"NULL", "ERROR", "EMPTY ARRAY", "EMPTY OBJECT", "DEFAULT"},
		"ERROR, NULL, EMPTY ARRAY, EMPTY OBJECT, or DEFAULT expression",
		"formatted columns",
	},
}

// behavior analyzes the clause ON EMPTY or ON ERROR, which may be nil. It returns the SQL of its value, "" where that is NULL.
func (q *jsonAsking) behavior(b *ast.JSONBehavior, when string, raises builtin.JSONQuery) string {
	rule := jsonBehaviors[q.name]
	if b == nil && (q.name != ast.JSONExists || raises == builtin.JSONErrorOnEmpty) {
		return ""
	}
	b = cmp.Or(b, &ast.JSONBehavior{Kind: rule.allowed[0]})
	switch at := slices.Index(rule.allowed, b.Kind); {
	case at < 0 && q.column == "":
		q.fail(b.Pos(), pgerr.New(pgerr.SyntaxError, "invalid %s behavior", when).WithDetail("Only %s is allowed in %s for %s().", rule.list, when, q.word()))
	case at < 0:
		q.fail(b.Pos(), pgerr.New(pgerr.SyntaxError, "invalid %s behavior for column \"%s\"", when, q.column).
			WithDetail("Only %s is allowed in %s for %s.", rule.list, when, rule.columns))
	case b.Default != nil:
		q.say(" DEFAULT ")
		q.x.Args, q.x.Words = append(q.x.Args, q.defaultValue(b.Default)), append(q.x.Words, " "+when)
		return "$" + strconv.Itoa(len(q.x.Args))
	case at > 0:
		q.say(" " + b.Kind + " " + when)
	}
	switch truth := q.result.OID == types.BoolOID || q.result.OID == types.Int4OID; {
	case b.Kind == "ERROR":
		q.how |= raises
	case b.Kind == "FALSE" && truth && q.result.Domain == 0:
		q.how |= builtin.JSONFalseOnError
	case (b.Kind == "TRUE" || b.Kind == "FALSE") && truth:
		return strconv.Itoa(b2i(b.Kind == "TRUE"))
	case b.Kind != "NULL" && b.Kind != "UNKNOWN":
		text := map[string]string{"TRUE": "true", "FALSE": "false", "EMPTY ARRAY": "[]", "EMPTY OBJECT": "{}"}[b.Kind]
		return fmt.Sprintf("sql_json_behavior(0,%d,%d,'%s',%s)", q.result.OID, q.result.Typmod, text, q.behaviorName(b, when))
	}
	return ""
}

// behaviorName is the literal by which errors call the value of a clause, which may be nil.
func (q *jsonAsking) behaviorName(b *ast.JSONBehavior, when string) string {
	return "'" + when + " expression (" + cmp.Or(b, &ast.JSONBehavior{Kind: jsonBehaviors[q.name].allowed[0]}).Kind + ")'"
}

// tested has the value that behavior has returned for a clause fail where the domain of the result refuses it.
func (q *jsonAsking) tested(sql string, b *ast.JSONBehavior, when string) string {
	if q.result.Domain == 0 || q.prints || q.how&builtin.JSONErrorOnError != 0 || b != nil && b.Kind == "ERROR" {
		return sql
	}
	value := cmp.Or(sql, "NULL")
	valid := q.belongsTo(&tree.Template{Base: q.x.Base, SQL: "(" + value + ")", Args: slices.Clone(q.x.Args), Lax: true}, q.result.Domain)
	if valid == nil {
		return sql
	}
	q.x.Args = append(q.x.Args, valid)
	return fmt.Sprintf("iif($%d,%s,sql_json_unfit(%s))", len(q.x.Args), value, q.behaviorName(b, when))
}

// defaultValue analyzes the expression of DEFAULT. (transformJsonBehavior)
func (q *jsonAsking) defaultValue(e ast.Expr) tree.Expr {
	x := q.expr(q.s, e)
	if !isConstantOrCall(x) && setWithin(q.s, x) == nil {
		q.failf(x.Position(), pgerr.DatatypeMismatch, "can only specify a constant, non-aggregate function, or operator expression for DEFAULT")
	} else if setWithin(q.s, x) != nil {
		q.failf(x.Position(), pgerr.DatatypeMismatch, "DEFAULT expression must not return a set")
	} else if tree.Contains(x, func(y tree.Expr) bool { v, ok := y.(*tree.Var); return ok && v.Entry.Owner == &q.s.Level }) {
		q.failf(x.Position(), pgerr.DatatypeMismatch, "DEFAULT expression must not contain column references")
	}
	how, t := typeconv.Explicit, q.result
	q.checkDefaultCollation(x)
	if cast, ok := x.(*tree.Checked); ok && t.Domain != 0 && tree.DomainOf(x) == t.Domain && !q.prints { // tested has the same tests
		x = *cast.Operand(0)
	}
	if category := typeconv.Category(t.OID); category == 'S' || category == 'V' {
		how = typeconv.Assignment
	}
	if x.Type() == types.JSONBOID && t.OID != types.JSONBOID {
		sql := fmt.Sprintf("sql_json_convert(%d,%d,%d,$1)", q.how&builtin.JSONOmitQuotes, t.OID, t.Typmod)
		return &tree.Template{Base: tree.Typed(t.OID, t.Typmod, x.Position()), SQL: sql, Args: []tree.Expr{x}, Words: []string{"", ""}}
	}
	y, ok := q.CoerceTo(x, t.OID, t.Typmod, how, x.Position())
	if name := q.names.FullTypeText(cmp.Or(t.Domain, t.OID), types.TypmodUnknown); !ok {
		q.fail(x.Position(), pgerr.New(pgerr.CannotCoerce, "cannot cast behavior expression of type %s to %s", q.names.TypeText(x.Type()), name).
			WithHint("You will need to explicitly cast the expression to type %s.", name))
	}
	return y
}

// checkDefaultCollation refuses an expression of DEFAULT that has another collation than the type of the result.
func (q *jsonAsking) checkDefaultCollation(x tree.Expr) {
	cat, wanted := q.names.Catalog, catalog.TypeCollation(q.result.OID)
	if domain := cat.Domain(q.result.Domain); domain != nil {
		wanted = domain[0].Collation
	}
	if own := q.Collations().Of(x).AsColumn().OID; x.Type() != types.UnknownOID && own != 0 && wanted != 0 && own != wanted {
		q.fail(x.Position(), pgerr.New(pgerr.CollationMismatch, "collation of DEFAULT expression conflicts with RETURNING clause").
			WithDetail("\"%s\" versus \"%s\"", cat.CollationName(own), cat.CollationName(wanted)))
	}
}

// isConstantOrCall is ValidJsonBehaviorDefaultExpr.
func isConstantOrCall(x tree.Expr) bool {
	switch x := x.(type) {
	case *tree.Const, *tree.Call, *tree.Op:
		return true
	case *tree.Cast, *tree.Checked, *tree.Collate:
		return isConstantOrCall(*x.Operand(0))
	}
	return false
}

// compute writes the SQL of the call, given that of the values ON EMPTY and ON ERROR.
func (q *jsonAsking) compute(onEmpty, onError string) {
	call := func(how builtin.JSONQuery) string {
		return fmt.Sprintf("sql_json_query(%d,%d,%d,x'%x',$1,$2,$3)", how, q.result.OID, q.result.Typmod, q.column)
	}
	asked := call(q.how | builtin.JSONDeferred)
	found := "sql_json_result(" + asked + ")"
	if valid := q.meetsDomain(call(q.how)); valid != nil {
		q.x.Args = append(q.x.Args, valid)
		found = fmt.Sprintf("iif($%d,%s,%s)", len(q.x.Args), found, cmp.Or(onError, "NULL"))
	} else if onEmpty == "" && onError == "" {
		q.x.SQL = call(q.how)
		return
	}
	q.x.SQL = fmt.Sprintf("(CASE sql_json_outcome(%s) WHEN %d THEN %s WHEN %d THEN %s WHEN %d THEN %s END)",
		asked, builtin.JSONFound, found, builtin.JSONEmpty, cmp.Or(onEmpty, "NULL"), builtin.JSONFailed, cmp.Or(onError, "NULL"))
}

// meetsDomain is the condition that the value of a call passes the tests of its domain. It is nil where ON ERROR has no use for that.
func (q *jsonAsking) meetsDomain(call string) tree.Expr {
	if q.result.Domain == 0 || q.prints || q.how&builtin.JSONErrorOnError != 0 {
		return nil
	}
	return q.belongsTo(&tree.Template{Base: q.x.Base, SQL: call, Args: slices.Clone(q.x.Args[:3]), Lax: true}, q.result.Domain)
}
