package rowwise

import (
	"cmp"
	"context"
	"maps"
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
	line  int    // of one that waits to be written with others: run.line in its turn
	acted bool   // of one whose AFTER triggers fire: it comes of the action of a foreign key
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
func (r *run) find(c *plan.RowChange, cause frame) (found *list, err error) {
	found = new(list)
	take := func(row []types.Value) error { return r.add(found, event{RowChange: c, frame: newFrame(c, row)}) }
	switch {
	case c.Event == catalog.OnTruncate:
	case c.Event == catalog.OnInsert && r.plan.Kind == plan.Copy:
		found.length, found.source = r.portal.CopiedRows(), r.findCopied(c)
	case c.Event.Has(catalog.OnUpdate|catalog.OnDelete) && c.Relation.Stored():
		if err = r.each(c.Find, cause, take); err == nil {
			return r.settle(found)
		}
	default:
		err = r.each(c.Find, cause, take)
	}
	return found, err
}

// newFrame makes that of a row of Find.
func newFrame(c *plan.RowChange, row []types.Value) frame {
	f := make(frame, c.Slots)
	f[plan.SlotTable] = types.IntValue(int64(c.Relation.OID))
	f.take(c.Find, row)
	f[plan.SlotFound] = types.BoolValue(c.Event != catalog.OnInsert)
	for n, column := range c.Columns {
		if c.Event == catalog.OnUpdate && column.Generated == 0 && !slices.Contains(c.Sets, c.New(n)) {
			f[c.New(n)] = f[c.Old(n)]
		}
	}
	return f
}

// findCopied gives the rows of COPY their defaults, each when it is its turn.
func (r *run) findCopied(c *plan.RowChange) func(take func(event) error) error {
	return func(take func(event) error) error {
		return r.portal.Copied(func(values []types.Value, rows int) error {
			for i, width := 0, len(values)/rows; i < rows; i++ {
				copy(r.params, values[i*width:(i+1)*width])
				r.line++
				found, err := r.query(c.Find, nil)
				for n := 0; err == nil && n < len(found); n++ {
					err = take(event{RowChange: c, frame: newFrame(c, found[n])})
				}
				if err != nil {
					return err
				}
			}
			return nil
		})
	}
}

// settle completes the frames of rows that are there, whose query has locked them and has ended.
func (r *run) settle(found *list) (*list, error) {
	settled := new(list)
	defer found.rest.Close()
	return settled, found.each(func(_ int, e event) (err error) {
		if e.frame, err = r.complete(e.RowChange, e.frame); err != nil {
			return err
		}
		e.frame[plan.SlotPlace] = types.IntValue(r.tx.Place(table(e.RowChange, e.frame).Relation.OID, e.frame[plan.SlotPlace].Int64()))
		return r.add(settled, e)
	})
}

// changing is a stage whose rows take their turns.
type changing struct {
	*run
	*plan.Stage
	rows     int
	hidden   bool            // its writes wait for the statement's queries
	together bool            // nothing looks at the table between them
	returns  taker           // the rows of RETURNING
	early    [][]types.Value // RETURNING of the row that is being written, or nil
}

// change makes the changes of a stage.
func (r *run) change(s *plan.Stage, found *list, returns taker) error {
	c := changing{run: r, Stage: s, returns: returns, rows: found.length, hidden: s.Hidden && s.Keep > 0, together: found.length > 1 && !r.looks(s.Change)}
	err := found.each(func(_ int, e event) error {
		return cmp.Or(context.Cause(r.ctx), c.turn(e))
	})
	if found.rest.Close(); r.ctx.Err() == nil || err == nil {
		err = cmp.Or(r.flush(), err) // the error of an earlier row comes first
	}
	if err != nil && found.source != nil {
		return pgerr.AtRow(err, r.line)
	}
	return err
}

// looks tells whether something runs for each row that has to see the rows before it. Triggers tell that as they run (callBefore).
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
		slices.ContainsFunc(c.Triggers, func(t plan.RowTrigger) bool { return t.BeforeEachRow() && calls(t.Condition) })
}

// turn changes one row.
func (c *changing) turn(e event) error {
	if e.Event != catalog.OnInsert && e.Relation.Stored() {
		if c.changed.has(e.place()) && c.Merges {
			return errTwice("MERGE", "not more than one source row matches any one target row")
		} else if c.changed.has(e.place()) {
			return nil
		}
		c.changed.add(e.place())
	}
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
	if err := c.test(e, e.Unfit); err != nil {
		return err
	}
	if goesOn, err := c.beforeRow(e); err != nil || !goesOn {
		if c.plan.Kind == plan.Copy && !e.Relation.Stored() { // COPY counts what it has given to the triggers of a view
			c.result.Changed++
		}
		return err
	}
	if err := c.compute(e.Generated, e.frame); err != nil {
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
	if !e.OnlyRivals {
		if err := c.test(e, e.Violated); err != nil {
			return err
		}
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

// togetherShare is the part of polyreme.workspace_mem that rows take before they are written together.
const togetherShare = 128

// store writes a row, or has it written with others.
func (c *changing) store(e event) error {
	switch {
	case !e.Relation.Stored(): // its triggers have done it
	case c.hidden:
		return c.add(&c.unseen, e)
	case c.together:
		return c.queue(e)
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
		if err := c.note(e); err != nil {
			return err
		}
		e = e.up()
	}
	if err := c.checkRow(e, plan.WhenStored); err != nil {
		return err
	}
	if err := c.note(e); err != nil {
		return err
	}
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
	return c.returns(rows[0])
}

// note keeps the event of a changed row, if a constraint or an AFTER trigger will ask for it.
func (r *run) note(e event) error {
	r.wrote = true
	after := func(t plan.RowTrigger) bool { return !t.Type.Has(catalog.Before | catalog.InsteadOf) }
	if len(e.Keys)+len(e.Exclusions) == 0 && !slices.ContainsFunc(e.Triggers, after) {
		return nil
	}
	return r.add(&r.events, e)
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
	if err == nil && stored.OnlyRivals {
		err = c.test(stored, stored.Violated)
	}
	if err != nil || k.Event == 0 {
		return err
	}
	rival := event{RowChange: k, frame: rivals[0]}
	if c.changed.has(rival.place()) {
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
		found, err := c.find(k, of)
		if err != nil || found.length == 0 {
			return nil, err
		}
		rivals := []frame{found.first[0].frame}
		if k.Event != 0 {
			return rivals, nil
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
		c.changed.add(place{in.Relation.OID, c.tx.Place(in.Relation.OID, row[0].Int64())})
	}
	return err
}

// queue has a row written with others.
func (r *run) queue(e event) error {
	r.postponed = append(r.postponed, event{RowChange: e.RowChange, frame: e.frame, line: r.line})
	if r.bytes += types.Footprint(e.frame); r.bytes > r.tx.Settings().WorkspaceBytes/togetherShare {
		return r.flush()
	}
	return nil
}

// flush writes the rows that have waited, those of one table together.
func (r *run) flush() error {
	if len(r.postponed) == 0 {
		return nil
	}
	byTable := map[uint32][]event{}
	for _, e := range r.postponed {
		byTable[e.Relation.OID] = append(byTable[e.Relation.OID], e)
	}
	r.postponed, r.bytes = nil, 0
	for _, table := range slices.Sorted(maps.Keys(byTable)) {
		if err := r.writeAll(byTable[table]); err != nil {
			return err
		}
	}
	return nil
}

// writeAll writes rows of one table.
func (r *run) writeAll(left []event) error {
	for len(left) > 0 {
		of := left[0].RowChange
		var rows []plans.Row
		for len(rows) < len(left) && left[len(rows)].RowChange == of {
			rows = append(rows, left[len(rows)].row())
		}
		if err := r.write(of, rows); err != nil {
			if row := pgerr.From(err).Row; row > 0 {
				r.line = left[row-1].line
			} else if r.line = 0; len(rows) == 1 {
				r.line = left[0].line
			}
			if of.Conflict != nil && pgerr.Code(err) == pgerr.UniqueViolation {
				return r.lateConflict(of, rows, err)
			}
			return err
		}
		left = left[len(rows):]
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
func (c *changing) test(e event, violated *plan.Formula) error {
	if violated == nil {
		return nil
	}
	rows, err := c.query(violated, e.frame)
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
