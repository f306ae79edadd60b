package txn

import (
	"context"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/bulk"
	"polyreme/txn/script"
)

// The client's part of an index that is built in short entries (sqlfsm/indexbuild.go)
//
// The trial of the statement sorts the keys into a temporary file, and then lets its state go.

const (
	piecesInLarge = 8       // a piece has that part of the bytes of a large table
	keyBytesMax   = 4 << 20 // that fit an entry. An index with a longer key is built by its statement's entry
	// changeBytes is what catching up with one row counts for in a piece: it reads and writes at random.
	changeBytes = 256
	changesMin  = 16 // that a piece catches up with
)

// build is an index of a trial.
type build struct {
	script.Built
	definition string // its CREATE INDEX
	index      uint32
	table      *catalog.Relation
	shape      sqlfsm.Shape // of its tree
	keys       *bulk.Content
}

// BuildPhase is what a build is doing.
type BuildPhase uint8

// The phases.
const (
	Sorting    BuildPhase = iota // the rows are read, and their keys sorted
	Loading                      // the keys go to the log
	CatchingUp                   // with the rows that others have changed meanwhile
)

// BuildProgress is how far the build of an index is.
type BuildProgress struct {
	Table, Index uint32
	Concurrently bool
	Phase        BuildPhase
	Rows, Done   int64 // known from Loading on
}

// Building returns how far the index is that the client builds, nil for none. Any goroutine may call it.
func (c *Client) Building() *BuildProgress { return c.building.Load() }

func (r *trial) report(b *build, phase BuildPhase, done int64) {
	r.tx.building.Store(&BuildProgress{Table: b.table.OID, Index: b.index, Concurrently: b.Tracked, Phase: phase, Rows: b.keys.Records, Done: done})
}

// beginBuild makes an operation one of the trial's builds. One whose table others may write to is tracked from now on.
func (r *trial) beginBuild(ctx context.Context, op emit.Op) (err error) {
	t, p := r.tx, r.portal.Plan
	b := &build{Built: script.Built{Shape: op.Pieces.Shape}, definition: op.SQL, index: op.Pieces.Index}
	for _, oid := range p.Changes {
		if catalog.TablePhysical(oid) == op.Builds {
			b.table = p.Catalog.RelationByOID(oid)
		}
	}
	if b.table == nil || b.table.IsTemporary() || t.oneSnapshot() && (t.reader != nil || t.inWorkspace()) { // an old state lacks the keys
		return errNotAhead
	}
	if b.Tracked = !t.locks.BarsWriters(b.table.OID); b.Tracked {
		if s, ok := p.Raw.Stmt.(*ast.IndexStmt); !ok || !s.Concurrently || len(t.script.Steps) > 0 {
			return errNotAhead
		}
	}
	if b.Build, err = t.newBuild(ctx); err != nil {
		return err
	}
	if r.builds[op.SQL] = b; !b.Tracked {
		return nil
	}
	// The triggers name columns, which must still be there.
	e := &raftlog.Entry{ChangesSchema: true, Operations: b.Build.Track(op.SQL)}
	e.Dependencies = []raftlog.Dependency{{Relation: b.table.OID, Version: raftlog.SchemaVersion(p.Catalog.VersionOf(b.table.OID))}}
	release, err := r.betweenPatches(ctx, b)
	if err != nil {
		return err
	}
	defer release()
	if _, _, err := r.sender.Log.Apply(ctx, e); err != nil {
		return err
	}
	return t.reachIndex(ctx, t.index)
}

// betweenPatches waits for a patch of the table of a tracked build, and keeps the next one out until release is called. The
// nodes work its rows into the list of the changed ones, too, which has to stay as it is meanwhile.
func (r *trial) betweenPatches(ctx context.Context, b *build) (release func(), err error) {
	t := r.tx
	before := len(t.locks.Items())
	return func() { t.locks.Cut(before) }, t.lockCommitting(ctx, b.table.OID)
}

// sort keeps the keys that the index has in the trial's workspace.
func (r *trial) sort(ctx context.Context, b *build) error {
	t, tracked := r.tx, b.Build
	b.keys, r.sorted = bulk.NewContent(r.keys), append(r.sorted, b)
	r.report(b, Sorting, 0)
	t.watcher.Begin(ctx, t.space.Conn)
	defer t.watcher.End()
	if !b.Tracked {
		tracked = 0
		r.keepsUnchanged(b.table.OID)
	}
	lister := bulk.Lister{PieceBytes: t.pieceBytes() / piecesInLarge, Take: func(list bulk.List) error {
		if len(list.Bytes) > keyBytesMax {
			return errNotAhead
		}
		return b.keys.Add(list)
	}}
	order, err := t.space.SortKeys(b.definition, tracked, func(key []types.Value) error { return lister.Add(0, key...) })
	if err != nil {
		return t.workspaceFailed(ctx, err)
	}
	b.shape = sqlfsm.IndexShape(order)
	return lister.Flush()
}

// sendKeys has the log build the indexes that were sorted.
func (r *trial) sendKeys(ctx context.Context) error {
	for _, b := range r.sorted {
		if err := r.load(ctx, b); err != nil {
			return err
		}
		if err := r.catchUp(ctx, b); err != nil {
			return err
		}
		r.done.Built = append(r.done.Built, b.Built)
	}
	return nil
}

// load sends the keys of a build.
func (r *trial) load(ctx context.Context, b *build) error {
	if err := r.sender.Begin(ctx, b.Build.Begin(b.shape), b.keys.Bytes); err != nil {
		return err
	}
	var done int64
	return b.keys.Each(func(list bulk.List) error {
		r.report(b, Loading, done)
		done += int64(list.Records)
		return r.sender.Append(ctx, b.Build, list.Tree, list.Bytes)
	})
}

// catchUp applies the concurrent writes to a tracked build until less than a piece is left. If that has not converged after twice the
// table's rows, it blocks large commits on the table. After as many rows again, it leaves the rest to the statement's entry.
func (r *trial) catchUp(ctx context.Context, b *build) error {
	rows := max(r.tx.pieceBytes()/piecesInLarge/changeBytes, changesMin)
	patience := 2*b.keys.Records + rows*rows
	for done := int64(0); b.Tracked && done < 2*patience; done += rows {
		r.report(b, CatchingUp, b.keys.Records)
		release, err := r.betweenPatches(ctx, b)
		if err != nil {
			return err
		}
		result, err := r.sender.Piece(ctx, b.Build.CatchUp(b.definition, rows))
		if err != nil || len(result.Statements) > 0 && result.Statements[0].Changed < rows {
			return err
		} else if done < patience {
			release()
		}
	}
	return nil
}

// dropTracked drops the tracked builds of a trial that has failed. The leader would, too, but until then an expression
// that has failed for a row would keep that row from being mended.
func (r *trial) dropTracked(ctx context.Context) {
	for _, b := range r.builds {
		if b.Tracked {
			r.sender.Drop(ctx, b.Build)
		}
	}
}
