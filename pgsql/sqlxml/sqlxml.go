// Package sqlxml makes typed expressions of XMLELEMENT and its kin.
// https://www.postgresql.org/docs/15/functions-xml.html
package sqlxml

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"polyreme/pgsql/coerce"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Builder builds those of one place in a statement.
type Builder struct {
	*coerce.Coercer
	Operand func(ast.Expr) tree.Expr
}

func call(result types.OID, sql string, args ...tree.Expr) tree.Expr {
	return &tree.Template{Base: tree.Typed(result, -1, -1), SQL: sql, Args: args}
}

func text(s string) tree.Expr {
	return &tree.Const{Base: tree.Typed(types.TextOID, -1, -1), Val: types.TextValue(s)}
}

func concat(parts ...tree.Expr) tree.Expr {
	if parts == nil {
		return call(types.XMLOID, "NULL")
	}
	return call(types.XMLOID, "xmlconcat2($*)", parts...)
}

// as analyzes an argument that must have a type.
func (b Builder) as(oid types.OID, e ast.Expr, of string) tree.Expr {
	x := b.Operand(e)
	y, ok := b.CoerceTo(x, oid, -1, typeconv.Assignment, x.Position())
	if !ok {
		b.Failf(x.Position(), pgerr.DatatypeMismatch, "argument of %s must be type %s, not type %s", of, b.TypeText(oid), b.TypeText(x.Type()))
	}
	return y
}

// Expr builds an expression.
func (b Builder) Expr(e *ast.XMLExpr) tree.Expr {
	var parts []tree.Expr
	switch e.Op {
	case ast.XMLElement:
		return b.element(e)
	case ast.XMLParse:
		return call(types.XMLOID, fmt.Sprintf("xml_parse($1, %t)", e.Document), b.as(types.TextOID, e.Args[0], "XMLPARSE"))
	case ast.XMLIsDocument:
		return call(types.BoolOID, "xml_formed($1, 1)", b.as(types.XMLOID, e.Args[0], "IS DOCUMENT"))
	case ast.XMLRoot:
		return call(types.XMLOID, "xml_root($1, ifnull($2, ''), $3)", b.as(types.XMLOID, e.Args[0], "XMLROOT"), b.as(types.TextOID, e.Args[1], "XMLROOT"), text(e.Option))
	case ast.XMLPI:
		if strings.EqualFold(e.Name, "xml") {
			b.Fail(-1, pgerr.New(pgerr.SyntaxError, "invalid XML processing instruction").WithDetail("XML processing instruction target name cannot be \"%s\".", e.Name))
		} else if e.Args == nil {
			return concat(text("<?" + escaped(e.Name, false) + "?>"))
		}
		return call(types.XMLOID, "xml_pi($1, $2)", text(escaped(e.Name, false)), b.as(types.TextOID, e.Args[0], "XMLPI"))
	}
	for _, arg := range e.Args {
		parts = append(parts, b.as(types.XMLOID, arg, "XMLCONCAT"))
	}
	for _, t := range e.NamedArgs { // of XMLFOREST
		name := b.name(t, "element")
		parts = append(parts, b.between("<"+name+">", t.Value, "</"+name+">"))
	}
	return concat(parts...)
}

// between is a value between two texts, or NULL.
func (b Builder) between(before string, value ast.Expr, after string) tree.Expr {
	return call(types.XMLOID, fmt.Sprintf("($1 || xml_value(@2, $2, %t) || $3)", after == `"`), text(before), b.ResolveUnknown(b.Operand(value)), text(after))
}

func (b Builder) element(e *ast.XMLExpr) tree.Expr {
	var attributes, content []tree.Expr
	seen := map[string]bool{}
	for _, t := range e.NamedArgs {
		name := b.name(t, "attribute")
		if seen[name] {
			b.Failf(t.Pos(), pgerr.SyntaxError, "XML attribute name \"%s\" appears more than once", name)
		}
		seen[name], attributes = true, append(attributes, b.between(" "+name+`="`, t.Value, `"`))
	}
	for _, arg := range e.Args {
		content = append(content, b.between("", arg, ""))
	}
	return call(types.XMLOID, "xml_element($*)", text(escaped(e.Name, false)), concat(attributes...), concat(content...))
}

func (b Builder) name(t ast.ResTarget, of string) string {
	if t.Name != "" {
		return escaped(t.Name, false)
	} else if _, ok := t.Value.(*ast.ColumnRef); !ok {
		b.Failf(t.Pos(), pgerr.SyntaxError, "unnamed XML %s value must be a column reference", of)
	}
	return escaped(ast.ColumnName(t.Value), true)
}

// escaped makes a name of XML of an identifier; fully, one that says nothing about namespaces. (SQL/XML:2008, 9.1)
func escaped(name string, fully bool) string {
	var out []byte
	for i, c := range name {
		allowed := unicode.IsLetter(c) || c == '_' || i > 0 && (unicode.IsDigit(c) || c == '.' || c == '-' || c == ':' && !fully)
		if !allowed || strings.HasPrefix(name[i:], "_x") || fully && i == 0 && strings.HasPrefix(strings.ToLower(name), "xml") {
			out = fmt.Appendf(out, "_x%04X_", c)
		} else {
			out = utf8.AppendRune(out, c)
		}
	}
	return string(out)
}

// Serialize builds XMLSERIALIZE.
func (b Builder) Serialize(e *ast.XMLSerialize) tree.Expr {
	sql := "($1)"
	if e.Document {
		sql = "xml_document($1)"
	}
	oid, typmod := b.TypeName(e.Type)
	x, ok := b.CoerceTo(call(types.TextOID, sql, b.as(types.XMLOID, e.X, "XMLSERIALIZE")), oid, typmod, typeconv.Implicit, -1)
	if !ok {
		b.Failf(e.Pos(), pgerr.CannotCoerce, "cannot cast XMLSERIALIZE result to %s", b.TypeText(oid))
	}
	return x
}
