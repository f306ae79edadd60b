package types

import (
	"encoding/binary"
	"testing"
)

// A binary COPY from another server names the type of elements by that server's OID.
func TestArrayOfAnotherServer(t *testing.T) {
	oid := ArrayOf(CitextOID)
	want, err := ParseText(oid, -1, []byte("{a,B}"), nil)
	if err != nil {
		t.Fatal(err)
	}
	data := AppendBinary(nil, oid, -1, want, nil)
	binary.BigEndian.PutUint32(data[8:], 22868)
	if got, err := ParseBinary(oid, -1, data, nil); err != nil || !got.Identical(want) {
		t.Errorf("ParseBinary = %v, %v; want %v", got, err, want)
	}
}
