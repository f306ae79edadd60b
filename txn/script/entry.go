package script

import (
	"maps"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// Dependencies are the relations that the operations are made for, as they were before the script, but
// for those that it had made or changed itself by then.
func (t *Script) Dependencies() []raftlog.Dependency {
	if len(t.Steps) == 1 && t.Steps[0].Form == Statement {
		return t.Steps[0].Plan.Used
	}
	var list []raftlog.Dependency
	seen := map[uint32]bool{}
	add := func(relation uint32, version raftlog.SchemaVersion) {
		if !seen[relation] {
			list, seen[relation] = append(list, raftlog.Dependency{Relation: relation, Version: version}), true
		}
	}
	var before OwnSchema
	for _, st := range t.Steps {
		if st.Form != Statement {
			for _, table := range st.used() {
				if table >= catalog.FirstUserOID { // the log keeps no versions of the system's
					add(table, raftlog.SchemaVersion(st.Catalog.VersionOf(table)))
				}
			}
			continue
		}
		for _, d := range st.Plan.Used {
			if d.Relation == 0 && before.Changed {
				d.Version = raftlog.SchemaVersion(before.Base)
			}
			add(d.Relation, d.Version)
		}
		for _, oid := range st.Plan.Changes {
			seen[oid] = true
		}
		before = st.Schema
	}
	return list
}

// Values are what the statements that the log runs have drawn in the workspace, nil for none.
func (t *Script) Values() (all map[uint32][]int64) {
	for _, st := range t.Steps {
		for oid, values := range st.Drawn.Values {
			if st.Form != Statement {
				break
			}
			if all == nil {
				all = map[uint32][]int64{}
			}
			all[oid] = append(all[oid], values...)
		}
	}
	return all
}

// Keep gives add operations that fit an entry, in the place of one that is spilled or listed.
type Keep func(op *raftlog.Operation, add func(raftlog.Operation)) error

// Operations are those of the entry. carried gives the settings that a statement needs, where they are others than those
// before it. With inOrder the changes of different tables keep their order, as consumers of the change stream need it. last is the number of all
// that have none of their own.
func (t *Script) Operations(carried func(*settings.State) []raftlog.Setting, keep Keep, inOrder bool) (operations []raftlog.Operation, last int, err error) {
	listed := func(op raftlog.Operation) bool { return op.Listed }
	if first := t.Steps[0]; len(t.Steps) == 1 && first.Form == Statement && first.Sequences == nil && t.Replaced == nil && !first.KeysOff() && !slices.ContainsFunc(first.Operations, listed) {
		return slices.Clone(first.Operations), t.numbered, nil
	}
	w, under := newWriter(t.numbered), t.Steps[0].Settings
	if w.inOrder = inOrder; t.Replaced != nil {
		w.share(t.Replaced.Opening...)
	}
	for i, st := range t.Steps {
		if r := t.Replaced; r != nil && r.Patch != nil && r.PatchPlace == i {
			w.share(r.Patch...)
			w.add(sqlfsm.ChangeSettings(w.shared, carried(under)))
		}
		if under != st.Settings && (st.AsksSettings() || !slices.Equal(under.Replayed, st.Settings.Replayed)) {
			under = st.Settings
			w.add(sqlfsm.ChangeSettings(w.shared, carried(under)))
		}
		if st.KeysOff() {
			w.share(raftlog.Operation{Kind: raftlog.OpUncheck})
		}
		if err := w.step(st, keep); err != nil {
			return nil, 0, err
		}
		// SQLite prepares all its statements anew after each switch, so the keys stay off between two such steps.
		if st.KeysOff() && (i+1 == len(t.Steps) || t.Replaced != nil || !t.Steps[i+1].KeysOff()) {
			w.share(raftlog.Operation{Kind: raftlog.OpCheck})
		}
	}
	if w.flushSequences(); t.Replaced != nil {
		w.share(t.Replaced.Closing...)
	}
	if len(w.notified) > 0 {
		w.share(sqlfsm.Notify(w.notified))
	}
	return w.operations, w.shared, nil
}

// writer makes few operations of many steps.
type writer struct {
	operations []raftlog.Operation
	shared     int // the number of the statements that have none of their own
	// last has, for each table, the last of the operations if it changes rows and only such came after it.
	last      map[string]int
	sequences map[int64]raftlog.Operation // the last state of each, which is not written yet
	notified  []types.Value
	inOrder   bool // only neighbours are joined
}

func newWriter(shared int) *writer {
	return &writer{shared: shared, last: map[string]int{}, sequences: map[int64]raftlog.Operation{}}
}

// share adds operations that have no number of their own.
func (w *writer) share(operations ...raftlog.Operation) {
	for _, op := range operations {
		op.Statement = w.shared
		w.add(op)
	}
}

func (w *writer) step(st *Step, keep Keep) error {
	add := func(op raftlog.Operation) { w.share(op) }
	if st.Form == Statement {
		w.flushSequences()
		add = w.add
	}
	if err := st.Spilled.Each(func(op *raftlog.Operation) error { return keep(op, add) }); err != nil {
		return err
	}
	for i, op := range st.Operations {
		if !op.Listed {
			add(op)
		} else if err := keep(&st.Operations[i], add); err != nil {
			return err
		}
	}
	for _, op := range st.Sequences {
		w.sequences[op.Params[0].Int64()] = op
	}
	w.notified = append(w.notified, st.Notified...)
	return nil
}

// add appends an operation, or joins it to the last change of its table that has the same text: only
// the order within a table matters.
func (w *writer) add(op raftlog.Operation) {
	switch at, ok := w.last[op.Table]; {
	case op.Kind != raftlog.OpChangeRow:
		clear(w.last)
	case ok && w.operations[at].SQL == op.SQL && w.operations[at].Moves == op.Moves && (!w.inOrder || at == len(w.operations)-1):
		w.operations[at].Params = append(w.operations[at].Params, op.Params...)
		w.operations[at].Sets += op.Sets
		return
	default:
		w.last[op.Table], op.Params = len(w.operations), slices.Clip(op.Params)
	}
	w.operations = append(w.operations, op)
}

func (w *writer) flushSequences() {
	for _, oid := range slices.Sorted(maps.Keys(w.sequences)) {
		w.share(w.sequences[oid])
	}
	clear(w.sequences)
}

// The steps of SQLite's machine that the operations of an entry have between them, beyond those that they
// took in a workspace. Nobody can cancel what is applied, and all writes wait for it.
const (
	straightSteps  = 1 << 21
	rehearsedSteps = 1 << 24
)

// AllowSteps raises the limits of the operations of an entry, which so far are for their texts.
func AllowSteps(e *raftlog.Entry) {
	share := int64(straightSteps)
	if e.Rehearsed {
		share = rehearsedSteps
	}
	for i := range e.Operations {
		if op := &e.Operations[i]; op.StepsMax > 0 {
			op.StepsMax += 2*op.Took.Steps + share/int64(len(e.Operations))
		}
	}
}
