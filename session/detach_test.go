package session_test

import (
	"testing"

	"polyreme/internal/sqltest"
	"polyreme/raftlog"
)

// An older release knows neither a pending partition nor a clustered index.
func TestDetachAndClusterUnderFormat5(t *testing.T) {
	t.Parallel()
	a := sqltest.StartAt(t, 1, raftlog.Version5).Nodes[0].Connect()
	sqltest.Expect(t, a, "CREATE TABLE t (n int PRIMARY KEY) PARTITION BY LIST (n); CREATE TABLE one PARTITION OF t FOR VALUES IN (1)", "")
	sqltest.Expect(t, a, "ALTER TABLE t DETACH PARTITION one CONCURRENTLY", "")
	sqltest.Expect(t, a, "SELECT count(*) FROM pg_inherits", "0")
	sqltest.Expect(t, a, "INSERT INTO one VALUES (2)", "ERROR 23514")
	sqltest.Expect(t, a, "CLUSTER one USING one_pkey", "ERROR 0A000")
	sqltest.Expect(t, a, "ALTER TABLE one CLUSTER ON one_pkey", "ERROR 0A000")
}
