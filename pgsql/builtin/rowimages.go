package builtin

import (
	"bytes"
	"cmp"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerRowImages implements *= and its kin, which compare rows by how their fields are stored: 1.0 is not 1.00.
// https://www.postgresql.org/docs/15/functions-comparisons.html#COMPOSITE-TYPE-COMPARISON
func registerRowImages(r *registry) {
	for name, holds := range map[string][3]bool{ // for less, equal and greater
		"eq": {false, true, false}, "ne": {true, false, true}, "lt": {true, false, false},
		"le": {true, true, false}, "gt": {false, false, true}, "ge": {false, true, true},
	} {
		r.scalar("record_image_"+name, func(_ *Env, a []types.Value) (types.Value, error) {
			order, err := compareImages(a[0].Bytes, a[1].Bytes)
			return types.BoolValue(holds[order+1]), err
		})
	}
}

func compareImages(a, b []byte) (int, error) {
	x, y := types.ReadRecord(a), types.ReadRecord(b)
	for n := 1; ; n++ {
		switch more := x.Next(); {
		case more != y.Next():
			return 0, pgerr.New(pgerr.DatatypeMismatch, "cannot compare record types with different numbers of columns")
		case !more:
			return 0, cmp.Or(x.Err(), y.Err())
		case x.Type != y.Type:
			return 0, pgerr.New(pgerr.DatatypeMismatch, "cannot compare dissimilar column types %s and %s at record column %d",
				types.FormatType(x.Type, -1), types.FormatType(y.Type, -1), n)
		case x.Value.IsNull() && !y.Value.IsNull():
			return 1, nil
		case y.Value.IsNull() && !x.Value.IsNull():
			return -1, nil
		}
		if order := cmp.Or(cmp.Compare(uint64(x.Value.Int64()), uint64(y.Value.Int64())), bytes.Compare(x.Value.Bytes, y.Value.Bytes)); order != 0 {
			return order, nil
		}
	}
}
