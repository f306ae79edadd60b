package writebuffer

import (
	"sort"

	"polyreme/pgsql/types"
)

// Table has the changed rows of one table.
type Table struct {
	buffer *Buffer
	number int
	// created tells that the table has no rows outside of the buffer.
	created bool
	// fields are numbered in the order in which anybody has named them.
	fields  []field
	numbers map[string]int
	rows    tree
	// indexes has those that were added or opened, by their names.
	indexes map[string]*index

	// written are the parts of the log that have its versions, and few others.
	written []span
	// last is the greatest rowid that a version has had, and at least 0.
	last int64
	// bytes is the size of all its versions.
	bytes int64
	// replaces tells that a version has taken the place of another, or of a stored row.
	replaces bool
	// overwrites tells that a version has taken the place of another.
	overwrites bool
}

// field is a column by the name under which cursors select it.
type field struct {
	name string
	// added tells that the stored rows lack it. These show missing, and so do the versions from before.
	added   bool
	missing types.Value
}

// Create gives a name a new table, which hides all that the buffer or a snapshot has under that name.
func (b *Buffer) Create(name string) (*Table, error) { return b.addTable(name, true) }

// Open returns the table that takes the changes under a name.
func (b *Buffer) Open(name string) (*Table, error) {
	if t := b.Table(name); t != nil {
		return t, nil
	}
	return b.addTable(name, false)
}

func (b *Buffer) addTable(name string, created bool) (*Table, error) {
	t := &Table{buffer: b, number: len(b.tables), created: created, numbers: map[string]int{}, rows: tree{buffer: b}}
	b.tables = append(b.tables, t)
	if created {
		return t, b.Bind(name, t)
	}
	// Such a table changes nothing by itself, so a rollback leaves it.
	b.names[name] = &binding{table: t, since: b.End() - 1, earlier: b.names[name]}
	return t, nil
}

// Created tells whether the table has no stored rows. It takes nil.
func (t *Table) Created() bool { return t != nil && t.created }

// LastRowID returns the greatest rowid that a version has had, and at least 0.
func (t *Table) LastRowID() int64 { return t.last }

// Bytes is the size of all versions, also of those that were replaced or undone.
func (t *Table) Bytes() int64 { return t.bytes }

// Field returns the number by which changes and versions know a field.
func (t *Table) Field(name string) int {
	number, known := t.numbers[name]
	if !known {
		number = len(t.fields)
		t.fields, t.numbers[name] = append(t.fields, field{name: name}), number
	}
	return number
}

// Fields is Field for each of some names.
func (t *Table) Fields(names []string) []int {
	numbers := make([]int, len(names))
	for i, name := range names {
		numbers[i] = t.Field(name)
	}
	return numbers
}

// AddField gives the table a new column, in which all present rows show one value.
func (t *Table) AddField(name string, missing types.Value) error {
	n := t.Field(name)
	was, is := t.fields[n], field{name, true, missing.Clone()}
	return t.buffer.define(func() { t.fields[n] = is }, func() { t.fields[n] = was })
}

// Added tells whether AddField has given the table a field.
func (t *Table) Added(name string) bool { return t.fields[t.Field(name)].added }

// Change is what happens to one row.
type Change struct {
	Tag   Tag
	RowID int64
	// Hash is that of the old row, if there is one.
	Hash int64
	// OverOwn tells that the transaction itself has written that old row.
	OverOwn bool
	// Fields are the numbers of those that get the Values.
	Fields []int
	Values []types.Value
}

// Insert adds a row under a rowid that no row has now. The fields that it is not given are NULL, or have their missing values.
func (t *Table) Insert(c *Change) error { return t.change(c, isWhole) }

// Update gives a row other values in some fields.
func (t *Table) Update(c *Change) error { return t.change(c, isFound) }

// Delete takes a row away.
func (t *Table) Delete(c *Change) error { return t.change(c, isFound|isDeleted) }

// change appends the next version of a row.
func (t *Table) change(c *Change, kind flags) error {
	b := t.buffer
	v, err := t.lastVersion(c.RowID, kind)
	if err != nil {
		return err
	}
	v.Tag, v.Hash = c.Tag, c.Hash
	if c.OverOwn {
		v.flags |= isOverOwn
	}
	for i, field := range c.Fields {
		if err := t.assign(&v.cells[field], c.Values[i]); err != nil {
			return err
		}
	}
	at := b.End()
	b.record = v.appendTo(b.record[:0])
	if err := b.log.Append(b.record); err != nil {
		return err
	}
	if v.Deleted() && t.created { // It hides no stored row.
		b.garbage += int64(len(b.record))
	}
	t.noteWritten(span{at, b.End()})
	t.last, t.replaces = max(t.last, c.RowID), t.replaces || v.Found() || !v.First()
	t.overwrites = t.overwrites || !v.First()
	t.rows.add(entry{rowid: c.RowID, seq: at, deleted: v.Deleted()})
	return b.makeRoom()
}

// lastVersion returns what a change of some kind keeps of a row.
func (t *Table) lastVersion(rowid int64, kind flags) (*Version, error) {
	b := t.buffer
	v := &b.previous.version
	last, changed, err := t.versionOf(rowid, b.End())
	if !changed {
		v.reset(t, rowid)
		v.flags = kind | isFirst
		return v, err
	}
	if _, err := b.previous.read(last.seq); err != nil {
		return nil, err
	}
	if !v.Deleted() || !t.created {
		b.garbage += int64(v.bytes)
	}
	v.flags, v.previous = kind|v.flags&isWhole, last.seq
	for i := 0; kind != isFound && i < len(v.cells); i++ {
		b.garbage += v.cells[i].long
		v.cells[i] = cell{}
	}
	return v, nil
}

func (t *Table) assign(c *cell, value types.Value) error {
	b := t.buffer
	b.garbage += c.long
	*c = cell{given: true, value: value}
	if len(value.Bytes) < longBytes {
		return nil
	}
	c.long, c.place, c.value.Bytes = int64(len(value.Bytes)), b.long.Size(), nil
	t.bytes += c.long
	return b.long.Append(value.Bytes)
}

// noteWritten adds a record to Table.written.
func (t *Table) noteWritten(record span) {
	const gapMax = 4 << 10
	t.bytes += int64(record.to - record.from)
	if n := len(t.written); n > 0 && record.from-t.written[n-1].to <= gapMax {
		t.written[n-1].to = record.to
	} else {
		t.written = append(t.written, record)
	}
}

// versionOf returns the entry of the last version that a row has got before a sequence number.
func (t *Table) versionOf(rowid int64, end Seq) (entry, bool, error) {
	t.buffer.steps++
	if rowid > t.last {
		return entry{}, false, nil
	}
	return t.rows.newest(rowid, end)
}

// Changed tells whether the buffer has a version of a row. It takes nil.
func (t *Table) Changed(rowid int64) (changed bool, err error) {
	if t != nil {
		_, changed, err = t.versionOf(rowid, t.buffer.End())
	}
	return changed, err
}

// ChangedTwice tells whether a row has more than one version that a view lacks.
func (t *Table) ChangedTwice(rowid int64, since View) (bool, error) {
	e, changed, err := t.versionOf(rowid, t.buffer.End())
	if changed {
		e, changed, err = t.versionOf(rowid, e.seq)
	}
	return changed && e.seq >= since.end, err
}

// Scan is Buffer.Scan for the versions of the table.
func (t *Table) Scan(from, to Seq, take func(*Version) error) error {
	r := versionReader{buffer: t.buffer, ahead: scanAhead / 8}
	first := sort.Search(len(t.written), func(i int) bool { return t.written[i].to > from })
	for _, part := range t.written[first:] {
		err := r.scan(span{max(part.from, from), min(part.to, to)}, func(v *Version) error {
			if v.Table != t {
				return nil
			}
			return take(v)
		})
		if err != nil || part.to >= to {
			return err
		}
	}
	return nil
}

// Rows gives take the last version of each changed row, in the order of the rowids. Each is valid for the call.
func (v View) Rows(t *Table, take func(*Version) error) error {
	r, rows := versionReader{buffer: v.buffer}, iterator{tree: &t.rows, end: v.end}
	err := rows.seek(bound{})
	for ; err == nil && rows.valid; err = rows.step() {
		version, err := r.read(rows.entry.seq)
		if err != nil {
			return err
		}
		if err := take(version); err != nil {
			return err
		}
	}
	return err
}
