package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
)

// The queries of STABLE functions
//
// Such a query sees what the calling query sees. But it locks its tables only when it runs, so others may have altered them since. The
// caller's state is then seen through the newest schema, like the one state of REPEATABLE READ (adopt.go).

// errOutgrown tells that the state of the calling query cannot show a table as that is defined now. The function's query takes a newer state then.
var errOutgrown = errors.New("the state of the calling query is too old")

// readsPinned tells whether a query of a STABLE function has to run on what the calling query sees.
func (c *Client) readsPinned(p *plans.Plan) bool {
	switch q := c.pinned; {
	case q == nil || q.Schema == 0: // No state is pinned.
		return false
	case p.LocksRows() || len(p.ReadsRelations) == 0 && !p.Effects.Has(effect.ReadsByCalls) || p.Effects.Has(effect.SequenceRows):
		return false
	case p.Private && p.NewerThan(raftlog.SchemaVersion(q.Catalog.Version)) && len(c.tx.callerView().at.ddl.Statements) != len(c.tx.changes.Statements):
		return false // The transaction itself has altered a table since.
	case p.NamesLocal || p.ShowsLocal():
		return q.InTransaction() && q.Catalog.Local() == p.Catalog.Local()
	default:
		return q.InTransaction() || c.tx == nil || !c.tx.oneSnapshot()
	}
}

// callerView returns that of the calling query. It is zero if that query began outside of the transaction's states.
func (t *Transaction) callerView() view {
	if i := slices.IndexFunc(t.open, func(q openQuery) bool { return q.Query == t.pinned }); i >= 0 {
		return t.open[i].view
	}
	return view{}
}

// readPinned starts such a query, or fails with errOutgrown.
func (c *Client) readPinned(ctx context.Context, p *Portal) error {
	caller, store := c.pinned, c.node.Store
	altered := p.Plan.NewerThan(caller.Schema) ||
		store.Written(catalog.PgClassOID) > caller.Index && store.Changed(p.Plan.Touches, caller.Index) // It may have been TRUNCATE.
	if c.tx == nil && altered {
		c.Begin(Implicit)
	}
	if caller.InTransaction() || altered {
		return c.tx.readPinnedView(ctx, p, altered)
	}
	rows, err := c.openOn(ctx, p, caller.Reader)
	if err != nil {
		return err
	}
	if p.Rows = rows; p.Sparing { // The other query has the environment between two rows.
		rows.Resumed = func() { c.equipReader(caller.Env, rows.Catalog) }
	}
	return nil
}

func (t *Transaction) readPinnedView(ctx context.Context, p *Portal, altered bool) (err error) {
	if t.validates(p.Plan) {
		t.reads.add(&read{plan: p.Plan, tables: replicatedAmong(p.Plan, p.Plan.ReadsRelations)})
	}
	v := t.callerView()
	switch {
	case t.hasSnapshot():
		v.state = t.state // The calling query may have another state: DDL goes over the newest rows.
		if err = t.kept.plan(ctx, p); err == nil {
			err = t.kept.showGone(ctx, p)
		}
	case altered:
		v.state, err = t.borrowState(ctx, t.pinned.Reader, p.Plan)
		defer v.state.release()
	}
	if err == nil {
		_, err = t.resumable(ctx, p, t.viewAt(v.state, p.Plan.Catalog, v.at.clone()))
	}
	return err
}

// examinedState keeps what borrowState has found out, since a query may call its function for each row.
type examinedState struct {
	index   raftlog.Index // of the state
	through uint64        // the version of the newer catalog
	plans.Snapshot
}

// borrowState returns that of a reader as a newer plan sees it. The caller has to release it, also after an error.
func (t *Transaction) borrowState(ctx context.Context, reader *sqlfsm.Reader, p *plans.Plan) (*state, error) {
	cat := t.committedUnder(p.Catalog)
	if e := t.examined; e == nil || e.index != reader.Index || e.through != cat.Version {
		old, err := t.node.Catalogs.At(reader)
		if err != nil {
			return nil, reader.Err(err)
		}
		t.examined = &examinedState{reader.Index, cat.Version, plans.Snapshot{Catalog: old}}
	}
	s := &state{Reader: reader, users: 1, borrowed: true, catalog: t.examined.Catalog}
	s.emptied, s.computed = t.examined.Emptied, t.examined.Computed
	for _, table := range p.Touches {
		if is := cat.RelationByOID(table); is == nil || !is.Stored() || is.System || t.node.Store.Written(table) <= reader.Index {
			continue
		}
		if _, examined := s.computed[table]; !examined {
			if err := t.examine(ctx, s, table); err != nil {
				return s, err
			}
			t.examined.Snapshot = s.schema()
		}
		was := s.catalog.RelationByOID(table)
		if unpopulated := was != nil && was.View != nil && was.View.Empty; unpopulated || !s.schema().Shows(cat, table) {
			return s, errOutgrown
		}
	}
	return s, t.adopt(s, p.Catalog, p.Touches)
}
