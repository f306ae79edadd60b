package sqlfsm

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// sequences serves nextval and its family on one connection. As in PostgreSQL
// a value once drawn is never given again, whatever becomes of the transaction:
// values are drawn in memory and written to polyreme_sequence by flush, outside
// every savepoint.
//
// The definitions are the rows of pg_sequence. Operations that write
// polyreme_sequence or pg_sequence by themselves belong to entries that change
// the schema, around which the state in memory is flushed and forgotten.
type sequences struct {
	conn  *sqlite.Conn
	known map[uint32]*sequence
	dirty []uint32
	given []raftlog.Draw // since begin, the last of each sequence, whatever was forgotten
	named uint32         // the sequence of the last nextval since begin
	trail []step         // since mark
	moves uint64         // by other means than nextval
	// flushed, if not nil, gets the value of each sequence that flush writes.
	flushed map[uint32]int64

	// ahead has the values that the entry brings: nextval gives them before others.
	ahead map[uint32][]int64

	before     []raftlog.Draw // what the session drew before the transaction
	beforeLast uint32         // of lastval, 0 for none
}

// step is what a sequence was before it moved.
type step struct {
	sequence *sequence
	value    int64
	called   bool
}

// sequence is the definition and the state of a sequence.
type sequence struct {
	oid uint32
	Counter
	value  int64
	called bool // value was given out
	dirty  bool
}

var _ builtin.Sequences = (*sequences)(nil)

func newSequences(conn *sqlite.Conn) *sequences {
	return &sequences{conn: conn, known: make(map[uint32]*sequence)}
}

// forget makes the next call read the tables again. Call flush before, unless
// the values drawn are to be undone.
func (q *sequences) forget() {
	clear(q.known)
	q.dirty = q.dirty[:0]
	q.trail = q.trail[:0]
}

// storeSequence writes the state of a sequence.
const storeSequence = "UPDATE polyreme_sequence SET last_value = ?2, is_called = ?3 WHERE oid = ?1"

// state is the parameters of storeSequence.
func (s *sequence) state() []types.Value {
	return []types.Value{types.IntValue(int64(s.oid)), types.IntValue(s.value), types.BoolValue(s.called)}
}

// giveBack is OpReturnValues.
func (q *sequences) giveBack(params []types.Value) error {
	if len(params) != 3 {
		return pgerr.New(pgerr.ProtocolViolation, "no values to give back")
	}
	s, err := q.get(uint32(params[0].Int64()))
	if pgerr.Code(err) == pgerr.UndefinedTable {
		return nil // it was dropped
	}
	if err == nil && s.called && s.value == params[1].Int64() {
		q.move(s, params[2].Int64(), true)
	}
	return err
}

// flush writes the state of the sequences that moved.
func (q *sequences) flush() error {
	if len(q.dirty) == 0 {
		return nil
	}
	slices.Sort(q.dirty)
	for _, oid := range q.dirty {
		s := q.known[oid]
		if err := q.conn.Run(storeSequence, s.state()...); err != nil {
			return err
		}
		if s.dirty = false; q.flushed != nil {
			q.flushed[oid] = s.value
		}
	}
	q.dirty = q.dirty[:0]
	return nil
}

// NextValue is nextval.
func (q *sequences) NextValue(oid uint32) (int64, error) {
	s, err := q.get(oid)
	if err != nil {
		return 0, err
	}
	if list := q.ahead[oid]; len(list) > 0 { // The value was drawn before, through the log.
		q.ahead[oid], q.named = list[1:], oid
		q.draw(s, list[0])
		return list[0], nil
	}
	next := s.value
	if s.called {
		if next, err = s.After(s.value, q.nameOf(oid)); err != nil {
			return 0, err
		}
	}
	q.move(s, next, true)
	q.draw(s, next)
	q.named = oid
	return next, nil
}

// CurrentValue is currval within the transaction.
func (q *sequences) CurrentValue(oid uint32) (int64, error) {
	if _, err := q.get(oid); err != nil {
		return 0, err
	}
	for _, drawn := range [...][]raftlog.Draw{q.given, q.before} {
		for i := range drawn {
			if drawn[i].Sequence == oid {
				return drawn[i].Value, nil
			}
		}
	}
	return 0, pgerr.New(pgerr.ObjectNotInPrerequisiteState, `currval of sequence "%s" is not yet defined in this session`, q.name(oid))
}

// LastValue is lastval within the transaction.
func (q *sequences) LastValue() (int64, error) {
	last := cmp.Or(q.named, q.beforeLast)
	if last == 0 {
		return 0, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "lastval is not yet defined in this session")
	}
	return q.CurrentValue(last)
}

// SetValue is setval.
func (q *sequences) SetValue(oid uint32, value int64, called bool) error {
	s, err := q.get(oid)
	if err != nil {
		return err
	}
	if err := s.Check(value, q.nameOf(oid)); err != nil {
		return err
	}
	if list := q.ahead[oid]; len(list) > 0 { // the transaction has set it before, through the log
		q.ahead[oid] = list[1:]
	} else {
		q.move(s, value, called)
		q.moves++
	}
	if called {
		q.draw(s, value)
	}
	return nil
}

// draw makes value the current one of s.
func (q *sequences) draw(s *sequence, value int64) {
	for i := range q.given {
		if q.given[i].Sequence == s.oid {
			q.given[i].Value = value
			return
		}
	}
	q.given = append(q.given, raftlog.Draw{Sequence: s.oid, Value: value})
}

// draws returns what the entry's result says of sequences.
func (q *sequences) draws() ([]raftlog.Draw, uint32) {
	return slices.Clone(q.given), q.named
}

// move changes the state of a sequence.
func (q *sequences) move(s *sequence, value int64, called bool) {
	q.trail = append(q.trail, step{s, s.value, s.called})
	s.value, s.called = value, called
	if !s.dirty {
		s.dirty = true
		q.dirty = append(q.dirty, s.oid)
	}
}

// begin starts a transaction: currval and lastval know its own draws, and what
// remember says.
func (q *sequences) begin() {
	q.given, q.named = q.given[:0], 0
	q.before, q.beforeLast, q.ahead = nil, 0, nil
}

// remember tells what an entry brings of the session that it comes from.
func (q *sequences) remember(e *raftlog.Entry) {
	q.before, q.beforeLast, q.ahead = e.Drawn, e.LastDrawn, e.Values
}

// mark is the place to which rewind goes back.
func (q *sequences) mark() { q.trail = q.trail[:0] }

// rewind takes all sequences back to where they were at mark, so that what was
// run since draws the same values again. restore puts them to where they are
// now.
func (q *sequences) rewind() (restore func()) {
	now := make([]step, 0, len(q.trail))
	for _, t := range q.trail {
		now = append(now, step{t.sequence, t.sequence.value, t.sequence.called})
	}
	for _, t := range slices.Backward(q.trail) {
		t.sequence.value, t.sequence.called = t.value, t.called
	}
	return func() {
		// A sequence that moves only now goes back to where it was at first.
		for _, t := range slices.Backward(q.trail) {
			t.sequence.value, t.sequence.called = t.value, t.called
		}
		for _, t := range now {
			t.sequence.value, t.sequence.called = t.value, t.called
		}
	}
}

// get returns the state of a sequence.
func (q *sequences) get(oid uint32) (*sequence, error) {
	if s := q.known[oid]; s != nil {
		return s, nil
	}
	stmt, err := q.conn.Prepare("SELECT d.seqincrement, d.seqmin, d.seqmax, d.seqcycle, s.last_value, s.is_called" +
		" FROM polyreme_sequence s JOIN pg_sequence d ON d.seqrelid = s.oid WHERE s.oid = ?1")
	if err != nil {
		return nil, err
	}
	defer stmt.Release()
	if err := stmt.BindInt64(1, int64(oid)); err != nil {
		return nil, err
	}
	row, err := stmt.Step()
	if err != nil {
		return nil, err
	}
	if !row {
		return nil, pgerr.New(pgerr.UndefinedTable, "could not open relation with OID %d", oid)
	}
	s := &sequence{
		Counter: Counter{Increment: stmt.ColumnInt64(0), Min: stmt.ColumnInt64(1), Max: stmt.ColumnInt64(2), Cycle: stmt.ColumnInt64(3) != 0},
		oid:     oid, value: stmt.ColumnInt64(4), called: stmt.ColumnInt64(5) != 0,
	}
	q.known[oid] = s
	return s, nil
}

func (q *sequences) nameOf(oid uint32) func() string { return func() string { return q.name(oid) } }

// name is the sequence's name for a message.
func (q *sequences) name(oid uint32) string {
	stmt, err := q.conn.Prepare("SELECT relname FROM pg_class WHERE oid = ?1")
	if err != nil {
		return ""
	}
	defer stmt.Release()
	if err := stmt.BindInt64(1, int64(oid)); err != nil {
		return ""
	}
	if row, err := stmt.Step(); err != nil || !row {
		return ""
	}
	return string(stmt.ColumnBytes(0))
}

// Sequence returns the state of a sequence.
func (r *Reader) Sequence(oid uint32) (value int64, called bool, err error) {
	s, err := newSequences(r.Conn).get(oid)
	if err != nil {
		return 0, false, r.Err(err)
	}
	return s.value, s.called, nil
}

// SequenceAt returns the operation that gives a sequence a state.
func SequenceAt(oid uint32, value int64, called bool) raftlog.Operation {
	set := catalog.SetSequence(oid, value, called)
	return raftlog.Operation{Kind: raftlog.OpEdit, Edit: set.Rows, Params: set.Params, Sequences: true}
}

var errMalformedDraw = pgerr.New(pgerr.ProtocolViolation, "an operation on a sequence is malformed")

// Draw returns the operation that draws so many values of a sequence.
func Draw(oid uint32, count int64) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpDraw, Params: []types.Value{types.IntValue(int64(oid)), types.IntValue(count)}}
}

// draw is OpDraw.
func (a *applier) draw(op *raftlog.Operation) (err error) {
	const valuesMax = 1 << 22
	if len(op.Params) != 2 || op.Params[1].Int64() > valuesMax {
		return errMalformedDraw
	}
	trees, rows := a.executor.trees, &a.executor.statements[op.Statement].Rows
	for range op.Params[1].Int64() {
		if trees.Drawn, err = a.sequences.NextValue(uint32(op.Params[0].Int64())); err != nil {
			return err
		}
		if op.Returns {
			rows.Columns = 1
			rows.Append([]types.Value{types.IntValue(trees.Drawn)})
		}
	}
	return nil
}

// setValue is OpSetValue.
func (a *applier) setValue(op *raftlog.Operation) error {
	if len(op.Params) != 3 {
		return errMalformedDraw
	}
	return a.sequences.SetValue(uint32(op.Params[0].Int64()), op.Params[1].Int64(), op.Params[2].Bool())
}
