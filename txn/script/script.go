// Package script keeps what a transaction has done, as steps, and makes the operations of its entry
// from them. It runs nothing itself.
package script

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
	"polyreme/txn/local"
	"polyreme/txn/plans"
)

// Script is what a transaction has done, in order. COMMIT sends it, it is put on another state where
// the transaction is rebased, and ROLLBACK TO cuts it. All that follows from what was done is read from the
// steps that are left.
type Script struct {
	Steps []*Step

	// Wrote has the tables that the transaction may have changed rows of, and Made the relations that it
	// has created, also in steps that are undone.
	Wrote, Made map[uint32]bool

	// Committed is the state of the session's local relations before the first step.
	Committed *local.State

	// UsedTemporary tells that the transaction has used a temporary object, also in steps that are undone.
	UsedTemporary bool

	// Ending follows all other operations of the entry.
	Ending []raftlog.Operation
	// Replaced is nil unless COMMIT has sent tables ahead.
	Replaced *Replaced
	// Unchecked tells that Spill has dropped steps that were Guarded.
	Unchecked bool

	numbered, unnumbered int // how many numbers of either kind were given out

	spool           *spill.Spool // of Spilled; nil before it is needed
	left            int64        // Bytes after the last Spill
	joined, settled int          // how many steps that has made fewer in all, and the Len at the time
}

// OwnSchema is the schema as the transaction has changed it.
type OwnSchema struct {
	Changed bool
	Base    uint64           // version of the catalog that the first change was planned for
	Catalog *catalog.Catalog // without local relations; nil while it is still that of the state
}

// unnumberedFirst is beyond the numbers that the statements of an entry may have.
const unnumberedFirst = 1 << 24

// Number returns the next number for a statement that the log runs: its random values depend on it, so
// no other has it, also after ROLLBACK TO.
func (t *Script) Number() int {
	t.numbered++
	return t.numbered - 1
}

// PrivateNumber is Number for a statement that only runs in the workspace. There may be very many.
func (t *Script) PrivateNumber() int {
	t.unnumbered++
	return unnumberedFirst + t.unnumbered
}

// Push appends a step.
func (t *Script) Push(st *Step) {
	st.Schema, st.bytes = t.Schema(), t.Bytes()+st.size()
	if st.locals = t.Locals(); st.Sets != nil {
		st.locals = *st.Sets
	}
	st.removed = t.removed().with(st.Removes)
	for _, row := range st.Removes {
		t.Wrote = with(t.Wrote, row.Key.Relation) // queries of it read the workspace
	}
	if st.ChangesSchema() {
		t.changeSchema(st)
	}
	if st.Form != Check {
		t.MayWrite(st.Tables)
	}
	t.Steps = append(t.Steps, st)
}

func (t *Script) changeSchema(st *Step) {
	p := st.Plan
	if !st.Schema.Changed {
		st.Schema.Changed, st.Schema.Base = true, p.Version
	}
	if p.NewCatalog != nil {
		st.Schema.Catalog = p.NewCatalog.Replicated()
	}
	for _, oid := range p.Changes {
		if p.Catalog.Replicated().RelationByOID(oid) == nil && p.NewCatalog.RelationByOID(oid) != nil {
			t.Made = with(t.Made, oid)
		}
	}
}

// MayWrite notes that the transaction may change rows of some tables.
func (t *Script) MayWrite(relations []uint32) {
	for _, relation := range relations {
		t.Wrote = with(t.Wrote, relation)
	}
}

func with(set map[uint32]bool, oid uint32) map[uint32]bool {
	if set == nil {
		set = map[uint32]bool{}
	}
	set[oid] = true
	return set
}

// MoveSequence has the last step that changes anything leave an own sequence in the state that an operation gives it.
func (t *Script) MoveSequence(op raftlog.Operation) {
	for i, st := range slices.Backward(t.Steps) {
		if st.Form != Check {
			moved := *st
			same := func(other raftlog.Operation) bool { return other.Params[0].Identical(op.Params[0]) }
			moved.Sequences = append(slices.DeleteFunc(slices.Clone(st.Sequences), same), op)
			t.Steps[i] = &moved
			return
		}
	}
}

// Cut takes the steps from number n on out of the script.
func (t *Script) Cut(n int) (gone []*Step) {
	gone = slices.Clone(t.Steps[n:])
	t.Steps = t.Steps[:n]
	t.left, t.settled = min(t.left, t.Bytes()), min(t.settled, t.Len())
	return gone
}

// Bytes is about how much memory the steps take.
func (t *Script) Bytes() int64 {
	if n := len(t.Steps); n > 0 {
		return t.Steps[n-1].bytes
	}
	return 0
}

// Reshapes tells whether a step after such a one has emptied one of some tables, or given it other columns.
func (t *Script) Reshapes(tables []uint32) bool {
	return slices.ContainsFunc(t.Steps, func(st *Step) bool {
		return st.Form == Statement && slices.ContainsFunc(st.removed.tablesAmong(tables), func(table uint32) bool {
			p := st.Plan
			return slices.Contains(p.Touches, table) &&
				(p.Clears || p.NewCatalog != nil && !plans.SameRows(p.Catalog.RelationByOID(table), p.NewCatalog.RelationByOID(table)))
		})
	})
}

// Schema returns the schema after the last step.
func (t *Script) Schema() OwnSchema {
	if n := len(t.Steps); n > 0 {
		return t.Steps[n-1].Schema
	}
	return OwnSchema{}
}

// Numbered returns the step with the number that the log's result names, or nil.
func (t *Script) Numbered(n int) *Step {
	if at := slices.IndexFunc(t.Steps, func(st *Step) bool { return st.Number == n }); at >= 0 {
		return t.Steps[at]
	}
	return nil
}

// Writes tells whether the script changes anything but local relations. A transaction that only read saw one
// state, and has nothing to validate.
func (t *Script) Writes() bool {
	return t.Replaced != nil || slices.ContainsFunc(t.Steps, func(st *Step) bool {
		return st.Form != Check && st.Operates() && !st.Local() || len(st.Notified)+len(st.Sequences) > 0
	})
}

// Effects are those of the statements that the log runs.
func (t *Script) Effects() (all effect.Set) {
	for _, st := range t.Steps {
		if st.Form == Statement {
			all |= st.Plan.Effects
		}
		if len(st.Notified) > 0 {
			all |= effect.Notifies
		}
	}
	return all
}

// Created are the temporary tables with ON COMMIT, in the order of their creation.
func (t *Script) Created() (tables []plan.OnCommit) {
	for _, st := range t.Steps {
		if st.Form == Statement {
			tables = append(tables, st.Plan.Created()...)
		}
	}
	return tables
}

// Written are the tables whose rows the steps change, but for temporary ones.
func (t *Script) Written() []uint32 {
	return t.gather(func(st *Step) []uint32 {
		if st.Form == Check || st.Plan.Temporary || st.Local() {
			return nil
		}
		return st.Tables
	})
}

// Read are the tables that must be unchanged when a SERIALIZABLE transaction commits.
func (t *Script) Read() []uint32 { return t.gather(func(st *Step) []uint32 { return st.Reads }) }

// gather returns the tables of all steps, sorted.
func (t *Script) gather(of func(*Step) []uint32) (tables []uint32) {
	for _, st := range t.Steps {
		for _, table := range of(st) {
			if at, there := slices.BinarySearch(tables, table); !there {
				tables = slices.Insert(tables, at, table)
			}
		}
	}
	return tables
}

// Touched returns the tables whose content decides about some steps, sorted.
func Touched(steps []*Step) []uint32 {
	some := Script{Steps: steps}
	return some.gather(func(st *Step) []uint32 { return slices.Concat(st.Plan.Touches, st.Tables) })
}

// Deferred tells whether some steps have SET CONSTRAINTS DEFERRED.
func Deferred(steps []*Step) bool {
	return slices.ContainsFunc(steps, func(st *Step) bool {
		return len(st.Operations) == 1 && st.Operations[0].Kind == raftlog.OpDefer
	})
}

// Prepare has the entry end with op, a raftlog.OpPrepare, if it can be kept for later. listens tells
// of LISTEN and UNLISTEN.
func (t *Script) Prepare(op raftlog.Operation, listens bool) error {
	switch {
	case listens || t.Effects().Has(effect.Notifies):
		return pgerr.New(pgerr.FeatureNotSupported, "cannot PREPARE a transaction that has executed LISTEN, UNLISTEN, or NOTIFY")
	case slices.ContainsFunc(t.Steps, (*Step).EmitsMessage):
		return pgerr.Unsupported("cannot PREPARE a transaction that has emitted a message")
	case t.UsedTemporary:
		return pgerr.New(pgerr.FeatureNotSupported, "cannot PREPARE a transaction that has operated on temporary objects")
	case slices.ContainsFunc(t.Steps, func(st *Step) bool { return (st.Plan.Kind == plan.Schema || st.Plan.Clears) && !st.Local() }):
		return pgerr.Unsupported("cannot PREPARE a transaction that has changed the schema or truncated a table")
	}
	t.Ending = []raftlog.Operation{op}
	return nil
}
