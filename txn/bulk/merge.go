package bulk

import (
	"cmp"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/txn/writebuffer"
)

// keptIndex says how the entries of a copied index come of the stored ones.
type keptIndex struct {
	stored storage.Snapshot
	// gone has the rows whose stored entries are left out.
	gone storage.RowSet
	// fresh shows only the rows whose keys are merged with the others. It is nil if there are none.
	fresh storage.Snapshot
}

// rowGroupsMax bounds a storage.RowSet to about 10 MB.
const rowGroupsMax = 1 << 18

// changedRows returns those of the versions of a table before some place, and the ones among them that have been deleted. Both are nil if they are too many.
func changedRows(rows *writebuffer.Table, end writebuffer.Seq) (changed, deleted storage.RowSet, err error) {
	if changed, deleted = (storage.RowSet{}), (storage.RowSet{}); rows == nil { // All changes were undone.
		return changed, deleted, nil
	}
	err = rows.Scan(0, end, func(v *writebuffer.Version) error {
		if changed == nil || len(changed) == rowGroupsMax {
			changed, deleted = nil, nil
		} else if changed.Add(v.RowID); v.Deleted() {
			deleted.Add(v.RowID)
		}
		return nil
	})
	return changed, deleted, err
}

// each gives take all records of the index in order. Each has its keys, and then a rowid or a posting.
func (k keptIndex) each(index *descriptor.Index, env *builtin.Env, take func(record []types.Value) error) (err error) {
	m := merge{index: index, gone: k.gone, meter: env.Meter(), take: take, record: make([]types.Value, len(index.Tree.Keys)+1)}
	if m.stored, err = k.stored.Open(index.Tree, storage.Fetching); err != nil {
		return err
	}
	if err = m.settle(m.stored.Seek(nil, false, false)); err == nil && k.fresh != nil {
		err = index.EachEntry(k.fresh, env, nil, m.insert)
	}
	for err == nil && m.record != nil {
		err = m.pass()
	}
	return err
}

// merge goes through the stored entries of an index.
type merge struct {
	index  *descriptor.Index
	stored storage.Cursor
	gone   storage.RowSet
	meter  *types.Meter
	take   func(record []types.Value) error
	// record is the next one that stays, or nil after the last.
	record []types.Value
}

// settle follows a move of the cursor, and finds that record.
func (m *merge) settle(more bool, err error) error {
	for ; more; more, err = m.stored.Step(false) {
		if err := cmp.Or(m.meter.Charge(entryWork), m.stored.Keys(m.record)); err != nil || !m.gone.Has(m.record[len(m.record)-1].Int64()) {
			return err
		}
	}
	m.record = nil
	return err
}

func (m *merge) pass() error {
	if err := m.take(m.record); err != nil {
		return err
	}
	return m.settle(m.stored.Step(false))
}

// insert passes the records that come before a new entry, and then that entry. Others may have committed its unique key, if that had no lock.
func (m *merge) insert(entry []types.Value) error {
	for last := len(entry) - 1; m.record != nil; {
		order := m.index.Compare(m.record, entry)
		if order == 0 && m.index.Definition.Immediate() && !slices.ContainsFunc(entry, types.Value.IsNull) {
			return &descriptor.Duplicate{Index: m.index.Definition, Key: types.CloneRow(entry[:last])}
		} else if cmp.Or(order, cmp.Compare(m.record[last].Int64(), entry[last].Int64())) > 0 {
			break
		}
		if err := m.pass(); err != nil {
			return err
		}
	}
	return m.take(entry)
}

// someRows are trees in which a scan of a whole table gives only the rows of a set.
type someRows struct {
	storage.Snapshot
	rows storage.RowSet
}

func (s someRows) Open(tree *storage.Tree, use storage.Use) (storage.Cursor, error) {
	c, err := s.Snapshot.Open(tree, use)
	return someRowsCursor{c, s.rows}, err
}

type someRowsCursor struct {
	storage.Cursor
	rows storage.RowSet
}

func (c someRowsCursor) Seek(key []types.Value, beyond, backward bool) (bool, error) {
	if more, err := c.Cursor.Seek(key, beyond, backward); !more || c.rows.Has(c.RowID()) {
		return more, err
	}
	return c.Step(backward)
}

func (c someRowsCursor) Step(backward bool) (bool, error) {
	for {
		if more, err := c.Cursor.Step(backward); !more || c.rows.Has(c.RowID()) {
			return more, err
		}
	}
}
