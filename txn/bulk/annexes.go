package bulk

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"polyreme/logical/changes"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/stream"
	"polyreme/txn/changeset"
)

// annexChunkBytes is the size from which on a chunk of the change stream takes no more records.
const annexChunkBytes = 64 << 10

// AddAnnexes adds the records that the change stream gets of a transaction. It returns an annex for the changes before each of its
// statements of DDL, and one for the rest. stored is the newest state, and cat the catalog of the transaction.
func (c *Content) AddAnnexes(ctx context.Context, set *changeset.Set, cat *catalog.Catalog, stored storage.Snapshot, pieceBytes int64) ([]stream.Annex, error) {
	annexes := make([]stream.Annex, len(set.Statements)+1)
	lister, place, chunk := Lister{PieceBytes: pieceBytes, Take: c.Add}, int64(1), []byte(nil)
	endChunk := func() (err error) {
		if len(chunk) > 0 {
			err = lister.Add(place, types.BlobValue(chunk), types.Value{})
		}
		place, chunk = place+int64(len(chunk)), chunk[:0]
		return cmp.Or(err, context.Cause(ctx))
	}
	for i := range annexes {
		first, tables := place, map[uint32]bool{}
		err := set.Records(i, cat, stored, func(r *changes.Record) error {
			if r.Relation != nil {
				tables[r.Relation.OID] = true
			}
			if chunk = r.Append(chunk); int64(len(chunk)) < min(annexChunkBytes, pieceBytes) {
				return nil
			}
			return endChunk()
		})
		if err == nil {
			err = endChunk()
		}
		if err != nil {
			return nil, err
		}
		annexes[i] = stream.Annex{Place: first, Bytes: place - first, Tables: slices.Sorted(maps.Keys(tables))}
	}
	return annexes, lister.Flush()
}
