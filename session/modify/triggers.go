package modify

import (
	"context"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/level"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/deferred"
)

// subject is what triggers for the statement fire once for.
type subject struct {
	relation uint32
	event    catalog.TriggerType
}

// statement is one firing of the statement triggers of a subject. Later changes of that subject are part of it until a trigger has
// read its transition tables.
type statement struct {
	subject
	fields []plpgsql.Field
	begun  bool
	ends   int // how many of its ends are among the events; only the last one fires

	old, new *builtin.RowSpool // its transition tables, nil until they get rows
	closed   bool
	tables   [2]types.Value // their values, once it is closed
}

func (r *run) statement(c *plan.RowChange) *statement {
	of := subject{c.Relation.OID, c.Event}
	if s := r.subjects[of]; s != nil && !s.closed {
		return s
	} else if r.subjects == nil {
		r.subjects = map[subject]*statement{}
	}
	r.subjects[of] = &statement{subject: of, fields: plpgsql.FieldsOf(c.Relation)}
	return r.subjects[of]
}

// changesOf returns those of a ModifyTable, in the order in which they begin.
func (r *run) changesOf(actions []exec.Action) (changes []*plan.RowChange) {
	for i := range actions {
		c := r.stage.Changes[actions[i].Change]
		if changes = append(changes, c); c.Conflict != nil && c.Conflict.Event != 0 {
			changes = append(changes, c.Conflict)
		}
	}
	order := []catalog.TriggerType{catalog.OnInsert, catalog.OnUpdate, catalog.OnDelete}
	slices.SortStableFunc(changes, func(a, b *plan.RowChange) int { return slices.Index(order, a.Event) - slices.Index(order, b.Event) })
	return changes
}

// Begin implements exec.Writer: it fires the BEFORE STATEMENT triggers.
func (r *run) Begin(actions []exec.Action) (err error) {
	for _, c := range r.changesOf(actions) {
		if err := r.begin(c); err != nil {
			return err
		}
	}
	return nil
}

// hasStatementTriggers tells whether the table of a change has triggers for such statements at a time. As in PostgreSQL, one with
// UPDATE OF counts whatever the columns are: the first change of a statement decides about BEFORE, and the last about AFTER.
func hasStatementTriggers(c *plan.RowChange, timing catalog.TriggerType) bool {
	return slices.ContainsFunc(c.Relation.Triggers, func(t *catalog.Trigger) bool {
		return t.Type.Has(c.Event) && t.Type&(catalog.ForEachRow|catalog.Before) == timing
	})
}

// begin fires those of a change, unless its statement has begun.
func (r *run) begin(c *plan.RowChange) error {
	if !hasStatementTriggers(c, catalog.Before) {
		return nil
	}
	s := r.statement(c)
	if s.begun {
		return nil
	}
	s.begun = true
	return r.fire(event{eventKind: eventKind{RowChange: c, of: s}}, c.Triggers, catalog.Before)
}

// End implements exec.Writer. COPY runs its ModifyTable once for each line, and ends only after the last.
func (r *run) End(actions []exec.Action) error {
	changes := r.changesOf(actions)
	// Rows that wait may have events yet to come, and those of an upsert also rows for RETURNING.
	if slices.ContainsFunc(changes, func(c *plan.RowChange) bool {
		return c.Upsert != plan.NoPart || len(c.Triggers) > 0 && r.plan.Kind != plan.Copy
	}) {
		if err := r.flush(); err != nil {
			return err
		}
	}
	for _, c := range slices.Backward(changes) {
		r.end(c)
	}
	if r.plan.Kind == plan.Copy {
		return nil
	}
	return r.endStatements()
}

// end notes that a change has had its last row.
func (r *run) end(c *plan.RowChange) {
	if hasStatementTriggers(c, 0) && !slices.Contains(r.ended, c) {
		r.ended = append(r.ended, c)
	}
}

// endStatements has the AFTER STATEMENT triggers of such changes fire after the events so far.
func (r *run) endStatements() (err error) {
	for i := 0; err == nil && i < len(r.ended); i++ {
		s := r.statement(r.ended[i])
		s.ends++
		err = r.add(r.events, event{eventKind: eventKind{RowChange: r.ended[i], of: s, acted: r.acting}})
	}
	r.ended = nil
	return err
}

func (r *run) afterStatement(e event) error {
	if e.of.ends--; e.of.ends > 0 {
		return nil
	}
	return r.fire(e, e.Triggers, 0)
}

// fires tells whether a trigger is for an event at a time.
func (r *run) fires(t *plan.RowTrigger, e event, timing catalog.TriggerType) (bool, error) {
	if t.Type&(catalog.Before|catalog.InsteadOf) != timing || t.Type.Has(catalog.ForEachRow) != (e.frame != nil) || !t.Fires(r.tx.Settings().Replica) {
		return false, nil
	}
	if t.Verdict != 0 {
		return e.frame[t.Verdict].Bool(), nil
	}
	if e.acted && timing == 0 && t.Condition != nil { // PostgreSQL computes the condition during the action
		defer r.host.EnterAction(e.Relation.Owner)()
	}
	return r.holds(t.Condition, e.frame)
}

// judge computes the conditions of the AFTER triggers of a row that has just changed.
func (r *run) judge(e event) error {
	for i := range e.Triggers {
		if t := &e.Triggers[i]; t.Verdict != 0 && t.Fires(r.tx.Settings().Replica) {
			holds, err := r.holds(t.Condition, e.frame)
			if err != nil {
				return err
			}
			e.frame[t.Verdict] = types.BoolValue(holds)
		}
	}
	return nil
}

// fire fires those of some triggers that are for an event at a time. Their results do not count.
func (r *run) fire(e event, triggers []plan.RowTrigger, timing catalog.TriggerType) error {
	for i := range triggers {
		t := &triggers[i]
		if fires, err := r.fires(t, e, timing); err != nil {
			return err
		} else if !fires {
			continue
		}
		if err := r.closeTransitions(t, e.of); err != nil {
			return err
		}
		var err error
		if k := e.Relation.ConstraintByOID(t.Constraint); k != nil && r.tx.Deferred.Defers(k) {
			err = r.postpone(k, t, e)
		} else {
			_, err = r.call(t, e)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// postpone has a trigger fire when its constraint is not deferred any more.
func (r *run) postpone(k *catalog.Constraint, t *plan.RowTrigger, e event) error {
	d := deferred.Duty{Constraint: k, Trigger: t}
	if r.plan.Catalog.Level.Has(level.TriggerRoles) {
		d.Role = r.host.Role()
	}
	return r.leave(d, e, func(ctx context.Context, events []event) (err error) {
		if d.Role != 0 && d.Role != r.host.Role() {
			defer r.host.ActAs(d.Role)()
		}
		for i := 0; err == nil && i < len(events); i++ {
			_, err = r.host.CallTrigger(ctx, t.Function, r.data(t, events[i]))
		}
		return err
	})
}

// leave is deferred.Queue.Add for the frame of an event. fulfil may be given those of later runs of the plan.
func (r *run) leave(d deferred.Duty, e event, fulfil func(context.Context, []event) error) error {
	slots := len(e.frame)
	d.Of = e.RowChange
	return r.tx.Deferred.Add(d, func(ctx context.Context, frames [][]byte) error {
		events := make([]event, len(frames))
		for i := range events {
			events[i] = event{eventKind: eventKind{RowChange: d.Of}, frame: make(frame, slots)}
			if _, err := raftlog.DecodeRow(frames[i], events[i].frame); err != nil {
				return err
			}
		}
		return fulfil(ctx, events)
	}, raftlog.AppendRow(nil, e.frame))
}

// beforeRow fires the BEFORE ROW or INSTEAD OF triggers. Each may change the new row, or say that
// the event does not happen.
func (r *run) beforeRow(e event) (goesOn bool, err error) {
	timing, row := catalog.Before, e.row()
	if !e.Relation.Stored() {
		timing = catalog.InsteadOf
	}
	for i := range e.Triggers {
		t := &e.Triggers[i]
		fires, err := r.fires(t, e, timing)
		switch {
		case !fires:
		case t.Assigns != nil:
			err = r.compute(t.Assigns, e.frame)
		case t.Function == catalog.SuppressRedundantUpdates:
			if e.isRedundant() {
				return false, nil
			}
		default:
			var given []types.Value
			if given, err = r.call(t, e); given == nil {
				return false, err
			}
			copy(row.New, given)
			e.clearVirtual()
		}
		if fires && e.Event == catalog.OnUpdate { // After INSERT, PL/pgSQL shows the next trigger what this one has assigned to them.
			e.clearGenerated()
		}
		if err != nil {
			return false, err
		}
	}
	return true, nil
}

// call runs the function of a trigger. The earlier rows wait to be written together for as long as it only computes. If they fail
// then, it was not called as far as anybody can tell.
func (r *run) call(t *plan.RowTrigger, e event) (row []types.Value, err error) {
	err = r.tx.Within(func() (err error) {
		row, err = r.host.CallTrigger(r.ctx, t.Function, r.data(t, e))
		return err
	})
	if r.failure != nil {
		return nil, r.failure
	}
	return row, err
}

// data is what the function of a trigger sees.
func (r *run) data(t *plan.RowTrigger, e event) *plpgsql.Trigger {
	of, row := e.of, e.row()
	if of == nil {
		of = r.statement(e.RowChange)
	}
	data := &plpgsql.Trigger{
		Name: t.Name, When: t.Type.Timing(), Level: t.Type.Level(), Operation: e.Event.Operation(), Args: t.Args,
		Relation: e.Relation.OID, Schema: e.Relation.SchemaName, Table: e.Relation.Name, Fields: of.fields, Old: row.Old, New: row.New,
	}
	if e.frame != nil {
		data.Versions = func() (old, new types.Value, err error) {
			err = r.tx.SettleRowVersion(r.ctx, e.Relation)
			return r.tx.Restamped(e.frame[plan.SlotVersion]), r.newVersion(e), err
		}
	}
	if t.OldTable != "" {
		data.Transitions = append(data.Transitions, plpgsql.Transition{Name: t.OldTable, Rows: of.tables[0]})
	}
	if t.NewTable != "" {
		data.Transitions = append(data.Transitions, plpgsql.Transition{Name: t.NewTable, Rows: of.tables[1]})
	}
	return data
}

func hasTransitions(t plan.RowTrigger) bool { return t.OldTable != "" || t.NewTable != "" }

// addTransition adds a changed row to the transition tables of its statement, if a trigger has any.
func (r *run) addTransition(e event) (err error) {
	s, row := e.of, e.row()
	if e.named != nil || !slices.ContainsFunc(e.Triggers, hasTransitions) {
		return nil
	} else if s.old == nil {
		s.old, s.new = r.newRowList(), r.newRowList()
	}
	if row.Old != nil {
		err = s.old.Add(row.Old)
	}
	if row.New != nil && err == nil {
		err = s.new.Add(row.New)
	}
	return err
}

// closeTransitions completes the transition tables of a statement, if a trigger is the first to name one.
func (r *run) closeTransitions(t *plan.RowTrigger, s *statement) (err error) {
	if !hasTransitions(*t) || s.closed {
		return nil
	} else if s.closed = true; s.old == nil {
		s.old, s.new = r.newRowList(), r.newRowList()
	}
	if s.tables[0], err = s.old.Value(); err == nil {
		s.tables[1], err = s.new.Value()
	}
	return err
}
