package changeset

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/writebuffer"
)

// encoder turns the records of the buffer into operations. Neighbours of one kind become the sets of one operation.
type encoder struct {
	set *Set
	// wanted tells whether the records about a table are encoded.
	wanted func(table uint32) bool
	// take is given each operation, with values of its own.
	take func(op raftlog.Operation, k *kind) error

	// lasting has the tables whose provisional rowids are fixed already, and numberings all others.
	lasting    map[*writebuffer.Table]func(int64) int64
	numberings map[*writebuffer.Table]*numbering

	// op is the operation that takes the next row of its kind. It has so many bytes, and automatic tells that apply numbers its rows.
	op        raftlog.Operation
	kind      *kind
	bytes     int64
	automatic bool
	// left has the rowid and the hash of a row that moves, until its next version comes.
	left [2]types.Value
	// memory is ready for the bytes of values.
	memory []byte
}

// operationBytes is the size from which on an operation takes no more rows.
const operationBytes = 32 << 10

func (s *Set) newEncoder(wanted func(table uint32) bool, take func(raftlog.Operation, *kind) error) *encoder {
	e := &encoder{set: s, wanted: wanted, take: take}
	if s.provisional == nil {
		return e
	}
	e.lasting, e.numberings = map[*writebuffer.Table]func(int64) int64{}, map[*writebuffer.Table]*numbering{}
	for _, st := range s.Statements {
		for _, b := range st.Built {
			if !b.Tracked {
				e.lasting[b.Rows] = s.Lasting(b.Rows, b.Last)
			}
		}
	}
	return e
}

// encode goes through a part of the buffer.
func (e *encoder) encode(from, to writebuffer.Seq) error {
	if from == to || e.set.Replaced != nil && !slices.ContainsFunc(e.set.kinds, e.wants) {
		return nil
	}
	err := e.set.Rows.Scan(from, to, func(v *writebuffer.Version) error {
		if v.Tag == 0 {
			return nil
		}
		switch k := &e.set.kinds[v.Tag-1]; {
		case k != e.kind && !e.wants(*k):
			return nil
		case k.change == nil:
			return e.note(k, v.Note)
		default:
			return e.row(k, v)
		}
	})
	if err != nil {
		return err
	}
	return e.flush()
}

func (e *encoder) wants(k kind) bool {
	if k.change != nil {
		return e.wanted(k.change.Relation)
	}
	return k.assertion == nil
}

func (e *encoder) note(k *kind, note []byte) error {
	var op raftlog.Operation
	if err := e.flush(); err != nil {
		return err
	}
	if err := new(raftlog.Decoder).Operation(slices.Clone(note), &op); err != nil {
		return err
	}
	return e.take(op, k)
}

func (e *encoder) row(k *kind, v *writebuffer.Version) error {
	key, automatic := e.keyOf(k, v)
	if k.change.Moves && v.Deleted() {
		e.left = [2]types.Value{key, e.hashOf(v)}
		return nil
	}
	if k != e.kind || automatic != e.automatic {
		if err := e.flush(); err != nil {
			return err
		}
		e.op, e.kind, e.automatic = e.operationOf(k, automatic), k, automatic
	}
	if v.Found() {
		e.op.Params = append(e.op.Params, key, e.hashOf(v))
	} else if k.change.Action == raftlog.Update {
		e.op.Params = append(e.op.Params, e.left[:]...)
	} else if len(e.op.Change.New) > len(k.fields) {
		e.op.Params = append(e.op.Params, key)
	}
	return e.addFields(v, k.fields)
}

// hashOf returns the condition on the old row of a version. After Set.Restamp the hashes of the transaction's own rows are out of date. Such a row needs
// none, since the same entry has just written it.
func (e *encoder) hashOf(v *writebuffer.Version) types.Value {
	if e.set.restamped && v.OverOwn() {
		return types.Value{}
	}
	return types.IntValue(v.Hash)
}

// keyOf returns what the log knows a row by. For a row that apply numbers, that is its place among the new rows. In format 7 it is NULL at first,
// and then its distance from the last row.
func (e *encoder) keyOf(k *kind, v *writebuffer.Version) (key types.Value, automatic bool) {
	if !k.numbers {
		return types.IntValue(v.RowID), false
	}
	if rowid, numbered := e.logged(k.rows, v.RowID); !numbered || e.set.writesTrees() {
		return types.IntValue(rowid), numbered
	}
	n := e.numberings[k.rows]
	if n == nil {
		n = new(numbering)
		e.numberings[k.rows] = n
	}
	if !v.Found() {
		n.insert(v.RowID)
		return key, true
	}
	if key = types.IntValue(n.distance(v.RowID)); v.Deleted() {
		n.delete(v.RowID)
	}
	return key, true
}

// logged returns the rowid that format 8 has for a row of a table which numbers its rows (raftlog.RowChange.Numbered).
func (e *encoder) logged(rows *writebuffer.Table, rowid int64) (_ int64, numbered bool) {
	p := e.set.provisional[rows]
	if !p.has(rowid) {
		return rowid, false
	} else if lasting := e.lasting[rows]; lasting != nil {
		return lasting(rowid), false
	}
	return rowid - p.first + 1, true
}

func (s *Set) writesTrees() bool { return s.Format.Has(raftlog.TreeWrites) }

func (e *encoder) operationOf(k *kind, automatic bool) raftlog.Operation {
	change := *k.change
	if e.set.writesTrees() {
		if change.Numbered = automatic; k.numbers && change.Action == raftlog.Insert {
			change.New = append([]string{catalog.RowIDColumn}, change.New...)
		}
		return e.set.Session.Operations.Write(change)
	}
	if change.Action != raftlog.Insert {
		change.FromLast = automatic
	} else if k.numbers && (!automatic || len(change.New) == 0) { // SQL cannot insert no column, and numbers a NULL.
		change.New = append([]string{catalog.RowIDColumn}, change.New...)
	}
	return e.set.Session.Operations.Operation(change)
}

// addFields ends a set of the open operation with some fields of a version.
func (e *encoder) addFields(v *writebuffer.Version, fields []int) error {
	first := len(e.op.Params)
	for _, field := range fields {
		value, err := v.Value(field)
		if err != nil {
			return err
		}
		e.op.Params = append(e.op.Params, e.own(value))
	}
	e.op.Sets++
	if e.bytes += descriptor.RecordBytes(e.op.Params[first:]); e.bytes < operationBytes {
		return nil
	}
	return e.flush()
}

// own gives a value memory of its own.
func (e *encoder) own(v types.Value) types.Value {
	if n := len(v.Bytes); n > 0 {
		if len(e.memory) < n {
			e.memory = make([]byte, max(n, int(e.bytes)))
		}
		copy(e.memory, v.Bytes)
		v.Bytes, e.memory = e.memory[:n:n], e.memory[n:]
	}
	return v
}

// flush ends the open operation. The next row of its kind begins another.
func (e *encoder) flush() error {
	op := e.op
	if op.Sets == 0 {
		return nil
	}
	if e.op.Params = nil; e.bytes >= operationBytes {
		e.op.Params = make([]types.Value, 0, len(op.Params))
	}
	e.op.Sets, e.bytes = 0, 0
	return e.take(op, e.kind)
}

// rewritten completes the operation by which a statement stores the rows of a table that it has made anew.
func (e *encoder) rewritten(st *Statement, op raftlog.Operation) error {
	r := st.Rewritten[slices.IndexFunc(st.Rewritten, func(r Rewritten) bool { return ddl.Rewritten(r.Table.Relation) == op.Table })]
	if !e.wanted(r.Table.Relation.OID) {
		return nil
	}
	if e.set.writesTrees() {
		change := raftlog.RowChange{Relation: r.Table.Relation.OID, Tree: op.Table, New: r.Table.Names}
		if r.Table.RowID == descriptor.None {
			change.New = append([]string{catalog.RowIDColumn}, change.New...)
		}
		op = e.set.Session.Operations.Write(change)
	}
	e.op, e.kind = op, &kind{settings: st.Settings}
	fields := r.Rows.Fields(r.Table.Names)
	err := r.Rows.Scan(0, st.at, func(v *writebuffer.Version) error {
		if r.Table.RowID == descriptor.None {
			e.op.Params = append(e.op.Params, types.IntValue(v.RowID))
		}
		return e.addFields(v, fields)
	})
	if err != nil {
		return err
	}
	return e.flush()
}

// RowChanges gives take those of some tables in order, with the settings that they were made under. The keys of AddKeys follow, with nil.
func (s *Set) RowChanges(tables []uint32, take func(*raftlog.Operation, *settings.State) error) error {
	return s.newEncoder(func(table uint32) bool { return slices.Contains(tables, table) }, func(op raftlog.Operation, k *kind) error {
		if !op.ChangesRows() {
			return nil
		}
		return take(&op, k.settings)
	}).encode(0, s.Rows.End())
}
