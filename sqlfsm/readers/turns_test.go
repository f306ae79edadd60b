package readers

import (
	"testing"
	"testing/synctest"
	"time"
)

// worker is a statement that runs for a time, in steps of 100 µs, each of which asks for
// its turn.
func worker(q *turns, work time.Duration) (took time.Duration) {
	t, began := q.newTurn(), time.Now()
	defer t.end()
	for done := time.Duration(0); done < work; done += 100 * time.Microsecond {
		t.Pace(done == 0, nil)
		time.Sleep(100 * time.Microsecond)
	}
	return time.Since(began)
}

// TestTurns: beside many long statements a short one takes no longer than alone, one of
// medium length a few turns, and the long ones all get on.
func TestTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const long, places = 100, 2
		q := newTurns()
		q.places = places
		ended := make(chan time.Duration, long)
		for range long {
			go func() { ended <- worker(q, 200*time.Millisecond) }()
		}
		time.Sleep(3 * time.Second) // each has had some turns
		if took := worker(q, turnFree); took != turnFree {
			t.Errorf("a short statement took %v", took)
		}
		if took := worker(q, 30*time.Millisecond); took > 150*time.Millisecond {
			t.Errorf("a statement of 30 ms took %v", took)
		}
		whole := 200 * time.Millisecond * long / places
		for range long {
			if took := <-ended; took < whole/4 || took > whole+whole/4 {
				t.Errorf("a long statement took %v of %v", took, whole)
			}
		}
	})
}

// TestTurnsAreNotKept: who has a place and says nothing, a cursor or a slow client, keeps
// nobody waiting, and an interrupted statement does not wait.
func TestTurnsAreNotKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newTurns()
		q.places = 1
		silent := q.newTurn()
		silent.Pace(true, nil)
		time.Sleep(turnFree)
		silent.Pace(false, nil)
		if took := worker(q, 10*time.Millisecond); took > 10*time.Millisecond+turnTime+3*turnGrace {
			t.Errorf("a statement of 10 ms beside a silent one took %v", took)
		}
		silent.Pace(false, nil)
		waits := q.newTurn()
		waits.Pace(true, nil)
		time.Sleep(turnFree)
		interrupted := make(chan struct{}, 1)
		interrupted <- struct{}{}
		began := time.Now()
		waits.Pace(false, interrupted)
		if took := time.Since(began); took != 0 || len(q.waiting) != 0 {
			t.Errorf("an interrupted statement waited for %v, %d wait", took, len(q.waiting))
		}
	})
}
