package analyze

import (
	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// rank(x) WITHIN GROUP (ORDER BY k) is the rank that a row with x would have among those of the
// group. Such aggregates are counts of the rows that come before it:
//
//	rank          1 + before
//	dense_rank    1 + different keys before
//	percent_rank  before / all
//	cume_dist     (1 + before or equal) / (1 + all)
//
// https://www.postgresql.org/docs/15/functions-aggregate.html#FUNCTIONS-HYPOTHETICAL-TABLE

// hypothetical builds the call of such an aggregate: args are the row, then the keys.
func (a *Analyzer) hypothetical(s *Scope, e *ast.FuncCall, fn *builtin.Function, args []tree.Expr, keys []tree.SortKey) tree.Expr {
	row := args[:len(args)-len(keys)]
	if len(row) != len(keys) {
		in := make([]types.OID, len(args))
		for i, x := range args {
			in[i] = x.Type()
		}
		a.fail(e.Pos(), pgerr.New(pgerr.UndefinedFunction, "function %s does not exist", typeconv.CallSignature(e.Name, in, nil, a.names.TypeText)).
			WithHint("To use the hypothetical-set aggregate %s, the number of hypothetical direct arguments (here %d) must match the number of ordering columns (here %d).",
				fn.Name, len(row), len(keys)))
	}
	var filter tree.Expr
	if e.Filter != nil {
		filter = a.CoerceBool(a.ExprIn(s, e.Filter, inFilter), "FILTER")
	}
	s.direct = append(s.direct, row...)
	for i := range keys { // their conflicts are told in the order in which they are written
		a.Collations().Of(row[i], keys[i].X)
	}
	if a.prints {
		return a.hypotheticalCall(s, &tree.Aggregate{Base: tree.Typed(fn.Result, -1, e.Pos()), Fn: fn, Order: keys, Filter: filter}, row)
	}
	before, equal := a.sortsBefore(keys, row)
	count := func(condition tree.Expr, distinct ...tree.Expr) tree.Expr {
		x := &tree.Aggregate{
			Base: tree.Typed(types.Int8OID, -1, e.Pos()), Fn: countFunction(len(distinct)), Args: distinct,
			Star: len(distinct) == 0, Distinct: len(distinct) > 0, Filter: a.once(tree.Both(condition, filter)),
		}
		a.noSets(s, x, "aggregate function")
		a.placeAggregate(s, x)
		a.noNested(args, x.Owner)
		return x
	}
	result := func(oid types.OID, sql string, args ...tree.Expr) tree.Expr {
		return &tree.Template{Base: tree.Typed(oid, -1, e.Pos()), SQL: sql, Args: args}
	}
	switch fn.Name {
	case "rank":
		return result(types.Int8OID, "(1 + $1)", count(before))
	case "dense_rank":
		all := &tree.Row{Base: tree.Typed(types.RecordOID, -1, -1)} // unlike a key it is never NULL, so it always counts
		for _, k := range keys {
			all.Args = append(all.Args, k.X)
		}
		return result(types.Int8OID, "(1 + $1)", count(before, all))
	case "percent_rank":
		return result(types.Float8OID, "iif($2 = 0, 0.0, $1 * 1.0 / $2)", count(before), count(nil))
	}
	notAfter := &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.Or, Args: []tree.Expr{before, equal}}
	return result(types.Float8OID, "((1.0 + $1) / (1 + $2))", count(notAfter), count(nil))
}

// hypotheticalCall completes the call as it was written, to be printed.
func (a *Analyzer) hypotheticalCall(s *Scope, x *tree.Aggregate, row []tree.Expr) tree.Expr {
	for i := range x.Order {
		k := &x.Order[i]
		oid := a.commonType([]tree.Expr{k.X, row[i]}, "WITHIN GROUP")
		k.X = a.coerceCommon(k.X, oid, "WITHIN GROUP")
		x.Direct, x.Args = append(x.Direct, a.coerceCommon(row[i], oid, "WITHIN GROUP")), append(x.Args, k.X)
	}
	a.placeAggregate(s, x)
	return x
}

// countFunction is count with so many arguments.
func countFunction(args int) *builtin.Function {
	for _, fn := range builtin.Functions("count") {
		if len(fn.Args) == args {
			return fn
		}
	}
	return nil
}
