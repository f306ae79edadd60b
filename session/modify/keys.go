package modify

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
)

// keyRows returns the row whose key a foreign key has to follow or to check, and the other version of that row. Either may be nil.
func (e event) keyRows(k *plan.Reference) (row, other []types.Value) {
	both := e.row()
	if k.Referenced {
		return both.Old, both.New
	}
	return both.New, both.Old
}

// concerns tells whether the event leaves a foreign key anything to do.
func (e event) concerns(k *plan.Reference) bool {
	row, other := e.keyRows(k)
	if row == nil || slices.ContainsFunc(k.Places, func(i int) bool { return row[i].IsNull() }) {
		return false
	}
	return other == nil || slices.ContainsFunc(k.Places, e.changes)
}

// key returns the values of a foreign key that the event concerns.
func (e event) key(k *plan.Reference) []types.Value {
	row, _ := e.keyRows(k)
	key := make([]types.Value, len(k.Places))
	for n, i := range k.Places {
		key[n] = row[i]
	}
	return key
}

// keysOf returns the values that a foreign key has in those of some events which concern it, and the numbers of these events.
func keysOf(k *plan.Reference, events []event) (keys [][]types.Value, numbers []int) {
	for i, e := range events {
		if e.concerns(k) {
			keys, numbers = append(keys, e.key(k)), append(numbers, i)
		}
	}
	return keys, numbers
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
	unchecked := 0
	for n := range keys {
		if !acts(keys[n]) {
			continue
		}
		if err := r.check(keys[unchecked:n], events); err != nil { // The checks of the older keys come first.
			return err
		}
		unchecked = n
		if some := slices.DeleteFunc(slices.Clone(events), func(e event) bool { return !e.concerns(&keys[n]) }); len(some) > 0 {
			if err := r.act(&keys[n], some); err != nil {
				return err
			}
		}
	}
	return r.check(keys[unchecked:], events)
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
		if acts(*k) || !r.checksNow(k) || !r.needsCheck(k) {
			continue
		}
		values, _ := keysOf(k, events)
		if violates, err := r.tx.ViolatesKeys(r.ctx, k, values); violates || err != nil {
			return false, err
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
func (r *run) checksNow(k *plan.Reference) bool {
	return k.Restricts || !r.tx.Deferred.Defers(k.Constraint)
}

// needsCheck tells whether the table writer has to check a foreign key for the events of the statement.
func (r *run) needsCheck(k *plan.Reference) bool {
	switch {
	case !k.Referenced:
		return r.doubts || k.Constraint.Deferrable // Such a key may have been deferred when its row was written.
	case k.Constraint.Period: // Only its assertion can tell whether other parents cover a child.
		return false
	}
	return k.Action == nil || k.MayLeaveRows() || r.tx.Isolation >= ast.RepeatableRead // An action misses the children that its snapshot lacks.
}

// check checks some foreign keys for some events, or leaves that for later. Of several violations it reports that of the first event.
func (r *run) check(keys []plan.Reference, events []event) error {
	var violation error
	for n := range keys {
		k := &keys[n]
		if !r.checksNow(k) || !r.needsCheck(k) {
			continue
		}
		values, numbers := keysOf(k, events)
		sound, err := r.tx.CheckKeys(r.ctx, k, values, &r.tally)
		if err != nil {
			return err
		} else if sound < len(values) {
			violation, events = r.dangling(k, events[numbers[sound]]), events[:numbers[sound]]
		}
	}
	if violation != nil {
		return violation
	}
	var asserted assertions
	for _, e := range events {
		for n := range keys {
			if err := r.checkLater(&keys[n], e, &asserted); err != nil {
				return err
			}
		}
	}
	return r.assert(asserted)
}

// checkLater gives an event to the transaction if its foreign key is deferred, and to an assertion if apply does not know that key.
func (r *run) checkLater(k *plan.Reference, e event, asserted *assertions) error {
	if !e.concerns(k) {
		return nil
	}
	if !r.checksNow(k) && r.needsCheck(k) {
		if err := r.tx.DeferKey(r.plan, k, e.place().relation, e.key(k)); err != nil {
			return err
		}
	}
	if !k.Asserted {
		return nil
	}
	return r.cover(asserted, assertion{constraint: k.Constraint, mayWait: !k.Restricts, key: k}, e)
}

func (r *run) dangling(k *plan.Reference, e event) error {
	return k.Violation(r.plan.Catalog, e.place().relation, e.key(k), r.tx.ValueEnv(r.plan.Catalog))
}
