package catalog

import (
	"slices"
	"sort"
)

// PartitionSearch finds the partition of a key among many. It is immutable.
type PartitionSearch struct {
	bounds   []*Bound      // without that of the default partition
	listed   []listedValue // the values of all lists, in their order
	fallback int           // the number of the default partition, or -1
}

type listedValue struct {
	Datum
	partition int
}

// NewPartitionSearch takes the partitions of a table in the order of Children, which has the default one last.
func NewPartitionSearch(partitions []*Relation) *PartitionSearch {
	s := &PartitionSearch{fallback: -1}
	for n, r := range partitions {
		if r.Bound.Default {
			s.fallback = n
			break
		}
		s.bounds = append(s.bounds, r.Bound)
		for _, d := range r.Bound.In {
			s.listed = append(s.listed, listedValue{d, n})
		}
	}
	slices.SortFunc(s.listed, func(a, b listedValue) int { return s.bounds[0].byValue(a.Datum, b.Datum) })
	return s
}

// Find returns the number of the partition for a key such as Bound.HoldsHashed takes, or -1 if there is none.
func (s *PartitionSearch) Find(key []Datum) int {
	if s.bounds == nil {
		return s.fallback
	}
	found := -1
	switch first := s.bounds[0]; {
	case first.Modulus > 0:
		hash := first.hashOf(key)
		found = slices.IndexFunc(s.bounds, func(b *Bound) bool { return b.takesHash(hash) })
	case first.From != nil:
		if n := sort.Search(len(s.bounds), func(n int) bool { return first.Order(key, s.bounds[n].To) < 0 }); n < len(s.bounds) && s.bounds[n].HoldsHashed(key) {
			found = n
		}
	default:
		if at, there := slices.BinarySearchFunc(s.listed, key[0], func(v listedValue, d Datum) int { return first.byValue(v.Datum, d) }); there {
			found = s.listed[at].partition
		}
	}
	if found < 0 {
		return s.fallback
	}
	return found
}
