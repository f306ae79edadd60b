package txn

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plan/emit"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
)

// Changes of the schema at REPEATABLE READ
//
// Where the snapshot lacks a definition that a statement needs (plans.Snapshot), the transaction is rebased on a workspace that has
// the rows of the snapshot in the newer schema.

// seen is how a transaction sees its snapshot.
type seen struct {
	plans.Snapshot
	adoption []raftlog.Operation // come first in each workspace that stands on it
	adopted  int                 // how often these have changed
}

// snapshot returns the schema of the one state of the transaction.
func (t *Transaction) snapshot() (s plans.Snapshot, err error) {
	switch s = t.seen.Snapshot; {
	case !t.repeatableRead() && t.hasWorkspace():
		s.Catalog, err = t.stateCatalog()
	case s.Catalog == nil:
		s.Catalog, err = t.node.Catalogs.At(t.reader.Conn, t.reader.Schema)
		t.seen.Catalog = s.Catalog
	}
	return s, err
}

// noteEmptied looks at the tables that the transaction has locked for the first time, with the locks after the first n. Of those
// that were truncated or rewritten since its snapshot it sees no rows.
func (t *Transaction) noteEmptied(ctx context.Context, n int) error {
	if t.reader == nil || !t.repeatableRead() || !t.node.Store.Changed([]uint32{catalog.PgClassOID}, t.reader.Index) {
		return nil
	}
	held := t.locks.Items()
	for _, it := range held[n:] {
		table := it.Key.Relation
		if it.Key.Scope != locks.WholeTable || slices.Contains(t.seen.Emptied, table) || !t.node.Store.Changed([]uint32{table}, t.reader.Index) ||
			slices.ContainsFunc(held[:n], func(earlier locks.Item) bool { return earlier.Key == it.Key }) {
			continue
		}
		if refiled, err := rowlocks.Refiled(ctx, t.node.Store, t.reader.Conn, table); err != nil {
			return err
		} else if refiled {
			t.seen.Snapshot = t.seen.Empty(table)
		}
	}
	return nil
}

// planForSnapshot has the plan of p fit the one state that the transaction sees.
func (t *Transaction) planForSnapshot(ctx context.Context, p *Portal) error {
	s, err := t.snapshot()
	if err != nil {
		return err
	}
	if t.hasWorkspace() && t.space.adopted != t.seen.adopted { // it has adopted tables in another workspace, that of a Past
		t.closeSpace()
		err = t.ensureWorkspace(ctx)
	}
	cat := cmp.Or(s.Through, s.Catalog)
	switch {
	case err != nil || t.changesSchema():
	case p.Plan.Version > cat.Version:
		cat = p.Plan.Catalog
	default:
		err = t.Refresh(ctx, p, cat)
	}
	if err != nil {
		return err
	}
	next, adopts, runs := s.For(p.Plan, cat)
	if runs && !adopts {
		return nil
	} else if runs && t.repeatableRead() {
		if err := t.adopt(ctx, next); !errors.Is(err, errNotAdopted) {
			return err
		}
	}
	if !s.Allows(p.Plan) {
		return errSchemaConflict()
	}
	if err = t.Refresh(ctx, p, s.Catalog); plans.MayBeStale(err) { // others have made it since, or it is no more what it was
		return errSchemaConflict()
	}
	return err
}

// followOnSnapshot has a transaction with DDL of its own see its snapshot through the newest schema, as far as it can.
func (t *Transaction) followOnSnapshot(ctx context.Context) error {
	s, err := t.snapshot()
	if err != nil {
		return err
	}
	newest, err := t.node.Catalogs.Newest(ctx)
	for i := 0; err == nil && i < len(t.script.Steps); i++ {
		if st := t.script.Steps[i]; st.Form == script.Statement && !st.Local() {
			var runs bool
			if s, _, runs = s.For(st.Plan, newest); !runs {
				return nil
			}
		}
	}
	if err == nil {
		err = t.adopt(ctx, s)
	}
	if errors.Is(err, errNotAdopted) {
		return nil
	}
	return err
}

// errNotAdopted tells that the old rows of a table violate a new constraint, or are too many for a new index.
var errNotAdopted = errors.New("the snapshot cannot be adopted")

// adopt rebases the transaction on a workspace in which it sees its snapshot so.
func (t *Transaction) adopt(ctx context.Context, s plans.Snapshot) error {
	planned, err := plan.Adopt(s.Adoptions(), t.optionsOf(ctx, s.Through, t.settings))
	if err != nil {
		return cmp.Or(context.Cause(ctx), errNotAdopted)
	}
	builds := slices.DeleteFunc(slices.Clone(planned.Ops), func(op emit.Op) bool {
		table, _ := sqlfsm.TableOID(op.Builds)
		return s.Catalog.RelationByOID(table) == nil || slices.Contains(s.Emptied, table)
	})
	if large, err := t.overLargeTables(ctx, builds); err != nil || len(large) > 0 {
		return cmp.Or(err, errNotAdopted)
	}
	was, old := t.seen, t.space
	t.seen, t.space = seen{s, plans.AppendOperations(nil, planned, nil, t.script.PrivateNumber()), was.adopted + 1}, nil
	err = t.openOwn(ctx)
	now := t.space
	if t.space = old; err != nil {
		t.seen = was
		return cmp.Or(context.Cause(ctx), errNotAdopted)
	}
	t.closeSpace()
	t.space = now
	t.script.MayWrite(slices.Collect(maps.Keys(s.Adopted))) // queries of them read the workspace
	return t.replayOrLose(ctx)
}

// openOwn gives the transaction a workspace with nothing of its script: on its snapshot if it has one, else on the newest state.
func (t *Transaction) openOwn(ctx context.Context) (err error) {
	through := t.seen.Through
	if t.space, err = t.openSpace(ctx, t.reader); err != nil || through == nil {
		return err
	}
	st := &script.Step{Form: script.Check, Settings: t.settings, Catalog: through}
	t.equipLog(st)
	if _, err := t.run(ctx, st, t.seen.adoption); err != nil {
		t.closeSpace()
		return err
	}
	t.space.catalog, t.space.Schema, t.space.adopted = through, raftlog.SchemaVersion(through.Version), t.seen.adopted
	return nil
}
