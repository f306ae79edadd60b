package txn

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/script"
)

// The COMMIT of a large transaction
//
// Its entry would keep every node busy for long. So a table of which it has changed much goes ahead of the entry, whole and
// with its indexes, as the workspace has it (sqlfsm/replace.go). Nobody sees that, and the entry only puts it in the place
// of the old one. Meanwhile the entries of others that change the table wait (locks.Replacing). Their statements do not: rows
// keep their rowids, so what these have done fits afterwards. Of a table that is large beside its changes only these go ahead (patch.go).
//
// The entry checks no foreign key. The workspace has, and the transaction has the locks that keep them true. So it has the
// condition that its node has not been without locks at any time.

const (
	// longInLarge times the bytes of a large table is the work from which on an entry takes too long.
	longInLarge = 4
	// pagesFactor times that is the size of the changed pages from which on it does, too, however few the rows.
	pagesFactor = 8
	// A table is replaced if that is no more than copyFactor times the work of its changes, or if these can be no patch.
	copyFactor = 8
	// entryWork is what a row counts for in each tree that it enters or leaves, besides its bytes.
	entryWork = 64
	// postingWork is what each of its keys counts for in an inverted index, which a trigger computes and stores.
	postingWork = 4 * entryWork
)

func (t *Transaction) longBytes() int64 { return longInLarge * t.largeBytes() }

// replaceTables has those go ahead that the entry would take long for, and leaves the rest in the script.
func (t *Transaction) replaceTables(ctx context.Context) error {
	if t.script.Ending != nil || t.space != nil && t.space.Dirties() < t.largeBytes()/2 {
		return nil
	}
	t.countRows((*script.Step).Local)
	t.script = *t.script.ForLog() // The local pages are sealed, and nothing below has to know of them.
	a, err := t.worthSendingAhead(ctx)
	if err != nil || a.tables() == nil {
		return err
	}
	if err := t.lockReplaced(ctx, &a); err != nil {
		return err
	}
	if err := t.checkReads(ctx, false); err != nil {
		return err
	}
	if t.node.Store.Changed(t.existing(a.tables()), t.space.Index) {
		if err := t.move(ctx); err != nil {
			return err
		}
	}
	onlyDeletes := t.script.Weights().OnlyDelete()
	if a.patched == nil && !onlyDeletes {
		t.script.FreeRows(a.whole) // the records take as much room again
	}
	r := &replacement{pieces: pieces{tx: t}, sentAhead: a, records: t.ownSpace().NewSpool(0)}
	defer r.records.Close()
	if err := r.read(ctx); err != nil {
		return t.workspaceFailed(ctx, err)
	}
	replaced, err := r.inScript()
	if err != nil {
		return err
	}
	dirties := t.space.Dirties()
	t.closeSpace() // its state would keep the pieces in the WAL
	var patch *sqlfsm.Patch
	if err = r.send(ctx); err == nil {
		patch, err = r.sendPatch(ctx, r.patched, dirties)
	}
	if pgerr.Code(err) == pgerr.DiskFull && onlyDeletes { // a long entry needs less room, and may use the reserve
		return t.move(ctx)
	} else if err != nil {
		return err
	}
	t.script.Replace(replaced, func(table uint32) bool { return t.script.Made[table] || t.locks.BarsWriters(table) })
	if patch != nil {
		replaced.Patch, replaced.PatchPlace = []raftlog.Operation{patch.Apply()}, a.place
	}
	if patch != nil && a.slots != 0 {
		if err := t.graft(ctx, *patch); err != nil {
			return err
		}
	}
	if err := t.reachIndex(ctx, t.index); err != nil {
		return err
	}
	return t.move(ctx)
}

// sentAhead are the tables that go ahead of an entry whole, and those that get a patch.
type sentAhead struct {
	whole, patched []uint32
	place          int // of the patch
	// slots is the state in which the database had no replication slot; 0 if it has one.
	slots raftlog.Index
}

// tables returns both in order, nil for none.
func (a sentAhead) tables() []uint32 {
	return slices.Sorted(slices.Values(slices.Concat(a.whole, a.patched)))
}

// existing are those of some tables that others know.
func (t *Transaction) existing(tables []uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(tables), func(table uint32) bool { return t.script.Made[table] })
}

// worthSendingAhead chooses the tables. There is a workspace if it returns any.
func (t *Transaction) worthSendingAhead(ctx context.Context) (a sentAhead, err error) {
	weights := t.script.Weights()
	if len(weights) == 0 {
		return a, nil
	}
	if err := t.enter(ctx); err != nil {
		return a, err
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return a, err
	}
	const partsMax = 64 // a smaller part of what is long is not worth it
	var larger []uint32 // than their changes, by far
	if index := t.node.Store.AppliedIndex(); !t.node.Store.Stream().Captures {
		a.slots = index
	}
	// The change stream needs each row that has changed, and a table that is replaced shows none.
	decoded := func(table uint32) bool { return a.slots == 0 && lastChanged(t.script.Steps, table) != nil }
	works := map[uint32]int64{}
	for _, name := range slices.Sorted(maps.Keys(weights)) {
		table, ok := sqlfsm.TableOID(name)
		size, err := t.space.SizeOf(name)
		if err != nil {
			return a, err
		}
		postings, err := t.postings(cat.RelationByOID(table), &size)
		if err != nil {
			return a, err
		}
		w := weights[name]
		work := w.Bytes + w.Rows()*(entryWork*int64(1+size.Indexes)+postingWork*postings)
		if w.Builds {
			work += size.Bytes
		}
		switch works[table] = work; {
		case !ok || work < t.longBytes()/partsMax:
		case size.Bytes > copyFactor*work || decoded(table):
			larger = append(larger, table)
		default:
			a.whole = append(a.whole, table)
		}
	}
	a.place = t.patchPlace(slices.Concat(larger, slices.DeleteFunc(t.existing(a.whole), t.locks.BarsWriters))) // lockReplaced may add these
	for _, table := range larger {
		if t.canPatch(table, a.place) {
			a.patched = append(a.patched, table)
		} else if works[table] >= t.longBytes() && !decoded(table) {
			a.whole = append(a.whole, table)
		}
	}
	short := func(tables []uint32) bool {
		var sum int64
		for _, table := range tables {
			sum += works[table]
		}
		return sum < t.longBytes()
	}
	if short(a.whole) {
		a.whole = nil
	}
	if scattered := a.whole == nil && t.space.Dirties() > pagesFactor*t.longBytes(); short(a.patched) && !scattered {
		a.patched = nil
	}
	return a, nil
}

// postings returns about how many keys each row of a table has in its inverted indexes, and adds their bytes to its size. The table may be nil.
func (t *Transaction) postings(table *catalog.Relation, size *sqlite.TableSize) (each int64, err error) {
	const least = 3 // a table that is empty by now does not tell
	for i := 0; table != nil && i < len(table.Indexes); i++ {
		if index := table.Indexes[i]; index.Inverted && index.Physical != "" {
			own, err := t.space.SizeOf(index.Physical)
			if err != nil {
				return 0, err
			}
			each, size.Bytes = each+max(own.Rows/max(size.Rows, 1), least), size.Bytes+own.Bytes
		}
	}
	return each, nil
}

// lockReplaced keeps others from changing the tables, and waits until this node has all that they did. A table on which they may be
// building an index gets a patch, whose rows the build can follow.
func (t *Transaction) lockReplaced(ctx context.Context, a *sentAhead) error {
	shared := t.existing(a.tables())
	var items []locks.Item
	for _, table := range t.existing(t.script.Written()) { // all at once, and in the order in which everybody takes them
		if slices.Contains(shared, table) {
			items = append(items, locks.OnTable(table, locks.Replacing))
		}
		items = append(items, locks.OnTable(table, locks.Committing))
	}
	if _, err := t.request(ctx, locks.Request{Items: items, Patience: t.settings.CommitTimeout}); err != nil {
		return err
	}
	for _, table := range slices.DeleteFunc(t.existing(a.whole), t.locks.BarsWriters) {
		// It must not wait for that lock: a build may be waiting for the others.
		alone := locks.Request{Items: []locks.Item{locks.OnTable(table, locks.ShareUpdateExclusive)}, Wait: locks.Fail, Patience: t.settings.CommitTimeout}
		switch g, err := t.request(ctx, alone); {
		case g.Outcome == locks.Busy:
			a.whole, a.patched = slices.DeleteFunc(a.whole, func(other uint32) bool { return other == table }), append(a.patched, table)
		case err != nil:
			return err
		}
	}
	return t.catchUp(ctx)
}

// replacement is the content of some tables on its way to the log.
type replacement struct {
	sqlfsm.Replacement
	pieces
	sentAhead
	records *spill.Spool // the pieces of all trees
	counts  []int        // of these, for each
}

// storedTables returns the names that some tables and their inverted indexes have in SQLite. One that the transaction has dropped has none.
// DDL may create or drop such an index. So a table counts as the last row changes among some steps have found it, or else as it is now.
func (t *Transaction) storedTables(ctx context.Context, tables []uint32, steps []*script.Step) (names []string, err error) {
	cat, err := t.Catalog(ctx)
	for i := 0; err == nil && i < len(tables); i++ {
		if rel := cat.RelationByOID(tables[i]); rel != nil {
			names = append(names, cmp.Or(lastChanged(steps, rel.OID), rel).StoredTables()...)
		}
	}
	return names, err
}

// read takes the content of the whole tables out of the workspace.
func (r *replacement) read(ctx context.Context) (err error) {
	t := r.tx
	if r.Tables, err = t.storedTables(ctx, r.whole, nil); err != nil || r.Tables == nil {
		return err
	}
	if r.Trees, err = t.space.Conn.Trees(r.Tables); err != nil || r.Trees == nil {
		return err
	}
	r.counts = make([]int, len(r.Trees))
	full := func(bytes, records int) bool { return int64(bytes+records*keyOverhead) >= t.largeBytes() }
	for n, tree := range r.Trees {
		err := t.space.Conn.ReadRecords(tree, full, func(list []byte) error {
			r.counts[n]++
			return cmp.Or(context.Cause(ctx), r.records.Append(list))
		})
		if err != nil {
			return err
		}
	}
	r.Build, err = t.newBuild(ctx)
	return err
}

// inScript returns what takes the place of the tables' rows there.
func (r *replacement) inScript() (*script.Replaced, error) {
	t, tables := r.tx, r.tables()
	replaced := &script.Replaced{Tables: tables, Conditions: []raftlog.Condition{t.standing}}
	if r.slots != 0 && r.whole != nil {
		replaced.Conditions = append(replaced.Conditions, raftlog.Condition{Relation: raftlog.SlotsRelation, Index: r.slots})
	}
	var old []string
	for _, table := range t.existing(tables) {
		if slices.Contains(r.whole, table) {
			old = append(old, catalog.TablePhysical(table))
		}
		replaced.Conditions = append(replaced.Conditions, raftlog.Condition{Relation: table, Index: t.space.Index})
	}
	t.sequences.moved = slices.Sorted(maps.Keys(t.sequences.owned)) // DDL may have drawn for each row
	closing, err := t.movedSequences()
	if r.Trees != nil {
		closing = append(closing, r.Adopt())
	}
	replaced.Opening, replaced.Closing = []raftlog.Operation{sqlfsm.Vacate(old)}, closing
	return replaced, err
}

// send has the log store the content.
func (r *replacement) send(ctx context.Context) error {
	if r.Trees == nil {
		return nil
	}
	// What some disk has no room for is refused now, and not when it has taken the room of other writes.
	if _, err := r.propose(ctx, &raftlog.Entry{ChangesSchema: true, Grows: true, Dirties: r.records.Size() / 2, Operations: r.Begin()}); err != nil {
		return err
	}
	lists := r.records.NewReader(0, int(r.tx.largeBytes()))
	for n, count := range r.counts {
		for range count {
			list, _, err := lists.Next()
			if err == nil {
				list, err = r.sendParts(ctx, r.Build, list)
			}
			if err == nil {
				_, err = r.proposePiece(ctx, r.Fill(n, list))
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}
