package plpgsql

import (
	"strings"

	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// text moves to the first of the words or symbols that stands outside of parentheses, and
// returns the tokens before it. (read_sql_construct)
func (p *parser) text(until ...string) []parse.Token {
	start, open := p.at, 0
	for ; ; p.advance() {
		t := p.tok()
		switch {
		case open == 0 && isAny(t, until...):
			if p.at == start {
				p.fail(t, pgerr.SyntaxError, "missing expression at or near \"%s\"", p.body[t.Start:t.End])
			}
			return p.tokens[start:p.at]
		case isAny(t, "(", "["):
			open++
		case isAny(t, ")", "]"):
			if open--; open < 0 {
				p.fail(t, pgerr.SyntaxError, "mismatched parentheses at or near \"%s\"", p.body[t.Start:t.End])
			}
		case t.Kind == parse.TokenEnd || is(t, ";"):
			if open > 0 {
				p.fail(t, pgerr.SyntaxError, "mismatched parentheses at or near \"%s\"", p.body[t.Start:t.End])
			}
			p.fail(t, pgerr.SyntaxError, "missing \"%s\" at end of SQL expression", strings.ToUpper(until[0]))
		}
	}
}

// expression reads a value.
func (p *parser) expression(until ...string) *expression {
	tokens := p.text(until...)
	return p.sql(sqlExpression, "SELECT ", tokens[0].Start, tokens[len(tokens)-1].End, tokens)
}

// query reads a whole statement.
func (p *parser) query(until ...string) *expression {
	tokens := p.text(until...)
	return p.sql(sqlStatement, "", tokens[0].Start, tokens[len(tokens)-1].End, tokens)
}

// sql parses body[start:end] behind a prefix.
func (p *parser) sql(kind expressionKind, prefix string, start, end int, tokens []parse.Token) *expression {
	text := p.body[start:end]
	return p.parsed(&expression{kind: kind, shown: text, text: prefix + text}, start-len(prefix), tokens)
}

// parsed completes an expression whose text stands at an offset of the body.
func (p *parser) parsed(e *expression, offset int, tokens []parse.Token) *expression {
	raws, err := p.types.Options().Parse(e.text)
	if err != nil {
		at := *pgerr.From(err)
		if at.Position > 0 {
			at.Position += ast.Character(p.body, max(offset, 0)) - 1 + min(offset, 0)
		}
		panic(bailout{&at})
	}
	if len(raws) != 1 {
		p.fail(&tokens[0], pgerr.SyntaxError, "syntax error at or near \"%s\"", e.shown)
	}
	e.raw, e.scope = raws[0], p.scope
	e.mentioned = p.mentions(tokens)
	return e
}

// mentions finds the variables that a text may mean.
func (p *parser) mentions(tokens []parse.Token) []mention {
	var list []mention
	for i := 0; i < len(tokens); i++ {
		names := []string{identifier(&tokens[i])}
		if names[0] == "" || i > 0 && is(&tokens[i-1], ".") {
			continue
		}
		for i+2 < len(tokens) && tokens[i].Kind != parse.TokenParam && is(&tokens[i+1], ".") && (tokens[i+2].Kind == parse.TokenWord || tokens[i+2].Kind == parse.TokenName) {
			i += 2
			names = append(names, tokens[i].Text)
		}
		if number, rest, ok := p.scope.find(names); ok && len(rest) <= 1 {
			list = append(list, mentionOf(number, rest))
		}
	}
	return list
}

// target reads where a value goes. ok is false where no variable of the name is there.
func (p *parser) target() (to target, ok bool) {
	start := p.at
	var names []string
	if t := p.tok(); t.Kind == parse.TokenParam {
		names = []string{identifier(t)}
		p.advance()
	} else {
		names = []string{p.name()}
	}
	for is(p.tok(), ".") && (p.next().Kind == parse.TokenWord || p.next().Kind == parse.TokenName) {
		p.advance()
		names = append(names, p.name())
	}
	number, rest, ok := p.scope.find(names)
	if !ok {
		p.at = start
		return to, false
	}
	p.at -= 2 * max(len(rest)-1, 0) // the fields of a field are for the caller
	if v := p.function.variables[number]; v.constant {
		p.fail(&p.tokens[start], pgerr.ErrorInAssignment, "variable \"%s\" is declared CONSTANT", v.name)
	}
	return target{variable: number, field: mentionOf(number, rest).field}, true
}

// targets reads the variables of INTO and FOR.
func (p *parser) targets() []target {
	var list []target
	for {
		at := p.tok()
		to, ok := p.target()
		if !ok {
			p.fail(at, pgerr.SyntaxError, "\"%s\" is not a known variable", at.Text)
		}
		if record := p.function.variables[to.variable].record && to.field == ""; record && len(list) > 0 {
			p.fail(at, pgerr.SyntaxError, "\"%s\" is not a scalar variable", at.Text)
		} else if record && is(p.tok(), ",") {
			p.fail(at, pgerr.SyntaxError, "record variable cannot be part of multiple-item INTO list")
		}
		list = append(list, to)
		if !p.accept(",") {
			return list
		}
	}
}

// into reads the targets behind INTO.
func (p *parser) into() (to []target, strict bool) {
	strict = p.accept("strict")
	return p.targets(), strict
}

// command reads an SQL statement, of which INTO is the function's. (make_execsql_stmt)
func (p *parser) command() statement {
	s := &execute{place: p.place("SQL statement")}
	start, open, first := p.at, 0, p.tok().Text
	text := []byte(p.body)
	var tokens []parse.Token
	for ; open > 0 || !is(p.tok(), ";"); p.advance() {
		t := p.tok()
		switch {
		case t.Kind == parse.TokenEnd:
			p.syntaxError()
		case is(t, "("):
			open++
		case is(t, ")"):
			open--
		case is(t, "into") && open <= 0 && !isAny(&p.tokens[max(p.at-1, start)], "insert", "merge") && first != "import":
			if s.into != nil {
				p.fail(t, pgerr.SyntaxError, "INTO specified more than once")
			}
			p.advance()
			s.into, s.strict = p.into()
			for i := t.Start; i < p.tokens[p.at-1].End; i++ {
				if text[i] != '\n' {
					text[i] = ' '
				}
			}
			p.at--
			continue
		}
		tokens = append(tokens, *t)
	}
	from, to := p.tokens[start].Start, tokens[len(tokens)-1].End
	sql := strings.TrimSpace(string(text[from:to]))
	s.statement = p.parsed(&expression{kind: sqlStatement, shown: sql, text: sql}, from, tokens)
	p.expect(";")
	return s
}
