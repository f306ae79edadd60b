package script

import "polyreme/raftlog"

// Weight is how much the log has to do for the rows of a table.
type Weight struct {
	Operations, Rows, Bytes int64
	Builds                  bool // DDL goes over all of them, for an index or a copy
}

// Weights are by the physical names of tables.
type Weights map[string]Weight

func (w Weights) add(op *raftlog.Operation) {
	if op.Builds != "" {
		w.join(Weights{op.Builds: {Builds: true}})
	} else if op.Table != "" {
		w.join(Weights{op.Table: {Operations: 1, Rows: int64(op.Sets), Bytes: int64(op.SizeMax())}})
	}
}

func (w Weights) join(more Weights) {
	for table, b := range more { // in any order: they are summed
		a := w[table]
		w[table] = Weight{a.Operations + b.Operations, a.Rows + b.Rows, a.Bytes + b.Bytes, a.Builds || b.Builds}
	}
}

// Weights are those of all steps.
func (t *Script) Weights() Weights {
	all := Weights{}
	for _, st := range t.Steps {
		all.join(st.Spilled.weights)
		for i := range st.Operations {
			all.add(&st.Operations[i])
		}
	}
	return all
}
