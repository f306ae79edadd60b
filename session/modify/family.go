package modify

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/rowlocks"
)

// table returns the change of the table that stores the row of a frame.
func table(c *plan.RowChange, f frame) *plan.RowChange {
	if c.Members == nil {
		return c
	}
	return member(c, f).RowChange
}

func member(c *plan.RowChange, f frame) *plan.Member {
	return c.Members[uint32(f[plan.SlotTable].Int64())]
}

// complete appends to a frame the columns that only the table has in which its row was found.
func (r *run) complete(c *plan.RowChange, f frame) (frame, error) {
	if c.Members == nil || member(c, f).Find == nil {
		return f, nil
	}
	row, err := r.first(member(c, f).Find, f)
	if err == nil && row == nil {
		err = rowlocks.ErrUpdated()
	}
	return append(f, row...), err
}

// down is an event as a change of the descendant that its frame names.
func (e event) down(as *plan.RowChange) event {
	m, f := member(e.RowChange, e.frame), make(frame, as.Slots)
	if m.Find != nil {
		f.take(m.Find, e.frame[e.Slots:])
		copy(f[as.New(0):], f[as.Old(0):as.New(0)])
	}
	copy(f, e.frame[:e.Old(0)])
	for i, at := range m.Places {
		f[as.Old(at)], f[as.New(at)] = e.frame[e.Old(i)], e.frame[e.New(i)]
	}
	return event{eventKind: eventKind{RowChange: as, acted: e.acted}, frame: f, named: &e, turn: e.turn, line: e.line}
}

// up is an event as the table sees it that the statement names.
func (e event) up() event {
	named := e.named
	if named == nil {
		return e
	}
	for i, at := range named.Members[e.Relation.OID].Places {
		named.frame[named.New(i)] = e.frame[e.New(at)]
	}
	return *named
}

// descend returns an event as the table sees it that stores its row.
func (r *run) descend(e event) (event, error) {
	if e.Members == nil {
		return e, nil
	}
	if e.Event == catalog.OnInsert {
		if err := r.route(e); err != nil {
			return e, err
		}
	}
	return e.down(table(e.RowChange, e.frame)), nil
}

// route has the frame name the partition of its new row.
func (r *run) route(e event) error {
	r.dropUnstored(e, false)
	env := r.tx.ValueEnv(r.plan.Catalog)
	if within, err := r.holds(e.Within, e.frame); !within {
		return cmp.Or(err, e.Outside(e.Relation, e.row().New, env))
	}
	to := e.Route
	for to.Key != nil {
		key, err := r.first(to.Key, e.frame)
		if err != nil {
			return err
		}
		if to, err = to.Choose(r.plan.Catalog, key, env); err != nil {
			return err
		}
		if within, err := r.holds(to.Within, e.frame); !within {
			return cmp.Or(err, e.Outside(to.Table, e.row().New, env))
		}
	}
	e.frame[plan.SlotTable] = types.IntValue(int64(to.Table.OID))
	return nil
}

// strays tells whether the new row belongs to another partition by now, which the frame of the
// statement's table names then. Only UPDATE may do that. A row that no partition takes strays with an error.
func (r *run) strays(e event) (bool, error) {
	if e.named == nil || e.named.Route == nil || e.Event == catalog.OnInsert && len(e.Triggers) == 0 {
		return false, nil
	}
	named := e.up()
	err := r.route(named)
	switch {
	case err == nil && table(named.RowChange, named.frame).Relation == e.Relation:
		return false, nil
	case err != nil && pgerr.Code(err) != pgerr.CheckViolation:
	case e.Event == catalog.OnInsert && !slices.ContainsFunc(e.Triggers, isInherited):
		err = e.Outside(e.Relation, e.row().New, r.tx.ValueEnv(r.plan.Catalog))
	case e.Event == catalog.OnInsert:
		err = pgerr.New(pgerr.FeatureNotSupported, "moving row to another partition during a BEFORE FOR EACH ROW trigger is not supported")
	case named.Members[e.Relation.OID].Leave == nil:
		err = pgerr.New(pgerr.FeatureNotSupported, "invalid ON UPDATE specification").
			WithDetail("The result tuple would appear in a different partition than the original tuple.")
	default:
		return true, err
	}
	return false, err
}

// isInherited tells whether a partition has a BEFORE trigger for rows from its partitioned table.
func isInherited(t plan.RowTrigger) bool { return t.BeforeEachRow() && t.Parent != 0 }

// move deletes a row that strays, and inserts it where it belongs. homeless is the error if it belongs nowhere, which PostgreSQL
// finds only after the deletion.
func (r *run) move(e event, homeless error) error {
	named := *e.named
	named.moved, named.left = true, place{e.Relation.OID, e.row().Place}
	e.RowChange = named.Members[e.Relation.OID].Leave
	if goesOn, err := r.beforeRow(e); err != nil || !goesOn {
		return err
	} else if err := cmp.Or(homeless, named.Members[e.Relation.OID].Pinned); err != nil {
		return err
	}
	if err := r.tx.Leaves(r.ctx, e.Relation.OID, e.row().Place); err != nil {
		return err
	}
	if err := r.hold(e); err != nil {
		return err
	}
	if err := r.note(e); err != nil {
		return err
	}
	return r.finish(named.down(member(named.RowChange, named.frame).Arrive))
}
