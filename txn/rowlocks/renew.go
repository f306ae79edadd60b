package rowlocks

import (
	"polyreme/pgsql/catalog"
	"polyreme/sqlfsm"
)

// Renew gives a workspace the versions that some of the rows have in a newer snapshot. That is not possible for a row which the
// workspace lacks, which has been deleted or has left its place, or which has got another unique key or parent (sqlfsm.Workspace.Assume).
func (s *Chains) Renew(rows []int, from *sqlfsm.Reader, w *sqlfsm.Workspace) (outcome sqlfsm.Renewal, err error) {
	if !s.inPlace(rows, from, w) {
		return sqlfsm.NotRenewable, nil
	}
	for _, i := range rows {
		c := &s.rows[i]
		image, err := sqlfsm.RowImage(from.Conn, catalog.TablePhysical(c.Key.Relation), c.place)
		if image == nil {
			return sqlfsm.NotRenewable, from.Err(err)
		}
		switch one, err := w.Assume(sqlfsm.RowID{Relation: c.Key.Relation, Row: c.place}, image); one {
		case sqlfsm.NotRenewable:
			return one, err
		case sqlfsm.Renewed:
			outcome, c.overwritten = one, c.overwritten || s.began.Newer == nil && s.began.Workspace == w
		}
	}
	return outcome, nil
}

// inPlace tells whether some rows have the same rowids in a workspace and in a snapshot as the chains know.
func (s *Chains) inPlace(rows []int, in *sqlfsm.Reader, w *sqlfsm.Workspace) bool {
	places := map[uint32][]int64{}
	for _, i := range rows {
		c := &s.rows[i]
		if c.gone || w.Numbers(c.Key.Relation, c.place) {
			return false
		}
		places[c.Key.Relation] = append(places[c.Key.Relation], c.place)
	}
	for table, known := range places { // in any order: one row is enough
		now := s.store.Follow(table, known, s.index, in.Index)
		for _, place := range known {
			if at, there := now[place]; !there || at != place {
				return false
			}
		}
	}
	return true
}
