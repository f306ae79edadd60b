package treewriter

import (
	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/builtin/nearest"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// Inverted indexes
//
// A record has a term, a block of rowids, and the posting or the codes of the rows in that block. Writers whose locks do not conflict share such a
// record. So an entry only says which row comes or goes, and that is merged here.

// The fields of a record.
const (
	termField = iota
	blockField
	rowsField
	postingFields
)

var codesTerm = types.BlobValue([]byte{nearest.List})

// postingKey returns keyChange.key for what an entry brings.
func (w *Writer) postingKey(logged []types.Value, rowid int64) (key []types.Value, ok bool) {
	switch len(logged) {
	case 1:
		w.picked = append(w.picked[:0], logged[0], types.IntValue(rowid>>inverted.BlockBits))
	case 2:
		w.picked = append(w.picked[:0], codesTerm, types.IntValue(rowid&-logged[0].Int64()), logged[1])
	default:
		return nil, false
	}
	return w.picked, true
}

// mergeBlock writes the changes of one record.
func (w *Writer) mergeBlock(entries *sqlite.Editor, changes []keyChange) error {
	var record [postingFields]types.Value
	key := changes[0].key[:rowsField]
	found, _, err := entries.FindKey(key, types.Value{})
	if found {
		err = entries.Keys(record[:])
	}
	if err != nil {
		return err
	}
	merge := mergePosting
	if len(changes[0].key) > rowsField {
		merge = mergeCodes
	}
	switch rows, err := merge(record[rowsField].Bytes, changes); {
	case err != nil:
		return err
	case len(rows) > 0:
		return w.put(entries, []types.Value{key[termField], key[blockField], types.BlobValue(rows)})
	case found:
		return entries.Delete()
	}
	return nil
}

func mergePosting(stored []byte, changes []keyChange) ([]byte, error) {
	var rows inverted.Bitmap
	rows.AddPosting(stored)
	for _, c := range changes {
		if c.deletes {
			rows.Remove(c.rowid)
		} else {
			rows.Add(c.rowid)
		}
	}
	return rows.AppendPosting(nil), nil
}

func mergeCodes(block []byte, changes []keyChange) (_ []byte, err error) {
	for i := 0; err == nil && i < len(changes); i++ {
		c := changes[i]
		var entry []byte
		offset := byte(c.rowid - c.key[blockField].Int64())
		if !c.deletes {
			entry = nearest.AppendEntry(nil, offset, c.key[rowsField].Bytes)
		}
		block, err = nearest.AppendReplaced(nil, block, offset, entry)
	}
	return block, err
}

// SetUnfilled applies a raftlog.OpUnfilled.
func (w *Writer) SetUnfilled(params []types.Value) error {
	if len(params) != 2 {
		return errMalformed
	}
	return w.editing(func() error {
		tree := &storage.Tree{Name: string(params[0].Bytes), Keys: make([]storage.Key, rowsField)}
		entries, err := w.trees.Open(tree)
		if err != nil {
			return err
		}
		w.observer.Wrote(tree.Name, 1)
		term := []types.Value{types.BlobValue([]byte{inverted.Unfilled})}
		switch found, _, err := entries.FindKey(term, types.Value{}); {
		case err != nil:
			return err
		case !params[1].IsNull():
			return w.put(entries, append(term, params[1], types.Value{}))
		case found:
			return entries.Delete()
		}
		return nil
	})
}
