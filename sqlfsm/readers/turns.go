package readers

import (
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"polyreme/sqlfsm/sqlite"
)

// turns has long statements run a few at a time, so that short ones, the log and the
// heartbeats always find a processor: Go's scheduler gives each goroutine 10 ms, and a
// hundred queries would let a heartbeat wait for half a second at each of its steps.
//
// A statement runs without any of this for turnFree. Then it needs one of the places, for
// a turn at a time; where others wait it queues again after it. A turn ends by itself:
// who sends rows to a slow client, or holds a cursor that nobody reads, keeps nobody
// waiting, and there is no order of locks to mind.
//
// Every other place goes to the statement that had the fewest turns, so that a query of
// 50 ms does not wait for a hundred long ones, and those between to who waits longest, so
// that nobody waits for ever.
type turns struct {
	places int
	paced  atomic.Uint64 // Stats.Work

	mu      sync.Mutex // guards all below
	holders []holder
	waiting []*turn // in the order in which they came
	longest bool    // the next place is for who waits longest
	timer   *time.Timer
}

type holder struct {
	turn  *turn
	until time.Time
}

const (
	turnFree = 2 * time.Millisecond
	turnTime = 10 * time.Millisecond
	// turnGrace is how long after its end a turn is given to another if its statement says
	// nothing: it waits for its client, or is within a step that takes long.
	turnGrace = 2 * time.Millisecond
)

// newTurns leaves one processor to everything else.
func newTurns() *turns { return &turns{places: max(1, runtime.GOMAXPROCS(0)-1)} }

// turn is a connection's part in it. Its fields are the connection's, but while it waits.
type turn struct {
	turns   *turns
	until   time.Time     // the statement may run
	had     int           // turns of the statement
	granted chan struct{} // capacity 1
}

var _ sqlite.Pacer = (*turn)(nil)

func (q *turns) newTurn() *turn { return &turn{turns: q, granted: make(chan struct{}, 1)} }

// TakeTurns has the long statements of a connection that is not the pool's wait for others. end has to follow each use of that connection.
func (p *Pool) TakeTurns(conn *sqlite.Conn) (end func()) {
	t := p.turns.newTurn()
	conn.SetPacer(t)
	return t.end
}

// Pace implements sqlite.Pacer.
func (t *turn) Pace(first bool, interrupted <-chan struct{}) {
	t.turns.paced.Add(1)
	now := time.Now()
	if first {
		t.until, t.had = now.Add(turnFree), 0
		return
	}
	if now.Before(t.until) || t.turns.next(t, now) {
		return
	}
	select {
	case <-t.granted:
	case <-interrupted:
		t.turns.leave(t)
	}
}

// end gives back what the connection's last statement has left of its turn.
func (t *turn) end() {
	if t.had > 0 {
		t.had = 0
		t.turns.leave(t)
	}
}

// next gives a statement its next turn, or has it wait for granted: it returns false.
func (q *turns) next(t *turn, now time.Time) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.removeLocked(t)
	if len(q.waiting) == 0 && len(q.holders) < q.places {
		q.grantLocked(t, now)
		return true
	}
	q.waiting = append(q.waiting, t)
	q.fillLocked(now)
	return false
}

func (q *turns) grantLocked(t *turn, now time.Time) {
	t.until = now.Add(turnTime)
	t.had++
	q.holders = append(q.holders, holder{t, t.until})
}

// free returns how many places a long statement may fill with its workers, and whether other long statements run or wait.
func (q *turns) free(now time.Time) (places int, others bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	running := len(q.waiting)
	for _, h := range q.holders {
		if now.Sub(h.until) <= turnGrace {
			running++
		}
	}
	return q.places - max(running-1, 0), running > 1
}

// leave ends a turn, or the wait for one.
func (q *turns) leave(t *turn) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.removeLocked(t)
	q.fillLocked(time.Now())
}

func (q *turns) removeLocked(t *turn) {
	q.holders = slices.DeleteFunc(q.holders, func(h holder) bool { return h.turn == t })
	q.waiting = slices.DeleteFunc(q.waiting, func(other *turn) bool { return other == t })
	select {
	case <-t.granted: // since it was interrupted
	default:
	}
}

// fillLocked gives the free places to those who wait.
func (q *turns) fillLocked(now time.Time) {
	q.holders = slices.DeleteFunc(q.holders, func(h holder) bool { return now.Sub(h.until) > turnGrace })
	for len(q.waiting) > 0 && len(q.holders) < q.places {
		next := 0
		if q.longest = !q.longest; !q.longest {
			for i, t := range q.waiting {
				if t.had < q.waiting[next].had {
					next = i
				}
			}
		}
		t := q.waiting[next]
		q.waiting = slices.Delete(q.waiting, next, next+1)
		q.grantLocked(t, now)
		t.granted <- struct{}{}
	}
	if len(q.waiting) == 0 {
		return
	}
	if q.timer == nil {
		q.timer = time.AfterFunc(turnTime, q.expire)
	}
	q.timer.Reset(turnTime + 2*turnGrace)
}

// expire looks for turns that have ended without a word.
func (q *turns) expire() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.fillLocked(time.Now())
}
