package script

import "polyreme/raftlog"

// Weight is how much was done to the rows of a table.
type Weight struct {
	Inserted, Updated, Deleted int64
	Bytes                      int64
	Builds                     bool // DDL goes over all of them, for an index or a copy
}

// Rows is how many have changed.
func (w Weight) Rows() int64 { return w.Inserted + w.Updated + w.Deleted }

// Weights are by the physical names of tables.
type Weights map[string]Weight

// OnlyDelete tells whether no row is written.
func (w Weights) OnlyDelete() bool {
	for _, table := range w {
		if table.Inserted+table.Updated > 0 || table.Builds {
			return false
		}
	}
	return true
}

// weigh returns the table of an operation, "" for none, and what it does there.
func weigh(op *raftlog.Operation) (table string, w Weight) {
	w, rows := Weight{Bytes: int64(op.SizeMax())}, int64(op.Sets)
	switch {
	case op.Builds != "":
		return op.Builds, Weight{Builds: true}
	case op.Change == nil:
	case op.Change.Action == raftlog.Delete && op.Moves: // a row whose key changes is deleted and inserted
	case op.Change.Action == raftlog.Delete:
		w.Deleted = rows
	case op.Change.Action == raftlog.Insert && !op.Moves:
		w.Inserted = rows
	default:
		w.Updated = rows
	}
	return op.Table, w
}

func (w Weights) add(table string, b Weight) {
	if a := w[table]; table != "" {
		w[table] = Weight{a.Inserted + b.Inserted, a.Updated + b.Updated, a.Deleted + b.Deleted, a.Bytes + b.Bytes, a.Builds || b.Builds}
	}
}

// Weigh gives add all that the step has done, also to tables that are replaced: in parts, and in no order.
func (st *Step) Weigh(add func(table string, w Weight)) {
	known, operations := st.Spilled.weights, st.Operations
	if st.weights != nil {
		known, operations = st.weights, nil
	}
	for table, w := range known { // in any order: they are summed
		add(table, w)
	}
	for i := range operations {
		add(weigh(&operations[i]))
	}
}

// Weights are the sums of these.
func (st *Step) Weights() Weights {
	all := Weights{}
	st.Weigh(all.add)
	return all
}

// Weights are those of all steps.
func (t *Script) Weights() Weights {
	all := Weights{}
	for _, st := range t.Steps {
		st.Weigh(all.add)
	}
	return all
}
