package builtin

import "math/bits"

// Seeded is the stream of random() in a session from its first setseed() on. It gives PostgreSQL's numbers:
// those of xoroshiro128**, whose state is made by SplitMix64 (Blackman and Vigna, Scrambled Linear Pseudorandom
// Number Generators, 2021).
type Seeded struct{ state [2]uint64 }

// Begun tells whether the session has called setseed(). There may be no session.
func (s *Seeded) Begun() bool { return s != nil && s.state != [2]uint64{} }

// set begins the stream of a seed between -1 and 1.
func (s *Seeded) set(seed float64) {
	n := uint64(int64(seed * (1<<52 - 1)))
	for i := range s.state {
		n += 0x9e3779b97f4a7c15
		z := (n ^ n>>30) * 0xbf58476d1ce4e5b9
		z = (z ^ z>>27) * 0x94d049bb133111eb
		s.state[i] = z ^ z>>31
	}
}

// next returns a number from 0 up to 1.
func (s *Seeded) next() float64 { return float64(s.Uint64()>>12) / (1 << 52) }

// Uint64 returns the next 64 bits.
func (s *Seeded) Uint64() uint64 {
	first, mixed := s.state[0], s.state[0]^s.state[1]
	s.state = [2]uint64{bits.RotateLeft64(first, 24) ^ mixed ^ mixed<<16, bits.RotateLeft64(mixed, 37)}
	return bits.RotateLeft64(first*5, 7) * 9
}
