// Package sweep drops temporary relations: those of a session that ends, and those that
// sessions have left behind. It also drops what is left of index builds.
//
// The temporary relations that are replicated are in a schema pg_temp_<number>, which belongs to the session that has the advisory
// lock of that number. The schema goes with them.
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

// Drop drops a schema of temporary relations with all that it has in cat. done is false
// where the schema of the database is another one meanwhile.
func Drop(ctx context.Context, cat *catalog.Catalog, schema string, now time.Time, propose Propose) (done bool, err error) {
	st, err := plan.DropTemporary(cat, schema)
	if st == nil || err != nil {
		return true, err
	}
	result, err := propose(ctx, &raftlog.Entry{
		Moment: raftlog.Moment{Time: raftlog.Microseconds(now)}, ChangesSchema: true,
		Dependencies: []raftlog.Dependency{{Relation: 0, Version: raftlog.SchemaVersion(cat.Version)}},
		Operations:   plans.AppendOperations(nil, st, 0),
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

// Sweep drops the schemas whose lock nobody has. If a session takes the lock meanwhile and makes something there, the
// database has another schema version than the drop depends on.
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
	for _, row := range w.Store.Advisory().Locks() {
		if row.Lock.Temporary {
			owned[catalog.TemporarySchema(row.Lock.Key)] = true
		}
	}
	for _, s := range schemas {
		if !owned[s.Name] {
			w.drop(ctx, cat, s.Name)
		}
	}
}

// drop drops a schema as it is in cat.
func (w *Sweeper) drop(ctx context.Context, cat *catalog.Catalog, schema string) {
	ctx, done := context.WithTimeout(ctx, sweepLimit)
	defer done()
	dropped, err := Drop(ctx, cat, schema, w.Now(), w.Propose)
	if dropped && err == nil {
		w.Logger.Info("temporary relations without a session dropped", "schema", schema)
		return
	}
	w.Logger.Debug("temporary relations without a session not dropped yet", "schema", schema, "err", err)
}
