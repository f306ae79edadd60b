package script

import (
	"slices"

	"polyreme/raftlog"
)

// Ahead is what the client's node has done for a change of the schema, so that the log need not go over the rows
// of large tables. It knows operations by their texts, and so outlives the plan that it was made for.
type Ahead struct {
	Passed []string // the queries that have raised no error
	// Conditions say that the tables are still what they were then.
	Conditions []raftlog.Condition
}

// Rest returns what is left to do of the operations of the statement. There may be no Ahead.
func (a *Ahead) Rest(operations []raftlog.Operation) []raftlog.Operation {
	if a == nil {
		return operations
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
	return conditions
}
