package txn

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/bulk"
	"polyreme/txn/script"
)

// The COMMIT of a large transaction
//
// Its entry would keep every node busy for long. So a table of which it has changed much goes ahead of the entry, whole and
// with its indexes, as the workspace has it (sqlfsm/replace.go). Nobody sees that, and the entry only puts it in the place
// of the old one. Meanwhile the entries of others that change the table wait (locks.Replacing). Their statements do not: rows
// keep their rowids, so what these have done fits afterwards. Of a table that is large beside its changes only these go ahead (patch.go).
//
// The entry checks no foreign key. The table writer has, and the transaction has the locks that keep them true. So it has the
// condition that its node has not been without locks at any time.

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
	if err := t.standOnNewest(ctx, a.tables()); err != nil {
		return err
	}
	// What goes ahead changes the file's schema, and that ends the reserves of all sequences.
	t.node.Values.End(&t.drawn.statement)
	t.giveBack(ctx, t.node.Values.Spare(ctx, func(uint32) bool { return true }))
	onlyDeletes := t.script.Weights().OnlyDelete()
	if a.Patched == nil && !onlyDeletes {
		t.script.FreeRows(a.Whole) // the records take as much room again
	}
	file, sender := t.ownSpace().NewSpool(0), t.sender()
	defer file.Close()
	r := &replacement{tx: t, sentAhead: a, content: bulk.NewContent(file)}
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
	if err = r.send(ctx, &sender); err == nil {
		patch, err = t.sendPatch(ctx, &sender, r.Patched, dirties)
	}
	if pgerr.Code(err) == pgerr.DiskFull && onlyDeletes { // a long entry needs less room, and may use the reserve
		return t.rebase(ctx)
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
	return t.rebase(ctx)
}

// standOnNewest gives the workspace the newest rows of the tables that go ahead. The entry will not check
// the constraints of these tables. So a transaction that has kept one snapshot checks them here, against all that others have committed since.
func (t *Transaction) standOnNewest(ctx context.Context, tables []uint32) error {
	if t.oneSnapshot() {
		tables = slices.Concat(tables, script.Touched(t.script.Steps))
	}
	if !t.node.Store.Changed(t.existing(tables), t.space.Index) {
		return nil
	}
	if err := t.rebase(ctx); err != nil {
		return err
	}
	return t.checkAsApply(ctx)
}

// sentAhead are the tables that go ahead of an entry.
type sentAhead struct {
	bulk.Choice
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
	return slices.DeleteFunc(slices.Clone(tables), func(table uint32) bool { return t.script.Made[table] })
}

// worthSendingAhead chooses the tables. There is a workspace if it returns any.
func (t *Transaction) worthSendingAhead(ctx context.Context) (a sentAhead, err error) {
	weights := t.script.Weights()
	if len(weights) == 0 {
		return a, nil
	}
	if err := t.ensureWorkspace(ctx); err != nil {
		return a, err
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return a, err
	}
	if index := t.node.Store.AppliedIndex(); !t.node.Store.Stream().Captures {
		a.slots = index
	}
	sizes, numbered := bulk.Sizes{Dirties: t.space.Dirties(), Large: t.largeBytes()}, t.script.NumberedTables()
	for _, name := range slices.Sorted(maps.Keys(weights)) {
		oid, ofUser := sqlfsm.TableOID(name)
		if !ofUser || t.statementsUse(oid) {
			continue
		}
		table := bulk.Table{OID: oid, Changes: weights[name], Streamed: a.slots == 0 && lastChanged(t.script.Steps, oid) != nil}
		table.Numbered = slices.Contains(numbered, oid) && cat.RelationByOID(oid) != nil
		if table.Size, err = t.space.SizeOf(name); err == nil {
			table.Postings, err = t.postings(cat.RelationByOID(oid), &table.Size)
		}
		if err != nil {
			return a, err
		}
		sizes.Tables = append(sizes.Tables, table)
	}
	a.Choice = bulk.Choose(sizes, func(c bulk.Choice) func(uint32) bool {
		a.place = t.patchPlace(slices.Concat(c.Patched, slices.DeleteFunc(t.existing(c.Whole), t.locks.BarsWriters))) // lockReplaced may add these
		return func(table uint32) bool { return t.canPatch(table, a.place) }
	})
	return a, nil
}

// statementsUse tells whether the DDL of the transaction may go by the rows of a table without naming it. Those of large objects are such
// tables: a comment or a privilege is stored only if its object is there, and DROP OWNED deletes the contents.
func (t *Transaction) statementsUse(table uint32) bool {
	dropsOwned := func(st *script.Step) bool { _, drops := st.Plan.Raw.Stmt.(*ast.DropOwnedStmt); return drops }
	return table == catalog.PgLargeObjectMetadataOID && t.changesSchema() || table == catalog.PgLargeObjectOID && slices.ContainsFunc(t.script.Steps, dropsOwned)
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
	return t.catchUp(ctx)
}

// replacement is the content of some tables on its way to the log.
type replacement struct {
	sqlfsm.Replacement
	sentAhead
	tx      *Transaction
	content *bulk.Content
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
	if r.Tables, err = t.storedTables(ctx, r.Whole, nil); err != nil || r.Tables == nil {
		return err
	}
	if r.Trees, err = t.space.Conn.Trees(r.Tables); err != nil || r.Trees == nil {
		return err
	}
	full := func(bytes, records int) bool { return bulk.Full(bytes, records, t.pieceBytes()) }
	for n, tree := range r.Trees {
		err := t.space.Conn.ReadRecords(tree, full, func(list []byte, records int) error {
			return cmp.Or(context.Cause(ctx), r.content.Add(bulk.List{Tree: n, Records: records, Bytes: list}))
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
	if r.slots != 0 && r.Whole != nil {
		replaced.Conditions = append(replaced.Conditions, raftlog.Condition{Relation: raftlog.SlotsRelation, Index: r.slots})
	}
	var old []string
	for _, table := range t.existing(tables) {
		if slices.Contains(r.Whole, table) {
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
func (r *replacement) send(ctx context.Context, sender *bulk.Sender) error {
	if r.Trees == nil {
		return nil
	}
	if err := sender.Begin(ctx, r.Build.Begin(r.Shapes()...), r.content.Bytes/2); err != nil {
		return err
	}
	return r.content.Each(func(list bulk.List) error { return sender.Append(ctx, r.Build, list.Tree, list.Bytes) })
}
