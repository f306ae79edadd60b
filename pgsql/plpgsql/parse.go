package plpgsql

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/parse/quote"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Types finds what the types in declarations are.
type Types interface {
	// Type resolves a type as written. For a domain it is the type that this is over.
	Type(name *ast.TypeName) (t Type, domain *catalog.Type, err error)
	// Column resolves table.column%TYPE.
	Column(name []string) (Column, error)
	// Row returns the columns of a relation, nil where there is none of the name, and the type of its rows.
	Row(name []string) ([]Field, types.OID, error)
	// Options are the settings that texts are read with.
	Options() parse.Options
	// PLpgSQL returns the settings of the language.
	PLpgSQL() *settings.PLpgSQL
}

// Compile parses the body of a function. Positions in errors are characters of the body.
func Compile(s *Signature, body string, in Types) (_ *Function, err error) {
	p, err := newParser(s, body, in)
	if err != nil {
		return nil, err
	}
	defer p.recover(&err)
	p.options()
	p.function.body = p.block("")
	p.accept(";")
	if p.tok().Kind != parse.TokenEnd {
		p.syntaxError()
	}
	return p.function, nil
}

// newParser starts to parse a body, whose names begin with those of the arguments.
func newParser(s *Signature, body string, in Types) (*parser, error) {
	tokens, err := s.syntax(in).Tokens(body)
	if err != nil {
		return nil, err
	}
	p := &parser{types: in, body: body, tokens: tokens, function: &Function{Signature: s}, line: 1}
	p.scope = &scope{names: map[string]int{}, function: p.function, label: s.label()}
	p.function.namesXmin = slices.ContainsFunc(tokens, func(t parse.Token) bool { return t.Text == "xmin" })
	p.arguments()
	return p, nil
}

// recover makes an error of a bailout.
func (p *parser) recover(err *error) {
	switch r := recover().(type) {
	case nil:
	case bailout:
		e := *pgerr.From(r.error)
		if e.Position == 0 && e.Where == "" {
			line := 1 + strings.Count(p.body[:p.tok().Start], "\n")
			e.Where = fmt.Sprintf("compilation of PL/pgSQL function \"%s\" near line %d", p.function.label(), line)
		}
		*err = &e
	default:
		panic(r)
	}
}

// bailout carries an error out of the parser.
type bailout struct{ error }

// depthMax bounds how deep statements nest.
const depthMax = 1000

type parser struct {
	types    Types
	body     string
	tokens   []parse.Token
	at       int
	function *Function
	scope    *scope
	labels   []label // of the blocks and loops around
	depth    int
	line     int // of the newline before lineAt
	lineAt   int
	cases    int
}

type label struct {
	name string
	loop bool
}

func (p *parser) tok() *parse.Token  { return &p.tokens[p.at] }
func (p *parser) next() *parse.Token { return &p.tokens[min(p.at+1, len(p.tokens)-1)] }

func (p *parser) advance() {
	if p.at < len(p.tokens)-1 {
		p.at++
	}
}

func is(t *parse.Token, word string) bool {
	return (t.Kind == parse.TokenWord || t.Kind == parse.TokenSymbol) && t.Text == word
}

// isAny tells whether the token is one of the words or symbols.
func isAny(t *parse.Token, words ...string) bool {
	return (t.Kind == parse.TokenWord || t.Kind == parse.TokenSymbol) && slices.Contains(words, t.Text)
}

func (p *parser) accept(word string) bool {
	if is(p.tok(), word) {
		p.advance()
		return true
	}
	return false
}

func (p *parser) expect(words ...string) {
	for _, w := range words {
		if !p.accept(w) {
			p.syntaxError()
		}
	}
}

func (p *parser) syntaxError() {
	t := p.tok()
	if t.Kind == parse.TokenEnd {
		p.fail(t, pgerr.SyntaxError, "syntax error at end of input")
	}
	p.fail(t, pgerr.SyntaxError, "syntax error at or near \"%s\"", p.body[t.Start:t.End])
}

// fail ends the parse with an error at a token, nil for none.
func (p *parser) fail(t *parse.Token, code, format string, args ...any) {
	e := pgerr.New(code, format, args...)
	if t != nil {
		e = e.At(ast.Character(p.body, t.Start))
	}
	panic(bailout{e})
}

func (p *parser) failHint(t *parse.Token, code, hint, message string) {
	panic(bailout{pgerr.New(code, "%s", message).WithHint("%s", hint).At(ast.Character(p.body, t.Start))})
}

// place notes where the statement begins at the current token.
func (p *parser) place(name string) place {
	start := p.tok().Start
	if start < p.lineAt {
		p.line, p.lineAt = 1, 0
	}
	p.line += strings.Count(p.body[p.lineAt:start], "\n")
	p.lineAt = start
	return place{p.line, name}
}

// identifier is the name that a token may be: of a variable, "" for none. Arguments are called $n.
func identifier(t *parse.Token) string {
	switch t.Kind {
	case parse.TokenWord, parse.TokenName:
		return t.Text
	case parse.TokenParam:
		return "$" + t.Text
	}
	return ""
}

// name reads an identifier.
func (p *parser) name() string {
	t := p.tok()
	if t.Kind != parse.TokenWord && t.Kind != parse.TokenName || isAny(t, reserved...) {
		p.syntaxError()
	}
	p.advance()
	return t.Text
}

// reserved are the words that cannot be names. (pl_reserved_kwlist.h)
var reserved = []string{
	"all", "begin", "by", "case", "declare", "else", "end", "execute", "for", "foreach", "from", "if", "in", "into", "loop",
	"not", "null", "or", "strict", "then", "to", "using", "when", "while",
}

var conflicts = map[string]ast.VariableConflict{"error": ast.ConflictError, "use_variable": ast.ConflictVariable, "use_column": ast.ConflictColumn}

// options reads the lines that begin with #, which go before the settings.
func (p *parser) options() {
	p.scope.conflict, p.function.printsParams = conflicts[cmp.Or(p.types.PLpgSQL().Conflict, "error")], p.types.PLpgSQL().PrintParams
	for p.accept("#") {
		switch option := p.name(); option {
		case "variable_conflict":
			c, ok := conflicts[p.tok().Text]
			if !ok {
				p.syntaxError()
			}
			p.scope.conflict = c
		case "option", "print_strict_params":
			if !isAny(p.tok(), "dump", "on", "off") {
				p.syntaxError()
			} else if option != "option" {
				p.function.printsParams = is(p.tok(), "on")
			}
		default:
			p.at--
			p.syntaxError()
		}
		p.advance()
	}
}

// declare makes a variable of the scope.
func (p *parser) declare(name string, t Type) int {
	return p.declareAs(&variable{name: name, typ: t})
}

func (p *parser) declareAs(v *variable) int {
	p.function.variables = append(p.function.variables, v)
	p.scope.declare(v.name, len(p.function.variables)-1)
	return len(p.function.variables) - 1
}

// open begins a scope; the function that it returns ends it.
func (p *parser) open(name string, loop bool) (closeScope func()) {
	if p.depth++; p.depth > depthMax {
		p.fail(nil, pgerr.StatementTooComplex, "statements are nested too deep")
	}
	outer := p.scope
	p.scope = outer.child(name)
	p.labels = append(p.labels, label{name, loop})
	return func() {
		p.scope = outer
		p.labels = p.labels[:len(p.labels)-1]
		p.depth--
	}
}

// label reads <<name>>, if there is one.
func (p *parser) label() string {
	if !p.accept("<<") {
		return ""
	}
	name := p.name()
	p.expect(">>")
	return name
}

// endLabel reads the name that may stand behind END.
func (p *parser) endLabel(name string) {
	t := p.tok()
	if is(t, ";") || t.Kind == parse.TokenEnd {
		return
	}
	switch end := p.name(); {
	case name == "":
		p.fail(t, pgerr.SyntaxError, "end label \"%s\" specified for unlabeled block", end)
	case end != name:
		p.fail(t, pgerr.SyntaxError, "end label \"%s\" differs from block's label \"%s\"", end, name)
	}
}

// block reads [DECLARE …] BEGIN … END.
func (p *parser) block(name string) *block {
	if name == "" {
		name = p.label()
	}
	defer p.open(name, false)()
	b := &block{name: name}
	for p.accept("declare") {
		for !isAny(p.tok(), "begin", "declare") {
			p.declaration(b)
		}
	}
	b.place = p.place("statement block")
	p.expect("begin")
	b.body = p.statements("exception", "end")
	if p.accept("exception") {
		p.handlers(b)
	}
	p.expect("end")
	p.endLabel(name)
	return b
}

func (p *parser) handlers(b *block) {
	defer p.open("", false)()
	b.state = p.declareAs(&variable{name: "sqlstate", typ: Type{types.TextOID, -1}, constant: true})
	b.message = p.declareAs(&variable{name: "sqlerrm", typ: Type{types.TextOID, -1}, constant: true})
	for !is(p.tok(), "end") {
		p.expect("when")
		h := handler{conditions: []condition{}}
		for {
			h.conditions = append(h.conditions, p.condition()...)
			if !p.accept("or") {
				break
			}
		}
		p.expect("then")
		h.body = p.statements("when", "end")
		b.handlers = append(b.handlers, h)
	}
	if len(b.handlers) == 0 {
		p.syntaxError()
	}
}

// condition reads the name of an error, or SQLSTATE 'code'.
func (p *parser) condition() []condition {
	t := p.tok()
	name := p.name()
	switch {
	case name == "others":
		return []condition{{others: true}}
	case name == "sqlstate" && t.Kind == parse.TokenWord:
		return []condition{{code: p.stateCode()}}
	}
	var list []condition
	for _, code := range conditionCodes[name] {
		list = append(list, condition{code: code})
	}
	if list == nil {
		p.fail(t, pgerr.UndefinedObject, "unrecognized exception condition \"%s\"", name)
	}
	return list
}

func (p *parser) stateCode() string {
	t := p.tok()
	if t.Kind != parse.TokenString {
		p.syntaxError()
	}
	if len(t.Text) != 5 || strings.Trim(t.Text, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" {
		p.fail(t, pgerr.SyntaxError, "invalid SQLSTATE code")
	}
	p.advance()
	return t.Text
}

// declaration reads one of DECLARE.
func (p *parser) declaration(b *block) {
	at := p.tok()
	if is(at, "end") || at.Kind == parse.TokenEnd {
		p.syntaxError()
	}
	name := p.name()
	if _, ok := p.scope.names[name]; ok {
		p.fail(at, pgerr.SyntaxError, "duplicate declaration")
	}
	p.noteShadowing(at, name)
	switch {
	case p.accept("alias"):
		p.expect("for")
		t := p.tok()
		number, rest, ok := p.scope.find([]string{identifier(t)})
		if !ok || len(rest) > 0 {
			p.fail(t, pgerr.UndefinedObject, "variable \"%s\" does not exist", identifier(t))
		}
		p.advance()
		p.scope.declare(name, number)
	case is(p.tok(), "cursor"), isAny(p.tok(), "no", "scroll") && (is(p.next(), "cursor") || is(p.next(), "scroll")):
		p.cursorDeclaration(b, name)
		return
	default:
		p.variable(b, name)
		return
	}
	p.expect(";")
}

func (p *parser) variable(b *block, name string) {
	v := &variable{name: name, constant: p.accept("constant")}
	p.dataType(v)
	if is(p.tok(), "collate") {
		v.collate = nil // of %TYPE
	}
	for word := "collate"; p.accept(word); word = "." {
		v.collate = append(v.collate, p.name())
	}
	at := p.tok()
	if p.accept("not") {
		p.expect("null")
		v.notNull = true
	}
	if isAny(p.tok(), ":=", "=", "default") {
		p.advance()
		v.initial = p.expression(";")
		v.initial.scope = p.scope.soFar()
	} else if v.notNull {
		p.fail(at, pgerr.NullValueNotAllowed, "variable \"%s\" must have a default value, since it's declared NOT NULL", name)
	}
	p.expect(";")
	number := p.declareAs(v)
	if b.declared = append(b.declared, number); v.domain != "" {
		cast := quote.Ident(name) + "::" + v.domain
		v.check = p.parsed(&expression{kind: sqlExpression, shown: cast, text: "SELECT " + cast}, at.Start, nil)
		v.check.scope, v.check.mentioned = p.scope.soFar(), []mention{{variable: number}}
		if v.domainOID != 0 {
			v.check.raw.Stmt.(*ast.SelectStmt).Targets[0].Value.(*ast.TypeCast).Type.OID = uint32(v.domainOID)
		}
	}
}

// dataType reads the type of a declaration.
func (p *parser) dataType(v *variable) {
	start, open := p.at, 0
	for ; ; p.advance() {
		t := p.tok()
		if t.Kind == parse.TokenEnd {
			p.fail(t, pgerr.SyntaxError, "incomplete data type declaration")
		}
		if open == 0 && isAny(t, ";", ")", ",", ":=", "=", "default", "not", "collate") {
			break
		}
		if is(t, "(") {
			open++
		}
		if is(t, ")") {
			open--
		}
	}
	if p.at == start {
		p.fail(p.tok(), pgerr.SyntaxError, "missing data type declaration")
	}
	p.resolve(v, p.tokens[start:p.at])
}

// resolve finds the type that is written in tokens.
func (p *parser) resolve(v *variable, tokens []parse.Token) {
	first, last := &tokens[0], &tokens[len(tokens)-1]
	if len(tokens) == 1 && is(first, "record") {
		v.record = true
		return
	}
	if at := slices.IndexFunc(tokens, func(t parse.Token) bool { return is(&t, "%") }) + 2; at > 2 && at < len(tokens) && isAny(&tokens[at], "[", "array") {
		p.resolve(v, tokens[:at])
		p.makeArray(v, p.body[tokens[at].Start:last.End], first)
		return
	}
	names := chain(tokens)
	if n := len(tokens); n >= 3 && is(&tokens[n-2], "%") {
		names = chain(tokens[:n-2])
		if names != nil && is(last, "type") {
			p.copyType(v, names, first)
			return
		}
		if names != nil && is(last, "rowtype") {
			fields, _, err := p.types.Row(names)
			p.check(first, err)
			if fields == nil {
				p.fail(first, pgerr.UndefinedTable, "relation \"%s\" does not exist", strings.Join(names, "."))
			}
			v.record, v.row = true, names
			return
		}
	}
	name, err := parse.ParseTypeName(p.body[first.Start:last.End])
	p.check(first, err)
	var domain *catalog.Type
	if v.typ, domain, err = p.types.Type(name); domain != nil {
		if v.domain = p.body[first.Start:last.End]; domain.Collation != catalog.TypeCollation(v.typ.OID) {
			v.collation = domain.Collation
		}
	}
	if (err != nil || types.IsComposite(v.typ.OID)) && names != nil {
		if fields, _, _ := p.types.Row(names); fields != nil { // the type that each table is
			v.record, v.row = true, names
			return
		}
	}
	p.check(first, err)
}

// makeArray makes a variable an array over the type that it has got by %TYPE or %ROWTYPE. bounds is the text after these.
func (p *parser) makeArray(v *variable, bounds string, at *parse.Token) {
	name, err := parse.ParseTypeName(cmp.Or(v.domain, "record") + " " + bounds)
	p.check(at, err)
	elem := cmp.Or(v.domainOID, v.rowType, v.typ.OID)
	if v.row != nil {
		_, elem, _ = p.types.Row(v.row)
	}
	typmod := v.typ.Typmod
	switch {
	case v.domain == "" && types.ElemOf(elem) != 0: // it is an array already
		return
	case v.domain == "" && types.IsDeclared(elem):
		name.OID = uint32(elem)
	case v.domain == "" && types.ByOID(elem) != nil:
		name.Names = []string{"pg_catalog", types.ByOID(elem).Name}
	}
	v.typ, _, err = p.types.Type(name)
	if p.check(at, err); !v.record && v.domain == "" {
		v.typ.Typmod = typmod
	}
	v.record, v.row, v.rowType, v.domain, v.domainOID = false, nil, 0, "", 0
}

// copyType gives a variable the type and the collation of another, or of a column: name%TYPE.
func (p *parser) copyType(v *variable, names []string, at *parse.Token) {
	if number, rest, ok := p.scope.find(names); ok && len(rest) == 0 {
		other := p.function.variables[number]
		v.typ, v.record, v.row, v.domain = other.typ, other.record, other.row, other.domain
		v.rowType, v.domainOID, v.collate, v.collation = other.rowType, other.domainOID, other.collate, other.collation
		return
	}
	c, err := p.types.Column(names)
	p.check(at, err)
	v.typ, v.record, v.rowType, v.collation = c.Type, c.Row != 0, c.Row, c.Collation
	v.domain, v.domainOID = c.DomainName, c.Domain
	p.function.copied = append(p.function.copied, c.Row, c.Domain)
}

// check fails with err at a token.
func (p *parser) check(t *parse.Token, err error) {
	if err != nil {
		e := *pgerr.From(err)
		e.Position = ast.Character(p.body, t.Start)
		panic(bailout{&e})
	}
}

// chain returns the parts of a qualified name, nil where tokens are not one.
func chain(tokens []parse.Token) []string {
	var names []string
	for i := range tokens {
		t := &tokens[i]
		switch {
		case i%2 == 0 && identifier(t) != "":
			names = append(names, identifier(t))
		case i%2 == 1 && is(t, "."):
		default:
			return nil
		}
	}
	return names
}

func (p *parser) cursorDeclaration(b *block, name string) {
	c := &boundCursor{scroll: p.scrolls()}
	p.expect("cursor")
	scope := p.scope
	defer func() { p.scope = scope }()
	p.scope = scope.child("") // its arguments are seen by the query
	if p.accept("(") {
		for {
			at := p.tok()
			v := &variable{name: p.name()}
			p.noteShadowing(at, v.name)
			p.dataType(v)
			c.args = append(c.args, p.declareAs(v))
			if !p.accept(",") {
				break
			}
		}
		p.expect(")")
	}
	if !p.accept("is") {
		p.expect("for")
	}
	c.query = p.query(";")
	p.expect(";")
	p.scope = scope
	b.declared = append(b.declared, p.declareAs(&variable{name: name, typ: Type{types.RefcursorOID, -1}, cursor: c}))
}

// scrolls reads [NO] SCROLL.
func (p *parser) scrolls() ast.CursorOptions {
	switch {
	case p.accept("no"):
		p.expect("scroll")
		return ast.CursorNoScroll
	case p.accept("scroll"):
		return ast.CursorScroll
	}
	return 0
}
