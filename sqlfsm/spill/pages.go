package spill

import "io"

// Pages is a file of numbered pages that transactions change one after the other. Each works on drafts, of which it may keep one.
// The first pages are in memory, and the others in a temporary file.
type Pages struct {
	space     *Space
	pageBytes int
	memoryMax int      // how many slots are in memory
	memory    [][]byte // these slots
	file      *File    // all others; nil before the first
	slots     uint32   // how many there are, counted from 1
	free      []uint32
	kept      []uint32 // the slot of each page, or 0 for a page of zeros
}

// NewPages returns an empty file whose pages have so many bytes.
func (s *Space) NewPages(pageBytes int, memoryBytes int64) *Pages {
	return &Pages{space: s, pageBytes: pageBytes, memoryMax: int(memoryBytes / int64(pageBytes))}
}

// Count is how many pages the file has. It may be nil.
func (p *Pages) Count() uint32 {
	if p == nil {
		return 0
	}
	return uint32(len(p.kept))
}

// Close gives all space back. The file may be nil, and must have no drafts.
func (p *Pages) Close() {
	if p != nil && p.file != nil {
		p.file.Close()
	}
}

func (p *Pages) takeSlot() uint32 {
	if n := len(p.free); n > 0 {
		slot := p.free[n-1]
		p.free = p.free[:n-1]
		return slot
	}
	if p.slots++; int(p.slots) <= p.memoryMax {
		p.memory = append(p.memory, make([]byte, p.pageBytes))
	}
	return p.slots
}

func (p *Pages) freeSlots(slots ...uint32) {
	for _, slot := range slots {
		if slot != 0 {
			p.free = append(p.free, slot)
		}
	}
}

// offset is where the temporary file has a slot.
func (p *Pages) offset(slot uint32) int64 { return int64(int(slot)-p.memoryMax-1) * int64(p.pageBytes) }

// Draft is a private version of Pages. Nothing but the draft itself sees what is written to it.
type Draft struct {
	of      *Pages
	under   *Draft            // has what Seal has taken out of this draft, or is nil
	written map[uint32]uint32 // the slots of pages; nil once the draft has ended
	count   uint32            // of a sealed draft: how many pages the file has
}

// Draft begins one.
func (p *Pages) Draft() *Draft { return &Draft{of: p, written: map[uint32]uint32{}} }

// MemoryBytes is how much of the draft's file may be in memory.
func (d *Draft) MemoryBytes() int64 { return int64(d.of.memoryMax) * int64(d.of.pageBytes) }

// Len is how many pages were written to the draft, which may be nil.
func (d *Draft) Len() int {
	if d == nil {
		return 0
	}
	return len(d.written)
}

// Has tells whether a page is among them.
func (d *Draft) Has(page uint32) bool { return d.written[page] != 0 }

func (d *Draft) slotOf(page uint32) uint32 {
	for at := d; at != nil; at = at.under {
		if slot := at.written[page]; slot != 0 {
			return slot
		}
	}
	if page < d.of.Count() {
		return d.of.kept[page]
	}
	return 0
}

// Read fills into from an offset of a page. Pages are counted from 0, and one that was never written has zeros.
func (d *Draft) Read(page uint32, offset int, into []byte) error {
	return d.of.read(d.slotOf(page), offset, into)
}

func (p *Pages) read(slot uint32, offset int, into []byte) (err error) {
	switch {
	case slot == 0:
		clear(into)
	case int(slot) <= p.memoryMax:
		copy(into, p.memory[slot-1][offset:])
	default:
		var n int
		if n, err = p.file.ReadAt(into, p.offset(slot)+int64(offset)); err == nil && n < len(into) {
			return io.ErrUnexpectedEOF
		}
	}
	return err
}

// Write replaces a page. A draft that has ended ignores that.
func (d *Draft) Write(page uint32, data []byte) error {
	if d.written == nil {
		return nil
	}
	p, slot := d.of, d.written[page]
	if slot == 0 {
		slot = p.takeSlot()
		d.written[page] = slot
	}
	return p.write(slot, data)
}

func (p *Pages) write(slot uint32, data []byte) (err error) {
	if int(slot) <= p.memoryMax {
		copy(p.memory[slot-1], data)
		return nil
	}
	if p.file == nil {
		if p.file, err = p.space.Create(); err != nil {
			return err
		}
	}
	return p.file.WriteAt(data, p.offset(slot))
}

// Seal returns what has been written so far, as a file of so many pages. The draft goes on over the result, and so must end before it.
// A draft is sealed at most once.
func (d *Draft) Seal(count uint32) *Draft {
	d.under = &Draft{of: d.of, written: d.written, count: count}
	d.written = map[uint32]uint32{}
	return d.under
}

// Keep ends a sealed draft, and makes it the content of the file. All other drafts must have ended.
func (d *Draft) Keep() {
	p := d.of
	if d.count < p.Count() {
		p.freeSlots(p.kept[d.count:]...)
		p.kept = p.kept[:d.count]
	}
	p.kept = append(p.kept, make([]uint32, d.count-p.Count())...)
	for page, slot := range d.written { // in any order: each page has a slot of its own
		if page < d.count {
			p.kept[page], slot = slot, p.kept[page]
		}
		p.freeSlots(slot)
	}
	d.written = nil
}

// Discard ends the draft, and forgets what was written to it. It may be nil, or have ended already.
func (d *Draft) Discard() {
	if d == nil {
		return
	}
	for _, slot := range d.written { // in any order: all are free
		d.of.freeSlots(slot)
	}
	d.written = nil
}
