package sqlitefile

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
)

// operand is an expression in PostgreSQL's SQL that needs no more parentheses. To SQLite truth is a number.
type operand struct {
	sql     string
	boolean bool
}

var truths = map[string]string{"0": "false", "1": "true", "NULL": "NULL"}

func (o operand) truth() string {
	if o.boolean {
		return o.sql
	} else if truth := truths[o.sql]; truth != "" {
		return truth
	}
	return "(" + o.sql + " <> 0)"
}

func (o operand) value() string {
	if o.boolean {
		return o.sql + "::int"
	}
	return o.sql
}

// alike returns the texts of operands that are compared: all truths if they can be, else all values.
func alike(operands ...operand) []string {
	text := operand.truth
	if !operands[0].boolean || slices.ContainsFunc(operands, func(o operand) bool { return !o.boolean && truths[o.sql] == "" }) {
		text = operand.value
	}
	texts := make([]string, len(operands))
	for i, o := range operands {
		texts[i] = text(o)
	}
	return texts
}

// translator makes PostgreSQL's expression of SQLite's, by precedence climbing. https://sqlite.org/lang_expr.html
type translator struct {
	table *table
	rest  tokens
	err   error // the first thing that it did not know
}

// translate returns an expression over the columns of the table.
func (t *table) translate(expr tokens) (operand, error) {
	x := &translator{table: t}
	o := x.whole(expr)
	return o, x.err
}

// whole translates all of some tokens.
func (x *translator) whole(expr tokens) operand {
	outer := x.rest
	x.rest = expr
	o := x.expr(0)
	if len(x.rest) > 0 {
		x.refuse(x.rest[0])
	}
	x.rest = outer
	return o
}

func (x *translator) list(items tokens) (operands []operand) {
	for _, item := range items.split() {
		operands = append(operands, x.whole(item))
	}
	return operands
}

func (x *translator) refuse(t token) operand {
	if x.err == nil {
		x.err = fmt.Errorf("there is no translation for %s", t.raw)
	}
	x.rest = nil
	return operand{}
}

func (x *translator) next() token {
	t := x.rest.at(0)
	x.rest = x.rest[min(1, len(x.rest)):]
	return t
}

func (x *translator) accept(word string) bool {
	found := x.rest.at(0).is(word)
	if found {
		x.next()
	}
	return found
}

func (x *translator) expect(word string) {
	if !x.accept(word) {
		x.refuse(x.rest.at(0))
	}
}

// levels has SQLite's infix operators, from those that bind least.
var levels = [][]string{
	{"OR"},
	{"AND"},
	notLevel: {},
	{"=", "==", "<>", "!=", "IS", "IN", "LIKE", "BETWEEN", "ISNULL", "NOTNULL", "NOT"},
	{"<", "<=", ">", ">="},
	{"&", "|"},
	{"+", "-"},
	{"*", "/", "%"},
	{"||"},
}

const notLevel = 2 // of the prefix NOT

// expr translates up to the first operator of a lower level.
func (x *translator) expr(lowest int) operand {
	left := x.prefix()
	for {
		level := slices.IndexFunc(levels, func(operators []string) bool { return x.rest.at(0).is(operators...) })
		if level < lowest {
			return left
		}
		left = x.infix(left, x.next(), level+1)
	}
}

// infix translates an operator and its right side, which has operators from a level on.
func (x *translator) infix(left operand, op token, level int) operand {
	condition := func(parts ...string) operand { return operand{"(" + strings.Join(parts, " ") + ")", true} }
	compare := func(op string) operand {
		sides := alike(left, x.expr(level))
		return condition(sides[0], op, sides[1])
	}
	switch name := strings.ToUpper(op.text); name {
	case "OR", "AND":
		return condition(left.truth(), name, x.expr(level).truth())
	case "=", "<>", "!=", "<", "<=", ">", ">=":
		return compare(name)
	case "==":
		return compare("=")
	case "ISNULL", "NOTNULL":
		return condition(left.sql, name)
	case "NULL": // after NOT
		return condition(left.sql, "ISNULL")
	case "NOT":
		return condition("NOT", x.infix(left, x.next(), level).sql)
	case "IS":
		not := x.accept("NOT")
		if x.accept("DISTINCT") {
			x.expect("FROM")
			not = !not
		}
		if next := x.rest.at(0); next.is("NULL", "TRUE", "FALSE") {
			x.next()
			if !next.is("NULL") {
				left.sql = left.truth()
			}
			return condition(left.sql, map[bool]string{false: "IS", true: "IS NOT"}[not], next.text)
		}
		return compare(map[bool]string{false: "IS NOT DISTINCT FROM", true: "IS DISTINCT FROM"}[not])
	case "IN":
		all := alike(append([]operand{left}, x.list(x.next().inner)...)...)
		return condition(all[0], "IN ("+strings.Join(all[1:], ", ")+")")
	case "BETWEEN":
		low := x.expr(level)
		x.expect("AND")
		return condition(left.value(), name, low.value(), "AND", x.expr(level).value())
	case "LIKE":
		pattern, escape := x.expr(level).value(), "''"
		if x.accept("ESCAPE") {
			escape = x.expr(level).value()
		}
		return condition(left.value(), "ILIKE", pattern, "ESCAPE", escape)
	case "/", "%":
		return operand{sql: fmt.Sprintf("(%s %s nullif(%s, 0))", left.value(), name, x.expr(level).value())}
	case "&", "|", "+", "-", "*", "||":
		return operand{sql: fmt.Sprintf("(%s %s %s)", left.value(), name, x.expr(level).value())}
	}
	return x.refuse(op)
}

// functions are those of SQLite's that PostgreSQL has, with their names there.
var functions = map[string]string{
	"abs": "abs", "coalesce": "coalesce", "ifnull": "coalesce", "nullif": "nullif", "round": "round", "length": "length", "lower": "lower",
	"upper": "upper", "trim": "btrim", "ltrim": "ltrim", "rtrim": "rtrim", "replace": "replace", "instr": "strpos",
}

func (x *translator) prefix() operand {
	switch t := x.next(); {
	case t.is("NOT"):
		return operand{"(NOT " + x.expr(notLevel).truth() + ")", true}
	case t.is("-", "+"):
		return operand{sql: "(" + t.text + x.prefix().value() + ")"}
	case t.is("CASE"):
		return x.cases()
	case t.kind == group:
		return x.whole(t.inner)
	case t.kind == word && x.rest.at(0).kind == group:
		if name := functions[fold(t.text)]; name != "" {
			return operand{sql: name + "(" + join(x.list(x.next().inner), operand.value) + ")"}
		}
		return x.refuse(t)
	case (t.kind == word || t.kind == quoted) && x.accept("."): // the name of the table
		return x.prefix()
	case (t.kind == quoted || t.kind == word && !t.is("NULL")) && x.table.column(t.text) != nil:
		c := x.table.column(t.text)
		return operand{ident(c.name), c.reading == asBoolean}
	case t.kind == word && !t.is("NULL", "TRUE", "FALSE"):
		return x.refuse(t)
	default:
		v, ok := constant(tokens{t})
		if !ok {
			return x.refuse(t)
		}
		return operand{sql: constantSQL(v)}
	}
}

// cases translates what follows CASE.
func (x *translator) cases() operand {
	sql, when := "CASE", operand.truth
	if !x.rest.at(0).is("WHEN") {
		sql, when = "CASE "+x.expr(0).value(), operand.value
	}
	for x.accept("WHEN") {
		sql += " WHEN " + when(x.expr(0))
		x.expect("THEN")
		sql += " THEN " + x.expr(0).value()
	}
	if x.accept("ELSE") {
		sql += " ELSE " + x.expr(0).value()
	}
	x.expect("END")
	return operand{sql: "(" + sql + " END)"}
}

// constant returns the value of a literal. SQLite takes a name that is no column's for a text.
func constant(expr tokens) (v types.Value, ok bool) {
	switch t := expr.at(0); {
	case len(expr) == 2 && t.is("-", "+") && expr[1].kind == number:
		return parseNumber(t.text + expr[1].text)
	case len(expr) != 1, t.is("CURRENT_TIME", "CURRENT_DATE", "CURRENT_TIMESTAMP"):
	case t.kind == group:
		return constant(t.inner)
	case t.kind == number:
		return parseNumber(t.text)
	case t.kind == blob:
		b, err := hex.DecodeString(t.text)
		return types.BlobValue(b), err == nil
	case t.is("NULL"):
		return v, true
	case t.is("TRUE", "FALSE"):
		return types.BoolValue(t.is("TRUE")), true
	case t.kind != symbol:
		return types.TextValue(t.text), true
	}
	return v, false
}

func parseNumber(text string) (types.Value, bool) {
	base := 10
	if strings.ContainsAny(text, "xX") {
		base = 0
	}
	if n, err := strconv.ParseInt(text, base, 64); err == nil {
		return types.IntValue(n), true
	}
	f, err := strconv.ParseFloat(text, 64)
	return types.FloatValue(f), err == nil
}

func constantSQL(v types.Value) string {
	text := string(appendRaw(nil, v))
	switch {
	case v.IsNull():
		return "NULL"
	case v.Kind == types.Text:
		return literal(text)
	case v.Kind == types.Blob:
		return fmt.Sprintf(`'\x%x'::bytea`, v.Bytes)
	case v.Kind == types.Float && !strings.ContainsAny(text, ".e"): // it is divided as a float
		return text + ".0"
	}
	return text
}
