package overlay

import (
	"cmp"
	"math"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// cursor implements storage.Cursor by merging two cursors on the same tree.
//
// Both move in step. So the cursor of the workspace never runs ahead in search of a changed row, and a short scan stays short
// however large the table is.
type cursor struct {
	table      *table
	newer, own side
	at         *side // the one that has the entry
	backward   bool
	keys       []types.Value // has room for those of an entry, without the rowid
}

// side is one of the two cursors.
type side struct {
	storage.Cursor
	valid bool  // it stands on an entry
	rowid int64 // of that entry, in the view
}

// Seek implements storage.Cursor.
func (k *cursor) Seek(key []types.Value, beyond, backward bool) (bool, error) {
	k.backward = backward
	found, err := k.newer.Seek(key, beyond, backward)
	if k.arrive(&k.newer, found); err != nil {
		return false, err
	}
	key, beyond = k.keyInWorkspace(key, beyond)
	found, err = k.own.Seek(key, beyond, backward)
	if k.arrive(&k.own, found); err != nil {
		return false, err
	}
	return k.settle()
}

// keyInWorkspace converts what Seek is given, where that ends with a rowid.
func (k *cursor) keyInWorkspace(key []types.Value, beyond bool) ([]types.Value, bool) {
	t, last := k.table, len(k.keys)
	if t.firstOwn == 0 || len(key) <= last || key[last].Kind != types.Int || key[last].Int64() < t.firstOwn {
		return key, beyond
	}
	rowid := t.inWorkspace(key[last].Int64())
	if !t.numbers(key[last].Int64()) { // it lies between the old rows of the workspace and its new ones
		rowid, beyond = t.firstOwn, k.backward
	}
	return append(slices.Clone(key[:last]), types.IntValue(rowid)), beyond
}

// Step implements storage.Cursor.
func (k *cursor) Step(backward bool) (bool, error) {
	if backward != k.backward { // the other side is ahead in the old direction
		key := make([]types.Value, len(k.keys), len(k.keys)+1)
		if err := k.Keys(key); err != nil {
			return false, err
		}
		for i := range key {
			key[i] = key[i].Clone()
		}
		return k.Seek(append(key, types.IntValue(k.at.rowid)), true, backward)
	}
	if err := k.step(k.at); err != nil {
		return false, err
	}
	return k.settle()
}

func (k *cursor) step(s *side) error {
	found, err := s.Step(k.backward)
	k.arrive(s, found)
	return err
}

// arrive notes whether a side has found an entry.
func (k *cursor) arrive(s *side, found bool) {
	if s.valid = found; found && s == &k.own {
		s.rowid = k.table.inView(s.RowID())
	} else if found {
		s.rowid = s.RowID()
	}
}

// settle passes over the entries that the view lacks: changed rows in the newer snapshot, and all other rows in the workspace.
func (k *cursor) settle() (bool, error) {
	for k.newer.valid || k.own.valid {
		first, err := k.first()
		if err != nil {
			return false, err
		}
		if k.table.changed(first.rowid) == (first == &k.own) {
			k.at = first
			return true, nil
		}
		first.Reject()
		if err := k.step(first); err != nil {
			return false, err
		}
	}
	return false, nil
}

// first returns the side whose entry comes first in the direction of the cursor.
func (k *cursor) first() (*side, error) {
	if !k.own.valid {
		return &k.newer, nil
	} else if !k.newer.valid {
		return &k.own, nil
	}
	if err := k.own.Keys(k.keys); err != nil {
		return nil, err
	}
	order, err := k.newer.Compare(k.keys)
	if order = cmp.Or(order, cmp.Compare(k.newer.rowid, k.own.rowid)); order == 0 || order < 0 != k.backward {
		return &k.newer, err
	}
	return &k.own, err
}

// Compare implements storage.Cursor.
func (k *cursor) Compare(key []types.Value) (int, error) {
	last := len(k.keys)
	order, err := k.at.Compare(key[:min(len(key), last)])
	if order != 0 || len(key) <= last {
		return order, err
	}
	return types.CompareNative(types.IntValue(k.at.rowid), key[last]), err
}

// Keys implements storage.Cursor.
func (k *cursor) Keys(into []types.Value) error { return k.at.Keys(into) }

// Reject implements storage.Cursor.
func (k *cursor) Reject() { k.at.Reject() }

// RowID implements storage.Cursor.
func (k *cursor) RowID() int64 { return k.at.rowid }

// RowIDAhead implements storage.Cursor. No workers share the scan of a view, so all the rest is one part.
func (k *cursor) RowIDAhead(int) int64 { return math.MaxInt64 }

// Select implements storage.Cursor.
func (k *cursor) Select(columns []storage.Column) (_ storage.Reader, err error) {
	r := &reader{cursor: k}
	for _, c := range columns {
		if c.Name == storage.RowID || c.Name == catalog.RowIDColumn {
			r.rowids = append(r.rowids, c.Slot)
		}
	}
	if r.newer, err = k.newer.Select(columns); err == nil {
		r.own, err = k.own.Select(columns)
	}
	return r, err
}

// reader implements storage.Reader.
type reader struct {
	cursor     *cursor
	newer, own storage.Reader
	rowids     []int // the slots that get the rowid
}

// Read implements storage.Reader.
func (r *reader) Read(slots []types.Value) error {
	k := r.cursor
	if k.at == &k.newer {
		return r.newer.Read(slots)
	}
	err := r.own.Read(slots)
	for _, slot := range r.rowids {
		slots[slot] = types.IntValue(k.own.rowid)
	}
	return err
}
