package txn

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/settings"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/violation"
	"polyreme/txn/bulk"
	"polyreme/txn/changeset"
	"polyreme/txn/rowlocks"
)

// send has the log decide the transaction as it is now.
func (cm *committer) send(ctx context.Context) (result raftlog.Result, err error) {
	t := cm.tx
	if !t.changes.Writes() && t.xact == 0 { // DROP … IF EXISTS of nothing
		return raftlog.Result{Status: raftlog.Applied}, nil
	}
	if result, err = cm.proposeUnderLocks(ctx); err != nil {
		return result, err
	}
	if result.Status = statusOf(&result); result.Status == raftlog.Applied {
		cm.index = t.decided
	} else if result.Status == raftlog.Conflict {
		t.releaseXact(true)
		t.xact = 0
	}
	return result, nil
}

// statusOf returns the status by which the transaction goes on.
func statusOf(result *raftlog.Result) raftlog.Status {
	switch e := result.Err; {
	case result.Status == raftlog.ResultLost:
		return raftlog.Applied
	case result.Status == raftlog.Failed && e != nil && nameIsTaken(e):
		return raftlog.SchemaChanged
	}
	return result.Status
}

// nameIsTaken tells whether DDL of format 7 has failed because others have given an object the same name.
func nameIsTaken(e *pgerr.Error) bool {
	return e.Code == pgerr.UniqueViolation && e.Schema == violation.RawSchema && strings.HasPrefix(e.Table, "pg_")
}

// errLocksLost refuses the entry of a transaction that has lost locks.
var errLocksLost = rowlocks.ConflictError{Client: rowlocks.ErrLost()}

// proposeUnderLocks proposes the entry on the condition that the leader has not gone on without this node. Where it has,
// the node hands in its locks, and the entry goes again unless others have got those of the transaction.
func (cm *committer) proposeUnderLocks(ctx context.Context) (result raftlog.Result, err error) {
	t := cm.tx
	for range replansMax {
		standing, kept := t.locks.Standing()
		if !kept {
			break
		}
		if t.attempt.hasLostWeakLocks() {
			return result, errRefused
		}
		overflow := &bulk.Overflow{Sender: t.sender(), Format: t.changes.Format, NewBuild: t.newBuild}
		e, err := cm.entry(ctx, overflow)
		if err != nil {
			return result, err
		}
		last := len(e.Unchanged)
		if len(t.locks.Items()) > 0 && t.changes.Writes() {
			e.Unchanged = append(e.Unchanged, standing)
		}
		if result, err = t.propose(cm.proposingContext(ctx), e); err != nil {
			return result, err
		}
		if result.Status != raftlog.Applied {
			overflow.Discard(ctx)
		}
		if result.Status != raftlog.Outdated || result.Statement != last {
			return result, err
		}
		t.node.Locks.Rejoin(ctx)
		if t.attempt.isOptimistic() { // A block may have got its rows meanwhile.
			return result, errRefused
		}
	}
	return result, errLocksLost
}

// entry makes the log entry of the transaction. One that only read has none but for its id.
func (cm *committer) entry(ctx context.Context, overflow *bulk.Overflow) (_ *raftlog.Entry, err error) {
	t := cm.tx
	s := &t.changes
	if !s.Writes() {
		return &raftlog.Entry{Moment: t.moment, Xact: t.xact, Operations: cm.ending}, nil
	}
	evaluated, done, err := cm.evaluate(ctx)
	defer done()
	if err != nil {
		return nil, err
	}
	e := &raftlog.Entry{Format: s.Format, Moment: t.moment, Writes: s.Written(), ChangesSchema: t.changesSchema() || s.Replaced != nil, Rehearsed: true}
	if e.Dirties, e.Costly = t.changes.Cost(); t.hasRun {
		if err := cm.checkLockedNames(ctx); err != nil {
			return nil, err
		}
		e.Unchanged = cm.lockConditions()
	}
	if !cm.isPrepared() {
		e.Unchanged = append(e.Unchanged, t.reads.conditions()...)
	}
	e.Unchanged = append(e.Unchanged, evaluated.conditions...)
	e.Xact, e.Dependencies = t.xact, t.reads.schemaVersions(s.Dependencies())
	asksSettings := func(st *changeset.Statement) bool { return st.Plan.Effects.Has(effect.AsksSettings) }
	e.Settings = t.entrySettings(cm.firstSettings(), slices.ContainsFunc(s.Statements, asksSettings))
	e.Note = cm.note(ctx)
	if s.Notifies() {
		e.Sender = t.pid
	}
	if !t.keepsLocks {
		e.Owner = t.locks.Name()
		if e.Notice, err = t.hot.offers(ctx); err != nil {
			return nil, err
		}
	}
	t.dropState() // The entry may be long on its way.
	last := s.Shared()
	if e.Operations, err = s.Operations(cm.packing(ctx, overflow)); err == nil {
		err = overflow.Finish(e, last)
	}
	if err != nil {
		return nil, err
	}
	t.attempt.complete(e)
	e.Operations = slices.Insert(e.Operations, 0, evaluated.rechecks...)
	e.Operations = append(e.Operations, t.sequencePositions(last)...)
	after, err := cm.onCommit(ctx, last)
	if back := cm.spareValues(ctx, last, e.ChangesSchema); len(back)+len(after)+len(cm.ending) > 0 {
		e.Operations = slices.Concat(back, e.Operations, after, cm.ending)
	}
	if err == nil && t.origin != nil {
		err = cm.addOrigin(e, last)
	}
	return e, err
}

// roomInLarge times the bytes of a large table is how much row changes an entry takes.
const roomInLarge = 8

// packing says how the changes become an entry. A prepared transaction has to fit into that.
func (cm *committer) packing(ctx context.Context, overflow *bulk.Overflow) changeset.Packing {
	p := changeset.Packing{First: cm.firstSettings(), Settings: cm.allSettings, InOrder: cm.tx.node.Store.Stream().Captures, Room: int(roomInLarge * cm.tx.largeBytes())}
	if cm.isPrepared() {
		p.Room = raftlog.EntryBytesMax
	}
	p.Overflow = func(op *raftlog.Operation, settings []raftlog.Setting, follows bool) (raftlog.Operation, error) {
		if cm.isPrepared() {
			return raftlog.Operation{}, sqlfsm.ErrTooLargeToPrepare
		}
		if err := cm.tx.attempt.needLocks(); err != nil {
			return raftlog.Operation{}, err
		}
		return overflow.Add(ctx, op, settings, follows)
	}
	return p
}

func (cm *committer) allSettings(state *settings.State) []raftlog.Setting {
	return cm.tx.entrySettings(state, true)
}

// lockConditions returns the conditions that nobody has written to the tables which the transaction has locked against writers. Copies
// of these tables, and work done ahead, rely on that. A transaction that has no checks for some of its locked rows commits only if
// its node has never lost its locks.
func (cm *committer) lockConditions() (conditions []raftlog.Condition) {
	t := cm.tx
	for _, it := range t.locks.Items() {
		if it.BarsWriters() && !cm.isPrepared() {
			conditions = append(conditions, raftlog.Condition{Relation: it.Key.Relation, Index: t.lockedAt[it.Key.Relation].index})
		}
	}
	if cm.trustsLocks {
		conditions = append(conditions, t.standing)
	}
	return append(conditions, t.changes.Conditions()...)
}

// checkLockedNames fails if one of these tables was dropped or renamed, which only a fault lets others do. Its name
// may be another table's then, which the transaction would destroy with a copy of the old one in hand. What this
// node has not seen yet, the dependencies of the entry find.
func (cm *committer) checkLockedNames(ctx context.Context) error {
	t := cm.tx
	if len(t.lockedAt) == 0 {
		return nil
	}
	cat, err := t.node.Catalogs.Newest(ctx)
	if err != nil {
		return err
	}
	for table, locked := range t.lockedAt {
		was, is := locked.relation, cat.RelationByOID(table)
		if was != nil && t.locks.BarsWriters(table) && (is == nil || is.Name != was.Name || is.Schema != was.Schema) {
			return rowlocks.ErrUpdated()
		}
	}
	return nil
}

// firstSettings are those that the entry begins with.
func (cm *committer) firstSettings() *settings.State {
	return cmp.Or(cm.tx.changes.FirstSettings(), cm.tx.settings)
}

// spareValues are the operations that give back what was reserved for this node, where its client would
// see a gap otherwise: of a sequence from which one statement has drawn many values, or the log is about to. A change of the schema
// ends the reserves of all sequences.
func (cm *committer) spareValues(ctx context.Context, statement int, changesSchema bool) []raftlog.Operation {
	t := cm.tx
	t.node.Values.End(&t.drawn.statement)
	sequences := t.drewMany
	if oid := t.attempt.placeholders.Sequence(); oid != 0 {
		sequences = append(sequences, oid)
	}
	if sequences == nil && !changesSchema || cm.isPrepared() {
		return nil
	}
	back := t.node.Values.Spare(ctx, func(oid uint32) bool {
		return changesSchema || slices.Contains(sequences, oid)
	})
	for i := range back {
		back[i].Statement = statement
	}
	return back
}
