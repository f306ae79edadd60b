package analyze

import (
	"fmt"
	"strings"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// This file makes typed expressions of XMLELEMENT and its kin.
// https://www.postgresql.org/docs/15/functions-xml.html

// xmlBuilder builds the XML expressions of one place in a statement.
type xmlBuilder struct {
	*Analyzer
	operand func(ast.Expr) tree.Expr
}

func xmlCall(result types.OID, sql string, args ...tree.Expr) tree.Expr {
	return &tree.Template{Base: tree.Typed(result, -1, -1), SQL: sql, Args: args}
}

func textConst(s string) tree.Expr {
	return &tree.Const{Base: tree.Typed(types.TextOID, -1, -1), Val: types.TextValue(s)}
}

func xmlConcat(parts ...tree.Expr) tree.Expr {
	if parts == nil {
		return xmlCall(types.XMLOID, "NULL")
	}
	return xmlCall(types.XMLOID, "xmlconcat2($*)", parts...)
}

// as analyzes an argument that must have a type.
func (b xmlBuilder) as(oid types.OID, e ast.Expr, of string) tree.Expr {
	x := b.operand(e)
	y, ok := b.CoerceTo(x, oid, -1, typeconv.Assignment, x.Position())
	if !ok {
		b.failf(x.Position(), pgerr.DatatypeMismatch, "argument of %s must be type %s, not type %s", of, b.names.TypeText(oid), b.names.TypeText(x.Type()))
	}
	return y
}

// build builds an expression.
func (b xmlBuilder) build(e *ast.XMLExpr) tree.Expr {
	if b.prints && e.Op != ast.XMLIsDocument {
		return b.written(e)
	}
	var parts []tree.Expr
	switch e.Op {
	case ast.XMLElement:
		return b.element(e)
	case ast.XMLParse:
		return xmlCall(types.XMLOID, fmt.Sprintf("xml_parse($1, %t)", e.Document), b.as(types.TextOID, e.Args[0], "XMLPARSE"))
	case ast.XMLIsDocument:
		return xmlCall(types.BoolOID, "xml_formed($1, 1)", b.as(types.XMLOID, e.Args[0], "IS DOCUMENT"))
	case ast.XMLRoot:
		return xmlCall(types.XMLOID, "xml_root($1, ifnull($2, ''), $3)", b.as(types.XMLOID, e.Args[0], "XMLROOT"), b.as(types.TextOID, e.Args[1], "XMLROOT"), textConst(e.Option))
	case ast.XMLPI:
		if strings.EqualFold(e.Name, "xml") {
			code := pgerr.SyntaxError
			if b.names.Catalog.Level.Has(level.EdgeCases) {
				code = "2200T"
			}
			b.fail(-1, pgerr.New(code, "invalid XML processing instruction").WithDetail("XML processing instruction target name cannot be \"%s\".", e.Name))
		} else if e.Args == nil {
			return xmlConcat(textConst("<?" + types.XMLName(e.Name, false) + "?>"))
		}
		return xmlCall(types.XMLOID, "xml_pi($1, $2)", textConst(types.XMLName(e.Name, false)), b.as(types.TextOID, e.Args[0], "XMLPI"))
	}
	for _, arg := range e.Args {
		parts = append(parts, b.as(types.XMLOID, arg, "XMLCONCAT"))
	}
	for _, t := range e.NamedArgs { // of XMLFOREST
		name := b.name(t, "element")
		parts = append(parts, b.between("<"+name+">", t.Value, "</"+name+">"))
	}
	return xmlConcat(parts...)
}

// between is a value between two texts, or NULL.
func (b xmlBuilder) between(before string, value ast.Expr, after string) tree.Expr {
	return &tree.Template{
		Base: tree.Typed(types.XMLOID, -1, -1), SQL: fmt.Sprintf("($1 || xml_value(@2, $2, %t) || $3)", after == `"`),
		Args: []tree.Expr{textConst(before), b.ResolveUnknown(b.operand(value)), textConst(after)}, Shows: true,
	}
}

func (b xmlBuilder) element(e *ast.XMLExpr) tree.Expr {
	var attributes, content []tree.Expr
	seen := map[string]bool{}
	for _, t := range e.NamedArgs {
		name := b.name(t, "attribute")
		if seen[name] {
			b.failf(t.Pos(), pgerr.SyntaxError, "XML attribute name \"%s\" appears more than once", name)
		}
		seen[name], attributes = true, append(attributes, b.between(" "+name+`="`, t.Value, `"`))
	}
	for _, arg := range e.Args {
		content = append(content, b.between("", arg, ""))
	}
	return xmlCall(types.XMLOID, "xml_element($*)", textConst(types.XMLName(e.Name, false)), xmlConcat(attributes...), xmlConcat(content...))
}

func (b xmlBuilder) name(t ast.ResTarget, of string) string {
	if t.Name != "" {
		return types.XMLName(t.Name, false)
	} else if _, ok := t.Value.(*ast.ColumnRef); !ok {
		b.failf(t.Pos(), pgerr.SyntaxError, "unnamed XML %s value must be a column reference", of)
	}
	return types.XMLName(ast.ColumnName(t.Value), true)
}

// serialize builds XMLSERIALIZE.
func (b xmlBuilder) serialize(e *ast.XMLSerialize) tree.Expr {
	sql := "($1)"
	if e.Document {
		sql = "xml_document($1)"
	}
	indent := ""
	if e.Indent {
		sql, indent = fmt.Sprintf("xml_indent(%s, %t)", sql, e.Document), " INDENT"
	} else if b.names.Catalog.Level.Has(level.BareColumns) {
		indent = " NO INDENT"
	}
	oid, typmod := b.names.TypeName(e.Type)
	text := &tree.Template{Base: tree.Typed(types.TextOID, -1, -1), SQL: sql, Args: []tree.Expr{b.as(types.XMLOID, e.X, "XMLSERIALIZE")}}
	if b.prints && types.IsBuiltin(oid) {
		text.Words = []string{"XMLSERIALIZE(" + xmlOption(e.Document), " AS " + types.FormatType(oid, typmod) + indent + ")"}
	}
	x, ok := b.CoerceTo(text, oid, typmod, typeconv.Implicit, -1)
	if !ok {
		b.failf(e.Pos(), pgerr.CannotCoerce, "cannot cast XMLSERIALIZE result to %s", b.names.TypeText(oid))
	}
	for cast, ok := x.(*tree.Cast); ok && b.prints; cast, ok = cast.X.(*tree.Cast) {
		cast.Implicit = false // PostgreSQL shows it
	}
	return x
}
