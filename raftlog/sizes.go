package raftlog

import (
	"slices"
	"sync"
)

const (
	// spanBytes is how large a span grows before the next one begins.
	spanBytes = 16 << 10
	// entryOverheadBytes is about what an entry takes in a segment beside its data.
	entryOverheadBytes = 48
)

// sizes knows how many bytes the parts of the log take on disk, closely enough to decide where it is cut.
type sizes struct {
	mu    sync.Mutex // guards spans
	spans []span     // in the order of the log, without gaps
}

// span is a run of entries that are taken to be of equal size.
type span struct{ first, last, bytes uint64 }

func (s span) entries() uint64 { return s.last - s.first + 1 }

// within returns the part of the span from first to last, which has no bytes if it is empty.
func (s span) within(first, last uint64) span {
	part := span{first: max(s.first, first), last: min(s.last, last)}
	if part.first <= part.last {
		part.bytes = s.bytes * part.entries() / s.entries()
	}
	return part
}

// add notes entries at the end of the log.
func (z *sizes) add(s span) {
	z.mu.Lock()
	defer z.mu.Unlock()
	if n := len(z.spans); n > 0 && z.spans[n-1].bytes+s.bytes <= spanBytes {
		z.spans[n-1].last = s.last
		z.spans[n-1].bytes += s.bytes
		return
	}
	z.spans = append(z.spans, s)
}

// keep forgets all but the entries from first to last.
func (z *sizes) keep(first, last uint64) {
	z.mu.Lock()
	defer z.mu.Unlock()
	for i, s := range z.spans {
		z.spans[i] = s.within(first, last)
	}
	z.spans = slices.DeleteFunc(z.spans, func(s span) bool { return s.bytes == 0 })
}

// Bytes returns about how much the entries of the log take on disk, whichever run of the node stored them.
func (s *Store) Bytes() (bytes uint64) {
	s.sizes.mu.Lock()
	defer s.sizes.mu.Unlock()
	for _, span := range s.sizes.spans {
		bytes += span.bytes
	}
	return bytes
}

// LastEntries returns about how many entries at the end of the log fit into a number of bytes.
func (s *Store) LastEntries(bytes uint64) (entries uint64) {
	s.sizes.mu.Lock()
	defer s.sizes.mu.Unlock()
	for _, span := range slices.Backward(s.sizes.spans) {
		if span.bytes > bytes {
			return entries + span.entries()*bytes/span.bytes
		}
		entries, bytes = entries+span.entries(), bytes-span.bytes
	}
	return entries
}
