package raftlog

import (
	"slices"

	"polyreme/pgsql/types"
)

// Search is the rows of a table that meet all of some terms. An entry relies on the values that they have in some fields.
type Search struct {
	Table  string
	Fields []string
	Terms  []Comparison
}

// Comparison holds if a field compares in some way with one of some values. No term holds for NULL.
type Comparison struct {
	Field string
	// Operator is one of =, <, <=, > and >=.
	Operator string
	// Collation orders texts, and is "" for their bytes.
	Collation string
	Values    []types.Value
}

// termParams is how many parameters a Comparison takes.
const termParams = 4

// Operation returns an OpExpect, which still lacks its digest. Its parameters are the table, a BLOB with the fields, and for each
// term three texts and a BLOB of values. In format 7 it is a query.
func (s *Search) Operation(format Version) Operation {
	if !format.Has(TreeWrites) {
		return s.inFormat7()
	}
	params := []types.Value{types.TextValue(s.Table), types.BlobValue(appendColumns(nil, s.Fields))}
	for _, t := range s.Terms {
		params = append(params, types.TextValue(t.Field), types.TextValue(t.Operator), types.TextValue(t.Collation), Packed(t.Values))
	}
	return Operation{Kind: OpExpect, Params: params, Read: true}
}

// ParseSearch is the inverse of Search.Operation.
func ParseSearch(params []types.Value) (s Search, ok bool) {
	if len(params)%termParams != 2 {
		return s, false
	}
	fields := reader{b: params[1].Bytes}
	s = Search{Table: string(params[0].Bytes), Fields: fields.columns()}
	for term := range slices.Chunk(params[2:], termParams) {
		values, ok := Unpacked(term[3])
		if !ok {
			return s, false
		}
		s.Terms = append(s.Terms, Comparison{string(term[0].Bytes), string(term[1].Bytes), string(term[2].Bytes), values})
	}
	return s, fields.end("fields") == nil
}
