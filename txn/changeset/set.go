package changeset

import (
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/stream"
	"polyreme/txn/plans"
	"polyreme/txn/writebuffer"
)

// Set is what one transaction has changed.
type Set struct {
	Session *Session
	// Rows has those of replicated tables. It is nil before the first.
	Rows       *writebuffer.Buffer
	Statements []*Statement
	// Expected are the searches that the log makes before all changes.
	Expected []Expectation
	// Wrote has the tables whose rows the transaction may have changed, and Made the relations that it has created. A rollback leaves both.
	Wrote, Made map[uint32]bool
	// Unlisted are the locks that COMMIT takes in the place of those of very many keys.
	Unlisted []locks.Item
	// Format is the one that COMMIT makes the operations for.
	Format raftlog.Version
	// GuessesRowIDs gives new rows the rowids that follow the stored ones. If others take these first, the entry is refused.
	GuessesRowIDs bool
	// Replaced is nil unless COMMIT has sent tables ahead.
	Replaced *Replaced

	// footprint is that of all statements. A rollback leaves it. settled tells that Settle was called.
	footprint catalog.Footprint
	settled   bool
	// restamped tells that Restamp was called.
	restamped bool
	// unclaimed has the tables of SkipClaims. A rollback leaves them.
	unclaimed map[uint32]bool
	// notified has channels and payloads in turn.
	notified []types.Value
	// sent has the same notifications, so that each is kept once.
	sent map[sqlfsm.Notification]bool
	counters
	tallies tallies
	// kinds says what each tag of the buffer means. Tag 0 is for records that the log does not get.
	kinds []kind
	tags  map[kindKey]writebuffer.Tag
	// provisional has the ranges of such rowids.
	provisional map[*writebuffer.Table]*provisional
	// numbered is how many statements have got a number. No number is given twice, since random values depend on it.
	numbered int
}

// Session is what the transactions of one session share.
type Session struct {
	NewBuffer func(local bool) *writebuffer.Buffer
	// Local has the rows of local temporary tables. It is nil while there are none.
	Local      *writebuffer.Buffer
	Operations raftlog.RowChanges
}

// counters are the numbers that a rollback takes back.
type counters struct {
	messages, notifiedBytes int
	expectedBytes           int64
}

// Expectation is a search that must find in the log what it has found on the state of the transaction, without its changes.
type Expectation struct {
	raftlog.Operation
	Plan   *plans.Plan
	Tables []uint32
}

// Close drops the rows.
func (s *Set) Close() { s.Rows.Close() }

// Buffer returns the one that takes the rows of a table.
func (s *Set) Buffer(table *catalog.Relation) *writebuffer.Buffer {
	own := &s.Rows
	if table.IsLocal() {
		own = &s.Session.Local
	}
	if *own == nil {
		*own = s.Session.NewBuffer(table.IsLocal())
	}
	return *own
}

// Table returns what the buffers have of a table, or nil.
func (s *Set) Table(table *catalog.Relation) *writebuffer.Table {
	if table.IsLocal() {
		return s.Session.Local.Table(table.Physical)
	}
	return s.Rows.Table(table.Physical)
}

// Mark is how far a Set was.
type Mark struct {
	rows, local                    writebuffer.View
	statements, expected, notified int
	counters
	// tallies is how many there were, and outer is tallies.open of before.
	tallies, outer int
}

// Mark returns the present one. Marks are released or rolled back to in the reverse order.
func (s *Set) Mark() Mark {
	m := Mark{s.Rows.View(), s.Session.Local.View(), len(s.Statements), len(s.Expected), len(s.notified), s.counters, len(s.tallies.list), s.tallies.open}
	s.tallies.open = m.tallies
	return m
}

// Release ends a mark, and keeps what was done since.
func (s *Set) Release(m Mark) {
	m.rows.Release()
	m.local.Release()
	s.tallies.join(m.outer, m.tallies)
}

// Before tells whether one of two views, of Rows and of the local rows, may have changes from after the mark.
func (m Mark) Before(rows, local writebuffer.View) bool {
	return m.rows.End() < rows.End() || m.local.End() < local.End()
}

// RollbackTo undoes what was done since a mark, which stays. With keepsReads the expectations stay, too.
func (s *Set) RollbackTo(m Mark, keepsReads bool) {
	s.Rows.RollbackTo(m.rows)
	for _, p := range s.provisional { // in any order: each for itself
		p.undone = p.undone || p.since >= m.rows.End()
	}
	s.Session.Local.RollbackTo(m.local)
	for pair := range slices.Chunk(s.notified[m.notified:], 2) {
		delete(s.sent, sqlfsm.Notification{Channel: string(pair[0].Bytes), Payload: string(pair[1].Bytes)})
	}
	s.Statements, s.notified, s.tallies.list = slices.Clip(s.Statements[:m.statements]), s.notified[:m.notified], s.tallies.list[:m.tallies]
	if !keepsReads {
		s.Expected, s.counters = s.Expected[:m.expected], m.counters
		return
	}
	s.messages, s.notifiedBytes = m.messages, m.notifiedBytes
	for _, x := range s.Expected[m.expected:] {
		s.Use(x.Plan, x.Tables)
	}
}

// WrittenSince returns the relations whose rows or definitions have changed since a mark. Some may come several times.
func (s *Set) WrittenSince(m Mark) (relations []uint32) {
	for _, t := range s.tallies.list[m.tallies:] {
		if t.Rows() > 0 {
			relations = append(relations, t.Table.OID)
		}
	}
	for _, st := range s.Statements[m.statements:] {
		relations = slices.Concat(relations, st.Tables, st.Plan.Changes)
	}
	return relations
}

// Renewed tells whether a table was created, emptied or rewritten since a mark.
func (s *Set) Renewed(m Mark, table *catalog.Relation) bool {
	now := s.Table(table)
	return now.Created() && now != m.rows.Table(table.Physical) && now != m.local.Table(table.Physical)
}

// MayWrite notes that the transaction may change rows of some tables.
func (s *Set) MayWrite(relations ...uint32) {
	for _, relation := range relations {
		s.Wrote = with(s.Wrote, relation)
	}
}

func with[K comparable](set map[K]bool, member K) map[K]bool {
	if set == nil {
		set = map[K]bool{}
	}
	set[member] = true
	return set
}

// Expect adds an expectation.
func (s *Set) Expect(x Expectation) {
	const fixedBytes = 512
	s.Expected = append(s.Expected, x)
	s.expectedBytes += fixedBytes + types.Footprint(x.Params)
	s.Use(x.Plan, x.Tables)
}

// ExpectedBytes is about the memory of all expectations.
func (s *Set) ExpectedBytes() int64 { return s.expectedBytes }

// Notify adds a notification, unless the set has it already or the log would refuse so many.
func (s *Set) Notify(channel, payload string) error {
	n := sqlfsm.Notification{Channel: channel, Payload: payload}
	if s.sent[n] {
		return nil
	} else if err := sqlfsm.CheckNotified(s.notifiedBytes + n.Bytes()); err != nil {
		return err
	}
	if s.sent == nil {
		s.sent = map[sqlfsm.Notification]bool{}
	}
	s.sent[n], s.notifiedBytes = true, s.notifiedBytes+n.Bytes()
	s.notified = append(s.notified, types.TextValue(channel), types.TextValue(payload))
	return nil
}

// Emit adds a message for logical decoding, at this place among the rows.
func (s *Set) Emit(prefix string, content []byte) error {
	s.messages++
	return s.note(new(stream.Message(prefix, content)))
}

// Emits tells whether there is such a message.
func (s *Set) Emits() bool { return s.messages > 0 }

func (s *Set) note(op *raftlog.Operation) error {
	return s.Buffer(nil).Note(s.tagOf(kindKey{}, kind{}), raftlog.AppendOperation(nil, op))
}

// Writes tells whether anything but local relations has changed. A transaction that only read saw one state, and has nothing to validate.
func (s *Set) Writes() bool {
	return len(s.Statements)+len(s.notified)+s.messages > 0 ||
		slices.ContainsFunc(s.tallies.list, func(t Tally) bool { return t.Rows() > 0 && !t.Table.IsLocal() })
}

// Notifies tells whether there is a notification.
func (s *Set) Notifies() bool { return len(s.notified) > 0 }

// Written are the tables whose rows change, but for temporary ones. They are sorted.
func (s *Set) Written() (tables []uint32) {
	for _, t := range s.tallies.list {
		if t.Rows() > 0 && !t.Table.IsTemporary() {
			tables = append(tables, t.Table.OID)
		}
	}
	for _, st := range s.Statements {
		if !st.Plan.Temporary {
			tables = append(tables, st.Tables...)
		}
	}
	slices.Sort(tables)
	return slices.Compact(tables)
}

// Existing are those of some tables that others know.
func (s *Set) Existing(tables []uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(tables), func(table uint32) bool { return s.Made[table] })
}
