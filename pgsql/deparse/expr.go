package deparse

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// Expr returns the text that the catalog keeps of a typed expression over
// one relation, in the form that PostgreSQL's pg_get_expr shows (ruleutils.c):
// every operator in parentheses, every constant with its type, implicit casts
// written out within operators and calls but not at the top.
//
// source is the text that x was analyzed from, "" where its positions are of another. bad is
// the expression that cannot be written, if there is one.
func Expr(x tree.Expr, source string) (text string, bad tree.Expr) {
	return (&deparser{source: source}).whole(x)
}

func (p *deparser) whole(x tree.Expr) (text string, bad tree.Expr) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case unprintable:
			bad = r.x
		default:
			panic(r)
		}
	}()
	p.expr(x, false)
	return string(p.buf), nil
}

// unprintable is the panic of a deparser that does not know x; x is nil for a query.
type unprintable struct{ x tree.Expr }

type deparser struct {
	source string
	buf    []byte
	indent int
	pretty bool     // only the parentheses that pg_get_expr(…, true) keeps
	flat   bool     // all is on one line
	query  *Printer // nil within the definition of a table
	plan   *Plan    // nil unless the text is for EXPLAIN
}

// open and close write the parentheses that pretty leaves out.
func (p *deparser) open() {
	if !p.pretty {
		p.s("(")
	}
}

func (p *deparser) close() {
	if !p.pretty {
		p.s(")")
	}
}

// operand writes x below parent: get_rule_expr_paren.
func (p *deparser) operand(x, parent tree.Expr, show bool) {
	if !p.pretty || p.simple(x, parent, show) {
		p.expr(x, show)
		return
	}
	p.s("(")
	p.expr(x, show)
	p.s(")")
}

// keyword starts a line with a word, as appendContextKeyword does.
func (p *deparser) keyword(word string) {
	if p.flat {
		if n := len(p.buf); n > 0 && p.buf[n-1] != ' ' && p.buf[n-1] != '(' && (word == "" || IsWordByte(word[0])) {
			p.s(" ")
		}
		p.s(word)
		return
	}
	for len(p.buf) > 0 && p.buf[len(p.buf)-1] == ' ' {
		p.buf = p.buf[:len(p.buf)-1]
	}
	p.s("\n", strings.Repeat(" ", p.indent), word)
}

func (p *deparser) s(parts ...string) {
	for _, part := range parts {
		p.buf = append(p.buf, part...)
	}
}

// expr writes x. Implicit casts are shown where show is set.
func (p *deparser) expr(x tree.Expr, show bool) {
	if p.plan != nil && p.planned(x) {
		return
	}
	if table, column := p.joinColumn(x); column != "" {
		p.s(table, catalog.QuoteIdent(column))
		return
	}
	switch x := x.(type) {
	case *tree.Var:
		p.variable(x)
	case *tree.Const:
		if x.Folded != nil && p.plan == nil { // plans have the value
			p.cast(x.Folded, show)
		} else {
			p.constant(x)
		}
	case *tree.Cast:
		p.cast(x, show)
	case *tree.Op:
		p.operator(x)
	case *tree.Call:
		p.function(x)
	case *tree.Bool:
		p.boolean(x)
	case *tree.NullTest:
		p.open()
		p.operand(x.X, x, true)
		p.s(" IS ", notWord(x.Not), "NULL")
		p.close()
	case *tree.BoolTest:
		p.open()
		p.operand(x.X, x, false)
		p.s(" IS ", notWord(x.Not), boolTestWord(x.Kind))
		p.close()
	case *tree.Distinct:
		p.distinct(x)
	case *tree.NullIf:
		p.s("NULLIF(")
		p.expr(x.Left, true)
		p.s(", ")
		p.expr(x.Right, true)
		p.s(")")
	case *tree.ArrayOp:
		p.arrayOp(x)
	case *tree.Case:
		p.caseExpr(x)
	case *tree.Choice:
		p.s(listWord(x.Kind), "(")
		p.list(x.Args, true)
		p.s(")")
	default:
		p.rare(x)
	}
}

func (p *deparser) rare(x tree.Expr) {
	switch x := x.(type) {
	case *tree.Param:
		p.parameter(x)
	case *tree.Let:
		p.expr(x.X, true)
	case *tree.GroupingCall:
		p.s("GROUPING(")
		p.list(x.Args, true)
		p.s(")")
	case *tree.Array:
		p.s("ARRAY[")
		p.list(x.Elems, true)
		p.s("]")
		if len(x.Elems) == 0 {
			p.s("::", p.typeText(x.OID, -1))
		}
	case *tree.Row:
		p.row(x)
	case *tree.RowCompare:
		p.s("(")
		p.row(&tree.Row{Base: tree.Typed(types.RecordOID, -1, -1), Args: x.Left})
		p.s(" ", x.Op, " ")
		p.row(&tree.Row{Base: tree.Typed(types.RecordOID, -1, -1), Args: x.Right})
		p.s(")")
	case *tree.FieldSelect:
		if r, at, ok := place(x); ok {
			if p.query == nil || p.query.names[r] == nil || at >= len(p.query.names[r].known) {
				p.unknown()
			}
			p.column(p.query.names[r], p.query.names[r].known[at].name)
			break
		}
		_, element := x.X.(*tree.Subscript)
		p.container(x.X, element || isField(x.X))
		p.s(".", catalog.QuoteIdent(x.Name))
	case *tree.Subscript:
		p.subscript(x)
	case *tree.Checked:
		if x.Domain == 0 || x.Result { // the cast or the call within says it
			p.expr(x.X, true)
			break
		}
		p.open()
		p.operand(x.X, x, false)
		p.close()
		p.s("::", p.typeText(x.Domain, -1))
	case *tree.Template:
		if x.Element {
			p.subscript(&tree.Subscript{X: x.Args[0], Upper: x.Args[1:2]})
			break
		}
		if x.Words != nil {
			p.worded(x)
			break
		}
		if !x.Checks {
			panic(unprintable{x})
		}
		p.expr(x.Args[0], true)
	case *tree.Collate:
		if x.Implicit {
			p.expr(x.X, true)
			break
		}
		p.open()
		p.operand(x.X, x, true)
		p.s(" COLLATE ", catalog.CollationMark(x.Collation))
		p.close()
	case *tree.Aggregate, *tree.WindowCall, *tree.SubLink:
		p.inQuery(x)
	default:
		panic(unprintable{x})
	}
}

// worded writes the words of a template, and its first operands between them.
func (p *deparser) worded(x *tree.Template) {
	if x.Postfix {
		p.open()
		p.operand(x.Args[0], x, true)
		p.s(x.Words[1])
		p.close()
		return
	}
	for i, word := range x.Words {
		if i > 0 {
			p.expr(x.Args[i-1], true)
		}
		p.withType(word, x.Written, x.Typmod)
	}
}

// withType writes words with the name of a type in the place of tree.TypeWord.
func (p *deparser) withType(words string, oid types.OID, typmod int32) {
	before, after, found := strings.Cut(words, tree.TypeWord)
	if p.s(before); found {
		p.s(p.typeText(oid, typmod), after)
	}
}

// element writes x where t.* would stand for the columns of t: get_rule_expr_toplevel.
func (p *deparser) element(x tree.Expr, show bool) {
	if p.expr(x, show); bytes.HasSuffix(p.buf, []byte(".*")) {
		switch x.(type) {
		case *tree.Row, *tree.Var:
			p.s("::", p.typeText(x.Type(), -1))
		}
	}
}

func notWord(not bool) string {
	if not {
		return "NOT "
	}
	return ""
}

func boolTestWord(kind ast.BoolTestKind) string {
	switch kind {
	case ast.TestTrue:
		return "TRUE"
	case ast.TestFalse:
		return "FALSE"
	}
	return "UNKNOWN"
}

func listWord(kind tree.ChoiceKind) string {
	switch kind {
	case tree.Greatest:
		return "GREATEST"
	case tree.Least:
		return "LEAST"
	}
	return "COALESCE"
}

func (p *deparser) list(xs []tree.Expr, show bool) {
	for i, x := range xs {
		if i > 0 {
			p.s(", ")
		}
		p.expr(x, show)
	}
}

// constant is get_const_expr.
func (p *deparser) constant(x *tree.Const) {
	if x.Val.IsNull() {
		p.s("NULL")
		if x.OID != types.UnknownOID {
			p.s("::", p.typeText(x.OID, x.Typmod))
		}
		return
	}
	text := p.valueText(x)
	label := true
	switch x.OID {
	case types.BoolOID:
		p.s(map[bool]string{true: "true", false: "false"}[x.Val.Bool()])
		return
	case types.Int4OID:
		label = text[0] == '-'
		if !label {
			p.s(text)
			return
		}
	case types.NumericOID:
		if isPlainNumber(text) && strings.Contains(text, ".") {
			if p.s(text); x.Typmod >= 0 {
				p.s("::", p.typeText(x.OID, x.Typmod))
			}
			return
		}
	case types.UnknownOID:
		label = false
	}
	// Never the E form: the text is read with standard_conforming_strings on.
	p.s("'", strings.ReplaceAll(text, "'", "''"), "'")
	if label {
		p.s("::", p.typeText(x.OID, x.Typmod))
	}
}

// valueText is the constant in the form that its type's input reads back
// whatever the session's settings. regclass is kept as a number, and so is its kin unless a client is to read the text.
func (p *deparser) valueText(x *tree.Const) string {
	oid, env := x.OID, types.DefaultEnv()
	switch {
	case oid == types.UnknownOID:
		oid = types.TextOID
	case p.shows() && oid != types.RegclassOID && !types.IsTextSearchName(oid): // catalog.Printer names these.
		env.RegOut = func(kind types.OID, object int64) string {
			name, _ := (&catalog.Functions{Current: func() *catalog.Catalog { return p.query.Cat }}).Name(kind, uint32(object), p.query.Path)
			return name
		}
	case slices.Contains([]types.OID{types.RegclassOID, types.RegtypeOID, types.RegprocOID, types.RegnamespaceOID, types.RegroleOID}, oid):
		oid = types.OidOID
	}
	if p.plan != nil && p.plan.Env != nil {
		return string(types.AppendText(nil, oid, x.Typmod, x.Val, p.plan.Env))
	} else if types.IsDeclared(oid) && p.shows() {
		env.Enum = p.query.Cat.Enum
	}
	return string(types.AppendText(nil, oid, x.Typmod, x.Val, env))
}

// shows tells whether a client is to read the text. The catalog keeps declared types by their
// OIDs.
func (p *deparser) shows() bool { return p.query != nil && !p.query.Keeps }

// typeText writes the name of a type.
func (p *deparser) typeText(oid types.OID, typmod int32) string {
	switch {
	case !types.IsDeclared(oid):
		return types.FormatType(oid, typmod)
	case p.shows():
		return (&catalog.Printer{Catalog: p.query.Cat, Path: p.query.Path}).TypeName(oid, typmod)
	case types.TypmodParts(oid, typmod) == nil:
		return catalog.TypeMark(oid)
	case types.ElemOf(oid) != 0:
		return p.typeText(types.ElemOf(oid), typmod) + "[]"
	}
	return string(types.AppendTypmod([]byte(catalog.TypeMark(oid)), oid, typmod))
}

func isPlainNumber(text string) bool {
	for i := range len(text) {
		if c := text[i]; c != '.' && (c < '0' || c > '9') {
			return false
		}
	}
	return text != ""
}

func (p *deparser) cast(x *tree.Cast, show bool) {
	if x.Implicit && !x.Explicit && !show {
		p.operand(x.X, x, show)
		return
	}
	if word := p.timeKeyword(x); word != "" {
		p.s(word)
		return
	}
	typmod := x.Typmod
	if !x.Length {
		typmod = -1
	} else if inner, ok := x.X.(*tree.Cast); ok && inner.OID == x.OID {
		x = &tree.Cast{Base: x.Base, X: inner.X} // type and length in one
	}
	p.castOperand(x, show)
	p.s("::", p.typeText(x.OID, typmod))
}

// castOperand writes what a cast is of.
func (p *deparser) castOperand(x *tree.Cast, show bool) {
	if k, ok := x.X.(*tree.Const); ok && (k.OID == x.OID || k.OID == types.UnknownOID) {
		p.expr(k, show)
		return
	}
	p.open()
	p.operand(x.X, x, show)
	p.close()
}

// operatorName is an operator as it stands between its operands. The catalog keeps those of
// extensions by their OIDs.
func (p *deparser) operatorName(op *builtin.Operator) string {
	switch {
	case op.Extension == "" && !op.Declared():
		return op.Name
	case p.shows():
		return (&catalog.Printer{Catalog: p.query.Cat, Path: p.query.Path}).OperatorName(op)
	}
	return catalog.OperatorMark(op)
}

func (p *deparser) operator(x *tree.Op) {
	p.open()
	if len(x.Args) == 2 {
		p.operand(x.Args[0], x, true)
		p.s(" ")
	}
	p.s(p.operatorName(x.Op), " ")
	p.operand(x.Args[len(x.Args)-1], x, true)
	p.close()
}

func (p *deparser) function(x *tree.Call) {
	if op, ok := asWritten(x).(*tree.Op); ok {
		p.operator(op)
		return
	}
	if !x.Fn.Declared() && p.written(x) {
		return
	}
	p.functionName(x.Fn)
	if n := x.Notation; n != nil {
		for i, place := range n.Places {
			if i > 0 {
				p.s(", ")
			}
			if x.Fn.Variadic != 0 && i == len(n.Places)-1 {
				p.s("VARIADIC ")
			}
			if at := i - (len(n.Places) - len(n.Names)); at >= 0 {
				p.s(catalog.QuoteIdent(n.Names[at]), " => ")
			}
			p.expr(x.Args[place], true)
		}
		p.s(")")
		return
	}
	gathered := x.Variadic || x.Fn.Variadic != 0 && x.Fn.Variadic != types.AnyOID
	for i, arg := range x.Args[:len(x.Args)-x.Defaults] {
		if i > 0 {
			p.s(", ")
		}
		if gathered && i == len(x.Args)-1 {
			p.s("VARIADIC ")
		}
		p.expr(arg, true)
	}
	p.s(")")
}

// written writes the calls of functions that SQL has another form for.
func (p *deparser) written(x *tree.Call) bool {
	if word := p.sourceKeyword(x); word != "" {
		p.s(word)
		return true
	}
	if last := len(x.Args) - 1; x.Form == ast.SubstringForm && x.Args[last].Type() == types.TextOID && last == 1 {
		return false // the one with a pattern has no form of its own
	}
	if words := formWords(x.Form, x.Fn.Name, len(x.Args), x.Form == ast.SubstringForm && x.Args[1].Type() == types.TextOID); words != "" {
		fillForm(words, p.s, func(i int) { p.expr(tree.WithoutImplicit(x.Args[i]), false) })
		return true
	}
	if x.Form == ast.NormalizeForm || x.Form == ast.IsNormalizedForm {
		p.normalization(x)
		return true
	}
	if x.Fn.Name == "extract" && len(x.Args) == 2 {
		if field, ok := x.Args[0].(*tree.Const); ok {
			p.s("EXTRACT(", string(field.Val.Bytes), " FROM ")
			p.expr(x.Args[1], true)
			p.s(")")
			return true
		}
	}
	if x.Form == ast.AtLocalForm {
		p.s("(")
		p.operand(x.Args[0], nil, false)
		p.s(" AT LOCAL)")
		return true
	}
	if x.Fn.Name == "timezone" && len(x.Args) == 2 {
		p.s("(")
		p.operand(x.Args[1], nil, true) // no commas separate them
		p.s(" AT TIME ZONE ")
		p.operand(x.Args[0], nil, true)
		p.s(")")
		return true
	}
	return false
}

// normalization writes NORMALIZE and IS NORMALIZED, whose form is a keyword.
func (p *deparser) normalization(x *tree.Call) {
	form := ""
	if k, ok := x.Args[len(x.Args)-1].(*tree.Const); ok && len(x.Args)-x.Defaults == 2 {
		form = " " + string(k.Val.Bytes)
	}
	if x.Form == ast.IsNormalizedForm {
		p.s("(")
		p.operand(x.Args[0], x, false)
		p.s(" IS", form, " NORMALIZED)")
		return
	}
	p.s("NORMALIZE(")
	if p.expr(x.Args[0], false); form != "" {
		p.s(",", form)
	}
	p.s(")")
}

// sourceKeyword returns the word of SQL that stands in the source where the
// call is: CURRENT_TIMESTAMP is analyzed as now() but shown as written.
func (p *deparser) sourceKeyword(x *tree.Call) string {
	if x.Pos < 0 || x.Pos >= len(p.source) || len(x.Args) > 0 {
		return ""
	}
	rest := p.source[x.Pos:]
	for _, word := range [...]string{
		"CURRENT_TIMESTAMP", "CURRENT_DATE", "CURRENT_TIME", "LOCALTIMESTAMP", "LOCALTIME",
		"CURRENT_USER", "CURRENT_ROLE", "CURRENT_CATALOG", "CURRENT_SCHEMA", "SESSION_USER", "SYSTEM_USER",
	} {
		if len(rest) >= len(word) && strings.EqualFold(rest[:len(word)], word) {
			return word
		}
	}
	return ""
}

// timeKeyword is sourceKeyword for those that are analyzed as a cast of now().
func (p *deparser) timeKeyword(x *tree.Cast) string {
	inner, typmod := x.X, int32(-1)
	if x.Length {
		typmod = x.Typmod
	}
	if c, ok := inner.(*tree.Cast); ok && x.Length {
		inner = c.X
	}
	f, ok := inner.(*tree.Call)
	if !ok || f.Fn.Name != "now" {
		return ""
	}
	word := p.sourceKeyword(f)
	if word != "" && typmod >= 0 {
		word += "(" + strconv.Itoa(int(typmod)) + ")"
	}
	return word
}

func (p *deparser) boolean(x *tree.Bool) {
	p.open()
	switch x.Kind {
	case tree.Not:
		p.s("NOT ")
		p.operand(x.Args[0], x, false)
	default:
		word := " AND "
		if x.Kind == tree.Or {
			word = " OR "
		}
		for i, arg := range x.Args {
			if i > 0 {
				p.s(word)
			}
			p.operand(arg, x, false)
		}
	}
	p.close()
}

func (p *deparser) distinct(x *tree.Distinct) {
	if x.Not {
		p.open()
		p.s("NOT ")
	}
	p.open()
	p.operand(x.Left, x, true)
	p.s(" IS DISTINCT FROM ")
	p.operand(x.Right, x, true)
	p.close()
	if x.Not {
		p.close()
	}
}

func (p *deparser) arrayOp(x *tree.ArrayOp) {
	word := " ANY ("
	if x.All {
		word = " ALL ("
	}
	p.open()
	p.operand(x.Left, x, true)
	p.s(" ", p.operatorName(x.Op), word)
	if x.Array != nil {
		p.operand(x.Array, x, true)
		if link, ok := x.Array.(*tree.SubLink); ok && link.Kind == ast.ExprSubLink { // else it would be read as ANY of the sub-query's rows
			p.s("::", p.typeText(link.Type(), link.Mod()))
		}
	} else if x.Literal != nil {
		p.expr(x.Literal, true)
	} else {
		p.arrayList(x)
	}
	p.s(")")
	p.close()
}

// arrayList writes the list of IN. PostgreSQL makes an array of the elements'
// common type, and converts that for the operator.
func (p *deparser) arrayList(x *tree.ArrayOp) {
	elem := x.Elem
	for _, item := range x.List {
		if _, ok := item.(*tree.Const); !ok {
			elem = 0
		}
	}
	if elem == 0 {
		p.s("ARRAY[")
		p.list(x.List, true)
		p.s("]")
		return
	}
	p.open()
	p.s("ARRAY[")
	for i, item := range x.List {
		c := *item.(*tree.Const)
		c.OID = elem
		if i > 0 {
			p.s(", ")
		}
		p.constant(&c)
	}
	p.s("]")
	p.close()
	p.s("::", p.typeText(types.ArrayOf(x.List[0].Type()), -1))
}

func (p *deparser) caseExpr(x *tree.Case) {
	p.keyword("CASE")
	p.indent += 4
	if x.Arg != nil {
		p.s(" ")
		p.expr(x.Arg, true)
	}
	for _, w := range x.Whens {
		p.keyword("WHEN ")
		when, withCast := w.When, false
		if op, ok := when.(*tree.Op); ok && x.Arg != nil && len(op.Args) == 2 {
			when = op.Args[1]
			// Without its cast to text, a text of the catalog would mean the operator of citext, which was not in sight.
			withCast = !p.shows() && types.IsCaseless(x.Arg.Type()) && types.IsCaseless(tree.WithoutImplicit(when).Type())
		}
		p.expr(when, withCast)
		p.s(" THEN ")
		p.expr(w.Then, true)
	}
	p.keyword("ELSE ")
	if x.Else != nil {
		p.expr(x.Else, true)
	} else {
		p.s("NULL::", p.typeText(x.OID, x.Typmod))
	}
	p.indent -= 4
	p.keyword("END")
}

// isField tells whether x is shown as a field, and not as the column of a function in FROM.
func isField(x tree.Expr) bool {
	field, ok := x.(*tree.FieldSelect)
	if !ok {
		return false
	}
	_, _, column := place(field)
	return !column
}

// container prints what a field or a subscript follows.
func (p *deparser) container(x tree.Expr, bare bool) {
	if !bare {
		p.s("(")
		defer p.s(")")
	}
	p.expr(x, true)
}

func (p *deparser) subscript(x *tree.Subscript) {
	_, column := x.X.(*tree.Var)
	_, field := x.X.(*tree.FieldSelect)
	p.container(x.X, column || field)
	p.brackets(x)
}

func (p *deparser) brackets(x *tree.Subscript) {
	for i := range x.Upper {
		p.s("[")
		if x.Slice {
			if x.Lower[i] != nil {
				p.expr(x.Lower[i], false)
			}
			p.s(":")
		}
		if x.Upper[i] != nil {
			p.expr(x.Upper[i], false)
		}
		p.s("]")
	}
}

func (p *deparser) row(x *tree.Row) {
	var first *tree.Var
	if len(x.Args) > 0 {
		first, _ = x.Args[0].(*tree.Var)
	}
	switch {
	case x.Column != nil:
		p.expr(x.Column, true)
	case x.Entry != nil && p.query != nil && p.query.names[x.Entry] != nil:
		p.s(catalog.QuoteIdent(p.query.names[x.Entry].alias), ".*") // its fields keep their names
	case first != nil && p.query != nil && p.query.calls[first.Entry] != nil && x.Position() == first.Position():
		p.setCall(p.query.calls[first.Entry], first, len(x.Args))
	case x.OfTrigger():
		p.s(x.Entry.Alias, ".*")
	default:
		if x.Whole && x.Entry != nil && p.query == nil && p.plan == nil {
			p.s(catalog.WholeRow)
		} else {
			p.s("ROW(")
		}
		for i, field := range x.Args {
			if i > 0 {
				p.s(", ")
			}
			p.element(field, true)
		}
		p.s(")")
		if x.Entry == nil && types.IsComposite(x.OID) {
			p.s("::", p.typeText(x.OID, -1))
		}
	}
}
