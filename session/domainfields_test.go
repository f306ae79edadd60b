package session_test

import (
	"bytes"
	"testing"

	"polyreme/internal/sqltest"
)

// asyncpg refuses a row whose binary format names other types than pg_attribute.
func TestBinaryRowsNameTheirDomains(t *testing.T) {
	conn := sqltest.Start(t, 1).Nodes[0].Connect()
	must(t, conn, "CREATE DOMAIN amount AS int; CREATE TYPE item AS (n amount)")
	got := conn.ExecParams(t.Context(), "SELECT ROW(1)::item, 'amount'::regtype::oid", nil, nil, nil, []int16{1}).Read()
	if got.Err != nil || !bytes.Equal(got.Rows[0][0][4:8], got.Rows[0][1]) {
		t.Errorf("the row and the domain are %x: %v", got.Rows, got.Err)
	}
}
