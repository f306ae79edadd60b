package tree

import "polyreme/pgsql/types"

// The calls of SQL/JSON are Templates and Aggregates. This file has what their printing needs besides.

// TypeWord stands in the Words of a Template for the name of its Written type. No text of SQL has the byte.
const TypeWord = "\x00"

// JSONAggregate is how JSON_ARRAYAGG or JSON_OBJECTAGG was written.
type JSONAggregate struct {
	Clauses string // with TypeWord
	Type    types.OID
	Typmod  int32
}

// JSONTable is JSON_TABLE as it was written.
type JSONTable struct {
	Lateral  bool
	Document Expr
	Passing  []Target
	Root     JSONScan
	Raises   bool // ERROR ON ERROR
}

// JSONTableCall stands for a JSON_TABLE in the text of a plan.
type JSONTableCall struct {
	Base
	Table JSONTable
}

// Operand implements Expr: the node is only printed, as a whole.
func (*JSONTableCall) Operand(int) *Expr { return nil }

// Copied implements Expr.
func (x *JSONTableCall) Copied() Expr { return new(*x) }

// Same implements Expr.
func (x *JSONTableCall) Same(other Expr) bool { return other == x }

// JSONScan is a path of JSON_TABLE, with the columns of its rows.
type JSONScan struct {
	Path, Name string
	Columns    []JSONColumn
	Nested     []JSONScan
}

// JSONColumn is one of these columns.
type JSONColumn struct {
	Name    string
	Clauses *Template // what follows the name; it is only printed
}
