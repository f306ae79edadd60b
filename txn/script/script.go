// Package script keeps what a transaction has done, as steps: what the log is to have of each, and
// what its client was shown. It runs nothing itself.
package script

import (
	"maps"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
)

// Script is what a transaction has done, in order. COMMIT sends it, and it runs again
// where the transaction moves to another state (txn/rerun.go). ROLLBACK TO cuts it. All that
// follows from what was done is read from the steps that are left.
type Script struct {
	Steps      []*Step
	Number     int // of the next step
	unnumbered int // how many steps have had no number of the log's

	// TakesRows tells that the log takes row changes (raftlog.Version3).
	TakesRows bool

	// Wrote has the tables that the transaction may have changed rows of, also in steps
	// that are undone.
	Wrote map[uint32]bool

	// Ending follows all other operations of the entry.
	Ending []raftlog.Operation
}

// Step is a statement of a transaction: what the client gave, and what it was shown.
type Step struct {
	// Number is the statement's in the log's entry. Its random values depend on it, so no
	// other step has it, also after ROLLBACK TO.
	Number     int
	Plan       *plans.Plan
	Params     []types.Value
	Settings   *settings.State
	Operations []raftlog.Operation // with the digests of what the client was shown
	Schema     OwnSchema           // after it
	earlier    *Step               // the last one before it that travels as a statement
	bytes      int64               // about the memory of the script up to it

	Whole bool // its digests cover the whole rows that it changed (txn/changedrows.go)
	Bulk  bool // it changed more rows than are claimed one by one

	Rows bool                // its operations are the changes of rows that it made (txn/rowchanges.go)
	Ran  []raftlog.Operation // then: what it ran, nil where that has to run again
	Open bool                // then: it left foreign keys for the end to be satisfied

	Filling *[]raftlog.Operation // of a change of the schema: the rows in the place of its query (Fill), or nil

	first [1]raftlog.Operation // where most have their operations
}

// OwnSchema is the schema as the transaction has changed it.
type OwnSchema struct {
	Changed bool
	base    uint64           // version of the catalog that the first change was planned for
	Catalog *catalog.Catalog // nil while it is still that of the state
}

// Add appends a statement, which has no operations yet.
func (t *Script) Add(p *plans.Plan, params []types.Value, under *settings.State) *Step {
	st := &Step{Number: t.Number, Plan: p, Params: params, Settings: under}
	t.Number++
	t.Push(st)
	return st
}

// unnumberedFirst is beyond the numbers that the statements of an entry may have.
const unnumberedFirst = 1 << 24

// Unnumber gives the number of the newest step back. It may be one of very many, and its rows travel.
func (t *Script) Unnumber(st *Step) {
	t.Number, st.Number = st.Number, unnumberedFirst+t.unnumbered
	t.unnumbered++
	for i := range st.Operations {
		st.Operations[i].Statement = st.Number
	}
}

// number gives the operations of such steps a number that no step has.
func (t *Script) number(all []raftlog.Operation) {
	for i := range all {
		if op := &all[i]; op.Statement >= unnumberedFirst && op.Kind != raftlog.OpExec {
			op.Statement = t.Number
		}
	}
}

// Push appends a step.
func (t *Script) Push(st *Step) {
	st.Schema, st.earlier, st.bytes = t.Schema(), t.lastStatement(), t.Bytes()+stepBytes
	for i := range st.Params {
		st.bytes += int64(len(st.Params[i].Bytes))
	}
	if st.Plan.Kind == plan.Schema {
		if !st.Schema.Changed {
			st.Schema.Changed, st.Schema.base = true, st.Plan.Version
		}
		if next := st.Plan.NewCatalog; next != nil {
			st.Schema.Catalog = next
		}
	}
	t.MayWrite(st.Plan.MayWrite)
	t.Steps = append(t.Steps, st)
}

// MayWrite notes that the transaction may change rows of some tables.
func (t *Script) MayWrite(relations []uint32) {
	for _, relation := range relations {
		if t.Wrote == nil {
			t.Wrote = map[uint32]bool{}
		}
		t.Wrote[relation] = true
	}
}

// Cut takes the steps from number n on out of the script.
func (t *Script) Cut(n int) (gone []*Step) {
	gone = slices.Clone(t.Steps[n:])
	t.Steps = t.Steps[:n]
	return gone
}

// Drop takes the newest step out of the script.
func (t *Script) Drop() { t.Steps = t.Steps[:len(t.Steps)-1] }

// stepBytes is about what a step takes besides its parameters.
const stepBytes = 512

// Bytes is about how much memory the steps take.
func (t *Script) Bytes() int64 {
	if n := len(t.Steps); n > 0 {
		return t.Steps[n-1].bytes
	}
	return 0
}

// lastStatement returns the newest step that does not travel as rows, or nil.
func (t *Script) lastStatement() *Step {
	if len(t.Steps) == 0 {
		return nil
	}
	last := t.Steps[len(t.Steps)-1]
	if last.Rows {
		return last.earlier
	}
	return last
}

// Schema returns the schema after the last step.
func (t *Script) Schema() OwnSchema {
	if n := len(t.Steps); n > 0 {
		return t.Steps[n-1].Schema
	}
	return OwnSchema{}
}

// Numbered returns the step with the number that the log's entry names, or nil.
func (t *Script) Numbered(n int) *Step {
	for _, st := range t.Steps {
		if st.Number == n {
			return st
		}
	}
	return nil
}

// Writes tells whether the script changes anything. A transaction that only read saw one
// state, and has nothing to validate.
func (t *Script) Writes() bool {
	return slices.ContainsFunc(t.Steps, func(st *Step) bool {
		return slices.ContainsFunc(st.Operations, func(op raftlog.Operation) bool { return !op.Read })
	})
}

// Reads tells whether the log validates what a query gave.
func (t *Script) Reads() bool {
	return slices.ContainsFunc(t.Steps, func(st *Step) bool {
		return slices.ContainsFunc(st.Operations, func(op raftlog.Operation) bool { return op.Read })
	})
}

// Effects are those of all steps.
func (t *Script) Effects() (all effect.Set) {
	for _, st := range t.Steps {
		all |= st.Plan.Effects
	}
	return all
}

// Created are the temporary tables with ON COMMIT, in the order of their creation.
func (t *Script) Created() (tables []plan.OnCommit) {
	for _, st := range t.Steps {
		tables = append(tables, st.Plan.Created()...)
	}
	return tables
}

// Dependencies are the relations that the script has used, as they were before it, but for
// those that it had made or changed itself by then.
func (t *Script) Dependencies() []raftlog.Dependency {
	used, own := map[uint32]raftlog.SchemaVersion{}, map[uint32]bool{}
	var before OwnSchema
	for _, st := range t.Steps {
		for _, d := range st.Plan.Used {
			if _, known := used[d.Relation]; known || own[d.Relation] {
				continue
			}
			if d.Relation == 0 && before.Changed {
				d.Version = raftlog.SchemaVersion(before.base)
			}
			used[d.Relation] = d.Version
		}
		if st.Plan.Kind == plan.Schema {
			for _, oid := range st.Plan.Changes {
				own[oid] = true
			}
		}
		before = st.Schema
	}
	list := make([]raftlog.Dependency, 0, len(used))
	for _, relation := range slices.Sorted(maps.Keys(used)) {
		list = append(list, raftlog.Dependency{Relation: relation, Version: used[relation]})
	}
	return list
}

// Outdated tells whether the statements were planned for another schema than cat, as far
// as they use it.
func (t *Script) Outdated(cat *catalog.Catalog) bool {
	if own := t.Schema(); own.Changed {
		return own.base != cat.Version
	}
	return slices.ContainsFunc(t.Dependencies(), func(d raftlog.Dependency) bool {
		if d.Relation == 0 {
			return cat.Version > uint64(d.Version)
		}
		r := cat.RelationByOID(d.Relation)
		return r == nil || r.Version > uint64(d.Version)
	})
}

// Operations are those of the entry. A statement whose results may depend on other settings
// than those in force there has them set first.
func (t *Script) Operations(carried func(*settings.State) []raftlog.Setting) []raftlog.Operation {
	n := 0
	for _, st := range t.Steps {
		n += len(st.Operations)
	}
	all := make([]raftlog.Operation, 0, n)
	var under *settings.State
	for i, st := range t.Steps {
		if i == 0 {
			under = st.Settings
		}
		if under != st.Settings && (st.Plan.Effects.Has(effect.AsksSettings) || !slices.Equal(under.Replayed, st.Settings.Replayed)) {
			under = st.Settings
			// It is counted to the step before, whose random values are drawn already.
			all = append(all, sqlfsm.ChangeSettings(t.Steps[i-1].Number, carried(under)))
		}
		all = append(all, st.Operations...)
	}
	if t.unnumbered > 0 {
		t.number(all)
	}
	if t.unnumbered > 0 || len(t.Steps) > StatementsMax { // else a conflict names its statement
		return joinRows(all)
	}
	return all
}

// Sources returns the relations that the transaction's rows in some relations depend on.
func (t *Script) Sources(relations []uint32) []uint32 {
	for st := t.lastStatement(); st != nil; st = st.earlier { // rows that travel are what they are
		if !slices.ContainsFunc(relations, st.Plan.Changed) {
			continue
		}
		for _, r := range st.Plan.ReadsRelations {
			if !slices.Contains(relations, r) {
				relations = append(slices.Clip(relations), r)
			}
		}
	}
	return relations
}

// CoverRows has the digests of a step cover the whole rows that it changes.
func (st *Step) CoverRows() {
	st.Whole = true
	for i := range st.Operations {
		if whole := st.Plan.Ops[i].Whole; whole != "" {
			st.Operations[i].SQL = whole
		}
	}
}

// Uncovered returns the writes whose rows are in some relations, and are not covered by
// their digests. Very many rows never are: all nodes would hold them in memory. The lock
// of their table has to do.
func (t *Script) Uncovered(relations []uint32) (writes []*Step) {
	for st := t.lastStatement(); st != nil; st = st.earlier {
		if p := st.Plan; p.Kind == plan.Write && !st.Whole && !st.Bulk &&
			slices.ContainsFunc(p.Ops, func(op plan.Op) bool { return op.Whole != "" }) && slices.ContainsFunc(relations, p.Changed) {
			writes = append(writes, st)
		}
	}
	return writes
}

// joinRows makes one operation of the row changes of a table that have the same text. Only their
// order within the table matters.
func joinRows(all []raftlog.Operation) []raftlog.Operation {
	joined, last := all[:0], map[string]int{}
	for _, op := range all {
		switch at, ok := last[op.Table]; {
		case op.Kind != raftlog.OpChangeRow:
			clear(last)
		case ok && joined[at].SQL == op.SQL:
			joined[at].Params = append(joined[at].Params, op.Params...)
			joined[at].Sets += op.Sets
			continue
		default:
			last[op.Table], op.Params = len(joined), slices.Clip(op.Params)
		}
		joined = append(joined, op)
	}
	return joined
}

// Written are the tables that the steps change.
func (t *Script) Written() (tables []uint32) {
	for _, st := range t.Steps {
		writes := st.Plan.Writes
		if st.Plan.Kind == plan.Copy {
			writes = st.Plan.MayWrite
		}
		for _, table := range writes {
			if !slices.Contains(tables, table) {
				tables = append(tables, table)
			}
		}
	}
	return tables
}

// Defers tells whether the step is SET CONSTRAINTS ALL DEFERRED.
func (st *Step) Defers() bool {
	return len(st.Operations) == 1 && st.Operations[0].Kind == raftlog.OpDefer
}

// Deferred tells whether constraints are deferred in some steps.
func Deferred(steps []*Step) bool {
	return slices.ContainsFunc(steps, (*Step).Defers)
}

// Travel replaces the operations by row changes.
func (st *Step) Travel(changes []raftlog.Operation, in *sqlfsm.Workspace) {
	st.Rows, st.Ran, st.Operations = true, st.Operations, changes
	if st.Plan.Direct { // it never runs again
		st.Ran = nil
	}
	st.Open = in.Conn.DeferredForeignKeys()
}

// StatementsMax is from how many steps on all writes travel as rows. Those of a long loop are then a
// few operations, which can go ahead of their entry.
const StatementsMax = 2048

// AsPlanned gives the step the operations of its plan.
func (st *Step) AsPlanned() {
	st.Operations = plans.AppendOperations(st.first[:0], st.Plan.Statement, st.Params, st.Number)
}

// Prepare has the entry end with op, a raftlog.OpPrepare, if it can be kept for later. listens tells
// of LISTEN and UNLISTEN.
func (t *Script) Prepare(op raftlog.Operation, listens bool) error {
	switch {
	case listens || t.Effects().Has(effect.Notifies):
		return pgerr.New(pgerr.FeatureNotSupported, "cannot PREPARE a transaction that has executed LISTEN, UNLISTEN, or NOTIFY")
	case slices.ContainsFunc(t.Steps, func(st *Step) bool { return st.Plan.Temporary }):
		return pgerr.New(pgerr.FeatureNotSupported, "cannot PREPARE a transaction that has operated on temporary objects")
	case slices.ContainsFunc(t.Steps, func(st *Step) bool { return st.Plan.Kind == plan.Schema || st.Plan.Clears }):
		return pgerr.Unsupported("cannot PREPARE a transaction that has changed the schema or truncated a table")
	}
	t.Ending = []raftlog.Operation{op}
	return nil
}
