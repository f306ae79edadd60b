package writebuffer

import (
	"cmp"
	"math"
	"testing"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

func TestAbbreviationsKeepTheOrder(t *testing.T) {
	values := []types.Value{{}}
	for _, n := range []int64{math.MinInt64, -1, 0, 1, 1 << 53, 1<<53 + 1, math.MaxInt64} {
		values = append(values, types.IntValue(n))
	}
	for _, f := range []float64{math.Inf(-1), -1.5, -1, math.Copysign(0, -1), 0, 0.5, 1 << 53, 1 << 63, math.Inf(1)} {
		values = append(values, types.FloatValue(f))
	}
	for _, s := range []string{"", "\x00", "B", "a", "abcdefgh", "abcdefgi", "abcdefghi", "\xff"} {
		values = append(values, types.TextValue(s), types.BlobValue([]byte(s)))
	}
	for _, key := range append([]storage.Key{{}}, indexTree.Keys...) {
		index := tree{keys: []storage.Key{key}}
		for a := range values {
			for b := range values {
				if order := cmp.Compare(index.abbreviate(values[a:]), index.abbreviate(values[b:])); order != 0 && order != key.Order(&values[a], &values[b]) {
					t.Errorf("the abbreviations of %v and %v compare as %d", values[a], values[b], order)
				}
			}
		}
	}
}
