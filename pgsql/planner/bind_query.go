package planner

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// binder has what the names of the tree stand for. A part of the tree may be bound more than once, and gets other slots each time.
type binder struct {
	entries  map[*tree.Entry]*binding
	ctes     map[*tree.CTE]*cte // those that are not put in the place of their references
	levels   []*level           // of the queries that are being bound, the outermost first
	inScope  map[*tree.CTE]bool // those of the queries that are being bound
	cases    map[*tree.Case]*expr.Expr
	shared   map[tree.Expr]*expr.Expr // the values of Lets, and the sub-queries that several assignments have in common
	calls    map[writtenCall]int32    // see numbered
	compared []*expr.Expr             // the columns of the sub-query whose comparison is being bound
	body     *body                    // of the function that is being bound in the place of its call, or nil
	inverted bool                     // a table has an inverted index
	// inCondition tells that what is being bound is within WHERE, ON, HAVING or a policy.
	inCondition bool
	nullable    expr.Slots // that outer joins may fill with NULLs

	versions, counters expr.Slots // those of all queries of WITH; those of bodies and of levels
}

// settled tells whether a volatile part of a query, which reads some slots, runs only once for each set of their values. That is so
// unless it reads a row of a query around it. The arguments of a function are no such row: they come before its counter.
func (b *binder) settled(reads expr.Slots) bool {
	list := reads.Without(b.versions).List()
	return len(list) == 0 || b.counters.Has(list[len(list)-1])
}

// binding has the expressions for the columns of an entry. Those of a table are made when they are first asked for.
type binding struct {
	columns []*expr.Expr
	make    func(column int) *expr.Expr
	table   *tableEntry // nil for other entries
	// virtual has the virtual generated columns of a table below an outer join, by their places.
	virtual map[int]*expr.Expr
	// present has setCall.present of the functions of a select list, by their first columns.
	present map[int]*expr.Expr
}

// level is a query that is being bound.
type level struct {
	*tree.Query
	first expr.Slot // all slots from this one on are its own, or those of queries within it
	body  *body
	// counter has another value for each row that has the slot countedBy, unless that is Discard. See bindInner.
	counter, countedBy expr.Slot
	// grouped tells that its expressions are about groups by now. These have the values of keys.
	grouped    bool
	keys       []*expr.Expr
	aggregates []*aggregateCall
	written    []*tree.Aggregate // for each of aggregates
	windows    []*boundWindow
	boundSets  []int // the set-returning functions of its select list that have been bound
}

// inlinedSizeMax is the size up to which an expression of a sub-query stands in each place where its column is used.
const inlinedSizeMax = 500

func (p *planner) bindEntry(r *tree.Entry, b *binding) {
	if p.entries == nil {
		p.entries = map[*tree.Entry]*binding{}
	}
	p.entries[r] = b
}

// bindQuery returns the rows of a query, and its columns as expressions over them. None of these is volatile.
func (p *planner) bindQuery(q *tree.Query) (rows relation, columns []*expr.Expr) {
	p.Common.Check()
	l := &level{Query: q, first: p.compiler.NewSlots(0), body: p.body}
	l.counter = p.newSlot()
	p.levels = append(p.levels, l)
	defer func() { p.levels = p.levels[:len(p.levels)-1] }()
	kept, leave := p.bindCTEs(q)
	defer leave()
	switch {
	case q.Op != ast.SetOpNone:
		rows = p.bindSetOperation(q)
	case q.Values != nil:
		rows = p.bindValues(q)
	default:
		rows = p.bindWhere(p.bindFrom(q.From), q.Where)
	}
	if q.Write != nil {
		rows = p.bindWrite(q, rows)
	}
	if rows, columns = p.within(kept, p.bindRest(l, rows)); l.countedBy != expr.Discard {
		return p.countingRuns(l, rows, columns)
	}
	return rows, columns
}

// selection is the rows of a query with the expressions of all its targets, also the junk ones.
type selection struct {
	rows    relation
	targets []*expr.Expr
	query   *tree.Query
}

// within puts the rows of a query under its queries of WITH, and returns the columns that are no junk.
func (p *planner) within(kept []*cte, s selection) (rows relation, columns []*expr.Expr) {
	for i, t := range s.query.Targets {
		if !t.Junk {
			columns = append(columns, s.targets[i])
		}
	}
	if rows = s.rows; kept != nil {
		rows, columns = p.projecting(rows, columns, func(_ int, x *expr.Expr) bool { return x.Costly() })
	}
	for _, c := range slices.Backward(kept) {
		rows = newWith(c, rows)
	}
	return rows, columns
}

// bindRest binds all that follows FROM and WHERE, in PostgreSQL's order (planner.c, grouping_planner).
func (p *planner) bindRest(l *level, rows relation) selection {
	q := l.Query
	rows = p.bindSets(l, q.SetCallsIn(q.Group...)).over(rows)
	var keys []sortKey
	if q.Grouping {
		rows, keys = p.bindKeys(rows, q.Group)
		l.grouped, l.keys = true, expressionsOf(keys)
	}
	beforeWindows := p.bindSets(l, setCallsOfWindows(q))
	sets := p.bindSets(l, q.SetCallsAfterGrouping())
	having := p.bindCondition(q.Having)
	s := selection{query: q}
	var fields []int // of rows among the targets, which are volatile: they are taken from these rows afterwards
	for i, t := range q.Targets {
		if t.FieldOf > 0 && tree.IsVolatile(t.X) {
			s.targets, fields = append(s.targets, expr.Null), append(fields, i)
		} else {
			s.targets = append(s.targets, p.bind(t.X))
		}
	}
	// The keys of ORDER BY and DISTINCT ON are targets, or else are put behind these.
	place := func(x tree.Expr, target int) int {
		if target < 0 || q.Recast {
			target = slices.IndexFunc(q.Targets, func(t tree.Target) bool { return tree.Equal(t.X, x) })
		}
		if target < 0 {
			s.targets, target = append(s.targets, p.bind(x)), len(s.targets)
		}
		return target
	}
	var places []int
	for _, k := range q.Order {
		places = append(places, place(k.X, k.Target))
	}
	for _, x := range q.On {
		places = append(places, place(x, -1))
	}
	if l.grouped = false; q.Grouping {
		presorted, within := p.presort(rows, keys, l.aggregates)
		g := newGroup(presorted, p.independentKeys(keys), l.aggregates)
		g.within, g.written = within, true
		rows = newFilter(g, having)
	}
	s.rows = p.addWindows(l, beforeWindows.over(rows))
	p.arrange(&s, places, sets)
	for _, i := range fields {
		t := q.Targets[i]
		s.targets[i] = call("row_field", t.X.Type(), s.targets[t.FieldOf-1], integer(int64(t.Field)))
	}
	return s
}

// arrange adds set-returning functions, DISTINCT, ORDER BY and LIMIT. places are the targets that are keys of ORDER BY, and then
// those of DISTINCT ON. As in PostgreSQL, what is volatile or multiplies rows is computed after the sort unless it is a key, and
// so is what is costly if a LIMIT may spare it (make_sort_input_target).
func (p *planner) arrange(s *selection, places []int, sets stagedSets) {
	q := s.query
	if sets != nil && (q.Distinct || len(q.Order) == 0 || slices.ContainsFunc(places, func(at int) bool { return sets.readBy(s.targets[at]) })) {
		s.rows, sets = sets.over(s.rows), nil
	}
	if q.Distinct || places != nil {
		s.rows, s.targets = p.projecting(s.rows, s.targets, func(i int, x *expr.Expr) bool {
			return q.Distinct || slices.Contains(places, i) || !x.Volatile() && !x.Invariant() && !sets.readBy(x) && !(x.Costly() && q.Limit != nil)
		})
	}
	var order, on []sortKey
	for i, k := range q.Order {
		order = append(order, p.sortKeyOf(k, s.targets[places[i]]))
	}
	for i, x := range q.On {
		on = append(on, p.sortKeyOf(tree.SortKey{X: x}, s.targets[places[len(q.Order)+i]]))
	}
	if q.Distinct && on == nil {
		var keys []sortKey
		for i, t := range q.Targets {
			if !t.Junk {
				keys = append(keys, p.sortKeyOf(tree.SortKey{X: t.X}, s.targets[i]))
			}
		}
		s.rows = p.distinctRows(s.rows, keys, nil)
	}
	if s.rows = newSorted(s.rows, withKeys(order, on)); on != nil {
		s.rows = &distinctOn{above(s.rows), s.rows, on}
	}
	if q.Marks != nil {
		s.rows = p.bindLocks(q, s.rows)
	}

	s.rows = sets.over(s.rows)
	if slices.ContainsFunc(s.targets, (*expr.Expr).Volatile) { // then the order of all matters
		s.rows, s.targets = p.inSlots(s.rows, s.targets)
	}
	s.rows = p.limited(q, s.rows, order)
}

func (p *planner) limited(q *tree.Query, rows relation, order []sortKey) relation {
	if q.Limit == nil && q.Offset == nil {
		return rows
	}
	r := &limit{properties: above(rows), input: rows, count: p.bindOrNil(q.Limit), offset: p.bindOrNil(q.Offset), order: order, bound: p.newSlot()}
	if r.computes(r.count, r.offset); q.WithTies {
		r.ties = order
	}
	return r
}

// orderOf returns the order in which the values of an expression compare.
func (p *planner) orderOf(x tree.Expr) expr.Order {
	return expr.OrderOf(x.Type(), p.Common.Collations.Order(x))
}

// sortKeyOf returns a key of the tree over the expression that it was bound to.
func (p *planner) sortKeyOf(k tree.SortKey, x *expr.Expr) sortKey {
	key := sortKey{x: x, order: p.orderOf(k.X), desc: k.Desc, nullsFirst: k.NullsFirst}
	if _, isColumn := k.X.(*tree.Var); p.showing != nil && isColumn && k.X.Type() != types.NameOID {
		if collation := p.Common.Collations.OfColumn(k.X); collation != catalog.DefaultCollationOID {
			key.collation = collation
		}
	}
	if k.ByBytes {
		key.order = expr.OrderOf(k.X.Type(), types.Order{})
	}
	return key
}

// bindKeys computes the keys of groups for some rows.
func (p *planner) bindKeys(rows relation, written []tree.Expr) (relation, []sortKey) {
	rows, columns := p.inSlots(rows, p.bindAll(written))
	var keys []sortKey
	for i, x := range written {
		keys = append(keys, p.sortKeyOf(tree.SortKey{X: x}, columns[i]))
	}
	return rows, keys
}

// distinctRows groups rows by some keys. Without any all rows are one group, but no rows are none.
func (p *planner) distinctRows(rows relation, keys []sortKey, calls []*aggregateCall) *group {
	if keys == nil {
		var columns []*expr.Expr
		rows, columns = p.inSlots(rows, justTrue)
		keys = []sortKey{{x: columns[0]}}
	}
	return newGroup(rows, keys, calls)
}

// newColumns returns columns with slots of their own for some types.
func (p *planner) newColumns(count int, typeOf func(i int) types.OID) (slots []expr.Slot, columns []*expr.Expr) {
	first := p.compiler.NewSlots(count)
	for i := range count {
		slots, columns = append(slots, first+expr.Slot(i)), append(columns, expr.ColumnAt(first+expr.Slot(i), typeOf(i)))
	}
	return slots, columns
}

func (p *planner) columnsOf(r *tree.Entry) ([]expr.Slot, []*expr.Expr) {
	return p.newColumns(len(r.Columns), func(i int) types.OID { return r.Columns[i].OID })
}

func (p *planner) bindValues(q *tree.Query) relation {
	var entry *tree.Entry // whose columns the targets are
	if len(q.Targets) > 0 {
		tree.Contains(q.Targets[0].X, func(x tree.Expr) bool {
			if v, ok := x.(*tree.Var); ok {
				entry = v.Entry
			}
			return entry != nil
		})
	}
	if len(q.Values) == 1 {
		rows, columns := p.projecting(&oneRow{}, p.bindAll(q.Values[0]), func(_ int, x *expr.Expr) bool { return x.Volatile() || x.Costly() })
		p.bindEntry(entry, &binding{columns: columns})
		return rows
	}
	v := &values{rows: make([]exec.ValuesRow, len(q.Values)), computed: map[int][]*expr.Expr{}}
	slots, columns := p.newColumns(len(q.Values[0]), func(i int) types.OID { return q.Values[0][i].Type() })
	for i, row := range q.Values {
		if v.rows[i].Record = constantRecord(row); v.rows[i].Record == nil {
			v.computed[i] = p.bindAll(row)
			for n, x := range row {
				v.computed[i][n] = withOwnBlanks(x, v.computed[i][n])
			}
			v.computes(v.computed[i]...)
		}
	}
	v.sets(slots...)
	v.slots = slots
	p.bindEntry(entry, &binding{columns: columns})
	v.label = p.newLabel(entry, "*VALUES*")
	p.noteEntries(1)
	return v
}

// constantRecord returns the record of a row of constants, or nil for another row.
func constantRecord(row []tree.Expr) (record []byte) {
	for _, x := range row {
		c, ok := x.(*tree.Const)
		if !ok {
			return nil
		}
		record = rowstore.AppendValue(record, new(types.WithOwnBlanks(c.OID, c.Typmod, c.Val)))
	}
	return record
}

// into binds an operand of a set operation, and has its columns put into some slots. more are the values of the slots after these.
func (p *planner) into(operation, q *tree.Query, slots []expr.Slot, more ...*expr.Expr) relation {
	rows, columns := p.bindQuery(q)
	for i, t := range q.Visible() {
		if t.X.Type() == types.BpcharOID && operation.Targets[i].X.Mod() < 0 {
			columns[i] = withOwnBlanks(t.X, columns[i])
		}
	}
	p.noteOperand(slots, columns)
	return newProject(rows, slots, append(columns[:len(slots)-len(more):len(slots)-len(more)], more...))
}

// branches returns the operands of a UNION, and in their place those of the unions among them that add nothing to it.
func branches(q *tree.Query, all bool, list []*tree.Query) []*tree.Query {
	for _, side := range []*tree.Query{q.Left, q.Right} {
		if side.Op == ast.Union && (side.All || !all) && !side.Recast && side.CTEs == nil && side.Order == nil && side.Limit == nil && side.Offset == nil {
			list = branches(side, all, list)
		} else {
			list = append(list, side)
		}
	}
	return list
}

// keysOfColumns returns the columns of a set operation as keys.
func (p *planner) keysOfColumns(q *tree.Query, columns []*expr.Expr) (keys []sortKey) {
	for i, x := range columns {
		source := &tree.Var{Base: tree.Typed(x.Type, -1, -1), Entry: q.Out, Col: i}
		keys = append(keys, p.sortKeyOf(tree.SortKey{X: source}, x))
	}
	return keys
}

func (p *planner) bindSetOperation(q *tree.Query) (rows relation) {
	slots, columns := p.columnsOf(q.Out)
	defer p.bindEntry(q.Out, &binding{columns: columns})
	if q.Op == ast.Union {
		var inputs []relation
		for _, branch := range branches(q, q.All, nil) {
			inputs = append(inputs, p.into(q, branch, slots))
		}
		if rows = newAppended(expr.SlotsOf(slots...), inputs...); q.All {
			return rows
		}
		return p.distinctRows(rows, p.keysOfColumns(q, columns), nil)
	}
	// Each side has a column that is NULL in the rows of the other, and that is counted.
	marks, marked := p.newColumns(2, func(int) types.OID { return types.BoolOID })
	counts, counted := p.newColumns(2, func(int) types.OID { return types.Int8OID })
	slots = append(slots, marks...)
	sides := newAppended(expr.SlotsOf(slots...), p.into(q, q.Left, slots, expr.True, expr.Null), p.into(q, q.Right, slots, expr.Null, expr.True))
	if !sides.volatile {
		sides.needed = map[ast.SetOp]int{ast.Except: 1, ast.Intersect: 2}[q.Op]
	}
	groups := p.distinctRows(sides, p.keysOfColumns(q, columns), []*aggregateCall{{result: counted[0], args: marked[:1]}, {result: counted[1], args: marked[1:]}})
	return &copies{above(groups), groups, counts[0], counts[1], q.Op == ast.Intersect, q.All}
}

// bindCTEs binds the queries of WITH whose rows are kept. The others are bound where they are read. leave ends their scope.
func (p *planner) bindCTEs(q *tree.Query) (kept []*cte, leave func()) {
	var entered []*tree.CTE
	for _, c := range q.CTEs {
		if p.inScope[c] { // the action of a rule has the WITH clause of its statement again
			continue
		} else if p.inScope == nil {
			p.inScope = map[*tree.CTE]bool{}
		}
		p.inScope[c], entered = true, append(entered, c)
		if delete(p.ctes, c); !isKept(c) {
			continue
		}
		if p.ctes == nil {
			p.ctes = map[*tree.CTE]*cte{}
		}
		own := &cte{name: c.Name, version: p.newSlot(), writes: c.Query.Write != nil}
		p.versions = p.versions.Union(expr.SlotsOf(own.version))
		var columns []*expr.Expr
		if c.Recursive {
			own.query, columns = p.bindRecursion(c)
		} else {
			own.query, columns = p.inSlots(p.bindQuery(c.Query))
		}
		for _, x := range columns {
			own.slots = append(own.slots, x.Slot)
		}
		p.ctes[c], kept = own, append(kept, own)
	}
	return kept, func() {
		for _, c := range entered {
			delete(p.inScope, c)
		}
	}
}

// isKept tells whether a query of WITH runs once, and not in the place of each reference.
func isKept(c *tree.CTE) (kept bool) {
	if c.Query.Write != nil || c.Refs == 0 {
		return c.Query.Write != nil
	}
	tree.EachQuery(c.Query, func(q *tree.Query) { kept = kept || q.Marks != nil })
	return kept || c.Recursive || c.Materialize == ast.MaterializeAlways || c.Refs > 1 && c.Materialize == ast.MaterializeDefault || tree.VolatileQuery(c.Query)
}

func (p *planner) bindRecursion(c *tree.CTE) (rows relation, columns []*expr.Expr) {
	q := c.Query
	kept, leave := p.bindCTEs(q)
	defer leave()
	slots, columns := p.newColumns(len(q.Left.Visible()), func(i int) types.OID { return cmp.Or(c.Columns[i].OID, types.UnknownOID) })
	r := &recursion{working: &cte{name: c.Name, version: p.newSlot(), slots: slots}, distinct: !q.All}
	for i, x := range columns {
		key := sortKey{x: x}
		if r.distinct {
			key.order = p.orderOf(q.Left.Visible()[i].X)
		}
		r.keys = append(r.keys, key)
	}
	r.first = p.into(q, q.Left, slots)
	p.ctes[c] = r.working
	r.step = p.into(q, q.Right, slots)
	r.properties = newAppended(expr.SlotsOf(slots...), r.first, r.step).properties
	r.outer, rows = r.outer.Without(expr.SlotsOf(r.working.version)), r
	for _, c := range slices.Backward(kept) {
		rows = newWith(c, rows)
	}
	return rows, columns
}
