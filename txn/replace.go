package txn

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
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
	// A table is replaced if that is no more than copyFactor times the work of its changes. Where these can be no patch it may be
	// lastResortFactor times as much, or any amount if they are too many operations for an entry.
	copyFactor       = 8
	lastResortFactor = 64
	operationsMax    = 10_000
	// entryWork is what a row counts for in each tree that it enters or leaves, besides its bytes.
	entryWork = 64
	// postingWork is what each of its keys counts for in an inverted index, which a trigger computes and stores.
	postingWork = 4 * entryWork
)

func (t *Transaction) longBytes() int64 { return longInLarge * t.largeBytes() }

// replaceTables has those go ahead that the entry would take long for, and leaves the rest in the script.
func (t *Transaction) replaceTables(ctx context.Context) error {
	if t.node.Store.Version() < raftlog.Version6 || t.script.Ending != nil || t.space != nil && t.space.Dirties() < t.largeBytes()/2 {
		return nil
	}
	tables, patched, err := t.worthSendingAhead(ctx)
	if err == nil && tables != nil {
		tables, err = t.lockReplaced(ctx, tables)
	}
	if err != nil || len(tables) == 0 {
		return err
	}
	if err := t.checkReads(ctx, false); err != nil {
		return err
	}
	if t.node.Store.Changed(t.existing(tables), t.space.Index) {
		if err := t.move(ctx); err != nil {
			return err
		}
	}
	r := &replacement{pieces: pieces{tx: t}, records: t.ownSpace().NewSpool(0)}
	defer r.records.Close()
	for _, table := range tables {
		if slices.Contains(patched, table) {
			r.patched = append(r.patched, table)
		} else {
			r.whole = append(r.whole, table)
		}
	}
	if err := r.read(ctx); err != nil {
		return t.workspaceFailed(ctx, err)
	}
	replaced, err := r.inScript(tables)
	if err != nil {
		return err
	}
	dirties := t.space.Dirties()
	t.closeSpace() // its state would keep the pieces in the WAL
	if err := r.send(ctx); err != nil {
		return err
	}
	if replaced.Patch, err = r.sendPatch(ctx, r.patched, dirties); err != nil {
		return err
	}
	t.script.Replace(replaced, func(table uint32) bool { return t.script.Made[table] || t.locks.BarsWriters(table) })
	if err := t.reachIndex(ctx, t.index); err != nil {
		return err
	}
	return t.move(ctx)
}

// existing are those of some tables that others know.
func (t *Transaction) existing(tables []uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(tables), func(table uint32) bool { return t.script.Made[table] })
}

// worthSendingAhead returns tables in order, nil for none, and those among them that get a patch. There is a workspace if it returns any.
func (t *Transaction) worthSendingAhead(ctx context.Context) (tables, patched []uint32, err error) {
	weights := t.script.Weights()
	if len(weights) == 0 {
		return nil, nil, nil
	}
	if err := t.enter(ctx); err != nil {
		return nil, nil, err
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return nil, nil, err
	}
	const partsMax = 64 // a smaller part of what is long is not worth it
	var wholeWork, patchWork int64
	for _, name := range slices.Sorted(maps.Keys(weights)) {
		table, ok := sqlfsm.TableOID(name)
		size, err := t.space.SizeOf(name)
		if err != nil {
			return nil, nil, err
		}
		postings, err := t.postings(cat.RelationByOID(table), &size)
		if err != nil {
			return nil, nil, err
		}
		w := weights[name]
		work := w.Bytes + w.Rows()*(entryWork*int64(1+size.Indexes)+postingWork*postings)
		if w.Builds {
			work += size.Bytes
		}
		switch {
		case !ok || work < t.longBytes()/partsMax:
		case size.Bytes > copyFactor*work && t.canPatch(table):
			patched, patchWork = append(patched, table), patchWork+work
		case size.Bytes <= lastResortFactor*work || w.Operations > operationsMax:
			tables, wholeWork = append(tables, table), wholeWork+work
		}
	}
	if wholeWork < t.longBytes() {
		tables = nil
	}
	if scattered := tables == nil && t.space.Dirties() > pagesFactor*t.longBytes(); patchWork < t.longBytes() && !scattered {
		patched = nil
	}
	tables = append(tables, patched...)
	slices.Sort(tables)
	return tables, patched, nil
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

// lockReplaced keeps others from changing some tables, and waits until this node has all that they did. It returns the
// tables without those that cannot be kept so: others are building an index, or a prepared transaction may commit.
func (t *Transaction) lockReplaced(ctx context.Context, tables []uint32) ([]uint32, error) {
	shared := t.existing(tables)
	var items []locks.Item
	for _, table := range t.existing(t.script.Written()) { // all at once, and in the order in which everybody takes them
		if slices.Contains(shared, table) {
			items = append(items, locks.OnTable(table, locks.Replacing))
		}
		items = append(items, locks.OnTable(table, locks.Committing))
	}
	if _, err := t.request(ctx, locks.Request{Items: items, Patience: t.settings.CommitTimeout}); err != nil {
		return nil, err
	}
	tables = slices.DeleteFunc(tables, func(table uint32) bool {
		return slices.Contains(shared, table) && !t.locks.BarsWriters(table) &&
			(t.ask(ctx, []locks.Item{locks.OnTable(table, locks.ShareUpdateExclusive)}).Outcome != locks.Granted || len(t.node.Store.Prepared()) > 0)
	})
	return tables, t.catchUp(ctx)
}

// replacement is the content of some tables on its way to the log.
type replacement struct {
	sqlfsm.Replacement
	pieces
	whole, patched []uint32
	records        *spill.Spool // the pieces of all trees
	counts         []int        // of these, for each
}

// storedTables returns the names that some tables and their inverted indexes have in SQLite. One that the transaction has dropped has none.
func (t *Transaction) storedTables(ctx context.Context, tables []uint32) (names []string, err error) {
	cat, err := t.Catalog(ctx)
	for i := 0; err == nil && i < len(tables); i++ {
		if rel := cat.RelationByOID(tables[i]); rel != nil {
			names = append(names, rel.StoredTables()...)
		}
	}
	return names, err
}

// read takes the content of the whole tables out of the workspace.
func (r *replacement) read(ctx context.Context) (err error) {
	t := r.tx
	if r.Tables, err = t.storedTables(ctx, r.whole); err != nil || r.Tables == nil {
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
func (r *replacement) inScript(tables []uint32) (*script.Replaced, error) {
	t := r.tx
	replaced := &script.Replaced{Tables: tables, Conditions: []raftlog.Condition{t.standing}}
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
