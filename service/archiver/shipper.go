package archiver

import (
	"context"
	"errors"
	"fmt"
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
	waiting time.Time        // when the first of them was written that is due; zero for none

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
}

// anchored tells whether the end of the log can be restored.
func (p progress) anchored() bool { return p.state.Index > 0 && p.state.Index >= p.unbroken }

// newShipper goes on where the archive ends. An empty one needs no entry from before now.
func newShipper(w *worker, a *archive.Archive, head archive.Head) *shipper {
	s := &shipper{worker: w, archive: a, turn: make(chan struct{}, 1)}
	from := head.LogEnd
	if from.Index == 0 {
		from = head.Newest
	}
	s.written, s.next = from, archive.Segment{After: from.Index, End: from, Previous: from.Index}
	if s.due = from.Index; head.State != nil {
		s.state = head.State.Position
	}
	if from.Index == 0 {
		s.skip()
	} else if head.LogEnd.Index > head.Newest.Index {
		s.unbroken = from.Index
	}
	w.report.update(func(st *Status) { st.Newest, st.State, st.Covered = head.Newest, s.state, 0 })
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

func (s *shipper) show() {
	s.report.update(func(st *Status) {
		st.Shipped, st.State, st.Waiting = s.next.After, s.state, s.waiting
		if st.Newest = st.Newest.Later(s.state); !s.anchored() {
			return
		}
		if st.Newest = st.Newest.Later(s.written); s.waiting.IsZero() {
			st.Covered = s.next.End.Index
		}
	})
}

// ship writes the entries that are applied, if one of them is due or the archive lacks some up to an index.
func (s *shipper) ship(ctx context.Context, through raftlog.Index) error {
	if err := s.lock(ctx); err != nil {
		return err
	}
	defer s.unlock()
	for applied := s.node.config.Machine.AppliedIndex(); ; {
		if err := s.read(applied); err != nil {
			return err
		}
		if s.next.End.Index == s.next.After || s.waiting.IsZero() && s.bytes < segmentBytes && s.next.After >= through {
			return nil
		}
		if err := s.write(ctx); err != nil {
			return err
		}
	}
}

// read adds entries up to an index to the next segment, until that is full.
func (s *shipper) read(applied raftlog.Index) error {
	for s.next.End.Index < applied && s.bytes < segmentBytes {
		c, err := s.node.config.Log.Command(s.next.End.Index + 1)
		switch {
		case errors.Is(err, raftlog.ErrDropped) && s.waiting.IsZero():
			s.node.config.Logger.Error("the archive has a gap: the log was cut before it could be archived. A new state follows",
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
	s.unbroken = s.node.config.Machine.AppliedIndex()
	s.next.After, s.next.End.Index, s.next.Commands, s.bytes = s.unbroken, s.unbroken, nil, 0
}

func (s *shipper) add(c raftlog.Command) error {
	var batch raftlog.Batch
	if err := batch.Decode(c.Data); err != nil {
		return err
	}
	at := archive.Position{Index: c.Index, Term: c.Term, Time: raftlog.Time(batch.Clock)}
	for i, encoded := range batch.Entries {
		if err := s.decoder.Entry(encoded, &s.entry); err != nil {
			return err
		}
		name, isPoint := s.entry.RestorePoint()
		if isPoint {
			s.points = append(s.points, archive.Point{Name: name, Position: at, Place: i + 1})
		}
		if isPoint || isDue(s.entry.Control()) {
			if s.due = c.Index; s.waiting.IsZero() {
				s.waiting = at.Time
			}
		}
	}
	if s.next.Commands == nil { // a clock that was wrong for a while is to spoil no later segment
		s.next.End.Time = at.Time
	}
	s.next.Commands = append(s.next.Commands, archive.Command{Command: c, Outcomes: s.node.outcomes.of(c.Index)})
	s.next.End, s.bytes = s.next.End.Later(at), s.bytes+len(c.Data)
	return nil
}

// isDue tells whether an entry with a control command, or none, is worth a request. What the nodes do to keep their sessions and
// to compare their data goes with the next one that is.
func isDue(control raftlog.OpKind) bool {
	return control == 0 || control == raftlog.OpFinishPrepared || control == raftlog.OpRaiseVersion || control == raftlog.OpLoad
}

// write writes the next segment. Its restore points go first, so that the next worker does not have to look for them.
func (s *shipper) write(ctx context.Context) error {
	s.show()
	for ; len(s.points) > 0; s.points = s.points[1:] {
		if err := s.archive.WritePoint(ctx, s.points[0]); err != nil {
			return err
		}
	}
	if err := s.archive.WriteSegment(ctx, &s.next); err != nil {
		return err
	}
	s.written = s.next.End
	s.next = archive.Segment{After: s.written.Index, End: s.written, Previous: s.written.Index}
	s.since, s.bytes, s.waiting = s.since+int64(s.bytes), 0, time.Time{}
	return nil
}

// look returns the progress.
func (s *shipper) look(ctx context.Context) (progress, error) {
	if err := s.lock(ctx); err != nil {
		return progress{}, err
	}
	defer s.unlock()
	return s.progress, nil
}

// noteState takes a state that was written.
func (s *shipper) noteState(ctx context.Context, state archive.Position) error {
	if err := s.lock(ctx); err != nil {
		return err
	}
	defer s.unlock()
	s.state, s.since = state, 0
	return nil
}
