package changeset

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// Apply gives a new row one more than the greatest rowid, so the number of a last row that was deleted comes again.
func TestNumberingFollowsApply(t *testing.T) {
	for seed := range uint64(20) {
		random, next := rand.New(rand.NewPCG(seed, 0)), int64(provisionalFirst)
		var n numbering
		stored := []numberedRow{{}}
		for range 1000 {
			if at := len(stored) - 1 - random.IntN(3); at > 0 && random.IntN(5) < 2 {
				n.delete(stored[at].rowid)
				stored = slices.Delete(stored, at, at+1)
			} else {
				next += 1 + random.Int64N(10)/9 // A rollback leaves a gap.
				n.insert(next)
				stored = append(stored, numberedRow{next, stored[len(stored)-1].number + 1})
			}
			for _, row := range stored[1:] {
				if got, want := n.distance(row.rowid), stored[len(stored)-1].number-row.number; got != want {
					t.Fatalf("seed %d: row %d is %d from the last, want %d", seed, row.number, got, want)
				}
			}
		}
	}
}
