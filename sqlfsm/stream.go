package sqlfsm

import (
	"context"
	"slices"

	"polyreme/logical/changes"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/stream"
)

// The change stream, as the store and the applier use it (package stream)

// Stream returns that of the last committed state. A database that has never had a slot has the indexes of the log as its LSNs.
func (s *Store) Stream() stream.Status {
	index := s.AppliedIndex()
	status := *s.stream.Load()
	status.Position = changes.LSN(int64(index) + status.Bytes)
	return status
}

// publishStream shows the status that has been committed.
func (s *Store) publishStream(is stream.Status) {
	was := s.stream.Load()
	if was != nil && was.Bytes == is.Bytes && was.Excess == is.Excess && slices.Equal(was.Slots, is.Slots) {
		return
	}
	s.stream.Store(new(is))
	if was != nil && was.Bytes != is.Bytes {
		s.config.OnCaptured()
	}
}

// Position is stream.Position for the state of the reader.
func (r *Reader) Position() (changes.LSN, error) {
	lsn, err := stream.Position(r.Conn, r.Index)
	return lsn, r.Err(err)
}

// ChangeReader is a stream.Reader of the newest state.
type ChangeReader struct {
	*stream.Reader
	store *Store
}

// ChangeReader is stream.NewReader.
func (s *Store) ChangeReader(slot *stream.Slot, from changes.LSN) *ChangeReader {
	return &ChangeReader{stream.NewReader(slot, from), s}
}

// Read returns the next records. There may be none.
func (c *ChangeReader) Read(ctx context.Context) ([]changes.Record, error) {
	passed := c.store.AppliedIndex() // The log may have gone on without an entry for this database.
	r, err := c.store.Reader(ctx)
	if err != nil {
		return nil, err
	}
	defer r.Release()
	records, err := c.Reader.Read(r.Conn, max(passed, r.Index))
	return records, r.Err(err)
}

// Origins returns those of the newest state, in the order of their ids.
func (s *Store) Origins(ctx context.Context) ([]stream.Origin, error) {
	r, err := s.Reader(ctx)
	if err != nil {
		return nil, err
	}
	defer r.Release()
	all, err := stream.Origins(r.Conn)
	return all, r.Err(err)
}

// slot is OpSlot.
func (a *applier) slot(e *raftlog.Entry) (raftlog.Result, error) {
	s, ok := raftlog.ParseSlot(e.Operations[0].Params)
	if !ok || !a.applied.version.Has(raftlog.Slots) {
		return failed(0, pgerr.New(pgerr.ProtocolViolation, "an operation on a replication slot is malformed")), a.capture.Flush()
	}
	captured := a.capture.Status().Captures
	result, err := a.capture.Slot(s)
	if err == nil && !captured && a.capture.Status().Captures {
		err = a.written.begin(a.writer.conn, a.format)
		a.written.note(raftlog.SlotsRelation)
	}
	return result, err
}

// origin is OpOrigin.
func (a *applier) origin(op *raftlog.Operation) error {
	o, ok := raftlog.ParseOrigin(op.Params)
	if !ok || !a.applied.version.Has(raftlog.Subscriptions) {
		return pgerr.New(pgerr.ProtocolViolation, "an operation on a replication origin is malformed")
	}
	if o.Action == raftlog.OriginCreate || o.Action == raftlog.OriginDrop || o.Table != 0 { // These change system catalogs.
		a.executor.footprint.unlisted = raftlog.AllTables
	}
	return a.capture.Origin(o)
}

// annex is OpAnnex.
func (a *applier) annex(op *raftlog.Operation) error {
	if err := a.executor.requireBuild(Build(op.Stage)); err != nil {
		return err
	}
	return a.capture.Annex(Build(op.Stage).tree(0), op.Params)
}

// IsAnnex tells whether the change stream needs a build.
func (s *Store) IsAnnex(ctx context.Context, b Build) (needed bool, err error) {
	err = s.Read(ctx, func(conn *sqlite.Conn) error {
		needed, err = stream.Needs(conn, b.tree(0))
		return err
	})
	return needed, err
}
