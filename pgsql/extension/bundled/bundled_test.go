package bundled

import (
	"encoding/binary"
	"testing"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
)

// A binary COPY from another server names the type of elements by that server's OID.
func TestArrayOfAnotherServer(t *testing.T) {
	oid := types.ArrayOf(builtin.FunctionsOf("citext")[0].Result)
	want, err := types.ParseText(oid, -1, []byte("{a,B}"), nil)
	if err != nil {
		t.Fatal(err)
	}
	data := types.AppendBinary(nil, oid, -1, want, nil)
	binary.BigEndian.PutUint32(data[8:], 22868)
	if got, err := types.ParseBinary(oid, -1, data, nil); err != nil || !got.Identical(want) {
		t.Errorf("ParseBinary = %v, %v; want %v", got, err, want)
	}
}
