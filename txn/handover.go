package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/rowlocks"
	"polyreme/txn/writebuffer"
)

// The hand-over of hot rows
//
// A transaction that has had to wait for a row offers that row with its entry (locks/handover.go). The next UPDATE by key then need not
// wait until the entry is applied. It inherits the row: its write buffer assumes the offered values, and the statement runs on these. So the
// writers of a hot row share a batch of the log.
//
// The client must see nothing that is not committed. So an heir is told only that its UPDATE has changed one row, and the values of columns that
// are the same in the committed row. It may go on only with writes by key to other tables, and with COMMIT. Before any other statement, and before any
// other outcome of that UPDATE, the transaction waits for the end of the one from which it has inherited (confirm). An UPDATE that is a transaction of its
// own may return any column, since its client is answered after the commit.
//
// The heir's entry has the inherited values as its condition. Where the first transaction has failed after all, the heir finds that out
// by the log's refusal or when it confirms. Its UPDATE then runs again on the true row, and the client notices nothing if that
// changes one row, too. Otherwise the transaction fails with 40001.

// handOverWritesMax is up to how many writes a transaction takes part. A longer one has no hot row for long.
const handOverWritesMax = 64

// handOver offers and inherits the hot rows of a transaction.
type handOver struct {
	tx          *Transaction
	awaited     []locks.Key    // It has waited for these rows or inherited them, and changed them.
	unconfirmed []*inheritance // Also those of updates that were undone.
}

// inheritance says that an UPDATE has run on values of its row that were not committed yet.
type inheritance struct {
	locks.Inheritance
	row locks.Key
	// update is that statement, and settings are those that it ran under.
	update   *Portal
	settings *settings.State
	// shown are the columns that its client has seen before the commit.
	shown []string
	// first and end are the part of the write buffer that has the values and the change. They are equal if that was undone.
	first, end writebuffer.Seq
	// ended is a state after the end of the transaction that has offered the values, or 0 while none is known.
	ended raftlog.Index
}

// undo follows ROLLBACK TO. A savepoint confirms all rows, so the others were inherited after it.
func (h *handOver) undo() {
	for _, from := range h.unconfirmed {
		from.end = from.first
	}
}

// takesPart tells whether the transaction may offer and inherit rows. Held writes that have offered one have to give up all locks
// before they run again, which only a transaction without other statements may.
func (h *handOver) takesPart() bool {
	if h.tx.attempting() && !h.tx.attempt.isLone() {
		return false
	}
	return !h.tx.oneSnapshot() && !h.tx.changesSchema() && h.tx.writes <= handOverWritesMax
}

// seesOnlyLocked tells whether a write finds its rows by their keys, and reads no row without its lock.
func seesOnlyLocked(p *plans.Plan) bool { return p.SelfContained && p.GoesByLocks() }

// mayInherit tells whether an UPDATE by key that is about to run may inherit its row. No query may be open that would see the values, and
// a transaction that can restart would keep the lock without them.
func (h *handOver) mayInherit(p *plans.Plan) bool {
	t := h.tx
	return h.takesPart() && !t.restarts() && t.current == nil && len(t.open) == 0 && (seesOnlyLocked(p) && !p.ReturnsChange || t.attempt.isLone()) &&
		p.Catalog.RelationByOID(p.Target).Versioned
}

// errInherited ends the first run of an UPDATE whose lock has come with newer values than its state has.
var errInherited = errors.New("the row was inherited")

// inherit runs such an UPDATE on these values. Unless it changes just that row it runs once more, when they are committed.
func (h *handOver) inherit(ctx context.Context, p *Portal, look *firstLook) (result raftlog.StatementResult, err error) {
	t := h.tx
	from := &inheritance{Inheritance: *look.grant.Inherited, row: look.row, update: &Portal{Plan: p.Plan, Params: types.CloneRow(p.Params)}, settings: t.settings}
	if !t.attempt.isLone() {
		from.shown = p.Plan.Returned
	}
	before, first := t.changes.Mark(), t.changes.Rows.End()
	fits, err := h.assume(ctx, from)
	if fits {
		h.unconfirmed = append(h.unconfirmed, from)
		result, err = t.runModify(ctx, p)
		t.index = max(t.index, look.grant.AsNewAs())
	}
	if fits && err == nil && result.Changed == 1 {
		t.changes.Release(before)
		t.node.Inherited.Add(1)
		from.first, from.end, h.awaited = first, t.changes.Rows.End(), append(h.awaited, from.row)
		return result, nil
	}
	t.changes.RollbackTo(before, false)
	if t.changes.Release(before); err != nil && !dependsOnData(err) {
		return result, err
	}
	if err := h.outlast(ctx, from); err != nil {
		return result, err
	}
	if err := t.takeState(ctx, p, true); err != nil {
		return result, err
	}
	return t.changeByKey(ctx, p)
}

// image is a row as one transaction hands it to another (sqlfsm.Reader.ImageColumns).
type image struct {
	columns []string
	tied    []bool
	// encoded has the values. It is nil if there is no such row.
	encoded []byte
}

// imageOf reads that of a row.
func imageOf(source resultset.Source, row locks.Key) (im image, err error) {
	table := &storage.Tree{Name: catalog.TablePhysical(row.Relation)}
	err = source.Read(func(trees storage.Snapshot) error {
		if im.columns, im.tied, err = source.ImageColumns(table.Name); err != nil {
			return err
		}
		rows, err := storage.OpenRows(trees, table, storage.Named(im.columns...), len(im.columns))
		if err != nil {
			return err
		}
		values, err := rows.Fetch(row.Row)
		im.encoded = raftlog.AppendValues(nil, values)
		return err
	})
	return im, err
}

// decode returns the values of an encoded row with the columns of the image, or nil if it has others.
func (im image) decode(encoded []byte) []types.Value {
	values := make([]types.Value, len(im.columns))
	if rest, err := raftlog.DecodeValues(encoded, values); err != nil || len(rest) > 0 {
		return nil
	}
	return values
}

// compare returns the inherited values of the row, or nil unless these have the columns of the image, and its values in those that the client is shown.
// sameKeys tells that they also leave its unique keys and its parents alone.
func (im image) compare(from *inheritance) (is []types.Value, sameKeys bool) {
	was, is := im.decode(im.encoded), im.decode([]byte(from.Values))
	differs := func(column string) bool {
		i := slices.Index(im.columns, column)
		return i < 0 || !was[i].Identical(is[i])
	}
	if was == nil || is == nil || slices.ContainsFunc(from.shown, differs) {
		return nil, false
	}
	for i, tied := range im.tied {
		if tied && !was[i].Identical(is[i]) {
			return is, false
		}
	}
	return is, true
}

// assume gives a row the values that were inherited. fits is false, and nothing changes, if the row is missing, or would get another unique
// key, another parent or another value that the client is shown.
func (h *handOver) assume(ctx context.Context, from *inheritance) (fits bool, err error) {
	if err := h.tx.ensureState(ctx); err != nil {
		return false, err
	}
	stored, err := imageOf(resultset.Source{Reader: h.tx.state.Reader}, from.row)
	is, sameKeys := stored.compare(from)
	if err != nil || !sameKeys {
		return false, err
	}
	err = h.tx.changes.Assume(from.update.Plan.Catalog.RelationByOID(from.row.Relation), from.row.Row, stored.columns, is)
	return err == nil, err
}

// outlast waits until the transaction from which a row was inherited has ended, and until this node has what that has committed.
func (h *handOver) outlast(ctx context.Context, from *inheritance) error {
	t := h.tx
	if from.ended != 0 {
		return nil
	}
	row := locks.Item{Key: from.row, Mode: locks.ForNoKeyUpdate}
	if _, err := t.request(ctx, locks.Request{Items: []locks.Item{row}, Wait: locks.Outlast, Only: from.From, Patience: t.settings.CommitTimeout}); err != nil {
		return err
	}
	if err := t.catchUp(ctx); err != nil {
		return err
	}
	from.ended = t.node.Store.AppliedIndex()
	t.index = max(t.index, from.ended)
	return nil
}

// outlastAll is outlast for all rows that are not confirmed. For the client these transactions have committed, so what it looks for next
// has to be found if they have written it.
func (h *handOver) outlastAll(ctx context.Context) (err error) {
	for i := 0; err == nil && i < len(h.unconfirmed); i++ {
		err = h.outlast(ctx, h.unconfirmed[i])
	}
	return err
}

// confirmBefore is confirm before a statement that might show inherited values, or change their rows again.
func (c *Client) confirmBefore(ctx context.Context, p *plans.Plan) error {
	t := c.tx
	if t == nil || len(t.hot.unconfirmed) == 0 {
		return nil
	}
	uses := func(from *inheritance) bool {
		return slices.Contains(p.ReadsRelations, from.row.Relation) || slices.Contains(p.MayWrite, from.row.Relation)
	}
	if seesOnlyLocked(p) && t.hot.takesPart() && !slices.ContainsFunc(t.hot.unconfirmed, uses) {
		return nil
	}
	return t.hot.confirm(ctx)
}

// confirm makes sure that all inherited values are committed. Where they are not, the UPDATE runs again.
func (h *handOver) confirm(ctx context.Context) error {
	for len(h.unconfirmed) > 0 {
		from := h.unconfirmed[0]
		if from.first < from.end {
			if err := h.confirmRow(ctx, from); err != nil {
				return err
			}
		}
		h.unconfirmed = h.unconfirmed[1:]
	}
	return nil
}

func (h *handOver) confirmRow(ctx context.Context, from *inheritance) error {
	if err := h.outlast(ctx, from); err != nil {
		return err
	}
	if err := h.tx.advance(ctx); err != nil {
		return err
	}
	committed, err := imageOf(resultset.Source{Reader: h.tx.state.Reader}, from.row)
	if err != nil || string(committed.encoded) == from.Values {
		return err
	} else if is, _ := committed.compare(from); is == nil && from.shown != nil {
		return rowlocks.ErrUpdated()
	}
	return h.updateAgain(ctx, from)
}

// updateAgain takes back an UPDATE that has inherited its row, and runs it on the newest state. It becomes the
// last change: no later one depends on it, and no savepoint has been set since.
func (h *handOver) updateAgain(ctx context.Context, from *inheritance) error {
	t := h.tx
	t.changes.Retract(from.row.Relation, from.first, from.end)
	from.end = from.first
	defer func(now *settings.State) { t.settings = now }(t.settings)
	t.settings = from.settings
	p := from.update
	if err := t.takeState(ctx, p, true); err != nil {
		return err
	}
	result, err := t.runModify(ctx, p)
	if dependsOnData(err) || err == nil && result.Changed != 1 {
		return rowlocks.ErrUpdated()
	} else if err != nil {
		return err
	}
	if t.attempt.isLone() {
		t.attempt.results[0] = result
	}
	return t.commit.inspectAgain(ctx)
}

// offers returns the raftlog.Entry.Notice that offers the hot rows of the transaction, or nil.
func (h *handOver) offers(ctx context.Context) ([]byte, error) {
	t := h.tx
	if len(h.awaited) == 0 || !h.takesPart() || t.commit.isPrepared() || t.changes.Replaced != nil {
		return nil, nil
	}
	if err := t.ensureState(ctx); err != nil {
		return nil, err
	}
	now := t.viewOf(t.state, t.state.catalog)
	defer now.release()
	var offers []locks.Offer
	for _, row := range h.awaited[:min(len(h.awaited), locks.OffersMax)] {
		if !t.locks.Has(locks.Item{Key: row, Mode: locks.ForNoKeyUpdate}) { // ROLLBACK TO has given it up.
			continue
		}
		image, err := imageOf(now.Source, row)
		if err != nil {
			return nil, err
		} else if image.encoded != nil && len(image.encoded) <= locks.OfferBytesMax {
			offers = append(offers, locks.Offer{Row: row, Values: string(image.encoded)})
		}
	}
	if offers == nil {
		return nil, nil
	}
	return t.locks.Offer(offers), nil
}
