package writebuffer

import (
	"cmp"
	"slices"
	"sort"
)

// run is a sorted list of entries, in blocks. One in memory takes new entries. One in a file never changes.
type run struct {
	blocks []block
	count  int

	// file is nil for a run in memory. width is the number of values in a key.
	file   *blockFile
	width  int
	filter filter
}

// block is a part of a run, and is never empty. It has its entries, or their place in the file.
type block struct {
	last    entry
	entries []entry
	place   int64
}

// blockEntriesMax is how many entries an insertion has to move at most.
const blockEntriesMax = 128

func (r *run) entriesOf(block int) ([]entry, error) {
	if r.file == nil {
		return r.blocks[block].entries, nil
	}
	return r.file.read(r.blocks[block].place, r.width)
}

// A search is given a test, reached, that holds for some entry and for all after it.

func (r *run) firstBlock(reached func(*entry) bool) int {
	return sort.Search(len(r.blocks), func(i int) bool { return reached(&r.blocks[i].last) })
}

func firstEntry(entries []entry, reached func(*entry) bool) int {
	return sort.Search(len(entries), func(i int) bool { return reached(&entries[i]) })
}

// find returns the first entry that is reached, or with backward the one before that.
func (r *run) find(reached func(*entry) bool, backward bool) (e entry, found bool, err error) {
	n := r.firstBlock(reached)
	if n < len(r.blocks) {
		entries, err := r.entriesOf(n)
		switch at := firstEntry(entries, reached); {
		case at == len(entries):
			return e, false, cmp.Or(err, error(errDamaged))
		case !backward:
			return entries[at], true, nil
		case at > 0:
			return entries[at-1], true, nil
		}
	}
	if !backward || n == 0 {
		return e, false, nil
	}
	return r.blocks[n-1].last, true, nil
}

// insert puts an entry before the first that is reached.
func (r *run) insert(e entry, reached func(*entry) bool) {
	if r.count++; len(r.blocks) == 0 {
		r.blocks = []block{blockOf([]entry{e})}
		return
	}
	n := min(r.firstBlock(reached), len(r.blocks)-1)
	entries := slices.Insert(r.blocks[n].entries, firstEntry(r.blocks[n].entries, reached), e)
	if half := len(entries) / 2; len(entries) == blockEntriesMax {
		r.blocks, entries = slices.Insert(r.blocks, n+1, blockOf(slices.Clone(entries[half:]))), entries[:half]
	}
	r.blocks[n] = blockOf(entries)
}

func blockOf(entries []entry) block { return block{last: entries[len(entries)-1], entries: entries} }

// remove takes out the first entry that is reached, if that is the one of a version.
func (r *run) remove(version seq, reached func(*entry) bool) bool {
	n := r.firstBlock(reached)
	if n == len(r.blocks) {
		return false
	}
	entries := r.blocks[n].entries
	switch at := firstEntry(entries, reached); {
	case entries[at].seq != version:
		return false
	case len(entries) == 1:
		r.blocks = slices.Delete(r.blocks, n, n+1)
	default:
		r.blocks[n] = blockOf(slices.Delete(entries, at, at+1))
	}
	r.count--
	return true
}

// merge gives take the entries of some runs in their order.
func merge(runs []*run, order func(a, b *entry) int, take func(entry) error) (err error) {
	rest, blocksRead := make([][]entry, len(runs)), make([]int, len(runs))
	for err == nil {
		least := -1
		for i, r := range runs {
			if len(rest[i]) == 0 && blocksRead[i] < len(r.blocks) {
				if rest[i], err = r.entriesOf(blocksRead[i]); err != nil {
					return err
				}
				blocksRead[i]++
			}
			if len(rest[i]) > 0 && (least < 0 || order(&rest[i][0], &rest[least][0]) < 0) {
				least = i
			}
		}
		if least < 0 {
			break
		}
		err, rest[least] = take(rest[least][0]), rest[least][1:]
	}
	return err
}
