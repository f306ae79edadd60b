package modify

import (
	"cmp"
	"context"
	"slices"
	"sort"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/txn/tablewriter"
)

// What follows from the rows that have changed
//
// PostgreSQL queues an event for each, and fires them in order when the statement's query has ended. The actions and checks of foreign
// keys are triggers among the others there, with names that begin with keyTriggers. The rows that an action changes are queued in turn.

const keyTriggers = "RI_ConstraintTrigger"

// groupMax is how many events have their foreign keys followed at once, where no trigger can tell.
const groupMax = 2048

func isAfterRow(t plan.RowTrigger) bool {
	return t.Type.Has(catalog.ForEachRow) && !t.Type.Has(catalog.Before|catalog.InsteadOf)
}

// isFollowed tells whether something follows from each row of a change, even if the table writer has found all its parents. The rows of a
// MERGE count as such, so that those of its clauses keep their order.
func isFollowed(c *plan.RowChange) bool {
	return len(c.Exclusions) > 0 || (c.Members != nil || c.Merges || c.ChecksLate) && len(c.Keys) > 0 || slices.ContainsFunc(c.Triggers, isAfterRow) ||
		slices.ContainsFunc(c.Keys, func(k plan.Reference) bool { return k.Asserted || k.Referenced })
}

// note keeps what will be needed of a changed row.
func (r *run) note(e event) error {
	for i := range e.Keys {
		r.doubts = r.doubts || e.ChecksLate || e.Keys[i].Referenced && e.concerns(&e.Keys[i])
	}
	r.excludes = r.excludes || len(e.Exclusions) > 0
	if len(e.Triggers) > 0 {
		e.of = r.statement(e.RowChange)
		if err := r.judge(e); err != nil {
			return err
		}
		if err := r.addTransition(e); err != nil {
			return err
		}
	}
	if !isFollowed(e.RowChange) {
		return nil
	}
	return r.add(r.events, e)
}

// noteAtBothLevels is note for the table that stores a row, and for the one that the statement names. The foreign keys of the latter take
// their turn among the triggers of the former, unless the row has moved.
func (r *run) noteAtBothLevels(e event) error {
	if e.named == nil {
		return r.note(e)
	}
	named := e.up()
	if named.moved { // the errors of its foreign keys then name the table of the statement, and no partition
		named.frame = slices.Clone(named.frame)
		named.frame[plan.SlotTable] = types.IntValue(int64(named.Relation.OID))
	} else if len(named.Keys) > 0 && slices.ContainsFunc(e.Triggers, isAfterRow) {
		e.half = beforeKeys
	}
	if err := cmp.Or(r.note(e), r.note(named)); err != nil || e.half == bothHalves {
		return err
	}
	e.half, e.of = afterKeys, r.statement(e.RowChange)
	return r.add(r.events, e)
}

// noteWritten follows the write of some rows. Of those that note has passed over, it keeps the events whose foreign keys are yet to be checked.
func (r *run) noteWritten(events []event, changes []tablewriter.Change) error {
	for i, e := range events {
		r.doubts = r.doubts || changes[i].Unchecked
		waits := func(k plan.Reference) bool { return !r.checksNow(&k) && e.concerns(&k) }
		if !isFollowed(e.RowChange) && (changes[i].Unchecked || slices.ContainsFunc(e.Keys, waits)) {
			if err := r.add(r.events, e); err != nil {
				return err
			}
		}
	}
	return nil
}

// follow goes through the events, in rounds: those of the statement, those that these have caused, and so on.
func (r *run) follow() error {
	for r.events.length > 0 {
		round := r.events
		r.events = new(list)
		if err := r.exclude(round); err != nil {
			return err
		}
		if err := r.followRound(round); err != nil {
			return err
		}
		round.rest.Close()
	}
	return nil
}

func (r *run) followRound(round *list) error {
	var group []event
	var bytes int64
	followGroup := func() error {
		defer func() { group, bytes = group[:0], 0 }()
		return r.followKeys(group)
	}
	err := round.each(func(_ int, e event) error {
		if len(group) > 0 && (group[0].RowChange != e.RowChange || e.frame == nil || len(group) == groupMax || bytes > r.togetherBytes()) {
			if err := followGroup(); err != nil {
				return err
			}
		}
		switch {
		case r.ctx.Err() != nil:
			return context.Cause(r.ctx)
		case e.frame == nil:
			return r.afterStatement(e)
		case slices.ContainsFunc(e.Triggers, isAfterRow):
			return r.followAlone(e)
		}
		group, bytes = append(group, e), bytes+types.Footprint(e.frame)
		return nil
	})
	if err != nil {
		return err
	}
	return followGroup()
}

// followAlone fires the AFTER triggers of a row, with its foreign keys among them.
func (r *run) followAlone(e event) error {
	before := sort.Search(len(e.Triggers), func(i int) bool { return e.Triggers[i].Name > keyTriggers })
	if e.half == afterKeys {
		return r.fire(e, e.Triggers[before:], 0)
	}
	if err := r.fire(e, e.Triggers[:before], 0); err != nil {
		return err
	}
	if err := r.followKeys([]event{e}); err != nil || e.half == beforeKeys {
		return err
	}
	return r.fire(e, e.Triggers[before:], 0)
}
