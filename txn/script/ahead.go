package script

import (
	"slices"

	"polyreme/pgsql/plan"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// Ahead is what the client's node has done for a change of the schema, so that the log need not go over the rows
// of large tables. It knows operations by their texts, and so outlives the plan that it was made for.
type Ahead struct {
	Passed []string // the queries that have raised no error
	Built  []Built
	// Conditions say that the tables are still what they were then.
	Conditions []raftlog.Condition
}

// Built is an index all of whose keys the log has.
type Built struct {
	Build   sqlfsm.Build
	Shape   string // emit.Pieces.Shape
	Tracked bool   // others write to its table
}

// Rest returns what is left to do of the operations of a plan of the statement. There may be no Ahead.
func (a *Ahead) Rest(st *plan.Statement, operations []raftlog.Operation) []raftlog.Operation {
	if a == nil {
		return operations
	}
	left := slices.Clone(a.Built)
	for _, planned := range st.Ops {
		n := slices.IndexFunc(left, func(b Built) bool { return planned.Pieces != nil && planned.Pieces.Shape == b.Shape })
		if n < 0 {
			continue
		}
		at := slices.IndexFunc(operations, func(op raftlog.Operation) bool { return op.SQL == planned.SQL })
		operations[at] = left[n].Build.Adopt(operations[at], left[n].Tracked)
		left = slices.Delete(left, n, n+1)
	}
	return slices.DeleteFunc(operations, func(op raftlog.Operation) bool { return slices.Contains(a.Passed, op.SQL) })
}

// WorkedAhead tells whether a step has an Ahead.
func (t *Script) WorkedAhead() bool {
	return slices.ContainsFunc(t.Steps, func(st *Step) bool { return st.Ahead != nil })
}

// AheadConditions are those of all steps.
func (t *Script) AheadConditions() (conditions []raftlog.Condition) {
	for _, st := range t.Steps {
		if st.Ahead != nil {
			conditions = append(conditions, st.Ahead.Conditions...)
		}
	}
	if t.Replaced != nil {
		conditions = append(conditions, t.Replaced.Conditions...)
	}
	return conditions
}
