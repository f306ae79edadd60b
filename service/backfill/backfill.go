// Package backfill gives new inverted indexes the rows that their tables had before, in entries so
// small that other writes hardly wait. Until then queries read what an index lacks from its table.
package backfill

import (
	"context"
	"log/slog"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plan/ddl"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
)

const (
	rowsFirst = 64
	rowsMax   = 4096
	entryTime = 250 * time.Millisecond // beyond which the next one has fewer rows
	entryWait = 10 * time.Second
)

// Filler fills the indexes of a database. It belongs to one goroutine.
type Filler struct {
	Propose func(context.Context, *raftlog.Entry) (raftlog.Result, error)
	Store   *sqlfsm.Store
	Logger  *slog.Logger

	done uint32 // the schema cookie for which nothing is left to do; it moves, too, where a table is replaced
}

// Fill fills the indexes of cat, until something is in the way. It is to be called again and again.
func (f *Filler) Fill(ctx context.Context, cat *catalog.Catalog) {
	cookie := f.Store.SchemaCookie()
	if f.done == cookie || cat.Version != uint64(f.Store.SchemaVersion()) {
		return
	}
	for _, r := range cat.Relations() {
		if r.Index == nil || !r.Index.Inverted {
			continue
		}
		if err := f.fill(ctx, cat, r); err != nil {
			f.Logger.Debug("index not filled yet", "index", r.Name, "err", err)
			return
		}
	}
	f.done = cookie
}

func (f *Filler) fill(ctx context.Context, cat *catalog.Catalog, index *catalog.Relation) error {
	r, err := f.Store.Lease(ctx)
	if err != nil {
		return err
	}
	left, err := r.Conn.QueryInt64(ddl.Unfilled(index.Index))
	if r.Release(); err != nil || left == 0 {
		return err
	}
	for rows, first := int64(rowsFirst), time.Now(); ; {
		began := time.Now()
		switch result, err := f.step(ctx, cat, index, rows); {
		case err != nil:
			return err
		case result.Status == raftlog.Failed && rows == 1:
			f.Logger.Warn("a row cannot be indexed: queries read the table from there on; mend the row and create the index anew",
				"index", index.Name, "sqlstate", result.Err.Code)
			return nil
		case result.Status == raftlog.Failed:
			rows = max(1, rows/8)
		case result.Status != raftlog.Applied:
			return result.Unexpected()
		case result.Statements[0].Changed == 0:
			f.Logger.Info("index filled", "index", index.Name, "took", time.Since(first))
			return nil
		case time.Since(began) > entryTime && rows > rowsFirst:
			rows /= 2
		default:
			rows = min(2*rows, rowsMax)
		}
	}
}

func (f *Filler) step(ctx context.Context, cat *catalog.Catalog, index *catalog.Relation, rows int64) (raftlog.Result, error) {
	st, err := plan.FillIndex(cat, index.Index, rows)
	if err != nil {
		return raftlog.Result{}, err
	}
	ctx, done := context.WithTimeout(ctx, entryWait)
	defer done()
	return f.Propose(ctx, &raftlog.Entry{
		Rehearsed: true, Costly: true, Grows: true, Operations: plans.AppendOperations(nil, st, nil, 0),
		Dependencies: []raftlog.Dependency{{Relation: index.Index.Table, Version: raftlog.SchemaVersion(index.Version)}},
	})
}
