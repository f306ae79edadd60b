package modify

import (
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/tablewriter"
)

// ON CONFLICT
//
// Where a trigger or a function may act in a row's turn, the row that is in the way is locked first (upsert). Otherwise the table writer
// finds the rivals of many rows, and locks them together. If others have changed one meanwhile, these rows are computed again (upsertAll).

func errUpsertedTwice() error {
	return errTwice("ON CONFLICT DO UPDATE", "no rows proposed for insertion within the same command have duplicate constrained values")
}

// rivalOf makes the event of the row that is in the way of a new one. found fills in the old row.
func rivalOf(e event, found func(in frame)) event {
	k := e.Conflict
	rival := event{eventKind: eventKind{RowChange: k, acted: e.acted}, frame: make(frame, k.Slots), turn: e.turn.OnConflict(), line: e.line}
	found(rival.frame)
	copy(rival.frame[k.New(0):], rival.frame[k.Old(0):k.New(0)])
	rival.clearGenerated()
	return rival
}

// resolve gives such a row its new values, and tells whether DO UPDATE wants it.
func (r *run) resolve(rival, e event) (updates bool, err error) {
	old, excluded := r.shown(rival, true), r.shown(e, false)
	if updates, err = rival.turn.Updates(old, excluded); err != nil || !updates {
		return false, err
	}
	if err := r.checkRow(rival, plan.WhenFound); err != nil {
		return false, err
	}
	err = rival.turn.Assign(old, excluded, rival.row().New)
	frame(rival.row().New).own()
	return true, err
}

// upsert is INSERT … ON CONFLICT of one row: as it is stored, and as the table sees it that has the clause.
func (r *run) upsert(stored, e event) error {
	if err := r.flush(); err != nil {
		return err
	}
	find := func() ([]types.Value, error) { return r.findRival(e) }
	found, err := find()
	if err == nil && found == nil {
		found, err = r.claimArbiters(stored, find)
	}
	if err == nil && found == nil {
		refusal := r.writeNow(stored)
		if refusal == nil {
			r.changed.add(stored.place())
			return r.done(stored)
		}
		if pgerr.Code(refusal) != pgerr.UniqueViolation || r.tx.Isolation >= ast.RepeatableRead {
			return refusal
		}
		if found, err = find(); err == nil && found == nil { // it has not waited for one, then
			return refusal
		}
	}
	if err != nil || e.Conflict.Event == 0 {
		return err
	}
	rival := rivalOf(e, func(in frame) {
		in.take(e.Conflict.Find, found)
	})
	if r.changed.has(rival.place()) {
		return errUpsertedTwice()
	}
	if updates, err := r.resolve(rival, e); err != nil || !updates {
		return err
	}
	r.changed.add(rival.place())
	r.changed.add(rival.newPlace())
	if rival, err = r.descend(rival); err != nil {
		return err
	}
	return r.finish(rival)
}

// findRival returns the row that is in the way of a new one, if any, once nobody else may take it away.
func (r *run) findRival(e event) ([]types.Value, error) {
	for k := e.Conflict; ; {
		since := r.tx.Reads()
		found, err := r.first(k.Find, e.frame)
		if err != nil || found == nil || k.Event != 0 { // the query has locked it
			return found, err
		}
		waits := r.tx.Claimant(r.ctx, r.plan).Awaiting(uint32(found[plan.SlotTable].Int64()), found[plan.SlotPlace].Int64())
		if again, err := r.tx.AwaitRows(r.ctx, r.plan, waits, since); err != nil || !again {
			return found, err
		}
	}
}

// upsertAll is upsert for rows whose turns run no other statement.
func (r *run) upsertAll(events []event) error {
	var written []event
	changes, err := r.change(events[0].RowChange, events[0].Upsert, func(b *tablewriter.Batch) error {
		written = written[:0]
		for _, e := range events {
			done, err := r.addUpsert(b, e)
			if err != nil {
				return err
			} else if done.frame != nil {
				written = append(written, done)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	for i, e := range written {
		e.frame[plan.SlotPlace] = types.IntValue(changes[i].Place)
		r.changed.add(e.place())
		r.changed.add(e.newPlace())
		if err := r.done(e); err != nil {
			return err
		}
	}
	return r.noteWritten(written, changes)
}

// addUpsert adds one of these rows to a batch, or the update of its rival, and returns the event of that. It returns none where the rival
// stays as it is.
func (r *run) addUpsert(b *tablewriter.Batch, e event) (none event, err error) {
	found, err := b.Upsert(e.row())
	switch {
	case err != nil || found == nil:
		return e, err
	case e.Conflict.Event == 0:
		return none, nil
	case found.InBatch || r.changed.has(place{e.Relation.OID, found.Place}):
		return none, errUpsertedTwice()
	}
	rival := rivalOf(e, func(in frame) {
		in[plan.SlotPlace], in[plan.SlotTable], in[plan.SlotVersion] = types.IntValue(found.Place), e.frame[plan.SlotTable], found.Version
		copy(in[e.Conflict.Old(0):], found.Columns)
	})
	if updates, err := r.resolve(rival, e); err != nil || !updates {
		return none, err
	}
	if err := r.generate(rival); err != nil {
		return none, err
	}
	if err := r.verify(rival); err != nil {
		return none, err
	}
	return rival, b.Add(rival.row())
}
