package stream

import (
	"cmp"
	"errors"
	"slices"

	"polyreme/logical/changes"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/xacts"
)

// Replication slots
//
// A slot says from where on a consumer needs the change stream. The first slot of a database makes these tables:
//
//	polyreme_slot     the slots
//	polyreme_stream   one row: bytes and xact as they were when chunks were last deleted, for when there is none
//	polyreme_change   chunks of records, by the LSN of the first; first is where the first one's transaction begins, commit_lsn is the LSN of the
//	                  last Commit or 0, and bytes are those of all records up to its end, which is what an LSN has more than an index;
//	                  xact is the next id that the applier gives (package xacts)
//	polyreme_decoded  definitions of tables (changes.Relation); until is the LSN from which on no record names one, or 0
//	polyreme_moving   old columns within one entry (Writer.Before)
const streamTables = `
CREATE TABLE polyreme_slot(name TEXT PRIMARY KEY, plugin TEXT NOT NULL, temporary INTEGER NOT NULL, confirmed INTEGER NOT NULL, lost INTEGER NOT NULL) STRICT;
CREATE TABLE polyreme_stream(bytes INTEGER NOT NULL, xact INTEGER NOT NULL) STRICT;
CREATE TABLE polyreme_change(lsn INTEGER PRIMARY KEY, first INTEGER NOT NULL, commit_lsn INTEGER NOT NULL, bytes INTEGER NOT NULL, xact INTEGER NOT NULL,
	records BLOB NOT NULL) STRICT;
CREATE TABLE polyreme_decoded(number INTEGER PRIMARY KEY, relation INTEGER NOT NULL, until INTEGER NOT NULL, definition BLOB NOT NULL) STRICT;
CREATE INDEX polyreme_decoded_until ON polyreme_decoded(until, relation);
CREATE TABLE polyreme_moving(place INTEGER PRIMARY KEY, old BLOB NOT NULL) STRICT;
INSERT INTO polyreme_stream VALUES (0, 0)`

// streamBytesSQL gives the bytes of all records so far.
const streamBytesSQL = "SELECT ifnull((SELECT bytes FROM polyreme_change ORDER BY lsn DESC LIMIT 1), (SELECT bytes FROM polyreme_stream))"

// ForgetSQL is for the copy of a database, which no consumer knows.
const ForgetSQL = `DROP TABLE IF EXISTS polyreme_slot; DROP TABLE IF EXISTS polyreme_stream; DROP TABLE IF EXISTS polyreme_change;
	DROP TABLE IF EXISTS polyreme_decoded; DROP TABLE IF EXISTS polyreme_moving; DROP TABLE IF EXISTS polyreme_annex`

const (
	// SlotsMax bounds those of a database.
	SlotsMax = 100
	// An entry deletes up to so many chunks, and so many bytes of them.
	trimmedChunksMax = 1 << 14
	trimmedBytesMax  = 8 << 20
)

// Slot is a replication slot.
type Slot struct {
	Name, Plugin string
	Temporary    bool
	Confirmed    changes.LSN // it needs the transactions that were committed here and later
	Lost         bool        // it has kept too much, and needs nothing any more
}

// state is what the applier knows of the stream.
type state struct {
	exists bool   // the file has its tables
	slots  []Slot // by name; replaced, never changed
	offset int64
	excess bool // it may have chunks that no slot needs
}

func (s *state) captures() bool {
	return slices.ContainsFunc(s.slots, func(slot Slot) bool { return !slot.Lost })
}

// Status is that of the stream in one state.
type Status struct {
	Slots    []Slot
	Position changes.LSN // all that is committed lies before it
	Bytes    int64       // of all records so far
	Captures bool        // writes give records
	Excess   bool        // raftlog.SlotTend has something to delete
}

// Slot returns the one with a name, or nil.
func (s *Status) Slot(name string) *Slot {
	if at := slotNamed(s.Slots, name); at >= 0 {
		return &s.Slots[at]
	}
	return nil
}

// Kept returns about how many bytes a slot keeps.
func (s *Status) Kept(slot *Slot) int64 {
	if slot.Lost {
		return 0
	}
	return int64(s.Position) - int64(slot.Confirmed)
}

func slotNamed(slots []Slot, name string) int {
	return slices.IndexFunc(slots, func(s Slot) bool { return s.Name == name })
}

// Status returns the present one, without its Position.
func (c *Writer) Status() Status {
	return Status{Slots: c.state.slots, Bytes: c.state.offset, Captures: c.state.captures(), Excess: c.state.excess}
}

// Load reads the state from the file.
func (c *Writer) Load(conn *sqlite.Conn, env *builtin.Env, ids *xacts.Writer) (err error) {
	*c = Writer{conn: conn, env: env, xacts: ids}
	if c.state.exists, err = conn.HasTable("polyreme_stream"); !c.state.exists {
		return err
	}
	if c.state.offset, err = conn.QueryInt64(streamBytesSQL); err != nil {
		return err
	}
	c.state.excess = true
	return c.loadSlots()
}

func (c *Writer) loadSlots() error {
	rows, err := c.conn.QueryRows("SELECT * FROM polyreme_slot")
	c.state.slots = nil
	for _, row := range rows {
		c.state.slots = append(c.state.slots, Slot{string(row[0].Bytes), string(row[1].Bytes), row[2].Bool(), changes.LSN(row[3].Int64()), row[4].Bool()})
	}
	slices.SortFunc(c.state.slots, func(a, b Slot) int { return cmp.Compare(a.Name, b.Name) })
	return err
}

// ErrNoSlot is the error for a slot that is not there.
func ErrNoSlot(name string) *pgerr.Error {
	return pgerr.New(pgerr.UndefinedObject, "replication slot \"%s\" does not exist", name)
}

// ErrSlotExists is the error for a name that is taken.
func ErrSlotExists(name string) *pgerr.Error {
	return pgerr.New(pgerr.DuplicateObject, "replication slot \"%s\" already exists", name)
}

// Slot is OpSlot.
func (c *Writer) Slot(s raftlog.Slot) (raftlog.Result, error) {
	at, name := slotNamed(c.state.slots, s.Name), types.TextValue(s.Name)
	err := c.Flush()
	switch {
	case err != nil:
	case s.Action == raftlog.SlotCreate && at >= 0:
		return raftlog.Result{Status: raftlog.Failed, Err: ErrSlotExists(s.Name)}, nil
	case s.Action == raftlog.SlotCreate && len(c.state.slots) >= SlotsMax:
		return raftlog.Result{Status: raftlog.Failed, Err: pgerr.New(pgerr.ConfigurationLimitExceeded, "all replication slots are in use").WithHint("Free one. A database may have %d.", SlotsMax)}, nil
	case s.Action == raftlog.SlotCreate:
		err = c.create(s)
	case s.Action == raftlog.SlotMessage:
		err = c.loneMessage(s)
	case s.Action == raftlog.SlotTend && !c.state.exists:
	case s.Action == raftlog.SlotTend:
		err = c.alter("UPDATE polyreme_slot SET lost = 1 WHERE confirmed < ?1", types.IntValue(c.lsn()-s.Number))
	case at < 0:
		return raftlog.Result{Status: raftlog.Failed, Err: ErrNoSlot(s.Name)}, nil
	case s.Action == raftlog.SlotDrop:
		err = c.alter("DELETE FROM polyreme_slot WHERE name = ?1", name)
	default:
		err = c.alter("UPDATE polyreme_slot SET confirmed = max(confirmed, ?2) WHERE name = ?1 AND NOT lost", name, types.IntValue(min(s.Number, c.lsn())))
	}
	return raftlog.Result{Status: raftlog.Applied, Number: uint64(c.lsn())}, err
}

func (c *Writer) create(s raftlog.Slot) error {
	conn := c.conn
	if !c.state.exists {
		if err := conn.Exec(streamTables); err != nil {
			return err
		}
		c.state.exists = true
	}
	return c.alter("INSERT INTO polyreme_slot VALUES (?1, ?2, ?3, ?4, 0)", types.TextValue(s.Name), types.TextValue(s.Text), types.BoolValue(s.Number != 0), types.IntValue(c.lsn()))
}

// loneMessage writes a message outside of any transaction. It is a chunk of its own, which counts as committed where it begins.
func (c *Writer) loneMessage(s raftlog.Slot) error {
	if !c.state.captures() {
		return nil
	}
	r := changes.Record{Kind: changes.Message, Prefix: s.Name, Content: []byte(s.Text)}
	c.first, c.records = c.lsn(), r.Append(c.records[:0])
	return c.write(c.first)
}

// alter runs a statement that changes slots, and deletes some of what they do not need any more.
func (c *Writer) alter(sql string, params ...types.Value) error {
	conn := c.conn
	if err := errors.Join(conn.Run(sql, params...), c.loadSlots()); err != nil {
		return err
	}
	needed := c.lsn()
	for _, s := range c.state.slots {
		if !s.Lost {
			needed = min(needed, int64(s.Confirmed))
		}
	}
	keep, err := firstNeeded(conn, needed)
	if err != nil {
		return err
	}
	bound, err := conn.QueryRow("SELECT min(?1, ifnull((SELECT lsn FROM polyreme_change ORDER BY lsn LIMIT 1 OFFSET ?2), ?1), ifnull((SELECT min(lsn) FROM polyreme_change) + ?3, ?1))",
		types.IntValue(keep), types.IntValue(trimmedChunksMax), types.IntValue(trimmedBytesMax))
	if err != nil {
		return err
	}
	c.state.excess = bound[0].Int64() < keep
	return errors.Join(conn.Run("UPDATE polyreme_stream SET bytes = ?1, xact = ?2", types.IntValue(c.state.offset), types.IntValue(c.xacts.Next())),
		conn.Run("DELETE FROM polyreme_change WHERE lsn < ?1", bound[0]), trimAnnexes(conn, bound[0]),
		conn.Run("DELETE FROM polyreme_decoded WHERE until BETWEEN 1 AND ?1 AND number < (SELECT max(number) FROM polyreme_decoded)", bound[0]))
}

// RetireDropped notes that no later record names the definitions of tables that are gone.
func (c *Writer) RetireDropped() error {
	if !c.state.exists {
		return nil
	}
	return c.conn.Run("UPDATE polyreme_decoded SET until = ?1 WHERE until = 0 AND relation NOT IN (SELECT oid FROM pg_class)", types.IntValue(c.lsn()))
}

// firstNeeded returns an LSN at which the chunks begin of the transactions that were committed at another LSN or later.
func firstNeeded(conn *sqlite.Conn, from int64) (int64, error) {
	chunk, err := conn.QueryRow("SELECT first, commit_lsn FROM polyreme_change WHERE lsn <= ?1 ORDER BY lsn DESC LIMIT 1", types.IntValue(from))
	if chunk != nil && (chunk[1].Int64() == 0 || chunk[1].Int64() >= from) {
		return chunk[0].Int64(), nil
	}
	return from, err
}
