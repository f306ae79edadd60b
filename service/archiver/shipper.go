package archiver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"polyreme/archive"
	"polyreme/raftlog"
)

// segmentBytes is the size at which a segment is closed.
const segmentBytes = 8 << 20

// shipper copies the log to the archive. It takes only entries that this node has applied: one that ends every node, and is
// taken out by an operator, never gets there. Its methods may be called from any goroutine.
type shipper struct {
	*worker
	archive *archive.Archive
	turn    chan struct{} // of capacity 1; who has it may use what follows

	written archive.Position // the end of the log in the archive
	next    archive.Segment  // the entries that have been read, and not written
	points  []archive.Point  // among them
	bytes   int              // of them
	waiting time.Time        // since when the first of them that is due may have been waiting; zero for none
	closed  bool             // the next segment takes no more entries
	current time.Time        // when the archive last had all that was due

	newest archive.Position // that can be restored
	times  archive.Timeline // has seen the time of newest

	decoder raftlog.Decoder
	entry   raftlog.Entry

	progress
}

// progress is how the log in the archive relates to its newest state.
type progress struct {
	unbroken raftlog.Index    // the log has no gap after this index
	state    archive.Position // zero for none
	due      raftlog.Index    // the last entry that was due
	since    int64            // bytes that were shipped after the state
	clock    time.Time        // of the last entry that was read
}

// anchored tells whether the end of the log can be restored.
func (p progress) anchored() bool { return p.state.Index > 0 && p.state.Index >= p.unbroken }

// newShipper goes on where the archive ends. An empty one needs no entry from before now.
func newShipper(w *worker, a *archive.Archive, head archive.Head) *shipper {
	s := &shipper{worker: w, archive: a, turn: make(chan struct{}, 1), newest: head.Newest, times: head.Times}
	s.current = cmp.Or(w.report.status().Waiting, time.Now())
	from := head.LogEnd
	if from.Index == 0 {
		from = head.Newest
	}
	s.written, s.next = from, archive.Segment{After: from.Index, End: from, Previous: head.LogEnd.Index}
	if s.due = from.Index; head.State != nil {
		s.state = head.State.Position
	}
	if from.Index == 0 {
		s.skip()
	} else if head.LogEnd.Index > head.Newest.Index {
		s.unbroken = from.Index
	}
	w.report.update(func(st *Status) { st.Covered = 0 })
	return s
}

func (s *shipper) lock(ctx context.Context) error {
	select {
	case s.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// unlock shows how far the shipper has come.
func (s *shipper) unlock() {
	s.show()
	<-s.turn
}

func (s *shipper) show() { s.report.update(s.describe) }

func (s *shipper) describe(st *Status) {
	st.Shipped, st.Waiting = s.next.After, s.waiting
	if st.Rebuilding != "" { // the shipper does not know what is damaged
		return
	}
	st.State, st.Newest, st.Gap = s.state, s.newest, s.state.Index > 0 && !s.anchored()
	if s.state.Index > 0 {
		st.Windows = archive.Join(append(slices.Clone(st.Windows), archive.Window{From: s.state, To: s.newest})...)
	}
	if s.anchored() && s.waiting.IsZero() {
		st.Covered = s.next.End.Index
	}
}

// ship writes the entries that are applied, if one of them is due or the archive lacks some up to an index.
func (s *shipper) ship(ctx context.Context, through raftlog.Index) error {
	if err := s.lock(ctx); err != nil {
		return err
	}
	defer s.unlock()
	for began, applied := time.Now(), s.node.config.Machine.AppliedIndex(); ; {
		if err := s.read(applied); err != nil {
			return err
		}
		if s.next.End.Index == s.next.After || s.waiting.IsZero() && !s.closed && s.next.After >= through {
			s.current = began
			return nil
		}
		if err := s.write(ctx); err != nil {
			return err
		}
	}
}

// read adds entries up to an index to the next segment, until that is full.
func (s *shipper) read(applied raftlog.Index) error {
	for s.next.End.Index < applied && !s.closed {
		c, err := s.node.config.Log.Command(s.next.End.Index + 1)
		switch {
		case errors.Is(err, raftlog.ErrDropped) && s.waiting.IsZero() && s.state.Index > s.next.End.Index: // the state has these entries
			s.goOnAfter(s.state)
		case errors.Is(err, raftlog.ErrDropped) && s.waiting.IsZero():
			s.node.config.Logger.Error("the archive has a gap: the log was cut before it could be archived. A new base backup follows",
				"after", archive.FormatTime(s.next.End.Time), "index", s.next.End.Index)
			s.skip()
		case errors.Is(err, raftlog.ErrDropped): // first those before the gap
			return nil
		case err != nil:
			return err
		case c.Data == nil:
			s.next.End.Index, s.next.End.Term = c.Index, c.Term
		default:
			if err := s.add(c); err != nil {
				return fmt.Errorf("entry %d: %w", c.Index, err)
			}
		}
	}
	return nil
}

// skip goes on after the entries that are applied now.
func (s *shipper) skip() {
	applied := s.node.config.Machine.AppliedIndex()
	s.goOnAfter(archive.Position{Index: applied, Term: s.next.End.Term, Time: logTime(s.node.config.Log, applied)})
}

// goOnAfter leaves out the entries up to a position.
func (s *shipper) goOnAfter(p archive.Position) {
	s.unbroken, s.bytes = p.Index, 0
	s.next = archive.Segment{After: p.Index, End: p, Previous: s.next.Previous}
}

// add adds an entry to the next segment, or closes that before it.
func (s *shipper) add(c raftlog.Command) error {
	var batch raftlog.Batch
	if err := batch.Decode(c.Data); err != nil {
		return err
	}
	at := archive.Position{Index: c.Index, Term: c.Term, Time: raftlog.Time(batch.Clock)}
	if s.next.Commands != nil && s.next.End.Time.Sub(at.Time) > archive.ClockSlack { // the names of the segments must show that
		s.closed = true
		return nil
	}
	for i, encoded := range batch.Entries {
		if err := s.decoder.Entry(encoded, &s.entry); err != nil {
			return err
		}
		name, isPoint := s.entry.RestorePoint()
		if isPoint {
			s.points = append(s.points, archive.Point{Name: name, Position: at, Place: i + 1})
		}
		if isPoint || isDue(&s.entry) {
			if s.due = c.Index; s.waiting.IsZero() {
				s.waiting = s.current
			}
		}
	}
	if s.next.Commands == nil { // a clock that was wrong for a while is to spoil no later segment
		s.next.End.Time = at.Time
	}
	s.next.Commands = append(s.next.Commands, archive.Command{Command: c, Outcomes: s.node.outcomes.of(c.Index)})
	s.next.End, s.bytes, s.clock = s.next.End.Later(at), s.bytes+len(c.Data), at.Time
	s.closed = s.bytes >= segmentBytes
	return nil
}

// isDue tells whether an entry is worth a request. What the nodes do to keep their sessions and
// to compare their data goes with the next one that is.
func isDue(e *raftlog.Entry) bool { return IsWrite(e) || e.Control() == raftlog.OpRaiseVersion }

// IsWrite tells whether an entry may change what clients read.
func IsWrite(e *raftlog.Entry) bool {
	return slices.Contains([]raftlog.OpKind{0, raftlog.OpFinishPrepared, raftlog.OpLoad}, e.Control())
}

// write writes the next segment. Its restore points go first, so that the next worker does not have to look for them.
func (s *shipper) write(ctx context.Context) error {
	s.show()
	for ; len(s.points) > 0; s.points = s.points[1:] {
		if err := s.archive.WritePoint(ctx, s.points[0]); err != nil {
			return err
		}
		s.report.update(func(st *Status) {
			written := archive.Transaction{Index: s.points[0].Index, Place: s.points[0].Place}
			st.Points = append(slices.Clone(st.Points[max(0, len(st.Points)-pointsMax+1):]), written)
		})
	}
	if err := s.archive.WriteSegment(ctx, &s.next); err != nil {
		return err
	}
	s.written = s.next.End
	s.next = archive.Segment{After: s.written.Index, End: s.written, Previous: s.written.Index}
	s.since, s.bytes, s.waiting, s.closed = s.since+int64(s.bytes), 0, time.Time{}, false
	s.advance()
	return nil
}

// advance moves the newest position that can be restored to the state, and to the end of the log if that follows without a gap.
func (s *shipper) advance() {
	reached := s.state
	if s.anchored() && s.written.Index > reached.Index {
		reached = s.written
	}
	if reached.Index >= s.newest.Index {
		s.newest = archive.Position{Index: reached.Index, Term: reached.Term, Time: s.times.Next(reached.Time)}
	}
}

// look returns the progress.
func (s *shipper) look(ctx context.Context) (progress, error) {
	if err := s.lock(ctx); err != nil {
		return progress{}, err
	}
	defer s.unlock()
	return s.progress, nil
}

// noteState takes a state that was written. mends tells that it is the one that Status.Rebuilding waits for.
func (s *shipper) noteState(ctx context.Context, state archive.Position, mends bool) error {
	if err := s.lock(ctx); err != nil {
		return err
	}
	defer s.unlock()
	s.state, s.since = state, 0
	if s.advance(); mends {
		s.report.update(func(st *Status) {
			st.Rebuilding = ""
			s.describe(st)
		})
	}
	return nil
}
