package sqlfsm

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"

	"polyreme/logical/changes"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/treewriter"
)

// Writing the change stream (docs/decisions/0119)
//
// While the database has a slot, the tree writer tells the applier of each row that an entry changes, as SQLite's hook does up to format 7. The records
// gather in memory. The small transactions of one raft entry become one chunk of polyreme_change at its end. A large transaction has chunks of its
// own, which are written between two rows. These are in the entry's savepoint, and are undone with it.
//
// What DDL does to rows gives no records. A patch runs row by row then, without its graft. No table whose rows a transaction has changed is
// replaced as a whole: the proposer sees to that, under the condition that the database gets no slot meanwhile (raftlog.SlotsRelation).

// chunkBytes is the size from which on the records so far are written.
const chunkBytes = 64 << 10

// capture is the applier's part.
type capture struct {
	*applier
	stream streamState // as the file has it, but for the offset, which counts whole too
	whole  chunk       // the last transactions, which are not written yet

	tables    map[string]*capturedTable // by physical name; nil for one that gives no records
	suspended bool                      // an entry is only tried, runs again to explain its failure, or empties tables

	// Of the running entry:
	on      bool
	xid     int64          // 0 if it gets the next of xacts
	time    int64          // of its commit
	source  changes.Origin // that it is replayed from
	defines bool           // it changes the schema
	began   int64          // the offset
	first   int64          // the LSN of its first chunk; 0 before its first record
	records []byte         // that are not written yet
	halves  bool           // the operation deletes or inserts rows that only move (raftlog.Operation.Moves)
	moving  []byte         // the old columns of the row that such a statement has just deleted, or is about to insert again
	row     [2][]types.Value
}

// chunk is a row of polyreme_change.
type chunk struct {
	lsn, first, commit int64
	records            []byte
}

func (k *chunk) end() int64 { return k.lsn + int64(len(k.records)) }

// capturedTable is a table that gives records.
type capturedTable struct {
	*changes.Relation
	places []int // of its columns in a sqlite.Change; -1 is the rowid. It is nil before the first change.
}

// lsn is the place of the next chunk.
func (c *capture) lsn() int64 { return int64(c.where.index) + c.stream.offset }

// begin starts an entry.
func (c *capture) begin(e *raftlog.Entry) {
	c.on = !c.suspended && c.stream.captures()
	c.xid, c.defines, c.began, c.first, c.records, c.moving = e.Xact, e.ChangesSchema, c.stream.offset, 0, c.records[:0], nil
	c.time, c.source = c.applied.clock, changes.Origin{}
}

// suspend has no records written until resume is called.
func (c *capture) suspend() (resume func()) {
	if c == nil {
		return func() {}
	}
	was := c.suspended
	c.suspended = true
	return func() { c.suspended = was }
}

// wants tells whether the rows that an operation changes give records. There may be no capture.
func (c *capture) wants(op *raftlog.Operation) bool {
	return c != nil && c.on && !c.suspended && !(op.Sequences && c.defines)
}

// end follows the operations of an entry.
func (c *capture) end(applied bool) error {
	on := c.on
	switch c.on = false; {
	case on && !applied:
		c.stream.offset, c.tables = c.began, nil
	case on && c.first != 0:
		if c.add(&changes.Record{Kind: changes.Commit}); c.xid == 0 {
			c.xacts.Take()
		}
		commit := c.lsn() + int64(len(c.records)) - 1
		if c.first != c.lsn() || len(c.records) >= chunkBytes {
			return c.write(commit)
		}
		if len(c.whole.records) == 0 {
			c.whole.lsn, c.whole.first = c.first, c.first
		}
		c.whole.commit, c.whole.records = commit, append(c.whole.records, c.records...)
		c.stream.offset += int64(len(c.records))
	}
	return nil
}

// add appends a record of the running transaction.
func (c *capture) add(r *changes.Record) {
	if c.first == 0 {
		c.first = c.lsn()
		begin := changes.Record{Kind: changes.Begin, Transaction: changes.Transaction{Xid: uint32(cmp.Or(c.xid, c.xacts.Next())), Time: c.time, Origin: c.source}}
		c.records = begin.Append(c.records)
	}
	c.records = r.Append(c.records)
}

// write makes a chunk of the records so far. commit is the LSN of the transaction's last record if the chunk has that, else 0.
func (c *capture) write(commit int64) error {
	err := c.insert(&chunk{c.lsn(), c.first, commit, c.records})
	c.stream.offset += int64(len(c.records))
	if c.records = c.records[:0]; cap(c.records) > 4*chunkBytes {
		c.records = nil
	}
	return err
}

func (c *capture) insert(k *chunk) error {
	return c.run("INSERT INTO polyreme_change VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
		types.IntValue(k.lsn), types.IntValue(k.first), types.IntValue(k.commit), types.IntValue(k.end()-int64(c.where.index)),
		types.IntValue(c.xacts.Next()), types.BlobValue(k.records))
}

// run runs a statement of the state machine's own amid an operation.
func (c *capture) run(sql string, params ...types.Value) error {
	return c.writer.conn.Unmetered(func() error { return c.writer.conn.Run(sql, params...) })
}

// settle follows each proposal, outside of its savepoint. It writes the last transactions if no further one can join them.
func (c *capture) settle() error {
	if c.stream.captures() {
		if err := c.xacts.Refill(c.applied.clock); err != nil {
			return err
		}
	}
	if len(c.whole.records) < chunkBytes && c.whole.end() == c.lsn() {
		return nil
	}
	return c.flush()
}

// flush writes the last transactions, at the latest at the end of their raft entry.
func (c *capture) flush() error {
	if len(c.whole.records) == 0 {
		return nil
	}
	err := c.insert(&c.whole)
	c.whole.records = c.whole.records[:0]
	return err
}

// watch has the rows that a statement changes captured, after the hook that is set has seen them.
func (c *capture) watch(stmt *sqlite.Stmt, op *raftlog.Operation) error {
	for _, a := range stmt.Accesses() {
		if a.Write {
			if _, err := c.table(a.Table); err != nil {
				return err
			}
		}
	}
	c.halves = op.Moves
	others := c.writer.conn.ChangeHook()
	c.writer.conn.SetChangeHook(func(change *sqlite.Change) {
		if others != nil {
			others(change)
		}
		if t := c.tables[string(change.Table)]; t != nil {
			c.change(t, change)
		}
	})
	return nil
}

// table returns how the changes of a table are captured, nil if they are not. It gives a new definition its row.
func (c *capture) table(name string) (t *capturedTable, err error) {
	t, known := c.tables[name]
	oid, ofUser := userTable(name)
	functions, _ := c.writer.env.Catalog.(*catalog.Functions)
	if known || !ofUser || functions == nil {
		return t, nil
	}
	err = c.writer.conn.Unmetered(func() (err error) {
		if r := changes.Describe(functions.Current(), oid); r != nil {
			t = &capturedTable{Relation: r}
			r.Number, err = c.number(r)
		}
		return err
	})
	if c.tables == nil {
		c.tables = map[string]*capturedTable{}
	}
	c.tables[name] = t
	return t, err
}

// number returns that of a table's definition. The one before it is needed only for the records so far.
func (c *capture) number(r *changes.Relation) (int64, error) {
	conn, oid := c.writer.conn, types.IntValue(int64(r.OID))
	definition, err := json.Marshal(r)
	if err != nil {
		return 0, err
	}
	last, err := conn.QueryRow("SELECT number, definition FROM polyreme_decoded WHERE relation = ?1 AND until = 0", oid)
	if err != nil {
		return 0, err
	} else if last != nil && bytes.Equal(last[1].Bytes, definition) {
		return last[0].Int64(), nil
	}
	if err := conn.Run("UPDATE polyreme_decoded SET until = ?2 WHERE relation = ?1 AND until = 0", oid, types.IntValue(c.lsn()+int64(len(c.records)))); err != nil {
		return 0, err
	}
	err = conn.Run("INSERT INTO polyreme_decoded VALUES (NULL, ?1, 0, ?2)", oid, types.BlobValue(definition))
	return conn.LastInsertRowID(), err
}

// addRow adds the record of a row that the tree writer changes.
func (c *capture) addRow(t *capturedTable, row *treewriter.Change) error {
	if len(c.records) >= chunkBytes {
		if err := c.write(0); err != nil {
			return err
		}
	}
	for i := len(t.places); i < len(t.Columns); i++ {
		place := slices.Index(row.Table.Columns, catalog.ColumnPhysical(t.Columns[i].Num))
		if place == row.Table.RowID {
			place = -1
		}
		t.places = append(t.places, place)
	}
	var old, new []types.Value
	if row.Old != nil {
		c.row[0] = t.read(c.row[0][:0], func(place int) types.Value { return row.Old[place] }, row.OldRowID, row.New == nil)
		old = c.row[0]
	}
	if row.New != nil {
		c.row[1] = t.read(c.row[1][:0], func(place int) types.Value { return row.New[place] }, row.NewRowID, false)
		new = c.row[1]
	}
	r := t.RowRecord(old, new)
	c.add(&r)
	return nil
}

// change is the hook's part.
func (c *capture) change(t *capturedTable, change *sqlite.Change) {
	if t.places == nil {
		t.findPlaces(change.Layout())
	}
	r := changes.Record{Kind: changes.Update, Relation: t.Relation}
	if change.Op != sqlite.Insert {
		c.row[0] = t.read(c.row[0][:0], change.Old, change.OldRowID, true)
		r.Old = c.row[0]
	}
	if change.Op != sqlite.Delete {
		c.row[1] = t.read(c.row[1][:0], change.New, change.NewRowID, false)
		r.New = c.row[1]
	}
	switch {
	case c.halves && change.Op == sqlite.Delete:
		c.moving = raftlog.AppendValues([]byte{0}, r.Old) // it is never empty
		return
	case c.halves && c.moving != nil:
		r.Old = make([]types.Value, len(t.Columns))
		if _, err := raftlog.DecodeValues(c.moving[1:], r.Old); err != nil {
			c.writer.conn.FailLater(err)
		}
		c.moving = nil
	case change.Op == sqlite.Insert:
		r.Kind = changes.Insert
	case change.Op == sqlite.Delete:
		r.Kind = changes.Delete
	}
	if r.Old != nil && !t.NeedsOld(r.Old, r.New) {
		r.Old = nil
	}
	c.add(&r)
}

func (t *capturedTable) findPlaces(l sqlite.Layout) {
	t.places = make([]int, len(t.Columns))
	for i, column := range t.Columns {
		if at := slices.Index(l.Columns, catalog.ColumnPhysical(column.Num)); at == l.RowID {
			t.places[i] = -1
		} else {
			t.places[i] = l.Places[at]
		}
	}
}

// read appends the columns of a row. With onlyKey those outside of the replica identity are NULL.
func (t *capturedTable) read(row []types.Value, column func(place int) types.Value, rowid int64, onlyKey bool) []types.Value {
	if row == nil {
		row = []types.Value{} // a table may have no columns
	}
	for i, place := range t.places {
		switch {
		case onlyKey && !t.Columns[i].Key:
			row = append(row, types.Value{})
		case place < 0:
			row = append(row, types.IntValue(rowid))
		default:
			row = append(row, column(place))
		}
	}
	return row
}

// before comes before each run of an operation's statement. Rows that have gone in order to come again wait in polyreme_moving, because
// all that a statement moves go before the first of them comes.
func (c *capture) before(op *raftlog.Operation) error {
	if len(c.records) >= chunkBytes {
		if err := c.write(0); err != nil {
			return err
		}
	}
	if !op.Moves || op.Verb == 0 {
		return nil
	}
	return c.writer.conn.Unmetered(func() error {
		old, err := c.writer.conn.QueryRow("SELECT place, old FROM polyreme_moving ORDER BY place LIMIT 1")
		if old == nil {
			return err
		}
		c.moving = old[1].Bytes
		return c.writer.conn.Run("DELETE FROM polyreme_moving WHERE place = ?1", old[0])
	})
}

// after follows each run of an operation's statement.
func (c *capture) after() error {
	old := c.moving
	if c.moving = nil; old == nil {
		return nil
	}
	return c.run("INSERT INTO polyreme_moving VALUES (NULL, ?1)", types.BlobValue(old))
}

// truncate adds the record of an OpClearTables. There may be no capture.
func (c *capture) truncate(op *raftlog.Operation) error {
	if !c.wants(&raftlog.Operation{}) { // it is no DDL, even if it restarts sequences
		return nil
	}
	r := changes.Record{Kind: changes.Truncate, Restarts: op.Sequences}
	for _, name := range textsOf(op.Params) {
		if t, err := c.table(name); err != nil {
			return err
		} else if t != nil {
			r.Relations = append(r.Relations, t.Relation)
		}
	}
	if r.Relations != nil {
		c.add(&r)
	}
	return nil
}

// message is OpMessage. There may be no capture.
func (c *capture) message(op *raftlog.Operation) error {
	if len(op.Params) != 2 || !c.wants(op) {
		return nil
	}
	c.add(&changes.Record{Kind: changes.Message, Transactional: true, Prefix: string(op.Params[0].Bytes), Content: op.Params[1].Bytes})
	return nil
}

// Message is the operation that puts a message into the stream, with its transaction.
func Message(prefix string, content []byte) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpMessage, Params: []types.Value{types.TextValue(prefix), types.BlobValue(content)}}
}
