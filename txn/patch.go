package txn

import (
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/service/sweep"
	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

// Many changes to a small part of a table
//
// To replace the table would cost much more than the changes. So COMMIT sends these ahead (sqlfsm.Patch), under the same locks, and
// waits until all nodes have worked them into pages of their own. Its entry only switches to those.

// canPatch tells whether the row changes of a table may run before all DDL of the transaction. The order of a declared type is in the catalog.
func (t *Transaction) canPatch(table uint32) bool {
	alters := func(it locks.Item) bool { return it.Key.Relation == table && it.Mode > locks.RowExclusive }
	declared := func(c *catalog.Column) bool { return types.IsDeclared(c.Type) }
	return !t.script.Made[table] && !slices.ContainsFunc(t.script.Steps, func(st *script.Step) bool {
		if st.Form != script.Statement {
			return false
		}
		r := st.Catalog.RelationByOID(table)
		return r == nil || slices.Contains(st.Plan.Changes, table) || slices.ContainsFunc(st.Plan.TableLocks, alters) ||
			!concernsTables(st.Plan.Raw.Stmt) && slices.ContainsFunc(r.Columns, declared)
	})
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

// sendPatch has the log keep the row changes of some tables, which take about so many bytes of pages, and all nodes get ready
// for them. It returns the operation that applies them, if there are any.
func (s *pieces) sendPatch(ctx context.Context, tables []uint32, dirties int64) (_ []raftlog.Operation, err error) {
	t := s.tx
	var p sqlfsm.Patch
	if p.Tables, err = t.storedTables(ctx, tables); err != nil || p.Tables == nil {
		return nil, err
	}
	if p.Build, err = t.newBuild(ctx); err != nil {
		return nil, err
	}
	if _, err := s.propose(ctx, &raftlog.Entry{ChangesSchema: true, Grows: true, Dirties: dirties, Operations: p.Begin()}); err != nil {
		return nil, err
	}
	if err := s.sendRecords(ctx, p); err != nil {
		return nil, err
	}
	if _, err := t.request(ctx, locks.Request{Items: []locks.Item{sweep.GraftLock()}, Patience: t.settings.CommitTimeout}); err != nil {
		return nil, err
	}
	t.node.Graft(ctx, p, t.index)
	return []raftlog.Operation{p.Apply()}, context.Cause(ctx)
}

// sendRecords sends those of a patch, in pieces.
func (s *pieces) sendRecords(ctx context.Context, p sqlfsm.Patch) error {
	t := s.tx
	var records []types.Value
	var bytes int64
	flush := func() (err error) {
		if len(records) == 0 {
			return nil
		}
		if records[0].Bytes, err = s.sendParts(ctx, p.Build, records[0].Bytes); err == nil { // a long one is alone
			_, err = s.proposePiece(ctx, p.Fill(records))
		}
		records, bytes = nil, 0
		return err
	}
	for _, st := range t.script.Steps {
		settings := t.entrySettings(st.Settings, false)
		err := st.EachPart(t.largeBytes(), func(op *raftlog.Operation) error {
			if !slices.Contains(p.Tables, op.Table) {
				return nil
			}
			record := sqlfsm.PatchRecord(*op, settings)
			size := int64(len(record.Bytes))
			if bytes+size > t.largeBytes() {
				if err := flush(); err != nil {
					return err
				}
			}
			records, bytes = append(records, record), bytes+size
			return nil
		})
		if err != nil {
			return err
		}
	}
	return flush()
}
