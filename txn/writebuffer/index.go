package writebuffer

import (
	"slices"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// Keys says how an index gets its entries.
type Keys struct {
	// Reads are the fields that Each needs, with their slots in a row of Width values.
	Reads []storage.Column
	Width int
	// Each gives take the keys of a row, which are valid for the call. A b-tree has at most one, and an inverted index one for each term.
	Each func(row []types.Value, take func(key []types.Value)) error
}

// index has the keys that the versions of a table have in one of its indexes.
type index struct {
	// entries is nil until the index is opened. From then on it has the keys of all versions before indexed.
	entries *tree
	indexed Seq
	// added is the view in which AddIndex has made it, or the zero view.
	added View
}

// storedSeq is the sequence number in the entry of a stored row. It is before all versions.
const storedSeq Seq = -1

// AddIndex gives the table an index that no snapshot has, or has with other keys. Nobody else may change the stored rows from now on.
func (t *Table) AddIndex(name string) error {
	was, is := t.index(name), &index{indexed: t.buffer.End()}
	return t.buffer.define(func() {
		is.added, t.indexes[name] = t.buffer.View(), is
	}, func() {
		is.added.Release()
		t.indexes[name] = was
	})
}

func (t *Table) index(name string) *index {
	if t.indexes == nil {
		t.indexes = map[string]*index{}
	}
	if t.indexes[name] == nil {
		t.indexes[name] = &index{}
	}
	return t.indexes[name]
}

// isAdded tells whether AddIndex has made the index. It takes nil.
func (ix *index) isAdded() bool { return ix != nil && ix.added.buffer != nil }

// termOrder is the order of the entries that the buffer has of an inverted index.
var termOrder = make([]storage.Key, 1)

// catchUp returns the tree of an index, with the entries of all versions that the snapshot shows.
func (s *Snapshot) catchUp(t *Table, stored *storage.Tree) (*tree, error) {
	ix := t.index(stored.Name)
	if ix.entries != nil && !stored.Inverted && !ix.isAdded() && !slices.EqualFunc(ix.entries.keys, stored.Keys, sameOrder) {
		*ix = index{} // Others have built it anew, after a rollback has given up the table's lock.
	}
	if n := len(t.written); ix.entries != nil && (n == 0 || ix.indexed >= min(s.view.end, t.written[n-1].to)) {
		return ix.entries, nil
	}
	keys, err := s.schema.Keys(stored)
	if err != nil {
		return nil, err
	}
	in := &indexer{Keys: keys, entries: ix.entries, row: make([]types.Value, keys.Width)}
	if in.entries == nil {
		if err := s.begin(in, t, stored); err != nil {
			return nil, err
		}
		ix.entries = in.entries
	}
	fields := s.newFieldReader(t, stored.Table, keys.Reads)
	err = t.Scan(ix.indexed, s.view.end, func(v *Version) error {
		if ix.indexed = v.seq; v.Deleted() {
			return nil
		}
		if err := fields.read(v, v.RowID, nil, in.row); err != nil {
			return err
		}
		return in.add(v.RowID, v.seq)
	})
	if err == nil {
		ix.indexed = max(ix.indexed, s.view.end)
	}
	return ix.entries, err
}

// begin makes the tree of an index. An added one gets the rows of that moment, and no earlier versions: its expressions may fail for those.
func (s *Snapshot) begin(in *indexer, t *Table, stored *storage.Tree) error {
	in.entries = &tree{buffer: t.buffer, keys: stored.Keys}
	if stored.Inverted {
		in.entries.keys = termOrder
	}
	ix := t.index(stored.Name)
	if !ix.isAdded() {
		return nil
	}
	rows, err := ix.added.Over(s.Snapshot, s.schema).open(t, &storage.Tree{Name: stored.Table}, storage.Fetching)
	if err != nil {
		return err
	}
	fields, err := rows.Select(in.Reads)
	if err != nil {
		return err
	}
	more, err := rows.Seek(nil, false, false)
	for ; more; more, err = rows.Step(false) {
		if err := fields.Read(in.row); err != nil {
			return err
		}
		if err := in.add(rows.RowID(), rows.seq()); err != nil {
			return err
		}
	}
	return err
}

// indexer adds the keys of rows to a tree.
type indexer struct {
	Keys
	entries *tree
	row     []types.Value
}

// add adds those of indexer.row, or none of them.
func (in *indexer) add(rowid int64, seq Seq) error {
	if err := in.entries.buffer.makeRoom(); err != nil {
		return err
	}
	return in.Each(in.row, func(key []types.Value) { in.entries.add(entry{key: types.CloneRow(key), rowid: rowid, seq: seq}) })
}

func sameOrder(a, b storage.Key) bool { return a.Collation == b.Collation && a.Desc == b.Desc }
