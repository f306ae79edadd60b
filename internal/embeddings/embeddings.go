// Package embeddings generates vectors for tests and benchmarks of the search for nearest neighbours.
package embeddings

import (
	"math"
	"math/rand/v2"
	"strconv"
)

// Source gives the same vectors for the same arguments of New.
type Source struct {
	random  *rand.Rand
	dims    int
	centres [][]float32
}

// New returns a source of vectors that lie in so many clusters round a common mean, as those of language models do. Without
// clusters all elements are independent, which is the hardest case for an index.
func New(seed uint64, dims, clusters int) *Source {
	s := &Source{random: rand.New(rand.NewPCG(seed, 0)), dims: dims}
	mean := s.around(make([]float32, dims), 1)
	for range clusters {
		s.centres = append(s.centres, s.around(mean, 1))
	}
	return s
}

func (s *Source) around(centre []float32, spread float64) []float32 {
	v := make([]float32, s.dims)
	for i := range v {
		v[i] = centre[i] + float32(math.Round(s.random.NormFloat64()*spread*1000)/1000)
	}
	return v
}

// Next returns a vector.
func (s *Source) Next() []float32 {
	if s.centres == nil {
		return s.around(make([]float32, s.dims), 1)
	}
	return s.around(s.centres[s.random.IntN(len(s.centres))], 0.7)
}

// Text is a vector in the text format of its type.
func Text(v []float32) string {
	text := []byte{'['}
	for _, x := range v {
		text = append(strconv.AppendFloat(text, float64(x), 'g', -1, 32), ',')
	}
	return string(text[:len(text)-1]) + "]"
}
