package changeset

import (
	"bytes"
	"maps"
	"math"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/writebuffer"
)

// The keys that an entry brings
//
// Apply evaluates nothing, so it cannot keep an index that is not plain (descriptor.IsPlain). COMMIT compares what such an index has with what it
// should have after all changes, and appends the difference to the buffer. So a row costs the same however often it has changed, and an index that others
// have added meanwhile gets its keys, too.

// Keyed returns the tables that may need such keys, sorted.
func (s *Set) Keyed() (tables []uint32) {
	if !s.writesTrees() {
		return nil
	}
	for _, t := range s.tallies.list {
		if t.Rows() > 0 && (hasLoggedKeys(t.committed, t.Table.OID) || hasLoggedKeys(s.Schema().Catalog, t.Table.OID)) {
			tables = append(tables, t.Table.OID)
		}
	}
	for _, st := range s.Statements {
		for _, op := range st.Plan.Ops {
			if op.Index != 0 && op.Bare && s.Schema().Catalog.Index(op.Index) != nil {
				tables = append(tables, s.Schema().Catalog.Index(op.Index).Table)
			}
		}
	}
	slices.Sort(tables)
	return slices.Compact(tables)
}

func hasLoggedKeys(cat *catalog.Catalog, oid uint32) bool {
	if cat == nil || cat.RelationByOID(oid) == nil {
		return false
	}
	return slices.ContainsFunc(cat.RelationByOID(oid).Indexes, func(i *catalog.Index) bool { return !descriptor.IsPlain(cat, i) })
}

// Tentatively returns a function that takes back what the buffer gets from now on. The keys are for one entry, which may be refused.
func (s *Set) Tentatively() (undo func()) {
	before := s.Buffer(nil).View()
	return func() {
		s.Rows.RollbackTo(before)
		before.Release()
	}
}

// AddKeys appends those of one index. trees show all changes over a state that has the rows which the transaction has found. It tells whether the keys
// are right only while all stored rows of the table stay as they are.
func (s *Set) AddKeys(index *descriptor.Index, trees storage.Snapshot, schema writebuffer.Schema, env *builtin.Env) (ofAllRows bool, err error) {
	d := &difference{index: index, env: env, trees: trees, rows: s.Table(index.Search.Table.Relation), encoder: s.newEncoder(nil, nil)}
	switch definition, built := s.lastDefinition(index.Tree.Name); {
	case d.rows.Created():
		err = d.addAll()
	case built != nil:
		err = d.compare(built.At.Over(writebuffer.Stored(trees), schema), false)
	case definition != "":
		ofAllRows, err = d.fill()
	case !s.LeavesIndex(index):
		err = d.compare(writebuffer.Stored(trees), true)
	}
	if err != nil {
		return false, err
	}
	return ofAllRows, d.flush()
}

// difference collects that of one index.
type difference struct {
	index   *descriptor.Index
	env     *builtin.Env
	trees   storage.Snapshot
	rows    *writebuffer.Table
	encoder *encoder
	// open has the operations that are not in the buffer yet, by their place in keyKinds. They have so many bytes.
	open  [len(keyKinds)]raftlog.Operation
	bytes int64
	// entries is the stored index if it is a b-tree with an expression. stale has the rows that lack their old keys there.
	entries storage.Cursor
	stale   map[int64]bool
}

type keyKind struct {
	action   raftlog.RowAction
	numbered bool
}

// keyKinds has deletions first, since the old and the new key of a row may be equal in the order of the index.
var keyKinds = [...]keyKind{{raftlog.Delete, false}, {raftlog.Delete, true}, {raftlog.Insert, false}, {raftlog.Insert, true}}

func (d *difference) add(action raftlog.RowAction, rowid int64, entries ...[]types.Value) error {
	kind := keyKind{action: action}
	if d.index.Search.Table.RowID == descriptor.None {
		rowid, kind.numbered = d.encoder.logged(d.rows, rowid)
	}
	op := &d.open[slices.Index(keyKinds[:], kind)]
	for _, entry := range entries {
		op.Params, op.Sets = append(append(op.Params, types.IntValue(rowid)), entry...), op.Sets+1
		if d.bytes += descriptor.RecordBytes(entry); d.bytes < operationBytes {
			continue
		}
		if err := d.flush(); err != nil {
			return err
		}
	}
	return nil
}

func (d *difference) flush() error {
	s := d.encoder.set
	for i, kind := range keyKinds {
		if d.open[i].Sets == 0 {
			continue
		}
		op := s.Session.Operations.Write(raftlog.RowChange{Relation: d.index.Definition.Table, Tree: d.index.Tree.Name, Keys: true, Action: kind.action, Numbered: kind.numbered})
		op.Params, op.Sets = d.open[i].Params, d.open[i].Sets
		if err := s.note(&op); err != nil {
			return err
		}
		d.open[i] = raftlog.Operation{Params: op.Params[:0]}
	}
	d.bytes = 0
	return nil
}

// entriesOf is descriptor.Index.Entries for a row that may be nil.
func (d *difference) entriesOf(row []types.Value) ([][]types.Value, error) {
	const rowWork = 500
	if err := d.env.Meter().Charge(rowWork); row == nil || err != nil {
		return nil, err
	}
	return d.index.Entries(d.env, row)
}

func (d *difference) addRow(rowid int64, row []types.Value) error {
	entries, err := d.entriesOf(row)
	if err != nil {
		return err
	}
	return d.add(raftlog.Insert, rowid, entries...)
}

// addAll is for an index that is empty at the end of the entry.
func (d *difference) addAll() error {
	if d.index.Definition.Immediate() {
		return d.index.EachEntry(d.trees, d.env, nil, func(entry []types.Value) error {
			last := len(entry) - 1
			return d.add(raftlog.Insert, entry[last].Int64(), types.CloneRow(entry[:last]))
		})
	}
	rows, err := d.index.Open(d.trees)
	if err != nil {
		return err
	}
	return rows.Each(d.addRow)
}

// firstRows is up to how many rows a new inverted index gets at once. Otherwise service/backfill gives it all.
const firstRows = 64

// fill is addAll for a new index of a stored table. It tells whether it has read the rows.
func (d *difference) fill() (bool, error) {
	if !d.index.Tree.Inverted {
		return true, d.addAll()
	}
	rows, err := d.index.Open(d.trees)
	if err != nil {
		return false, err
	}
	more, err := rows.Seek(nil, false, false)
	for count := 0; more && count < firstRows; count++ {
		more, err = rows.Step(false)
	}
	if err != nil {
		return false, err
	} else if !more {
		return true, d.addAll()
	}
	return false, d.encoder.set.note(new(sqlfsm.Unfilled(d.index.Tree.Name, types.IntValue(math.MinInt64))))
}

// compare is for an index that has the keys of an earlier state. With stored that state has none of the changes.
func (d *difference) compare(earlier storage.Snapshot, stored bool) error {
	before, err := d.index.Open(earlier)
	if err != nil {
		return err
	}
	after, err := d.index.Open(d.trees)
	if err == nil && stored && !d.index.Tree.Inverted && descriptor.Evaluates(d.index.Definition) {
		d.entries, err = earlier.Open(d.index.Tree, storage.Fetching)
	}
	if err != nil {
		return err
	}
	err = d.rows.Scan(0, d.encoder.set.Rows.End(), func(v *writebuffer.Version) (err error) {
		if !v.First() {
			return nil
		}
		var old []types.Value
		if v.Found() || !stored { // Another's row under a new rowid is gone by the time that apply accepts the entry.
			if old, err = before.Fetch(v.RowID); err != nil {
				return err
			}
		}
		now, err := after.Fetch(v.RowID)
		if err != nil || (old == nil) == (now == nil) && slices.EqualFunc(old, now, types.Value.Identical) {
			return err
		}
		return d.replace(v.RowID, old, now)
	})
	if err != nil || d.stale == nil {
		return err
	}
	return d.replaceStale(after)
}

// replace gives a row the entries of its new values. Either row may be nil.
func (d *difference) replace(rowid int64, old, now []types.Value) error {
	gone, err := d.entriesOf(old)
	if err != nil {
		return err
	}
	added, err := d.entriesOf(now)
	if err != nil {
		return err
	}
	if gone, added = withoutCommon(gone, added); d.entries != nil && len(gone) > 0 {
		if there, err := storage.Find(d.entries, append(slices.Clip(gone[0]), types.IntValue(rowid))); !there {
			d.stale = with(d.stale, rowid)
			return err
		}
	}
	if err := d.add(raftlog.Delete, rowid, gone...); err != nil {
		return err
	}
	return d.add(raftlog.Insert, rowid, added...)
}

// withoutCommon takes the entries out of two lists that both have. A list of several has sorted terms.
func withoutCommon(a, b [][]types.Value) (onlyA, onlyB [][]types.Value) {
	for len(a) > 0 && len(b) > 0 {
		switch {
		case slices.EqualFunc(a[0], b[0], types.Value.Identical):
			a, b = a[1:], b[1:]
		case bytes.Compare(a[0][0].Bytes, b[0][0].Bytes) < 0:
			onlyA, a = append(onlyA, a[0]), a[1:]
		default:
			onlyB, b = append(onlyB, b[0]), b[1:]
		}
	}
	return append(onlyA, a...), append(onlyB, b...)
}

// replaceStale reads the whole index for the entries of some rows. A function that is declared IMMUTABLE has given them other keys than it gives now.
func (d *difference) replaceStale(after *storage.Rows) error {
	const entryWork = 50
	key := make([]types.Value, len(d.index.Tree.Keys))
	more, err := d.entries.Seek(nil, false, false)
	for ; more; more, err = d.entries.Step(false) {
		if err := d.env.Meter().Charge(entryWork); err != nil {
			return err
		} else if !d.stale[d.entries.RowID()] {
			continue
		}
		if err := d.entries.Keys(key); err != nil {
			return err
		}
		if err := d.add(raftlog.Delete, d.entries.RowID(), types.CloneRow(key)); err != nil {
			return err
		}
	}
	if err != nil {
		return err
	}
	for _, rowid := range slices.Sorted(maps.Keys(d.stale)) {
		now, err := after.Fetch(rowid)
		if err == nil {
			err = d.addRow(rowid, now)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
