package session_test

import (
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/raftlog"
)

// hotRow is a cluster on which the COMMIT of one block is on its way through the log. That block has taken 10 of the 100 of a hot row,
// and has made another row.
type hotRow struct {
	*testing.T
	cluster *sqltest.Cluster
	heir    *pgconn.PgConn // in a block
	decide  func(commits bool)
}

const takeOne = "UPDATE stock SET n = n - 1 WHERE id = 1"

func withHotRow(t *testing.T, test func(h *hotRow, commits bool)) {
	for _, commits := range []bool{true, false} {
		t.Run("commits="+strconv.FormatBool(commits), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { test(beginHotRow(t), commits) })
		})
	}
}

func beginHotRow(t *testing.T) *hotRow {
	c := sqltest.Start(t, 2)
	c.Nodes[0].Query(`CREATE TABLE stock (id int PRIMARY KEY, n int CHECK (n >= 0), code text UNIQUE, note text); INSERT INTO stock VALUES (1, 100);
		CREATE TABLE orders (id int PRIMARY KEY, n int)`)
	earlier, first := c.Nodes[0].Connect(), c.Nodes[0].Connect()
	must(t, earlier, "BEGIN; UPDATE stock SET n = n WHERE id = 1")
	waited := sqltest.Later(t, first, "BEGIN; UPDATE stock SET n = n - 10 WHERE id = 1; INSERT INTO orders VALUES (1, 10)")
	must(t, earlier, "COMMIT")
	<-waited
	decision := make(chan bool)
	c.Watch(func(e *raftlog.Entry) {
		c.Watch(func(*raftlog.Entry) {})
		if c.ServeNotice(e); !<-decision {
			e.Operations = []raftlog.Operation{{Kind: raftlog.OpExec, SQL: "SELECT abs(-9223372036854775807 - 1)"}}
		}
	})
	answer := sqltest.Later(t, first, "COMMIT")
	h := &hotRow{T: t, cluster: c, heir: c.Nodes[1].Connect()}
	h.decide = func(commits bool) {
		t.Helper()
		decision <- commits
		if got := <-answer; (got == "") != commits {
			t.Errorf("the first COMMIT answers %q", got)
		}
	}
	must(t, h.heir, "BEGIN")
	return h
}

// after requires that the statements wait for the first COMMIT, and then give one answer if that succeeds and another if it fails.
func (h *hotRow) after(c *pgconn.PgConn, sql string, commits bool, ifSo, ifNot string) {
	h.Helper()
	answer := sqltest.Later(h.T, c, sql)
	h.decide(commits)
	if got, want := <-answer, map[bool]string{true: ifSo, false: ifNot}[commits]; got != want {
		h.Errorf("%s: %q, want %q", sql, got, want)
	}
}

// TestRefusedHeirsCommitLater: the log refuses entries that come before the one from which they have inherited, or without it. Their
// clients do not notice.
func TestRefusedHeirsCommitLater(t *testing.T) {
	withHotRow(t, func(h *hotRow, commits bool) {
		must(h.T, h.heir, takeOne+"; INSERT INTO orders VALUES (2, 1)")
		second := sqltest.Later(h.T, h.heir, "COMMIT")
		if n := h.cluster.Nodes[1].Sessions.Traffic.Inherited.Load(); n != 1 {
			h.Errorf("%d rows were inherited", n)
		}
		h.after(h.cluster.Nodes[0].Connect(), "BEGIN; "+takeOne+"; COMMIT; SELECT n FROM stock", commits, "88", "98")
		if got := <-second; got != "" {
			h.Errorf("the heir's COMMIT answers %q", got)
		}
	})
}

func TestHeirSeesOnlyWhatIsCommitted(t *testing.T) {
	for name, c := range map[string]struct{ atOnce, waits, ifSo, ifNot string }{
		"a query":                      {takeOne, "SELECT n || '/' || (SELECT count(*) FROM orders) FROM stock", "89/1", "99/0"},
		"a second update":              {takeOne, takeOne + "; COMMIT; SELECT n FROM stock", "88", "98"},
		"a copy of the row":            {takeOne, "INSERT INTO orders SELECT 2, n FROM stock; COMMIT; SELECT n FROM orders WHERE id = 2", "89", "99"},
		"a row of the first":           {takeOne, "UPDATE orders SET n = 7 WHERE id = 1; COMMIT; SELECT n FROM orders", "7", ""},
		"a key of the first":           {takeOne, "INSERT INTO orders VALUES (1, 0)", "ERROR 23505", ""},
		"an id":                        {"SELECT pg_current_xact_id(); " + takeOne, "COMMIT; SELECT n FROM stock", "89", "99"},
		"a prepared heir":              {takeOne, "PREPARE TRANSACTION 'p'", "", ""},
		"RETURNING":                    {"", takeOne + " RETURNING n", "89", "99"},
		"RETURNING what stays":         {takeOne + " RETURNING id, code; INSERT INTO orders VALUES (2, 1) RETURNING *", "COMMIT; SELECT n FROM stock", "89", "99"},
		"RETURNING the first's change": {"", "UPDATE stock SET note = 'x' WHERE id = 1 RETURNING n", "90", "100"},
		"RETURNING a copy":             {"", "UPDATE stock SET note = n WHERE id = 1 RETURNING note", "90", "100"},
		"RETURNING the row":            {"", takeOne + " RETURNING stock", "(1,89,,)", "(1,99,,)"},
		"RETURNING the old value":      {"", takeOne + " RETURNING old.n", "90", "100"},
		"FOR UPDATE":                   {"", "SELECT n FROM stock WHERE id = 1 FOR UPDATE", "90", "100"},
		"no row":                       {"", "UPDATE stock SET n = 0 WHERE id = 1 AND n >= 95; COMMIT; SELECT n FROM stock", "90", "0"},
		"a violation":                  {"", "UPDATE stock SET n = n - 95 WHERE id = 1; COMMIT; SELECT n FROM stock", "ERROR 23514", "5"},
		"a new key":                    {"", "UPDATE stock SET code = 'x' WHERE id = 1; COMMIT; SELECT n FROM stock", "90", "100"},
		"a later savepoint":            {takeOne, "SAVEPOINT s; ROLLBACK TO s; COMMIT; SELECT n FROM stock", "89", "99"},
		"a violation at last":          {"UPDATE stock SET n = 95 - n WHERE id = 1", "COMMIT; SELECT n FROM stock", "5", "ERROR 40001"},
		"a savepoint before":           {"SAVEPOINT s; " + takeOne + "; RELEASE s", "COMMIT; SELECT n FROM stock", "89", "99"},
		"an undone update":             {"SAVEPOINT s; " + takeOne + "; ROLLBACK TO s", takeOne + " RETURNING n", "89", "99"},
		"a function":                   {"DO $$ BEGIN " + takeOne + "; END $$", "COMMIT; SELECT n FROM stock", "89", "99"},
	} {
		t.Run(name, func(t *testing.T) {
			withHotRow(t, func(h *hotRow, commits bool) {
				atOnce := make(chan string, 1)
				go func() { atOnce <- sqltest.Run(h.heir, c.atOnce) }()
				if time.Sleep(100 * time.Millisecond); len(atOnce) == 0 || strings.HasPrefix(<-atOnce, "ERROR") {
					h.Errorf("%s has waited or failed", c.atOnce)
				}
				h.after(h.heir, c.waits, commits, c.ifSo, c.ifNot)
			})
		})
	}
}
