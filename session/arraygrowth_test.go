package session_test

import (
	"fmt"
	"runtime"
	"testing"

	"polyreme/internal/sqltest"
)

// TestArrayLoopsGrowLinearly counts the bytes that a loop over the elements of an array allocates. Four times the turns must not
// take sixteen times as many.
func TestArrayLoopsGrowLinearly(t *testing.T) {
	n := sqltest.Start(t, 1).Nodes[0]
	for _, body := range []string{"a := a || i", "a := a || abs(i)", "a := array_append(a, i)", "a := array_cat(a, ARRAY[i])", "a[i] := i", "s := s + full_[i]"} {
		allocated := func(turns int) uint64 {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			n.Query(fmt.Sprintf("DO $$ DECLARE a int[]; s int := 0; full_ int[] := array_fill(1, ARRAY[%d]); BEGIN FOR i IN 1..%[1]d LOOP %s; END LOOP; END $$", turns, body))
			runtime.ReadMemStats(&after)
			return after.TotalAlloc - before.TotalAlloc
		}
		allocated(10)
		if few, many := allocated(4000), allocated(16000); many > 8*few {
			t.Errorf("%s allocates %d bytes in 4,000 turns and %d in 16,000, want at most 8 times as many", body, few, many)
		}
	}
}
