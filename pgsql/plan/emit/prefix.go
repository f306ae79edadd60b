package emit

import (
	"bytes"
	"unicode/utf8"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// Match is a test whose pattern may tell what a text begins with. An index finds the range that this spans.
type Match struct {
	Test, Text, Pattern tree.Expr
	Syntax              builtin.PatternSyntax
}

var patternSyntaxes = map[string]builtin.PatternSyntax{
	"textlike": builtin.LikePattern, "namelike": builtin.LikePattern, "textregexeq": builtin.RegexpPattern, "nameregexeq": builtin.RegexpPattern,
	"text_starts_with": builtin.PlainPrefix,
}

// MatchOf returns the one that x is. Its Syntax is 0 if x is none.
func MatchOf(x tree.Expr) (m Match) {
	var fn *builtin.Function
	var args []tree.Expr
	folds := false // it is citext's LIKE
	switch x := x.(type) {
	case *tree.Op:
		fn, args, folds = builtin.FunctionByOID(x.Op.Func), x.Args, x.Op.Name == "~~" && x.Op.Left == types.CitextOID
	case *tree.Call:
		fn, args = x.Fn, x.Args
	}
	if fn == nil || fn.Called() || len(args) != 2 {
		return Match{}
	}
	m.Test = x
	m.Text, m.Pattern, m.Syntax = tree.WithoutRelabel(tree.WithoutCollate(tree.WithoutRelabel(args[0]))), args[1], patternSyntaxes[fn.Source]
	if folds && m.Text.Type() == types.CitextOID {
		m.Syntax = builtin.LikePattern
	}
	if m.Text.Type() == types.BpcharOID {
		return Match{}
	}
	return m
}

// Constant returns the pattern and the column, where emit writes the range by itself.
func (m Match) Constant() (*tree.Const, *tree.Var) {
	c, constant := m.Pattern.(*tree.Const)
	v, column := m.Text.(*tree.Var)
	if m.Syntax == 0 || !constant || c.Val.Kind != types.Text || !column || v.Entry.Kind != tree.RelationEntry {
		return nil, nil
	}
	return c, v
}

// prefixRange writes a match of a column and a constant pattern with that range before it.
func (e *emitter) prefixRange(x tree.Expr) bool {
	m := MatchOf(x)
	c, v := m.Constant()
	if c == nil || e.bare != nil && m.Syntax != builtin.LikePattern {
		return false
	}
	prefix, collated := m.Syntax.Prefix(c.Val.Bytes), e.common.Collations.Order(v).Collated()
	if v.OID == types.CitextOID { // it is compared in lower case
		if end := bytes.IndexFunc(prefix, func(r rune) bool { return r >= utf8.RuneSelf-1 }); end >= 0 {
			prefix = prefix[:end]
		}
		prefix = bytes.ToLower(prefix)
	}
	if len(prefix) == 0 || collated && v.OID == types.CitextOID {
		return false
	}
	bound := func(op string, text []byte) {
		if e.expr(v); collated && types.IsText(v.OID) { // only an index with text_pattern_ops or of C is bytewise
			e.collation("BINARY")
		}
		e.s(op)
		e.quote(text)
		e.s(" AND ")
	}
	e.s("(")
	bound(" >= ", prefix)
	if next := builtin.Successor(prefix); next != nil {
		bound(" < ", next)
	}
	e.expr(x)
	e.s(")")
	return true
}
