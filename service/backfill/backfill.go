// Package backfill gives new inverted indexes the rows that their tables had before, in entries so
// small that other writes hardly wait. Until then queries read what an index lacks from its table.
//
// Writers give an index the terms of their rows from the start. An entry of this package adds those of the next rows, on the condition that
// these rows are as it has read them.
package backfill

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

const (
	rowsFirst = 64
	rowsMax   = 4096
	entryTime = 250 * time.Millisecond // beyond which the next one has fewer rows
	entryWait = 10 * time.Second
	termsMax  = 32 << 10 // after which an entry takes no further row
	bytesMax  = 1 << 20  // likewise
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
	if f.done == cookie || !f.Store.Version().Has(raftlog.TreeWrites) || cat.Version != uint64(f.Store.SchemaVersion()) {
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
	// The first entry has no rows. Once that is applied, no writer of format 7 can leave out a row that is not read yet.
	for rows, first := 0, time.Now(); ; {
		began := time.Now()
		e, err := f.nextEntry(ctx, cat, index.Index, rows)
		if unfit, ok := errors.AsType[unfitRow](err); ok {
			f.Logger.Warn("a row cannot be indexed: queries read the table from there on; mend the row and create the index anew",
				"index", index.Name, "sqlstate", pgerr.Code(unfit.error))
			return nil
		} else if e == nil {
			if err == nil && rows > 0 {
				f.Logger.Info("index filled", "index", index.Name, "took", time.Since(first))
			}
			return err
		}
		switch result, err := f.propose(ctx, e); {
		case err != nil:
			return err
		case result.Status == raftlog.Outdated && rows > 1:
			rows = max(1, rows/8)
		case result.Status != raftlog.Applied:
			return result.Unexpected()
		case time.Since(began) > entryTime && rows > rowsFirst:
			rows /= 2
		default:
			rows = min(cmp.Or(2*rows, rowsFirst), rowsMax)
		}
	}
}

func (f *Filler) propose(ctx context.Context, e *raftlog.Entry) (raftlog.Result, error) {
	ctx, done := context.WithTimeout(ctx, entryWait)
	defer done()
	return f.Propose(ctx, e)
}
