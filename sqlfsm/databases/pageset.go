package databases

import "math/bits"

// pageSet is some pages of a file.
type pageSet struct {
	pages uint32   // that the file had at the last look
	words []uint64 // a bit for each page, by its number
	count int      // of the bits that are set
}

func (s *pageSet) add(pages ...uint32) {
	for _, page := range pages {
		for int(page/64) >= len(s.words) {
			s.words = append(s.words, 0)
		}
		if bit := uint64(1) << (page % 64); s.words[page/64]&bit == 0 {
			s.words[page/64] |= bit
			s.count++
		}
	}
}

// resize adds the pages that the file has got, and takes out those that it does not have.
func (s *pageSet) resize(pages uint32) {
	for ; s.pages < pages; s.pages++ {
		s.add(s.pages + 1)
	}
	s.pages = pages
	s.take(pages, s.count)
}

// take takes out the first pages after a number, up to so many.
func (s *pageSet) take(after uint32, most int) (pages []uint32) {
	for page := after + 1; int(page/64) < len(s.words) && len(pages) < most; {
		rest := s.words[page/64] >> (page % 64)
		if rest == 0 {
			page += 64 - page%64
			continue
		}
		page += uint32(bits.TrailingZeros64(rest))
		s.words[page/64] &^= 1 << (page % 64)
		pages = append(pages, page)
	}
	s.count -= len(pages)
	return pages
}
