package descriptor

import (
	"bytes"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/builtin/nearest"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// Inverted indexes
//
// The tree of one has a record for each term and block of rowids: the term, the block, and the posting of the rows in that block. An
// index that orders rows by distance has one term, and the codes of the rows in the place of a posting.

// PostingsTree returns the tree of an inverted index.
func PostingsTree(table *catalog.Relation, def *catalog.Index) *storage.Tree {
	return &storage.Tree{Name: def.Physical, Keys: make([]storage.Key, 2), Inverted: true, Table: table.Physical}
}

// Terms returns those of a row in order, and each once. values are what AppendKey has given for the row.
func (ix *Index) Terms(env *builtin.Env, values []types.Value) (terms [][]byte, err error) {
	def := ix.Definition
	if def.NearestClass() != nil {
		return [][]byte{{nearest.List}}, nil
	}
	for n, key := range def.Columns {
		if as := def.InvertedAs(key); as != 0 && !values[n].IsNull() {
			if terms, err = builtin.AppendTerms(terms, env, n, as, values[n]); err != nil {
				return nil, err
			}
		}
	}
	slices.SortFunc(terms, bytes.Compare)
	return slices.CompactFunc(terms, bytes.Equal), nil
}

// EachPosting gives take the records that the tree of an inverted index should have, in order.
func (ix *Index) EachPosting(trees storage.Snapshot, env *builtin.Env, take func(record []types.Value) error) error {
	if ix.Definition.NearestClass() != nil {
		return ix.eachBlockOfCodes(trees, env, take)
	}
	sorted := newSorter(env, make([]storage.Key, 1), []types.OID{types.ByteaOID})
	defer sorted.close()
	err := ix.EachKey(trees, env, func(rowid int64, values, _ []types.Value) error {
		terms, err := ix.Terms(env, values)
		for i := 0; err == nil && i < len(terms); i++ {
			err = sorted.add([]types.Value{types.BlobValue(terms[i])}, rowid)
		}
		return err
	})
	if err != nil {
		return err
	}
	var term []byte
	var block int64
	var rows inverted.Bitmap
	flush := func() error {
		if term == nil {
			return nil
		}
		return take([]types.Value{types.BlobValue(term), types.IntValue(block), types.BlobValue(rows.AppendPosting(nil))})
	}
	err = sorted.drain(func(entry []types.Value, repeated bool) (err error) {
		rowid := entry[1].Int64()
		if !repeated || rowid>>inverted.BlockBits != block {
			err = flush()
			term, block, rows = append(term[:0], entry[0].Bytes...), rowid>>inverted.BlockBits, inverted.Bitmap{}
		}
		rows.Add(rowid)
		return err
	})
	if err != nil {
		return err
	}
	return flush()
}

func (ix *Index) eachBlockOfCodes(trees storage.Snapshot, env *builtin.Env, take func(record []types.Value) error) error {
	class := ix.Definition.NearestClass()
	rows := ix.blockRows()
	var first int64
	var block, code []byte
	flush := func() error {
		if len(block) == 0 {
			return nil
		}
		return take([]types.Value{types.BlobValue([]byte{nearest.List}), types.IntValue(first), types.BlobValue(block)})
	}
	err := ix.EachKey(trees, env, func(rowid int64, values, _ []types.Value) (err error) {
		if rowid&-rows != first {
			err = flush()
			first, block = rowid&-rows, block[:0]
		}
		if code = code[:0]; !values[0].IsNull() {
			code = class.Code(code, values[0])
		}
		block = nearest.AppendEntry(block, byte(rowid-first), code)
		return err
	})
	if err != nil {
		return err
	}
	return flush()
}

// blockRows is how many rowids a block of codes spans.
func (ix *Index) blockRows() int64 {
	return int64(nearest.BlockRows(ix.Definition.NearestClass().CodeBytes(ix.Definition.Columns[0].Typmod)))
}

// UnfilledTerm is the key of the record that says how far an index is filled.
var UnfilledTerm = []types.Value{types.BlobValue([]byte{inverted.Unfilled})}

// Unfilled tells whether an inverted index may lack rows, and from which rowid on.
func Unfilled(trees storage.Snapshot, postings *storage.Tree) (from int64, lacks bool, err error) {
	records, err := trees.Open(postings, storage.Fetching)
	if err != nil {
		return 0, false, err
	}
	if lacks, err = storage.Find(records, UnfilledTerm); !lacks {
		return 0, false, err
	}
	var key [2]types.Value
	err = records.Keys(key[:])
	return key[1].Int64(), true, err
}
