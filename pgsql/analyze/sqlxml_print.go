package analyze

import (
	"strings"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// xmlWords collects an XML expression as definitions show it.
type xmlWords struct{ *tree.Template }

func (w xmlWords) word(parts ...string) { w.Words[len(w.Args)] += strings.Join(parts, "") }

func (w xmlWords) add(before string, x tree.Expr) {
	w.word(before)
	w.Args, w.Words = append(w.Args, x), append(w.Words, "")
}

func xmlOption(document bool) string {
	if document {
		return "DOCUMENT "
	}
	return "CONTENT "
}

// written is build for a tree that is to be printed. (get_rule_expr)
func (b xmlBuilder) written(e *ast.XMLExpr) tree.Expr {
	w := xmlWords{&tree.Template{Base: tree.Typed(types.XMLOID, -1, -1), Words: []string{""}}}
	named := func(first string) {
		for _, t := range e.NamedArgs {
			name := t.Name
			if name == "" {
				name = ast.ColumnName(t.Value)
			}
			w.add(first, b.operand(t.Value))
			w.word(" AS ", quote.Ident(name))
			first = ", "
		}
	}
	switch e.Op {
	case ast.XMLElement:
		if w.word("XMLELEMENT(NAME ", quote.Ident(e.Name)); len(e.NamedArgs) > 0 {
			named(", XMLATTRIBUTES(")
			w.word(")")
		}
		for _, arg := range e.Args {
			w.add(", ", b.operand(arg))
		}
	case ast.XMLParse:
		w.add("XMLPARSE("+xmlOption(e.Document), b.as(types.TextOID, e.Args[0], "XMLPARSE"))
		w.word(" STRIP WHITESPACE")
	case ast.XMLPI:
		w.word("XMLPI(NAME ", quote.Ident(e.Name))
		for _, arg := range e.Args {
			w.add(", ", b.as(types.TextOID, arg, "XMLPI"))
		}
	case ast.XMLRoot:
		w.add("XMLROOT(", b.as(types.XMLOID, e.Args[0], "XMLROOT"))
		if version := b.as(types.TextOID, e.Args[1], "XMLROOT"); tree.IsNull(version) {
			w.word(", VERSION NO VALUE")
		} else {
			w.add(", VERSION ", version)
		}
		if e.Option != "" {
			w.word(", STANDALONE ", strings.ToUpper(e.Option))
		}
	default:
		named("XMLFOREST(")
		for i, arg := range e.Args {
			w.add([...]string{"XMLCONCAT(", ", "}[min(i, 1)], b.as(types.XMLOID, arg, "XMLCONCAT"))
		}
	}
	w.word(")")
	w.SQL = strings.Join(w.Words, "?") // by which two are told apart
	return w.Template
}
