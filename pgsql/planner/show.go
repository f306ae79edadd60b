package planner

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/planner/explain"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// What EXPLAIN shows
//
// Binding notes how each expression was written and what each slot stands for (show_source.go). Building notes the conditions and the
// keys of each step (this file) as typed trees (show_expr.go). These are printed when the plan is whole, because only then is it known
// what its tables are called (show_plan.go). For a plan that is not explained, all functions of these files return at once.

// showing is what the planner keeps for EXPLAIN.
type showing struct {
	*Explaining
	sources []source                 // by expr.Expr.Source, from 1
	bound   map[tree.Expr]*expr.Expr // what each part of the tree was last bound to
	columns map[expr.Slot]*tree.Var  // the slots that are columns of a table or a function in FROM
	values  map[expr.Slot]*expr.Expr // the slots that are computed
	words   map[expr.Slot]string     // the slots that are columns of a sub-query in an expression
	steps   map[*explain.Node]*notes

	subqueries  []fromSubquery
	windowNames map[*tree.Window]string

	left    int // how many more nodes the expression may have that is being written
	windows int // how many windows have got a number for a name
	entries int // how many tables, sub-queries and functions the statement has in FROM
}

func newShowing(e *Explaining) *showing {
	return &showing{
		Explaining: e, bound: map[tree.Expr]*expr.Expr{}, columns: map[expr.Slot]*tree.Var{}, values: map[expr.Slot]*expr.Expr{},
		words: map[expr.Slot]string{}, steps: map[*explain.Node]*notes{}, windowNames: map[*tree.Window]string{},
	}
}

// notes are what is known of a step before it can be printed.
type notes struct {
	// label is that of the table or the function which the step reads or writes, or nil. whole tells that the step is no scan, but
	// stands for a table with all its partitions and children.
	label *label
	whole bool

	conditions map[string][]shownCondition
	keys       map[string][]shownKey
	window     tree.Expr // the name and the definition, or nil

	given   expr.Slots  // that its inputs set
	reads   expr.Slots  // that the step itself reads
	outputs []output    // for VERBOSE: all that it sets
	results []expr.Slot // of the top step of a sub-query
	first   *notes      // of its first input, or nil
}

// shownCondition is a condition of a step as it is printed.
type shownCondition struct {
	qual *expr.Expr
	x    tree.Expr
}

type shownKey struct {
	x         tree.Expr
	direction string
}

type output struct {
	slot expr.Slot
	x    tree.Expr
}

func (s *step) notes() *notes {
	all := s.p.showing.steps
	if all[s.shown] == nil {
		all[s.shown] = &notes{conditions: map[string][]shownCondition{}, keys: map[string][]shownKey{}}
	}
	return all[s.shown]
}

// noteInput notes that another step has become an input of this one.
func (s *step) noteInput(in *step) {
	if s.shown == nil {
		return
	}
	n := s.notes()
	n.given, n.reads, n.first = n.given.Union(in.writes), n.reads.Union(in.reads.Without(in.writes)), cmp.Or(n.first, in.notes())
	s.shown.Plans, s.shown.Width = append(s.shown.Plans, in.shown), max(s.shown.Width, in.shown.Width)
}

// noteReads notes that the step itself reads some slots.
func (s *step) noteReads(slots expr.Slots) {
	if s.shown != nil {
		s.notes().reads = s.notes().reads.Union(slots)
	}
}

// noteOutputs notes what a finished step sets, as far as the statement has a name for it.
func (s *step) noteOutputs() {
	if s.shown == nil || !s.p.Explain.Verbose {
		return
	}
	n := s.notes()
	n.outputs = nil
	for slot := range s.writes.All() {
		if x := s.p.whole(expr.ColumnAt(slot, 0), n.given); x != nil && x != unnamed {
			n.outputs = append(n.outputs, output{slot, x})
		}
	}
}

// showSubPlan notes that the step is the top of a sub-query, which gives some slots.
func (s *step) showSubPlan(relationship, name string, results []expr.Slot) {
	s.shown.Relationship, s.shown.Name, s.notes().results = relationship, name, results
}

// showPruned marks the inputs of an Append that the parameters and the stable functions rule out before the first row is read.
func (s *step) showPruned(pruned *pruning) {
	if s.shown == nil || pruned.tests == nil {
		return
	}
	facts := &distribution.Facts{Params: s.p.Explain.Facts.Given, Env: s.p.Explain.Facts.Env}
	left := pruned.of.survivors(pruned.tests, func(r *restriction) ([]types.Value, bool) {
		if compute := valuesOf(r.operands()); compute != nil {
			if values, known := compute(facts); known {
				return r.elements(values), true
			}
		}
		return nil, false
	}, nil)
	for i, n := range pruned.numbers {
		s.shown.Plans[i].Pruned = !slices.Contains(left, n)
	}
}

// showTable notes which table the step reads or writes.
func (s *step) showTable(table *catalog.Relation) {
	if s.shown.Relation = table.Name; s.p.Explain.Verbose {
		if s.shown.Schema = table.SchemaName; strings.HasPrefix(table.SchemaName, "pg_temp_") {
			s.shown.Schema = "pg_temp"
		}
	}
}

// showCalls notes which functions the step reads the rows of.
func (s *step) showCalls(f *functions) {
	if s.shown == nil {
		return
	}
	s.showScanOf(f.label)
	if s.shown.Function = f.calls[0].name; f.jsonTable != nil {
		s.showJSONTable(*f.jsonTable)
	} else if s.p.Explain.Verbose {
		for _, c := range f.calls {
			if c.written != nil {
				s.showKeys("Function Call", []sortKey{{x: c.written}})
			}
		}
		if fn := f.calls[0].fn; fn != nil && fn.Extension == "" {
			s.shown.Schema = cmp.Or(fn.Schema, "pg_catalog")
		}
	}
}

// showScanOf notes that the step reads the rows of a table or a function.
func (s *step) showScanOf(l *label) {
	if s.shown != nil {
		s.notes().label = l
	}
}

// showWhole notes that the step stands for a table with its partitions and children. l may be nil.
func (s *step) showWhole(l *label) {
	if s.shown != nil {
		s.notes().label, s.notes().whole = l, true
	}
}

// detail adds a line to what EXPLAIN shows of the operator.
func (s *step) detail(title, text string) {
	if s.shown != nil {
		s.shown.Details = append(s.shown.Details, explain.Field{Name: title, Value: text})
	}
}

// showConditions adds some conditions to the line with a title.
func (s *step) showConditions(title string, quals ...*expr.Expr) {
	if s.shown != nil {
		s.addConditions(title, s.conditionsOf(quals))
	}
}

func (s *step) conditionsOf(quals []*expr.Expr) (list []shownCondition) {
	s.noteReads(readsOf(quals))
	for _, qual := range quals {
		list = append(list, shownCondition{qual, s.p.printable(qual, s.notes().given)})
	}
	return list
}

func (s *step) addConditions(title string, list []shownCondition) {
	s.notes().conditions[title] = append(s.notes().conditions[title], list...)
}

// showFilter is showConditions in the order in which PostgreSQL lists those of a filter: the cheaper ones first, and among these
// the equalities last.
func (s *step) showFilter(title string, quals []*expr.Expr) {
	equalities, others := split(s.conditionsOf(quals), func(c shownCondition) bool {
		op, is := c.x.(*tree.Op)
		return is && op.Op.Name == "=" && !c.qual.Volatile()
	})
	list := append(others, equalities...)
	slices.SortStableFunc(list, func(a, b shownCondition) int { return cmp.Compare(listedCost(a), listedCost(b)) })
	s.addConditions(title, list)
}

// listedCost counts the operators and the calls in a condition. Those that run statements are tested last, in the order in which they come.
func listedCost(c shownCondition) (cost float64) {
	if c.qual.Costly() && expr.Contains(c.qual, func(x *expr.Expr) bool { return runsStatement(x) && (x.Kind != expr.Subquery || !x.Invariant()) }) {
		return rowsMax
	}
	tree.Walk(c.x, func(x tree.Expr) bool {
		switch x := x.(type) {
		case *tree.Op, *tree.Call, *tree.Distinct, *tree.NullIf:
			cost++
		case *tree.Cast:
			if x.Run {
				cost++
			}
		case *tree.ArrayOp:
			cost += float64(max(len(x.List), 2)) / 2
		}
		return true
	})
	return cost
}

// showIndexConditions adds the conditions for which an index is searched, each with the key on its left. own are the slots of the table.
func (s *step) showIndexConditions(quals []*expr.Expr, own expr.Slots) {
	list := s.conditionsOf(slices.CompactFunc(slices.Clone(quals), func(x, y *expr.Expr) bool { return x.Source != 0 && x.Source == y.Source }))
	for i, c := range list {
		op, isOp := c.x.(*tree.Op)
		swapped := c.qual.Kind == expr.Compare && known(c.qual.Args[0], own) || c.qual.Kind == expr.Operator && known(c.qual.Args[1], own)
		if r, ok := restrictionOf(c.qual, own); ok && c.qual.Kind != expr.Operator && r.operand.Type == types.BoolOID && r.fixes() && r.values[0].Kind == expr.Const && !r.values[0].Value.IsNull() {
			list[i].x = infix(s.p.printable(r.operand, expr.Slots{}), "=", s.p.printable(r.values[0], expr.Slots{}))
		} else if ok && c.qual.Kind == expr.Or {
			list[i].x = s.p.listSearched(&r)
		} else if isOp && swapped && len(op.Args) == 2 {
			if name := cmp.Or(tree.Mirrored[op.Op.Name], commuted[op.Op.Name]); name != "" {
				list[i].x = infix(op.Args[1], name, op.Args[0])
			}
		}
	}
	s.addConditions("Index Cond", list)
}

// listSearched returns an OR of equalities as the list of values for which an index is searched.
func (p *planner) listSearched(r *restriction) tree.Expr {
	list := &tree.ArrayOp{Base: tree.TypedBool(-1), Op: &builtin.Operator{Name: "="}, Left: p.printable(r.operand, expr.Slots{})}
	for _, value := range r.values {
		list.List = append(list.List, p.printable(value, expr.Slots{}))
	}
	return simplest(list)
}

// showRechecks gives those conditions of the filter a line of their own for which a bitmap was made.
func (s *step) showRechecks(b bitmap) {
	if s.shown == nil {
		return
	}
	all := s.notes().conditions
	all["Recheck Cond"], all["Filter"] = split(all["Filter"], func(c shownCondition) bool {
		return c.qual == b[0].qual || c.qual == b[0].or || len(b) == 1 && b[0].tree != nil && slices.Contains(b[0].tree.quals, c.qual)
	})
}

// showKeys adds a line with some keys. Those of groups are shown as the input has them.
func (s *step) showKeys(title string, keys []sortKey) {
	if s.shown == nil {
		return
	}
	n := s.notes()
	given := n.given
	if title == "Group Key" && n.first != nil {
		given = n.first.given
	}
	for _, k := range keys {
		key := shownKey{x: s.p.printable(k.x, given)}
		if collate, ok := key.x.(*tree.Collate); ok && !collate.Implicit {
			key.x = words([]string{"", " COLLATE " + catalog.CollationMark(collate.Collation)}, collate.X)
		} else if k.collation != 0 && title == "Sort Key" {
			key.x = words([]string{"", " COLLATE " + catalog.CollationMark(k.collation)}, key.x)
		}
		if k.desc && title == "Sort Key" {
			key.direction = " DESC"
		}
		if k.nullsFirst != k.desc && title == "Sort Key" {
			key.direction += map[bool]string{true: " NULLS FIRST", false: " NULLS LAST"}[k.nullsFirst]
		}
		n.keys[title], n.reads = append(n.keys[title], key), n.reads.Union(k.x.Reads())
	}
}
