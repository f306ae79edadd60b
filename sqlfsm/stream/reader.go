package stream

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"

	"polyreme/logical/changes"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Reader reads the stream for a slot. It keeps no state pinned, so a slow consumer holds up no checkpoint.
type Reader struct {
	slot        string
	from        changes.LSN // at or after which the wanted transactions are committed
	next        int64       // the LSN of the next chunk; 0 before the first is found
	within      bool        // the transaction of the last chunk goes on
	transaction changes.Transaction
	relations   map[int64]*changes.Relation

	// Reached is a place before which all transactions have been read whole.
	Reached changes.LSN
	// CaughtUp tells that the last Read has come to the end of the stream.
	CaughtUp bool
}

const (
	readBytesMax = 256 << 10 // of the chunks of one Read, but for the last
	relationsMax = 4096      // that a Reader remembers
)

// ErrSlotLost is the error for a slot that has kept too much.
func ErrSlotLost(name string) *pgerr.Error {
	return pgerr.New(pgerr.ObjectNotInPrerequisiteState, "can no longer get changes from replication slot \"%s\"", name).
		WithDetail("This slot has been invalidated because it exceeded the maximum reserved size.").
		WithHint("Drop the slot, and copy the data anew. max_slot_wal_keep_size is the limit.")
}

// NewReader returns one for the transactions that were committed at an LSN or later, as far as the slot needs them.
func NewReader(slot *Slot, from changes.LSN) *Reader {
	from = max(from, slot.Confirmed)
	return &Reader{slot: slot.Name, from: from, Reached: from, relations: map[int64]*changes.Relation{}}
}

// Position returns the LSN before which all lies that the state at an index has, and after which all that it lacks. The connection sees that state.
func Position(conn *sqlite.Conn, index raftlog.Index) (changes.LSN, error) {
	var offset int64
	exists, err := conn.HasTable("polyreme_stream")
	if exists {
		offset, err = conn.QueryInt64(streamBytesSQL)
	}
	return changes.LSN(int64(index) + offset), err
}

// Read returns the next records of such a state. There may be none.
func (c *Reader) Read(conn *sqlite.Conn, index raftlog.Index) (records []changes.Record, err error) {
	end, err := Position(conn, index)
	if err != nil {
		return nil, err
	} else if end < c.from { // The first wanted transaction may yet begin before from.
		c.CaughtUp = true
		return nil, nil
	}
	if records, err = c.read(conn); c.CaughtUp && err == nil {
		c.Reached = max(c.Reached, end)
	}
	return records, err
}

func (c *Reader) read(conn *sqlite.Conn) (records []changes.Record, err error) {
	switch slot, err := conn.QueryRow("SELECT lost FROM polyreme_slot WHERE name = ?1", types.TextValue(c.slot)); {
	case err != nil:
		return nil, err
	case slot == nil:
		return nil, ErrNoSlot(c.slot)
	case slot[0].Bool():
		return nil, ErrSlotLost(c.slot)
	}
	if c.next == 0 {
		if c.next, err = firstNeeded(conn, int64(c.from)); err != nil {
			return nil, err
		}
	}
	chunks, err := conn.Prepare("SELECT lsn, commit_lsn, records FROM polyreme_change WHERE lsn >= ?1 ORDER BY lsn")
	if err != nil {
		return nil, err
	}
	defer chunks.Release()
	if err := chunks.BindInt64(1, c.next); err != nil {
		return nil, err
	}
	for size := 0; size < readBytesMax; {
		more, err := chunks.Step()
		if c.CaughtUp = !more; err != nil || !more {
			return records, err
		}
		lsn, commit, data := chunks.ColumnInt64(0), chunks.ColumnInt64(1), bytes.Clone(chunks.ColumnBytes(2))
		if c.within && lsn > c.next {
			return c.readAnnex(conn, records)
		}
		if records, err = c.decode(conn, records, lsn, data, nil); err != nil {
			return nil, err
		}
		c.within = commit == 0
		if size, c.next = size+len(data), lsn+int64(len(data)); commit != 0 {
			c.Reached = max(c.Reached, changes.LSN(c.next))
		}
	}
	return records, nil
}

// readAnnex appends the records of the next chunk, which is in an annex.
func (c *Reader) readAnnex(conn *sqlite.Conn, records []changes.Record) ([]changes.Record, error) {
	data, numbers, err := annexedChunk(conn, c.next)
	if err != nil {
		return nil, err
	}
	records, err = c.decode(conn, records, c.next, data, numbers)
	c.next += int64(len(data))
	return records, err
}

// decode appends the records of a chunk, but for those of transactions that were committed too early. numbers are those of an annex, or nil.
func (c *Reader) decode(conn *sqlite.Conn, records []changes.Record, lsn int64, data []byte, numbers map[int64]int64) (_ []changes.Record, err error) {
	find := func(number int64) (*changes.Relation, error) {
		return c.relation(conn, cmp.Or(numbers[number], number))
	}
	first := len(records) // of the records that lack their Transaction
	complete := func() {
		for i := first; i < len(records); i++ {
			records[i].Transaction = c.transaction
		}
		if c.transaction.Commit < c.from {
			records = records[:first]
		}
		first = len(records)
	}
	for rest := data; len(rest) > 0; {
		r, after, err := changes.Decode(rest, find)
		if err != nil {
			return nil, err
		}
		r.LSN, rest = changes.LSN(lsn+int64(len(data)-len(rest))), after
		switch records = append(records, r); {
		case r.Kind == changes.Begin:
			c.transaction = r.Transaction
		case r.Kind == changes.Commit:
			c.transaction.Commit = r.LSN
			complete()
		case r.Kind == changes.Message && !r.Transactional:
			first++
		}
	}
	if first < len(records) && c.transaction.Commit == 0 {
		c.transaction.Commit, err = commitAfter(conn, lsn)
	}
	complete()
	return records, err
}

// commitAfter returns the LSN of the last record of the transaction that goes on after a chunk.
func commitAfter(conn *sqlite.Conn, chunk int64) (changes.LSN, error) {
	last, err := conn.QueryRow("SELECT commit_lsn FROM polyreme_change WHERE lsn > ?1 AND commit_lsn <> 0 ORDER BY lsn LIMIT 1", types.IntValue(chunk))
	if last == nil {
		return 0, cmp.Or(err, fmt.Errorf("%w: a transaction of the change stream has no end", raftlog.ErrCorrupt))
	}
	return changes.LSN(last[0].Int64()), nil
}

func (c *Reader) relation(conn *sqlite.Conn, number int64) (*changes.Relation, error) {
	if r := c.relations[number]; r != nil {
		return r, nil
	}
	row, err := conn.QueryRow("SELECT definition FROM polyreme_decoded WHERE number = ?1", types.IntValue(number))
	if row == nil {
		return nil, cmp.Or(err, fmt.Errorf("%w: the change stream lacks the definition of a table", raftlog.ErrCorrupt))
	}
	if len(c.relations) >= relationsMax {
		clear(c.relations)
	}
	r := &changes.Relation{Number: number}
	c.relations[number] = r
	return r, json.Unmarshal(row[0].Bytes, r)
}
