package builtin

import (
	"slices"

	"polyreme/pgsql/builtin/inverted"
	"polyreme/pgsql/types"
)

// Only entries of released formats call what is here (format6.go).

// registerInvertedSearch registers how a text searches an inverted index. The first arguments of each function are those of invertedQuery.
func registerInvertedSearch(r *registry) {
	// The first span is that of the row which tells from where on the index is not filled yet.
	r.supportSet("inverted_spans", 5, []string{"m1", "m2"}, func(e *Env, a []types.Value) (Rows, error) {
		q, err := invertedQuery(e, a)
		rows := [][]types.Value{{types.BlobValue([]byte{0}), types.BlobValue([]byte{0})}}
		for _, s := range q.Spans(nil) {
			rows = append(rows, []types.Value{types.BlobValue(storedKey(a[0], s.From)), types.BlobValue(storedKey(a[0], s.To))})
		}
		return &tableRows{rows: rows}, err
	})
	r.supportSet("inverted_rows", 8, []string{"m1"}, func(e *Env, a []types.Value) (Rows, error) {
		found, err := candidates(e, a)
		if e.searched = nil; found.From.IsNull() {
			e.searched = append(a[:5:5], a[7])
		}
		return &rowIDs{rest: found.Rows}, err
	})
	// It spares the second search where the first has just named all rows.
	r.supportVolatile("inverted_complete", false, func(e *Env, a []types.Value) (types.Value, error) {
		return types.BoolValue(slices.EqualFunc(e.searched, a, types.Value.Identical)), nil
	})
	r.support("inverted_from", false, func(e *Env, a []types.Value) (types.Value, error) {
		found, err := candidates(e, a)
		return found.From, err
	})
}

// candidates takes a search, the list of what the index has for its spans, and the table's last rowid.
func candidates(e *Env, a []types.Value) (found inverted.Candidates, err error) {
	q, err := invertedQuery(e, a)
	if err != nil {
		return found, err
	}
	var list []inverted.Posting
	var unfilled types.Value
	for rows := rowsOf(a[5]); len(rows.rest) > 0; {
		row, err := rows.Next()
		if err != nil {
			return found, err
		}
		if span := int(row[0].Int64()) - 2; span >= 0 {
			list = append(list, inverted.Posting{Span: span, Block: row[1].Int64(), Rows: row[2].Bytes})
		} else {
			unfilled = row[1]
		}
	}
	if len(list) >= PostingsMax-1 {
		return inverted.Everything(), nil
	}
	const scanShare = 8
	if found, err = q.Match(list, a[6].Int64(), scanShare, e.meter); found.From.IsNull() {
		found.From = unfilled
	}
	return found, err
}

type rowIDs struct {
	rest []int64
	row  [1]types.Value
}

func (r *rowIDs) Next() ([]types.Value, error) {
	if len(r.rest) == 0 {
		return nil, nil
	}
	r.row[0], r.rest = types.IntValue(r.rest[0]), r.rest[1:]
	return r.row[:], nil
}
