package rowwise

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/service/plans"
	"polyreme/service/rowlocks"
	"polyreme/sqlfsm"
	"polyreme/txn"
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
	return row
}

// place is a row of a table.
type place struct {
	relation uint32
	row      int64
}

// find returns the rows of a change, locked where they are there. cause is the frame that it follows
// from, if any.
func (r *run) find(c *plan.RowChange, cause frame) (frames []frame, err error) {
	var rows [][]types.Value
	switch {
	case c.Event == catalog.OnTruncate:
	case c.Event == catalog.OnInsert && r.plan.Kind == plan.Copy:
		rows, err = r.findCopied(c)
	case c.Event.Has(catalog.OnUpdate|catalog.OnDelete) && c.Relation.Stored():
		rows, err = r.findLocked(c, cause)
	default:
		rows, err = r.query(c.Find, cause)
	}
	if err != nil {
		return nil, err
	}
	for i, row := range rows {
		f := make(frame, c.Slots)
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
	for _, row := range r.copied {
		copy(r.params, row)
		one, err := r.query(c.Find, nil)
		if err != nil {
			return nil, err
		}
		rows = append(rows, one...)
	}
	return rows, nil
}

func (r *run) findLocked(c *plan.RowChange, cause frame) (rows [][]types.Value, err error) {
	places, err := r.tx.Claim(r.ctx, &txn.Portal{Plan: r.plan.OfPart(c.Write)}, c, func(locked []int64) (ids []int64, err error) {
		if c.Skips {
			r.params[r.Params-1] = plans.RowArray(locked)
		}
		rows, err = r.query(c.Find, cause)
		for _, row := range rows {
			ids = append(ids, row[0].Int64())
		}
		return ids, err
	})
	for i, at := range places {
		rows[i][0] = types.IntValue(at)
	}
	return rows, err
}

// changing is a stage whose rows take their turns.
type changing struct {
	*run
	*plan.Stage
	rows     int
	hidden   bool // its writes wait for the statement's queries
	together bool // nothing looks at the table between them
	returned [][]types.Value
}

// change makes the changes of a stage, and returns the rows of RETURNING.
func (r *run) change(s *plan.Stage, frames []frame) ([][]types.Value, error) {
	c := changing{run: r, Stage: s, rows: len(frames), hidden: s.Hidden && s.Keep > 0, together: !r.looks(s.Change)}
	earlier := r.postponed
	r.postponed = nil
	for _, f := range frames {
		if err := cmp.Or(context.Cause(r.ctx), c.turn(event{s.Change, f})); err != nil {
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
		return f != nil && f.Part != plan.NoPart && r.Parts[f.Part].Effects.Has(effect.Calls)
	}
	return c.Conflict != nil || calls(c.Returning) || slices.ContainsFunc(c.Values, calls) || len(c.Checks) > 0 ||
		slices.ContainsFunc(c.Triggers, func(t plan.RowTrigger) bool { return t.Type.Has(catalog.Before) && t.Type.Has(catalog.ForEachRow) })
}

// turn changes one row.
func (c *changing) turn(e event) error {
	if e.Event != catalog.OnInsert && e.Relation.Stored() {
		at := place{e.Relation.OID, e.row().Place}
		if c.changed[at] && c.Merges {
			return errTwice("MERGE", "not more than one source row matches any one target row")
		} else if c.changed[at] {
			return nil
		}
		c.changed[at] = true
	}
	counted := types.Footprint(e.frame)
	for _, f := range e.Values {
		if err := c.compute(f, e.frame); err != nil {
			return err
		}
	}
	if goesOn, err := c.beforeRow(e); err != nil || !goesOn {
		return err
	}
	if err := c.compute(e.Generated, e.frame); err != nil {
		return err
	}
	c.bytes -= counted
	if err := c.keep(e.frame); err != nil {
		return err
	}
	if e.Conflict != nil {
		return c.upsert(e)
	}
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
		return c.write(e.RowChange, []plans.Row{e.row()}, c.rows)
	}
	return nil
}

// done notes that a row has changed.
func (c *changing) done(e event) error {
	for i := range e.Checks {
		if shown, err := c.holds(e.Checks[i].Condition, e.frame); err != nil {
			return err
		} else if !shown {
			return e.Checks[i].Violation(e.RowChange, e.row().New, c.tx.ValueEnv(c.plan.Catalog))
		}
	}
	c.events = append(c.events, e)
	if c.Counts {
		c.result.Changed++
	}
	if e.Returning == nil {
		return nil
	}
	rows, err := c.query(e.Returning, e.frame)
	if err != nil {
		return err
	}
	c.returned = append(c.returned, rows[0])
	return c.keep(rows[0])
}

// upsert is INSERT … ON CONFLICT of one row.
func (c *changing) upsert(e event) error {
	k := e.Conflict
	rivals, err := c.find(k, e.frame)
	if err == nil && len(rivals) == 0 {
		refusal := c.store(e)
		if refusal == nil {
			return c.inserted(e)
		}
		if pgerr.Code(refusal) != pgerr.UniqueViolation || c.tx.Isolation >= ast.RepeatableRead {
			return refusal
		}
		if rivals, err = c.find(k, e.frame); err == nil && len(rivals) == 0 { // it has not waited for one, then
			return refusal
		}
	}
	if err != nil || k.Event == 0 {
		return err
	}
	rival := event{k, rivals[0]}
	if c.changed[place{k.Relation.OID, rival.row().Place}] {
		return errTwice("ON CONFLICT DO UPDATE", "no rows proposed for insertion within the same command have duplicate constrained values")
	}
	if wanted, err := c.holds(k.Where, rival.frame); err != nil || !wanted {
		return err
	}
	return c.turn(rival)
}

// inserted is done for a row that later ones of ON CONFLICT DO UPDATE must not find.
func (c *changing) inserted(e event) error {
	if c.rows > 1 && e.Conflict.Event != 0 {
		rows, err := c.query(e.Conflict.Find, e.frame)
		if err != nil {
			return err
		}
		for _, row := range rows {
			c.changed[place{e.Relation.OID, c.tx.PlaceOf(e.RowChange, row[0].Int64())}] = true
		}
	}
	return c.done(e)
}

// flush writes the rows that have waited.
func (r *run) flush() error {
	for len(r.postponed) > 0 {
		of := r.postponed[0].RowChange
		var rows []plans.Row
		for ; len(r.postponed) > 0 && r.postponed[0].RowChange == of; r.postponed = r.postponed[1:] {
			rows = append(rows, r.postponed[0].row())
		}
		err := r.write(of, rows, len(rows))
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
	copy(f[of.New(0):], rows[0].New)
	if rivals, err := r.query(of.Conflict.Find, f); err != nil || len(rivals) == 0 {
		return refusal
	}
	return script.Conflict(nil)
}

// write writes some rows of a change that has so many in all.
func (r *run) write(of *plan.RowChange, rows []plans.Row, all int) error {
	part := of.Write
	if all > rowlocks.KeysMax {
		part = of.WriteMany
	}
	p := &txn.Portal{Plan: r.plan.OfPart(part)}
	err := r.tx.Change(r.ctx, p, of, rows)
	if sqlfsm.RowDiffers(err) && r.tx.ChangedSince(r.began, p.Plan) {
		return pgerr.New(pgerr.TriggeredDataChangeViolation, "tuple to be %sd was already modified by an operation triggered by the current command",
			strings.ToLower(of.Event.Operation())).
			WithHint("Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to other rows.")
	}
	return err
}
