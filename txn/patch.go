package txn

import (
	"cmp"
	"context"
	"math"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/service/sweep"
	"polyreme/sqlfsm"
	"polyreme/txn/bulk"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// Many changes to a small part of a table
//
// To replace the table would cost much more than the changes. So COMMIT sends these ahead (sqlfsm.Patch), under the same locks, and
// waits until all nodes have worked them into pages of their own. Its entry only switches to those.

// patchPlace returns the number of the step before which the row changes of some tables run: after all DDL that one of them has followed.
func (t *Transaction) patchPlace(tables []uint32) (place int) {
	for _, table := range tables {
		altered := 0
		for i, st := range t.script.Steps {
			if st.Form == script.Rows && slices.Contains(st.Tables, table) {
				place = max(place, altered)
			} else if st.Form == script.Statement && mayAlter(st, table) {
				altered = i + 1
			}
		}
	}
	return place
}

// mayAlter tells whether row changes of a table may depend on a step in the form Statement. The order of a declared type is in the catalog.
func mayAlter(st *script.Step, table uint32) bool {
	alters := func(it locks.Item) bool { return it.Key.Relation == table && it.Mode > locks.RowExclusive }
	declared := func(c *catalog.Column) bool { return types.IsDeclared(c.Type) }
	r := st.Catalog.RelationByOID(table)
	return r == nil || slices.Contains(st.Plan.Changes, table) || slices.ContainsFunc(st.Plan.TableLocks, alters) ||
		!concernsTables(st.Plan.Raw.Stmt) && slices.ContainsFunc(r.Columns, declared)
}

// canPatch tells whether all row changes of a table may run at such a place. Those from before it may, if the table has only got more
// columns since. An index that was built ahead has the keys of one moment, which must be no other in the entry. A message has its
// place among the rows of the change stream.
func (t *Transaction) canPatch(table uint32, place int) bool {
	for i, st := range t.script.Steps {
		if st.EmitsMessage() && t.node.Store.Stream().Captures {
			return false
		}
		if st.Form != script.Statement || !mayAlter(st, table) {
			continue
		}
		switch changed := lastChanged(t.script.Steps[:i], table); {
		case slices.Contains(st.Tables, table) || st.Ahead != nil && st.Ahead.Built != nil:
			return false
		case changed != nil && i < place && !plans.OnlyWider(changed, cmp.Or(st.Schema.Catalog, st.Catalog).RelationByOID(table)):
			return false
		}
	}
	return !t.script.Made[table]
}

// lastChanged returns a table as the last of some steps that changes its rows has found it, or nil if none does.
func lastChanged(steps []*script.Step, table uint32) *catalog.Relation {
	for _, st := range slices.Backward(steps) {
		if st.Form == script.Rows && slices.Contains(st.Tables, table) {
			return st.Catalog.RelationByOID(table)
		}
	}
	return nil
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
	if p.Tables, err = t.storedTables(ctx, tables, t.script.Steps); err != nil || p.Tables == nil {
		return nil, err
	}
	if p.Build, err = t.newBuild(ctx); err != nil {
		return nil, err
	}
	changes, err := sender.BeginChanges(ctx, p.Build, t.node.Store.Version(), dirties)
	for i := 0; err == nil && i < len(t.script.Steps); i++ {
		st := t.script.Steps[i]
		settings := t.entrySettings(st.Settings, false)
		err = st.Each(func(op *raftlog.Operation) error {
			if !slices.Contains(p.Tables, op.Table) {
				return nil
			}
			return changes.Add(op, settings)
		})
	}
	if err != nil {
		return nil, err
	}
	return p, changes.Flush()
}

// graft has all nodes get ready for the patch of the script.
func (t *Transaction) graft(ctx context.Context, p sqlfsm.Patch) error {
	if t.script.Replaced.PatchPlace > 0 {
		ddl := t.script.BeforePatch()
		e := &raftlog.Entry{Moment: t.moment, Settings: t.entrySettings(ddl.Steps[0].Settings, true)}
		withoutLists := script.Packing{
			Settings: t.allSettings, Room: math.MaxInt, Unlist: func(*raftlog.Operation, func(*raftlog.Operation) error) error { return nil },
		}
		var err error
		if e.Operations, _, err = ddl.Operations(withoutLists); err != nil {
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
