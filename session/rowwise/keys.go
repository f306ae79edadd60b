package rowwise

import (
	"cmp"
	"context"
	"slices"

	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
)

// key returns the row whose key a foreign key has to follow or to check, nil where the event
// leaves it nothing to do.
func (e event) key(k *plan.Reference) []types.Value {
	both := e.row()
	row, other := both.New, both.Old
	if k.Referenced {
		row, other = other, row
	}
	if row == nil || slices.ContainsFunc(k.Places, func(i int) bool { return row[i].IsNull() }) ||
		other != nil && !slices.ContainsFunc(k.Places, func(i int) bool { return !row[i].Identical(other[i]) }) {
		return nil
	}
	return row
}

// act runs the actions of foreign keys, for the rows that these change as well.
func (r *run) act() error {
	r.said = r.events.length
	return r.events.each(func(_ int, e event) error {
		for n := range e.Keys {
			if err := r.actFor(&e.Keys[n], e); err != nil {
				return err
			}
		}
		return nil
	})
}

// actFor runs the action of one foreign key, if it has one for the event.
func (r *run) actFor(k *plan.Reference, e event) error {
	if k.Action == nil && k.Ruled == nil || e.key(k) == nil {
		return nil
	}
	defer r.host.EnterAction(k.Relation.Owner)()
	if k.Action != nil {
		return r.actOnce(k.Action, e.frame)
	}
	return r.actByRules(k.Ruled, e.frame)
}

// actOnce runs a change as a statement of its own.
func (r *run) actOnce(c *plan.RowChange, cause frame) error {
	if err := r.begin(c); err != nil {
		return err
	}
	found, err := r.find(c, cause)
	if err != nil {
		return err
	}
	r.changed = places{}
	if err := r.change(&plan.Stage{Change: c}, found, nil); err != nil {
		return err
	}
	return r.end(c)
}

// actByRules runs what rules make of an action.
func (r *run) actByRules(a *plan.RuledAction, cause frame) (err error) {
	for i, slot := range a.Slots {
		r.params[a.Param-1+i] = cause[slot]
	}
	for i := 0; i < len(a.Stages) && err == nil; i++ {
		if s := a.Stages[i]; s.Change != nil {
			err = r.actOnce(s.Change, nil)
		} else {
			err = r.each(s.Query, nil, func([]types.Value) error { return nil })
		}
	}
	return err
}

// check finds the foreign key that misses a row, if one does that is not deferred.
func (r *run) check() error {
	var asserted assertions
	dangles := r.wrote && r.tx.Dangles()
	err := r.events.each(func(_ int, e event) (err error) {
		for n := 0; err == nil && n < len(e.Keys); n++ {
			switch k := &e.Keys[n]; {
			case e.key(k) == nil:
			case k.Asserted:
				violation := func(e event, _ []types.Value) error { return r.dangling(k, e) }
				err = r.cover(&asserted, assertion{constraint: k.Constraint, query: k.Dangles, mayWait: !k.Restricts, key: k, violation: violation}, e)
			case dangles && (k.Restricts || !r.tx.Deferred(k.Constraint)):
				err = r.checkKey(k, e)
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	return r.assert(asserted)
}

// checkKey fails if the key of an event is referred to, and is not there.
func (r *run) checkKey(k *plan.Reference, e event) error {
	for {
		since := r.tx.Changes()
		if missed, err := r.query(k.Dangles, e.frame); err != nil || len(missed) == 0 {
			return err
		}
		if again, err := r.awaitChildren(r.ctx, k, e, since); err != nil || !again {
			return cmp.Or(err, r.dangling(k, e))
		}
	}
}

// awaitChildren waits for those who are changing rows that refer to the key which an event takes away. It tells
// whether these may be gone. since is as for txn.Transaction.AwaitRows.
func (r *run) awaitChildren(ctx context.Context, k *plan.Reference, e event, since int) (again bool, err error) {
	if !k.Referenced {
		return false, nil
	}
	var key []types.Value
	for _, i := range k.Places {
		key = append(key, e.key(k)[i])
	}
	waits, err := r.tx.Claimant(r.plan).Children(k.ForeignKeyRef, key)
	if err != nil {
		return false, err
	}
	return r.tx.AwaitRows(ctx, r.plan, waits, since)
}

func (r *run) dangling(k *plan.Reference, e event) error {
	table := uint32(e.frame[plan.SlotTable].Int64())
	if e.Route != nil { // the row may have moved, and then the error names the table of the statement
		table = e.Relation.OID
	}
	return k.Violation(r.plan.Catalog, table, e.key(k), r.tx.ValueEnv(r.plan.Catalog))
}
