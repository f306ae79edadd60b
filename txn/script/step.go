package script

import (
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plan/planner"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/sequence"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
)

// Form is what the log has of a step.
type Form uint8

// The forms.
const (
	// Rows is row-based logging: the operations are the changes of rows that the statement has made.
	Rows Form = iota
	// Statement is statement-based logging: every node runs the operations of the plan.
	Statement
	// Check changes nothing. Its operations are queries that must give what they gave in the workspace.
	Check
)

// Step is a statement of a transaction.
type Step struct {
	Form     Form
	Number   int // Script.Number or Script.PrivateNumber
	Plan     *plans.Plan
	Params   []types.Value
	Settings *settings.State
	// Catalog has the definitions that the operations are made for.
	Catalog *catalog.Catalog

	Spilled    Spilled // the first of its operations, before those of Operations
	Several    bool    // it was made of the steps of several statements
	Operations []raftlog.Operation
	Tables     []uint32            // that the operations change or, of a Check, read
	Notified   []types.Value       // channels and payloads in turn, that it has sent in the workspace
	Sequences  []raftlog.Operation // give the transaction's own sequences the state that it has left them in
	Drawn      sequence.Drawn      // what it has got from all other sequences

	// OnSnapshot, of a Check without operations, does in the transaction's snapshot what others have done since. The log
	// and all newer states have no need of that. Either it takes out the rows Removes, which are not what they were, or it
	// switches foreign keys off and empties the tables that get NewestRows.
	OnSnapshot []raftlog.Operation
	Removes    []locks.Item // InOrder
	NewestRows *Spilled

	// Inherits, of a Check without operations, gives a row the values that the next step has found in it; or nil.
	Inherits *Inheritance

	// Sets, unless it is nil, is the state in which the step leaves the session's local relations. Shows, of a Check without
	// operations, writes their rows to the system catalogs of the workspace.
	Sets  *Locals
	Shows []raftlog.Operation

	// Ahead, of DDL, is what its operations have no need to do any more; or nil.
	Ahead *Ahead

	// Unlisted are the locks that COMMIT takes in the place of those of very many keys.
	Unlisted []locks.Item
	// Guarded, of a Check, tells that it can fail only if the transaction loses locks.
	Guarded bool
	// Violation, of the Check of a constraint, makes the error for a row that it finds.
	Violation func(found []types.Value) error

	// Reads are the tables whose content has decided what the client of a SERIALIZABLE transaction was
	// shown. Where one has changed, Rerun runs on the client's node, and must give the same results.
	// It is nil for a statement that cannot run twice.
	Reads []uint32
	Rerun *Rerun

	Schema  OwnSchema // after it
	locals  Locals    // the same
	bytes   int64     // about the memory of the script up to it
	removed *removal  // Removes of the script up to it
	weights Weights   // before Script.Replace; nil until then
}

// ChangesSchema tells whether the step is DDL for the log.
func (st *Step) ChangesSchema() bool {
	return st.Form == Statement && st.Plan.Kind == plan.Schema && !st.Local()
}

// EmitsMessage tells whether the step is a message for logical decoding.
func (st *Step) EmitsMessage() bool {
	return len(st.Operations) == 1 && st.Operations[0].Kind == raftlog.OpMessage
}

// Operates tells whether the step has operations.
func (st *Step) Operates() bool { return len(st.Operations) > 0 || !st.Spilled.Empty() }

// Each gives take the operations of the step in order. Each is valid for the call.
func (st *Step) Each(take func(*raftlog.Operation) error) error {
	err := st.Spilled.Each(take)
	for i := 0; err == nil && i < len(st.Operations); i++ {
		err = take(&st.Operations[i])
	}
	return err
}

// AsksSettings tells whether the log has to know all settings for the step.
func (st *Step) AsksSettings() bool {
	return st.Form != Rows && st.Plan.Effects.Has(effect.AsksSettings)
}

// size is about how much memory the step takes.
func (st *Step) size() int64 {
	const fixed = 512
	size := int64(fixed)
	for i := range st.Params {
		size += int64(len(st.Params[i].Bytes))
	}
	for i := 0; (st.Form == Rows || st.Violation != nil) && i < len(st.Operations); i++ {
		size += fixed + types.Footprint(st.Operations[i].Params)
	}
	return size + types.Footprint(st.Notified)
}

// Rebased returns a step in the form Statement with the result of plans.Plan.Rebase.
func (st *Step) Rebased(next *plans.Plan) *Step {
	now := *st
	if now.Plan, now.Catalog = next, next.Catalog; next.Kind == plan.Schema {
		now.Operations = st.Ahead.Rest(next.Statement, plans.AppendOperations(nil, next.Statement, st.Params, st.Number))
	}
	return &now
}

// EachOnSnapshot is Each for OnSnapshot and NewestRows.
func (st *Step) EachOnSnapshot(take func(*raftlog.Operation) error) error {
	err := (&Step{Operations: st.OnSnapshot}).Each(take)
	if err != nil || st.NewestRows == nil {
		return err
	}
	return (&Step{Spilled: *st.NewestRows, Operations: []raftlog.Operation{{Kind: raftlog.OpCheck}}}).Each(take)
}

// used are its Tables, and those that its queries in the file read.
func (st *Step) used() []uint32 { return union(slices.Clip(st.Tables), st.Spilled.checked()) }

// Rerun is what it takes to run a query of the executor again, without locks and without writes.
type Rerun struct {
	Query  *planner.Query
	Draws  *Step  // that has what it has drawn from sequences, or nil
	Digest uint64 // of its rows, or of those that it has given its writer
	Done   bool   // the query has ended, and so Digest is complete
	// Stopped tells that the client has not asked for the end of the result. Digest is then of the first Rows.
	Stopped bool
	Rows    int64
}

// Carried returns a step in another form than Statement for another catalog, nil where one of its
// tables, or of those that it has read, is not what it was.
func (st *Step) Carried(cat *catalog.Catalog) *Step {
	cat = cat.With(st.Catalog.Local())
	if slices.ContainsFunc(slices.Concat(st.used(), st.Reads), func(oid uint32) bool {
		was, is := st.Catalog.RelationByOID(oid), cat.RelationByOID(oid)
		return !plans.SameColumns(was, is) || !plans.SameFields(was, st.Catalog, cat) || st.Form != Check && slices.Contains(st.Tables, oid) && !plans.SameRows(was, is)
	}) {
		return nil
	}
	now := *st
	now.Catalog = cat
	return &now
}

// ConflictError ends a transaction that would succeed if it ran again. It is 40001 for the client, but
// not every 40001 is one: a function may raise that code.
type ConflictError struct{ Client *pgerr.Error }

func (e ConflictError) Error() string { return e.Client.Error() }
func (e ConflictError) Unwrap() error { return e.Client }

// Deleted is the error of a transaction that wants to change a row which others have deleted since its snapshot.
func Deleted() error {
	return ConflictError{pgerr.New(pgerr.SerializationFailure, sqlfsm.ConcurrentDelete).WithHint("The transaction might succeed if retried.")}
}

// Conflict is the error of a transaction one of whose statements, if st is known, would
// have another result now than its client was shown.
func Conflict(st *Step) error {
	e := pgerr.New(pgerr.SerializationFailure, sqlfsm.ConcurrentUpdate).WithHint("The transaction might succeed if retried.")
	if st != nil && st.Plan.Source() != "" {
		e = e.WithDetail("The result of a statement has changed since: %s", st.Plan.Source())
	}
	return ConflictError{e}
}

// KeysOff tells whether foreign keys are not checked for its operations, and do not act.
func (st *Step) KeysOff() bool { return st.Plan != nil && st.Plan.KeysOff }
