package writebuffer

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"polyreme/memory"
	"polyreme/sqlfsm/spill"
)

// Seq is the offset of a record in the log.
type Seq int64

// span is the records from one sequence number up to another.
type span struct{ from, to Seq }

// Buffer has the changes of one transaction. It belongs to one goroutine, and so do its views and cursors.
type Buffer struct {
	space *spill.Space
	// log has the records, and long the values that these only refer to.
	log, long *spill.Spool
	// dead are the parts of the log that were rolled back, in order.
	dead     []span
	discards int
	// views counts the open views at each sequence number.
	views map[Seq]int

	// tables has all tables by the numbers in their records. names has the last binding of each name.
	tables []*Table
	names  map[string]*binding
	// definitions undo the operations of DDL, in the order of the log.
	definitions []definition

	// trees are those that have entries in memory. These take used bytes, and room is their bound.
	trees      []*tree
	used, room int64
	hold       memory.Hold
	// runs has the blocks of all trees that are not in memory.
	runs blockFile
	// garbage is about how many bytes of the log a new view cannot see.
	garbage int64
	steps   int64

	// substituted and substitutes are what Substitute was given.
	substituted string
	substitutes map[int64]int64

	// previous reads the version that a change builds on.
	previous versionReader
	record   []byte
}

// binding says which table a name means from some moment on. The table is nil after a drop.
type binding struct {
	table   *Table
	since   Seq
	earlier *binding
}

// definition is an operation of DDL.
type definition struct {
	at   Seq
	undo func()
}

// New returns an empty buffer, which needs no file for as long as it has about so many bytes.
func New(space *spill.Space, budget int64) *Buffer {
	b := &Buffer{space: space, room: budget / 2, views: map[Seq]int{}, names: map[string]*binding{}}
	b.log, b.long, b.runs.spool = space.NewSpool(budget/3), space.NewSpool(budget/6), space.NewSpool(0)
	b.previous.buffer = b
	return b
}

// Close drops all changes, and the files. It takes nil.
func (b *Buffer) Close() {
	if b != nil {
		b.hold.Close()
		b.log.Close()
		b.long.Close()
		b.runs.spool.Close()
	}
}

// End is the sequence number of the next record. It takes nil.
func (b *Buffer) End() Seq {
	if b == nil {
		return 0
	}
	return Seq(b.log.Size())
}

// Bytes is the size of all that was ever written to the buffer. It takes nil.
func (b *Buffer) Bytes() int64 {
	if b == nil {
		return 0
	}
	return b.log.Size() + b.long.Size()
}

// Steps counts the versions that were written, read or searched so far. Tests bound the cost of statements by it. It takes nil.
func (b *Buffer) Steps() int64 {
	if b == nil {
		return 0
	}
	return b.steps
}

// View is a buffer as it was at one moment. The zero value shows no changes.
type View struct {
	buffer *Buffer
	end    Seq
}

// View returns the present one, which the caller has to Release. It takes nil.
func (b *Buffer) View() View { return View{b, b.End()}.Clone() }

// End is the sequence number of the first record that the view lacks.
func (v View) End() Seq { return v.end }

// Clone returns the same view, to be released by itself.
func (v View) Clone() View {
	if v.buffer != nil {
		v.buffer.views[v.end]++
	}
	return v
}

// Release lets the buffer forget the versions that only this view could see.
func (v View) Release() {
	if v.buffer == nil {
		return
	}
	v.buffer.views[v.end]--
	if v.buffer.views[v.end] == 0 {
		delete(v.buffer.views, v.end)
	}
}

// Table returns the one that the view has under a name, or nil.
func (v View) Table(name string) *Table {
	if v.buffer == nil {
		return nil
	}
	for bound := v.buffer.names[name]; bound != nil; bound = bound.earlier {
		if bound.since < v.end {
			return bound.table
		}
	}
	return nil
}

// Table returns the one that has a name now, or nil. It takes nil.
func (b *Buffer) Table(name string) *Table { return View{b, b.End()}.Table(name) }

// RollbackTo undoes all since a view, which stays open. For a view that is not of this buffer it undoes everything. It takes nil.
func (b *Buffer) RollbackTo(v View) {
	if v.buffer != b {
		v.end = 0
	}
	if v.end == b.End() {
		return
	}
	for n := len(b.definitions); n > 0 && b.definitions[n-1].at >= v.end; n-- {
		b.definitions[n-1].undo()
		b.definitions = slices.Delete(b.definitions, n-1, n)
	}
	b.Discard(v.end, b.End())
}

// Discard undoes the versions in a part of the log. No later version may be of one of their rows.
func (b *Buffer) Discard(from, to Seq) {
	first := sort.Search(len(b.dead), func(i int) bool { return b.dead[i].to >= from })
	last := first
	for ; last < len(b.dead) && b.dead[last].from <= to; last++ {
		joined := b.dead[last]
		from, to = min(from, joined.from), max(to, joined.to)
		b.garbage -= int64(joined.to - joined.from)
	}
	b.dead = slices.Replace(b.dead, first, last, span{from, to})
	b.garbage += int64(to - from)
	b.discards++
}

// deadAround returns the dead span that has a record, if there is one.
func (b *Buffer) deadAround(at Seq) (s span, dead bool) {
	i := sort.Search(len(b.dead), func(i int) bool { return b.dead[i].to > at })
	if i == len(b.dead) || b.dead[i].from > at {
		return s, false
	}
	return b.dead[i], true
}

// Note appends some bytes that only Scan gives back, at their place among the versions.
func (b *Buffer) Note(tag Tag, note []byte) error {
	b.record = append(appendHead(b.record[:0], isNote, tag), note...)
	return b.log.Append(b.record)
}

// define gives an operation of DDL a sequence number of its own.
func (b *Buffer) define(do, undo func()) error {
	const definitionBytes = 1 << 10 // This is about the memory of a table without rows.
	at := b.End()
	if err := b.Note(0, nil); err != nil {
		return err
	}
	do()
	b.definitions = append(b.definitions, definition{at, undo})
	b.garbage += definitionBytes
	return nil
}

// Bind has a name mean a table from now on. With nil it drops the name.
func (b *Buffer) Bind(name string, t *Table) error {
	next := &binding{t, b.End(), b.names[name]}
	if old := b.Table(name); old != nil {
		b.garbage += old.bytes
	}
	return b.define(func() { b.names[name] = next }, func() { b.names[name] = next.earlier })
}

// Scan gives take the versions and notes in a part of the log that are not dead, also the versions that later ones have replaced.
// Each is valid for the call.
func (b *Buffer) Scan(from, to Seq, take func(*Version) error) error {
	return (&versionReader{buffer: b, ahead: scanAhead}).scan(span{from, to}, take)
}

// makeRoom spills the largest trees if all together have more than their memory.
func (b *Buffer) makeRoom() error {
	if b.used <= b.room && b.hold.Fits(b.space.Account, b.used) {
		return nil
	}
	slices.SortStableFunc(b.trees, func(x, y *tree) int { return cmp.Compare(x.used, y.used) })
	views := slices.Sorted(maps.Keys(b.views))
	for left := min(b.used, b.room) / 2; b.used > left; {
		last := len(b.trees) - 1
		if err := b.trees[last].spill(views); err != nil {
			return err
		}
		b.trees[last].listed, b.trees = false, b.trees[:last]
	}
	return nil
}

// Substitute has all versions show another number in the place of one, in all views. The field is the same in each call, and no index reads it. It takes nil.
func (b *Buffer) Substitute(field string, was, is int64) {
	if b == nil {
		return
	}
	if b.substitutes == nil {
		b.substituted, b.substitutes = field, map[int64]int64{}
	}
	const entryBytes = 32
	b.substitutes[was], b.garbage = is, b.garbage+entryBytes
}
