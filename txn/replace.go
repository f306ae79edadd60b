package txn

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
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

// replaceTables has those go ahead that the entry would take long for.
func (t *Transaction) replaceTables(ctx context.Context) error {
	a, err := t.worthSendingAhead(ctx)
	if err != nil || a.tables() == nil {
		return err
	}
	if err := t.attempt.needLocks(); err != nil {
		return err
	}
	if err := t.confirm(ctx); err != nil {
		return err
	}
	t.dropState() // It would keep the pieces in the write-ahead log.
	if err := t.lockReplaced(ctx, &a); err != nil {
		return err
	}
	if err := t.warnWaiters(ctx, &a); err != nil {
		return err
	}
	if err := t.checkReads(ctx, false); err != nil {
		return err
	}
	if err := t.checkUnlocked(ctx, a.tables(), false); err != nil {
		return err
	}
	// What goes ahead changes the file's schema, and that ends the reserves of all sequences.
	t.node.Values.End(&t.drawn.statement)
	t.giveBack(ctx, t.node.Values.Spare(ctx, func(uint32) bool { return true }))
	file, sender := t.ownSpace().NewSpool(0), t.sender()
	defer file.Close()
	r := &replacement{tx: t, sentAhead: a, content: bulk.NewContent(file)}
	if err := r.read(ctx); err != nil {
		return err
	}
	var patch *sqlfsm.Patch
	if err = r.send(ctx, &sender); err == nil {
		patch, err = t.sendPatch(ctx, &sender, r.Patched, a.sizes.Dirties())
	}
	if pgerr.Code(err) == pgerr.DiskFull && a.sizes.OnlyDeletes() { // a long entry needs less room, and may use the reserve
		return nil
	} else if err != nil {
		return err
	}
	t.changes.Replaced = r.inEntry(patch)
	if patch != nil && a.slots != 0 {
		return t.graft(ctx, *patch)
	}
	return nil
}

// sentAhead are the tables that go ahead of an entry.
type sentAhead struct {
	bulk.Choice
	sizes bulk.Sizes
	place int // of the patch
	// slots is the state in which the database had no replication slot; 0 if it has one.
	slots raftlog.Index
}

// tables returns both in order, nil for none.
func (a sentAhead) tables() []uint32 {
	return slices.Sorted(slices.Values(slices.Concat(a.Whole, a.Patched)))
}

// existing are those of some tables that others know.
func (t *Transaction) existing(tables []uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(tables), func(table uint32) bool { return t.changes.Made[table] })
}

// termsMin is the least that a row counts for in an inverted index.
const termsMin = 3

// changedTables returns what is known of them without a look at the stored ones.
func (t *Transaction) changedTables(cat *catalog.Catalog) bulk.Sizes {
	const termBytes = 24
	sizes, weights := bulk.Sizes{Large: t.largeBytes()}, t.changes.Weights()
	for _, oid := range slices.Sorted(maps.Keys(weights)) {
		table, r := bulk.Table{OID: oid, Changes: weights[oid]}, cmp.Or(cat.RelationByOID(oid), t.changes.LastChanged(oid, math.MaxInt), &catalog.Relation{})
		if r.IsLocal() || r.System {
			continue
		}
		for _, index := range r.Indexes {
			if index.Inverted {
				table.Postings += max(table.Changes.Stored/max(table.Changes.Rows(), 1)/termBytes, termsMin)
			} else if index.Physical != "" {
				table.Size.Indexes++
			}
		}
		sizes.Tables = append(sizes.Tables, table)
	}
	return sizes
}

// measureTable gives one the size that it has after the transaction.
func (t *Transaction) measureTable(newest *sqlfsm.Reader, cat *catalog.Catalog, table *bulk.Table) error {
	r, w := cat.RelationByOID(table.OID), table.Changes
	if r == nil || !r.Stored() {
		return nil
	}
	if rows := t.changes.Table(r); rows.Created() {
		table.Size.Bytes = rows.Bytes() + rows.Bytes()*int64(len(r.Indexes))/2
		return nil
	}
	var postings int64
	for _, name := range r.StoredTables() {
		stored, err := newest.SizeOf(name)
		if err != nil {
			return err
		}
		if table.Size.Bytes += stored.Bytes; name == r.Physical {
			table.Size.Rows = stored.Rows
		} else {
			postings += max(stored.Rows/max(table.Size.Rows, 1), termsMin)
		}
	}
	if table.Size.Rows > w.Inserted { // The stored rows tell more than the size of the changed ones.
		table.Postings = postings
	}
	left := 1 - min(float64(w.Deleted)/float64(max(table.Size.Rows+w.Inserted, 1)), 1)
	table.Size.Bytes = int64(left * float64(table.Size.Bytes+w.Inserted*(w.Stored/max(w.Rows(), 1)+keyBytes*int64(len(r.Indexes)))))
	definitions, err := t.definitions(newest, r)
	table.Unlike = slices.ContainsFunc(r.Indexes, func(index *catalog.Index) bool { // An earlier release may have defined it.
		if !descriptor.Evaluates(index) {
			return false
		}
		today, _ := plan.IndexSQL(cat, r, index)
		return today != definitions[index.Physical]
	})
	return err
}

// definitions returns those that the trees of a table have in the log after the DDL of the transaction.
func (t *Transaction) definitions(newest *sqlfsm.Reader, table *catalog.Relation) (map[string]string, error) {
	all, err := newest.Definitions(table.StoredTables())
	all[table.Physical] = cmp.Or(t.changes.Definition(table.Physical), all[table.Physical])
	for _, index := range table.Indexes {
		if index.Physical != "" {
			all[index.Physical] = cmp.Or(t.changes.Definition(index.Physical), all[index.Physical])
		}
	}
	return all, err
}

// changesLittle spares most transactions a closer look at their tables.
func (t *Transaction) changesLittle() bool {
	const partOfLarge = 64
	var bytes int64
	for _, tally := range t.changes.Tallies() {
		bytes += tally.Bytes + tally.Stored
	}
	return len(t.changes.Statements) == 0 && bytes < t.largeBytes()/partOfLarge
}

// worthSendingAhead chooses the tables.
func (t *Transaction) worthSendingAhead(ctx context.Context) (a sentAhead, err error) {
	if t.isPrepared() || t.changesLittle() {
		return a, nil
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return a, err
	}
	if a.sizes = t.changedTables(cat); !a.sizes.MayBeLong() {
		return a, nil
	}
	newest, err := t.node.Store.Reader(ctx)
	if err != nil {
		return a, err
	}
	defer newest.Release()
	if index := t.node.Store.AppliedIndex(); !t.node.Store.Stream().Captures {
		a.slots = index
	}
	for i := range a.sizes.Tables {
		table := &a.sizes.Tables[i]
		table.Streamed = a.slots == 0 && table.Changes.Rows() > 0
		table.Followed = table.Changes.Moved > 0 && !t.private(table.OID) && a.sizes.AreFollowed()
		if err := t.measureTable(newest, cat, table); err != nil {
			return a, err
		}
	}
	a.Choice = bulk.Choose(a.sizes, func(c bulk.Choice) func(uint32) bool {
		a.place = t.patchPlace(slices.Concat(c.Patched, slices.DeleteFunc(t.existing(c.Whole), t.locks.BarsWriters))) // lockReplaced may add these
		return func(table uint32) bool { return t.canPatch(table, a.place) }
	})
	return a, nil
}

// lockReplaced keeps others from changing the tables, and waits until this node has all that they did. A table on which they may be
// building an index gets a patch, whose rows the build can follow.
func (t *Transaction) lockReplaced(ctx context.Context, a *sentAhead) error {
	shared := t.existing(a.tables())
	var items []locks.Item
	for _, table := range t.existing(t.changes.Written()) { // all at once, and in the order in which everybody takes them
		if slices.Contains(shared, table) {
			items = append(items, locks.OnTable(table, locks.Replacing))
		}
		items = append(items, locks.OnTable(table, locks.Committing))
	}
	if _, err := t.request(ctx, locks.Request{Items: items, Patience: t.settings.CommitTimeout}); err != nil {
		return err
	}
	for _, table := range slices.DeleteFunc(t.existing(a.Whole), t.locks.BarsWriters) {
		// It must not wait for that lock: a build may be waiting for the others.
		alone := locks.Request{Items: []locks.Item{locks.OnTable(table, locks.ShareUpdateExclusive)}, Wait: locks.Fail, Patience: t.settings.CommitTimeout}
		switch g, err := t.request(ctx, alone); {
		case g.Outcome == locks.Busy:
			a.Whole, a.Patched = slices.DeleteFunc(a.Whole, func(other uint32) bool { return other == table }), append(a.Patched, table)
		case err != nil:
			return err
		}
	}
	return t.followNewest(ctx)
}

// warnWaiters has those fail who wait for rows of a table in which they cannot follow the rows that have got other rowids.
func (t *Transaction) warnWaiters(ctx context.Context, a *sentAhead) error {
	var items []locks.Item
	for _, table := range a.sizes.Tables {
		if table.Changes.Moved > 0 && (!table.Followed || slices.Contains(a.Whole, table.OID)) && !t.private(table.OID) {
			items = append(items, locks.OnManyLeaving(table.OID))
		}
	}
	_, err := t.request(ctx, locks.Request{Items: items, Patience: t.settings.CommitTimeout})
	return err
}

// replacement is the content of some tables on its way to the log.
type replacement struct {
	sqlfsm.Replacement
	sentAhead
	tx      *Transaction
	content *bulk.Content
	// state is the one whose rows it has.
	state raftlog.Index
}

// read keeps the content of the whole tables.
func (r *replacement) read(ctx context.Context) error {
	t := r.tx
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	err = t.readNewestRows(ctx, cat, func(newest *state, trees storage.Snapshot) (err error) {
		r.state = newest.Index
		var copies []bulk.Copy
		for _, oid := range r.Whole {
			if table := cat.RelationByOID(oid); table != nil && table.Stored() {
				c, err := t.copyOf(cat, table, newest, trees)
				if err != nil {
					return err
				}
				copies = append(copies, c)
			}
		}
		env, space := t.NewEnv(ctx, cat), t.ownSpace()
		space.SortBytes = t.bufferBytes() / 2
		env.SpillTo(space)
		r.Replacement, err = r.content.AddCopies(copies, env, t.pieceBytes())
		return err
	})
	if twice, ok := errors.AsType[*descriptor.Duplicate](err); ok && t.changes.LastWrite(twice.Index.Table) != nil {
		return t.lateDuplicate(cat, twice.Index, twice.Key)
	} else if err == nil && r.Trees != nil {
		r.Build, err = t.newBuild(ctx)
	}
	return err
}

func (t *Transaction) copyOf(cat *catalog.Catalog, table *catalog.Relation, newest *state, trees storage.Snapshot) (c bulk.Copy, err error) {
	last, err := newest.LastRowID(table.Physical)
	if err != nil {
		return c, err
	}
	c.Table, c.Trees = descriptor.NewTable(table), bulk.Renumbered(trees, t.changes.Lasting(t.changes.Table(table), last))
	for _, def := range table.Indexes {
		if def.Physical != "" {
			index, err := plan.DescribeIndex(cat, table, def)
			if err != nil {
				return c, err
			}
			if c.Indexes = append(c.Indexes, index); t.changes.LeavesIndex(index) {
				c.Unchanged, c.Stored = append(c.Unchanged, index), writebuffer.Stored(trees)
			}
		}
	}
	c.Definitions, err = t.definitions(newest.Reader, table)
	return c, err
}

// inEntry returns what takes the place of the tables' rows there. There may be no patch.
func (r *replacement) inEntry(patch *sqlfsm.Patch) *changeset.Replaced {
	t, tables := r.tx, r.tables()
	replaced := &changeset.Replaced{Tables: tables, Conditions: []raftlog.Condition{t.standing}}
	if r.slots != 0 && r.Whole != nil {
		replaced.Conditions = append(replaced.Conditions, raftlog.Condition{Relation: raftlog.SlotsRelation, Index: r.slots})
	}
	var old []string
	for _, table := range t.existing(tables) {
		if slices.Contains(r.Whole, table) {
			old = append(old, catalog.TablePhysical(table))
		}
		replaced.Conditions = append(replaced.Conditions, raftlog.Condition{Relation: table, Index: r.state})
	}
	replaced.Opening = []raftlog.Operation{sqlfsm.Vacate(old)}
	if r.Trees != nil {
		replaced.Closing = []raftlog.Operation{r.Adopt()}
	}
	if patch != nil {
		replaced.Patch, replaced.PatchPlace = []raftlog.Operation{patch.Apply()}, r.place
	}
	return replaced
}

// send has the log store the content.
func (r *replacement) send(ctx context.Context, sender *bulk.Sender) error {
	if r.Trees == nil {
		return nil
	}
	if err := sender.Begin(ctx, r.Build.Begin(r.Shapes()...), r.content.Bytes/2); err != nil {
		return err
	}
	return r.content.Each(func(list bulk.List) error { return sender.Append(ctx, r.Build, list.Tree, list.Bytes) })
}
