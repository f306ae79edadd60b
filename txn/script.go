package txn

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
	"polyreme/service/plans"
	"polyreme/sqlfsm"
)

// script is what a transaction has done, in order. COMMIT sends it, and it runs again
// where the transaction moves to another state (rerun.go). ROLLBACK TO cuts it. All that
// follows from what was done is read from the steps that are left.
type script struct {
	steps      []*step
	number     int // of the next step
	unnumbered int // how many steps have had no number of the log's

	// takesRows tells that the log takes row changes (raftlog.Version3).
	takesRows bool

	// wrote has the tables that the transaction may have changed rows of, also in steps
	// that are undone.
	wrote map[uint32]bool
}

// step is a statement of a transaction: what the client gave, and what it was shown.
type step struct {
	// number is the statement's in the log's entry. Its random values depend on it, so no
	// other step has it, also after ROLLBACK TO.
	number     int
	plan       *plans.Plan
	params     []types.Value
	settings   *settings.State
	operations []raftlog.Operation // with the digests of what the client was shown
	schema     ownSchema           // after it
	earlier    *step               // the last one before it that travels as a statement
	bytes      int64               // about the memory of the script up to it

	whole bool // its digests cover the whole rows that it changed (changedrows.go)
	bulk  bool // it changed more rows than are claimed one by one

	rows bool                // its operations are the changes of rows that it made (rowchanges.go)
	ran  []raftlog.Operation // then: what it ran, nil where that has to run again
	open bool                // then: it left foreign keys for the end to be satisfied

	first [1]raftlog.Operation // where most have their operations
}

// environment is what the step goes by when it runs again.
func (st *step) environment(temporary int64) environment {
	return environment{st.plan.Catalog, st.settings, temporary}
}

// ownSchema is the schema as the transaction has changed it.
type ownSchema struct {
	changed bool
	base    uint64           // version of the catalog that the first change was planned for
	catalog *catalog.Catalog // nil while it is still that of the state
}

// add appends a statement, which has no operations yet.
func (t *script) add(p *plans.Plan, params []types.Value, under *settings.State) *step {
	st := &step{number: t.number, plan: p, params: params, settings: under}
	t.number++
	t.push(st)
	return st
}

// unnumberedFirst is beyond the numbers that the statements of an entry may have.
const unnumberedFirst = 1 << 24

// unnumber gives the number of the newest step back. It is one of very many, whose rows travel.
func (t *script) unnumber(st *step) {
	t.number, st.number = st.number, unnumberedFirst+t.unnumbered
	t.unnumbered++
	for i := range st.operations {
		st.operations[i].Statement = st.number
	}
}

// push appends a step.
func (t *script) push(st *step) {
	st.schema, st.earlier, st.bytes = t.schema(), t.lastStatement(), t.bytes()+stepBytes
	for i := range st.params {
		st.bytes += int64(len(st.params[i].Bytes))
	}
	if st.plan.Kind == plan.Schema {
		if !st.schema.changed {
			st.schema.changed, st.schema.base = true, st.plan.Version
		}
		if next := st.plan.NewCatalog; next != nil {
			st.schema.catalog = next
		}
	}
	for _, relation := range st.plan.MayWrite {
		if t.wrote == nil {
			t.wrote = map[uint32]bool{}
		}
		t.wrote[relation] = true
	}
	t.steps = append(t.steps, st)
}

// cut takes the steps from number n on out of the script.
func (t *script) cut(n int) (gone []*step) {
	gone = slices.Clone(t.steps[n:])
	t.steps = t.steps[:n]
	return gone
}

// drop takes the newest step out of the script.
func (t *script) drop() { t.steps = t.steps[:len(t.steps)-1] }

// stepBytes is about what a step takes besides its parameters.
const stepBytes = 512

// bytes is about how much memory the steps take.
func (t *script) bytes() int64 {
	if n := len(t.steps); n > 0 {
		return t.steps[n-1].bytes
	}
	return 0
}

// lastStatement returns the newest step that does not travel as rows, or nil.
func (t *script) lastStatement() *step {
	if len(t.steps) == 0 {
		return nil
	}
	last := t.steps[len(t.steps)-1]
	if last.rows {
		return last.earlier
	}
	return last
}

// schema returns the schema after the last step.
func (t *script) schema() ownSchema {
	if n := len(t.steps); n > 0 {
		return t.steps[n-1].schema
	}
	return ownSchema{}
}

// numbered returns the step with the number that the log's entry names, or nil.
func (t *script) numbered(n int) *step {
	for _, st := range t.steps {
		if st.number == n {
			return st
		}
	}
	return nil
}

// writes tells whether the script changes anything. A transaction that only read saw one
// state, and has nothing to validate.
func (t *script) writes() bool {
	return slices.ContainsFunc(t.steps, func(st *step) bool {
		return slices.ContainsFunc(st.operations, func(op raftlog.Operation) bool { return !op.Read })
	})
}

// reads tells whether the log validates what a query gave.
func (t *script) reads() bool {
	return slices.ContainsFunc(t.steps, func(st *step) bool {
		return slices.ContainsFunc(st.operations, func(op raftlog.Operation) bool { return op.Read })
	})
}

// effects are those of all steps.
func (t *script) effects() (all effect.Set) {
	for _, st := range t.steps {
		all |= st.plan.Effects
	}
	return all
}

// created are the temporary tables with ON COMMIT, in the order of their creation.
func (t *script) created() (tables []plan.OnCommit) {
	for _, st := range t.steps {
		tables = append(tables, st.plan.Created()...)
	}
	return tables
}

// dependencies are the relations that the script has used, as they were before it, but for
// those that it had made or changed itself by then.
func (t *script) dependencies() []raftlog.Dependency {
	used, own := map[uint32]raftlog.SchemaVersion{}, map[uint32]bool{}
	var before ownSchema
	for _, st := range t.steps {
		for _, d := range st.plan.Used {
			if _, known := used[d.Relation]; known || own[d.Relation] {
				continue
			}
			if d.Relation == 0 && before.changed {
				d.Version = raftlog.SchemaVersion(before.base)
			}
			used[d.Relation] = d.Version
		}
		if st.plan.Kind == plan.Schema {
			for _, oid := range st.plan.Changes {
				own[oid] = true
			}
		}
		before = st.schema
	}
	list := make([]raftlog.Dependency, 0, len(used))
	for _, relation := range slices.Sorted(maps.Keys(used)) {
		list = append(list, raftlog.Dependency{Relation: relation, Version: used[relation]})
	}
	return list
}

// outdated tells whether the statements were planned for another schema than cat, as far
// as they use it.
func (t *script) outdated(cat *catalog.Catalog) bool {
	if own := t.schema(); own.changed {
		return own.base != cat.Version
	}
	return slices.ContainsFunc(t.dependencies(), func(d raftlog.Dependency) bool {
		if d.Relation == 0 {
			return cat.Version > uint64(d.Version)
		}
		r := cat.RelationByOID(d.Relation)
		return r == nil || r.Version > uint64(d.Version)
	})
}

// operations are those of the entry. A statement whose results may depend on other settings
// than those in force there has them set first.
func (t *script) operations(carried func(*settings.State) []raftlog.Setting) []raftlog.Operation {
	n := 0
	for _, st := range t.steps {
		n += len(st.operations)
	}
	all := make([]raftlog.Operation, 0, n)
	var under *settings.State
	for i, st := range t.steps {
		if i == 0 {
			under = st.settings
		}
		if under != st.settings && (st.plan.Effects.Has(effect.AsksSettings) || !slices.Equal(under.Replayed, st.settings.Replayed)) {
			under = st.settings
			// It is counted to the step before, whose random values are drawn already.
			all = append(all, sqlfsm.ChangeSettings(t.steps[i-1].number, carried(under)))
		}
		all = append(all, st.operations...)
	}
	if len(t.steps) > statementsMax { // else a conflict names its statement
		return joinRows(all)
	}
	return all
}

// conflict is the error of a transaction one of whose statements, if st is known, would
// have another result now than its client was shown.
func conflict(st *step) error {
	e := pgerr.New(pgerr.SerializationFailure, sqlfsm.ConcurrentUpdate).
		WithHint("The transaction might succeed if retried.")
	if st == nil {
		return e
	}
	if text := st.plan.Source(); text != "" {
		return e.WithDetail("The result of a statement has changed since: %s", text)
	}
	return e
}
