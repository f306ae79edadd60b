package tree

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// A value of char(n) is stored without the blanks that fill it up: comparisons and texts made
// of it know nothing of them. What is listed here sees them.
var (
	patternOperators = []string{"~~", "!~~", "~~*", "!~~*", "~", "!~", "~*", "!~*"}

	showing = []string{
		"octet_length", "concat", "concat_ws", "format", "to_json", "to_jsonb", "json_build_array", "jsonb_build_array",
		"json_build_object", "jsonb_build_object", "json_agg", "jsonb_agg", "json_object_agg", "jsonb_object_agg",
		"json_agg_strict", "jsonb_agg_strict", "json_object_agg_strict", "jsonb_object_agg_strict", "json_object_agg_unique",
		"jsonb_object_agg_unique", "json_object_agg_unique_strict", "jsonb_object_agg_unique_strict",
	}
)

// ShowsBlanks tells whether the function of a name sees the blanks of its arguments.
func ShowsBlanks(name string) bool { return slices.Contains(showing, name) }

// MatchesBlanks tells whether an operator sees the blanks of its left operand.
func MatchesBlanks(op *builtin.Operator) bool {
	return op.Left == types.BpcharOID && slices.Contains(patternOperators, op.Name)
}

// IsFilled tells whether x is a value of char(n) whose length is known.
func IsFilled(x Expr) bool { return x.Type() == types.BpcharOID && FilledTo(x) >= 0 }

// HasOwnBlanks tells whether x is of type character without a length, so that only its values can know their blanks.
func HasOwnBlanks(x Expr) bool { return types.StoresBlanks(x.Type(), x.Mod()) }

// FilledTo returns the type modifier by which a value of char(n), or those in an array, are
// filled up, -1 if they are not. It is that of the type, or where an expression gives a value of
// others on, like CASE and array_agg, that of these.
func FilledTo(x Expr) int32 {
	if oid := x.Type(); x.Mod() >= 0 || oid != types.BpcharOID && oid != types.BpcharArrayOID {
		return x.Mod()
	}
	switch x := x.(type) {
	case *Case:
		results := []Expr{x.Else}
		for _, w := range x.Whens {
			results = append(results, w.Then)
		}
		return allFilledTo(results)
	case *Choice:
		return allFilledTo(x.Args)
	case *NullIf:
		return FilledTo(x.Left)
	case *Subscript:
		return FilledTo(x.X)
	case *Collate:
		return FilledTo(x.X)
	case *Aggregate:
		if len(x.Args) == 1 {
			return FilledTo(x.Args[0])
		}
	case *SubLink:
		if x.Kind == ast.ExprSubLink {
			return ColumnFilledTo(x.Query, 0)
		}
	case *WindowCall:
		if len(x.Args) == 3 { // lag or lead with a default
			return allFilledTo([]Expr{x.Args[0], x.Args[2]})
		} else if len(x.Args) > 0 {
			return FilledTo(x.Args[0])
		}
	case *Var:
		if q := x.Entry.Query; q != nil && x.Col < len(q.Visible()) {
			return ColumnFilledTo(q, x.Col)
		}
	case *Cast:
		if x.X.Type() == x.OID {
			return FilledTo(x.X)
		}
	}
	return -1
}

// ColumnFilledTo is FilledTo for a column of a query.
func ColumnFilledTo(q *Query, column int) int32 {
	x := q.Visible()[column].X
	if x.Mod() >= 0 || x.Type() != types.BpcharOID && x.Type() != types.BpcharArrayOID {
		return x.Mod()
	}
	sources := sourcesOf(q, column)
	if slices.ContainsFunc(sources, func(source Expr) bool { return source.Type() != x.Type() }) { // an inner set operation has another type
		return -1
	}
	return allFilledTo(sources)
}

// sourcesOf returns the expressions whose values a column of a query has.
func sourcesOf(q *Query, column int) (sources []Expr) {
	switch {
	case q.Op == ast.Union:
		return append(sourcesOf(q.Left, column), sourcesOf(q.Right, column)...)
	case q.Op != ast.SetOpNone:
		return sourcesOf(q.Left, column)
	case q.Values == nil:
		return []Expr{q.Visible()[column].X}
	}
	for _, row := range q.Values {
		sources = append(sources, row[column])
	}
	return sources
}

// allFilledTo is FilledTo for the values of which an expression gives one.
func allFilledTo(xs []Expr) int32 {
	mod := int32(-1)
	for _, x := range xs {
		if x == nil || IsNull(WithoutImplicit(x)) {
			continue
		}
		n := FilledTo(x)
		if n < 0 || mod >= 0 && n != mod {
			return -1
		}
		mod = n
	}
	return mod
}
