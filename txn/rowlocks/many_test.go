package rowlocks

import (
	"math"
	"slices"
	"testing"

	"polyreme/locks"
)

func TestRangesLeaveOutTheWidestGaps(t *testing.T) {
	for _, test := range []struct {
		rowids []int64
		most   int
		want   [][2]int64
	}{
		{[]int64{3, 1, 2}, 8, [][2]int64{{1, 3}}},
		{[]int64{1, 1, 3}, 8, [][2]int64{{1, 1}, {3, 3}}},
		{[]int64{1, 5, 100, 102, 150}, 1, [][2]int64{{1, 150}}},
		{[]int64{1, 5, 100, 102, 150}, 3, [][2]int64{{1, 5}, {100, 102}, {150, 150}}},
		{[]int64{math.MinInt64, math.MaxInt64 - 9, math.MaxInt64}, 2, [][2]int64{{math.MinInt64, math.MinInt64}, {math.MaxInt64 - 9, math.MaxInt64}}},
	} {
		var got [][2]int64
		for _, it := range appendRanges(nil, locks.OnAllRows(1, locks.ForUpdate), test.rowids, test.most) {
			got = append(got, [2]int64{it.Key.Row, it.Key.Last})
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%v in %d ranges are %v, want %v", test.rowids, test.most, got, test.want)
		}
	}
}

func TestOnlyManyRowsAreCondensed(t *testing.T) {
	rows := []locks.Item{locks.OnRow(1, 7, locks.ForUpdate), locks.OnRow(2, 7, locks.ForShare), locks.OnRow(1, 8, locks.ForUpdate)}
	for _, test := range []struct {
		earlier int
		want    []locks.Item
	}{
		{locks.RowsMax - 1, rows},
		{locks.RowsMax, []locks.Item{locks.OnRange(1, 7, 8, locks.ForUpdate), locks.OnRange(2, 7, 7, locks.ForShare)}},
	} {
		if got := Condensed(&locks.Holder{}, test.earlier, rows); !slices.Equal(got, test.want) {
			t.Errorf("after %d rows: %v, want %v", test.earlier, got, test.want)
		}
	}
}
