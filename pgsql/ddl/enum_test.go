package ddl

import "testing"

// TestRoomBetweenValues adds values at one place, always before or always after the same.
func TestRoomBetweenValues(t *testing.T) {
	for name, ends := range map[string][2]float64{"before": {1, 2}, "after": {2, 1}} {
		far, neighbor := ends[0], ends[1]
		n := 0
		for {
			next := between(far, neighbor)
			if next == far || next == neighbor {
				break
			}
			if (next-far)*(neighbor-next) <= 0 {
				t.Fatalf("%s: %v is not between %v and %v", name, next, far, neighbor)
			}
			far, n = next, n+1
		}
		if n < 400 {
			t.Errorf("%s: there is room for %d values, want 400", name, n)
		}
	}
}
