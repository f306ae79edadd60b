package rowwise

import (
	"errors"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/txn"
)

// findMerged is findAll for MERGE, where a row that it has waited for may belong to another clause afterwards.
func (r *run) findMerged() (found []*list, err error) {
	r.stops, err = r.Matches != nil, txn.ErrWaited
	if !r.plan.ByRows { // else it has waited as a whole
		found, err = r.findOnOneState()
	}
	if r.stops = false; !errors.Is(err, txn.ErrWaited) {
		return found, err
	}
	if found, err = r.resume(); found != nil || err != nil {
		return found, err
	}
	return r.findOnOneState()
}

// findOnOneState is findAll until the transaction does not move meanwhile.
func (r *run) findOnOneState() ([]*list, error) {
	for {
		state := r.tx.State()
		if found, err := r.findAll(); err != nil || r.tx.State() == state || r.wrote {
			return found, err
		}
	}
}

// resume returns the rows of each stage after a wait, nil if they have to be found anew.
func (r *run) resume() ([]*list, error) {
	portal := func(f *plan.Formula) *txn.Portal {
		return &txn.Portal{Plan: r.plan.OfPart(f.Part), Params: r.arguments(f, nil)}
	}
	var clauses []*txn.Portal
	for _, s := range r.Stages {
		if s.Change != nil {
			clauses = append(clauses, portal(s.Change.Find))
		}
	}
	all, err := r.tx.ResumeMerge(r.ctx, portal(r.Matches), clauses)
	if all == nil {
		return nil, err
	}
	found := make([]*list, len(r.Stages)-len(all), len(r.Stages)) // the stages that keep the source come first
	for _, rows := range all {
		c, events := r.Stages[len(found)].Change, new(list)
		for i := 0; err == nil && i < len(rows); i++ {
			err = r.add(events, event{RowChange: c, frame: newFrame(c, rows[i])})
		}
		if err == nil && c.Event != catalog.OnInsert {
			events, err = r.settle(events)
		}
		found = append(found, events)
	}
	return found, err
}
