package distribution

import (
	"cmp"
	"iter"
	"math"
	"math/bits"
	"slices"

	"polyreme/pgsql/types"
)

// Extended is what ANALYZE has found for a statistics object: how the values of its keys go together.
// https://www.postgresql.org/docs/15/planner-stats.html#PLANNER-STATS-EXTENDED
type Extended struct {
	OID uint32
	// OfIndex tells that the OID is that of an index, and that Keys has one of its keys and nothing else.
	OfIndex      bool
	Keys         []Key
	Distinct     map[KeySet]float64 // how many combinations of values two or more keys have
	Dependencies []Dependency
	Common       []Combination // the most common first
}

// Key is a column or an expression of a statistics object.
type Key struct {
	Num    int16  // of a column; 0 for an expression
	Expr   string // as the catalog has it
	Type   types.OID
	Order  types.Order
	Values *Column // of an expression
	Terms  *Terms  // of a key of an inverted index
}

// KeySet has a bit for each of some keys, by their places.
type KeySet uint8

// Len counts the keys.
func (s KeySet) Len() int { return bits.OnesCount8(uint8(s)) }

// All yields their places.
func (s KeySet) All() iter.Seq[int] {
	return func(yield func(int) bool) {
		for rest := uint8(s); rest != 0 && yield(bits.TrailingZeros8(rest)); {
			rest &= rest - 1
		}
	}
}

// KeySets returns all sets of some of n keys: the small ones first, and those of one size in the order of their keys.
func KeySets(n int) (all []KeySet) {
	for s := 1; s < 1<<n; s++ {
		all = append(all, KeySet(s))
	}
	slices.SortFunc(all, func(a, b KeySet) int {
		return cmp.Or(a.Len()-b.Len(), int(bits.Reverse8(uint8(b)))-int(bits.Reverse8(uint8(a))))
	})
	return all
}

// Dependency says for which share of the rows the values of some keys tell that of another.
type Dependency struct {
	From   KeySet
	To     int
	Degree float64
}

// Combination is a value for each key, and the share of the rows that have these.
type Combination struct {
	Values    []types.Value
	Frequency float64
	Base      float64 // the frequency that it would have if its values were independent
}

// Joint is a sample of rows with a value for each key.
type Joint struct {
	rows   [][]types.Value
	all    float64           // how many rows the table has
	groups map[KeySet]groups // by the keys that rows are grouped by
}

// groups puts the rows of a sample into groups, which are numbered from 0.
type groups struct {
	of    []int32 // for each row
	sizes []int32 // for each group
}

// NewJoint groups some rows of a table that has so many in all.
func NewJoint(keys []Key, rows [][]types.Value, all float64) *Joint {
	j := &Joint{rows: rows, all: max(all, float64(len(rows))), groups: map[KeySet]groups{}}
	for k, key := range keys {
		compare := func(a, b int) int {
			x, y := rows[a][k], rows[b][k]
			if x.IsNull() || y.IsNull() {
				return int(types.BoolValue(x.IsNull()).Int64() - types.BoolValue(y.IsNull()).Int64())
			}
			return key.Order.Compare(key.Type, x, y)
		}
		places, g := make([]int, len(rows)), groups{of: make([]int32, len(rows))}
		for i := range places {
			places[i] = i
		}
		slices.SortFunc(places, compare)
		for i, row := range places {
			if i == 0 || compare(places[i-1], row) != 0 {
				g.sizes = append(g.sizes, 0)
			}
			g.of[row] = int32(len(g.sizes) - 1)
			g.sizes[g.of[row]]++
		}
		j.groups[1<<k] = g
	}
	return j
}

// by returns the groups of the rows that agree in some keys.
func (j *Joint) by(keys KeySet) groups {
	if g, known := j.groups[keys]; known {
		return g
	}
	first, rest := j.by(keys&-keys), j.by(keys&(keys-1))
	g, numbers := groups{of: make([]int32, len(j.rows))}, map[[2]int32]int32{}
	for row := range j.rows {
		pair := [2]int32{first.of[row], rest.of[row]}
		n, known := numbers[pair]
		if !known {
			n = int32(len(g.sizes))
			numbers[pair], g.sizes = n, append(g.sizes, 0)
		}
		g.of[row] = n
		g.sizes[n]++
	}
	j.groups[keys] = g
	return g
}

// Distinct estimates how many combinations of values some keys have in the table.
func (j *Joint) Distinct(keys KeySet) float64 {
	sizes, once := j.by(keys).sizes, 0.0
	for _, size := range sizes {
		if size == 1 {
			once++
		}
	}
	return duj1(float64(len(j.rows)), float64(len(sizes)), once, j.all)
}

// Degree is that of a Dependency.
func (j *Joint) Degree(from KeySet, to int) float64 {
	coarse, fine, told := j.by(from), j.by(from|1<<to), 0
	for row := range j.rows {
		if coarse.sizes[coarse.of[row]] == fine.sizes[fine.of[row]] {
			told++
		}
	}
	return float64(told) / float64(len(j.rows))
}

// Common returns up to so many of the most common combinations. It leaves out those whose frequency the sample tells with an error of more
// than a fifth.
func (j *Joint) Common(most int) (list []Combination) {
	keys, n := len(j.rows[0]), float64(len(j.rows))
	g := j.by(KeySet(1<<keys - 1))
	least := n * (j.all - n) / math.Max(j.all-n+0.04*n*(j.all-1), 1)
	var firsts []int // of each group
	for row := range j.rows {
		if int(g.of[row]) == len(firsts) {
			firsts = append(firsts, row)
		}
	}
	slices.SortFunc(firsts, func(a, b int) int {
		order := g.sizes[g.of[b]] - g.sizes[g.of[a]]
		for k := 0; order == 0 && k < keys; k++ {
			order = j.groups[1<<k].of[a] - j.groups[1<<k].of[b]
		}
		return int(order)
	})
	for _, row := range firsts[:min(len(firsts), most)] {
		if size := float64(g.sizes[g.of[row]]); size >= least {
			c := Combination{Values: j.rows[row], Frequency: size / n, Base: 1}
			for k := range keys {
				own := j.groups[1<<k]
				c.Base *= float64(own.sizes[own.of[row]]) / n
			}
			list = append(list, c)
		}
	}
	return list
}
