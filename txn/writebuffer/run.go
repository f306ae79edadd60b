package writebuffer

import (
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

func blockOf(entries []entry) block { return block{last: entries[len(entries)-1], entries: entries} }

// position is a place in a run. The zero value of all fields but run stands for none.
type position struct {
	run       *run
	block, at int
	entries   []entry
}

func (p *position) valid() bool { return p.entries != nil }

func (p *position) entry() *entry { return &p.entries[p.at] }

// load moves to the first entry of a block, which the run may lack.
func (p *position) load(block int) (err error) {
	p.block, p.at, p.entries = block, 0, nil
	if block >= 0 && block < len(p.run.blocks) {
		p.entries, err = p.run.entriesOf(block)
	}
	return err
}

// seek moves to the first entry that is reached, or with backward to the one before that. reached holds for some entry and for all after it.
func (p *position) seek(reached func(*entry) bool, backward bool) error {
	blocks := p.run.blocks
	n := len(blocks)
	if n > 0 && reached(&blocks[n-1].last) { // Most new keys come after all others.
		n = sort.Search(n-1, func(i int) bool { return reached(&blocks[i].last) })
	}
	if err := p.load(n); err != nil {
		return err
	}
	if p.valid() {
		p.at = sort.Search(len(p.entries)-1, func(i int) bool { return reached(&p.entries[i]) })
	}
	if backward {
		return p.step(true)
	}
	return nil
}

func (p *position) step(backward bool) (err error) {
	switch {
	case backward && p.at > 0:
		p.at--
	case backward:
		err = p.load(p.block - 1)
		p.at = len(p.entries) - 1
	case p.at+1 < len(p.entries):
		p.at++
	default:
		err = p.load(p.block + 1)
	}
	return err
}

// remove takes the entry out of a run in memory.
func (p *position) remove() {
	r := p.run
	r.count--
	if len(p.entries) == 1 {
		r.blocks = slices.Delete(r.blocks, p.block, p.block+1)
	} else {
		r.blocks[p.block] = blockOf(slices.Delete(p.entries, p.at, p.at+1))
	}
}

// insert puts an entry into a run in memory, before the first that is reached.
func (r *run) insert(e entry, reached func(*entry) bool) {
	r.count++
	p := position{run: r}
	_ = p.seek(reached, false) // Only a file can fail.
	switch last := len(r.blocks) - 1; {
	case p.valid():
		entries := slices.Insert(p.entries, p.at, e)
		if half := len(entries) / 2; len(entries) >= blockEntriesMax {
			r.blocks, entries = slices.Insert(r.blocks, p.block+1, blockOf(slices.Clone(entries[half:]))), entries[:half]
		}
		r.blocks[p.block] = blockOf(entries)
	case last < 0:
		r.blocks = append(r.blocks, blockOf([]entry{e}))
	case len(r.blocks[last].entries) < blockEntriesMax-1:
		r.blocks[last] = blockOf(append(r.blocks[last].entries, e))
	default:
		r.blocks = append(r.blocks, blockOf(append(make([]entry, 0, blockEntriesMax), e)))
	}
}

// merge gives take the entries of some runs in their order.
func merge(runs []*run, order func(a, b *entry) int, take func(*entry) error) error {
	heads := make([]position, len(runs))
	for i := range heads {
		heads[i].run = runs[i]
		if err := heads[i].load(0); err != nil {
			return err
		}
	}
	for {
		var least *position
		for i := range heads {
			if p := &heads[i]; p.valid() && (least == nil || order(p.entry(), least.entry()) < 0) {
				least = p
			}
		}
		if least == nil {
			return nil
		}
		if err := take(least.entry()); err != nil {
			return err
		}
		if err := least.step(false); err != nil {
			return err
		}
	}
}
