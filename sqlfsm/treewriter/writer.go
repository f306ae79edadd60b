package treewriter

import (
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// ErrRefused tells that others have done something which does not go together with the entry.
var ErrRefused = pgerr.New(pgerr.SerializationFailure, "could not serialize access due to concurrent update")

var errMalformed = pgerr.New(pgerr.ProtocolViolation, "a write does not fit the definition of its table")

// Observer learns what a Writer does.
type Observer interface {
	// Row comes before a row changes. It may write to other trees.
	Row(*Change) error
	// Wrote follows so many changes of a table. The postings of an inverted index are a table, too.
	Wrote(table string, rows int64)
	// Searched is told of each table on which the verdict about a foreign key depends.
	Searched(table string)
}

// Change is what happens to one row. It is valid for the call.
type Change struct {
	Table *sqlite.DeclaredTable
	// Old and New have a value for each of the table's columns. An insertion has no Old, and a deletion no New.
	Old, New []types.Value
	// OldRowID and NewRowID are equal unless an update moves the row.
	OldRowID, NewRowID int64
}

// Writer writes to the trees of one connection.
type Writer struct {
	// Unchecked tells that foreign keys do not count for the next rows.
	Unchecked bool
	// Drawn is the value that raftlog.RowChange.Drawn adds.
	Drawn int64

	conn     *sqlite.Conn
	hash     func([]types.Value) int64
	observer Observer
	trees    sqlite.Editing
	schema   schema

	// The state of the running entry.
	rowids RowIDs
	// waiting has the indexes with changes that are not written yet, and memory has the values of these and of the new doubts.
	waiting []*index
	memory  arena
	// twins and doubts are what may turn out to violate a unique or a foreign key.
	twins  []twin
	doubts []doubts
	// unsettled tells that something was written since the last Settle.
	unsettled bool

	// Memory for one row.
	change           Change
	old, new, picked []types.Value
	record           []byte
}

// New returns a Writer. hash computes raftlog.RowXXH3.
func New(conn *sqlite.Conn, hash func([]types.Value) int64, observer Observer) *Writer {
	return &Writer{conn: conn, hash: hash, observer: observer}
}

// Begin starts an entry. It forgets what is left of one that has failed.
func (w *Writer) Begin() {
	for _, ix := range w.waiting {
		ix.changes = nil
	}
	w.waiting, w.twins, w.doubts, w.unsettled = w.waiting[:0], nil, nil, false
	w.rowids.reset()
	w.memory.reset()
}

// ForgetSchema has to follow a rollback of DDL, after which a schema cookie can come to mean another schema.
func (w *Writer) ForgetSchema() { w.schema = schema{} }

// editing runs a step that uses the trees.
func (w *Writer) editing(step func() error) error {
	defer w.trees.End()
	cookie, err := w.trees.Begin(w.conn)
	if err != nil {
		return err
	}
	if w.schema.conn == nil || w.schema.cookie != cookie {
		w.schema = newSchema(w.conn, cookie)
	}
	return step()
}

// Write applies a raftlog.OpWrite.
func (w *Writer) Write(op *raftlog.Operation) error {
	if op.Sets < 1 || len(op.Params) < op.Sets || len(op.Params)%op.Sets != 0 {
		return errMalformed
	}
	w.unsettled = true
	return w.editing(func() error {
		if op.Change.Keys {
			return w.writeKeys(op)
		}
		return w.writeRows(op)
	})
}

// Settle writes the keys that wait. It has to come before anything else reads the trees or changes their definitions.
func (w *Writer) Settle() error {
	if !w.unsettled {
		return nil
	}
	if w.unsettled = false; len(w.waiting)+len(w.doubts) == 0 {
		return nil
	}
	return w.editing(w.settle)
}

// waitingBytesMax bounds the memory of the changes that wait.
const waitingBytesMax = 24 << 20

// makeRoom comes between two rows or keys.
func (w *Writer) makeRoom() error {
	if w.memory.used < waitingBytesMax {
		return nil
	}
	return w.settle()
}

func (w *Writer) settle() error {
	for _, ix := range w.waiting {
		if err := w.flush(ix); err != nil {
			return err
		}
	}
	w.waiting = w.waiting[:0]
	defer w.memory.reset()
	return w.clearDoubts()
}

// Check returns ErrRefused if the changes so far violate a unique or a foreign key.
func (w *Writer) Check() error {
	if w.unsettled = false; len(w.waiting)+len(w.doubts)+len(w.twins) == 0 {
		return nil
	}
	return w.editing(func() error {
		if err := w.settle(); err != nil {
			return err
		} else if len(w.doubts) > 0 {
			return ErrRefused
		}
		return w.checkTwins()
	})
}

// End ends an entry.
func (w *Writer) End() error {
	if err := w.Check(); err != nil || len(w.rowids.marks) == 0 {
		return err
	}
	return w.editing(w.storeMarks)
}

// put stores the record of some values.
func (w *Writer) put(k *sqlite.Editor, values []types.Value) error {
	w.record = sqlite.Record(w.record[:0], values)
	return w.putRecord(k)
}

func (w *Writer) putRecord(k *sqlite.Editor) error {
	const keptBytesMax = 1 << 20
	record := w.record
	if cap(record) > keptBytesMax {
		w.record = nil
	}
	return k.Put(record)
}

// pick returns some values of a row. They are valid until the next call.
func (w *Writer) pick(row []types.Value, places []int) []types.Value {
	w.picked = w.picked[:0]
	for _, place := range places {
		w.picked = append(w.picked, row[place])
	}
	return w.picked
}
