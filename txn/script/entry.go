package script

import (
	"maps"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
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

// Packing says how a script becomes the operations of an entry.
type Packing struct {
	// Settings gives those that a statement needs, where they are others than those before it.
	Settings func(*settings.State) []raftlog.Setting
	// InOrder has the changes of different tables keep their order, as consumers of the change stream need it.
	InOrder bool
	// Unlist gives do the parts of an operation whose rows are a list in a file. Each is valid for the call.
	Unlist func(op *raftlog.Operation, do func(*raftlog.Operation) error) error
	// Room is up to how many bytes the entry takes row changes. Overflow takes the others, and returns the operation that runs them.
	// With follows that operation takes the place of the one which it has returned before.
	Room     int
	Overflow func(op *raftlog.Operation, settings []raftlog.Setting, follows bool) (raftlog.Operation, error)
}

// Operations are those of the entry. last is the number of all that have none of their own.
func (t *Script) Operations(p Packing) (operations []raftlog.Operation, last int, err error) {
	hasRows := func(op raftlog.Operation) bool { return op.Listed || op.Kind == raftlog.OpChangeRow }
	if first := t.Steps[0]; len(t.Steps) == 1 && first.Form == Statement && first.Sequences == nil && t.Replaced == nil && !first.KeysOff() && !slices.ContainsFunc(first.Operations, hasRows) {
		return slices.Clone(first.Operations), t.numbered, nil
	}
	w := &packer{writer: newWriter(t.numbered), Packing: p, under: t.Steps[0].Settings}
	w.Room -= t.statementBytes()
	w.operations = make([]raftlog.Operation, 0, len(t.Wrote)) // Mostly the changes of a table become one.
	if w.inOrder = p.InOrder; t.Replaced != nil {
		w.share(t.Replaced.Opening...)
	}
	for i, st := range t.Steps {
		if r := t.Replaced; r != nil && r.Patch != nil && r.PatchPlace == i {
			w.share(r.Patch...)
			w.add(sqlfsm.ChangeSettings(w.shared, p.Settings(w.under)))
		}
		if w.under != st.Settings && (st.AsksSettings() || !slices.Equal(w.under.Replayed, st.Settings.Replayed)) {
			w.under = st.Settings
			w.add(sqlfsm.ChangeSettings(w.shared, p.Settings(w.under)))
		}
		if st.KeysOff() {
			w.share(raftlog.Operation{Kind: raftlog.OpUncheck})
		}
		if err := w.step(st); err != nil {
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

// statementBytes is about the size of the operations in memory that change no rows. These have to be in the entry.
func (t *Script) statementBytes() (bytes int) {
	for _, st := range t.Steps {
		for i := range st.Operations {
			if op := &st.Operations[i]; op.Kind != raftlog.OpChangeRow {
				bytes += op.SizeMax()
			}
		}
	}
	return bytes
}

// packer is the writer of an entry.
type packer struct {
	*writer
	Packing
	under      *settings.State // that are in force
	copied     int             // bytes that it has taken from files
	overflowed int             // how many operations the entry had after the last row change that overflowed
}

func (w *packer) step(st *Step) error {
	if st.Form == Statement {
		w.flushSequences()
	}
	fromFile := func(op *raftlog.Operation) error { return w.put(st, *op, true) }
	err := st.Spilled.Each(fromFile)
	for i := 0; err == nil && i < len(st.Operations); i++ {
		if op := &st.Operations[i]; op.Listed {
			err = w.Unlist(op, fromFile)
		} else {
			err = w.put(st, *op, false)
		}
	}
	for _, op := range st.Sequences {
		w.sequences[op.Params[0].Int64()] = op
	}
	w.notified = append(w.notified, st.Notified...)
	return err
}

// put gives an operation of a step its place. The values of one from a file are valid for the call.
func (w *packer) put(st *Step, op raftlog.Operation, fromFile bool) error {
	if st.Form != Statement {
		op.Statement = w.shared
	}
	size, changesRows := op.SizeMax(), op.Kind == raftlog.OpChangeRow
	if changesRows && size > w.Room {
		return w.overflow(&op)
	} else if changesRows || fromFile {
		w.Room -= size
	}
	if fromFile {
		if w.copied += size; w.copied > raftlog.EntryBytesMax {
			return pgerr.New(pgerr.ProgramLimitExceeded, "the transaction has too many statements").WithHint("Split it into smaller ones.")
		}
		op.Params, op.Expect = slices.Clone(op.Params), slices.Clone(op.Expect)
		for i := range op.Params {
			op.Params[i] = op.Params[i].Clone()
		}
	}
	w.add(op)
	return nil
}

func (w *packer) overflow(op *raftlog.Operation) error {
	follows := w.overflowed > 0 && w.overflowed == len(w.operations)
	run, err := w.Overflow(op, w.Settings(w.under), follows)
	if run.Statement = op.Statement; follows {
		w.operations = w.operations[:w.overflowed-1]
	}
	w.add(run)
	w.overflowed = len(w.operations)
	return err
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

// add appends an operation, or joins it to the last change of its table that has the same text: only
// the order within a table matters.
func (w *writer) add(op raftlog.Operation) {
	switch at, ok := w.last[op.Table]; {
	case op.Kind != raftlog.OpChangeRow:
		clear(w.last)
	case ok && op.Continues(&w.operations[at]) && (!w.inOrder || at == len(w.operations)-1):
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
