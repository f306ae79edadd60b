package ast

import (
	"cmp"
	"slices"
	"strings"
)

// The functions of SQL/JSON. Their names are no key words: a call without any of their clauses may mean another function.
const (
	JSONObject    = "json_object"
	JSONObjectAgg = "json_objectagg"
	JSONArray     = "json_array"
	JSONArrayAgg  = "json_arrayagg"
	JSONParse     = "json"
	JSONScalar    = "json_scalar"
	JSONSerialize = "json_serialize"
	JSONExists    = "json_exists"
	JSONValue     = "json_value"
	JSONQuery     = "json_query"
	JSONTable     = "json_table"
)

// JSONClauses are the clauses of a function of SQL/JSON. Words are in capitals, and "" where a clause is not written.
type JSONClauses struct {
	Pairs  bool        // the arguments are keys and values in turn
	Query  *SelectStmt // of JSON_ARRAY, in the place of arguments
	Format *JSONFormat // of that query
	OnNull string      // NULL or ABSENT
	Unique string      // WITH or WITHOUT

	Passing          []ResTarget
	Type             *TypeName // of RETURNING, or of a column
	TypeFormat       *JSONFormat
	Wrapper          string // WITHOUT, WITH CONDITIONAL or WITH UNCONDITIONAL
	Quotes           string // KEEP or OMIT
	OnEmpty, OnError *JSONBehavior

	PathName *Alias
	Columns  []JSONColumn
}

// JSONFormat is FORMAT JSON. It is an Expr only among the arguments of SQL/JSON.
type JSONFormat struct {
	At
	X        Expr   // nil after a type or a query
	Encoding string // UTF8, UTF16, UTF32 or ""
}

// JSONBehavior is what stands before ON EMPTY or ON ERROR.
type JSONBehavior struct {
	At
	Kind    string // DEFAULT, ERROR, NULL, TRUE, FALSE, UNKNOWN, EMPTY ARRAY or EMPTY OBJECT
	Default Expr
}

// JSONColumn is a column of JSON_TABLE. One with Columns is NESTED; any other without a Type is FOR ORDINALITY.
type JSONColumn struct {
	At
	Name   string
	Exists bool
	Path   *Const // nil where none is written
	JSONClauses
}

// JSONTest is IS JSON.
type JSONTest struct {
	At
	X      Expr
	Kind   string // ARRAY, OBJECT, SCALAR or ""
	Unique bool
}

func (*JSONFormat) expr() {}
func (*JSONTest) expr()   {}

// JSONFunction returns the name of the call if that is one of SQL/JSON, else "".
func (f *FuncCall) JSONFunction() string {
	if len(f.Name) == 1 {
		switch f.Name[0] {
		case JSONObject, JSONObjectAgg, JSONArray, JSONArrayAgg, JSONParse, JSONScalar, JSONSerialize, JSONExists, JSONValue, JSONQuery, JSONTable:
			return f.Name[0]
		}
	}
	return ""
}

// FitsJSON tells whether the grammar of SQL/JSON allows the call.
func (f *FuncCall) FitsJSON() bool {
	name, pairs := f.JSONFunction(), f.JSON != nil && f.JSON.Pairs
	switch {
	case name == "", f.Star, f.Distinct, f.Variadic, f.WithinGroup, f.OrderBy != nil && name != JSONArrayAgg:
		return false
	case (f.Filter != nil || f.Over != nil) && name != JSONArrayAgg && name != JSONObjectAgg:
		return false
	case slices.ContainsFunc(f.Args, func(x Expr) bool { _, named := x.(*NamedArg); return named }):
		return false
	}
	switch name {
	case JSONObject:
		return pairs || len(f.Args) == 0
	case JSONObjectAgg:
		return pairs && len(f.Args) == 2
	case JSONArray:
		return true
	case JSONTable:
		return f.JSON != nil && f.JSON.Columns != nil && len(f.Args) == 2
	case JSONExists, JSONValue, JSONQuery:
		return len(f.Args) == 2
	}
	return len(f.Args) == 1
}

// Words returns the clause with a blank before it, "" for none.
func (f *JSONFormat) Words() string {
	switch {
	case f == nil:
		return ""
	case f.Encoding == "":
		return " FORMAT JSON"
	}
	return " FORMAT JSON ENCODING " + f.Encoding
}

// Words returns what follows the operand.
func (t *JSONTest) Words() string {
	words := strings.TrimSuffix(" IS JSON "+t.Kind, " ")
	if t.Unique {
		words += " WITH UNIQUE KEYS"
	}
	return words
}

// JSONCall returns the text of a call of SQL/JSON up to its closing parenthesis. operand gives the texts of the expressions in it.
func JSONCall(f *FuncCall, operand func(Expr) string) string {
	p := jsonPrinter{operand: operand}
	c := cmp.Or(f.JSON, &JSONClauses{})
	p.text(strings.ToUpper(f.Name[0]), "(")
	for i, x := range f.Args {
		p.when(i > 0 && (!c.Pairs || i%2 == 0), ", ")
		p.when(c.Pairs && i%2 == 1, " : ")
		p.value(x)
	}
	if c.Query != nil {
		p.query(c.Query)
		p.text(c.Format.Words())
	}
	if f.OrderBy != nil {
		p.text(" ")
		p.orderBy(f.OrderBy)
	}
	p.words(c.OnNull, " ON NULL")
	p.words(c.Unique, " UNIQUE KEYS")
	p.alias(c.PathName)
	for i, t := range c.Passing {
		p.text([...]string{" PASSING ", ", "}[min(i, 1)])
		p.value(t.Value)
		p.text(" AS ")
		p.ident(t.Name)
	}
	if c.Type != nil {
		p.text(" RETURNING ", c.Type.String(), c.TypeFormat.Words())
	}
	p.rest(c)
	return string(p.buf) + ")"
}

type jsonPrinter struct {
	printer
	operand func(Expr) string
}

func (p *jsonPrinter) value(x Expr) {
	if f, ok := x.(*JSONFormat); ok {
		p.text(p.operand(f.X), f.Words())
	} else {
		p.text(p.operand(x))
	}
}

// words prints a clause, if its first words are there.
func (p *jsonPrinter) words(first, rest string) { p.when(first != "", " "+first+rest) }

// rest prints the clauses that follow the type or the path.
func (p *jsonPrinter) rest(c *JSONClauses) {
	for i := range c.Columns {
		p.text([...]string{" COLUMNS (", ", "}[min(i, 1)])
		p.column(&c.Columns[i])
	}
	p.when(c.Columns != nil, ")")
	p.words(c.Wrapper, " WRAPPER")
	p.words(c.Quotes, " QUOTES")
	p.behavior(c.OnEmpty, " ON EMPTY")
	p.behavior(c.OnError, " ON ERROR")
}

func (p *jsonPrinter) behavior(b *JSONBehavior, when string) {
	if b != nil && b.Default != nil {
		p.text(" DEFAULT ", p.operand(b.Default), when)
	} else if b != nil {
		p.words(b.Kind, when)
	}
}

func (p *jsonPrinter) column(c *JSONColumn) {
	switch {
	case c.Columns != nil:
		p.text("NESTED")
	case c.Type == nil:
		p.ident(c.Name)
		p.text(" FOR ORDINALITY")
	default:
		p.ident(c.Name)
		p.text(" ", c.Type.String(), c.TypeFormat.Words())
		p.when(c.Exists, " EXISTS")
	}
	if c.Path != nil {
		p.text(" PATH ")
		p.constant(c.Path)
	}
	p.alias(c.PathName)
	p.rest(&c.JSONClauses)
}
