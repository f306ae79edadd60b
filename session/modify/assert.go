package modify

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
	"polyreme/txn/script"
)

// Constraints that SQLite does not keep are queries which must find nothing. They go into the log
// behind the rows, where they see what others have committed meanwhile. Before the query of an EXCLUDE
// constraint or a deferrable key runs, the transaction waits for others whose rows conflict with its own.

// assertion is such a query for some rows.
type assertion struct {
	constraint *catalog.Constraint
	query      *plan.Formula
	mayWait    bool // if the constraint is deferred
	violation  func(of event, found []types.Value) error
	events     *list
	exclusion  *plan.Exclusion // or
	key        *plan.Reference
	waits      []locks.Item // for other transactions, before the query runs
}

// assertions are those of a statement, in the order in which their first rows came.
type assertions []*assertion

// cover has an assertion, or one like it, cover an event.
func (r *run) cover(all *assertions, a assertion, e event) error {
	at := slices.IndexFunc(*all, func(other *assertion) bool { return other.query == a.query && other.mayWait == a.mayWait })
	if at < 0 {
		a.events = new(list)
		at, *all = len(*all), append(*all, new(a))
	}
	return r.add((*all)[at].events, e)
}

// waits tells whether an assertion is left for later.
func (r *run) waits(a *assertion) bool { return a.mayWait && r.tx.Deferred(a.constraint) }

// eachExcluding gives take each event of a row that has an EXCLUDE constraint or a deferrable key, once for each.
func eachExcluding(events *list, take func(event, *plan.Exclusion) error) error {
	return events.each(func(_ int, e event) (err error) {
		for i := 0; err == nil && e.frame != nil && i < len(e.Exclusions); i++ {
			err = take(e, &e.Exclusions[i])
		}
		return err
	})
}

// exclude checks these constraints.
func (r *run) exclude(events *list) error {
	if !r.excludes {
		return nil
	}
	waits, err := r.claim(events)
	if err != nil || waits == nil {
		return err
	}
	var asserted assertions
	err = eachExcluding(events, func(e event, x *plan.Exclusion) error {
		mayWait, err := r.inDoubt(x, e.frame)
		if err != nil {
			return err
		}
		violation := func(_ event, pair []types.Value) error { return r.violation(x, pair) }
		return r.cover(&asserted, assertion{
			constraint: x.Constraint, query: x.Pair, mayWait: mayWait || waits[x] != nil, violation: violation, exclusion: x, waits: waits[x],
		}, e)
	})
	if err != nil {
		return err
	}
	return r.assert(asserted)
}

// violation is the error for two rows that conflict. Above READ COMMITTED, ON CONFLICT may not skip a row for one
// that it cannot see.
func (r *run) violation(x *plan.Exclusion, pair []types.Value) error {
	if x.Arbiter && r.tx.Isolation >= ast.RepeatableRead {
		return script.Conflict(nil)
	}
	return x.Violation(r.plan.Catalog, pair, r.tx.ValueEnv(r.plan.Catalog))
}

// claim claims the new keys of the rows, unless they are very many. It returns what the constraints that are deferred
// have to wait for, and nil if there is no such row.
func (r *run) claim(events *list) (waits map[*plan.Exclusion][]locks.Item, err error) {
	var order []*plan.Exclusion
	keys := map[*plan.Exclusion][][]types.Value{}
	err = eachExcluding(events, func(e event, x *plan.Exclusion) error {
		if waits == nil {
			waits = map[*plan.Exclusion][]locks.Item{}
		}
		if x.Arbiter || e.keeps(x.Key) || len(keys[x]) > locks.RowsMax {
			return nil
		}
		if !slices.Contains(order, x) {
			order = append(order, x)
		}
		key, err := r.keyOf(x, e)
		keys[x] = append(keys[x], key...)
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, x := range order {
		if waits[x], err = r.tx.Claimant(r.plan).Claim(r.ctx, x, keys[x], r.tx.Deferred(x.Constraint)); err != nil {
			return nil, err
		}
	}
	return waits, nil
}

// keyOf returns the key of a new row, or no key if the index does not have that row.
func (r *run) keyOf(x *plan.Exclusion, e event) ([][]types.Value, error) {
	key, err := r.first(x.Key, e.frame)
	if key == nil {
		return nil, err
	}
	return [][]types.Value{key}, nil
}

// keeps tells whether the event is an UPDATE that leaves all columns of a formula as they were.
func (e event) keeps(f *plan.Formula) bool {
	row := e.row()
	return row.Old != nil && !slices.ContainsFunc(f.Params, func(n int) bool {
		i := n - e.New(0)
		return i < 0 || i >= len(row.New) || !row.Old[i].Identical(row.New[i])
	})
}

// claimArbiters claims the keys of a row of ON CONFLICT DO NOTHING before it is written. It returns the row that
// has come to be in its way meanwhile, which find looks for. If there is one it keeps no claim.
func (r *run) claimArbiters(e event, find func() ([]types.Value, error)) (rival []types.Value, err error) {
	if !slices.ContainsFunc(e.Exclusions, func(x plan.Exclusion) bool { return x.Arbiter }) {
		return nil, nil
	}
	held := r.tx.Claimant(r.plan).Holder
	before := len(held.Items())
	for i := range e.Exclusions {
		if x := &e.Exclusions[i]; x.Arbiter {
			key, err := r.keyOf(x, e)
			if err == nil {
				_, err = r.tx.Claimant(r.plan).Claim(r.ctx, x, key, false)
			}
			if err != nil {
				return nil, err
			}
		}
	}
	if rival, err = find(); rival != nil {
		held.Drop(before, func(it locks.Item) bool { return it.Claim != nil })
	}
	return rival, err
}

// inDoubt tells whether the query of a deferred constraint has to wait. That of a key which is unique
// now does not, so that its table may change before COMMIT. A range may be hidden by a neighbour that goes.
func (r *run) inDoubt(x *plan.Exclusion, in frame) (bool, error) {
	if x.Constraint.Kind == catalog.Exclusion || !r.tx.Deferred(x.Constraint) {
		return true, nil
	}
	pair, err := r.first(x.Pair, in)
	return pair != nil, err
}

// assert runs queries now or, where they may wait, when their constraints are not deferred any more.
func (r *run) assert(list assertions) (err error) {
	for i := 0; err == nil && i < len(list); i++ {
		if a := list[i]; r.waits(a) {
			err = r.assertLater(a)
		} else {
			err = r.assertAll(a)
		}
	}
	return err
}

// assertLater leaves the waits of an assertion, and then its events, to the transaction.
func (r *run) assertLater(a *assertion) error {
	if tx, waits := r.tx, a.waits; waits != nil {
		if err := tx.DeferOnce(a.constraint, func(ctx context.Context) error { return tx.Await(ctx, waits) }); err != nil {
			return err
		}
	}
	fulfil := func(ctx context.Context, events []event) error { return r.assertSome(ctx, a, events) }
	return a.events.each(func(_ int, e event) error {
		return r.leave(txn.Duty{Constraint: a.constraint, Query: a.query}, e, fulfil)
	})
}

// assertAll runs a query for all its events, some at a time, after its waits.
func (r *run) assertAll(a *assertion) error {
	if a.waits != nil {
		if err := r.tx.Await(r.ctx, a.waits); err != nil {
			return err
		}
	}
	var some []event
	var bytes int64
	var excluded error // Of all rows that exclude others the last one is told, however many are tested together.
	err := a.events.each(func(i int, e event) error {
		some, bytes = append(some, e), bytes+types.Footprint(e.frame)
		if i < a.events.length-1 && bytes <= r.togetherBytes() {
			return nil
		}
		defer func() { some, bytes = nil, 0 }()
		err := r.assertSome(r.ctx, a, some)
		if pgerr.Code(err) == pgerr.ExclusionViolation {
			excluded, err = err, nil
		}
		return err
	})
	return cmp.Or(err, excluded)
}

// assertSome runs it for some events. Of two rows that exclude each other the later one is told.
func (r *run) assertSome(ctx context.Context, a *assertion, events []event) error {
	if a.exclusion != nil {
		slices.Reverse(events)
	}
	return r.assertOf(ctx, a, events)
}

// awaitObstacles waits for those who are changing the rows because of which a query has found something for an event. It
// tells whether the query is to run again.
func (r *run) awaitObstacles(ctx context.Context, a *assertion, e event, found []types.Value) (again bool, err error) {
	if a.exclusion == nil {
		if !a.key.Referenced || !a.constraint.Period { // The table writer has waited already.
			return false, nil
		}
		sound, err := r.tx.CheckKeys(ctx, a.key, [][]types.Value{e.key(a.key)}, &r.tally)
		return sound > 0, err
	}
	waits := slices.DeleteFunc(r.tx.Claimant(r.plan).Obstacles(a.exclusion, found), func(it locks.Item) bool { return slices.Contains(a.waits, it) })
	a.waits = append(slices.Clip(a.waits), waits...) // once for each row
	_, err = r.tx.AwaitRows(ctx, r.plan, waits, r.tx.Changes())
	return len(waits) > 0, err
}

// assertOf runs a query for some events at once, and where it finds something looks for the first.
func (r *run) assertOf(ctx context.Context, a *assertion, events []event) error {
	p := &txn.Portal{Plan: r.plan.OfPart(a.query.Part)}
	for _, e := range events {
		p.Params = append(p.Params, r.arguments(a.query, e.frame)...)
	}
	first, violation, key := events[0], a.violation, a.key // the transaction keeps these, and not all events
	found, err := r.tx.Assert(ctx, p, len(events), func(found []types.Value) error {
		// Since the snapshot, others have taken the parent away, or have added a child that the action would have reached.
		if key != nil && (!key.Referenced || key.FollowsAction) && r.tx.Isolation >= ast.RepeatableRead {
			return script.Conflict(nil)
		}
		return violation(first, found)
	})
	if found == nil {
		return err
	} else if len(events) == 1 {
		if again, err := r.awaitObstacles(ctx, a, events[0], found); err != nil {
			return err
		} else if again {
			return r.assertOf(ctx, a, events)
		}
		return a.violation(events[0], found)
	}
	if err := r.assertOf(ctx, a, events[:len(events)/2]); err != nil {
		return err
	}
	return r.assertOf(ctx, a, events[len(events)/2:])
}
