package planner

import (
	"fmt"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

func integer(n int64) *expr.Expr { return expr.Constant(types.IntValue(n), types.Int8OID) }

func text(s string) *expr.Expr { return expr.Constant(types.TextValue(s), types.TextOID) }

// call returns the call of a support function of pgsql/builtin.
func call(name string, result types.OID, args ...*expr.Expr) *expr.Expr {
	return expr.New(expr.Expr{Kind: expr.Call, Type: result, Name: name, Routine: builtin.ScalarNamed(name), Args: args})
}

func (p *planner) bindOrNil(x tree.Expr) *expr.Expr {
	if x == nil {
		return nil
	}
	return p.bind(x)
}

func (p *planner) bindAll(xs []tree.Expr) []*expr.Expr {
	bound := make([]*expr.Expr, len(xs))
	for i, x := range xs {
		bound[i] = p.bind(x)
	}
	return bound
}

// bind turns an expression of the tree into one of the executor.
func (p *planner) bind(x tree.Expr) *expr.Expr {
	p.Common.Check()
	y := p.shared[x]
	if y == nil {
		y = p.groupKey(x)
	}
	if op, is := x.(*tree.Op); is && y == nil {
		y = p.bindContainment(op)
	}
	if y == nil {
		y = p.noteSource(x, p.bindNode(x).As(x.Type()))
	}
	if p.showing != nil {
		p.showing.bound[x] = y
	}
	return y
}

// groupKey returns the column that has x if that is a key of GROUP BY, and else nil.
func (p *planner) groupKey(x tree.Expr) *expr.Expr {
	switch x.(type) {
	case *tree.Var, *tree.Const, *tree.Param:
		return nil
	}
	for _, l := range p.levels {
		if l.grouped && l.body == p.body {
			if at := slices.IndexFunc(l.Group, func(key tree.Expr) bool { return tree.Equal(key, x) }); at >= 0 && (l == p.levels[len(p.levels)-1] || !tree.IsVolatile(x)) {
				return l.keys[at]
			}
		}
	}
	return nil
}

func (p *planner) bindNode(x tree.Expr) *expr.Expr {
	switch x := x.(type) {
	case *tree.Var:
		if tree.IsVirtual(x) {
			return p.bindVirtual(x)
		}
		if p.Binding != nil {
			if n, bound := p.Binding.Column(x.Entry, x.Col); bound {
				return p.parameter(n, x.OID)
			}
		}
		b := p.entries[x.Entry]
		if b.columns[x.Col] == nil {
			b.columns[x.Col] = b.make(x.Col)
		}
		return b.columns[x.Col]
	case *tree.Const:
		return expr.Constant(x.Val, x.OID)
	case *tree.Param:
		return p.parameter(x.Num, x.OID)
	case *tree.Op:
		return p.bindOperator(x)
	case *tree.Call:
		if x.Body != nil {
			return p.bindBody(x)
		}
		return p.numbered(x, p.expand(expr.Template{SQL: x.Fn.SQL, Args: p.bindArguments(x, x.Fn, x.Args), Result: x.OID, Variadic: x.Variadic}, x.Fn))
	case *tree.Let:
		return p.bindLet(x, 0)
	case *tree.Template:
		if x.SQL == builtin.FoldResult {
			return p.bindFoldResult(x)
		}
		return p.expand(expr.Template{SQL: x.SQL, Args: p.bindShown(x.Args, x.Shows), Result: x.OID}, nil)
	case *tree.Cast:
		return p.bindCast(x)
	case *tree.Collate:
		return p.bind(x.X)
	case *tree.Bool:
		switch args := p.bindAll(x.Args); x.Kind {
		case tree.And:
			return expr.All(args...)
		case tree.Or:
			return expr.Any(args...)
		default:
			return expr.Negated(args[0])
		}
	case *tree.NullTest:
		return negatedIf(x.Not, expr.NullTest(p.bind(x.X)))
	case *tree.BoolTest:
		return negatedIf(x.Not, boolTest(p.bind(x.X), x.Kind))
	case *tree.Distinct:
		return negatedIf(!x.Not, p.notDistinct(x.Op, p.bind(x.Left), p.bind(x.Right)))
	case *tree.NullIf:
		right := p.bind(x.Right)
		return p.compiler.Share(p.bindAs(x, x.Left), func(left *expr.Expr) *expr.Expr {
			return expr.Node(expr.Case, x.OID, p.operator(x.Op, types.BoolOID, left, right), expr.Null, left)
		})
	case *tree.ArrayOp:
		return p.bindArrayOp(x)
	case *tree.RowCompare:
		return p.rowCompare(x.Op, x.Ops, p.bindAll(x.Left), p.bindAll(x.Right))
	case *tree.Case:
		return p.bindCase(x)
	case *tree.CaseTest:
		if tested := p.cases[x.Of]; tested != nil {
			return tested
		}
		return p.bind(x.Of.Arg)
	case *tree.Choice:
		return p.bindChoice(x)
	case *tree.Checked:
		return p.bindChecked(x)
	case *tree.Array:
		return p.bindArray(x)
	case *tree.Row:
		return p.bindRow(x)
	case *tree.FieldSelect:
		return call("row_field", x.OID, p.bind(x.X), integer(int64(x.Field)))
	case *tree.Subscript:
		return withOwnBlanks(x, p.bindSubscript(x))
	case *tree.Argument:
		if x.Field > 0 {
			return p.body.fields[x.Num-1][x.Field-1]
		}
		return p.body.args[x.Num-1]
	case *tree.Formula: // foldOf compiles it
		return expr.Null
	case *tree.Aggregate:
		return p.bindAggregate(x)
	case *tree.WindowCall:
		return p.bindWindowCall(x)
	case *tree.SubLink:
		return p.bindSubLink(x)
	case *tree.SubVar:
		return p.compared[x.Col]
	}
	panic(fmt.Sprintf("cannot plan %T", x))
}

func (p *planner) parameter(number int, oid types.OID) *expr.Expr {
	if p.ofFormula != nil {
		return p.ofFormula(number, oid)
	} else if p.Binding != nil {
		number = p.Binding.Parameter(number)
	}
	return expr.New(expr.Expr{Kind: expr.Param, Type: oid, Number: number})
}

func negatedIf(not bool, x *expr.Expr) *expr.Expr {
	if not {
		return expr.Negated(x)
	}
	return x
}

func boolTest(x *expr.Expr, kind ast.BoolTestKind) *expr.Expr {
	switch kind {
	case ast.TestTrue:
		return expr.Compared(x, expr.NotDistinct, expr.True, expr.Order{})
	case ast.TestFalse:
		return expr.Compared(x, expr.NotDistinct, expr.False, expr.Order{})
	}
	return expr.NullTest(x)
}

// expand fills a template. fn is the function that it is of, or nil.
func (p *planner) expand(t expr.Template, fn *builtin.Function) *expr.Expr {
	if fn != nil && uint32(fn.OID) < catalog.FirstUserOID && expr.ReadsCatalogs(fn.Name) {
		p.query.ReadsCatalogs = true
		return p.catalogCall(fn.Name, t)
	}
	t.Complete = p.completion(fn)
	return p.compiler.Expand(t)
}

// completion returns expr.Template.Complete for the template of a function, which may be nil.
func (p *planner) completion(fn *builtin.Function) func(*expr.Expr) {
	if fn != nil && fn.ReadsByCall() {
		p.query.Stored = true
	}
	return func(x *expr.Expr) {
		if x.Declared = x.Name == builtin.DeclaredCall; fn != nil {
			x.Varies = fn.Volatility == 'v' || p.Common.Configures && fn.Name == "current_setting"
			x.Stable = x.Declared && fn.Volatility == 's'
		}
		if x.Varies || x.Declared || fn != nil && (fn.BySession || fn.Effects != 0) {
			p.Parallel = false
		}
		if x.Varies && p.body != nil {
			x.Slot = p.body.counter
		}
		p.query.Stored = p.query.Stored || x.Kind == expr.Lookup
	}
}

func (p *planner) operator(op *builtin.Operator, result types.OID, args ...*expr.Expr) *expr.Expr {
	x := p.expand(expr.Template{SQL: op.SQL, Args: args, Result: result}, nil)
	if p.showing != nil && x.Kind != expr.Const {
		return p.withSource(x, &tree.Op{Base: tree.Typed(result, -1, -1), Op: op, Args: make([]tree.Expr, len(args))}, args...)
	}
	return x
}

func (p *planner) bindOperator(x *tree.Op) *expr.Expr {
	return p.indexable(x.Op, x.OID, append(p.bindShown(x.Args[:1], tree.MatchesBlanks(x.Op)), p.bindAll(x.Args[1:])...)...)
}

// indexable is operator, and keeps the name and the operands of one that an inverted index may serve.
func (p *planner) indexable(op *builtin.Operator, result types.OID, args ...*expr.Expr) *expr.Expr {
	y := p.operator(op, result, args...)
	if !p.inverted || len(args) != 2 {
		return y
	}
	hasTerms := func(arg *expr.Expr) bool { return builtin.InvertedOperators(arg.Type) != nil || types.IsText(arg.Type) }
	matches := result == types.BoolOID && op.MatchesAsC() && !y.Volatile() && (y.Kind != expr.Compare || types.ElemOf(args[0].Type) != 0)
	if matches && slices.ContainsFunc(args, hasTerms) || isDistance(op, result) && y.Kind == expr.Call {
		return expr.New(expr.Expr{Kind: expr.Operator, Type: result, Name: op.Name, Source: y.Source, Args: []*expr.Expr{y, args[0], args[1]}})
	}
	return y
}

// comparisonBy returns the comparison that an operator is for two types, or nil if it calls a function.
func (p *planner) comparisonBy(op *builtin.Operator, left, right types.OID) *expr.Expr {
	a, b := expr.New(expr.Expr{Kind: expr.Param, Type: left}), expr.New(expr.Expr{Kind: expr.Param, Type: right})
	if x := p.operator(op, types.BoolOID, a, b); x.Kind == expr.Compare && x.Args[0] == a && x.Args[1] == b {
		return x
	}
	return nil
}

func (p *planner) notDistinct(op *builtin.Operator, left, right *expr.Expr) *expr.Expr {
	if equal := p.comparisonBy(op, left.Type, right.Type); equal != nil && equal.Op == expr.Equal {
		return expr.Compared(left, expr.NotDistinct, right, equal.Order)
	}
	x := p.shareAll([]*expr.Expr{left, right}, func(both []*expr.Expr) *expr.Expr {
		return expr.Node(expr.Case, types.BoolOID, expr.NullTest(both[0]), expr.NullTest(both[1]), expr.NullTest(both[1]), expr.False, p.operator(op, types.BoolOID, both...))
	})
	if x.Volatile() || x.Costly() || left.Invariant() || right.Invariant() || operandsByKeys(p.operator(op, types.BoolOID, left, right)) == nil {
		return x
	}
	return expr.All(x, expr.Compared(equalKeyOf(left, right), expr.NotDistinct, equalKeyOf(right, left), expr.Order{})) // for a hash join
}

// shareAll is expr.Compiler.Share for several expressions, which are computed in their order.
func (p *planner) shareAll(xs []*expr.Expr, use func([]*expr.Expr) *expr.Expr) *expr.Expr {
	shared := make([]*expr.Expr, len(xs))
	var from func(i int) *expr.Expr
	from = func(i int) *expr.Expr {
		if i == len(xs) {
			return use(shared)
		}
		return p.compiler.Share(xs[i], func(x *expr.Expr) *expr.Expr {
			shared[i] = x
			return from(i + 1)
		})
	}
	return from(0)
}

// rowCompare compares two rows by <, <=, > or >=, which all their fields have as plain comparisons.
func (p *planner) rowCompare(name string, ops []*builtin.Operator, left, right []*expr.Expr) *expr.Expr {
	op := map[string]expr.Comparison{"<": expr.Less, "<=": expr.LessOrEqual, ">": expr.Greater, ">=": expr.GreaterOrEqual}[name]
	fields := make([]*expr.Expr, len(left))
	for i := range fields {
		order := expr.OrderOf(left[i].Type, ops[i].Order)
		if plain := p.comparisonBy(ops[i], left[i].Type, right[i].Type); plain != nil {
			order = plain.Order
		}
		fields[i] = expr.Compared(left[i], op, right[i], order)
	}
	return expr.Node(expr.RowCompare, types.BoolOID, fields...)
}

// longList is the number of constants from which a list becomes one array.
const longList = 100

// constantArray returns the array of a long list of constants, or nil for another list.
func constantArray(list []tree.Expr, oid types.OID) *expr.Expr {
	if len(list) < longList {
		return nil
	}
	return arrayOfConstants(list, oid)
}

// arrayOfConstants is constantArray for a list of any length.
func arrayOfConstants(list []tree.Expr, oid types.OID) *expr.Expr {
	if len(list) > types.ArrayItemsMax {
		return nil
	}
	var array []byte
	for _, x := range list {
		c, ok := x.(*tree.Const)
		if !ok {
			return nil
		}
		array = types.AppendArrayElem(array, c.Val)
	}
	return expr.Constant(types.BlobValue(types.AppendArrayEnd(array, []types.ArrayDim{{Len: int32(len(list)), Lower: 1}})), oid)
}

// bindArrayOp binds x op ANY (…), and x op ALL (…) as NOT (NOT x op ANY (…)).
func (p *planner) bindArrayOp(x *tree.ArrayOp) *expr.Expr {
	left := p.bind(x.Left)
	var element types.OID
	var array *expr.Expr
	if x.Array != nil {
		element, array = types.ElemOf(x.Array.Type()), p.bind(x.Array)
	} else if len(x.List) > 0 {
		element = x.List[0].Type()
		array = constantArray(x.List, types.ArrayOf(element))
	}
	if plain := p.comparisonBy(x.Op, left.Type, element); plain != nil && negatedIf(x.All, plain).Op == expr.Equal {
		if array != nil {
			return negatedIf(x.All, expr.New(expr.Expr{Kind: expr.InArray, Type: types.BoolOID, Args: []*expr.Expr{left, array}, Order: plain.Order}))
		}
		return negatedIf(x.All, expr.New(expr.Expr{Kind: expr.In, Type: types.BoolOID, Args: append([]*expr.Expr{left}, p.bindAll(x.List)...), Order: plain.Order}))
	}
	return negatedIf(x.All, p.compiler.Share(left, func(left *expr.Expr) *expr.Expr {
		test := func(right *expr.Expr) *expr.Expr {
			return negatedIf(x.All, p.indexable(x.Op, types.BoolOID, left, right))
		}
		if array != nil {
			slot := p.newSlot()
			return expr.New(expr.Expr{Kind: expr.AnyElement, Type: types.BoolOID, Slot: slot, Args: []*expr.Expr{array, test(expr.ColumnAt(slot, element))}})
		}
		tests := p.bindAll(x.List)
		for i, item := range tests {
			tests[i] = test(item)
		}
		return expr.Any(tests...)
	}))
}

func (p *planner) bindCast(x *tree.Cast) *expr.Expr {
	value := p.bindAs(x, x.X)
	if !x.Run {
		return value
	}
	source := x.X.Type()
	if source == types.UnknownOID {
		source = types.TextOID
	}
	sql, ok := builtin.CastSQL(source, x.OID, x.Typmod, x.Explicit, "$1")
	if !ok {
		panic(fmt.Sprintf("cannot plan the cast from %s to %s", types.FormatType(source, -1), types.FormatType(x.OID, -1)))
	}
	return p.expand(expr.Template{SQL: sql, Args: []*expr.Expr{value}, Result: x.OID}, nil)
}

func (p *planner) bindCase(x *tree.Case) *expr.Expr {
	arms := func() *expr.Expr {
		var args []*expr.Expr
		for _, w := range x.Whens {
			args = append(args, p.bind(w.When), p.bindAs(x, w.Then))
		}
		return expr.Node(expr.Case, x.OID, append(args, p.bindAs(x, x.Else))...)
	}
	if x.Arg == nil {
		return arms()
	}
	return p.compiler.Share(p.bind(x.Arg), func(tested *expr.Expr) *expr.Expr {
		if p.cases == nil {
			p.cases = map[*tree.Case]*expr.Expr{}
		}
		p.cases[x] = tested
		defer delete(p.cases, x)
		return arms()
	})
}

// extremeOrder is the order in which min, max, GREATEST and LEAST compare. The analysis has given arrays a form for that.
func (p *planner) extremeOrder(args ...tree.Expr) expr.Order {
	return expr.OrderNamed(p.Common.Collations.SQLite(args...), args[0].Type())
}

func (p *planner) bindChoice(x *tree.Choice) *expr.Expr {
	args := make([]*expr.Expr, len(x.Args))
	for i, arg := range x.Args {
		args[i] = p.bindAs(x, arg)
	}
	if x.Kind == tree.Coalesce {
		return expr.Node(expr.Coalesce, x.OID, args...)
	}
	op := expr.Greater
	if x.Kind == tree.Least {
		op = expr.Less
	}
	return expr.New(expr.Expr{Kind: expr.Extreme, Type: x.OID, Op: op, Args: args, Order: p.extremeOrder(x.Args...)})
}

// bindChecked binds a value that becomes one of a domain.
func (p *planner) bindChecked(x *tree.Checked) *expr.Expr {
	if len(x.Tests) == 0 {
		return p.bindAs(x, x.X)
	}
	// tested raises the error of the first test that a value fails, and else gives a result.
	tested := func(value, result *expr.Expr) *expr.Expr {
		p.bindEntry(x.Value, &binding{columns: []*expr.Expr{value}})
		var args []*expr.Expr
		for _, t := range x.Tests {
			raise := call("pg_raise", 0, text(t.Error.Code), text(t.Error.Message), text(""), text(t.Error.Schema), text(""), text(""), text(t.Error.Constraint))
			args = append(args, expr.Negated(p.bind(t.Condition)), raise)
		}
		return expr.Node(expr.Case, result.Type, append(args, result)...)
	}
	return p.compiler.Share(p.bindAs(x, x.X), func(value *expr.Expr) *expr.Expr {
		if !x.Each {
			return tested(value, value)
		}
		slot := p.newSlot()
		each := tested(expr.ColumnAt(slot, x.Value.Columns[0].OID), expr.False)
		return expr.Node(expr.Case, x.OID, expr.New(expr.Expr{Kind: expr.AnyElement, Slot: slot, Args: []*expr.Expr{value, each}}), expr.Null, value)
	})
}

func emptyArray(oid types.OID) *expr.Expr {
	empty := types.NewArray(nil)
	return expr.Constant(empty.Value(), oid)
}

func (p *planner) bindArray(x *tree.Array) *expr.Expr {
	if len(x.Elems) == 0 {
		return emptyArray(x.OID)
	} else if x.Nested {
		return call("array_nest", x.OID, p.bindAll(x.Elems)...)
	} else if array := constantArray(x.Elems, x.OID); array != nil {
		return array
	}
	return call("array_make", x.OID, p.bindAll(x.Elems)...)
}

// bindRow binds a row as a value. That of a relation is NULL where an outer join has found none.
func (p *planner) bindRow(x *tree.Row) *expr.Expr {
	if x.Column != nil {
		return p.bind(x.Column)
	}
	var header []byte
	for i, f := range x.Args {
		header = builtin.AppendRowHeader(header, types.RecordField{Name: tree.FieldName(x, i), Type: f.Type(), Typmod: f.Mod()})
	}
	fields := p.bindAll(x.Args)
	row := call("row_value", x.OID, append([]*expr.Expr{expr.Constant(types.BlobValue(header), types.ByteaOID)}, fields...)...)
	present := p.presenceOf(x)
	if x.Optional {
		present = p.bind(x.Present)
	} else if present == nil {
		return row
	}
	return expr.Node(expr.Case, x.OID, expr.NullTest(present), expr.Null, row)
}

func (p *planner) bindSubscript(x *tree.Subscript) *expr.Expr {
	name, indexes := builtin.ArrayElement, x.Upper
	if x.Slice {
		name, indexes = "array_slice", x.SliceBounds()
	} else if x.OID == types.JSONBOID && x.X.Type() == types.JSONBOID {
		name = "jsonb_get"
	}
	return call(name, x.OID, p.bindAll(append([]tree.Expr{x.X}, indexes...))...)
}

// body is a function in SQL whose body is bound in the place of its call.
type body struct {
	args   []*expr.Expr
	fields [][]*expr.Expr // of the arguments that are rows
	// counter has another value for each call of a volatile function. The volatile calls in its sub-queries read it, so these
	// sub-queries run again for each call, even if they read no argument. Outside of conditions that also holds for a function
	// that is wrongly declared STABLE.
	counter expr.Slot
	// outermost is the call in the statement itself that has led to this body.
	outermost *tree.Call
}

func (p *planner) bindBody(x *tree.Call) *expr.Expr {
	b := &body{fields: make([][]*expr.Expr, len(x.Args)), outermost: x}
	if p.body != nil {
		b.outermost = p.body.outermost
	}
	return p.withArguments(x, b, func() *expr.Expr { return p.bindBodyOver(x, b) })
}

// bindBodyOver binds the body of a call whose arguments have been bound.
func (p *planner) bindBodyOver(x *tree.Call, b *body) *expr.Expr {
	var shared []int
	for i, uses := range x.Uses() {
		if _, isRow := x.Args[i].(*tree.Row); !isRow && (uses > 1 || x.Strict || b.args[i].Volatile() && tree.HasQuery(x.Body)) {
			shared = append(shared, i)
		}
	}
	values := make([]*expr.Expr, len(shared))
	for n, i := range shared {
		values[n] = b.args[i]
	}
	return p.shareAll(values, func(values []*expr.Expr) *expr.Expr {
		for n, i := range shared {
			b.args[i] = values[n]
		}
		outer := p.body
		if (x.Fn.Volatility == 'v' || x.Fn.Volatility == 's' && !p.inCondition && tree.IsVolatile(x.Body)) && tree.HasQuery(x.Body) {
			b.counter = p.newSlot()
			p.counters = p.counters.Union(expr.SlotsOf(b.counter))
		} else if outer != nil {
			b.counter = outer.counter
		}
		p.body = b
		result := p.bindAs(x, x.Body)
		if p.body = outer; b.counter != expr.Discard && (outer == nil || outer.counter != b.counter) && result.Reads().Has(b.counter) {
			counter := expr.Expr{Kind: expr.Counter}
			if outer != nil {
				counter.Slot = outer.counter
			}
			result = expr.New(expr.Expr{Kind: expr.Let, Type: result.Type, Slot: b.counter, Args: []*expr.Expr{expr.New(counter), result}})
		}
		if !x.Strict {
			return result
		}
		nulls := make([]*expr.Expr, len(b.args))
		for i, arg := range b.args {
			nulls[i] = expr.NullTest(arg)
		}
		return expr.Node(expr.Case, x.OID, expr.Any(nulls...), expr.Null, result)
	})
}

// catalogCall is the call of a function that expr.ReadsCatalogs, with the arguments of a template.
func (p *planner) catalogCall(function string, t expr.Template) *expr.Expr {
	p.query.Stored, p.Parallel = true, false
	return expr.New(expr.Expr{Kind: expr.Lookup, Name: function, Type: t.Result, Args: t.Args, Varies: function == "pg_sequence_last_value"})
}
