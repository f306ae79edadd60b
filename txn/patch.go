package txn

import (
	"cmp"
	"context"
	"math"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/service/sweep"
	"polyreme/sqlfsm"
	"polyreme/txn/bulk"
	"polyreme/txn/changeset"
	"polyreme/txn/plans"
)

// Many changes to a small part of a table
//
// To replace the table would cost much more than the changes. So COMMIT sends these ahead (sqlfsm.Patch), under the same locks, and
// waits until all nodes have worked them into pages of their own. Its entry only switches to those.

// patchPlace returns after how many statements the row changes of some tables run: after all DDL that one of them has followed.
func (t *Transaction) patchPlace(tables []uint32) (place int) {
	for _, tally := range t.changes.Tallies() {
		for i := place; i < tally.After && tally.Rows() > 0 && slices.Contains(tables, tally.Table.OID); i++ {
			if mayAlter(t.changes.Statements[i], tally.Table.OID) {
				place = i + 1
			}
		}
	}
	return place
}

// mayAlter tells whether row changes of a table may depend on a statement. The order of a declared type is in the catalog.
func mayAlter(st *changeset.Statement, table uint32) bool {
	alters := func(it locks.Item) bool { return it.Key.Relation == table && it.Mode > locks.RowExclusive }
	declared := func(c *catalog.Column) bool { return types.IsDeclared(c.Type) }
	r := st.Plan.Catalog.RelationByOID(table)
	return r == nil || slices.Contains(st.Plan.Changes, table) || slices.ContainsFunc(st.Plan.TableLocks, alters) ||
		!concernsTables(st.Plan.Raw.Stmt) && slices.ContainsFunc(r.Columns, declared)
}

// canPatch tells whether all row changes of a table may run at such a place. Those from before it may, if the table has only got more
// columns since. An index that was built ahead has the keys of one moment, which must be no other in the entry. A message has its
// place among the rows of the change stream.
func (t *Transaction) canPatch(table uint32, place int) bool {
	if t.changes.Emits() && t.node.Store.Stream().Captures {
		return false
	}
	rewrites := func(r changeset.Rewritten) bool { return r.Table.Relation.OID == table }
	for i, st := range t.changes.Statements {
		if !mayAlter(st, table) {
			continue
		}
		switch changed := t.changes.LastChanged(table, i); {
		case slices.Contains(st.Tables, table) || st.Built != nil || slices.ContainsFunc(st.Rewritten, rewrites):
			return false
		case changed != nil && i < place && !plans.OnlyWider(changed, cmp.Or(st.Schema.Catalog, st.Plan.Catalog).RelationByOID(table)):
			return false
		}
	}
	return !t.changes.Made[table]
}

// concernsTables tells whether DDL changes nothing but the tables that it locks.
func concernsTables(stmt ast.Stmt) bool {
	switch s := stmt.(type) {
	case *ast.CreateStmt, *ast.CreateTableAsStmt, *ast.IndexStmt, *ast.AlterTableStmt, *ast.TruncateStmt:
		return true
	case *ast.DropStmt:
		return s.Object == ast.ObjectTable
	}
	return false
}

// sendPatch has the log keep the row changes of some tables, which take about so many bytes of pages. It returns nil if there are none.
func (t *Transaction) sendPatch(ctx context.Context, sender *bulk.Sender, tables []uint32, dirties int64) (p *sqlfsm.Patch, err error) {
	p = new(sqlfsm.Patch)
	for _, table := range tables { // DDL may create or drop an inverted index afterwards.
		if last := t.changes.LastChanged(table, math.MaxInt); last != nil {
			p.Tables = append(p.Tables, last.StoredTables()...)
		}
	}
	if p.Tables == nil {
		return nil, nil
	}
	if p.Build, err = t.newBuild(ctx); err != nil {
		return nil, err
	}
	changes, err := sender.BeginChanges(ctx, p.Build, t.node.Store.Version(), dirties)
	if err == nil {
		err = t.changes.RowChanges(tables, func(op *raftlog.Operation, under *settings.State) error {
			return changes.Add(op, t.entrySettings(under, false))
		})
	}
	if err != nil {
		return nil, err
	}
	return p, changes.Flush()
}

// graft has all nodes get ready for the patch of the transaction.
func (t *Transaction) graft(ctx context.Context, p sqlfsm.Patch) error {
	if t.changes.Replaced.PatchPlace > 0 {
		e := &raftlog.Entry{Moment: t.moment, Settings: t.allSettings(t.firstSettings())}
		var err error
		if e.Operations, err = t.changes.BeforePatch(changeset.Packing{First: t.firstSettings(), Settings: t.allSettings}); err != nil {
			return err
		}
		p.Before = raftlog.EncodeEntryAs(raftlog.Version6, e)
	}
	if _, err := t.request(ctx, locks.Request{Items: []locks.Item{sweep.GraftLock()}, Patience: t.settings.CommitTimeout}); err != nil {
		return err
	}
	t.node.Graft(ctx, p, t.index)
	return context.Cause(ctx)
}
