package planner

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// modifyTable is INSERT, UPDATE, DELETE or MERGE. Its rows are those that it has written, beside the rows that they come of.
type modifyTable struct {
	properties
	write   *tree.Write
	input   relation
	locks   *lockRows // over input, or nil
	actions []*action
	clause  *expr.Expr

	old                   []*expr.Expr
	table, rowid, version *expr.Expr

	row, excluded exec.RowSlots
	before, after exec.RowSlots
	returns       bool
	computed      []*expr.Expr // all expressions of the operator
	label         *label       // nil unless the plan is explained
}

// action is a tree.Action that has been bound.
type action struct {
	*tree.Action
	change       int
	sharedSlots  []expr.Slot
	shared       []*expr.Expr
	columns      []int
	values       []*expr.Expr
	checks       []*expr.Expr
	conflict     *action
	conflictOnly *expr.Expr // the WHERE of DO UPDATE
}

// bindWrite binds what a query does to its rows. Afterwards the columns of its target are those of the written row.
func (p *planner) bindWrite(q *tree.Query, rows relation) relation {
	w := q.Write
	r := &modifyTable{write: w, input: rows, returns: len(q.Targets) > 0}
	columns := w.Target.Relation.LiveColumns()
	if w.Merges {
		r.bindClause(p)
	}
	if w.Merges || w.Actions[0].Event != catalog.OnInsert {
		r.bindOld(p, columns)
	}
	for _, a := range w.Actions {
		if a.Event != 0 {
			r.actions = append(r.actions, r.bindAction(p, a, a.Change, columns))
		}
	}
	if b := p.entries[w.Target]; b != nil && b.table != nil {
		r.label = b.table.label
	}
	if r.row = p.bindWritten(w.Target, columns); r.label == nil {
		r.label = p.newLabel(w.Target, "")
		p.noteEntries(2) // the table, and the rows for it
	}
	p.labelColumns(r.label, w.Target)
	for _, a := range r.actions {
		if r.bindChecks(p, a); a.Conflict != nil && a.Conflict.Update {
			r.excluded = p.bindWritten(a.Conflict.Excluded, columns)
			p.newLabel(a.Conflict.Excluded, "excluded")
			a.conflict = r.bindAction(p, a.Conflict.AsUpdate(), a.change+1, columns)
			a.conflict.conflictOnly = r.computing(p.bindOrNil(a.Conflict.Where))
			r.bindChecks(p, a.conflict)
		}
	}
	r.before, r.after = p.bindReturned(w.Target.Old, columns), p.bindReturned(w.Target.New, columns)
	r.properties = above(r.input)
	r.sets(slices.Concat(slotsOfRow(r.row), slotsOfRow(r.excluded), slotsOfRow(r.before), slotsOfRow(r.after))...)
	for _, a := range r.actions {
		if r.sets(a.sharedSlots...); a.conflict != nil {
			r.sets(a.conflict.sharedSlots...)
		}
	}
	r.computes(r.computed...)
	r.volatile = true
	return r
}

func slotsOfRow(row exec.RowSlots) []expr.Slot {
	if row.Table == expr.Discard {
		return nil
	}
	return append([]expr.Slot{row.Table, row.RowID, row.Version, row.Found}, row.Columns...)
}

// computing notes an expression of the operator, which may be nil, and returns it.
func (r *modifyTable) computing(x *expr.Expr) *expr.Expr {
	if x != nil {
		r.computed = append(r.computed, x)
	}
	return x
}

// bindClause has the input choose the WHEN clause of each row, so that it is chosen again after a wait.
func (r *modifyTable) bindClause(p *planner) {
	var arms []*expr.Expr
	number := int64(0)
	for _, a := range r.write.Actions {
		chosen := expr.Null
		if a.Event != 0 {
			chosen = integer(number)
			number++
		}
		arms = append(arms, p.bind(a.When), chosen)
	}
	var columns []*expr.Expr
	r.input, columns = p.inSlots(r.input, []*expr.Expr{expr.Node(expr.Case, types.Int8OID, append(arms, expr.Null)...)})
	r.clause = r.computing(columns[0])
}

// bindOld binds the row that the statement has found, and its lock.
func (r *modifyTable) bindOld(p *planner, columns []*catalog.Column) {
	w := r.write
	for i, c := range columns {
		old := expr.Null.As(c.Type)
		if !c.IsVirtual() {
			old = p.bind(tree.VarOf(w.Target, c.Num)) // It counts as used in any case, for the write reads the whole row.
		}
		if w.Unread != nil && w.Unread[i] {
			old = expr.Null.As(c.Type)
		}
		r.old = append(r.old, r.computing(old))
	}
	if r.table = integer(int64(w.Target.Relation.OID)); w.Mark == nil {
		return
	}
	var arms []*expr.Expr
	for _, a := range slices.DeleteFunc(slices.Clone(w.Actions), func(a *tree.Action) bool { return a.Event == 0 }) {
		strength := integer(int64(a.Strength))
		if a.Event == catalog.OnInsert {
			strength = expr.Null
		} else if a.TakesKey != nil {
			strength = expr.Node(expr.Case, types.Int8OID, p.bind(a.TakesKey), integer(int64(ast.ForUpdate)), strength)
		}
		chosen := expr.True
		if r.clause != nil {
			chosen = expr.Compared(r.clause, expr.Equal, integer(int64(len(arms)/2)), expr.Order{})
		}
		arms = append(arms, chosen, strength)
	}
	mark := p.bindMark(w.Mark, expr.Node(expr.Case, types.Int8OID, append(arms, expr.Null)...))
	if mark.entry != nil {
		mark.entry.changed = true
	}
	r.table, r.rowid = r.computing(mark.table), r.computing(p.bind(w.Mark.RowID))
	r.version = r.computing(p.bindOrNil(w.Mark.Version))
	r.locks = &lockRows{input: r.input, marks: []rowMark{mark}, noSource: p.bindOrNil(w.NoSource)}
}

// bindAction binds the values that an action assigns. As in PostgreSQL they are computed in the order of their columns.
func (r *modifyTable) bindAction(p *planner, of *tree.Action, change int, columns []*catalog.Column) *action {
	a := &action{Action: of, change: change}
	byColumn := func(x, y tree.Assignment) int { return cmp.Compare(x.Column.Num, y.Column.Num) }
	for _, set := range slices.SortedStableFunc(slices.Values(of.Set), byColumn) {
		if set.Column.Generated != 0 {
			continue
		}
		if set.Shared != nil && p.shared[set.Shared] == nil {
			slot := p.newSlot()
			a.sharedSlots, a.shared = append(a.sharedSlots, slot), append(a.shared, r.computing(p.bind(set.Shared)))
			if p.shared == nil {
				p.shared = map[tree.Expr]*expr.Expr{}
			}
			p.shared[set.Shared] = expr.ColumnAt(slot, set.Shared.Type())
		}
		at, _ := slices.BinarySearchFunc(columns, set.Column.Num, func(c *catalog.Column, num int16) int { return cmp.Compare(c.Num, num) })
		a.columns, a.values = append(a.columns, at), append(a.values, p.bind(set.X))
	}
	if r.write.SetsFirst {
		r.input, a.values = p.inSlots(r.input, a.values)
		r.locks.input = r.input
	}
	r.computed = append(r.computed, a.values...)
	clear(p.shared)
	return a
}

func (r *modifyTable) bindChecks(p *planner, a *action) {
	for _, check := range a.Checks {
		a.checks = append(a.checks, r.computing(p.bind(check.Condition)))
	}
}

// bindWritten gives the columns of an entry the slots in which the operator shows a row.
func (p *planner) bindWritten(r *tree.Entry, columns []*catalog.Column) exec.RowSlots {
	virtualColumns(r)
	row := exec.RowSlots{Table: p.newSlot(), RowID: p.newSlot(), Version: p.newSlot(), Found: p.newSlot()}
	row.Columns, _ = p.newColumns(len(columns), func(i int) types.OID { return columns[i].Type })
	p.bindEntry(r, &binding{columns: make([]*expr.Expr, len(r.Columns)), make: func(i int) *expr.Expr {
		switch c := &r.Columns[i]; {
		case c.IsTableOID():
			return expr.ColumnAt(row.Table, c.OID)
		case c.IsVersion():
			return expr.ColumnAt(row.Version, c.OID)
		case c.Hidden && c.Physical == tree.FoundColumn:
			return expr.ColumnAt(row.Found, c.OID)
		case c.Hidden && (c.Physical == storage.RowID || c.Presence):
			return expr.ColumnAt(row.RowID, c.OID)
		case c.Hidden:
			return expr.Null
		default:
			return expr.ColumnAt(row.Columns[slices.IndexFunc(columns, func(own *catalog.Column) bool { return own.Num == c.Num })], c.OID)
		}
	}})
	return row
}

// bindReturned is bindWritten for the old or the new row of RETURNING, which may be nil.
func (p *planner) bindReturned(r *tree.Entry, columns []*catalog.Column) exec.RowSlots {
	if r == nil {
		return exec.RowSlots{}
	}
	row := p.bindWritten(r, columns)
	p.newLabel(r, r.Alias)
	return row
}

var commands = map[catalog.TriggerType]string{catalog.OnInsert: "Insert", catalog.OnUpdate: "Update", catalog.OnDelete: "Delete"}

func (r *modifyTable) plan(p *planner, req request) *path {
	in := p.best(r.input, request{})
	t := &path{rows: in.rows, startup: in.startup, total: in.total + in.rows*(storeCost+p.costOf(r.computed...))}
	t.build = func(need expr.Slots) *step {
		s := p.newStep("ModifyTable", t)
		node := &exec.ModifyTable{Row: r.row, Excluded: r.excluded, Before: r.before, After: r.after, Returns: r.returns, Counters: s.counters()}
		node.Input = r.buildInput(s, in, need.Union(readsOf(r.computed)))
		defer p.computingFor(in.rows)()
		node.Clause, node.Old, node.Table, node.RowID = s.eval(r.clause), s.evals(r.old), s.eval(r.table), s.eval(r.rowid)
		node.Version = s.eval(r.version)
		for _, a := range r.actions {
			node.Actions = append(node.Actions, *a.build(s))
		}
		if len(r.actions) == 0 { // MERGE with nothing but DO NOTHING
			node.Input = &exec.Result{Empty: true}
		}
		s.node, s.writes, s.volatile = node, s.writes.Union(r.outputs.Without(r.input.props().outputs)), true
		r.show(s)
		return s
	}
	return p.filtered(t, req.quals, r.outputs)
}

// buildInput makes the rows that are to be written. EXPLAIN does not show that they are kept and locked, as PostgreSQL has no operators for that.
func (r *modifyTable) buildInput(s *step, in *path, need expr.Slots) exec.Node {
	build := in.build
	if r.write.ReadsFirst {
		build = func(need expr.Slots) *step { return s.p.buildEager(in, need) }
	}
	if r.locks == nil {
		return s.input(build(need))
	}
	node := r.locks.build(s, need, build)
	node.Volatile = node.Volatile && !r.write.ReadsFirst
	return node
}

func (a *action) build(s *step) *exec.Action {
	built := &exec.Action{Change: a.change, Inserts: a.Event == catalog.OnInsert, Deletes: a.Event == catalog.OnDelete}
	for i, x := range a.shared {
		built.Shared = append(built.Shared, exec.Assignment{Slot: a.sharedSlots[i], Value: s.value(x)})
	}
	for i, x := range a.values {
		built.Values = append(built.Values, exec.ColumnValue{Column: a.columns[i], Value: s.value(x)})
	}
	for _, x := range a.checks {
		built.Checks = append(built.Checks, s.test(expr.Conjuncts(x)))
	}
	if a.conflict != nil {
		built.Conflict = a.conflict.build(s)
		built.Conflict.If = s.filter("Conflict Filter", expr.Conjuncts(a.conflict.conflictOnly))
	}
	return built
}

// show completes what EXPLAIN says about the operator.
func (r *modifyTable) show(s *step) {
	if s.shown == nil {
		return
	}
	target, first := r.write.Target, r.write.Actions[0]
	if s.showTable(target.Relation); target.Family != nil {
		s.showWhole(r.label)
	} else {
		s.showScanOf(r.label)
	}
	if s.shown.Operation = commands[first.Event]; r.write.Merges {
		s.shown.Operation = "Merge"
	}
	if !r.returns {
		s.shown.ReturnsNothing()
	}
	if k := first.Conflict; k != nil {
		s.shown.ShowConflict(k.Update, target.Relation.IndexByOID(k.Arbiter))
	}
}
