package login

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestGuessingIsSlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g guesses
		took := func(user string, right bool) time.Duration {
			began := time.Now()
			for range 100 {
				if err := g.hold(t.Context(), guesser{user: user}, right); err != nil {
					t.Fatal(err)
				}
			}
			return time.Since(began)
		}
		if wrong, other, right := took("ann", false), took("bob", true), took("ann", true); wrong < 90*time.Second || other != 0 || right != guessTime {
			t.Errorf("100 wrong passwords take %v, then those of another %v, the right ones %v", wrong, other, right)
		}
	})
}
