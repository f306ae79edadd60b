package txn

import (
	"context"
	"errors"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/bulk"
	"polyreme/txn/changeset"
	"polyreme/txn/plans"
)

// New indexes
//
// The client's node computes all keys of one, and so finds the rows that do not fit. A small index is built in the entry of its
// transaction. The keys of a large one are sorted into a temporary file, and go to the log in short entries (sqlfsm/indexbuild.go). Until COMMIT
// the transaction itself has the index in its write buffer, if it searches it at all.

const (
	piecesInLarge = 8       // a piece has that part of the bytes of a large table
	keyBytesMax   = 4 << 20 // that fit an entry. An index with a longer key is built by its statement's entry
	// changeBytes is what catching up with one row counts for in a piece: it reads and writes at random.
	changeBytes = 256
	changesMin  = 16 // that a piece catches up with
)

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

// build is one index of a statement.
type build struct {
	changeset.Built
	tx    *Transaction
	plan  *plans.Plan
	table *catalog.Relation
	index *descriptor.Index
	// proven is emit.Op.Proven, and ahead tells that the keys go to the log before COMMIT.
	proven, ahead bool
	sender        bulk.Sender
	keys          *bulk.Content
	conditions    []raftlog.Condition
	// resume has the listed rowid at which catching up goes on, or is nil for the first.
	resume []types.Value
}

// buildIndexes validates the indexes that the statement defines, and has the log build the large ones.
func (d *definition) buildIndexes(ctx context.Context) error {
	t := d.tx
	builds, err := d.listBuilds()
	if builds == nil {
		return err
	}
	defer t.building.Store(nil)
	if err := t.chooseAhead(ctx, builds); err != nil {
		return err
	}
	for _, b := range builds {
		if err := b.run(ctx); err != nil {
			return err
		}
		if b.ahead { // The statement may have been laid over a newer catalog meanwhile.
			st := t.changes.Statements[len(t.changes.Statements)-1]
			b.At = t.changes.Rows.View()
			if b.Tracked && descriptor.IsPlain(b.plan.NewCatalog, b.index.Definition) {
				b.Copies = b.index.Copies()
			} else if b.Tracked {
				t.commit.tracked = append(t.commit.tracked, b)
			}
			st.Built, st.Conditions = append(st.Built, b.Built), append(st.Conditions, b.conditions...)
		}
	}
	return nil
}

// listBuilds gives the write buffer the new indexes of tables that may have rows, and returns these.
func (d *definition) listBuilds() (builds []*build, err error) {
	p := d.Plan
	for _, op := range p.Ops {
		if op.Index == 0 {
			continue
		}
		def := p.NewCatalog.Index(op.Index)
		if def == nil || p.Catalog.RelationByOID(def.Table) == nil {
			continue
		}
		b := &build{tx: d.tx, plan: p, table: p.NewCatalog.RelationByOID(def.Table), proven: op.Proven, sender: d.tx.sender()}
		b.Definition = op.SQL
		if b.index, err = plan.DescribeIndex(p.NewCatalog, b.table, def); err != nil {
			return nil, err
		}
		if b.Rows, err = d.bufferOf(b.table).Open(b.table.Physical); err != nil {
			return nil, err
		}
		if err := b.Rows.AddIndex(def.Physical); err != nil {
			return nil, err
		}
		builds = append(builds, b)
	}
	return builds, nil
}

// chooseAhead marks the builds whose keys go ahead. Many tables, like partitions, are large together. COMMIT sends the others with their tables, if
// the transaction has written much to these.
func (t *Transaction) chooseAhead(ctx context.Context, builds []*build) error {
	const partsMax = 16 // a smaller part of what is large is not worth it
	newest, err := t.node.Store.Reader(ctx)
	if err != nil {
		return err
	}
	defer newest.Release()
	var total int64
	for _, b := range builds {
		s, creates := b.plan.Raw.Stmt.(*ast.IndexStmt)
		b.Tracked = !t.locks.BarsWriters(b.table.OID) && !b.table.IsTemporary()
		if b.Rows.Created() || b.index.Tree.Inverted || b.Rows.Bytes() > t.ledgerBytes() || b.Tracked && !(creates && s.Concurrently && b.Rows.Bytes() == 0) {
			continue
		}
		size, err := newest.SizeOf(b.table.Physical)
		if err != nil {
			return err
		}
		if b.ahead = size.Rows > 0 && size.Bytes >= t.largeBytes()/partsMax; b.ahead {
			total += size.Bytes
		}
	}
	for _, b := range builds {
		b.ahead = b.ahead && total >= t.largeBytes()
		b.Tracked = b.Tracked && b.ahead
	}
	return nil
}

// errLongKey ends the sort of an index that only the entry of its transaction can build.
var errLongKey = errors.New("a key is too long for a piece")

func (b *build) run(ctx context.Context) error {
	t, cat := b.tx, b.plan.NewCatalog
	var err error
	if b.ahead {
		err = b.send(ctx)
		if err != nil && b.Tracked { // The leader would drop it, too. Until then each write would be listed.
			b.sender.Drop(ctx, b.Build)
		}
		if errors.Is(err, errLongKey) {
			b.ahead, err = false, nil
		}
	}
	if err == nil && !b.proven {
		err = t.readNewestRows(ctx, cat, func(_ *state, trees storage.Snapshot) error { return b.validate(ctx, trees) })
	}
	return b.failure(err)
}

// failure returns the client's error.
func (b *build) failure(err error) error {
	t, cat := b.tx, b.plan.NewCatalog
	if twice, ok := errors.AsType[*descriptor.Duplicate](err); ok {
		return b.plan.Duplicate(cat, twice.Index, twice.Key, t.ValueEnv(cat))
	}
	return t.translate(b.plan, err)
}

// validate looks for rows that do not fit the index, as far as send has not.
func (b *build) validate(ctx context.Context, trees storage.Snapshot) error {
	def, env := b.index.Definition, b.tx.sortingEnv(ctx, b.plan.NewCatalog)
	switch {
	case def.Asserted():
		rivals, err := b.index.Excluder(trees, env)
		if err != nil {
			return err
		}
		return b.index.EachKey(trees, env, func(_ int64, key, _ []types.Value) error {
			conflict, err := rivals.Find(key)
			if conflict != nil {
				return b.plan.Conflicting(b.plan.NewCatalog, def, conflict, b.tx.ValueEnv(b.plan.NewCatalog))
			}
			return err
		})
	case b.ahead:
	case def.Immediate():
		all := func(rowid int64, key, row []types.Value) (bool, error) { return true, b.checkKey(rowid, key, row) }
		return b.index.EachEntry(trees, env, all, func([]types.Value) error { return nil })
	case descriptor.Evaluates(def):
		return b.index.EachKey(trees, env, b.checkKey)
	}
	return nil
}

// checkKey is descriptor.Index.CheckGrowth for an index that is new. Later rows are not asked, and so neither is a later build.
func (b *build) checkKey(_ int64, key, row []types.Value) error {
	err := b.index.CheckGrowth(key, row)
	if err != nil && b.plan.Catalog.Index(b.index.Definition.OID) != nil {
		return nil
	}
	return err
}

func (b *build) report(phase BuildPhase, done int64) {
	b.tx.building.Store(&BuildProgress{Table: b.table.OID, Index: b.index.Definition.OID, Concurrently: b.Tracked, Phase: phase, Rows: b.keys.Records, Done: done})
}

// send gives the log all keys.
func (b *build) send(ctx context.Context) (err error) {
	t := b.tx
	if b.Build, err = t.newBuild(ctx); err != nil {
		return err
	}
	file := t.Space().NewSpool(t.largeBytes())
	defer file.Close()
	b.keys = bulk.NewContent(file)
	for _, step := range []func(context.Context) error{b.track, b.sort, b.load, b.catchUp} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// sort keeps the keys that the index has in the newest state, and then lets that state go.
func (b *build) sort(ctx context.Context) error {
	t, cat := b.tx, b.plan.NewCatalog
	b.report(Sorting, 0)
	lister := bulk.Lister{PieceBytes: t.pieceBytes() / piecesInLarge, Take: func(list bulk.List) error {
		if len(list.Bytes) > keyBytesMax {
			return errLongKey
		}
		return b.keys.Add(list)
	}}
	err := t.readNewestRows(ctx, cat, func(newest *state, trees storage.Snapshot) (err error) {
		var changed *storage.Rows
		if b.Tracked {
			changed, err = b.Build.Changed(trees, nil, 0)
		} else {
			b.conditions = t.appendUnchanged(nil, b.table, newest)
			b.Last, err = newest.LastRowID(b.table.Physical)
		}
		if err != nil {
			return err
		}
		wanted := func(rowid int64, key, row []types.Value) (bool, error) {
			if err := b.checkKey(rowid, key, row); err != nil || changed == nil {
				return true, err
			}
			listed, err := storage.Find(changed, []types.Value{types.IntValue(rowid)})
			return !listed, err
		}
		trees = bulk.Renumbered(trees, t.changes.Lasting(b.Rows, b.Last))
		return b.index.EachEntry(trees, t.sortingEnv(ctx, cat), wanted, func(entry []types.Value) error { return lister.Add(0, entry...) })
	})
	if err != nil {
		return err
	}
	return lister.Flush()
}

// load sends the keys of a build.
func (b *build) load(ctx context.Context) error {
	if err := b.sender.Begin(ctx, b.Build.Begin(sqlfsm.IndexShape(b.index.Tree.Keys)), b.keys.Bytes); err != nil {
		return err
	}
	var done int64
	return b.keys.Each(func(list bulk.List) error {
		b.report(Loading, done)
		done += int64(list.Records)
		return b.sender.Append(ctx, b.Build, list.Tree, list.Bytes)
	})
}
