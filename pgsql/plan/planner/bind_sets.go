package planner

import (
	"slices"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/plan/tree"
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
		p.addCall(stages[stage], l.Sets, call, from, to)
		stageOf[call], l.boundSets = stage, append(l.boundSets, call)
	}
	return stages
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
