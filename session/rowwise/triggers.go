package rowwise

import (
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn"
	"polyreme/txn/plans"
)

// subject is what triggers for the statement fire once for.
type subject struct {
	relation uint32
	event    catalog.TriggerType
}

// statement is what a run has of a subject.
type statement struct {
	fields   []plpgsql.Field
	begun    bool
	end      int // the event at which its AFTER STATEMENT triggers fire
	gathered bool
	old, new types.Value // its transition tables, then
}

func subjectOf(c *plan.RowChange) subject { return subject{c.Relation.OID, c.Event} }

func (r *run) statement(c *plan.RowChange) *statement {
	if r.subjects[subjectOf(c)] == nil {
		r.subjects[subjectOf(c)] = &statement{fields: plpgsql.FieldsOf(c.Relation)}
	}
	return r.subjects[subjectOf(c)]
}

// own returns the changes that the statement itself says, in the order in which they begin.
func (r *run) own() (changes []*plan.RowChange) {
	for _, counts := range [...]bool{true, false} {
		for _, s := range r.Stages {
			if c := s.Change; c != nil && s.Counts == counts {
				if changes = append(changes, c); c.Conflict != nil && c.Conflict.Event != 0 {
					changes = append(changes, c.Conflict)
				}
			}
		}
	}
	if r.Merges {
		order := []catalog.TriggerType{catalog.OnInsert, catalog.OnUpdate, catalog.OnDelete}
		slices.SortStableFunc(changes, func(a, b *plan.RowChange) int { return slices.Index(order, a.Event) - slices.Index(order, b.Event) })
	}
	return changes
}

// before fires the BEFORE STATEMENT triggers.
func (r *run) before() error {
	for _, c := range r.own() {
		if err := r.begin(c); err != nil {
			return err
		}
	}
	return nil
}

// begin fires those of a change, unless its subject has begun.
func (r *run) begin(c *plan.RowChange) error {
	s := r.statement(c)
	if s.begun {
		return nil
	}
	s.begun = true
	return r.fireAll(event{RowChange: c}, catalog.Before)
}

// endAll ends what before has begun.
func (r *run) endAll() error {
	changes := r.own()
	if len(changes) > 0 && changes[0].Event != catalog.OnTruncate {
		slices.Reverse(changes)
	}
	for _, c := range changes {
		if err := r.end(c); err != nil {
			return err
		}
	}
	return nil
}

// end has the AFTER STATEMENT triggers of a change fire after the events so far.
func (r *run) end(c *plan.RowChange) error {
	r.subjects[subjectOf(c)].end = r.events.length
	return r.add(&r.events, event{RowChange: c})
}

// after fires the AFTER triggers.
func (r *run) after() error {
	return r.events.each(func(i int, e event) error {
		if e.frame == nil && r.subjects[subjectOf(e.RowChange)].end != i {
			return nil
		}
		e.acted = i >= r.said
		return r.fireAll(e, 0)
	})
}

// fires tells whether a trigger is for an event at a time.
func (r *run) fires(t *plan.RowTrigger, e event, timing catalog.TriggerType) (bool, error) {
	if t.Type&(catalog.Before|catalog.InsteadOf) != timing || t.Type.Has(catalog.ForEachRow) != (e.frame != nil) || !t.Fires(r.tx.Settings().Replica) {
		return false, nil
	}
	if e.acted { // PostgreSQL computes the condition during the action
		defer r.host.EnterAction(e.Relation.Owner)()
	}
	return r.holds(t.Condition, e.frame)
}

// fireAll fires the triggers whose results do not count.
func (r *run) fireAll(e event, timing catalog.TriggerType) error {
	for i := range e.Triggers {
		t := &e.Triggers[i]
		if fires, err := r.fires(t, e, timing); err != nil {
			return err
		} else if !fires {
			continue
		}
		if err := r.gather(t, e); err != nil {
			return err
		}
		var err error
		if k := e.Relation.ConstraintByOID(t.Constraint); k != nil && r.tx.Deferred(k) {
			err = r.postpone(k, t, e)
		} else {
			_, err = r.host.CallTrigger(r.ctx, t.Function, r.data(t, e), nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// postpone has a trigger fire when its constraint is not deferred any more.
func (r *run) postpone(k *catalog.Constraint, t *plan.RowTrigger, e event) error {
	return r.leave(txn.Duty{Constraint: k, Trigger: t}, e, func(ctx context.Context, events []event) (err error) {
		for i := 0; err == nil && i < len(events); i++ {
			_, err = r.host.CallTrigger(ctx, t.Function, r.data(t, events[i]), nil)
		}
		return err
	})
}

// leave is txn.Transaction.Defer for the frame of an event. fulfil may be given those of later runs of the plan.
func (r *run) leave(d txn.Duty, e event, fulfil func(context.Context, []event) error) error {
	slots := len(e.frame)
	d.Of = e.RowChange
	return r.tx.Defer(d, func(ctx context.Context, frames [][]byte) error {
		events := make([]event, len(frames))
		for i := range events {
			events[i] = event{RowChange: d.Of, frame: make(frame, slots)}
			if _, err := raftlog.DecodeValues(frames[i], events[i].frame); err != nil {
				return err
			}
		}
		return fulfil(ctx, events)
	}, raftlog.AppendValues(nil, e.frame))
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
			if slices.EqualFunc(row.Old, row.New, types.Value.Identical) {
				return false, nil
			}
		default:
			var given []types.Value
			if given, err = r.callBefore(t, e); given == nil {
				return false, err
			}
			copy(row.New, given)
		}
		if err != nil {
			return false, err
		}
	}
	return true, nil
}

// callBefore runs the function of a BEFORE ROW trigger. The earlier rows wait to be written together for as long as it only
// computes. If they fail then, it was not called as far as anybody can tell.
func (r *run) callBefore(t *plan.RowTrigger, e event) ([]types.Value, error) {
	var failure error
	row, err := r.host.CallTrigger(r.ctx, t.Function, r.data(t, e), func() error {
		if failure == nil {
			failure = r.flush()
		}
		return failure
	})
	if failure != nil {
		return nil, failure
	}
	return row, err
}

// data is what the function of a trigger sees.
func (r *run) data(t *plan.RowTrigger, e event) *plpgsql.Trigger {
	of, row := r.statement(e.RowChange), e.row()
	data := &plpgsql.Trigger{
		Name: t.Name, When: t.Type.Timing(), Level: t.Type.Level(), Operation: e.Event.Operation(), Args: t.Args,
		Relation: e.Relation.OID, Schema: e.Relation.SchemaName, Table: e.Relation.Name, Fields: of.fields, Old: row.Old, New: row.New,
	}
	if t.OldTable != "" {
		data.Transitions = append(data.Transitions, plpgsql.Transition{Name: t.OldTable, Rows: of.old})
	}
	if t.NewTable != "" {
		data.Transitions = append(data.Transitions, plpgsql.Transition{Name: t.NewTable, Rows: of.new})
	}
	return data
}

// gather makes the transition tables of an event's statement, if a trigger is the first to name one.
func (r *run) gather(t *plan.RowTrigger, e event) (err error) {
	of := r.statement(e.RowChange)
	if t.OldTable == "" && t.NewTable == "" || of.gathered {
		return nil
	}
	table := func(side func(plans.Row) []types.Value) (types.Value, error) {
		return r.rowList(func(take taker) error {
			return r.events.each(func(_ int, other event) error {
				if row := side(other.row()); row != nil && other.named == nil && subjectOf(other.RowChange) == subjectOf(e.RowChange) {
					return take(row)
				}
				return nil
			})
		})
	}
	if of.old, err = table(func(row plans.Row) []types.Value { return row.Old }); err == nil {
		of.new, err = table(func(row plans.Row) []types.Value { return row.New })
	}
	of.gathered = true
	return err
}
