// Package sweep drops temporary relations: those of a session that ends, and those that
// sessions have left behind. It also drops what is left of index builds.
//
// Temporary relations are relations like all others, in a schema pg_temp_<number> that belongs to the session
// which has the advisory lock of that number.
package sweep

import (
	"context"
	"log/slog"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
)

// Propose carries an entry through the log.
type Propose func(context.Context, *raftlog.Entry) (raftlog.Result, error)

// Drop drops the relations that a schema of temporary relations has in cat. done is false
// where the schema of the database is another one meanwhile.
func Drop(ctx context.Context, cat *catalog.Catalog, schema string, now time.Time, propose Propose) (done bool, err error) {
	st, err := plan.DropTemporary(cat, schema)
	if st == nil || err != nil {
		return true, err
	}
	result, err := propose(ctx, &raftlog.Entry{
		Moment: raftlog.Moment{Time: raftlog.Microseconds(now)}, ChangesSchema: true,
		Dependencies: []raftlog.Dependency{{Relation: 0, Version: raftlog.SchemaVersion(cat.Version)}},
		Operations:   plans.AppendOperations(nil, st, nil, 0),
	})
	switch {
	case err != nil:
		return false, err
	case result.Status == raftlog.SchemaChanged:
		return false, nil
	case result.Status == raftlog.Applied, result.Status == raftlog.ResultLost:
		return true, nil
	}
	return false, result.Unexpected()
}

// Sweeper drops the temporary relations that sessions have left behind: whose node died, or
// could not reach the others when they ended. It works on the leader only.
type Sweeper struct {
	Propose Propose
	Store   *sqlfsm.Store
	Now     func() time.Time
	Logger  *slog.Logger
}

// sweepLimit bounds one attempt to drop what is in a schema.
const sweepLimit = 10 * time.Second

// Sweep drops the contents of the schemas whose lock nobody has. A session that
// takes the lock meanwhile does not use the schema before it is empty, and what it
// makes there then has another schema version than the drop depends on.
func (w *Sweeper) Sweep(ctx context.Context, cat *catalog.Catalog) {
	if cat.Version != uint64(w.Store.SchemaVersion()) {
		return // newer than the locks that can be seen: the next time
	}
	schemas := cat.TemporarySchemas()
	if len(schemas) == 0 {
		return
	}
	// After the catalog: who has made one of its relations is among the owners.
	owned := map[string]bool{}
	for _, row := range w.Store.AdvisoryLocks() {
		if row.Lock.Temporary {
			owned[catalog.TemporarySchema(row.Lock.Key)] = true
		}
	}
	for _, s := range schemas {
		if !owned[s.Name] {
			w.empty(ctx, cat, s.Name)
		}
	}
}

// empty drops what the schema has in cat.
func (w *Sweeper) empty(ctx context.Context, cat *catalog.Catalog, schema string) {
	ctx, done := context.WithTimeout(ctx, sweepLimit)
	defer done()
	dropped, err := Drop(ctx, cat, schema, w.Now(), w.Propose)
	if dropped && err == nil {
		w.Logger.Info("temporary relations without a session dropped", "schema", schema)
		return
	}
	w.Logger.Debug("temporary relations without a session not dropped yet", "schema", schema, "err", err)
}
