package sqlfsm

import (
	"math"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
)

// The local tables of a session, in its workspaces (sqlite/local.go)

// AttachLocal gives the workspace the tables that some pages have, unless it has them already. They go with Rebase.
func (w *Workspace) AttachLocal(pages *spill.Pages) error {
	if w.Conn.HasLocal() {
		return nil
	}
	return w.Err(w.view.overlay.AttachLocal(pages))
}

// RunLocal is Run for an operation that defines or empties local tables.
func (w *Workspace) RunLocal(op *raftlog.Operation) (result raftlog.StatementResult, err error) {
	err = w.Conn.OnLocal(func() error {
		if result, err = w.Run(op); err != nil || !w.Conn.Space().Unlinked {
			return err
		}
		return w.Err(w.Conn.FreeUnlinked(math.MaxInt)) // Nobody would do that later.
	})
	return result, err
}

// CopyRows gives take the operations that store all rows of a table in an empty one of its kind, with their rowids. Each has about so many bytes.
func (w *Workspace) CopyRows(table string, bytes int64, take func(raftlog.Operation) error) error {
	layout, err := w.Conn.Layout(table)
	if err != nil {
		return w.Err(err)
	}
	columns, values := strings.Join(layout.Columns, ", "), make([]string, len(layout.Columns))
	for i := range values {
		values[i] = "?" + strconv.Itoa(i+1)
	}
	rows, err := w.Conn.Prepare("SELECT " + columns + " FROM " + table + " ORDER BY rowid")
	if err != nil {
		return w.Err(err)
	}
	defer rows.Release()
	empty := raftlog.Operation{
		Kind: raftlog.OpChangeRow, Table: table, Verb: raftlog.VerbFirst, Inserts: true, Moves: true,
		SQL: "INSERT INTO " + table + " AS changed(" + columns + ") VALUES (" + strings.Join(values, ", ") + ")",
	}
	op, size := empty, int64(0)
	for more := true; more; {
		if more, err = rows.Step(); err != nil {
			return w.Err(err)
		} else if more {
			for i := range values {
				op.Params = append(op.Params, rows.Column(i).Clone())
			}
			op.Sets, size = op.Sets+1, size+types.Footprint(op.Params[len(op.Params)-len(values):])
		}
		if op.Sets > 0 && (!more || size >= bytes) {
			if err := take(op); err != nil {
				return err
			}
			op, size = empty, 0
		}
	}
	return nil
}
