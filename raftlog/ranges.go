package raftlog

import (
	"slices"

	"polyreme/pgsql/types"
)

// Ranges are some parts of one tree, on whose content an entry relies.
type Ranges struct {
	Tree string
	// Fields are the columns of a table that count, besides the rowid. Of an index the whole entries count.
	Fields []string
	List   []Range
}

// Range has the entries from one key to another, both included. A key stands for all that begin with it, so an empty one is no bound.
type Range struct{ From, To []types.Value }

// Operation returns an OpRecheck, which still lacks its digest. Its parameters are the tree, a BLOB with the fields, and for
// each range two BLOBs of values. The second is NULL where it equals the first.
func (r *Ranges) Operation() Operation {
	params := append(make([]types.Value, 0, 2+2*len(r.List)), types.TextValue(r.Tree), types.BlobValue(appendColumns(nil, r.Fields)))
	for _, part := range r.List {
		var to types.Value
		if !slices.EqualFunc(part.From, part.To, types.Value.Identical) {
			to = Packed(part.To)
		}
		params = append(params, Packed(part.From), to)
	}
	return Operation{Kind: OpRecheck, Params: params, Read: true}
}

// ParseRanges is the inverse of Ranges.Operation.
func ParseRanges(params []types.Value) (r Ranges, ok bool) {
	if len(params) < 2 || len(params)%2 != 0 {
		return r, false
	}
	fields := reader{b: params[1].Bytes}
	r = Ranges{Tree: string(params[0].Bytes), Fields: fields.columns(), List: make([]Range, len(params)/2-1)}
	ok = fields.end("fields") == nil
	for i := 0; ok && i < len(r.List); i++ {
		part, to := &r.List[i], params[3+2*i]
		part.From, ok = Unpacked(params[2+2*i])
		if part.To = part.From; ok && !to.IsNull() {
			part.To, ok = Unpacked(to)
		}
	}
	return r, ok
}

// Packed returns a BLOB that has some values.
func Packed(values []types.Value) types.Value { return types.BlobValue(AppendValues([]byte{}, values)) }

// Unpacked is the inverse of Packed. The values share the memory of the BLOB.
func Unpacked(blob types.Value) (values []types.Value, ok bool) {
	r := reader{b: blob.Bytes}
	for len(r.b) > 0 {
		values = append(values, r.value())
	}
	return values, r.err == nil
}
