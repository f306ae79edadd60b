// Package changes is the format of a database's change stream: what committed transactions have done to rows, in the order of their commits.
// The state machine writes it into the database's own file while the database has a replication slot (sqlfsm/stream), so it is the same on
// every node and survives all that the data survive. Package plugins turns it into what consumers read.
//
// # Places
//
// An LSN is the index of an entry of the log plus the bytes of all records that the database has ever had. So LSNs ascend, each record has
// its own, and the distance of two is nearly the size of what lies between them.
//
// # Records
//
// A record is its kind, one byte, and then values as raftlog.AppendValue writes them:
//
//	Begin      the transaction's id, the time of its commit; the id of its origin or 0, and unless that is 0 its name and LSN
//	Insert     the number of a Relation; its columns
//	Update     the number of a Relation; whether old columns follow; these; the new ones
//	u          an Update that leaves long values alone; after its new columns a BLOB has a 1 for each of these, which are NULL there
//	Delete     the number of a Relation; whether old columns follow; these
//	Truncate   whether it restarts sequences; how many Relations; their numbers
//	Message    whether it is a part of a transaction; prefix; content
//	Commit     nothing
//
// Columns are in their storage forms. Old columns that are no part of the replica identity are NULL.
package changes

import (
	"fmt"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// LSN is a place in the stream.
type LSN uint64

// String is the text of a pg_lsn.
func (l LSN) String() string { return fmt.Sprintf("%X/%X", uint32(l>>32), uint32(l)) }

// ParseLSN is the inverse of String.
func ParseLSN(text string) (LSN, error) {
	v, err := types.ParseText(types.PgLSNOID, -1, []byte(text), nil)
	return LSN(types.LSNOf(v)), err
}

// Value is the pg_lsn.
func (l LSN) Value() types.Value { return types.LSNValue(uint64(l)) }

// Kind is what a record says. The letters are those of the file, and of pgoutput's messages.
type Kind byte

// The kinds.
const (
	Begin    Kind = 'B'
	Insert   Kind = 'I'
	Update   Kind = 'U'
	Delete   Kind = 'D'
	Truncate Kind = 'T'
	Message  Kind = 'M'
	Commit   Kind = 'C'

	sparseUpdate Kind = 'u' // Only the file has it.
)

// Transaction is what all records of one know of it.
type Transaction struct {
	Xid    uint32
	Time   int64 // of its commit, in microseconds since 2000-01-01
	Commit LSN   // of its last record
	Origin Origin
}

// Origin is the replication origin from which a transaction was replayed. It is zero for one that began here.
type Origin struct {
	ID   uint32
	Name string
	LSN  LSN // of the transaction there
}

// End is the first place after the transaction.
func (t *Transaction) End() LSN { return t.Commit + 1 }

// Record is one step of a transaction, or a message outside of any.
type Record struct {
	Kind Kind
	LSN  LSN
	// Transaction is zero for a message outside of any. Only Begin has its Xid, Time and Origin in the file, and none has its Commit.
	Transaction Transaction

	Relation *Relation     // of Insert, Update and Delete
	Old, New []types.Value // nil where the record has none
	// Unchanged is nil, or has a 1 for each long value that an Update leaves alone. New has such a value only if Old has it too.
	Unchanged []byte

	Relations []*Relation // of Truncate
	Restarts  bool

	Transactional bool // of Message
	Prefix        string
	Content       []byte
}

// Append appends the encoding of a record.
func (r *Record) Append(b []byte) []byte {
	number := func(n int64) { b = raftlog.AppendValue(b, types.IntValue(n)) }
	flag := func(set bool) { b = raftlog.AppendValue(b, types.BoolValue(set)) }
	if b = append(b, byte(r.Kind)); r.Unchanged != nil {
		b[len(b)-1] = byte(sparseUpdate)
	}
	switch r.Kind {
	case Begin:
		number(int64(r.Transaction.Xid))
		number(r.Transaction.Time)
		o := &r.Transaction.Origin
		if number(int64(o.ID)); o.ID != 0 {
			b = raftlog.AppendValue(b, types.TextValue(o.Name))
			number(int64(o.LSN))
		}
	case Insert, Update, Delete:
		if number(r.Relation.Number); r.Kind != Insert {
			flag(r.Old != nil)
		}
		b = raftlog.AppendValues(raftlog.AppendValues(b, r.Old), r.New)
		if r.Unchanged != nil {
			b = raftlog.AppendValue(b, types.BlobValue(r.Unchanged))
		}
	case Truncate:
		flag(r.Restarts)
		number(int64(len(r.Relations)))
		for _, relation := range r.Relations {
			number(relation.Number)
		}
	case Message:
		flag(r.Transactional)
		b = raftlog.AppendValues(b, []types.Value{types.TextValue(r.Prefix), types.BlobValue(r.Content)})
	}
	return b
}

// decoder reads the values of a record. After an error it gives NULLs and empty Relations.
type decoder struct {
	rest []byte
	find func(number int64) (*Relation, error)
	err  error
}

func (d *decoder) values(n int) []types.Value {
	values := make([]types.Value, n)
	if d.err == nil {
		d.rest, d.err = raftlog.DecodeValues(d.rest, values)
	}
	return values
}

func (d *decoder) value() types.Value { return d.values(1)[0] }

func (d *decoder) relation() (r *Relation) {
	if number := d.value(); d.err == nil {
		r, d.err = d.find(number.Int64())
	}
	if d.err != nil {
		return &Relation{}
	}
	return r
}

// Decode reads the first record of some bytes, which must not be empty, and returns the bytes after it. Its values alias b.
// find returns the Relation with a number.
func Decode(b []byte, find func(number int64) (*Relation, error)) (r Record, rest []byte, err error) {
	d := decoder{rest: b[1:], find: find}
	switch r.Kind = Kind(b[0]); r.Kind {
	case Begin:
		r.Transaction = Transaction{Xid: uint32(d.value().Int64()), Time: d.value().Int64()}
		if id := d.value().Int64(); id != 0 {
			r.Transaction.Origin = Origin{uint32(id), string(d.value().Bytes), LSN(d.value().Int64())}
		}
	case Insert, Update, Delete, sparseUpdate:
		if r.Relation = d.relation(); r.Kind != Insert && d.value().Bool() {
			r.Old = d.values(len(r.Relation.Columns))
		}
		if r.Kind != Delete {
			r.New = d.values(len(r.Relation.Columns))
		}
		if r.Kind == sparseUpdate {
			r.Kind, r.Unchanged = Update, d.value().Bytes
			r.takeUnchanged()
		}
	case Truncate:
		r.Restarts = d.value().Bool()
		for n := d.value().Int64(); n > 0 && d.err == nil; n-- {
			r.Relations = append(r.Relations, d.relation())
		}
	case Message:
		r.Transactional, r.Prefix, r.Content = d.value().Bool(), string(d.value().Bytes), d.value().Bytes
	case Commit:
	default:
		d.err = fmt.Errorf("%w: a record of the change stream has the kind %d", raftlog.ErrCorrupt, r.Kind)
	}
	return r, d.rest, d.err
}
