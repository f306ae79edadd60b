package plpgsql

import (
	"fmt"
	"strings"

	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// statements reads statements up to one of the words.
func (p *parser) statements(until ...string) []statement {
	list := []statement{}
	for !isAny(p.tok(), until...) {
		if p.tok().Kind == parse.TokenEnd {
			p.syntaxError()
		}
		list = append(list, p.statement())
	}
	return list
}

// words begin the statements of the language; all others are SQL.
var words map[string]func(*parser) statement

func init() {
	words = map[string]func(*parser) statement{
		"if": (*parser).ifStatement, "case": (*parser).caseStatement, "exit": (*parser).exit, "continue": (*parser).exit,
		"return": (*parser).returnStatement, "raise": (*parser).raise, "assert": (*parser).assert, "perform": (*parser).perform,
		"execute": (*parser).executeDynamic, "get": (*parser).diagnostics, "open": (*parser).openCursor, "fetch": (*parser).fetch,
		"move": (*parser).fetch, "close": (*parser).closeCursor, "null": (*parser).null, "call": (*parser).call, "do": (*parser).call, "commit": (*parser).end, "rollback": (*parser).end,
	}
}

func (p *parser) statement() statement {
	t := p.tok()
	if isAny(t, "<<", "declare", "begin", "loop", "while", "for", "foreach") {
		return p.labeled()
	}
	if identifier(t) == "" {
		p.syntaxError()
	}
	assigns := isAny(p.next(), ":=", "=", "[")
	if read := words[t.Text]; read != nil && t.Kind == parse.TokenWord && !assigns {
		return read(p)
	}
	if assigns || is(p.next(), ".") {
		if _, _, ok := p.scope.find([]string{identifier(t)}); ok || p.scope.labels(t.Text) {
			return p.assign()
		}
		if assigns {
			p.fail(t, pgerr.SyntaxError, "\"%s\" is not a known variable", t.Text)
		}
	}
	return p.command()
}

// labels tells whether a block or loop around has the name.
func (s *scope) labels(name string) bool {
	for ; s != nil; s = s.parent {
		if s.label == name {
			return true
		}
	}
	return false
}

// labeled reads what may have a label: blocks and loops.
func (p *parser) labeled() statement {
	name := p.label()
	var s statement
	switch {
	case isAny(p.tok(), "declare", "begin"):
		s = p.block(name)
	case is(p.tok(), "loop"):
		l := &loop{place: p.place("LOOP"), name: name}
		l.body = p.loopBody(name)
		s = l
	case is(p.tok(), "while"):
		l := &loop{place: p.place("WHILE"), name: name}
		p.advance()
		l.while = p.expression("loop")
		l.body = p.loopBody(name)
		s = l
	case is(p.tok(), "for"):
		s = p.forLoop(name)
	case is(p.tok(), "foreach"):
		s = p.forEach(name)
	default:
		p.syntaxError()
	}
	p.expect(";")
	return s
}

// loopBody reads LOOP … END LOOP.
func (p *parser) loopBody(name string) []statement {
	defer p.open(name, true)()
	p.expect("loop")
	body := p.statements("end")
	p.expect("end", "loop")
	p.endLabel(name)
	return body
}

func (p *parser) forLoop(name string) statement {
	at := p.place("")
	p.advance()
	if is(p.next(), "in") {
		if !p.rows(p.at + 2) {
			return p.forInteger(name, at)
		}
		if c := p.cursorNamed(p.at + 2); c >= 0 {
			return p.forCursor(name, at, c)
		}
	}
	first := p.tok()
	if _, _, ok := p.scope.find([]string{first.Text}); !ok && !p.scope.labels(first.Text) {
		p.fail(first, pgerr.SyntaxError, "loop variable of loop over rows must be a record variable or list of scalar variables")
	}
	s := &forQuery{place: at, name: name, to: p.targets(), cursor: -1}
	p.expect("in")
	switch {
	case p.accept("execute"):
		s.label = "FOR over EXECUTE statement"
		s.query.dynamic = p.expression("loop", "using")
		s.query.using = p.using("loop")
	default:
		s.label = "FOR over SELECT rows"
		s.query.query = p.query("loop")
	}
	s.body = p.loopBody(name)
	return s
}

// rows tells whether the loop from a token on is one over rows, not over integers.
func (p *parser) rows(at int) bool {
	open := 0
	for ; at < len(p.tokens); at++ {
		switch t := &p.tokens[at]; {
		case isAny(t, "(", "["):
			open++
		case isAny(t, ")", "]"):
			open--
		case open == 0 && is(t, ".."):
			return false
		case open == 0 && isAny(t, "loop", ";"):
			return true
		}
	}
	return true
}

// cursorNamed returns the cursor variable that a FOR loop names at a token, or -1.
func (p *parser) cursorNamed(at int) int {
	if at+1 >= len(p.tokens) || !isAny(&p.tokens[at+1], "loop", "(") {
		return -1
	}
	t := &p.tokens[at]
	number, rest, ok := p.scope.find([]string{t.Text})
	if !ok || len(rest) > 0 || p.function.variables[number].typ.OID != types.RefcursorOID {
		return -1
	}
	if p.function.variables[number].cursor == nil {
		p.fail(t, pgerr.SyntaxError, "cursor FOR loop must use a bound cursor variable")
	}
	return number
}

// forCursor reads a loop over a bound cursor, whose record exists only in it.
func (p *parser) forCursor(name string, at place, cursor int) statement {
	s := &forQuery{place: at, name: name, cursor: cursor}
	s.label = "FOR over cursor"
	record := p.name()
	p.expect("in")
	p.advance()
	s.args = p.cursorArguments(cursor)
	defer p.open(name, true)()
	s.to = []target{{variable: p.declareAs(&variable{name: record, record: true})}}
	s.body = p.loopBody(name)
	return s
}

func (p *parser) forInteger(name string, at place) statement {
	s := &forInteger{place: at, name: name}
	s.label = "FOR with integer loop variable"
	variable := p.name()
	p.expect("in")
	s.reverse = p.accept("reverse")
	s.from = p.expression("..")
	p.expect("..")
	s.to = p.expression("loop", "by")
	if p.accept("by") {
		s.stepSize = p.expression("loop")
	}
	defer p.open(name, true)()
	s.variable = p.declare(variable, Type{types.Int4OID, -1})
	s.body = p.loopBody(name)
	return s
}

func (p *parser) forEach(name string) statement {
	s := &forEach{place: p.place("FOREACH over array"), name: name}
	p.advance()
	s.to = p.targets()
	if p.accept("slice") {
		if p.tok().Kind != parse.TokenNumber || len(p.tok().Text) > 1 {
			p.syntaxError()
		}
		s.slice = int(p.tok().Text[0] - '0')
		p.advance()
	}
	p.expect("in", "array")
	s.array = p.expression("loop")
	s.body = p.loopBody(name)
	return s
}

func (p *parser) ifStatement() statement {
	s := &ifStatement{place: p.place("IF")}
	for first := true; first || isAny(p.tok(), "elsif", "elseif"); first = false {
		p.advance()
		b := branch{condition: p.expression("then")}
		p.expect("then")
		b.body = p.statements("elsif", "elseif", "else", "end")
		s.branches = append(s.branches, b)
	}
	if p.accept("else") {
		s.other = p.statements("end")
	}
	p.expect("end", "if", ";")
	return s
}

// caseStatement reads CASE. Its value becomes a record of one field, which has the type of
// the value.
func (p *parser) caseStatement() statement {
	s := &caseStatement{place: p.place("CASE"), variable: -1}
	p.advance()
	name := ""
	if !is(p.tok(), "when") {
		s.value = p.expression("when")
		p.cases++
		name = fmt.Sprintf("__Case__Variable_%d__", p.cases)
		s.variable = p.declareAs(&variable{name: name, record: true})
	}
	for p.accept("when") {
		tokens := p.text("then")
		b := branch{}
		if start, end := tokens[0].Start, tokens[len(tokens)-1].End; name == "" {
			b.condition = p.sql(sqlExpression, "SELECT ", start, end, tokens)
		} else {
			text := p.body[start:end]
			prefix := "SELECT \"" + name + "\".value IN ("
			b.condition = p.parsed(&expression{kind: sqlExpression, shown: text, text: prefix + text + ")"}, start-len(prefix), tokens)
			b.condition.mentioned = append(b.condition.mentioned, mention{s.variable, "value"})
		}
		p.expect("then")
		b.body = p.statements("when", "else", "end")
		s.branches = append(s.branches, b)
	}
	if len(s.branches) == 0 {
		p.syntaxError()
	}
	s.other = []statement{&noCase{s.place}}
	if p.accept("else") {
		s.other = p.statements("end")
	}
	p.expect("end", "case", ";")
	return s
}

func (p *parser) exit() statement {
	s := &exit{next: is(p.tok(), "continue")}
	word := strings.ToUpper(p.tok().Text)
	s.place = p.place(word)
	p.advance()
	at := p.tok()
	if !isAny(at, ";", "when") {
		s.name = p.name()
	}
	p.checkExit(s, word, at)
	if p.accept("when") {
		s.when = p.expression(";")
	}
	p.expect(";")
	return s
}

func (p *parser) checkExit(s *exit, word string, at *parse.Token) {
	for i := len(p.labels) - 1; i >= 0; i-- {
		l := p.labels[i]
		if s.name == "" && l.loop {
			return
		}
		if s.name != "" && l.name == s.name {
			if s.next && !l.loop {
				p.fail(at, pgerr.SyntaxError, "block label \"%s\" cannot be used in CONTINUE", s.name)
			}
			return
		}
	}
	if s.name != "" {
		p.fail(at, pgerr.SyntaxError, "there is no label \"%s\" attached to any block or loop enclosing this statement", s.name)
	}
	message := "EXIT cannot be used outside a loop, unless it has a label"
	if s.next {
		message = "CONTINUE cannot be used outside a loop"
	}
	p.at--
	p.fail(p.tok(), pgerr.SyntaxError, "%s", message)
}

func (p *parser) raise() statement {
	s := &raise{place: p.place("RAISE"), level: "exception"}
	p.advance()
	if p.accept(";") {
		s.again = true
		return s
	}
	if isAny(p.tok(), "exception", "warning", "notice", "info", "log", "debug") {
		s.level = p.tok().Text
		p.advance()
	}
	at := p.tok()
	switch {
	case at.Kind == parse.TokenString:
		s.message = at.Text
		p.advance()
		for p.accept(",") {
			s.args = append(s.args, p.expression(",", ";", "using"))
		}
		p.checkPlaceholders(s, at)
	case isAny(at, "using", ";"):
	case p.accept("sqlstate"):
		s.code, s.named = p.stateCode(), ""
		s.named = s.code
	default:
		s.named = p.name()
		codes := conditionCodes[s.named]
		if codes == nil {
			p.fail(at, pgerr.UndefinedObject, "unrecognized exception condition \"%s\"", s.named)
		}
		s.code = codes[0]
	}
	if p.accept("using") {
		p.raiseOptions(s)
	}
	p.expect(";")
	return s
}

func (p *parser) checkPlaceholders(s *raise, at *parse.Token) {
	n := strings.Count(strings.ReplaceAll(s.message, "%%", ""), "%")
	switch {
	case n < len(s.args):
		p.fail(at, pgerr.SyntaxError, "too many parameters specified for RAISE")
	case n > len(s.args):
		p.fail(at, pgerr.SyntaxError, "too few parameters specified for RAISE")
	}
}

func (p *parser) raiseOptions(s *raise) {
	for {
		at := p.tok()
		name := p.name()
		switch name {
		case "errcode", "message", "detail", "hint", "column", "constraint", "datatype", "table", "schema":
		default:
			p.fail(at, pgerr.SyntaxError, "unrecognized RAISE statement option")
		}
		if !p.accept(":=") {
			p.expect("=")
		}
		s.options = append(s.options, raiseOption{name, p.expression(",", ";")})
		if !p.accept(",") {
			return
		}
	}
}

func (p *parser) assert() statement {
	s := &assert{place: p.place("ASSERT")}
	p.advance()
	s.condition = p.expression(",", ";")
	if p.accept(",") {
		s.message = p.expression(";")
	}
	p.expect(";")
	return s
}

func (p *parser) perform() statement {
	s := &perform{place: p.place("PERFORM")}
	p.advance()
	s.query = p.expression(";")
	s.query.kind, s.query.shown = sqlStatement, s.query.text
	p.expect(";")
	return s
}

func (p *parser) executeDynamic() statement {
	s := &executeDynamic{place: p.place("EXECUTE")}
	p.advance()
	s.dynamic = p.expression("into", "using", ";")
	for !p.accept(";") {
		switch t := p.tok(); {
		case is(t, "into") && s.into == nil:
			p.advance()
			s.into, s.strict = p.into()
		case is(t, "using") && s.using == nil:
			s.using = p.using("into", ";")
		default:
			p.syntaxError()
		}
	}
	return s
}

// using reads USING a, b, if it is there.
func (p *parser) using(until ...string) []*expression {
	if !p.accept("using") {
		return nil
	}
	var list []*expression
	for {
		list = append(list, p.expression(append([]string{","}, until...)...))
		if !p.accept(",") {
			return list
		}
	}
}

// diagnosticItems are those of GET DIAGNOSTICS, and whether they are for GET STACKED.
var diagnosticItems = map[string]bool{
	"row_count": false, "pg_context": false, "pg_routine_oid": false, "pg_exception_context": true, "pg_exception_detail": true,
	"pg_exception_hint": true, "returned_sqlstate": true, "column_name": true, "constraint_name": true, "pg_datatype_name": true,
	"message_text": true, "table_name": true, "schema_name": true,
}

func (p *parser) diagnostics() statement {
	s := &diagnostics{place: p.place("GET DIAGNOSTICS")}
	p.advance()
	if s.stacked = p.accept("stacked"); s.stacked {
		s.label = "GET STACKED DIAGNOSTICS"
	} else {
		p.accept("current")
	}
	p.expect("diagnostics")
	for {
		at := p.tok()
		to, ok := p.target()
		if !ok {
			p.fail(at, pgerr.SyntaxError, "\"%s\" is not a known variable", at.Text)
		}
		if p.function.variables[to.variable].record && to.field == "" {
			p.fail(at, pgerr.SyntaxError, "\"%s\" is not a scalar variable", at.Text)
		}
		if !p.accept(":=") {
			p.expect("=")
		}
		t := p.tok()
		item := p.name()
		stacked, ok := diagnosticItems[item]
		switch {
		case !ok:
			p.fail(t, pgerr.SyntaxError, "unrecognized GET DIAGNOSTICS item at or near \"%s\"", p.body[t.Start:t.End])
		case stacked && !s.stacked:
			p.fail(nil, pgerr.SyntaxError, "diagnostics item %s is not allowed in GET CURRENT DIAGNOSTICS", strings.ToUpper(item))
		case !stacked && s.stacked:
			p.fail(nil, pgerr.SyntaxError, "diagnostics item %s is not allowed in GET STACKED DIAGNOSTICS", strings.ToUpper(item))
		}
		s.items = append(s.items, diagnostic{to, item})
		if !p.accept(",") {
			break
		}
	}
	p.expect(";")
	return s
}

// cursorVariable reads the name of a variable of type refcursor.
func (p *parser) cursorVariable() int {
	at := p.tok()
	number, rest, ok := p.scope.find([]string{p.name()})
	switch {
	case !ok || len(rest) > 0:
		p.fail(at, pgerr.SyntaxError, "\"%s\" is not a known variable", at.Text)
	case p.function.variables[number].record:
		p.fail(at, pgerr.DatatypeMismatch, "cursor variable must be a simple variable")
	case p.function.variables[number].typ.OID != types.RefcursorOID:
		p.fail(at, pgerr.DatatypeMismatch, "variable \"%s\" must be of type cursor or refcursor", at.Text)
	}
	return number
}

// cursorArguments reads the arguments of a bound cursor.
func (p *parser) cursorArguments(cursor int) []*expression {
	c, at := p.function.variables[cursor].cursor, p.tok()
	if !p.accept("(") {
		if len(c.args) > 0 {
			p.fail(at, pgerr.SyntaxError, "cursor \"%s\" has arguments", p.function.variables[cursor].name)
		}
		return nil
	}
	if len(c.args) == 0 {
		p.fail(at, pgerr.SyntaxError, "cursor \"%s\" has no arguments", p.function.variables[cursor].name)
	}
	args := make([]*expression, len(c.args))
	for i := range args {
		to := i
		if p.tok().Kind != parse.TokenEnd && isAny(p.next(), ":=", "=>") {
			name, found := p.tok(), false
			for j, number := range c.args {
				if p.function.variables[number].name == name.Text {
					to, found = j, true
				}
			}
			if !found {
				p.fail(name, pgerr.SyntaxError, "cursor \"%s\" has no argument named \"%s\"", p.function.variables[cursor].name, name.Text)
			}
			p.advance()
			p.advance()
		}
		if args[to] != nil {
			p.fail(p.tok(), pgerr.SyntaxError, "value for parameter \"%s\" of cursor \"%s\" specified more than once",
				p.function.variables[c.args[to]].name, p.function.variables[cursor].name)
		}
		args[to] = p.expression(",", ")")
		if i < len(args)-1 && !p.accept(",") {
			p.fail(p.tok(), pgerr.SyntaxError, "not enough arguments for cursor \"%s\"", p.function.variables[cursor].name)
		}
	}
	if is(p.tok(), ",") {
		p.fail(p.tok(), pgerr.SyntaxError, "too many arguments for cursor \"%s\"", p.function.variables[cursor].name)
	}
	p.expect(")")
	return args
}

func (p *parser) openCursor() statement {
	s := &openCursor{place: p.place("OPEN")}
	p.advance()
	s.variable = p.cursorVariable()
	if c := p.function.variables[s.variable].cursor; c != nil {
		s.bound, s.options = true, c.scroll
		s.args = p.cursorArguments(s.variable)
		p.expect(";")
		return s
	}
	s.options = p.scrolls()
	p.expect("for")
	if p.accept("execute") {
		s.query.dynamic = p.expression("using", ";")
		s.query.using = p.using(";")
	} else {
		s.query.query = p.query(";")
	}
	p.expect(";")
	return s
}

// directions are those of FETCH that have no count.
var directions = map[string]ast.FetchStmt{
	"next": {Direction: ast.FetchForward, Count: 1}, "prior": {Direction: ast.FetchBackward, Count: 1},
	"first": {Direction: ast.FetchAbsolute, Count: 1}, "last": {Direction: ast.FetchAbsolute, Count: -1},
}

func (p *parser) fetch() statement {
	s := &fetch{how: ast.FetchStmt{Direction: ast.FetchForward, Count: 1, Move: is(p.tok(), "move")}}
	s.place = p.place(strings.ToUpper(p.tok().Text))
	p.advance()
	if !isAny(p.next(), "into", ";") {
		p.direction(s)
		if !p.accept("from") {
			p.accept("in")
		}
	}
	s.variable = p.cursorVariable()
	if !s.how.Move {
		p.expect("into")
		s.into = p.targets()
	}
	p.expect(";")
	return s
}

func (p *parser) direction(s *fetch) {
	word := p.tok().Text
	move := s.how.Move
	defer func() { s.how.Move = move }()
	if d, ok := directions[word]; ok {
		s.how = d
		p.advance()
		return
	}
	ends := []string{"from", "in"}
	switch {
	case p.accept("absolute"):
		s.how.Direction = ast.FetchAbsolute
		s.count = p.expression(ends...)
	case p.accept("relative"):
		s.how.Direction = ast.FetchRelative
		s.count = p.expression(ends...)
	case p.accept("all"):
		s.how.Count = ast.FetchAll
	case isAny(p.tok(), "forward", "backward"):
		if p.accept("backward") {
			s.how.Direction = ast.FetchBackward
		} else {
			p.advance()
		}
		if p.accept("all") {
			s.how.Count = ast.FetchAll
		} else if !isAny(p.tok(), ends...) && !isAny(p.next(), "into", ";") {
			s.count = p.expression(ends...)
		}
	case isAny(p.tok(), ends...):
	default:
		s.count = p.expression(ends...)
	}
	if !move && (s.how.Count == ast.FetchAll || s.how.Direction == ast.FetchForward && s.count != nil) {
		p.fail(nil, pgerr.FeatureNotSupported, "FETCH statement cannot return multiple rows")
	}
}

func (p *parser) closeCursor() statement {
	s := &closeCursor{place: p.place("CLOSE")}
	p.advance()
	s.variable = p.cursorVariable()
	p.expect(";")
	return s
}

func (p *parser) null() statement {
	s := &null{p.place("NULL")}
	p.advance()
	p.expect(";")
	return s
}

func (p *parser) end() statement {
	s := &end{place: p.place(strings.ToUpper(p.tok().Text)), commit: is(p.tok(), "commit")}
	p.advance()
	if p.accept("and") {
		s.chain = !p.accept("no")
		p.expect("chain")
	}
	p.expect(";")
	return s
}
