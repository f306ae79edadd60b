package session_test

import (
	"errors"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/pgwire/pgerr"
)

// At SERIALIZABLE a write that has found no row has still read its table, which another may have changed since the snapshot.
func TestWriteWithoutRowsToAChangedTable(t *testing.T) {
	t.Parallel()
	n := sqltest.Start(t, 1).Nodes[0]
	a, b := n.Connect(), n.Connect()
	const columns = `(id int PRIMARY KEY, v int, w int)`
	for _, change := range []string{`DROP TABLE t; CREATE TABLE t ` + columns, `ALTER TABLE t DROP v, ADD v int`} {
		sqltest.Expect(t, a, `DROP TABLE IF EXISTS t, other; CREATE TABLE t `+columns+`; CREATE TABLE other `+columns, "")
		sqltest.Expect(t, a, `INSERT INTO t VALUES (1); INSERT INTO other VALUES (1)`, "")
		sqltest.Expect(t, a, `BEGIN ISOLATION LEVEL SERIALIZABLE; DELETE FROM other WHERE id = 1`, "")
		sqltest.Expect(t, b, change+`; INSERT INTO t VALUES (3)`, "")
		_, err := a.Exec(t.Context(), `UPDATE t SET w = v WHERE id = 3`).ReadAll()
		if _, atCommit := a.Exec(t.Context(), `COMMIT`).ReadAll(); err == nil {
			err = atCommit
		}
		if e, ok := errors.AsType[*pgconn.PgError](err); !ok || e.Code != pgerr.SerializationFailure {
			t.Errorf("after %s: %v", change, err)
		}
	}
}
