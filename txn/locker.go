package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/changeset"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/rowlocks"
	"polyreme/txn/tablewriter"
	"polyreme/txn/writebuffer"
)

// The locks of the rows that a query finds
//
// The executor's LockRows asks for them, for FOR UPDATE and its kin and for the rows that a write is about to change. The query keeps the
// state that it began in. If others have changed its rows since that state, a transaction at READ COMMITTED takes the newest state, and
// the query computes them again from their newest versions, as in PostgreSQL. A transaction that keeps one state fails.

// prepareLocks comes before a statement that locks rows takes its state. The writers of tables that it reads FOR KEY SHARE have to ask for
// the locks of their rows from now on. Those of foreign keys need not: who may take a key away that others refer to is never
// optimistic.
func (t *Transaction) prepareLocks(ctx context.Context, p *plans.Plan) error {
	var items []locks.Item
	for _, l := range p.Locks {
		if t.ReadOnly && !p.Temporary && p.ForPart == 0 {
			return t.CheckWritable("SELECT " + l.Strength.String())
		}
		if l.Strength == ast.ForKeyShare && t.shares(p, l.Relation) {
			items = append(items, locks.AgainstOptimistic(l.Relation))
		}
	}
	if items == nil {
		return nil
	}
	_, err := t.lockRows(ctx, locks.Request{Items: items})
	return err
}

// shares tells whether others may lock the rows of a table.
func (t *Transaction) shares(p *plans.Plan, table uint32) bool {
	r := p.Catalog.RelationByOID(table)
	return (plans.Lockable(r) || r.HasRewrites()) && !t.private(table)
}

// locker implements exec.Locker for one query.
type locker struct {
	tx       *Transaction
	portal   *Portal
	view     view // that the query reads
	writes   int  // Transaction.writes when it began
	locked   int  // how many rows it has locked
	refusals refusals
	stride   rowlocks.Stride
	needed   raftlog.Index // the state that has all that the last holders of its locks did
}

// locking is one call of Lock.
type locking struct {
	*locker
	*exec.Batch
	ctx     context.Context
	query   *resultset.Query // that calls
	back    func()           // to the query (Client.aside)
	before  int              // how many locks the transaction had
	foundAt raftlog.Index    // the state in which the query has found the candidates
	// sifts tells that SKIP LOCKED drops outdated candidates before it asks for locks, as if the query had begun a moment later.
	// The snapshot of a cursor may be old, so a cursor locks them first, as in PostgreSQL.
	sifts bool

	rows   []rowlocks.Row // of all candidates, as they were found
	spans  [][2]int       // of each candidate among them
	marks  []int          // the number of each one's mark
	own    []bool         // the transaction may have changed it since; nil for none
	asked  []rowlocks.Row // whose locks it has asked for last
	last   tableOfRows
	chains *rowlocks.Chains // nil while the query sees what the transaction sees now
}

// Stride implements exec.Locker.
func (l *locker) Stride() int {
	if p := l.portal.Plan; !l.portal.interleaves && (!p.RekeysSeveral || p.Repeatable) {
		return 0
	}
	return l.stride.Next(l.tx.locks)
}

// Lock implements exec.Locker.
func (l *locker) Lock(b *exec.Batch) error {
	if l.portal.Plan.RekeysSeveral && b.Marks[0].Changes {
		if err := l.tx.WriteHeldBack(); err != nil {
			return err
		}
	}
	if err := l.tx.lockSequencesOf(l.portal.Plan); err != nil { // PostgreSQL draws the values of a row before it locks that row.
		return err
	}
	err := l.lock(b)
	b.Refused = l.tx.oneSnapshot() && pgerr.Code(err) == pgerr.SerializationFailure
	return err
}

func (l *locker) lock(b *exec.Batch) error {
	t := l.tx
	ctx := t.Running()
	k := &locking{locker: l, Batch: b, ctx: ctx, query: t.stepping, before: len(t.locks.Items()), foundAt: l.view.Index}
	k.back = t.aside()
	defer func() { k.back() }()
	if err := t.ensureState(ctx); err != nil {
		return err
	}
	k.list()
	if err := k.checkCtids(); err != nil {
		return err
	}
	skips := slices.ContainsFunc(b.Marks, func(m exec.RowMark) bool { return m.Wait == ast.LockWaitSkip })
	k.sifts = skips && !l.portal.Cursor
	for {
		k.follow()
		if k.sifts {
			if err := k.revise(k.pending()); err != nil {
				return err
			}
		}
		chosen, g, err := k.choose(skips)
		if err != nil {
			return err
		}
		stale, err := k.acquire(chosen, g)
		if err != nil {
			return err
		} else if !stale || t.oneSnapshot() {
			return k.finish(chosen, skips, stale)
		}

		if err := k.advance(); err != nil {
			return err
		}
	}
}

// ErrRedefined ends a query that has waited for a row, and finds that its table has been dropped or altered meanwhile. That can only happen
// after a fault has taken the lock of the table.
var ErrRedefined = errSchemaConflict()

// advance gives the transaction the newest state. The query keeps its own.
func (k *locking) advance() error {
	if err := k.tx.advance(k.ctx); err != nil {
		return err
	}
	return k.checkTables()
}

// checkTables makes sure that the newest state has the rows of the locked tables as the query reads them.
func (k *locking) checkTables() error {
	p := k.portal.Plan
	cat, err := k.tx.Catalog(k.ctx)
	for i := 0; err == nil && i < len(p.Locks); i++ {
		if table := p.Locks[i].Relation; !plans.SameColumns(p.Catalog.RelationByOID(table), cat.RelationByOID(table)) {
			return ErrRedefined
		}
	}
	return err
}

// list takes the rows of the candidates.
func (k *locking) list() {
	t, n := k.tx, len(k.Candidates)
	k.rows, k.marks, k.spans = slices.Grow(k.rows, n), slices.Grow(k.marks, n), slices.Grow(k.spans, n)
	for _, c := range k.Candidates {
		from := len(k.rows)
		for n, row := range c.Rows {
			if row.Table != 0 {
				it := locks.OnRow(row.Table, row.RowID, locks.Mode(row.Strength))
				k.rows, k.marks = append(k.rows, rowlocks.Row{Item: it, Wait: k.Marks[n].Wait, Changes: k.Marks[n].Changes}), append(k.marks, n)
			}
		}
		k.spans = append(k.spans, [2]int{from, len(k.rows)})
	}
	for i := 0; t.writes != k.writes && i < len(k.rows); i++ {
		row := k.rows[i]
		k.own = append(k.own, !row.Changes && (!k.isShared(row) || t.locks.Covers(locks.Item{Key: row.Key, Mode: locks.ForNoKeyUpdate})))
	}
}

// tableOfRows caches what a call has found out about the table and the mode of its last row.
type tableOfRows struct {
	all      locks.Item
	relation *catalog.Relation
	shared   bool // others may lock its rows
	covered  bool // the transaction has the lock of all rows
}

func (k *locking) tableOf(row rowlocks.Row) *tableOfRows {
	t, p := k.tx, k.portal.Plan
	if all := locks.OnAllRows(row.Key.Relation, row.Mode); k.last.all != all {
		k.last = tableOfRows{all, p.Catalog.RelationByOID(row.Key.Relation), t.shares(p, row.Key.Relation), t.locks.Covers(all)}
	}
	return &k.last
}

// isShared tells whether other transactions see a row.
func (k *locking) isShared(row rowlocks.Row) bool {
	return k.tableOf(row).shared && !k.isNew(row)
}

// isNew tells whether the transaction has inserted a row itself.
func (k *locking) isNew(row rowlocks.Row) bool {
	return k.tx.changes.Provisional(k.tableOf(row).relation, row.Key.Row) || tablewriter.Inserted(k.tx.locks, k.tableOf(row).relation, row.Key.Row)
}

// follow finds the rows in the present state of the transaction, and gives up the locks of the places that they have left.
func (k *locking) follow() {
	t := k.tx
	if t.state.Index == k.foundAt && t.writes == k.writes {
		return
	}
	if k.chains == nil {
		k.chains = rowlocks.NewChains(t.node.Store, k.rows, max(k.foundAt, k.portal.byKey.began(k.portal)))
	}
	k.chains.Follow(t.state.Index)
	k.chains.DropLeft(t.locks, k.before)
}

// sharedRows appends those rows of a candidate that need locks, where they are now.
func (k *locking) sharedRows(rows []rowlocks.Row, candidate int) []rowlocks.Row {
	for i := k.spans[candidate][0]; i < k.spans[candidate][1]; i++ {
		row, there := k.rows[i], true
		if k.chains != nil {
			row, there = k.chains.Now(i)
		}
		done := row.Changes && k.tableOf(row).covered && !k.tx.oneSnapshot() // nothing is left to ask or to compare
		if there && !done && k.isShared(row) {
			rows = append(rows, row)
		}
	}
	return rows
}

func (k *locking) rowsOf(candidates []int) (rows []rowlocks.Row) {
	for _, c := range candidates {
		rows = k.sharedRows(rows, c)
	}
	return rows
}

// pending returns the numbers of the candidates without a verdict.
func (k *locking) pending() (numbers []int) {
	for i := range k.Candidates {
		if k.Candidates[i].Verdict == exec.Pending {
			numbers = append(numbers, i)
		}
	}
	return numbers
}

// choose returns the candidates that are to be locked. With skips these are as many free ones as are wanted, whose locks with SKIP LOCKED it
// has taken. It drops those that others have.
func (k *locking) choose(skips bool) (chosen []int, g locks.Grant, err error) {
	pending := k.pending()
	if !skips {
		return pending, g, nil
	}
	var widths []int
	r := locks.Request{Wait: locks.Skip, Want: min(k.Want, len(pending))}
	for _, c := range pending {
		rows := slices.DeleteFunc(k.sharedRows(nil, c), func(row rowlocks.Row) bool { return row.Wait != ast.LockWaitSkip })
		if widths, r.Items = append(widths, len(rows)), append(r.Items, rowlocks.ItemsOf(rows)...); len(rows) != widths[0] {
			r.Want = 0
		}
		r.Width = widths[0]
	}
	g, err = k.tx.lockRows(k.ctx, r)
	var skipped []locks.Item
	for i, held := 0, g.Held; err == nil && i < len(pending) && (k.Want == 0 || len(chosen) < k.Want); i, held = i+1, held[widths[i]:] {
		if slices.Contains(held[:widths[i]], false) {
			k.Candidates[pending[i]].Verdict = exec.Dropped
			k.portal.skipped.Add(&k.Candidates[pending[i]])
			skipped = append(skipped, r.Items[len(g.Held)-len(held):][:widths[i]]...)
		} else {
			chosen = append(chosen, pending[i])
		}
	}
	if skipped != nil && k.tx.repeatableRead() { // PostgreSQL sees that a row is outdated before it looks at its lock.
		err = cmp.Or(k.tx.catchUp(k.ctx), k.tx.kept.checkUnchanged(k.ctx, skipped))
	}
	return chosen, g, err
}

// acquire takes the other locks of some candidates in their order, and waits for them or fails as they say. stale tells that the
// transaction's state lacks what the last holders of these, or of those in g, have done.
func (k *locking) acquire(chosen []int, g locks.Grant) (stale bool, err error) {
	t, p := k.tx, k.portal.Plan
	rows := slices.DeleteFunc(k.rowsOf(chosen), func(row rowlocks.Row) bool { return row.Wait == ast.LockWaitSkip })
	if k.asked = rows; p.Rival {
		k.portal.rivals = rowlocks.ItemsOf(rows)
	}
	gone := slices.IndexFunc(rows, func(row rowlocks.Row) bool { return row.Key.Row == catalog.GoneRowID && p.Gone != nil })
	if gone >= 0 {
		rows = rows[:gone]
	}
	for len(rows) > 0 && g.Outcome != locks.Outdated {
		r, n := locks.Request{}, 1
		for n < len(rows) && rows[n].Wait == rows[0].Wait {
			n++
		}
		if r.Items = rowlocks.ItemsOf(rows[:n]); rows[0].Wait == ast.LockWaitError {
			r.Wait = locks.Fail
		} else {
			r.Items = rowlocks.Condensed(t.locks, k.locked, r.Items)
		}
		r.Inherits = k.portal.byKey != nil && k.portal.byKey.heir && len(k.asked) == 1 && r.Items[0].Key.Scope == locks.OneRow && r.Items[0].Mode == locks.ForNoKeyUpdate
		unsure := k.portal.byKey != nil && !k.portal.byKey.asked
		if unsure && (p.Conditional || rows[0].Key != k.rows[0].Key && !k.portal.byKey.grant.Waited) {
			r.Wait = locks.Fail
		}
		got, err := t.lockFound(k.ctx, &k.refusals, t.state.Index, r)
		if g.Join(got); g.Moved && !p.Rival {
			return false, errMoved(p)
		} else if unsure && (got.Outcome == locks.Busy || got.Outcome == locks.Outdated && !got.Waited && !p.ByRowID) {
			return false, errMustAsk
		} else if err != nil {
			return false, err
		}
		rows = rows[n:]
	}
	if k.portal.byKey.note(k.asked, g); gone >= 0 {
		return false, rowlocks.ErrUpdated()
	} else if g.Inherited != nil {
		return false, errInherited
	}
	if k.needed = max(k.needed, t.lastHeld(g)); !t.oneSnapshot() {
		k.needed = t.index
	}
	if err := t.reachIndex(k.ctx, k.needed); err != nil {
		return false, err
	}
	return g.Outcome == locks.Outdated || t.state.Index < k.needed && t.node.Store.Changed(p.Touches, t.state.Index), nil
}

// revise has the query compute those of some pending candidates again whose rows are not as it has found them. It drops those that the
// transaction itself has changed since the query began, as PostgreSQL does.
func (k *locking) revise(candidates []int) error {
	t := k.tx
	if k.chains == nil || k.own == nil && (t.oneSnapshot() || !t.node.Store.Changed(k.portal.Plan.ReadsRelations, k.foundAt)) {
		return nil
	}
	return k.view.Read(func(found storage.Snapshot) error {
		return t.read(k.ctx, t.state, k.portal.Plan.Catalog, func(now storage.Snapshot) error {
			return k.reviseBy(candidates, &rowlocks.Versions{Catalog: k.portal.Plan.Catalog, Found: found, Now: now})
		})
	})
}

func (k *locking) reviseBy(candidates []int, rows *rowlocks.Versions) error {
	for _, n := range candidates {
		c, versions := &k.Candidates[n], []*exec.Version(nil)
		for i := k.spans[n][0]; i < k.spans[n][1] && c.Verdict == exec.Pending; i++ {
			now, differs, err := k.chains.Newest(i, rows)
			switch {
			case err != nil:
				return err
			case differs && (k.own != nil && k.own[i] || k.Marks[k.marks[i]].ByPlace):
				c.Verdict = exec.Dropped
			case differs && k.rows[i].Changes && now.RowID == k.rows[i].Key.Row && k.isOwn(now):
				if err := k.checkOwnChange(i, rows); err != nil {
					return err
				}
			case differs || c.Revised:
				if versions == nil {
					versions = make([]*exec.Version, len(k.Marks))
				}
				versions[k.marks[i]] = &now
			}
		}
		if versions != nil && c.Verdict == exec.Pending {
			if err := k.within(func() error { return k.Revise(c, versions) }); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkOwnChange is for a row that the transaction has written since the statement found it. Mostly the table writer decides on such a row, by
// the first of these versions. But if others had changed the row before, PostgreSQL goes by the last one. A statement writes a row only once, so a
// second version is that of a function.
func (k *locking) checkOwnChange(i int, rows *rowlocks.Versions) error {
	row := k.rows[i]
	own := k.tx.changes.Table(k.tableOf(row).relation)
	if own == nil || own.Created() || !k.isShared(row) {
		return nil
	} else if twice, err := own.ChangedTwice(row.Key.Row, k.view.at.rows); !twice {
		return err
	}
	stored := &rowlocks.Versions{Catalog: rows.Catalog, Found: writebuffer.Stored(rows.Found), Now: writebuffer.Stored(rows.Now)}
	if now, differs, err := k.chains.Newest(i, stored); err != nil || !differs || now.Values == nil {
		return err
	} else if _, deletes := k.portal.Plan.Raw.Stmt.(*ast.DeleteStmt); deletes {
		return ErrModified("deleted")
	}
	return ErrModified("updated")
}

// ErrModified is the error for a row that a function has changed while its statement was about to.
func ErrModified(verb string) error {
	return pgerr.New(pgerr.TriggeredDataChangeViolation, "tuple to be %s was already modified by an operation triggered by the current command", verb).
		WithHint("Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to other rows.")
}

// isOwn tells whether the transaction itself has written a version of a row.
func (k *locking) isOwn(v exec.Version) bool {
	return v.Values != nil && v.Values[len(v.Values)-1].Identical(types.IntValue(k.tx.RowVersion()))
}

// within runs a part of the query.
func (k *locking) within(run func() error) error {
	k.back()
	defer func() { k.back = k.tx.aside() }()
	if err := run(); err != nil {
		return err
	}
	return k.tx.ensureState(k.ctx) // Its functions may have given the state up.
}

// finish ends a call whose chosen candidates have their locks. stale tells that the transaction's one state lacks what their last holders did.
func (k *locking) finish(chosen []int, skips, stale bool) error {
	t := k.tx
	if skips {
		k.dropUnwanted(chosen)
	}
	if !k.sifts {
		if err := k.revise(chosen); err != nil {
			return err
		}
	}
	chosen = slices.DeleteFunc(chosen, func(c int) bool { return k.Candidates[c].Verdict != exec.Pending })
	for _, c := range chosen {
		k.Candidates[c].Verdict = exec.Locked
	}
	rows := k.asked
	if skips || k.chains != nil {
		rows = k.rowsOf(chosen)
	}
	k.locked += len(rows)
	k.stride.Locked(t.locks, len(chosen))
	if err := k.checkPrivate(chosen); err != nil {
		return err
	}
	return t.keepLocked(k.ctx, k.portal, rows, stale)
}

// checkPrivate fails for an outdated row of a table that the transaction has had to itself only since its snapshot. Such a row needs no lock,
// so no grant tells of it. The table writer checks the rows that are changed, but an action has to get past them first.
func (k *locking) checkPrivate(chosen []int) error {
	t := k.tx
	if !t.hasSnapshot() {
		return nil
	}
	var rows []rowlocks.Row
	for _, c := range chosen {
		for _, row := range k.rows[k.spans[c][0]:k.spans[c][1]] {
			switch table := k.tableOf(row); {
			case row.Changes && !k.portal.Plan.Action || table.shared || t.changes.Table(table.relation).Created():
			case row.Key.Row == catalog.GoneRowID && k.portal.Plan.Gone != nil:
				return rowlocks.ErrUpdated()
			default:
				rows = append(rows, row)
			}
		}
	}
	if rows == nil {
		return nil
	}
	if k.portal.Plan.Rival {
		k.portal.rivals = rowlocks.ItemsOf(rows)
	}
	return t.kept.checkLocked(k.ctx, rows)
}

// dropUnwanted leaves the rows to others that the call has locked for candidates which it has not chosen in the end.
func (k *locking) dropUnwanted(chosen []int) {
	wanted := map[locks.Key]bool{}
	for _, row := range k.rowsOf(chosen) {
		wanted[row.Key] = true
	}
	k.tx.locks.Drop(k.before, func(it locks.Item) bool { return it.Key.Scope == locks.OneRow && !wanted[it.Key] })
}

// keepLocked follows the locks of some rows. Should a fault take these, the log finds that the rows are not what the client was shown.
// A write sees to that itself for those that it changes.
func (t *Transaction) keepLocked(ctx context.Context, p *Portal, rows []rowlocks.Row, stale bool) error {
	if stale {
		if err := t.kept.checkLocked(ctx, rows); err != nil {
			return err
		}
	}
	kept := rowlocks.ItemsOf(slices.DeleteFunc(slices.Clone(rows), func(row rowlocks.Row) bool { return row.Changes }))
	if len(kept) == 0 {
		return nil
	} else if t.changes.ExpectedBytes() > t.ledgerBytes() {
		t.commit.trustsLocks = true
		return nil
	}
	return t.expectRows(ctx, p.Plan, kept, rowlocks.WithVersion, stale)
}

// checkLocked fails if others have changed one of some rows since the one state of the transaction. That comes before a trigger sees them.
func (k *keptSnapshot) checkLocked(ctx context.Context, rows []rowlocks.Row) error {
	changed, err := k.changedRows(ctx, rowlocks.ItemsOf(rows))
	for _, it := range changed {
		deleted := rowlocks.Deleted(ctx, k.tx.node.Store, it.Key)
		if deleted && rows[0].Changes {
			return rowlocks.ErrDeleted()
		} else if deleted || it.Mode != locks.ForKeyShare {
			return rowlocks.ErrUpdated()
		}
	}
	return err
}

// expectRows has the log find it if some stored rows are not as they are now. stale tells that the state of the transaction may have older ones.
func (t *Transaction) expectRows(ctx context.Context, p *plans.Plan, rows []locks.Item, what rowlocks.Compared, stale bool) (err error) {
	s := t.state
	if stale || t.oneSnapshot() && s.Schema != t.node.Store.SchemaVersion() {
		if s, err = t.newestState(ctx); err != nil {
			return err
		}
		defer s.release()
	}
	for _, check := range rowlocks.Checks(s.catalog, rows, what) {
		x, err := t.expectation(ctx, s, p, &check)
		if err != nil {
			return err
		}
		t.changes.Expect(x)
	}
	return nil
}

// digest is sqlfsm.Reader.Digest for an expectation.
func (t *Transaction) digest(ctx context.Context, s *state, x *changeset.Expectation) (digest []byte, err error) {
	err = t.watching(ctx, s, func() (err error) {
		digest, err = s.Digest(&x.Operation)
		return err
	})
	return digest, err
}

// expectation says that a search in a table finds what it finds in a state.
func (t *Transaction) expectation(ctx context.Context, s *state, p *plans.Plan, search *raftlog.Search) (x changeset.Expectation, err error) {
	table, _ := catalog.TableOID(search.Table)
	x = changeset.Expectation{Operation: search.Operation(t.Format()), Plan: p, Tables: []uint32{table}}
	x.Expect, err = t.digest(ctx, s, &x)
	return x, err
}
