package script

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/tablewriter"
)

// RowEncoder turns the changes of the table writer into the row changes of the log (raftlog.RowChange).
//
// The changes of old rows keep their order, in which each finds its keys free. New rows come after them, which frees no key too late.
// Neighbours of the same shape are the sets of one operation.
type RowEncoder struct {
	Table *descriptor.Table
	// Operation returns the operation of a change, without rows.
	Operation func(raftlog.RowChange) raftlog.Operation
	// LastPlace is the place of the table's last row before the changes. It is needed only if NeedsLastPlace.
	LastPlace int64

	names, hashed []string
	operations    []raftlog.Operation
}

// NeedsLastPlace tells whether one of some changes is of a row that the log finds by its distance from the last one.
func (e *RowEncoder) NeedsLastPlace(changes []tablewriter.Change) bool {
	return slices.ContainsFunc(changes, func(c tablewriter.Change) bool { return c.Unnumbered })
}

func (e *RowEncoder) moves(c *tablewriter.Change) bool {
	return c.Differs != nil && e.Table.RowID != descriptor.None && c.Differs[e.Table.RowID]
}

// Encode returns the operations of a batch, which either deletes rows, or inserts and updates them.
func (e *RowEncoder) Encode(changes []tablewriter.Change) []raftlog.Operation {
	e.names, e.operations = make([]string, len(e.Table.Fields)), nil
	for i, f := range e.Table.Fields {
		e.names[i] = f.Name
	}
	e.hashed = descriptor.AppendOthers(nil, e.Table, e.names)
	var inserted, run, deleted, ownDeleted []*tablewriter.Change
	for i := range changes {
		switch c := &changes[i]; {
		case !c.Found:
			inserted = append(inserted, c)
		case c.New == nil && c.Unnumbered:
			ownDeleted = append(ownDeleted, c)
		case c.New == nil:
			deleted = append(deleted, c)
		case len(run) > 0 && !e.sameShape(run[0], c):
			e.update(run)
			run = append(run[:0], c)
		default:
			run = append(run, c)
		}
	}
	e.update(run)
	e.delete(deleted)
	// The last row goes last, so that the distances of the others stay.
	slices.SortFunc(ownDeleted, func(a, b *tablewriter.Change) int { return cmp.Compare(b.Place, a.Place) })
	e.delete(ownDeleted)
	e.insert(inserted)
	return e.operations
}

// sameShape tells whether two updates can be sets of one operation. That operation must not assign a foreign key its own value, for
// apply would refuse a row that has long been an orphan.
func (e *RowEncoder) sameShape(a, b *tablewriter.Change) bool {
	if e.moves(a) || e.moves(b) {
		return e.moves(a) == e.moves(b)
	}
	for i, f := range e.Table.Fields {
		if f.Refers && a.Differs[i] != b.Differs[i] {
			return false
		}
	}
	return a.Unnumbered == b.Unnumbered && a.ForUpdate == b.ForUpdate
}

// update gives rows the fields that differ in any of them. Rows that get other rowids all go, and come again.
func (e *RowEncoder) update(rows []*tablewriter.Change) {
	if len(rows) == 0 {
		return
	} else if e.moves(rows[0]) {
		e.delete(rows)
		e.insert(rows)
		return
	}
	assigned := e.assigned(rows)
	change := raftlog.RowChange{Action: raftlog.Update, FromLast: rows[0].Unnumbered, ForUpdate: rows[0].ForUpdate, Old: e.hashed}
	for _, i := range assigned {
		change.New = append(change.New, e.names[i])
	}
	params := make([]types.Value, 0, len(rows)*(2+len(assigned)))
	for _, c := range rows {
		params = e.appendFound(params, c)
		for _, i := range assigned {
			params = append(params, c.New[i].Clone()) // The operation must not keep the other columns in memory.
		}
	}
	e.add(change, len(rows), params)
}

// assigned returns the fields that an update of some rows assigns. That is at least one, also where nothing differs.
func (e *RowEncoder) assigned(rows []*tablewriter.Change) (fields []int) {
	for i := range e.names {
		if slices.ContainsFunc(rows, func(c *tablewriter.Change) bool { return c.Differs[i] }) {
			fields = append(fields, i)
		}
	}
	if fields != nil {
		return fields
	} else if e.Table.Version != descriptor.None {
		return []int{e.Table.Version}
	}
	inNoKey := func(f descriptor.Field) bool { return !f.Key && !f.Refers }
	return []int{max(slices.IndexFunc(e.Table.Fields[:e.Table.Columns], inNoKey), 0)}
}

func (e *RowEncoder) delete(rows []*tablewriter.Change) {
	if len(rows) == 0 {
		return
	}
	params := make([]types.Value, 0, 2*len(rows))
	for _, c := range rows {
		params = e.appendFound(params, c)
	}
	e.add(raftlog.RowChange{Action: raftlog.Delete, FromLast: rows[0].Unnumbered, Moves: rows[0].New != nil, Old: e.hashed}, len(rows), params)
}

func (e *RowEncoder) insert(rows []*tablewriter.Change) {
	if len(rows) == 0 {
		return
	}
	change := raftlog.RowChange{Action: raftlog.Insert, Moves: rows[0].Found, New: e.names}
	params := make([]types.Value, 0, len(rows)*len(e.names))
	for _, c := range rows {
		params = append(params, c.New...)
	}
	if len(e.names) == 0 { // SQL cannot insert no column, and numbers a NULL.
		change.New, params = []string{catalog.RowIDColumn}, make([]types.Value, len(rows))
	}
	e.add(change, len(rows), params)
}

// appendFound appends the parameters by which the log finds an old row: its key and its hash.
func (e *RowEncoder) appendFound(params []types.Value, c *tablewriter.Change) []types.Value {
	key := c.Place
	if c.Unnumbered {
		key -= e.LastPlace
	}
	return append(params, types.IntValue(key), types.IntValue(c.Hash))
}

func (e *RowEncoder) add(c raftlog.RowChange, rows int, params []types.Value) {
	c.Relation = e.Table.Relation.OID
	op := e.Operation(c)
	op.Sets, op.Params = rows, params
	e.operations = append(e.operations, op)
}
