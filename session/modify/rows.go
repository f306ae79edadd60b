package modify

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/tablewriter"
)

// frame has the values that belong to one row, in the slots of its plan.RowChange.
type frame []types.Value

func (f frame) take(from *plan.Formula, row []types.Value) {
	for i, slot := range from.Into {
		f[slot] = row[i]
	}
}

// own gives the values memory of their own.
func (f frame) own() {
	size := 0
	for i := range f {
		size += len(f[i].Bytes)
	}
	memory := make([]byte, 0, size)
	for i := range f {
		if n := len(f[i].Bytes); f[i].Bytes != nil {
			memory = append(memory, f[i].Bytes...)
			f[i].Bytes = memory[len(memory)-n : len(memory) : len(memory)]
		}
	}
}

// event is the change of a row or, without a frame, the end of a statement.
type event struct {
	eventKind
	frame frame
	named *event    // the same as the table sees it that the statement names, where that has descendants
	turn  exec.Turn // until the row is written
	order int       // among the rows that wait with it
	line  int       // of COPY
	moved bool      // the row has gone to another partition
	left  place     // where such a row was
}

// eventKind is what many events have in common.
type eventKind struct {
	*plan.RowChange
	of    *statement // of one that has been noted
	acted bool       // it comes of the action of a foreign key
	half  half
}

// half tells which of a row's AFTER triggers an event fires.
type half uint8

const (
	bothHalves half = iota
	beforeKeys      // those whose names come before the triggers of foreign keys, and these
	afterKeys
)

// row returns the old and the new row, as far as the event has them.
func (e event) row() (row tablewriter.Row) {
	if e.frame == nil {
		return row
	}
	if e.Event != catalog.OnInsert {
		row.Place, row.Old = e.frame[plan.SlotPlace].Int64(), e.frame[e.Old(0):e.Old(len(e.Columns))]
	}
	if e.Event != catalog.OnDelete {
		row.New = e.frame[e.New(0):e.New(len(e.Columns))]
	}
	if e.FillHidden != nil {
		row.Hidden = e.frame[e.HiddenSlot(0):e.HiddenSlot(len(e.Hidden))]
	}
	return row
}

// changes tells whether an UPDATE would store other bytes in a column.
func (e event) changes(i int) bool {
	old, new, c := e.frame[e.Old(i)], e.frame[e.New(i)], e.Columns[i]
	return !old.Identical(new) || types.StoresBlanks(c.Type, c.Typmod) && old.Blanks() != new.Blanks()
}

// isRedundant tells whether the event is an UPDATE that changes no column.
func (e event) isRedundant() bool {
	for i, c := range e.Columns {
		if c.Generated == 0 && e.changes(i) {
			return false
		}
	}
	return e.Event == catalog.OnUpdate
}

// clearGenerated makes the generated columns of the new row NULL, as a BEFORE trigger sees them.
func (e event) clearGenerated() {
	for i, column := range e.Columns {
		if column.Generated != 0 {
			e.frame[e.New(i)] = types.Value{}
		}
	}
}

// clearVirtual takes back what a trigger has assigned to virtual generated columns.
func (e event) clearVirtual() {
	for i, column := range e.Columns {
		if column.IsVirtual() {
			e.frame[e.New(i)] = types.Value{}
		}
	}
}

// place is a row of a table.
type place struct {
	relation uint32
	row      int64
}

func (e event) place() place {
	return place{uint32(e.frame[plan.SlotTable].Int64()), e.frame[plan.SlotPlace].Int64()}
}

// newPlace is where the row is after an INSERT or UPDATE.
func (e event) newPlace() place {
	at := e.place()
	if key := e.Relation.RowIDPrimaryKey(); key != nil && e.Event != catalog.OnDelete {
		at.row = e.frame[e.New(slices.Index(e.Columns, key))].Int64()
	}
	return at
}

// newVersion is the version that an INSERT or UPDATE gives its row, or NULL.
func (r *run) newVersion(e event) types.Value {
	if !e.Relation.Versioned {
		return types.Value{}
	}
	return types.IntValue(r.tx.RowVersion())
}

// shown is the row that the clauses of the statement see: the new one, unless there is none or the old one is asked for.
func (r *run) shown(e event, old bool) exec.Row {
	both := e.row()
	row := exec.Row{Values: both.New, Table: uint32(e.frame[plan.SlotTable].Int64()), RowID: e.frame[plan.SlotPlace].Int64(), Found: e.Event != catalog.OnInsert}
	if old || both.New == nil {
		row.Values, row.Version = both.Old, r.tx.Restamped(e.frame[plan.SlotVersion])
	} else {
		row.RowID, row.Version = e.newPlace().row, r.newVersion(e)
	}
	return row
}

// Write implements exec.Writer.
func (r *run) Write(t exec.Turn, old exec.Row, new []types.Value) (err error) {
	c := r.stage.Changes[t.Change]
	e := event{eventKind: eventKind{RowChange: c, acted: r.acting}, frame: make(frame, c.Slots), turn: t, line: r.portal.Line()}
	e.frame[plan.SlotTable] = types.IntValue(int64(cmp.Or(old.Table, c.Relation.OID)))
	e.frame[plan.SlotVersion] = old.Version
	if copy(e.frame[c.Old(0):], old.Values); c.Event != catalog.OnDelete {
		copy(e.frame[c.New(0):], new)
		e.clearGenerated()
	}
	if e.frame.own(); old.Found && c.Relation.Stored() {
		e.frame[plan.SlotPlace] = types.IntValue(old.RowID)
		if e.frame, err = r.complete(c, e.frame); err != nil {
			return err
		}
	}
	if r.failure != nil {
		return r.failure
	} else if t.Refused {
		return r.testRefused(e)
	}
	return r.turn(e)
}

// testRefused tests the new values of a row that is not locked. PostgreSQL locks a row first if a BEFORE trigger is to see it.
func (r *run) testRefused(e event) error {
	if e.Event != catalog.OnUpdate {
		return nil
	}
	e, err := r.descend(e)
	if err != nil || !e.Relation.Stored() || slices.ContainsFunc(e.Triggers, plan.RowTrigger.BeforeEachRow) {
		return err
	}
	if err := r.generate(e); err != nil {
		return err
	}
	if strays, outside := r.strays(e); strays || outside != nil {
		return nil
	}
	return r.verify(e)
}

// testOldNulls tests all NOT NULL columns of an updated row, if the snapshot may have that row from before one of these constraints.
func (r *run) testOldNulls(e event) error {
	if e.Event != catalog.OnUpdate || !slices.Contains(r.oldNulls, e.Relation.OID) {
		return nil
	}
	row, err := r.wholeRow(e)
	for i := 0; err == nil && i < len(row); i++ {
		if c := e.Columns[i]; c.NotNull && !c.IsVirtual() && row[i].IsNull() {
			err = e.NullViolation(r.plan.Catalog, i, row, r.tx.ValueEnv(r.plan.Catalog))
		}
	}
	return err
}

// turn changes one row.
func (r *run) turn(e event) error {
	if e.Event != catalog.OnInsert && e.Relation.Stored() {
		if r.changed.has(e.place()) && e.Merges {
			return errTwice("MERGE", "not more than one source row matches any one target row")
		} else if r.changed.has(e.place()) {
			return nil
		}
		r.changed.add(e.place())
	}
	if err := r.checkRow(e, plan.WhenFound); err != nil {
		return err
	}
	e, err := r.descend(e)
	if err != nil {
		return err
	}
	return r.finish(e)
}

// finish is the rest of a row's turn, in the table that stores it.
func (r *run) finish(e event) error {
	if err := r.test(e, e.Unfit); err != nil {
		return err
	}
	if goesOn, err := r.beforeRow(e); err != nil || !goesOn {
		if r.plan.Kind == plan.Copy && !e.Relation.Stored() { // COPY counts what it has given to the triggers of a view
			r.result.Changed++
		}
		return err
	}
	if err := r.computeGenerated(e); err != nil {
		return err
	}
	strays, outside := r.strays(e)
	if strays { // The policies test the row after the triggers of its new partition.
		return r.move(e, outside)
	}
	if err := cmp.Or(r.checkRow(e.up(), plan.WhenComputed), outside); err != nil {
		return err
	}
	if err := r.verify(e); err != nil {
		return err
	}
	switch {
	case e.Upsert != plan.NoPart:
		return r.hold(e)
	case e.Conflict != nil:
		return r.upsert(e, e)
	case e.named != nil && e.named.Conflict != nil:
		return r.upsert(e, e.up())
	}
	if err := r.store(e); err != nil {
		return err
	}
	return r.done(e)
}

// dropUnstored takes from the generated columns of a new row, or from the others, what their table would not keep. Nothing may be
// computed from that (types.KeyForm).
func (r *run) dropUnstored(e event, generated bool) {
	for _, c := range e.KeyForms {
		if v := &e.frame[e.New(c.At)]; generated == (e.Columns[c.At].Generated != 0) && c.KeepsKeyForm(r.tx.Format()) {
			*v = types.KeyForm(e.Columns[c.At].Type, *v)
		}
	}
}

// computeGenerated makes a new row what its table will store.
func (r *run) computeGenerated(e event) error {
	r.dropUnstored(e, false)
	err := r.compute(e.Generated, e.frame)
	r.dropUnstored(e, true)
	return err
}

// generate completes a new row, and tests it against the policies.
func (r *run) generate(e event) error {
	if err := r.computeGenerated(e); err != nil {
		return err
	}
	return r.checkRow(e.up(), plan.WhenComputed)
}

// verify tests the constraints that need no other row, and computes the hidden columns.
func (r *run) verify(e event) error {
	if err := r.test(e, e.Domains); err != nil {
		return err
	}
	if err := r.testOldNulls(e); err != nil {
		return err
	}
	for _, i := range e.NotNull {
		if e.frame[e.New(i)].IsNull() {
			row, err := r.wholeRow(e)
			return cmp.Or(err, e.NullViolation(r.plan.Catalog, i, row, r.tx.ValueEnv(r.plan.Catalog)))
		}
	}
	if err := r.test(e, e.Violated); err != nil {
		return err
	}
	return r.compute(e.FillHidden, e.frame)
}

func errTwice(command, ensure string) error {
	return pgerr.New(pgerr.CardinalityViolation, "%s command cannot affect row a second time", command).WithHint("Ensure that %s.", ensure)
}

// store has a row written with others, or at once where RETURNING or ON CONFLICT needs its rowid.
func (r *run) store(e event) error {
	if !e.Relation.Stored() { // its triggers have done it
		return nil
	}
	write, upserts := r.hold, r.upsertsInto(e.up().Relation)
	if e.up().ShowsRowID || upserts && e.Event == catalog.OnInsert && e.Relation.RowIDPrimaryKey() == nil {
		write = r.writeNow
	}
	err := write(e)
	if upserts {
		r.changed.add(e.newPlace())
	}
	return err
}

// upsertsInto tells whether a part of the statement has ON CONFLICT DO UPDATE for a table. That part must know the rows of the others.
func (r *run) upsertsInto(table *catalog.Relation) bool {
	return len(r.stage.Changes) > 1 && slices.ContainsFunc(r.stage.Changes, func(c *plan.RowChange) bool {
		return c.Relation == table && c.Conflict != nil && c.Conflict.Event != 0
	})
}

// writeNow writes one row, after those that wait. A new row learns its place.
func (r *run) writeNow(e event) error {
	if err := r.flush(); err != nil {
		return err
	}
	changes, err := r.write([]event{e})
	if err != nil {
		return err
	}
	if e.Event == catalog.OnInsert {
		e.frame[plan.SlotPlace] = types.IntValue(changes[0].Place)
		e.up().frame[plan.SlotPlace] = e.frame[plan.SlotPlace]
	}
	return r.noteWritten([]event{e}, changes)
}

// done notes that a row has changed, and gives it to RETURNING.
func (r *run) done(e event) error {
	if err := r.checkRow(e.up(), plan.WhenStored); err != nil {
		return err
	}
	if err := r.noteAtBothLevels(e); err != nil {
		return err
	}
	e = e.up()
	if e.Counts {
		r.result.Changed++
	}
	if !e.turn.Returns() {
		e.turn.Return(exec.Row{}, exec.Row{})
		return nil
	} else if r.plan.ShowsXmin {
		if err := r.tx.ReturnRowVersion(r.ctx, e.Relation); err != nil {
			return err
		}
	}
	row, old := r.shown(e, false), r.shown(e, true)
	if e.moved {
		old.Table, old.RowID = e.left.relation, e.left.row
	}
	e.turn.Return(row, old)
	return nil
}

// test refuses a row for which a formula of plan.Computed gives a number. There may be no formula.
func (r *run) test(e event, violated *plan.Formula) error {
	if violated == nil {
		return nil
	}
	number, err := r.value(violated, e.frame)
	if err != nil || number.IsNull() {
		return err
	}
	row, err := r.wholeRow(e)
	return cmp.Or(err, e.Violation(r.plan.Catalog, number.Int64(), row, r.tx.ValueEnv(r.plan.Catalog)))
}

// wholeRow returns the new row for an error, with the columns that the statement has not read.
func (r *run) wholeRow(e event) ([]types.Value, error) {
	row := e.row()
	if e.Unread == nil {
		return row.New, nil
	}
	stored, err := r.tx.StoredRow(r.ctx, r.Parts[e.Write].Table, row.Place)
	for i := range stored {
		if e.Unread[i] {
			row.New[i] = stored[i]
		}
	}
	return row.New, err
}

// checkRow refuses a row that a view or a policy does not allow.
func (r *run) checkRow(e event, when plan.CheckTime) error {
	for i := range e.Checks {
		if e.Checks[i].When != when {
			continue
		}
		if allowed, err := e.turn.Passes(i, r.shown(e, when == plan.WhenFound)); err != nil {
			return err
		} else if !allowed {
			return e.Checks[i].Violation(e.RowChange, e.row().New, r.tx.ValueEnv(r.plan.Catalog))
		}
	}
	return nil
}
