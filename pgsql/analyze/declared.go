package analyze

import (
	"cmp"
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Operators, casts and aggregates that schemas declare are made of calls of their functions.

// callOf is the call of a function with just the arguments that it takes.
func (a *Analyzer) callOf(oid uint32, args []tree.Expr, pos int) tree.Expr {
	fn := a.names.FunctionByOID(oid)
	f := a.names.Catalog.Function(oid)
	if f == nil || !types.IsComposite(f.ResultType) {
		return a.buildCall(&typeconv.Candidate{Fn: fn, Args: fn.Args}, fn.Name, args, pos)
	}
	whole := *fn
	whole.ReturnsSet = true // so that no body takes its place, which would give the fields
	x := a.buildCall(&typeconv.Candidate{Fn: &whole, Args: fn.Args}, fn.Name, args, pos).(*tree.Call)
	x.Fn, x.Base = fn, tree.Typed(f.ResultType, -1, pos)
	a.names.UseType(f.ResultType)
	a.called(fn)
	return x
}

// callWithin returns the call that callOf has made, which may be within the check of a domain.
func callWithin(x tree.Expr) (call *tree.Call) {
	tree.Walk(x, func(y tree.Expr) bool {
		if call == nil {
			call, _ = y.(*tree.Call)
		}
		return call == nil
	})
	return call
}

func (a *Analyzer) operatorCall(op *builtin.Operator, args []tree.Expr, pos int) tree.Expr {
	a.names.MayExecute(uint32(op.Func))
	x := a.callOf(uint32(op.Func), args, pos)
	if call := callWithin(x); call != nil {
		call.Operator = op
	}
	return x
}

// overDomains applies an operator that is declared for the domain of an operand, or returns nil. It goes before one for
// the type that the domain is over.
func (a *Analyzer) overDomains(name ast.Operator, left, right tree.Expr, pos int) tree.Expr {
	if left == nil || a.names.Catalog.Overloads == 0 || tree.DomainOf(left) == 0 && tree.DomainOf(right) == 0 {
		return nil
	}
	op := a.names.OperatorOverDomains(name, cmp.Or(tree.DomainOf(left), left.Type()), cmp.Or(tree.DomainOf(right), right.Type()))
	if op == nil {
		return nil
	}
	return a.operatorCall(op, []tree.Expr{left, right}, pos)
}

// declaredCast applies a cast that has been created.
func (a *Analyzer) declaredCast(k *catalog.Cast, x tree.Expr, typmod int32, ctx typeconv.Context) tree.Expr {
	pos := x.Position()
	switch k.Method {
	case 'b':
		run := !types.SameStorage(k.Source, k.Target)
		return &tree.Cast{Base: tree.Typed(k.Target, -1, pos), X: x, Run: run, Explicit: ctx == typeconv.Explicit, Implicit: ctx != typeconv.Explicit}
	case 'i':
		for _, to := range [...]types.OID{types.TextOID, k.Target} {
			if x.Type() != to {
				x = a.convert(x, x.Type(), to, -1, typeconv.Explicit)
			}
		}
		return x
	}
	a.names.MayExecute(k.Function)
	args := []tree.Expr{x, constant(types.Int4OID, types.IntValue(int64(typmod))), constant(types.BoolOID, types.BoolValue(ctx == typeconv.Explicit))}
	y := a.callOf(k.Function, args[:len(a.names.FunctionByOID(k.Function).Args)], pos)
	if y.Type() != k.Target {
		return &tree.Cast{Base: tree.Typed(k.Target, -1, pos), X: y, Implicit: true}
	}
	return y
}

func constant(oid types.OID, v types.Value) tree.Expr {
	return &tree.Const{Base: tree.Typed(oid, -1, -1), Val: v}
}

// aggregation returns the definition of an aggregate that a schema declares, else nil.
func (a *Analyzer) aggregation(fn *builtin.Function) *catalog.Aggregation {
	if f := a.names.Catalog.Function(uint32(fn.OID)); f != nil {
		return f.Aggregation
	}
	return nil
}

// folded returns what computes an aggregate.
func (a *Analyzer) folded(x *tree.Aggregate) tree.Expr {
	def := a.aggregation(x.Fn)
	if def == nil || a.prints {
		return x
	}
	f := a.folding(x.Fn, def.Plain, x.Args)
	same := noFormula()
	if x.Distinct {
		same = f.same()
		for _, arg := range x.Args {
			a.sortable(arg, arg.Position())
			x.Order = append(x.Order, tree.SortKey{X: arg, Target: -1})
		}
	}
	x.Folds = &tree.Folded{Fn: x.Fn, Args: len(x.Args), Distinct: x.Distinct, Star: x.Star}
	x.Fn, x.Args, x.Distinct, x.Star = builtin.Fold, f.arguments(0, same), false, false
	return f.result(x, &x.Base)
}

// foldedOver returns what computes an aggregate over a window. (initialize_peragg)
func (a *Analyzer) foldedOver(x *tree.WindowCall) tree.Expr {
	def := a.aggregation(x.Fn)
	if def == nil || a.prints {
		return x
	}
	by, flags := def.Plain, builtin.FoldFlags(0)
	if frame := x.Win.Frame; frame != nil && frame.Start.Kind != ast.UnboundedPreceding {
		volatile := func(y tree.Expr) bool { return tree.Contains(y, isVolatileCall) }
		if flags = builtin.FoldSlides; def.Moving.Step != 0 && !slices.ContainsFunc(x.Args, volatile) && !volatile(x.Filter) {
			by = def.Moving
		}
	}
	if by.FinalModify != 'r' {
		a.failf(-1, pgerr.FeatureNotSupported, "aggregate function %s does not support use as a window function", typeconv.CallSignature([]string{x.Fn.Name}, x.Fn.Args, nil, a.names.TypeText))
	}
	f := a.folding(x.Fn, by, x.Args)
	x.Folds = &tree.Folded{Fn: x.Fn, Args: len(x.Args), Star: x.Star}
	x.Fn, x.Args, x.Star = builtin.Fold, f.arguments(flags, noFormula()), false
	return f.result(x, &x.Base)
}

// folding is the call of a declared aggregate on its way to one of builtin.Fold.
type folding struct {
	*Analyzer
	catalog.Accumulator // with the type that the state has in this call
	args                []tree.Expr
	in                  []types.OID // their types
}

func (a *Analyzer) folding(fn *builtin.Function, by catalog.Accumulator, args []tree.Expr) folding {
	f := folding{Analyzer: a, Accumulator: by, args: args}
	for _, arg := range args {
		f.in = append(f.in, arg.Type())
	}
	f.State = a.names.Catalog.BaseType(typeconv.Concrete(by.State, f.in, fn.Args))
	return f
}

// params returns parameters of a formula, from one number on. They have the collation of the aggregate's arguments.
func (f folding) params(first int, of ...types.OID) (list []tree.Expr) {
	collation := f.inputCollation(f.args)
	for i, oid := range of {
		list = append(list, f.WithCollation(&tree.Param{Base: tree.Typed(oid, -1, -1), Num: first + i}, collation))
	}
	return list
}

func noFormula() tree.Expr { return constant(types.TextOID, types.Value{}) }

// formula is that of a call of one of the aggregate's functions, which may be none.
func (f folding) formula(function uint32, args []tree.Expr) tree.Expr {
	if function == 0 {
		return noFormula()
	}
	x := f.callOf(function, args, -1)
	if call := callWithin(x); call != nil && call.Body != nil && tree.HasQuery(call.Body) { // the statement has to know what it reads
		call.Body = nil
		f.called(call.Fn)
	}
	return &tree.Formula{Base: tree.Typed(types.TextOID, -1, -1), X: x}
}

func (f folding) start() tree.Expr {
	if !f.HasStart {
		return constant(f.State, types.Value{})
	}
	return f.coerceType(constant(types.UnknownOID, types.TextValue(f.Start)), f.State, -1, typeconv.Implicit, -1)
}

// same is the formula that compares the arguments of two rows.
func (f folding) same() tree.Expr {
	all, before, after := &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.And}, f.params(1, f.in...), f.params(1+len(f.in), f.in...)
	for i := range before {
		all.Args = append(all.Args, f.makeDistinct(before[i], after[i], true, -1))
	}
	return &tree.Formula{Base: tree.Typed(types.TextOID, -1, -1), X: all}
}

// arguments returns those of builtin.Fold.
func (f folding) arguments(flags builtin.FoldFlags, same tree.Expr) []tree.Expr {
	if f.names.FunctionByOID(f.Step).Strict {
		flags |= builtin.FoldStrict
	}
	of := append([]types.OID{f.State}, f.in...)
	return append([]tree.Expr{
		constant(types.Int4OID, types.IntValue(int64(flags))), f.formula(f.Step, f.params(1, of...)), f.formula(f.Inverse, f.params(1, of...)), same, f.start(),
	}, f.args...)
}

// result makes the aggregate's result of the call of builtin.Fold, whose Base is still that of the aggregate.
func (f folding) result(fold tree.Expr, base *tree.Base) tree.Expr {
	args := f.params(1, f.State)
	for _, oid := range f.in {
		if f.FinalExtra {
			args = append(args, constant(oid, types.Value{}))
		}
	}
	final, oid := f.formula(f.Final, args), f.State
	if formula, ok := final.(*tree.Formula); ok {
		oid = formula.X.Type()
	}
	base.OID = types.ByteaOID
	result := &tree.Template{Base: tree.Typed(oid, -1, base.Pos), SQL: builtin.FoldResult, Args: []tree.Expr{final, fold, f.start()}}
	return f.WithCollation(result, f.inputCollation(f.args))
}

func isVolatileCall(x tree.Expr) bool {
	f, ok := x.(*tree.Call)
	return ok && f.Fn.Volatility == 'v'
}
