package planner

import (
	"slices"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// stagedSets are set-returning functions of a select list. Those of one stage run side by side, for each row of the stage before.
type stagedSets []*functions

// bindSets binds those of some calls in a select list that are not bound yet. Each is in the stage after those of its arguments.
func (p *planner) bindSets(l *level, calls []int) (stages stagedSets) {
	stageOf := map[int]int{}
	for _, call := range calls {
		if slices.Contains(l.boundSets, call) {
			continue
		} else if l.boundSets == nil {
			p.bindEntry(l.Sets, &binding{columns: make([]*expr.Expr, len(l.Sets.Columns))})
		}
		stage := 0
		for _, inner := range l.InnerSetCalls(call) {
			if before, here := stageOf[inner]; here {
				stage = max(stage, before+1)
			}
		}
		if stage == len(stages) {
			stages = append(stages, p.newFunctions(l.Sets))
			stages[stage].inSelectList = true
		}
		from, to := l.SetColumns(call)
		if p.addCall(stages[stage], l.Sets, call, from, to); len(l.SetStart) > 1 {
			p.addPresence(stages[stage], l.Sets, from)
		}
		stageOf[call], l.boundSets = stage, append(l.boundSets, call)
	}
	return stages
}

// addPresence gives the last call of f a column that tells whether it has a row. The call's own columns begin at first.
func (p *planner) addPresence(f *functions, sets *tree.Entry, first int) {
	c, b := &f.calls[len(f.calls)-1], p.entries[sets]
	if c.present = p.newSlot(); b.present == nil {
		b.present = map[int]*expr.Expr{}
	}
	b.present[first] = expr.ColumnAt(c.present, types.Int8OID)
	f.sets(c.present)
}

// presenceOf returns that column for the composite value of a set-returning function in a select list, or nil.
func (p *planner) presenceOf(x *tree.Row) *expr.Expr {
	if !x.OfSet || len(x.Args) == 0 {
		return nil
	} else if v, ok := x.Args[0].(*tree.Var); ok && p.entries[v.Entry] != nil {
		return p.entries[v.Entry].present[v.Col]
	}
	return nil
}

// over returns the rows that the functions make of some others.
func (stages stagedSets) over(rows relation) relation {
	for _, sets := range stages {
		rows = &projectSet{above(rows, sets), rows, sets}
	}
	return rows
}

// readBy tells whether x reads one of their results.
func (stages stagedSets) readBy(x *expr.Expr) bool {
	return slices.ContainsFunc(stages, func(sets *functions) bool { return x.Reads().Meets(sets.outputs) })
}

// setCallsOfWindows returns the calls whose results the windows of a query need.
func setCallsOfWindows(q *tree.Query) (calls []int) {
	if q.Sets == nil || !q.HasWindow {
		return nil
	}
	var windowed []tree.Expr
	tree.WalkQuery(q, func(x tree.Expr) bool {
		if _, is := x.(*tree.WindowCall); is {
			windowed = append(windowed, x)
		}
		return true
	})
	return q.SetCallsIn(windowed...)
}
