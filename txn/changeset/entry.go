package changeset

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/writebuffer"
)

// Replaced is what an entry has in the place of the rows of some tables, whose content or changes have gone ahead of it
// (sqlfsm.Replacement, sqlfsm.Patch).
type Replaced struct {
	Tables           []uint32
	Whole            []uint32            // those of them that have no patch
	Opening, Closing []raftlog.Operation // before and after all changes
	Patch            []raftlog.Operation
	PatchPlace       int                 // how many Statements come before it
	Conditions       []raftlog.Condition // for that content to be right
	// Annexes is nil, or has the OpAnnex for the changes before each of the Statements, and one for the rest.
	Annexes []raftlog.Operation
}

// Packing says how a Set becomes the operations of an entry.
type Packing struct {
	// First are the settings of the entry. Settings gives those of a later operation, where they are others.
	First    *settings.State
	Settings func(*settings.State) []raftlog.Setting
	// InOrder has the changes of different tables keep their order, as consumers of the change stream need it.
	InOrder bool
	// Room is up to how many bytes the entry takes row changes. Overflow takes the others, and returns the operation that runs them.
	// With follows that operation takes the place of the one which it has returned before.
	Room     int
	Overflow func(op *raftlog.Operation, settings []raftlog.Setting, follows bool) (raftlog.Operation, error)
}

// FirstSettings returns the best Packing.First, or nil if any will do.
func (s *Set) FirstSettings() *settings.State {
	if len(s.Statements) > 0 {
		return s.Statements[0].Settings
	} else if len(s.kinds) > 0 {
		return s.kinds[0].settings
	}
	return nil
}

// Shared is the number in the entry of all operations that belong to no Statement.
func (s *Set) Shared() int { return s.numbered }

// Operations are those of the entry.
func (s *Set) Operations(p Packing) ([]raftlog.Operation, error) {
	if len(s.Statements) == 1 && s.Rows == nil && len(s.Expected)+len(s.notified) == 0 {
		return s.Statements[0].operations(s.Format), nil
	}
	w, replaced := s.newPacker(p), cmp.Or(s.Replaced, &Replaced{})
	rows := s.newEncoder(func(table uint32) bool { return !slices.Contains(replaced.Tables, table) }, w.put)
	statements := make([][]raftlog.Operation, len(s.Statements))
	for i, st := range s.Statements {
		statements[i] = st.operations(s.Format)
		for n := range statements[i] {
			w.Room -= statements[i][n].SizeMax()
		}
	}
	for _, x := range s.Expected {
		if err := w.put(x.Operation, &kind{}); err != nil {
			return nil, err
		}
	}
	if s.unclaimed != nil && s.writesTrees() {
		w.share(s.unclaimedOperation())
	}
	w.share(replaced.Opening...)
	var from writebuffer.Seq
	for i, st := range s.Statements {
		w.ahead(replaced, i)
		if err := rows.encode(from, st.at); err != nil {
			return nil, err
		}
		if err := w.statement(st, statements[i], rows); err != nil {
			return nil, err
		}
		from = st.at
	}
	w.ahead(replaced, len(s.Statements))
	if err := rows.encode(from, s.Rows.End()); err != nil {
		return nil, err
	}
	w.switchKeys(false)
	if w.share(replaced.Closing...); len(s.notified) > 0 {
		w.share(sqlfsm.Notify(s.notified))
	}
	return w.operations, nil
}

// BeforePatch returns the operations of the DDL that comes before the patch, without any rows.
func (s *Set) BeforePatch(p Packing) ([]raftlog.Operation, error) {
	w := s.newPacker(p)
	w.share(s.Replaced.Opening...)
	noRows := s.newEncoder(func(uint32) bool { return false }, w.put)
	for _, st := range s.Statements[:s.Replaced.PatchPlace] {
		if err := w.statement(st, st.operations(s.Format), noRows); err != nil {
			return nil, err
		}
	}
	return w.operations, nil
}

// packer collects the operations of an entry.
type packer struct {
	Packing
	operations []raftlog.Operation
	shared     int
	// under are the settings in force, and keysOff tells that foreign keys are not.
	under   *settings.State
	keysOff bool
	// last has, for each table, the last of the operations if it changes rows and only such came after it.
	last map[string]int
	// queries is the size of the operations that change no rows and belong to no Statement.
	queries int
	// overflowed is how many operations the entry had after the last row change that overflowed.
	overflowed int
}

func (s *Set) newPacker(p Packing) *packer {
	return &packer{Packing: p, shared: s.numbered, under: p.First, last: map[string]int{}, operations: make([]raftlog.Operation, 0, len(s.kinds))}
}

// ahead adds the operations for what has gone ahead, and comes after so many Statements.
func (w *packer) ahead(r *Replaced, statements int) {
	if r.Annexes != nil {
		w.share(r.Annexes[statements])
	}
	if r.Patch != nil && r.PatchPlace == statements {
		w.share(r.Patch...)
		w.add(sqlfsm.ChangeSettings(w.shared, w.Settings(w.under)))
	}
}

func (w *packer) statement(st *Statement, operations []raftlog.Operation, rows *encoder) error {
	w.switchKeys(false)
	w.switchSettings(st.Settings, st.Plan.Effects.Has(effect.AsksSettings))
	for _, op := range operations {
		if table, builds := catalog.TableOID(op.Builds); builds && !rows.wanted(table) {
			op.Builds = "" // The table is empty then.
		}
		if op.Kind != raftlog.OpChangeRow {
			w.add(op)
		} else if err := rows.rewritten(st, op); err != nil {
			return err
		}
	}
	return nil
}

// switchSettings puts some into force. Unless all are asked for, only those count that any result may depend on.
func (w *packer) switchSettings(to *settings.State, asked bool) {
	if w.under != to && (asked || !slices.Equal(w.under.Replayed, to.Replayed)) {
		w.under = to
		w.add(sqlfsm.ChangeSettings(w.shared, w.Settings(to)))
	}
}

func (w *packer) switchKeys(off bool) {
	switch {
	case off && !w.keysOff:
		w.share(raftlog.Operation{Kind: raftlog.OpUncheck})
	case !off && w.keysOff:
		w.share(raftlog.Operation{Kind: raftlog.OpCheck})
	}
	w.keysOff = off
}

// put gives an operation of some kind its place.
func (w *packer) put(op raftlog.Operation, k *kind) error {
	if op.Kind == raftlog.OpChangeRow {
		w.switchSettings(k.settings, false)
	}
	op.Statement = w.shared
	size := op.SizeMax()
	if op.ChangesRows() {
		if w.switchKeys(k.keysOff); size > w.Room {
			return w.overflow(&op)
		}
	} else if w.queries += size; w.queries > raftlog.EntryBytesMax {
		return pgerr.New(pgerr.ProgramLimitExceeded, "the transaction has too many statements").WithHint("Split it into smaller ones.")
	}
	w.Room -= size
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

// share adds operations that have no number of their own.
func (w *packer) share(operations ...raftlog.Operation) {
	for _, op := range operations {
		op.Statement = w.shared
		w.add(op)
	}
}

// add appends an operation, or joins it to the last change of its table that does the same: only
// the order within a table matters.
func (w *packer) add(op raftlog.Operation) {
	switch at, ok := w.last[op.Table]; {
	case !op.ChangesRows():
		clear(w.last)
	case ok && op.Continues(&w.operations[at]) && (!w.InOrder || at == len(w.operations)-1):
		w.operations[at].Params = append(w.operations[at].Params, op.Params...)
		w.operations[at].Sets += op.Sets
		return
	default:
		w.last[op.Table], op.Params = len(w.operations), slices.Clip(op.Params)
	}
	w.operations = append(w.operations, op)
}

// Has tells whether a table has gone ahead. It takes nil.
func (r *Replaced) Has(table uint32) bool { return r != nil && slices.Contains(r.Tables, table) }
