package rowwise

import (
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/txn"
)

// Constraints that SQLite does not keep are queries which must find nothing. They go into the log
// behind the rows, where they see what others have committed meanwhile.

// assertion is such a query for some rows.
type assertion struct {
	constraint *catalog.Constraint
	query      *plan.Formula
	mayWait    bool // if the constraint is deferred
	violation  func(of event, found []types.Value) error
	events     []event
}

// assertions are those of a statement, in the order in which their first rows came.
type assertions []*assertion

// add has an assertion, or one like it, cover an event.
func (list *assertions) add(a assertion, e event) {
	at := slices.IndexFunc(*list, func(other *assertion) bool { return other.query == a.query && other.mayWait == a.mayWait })
	if at < 0 {
		at, *list = len(*list), append(*list, new(a))
	}
	(*list)[at].events = append((*list)[at].events, e)
}

// exclude checks the EXCLUDE constraints and the deferrable keys of the new rows. Of two that
// conflict the later one is told.
func (r *run) exclude() error {
	var list assertions
	for _, e := range slices.Backward(r.events) {
		for i := 0; e.frame != nil && i < len(e.Exclusions); i++ {
			x := &e.Exclusions[i]
			mayWait, err := r.inDoubt(x, e.frame)
			if err != nil {
				return err
			}
			list.add(assertion{constraint: x.Constraint, query: x.Pair, mayWait: mayWait, violation: func(_ event, pair []types.Value) error {
				return x.Violation(r.plan.Catalog, pair, r.tx.ValueEnv(r.plan.Catalog))
			}}, e)
		}
	}
	return r.assert(list)
}

// inDoubt tells whether the query of a deferred constraint has to wait. That of a key which is unique
// now does not, so that its table may change before COMMIT. A range may be hidden by a neighbour that goes.
func (r *run) inDoubt(x *plan.Exclusion, in frame) (bool, error) {
	if x.Constraint.Kind == catalog.Exclusion || !r.tx.Deferred(x.Constraint) {
		return true, nil
	}
	pairs, err := r.query(x.Pair, in)
	return len(pairs) > 0, err
}

// assert runs queries now or, where they may wait, when their constraints are not deferred any more.
func (r *run) assert(list assertions) error {
	for _, a := range list {
		if tx := r.tx; a.mayWait && tx.Deferred(a.constraint) {
			tx.Defer(a.constraint, func(ctx context.Context) error { return r.assertOf(ctx, a, a.events) })
		} else if err := r.assertOf(r.ctx, a, a.events); err != nil {
			return err
		}
	}
	return nil
}

// assertOf runs a query for some events at once, and where it finds something looks for the first.
func (r *run) assertOf(ctx context.Context, a *assertion, events []event) error {
	p := &txn.Portal{Plan: r.plan.OfPart(a.query.Part)}
	for _, e := range events {
		p.Params = append(p.Params, r.arguments(a.query, e.frame)...)
	}
	found, err := r.tx.Assert(ctx, p, len(events), func(found []types.Value) error { return a.violation(events[0], found) })
	if found == nil {
		return err
	} else if len(events) == 1 {
		return a.violation(events[0], found)
	}
	if err := r.assertOf(ctx, a, events[:len(events)/2]); err != nil {
		return err
	}
	return r.assertOf(ctx, a, events[len(events)/2:])
}
