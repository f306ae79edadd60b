package changes

import "polyreme/pgsql/types"

// LongBytes is the size above which an unchanged value is left out. PostgreSQL stores such values out of line, unless it can compress them.
const LongBytes = 2000

// RowRecord returns the record of a row that changes from old to new, of which one may be nil. It changes the two slices, and is valid as long as these.
// Both the applier and the proposer of a large transaction call it, so it is part of the format.
func (t *Relation) RowRecord(old, new []types.Value) Record {
	r := Record{Kind: Update, Relation: t, Old: old, New: new}
	if old == nil {
		r.Kind = Insert
		return r
	} else if new == nil {
		r.Kind = Delete
	}
	needsOld := t.NeedsOld(old, new)
	// A row with a new key may enter a row filter. Its consumer gets an INSERT then, which needs all values.
	sparse := new != nil && (!needsOld || t.Identity == 'f')
	for i := range old {
		if sparse && len(old[i].Bytes) > LongBytes && old[i].Identical(new[i]) {
			r.leaveOut(i)
			needsOld = needsOld || t.Columns[i].Key
		}
		if !t.Columns[i].Key {
			old[i] = types.Value{}
		}
	}
	if !needsOld {
		r.Old = nil
	}
	return r
}

// NeedsOld tells whether a consumer needs the old columns to find a row.
func (t *Relation) NeedsOld(old, new []types.Value) bool {
	for i := range t.Columns {
		if t.Columns[i].Key && (new == nil || !old[i].Identical(new[i])) {
			return true
		}
	}
	return t.Identity == 'f'
}

func (r *Record) leaveOut(column int) {
	if r.Unchanged == nil {
		r.Unchanged = make([]byte, len(r.New))
	}
	r.Unchanged[column], r.New[column] = 1, types.Value{}
}

// LeavesOut tells whether a consumer gets no new value for a column.
func (r *Record) LeavesOut(column int) bool {
	return column < len(r.Unchanged) && r.Unchanged[column] != 0
}

// takeUnchanged gives the new row those of its missing values that the old one has. Row filters may read them.
func (r *Record) takeUnchanged() {
	for i := range r.Old {
		if r.LeavesOut(i) {
			r.New[i] = r.Old[i]
		}
	}
}
