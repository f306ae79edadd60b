package analyze

import (
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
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
	return a.folded(x)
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
	if a.aggregation(x.Fn) != nil {
		return
	}
	if len(x.Order) == 0 && ordered(x.Fn) {
		x.Order = []tree.SortKey{{X: x.Args[0], Target: -1}}
	}
	for i := 0; len(x.Args) > 1 && i < len(x.Args); i++ {
		a.groupable(x.Args[i])
	}
}

// ordered tells whether the result of an aggregate shows the order of its input;
// with DISTINCT PostgreSQL sorts it.
func ordered(fn *builtin.Function) bool {
	switch fn.Name {
	case "array_agg", "json_agg", "jsonb_agg", "json_agg_strict", "jsonb_agg_strict", "string_agg":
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
		case "~<~", "~>~":
			k.Desc, k.ByBytes = sb.Using.Name == "~>~", true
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

// unordered tells whether a type has no order, or has a field without one.
func (a *Analyzer) unordered(t types.OID) bool {
	return a.names.Unordered(t) || types.IsComposite(t) && slices.ContainsFunc(a.names.FieldsOf(t), func(f types.RecordField) bool { return a.unordered(f.Type) })
}

// sortable raises 42883 for a type without an order.
func (a *Analyzer) sortable(x tree.Expr, pos int) {
	t := x.Type()
	if a.unordered(t) {
		a.fail(pos, pgerr.New(pgerr.UndefinedFunction, "could not identify an ordering operator for type %s", a.names.TypeText(t)).
			WithHint("Use an explicit ordering operator or modify the query."))
	}
	a.groupable(x)
}

// groupable raises 42883 for a type without equality.
func (a *Analyzer) groupable(x tree.Expr) {
	t := x.Type()
	if e := types.ElemOf(t); e != 0 && typeconv.Category(t) == 'A' {
		t = e
	}
	if types.IsBase(t) && a.names.Unordered(t) && a.names.Catalog.DefaultClass("hash", t) != nil {
		a.fail(x.Position(), pgerr.Unsupported("grouping by the hash operator class of type %s is not supported", a.names.TypeText(t)).
			WithHint("Give the type a default operator class for btree, or group by a cast."))
	} else if a.names.Unordered(t) {
		a.failf(x.Position(), pgerr.UndefinedFunction, "could not identify an equality operator for type %s", a.names.TypeText(x.Type()))
	}
}

// placeAggregate finds the query that the aggregate belongs to and checks that
// it may stand where it does.
func (a *Analyzer) placeAggregate(s *Scope, x *tree.Aggregate) {
	aggregated := append(slices.Clip(x.Args), x.Filter)
	for _, k := range x.Order {
		aggregated = append(aggregated, k.X)
	}
	owner := ownerOf(s, aggregated)
	x.Owner = &owner.Level
	a.noNested(append(aggregated, x.Direct...), x.Owner)
	a.placeIn(s, owner, "aggregate functions", x.Pos)
	if at := ownerOf(s, x.Direct); len(x.Direct) > 0 && at.within(owner) && tree.HasVars(x.Direct) {
		a.failf(x.Direct[0].Position(), pgerr.GroupingError, "outer-level aggregate cannot contain a lower-level variable in its direct arguments")
	}
}

// placeIn makes an aggregate or a GROUPING (…) that stands in s one of the query of owner.
func (a *Analyzer) placeIn(s, owner *Scope, what string, pos int) {
	place := aggregateForbidden(owner.clause)
	switch {
	case place == "" && owner.from:
		place = "FROM clause of their own query level"
	case place == "" && owner.Query == nil:
		place = "this context"
	}
	if place != "" {
		a.failf(pos, pgerr.GroupingError, "%s are not allowed in %s", what, place)
	}
	owner.Query.HasAgg = true
	owner.lends = owner.lends || owner != s
}

// within tells whether s is that of a sub-query of another scope.
func (s *Scope) within(outer *Scope) bool {
	return s.parent != nil && (s.parent == outer || s.parent.within(outer))
}

// ownerOf is the innermost scope whose columns or aggregates some expressions read; s where they read none.
func ownerOf(s *Scope, xs []tree.Expr) *Scope {
	for at := s; at != nil; at = at.parent {
		if slices.ContainsFunc(xs, func(x tree.Expr) bool {
			return tree.ReadsOwner(x, &at.Level) || aggregateOf(x, &at.Level) != nil || at.showsIn(x)
		}) {
			return at
		}
	}
	return s
}

// showsIn tells whether x has a column of a view that a statement writes to. One that is constant reads no entry.
func (s *Scope) showsIn(x tree.Expr) bool {
	for _, it := range s.Items {
		for _, c := range it.cols {
			if !tree.ContainsVar(c.x) && tree.Contains(x, func(y tree.Expr) bool { return y == c.x }) {
				return true
			}
		}
	}
	return false
}

// aggregateOf returns an aggregate or a GROUPING (…) in x that belongs to a level, or nil.
func aggregateOf(x tree.Expr, owner *tree.Level) (found tree.Expr) {
	tree.Contains(x, func(y tree.Expr) bool {
		call, isCall := y.(*tree.Aggregate)
		if asked, ok := y.(*tree.GroupingCall); isCall && call.Owner == owner || ok && asked.Owner == owner {
			found = y
		}
		return found != nil
	})
	return found
}

// noNested checks the arguments of an aggregate of a level.
func (a *Analyzer) noNested(args []tree.Expr, owner *tree.Level) {
	for _, arg := range args {
		if inner := aggregateOf(arg, owner); inner != nil {
			a.failf(inner.Position(), pgerr.GroupingError, "aggregate function calls cannot be nested")
		}
	}
	if w := windowWithin(args); w != nil {
		a.failf(w.Position(), pgerr.GroupingError, "aggregate function calls cannot contain window function calls")
	}
}

// windowWithin returns the call of a window function in some expressions, but not in their sub-queries; or nil.
func windowWithin(xs []tree.Expr) tree.Expr {
	for _, x := range xs {
		if _, ok := x.(*tree.WindowCall); ok {
			return x
		}
		for i := 0; x != nil && x.Operand(i) != nil; i++ {
			if w := windowWithin([]tree.Expr{*x.Operand(i)}); w != nil {
				return w
			}
		}
	}
	return nil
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
	case inRangeOffset:
		return "window RANGE"
	case inRowsOffset:
		return "window ROWS"
	case inGroupsOffset:
		return "window GROUPS"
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
	case inCopyWhere:
		return "COPY FROM WHERE conditions"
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
	case inWindow, inRangeOffset, inRowsOffset, inGroupsOffset:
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
	if w := windowWithin(args); w != nil {
		a.failf(w.Position(), pgerr.WindowingError, "window function calls cannot be nested")
	}
	x := &tree.WindowCall{Base: tree.Typed(result, -1, e.Pos()), Fn: fn, Args: args, Star: e.Star, Win: &tree.Window{}}
	if e.Filter != nil {
		x.Filter = a.CoerceBool(a.ExprIn(s, e.Filter, inFilter), "FILTER")
	}
	a.noSets(s, x, "window function") // the keys of its window may have some
	x.Win = a.windowOf(s, e.Over)
	s.Query.HasWindow = true
	return a.foldedOver(x)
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
		a.groupable(x)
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
