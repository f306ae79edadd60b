package analyze

import (
	"math"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/plan/typeconv"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// aggregateCall builds the call of an aggregate without OVER.
func (a *Analyzer) aggregateCall(s *Scope, e *ast.FuncCall, c *typeconv.Candidate, args []tree.Expr, ordered []tree.SortKey) tree.Expr {
	name := e.Name[len(e.Name)-1]
	fn := c.Fn
	if tree.OrderedSet(fn) == 'h' {
		return a.hypothetical(s, e, fn, args, ordered)
	}
	a.checkFunction(fn, name, e.Pos())
	if !e.Star && len(args) == 0 && len(fn.Args) == 0 {
		a.failf(e.Pos(), pgerr.WrongObjectType, "%s(*) must be used to call a parameterless aggregate function", name)
	}
	args, result := a.coerceArgs(c, args, e.Pos())
	x := &tree.Aggregate{Base: tree.Typed(result, -1, e.Pos()), Fn: fn, Args: args, Distinct: e.Distinct, Star: e.Star}
	if e.WithinGroup {
		direct := len(args) - len(ordered)
		x.Direct = args[:direct]
		x.Args = args[direct:]
		for i := range ordered {
			ordered[i].X = x.Args[i]
		}
		x.Order = ordered
	} else {
		x.Order = a.aggregateOrder(s, e.OrderBy)
	}
	if e.Distinct {
		a.checkDistinctAggregate(x)
	}
	if e.Filter != nil {
		x.Filter = a.CoerceBool(a.ExprIn(s, e.Filter, inFilter), "FILTER")
	}
	a.noSets(s, x, "aggregate function")
	a.placeAggregate(s, x)
	return x
}

// noSets raises an error where a set-returning function is in a call.
func (a *Analyzer) noSets(s *Scope, call tree.Expr, what string) {
	if at := setWithin(s, call); at != nil {
		a.fail(at.Position(), pgerr.New(pgerr.FeatureNotSupported, "%s calls cannot contain set-returning function calls", what).WithHint(setHint))
	}
}

const setHint = "You might be able to move the set-returning function into a LATERAL FROM item."

// setWithin returns the set-returning function of the select list that x reads, or nil.
func setWithin(s *Scope, x tree.Expr) (found tree.Expr) {
	if s.Query == nil || s.Query.Sets == nil {
		return nil
	}
	tree.Walk(x, func(y tree.Expr) bool {
		if v, ok := y.(*tree.Var); ok && v.Entry == s.Query.Sets {
			found = y
		}
		return found == nil
	})
	return found
}

// checkDistinctAggregate raises the rule on ORDER BY within DISTINCT aggregates.
func (a *Analyzer) checkDistinctAggregate(x *tree.Aggregate) {
	for _, k := range x.Order {
		found := false
		for _, arg := range x.Args {
			found = found || tree.Equal(tree.WithoutImplicit(arg), k.X)
		}
		if !found {
			a.failf(k.X.Position(), pgerr.InvalidColumnReference, "in an aggregate with DISTINCT, ORDER BY expressions must appear in argument list")
		}
	}
	if len(x.Args) == 1 {
		if len(x.Order) == 0 && ordered(x.Fn) {
			x.Order = []tree.SortKey{{X: x.Args[0], Target: -1}}
		}
		return
	}
	if len(x.Args) > 1 && (x.Fn.Name != "string_agg" || x.Args[0].Type() != types.TextOID) {
		a.fail(x.Pos, pgerr.Unsupported("DISTINCT with an aggregate of several arguments is not supported"))
	}
	if len(x.Order) == 0 {
		x.Order = []tree.SortKey{{X: x.Args[0], Target: -1}}
	}
}

// ordered tells whether the result of an aggregate shows the order of its input;
// with DISTINCT PostgreSQL sorts it.
func ordered(fn *builtin.Function) bool {
	switch fn.Name {
	case "array_agg", "json_agg", "jsonb_agg":
		return true
	}
	return false
}

// aggregateOrder analyzes ORDER BY within an aggregate: never ordinals.
func (a *Analyzer) aggregateOrder(s *Scope, list []ast.SortBy) []tree.SortKey {
	keys := make([]tree.SortKey, 0, len(list))
	for _, sb := range list {
		x := a.ResolveUnknown(a.expr(s, sb.X))
		keys = append(keys, a.sortKey(sb, x))
	}
	return keys
}

// sortKey gives a key its direction and place of nulls.
func (a *Analyzer) sortKey(sb ast.SortBy, x tree.Expr) tree.SortKey {
	k := tree.SortKey{X: x, Target: -1}
	switch sb.Dir {
	case ast.SortDesc:
		k.Desc = true
	case ast.SortUsing:
		switch sb.Using.Name {
		case "<":
		case ">":
			k.Desc = true
		case "~<~", "~>~": // by bytes, as text is sorted anyway
			k.Desc = sb.Using.Name == "~>~"
			if t := x.Type(); t != types.TextOID && t != types.VarcharOID && t != types.BpcharOID {
				a.failf(sb.Pos(), pgerr.UndefinedFunction, "operator does not exist: %s %s %[1]s", a.names.TypeText(t), sb.Using.Name)
			}
		default:
			a.fail(sb.Pos(), pgerr.New(pgerr.WrongObjectType, "operator %s is not a valid ordering operator", sb.Using.Name).
				WithHint("Ordering operators must be \"<\" or \">\" members of btree operator families."))
		}
	}
	switch sb.Nulls {
	case ast.NullsFirst:
		k.NullsFirst = true
	case ast.NullsDefault:
		k.NullsFirst = k.Desc
	}
	a.sortable(x, sb.X.Pos())
	return k
}

// sortable raises 42883 for a type without an order.
func (a *Analyzer) sortable(x tree.Expr, pos int) {
	t := x.Type()
	if types.Unordered(t) {
		a.fail(pos, pgerr.New(pgerr.UndefinedFunction, "could not identify an ordering operator for type %s", a.names.TypeText(t)).
			WithHint("Use an explicit ordering operator or modify the query."))
	} else if t == types.ArrayOf(types.JSONBOID) || t == types.RecordArrayOID {
		a.fail(pos, pgerr.Unsupported("sorting by %s is not supported in this place", a.names.TypeText(t)).WithHint("Sort by ROW() of the array."))
	}
	a.comparable(x)
}

// comparable raises 42883 for a type without equality, and 0A000 where its
// storage does not compare.
func (a *Analyzer) comparable(x tree.Expr) {
	t := x.Type()
	if e := types.ElemOf(t); e != 0 && typeconv.Category(t) == 'A' {
		t = e
	}
	if types.Unordered(t) {
		a.failf(x.Position(), pgerr.UndefinedFunction, "could not identify an equality operator for type %s", a.names.TypeText(x.Type()))
	}
	// Equal jsonb values have equal bytes, but for zeros at the end of a number.
	if t != x.Type() && types.Collation(t) != "" && t != types.JSONBOID {
		a.fail(x.Position(), pgerr.Unsupported("sorting and grouping by %s is not supported", a.names.TypeText(x.Type())))
	}
}

// placeAggregate finds the query that the aggregate belongs to and checks that
// it may stand where it does.
func (a *Analyzer) placeAggregate(s *Scope, x *tree.Aggregate) {
	owner := aggregateOwner(s, x)
	x.Owner = &owner.Level
	a.noNested(x, x.Owner)
	if owner != s {
		a.fail(x.Pos, pgerr.Unsupported("an aggregate of an outer query is not supported in a sub-query"))
	}
	if msg := aggregateForbidden(owner.clause); msg != "" {
		a.failf(x.Pos, pgerr.GroupingError, "aggregate functions are not allowed in %s", msg)
	}
	if owner.Query == nil {
		a.failf(x.Pos, pgerr.GroupingError, "aggregate functions are not allowed in this context")
	}
	owner.Query.HasAgg = true
}

// aggregateOwner is the innermost scope whose columns the arguments read; the
// current one where they read none.
func aggregateOwner(s *Scope, x *tree.Aggregate) *Scope {
	var owner *Scope
	depth := -1
	visit := func(e tree.Expr) bool {
		v, ok := e.(*tree.Var)
		if !ok {
			return true
		}
		d := 0
		for at := s; at != nil; at = at.parent {
			if &at.Level == v.Entry.Owner {
				if depth < 0 || d < depth {
					owner, depth = at, d
				}
				return true
			}
			d++
		}
		return true
	}
	for _, arg := range x.Args {
		tree.Walk(arg, visit)
	}
	if x.Filter != nil {
		tree.Walk(x.Filter, visit)
	}
	if owner == nil {
		return s
	}
	return owner
}

func (a *Analyzer) noNested(x *tree.Aggregate, owner *tree.Level) {
	for _, arg := range x.Args {
		tree.Walk(arg, func(e tree.Expr) bool {
			switch e := e.(type) {
			case *tree.Aggregate:
				if e.Owner == owner {
					a.failf(e.Pos, pgerr.GroupingError, "aggregate function calls cannot be nested")
				}
			case *tree.WindowCall:
				a.failf(e.Pos, pgerr.GroupingError, "aggregate function calls cannot contain window function calls")
			}
			return true
		})
	}
}

// aggregateForbidden names the clause where aggregates may not stand, or "".
func aggregateForbidden(c Clause) string {
	switch c {
	case inWhere:
		return "WHERE"
	case inGroupBy:
		return "GROUP BY"
	case inJoinOn:
		return "JOIN conditions"
	case inFromFunction:
		return "functions in FROM"
	case inLimit:
		return "LIMIT"
	case inOffset:
		return "OFFSET"
	case inValues, inInsertTarget:
		return "VALUES"
	case inUpdateSet:
		return "UPDATE"
	case inReturning:
		return "RETURNING"
	case inFilter:
		return "FILTER"
	case InDefault:
		return "DEFAULT expressions"
	case InCheck:
		return "check constraints"
	case InIndex:
		return "index expressions"
	case InIndexPredicate:
		return "index predicates"
	case InGenerated:
		return "column generation expressions"
	case InTriggerWhen:
		return "trigger WHEN conditions"
	case InPartitionKey:
		return "partition key expressions"
	case InPartitionBound:
		return "partition bound"
	case InUsing:
		return "transform expressions"
	case inMergeWhen:
		return "MERGE WHEN conditions"
	}
	return ""
}

// windowForbidden names the clause where window functions may not stand, or "".
func windowForbidden(c Clause) string {
	switch c {
	case inHaving:
		return "HAVING"
	case inWindow:
		return "window definitions"
	}
	return aggregateForbidden(c)
}

// windowCall builds the call of a window function or of an aggregate with OVER.
func (a *Analyzer) windowCall(s *Scope, e *ast.FuncCall, c *typeconv.Candidate, args []tree.Expr) tree.Expr {
	name := e.Name[len(e.Name)-1]
	fn := c.Fn
	a.checkFunction(fn, name, e.Pos())
	if msg := windowForbidden(s.clause); msg != "" {
		a.failf(e.Pos(), pgerr.WindowingError, "window functions are not allowed in %s", msg)
	}
	switch {
	case s.Query == nil:
		a.failf(e.Pos(), pgerr.WindowingError, "window functions are not allowed in this context")
	case e.Distinct:
		a.failf(e.Pos(), pgerr.FeatureNotSupported, "DISTINCT is not implemented for window functions")
	case len(e.OrderBy) > 0:
		a.failf(e.Pos(), pgerr.FeatureNotSupported, "aggregate ORDER BY is not implemented for window functions")
	case e.Filter != nil && fn.Kind == 'w':
		a.failf(e.Pos(), pgerr.FeatureNotSupported, "FILTER is not implemented for non-aggregate window functions")
	}
	if fn.Kind != 'w' && !e.Star && len(args) == 0 && len(fn.Args) == 0 {
		a.failf(e.Pos(), pgerr.WrongObjectType, "%s(*) must be used to call a parameterless aggregate function", name)
	}
	args, result := a.coerceArgs(c, args, e.Pos())
	for _, arg := range args {
		tree.Walk(arg, func(x tree.Expr) bool {
			if w, ok := x.(*tree.WindowCall); ok {
				a.failf(w.Pos, pgerr.WindowingError, "window function calls cannot be nested")
			}
			return true
		})
	}
	x := &tree.WindowCall{Base: tree.Typed(result, -1, e.Pos()), Fn: fn, Args: args, Star: e.Star}
	if e.Filter != nil {
		x.Filter = a.CoerceBool(a.ExprIn(s, e.Filter, inFilter), "FILTER")
	}
	x.Win = a.windowOf(s, e.Over)
	a.noSets(s, x, "window function")
	s.Query.HasWindow = true
	return x
}

// windowOf resolves what follows OVER.
func (a *Analyzer) windowOf(s *Scope, def *ast.WindowDef) *tree.Window {
	if def.NameOnly {
		for _, w := range s.windows {
			if w.Name == def.Ref {
				return w
			}
		}
		a.failf(def.Pos(), pgerr.UndefinedObject, "window \"%s\" does not exist", def.Ref)
	}
	return a.windowDef(s, def)
}

// windowDef analyzes a window definition, which may refine another.
func (a *Analyzer) windowDef(s *Scope, def *ast.WindowDef) *tree.Window {
	saved := s.clause
	s.clause = inWindow
	defer func() { s.clause = saved }()
	w := &tree.Window{Name: def.Name, Frame: def.Frame}
	if def.Ref != "" {
		var ref *tree.Window
		for _, other := range s.windows {
			if other.Name == def.Ref {
				ref = other
			}
		}
		switch {
		case ref == nil:
			a.failf(def.Pos(), pgerr.UndefinedObject, "window \"%s\" does not exist", def.Ref)
		case len(def.PartitionBy) > 0:
			a.failf(def.Pos(), pgerr.WindowingError, "cannot override PARTITION BY clause of window \"%s\"", def.Ref)
		case len(def.OrderBy) > 0 && len(ref.Order) > 0:
			a.failf(def.Pos(), pgerr.WindowingError, "cannot override ORDER BY clause of window \"%s\"", def.Ref)
		case ref.Frame != nil:
			a.failf(def.Pos(), pgerr.WindowingError, "cannot copy window \"%s\" because it has a frame clause", def.Ref)
		}
		w.Partition, w.Order = ref.Partition, ref.Order
	}
	for _, p := range def.PartitionBy {
		x := a.ResolveUnknown(a.expr(s, p))
		a.comparable(x)
		w.Partition = append(w.Partition, x)
	}
	if len(def.OrderBy) > 0 {
		w.Order = a.aggregateOrder(s, def.OrderBy)
	}
	if def.Frame != nil {
		a.frame(s, w, def.Frame)
	}
	return w
}

// frame checks and analyzes the bounds of a frame.
func (a *Analyzer) frame(s *Scope, w *tree.Window, f *ast.WindowFrame) {
	switch {
	case f.Start.Kind == ast.UnboundedFollowing:
		a.failf(f.Pos(), pgerr.WindowingError, "frame start cannot be UNBOUNDED FOLLOWING")
	case f.End.Kind == ast.UnboundedPreceding:
		a.failf(f.Pos(), pgerr.WindowingError, "frame end cannot be UNBOUNDED PRECEDING")
	case f.Start.Kind == ast.CurrentRow && f.End.Kind == ast.OffsetPreceding:
		a.failf(f.Pos(), pgerr.WindowingError, "frame starting from current row cannot have preceding rows")
	case f.Start.Kind == ast.OffsetFollowing && (f.End.Kind == ast.OffsetPreceding || f.End.Kind == ast.CurrentRow):
		a.failf(f.Pos(), pgerr.WindowingError, "frame starting from following row cannot have preceding rows")
	case f.Mode == ast.FrameGroups && len(w.Order) == 0:
		a.failf(f.Pos(), pgerr.WindowingError, "GROUPS mode requires an ORDER BY clause")
	}
	offset := f.Start.Offset != nil || f.End.Offset != nil
	if f.Mode == ast.FrameRange && offset {
		if len(w.Order) != 1 {
			a.failf(f.Pos(), pgerr.WindowingError, "RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column")
		}
		switch w.Order[0].X.Type() {
		case types.Int2OID, types.Int4OID, types.Int8OID, types.Float4OID, types.Float8OID:
		default:
			a.fail(f.Pos(), pgerr.Unsupported("RANGE with offset PRECEDING/FOLLOWING over %s is not supported",
				a.names.TypeText(w.Order[0].X.Type())))
		}
	}
	oid := types.Int8OID
	if f.Mode == ast.FrameRange && offset {
		oid = w.Order[0].X.Type()
	}
	w.Start = a.frameOffset(s, f, oid, f.Start.Offset)
	w.End = a.frameOffset(s, f, oid, f.End.Offset)
}

func (a *Analyzer) frameOffset(s *Scope, f *ast.WindowFrame, oid types.OID, e ast.Expr) tree.Expr {
	if e == nil {
		return nil
	}
	x := a.expr(s, e)
	x = a.coerceSpecific(x, oid, [...]string{"RANGE", "ROWS", "GROUPS"}[f.Mode])
	c, ok := x.(*tree.Const)
	if !ok {
		a.fail(x.Position(), pgerr.Unsupported("a frame offset that is not a constant is not supported"))
	}
	which := "starting"
	if e == f.End.Offset {
		which = "ending"
	}
	if c.Val.IsNull() {
		a.failf(-1, pgerr.NullValueNotAllowed, "frame %s offset must not be null", which)
	}
	size := float64(c.Val.Int64())
	if oid == types.Float4OID || oid == types.Float8OID {
		size = c.Val.Float8()
	}
	switch {
	case f.Mode != ast.FrameRange && size < 0:
		a.failf(-1, pgerr.InvalidPrecedingOrFollowingSize, "frame %s offset must not be negative", which)
	case !(size >= 0):
		a.failf(-1, pgerr.InvalidPrecedingOrFollowingSize, "invalid preceding or following size in window function")
	case math.IsInf(size, 1):
		a.fail(x.Position(), pgerr.Unsupported("an infinite frame offset is not supported"))
	}
	return x
}
