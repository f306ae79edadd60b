package spill

import (
	"iter"
	"slices"
)

// PageSet has some pages by their numbers. Its forks share all pages that neither has written since, so a fork costs next to
// nothing. A set and its forks belong to one goroutine. A nil set is empty.
type PageSet struct {
	store  *sharedSlots
	chunks []*chunk // nil where the set has none of these pages
	count  int
}

// sharedSlots stores the pages of a set and of all its forks.
type sharedSlots struct {
	pages *Pages
	users []uint32 // how many chunks have each slot, at the slot's number
	sets  int
}

const chunkPages = 512

// chunk has the slots of consecutive pages, or 0 for a page that is not in the set. It is written only while one set uses it.
type chunk struct {
	users int
	slots [chunkPages]uint32
}

// NewPageSet returns an empty set. The set and its forks keep so many bytes in memory together, and the rest in a temporary file.
func (s *Space) NewPageSet(pageBytes int, memoryBytes int64) *PageSet {
	return &PageSet{store: &sharedSlots{pages: s.NewPages(pageBytes, memoryBytes), users: []uint32{0}, sets: 1}}
}

// Len is how many pages the set has.
func (s *PageSet) Len() int {
	if s == nil {
		return 0
	}
	return s.count
}

// Has tells whether a page is among them.
func (s *PageSet) Has(page uint32) bool { return s.slotOf(page) != 0 }

func (s *PageSet) slotOf(page uint32) uint32 {
	if n := int(page / chunkPages); s != nil && n < len(s.chunks) && s.chunks[n] != nil {
		return s.chunks[n].slots[page%chunkPages]
	}
	return 0
}

// Numbers yields those of all pages.
func (s *PageSet) Numbers() iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		for n := 0; s != nil && n < len(s.chunks); n++ {
			for i := 0; s.chunks[n] != nil && i < chunkPages; i++ {
				if s.chunks[n].slots[i] != 0 && !yield(uint32(n*chunkPages+i)) {
					return
				}
			}
		}
	}
}

// Read reads a page that the set has.
func (s *PageSet) Read(page uint32, into []byte) error {
	return s.store.pages.read(s.slotOf(page), 0, into)
}

// Write adds or replaces a page. After an error the content of that page is not known.
func (s *PageSet) Write(page uint32, data []byte) error {
	slot := &s.ownChunk(int(page / chunkPages)).slots[page%chunkPages]
	if *slot == 0 {
		s.count++
	}
	if s.store.users[*slot] != 1 {
		s.store.release(*slot)
		*slot = s.store.take()
	}
	return s.store.pages.write(*slot, data)
}

// ownChunk returns the chunk with a number, after it has made sure that no other set uses it.
func (s *PageSet) ownChunk(n int) *chunk {
	if n >= len(s.chunks) {
		s.chunks = append(s.chunks, make([]*chunk, n+1-len(s.chunks))...)
	}
	switch c := s.chunks[n]; {
	case c == nil:
		s.chunks[n] = &chunk{users: 1}
	case c.users > 1:
		c.users--
		s.chunks[n] = &chunk{users: 1, slots: c.slots}
		for _, slot := range &c.slots {
			if slot != 0 {
				s.store.users[slot]++
			}
		}
	}
	return s.chunks[n]
}

// Fork returns another set with the same pages.
func (s *PageSet) Fork() *PageSet {
	if s == nil {
		return nil
	}
	s.store.sets++
	for _, c := range s.chunks {
		if c != nil {
			c.users++
		}
	}
	return &PageSet{store: s.store, chunks: slices.Clone(s.chunks), count: s.count}
}

// Close ends the set. The temporary file ends with the last of the forks.
func (s *PageSet) Close() {
	if s == nil || s.store == nil {
		return
	}
	defer func() { *s = PageSet{} }()
	if s.store.sets--; s.store.sets == 0 {
		s.store.pages.Close()
		return
	}
	for _, c := range s.chunks {
		if c == nil {
			continue
		}
		c.users--
		for i := 0; c.users == 0 && i < chunkPages; i++ {
			s.store.release(c.slots[i])
		}
	}
}

func (s *sharedSlots) take() uint32 {
	slot := s.pages.takeSlot()
	if int(slot) == len(s.users) {
		s.users = append(s.users, 0)
	}
	s.users[slot] = 1
	return slot
}

// release ends one use of a slot, which may be 0.
func (s *sharedSlots) release(slot uint32) {
	if slot == 0 {
		return
	}
	if s.users[slot]--; s.users[slot] == 0 {
		s.pages.freeSlots(slot)
	}
}
