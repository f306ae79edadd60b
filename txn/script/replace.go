package script

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/raftlog"
	"polyreme/service/sequence"
)

// Replaced is what a script has in the place of all that it did to the rows of some tables, whose content or changes have gone ahead
// of its entry (sqlfsm.Replacement, sqlfsm.Patch).
type Replaced struct {
	Tables           []uint32
	Opening, Closing []raftlog.Operation // before and after all steps
	Patch            []raftlog.Operation // only in the entry
	PatchPlace       int                 // the step that it comes before
	Conditions       []raftlog.Condition // for that content to be right
}

// Replace takes out of the steps what changes or reads the rows of the tables, which are empty or get a patch while the steps run.
// It also takes out the checks of DDL all of whose tables are fixed: nobody else can have changed them. The script
// cannot be cut afterwards.
func (t *Script) Replace(r *Replaced, fixed func(table uint32) bool) {
	names, replaced := tablesIn(r.Tables)
	t.Replaced = r
	for i, was := range t.Steps {
		st := *was
		t.Steps[i], st.weights, st.Spilled = &st, was.Weights(), was.Spilled.without(names, replaced)
		switch st.Form {
		case Rows:
			st.Operations = slices.DeleteFunc(slices.Clone(st.Operations), func(op raftlog.Operation) bool { return names[op.Table] })
		case Check:
			if slices.ContainsFunc(st.Tables, replaced) {
				st.Operations = nil
			}
		case Statement:
			if slices.ContainsFunc(st.numbers(), replaced) { // The rows have their values, for which the entry might have no room.
				st.Drawn = sequence.Drawn{}
			}
			ahead := Ahead{}
			if st.Ahead != nil {
				ahead = *st.Ahead
			}
			st.Ahead, st.Operations = &ahead, nil
			for _, op := range was.Operations {
				read := op.Took.Read
				if names[op.Table] || op.Listed && names[op.Builds] || slices.ContainsFunc(read, replaced) || read != nil && !slices.ContainsFunc(read, func(table uint32) bool { return !fixed(table) }) {
					ahead.Passed = append(slices.Clip(ahead.Passed), op.SQL)
					continue
				}
				if names[op.Builds] {
					op.Builds = ""
				}
				st.Operations = append(st.Operations, op)
			}
		}
	}
}

// NumberedTables returns the tables whose rows DDL has given the values of a sequence.
func (t *Script) NumberedTables() []uint32 { return t.gather((*Step).numbers) }

func (st *Step) numbers() []uint32 {
	if st.Form != Statement || !st.Plan.Effects.Has(effect.Draws) {
		return nil
	}
	return st.Plan.Rewritten()
}

// FreeRows gives the space of the file back if Replace of some tables will leave nothing in it. The script cannot run until then.
func (t *Script) FreeRows(tables []uint32) {
	names, replaced := tablesIn(tables)
	if !slices.ContainsFunc(t.Steps, func(st *Step) bool { return !st.Spilled.without(names, replaced).Empty() }) {
		t.spool.Close()
	}
}

// tablesIn returns the physical names of some tables, and what tells whether an OID is of one of them.
func tablesIn(tables []uint32) (names map[string]bool, has func(table uint32) bool) {
	names = map[string]bool{}
	for _, table := range tables {
		names[catalog.TablePhysical(table)] = true
	}
	return names, func(table uint32) bool { return slices.Contains(tables, table) }
}

// BeforePatch returns a script of the DDL that comes before the patch.
func (t *Script) BeforePatch() *Script {
	ddl := slices.DeleteFunc(slices.Clone(t.Steps[:t.Replaced.PatchPlace]), func(st *Step) bool { return st.Form != Statement })
	return &Script{Steps: ddl, Replaced: &Replaced{Opening: t.Replaced.Opening}, numbered: t.numbered}
}
