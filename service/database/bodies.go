package database

import (
	"context"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/replay"
)

const (
	bodiesInEntry = 200
	bodiesLimit   = 10 * time.Second // for the log to take one such entry
)

// bodyBinder binds the names in the bodies with RETURN or BEGIN ATOMIC that release 0.3.0 and earlier ones have stored. It is a chore of the
// leader and no step of the Upgrader, because 0.3.0 has the present format: a node of it may store such a body at any time.
type bodyBinder struct {
	database *Database
	// done is the version of the schema in which nothing was left to bind.
	done uint64
	// refused has the functions that could not be bound, each with its version at that time.
	refused map[types.OID]uint64
}

func newBodyBinder(d *Database) *bodyBinder {
	return &bodyBinder{database: d, refused: map[types.OID]uint64{}}
}

// bind sends at most one entry. It is to be called again and again.
func (b *bodyBinder) bind(ctx context.Context, cat *catalog.Catalog) {
	d := b.database
	if b.done == cat.Version {
		return
	}
	edit, names := b.plan(cat)
	if names == nil {
		b.done = cat.Version
		return
	}
	e := replay.Change(edit)
	e.Dependencies = []raftlog.Dependency{{Relation: 0, Version: raftlog.SchemaVersion(cat.Version)}} // A name may mean any object.
	ctx, done := context.WithTimeout(ctx, bodiesLimit)
	defer done()
	if result, err := d.propose(ctx, e); err != nil || result.Status != raftlog.Applied {
		d.Logger.Debug("function bodies not bound yet", "status", result.Status, "err", err)
		return
	}
	d.Logger.Info("function bodies of an earlier release bound", "database", cat.Current().Name, "functions", names)
}

// plan returns an edit that binds some bodies, and the names of their functions.
func (b *bodyBinder) plan(cat *catalog.Catalog) (edit *catalog.Edit, names []string) {
	edit = cat.Edit()
	for _, f := range cat.Functions() {
		if !f.Atomic || f.Bound || f.Extension != 0 || b.refused[f.OID] == f.Version {
			continue
		}
		name := catalog.QualifiedName(f.Schema, f.Name)
		if err := plan.BindStoredBody(edit, f); err != nil {
			b.refused[f.OID] = f.Version
			b.database.Logger.Warn("the names in a function's body cannot be bound: run its CREATE OR REPLACE again",
				"database", cat.Current().Name, "function", name, "err", err)
			continue
		}
		names = append(names, name)
		if len(names) == bodiesInEntry {
			break
		}
	}
	return edit, names
}
