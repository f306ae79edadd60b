package sqlfsm

import (
	"context"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// MovesPages tells whether the store may unlink trees and shorten its file: no older release will open that again.
func (s *Store) MovesPages() bool { return s.Version().Has(raftlog.UnlinkedTrees) }

// So much of a table one entry of ClearDropped writes.
const clearRowsMax, clearBytesMax = 2048, 1 << 20

// ClearDropped returns an operation that takes the values of dropped columns out of some rows of a table, nil where they
// have none. The rows begin at a rowid, and the next ones at next if there are more.
func (s *Store) ClearDropped(ctx context.Context, relation *catalog.Relation, first int64) (op *raftlog.Operation, next int64, more bool, err error) {
	r, err := s.Reader(ctx)
	if err != nil {
		return nil, 0, false, err
	}
	defer r.Release()
	table := relation.Physical
	columns, err := r.Conn.ColumnNames(table)
	dropped := slices.DeleteFunc(slices.Clone(columns), func(name string) bool { return !sqlite.IsDropped(name) })
	if err != nil || len(dropped) == 0 {
		return nil, 0, false, r.Err(err)
	}
	rows, err := r.Conn.Prepare("SELECT rowid, octet_length(" + strings.Join(columns, "), octet_length(") + ") FROM " + table + " WHERE rowid >= ?1 ORDER BY rowid")
	if err != nil {
		return nil, 0, false, r.Err(err)
	}
	defer rows.Release()
	if err := rows.BindInt64(1, first); err != nil {
		return nil, 0, false, err
	}
	var params []types.Value
	for count, bytes := 0, int64(0); ; count++ {
		if more, err = rows.Step(); err != nil {
			return nil, 0, false, r.Err(err)
		} else if !more {
			break
		}
		if next = rows.ColumnInt64(0); count == clearRowsMax || bytes >= clearBytesMax {
			break
		}
		found := false
		for i, name := range columns {
			bytes += rows.ColumnInt64(i + 1)
			found = found || sqlite.IsDropped(name) && rows.ColumnKind(i+1) != types.Null
		}
		if found {
			params = append(append(params, make([]types.Value, len(dropped))...), types.IntValue(next))
			bytes += int64(len(dropped))
		}
	}
	if params != nil {
		op = new(raftlog.EditRows(&rowedit.Edit{Table: table, Action: rowedit.Update, Set: dropped, Where: []string{relation.RowID}}, params...))
	}
	return op, next, more, nil
}
