package planner

import (
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
)

// The graph of joins
//
// Joins and filters that lie above each other are planned together. They are taken apart into items and conditions.
//
// The right side of a left, semi or anti join is an item that brings its own conditions. Such a join does something with each
// row of its left side, whatever else has been joined to that row. So the item can be joined at any time once the items
// are there that its conditions read, and that is the only rule about the order of outer joins.

// itemSet is a set of the numbers of items.
type itemSet = expr.Slots

// item is a relation in a graph.
type item struct {
	relation
	kind     exec.JoinKind // Inner, Left, Semi or Anti
	local    []*expr.Expr  // conditions that read no other item
	on       []*expr.Expr  // of a left or an anti join: its other conditions
	requires itemSet       // the items that its own conditions read
	lateral  itemSet       // the items that the relation itself reads
	edges    []*condition  // the conditions of the graph that read it

	alone  *path            // for its local conditions
	probes map[string]*path // for these and some others
	unique *item            // a semi join's item as that of an inner join, or nil
}

// condition reads several items, or one that a left join may fill with NULLs.
type condition struct {
	*expr.Expr
	items itemSet
	// implied tells that other conditions leave few rows that do not meet it, so it does not count for estimates.
	implied bool
}

// graph is some joins and their conditions.
type graph struct {
	p          *planner
	items      []*item
	outputs    expr.Slots
	quals      []*expr.Expr // as they are collected
	conditions []*condition
	others     []*expr.Expr // conditions that read no item
	twins      []*twin      // of the scans that others stand for
	repeated   bool
	open       bool // it reads slots that others set, so workers cannot share its joins
}

// planJoins plans a relation together with the joins and filters at its top.
func (p *planner) planJoins(r relation, req request) *path {
	g := &graph{p: p, outputs: r.props().outputs, quals: p.simplified(req.quals), repeated: req.repeated, open: readsOutside(r, req.quals)}
	if g.collect(r); len(g.items) > 1 {
		g.removeSelfJoins()
	}
	if len(g.items) == 1 {
		req.quals = g.quals
		return g.withTwins(p.best(g.items[0].relation, req))
	}
	g.spreadConstants()
	g.distribute()
	each, once := split(g.others, (*expr.Expr).Volatile)
	if neverMet(once) || refuseNull(g.quals) {
		return p.nothing(len(req.order))
	}
	return g.withTwins(p.gated(p.filtered(g.search(req), each, g.outputs), once))
}

// collect takes a relation apart. The conditions that are there so far apply to all its rows.
func (g *graph) collect(r relation) {
	switch r := r.(type) {
	case *filter:
		if !slices.ContainsFunc(r.quals, (*expr.Expr).Volatile) { // a volatile condition is tested once for each of these rows
			g.quals = slices.Concat(g.p.simplified(r.quals), g.quals)
			g.collect(r.input)
			return
		}
	case *join:
		switch r = g.asAntiJoin(r.reduced(g.quals)); r.kind {
		case exec.InnerJoin:
			g.quals = slices.Concat(g.p.simplified(r.on), g.quals)
			if g.collect(r.left); !isOneRow(r.right) {
				g.collect(r.right)
			}
			return
		case exec.LeftJoin, exec.SemiJoin, exec.AntiJoin:
			g.collect(r.left)
			g.items = append(g.items, &item{relation: r.right, kind: r.kind, on: g.p.simplified(r.on)})
			return
		}
	}
	g.items = append(g.items, &item{relation: r})
}

// asAntiJoin turns a left join into an anti join if a condition lets only the rows without a match pass, and drops that condition.
// Both joins give NULL for the right side of these rows.
func (g *graph) asAntiJoin(r *join) *join {
	if r.kind != exec.LeftJoin || r.volatile {
		return r
	}
	tests, others := split(g.quals, func(x *expr.Expr) bool {
		if x.Kind != expr.IsNull || !isOutput(x.Args[0], r.right) {
			return false
		}
		table, isTable := r.right.(*scan)
		return isTable && table.neverNull(x.Args[0].Slot) || expr.Rejects(expr.All(r.on...), x.Reads())
	})
	if tests == nil {
		return r
	}
	anti := *r
	anti.kind, g.quals = exec.AntiJoin, others
	return &anti
}

func isOneRow(r relation) bool {
	_, is := r.(*oneRow)
	return is
}

// itemsOf returns the items that have any of some slots.
func (g *graph) itemsOf(slots expr.Slots) itemSet {
	var numbers []expr.Slot
	for n, it := range g.items {
		if slots.Meets(it.props().outputs) {
			numbers = append(numbers, expr.Slot(n))
		}
	}
	return expr.SlotsOf(numbers...)
}

// spreadConstants adds "b = 5" to "a = b AND a = 5", also to the conditions of an outer or a semi join that has "a = b".
func (g *graph) spreadConstants() {
	fixed := map[expr.Slot]restriction{}
	for _, x := range g.quals {
		if r, ok := comparisonOf(x, g.outputs); ok && r.op == expr.Equal && r.operand.Kind == expr.Column && !r.values[0].Costly() {
			fixed[r.operand.Slot] = r
		}
	}
	// follow returns what follows from a condition for a column among some slots, or nil.
	follow := func(x *expr.Expr, among expr.Slots) *expr.Expr {
		if x.Kind != expr.Compare || x.Op != expr.Equal || x.Args[0].Kind != expr.Column || x.Args[1].Kind != expr.Column {
			return nil
		}
		for side, from := range x.Args {
			to := x.Args[1-side]
			r, known := fixed[from.Slot]
			if _, done := fixed[to.Slot]; known && !done && among.Has(to.Slot) && r.order.Collation == x.Order.Collation {
				return expr.Compared(to, expr.Equal, r.values[0], x.Order)
			}
		}
		return nil
	}
	for more := len(fixed) > 0; more; {
		more = false
		for _, x := range g.quals {
			if y := follow(x, g.outputs); y != nil {
				fixed[y.Args[0].Slot], _ = comparisonOf(y, g.outputs)
				g.quals, more = append(g.quals, y), true
			}
		}
	}
	for _, it := range g.items {
		for _, x := range it.on {
			if y := follow(x, it.props().outputs); y != nil {
				it.on = append(slices.Clip(it.on), y)
			}
		}
	}
	// An equality of two columns that are both fixed to one value holds for all rows that are left.
	holds := func(x *expr.Expr, given []*expr.Expr) bool {
		if x.Kind != expr.Compare || x.Op != expr.Equal || x.Args[0].Kind != expr.Column || x.Args[1].Kind != expr.Column {
			return false
		}
		r, known := fixed[x.Args[0].Slot]
		if !known {
			r, known = fixed[x.Args[1].Slot]
		}
		return known && r.order.Collation == x.Order.Collation && !slices.ContainsFunc(x.Args, func(side *expr.Expr) bool {
			return !g.outputs.Has(side.Slot) || !slices.ContainsFunc(given, func(y *expr.Expr) bool {
				other, ok := comparisonOf(y, g.outputs)
				return ok && other.op == expr.Equal && other.order.Collation == r.order.Collation && expr.Same(other.operand, side) && expr.Same(other.values[0], r.values[0])
			})
		})
	}
	if len(fixed) > 0 && len(g.quals) <= comparedMax {
		_, g.quals = split(g.quals, func(x *expr.Expr) bool { return holds(x, g.quals) })
		for _, it := range g.items {
			_, it.on = split(it.on, func(x *expr.Expr) bool { return holds(x, slices.Concat(g.quals, it.on)) })
		}
	}
}

// distribute gives each condition to the item or the edge that it belongs to.
func (g *graph) distribute() {
	for n, it := range g.items {
		own := expr.SlotsOf(expr.Slot(n))
		it.lateral = g.itemsOf(it.props().outer)
		it.local, it.on = split(withoutNullTests(it.on, g.neverNull), func(x *expr.Expr) bool {
			items := g.itemsOf(x.Reads())
			return items.Within(own) && (!items.Empty() || !x.Volatile())
		})
		if it.kind == exec.LeftJoin && neverMet(it.local) {
			it.on, _ = split(it.local, func(x *expr.Expr) bool { return x.Kind == expr.Const })
		}
		if it.requires = g.itemsOf(readsOf(it.on)).Without(own); it.kind == exec.SemiJoin {
			// These conditions are edges, so that the item can also come before those that they read.
			var outer []*expr.Expr
			outer, it.on = split(it.on, func(x *expr.Expr) bool { return known(x, it.props().outputs) })
			g.quals, it.requires = append(g.quals, outer...), g.itemsOf(readsOf(it.on)).Without(own)
			for _, x := range it.on {
				g.addCondition(x, g.itemsOf(x.Reads()).Union(own))
			}
		}
	}
	for _, x := range g.quals {
		items := g.itemsOf(x.Reads())
		switch list := items.List(); {
		case len(list) == 0:
			g.others = append(g.others, x)
		case len(list) == 1 && g.items[list[0]].kind == exec.InnerJoin:
			g.items[list[0]].local = append(g.items[list[0]].local, x)
		default:
			g.addCondition(x, items)
			g.restrictItems(x, items)
		}
	}
	for _, c := range g.conditions {
		c.implied = g.isImplied(c.Expr)
	}
}

// neverNull tells whether a slot is a column that is declared NOT NULL, of a table that no join of the graph fills with NULLs.
func (g *graph) neverNull(slot expr.Slot) bool {
	return slices.ContainsFunc(g.items, func(it *item) bool {
		s, is := it.relation.(*scan)
		return is && it.kind == exec.InnerJoin && s.neverNull(slot)
	})
}

func (g *graph) addCondition(x *expr.Expr, items itemSet) {
	c := &condition{Expr: x, items: items}
	g.conditions = append(g.conditions, c)
	for n := range items.All() {
		g.items[n].edges = append(g.items[n].edges, c)
	}
}

// restrictItems gives each of some items what an OR over all of them says of it alone.
func (g *graph) restrictItems(x *expr.Expr, items itemSet) {
	for n := range items.All() {
		if it := g.items[n]; it.kind == exec.InnerJoin && x.Kind == expr.Or {
			if own := g.p.restrictedBy(x, it.props().outputs, g.outputs.Without(it.props().outputs)); own != nil {
				it.local = append(it.local, own)
			}
		}
	}
}

// isImplied tells whether a condition equates two columns that the local conditions of their items both fix.
func (g *graph) isImplied(x *expr.Expr) bool {
	return x.Kind == expr.Compare && x.Op == expr.Equal && !slices.ContainsFunc(x.Args, func(side *expr.Expr) bool {
		items := g.itemsOf(side.Reads()).List()
		return len(items) != 1 || !slices.ContainsFunc(g.items[items[0]].local, func(y *expr.Expr) bool {
			r, ok := comparisonOf(y, g.outputs)
			return ok && r.op == expr.Equal && expr.Same(r.operand, side)
		})
	})
}

// ownOrder returns an order of the joined rows with the item's columns in the place of others that equal them in all these rows.
func (it *item) ownOrder(order []sortKey) []sortKey {
	own := it.props().outputs
	for i, key := range order {
		for _, c := range it.edges {
			r, ok := comparisonOf(c.Expr, own)
			if ok && expr.Same(r.values[0], key.x) && r.order.Collation == key.order.ForEquality().Collation &&
				(hashKey{qual: c.Expr, outer: key.x, inner: r.operand}).merges() {
				order = slices.Clone(order)
				order[i].x = r.operand
				break
			}
		}
	}
	return order
}
