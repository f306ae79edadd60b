package modify

import (
	"cmp"
	"context"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/txn"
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

// followKeys acts and checks for the foreign keys of some events of one change. PostgreSQL goes through all keys for one row, and then
// takes the next row. Where nobody can tell the difference, each key is followed for all rows at once.
func (r *run) followKeys(events []event) error {
	if len(events) == 0 {
		return nil
	}
	keys := events[0].Keys
	if len(events) > 1 && slices.ContainsFunc(keys, acts) {
		if together, err := r.mayActTogether(events); err != nil {
			return err
		} else if !together {
			for i := 0; err == nil && i < len(events); i++ {
				err = r.followKeys(events[i : i+1])
			}
			return err
		}
	}
	var asserted assertions
	if len(events) > 1 && !slices.ContainsFunc(keys, acts) {
		for _, e := range events {
			for n := range keys {
				if err := r.check(&keys[n], e, &asserted); err != nil {
					return err
				}
			}
		}
		return r.assert(asserted)
	}
	for n := range keys {
		if acts(keys[n]) { // the checks of the older keys come first
			if err := r.assert(asserted); err != nil {
				return err
			}
			asserted = nil
		}
		if err := r.followKey(&keys[n], events, &asserted); err != nil {
			return err
		}
	}
	return r.assert(asserted)
}

func acts(k plan.Reference) bool { return k.Action != nil || k.Ruled != nil }

// mayActTogether tells whether the order in which actions run cannot show: they fire no triggers, and no check fails before them.
func (r *run) mayActTogether(events []event) (bool, error) {
	keys := events[0].Keys
	if firesTriggers(keys, map[*plan.Stage]bool{}) {
		return false, nil
	}
	for n := range keys {
		k := &keys[n]
		for i := 0; !acts(*k) && !k.Asserted && r.mayFail(k) && i < len(events); i++ {
			if events[i].key(k) == nil {
				continue
			} else if missed, err := r.first(k.Dangles, events[i].frame); err != nil || missed != nil {
				return false, err
			}
		}
	}
	return true, nil
}

// firesTriggers tells whether the actions of some keys may do so, or have rules.
func firesTriggers(keys []plan.Reference, seen map[*plan.Stage]bool) bool {
	return slices.ContainsFunc(keys, func(k plan.Reference) bool {
		if k.Action == nil || seen[k.Action] {
			return k.Ruled != nil
		}
		seen[k.Action] = true
		c := k.Action.Changes[0]
		return len(c.Triggers) > 0 || c.Members != nil || firesTriggers(c.Keys, seen)
	})
}

// followKey is followKeys for one key.
func (r *run) followKey(k *plan.Reference, events []event, asserted *assertions) (err error) {
	events = slices.DeleteFunc(slices.Clone(events), func(e event) bool { return e.key(k) == nil })
	if len(events) > 0 && acts(*k) {
		err = r.act(k, events)
	}
	for i := 0; err == nil && i < len(events) && (k.Asserted || k.Action == nil || k.MayLeaveRows()); i++ {
		err = r.check(k, events[i], asserted)
	}
	return err
}

// act runs the action of a foreign key for some events. It is a statement of its own, whose events follow those that there are.
func (r *run) act(k *plan.Reference, events []event) error {
	defer r.host.EnterAction(k.Relation.Owner)()
	if r.acting = true; k.Ruled != nil {
		return r.actByRules(k.Ruled, events[0].frame)
	}
	keys, row := builtin.NewRowSpool(r.tx.Space(), r.tx.Settings().WorkspaceBytes), make([]types.Value, 2*len(k.Places))
	defer keys.Close()
	for _, e := range events {
		for n, i := range k.Places {
			row[2*n], row[2*n+1] = e.frame[e.Old(i)], e.frame[e.New(i)]
		}
		if err := keys.Add(row); err != nil {
			return err
		}
	}
	list, err := keys.Value()
	if r.changed = (places{}); err != nil {
		return err
	}
	return r.runStage(k.Action, []types.Value{list})
}

// actByRules runs what rules make of an action.
func (r *run) actByRules(a *plan.RuledAction, cause frame) (err error) {
	for i, slot := range a.Slots {
		r.params[a.Param-1+i] = cause[slot]
	}
	for i := 0; i < len(a.Stages) && err == nil; i++ {
		r.changed = places{}
		err = r.runStage(&a.Stages[i], r.params)
	}
	return err
}

// checksNow tells whether a foreign key is checked at the end of the statement.
func (r *run) checksNow(k *plan.Reference) bool { return k.Restricts || !r.tx.Deferred(k.Constraint) }

// mayFail tells whether the check of a foreign key that SQLite knows has to look at the rows. SQLite counts the keys that are missing.
func (r *run) mayFail(k *plan.Reference) bool { return k.Always || r.tx.Dangles() && r.checksNow(k) }

// check fails if the key of an event misses a row. Where SQLite does not know the foreign key, it leaves that to an assertion.
func (r *run) check(k *plan.Reference, e event, asserted *assertions) error {
	switch {
	case e.key(k) == nil:
	case k.Asserted:
		violation := func(e event, _ []types.Value) error { return r.dangling(k, e) }
		return r.cover(asserted, assertion{constraint: k.Constraint, query: k.Dangles, mayWait: !k.Restricts, key: k, violation: violation}, e)
	case r.mayFail(k):
		if err := r.checkKey(k, e); err != nil {
			return cmp.Or(r.assert(*asserted), err) // the checks that have gathered come before this one
		}
	case r.tx.Dangles():
		return r.checkLater(k, e)
	}
	return nil
}

// checkLater has a deferred foreign key checked for an event, in its turn among the deferred triggers. Where the transaction has
// altered the tables by then, the check of all keys at COMMIT is left.
func (r *run) checkLater(k *plan.Reference, e event) error {
	return r.leave(txn.Duty{Constraint: k.Constraint, Query: k.Dangles}, e, func(ctx context.Context, events []event) error {
		cat, err := r.tx.Catalog(ctx)
		if err != nil || !r.tx.Dangles() || r.plan.Keep(cat) == nil {
			return err
		}
		later := &run{Modify: r.Modify, ctx: ctx, tx: r.tx, plan: r.plan}
		defer later.close()
		for i := 0; err == nil && i < len(events); i++ {
			err = later.checkKey(k, events[i])
		}
		return err
	})
}

// checkKey fails if the key of an event is referred to, and is not there.
func (r *run) checkKey(k *plan.Reference, e event) error {
	for {
		since := r.tx.Changes()
		if missed, err := r.first(k.Dangles, e.frame); err != nil || missed == nil {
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
	return k.Violation(r.plan.Catalog, e.place().relation, e.key(k), r.tx.ValueEnv(r.plan.Catalog))
}
