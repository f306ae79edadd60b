package sweep

import (
	"context"
	"log/slog"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// indexRows is the OID of pg_index_indexrelid_index, whose keys stand for builds.
const indexRows = 2679

// BuildLock is what the transaction of an index build holds from before its first entry to its end.
func BuildLock(b sqlfsm.Build) locks.Item { return locks.OnRow(indexRows, int64(b), locks.ForUpdate) }

// GraftLock is what a transaction holds from when the nodes get ready for its patch: each has room for one. No build has its number.
func GraftLock() locks.Item { return BuildLock(0) }

// Builds drops what is left of index builds whose transactions have ended without the index, or have lost their node. It
// works on the leader only, and belongs to one goroutine.
type Builds struct {
	Propose Propose
	Store   *sqlfsm.Store
	Locks   *locks.Client
	Logger  *slog.Logger

	clean uint32 // the schema cookie of a state that had no build
}

// Sweep drops the builds whose lock nobody has, and that no slot needs.
func (w *Builds) Sweep(ctx context.Context, _ *catalog.Catalog) {
	cookie := w.Store.SchemaCookie()
	if cookie == w.clean {
		return
	}
	builds, err := w.Store.Builds(ctx)
	if err == nil && len(builds) == 0 {
		w.clean = cookie
	}
	for _, b := range builds {
		if needed, err := w.Store.IsAnnex(ctx, b); !needed && err == nil {
			w.drop(ctx, b)
		}
	}
}

func (w *Builds) drop(ctx context.Context, b sqlfsm.Build) {
	ctx, done := context.WithTimeout(ctx, sweepLimit)
	defer done()
	holder := w.Locks.NewHolder(0)
	defer holder.Release(0)
	if holder.Acquire(ctx, locks.Request{Items: []locks.Item{BuildLock(b)}, Wait: locks.Fail}).Outcome != locks.Granted {
		return
	}
	result, err := w.Propose(ctx, &raftlog.Entry{ChangesSchema: true, Operations: []raftlog.Operation{b.Drop()}})
	w.Logger.Debug("index build without a transaction swept", "status", result.Status, "err", err)
}
