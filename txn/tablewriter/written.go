package tablewriter

import (
	"fmt"

	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/txn/writebuffer"
)

// writtenChildren finds the keys of the children that the transaction has written. A check that comes later than its write asks it first: as in
// PostgreSQL, no parent is locked for a child that has been deleted meanwhile, or has got another key.
type writtenChildren struct {
	search *descriptor.Search
	// entries is nil if any key may still be there.
	entries storage.Cursor
}

func (r *round) writtenChildren(k *descriptor.ForeignKey) (w writtenChildren, err error) {
	s := k.Children
	if k.Constraint.Period || !writebuffer.Overwrites(r.own.source, s.Table.Tree) {
		return w, nil
	}
	keys := writebuffer.Keys{Reads: s.Select(), Width: len(s.Terms), Each: func(row []types.Value, take func([]types.Value)) error {
		take(s.AppendStored(nil, s.KeyOf(row)))
		return nil
	}}
	w.search = s
	w.entries, err = writebuffer.Written(r.own.source, s.Tree(fmt.Sprint("foreign key ", k.Constraint.OID)), keys)
	return w, err
}

func (w writtenChildren) mayHave(key []types.Value) (bool, error) {
	if w.entries == nil {
		return true, nil
	}
	return storage.Find(w.entries, w.search.AppendStored(nil, key))
}
