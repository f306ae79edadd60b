package modify

import (
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
)

// ON CONFLICT
//
// Where a trigger or a function may act in a row's turn, the row that is in the way is locked first (upsert). Otherwise many rows are
// tried in the workspace and locked afterwards, and they are tried again if others have changed one meanwhile (upsertAll).

func errUpsertedTwice() error {
	return errTwice("ON CONFLICT DO UPDATE", "no rows proposed for insertion within the same command have duplicate constrained values")
}

// rivalOf makes the event of the row that Find has found in the way of a new one.
func (r *run) rivalOf(e event, found []types.Value) event {
	k := e.Conflict
	rival := event{eventKind: eventKind{RowChange: k, acted: e.acted}, frame: make(frame, k.Slots), turn: e.turn.OnConflict(), line: e.line}
	rival.frame.take(k.Find, found)
	rival.frame[plan.SlotPlace] = types.IntValue(r.tx.Place(uint32(found[plan.SlotTable].Int64()), found[plan.SlotPlace].Int64()))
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
	if err == nil && stored.OnlyRivals {
		err = r.test(stored, stored.Violated)
	}
	if err != nil || e.Conflict.Event == 0 {
		return err
	}
	rival := r.rivalOf(e, found)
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
		since := r.tx.Changes()
		found, err := r.first(k.Find, e.frame)
		if err != nil || found == nil || k.Event != 0 { // the query has locked it
			return found, err
		}
		waits := r.tx.Claimant(r.plan).Awaiting(uint32(found[plan.SlotTable].Int64()), found[plan.SlotPlace].Int64())
		if again, err := r.tx.AwaitRows(r.ctx, r.plan, waits, since); err != nil || !again {
			return found, err
		}
	}
}

// upsertAll is upsert for rows whose turns run no other statement.
func (r *run) upsertAll(events []event) error {
	var written []event
	err := r.tx.Upsert(r.ctx, r.writing(events[0].Upsert, len(events)), func(u *txn.Upserting) error {
		written = written[:0]
		changed := places{}
		for _, e := range events {
			done, err := r.tryUpsert(u, e, changed)
			if err != nil {
				return err
			} else if done.frame != nil {
				changed.add(done.newPlace())
				written = append(written, done)
			}
		}
		return nil
	})
	for i := 0; err == nil && i < len(written); i++ {
		r.changed.add(written[i].place())
		r.changed.add(written[i].newPlace())
		err = r.done(written[i])
	}
	if err != nil {
		return err
	}
	return r.noteDangling(written...)
}

// tryUpsert writes one of these rows or updates its rival, and returns the event of that. It returns none where the rival stays as it
// is. changed has the rows that this attempt has written so far.
func (r *run) tryUpsert(u *txn.Upserting, e event, changed places) (done event, err error) {
	var found []types.Value
	if err := u.Find(r.portalOf(e.Conflict.Find, e.frame), keepFirst(&found)); err != nil {
		return done, err
	} else if found == nil {
		err := u.Write(e.RowChange, e.row())
		e.frame[plan.SlotPlace] = types.IntValue(r.tx.LastInserted(e.Relation.OID))
		return e, err
	}
	if e.OnlyRivals {
		if err := r.test(e, e.Violated); err != nil {
			return done, err
		}
	}
	rowid, rival := found[plan.SlotPlace].Int64(), r.rivalOf(e, found)
	updates := rival.Event != 0
	if updates && (changed.has(rival.place()) || r.changed.has(rival.place())) {
		return done, errUpsertedTwice()
	} else if updates {
		updates, err = r.resolve(rival, e)
	}
	if err == nil && updates {
		err = r.generate(rival)
	}
	if err == nil && updates {
		err = r.verify(rival)
	}
	if err != nil || !updates { // An error stands only if the rival is still the same once it is locked.
		u.Meet(rowid)
		return done, err
	}
	return rival, u.Write(rival.RowChange, rival.row())
}
