package publisher

import (
	"bytes"
	"encoding/binary"
	"errors"

	"polyreme/logical/changes"
)

// The messages of pgoutput in version 1 of its protocol.
// https://www.postgresql.org/docs/15/protocol-logicalrep-message-formats.html

// The kinds of messages besides those of package changes.
const (
	Keepalive changes.Kind = 'k'
	Origin    changes.Kind = 'O' // The transaction was replayed at the publisher, too.
	Defines   changes.Kind = 'R'
)

// Message is one of the stream. Its tuples are valid until the next is read.
type Message struct {
	Kind changes.Kind
	// LSN is where the transaction commits for Begin, and its end for Commit. Before that of a Keepalive all transactions have been sent.
	LSN  changes.LSN
	Time int64 // of the commit

	Table    uint32    // of Defines, Insert, Update and Delete: the publisher's OID
	Relation *Relation // of Defines
	Old, New []Datum   // nil where the change has none

	Tables   []uint32 // of Truncate
	Restarts bool
}

// Relation is what the changes of a table consist of.
type Relation struct {
	Name
	Columns  []string
	Identity []bool // of each column: whether it identifies the row
	Full     bool   // REPLICA IDENTITY FULL
}

// Datum is a column of a tuple.
type Datum struct {
	Form  byte
	Bytes []byte // nil for Null and Unchanged
}

// The forms.
const (
	Null      = 'n'
	Unchanged = 'u' // a large value that an UPDATE has left alone
	Text      = 't'
	Binary    = 'b'
)

var errMalformed = errors.New("a message is malformed")

// decoder reads the fields of a message. Beyond its end it gives zeros.
type decoder struct {
	rest   []byte
	broken bool
}

func (d *decoder) take(n int) []byte {
	if n < 0 || n > len(d.rest) {
		d.rest, d.broken = nil, true
		return make([]byte, 8)
	}
	taken := d.rest[:n:n]
	d.rest = d.rest[n:]
	return taken
}

func (d *decoder) byte() byte       { return d.take(1)[0] }
func (d *decoder) count() int       { return int(binary.BigEndian.Uint16(d.take(2))) }
func (d *decoder) uint32() uint32   { return binary.BigEndian.Uint32(d.take(4)) }
func (d *decoder) int64() int64     { return int64(binary.BigEndian.Uint64(d.take(8))) }
func (d *decoder) lsn() changes.LSN { return changes.LSN(d.int64()) }

func (d *decoder) string() string {
	text := string(d.take(bytes.IndexByte(d.rest, 0)))
	d.take(1)
	return text
}

func (d *decoder) tuple() []Datum {
	tuple := make([]Datum, min(d.count(), len(d.rest)+1))
	for i := range tuple {
		switch tuple[i].Form = d.byte(); tuple[i].Form {
		case Text, Binary:
			tuple[i].Bytes = d.take(int(int32(d.uint32())))
		case Null, Unchanged:
		default:
			d.broken = true
		}
	}
	return tuple
}

func (d *decoder) relation() *Relation {
	r := &Relation{Name: Name{d.string(), d.string()}, Full: d.byte() == 'f'}
	if r.Schema == "" {
		r.Schema = "pg_catalog"
	}
	for n := d.count(); n > 0 && !d.broken; n-- {
		r.Identity = append(r.Identity, d.byte()&1 != 0)
		r.Columns = append(r.Columns, d.string())
		d.take(8) // The type and its modifier do not matter: a value is read as the type of the column here.
	}
	return r
}

// decode reads a message of pgoutput.
func decode(data []byte) (m Message, err error) {
	d := &decoder{rest: data}
	switch m.Kind = changes.Kind(d.byte()); m.Kind {
	case changes.Begin:
		m.LSN, m.Time = d.lsn(), d.int64()
	case changes.Commit:
		d.take(1 + 8)
		m.LSN, m.Time = d.lsn(), d.int64()
	case Defines:
		m.Table, m.Relation = d.uint32(), d.relation()
	case changes.Insert, changes.Update, changes.Delete:
		m.Table = d.uint32()
		which := d.byte()
		if m.Kind != changes.Insert && (which == 'K' || which == 'O') {
			if m.Old = d.tuple(); m.Kind == changes.Delete {
				break
			}
			which = d.byte()
		}
		m.New = d.tuple()
		d.broken = d.broken || which != 'N' || m.Kind == changes.Delete
	case changes.Truncate:
		n := d.uint32()
		for m.Restarts = d.byte()&2 != 0; n > 0 && !d.broken; n-- {
			m.Tables = append(m.Tables, d.uint32())
		}
	case Origin, changes.Message, 'Y': // The last one names a type.
	default:
		d.broken = true
	}
	if d.broken {
		return m, errMalformed
	}
	return m, nil
}
