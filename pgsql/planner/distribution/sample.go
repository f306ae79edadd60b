package distribution

import (
	"math"
	"slices"

	"polyreme/pgsql/types"
)

// ValueBytesMax is the size beyond which a value is not looked at, and taken to occur once.
const ValueBytesMax = 256

// Sample has a column's values in some of its rows.
type Sample struct {
	Type               types.OID
	Order              types.Order
	values             []types.Value
	rows, nulls, bytes int
}

// Add takes that of the next row, in the table's order, and its size.
func (s *Sample) Add(v types.Value, size int) {
	s.rows++
	s.bytes += size
	switch {
	case size > ValueBytesMax:
	case v.IsNull():
		s.nulls++
	case s.Type == types.BpcharOID:
		s.values = append(s.values, types.KeyForm(s.Type, v).Clone())
	default:
		s.values = append(s.values, v.Clone())
	}
}

// Describe tells of a table of so many rows, with at most target common values and as many steps between bounds.
func (s *Sample) Describe(rows float64, target int) *Column {
	c := &Column{Type: s.Type, Order: s.Order, Nulls: float64(s.nulls) / float64(max(s.rows, 1)), Width: s.bytes / max(s.rows-s.nulls, 1)}
	if t := types.ByOID(s.Type); t != nil && t.Len > 0 {
		c.Width = int(t.Len)
	}
	if s.rows == s.nulls || types.Unordered(s.Type) || types.Unordered(types.ElemOf(s.Type)) {
		return c
	}
	runs := s.runs(c)
	c.Distinct, c.Correlation = s.distinct(runs, rows*(1-c.Nulls)), correlation(slices.Concat(runs...))
	common := map[int]bool{}
	for _, run := range s.common(runs, c.Distinct, float64(s.rows) >= rows, target) {
		common[run[0]] = true
		c.Common, c.Frequencies = append(c.Common, s.values[run[0]]), append(c.Frequencies, float64(len(run))/float64(s.rows))
	}
	runs = slices.DeleteFunc(runs, func(run []int) bool { return common[run[0]] })
	rest, steps := slices.Concat(runs...), min(len(runs)-1, target)
	for i := 0; i <= steps && steps > 0; i++ {
		c.Bounds = append(c.Bounds, s.values[rest[i*(len(rest)-1)/steps]])
	}
	return c
}

// runs returns the places of each value, from the least value on.
func (s *Sample) runs(c *Column) (runs [][]int) {
	places := make([]int, len(s.values))
	for i := range places {
		places[i] = i
	}
	compare := func(i, k int) int { return c.compare(s.values[i], s.values[k]) }
	slices.SortFunc(places, compare)
	for len(places) > 0 {
		n := 1
		for n < len(places) && compare(places[0], places[n]) == 0 {
			n++
		}
		slices.Sort(places[:n])
		runs, places = append(runs, places[:n]), places[n:]
	}
	return runs
}

// distinct is the estimator Duj1 (Haas and Stokes 1998, "Estimating the Number of Classes in a Finite Population").
func (s *Sample) distinct(runs [][]int, all float64) float64 {
	n := float64(s.rows - s.nulls)
	once := n - float64(len(s.values))
	seen := once + float64(len(runs))
	for _, run := range runs {
		if len(run) == 1 {
			once++
		}
	}
	return duj1(n, seen, once, all)
}

// duj1 takes a sample of n of all rows, with so many values, some of which it has only once.
func duj1(n, seen, once, all float64) float64 { return math.Round(n * seen / (n - once + once*n/all)) }

// common returns the longest runs. Where neither all rows nor all values are seen, chance must not explain their length.
func (s *Sample) common(runs [][]int, distinct float64, whole bool, target int) [][]int {
	least := 2.0
	if mean := float64(len(s.values)) / distinct; !whole && distinct > float64(target) {
		least += mean + 4*math.Sqrt(mean)
	}
	runs = slices.DeleteFunc(slices.Clone(runs), func(run []int) bool { return float64(len(run)) < least })
	slices.SortStableFunc(runs, func(a, b []int) int { return len(b) - len(a) })
	return runs[:min(len(runs), target)]
}

// correlation is Spearman's, of a permutation.
func correlation(places []int) float64 {
	n, squares := float64(len(places)), 0.0
	for rank, place := range places {
		squares += float64((rank - place) * (rank - place))
	}
	return 1 - 6*squares/max(n*(n*n-1), 1)
}
