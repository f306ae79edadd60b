package changeset

import (
	"math/rand/v2"
	"slices"

	"polyreme/logical/changes"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/tablewriter"
	"polyreme/txn/writebuffer"
)

// kind is what the log has to know of some records of the buffer.
type kind struct {
	// settings is nil for a note.
	settings *settings.State
	keysOff  bool
	// change is nil for a note. It has no column for a rowid that is no field.
	change *raftlog.RowChange
	rows   *writebuffer.Table
	// fields are those of change.New in the buffer.
	fields []int
	// numbers tells that no field is the rowid.
	numbers bool
	// plan is that of the last write.
	plan *plans.Plan
	// assertion is set for a note that is a key of a constraint over tables. Any other note is an operation.
	assertion *Assertion
	tables    []uint32
}

// kindKey tells kinds apart.
type kindKey struct {
	change    *raftlog.RowChange
	rows      *writebuffer.Table
	numbers   bool
	keysOff   bool
	assertion Assertion
	settings  string
}

func (s *Set) tagOf(key kindKey, k kind) writebuffer.Tag {
	for i := 0; k.settings != nil && i < len(k.settings.Replayed); i++ {
		setting := k.settings.Replayed[i]
		key.settings += setting.Name + "\x00" + setting.Value + "\x00"
	}
	if s.tags == nil {
		s.tags = map[kindKey]writebuffer.Tag{}
	}
	if s.tags[key] == 0 {
		s.kinds = append(s.kinds, k)
		s.tags[key] = writebuffer.Tag(len(s.kinds))
	}
	return s.tags[key]
}

// Write is some changes of one table, which the table writer has decided. It either deletes rows, or inserts and updates them.
type Write struct {
	Plan     *plans.Plan
	Settings *settings.State
	Table    *descriptor.Table
	Changes  []tablewriter.Change
	// LastStored returns the greatest stored rowid of the table. It is nil if the new rows have their places already.
	LastStored func() (int64, error)
	Random     rand.Source
}

// writer gives the buffer the changes of a Write.
type writer struct {
	Write
	set   *Set
	rows  *writebuffer.Table
	tally *Tally
}

// Store appends the changes to the buffer, and gives the new rows their places. The changes of old rows keep their order, in which each finds its
// keys free. New rows come after them, which frees no key too late.
func (s *Set) Store(write Write) (err error) {
	table := write.Table.Relation
	w := &writer{Write: write, set: s, tally: s.tallyOf(write.Plan, table, write.Settings.Uncounted)}
	if w.rows, err = s.Buffer(table).Open(table.Physical); err != nil {
		return err
	}
	s.MayWrite(table.OID)
	var inserted, alike []*tablewriter.Change
	for i := range w.Changes {
		c := &w.Changes[i]
		if !c.Found {
			inserted = append(inserted, c)
			continue
		}
		if len(alike) > 0 && !w.sameShape(alike[0], c) {
			if err := w.replace(alike); err != nil {
				return err
			}
			alike = alike[:0]
		}
		alike = append(alike, c)
	}
	if err := w.replace(alike); err != nil {
		return err
	}
	w.tally.Inserted += int64(len(inserted))
	return w.insert(inserted)
}

func (w *writer) moves(c *tablewriter.Change) bool {
	return c.Differs != nil && w.Table.RowID != descriptor.None && c.Differs[w.Table.RowID]
}

// sameShape tells whether two changes of old rows can be sets of one operation. That operation must not assign a foreign key its own value, for
// apply would refuse a row that has long been an orphan. Nor must it carry a long value that stays.
func (w *writer) sameShape(a, b *tablewriter.Change) bool {
	if a.New == nil {
		return true
	}
	for i, f := range w.Table.Fields {
		if f.Refers && a.Differs[i] != b.Differs[i] || keepsLong(a, i) != keepsLong(b, i) {
			return false
		}
	}
	return a.ForUpdate == b.ForUpdate && w.moves(a) == w.moves(b)
}

func keepsLong(c *tablewriter.Change, field int) bool {
	return !c.Differs[field] && len(c.New[field].Bytes) > changes.LongBytes
}

// replace deletes or updates rows of one shape.
func (w *writer) replace(rows []*tablewriter.Change) error {
	if len(rows) == 0 {
		return nil
	}
	deletion := raftlog.RowChange{Action: raftlog.Delete, Moves: w.moves(rows[0]), Old: w.Table.Hashed}
	if rows[0].New == nil {
		w.tally.Deleted += int64(len(rows))
		return w.append(deletion, rows, nil)
	}
	w.tally.Updated += int64(len(rows))
	assigned := w.assigned(rows)
	update := raftlog.RowChange{Action: raftlog.Update, Moves: deletion.Moves, ForUpdate: rows[0].ForUpdate, Old: w.Table.Hashed}
	for _, i := range assigned {
		update.New = append(update.New, w.Table.Names[i])
	}
	if deletion.Moves {
		return w.move(w.describe(deletion), w.describe(update), rows)
	}
	return w.append(update, rows, assigned)
}

// move updates rows that get other rowids. The buffer deletes each and inserts it again. The log gets the two as one update, so that
// apply tests only the foreign keys that change.
func (w *writer) move(leave, arrive writebuffer.Change, rows []*tablewriter.Change) error {
	w.tally.Moved += int64(len(rows))
	arrive.Fields = w.rows.Fields(w.Table.Names)
	for _, c := range rows {
		leave.RowID, leave.Hash, leave.OverOwn = c.Place, c.Hash, c.OverOwn
		if err := w.rows.Delete(&leave); err != nil {
			return err
		}
		arrive.RowID, arrive.Values = c.New[w.Table.RowID].Int64(), c.New
		if err := w.rows.Insert(&arrive); err != nil {
			return err
		}
		w.tally.weigh(&arrive, c.OldBytes)
	}
	return nil
}

// assigned returns the fields that differ in any of some rows. That is at least one, also where nothing differs.
func (w *writer) assigned(rows []*tablewriter.Change) (fields []int) {
	for i := range w.Table.Fields {
		if slices.ContainsFunc(rows, func(c *tablewriter.Change) bool { return c.Differs[i] }) {
			fields = append(fields, i)
		}
	}
	if fields != nil {
		return fields
	} else if w.Table.Version != descriptor.None {
		return []int{w.Table.Version}
	}
	inNoKey := func(f descriptor.Field) bool { return !f.Key && !f.Refers }
	return []int{max(slices.IndexFunc(w.Table.Fields[:w.Table.Columns], inNoKey), 0)}
}

func (w *writer) insert(rows []*tablewriter.Change) error {
	if len(rows) == 0 {
		return nil
	}
	if w.Table.RowID == descriptor.None && w.LastStored != nil {
		next, err := w.takeRowIDs(int64(len(rows)))
		if err != nil {
			return err
		}
		for i, c := range rows {
			c.Place = next + int64(i)
		}
	}
	return w.append(raftlog.RowChange{Action: raftlog.Insert, New: w.Table.Names}, rows, nil)
}

// append gives the buffer a version of each row. assigned are the fields of an update.
func (w *writer) append(change raftlog.RowChange, rows []*tablewriter.Change, assigned []int) (err error) {
	const textBytes = 160 // Each batch may need an operation of its own.
	w.tally.Bytes += textBytes
	next := w.describe(change)
	for i := 0; err == nil && i < len(rows); i++ {
		c := rows[i]
		next.RowID, next.Hash, next.OverOwn, next.Values = c.Place, c.Hash, c.OverOwn, next.Values[:0]
		switch change.Action {
		case raftlog.Delete:
			err = w.rows.Delete(&next)
		case raftlog.Update:
			for _, field := range assigned {
				next.Values = append(next.Values, c.New[field])
			}
			err = w.rows.Update(&next)
		case raftlog.Insert:
			if next.Values = c.New; w.Table.RowID != descriptor.None {
				next.RowID = c.New[w.Table.RowID].Int64()
			}
			c.Place = next.RowID
			err = w.rows.Insert(&next)
		}
		w.tally.weigh(&next, c.OldBytes)
	}
	return err
}

// describe returns a change for the buffer that has the tag and the fields of one for the log.
func (w *writer) describe(change raftlog.RowChange) writebuffer.Change {
	if w.Table.Relation.IsLocal() {
		return writebuffer.Change{Fields: w.rows.Fields(change.New)}
	}
	change.Relation = w.Table.Relation.OID
	key := kindKey{change: w.set.Session.Operations.Operation(change).Change, rows: w.rows, numbers: w.Table.RowID == descriptor.None, keysOff: w.Plan.KeysOff}
	tag := w.set.tagOf(key, kind{settings: w.Settings, keysOff: key.keysOff, change: key.change, rows: w.rows, numbers: key.numbers})
	k := &w.set.kinds[tag-1]
	if k.plan = w.Plan; k.fields == nil {
		k.fields = w.rows.Fields(change.New)
	}
	return writebuffer.Change{Tag: tag, Fields: k.fields}
}

// weigh adds the size of a change.
func (t *Tally) weigh(c *writebuffer.Change, oldBytes int64) {
	const keyBytes, rowsInPage = 12, 32
	bytes := descriptor.RecordBytes(c.Values)
	t.Bytes += keyBytes + bytes
	t.Stored += max(bytes, oldBytes)
	if uint64(c.RowID-t.lastRow+rowsInPage) > 2*rowsInPage {
		t.Jumps++
	}
	t.lastRow = c.RowID
}

// Restamp gives the rows that have one version another, also those of a batch that is not stored yet. The entry must be of format 8.
func (s *Set) Restamp(was, is int64) {
	s.restamped = true
	s.Buffer(nil).Substitute(catalog.VersionColumn, was, is)
	s.Session.Local.Substitute(catalog.VersionColumn, was, is)
}

// Assume gives a row some values that another transaction is about to commit. The log gets nothing of that.
func (s *Set) Assume(table *catalog.Relation, rowid int64, fields []string, values []types.Value) error {
	rows, err := s.Buffer(table).Open(table.Physical)
	if err != nil {
		return err
	}
	return rows.Update(&writebuffer.Change{RowID: rowid, Fields: rows.Fields(fields), Values: values})
}

// Retract undoes a part of the buffer that has such an assumption, and one update of that row.
func (s *Set) Retract(table uint32, from, to writebuffer.Seq) {
	s.Rows.Discard(from, to)
	open := s.tallies.list[s.tallies.open:]
	open[slices.IndexFunc(open, func(t Tally) bool { return t.Table.OID == table && t.Updated > 0 })].Updated--
}

// OverStored returns the changes that were made on the stored rows of a table, or nil. DDL may have emptied or rewritten it since.
func (s *Set) OverStored(table uint32) *writebuffer.Table {
	for _, k := range s.kinds {
		if k.change != nil && k.change.Relation == table && !k.rows.Created() {
			return k.rows
		}
	}
	return nil
}

// Hashed returns the fields that the hash of a version is of, or nil.
func (s *Set) Hashed(v *writebuffer.Version) []string {
	if v.Tag == 0 {
		return nil
	}
	return s.kinds[v.Tag-1].change.Old
}

// LeavesIndex tells whether a stored index is right for its table after all changes.
func (s *Set) LeavesIndex(index *descriptor.Index) bool { return s.keepsEntries(index, false) }

// OnlyThins is LeavesIndex, except that a b-tree may have entries of deleted rows.
func (s *Set) OnlyThins(index *descriptor.Index) bool {
	return s.keepsEntries(index, !index.Tree.Inverted)
}

// KeepsTree tells whether a stored index is right for the rows that have not changed.
func (s *Set) KeepsTree(index *descriptor.Index) bool {
	return !s.Table(index.Search.Table.Relation).Created() && s.Definition(index.Tree.Name) == ""
}

func (s *Set) keepsEntries(index *descriptor.Index, mayDelete bool) bool {
	table := index.Search.Table
	touches := func(k kind) bool {
		switch {
		case k.change == nil || k.change.Relation != table.Relation.OID:
			return false
		case k.change.Action == raftlog.Delete:
			return !mayDelete || k.change.Moves
		}
		return k.change.Action != raftlog.Update || slices.ContainsFunc(index.Reads, func(field int) bool { return slices.Contains(k.change.New, table.Names[field]) })
	}
	return s.KeepsTree(index) && !slices.ContainsFunc(s.kinds, touches)
}

// LastWrite returns the plan of one of the last writes to a table, whose role decides what an error may show. It returns nil if there was none.
func (s *Set) LastWrite(table uint32) *plans.Plan {
	for _, k := range slices.Backward(s.kinds) {
		if k.change != nil && k.change.Relation == table {
			return k.plan
		}
	}
	return nil
}
