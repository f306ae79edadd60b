package sequence

import (
	"context"
	"time"
)

// Statement is what the running statement of one client has of sequences. The zero value is ready for use.
//
// A statement that draws again and again need not ask the leader for each value: nobody can tell its values from those of a statement that
// has run faster. That holds until it learns what others have done, as after a wait for a lock. Its client then calls Source.End.
type Statement struct {
	runs map[uint32]*run
}

// run is what a Statement has of one sequence.
type run struct {
	drawn   int       // how many values the statement has got
	used    int64     // the last of them
	values  []int64   // that the leader has given to this statement alone
	checked bool      // this node has caught up since the run began
	began   time.Time // when it last asked the leader, or caught up
}

const (
	// runSingles is how many values a statement asks the leader for one by one. After that it doubles what it has had.
	runSingles = 4
	// runAgeMax bounds how long a slow statement goes on without asking again.
	runAgeMax = 100 * time.Millisecond
)

// Next returns a value that nobody else is given. The statement expects to want so many from now on. The limit is that of Config.Draw.
func (s *Source) Next(ctx context.Context, st *Statement, oid uint32, expected int, limit time.Duration) (int64, error) {
	r := st.runs[oid]
	if r == nil {
		if st.runs == nil {
			st.runs = map[uint32]*run{}
		}
		r = &run{}
		st.runs[oid] = r
	}
	if now := s.config.Now(); now.Sub(r.began) > runAgeMax {
		s.end(oid, r)
		r.began = now
	}
	if len(r.values) == 0 {
		var err error
		if r.values, err = s.more(ctx, r, demand{oid: oid, most: max(expected, 1), had: r.drawn, ordered: s.isOrdered(oid), limit: limit}); err != nil {
			return 0, err
		}
	}
	r.used, r.values, r.drawn = r.values[0], r.values[1:], r.drawn+1
	return r.used, nil
}

// isOrdered tells whether the values of a sequence have to ascend across the nodes.
func (s *Source) isOrdered(oid uint32) bool {
	def := s.config.Definition(oid)
	return def == nil || def.Cache <= 1
}

// more gets the next values of a run. A node that cannot ask the leader reserves them through the log, which keeps the order as well.
func (s *Source) more(ctx context.Context, r *run, d demand) ([]int64, error) {
	if d.ordered && !s.config.Leads() {
		many := d
		if r.drawn >= runSingles {
			many.most = max(d.most, r.drawn)
		}
		if values := s.takeAtLeader(ctx, many); values != nil {
			return values, nil
		}
	}
	if d.ordered && !r.checked {
		if err := s.config.CatchUp(ctx); err != nil {
			return nil, err
		}
		r.checked = true
	}
	values, _, err := s.take(ctx, d)
	return values, err
}

// End returns the values that a statement has not used. Its next values come after all that others have drawn so far.
func (s *Source) End(st *Statement) {
	for oid, r := range st.runs {
		s.end(oid, r)
	}
}

// Finish is End for a statement that is over.
func (s *Source) Finish(st *Statement) {
	if len(st.runs) > 0 {
		s.End(st)
		clear(st.runs)
	}
}

func (s *Source) end(oid uint32, r *run) {
	if r.checked = false; len(r.values) > 0 {
		s.putBackAtLeader(oid, r.used, r.values)
		r.values, r.drawn = nil, 0
	}
}
