package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/stream"
	"polyreme/txn/bulk"
	"polyreme/txn/changeset"
	"polyreme/txn/writebuffer"
)

// The COMMIT of a large transaction
//
// Its entry would keep every node busy for long. So a table of which it has changed much goes ahead of the entry, whole and
// with its indexes, as the transaction sees it over the newest state (sqlfsm/replace.go). Nobody sees that, and the entry only puts it in the place
// of the old one. Meanwhile the entries of others that change the table wait (locks.Replacing). Their statements do not: rows
// keep their rowids, so what these have done fits afterwards. Of a table that is large beside its changes only these go ahead (patch.go).
//
// The entry checks no foreign key. The table writer has, and the transaction has the locks that keep them true. So it has the
// condition that its node has not been without locks at any time.

// run has the tables go ahead that the entry would take long for.
func (l *largeCommit) run(ctx context.Context) error {
	t := l.tx
	err := l.choose(ctx)
	if err != nil || l.tables() == nil {
		return err
	}
	if err := t.attempt.needLocks(); err != nil {
		return err
	}
	if err := t.hot.confirm(ctx); err != nil {
		return err
	}
	t.dropState() // It would keep the pieces in the write-ahead log.
	if err := l.lock(ctx); err != nil {
		return err
	}
	if err := l.warnWaiters(ctx); err != nil {
		return err
	}
	if err := t.reads.check(ctx, false); err != nil {
		return err
	}
	if err := t.commit.checkUnlocked(ctx, l.tables(), false); err != nil {
		return err
	}
	// What goes ahead changes the file's schema, and that ends the reserves of all sequences.
	t.node.Values.End(&t.drawn.statement)
	t.giveBack(ctx, t.node.Values.Spare(ctx, func(uint32) bool { return true }))
	file, sender := t.ownSpace().NewSpool(0), t.sender()
	defer file.Close()
	l.content = bulk.NewContent(file)
	if err := l.read(ctx); err != nil {
		return err
	}
	var patch *sqlfsm.Patch
	if err = l.send(ctx, &sender); err == nil {
		patch, err = l.sendPatch(ctx, &sender, l.Patched, l.sizes.Dirties())
	}
	if err == nil && l.streams() {
		err = l.sendAnnexes(ctx, &sender, bulk.NewContent(file))
	}
	if pgerr.Code(err) == pgerr.DiskFull && l.sizes.OnlyDeletes() { // a long entry needs less room, and may use the reserve
		return nil
	} else if err != nil {
		return err
	}
	t.changes.Replaced = l.inEntry(patch)
	if patch != nil {
		return l.graft(ctx, *patch)
	}
	return nil
}

// largeCommit sends the tables of a transaction ahead of its entry.
type largeCommit struct {
	tx *Transaction
	bulk.Choice
	sizes bulk.Sizes
	// place is that of the patch among the DDL.
	place int
	// slots is the state in which the database had no replication slot, or 0 if it has one.
	slots raftlog.Index
	// annexes is changeset.Replaced.Annexes.
	annexes []raftlog.Operation
	// Replacement describes content, which has the whole tables as they are in state.
	sqlfsm.Replacement
	content *bulk.Content
	state   raftlog.Index
}

// tables returns both in order, nil for none.
func (l *largeCommit) tables() []uint32 {
	return slices.Sorted(slices.Values(slices.Concat(l.Whole, l.Patched)))
}

// streams tells whether a slot needs rows that apply may not see.
func (l *largeCommit) streams() bool {
	return l.slots == 0 && slices.ContainsFunc(l.sizes.Tables, func(t bulk.Table) bool { return t.Changes.Rows() > 0 })
}

// choose chooses the tables.
func (l *largeCommit) choose(ctx context.Context) error {
	t := l.tx
	if t.commit.isPrepared() || t.survey().IsSmall() {
		return nil
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	if l.sizes = t.survey().Tables(cat); !l.sizes.MayBeLong() {
		return nil
	}
	newest, err := t.node.Store.Reader(ctx)
	if err != nil {
		return err
	}
	defer newest.Release()
	if index := t.node.Store.AppliedIndex(); !t.node.Store.Stream().Captures {
		l.slots = index
	} else if l.streams() && !t.changes.Format.Has(raftlog.TreeWrites) { // The nodes of release 0.3 have to see each row.
		return nil
	}
	for i := range l.sizes.Tables {
		table := &l.sizes.Tables[i]
		table.Followed = table.ReusesPlaces(cat) && !t.private(table.OID) && l.sizes.AreFollowed()
		if err := t.survey().Measure(newest, cat, table); err != nil {
			return err
		}
	}
	l.Choice = bulk.Choose(l.sizes, func(c bulk.Choice) func(uint32) bool {
		l.place = t.changes.PatchPlace(slices.Concat(c.Patched, slices.DeleteFunc(t.changes.Existing(c.Whole), t.locks.BarsWriters))) // lock may add these
		return func(table uint32) bool { return t.changes.CanPatch(table, l.place) }
	})
	return nil
}

// lock keeps others from changing the tables, and waits until this node has all that they did. A table on which they may be
// building an index gets a patch, whose rows the build can follow.
func (l *largeCommit) lock(ctx context.Context) error {
	t := l.tx
	items := commitLocks(t.changes.Existing(t.commit.tables()), l.tables())
	if _, err := t.request(ctx, locks.Request{Items: items, Patience: t.settings.CommitTimeout}); err != nil {
		return err
	}
	for _, table := range slices.DeleteFunc(t.changes.Existing(l.Whole), t.locks.BarsWriters) {
		// It must not wait for that lock: a build may be waiting for the others.
		alone := locks.Request{Items: []locks.Item{locks.OnTable(table, locks.ShareUpdateExclusive)}, Wait: locks.Fail, Patience: t.settings.CommitTimeout}
		switch g, err := t.request(ctx, alone); {
		case g.Outcome == locks.Busy:
			l.Whole, l.Patched = slices.DeleteFunc(l.Whole, func(other uint32) bool { return other == table }), append(l.Patched, table)
		case err != nil:
			return err
		}
	}
	return t.followNewest(ctx)
}

// warnWaiters has those fail who wait for rows of a table in which they cannot follow the rows that have got other rowids.
func (l *largeCommit) warnWaiters(ctx context.Context) error {
	var items []locks.Item
	for _, table := range l.sizes.Tables {
		if table.Changes.Moved > 0 && (!table.Followed || slices.Contains(l.Whole, table.OID)) && !l.tx.private(table.OID) {
			items = append(items, locks.OnManyLeaving(table.OID))
		}
	}
	_, err := l.tx.request(ctx, locks.Request{Items: items, Patience: l.tx.settings.CommitTimeout})
	return err
}

// read keeps the content of the whole tables.
func (l *largeCommit) read(ctx context.Context) error {
	t := l.tx
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	err = t.readNewestRows(ctx, cat, func(newest *state, trees storage.Snapshot) (err error) {
		l.state = newest.Index
		var copies []bulk.Copy
		for _, oid := range l.Whole {
			if table := cat.RelationByOID(oid); table != nil && table.Stored() {
				c, err := t.survey().Copy(cat, table, newest.Reader, trees)
				if err != nil {
					return err
				}
				copies = append(copies, c)
			}
		}
		env, space := t.NewEnv(ctx, cat), t.ownSpace()
		space.SortBytes = t.bufferBytes() / 2
		env.SpillTo(space)
		l.Replacement, err = l.content.AddCopies(copies, env, t.pieceBytes())
		return err
	})
	if twice, ok := errors.AsType[*descriptor.Duplicate](err); ok && t.changes.LastWrite(twice.Index.Table) != nil {
		return t.commit.lateDuplicate(cat, twice.Index, twice.Key)
	} else if err == nil && l.Trees != nil {
		l.Build, err = t.newBuild(ctx)
	}
	return err
}

// inEntry returns what takes the place of the tables' rows there. There may be no patch.
func (l *largeCommit) inEntry(patch *sqlfsm.Patch) *changeset.Replaced {
	t, tables := l.tx, l.tables()
	replaced := &changeset.Replaced{Tables: tables, Whole: l.Whole, Annexes: l.annexes, Conditions: []raftlog.Condition{t.standing}}
	if l.slots != 0 && l.Whole != nil {
		replaced.Conditions = append(replaced.Conditions, raftlog.Condition{Relation: raftlog.SlotsRelation, Index: l.slots})
	}
	var old []string
	for _, table := range t.changes.Existing(tables) {
		if slices.Contains(l.Whole, table) {
			old = append(old, catalog.TablePhysical(table))
		}
		replaced.Conditions = append(replaced.Conditions, raftlog.Condition{Relation: table, Index: l.state})
	}
	replaced.Opening = []raftlog.Operation{sqlfsm.Vacate(old)}
	if l.Trees != nil {
		replaced.Closing = []raftlog.Operation{l.Adopt()}
	}
	if patch != nil {
		replaced.Patch, replaced.PatchPlace = []raftlog.Operation{patch.Apply()}, l.place
	}
	return replaced
}

// send has the log store the content.
func (l *largeCommit) send(ctx context.Context, sender *bulk.Sender) error {
	if l.Trees == nil {
		return nil
	}
	return sender.Send(ctx, l.Build, l.content, l.Shapes()...)
}

// sendAnnexes has the log store the records that the change stream gets of the transaction. They wait in an empty content.
func (l *largeCommit) sendAnnexes(ctx context.Context, sender *bulk.Sender, records *bulk.Content) error {
	t := l.tx
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	var annexes []stream.Annex
	err = t.readNewestRows(ctx, cat, func(_ *state, trees storage.Snapshot) (err error) {
		annexes, err = records.AddAnnexes(ctx, &t.changes, cat, writebuffer.Stored(trees), t.pieceBytes())
		return err
	})
	if err != nil {
		return err
	}
	build, err := t.newBuild(ctx)
	if err != nil {
		return err
	}
	for _, a := range annexes {
		l.annexes = append(l.annexes, a.Operation(uint64(build)))
	}
	return sender.Send(ctx, build, records, stream.AnnexShape)
}
