package rowwise

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm"
	"polyreme/txn"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// frame has the values that belong to one row, in the slots of its plan.RowChange.
type frame []types.Value

func (f frame) take(from *plan.Formula, row []types.Value) {
	for i, slot := range from.Into {
		f[slot] = row[i]
	}
}

// event is the change of a row or, without a frame, the end of a statement.
type event struct {
	*plan.RowChange
	frame frame
	named *event // the same as the table sees it that the statement names, where that has descendants
}

// row returns the old and the new row, as far as the event has them.
func (e event) row() (row plans.Row) {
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

// place is a row of a table.
type place struct {
	relation uint32
	row      int64
}

func (e event) place() place { return place{uint32(e.frame[plan.SlotTable].Int64()), e.row().Place} }

// find returns the rows of a change, locked where they are there. cause is the frame that it follows
// from, if any.
func (r *run) find(c *plan.RowChange, cause frame) (frames []frame, err error) {
	var rows [][]types.Value
	switch {
	case c.Event == catalog.OnTruncate:
	case c.Event == catalog.OnInsert && r.plan.Kind == plan.Copy:
		rows, err = r.findCopied(c)
	case c.Event.Has(catalog.OnUpdate|catalog.OnDelete) && c.Relation.Stored():
		return r.findLocked(c, cause)
	default:
		rows, err = r.query(c.Find, cause)
	}
	if err != nil {
		return nil, err
	}
	return r.frames(c, rows)
}

// frames makes those of the rows of Find.
func (r *run) frames(c *plan.RowChange, rows [][]types.Value) (frames []frame, err error) {
	for i, row := range rows {
		f := make(frame, c.Slots)
		f[plan.SlotTable] = types.IntValue(int64(c.Relation.OID))
		f.take(c.Find, row)
		f[plan.SlotFound], rows[i] = types.BoolValue(c.Event != catalog.OnInsert), nil
		if err := r.keep(f); err != nil {
			return nil, err
		}
		for n, column := range c.Columns {
			if c.Event == catalog.OnUpdate && column.Generated == 0 && !slices.Contains(c.Sets, c.New(n)) {
				f[c.New(n)] = f[c.Old(n)]
			}
		}
		frames = append(frames, f)
	}
	return frames, nil
}

// findCopied gives the rows of COPY their defaults.
func (r *run) findCopied(c *plan.RowChange) (rows [][]types.Value, err error) {
	err = r.portal.Copied(func(values []types.Value, count int) error {
		for i, width := 0, len(values)/count; i < count; i++ {
			copy(r.params, values[i*width:(i+1)*width])
			one, err := r.query(c.Find, nil)
			if err != nil {
				return err
			}
			rows = append(rows, one...)
		}
		if r.bytes += types.Footprint(values); r.bytes > r.tx.Settings().WorkspaceBytes {
			return sqlfsm.ErrTooManyRows
		}
		return nil
	})
	r.bytes = 0 // their frames count
	return rows, err
}

// findLocked is find for rows that are there: its query locks them.
func (r *run) findLocked(c *plan.RowChange, cause frame) (frames []frame, err error) {
	rows, err := r.query(c.Find, cause)
	if err == nil {
		frames, err = r.frames(c, rows)
	}
	for i := 0; err == nil && i < len(frames); i++ {
		if frames[i], err = r.complete(c, frames[i]); err == nil {
			f := frames[i]
			f[plan.SlotPlace] = types.IntValue(r.tx.Place(table(c, f).Relation.OID, f[plan.SlotPlace].Int64()))
		}
	}
	return frames, err
}

// changing is a stage whose rows take their turns.
type changing struct {
	*run
	*plan.Stage
	rows     int
	hidden   bool // its writes wait for the statement's queries
	together bool // nothing looks at the table between them
	returned [][]types.Value
	early    [][]types.Value // RETURNING of the row that is being written, or nil
}

// change makes the changes of a stage, and returns the rows of RETURNING.
func (r *run) change(s *plan.Stage, frames []frame) ([][]types.Value, error) {
	c := changing{run: r, Stage: s, rows: len(frames), hidden: s.Hidden && s.Keep > 0, together: len(frames) > 1 && !r.looks(s.Change)}
	earlier := r.postponed
	r.postponed = nil
	for _, f := range frames {
		if err := cmp.Or(context.Cause(r.ctx), c.turn(event{RowChange: s.Change, frame: f})); err != nil {
			return nil, err
		}
	}
	var err error
	if !c.hidden {
		err = r.flush()
	}
	r.postponed = append(earlier, r.postponed...)
	return c.returned, err
}

// looks tells whether something runs for each row that has to see the rows before it.
func (r *run) looks(c *plan.RowChange) bool {
	calls := func(f *plan.Formula) bool {
		return f != nil && f.Part != plan.NoPart && r.Parts[f.Part].Volatile
	}
	for _, m := range c.Members {
		if r.looks(m.RowChange) || m.Leave != nil && (r.looks(m.Leave) || r.looks(m.Arrive)) {
			return true
		}
	}
	return c.Conflict != nil || calls(c.Returning) || calls(c.Violated) || slices.ContainsFunc(c.Values, calls) || len(c.Checks) > 0 ||
		slices.ContainsFunc(c.Triggers, plan.RowTrigger.BeforeEachRow)
}

// turn changes one row.
func (c *changing) turn(e event) error {
	if e.Event != catalog.OnInsert && e.Relation.Stored() {
		if c.changed[e.place()] && c.Merges {
			return errTwice("MERGE", "not more than one source row matches any one target row")
		} else if c.changed[e.place()] {
			return nil
		}
		c.changed[e.place()] = true
	}
	c.bytes -= types.Footprint(e.frame) // it counts again when it is complete
	if err := c.checkRow(e, plan.WhenFound); err != nil {
		return err
	}
	for _, f := range e.Values {
		if err := c.compute(f, e.frame); err != nil {
			return err
		}
	}
	e, err := c.descend(e)
	if err != nil {
		return err
	}
	return c.finish(e)
}

// finish is the rest of a row's turn, in the table that stores it.
func (c *changing) finish(e event) error {
	if goesOn, err := c.beforeRow(e); err != nil || !goesOn {
		return cmp.Or(err, c.keep(e.frame))
	}
	if err := cmp.Or(c.compute(e.Generated, e.frame), c.keep(e.frame)); err != nil {
		return err
	}
	if err := c.checkRow(e.up(), plan.WhenComputed); err != nil {
		return err
	}
	if strays, err := c.strays(e); err != nil {
		return err
	} else if strays {
		return c.move(e)
	}
	if err := c.test(e); err != nil {
		return err
	}
	if err := c.compute(e.FillHidden, e.frame); err != nil {
		return err
	}
	if e.Conflict != nil {
		return c.upsert(e, e)
	} else if e.named != nil && e.named.Conflict != nil {
		return c.upsert(e, e.up())
	}
	c.returnEarly(e)
	if err := c.store(e); err != nil {
		return err
	}
	return c.done(e)
}

func errTwice(command, ensure string) error {
	return pgerr.New(pgerr.CardinalityViolation, "%s command cannot affect row a second time", command).WithHint("Ensure that %s.", ensure)
}

// store writes a row, or has it written with others.
func (c *changing) store(e event) error {
	switch {
	case !e.Relation.Stored(): // its triggers have done it
	case c.hidden || c.together:
		c.postponed = append(c.postponed, e)
	default:
		return c.write(e.RowChange, []plans.Row{e.row()})
	}
	return nil
}

// returnEarly computes RETURNING of a row before it is written, where that spares a look into the past. If
// that fails, the error comes again after those of the write.
func (c *changing) returnEarly(e event) {
	c.early = nil
	if e = e.up(); e.Returning != nil && e.Returning.Earlier && !c.together && !c.hidden && !c.outdates(e.Returning) {
		c.early, _ = c.query(e.Returning, e.frame)
	}
}

// done notes that a row has changed.
func (c *changing) done(e event) error {
	if e.named != nil {
		c.events, e = append(c.events, e), e.up()
	}
	if err := c.checkRow(e, plan.WhenStored); err != nil {
		return err
	}
	c.events = append(c.events, e)
	if c.Counts {
		c.result.Changed++
	}
	if e.Returning == nil {
		return nil
	}
	rows := c.early
	if c.early = nil; rows == nil {
		var err error
		if rows, err = c.query(e.Returning, e.frame); err != nil {
			return err
		}
	}
	c.returned = append(c.returned, rows[0])
	return c.keep(rows[0])
}

// upsert is INSERT … ON CONFLICT of one row: as it is stored, and as the table sees it that has the clause.
func (c *changing) upsert(stored, e event) error {
	k := e.Conflict
	rivals, err := c.rivals(k, e.frame)
	if err == nil && len(rivals) == 0 {
		rivals, err = c.claimArbiters(stored, func() ([]frame, error) { return c.rivals(k, e.frame) })
	}
	if err == nil && len(rivals) == 0 {
		c.returnEarly(stored)
		refusal := c.store(stored)
		if refusal == nil {
			if err := c.inserted(e); err != nil {
				return err
			}
			return c.done(stored)
		}
		if pgerr.Code(refusal) != pgerr.UniqueViolation || c.tx.Isolation >= ast.RepeatableRead {
			return refusal
		}
		if rivals, err = c.rivals(k, e.frame); err == nil && len(rivals) == 0 { // it has not waited for one, then
			return refusal
		}
	}
	if err != nil || k.Event == 0 {
		return err
	}
	rival := event{RowChange: k, frame: rivals[0]}
	if c.changed[rival.place()] {
		return errTwice("ON CONFLICT DO UPDATE", "no rows proposed for insertion within the same command have duplicate constrained values")
	}
	if wanted, err := c.holds(k.Where, rival.frame); err != nil || !wanted {
		return err
	}
	return c.turn(rival)
}

// rivals returns the row that is in the way of a new one, if any, once nobody else may take it away.
func (c *changing) rivals(k *plan.RowChange, of frame) ([]frame, error) {
	for {
		since := c.tx.Changes()
		rivals, err := c.find(k, of)
		if err != nil || len(rivals) == 0 || k.Event != 0 {
			return rivals, err
		}
		waits := c.tx.Claimant(c.plan).Awaiting(table(k, rivals[0]).Relation.OID, rivals[0][plan.SlotPlace].Int64())
		if again, err := c.tx.AwaitRows(c.ctx, c.plan, waits, since); err != nil || !again {
			return rivals, err
		}
	}
}

// inserted notes a row that later ones of ON CONFLICT DO UPDATE must not find.
func (c *changing) inserted(e event) error {
	if c.rows == 1 || e.Conflict.Event == 0 {
		return nil
	}
	rows, err := c.query(e.Conflict.Find, e.frame)
	for _, row := range rows {
		in := table(e.RowChange, e.frame)
		c.changed[place{in.Relation.OID, c.tx.Place(in.Relation.OID, row[0].Int64())}] = true
	}
	return err
}

// flush writes the rows that have waited, those of one table together.
func (r *run) flush() error {
	slices.SortStableFunc(r.postponed, func(a, b event) int { return cmp.Compare(a.Relation.OID, b.Relation.OID) })
	for len(r.postponed) > 0 {
		of := r.postponed[0].RowChange
		var rows []plans.Row
		for ; len(r.postponed) > 0 && r.postponed[0].RowChange == of; r.postponed = r.postponed[1:] {
			rows = append(rows, r.postponed[0].row())
		}
		err := r.write(of, rows)
		if of.Conflict != nil && pgerr.Code(err) == pgerr.UniqueViolation {
			err = r.lateConflict(of, rows, err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// lateConflict is the error for rows of ON CONFLICT that meet another only after the statement has
// been told that they are inserted.
func (r *run) lateConflict(of *plan.RowChange, rows []plans.Row, refusal error) error {
	if len(rows) > 1 {
		return pgerr.Unsupported("conflicts among the new rows of table \"%s\" are not supported in a statement that reads it afterwards", of.Relation.Name).
			WithDetail("%s", pgerr.From(refusal).Detail).WithHint("Read the table in a statement of its own.")
	}
	f := make(frame, of.Slots)
	copy(f[of.New(0):], slices.Concat(rows[0].New, rows[0].Hidden))
	if rivals, err := r.query(of.Conflict.Find, f); err != nil || len(rivals) == 0 {
		return refusal
	}
	return script.Conflict(nil)
}

// write writes some rows of a change.
func (r *run) write(of *plan.RowChange, rows []plans.Row) error {
	p := &txn.Portal{Plan: r.plan.OfPart(of.Write)}
	err := r.tx.Change(r.ctx, p, of, rows)
	if sqlfsm.RowDiffers(err) && r.past.ChangedByOthers(p.Plan) {
		return pgerr.New(pgerr.TriggeredDataChangeViolation, "tuple to be %sd was already modified by an operation triggered by the current command",
			strings.ToLower(of.Event.Operation())).
			WithHint("Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to other rows.")
	}
	return err
}

// test refuses a row that violates a constraint which SQLite does not know.
func (c *changing) test(e event) error {
	if e.Violated == nil {
		return nil
	}
	rows, err := c.query(e.Violated, e.frame)
	if err != nil || rows[0][0].IsNull() {
		return err
	}
	return e.Violation(c.plan.Catalog, rows[0][0].Int64(), e.row().New, c.tx.ValueEnv(c.plan.Catalog))
}

// checkRow refuses a row that a view or a policy does not allow.
func (c *changing) checkRow(e event, when plan.CheckTime) error {
	for _, k := range e.Checks {
		if k.When != when {
			continue
		}
		if allowed, err := c.holds(k.Condition, e.frame); err != nil {
			return err
		} else if !allowed {
			return k.Violation(e.RowChange, e.row().New, c.tx.ValueEnv(c.plan.Catalog))
		}
	}
	return nil
}
