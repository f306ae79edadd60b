package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// Writes that the executor runs
//
// The host runs such a write (plan.Modify). Its query finds and locks the rows (Execute), and it gives the transaction their changes
// (Change), with the statements of triggers between them.

func (t *Transaction) runModify(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	p.head.Drop()
	t.script.MayWrite(p.Plan.MayWrite) // the queries of its functions read the workspace
	removals, outer := t.script.Removals(), len(t.missed)
	err = t.asStep(p, func() (err error) {
		result, err = t.host.Modify(ctx, p)
		return err
	})
	if err == nil && len(t.missed) > outer {
		err = t.lockMissed(ctx, t.missed[outer:])
	}
	t.missed = t.missed[:outer]
	if err == nil && t.script.Removals() > removals && len(t.unwritten) == 0 {
		err = t.checkNewestKeys(ctx, p)
	}
	return result, err
}

// checkNewestKeys ends a write that has taken rows out of its snapshot, because others have changed them. In the newest state they may still
// refer to a key that it has taken away.
func (t *Transaction) checkNewestKeys(ctx context.Context, p *Portal) error {
	if !p.Plan.Effects.Has(effect.Deletes | effect.Updates) {
		return nil
	}
	waits := func(oid uint32) bool {
		_, k := p.Plan.Catalog.ConstraintByOID(oid)
		return k == nil || t.Deferred(k)
	}
	if t.script.Removals() > validatedRemovalsMax {
		return nil
	}
	return t.onNewestState(ctx, 0, func() error {
		if err := t.space.CheckConstraints(waits); err != nil {
			return t.replayError(t.step(p, script.Check), err)
		}
		return nil
	})
}

// Writing is what the ModifyTables of a query give their rows to. It is zero for a query that has none.
type Writing struct {
	Writer  exec.Writer
	Repeats bool // plan.Stage.Repeats
}

// Execute runs the query of such a write, or a part of it, and gives take its rows. Each is valid for the call.
func (t *Transaction) Execute(ctx context.Context, p *Portal, w Writing, take func(row []types.Value) error) error {
	defer t.aside()()
	for {
		if p.Plan.ForPart > 0 {
			if err := cmp.Or(t.prepareLocks(ctx, p.Plan), t.stateFor(ctx, p)); err != nil {
				return err
			}
		}
		steps, held := t.script.Len(), len(t.locks.Items())
		err := t.execute(ctx, p, w, take)
		if !p.Plan.Rival || !conflicts(err) {
			return err
		} else if w.Writer != nil { // an action keeps what it has written, and passes over these rows next time
			steps, held = t.script.Len(), len(t.locks.Items())
		}
		if cleared, failure := t.clearWay(ctx, p.Plan, p.rivals, steps); !cleared || failure != nil {
			return err
		}
		t.locks.Cut(held)
	}
}

// execute runs a query in the workspace as it stands, and has a SERIALIZABLE transaction keep what it has read. COPY runs its query for each row.
func (t *Transaction) execute(ctx context.Context, p *Portal, w Writing, take func(row []types.Value) error) error {
	host, seen := t.hostOf(p), (*witness)(nil)
	if w.Writer != nil {
		host.Writer, host.Found = w.Writer, t.ownSpace()
	}
	if t.comparesReads() && p.Plan.Executable {
		seen = newWitness()
		host.Witness = seen.see
	}
	rows, err := t.query(ctx, p, host)
	if err != nil {
		return err
	}
	defer rows.Close()
	end := func() {}
	if seen != nil {
		if end = t.beginRead(p, rows.Execution().Plan(), w, seen); w.Writer == nil {
			give := take
			take = func(row []types.Value) error {
				seen.see(row)
				return give(row)
			}
		}
	}
	if p.Plan.Kind != plan.Copy || w.Writer == nil {
		err = t.drain(ctx, rows, take)
	} else {
		p.line = 0
		err = p.Copied(func(values []types.Value, count int) (err error) {
			for i, width := 0, len(values)/count; err == nil && i < count; i++ {
				p.line++
				rows.Again(values[i*width : (i+1)*width])
				err = t.drain(ctx, rows, take)
			}
			return err
		})
	}
	if err == nil {
		end()
	}
	return err
}

// RowVersion is the version that the transaction gives the rows which it writes.
func (t *Transaction) RowVersion() int64 {
	if t.version == 0 {
		t.version = builtin.VersionAt(t.moment)
	}
	return t.version
}

// Writes counts the statements of the transaction that have changed rows, also those of functions.
func (t *Transaction) Writes() int { return t.writes }

// FoundPlace is Place for a row of the query that computes a row now, which may read a workspace that the transaction has left.
func (t *Transaction) FoundPlace(table uint32, rowid int64) int64 {
	return t.spaceOf(t.stepping).PlaceOf(catalog.TablePhysical(table), rowid)
}

// LastInserted returns the place of the row that Change has just inserted into a table.
func (t *Transaction) LastInserted(table uint32) int64 {
	return t.Place(table, t.space.Conn.LastInsertRowID())
}

// Place is PlaceOf for a row that any query of the transaction has just found.
func (t *Transaction) Place(table uint32, rowid int64) int64 {
	if t.space == nil {
		return rowid
	}
	return t.space.PlaceOf(catalog.TablePhysical(table), rowid)
}

// RowAt is the inverse of Place.
func (t *Transaction) RowAt(table uint32, place int64) int64 {
	if t.space == nil {
		return place
	}
	return t.space.RowAt(catalog.TablePhysical(table), place)
}

// RowNow is RowAt for a place that a row had in an earlier state, unless that is 0. Others may have moved or deleted the row since.
func (t *Transaction) RowNow(table uint32, place int64, state raftlog.Index) (rowid int64, there bool) {
	if there = true; state != 0 && t.hasWorkspace() {
		place, there = t.node.Store.Follow(table, []int64{place}, state, t.space.Index)[place]
	}
	return t.RowAt(table, place), there
}

// Change writes rows, by a part of the plan that is for that. A single one that is refused leaves
// the transaction as it was. Among several new rows the error has the number of its own (pgerr.Error.Row), if it is of one.
func (t *Transaction) Change(ctx context.Context, p *Portal, of *plan.RowChange, rows []plans.Row) error {
	defer t.aside()()
	before := 0
	for some := range slices.Chunk(rows, locks.RowsMax+1) {
		w, err := t.writingPart(ctx, p)
		if err != nil {
			return err
		}
		w.operations = func() []raftlog.Operation { return t.rowOperationsOf(w, of, some) }
		if _, err := w.write(ctx); err != nil {
			if row := pgerr.From(err).Row; row > 0 {
				return pgerr.AtRow(t.translate(p.Plan, err), before+row)
			}
			return t.translate(p.Plan, err)
		}
		before += len(some)
	}
	return nil
}

// writingPart begins the write of such a part.
func (t *Transaction) writingPart(ctx context.Context, p *Portal) (*writing, error) {
	if err := cmp.Or(t.makeRoom(), t.protectQueries(p.Plan), t.ensureWorkspace(ctx)); err != nil {
		return nil, err
	}
	if err := t.keepSequences(); err != nil {
		return nil, err
	}
	if err := t.freshPlan(ctx, p); err != nil {
		return nil, err
	}
	return t.writing(p), nil
}

func (t *Transaction) rowOperationsOf(w *writing, of *plan.RowChange, rows []plans.Row) []raftlog.Operation {
	table := catalog.TablePhysical(of.Relation.OID)
	return w.portal.Plan.RowOperations(of, rows, func(place int64) int64 { return t.space.RowAt(table, place) }, w.step.Number)
}

// Upserting is one attempt at some rows of ON CONFLICT. It has no locks for them yet.
type Upserting struct {
	ctx    context.Context
	write  *writing
	do     func(*raftlog.Operation) error
	rivals []locks.Item
}

// Upsert has try write the rows of ON CONFLICT by a part of the plan, and then takes the locks of all rows and keys that it has come to. If
// others have changed one of these meanwhile, it takes the attempt back and calls try again.
func (t *Transaction) Upsert(ctx context.Context, p *Portal, try func(*Upserting) error) error {
	defer t.aside()()
	w, err := t.writingPart(ctx, p)
	if err == nil {
		err = t.StoreKeys(ctx) // for Find
	}
	if err != nil {
		return err
	}
	u := &Upserting{ctx: ctx, write: w}
	w.decided = func(do func(*raftlog.Operation) error) error {
		u.do, u.rivals = do, nil
		return try(u)
	}
	if _, err := w.write(ctx); err != nil {
		return t.translate(p.Plan, err)
	} else if !t.comparesReads() || u.rivals == nil {
		return nil
	}
	return t.expectRows(ctx, p, u.rivals, false)
}

// Find runs a query on what the attempt has written so far. It takes no locks.
func (u *Upserting) Find(p *Portal, take func(row []types.Value) error) error {
	t := u.write.tx
	rows, err := t.open(u.ctx, p, t.space.Conn, t.space.Env, exec.Host{})
	if err != nil {
		return err
	}
	defer t.watcher.Begin(u.ctx, t.space.Conn)
	defer rows.Close()
	return t.drain(u.ctx, rows, take)
}

// Write changes a row.
func (u *Upserting) Write(of *plan.RowChange, row plans.Row) error {
	return u.do(&u.write.tx.rowOperationsOf(u.write, of, []plans.Row{row})[0])
}

// Meet notes a row that is in the way of a new one, and stays as it is.
func (u *Upserting) Meet(rowid int64) {
	t, p := u.write.tx, u.write.portal.Plan
	t.space.Meet(rowid)
	if !t.scope(p).Owns(p.Catalog.RelationByOID(p.Target), rowid) {
		u.rivals = append(u.rivals, locks.OnRow(p.Target, rowid, locks.ForShare))
	}
}

// Assert runs the query of a constraint for so many sets of parameters, and returns a row that violates
// it, or nil. It runs again wherever the transaction is rebased, and in the log; violation makes the error for
// a row that it finds then.
func (t *Transaction) Assert(ctx context.Context, p *Portal, sets int, violation func([]types.Value) error) ([]types.Value, error) {
	if err := cmp.Or(t.makeRoom(), t.stateFor(ctx, p)); err != nil {
		return nil, err
	}
	st := t.step(p, script.Check)
	query := []raftlog.Operation{p.Plan.Validated(st.Number, p.Plan.SQL, p.Params)}
	query[0].Sets = sets
	t.equipLog(st)
	result, err := t.run(ctx, st, query)
	if found := firstRow(result.Rows); err != nil || found != nil {
		return found, err
	}
	query[0].Returns = false // the log needs the digest only
	st.Operations, st.Tables, st.Violation = query, p.Plan.ReadsRelations, violation
	t.script.Push(st)
	if !t.oneSnapshot() {
		return nil, nil
	}
	if stale, err := t.behind(ctx, p.Plan); err != nil || !stale { // a constraint holds in the newest state
		return nil, err
	}
	return nil, t.validateEarly(ctx)
}

// firstRow returns the first of some rows, nil if there is none.
func firstRow(rows raftlog.Rows) []types.Value {
	found := NewValueRows(rows)
	if more, err := found.Next(); err != nil || !more {
		return nil
	}
	return found.Row()
}

// Dangles tells whether any foreign key may miss a row.
func (t *Transaction) Dangles() bool { return !t.hasWorkspace() || t.space.Conn.DeferredForeignKeys() }

// Forgive tells that no foreign key misses a row that it did not miss before. SQLite also counts a row that has been an orphan all along,
// when the row is written again.
func (t *Transaction) Forgive() {
	if t.hasWorkspace() {
		t.space.Conn.ForgiveForeignKeys()
	}
}

// Changes returns how far the transaction is, for AwaitRows.
func (t *Transaction) Changes() int { return t.script.Len() }

// Leaves notes that the row at a place goes to another partition, for those who wait for it.
func (t *Transaction) Leaves(ctx context.Context, table uint32, place int64) error {
	row := t.RowAt(table, place)
	if !t.locks.Covers(locks.OnRow(table, row, locks.ForNoKeyUpdate)) { // only this transaction sees it
		return nil
	}
	_, err := t.lockRows(ctx, locks.Request{Items: []locks.Item{locks.OnLeaving(table, row)}})
	return err
}
