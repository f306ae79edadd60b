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

// exclude checks the EXCLUDE constraints and the deferrable keys of the new rows. Of two that
// conflict the later one is told.
func (r *run) exclude() error {
	for _, e := range slices.Backward(r.events) {
		for i := 0; e.frame != nil && i < len(e.Exclusions); i++ {
			x := &e.Exclusions[i]
			if err := r.assert(x.Constraint, true, x.Pair, e.frame, func(pair []types.Value) error {
				return x.Violation(r.plan.Catalog, pair, r.tx.ValueEnv(r.plan.Catalog))
			}); err != nil {
				return err
			}
		}
	}
	return nil
}

// assert runs the query of a constraint now or, where it may wait, when that is not deferred any more.
func (r *run) assert(k *catalog.Constraint, mayWait bool, f *plan.Formula, in frame, violation func(row []types.Value) error) error {
	p := &txn.Portal{Plan: r.plan.OfPart(f.Part), Params: r.arguments(f, in)}
	check := func(ctx context.Context) error {
		row, err := r.tx.Assert(ctx, p, f.Columns)
		if row != nil {
			return violation(row)
		}
		return err
	}
	if tx := txn.Constraints(r.tx); mayWait && tx.Deferred(k) {
		tx.Defer(k, check)
		return nil
	}
	return check(r.ctx)
}
