package parse

import (
	"cmp"
	"reflect"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// jsonArguments parses what stands in the parentheses of a call with the name of a function of SQL/JSON. Without any of their clauses
// it is a call like others.
func (p *parser) jsonArguments(f *ast.FuncCall) {
	name, c := f.JSONFunction(), &ast.JSONClauses{}
	formatted := false
	switch {
	case p.at(kwReturning) && (name == ast.JSONObject || name == ast.JSONArray):
		p.jsonReturning(c)
	case p.atSelect() && name == ast.JSONArray:
		c.Query, c.Format = p.selectNoParens(), p.jsonFormat()
		p.jsonReturning(c)
	default:
		formatted = p.jsonValues(f, c)
		if p.at(kwOrder) {
			f.OrderBy = p.sortClause()
		}
		p.jsonClauses(name, c)
	}
	if !formatted && reflect.ValueOf(*c).IsZero() {
		return
	}
	if f.JSON = c; !f.FitsJSON() {
		p.syntaxError()
	}
}

// jsonValues parses the arguments, and tells whether one has FORMAT JSON.
func (p *parser) jsonValues(f *ast.FuncCall, c *ast.JSONClauses) (formatted bool) {
	name := f.JSONFunction()
	for more := true; more; more = !f.Variadic && p.accept(',') {
		f.Variadic = p.accept(kwVariadic)
		x := p.argument()
		if c.Pairs || f.Args == nil && (name == ast.JSONObject || name == ast.JSONObjectAgg) && (p.at(':') || p.at(kwValue)) {
			if !p.accept(':') {
				p.expect(kwValue)
			}
			c.Pairs, f.Args, x = true, append(f.Args, x), p.expr()
		}
		value := x
		if name != ast.JSONScalar && (f.Args == nil || c.Pairs || name == ast.JSONArray) {
			value = p.jsonFormatted(x)
		}
		f.Args, formatted = append(f.Args, value), formatted || value != x
	}
	return formatted
}

// jsonFormatted parses an optional FORMAT JSON after a value.
func (p *parser) jsonFormatted(x ast.Expr) ast.Expr {
	if format := p.jsonFormat(); format != nil {
		format.X = x
		return format
	}
	return x
}

// jsonFormat parses an optional FORMAT JSON [ENCODING name].
func (p *parser) jsonFormat() *ast.JSONFormat {
	f := &ast.JSONFormat{At: p.here()}
	if !p.acceptWord("format") {
		return nil
	}
	if p.expectWord("json"); p.accept(kwEncoding) {
		at := p.tok.pos
		if f.Encoding = p.oneOf("utf8", "utf16", "utf32"); f.Encoding == "" {
			p.failPosition(at, pgerr.InvalidParameterValue, "unrecognized JSON encoding: %s", p.colID())
		}
	}
	return f
}

// jsonClauses parses what may follow the arguments of a function.
func (p *parser) jsonClauses(name string, c *ast.JSONClauses) {
	switch name {
	case ast.JSONObject, ast.JSONObjectAgg, ast.JSONArray, ast.JSONArrayAgg:
		if c.OnNull = p.oneOf("null", "absent"); c.OnNull != "" {
			p.expectAll(kwOn, kwNull)
		}
		if c.Pairs {
			c.Unique = p.jsonUnique()
		}
		p.jsonReturning(c)
	case ast.JSONParse:
		c.Unique = p.jsonUnique()
	case ast.JSONSerialize:
		p.jsonReturning(c)
	case ast.JSONExists:
		p.jsonPassing(c)
		p.jsonBehaviors(c, false)
	case ast.JSONValue, ast.JSONQuery:
		p.jsonPassing(c)
		if p.jsonReturning(c); name == ast.JSONQuery {
			p.jsonWrapping(c)
		}
		p.jsonBehaviors(c, true)
	case ast.JSONTable:
		if c.PathName = p.jsonPathName(); c.PathName != nil || !p.at(')') {
			p.jsonPassing(c)
			c.Columns = p.jsonColumns()
			p.jsonBehaviors(c, false)
		}
	}
}

// jsonUnique parses an optional WITH or WITHOUT UNIQUE KEYS, and returns its first word.
func (p *parser) jsonUnique() string {
	if !p.at2(kwWith, kwUnique) && !p.at2(kwWithout, kwUnique) {
		return ""
	}
	word := p.oneOf("with", "without")
	p.expect(kwUnique)
	p.acceptWord("keys")
	return word
}

func (p *parser) jsonReturning(c *ast.JSONClauses) {
	if p.accept(kwReturning) {
		c.Type, c.TypeFormat = p.typeName(), p.jsonFormat()
	}
}

func (p *parser) jsonPassing(c *ast.JSONClauses) {
	for more := p.accept(kwPassing); more; more = p.accept(',') {
		t := ast.ResTarget{At: p.here(), Value: p.jsonFormatted(p.expr())}
		p.expect(kwAs)
		t.Name = p.colLabel()
		c.Passing = append(c.Passing, t)
	}
}

// jsonWrapping parses the clauses about a wrapper and about quotes.
func (p *parser) jsonWrapping(c *ast.JSONClauses) {
	if c.Wrapper = p.oneOf("with", "without"); c.Wrapper != "" {
		if c.Wrapper == "WITH" {
			c.Wrapper += " " + cmp.Or(p.oneOf("conditional", "unconditional"), "UNCONDITIONAL")
		}
		p.accept(kwArray)
		p.expect(kwWrapper)
	}
	if c.Quotes = p.oneOf("keep", "omit"); c.Quotes != "" {
		if p.expectWord("quotes"); p.accept(kwOn) {
			p.expectWord("scalar")
			p.expectWord("string")
		}
	}
}

// jsonBehaviors parses the optional clauses ON EMPTY, where that is allowed, and ON ERROR.
func (p *parser) jsonBehaviors(c *ast.JSONClauses, onEmpty bool) {
	b := &ast.JSONBehavior{At: p.here(), Kind: p.oneOf("default", "error", "null", "true", "false", "unknown", "empty")}
	switch b.Kind {
	case "":
		return
	case "DEFAULT":
		b.Default = p.expr()
	case "EMPTY":
		b.Kind += " " + cmp.Or(p.oneOf("array", "object"), "ARRAY")
	}
	if p.expect(kwOn); onEmpty && p.acceptWord("empty") {
		c.OnEmpty = b
		p.jsonBehaviors(c, false)
		return
	}
	p.expectWord("error")
	c.OnError = b
}

func (p *parser) jsonPathName() *ast.Alias {
	if !p.accept(kwAs) {
		return nil
	}
	return &ast.Alias{At: p.here(), Name: p.colID()}
}

// jsonColumns parses COLUMNS (…) of JSON_TABLE.
func (p *parser) jsonColumns() (list []ast.JSONColumn) {
	p.enter()
	defer p.leave()
	p.expectAll(kwColumns, '(')
	for more := true; more; more = p.accept(',') {
		list = append(list, p.jsonColumn())
	}
	p.expect(')')
	return list
}

func (p *parser) jsonColumn() ast.JSONColumn {
	c := ast.JSONColumn{At: p.here(), Name: p.colID()}
	path := func() *ast.Const { return &ast.Const{At: p.here(), Kind: ast.ConstString, Text: p.stringConst()} }
	if c.Name == "nested" && (p.at(tString) || p.peek(1) == tString && p.acceptWord("path")) {
		c.Name, c.Path = "", path()
		c.PathName, c.Columns = p.jsonPathName(), p.jsonColumns()
		return c
	} else if p.accept(kwFor) {
		p.expect(kwOrdinality)
		return c
	}
	c.Type = p.typeName()
	if c.Exists = p.accept(kwExists); !c.Exists {
		c.TypeFormat = p.jsonFormat()
	}
	if p.acceptWord("path") {
		c.Path = path()
	}
	if !c.Exists {
		p.jsonWrapping(&c.JSONClauses)
	}
	p.jsonBehaviors(&c.JSONClauses, !c.Exists)
	return c
}

// jsonTest parses what follows IS [NOT] JSON.
func (p *parser) jsonTest(at ast.At, left ast.Expr, not bool) ast.Expr {
	test := &ast.JSONTest{At: at, X: left}
	if !p.accept(kwValue) {
		test.Kind = p.oneOf("array", "object", "scalar")
	}
	if test.Unique = p.jsonUnique() == "WITH"; not {
		return &ast.NotExpr{At: at, X: test}
	}
	return test
}
