package bulk

import (
	"context"
	"slices"

	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// Changes sends row changes into a build (sqlfsm.Patch).
type Changes struct {
	format  raftlog.Version
	lister  Lister
	records int64
}

// BeginChanges begins a build for row changes that take about so many bytes of pages. ctx is for all its pieces.
func (s *Sender) BeginChanges(ctx context.Context, b sqlfsm.Build, format raftlog.Version, bytes int64) (*Changes, error) {
	send := func(list List) error { return s.Append(ctx, b, list.Tree, list.Bytes) }
	return &Changes{format: format, lister: Lister{PieceBytes: s.PieceBytes, Take: send}}, s.Begin(ctx, b.Begin(sqlfsm.RowsShape), bytes)
}

// Add adds a row change that runs under some settings. A large one becomes several records.
func (c *Changes) Add(op *raftlog.Operation, settings []raftlog.Setting) error {
	part, rows := *op, max(op.Sets, 1)
	width := len(op.Params) / rows
	for part.Params = range slices.Chunk(op.Params, width*max(int(int64(rows)*c.lister.PieceBytes/int64(op.SizeMax())), 1)) {
		part.Sets = len(part.Params) / width
		c.records++
		if err := c.lister.Add(c.records, sqlfsm.PatchRecord(c.format, part, settings)); err != nil {
			return err
		}
	}
	return nil
}

// Flush sends the last records.
func (c *Changes) Flush() error { return c.lister.Flush() }

// Overflow takes the row changes for which one entry has no room. It begins a build with the first.
type Overflow struct {
	Sender
	Format   raftlog.Version
	NewBuild func(context.Context) (sqlfsm.Build, error)

	changes *Changes     // nil before the build has begun
	patch   sqlfsm.Patch // the row changes that have followed each other last
}

// Add takes a row change, and returns the operation that runs it. follows tells that the entry has nothing between the last row change
// and this one. The operation then runs both, and takes the place of the last one.
func (o *Overflow) Add(ctx context.Context, op *raftlog.Operation, settings []raftlog.Setting, follows bool) (run raftlog.Operation, err error) {
	o.Frees = op.Change != nil && op.Change.Action == raftlog.Delete && (o.Frees || o.changes == nil) // as long as all are deletions
	if o.changes == nil {
		if err := o.begin(ctx); err != nil {
			return run, err
		}
	}
	if !follows {
		o.patch = sqlfsm.Patch{Build: o.patch.Build, First: o.changes.records + 1}
	}
	if !slices.Contains(o.patch.Tables, op.Table) {
		o.patch.Tables = append(o.patch.Tables, op.Table)
	}
	err = o.changes.Add(op, settings)
	o.patch.Last = o.changes.records
	return o.patch.Apply(), err
}

func (o *Overflow) begin(ctx context.Context) (err error) {
	if o.patch.Build, err = o.NewBuild(ctx); err != nil {
		return err
	}
	o.changes, err = o.BeginChanges(ctx, o.patch.Build, o.Format, 0)
	return err
}

// Finish sends the last records, and completes the entry. statement is the number for an operation of its own.
func (o *Overflow) Finish(e *raftlog.Entry, statement int) error {
	if o.changes == nil {
		return nil
	}
	e.ChangesSchema, e.Grows = true, e.Grows || !o.Frees
	drop := o.patch.Build.Drop()
	drop.Statement = statement
	e.Operations = append(e.Operations, drop)
	return o.changes.Flush()
}

// Discard drops the build of an entry that the log has refused.
func (o *Overflow) Discard(ctx context.Context) {
	if o.changes != nil {
		o.Drop(ctx, o.patch.Build)
	}
}
