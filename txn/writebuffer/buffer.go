package writebuffer

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"polyreme/sqlfsm/spill"
)

// seq is the offset of a version in the log.
type seq int64

// span is the versions from one sequence number up to another.
type span struct{ from, to seq }

// Buffer has the changes of one transaction. It belongs to one goroutine, and so do its views and cursors.
type Buffer struct {
	log *spill.Spool
	// dead are the parts of the log that were rolled back, in order.
	dead []span
	// views counts the open views at each sequence number.
	views map[seq]int

	tables []*Table
	// trees are those of all tables and indexes, by the names of the stored ones.
	trees map[string]*tree
	// runs has the blocks of all trees that are not in memory.
	runs blockFile
	// used is the memory of the other blocks, and room is its bound.
	used, room int64

	// previous reads the version that a change builds on.
	previous *versionReader
	record   []byte
	failure  error
}

// New returns an empty buffer, which needs no file for as long as it has about so many bytes.
func New(space *spill.Space, budget int64) *Buffer {
	b := &Buffer{log: space.NewSpool(budget / 2), room: budget / 2, views: map[seq]int{}, trees: map[string]*tree{}}
	b.runs.spool, b.previous = space.NewSpool(0), b.newReader()
	return b
}

// Close drops all changes, and the files.
func (b *Buffer) Close() {
	b.log.Close()
	b.runs.spool.Close()
}

func (b *Buffer) end() seq { return seq(b.log.Size()) }

// View is the buffer as it was at one moment.
type View struct {
	buffer *Buffer
	end    seq
}

// View returns the present one. The caller has to Release it.
func (b *Buffer) View() View {
	b.views[b.end()]++
	return View{b, b.end()}
}

// Release lets the buffer forget the versions that only this view could see.
func (v View) Release() {
	if v.buffer.views[v.end]--; v.buffer.views[v.end] == 0 {
		delete(v.buffer.views, v.end)
	}
}

// RollbackTo undoes all changes since a view, which stays open.
func (b *Buffer) RollbackTo(v View) {
	if v.end == b.end() {
		return
	}
	undone := span{v.end, b.end()}
	for len(b.dead) > 0 && b.dead[len(b.dead)-1].to >= undone.from {
		undone.from, b.dead = min(undone.from, b.dead[len(b.dead)-1].from), b.dead[:len(b.dead)-1]
	}
	b.dead = append(b.dead, undone)
}

// deadAround returns the dead span that has a version, if there is one.
func (b *Buffer) deadAround(at seq) (s span, dead bool) {
	i := sort.Search(len(b.dead), func(i int) bool { return b.dead[i].to > at })
	if i == len(b.dead) || b.dead[i].from > at {
		return s, false
	}
	return b.dead[i], true
}

// InOrder gives take all versions in the order in which they were made, also those that later ones have replaced. Each is valid for the call.
func (v View) InOrder(take func(*Version) error) error {
	return v.buffer.scan(span{0, v.end}, func(_ seq, version *Version) error { return take(version) })
}

// scan gives take the versions in a part of the log that are not dead.
func (b *Buffer) scan(part span, take func(seq, *Version) error) error {
	r := b.newReader()
	for at := part.from; at < part.to; {
		if s, dead := b.deadAround(at); dead {
			at = s.to
			continue
		}
		version, err := r.read(at)
		if err == nil {
			err = take(at, version)
		}
		if at = r.next(); err != nil {
			return err
		}
	}
	return nil
}

// makeRoom spills the largest trees if all together have more than their memory.
func (b *Buffer) makeRoom() error {
	if b.used <= b.room {
		return nil
	}
	largestFirst := func(x, y *tree) int {
		return cmp.Or(cmp.Compare(y.used, x.used), cmp.Compare(x.stored.Name, y.stored.Name))
	}
	trees, views := slices.SortedFunc(maps.Values(b.trees), largestFirst), slices.Sorted(maps.Keys(b.views))
	for i := 0; b.failure == nil && b.used > b.room/2; i++ {
		b.failure = trees[i].spill(views)
	}
	return b.failure
}
