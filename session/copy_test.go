package session_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"polyreme/internal/sqltest"
)

// TestLargeCopy: a COPY that needs several entries of the log has all of its rows, or none.
func TestLargeCopy(t *testing.T) {
	const rows = 3000
	wide := strings.Repeat("x", 4000)
	w := sqltest.Connect(t, sqltest.Start(t, 2).Nodes[1].Config())
	w.Query("CREATE TABLE large (id int PRIMARY KEY, v text)")
	load := func(from int, end pgproto3.FrontendMessage) string {
		w.Send(&pgproto3.Query{String: "COPY large FROM STDIN"})
		w.Until("CopyIn")
		for i := range rows {
			w.Send(&pgproto3.CopyData{Data: fmt.Appendf(nil, "%d\t%s\n", from+i, wide)})
		}
		w.Send(end)
		return w.Until("Ready")
	}
	const count = "SELECT count(*), max(id) FROM large"
	for _, step := range []struct{ got, want string }{
		{load(0, &pgproto3.CopyDone{}), "COPY 3000 Ready(I)"},
		{w.Query(count), "Row(3000,2999) SELECT 1 Ready(I)"},
		{load(1, &pgproto3.CopyDone{}), "ERROR 23505 Ready(I)"},
		{load(3000, &pgproto3.CopyFail{Message: "enough"}), "ERROR 57014 Ready(I)"},
		{w.Query("BEGIN"), "BEGIN Ready(T)"},
		{load(3000, &pgproto3.CopyDone{}), "COPY 3000 Ready(T)"},
		{w.Query(count), "Row(6000,5999) SELECT 1 Ready(T)"},
		{w.Query("COMMIT"), "COMMIT Ready(I)"},
		{w.Query("BEGIN"), "BEGIN Ready(T)"},
		{load(6000, &pgproto3.CopyDone{}), "COPY 3000 Ready(T)"},
		{w.Query("ROLLBACK"), "ROLLBACK Ready(I)"},
		{w.Query(count), "Row(6000,5999) SELECT 1 Ready(I)"},
	} {
		if step.got != step.want {
			t.Errorf("got %s, want %s", step.got, step.want)
		}
	}
}

// TestCopyProgress looks from another node at a COPY that waits for its client.
func TestCopyProgress(t *testing.T) {
	all := servers(t)
	w, other := sqltest.Connect(t, all[0]), sqltest.Connect(t, all[len(all)-1])
	const view = "SELECT relid::regclass, command, type, %s FROM pg_stat_progress_copy"
	await := func(columns, want string) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); ; {
			if got := other.Query(fmt.Sprintf(view, columns)); got == want+" Ready(I)" {
				return
			} else if time.Now().After(deadline) {
				t.Fatalf("got %s, want %s", got, want)
			}
		}
	}
	w.Query("CREATE TABLE copied (v text)")
	defer w.Query("DROP TABLE copied")
	w.Send(&pgproto3.Query{String: "COPY copied FROM STDIN"})
	w.Until("CopyIn")
	await("bytes_processed, bytes_total, tuples_processed, tuples_excluded", "Row(copied,COPY FROM,PIPE,0,0,0,0) SELECT 1")
	w.Send(&pgproto3.CopyData{Data: []byte("one\ntwo\n")})
	await("bytes_processed, tuples_processed", "Row(copied,COPY FROM,PIPE,8,2) SELECT 1")
	w.Send(&pgproto3.CopyDone{})
	w.Until("Ready")
	await("1", "SELECT 0")

	other.Query("SELECT pg_advisory_lock(1)")
	w.Send(&pgproto3.Query{String: "COPY (SELECT CASE WHEN n = 700 THEN pg_advisory_xact_lock(n / 700) END FROM generate_series(1, 700) n) TO STDOUT"})
	await("tuples_processed BETWEEN 400 AND 699, bytes_processed = 3 * tuples_processed", "Row(-,COPY TO,PIPE,t,t) SELECT 1")
	other.Query("SELECT pg_advisory_unlock(1)")
	w.Until("Ready")
}
