package modify

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/deferred"
	"polyreme/txn/rowlocks"
)

// The constraints that apply does not know are checked when all rows of a statement are written: EXCLUDE, deferrable keys, and some foreign keys.
// Before an EXCLUDE constraint or a deferrable key, the transaction waits for others whose rows conflict with its own. COMMIT checks
// each once more, which fails only where a lock was lost or not taken.

// assertion is such a check for some rows.
type assertion struct {
	constraint *catalog.Constraint
	mayWait    bool // if the constraint is deferred
	events     *list
	exclusion  *plan.Exclusion // or
	key        *plan.Reference
	waits      []locks.Item // for other transactions, before the query runs
}

// assertions are those of a statement, in the order in which their first rows came.
type assertions []*assertion

// cover has an assertion, or one like it, cover an event.
func (r *run) cover(all *assertions, a assertion, e event) error {
	at := slices.IndexFunc(*all, func(other *assertion) bool {
		return other.exclusion == a.exclusion && other.key == a.key && other.mayWait == a.mayWait
	})
	if at < 0 {
		a.events = new(list)
		at, *all = len(*all), append(*all, new(a))
	}
	return r.add((*all)[at].events, e)
}

// waits tells whether an assertion is left for later.
func (r *run) waits(a *assertion) bool { return a.mayWait && r.tx.Deferred.Defers(a.constraint) }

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
		return r.cover(&asserted, assertion{
			constraint: x.Constraint, mayWait: mayWait || waits[x] != nil, exclusion: x, waits: waits[x],
		}, e)
	})
	if err != nil {
		return err
	}
	return r.assert(asserted)
}

// violation is the error for two rows that conflict. Above READ COMMITTED, ON CONFLICT may not skip a row for one
// that it cannot see.
func (r *run) violation(x *plan.Exclusion, pair *descriptor.Conflict) error {
	if x.Arbiter && r.tx.Isolation >= ast.RepeatableRead {
		return rowlocks.ErrUpdated()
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
		if waits[x], err = r.tx.Claimant(r.ctx, r.plan).Claim(r.ctx, x, keys[x], r.tx.Deferred.Defers(x.Constraint)); err != nil {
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
	held := r.tx.Claimant(r.ctx, r.plan).Holder
	before := len(held.Items())
	for i := range e.Exclusions {
		if x := &e.Exclusions[i]; x.Arbiter {
			key, err := r.keyOf(x, e)
			if err == nil {
				_, err = r.tx.Claimant(r.ctx, r.plan).Claim(r.ctx, x, key, false)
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
	if x.Constraint.Kind == catalog.Exclusion || !r.tx.Deferred.Defers(x.Constraint) {
		return true, nil
	}
	key, err := r.first(x.Key, in)
	if err != nil {
		return false, err
	}
	_, pair, err := r.tx.FindConflict(r.ctx, x.Index, [][]types.Value{key})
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
		if err := tx.Deferred.AddOnce(a.constraint, func(ctx context.Context) error { return tx.Await(ctx, waits) }); err != nil {
			return err
		}
	}
	fulfil := func(ctx context.Context, events []event) error { return r.assertSome(ctx, a, events) }
	return a.events.each(func(_ int, e event) error {
		return r.leave(deferred.Duty{Constraint: a.constraint, Exclusion: a.exclusion, Asserted: a.key}, e, fulfil)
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

// assertSome checks a constraint for some events, and gives the transaction their keys.
func (r *run) assertSome(ctx context.Context, a *assertion, events []event) error {
	if a.exclusion != nil {
		return r.checkConflicts(ctx, a, events)
	}
	if err := r.checkDangling(ctx, a, events); err != nil {
		return err
	}
	keys, _ := keysOf(a.key, events)
	return r.tx.AssertReference(r.plan, a.key, keys)
}

// checkConflicts is the check of an EXCLUDE constraint or a deferrable key. Of two rows that exclude each other the later one is told.
func (r *run) checkConflicts(ctx context.Context, a *assertion, events []event) (err error) {
	later := &run{Modify: r.Modify, ctx: ctx, tx: r.tx, plan: r.plan} // The statement may have ended.
	defer later.close()
	x, keys := a.exclusion, make([][]types.Value, len(events))
	for i, e := range events {
		if keys[len(keys)-1-i], err = later.first(x.Key, e.frame); err != nil {
			return err
		}
	}
	if err := r.tx.AssertExclusion(r.plan, x, keys); err != nil {
		return err
	}
	for {
		sound, pair, err := r.tx.FindConflict(ctx, x.Index, keys)
		if pair == nil {
			return err
		}
		// One of the two rows may be about to go. The transaction waits once for each.
		waits := r.tx.Claimant(ctx, r.plan).Awaiting(x.Index.Definition.Table, pair.Rows[:]...)
		if waits = slices.DeleteFunc(waits, func(it locks.Item) bool { return slices.Contains(a.waits, it) }); len(waits) == 0 {
			return r.violation(x, pair)
		}
		a.waits, keys = append(slices.Clip(a.waits), waits...), keys[sound:]
		if _, err := r.tx.AwaitRows(ctx, r.plan, waits, r.tx.Reads()); err != nil {
			return err
		}
	}
}

// checkDangling is the check of a foreign key.
func (r *run) checkDangling(ctx context.Context, a *assertion, events []event) error {
	for k := a.key; ; {
		keys, _ := keysOf(k, events)
		sound, unseen, err := r.tx.FindDangling(ctx, k, keys)
		if err != nil || sound == len(keys) {
			return err
		}
		events = events[sound:]
		switch {
		case unseen && (!k.Referenced || k.FollowsAction): // Others have taken the parent away, or have added a child that the action would have reached.
			return rowlocks.ErrUpdated()
		case unseen || !k.Referenced || !a.constraint.Period: // The table writer has waited already.
			return r.dangling(k, events[0])
		}
		if gone, err := r.tx.CheckKeys(ctx, k, keys[sound:][:1], &r.tally); gone == 0 || err != nil {
			return cmp.Or(err, r.dangling(k, events[0]))
		}
	}
}
