package writebuffer

import (
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
)

// Version is all that the transaction has done to one row up to some moment.
type Version struct {
	Table *Table
	RowID int64
	// Replaces tells that a stored row has the rowid. Hash is that of the stored row then.
	Replaces bool
	Hash     int64
	// Deleted tells that there is no row now. Otherwise Given marks those of the Fields that count. The others have their stored values.
	Deleted bool
	Given   []bool
	Fields  []types.Value
}

// A record of the log is a header of these values, and then the number and the value of each field that is given.
const (
	headerTable = iota
	headerRowID
	headerReplaces
	headerHash
	headerDeleted
	headerValues
)

// errDamaged is for a record that the buffer cannot have written.
var errDamaged = pgerr.New(pgerr.DataCorrupted, "a temporary file with the changes of the transaction is damaged").
	WithHint("Run the transaction again, and check the disk of this node.")

func (v *Version) appendTo(record []byte) []byte {
	record = raftlog.AppendValues(record, []types.Value{
		headerTable: types.IntValue(int64(v.Table.number)), headerRowID: types.IntValue(v.RowID),
		headerReplaces: types.BoolValue(v.Replaces), headerHash: types.IntValue(v.Hash), headerDeleted: types.BoolValue(v.Deleted),
	})
	for i, given := range v.Given {
		if given {
			record = raftlog.AppendValues(record, []types.Value{types.IntValue(int64(i)), v.Fields[i]})
		}
	}
	return record
}

// reset makes the version that of a row to which nothing has been done.
func (v *Version) reset(t *Table, rowid int64) {
	n := len(t.fields)
	*v = Version{Table: t, RowID: rowid, Given: slices.Grow(v.Given[:0], n)[:n], Fields: slices.Grow(v.Fields[:0], n)[:n]}
	clear(v.Given)
	clear(v.Fields)
}

// decode is the inverse of appendTo. The fields share memory with the record.
func (v *Version) decode(record []byte, tables []*Table) error {
	var header [headerValues]types.Value
	record, err := raftlog.DecodeValues(record, header[:])
	if err != nil || uint64(header[headerTable].Int64()) >= uint64(len(tables)) {
		return errDamaged
	}
	v.reset(tables[header[headerTable].Int64()], header[headerRowID].Int64())
	v.Replaces, v.Hash, v.Deleted = header[headerReplaces].Bool(), header[headerHash].Int64(), header[headerDeleted].Bool()
	for len(record) > 0 {
		var field [2]types.Value
		if record, err = raftlog.DecodeValues(record, field[:]); err != nil || uint64(field[0].Int64()) >= uint64(len(v.Fields)) {
			return errDamaged
		}
		v.Given[field[0].Int64()], v.Fields[field[0].Int64()] = true, field[1]
	}
	return nil
}

// versionReader reads versions from the log.
type versionReader struct {
	buffer  *Buffer
	log     *spill.Reader
	version Version
}

// readAhead is how much of the log is read at once. Mostly rows are read in the order in which they were written.
const readAhead = 2 << 10

func (b *Buffer) newReader() *versionReader {
	return &versionReader{buffer: b, log: b.log.NewReader(0, readAhead)}
}

// read returns a version, which is valid until the next call.
func (r *versionReader) read(at seq) (*Version, error) {
	if at != r.next() {
		r.log.MoveTo(int64(at))
	}
	record, _, err := r.log.Next()
	if err != nil {
		return nil, err
	}
	return &r.version, r.version.decode(record, r.buffer.tables)
}

// next is the sequence number after the last version that was read.
func (r *versionReader) next() seq { return seq(r.log.Place()) }
