// Package sequence gives the values of nextval to the transactions that run on their clients' nodes.
//
// A node reserves values through the log, and gives them out from memory. How many it reserves follows from the demand: single values at
// first and for a client that asks now and then, and for a busy sequence what is used within drawSpan. What is left is given back, so that a
// client which is alone sees no gaps.
//
// A sequence with CACHE 1 is ordered: a call of nextval that begins after another has ended gets a later value, whichever nodes the two
// are on. So a reserve of such a sequence counts only while the log has not moved the sequence since, and a node catches up with the log
// before it looks at that. This rule alone keeps the order, through any change of leader. To keep nodes from spoiling each other's reserves,
// the followers ask the leader for their values (leader.go).
//
// With a larger CACHE each node has a reserve of its own, as each session has in PostgreSQL. It keeps that for no longer than
// spareAgeMax, so that the values of different nodes do not drift far apart.
package sequence

import (
	"context"
	"slices"
	"sync"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// Config configures a Source.
type Config struct {
	// Draw draws n values through the log. The limit is for how long a majority of the nodes
	// may be out of reach.
	Draw func(ctx context.Context, oid uint32, n int, limit time.Duration) ([]int64, error)
	// Set is setval through the log, in the same way.
	Set func(ctx context.Context, oid uint32, value int64, called bool, limit time.Duration) error
	// Moves is Store.SequenceMoves, and Logged is Store.LastDrawn.
	Moves  func() uint64
	Logged func(oid uint32) (value int64, known bool)
	Now    func() time.Time
	// Definition returns that of a sequence, nil where it is not known.
	Definition func(oid uint32) *catalog.Sequence

	Leads func() bool
	// CallLeader sends a message to the Serve of the leader's Source.
	CallLeader func(ctx context.Context, payload []byte) ([]byte, error)
	// CatchUp waits until this node has applied all that was acknowledged before the call.
	CatchUp func(ctx context.Context) error
}

// Source gives values to all transactions of a node.
type Source struct {
	config Config

	mu       sync.Mutex // guards what follows
	reserves map[uint32]*reserve
}

// reserve is what the Source has of one sequence.
type reserve struct {
	spare    []int64
	last     int64         // of them
	given    int64         // the value that was given out last
	used     time.Time     // when it was
	moves    uint64        // from before they were drawn
	at       time.Time     // when they were
	batch    int           // how many were
	quick    int           // draws one after the other without a pause
	waiting  int           // clients that wait for the draw under way
	drawing  chan struct{} // closed when the draw, or ReturnIdle, ends; nil without one
	stale    bool          // Forget was called meanwhile
	atLeader bool          // the leader had a reserve when this node last asked it
}

const (
	drawSpan     = 100 * time.Millisecond
	drawSingles  = 8
	drawGrowth   = 4 // times as many as a statement has had
	drawBatchMax = 1024
	spareAgeMax  = time.Second

	// sequencesMax is how many sequences are remembered that nobody draws from:
	// those of temporary tables come and go.
	sequencesMax = 1024
)

// New returns a Source that has no values yet.
func New(config Config) *Source {
	return &Source{config: config, reserves: map[uint32]*reserve{}}
}

// demand is a request for values.
type demand struct {
	oid     uint32
	most    int           // values that are wanted
	had     int           // by the statement before, which tells that it may want more
	ordered bool          // the sequence is, and this node has caught up
	limit   time.Duration // of Config.Draw
}

// take returns one value or more from the reserve of this node, and tells whether any are left there.
func (s *Source) take(ctx context.Context, d demand) (values []int64, more bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		q := s.reserveOf(d.oid)
		s.check(q, d)
		if len(q.spare) > 0 {
			values = q.give(d.most, s.config.Now())
			return values, len(q.spare) > 0, nil
		}
		drawing := q.drawing
		if drawing == nil {
			values, err = s.draw(ctx, q, d)
			return values, len(q.spare) > 0, err
		}
		q.waiting++
		s.mu.Unlock()
		select {
		case <-drawing:
		case <-ctx.Done():
		}
		if s.mu.Lock(); ctx.Err() != nil {
			return nil, false, context.Cause(ctx)
		}
	}
}

// check gives up a reserve whose values must not be given any more. The mutex is held.
func (s *Source) check(q *reserve, d demand) {
	switch {
	case q.moves != s.config.Moves():
		q.reset()
	case !d.ordered && s.config.Now().Sub(q.at) > spareAgeMax:
		q.spare = nil
	case d.ordered && len(q.spare) > 0:
		if logged, known := s.config.Logged(d.oid); !known || logged != q.last {
			q.reset()
		}
	}
}

// give takes up to so many values out of the reserve, which has some.
func (q *reserve) give(most int, now time.Time) []int64 {
	n := min(most, len(q.spare))
	values := q.spare[:n:n]
	q.spare, q.given, q.used = q.spare[n:], values[n-1], now
	return values
}

// reserveOf finds the reserve of a sequence, or makes it. When there are many it forgets the old ones. The mutex is held.
func (s *Source) reserveOf(oid uint32) *reserve {
	if q := s.reserves[oid]; q != nil {
		return q
	}
	if len(s.reserves) >= sequencesMax {
		for old, q := range s.reserves {
			if q.drawing == nil && s.config.Now().Sub(q.at) > spareAgeMax {
				delete(s.reserves, old)
			}
		}
	}
	s.reserves[oid] = &reserve{}
	return s.reserves[oid]
}

// draw fills the reserve through the log, and returns its first values. The mutex is held, but not meanwhile.
func (s *Source) draw(ctx context.Context, q *reserve, d demand) ([]int64, error) {
	now := s.config.Now()
	n := max(q.demand(now.Sub(q.at)), d.most)
	if d.had >= drawSingles {
		n = max(n, d.had*drawGrowth)
	}
	if n > 1 {
		n = min(n, s.room(d.oid, q.last))
	}
	drawing := make(chan struct{})
	q.drawing, q.waiting, q.stale = drawing, 0, false
	s.mu.Unlock()

	moves := s.config.Moves()
	values, err := s.config.Draw(ctx, d.oid, n, d.limit)

	s.mu.Lock()
	close(drawing)
	if q.drawing = nil; err != nil {
		return nil, err
	}
	q.spare, q.last, q.moves, q.at, q.batch = values, values[n-1], moves, now, n
	if values = q.give(d.most, now); q.stale {
		q.reset()
	}
	return values, nil
}

// demand is how many values to draw when the last batch has lasted for a while.
func (q *reserve) demand(lasted time.Duration) int {
	if q.quick++; q.batch == 0 || lasted > spareAgeMax {
		q.quick = 0
	}
	if q.quick < drawSingles {
		return 1
	}
	n := 2 * q.batch
	if lasted > 0 {
		n = int(min(int64(n), int64(q.batch)*int64(drawSpan)/int64(lasted)))
	}
	return max(n, q.waiting, 1)
}

// reset gives up what is left, and begins with single values again.
func (q *reserve) reset() { q.spare, q.batch, q.quick = nil, 0, 0 }

// room is how many values may be drawn at once after the last one, at most
// drawBatchMax: no batch may fail because the sequence ends within it, for its values
// would be lost.
func (s *Source) room(oid uint32, last int64) int {
	def := s.config.Definition(oid)
	switch {
	case def == nil:
		return 1
	case def.Cycle:
		return drawBatchMax
	}
	var left uint64
	if def.Increment > 0 {
		left = (uint64(def.Max) - uint64(last)) / uint64(def.Increment)
	} else {
		left = (uint64(last) - uint64(def.Min)) / -uint64(def.Increment)
	}
	return int(min(max(left, 1), drawBatchMax))
}

// Set has the sequence go on from a value, for everybody. The limit is that of Config.Draw.
func (s *Source) Set(ctx context.Context, oid uint32, value int64, called bool, limit time.Duration) error {
	defer s.Forget(oid)
	return s.config.Set(ctx, oid, value, called, limit)
}

// Forget gives up what is left of a sequence whose values somebody here has drawn by
// other means: later values must not be given before earlier ones.
func (s *Source) Forget(oid uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if q := s.reserves[oid]; q != nil {
		q.reset()
		q.stale = true
	}
}

// putBack returns to the reserve the values that a statement has got after the last one that it used, unless later ones were given since.
func (s *Source) putBack(oid uint32, used int64, values []int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if q := s.reserves[oid]; q != nil && q.drawing == nil && q.batch > 0 && q.given == values[len(values)-1] {
		q.spare, q.given = slices.Concat(values, q.spare), used
	}
}

// unused says that the values of a sequence after the one that was given, up to the last, go back to the log.
type unused struct {
	oid         uint32
	last, given int64
}

// yield takes away the reserves that are wanted. With anew they begin with single values again.
func (s *Source) yield(anew bool, wanted func(oid uint32, q *reserve) bool) (all []unused) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for oid, q := range s.reserves {
		if len(q.spare) > 0 && q.moves == s.config.Moves() && wanted(oid, q) {
			if all, q.spare, q.last = append(all, unused{oid, q.last, q.given}), nil, q.given; anew {
				q.reset()
			}
		}
	}
	return all
}

// operations returns those that give values back.
func operations(all []unused) (back []raftlog.Operation) {
	for _, u := range all {
		params := []types.Value{types.IntValue(int64(u.oid)), types.IntValue(u.last), types.IntValue(u.given)}
		back = append(back, raftlog.Operation{Kind: raftlog.OpReturnValues, Params: params})
	}
	return back
}

// ReturnIdle has propose give back the reserves of this node from which nobody has drawn for some time. Who wants a value of these
// sequences meanwhile waits, for a draw that came first would leave a gap.
func (s *Source) ReturnIdle(atLeast time.Duration, propose func([]raftlog.Operation)) {
	var held []*reserve
	returning := make(chan struct{})
	back := s.yield(false, func(_ uint32, q *reserve) bool {
		idle := q.drawing == nil && s.config.Now().Sub(q.used) > atLeast
		if idle {
			q.drawing, held = returning, append(held, q)
		}
		return idle
	})
	if back == nil {
		return
	}
	propose(operations(back))
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, q := range held {
		q.drawing = nil
	}
	close(returning)
}

// Spare takes away the reserves of the sequences that are wanted, also those from which the leader has given values to this node, and returns
// the operations that give them back.
func (s *Source) Spare(ctx context.Context, wanted func(oid uint32) bool) []raftlog.Operation {
	all := s.yield(false, func(oid uint32, _ *reserve) bool { return wanted(oid) })
	var atLeader []int64
	s.mu.Lock()
	for oid, q := range s.reserves {
		if q.atLeader && wanted(oid) {
			atLeader, q.atLeader = append(atLeader, int64(oid)), false
		}
	}
	s.mu.Unlock()
	if atLeader != nil {
		all = append(all, s.yieldAtLeader(ctx, atLeader)...)
	}
	return operations(all)
}

// All is Spare for all reserves of this node and of the leader. After these operations the log has the last value that was given of each
// ordered sequence.
func (s *Source) All(ctx context.Context) []raftlog.Operation {
	all := s.yield(true, func(uint32, *reserve) bool { return true })
	if !s.config.Leads() {
		all = append(all, s.yieldAtLeader(ctx, nil)...)
	}
	return operations(all)
}
