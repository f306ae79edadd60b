package stream

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"

	"polyreme/logical/changes"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/treewriter"
	"polyreme/sqlfsm/xacts"
)

// chunkBytes is the size from which on the records so far are written.
const chunkBytes = 64 << 10

// Writer writes the stream for the applier.
type Writer struct {
	conn  *sqlite.Conn
	env   *builtin.Env // with the catalog of the applier
	xacts *xacts.Writer
	// index and clock are those of the running raft entry.
	index raftlog.Index
	clock int64

	state state // as the file has it, but for the offset, which counts whole too
	whole chunk // the last transactions, which are not written yet

	tables    map[string]*Table // by physical name; nil for one that gives no records
	suspended bool              // an entry is only tried, runs again to explain its failure, or empties tables

	// Of the running entry:
	on      bool
	annexed bool           // its records have come ahead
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

// Table is a table that gives records.
type Table struct {
	*changes.Relation
	places []int // of its columns in a sqlite.Change; -1 is the rowid. It is nil before the first change.
}

// At begins a raft entry.
func (c *Writer) At(index raftlog.Index, clock int64) { c.index, c.clock = index, clock }

// ForgetTables follows a change of the schema.
func (c *Writer) ForgetTables() { c.tables = nil }

// lsn is the place of the next chunk.
func (c *Writer) lsn() int64 { return int64(c.index) + c.state.offset }

// Begin starts an entry.
func (c *Writer) Begin(e *raftlog.Entry) {
	c.on, c.annexed = !c.suspended && c.state.captures(), false
	c.xid, c.defines, c.began, c.first, c.records, c.moving = e.Xact, e.ChangesSchema, c.state.offset, 0, c.records[:0], nil
	c.time, c.source = c.clock, changes.Origin{}
}

// Suspend has no records written until resume is called.
func (c *Writer) Suspend() (resume func()) {
	if c == nil {
		return func() {}
	}
	was := c.suspended
	c.suspended = true
	return func() { c.suspended = was }
}

// Wants tells whether the rows that an operation changes give records. It takes nil.
func (c *Writer) Wants(op *raftlog.Operation) bool {
	return c.isOn() && !c.annexed && !(op.Sequences && c.defines)
}

func (c *Writer) isOn() bool { return c != nil && c.on && !c.suspended }

// End follows the operations of an entry.
func (c *Writer) End(applied bool) error {
	on := c.on
	switch c.on = false; {
	case on && !applied:
		c.state.offset, c.tables = c.began, nil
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
		c.state.offset += int64(len(c.records))
	}
	return nil
}

// add appends a record of the running transaction.
func (c *Writer) add(r *changes.Record) {
	c.beginOnce()
	c.records = r.Append(c.records)
}

// beginOnce appends the first record of the running transaction, unless it has one.
func (c *Writer) beginOnce() {
	if c.first == 0 {
		c.first = c.lsn()
		begin := changes.Record{Kind: changes.Begin, Transaction: changes.Transaction{Xid: uint32(cmp.Or(c.xid, c.xacts.Next())), Time: c.time, Origin: c.source}}
		c.records = begin.Append(c.records)
	}
}

// write makes a chunk of the records so far. commit is the LSN of the transaction's last record if the chunk has that, else 0.
func (c *Writer) write(commit int64) error {
	err := c.insert(&chunk{c.lsn(), c.first, commit, c.records})
	c.state.offset += int64(len(c.records))
	if c.records = c.records[:0]; cap(c.records) > 4*chunkBytes {
		c.records = nil
	}
	return err
}

func (c *Writer) insert(k *chunk) error {
	return c.run("INSERT INTO polyreme_change VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
		types.IntValue(k.lsn), types.IntValue(k.first), types.IntValue(k.commit), types.IntValue(k.end()-int64(c.index)),
		types.IntValue(c.xacts.Next()), types.BlobValue(k.records))
}

// run runs a statement of the state machine's own amid an operation.
func (c *Writer) run(sql string, params ...types.Value) error {
	return c.conn.Unmetered(func() error { return c.conn.Run(sql, params...) })
}

// Settle follows each proposal, outside of its savepoint. It writes the last transactions if no further one can join them.
func (c *Writer) Settle() error {
	if c.state.captures() {
		if err := c.xacts.Refill(c.clock); err != nil {
			return err
		}
	}
	if len(c.whole.records) < chunkBytes && c.whole.end() == c.lsn() {
		return nil
	}
	return c.Flush()
}

// Flush writes the last transactions, at the latest at the end of their raft entry.
func (c *Writer) Flush() error {
	if len(c.whole.records) == 0 {
		return nil
	}
	err := c.insert(&c.whole)
	c.whole.records = c.whole.records[:0]
	return err
}

// Table returns how the changes of a table are captured, nil if they are not. It gives a new definition its row.
func (c *Writer) Table(name string) (t *Table, err error) {
	t, known := c.tables[name]
	oid, ofUser := catalog.TableOID(name)
	functions, _ := c.env.Catalog.(*catalog.Functions)
	if known || !ofUser || functions == nil {
		return t, nil
	}
	err = c.conn.Unmetered(func() (err error) {
		if r := changes.Describe(functions.Current(), oid); r != nil {
			t = &Table{Relation: r}
			r.Number, err = c.number(r)
		}
		return err
	})
	if c.tables == nil {
		c.tables = map[string]*Table{}
	}
	c.tables[name] = t
	return t, err
}

// number returns that of a table's definition. The one before it is needed only for the records so far.
func (c *Writer) number(r *changes.Relation) (int64, error) {
	conn, oid := c.conn, types.IntValue(int64(r.OID))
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

// AddRow adds the record of a row that the tree writer changes.
func (c *Writer) AddRow(t *Table, row *treewriter.Change) error {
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

// read appends the columns of a row. With onlyKey those outside of the replica identity are NULL.
func (t *Table) read(row []types.Value, column func(place int) types.Value, rowid int64, onlyKey bool) []types.Value {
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

// Truncate adds the record of an OpClearTables. It takes nil.
func (c *Writer) Truncate(op *raftlog.Operation) error {
	if !c.isOn() { // it is no DDL, even if it restarts sequences
		return nil
	}
	r := changes.Record{Kind: changes.Truncate, Restarts: op.Sequences}
	for _, name := range op.Params {
		if t, err := c.Table(string(name.Bytes)); err != nil {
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

// Message is OpMessage. It takes nil.
func (c *Writer) Message(op *raftlog.Operation) error {
	if len(op.Params) != 2 || !c.Wants(op) {
		return nil
	}
	c.add(MessageRecord(op))
	return nil
}

// MessageRecord returns the record of an operation that Message has made.
func MessageRecord(op *raftlog.Operation) *changes.Record {
	return &changes.Record{Kind: changes.Message, Transactional: true, Prefix: string(op.Params[0].Bytes), Content: op.Params[1].Bytes}
}

// Message is the operation that puts a message into the stream, with its transaction.
func Message(prefix string, content []byte) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpMessage, Params: []types.Value{types.TextValue(prefix), types.BlobValue(content)}}
}
