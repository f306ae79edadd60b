package sqlfsm

import (
	"math"
	"strings"

	"polyreme/pgsql/catalog"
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
func (w *Workspace) CopyRows(relation uint32, bytes int64, take func(raftlog.Operation) error) error {
	table := catalog.TablePhysical(relation)
	layout, err := w.Conn.Layout(table)
	if err != nil {
		return w.Err(err)
	}
	rows, err := w.Conn.Prepare("SELECT " + strings.Join(layout.Columns, ", ") + " FROM " + table + " ORDER BY rowid")
	if err != nil {
		return w.Err(err)
	}
	defer rows.Release()
	empty := w.view.executor.changes.Operation(raftlog.RowChange{Relation: relation, Action: raftlog.Insert, Moves: true, New: layout.Columns})
	op, size := empty, int64(0)
	for more := true; more; {
		if more, err = rows.Step(); err != nil {
			return w.Err(err)
		} else if more {
			for i := range layout.Columns {
				op.Params = append(op.Params, rows.Column(i).Clone())
			}
			op.Sets, size = op.Sets+1, size+types.Footprint(op.Params[len(op.Params)-len(layout.Columns):])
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
