package planner

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// aggregateOf returns what computes an aggregate, and the arguments that it takes. written are those of the call, and args what
// they were bound to.
func (p *planner) aggregateOf(fn *builtin.Function, written []tree.Expr, args []*expr.Expr, result types.OID) (f exec.AggregateFunction, taken []*expr.Expr) {
	name, taken := expr.Template{SQL: fn.SQL, Args: args, Result: result, Complete: p.completion(nil)}.Invocation()
	switch name {
	case "count":
	case "min":
		f.Extreme, f.Order = expr.Less, p.extremeOrder(written[0])
	case "max":
		f.Extreme, f.Order = expr.Greater, p.extremeOrder(written[0])
	case builtin.Fold.Name:
		f.Routine = p.foldOf(written)
	default:
		if f.Routine = builtin.AggregateNamed(name); f.Routine == nil {
			panic("no aggregate " + name)
		}
	}
	return f, taken
}

// bindAggregate gives the call to the query that it belongs to, and returns the column with its result.
func (p *planner) bindAggregate(x *tree.Aggregate) *expr.Expr {
	l := p.levels[len(p.levels)-1]
	for _, outer := range p.levels {
		if outer.Level == x.Owner && outer.Grouping {
			l = outer
		}
	}
	if at := slices.IndexFunc(l.written, func(other *tree.Aggregate) bool { return other == x || tree.Equal(other, x) && !tree.IsVolatile(x) }); at >= 0 {
		return l.aggregates[at].result
	}
	defer func(grouped bool) { l.grouped = grouped }(l.grouped)
	l.grouped = false
	written := slices.Concat(x.Direct, x.Args)
	args := p.bindArguments(x, x.Fn, written)
	c := &aggregateCall{result: expr.ColumnAt(p.newSlot(), x.OID), filter: p.bindOrNil(x.Filter), distinct: x.Distinct, orderedSet: x.Direct != nil}
	if x.Distinct || len(x.Order) > 0 {
		args = p.sortedArguments(c, x, written, args)
	}
	c.AggregateFunction, c.args = p.aggregateOf(x.Fn, written, args, x.OID)
	l.aggregates, l.written = append(l.aggregates, c), append(l.written, x)
	return c.result
}

// sortedArguments gives the arguments of a call with ORDER BY or DISTINCT slots that are sorted, and returns these as columns.
func (p *planner) sortedArguments(c *aggregateCall, x *tree.Aggregate, written []tree.Expr, args []*expr.Expr) []*expr.Expr {
	input := func(value *expr.Expr) *expr.Expr {
		c.slots, c.inputs = append(c.slots, p.newSlot()), append(c.inputs, value)
		return expr.ColumnAt(c.slots[len(c.slots)-1], value.Type)
	}
	for i, arg := range args {
		if arg.Kind != expr.Const {
			args[i] = input(arg)
		}
	}
	keys := slices.Clip(x.Order)
	for i := 0; x.Distinct && i < len(written); i++ {
		if !slices.ContainsFunc(keys, func(k tree.SortKey) bool { return tree.Equal(k.X, written[i]) }) {
			keys = append(keys, tree.SortKey{X: written[i]})
		}
	}
	for _, k := range keys {
		at := slices.IndexFunc(written, func(arg tree.Expr) bool { return tree.Equal(arg, k.X) })
		if at >= 0 && args[at].Kind == expr.Column {
			c.order = append(c.order, p.sortKeyOf(k, args[at]))
		} else {
			c.order = append(c.order, p.sortKeyOf(k, input(p.bind(k.X))))
		}
	}
	return args
}

// boundWindow is the calls of a query that have the same partitions and order.
type boundWindow struct {
	*tree.Window
	keys    []*expr.Expr // of the partitions, and then of the order
	calls   []*windowCall
	written []*tree.WindowCall
}

func sameKeys(a, b *tree.Window) bool {
	return slices.EqualFunc(a.Partition, b.Partition, tree.Equal) && slices.EqualFunc(a.Order, b.Order, func(x, y tree.SortKey) bool {
		return tree.Equal(x.X, y.X) && x.Desc == y.Desc && x.NullsFirst == y.NullsFirst && x.ByBytes == y.ByBytes
	})
}

// writtenKeys returns the keys of a window's partitions, and then those of its order.
func writtenKeys(w *tree.Window) (keys []tree.SortKey) {
	for _, x := range w.Partition {
		keys = append(keys, tree.SortKey{X: x})
	}
	return append(keys, w.Order...)
}

// bindWindowCall gives the call to its window, and returns the column with its result.
func (p *planner) bindWindowCall(x *tree.WindowCall) *expr.Expr {
	l := p.levels[len(p.levels)-1]
	at := slices.IndexFunc(l.windows, func(w *boundWindow) bool { return sameKeys(w.Window, x.Win) })
	if at < 0 {
		w := &boundWindow{Window: x.Win}
		for _, k := range writtenKeys(x.Win) {
			w.keys = append(w.keys, p.bind(k.X))
		}
		at, l.windows = len(l.windows), append(l.windows, w)
	}
	w := l.windows[at]
	if at := slices.Index(w.written, x); at >= 0 {
		return w.calls[at].result
	}
	c := &windowCall{name: x.Fn.Name, over: x.Win, result: expr.ColumnAt(p.newSlot(), x.OID), filter: p.bindOrNil(x.Filter), args: p.bindArguments(x, x.Fn, x.Args)}
	if x.Fn.Kind != 'w' {
		c.name = ""
		c.AggregateFunction, c.args = p.aggregateOf(x.Fn, x.Args, c.args, x.OID)
	}
	c.frame = exec.Frame{Mode: ast.FrameRange, Bounds: [2]ast.BoundKind{ast.UnboundedPreceding, ast.CurrentRow}}
	if f := x.Win.Frame; f != nil {
		c.frame = exec.Frame{Mode: f.Mode, Bounds: [2]ast.BoundKind{f.Start.Kind, f.End.Kind}, Exclude: f.Exclude}
		c.offsets = [2]*expr.Expr{p.bindOrNil(x.Win.Start), p.bindOrNil(x.Win.End)}
	}
	if len(x.Win.Order) > 0 {
		first := x.Win.Order[0]
		c.frame.Type, c.frame.Desc, c.frame.NullsFirst = first.X.Type(), first.Desc, first.NullsFirst
	}
	w.calls, w.written = append(w.calls, c), append(w.written, x)
	return c.result
}

// addWindows computes the window functions of a query over its rows.
func (p *planner) addWindows(l *level, rows relation) relation {
	if l.windows == nil {
		return rows
	}
	sortWindows(l)
	var written []tree.Expr // the keys so far, which windows share, and their columns
	var columns []*expr.Expr
	for _, bound := range l.windows {
		w := &window{calls: bound.calls, name: bound.Name}
		for i, k := range writtenKeys(bound.Window) {
			at := slices.IndexFunc(written, func(x tree.Expr) bool { return tree.Equal(x, k.X) })
			if at < 0 {
				var column []*expr.Expr
				rows, column = p.inSlots(rows, bound.keys[i:i+1])
				at, written, columns = len(written), append(written, k.X), append(columns, column[0])
			}
			if key := p.sortKeyOf(k, columns[at]); i < len(bound.Partition) {
				w.partition = append(w.partition, key)
			} else {
				w.order = append(w.order, key)
			}
		}
		w.properties, w.input = above(rows), rows
		for _, c := range w.calls {
			w.computes(c.args...)
			w.computes(c.filter, c.offsets[0], c.offsets[1])
			w.sets(c.result.Slot)
		}
		rows = w
	}
	return rows
}

// sortWindows puts the windows into PostgreSQL's order (select_active_windows), which decides in which order the rows come out. A
// window whose keys begin with those of another comes before it, so that one sort serves both.
func sortWindows(l *level) {
	var named []tree.Expr // in the order in which PostgreSQL numbers them
	for _, k := range l.Order {
		named = append(named, k.X)
	}
	named = slices.Concat(named, l.Group, l.On)
	for _, w := range l.windows {
		for _, k := range w.Order {
			named = append(named, k.X)
		}
		named = append(named, w.Partition...)
	}
	number := func(k tree.SortKey) int {
		return slices.IndexFunc(named, func(x tree.Expr) bool { return tree.Equal(x, k.X) })
	}
	rank := func(k tree.SortKey) (n int) {
		if n = 2 * number(k); k.Desc {
			n++
		}
		return n
	}
	slices.SortStableFunc(l.windows, func(a, b *boundWindow) int {
		return slices.CompareFunc(writtenKeys(b.Window), writtenKeys(a.Window), func(x, y tree.SortKey) int { return cmp.Compare(rank(x), rank(y)) })
	})
}
