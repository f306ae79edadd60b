package sqlitefile

import (
	"fmt"
	"strings"

	"polyreme/pgsql/parse/ast"
)

// printer writes an expression that PostgreSQL has printed in SQLite's SQL, as far as it means the same there.
type printer struct {
	relation *relation
	err      error // the first thing that does not
}

func (r *relation) translate(e ast.Expr) (string, error) {
	p := &printer{relation: r}
	sql := p.expr(e, equated)
	return sql, p.err
}

// operatorClasses has what each operator asks of its operands. Division is not here: SQLite stores 5.0 as an integer.
var operatorClasses = map[string]class{
	"=": equated, "<>": equated, "<": ordered, "<=": ordered, ">": ordered, ">=": ordered, "||": ordered, "+": counted, "-": counted, "*": counted,
}

// sqliteFunctions are those of PostgreSQL's that SQLite has, with their names there.
var sqliteFunctions = map[string]string{
	"abs": "abs", "length": "length", "char_length": "length", "lower": "lower", "upper": "upper", "btrim": "trim", "ltrim": "ltrim",
	"rtrim": "rtrim", "replace": "replace", "strpos": "instr",
}

// castClasses has the types to which a cast changes nothing for SQLite, with what it asks of the value.
var castClasses = map[string]class{"text": ordered, "varchar": ordered, "int8": counted, "numeric": counted, "float8": counted}

// expr needs no more parentheses. Its columns must be of a class.
func (p *printer) expr(e ast.Expr, needs class) string {
	switch e := e.(type) {
	case *ast.Const:
		if e.Kind != ast.ConstBitString {
			return constText(e)
		}
	case *ast.ColumnRef:
		if a := p.relation.attribute(strings.Join(e.Names, ".")); a != nil && a.form.class >= needs {
			return ident(a.name)
		}
	case *ast.TypeCast:
		return p.cast(e, needs)
	case *ast.NotExpr:
		return "(NOT " + p.expr(e.X, equated) + ")"
	case *ast.BoolExpr:
		return "(" + p.list(e.Args, equated, map[ast.BoolOp]string{ast.And: " AND ", ast.Or: " OR "}[e.Op]) + ")"
	case *ast.NullTest:
		return "(" + p.expr(e.X, equated) + map[bool]string{false: " IS NULL)", true: " IS NOT NULL)"}[e.Not]
	case *ast.DistinctExpr:
		return "(" + p.list([]ast.Expr{e.Left, e.Right}, equated, map[bool]string{false: " IS NOT ", true: " IS "}[e.Not]) + ")"
	case *ast.CoalesceExpr:
		return "coalesce(" + p.list(e.Args, needs, ", ") + ", NULL)"
	case *ast.BinaryExpr:
		if class, ok := operatorClasses[e.Op.Name]; ok && e.Op.Schema == nil {
			return "(" + p.list([]ast.Expr{e.Left, e.Right}, class, " "+e.Op.Name+" ") + ")"
		}
	case *ast.ScalarArrayExpr:
		if in := map[bool]string{false: "=", true: "<>"}[e.All]; e.Op.Is(in) && elements(e.Right) != nil {
			return "(" + p.expr(e.Left, equated) + map[bool]string{false: " IN (", true: " NOT IN ("}[e.All] + p.list(elements(e.Right), equated, ", ") + "))"
		}
	case *ast.FuncCall:
		if name := sqliteFunctions[strings.TrimPrefix(strings.Join(e.Name, "."), "pg_catalog.")]; name != "" {
			return name + "(" + p.list(e.Args, ordered, ", ") + ")"
		}
	}
	return p.refuse(e)
}

func (p *printer) refuse(e ast.Expr) string {
	if p.err == nil {
		p.err = fmt.Errorf("there is no translation for %s", ast.String(e))
	}
	return ""
}

func (p *printer) list(all []ast.Expr, needs class, between string) string {
	texts := make([]string, len(all))
	for i, e := range all {
		texts[i] = p.expr(e, needs)
	}
	return strings.Join(texts, between)
}

// elements are those of ARRAY[…], or nil.
func elements(e ast.Expr) []ast.Expr {
	switch e := e.(type) {
	case *ast.TypeCast:
		return elements(e.X)
	case *ast.ArrayExpr:
		return e.Elems
	}
	return nil
}

func constText(k *ast.Const) string {
	switch k.Kind {
	case ast.ConstNull:
		return "NULL"
	case ast.ConstString:
		return literal(k.Text)
	case ast.ConstNumeric:
		return "(" + k.Text + ")"
	}
	return fmt.Sprint(k.Int)
}

// cast writes a literal of a type in the form that the rows have.
func (p *printer) cast(e *ast.TypeCast, needs class) string {
	typ := e.Type.Names[len(e.Type.Names)-1] + strings.Repeat("[]", len(e.Type.ArrayBounds))
	k, constant := e.X.(*ast.Const)
	if !constant {
		if class, ok := castClasses[typ]; ok && e.Type.Typmods == nil {
			return p.expr(e.X, max(needs, class))
		}
		return p.refuse(e)
	}
	if k.Kind != ast.ConstString {
		return p.expr(k, needs)
	}
	switch typ {
	case "int2", "int4", "int8", "numeric", "float4", "float8":
		if v, fits := numericValue([]byte(k.Text)); fits && !strings.Contains(k.Text, "Infinity") {
			return "(" + string(appendNumber(nil, v)) + ")"
		}
		return p.refuse(e)
	case "bytea":
		v, _ := blobValue([]byte(k.Text))
		return fmt.Sprintf("x'%x'", v.Bytes)
	case "timestamptz":
		v, _ := momentValue([]byte(k.Text))
		return literal(string(v.Bytes))
	}
	return literal(k.Text)
}
