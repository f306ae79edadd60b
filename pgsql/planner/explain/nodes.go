// Package explain shows the executor's plans in the words and formats of PostgreSQL's EXPLAIN.
package explain

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
)

// Node is a step of a plan.
type Node struct {
	Type, Join, Index, Schema, Relation, Alias string
	Details                                    Fields
	Plans                                      []*Node

	Function, CTE, Command, Operation string
	Backward, Parallel                bool
	Disabled                          bool           // a setting has turned its kind off, and there was no other way
	Stage                             string         // of an aggregate around a Gather: "Partial" or "Finalize"
	SubPlans                          []*Node        // that its expressions run, and queries of WITH
	Name, Relationship                string         // of such a plan: "SubPlan 1" and "SubPlan"
	Number                            int            // of a sub-query among those of its statement, from 1
	Targets                           []*Node        // of a ModifyTable: the scans of the partitions or children that it writes
	Pruned                            bool           // the Append above it is known not to read it
	Counters                          *exec.Counters // nil unless the plan is measured

	startup, cost, rows float64 // estimates for each loop
	Width               int
}

// SetEstimates gives a node its costs up to the first and the last row, and its number of rows.
func (n *Node) SetEstimates(startup, total, rows float64) {
	n.startup, n.cost, n.rows = startup, total, rows
}

// Inputs returns the plans below the node, but for those that were pruned before the run.
func (n *Node) Inputs() []*Node {
	return slices.DeleteFunc(slices.Clone(n.Plans), func(in *Node) bool { return in.Pruned && (in.Counters == nil || in.Counters.Loops == 0) })
}

// DropDetails takes the expressions, and so the constants, out of a plan.
func (n *Node) DropDetails() {
	n.Details = nil
	for _, below := range slices.Concat(n.Plans, n.SubPlans) {
		below.DropDetails()
	}
}

// ReturnsNothing gives a ModifyTable without RETURNING the estimates that PostgreSQL shows.
func (n *Node) ReturnsNothing() { n.rows, n.Width = 0, 0 }

// ShowConflict adds what ON CONFLICT does. arbiter is nil where the statement names no index.
func (n *Node) ShowConflict(updates bool, arbiter *catalog.Index) {
	lines := Fields{{"Conflict Resolution", "NOTHING"}}
	if updates {
		lines[0].Value = "UPDATE"
	}
	if arbiter != nil {
		lines = append(lines, Field{"Conflict Arbiter Indexes", []string{arbiter.Name}})
	}
	n.Details = append(lines, n.Details...)
}
