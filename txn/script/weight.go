package script

import "polyreme/raftlog"

// Weight is how much was done to the rows of a table.
type Weight struct {
	Inserted, Updated, Deleted int64
	Operations, Bytes          int64
	Builds                     bool // DDL goes over all of them, for an index or a copy
}

// Rows is how many have changed.
func (w Weight) Rows() int64 { return w.Inserted + w.Updated + w.Deleted }

// Weights are by the physical names of tables.
type Weights map[string]Weight

func (w Weights) add(op *raftlog.Operation) {
	one, rows := Weight{Operations: 1, Bytes: int64(op.SizeMax())}, int64(op.Sets)
	switch {
	case op.Builds != "":
		w.join(Weights{op.Builds: {Builds: true}})
		return
	case op.Table == "":
		return
	case op.Verb == 0 && op.Moves: // a row whose key changes is deleted and inserted
	case op.Verb == 0:
		one.Deleted = rows
	case op.Inserts && !op.Moves:
		one.Inserted = rows
	default:
		one.Updated = rows
	}
	w.join(Weights{op.Table: one})
}

func (w Weights) join(more Weights) {
	for table, b := range more { // in any order: they are summed
		a := w[table]
		w[table] = Weight{a.Inserted + b.Inserted, a.Updated + b.Updated, a.Deleted + b.Deleted, a.Operations + b.Operations, a.Bytes + b.Bytes, a.Builds || b.Builds}
	}
}

// Weights are those of what the step has done, also to tables that are replaced.
func (st *Step) Weights() Weights {
	if st.weights != nil {
		return st.weights
	}
	all := Weights{}
	all.join(st.Spilled.weights)
	for i := range st.Operations {
		all.add(&st.Operations[i])
	}
	return all
}

// Weights are those of all steps.
func (t *Script) Weights() Weights {
	all := Weights{}
	for _, st := range t.Steps {
		all.join(st.Weights())
	}
	return all
}
