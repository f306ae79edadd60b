package rowlocks

import (
	"errors"
	"slices"
	"strings"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
)

// Rows that a statement has not looked for, but are in its way

// obstaclesMax bounds the rows that a statement waits for at a time. Of children one that stays is enough.
const obstaclesMax = 16

// Violation returns the raw error (sqlfsm.RawSchema) of a statement that has failed for a constraint, else nil.
func Violation(failure error) *pgerr.Error {
	if e, ok := errors.AsType[*pgerr.Error](failure); ok && e.Schema == sqlfsm.RawSchema {
		return e
	}
	return nil
}

// InTheWay returns the locks that wait for the rows because of which a statement has failed, given its Violation: the
// row that has its key, or those that refer to the key which it takes away. Another transaction may be about to
// delete them.
func (s Scope) InTheWay(e *pgerr.Error) ([]locks.Item, error) {
	if e == nil {
		return nil, nil
	} else if e.Code != pgerr.UniqueViolation {
		return s.Referring(s.Plan.Catalog, e)
	}
	values, err := plans.RawValues(e.Detail)
	if err != nil || len(values) == 0 {
		return nil, err
	}
	r, terms, where, err := s.violated(e, s.Plan.Catalog.RelationByOID(oidOf(e.Table)), strings.Split(e.Column, ","))
	if err != nil {
		return nil, err
	}
	return s.having(r, terms, values, where, locks.AwaitChange)
}

// Referring is InTheWay for the violation of a foreign key. It needs no plan.
func (s Scope) Referring(cat *catalog.Catalog, e *pgerr.Error) ([]locks.Item, error) {
	if e.Code != pgerr.ForeignKeyViolation || e.DataType != sqlfsm.RawReferenced {
		return nil, nil
	}
	values, err := plans.RawValues(e.Detail)
	if err != nil {
		return nil, err
	}
	return s.having(cat.RelationByOID(oidOf(e.Table)), strings.Split(e.Column, ","), values, "", childMode)
}

// childMode waits for a row that refers to a key. As in PostgreSQL, an UPDATE that is not committed leaves it in the way.
const childMode = locks.ForKeyShare

// Children returns the locks that wait for the rows which refer to a key by a foreign key.
func (s Scope) Children(ref catalog.ForeignKeyRef, key []types.Value) ([]locks.Item, error) {
	columns, match := make([]string, len(key)), s.Plan.Catalog.KeyMatchOf(ref.Constraint, s.Plan.Catalog.RelationByOID(ref.Constraint.RefRelation))
	for i, num := range ref.Constraint.Columns {
		columns[i] = match.Operand(i, catalog.ColumnPhysical(num))
	}
	return s.having(ref.Relation, columns, match.Parameters(key), "", childMode)
}

// having returns the locks of the first rows of a table that meet a condition, and in which some terms have some values.
func (s Scope) having(r *catalog.Relation, terms []string, values []types.Value, where string, m locks.Mode) (items []locks.Item, err error) {
	if !s.shares(r) || !r.Stored() || len(terms) != len(values) {
		return nil, nil
	}
	err = eachRow(s.Workspace.Conn, byValues(r, terms)+and(where)+" LIMIT ?", append(values, types.IntValue(obstaclesMax)), func(row []types.Value) {
		if rowid := row[0].Int64(); s.sharesRow(r, rowid) {
			items = append(items, locks.OnRow(r.OID, rowid, m))
		}
	})
	return items, s.Workspace.Err(err)
}

// violated returns the table, the terms and the condition of the index of a unique violation. SQLite names
// either the index, or the table and the columns.
func (s Scope) violated(e *pgerr.Error, r *catalog.Relation, columns []string) (_ *catalog.Relation, terms []string, where string, err error) {
	if r == nil {
		index := s.Plan.Catalog.RelationByOID(oidOf(e.Constraint))
		if index == nil || index.Index == nil {
			return nil, nil, "", nil
		}
		terms, where, err = s.Plan.IndexOf(s.Workspace, index.Index)
		return s.Plan.Catalog.RelationByOID(index.Index.Table), terms, where, err
	}
	for _, ix := range r.Indexes {
		if ix.Unique && ix.Where != "" {
			if terms, where, err = s.Plan.IndexOf(s.Workspace, ix); err != nil || slices.Equal(terms, columns) {
				return r, terms, where, err
			}
		}
	}
	return r, columns, "", nil
}

// Awaiting returns the locks that wait for whoever is changing some rows of a table.
func (s Scope) Awaiting(table uint32, rows ...int64) (waits []locks.Item) {
	for _, row := range rows {
		if s.sharesRow(s.Plan.Catalog.RelationByOID(table), row) {
			waits = append(waits, locks.OnRow(table, row, locks.AwaitChange))
		}
	}
	return waits
}

// Met returns the rows that a statement has not looked for itself, but met by their keys: those of ON CONFLICT, and
// those that the actions of foreign keys have changed.
func (s Scope) Met(changes sqlfsm.Changes) (met []locks.Item) {
	p := s.Plan
	for _, rival := range changes.Rivals {
		met = append(met, s.Awaiting(p.Target, rival.Row)...)
	}
	for _, t := range changes.Tables {
		if t.Relation == p.Target && !p.LocksRivals || slices.Contains(p.OtherTargets, t.Relation) {
			continue
		}
		for _, row := range t.Rows {
			if row.Found {
				met = append(met, s.Awaiting(t.Relation, row.Before)...)
			}
		}
	}
	return met
}
