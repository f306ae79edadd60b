package txn

import (
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/sqlfsm"
	"polyreme/txn/overlay"
	"polyreme/txn/plans"
)

// A rebase costs about rebaseCost and rebaseCostPerRow for each change of a row, in the units of the planner. A view about doubles the cost of
// its query, for it reads two trees in the place of one.
const (
	rebaseCost       = 10
	rebaseCostPerRow = 2
)

func (t *Transaction) costOfRebase() float64 {
	return rebaseCost + rebaseCostPerRow*float64(int64(t.changed.Count())+t.localRows)
}

// viewFor is stateFor for a statement whose query can read a view in the place of a rebase. The caller must call dropView in the end.
func (t *Transaction) viewFor(ctx context.Context, p *Portal) error {
	stale, err := t.staleFor(ctx, p.Plan)
	if err != nil {
		return err
	}
	return t.takeView(ctx, p, stale)
}

// takeView is viewFor once it is known whether the state of the workspace is too old.
func (t *Transaction) takeView(ctx context.Context, p *Portal, stale bool) error {
	if stale {
		if err := t.layOver(ctx, p); err != nil || p.view.Newer != nil {
			return err
		}
	}
	return t.takeState(ctx, p, stale)
}

// layOver gives p a view over the newest snapshot, if its query can read one and that is cheaper than a rebase.
func (t *Transaction) layOver(ctx context.Context, p *Portal) error {
	changed, fits := t.changedTables(p)
	if !fits {
		return nil
	}
	query, err := t.planned(ctx, p, t.space.Conn)
	if err != nil || query.Cost > t.costOfRebase() {
		return err
	}
	newest, err := t.node.Store.Reader(ctx)
	if err != nil {
		return err
	} else if !t.sameTables(p.Plan, newest) {
		newest.Release()
		return nil
	}
	p.view = overlay.New(t.space.Workspace, &t.changed, newest, changed)
	return nil
}

// sameTables tells whether the tables of a statement have the definitions that it was planned for, both in the workspace and in a
// newer snapshot. Others may have changed the rest of the schema.
func (t *Transaction) sameTables(p *plans.Plan, newer *sqlfsm.Reader) bool {
	return p.Version == uint64(newer.Schema) && !p.NewerThan(t.space.Schema)
}

// changedTables returns the tables of a statement that the transaction has changed, and tells whether a view can serve its query.
// A view has rowids of its own, and only the executor's cursors read it. SQLite keeps the postings of inverted indexes by triggers, and
// nobody lists their changes.
func (t *Transaction) changedTables(p *Portal) (changed []*catalog.Relation, fits bool) {
	st := p.Plan
	if !t.changed.Complete() || st.NewerThan(t.space.Schema) || !st.Executable || st.Kind == plan.Copy ||
		p.Cursor || st.NamesCtid || st.ShowsLocal() || st.Effects.Has(effect.Calls|effect.ReadsByCalls|effect.SequenceRows) {
		return nil, false
	}
	for _, oid := range st.ReadsRelations {
		r := st.Catalog.RelationByOID(oid)
		if !t.script.Wrote[oid] && !r.IsLocal() || !r.Stored() {
			continue
		} else if r.System || !r.IsLocal() && slices.ContainsFunc(r.Indexes, func(i *catalog.Index) bool { return i.Inverted }) {
			return nil, false
		}
		changed = append(changed, r)
	}
	return changed, true
}

// viewOf returns the view of the query that p is about to start.
func (t *Transaction) viewOf(p *Portal) overlay.View {
	if p.view.Newer != nil {
		return p.view
	}
	return overlay.View{Workspace: t.space.Workspace}
}

// dropView gives up the view that no query has taken.
func (p *Portal) dropView() {
	if p.view.Newer != nil {
		p.view.Newer.Release()
		p.view = overlay.View{}
	}
}
