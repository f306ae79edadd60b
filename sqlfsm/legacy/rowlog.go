package legacy

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strconv"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// The row changes of a prepared transaction
//
// Up to format 7, apply rehearses the entry of PREPARE TRANSACTION, and keeps what that did to rows as raftlog.OpChangeRow: for each row the digest of what
// was found, and what is there in the end. So this file is part of the format.
//
// A row has its place in the table, SQLite's rowid. Where no INTEGER PRIMARY KEY is that, the
// table numbers its rows (column rid), and a new row may get another number at its place in the
// log than in the rehearsal. There it is one of the last rows in both cases, and so the rows that
// the transaction has inserted itself are counted from the end.
//
// In a table the rows that keep their unique keys change first, since they are in nobody's way.
// Of the others, and of those that change their place, each takes what another may have had: they
// all go, and come again. The transaction's own rows would lose their place so, and change one
// after the other, as the statement changed them.

// RowLog keeps what a statement does to rows.
type RowLog struct {
	// Digest computes raftlog.RowSHA. scratch is memory that it may use.
	Digest func(row []types.Value, scratch []byte) int64

	tables    []*tableChanges
	values    []byte        // encoded
	Room      int           // bytes that they may take
	overflows bool          // they would take more
	Refusal   error         // if not nil, ends the operation then
	Foreign   bool          // something else has changed, too: a system table, or a table as a whole
	old       []types.Value // of the row that changes now
}

// rowBytes is what each row adds to an entry besides its values.
const rowBytes = 24

// size is about what the rows take in an entry.
func (l *RowLog) size() int {
	n := len(l.values)
	for _, t := range l.tables {
		n += rowBytes * len(t.Rows)
	}
	return n
}

// tableChanges are the rows of a table that a statement has changed.
type tableChanges struct {
	Relation uint32
	sqlite.Layout
	Rows []changedRow // in the order of their first changes

	name    string
	log     *RowLog
	places  map[int64]int // in Rows, by rowid; nil while no row can have come twice
	highest int64         // rowid so far
	sets    []bool        // columns that an UPDATE has given another value
}

// changedRow is a row that was there before the statement (Found), or is there after it (Stays).
type changedRow struct {
	Before, After int64 // its rowid
	Found, Stays  bool
	Own           bool // it was found, but the transaction had inserted it, and its table numbers its rows

	digest     int64 // of what was found
	start, end int   // of what stays, in RowLog.values
}

// rowRoom is how much memory is ready for the values of the next row, and for computing its digest.
const rowRoom = 256

// Note takes down a change. own is changedRow.Own.
func (l *RowLog) Note(c *sqlite.Change, own bool) {
	if !l.hasRoom() {
		return
	}
	if cap(l.values)-len(l.values) < rowRoom {
		l.values = slices.Grow(l.values, len(l.values)+2*rowRoom)
	}
	switch t := l.table(c); {
	case t == nil:
		l.Foreign = true
	case c.Op == sqlite.Insert:
		start := len(l.values)
		l.values = appendRow(l.values, &t.Layout, func(i int) types.Value { return c.New(t.Places[i]) })
		t.add(changedRow{Before: c.NewRowID, After: c.NewRowID, Stays: true, start: start, end: len(l.values)})
	default:
		l.change(t, c, own)
	}
}

// Err returns the Refusal of a log that has overflowed. It takes nil.
func (l *RowLog) Err() error {
	if l == nil || !l.overflows {
		return nil
	}
	return l.Refusal
}

// IsWhole tells whether the log has all that has changed.
func (l *RowLog) IsWhole() bool { return l.hasRoom() && !l.Foreign }

// hasRoom comes before each row.
func (l *RowLog) hasRoom() bool {
	l.overflows = l.overflows || l.size() > l.Room
	return !l.overflows
}

// table returns the rows of the table that changes, nil for one of the system.
func (l *RowLog) table(c *sqlite.Change) *tableChanges {
	for _, t := range l.tables {
		if t.name == string(c.Table) {
			return t
		}
	}
	relation, ok := catalog.TableOID(string(c.Table))
	if !ok {
		return nil
	}
	t := &tableChanges{Relation: relation, Layout: c.Layout(), name: string(c.Table), log: l, highest: math.MinInt64}
	t.sets = make([]bool, len(t.Columns))
	l.tables = append(l.tables, t)
	return t
}

// change notes an UPDATE or DELETE.
func (l *RowLog) change(t *tableChanges, c *sqlite.Change, own bool) {
	l.old = slices.Grow(l.old[:0], len(t.Columns))
	for i := range t.Columns {
		if i != t.RowID {
			l.old = append(l.old, c.Old(t.Places[i]))
		}
	}
	at, start := t.find(c.OldRowID), len(l.values)
	if at < 0 {
		at = t.add(changedRow{Before: c.OldRowID, After: c.OldRowID, Found: true, Own: own, digest: l.Digest(l.old, l.values[start:])})
	}
	row := &t.Rows[at]
	if row.Stays = c.Op == sqlite.Update; !row.Stays {
		delete(t.places, c.OldRowID)
		return
	}
	old := l.old
	l.values = appendRow(l.values, &t.Layout, func(i int) types.Value {
		v := c.New(t.Places[i])
		if !v.Identical(old[0]) {
			t.sets[i] = true
		}
		old = old[1:]
		return v
	})
	row.start, row.end = start, len(l.values)
	if c.NewRowID != c.OldRowID {
		t.index()
		delete(t.places, c.OldRowID)
		row.After, t.places[c.NewRowID] = c.NewRowID, at
		t.highest = max(t.highest, c.NewRowID)
	}
}

// find returns the number of a row that has changed before, or -1.
func (t *tableChanges) find(rowid int64) int {
	if rowid > t.highest {
		return -1
	}
	t.index()
	if at, ok := t.places[rowid]; ok {
		return at
	}
	return -1
}

// index makes places: most statements go through a table in the order of its rows, and need none.
func (t *tableChanges) index() {
	if t.places != nil {
		return
	}
	t.places = make(map[int64]int, len(t.Rows))
	for i := range t.Rows {
		if t.Rows[i].Stays {
			t.places[t.Rows[i].After] = i
		}
	}
}

func (t *tableChanges) add(row changedRow) int {
	t.Rows = append(t.Rows, row)
	t.highest = max(t.highest, row.After)
	if t.places != nil {
		t.places[row.After] = len(t.Rows) - 1
	}
	return len(t.Rows) - 1
}

// Operations returns the changes as operations of a client statement.
func (l *RowLog) Operations(conn *sqlite.Conn, statement int) (operations []raftlog.Operation, err error) {
	for _, t := range l.tables {
		w := rowWriter{tableChanges: t, conn: conn, changes: new(raftlog.RowChanges), statement: statement}
		if err := w.write(); err != nil {
			return nil, err
		}
		operations = append(operations, w.operations...)
	}
	return operations, nil
}

// rowWriter makes operations of the rows of a table.
type rowWriter struct {
	*tableChanges
	conn       *sqlite.Conn // has the rows as they stay
	changes    *raftlog.RowChanges
	statement  int
	top        int64 // the table's last row when operations on those run
	operations []raftlog.Operation
}

// write makes the operations.
func (w *rowWriter) write() error {
	moves := len(w.Rows) > 1 && slices.ContainsFunc(w.numbers(), func(i int) bool { return w.sets[i] && w.Unique[i] })
	var changed, gone, moved, added, ownChanged, ownGone []changedRow
	for _, row := range w.Rows {
		own, moves := row.Own, moves || row.Before != row.After
		switch {
		case !row.Found && !row.Stays:
		case !row.Found:
			added = append(added, row)
		case own && row.Stays:
			ownChanged = append(ownChanged, row)
		case own:
			ownGone = append(ownGone, row)
		case row.Stays && !moves:
			changed = append(changed, row)
		case row.Stays:
			moved = append(moved, row)
		default:
			gone = append(gone, row)
		}
	}
	if err := w.update(changed, false); err != nil {
		return err
	}
	w.delete(gone, false)
	w.delete(moved, false)
	if len(ownChanged)+len(ownGone) > 0 {
		last, err := w.last(added)
		if err != nil {
			return err
		}
		// They go in their order, so that the last row stays the same up to the last of them.
		slices.SortFunc(ownGone, func(a, b changedRow) int { return cmp.Compare(a.Before, b.Before) })
		if w.top = last; len(ownGone) > 0 {
			w.top = max(last, ownGone[len(ownGone)-1].Before)
		}
		w.delete(ownGone, true)
		w.top = last
		if err := w.update(ownChanged, true); err != nil {
			return err
		}
	}
	return errors.Join(w.insert(moved), w.insert(added))
}

// last returns the last row that was there before the statement, and still is. Those that it has
// added come after it.
func (w *rowWriter) last(added []changedRow) (int64, error) {
	first := int64(math.MaxInt64)
	for i := range added {
		first = min(first, added[i].After)
	}
	return w.conn.QueryInt64("SELECT ifnull(max(rowid), 0) FROM " + w.name + " WHERE rowid < " + strconv.FormatInt(first, 10))
}

// numbers are those of all columns.
func (w *rowWriter) numbers() []int {
	all := make([]int, len(w.Columns))
	for i := range all {
		all[i] = i
	}
	return all
}

// found appends the parameters by which a row is found: its key, and its hash.
func (w *rowWriter) found(params []types.Value, row *changedRow, own bool) []types.Value {
	place := row.Before
	if own {
		place = w.top - place
	}
	return append(params, types.IntValue(place), types.IntValue(row.digest))
}

// add makes the operation of a change of so many rows.
func (w *rowWriter) add(c raftlog.RowChange, rows int, params []types.Value) {
	if c.Relation = w.Relation; c.Action != raftlog.Insert {
		c.Hash, c.Old = raftlog.RowSHA, withoutRowID(w.Columns, &w.Layout)
	}
	op := w.changes.Operation(c)
	op.Statement, op.Sets, op.Params = w.statement, rows, params
	w.operations = append(w.operations, op)
}

func (w *rowWriter) delete(rows []changedRow, own bool) {
	if len(rows) == 0 {
		return
	}
	params := make([]types.Value, 0, 2*len(rows))
	for i := range rows {
		params = w.found(params, &rows[i], own)
	}
	w.add(raftlog.RowChange{Action: raftlog.Delete, FromLast: own, Moves: rows[0].Stays}, len(rows), params)
}

// update gives rows the columns that the statement has set in any of them.
func (w *rowWriter) update(rows []changedRow, own bool) error {
	if len(rows) == 0 {
		return nil
	}
	set := slices.DeleteFunc(w.numbers(), func(i int) bool { return !w.sets[i] })
	if len(set) == 0 { // it has written what was there
		set = []int{w.harmless()}
	}
	assigned := make([]string, len(set))
	for i, n := range set {
		assigned[i] = w.Columns[n]
	}
	params := make([]types.Value, 0, (2+len(set))*len(rows))
	row := make([]types.Value, len(w.Columns))
	for i := range rows {
		if err := w.read(&rows[i], row); err != nil {
			return err
		}
		params = w.found(params, &rows[i], own)
		for _, n := range set {
			params = append(params, row[n].Clone()) // The operation must not keep the other columns in memory.
		}
	}
	w.add(raftlog.RowChange{Action: raftlog.Update, FromLast: own, New: assigned}, len(rows), params)
	return nil
}

// harmless returns a column that may be assigned its own value. For a column of a foreign key SQLite would refuse a row that has long been
// an orphan, and for the rowid it would write all indexes.
func (w *rowWriter) harmless() int {
	for i, refers := range w.Refers {
		if !refers && i != w.RowID {
			return i
		}
	}
	return max(w.RowID, 0)
}

// insert stores rows. What is new in a table that numbers its rows has no number yet.
func (w *rowWriter) insert(rows []changedRow) error {
	if len(rows) == 0 {
		return nil
	}
	params := make([]types.Value, len(w.Columns)*len(rows))
	for i := range rows {
		row := params[i*len(w.Columns) : (i+1)*len(w.Columns)]
		if err := w.read(&rows[i], row); err != nil {
			return err
		}
		if !rows[i].Found && w.NumbersRows() {
			row[w.RowID] = types.Value{}
		}
	}
	w.add(raftlog.RowChange{Action: raftlog.Insert, Moves: rows[0].Found, New: w.Columns}, len(rows), params)
	return nil
}

// read decodes what stays of a row: a value for each column.
func (t *tableChanges) read(row *changedRow, dst []types.Value) error {
	rest := t.log.values[row.start:row.end]
	for i := range dst {
		if i == t.RowID {
			dst[i] = types.IntValue(row.After)
			continue
		}
		var err error
		if rest, err = raftlog.DecodeValues(rest, dst[i:i+1]); err != nil {
			return err
		}
	}
	return nil
}

// withoutRowID returns what a row, or a list of its columns, has besides its rowid.
func withoutRowID[T any](columns []T, layout *sqlite.Layout) []T {
	if layout.RowID < 0 {
		return columns
	}
	return slices.Concat(columns[:layout.RowID], columns[layout.RowID+1:])
}

// appendRow appends the encoding of a row, without its rowid.
func appendRow(dst []byte, layout *sqlite.Layout, column func(int) types.Value) []byte {
	for i := range layout.Columns {
		if i != layout.RowID {
			dst = raftlog.AppendValue(dst, column(i))
		}
	}
	return dst
}
