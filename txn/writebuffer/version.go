package writebuffer

import (
	"cmp"
	"encoding/binary"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
)

// Tag is a number that a record keeps for its writer.
type Tag uint32

// Version is all that the transaction has done to one row up to some moment. Without a Table it stands for a note.
type Version struct {
	Table *Table
	Tag   Tag
	RowID int64
	// Hash is that of the row before the last change, unless that was an insertion.
	Hash int64
	Note []byte

	// previous is the version before it, unless it is the first.
	seq, previous Seq
	flags         flags
	// cells has the fields by their numbers in the table.
	cells []cell
	// bytes is the size of the record.
	bytes int
}

// flags are the first byte of a record. Then come its tag, the number of its table, its rowid, its hash, its previous version, and the cells that are given.
type flags uint8

const (
	isNote    flags = 1 << iota
	isDeleted       // There is no row now.
	isWhole         // The row has no field of a stored one.
	isFound         // The change had an old row, and the record has its hash.
	isFirst         // The buffer has no earlier version of the row.
	isOverOwn       // Change.OverOwn
)

// cell is a field of a version. A long value is not in the cell, but has so many bytes at a place of Buffer.long.
type cell struct {
	given       bool
	value       types.Value
	long, place int64
}

// longBytes is the size from which on a value counts as long.
const longBytes = 1 << 10

// errDamaged is for a record that the buffer cannot have written.
var errDamaged = pgerr.New(pgerr.DataCorrupted, "a temporary file with the changes of the transaction is damaged").
	WithHint("Run the transaction again, and check the disk of this node.")

// Deleted tells whether the row is gone.
func (v *Version) Deleted() bool { return v.flags&isDeleted != 0 }

// Found tells whether the last change was an update or a deletion.
func (v *Version) Found() bool { return v.flags&isFound != 0 }

// First tells whether that change was the first of its row, so that Found and Hash are about the stored row.
func (v *Version) First() bool { return v.flags&isFirst != 0 }

// OverOwn is Change.OverOwn of the last change, unless that was the first.
func (v *Version) OverOwn() bool { return v.flags&(isOverOwn|isFirst) == isOverOwn }

// has tells whether the version knows a field without the stored row.
func (v *Version) has(field int) bool {
	return v.flags&isWhole != 0 || field < len(v.cells) && v.cells[field].given || v.Table.fields[field].added
}

// Value returns a field that the transaction has given the row.
func (v *Version) Value(field int) (types.Value, error) {
	if field >= len(v.cells) || !v.cells[field].given {
		return v.Table.fields[field].missing, nil
	}
	c := &v.cells[field]
	if b := v.Table.buffer; b.substitutes != nil && v.Table.fields[field].name == b.substituted {
		if other, has := b.substitutes[c.value.Int64()]; has {
			return types.IntValue(other), nil
		}
	}
	if c.long > 0 && c.value.Bytes == nil {
		record, _, err := v.Table.buffer.long.NewReader(c.place, int(c.long)+binary.MaxVarintLen64).Next()
		if int64(len(record)) != c.long {
			return types.Value{}, cmp.Or(err, error(errDamaged))
		}
		c.value.Bytes = record
	}
	return c.value, nil
}

func appendHead(record []byte, f flags, tag Tag) []byte {
	return binary.AppendUvarint(append(record, byte(f)), uint64(tag))
}

// appendTo encodes the version. A cell begins with twice its number, plus one if its value is long.
func (v *Version) appendTo(record []byte) []byte {
	record = binary.AppendUvarint(appendHead(record, v.flags, v.Tag), uint64(v.Table.number))
	record = binary.AppendUvarint(record, uint64(v.RowID))
	if v.Found() {
		record = binary.AppendUvarint(record, uint64(v.Hash))
	}
	if !v.First() {
		record = binary.AppendUvarint(record, uint64(v.previous))
	}
	for i := range v.cells {
		switch c := &v.cells[i]; {
		case !c.given:
		case c.long > 0:
			for _, n := range [...]int64{int64(2*i + 1), int64(c.value.Kind), c.long, c.place} {
				record = binary.AppendUvarint(record, uint64(n))
			}
		default:
			record = raftlog.AppendValue(binary.AppendUvarint(record, uint64(2*i)), c.value)
		}
	}
	return record
}

// reset makes the version that of a row to which nothing has been done.
func (v *Version) reset(t *Table, rowid int64) {
	v.Table, v.RowID = t, rowid
	v.cells = slices.Grow(v.cells[:0], len(t.fields))[:len(t.fields)]
	clear(v.cells)
}

// decoder reads the parts of a record. After a failure it has nothing left.
type decoder struct {
	rest []byte
	err  error
}

func (d *decoder) fail() { d.rest, d.err = nil, errDamaged }

func (d *decoder) number() uint64 {
	n, size := binary.Uvarint(d.rest)
	if size <= 0 {
		d.fail()
		return 0
	}
	d.rest = d.rest[size:]
	return n
}

func (d *decoder) values(into []types.Value) {
	var err error
	if d.rest, err = raftlog.DecodeValues(d.rest, into); err != nil {
		d.fail()
	}
}

func (d *decoder) value(into *types.Value) {
	var err error
	if d.rest, err = raftlog.DecodeValue(d.rest, into); err != nil {
		d.fail()
	}
}

// decode is the inverse of appendTo. The fields share memory with the record.
func (v *Version) decode(record []byte, tables []*Table) error {
	d := decoder{rest: record}
	v.flags, v.bytes = flags(d.number()), len(record)
	v.Tag = Tag(d.number())
	if v.flags&isNote != 0 {
		v.Table, v.Note = nil, d.rest
		return d.err
	}
	table := d.number()
	if table >= uint64(len(tables)) {
		return errDamaged
	}
	v.reset(tables[table], int64(d.number()))
	if v.Found() {
		v.Hash = int64(d.number())
	}
	if !v.First() {
		v.previous = Seq(d.number())
	}
	for len(d.rest) > 0 {
		head := d.number()
		if head/2 >= uint64(len(v.cells)) {
			return errDamaged
		}
		c := &v.cells[head/2]
		c.given = true
		if head%2 == 1 {
			c.value.Kind, c.long, c.place = types.Kind(d.number()), int64(d.number()), int64(d.number())
		} else {
			d.value(&c.value)
		}
	}
	return d.err
}

// versionReader reads versions from the log.
type versionReader struct {
	buffer *Buffer
	// ahead is how much of the log it reads at once, or 0 for rowAhead.
	ahead   int
	log     *spill.Reader
	version Version
}

// Mostly rows are read in the order in which they were written, so even the reader of one row takes the next ones.
const (
	rowAhead  = 2 << 10
	scanAhead = 64 << 10
)

// read returns a version, which is valid until the next call.
func (r *versionReader) read(at Seq) (*Version, error) {
	if r.log == nil {
		r.log = r.buffer.log.NewReader(0, cmp.Or(r.ahead, rowAhead))
	}
	r.buffer.steps++
	r.log.MoveTo(int64(at))
	record, _, err := r.log.Next()
	if err != nil {
		return nil, err
	}
	r.version.seq = at
	return &r.version, r.version.decode(record, r.buffer.tables)
}

// scan gives take the records in a part of the log that are not dead.
func (r *versionReader) scan(part span, take func(*Version) error) error {
	for at := part.from; at < part.to; {
		if s, dead := r.buffer.deadAround(at); dead {
			at = s.to
			continue
		}
		version, err := r.read(at)
		if err != nil {
			return err
		}
		if err := take(version); err != nil {
			return err
		}
		at = Seq(r.log.Place())
	}
	return nil
}
