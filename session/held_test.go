package session_test

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

const heldSchema = `CREATE TABLE parent (id int PRIMARY KEY); INSERT INTO parent VALUES (1), (2);
	CREATE TABLE t (id serial PRIMARY KEY, code text UNIQUE, n int DEFAULT 0 CHECK (n >= 0), parent int REFERENCES parent);
	INSERT INTO t (code) VALUES ('a')`

// TestHeldWritesTakeOneRoundTrip: such writes send the leader one entry, and no other message.
func TestHeldWritesTakeOneRoundTrip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		conn := c.Nodes[1].Connect()
		must(t, conn, heldSchema)
		time.Sleep(time.Minute) // The gates of the locks open.
		var entries atomic.Int64
		c.Watch(func(*raftlog.Entry) { entries.Add(1) })
		for _, step := range []struct{ sql, want string }{
			{"INSERT INTO t (code, parent) VALUES ('b', 1) RETURNING id", "2"},
			{"INSERT INTO t (code) VALUES ('c'), ('d'), ('e') RETURNING id, *", "3 4 5"},
			{"INSERT INTO t (code) VALUES ('f'); INSERT INTO t (n) VALUES (1) RETURNING id", "7"},
			{"UPDATE t SET n = n + currval('t_id_seq') WHERE code = 'b' RETURNING n", "7"},
			{"INSERT INTO t (id) VALUES (2), (20) ON CONFLICT (id) DO UPDATE SET n = t.n + 1 RETURNING n", "8 0"},
			{"INSERT INTO t (id) VALUES (2), (21) ON CONFLICT DO NOTHING RETURNING id", "21"},
			{"INSERT INTO parent VALUES (3); UPDATE t SET parent = 3 WHERE id = 1; DELETE FROM t WHERE id = 5 RETURNING code", "e"},
		} {
			calls := c.Calls()
			sqltest.Expect(t, conn, step.sql, step.want)
			if sent, calls := entries.Swap(0), c.Calls()-calls; sent != 1 || calls != 0 {
				t.Errorf("%s: %d entries and %d other messages", step.sql, sent, calls)
			}
		}
	})
}

// TestHeldWritesMeetOthers: another client commits just before a held write, whose node lacks that commit yet, or while its entry is on the way.
// Either way the write comes after that commit, and uses up the values of sequences only once.
func TestHeldWritesMeetOthers(t *testing.T) {
	for name, step := range map[string]struct {
		other, write, want, next string
		onlyBefore               bool // On the old state the write sends no entry, or the other would wait for its locks.
	}{
		"a changed row":   {other: "UPDATE t SET n = 10 WHERE id = 1", write: "UPDATE t SET n = n + 1 WHERE id = 1 RETURNING n", want: "11", next: "2"},
		"a deleted row":   {other: "DELETE FROM t WHERE id = 1", write: "UPDATE t SET n = 1 WHERE id = 1 RETURNING n", next: "2"},
		"a taken key":     {other: "INSERT INTO t VALUES (9, 'b')", write: "INSERT INTO t (code) VALUES ('b')", want: "ERROR 23505", next: "3"},
		"a taken serial":  {other: "INSERT INTO t VALUES (2)", write: "INSERT INTO t (code) VALUES ('b')", want: "ERROR 23505", next: "3"},
		"the last serial": {other: "INSERT INTO t VALUES (4)", write: "INSERT INTO t (n) VALUES (1), (2), (3)", want: "ERROR 23505", next: "5"},
		"a new rival": {
			other: "INSERT INTO t VALUES (9, 'b', 5)", write: "INSERT INTO t (code) VALUES ('b') ON CONFLICT (code) DO UPDATE SET n = t.n + 1 RETURNING n",
			want: "6", next: "3",
		},
		"currval in a second run": {
			other: "UPDATE t SET n = 10 WHERE id = 1", want: "13", next: "3",
			write: "UPDATE t SET n = n + lastval() WHERE id = 1; INSERT INTO t DEFAULT VALUES; UPDATE t SET n = n + lastval() WHERE id = 1 RETURNING n",
		},
		"a new row":                {other: "INSERT INTO t VALUES (9)", write: "DELETE FROM t WHERE id = 9 RETURNING id", want: "9", next: "2", onlyBefore: true},
		"a freed key":              {other: "DELETE FROM t WHERE id = 1", write: "INSERT INTO t (code) VALUES ('a') RETURNING id", want: "2", next: "3", onlyBefore: true},
		"a vanished rival":         {other: "DELETE FROM t WHERE id = 1", write: "INSERT INTO t VALUES (1), (9) ON CONFLICT DO NOTHING RETURNING id", want: "1 9", next: "2", onlyBefore: true},
		"a mended check":           {other: "UPDATE t SET n = 1 WHERE id = 1", write: "UPDATE t SET n = n - 1 WHERE id = 1 RETURNING n", want: "0", next: "2", onlyBefore: true},
		"a new parent":             {other: "INSERT INTO parent VALUES (3)", write: "INSERT INTO t (parent) VALUES (3) RETURNING id", want: "2", next: "3", onlyBefore: true},
		"a lost parent":            {other: "DELETE FROM parent WHERE id = 2", write: "INSERT INTO t (parent) VALUES (2)", want: "ERROR 23503", next: "3", onlyBefore: true},
		"a key like a placeholder": {other: "INSERT INTO t VALUES (-2147483648)", write: "SELECT FROM t; INSERT INTO t DEFAULT VALUES RETURNING id", want: "2", next: "3"},
	} {
		for when, before := range map[string]bool{"before": true, "meanwhile": false} {
			if step.onlyBefore && !before {
				continue
			}
			t.Run(name+" "+when, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := sqltest.Start(t, 2)
					other, conn := c.Nodes[0].Connect(), c.Nodes[1].Connect()
					must(t, conn, heldSchema)
					time.Sleep(time.Minute)
					if before {
						must(t, other, step.other)
					} else {
						c.Watch(func(*raftlog.Entry) {
							c.Watch(func(*raftlog.Entry) {})
							sqltest.Expect(t, other, step.other, "")
						})
					}
					sqltest.Expect(t, conn, step.write, step.want)
					sqltest.Expect(t, conn, "SELECT nextval('t_id_seq')", step.next)
				})
			})
		}
	}
}

// TestHeldWritesAreSerializable: a row that such writes leave alone has to be the same at their commit.
func TestHeldWritesAreSerializable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		other, conn := c.Nodes[0].Connect(), c.Nodes[1].Connect()
		must(t, other, heldSchema+", ('b'); SET default_transaction_isolation = serializable")
		must(t, conn, "SET default_transaction_isolation = serializable")
		time.Sleep(time.Minute)
		c.Watch(func(*raftlog.Entry) {
			c.Watch(func(*raftlog.Entry) {})
			sqltest.Expect(t, other, "UPDATE t SET n = 1 WHERE id = 1", "")
		})
		sqltest.Expect(t, conn, "UPDATE t SET n = 1 WHERE id = 2; DELETE FROM t WHERE id = 1 AND n = 1 RETURNING id", "1")
	})
}

// TestLoneHeirReturnsCommittedValues: an UPDATE with RETURNING inherits a hot row, and shows what it has made of the committed one.
func TestLoneHeirReturnsCommittedValues(t *testing.T) {
	withHotRow(t, func(h *hotRow, commits bool) {
		must(h.T, h.heir, "ROLLBACK")
		var proposed atomic.Bool
		h.cluster.Watch(func(*raftlog.Entry) { proposed.Store(true) })
		answer := sqltest.Later(h.T, h.heir, takeOne+" RETURNING n")
		if !proposed.Load() {
			h.Error("the UPDATE has waited for the first COMMIT")
		}
		h.decide(commits)
		if got, want := <-answer, map[bool]string{true: "89", false: "99"}[commits]; got != want {
			h.Errorf("the UPDATE returns %q, want %q", got, want)
		}
	})
}

// TestHeldWritesOnHotRows: clients that never retry write the same rows in any order. None gets an error, and no change is lost.
func TestHeldWritesOnHotRows(t *testing.T) {
	const clients, rounds = 6, 20
	for name, write := range map[string]string{
		"two rows":      "UPDATE t SET n = n + 1 WHERE id = %d; UPDATE t SET n = n WHERE id = %d",
		"upserts":       "INSERT INTO t (id, n) VALUES (%d, 1), (%d, 0) ON CONFLICT (id) DO UPDATE SET n = t.n + excluded.n",
		"notifications": "NOTIFY c; UPDATE t SET n = n + 1 WHERE id = %d; SELECT pg_notify('c', '%d')",
		"versions":      "UPDATE t SET n = n + (nextval('t_id_seq') > version)::int, version = lastval() WHERE id = %d AND id <> %d",
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := sqltest.Start(t, 3)
				first := c.Nodes[0].Connect()
				must(t, first, heldSchema+", ('b'); ALTER TABLE t ADD version int DEFAULT 0")
				time.Sleep(time.Minute)
				var all sync.WaitGroup
				for i := range clients {
					conn := c.Nodes[i%3].Connect()
					must(t, conn, "SET default_transaction_isolation = serializable")
					all.Go(func() {
						for range rounds {
							sqltest.Expect(t, conn, fmt.Sprintf(write, 1+i%2, 2-i%2), "")
						}
					})
				}
				all.Wait()
				sqltest.Expect(t, first, "SELECT sum(n) FROM t", strconv.Itoa(clients*rounds))
			})
		})
	}
}

// TestLongReturningOfAPortal: a write that commits within its Execute returns all rows, also those that it has put into a file.
func TestLongReturningOfAPortal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		conn := sqltest.Start(t, 1).Nodes[0].Connect()
		must(t, conn, "CREATE TABLE t (id serial PRIMARY KEY)")
		for _, step := range []struct{ sql, want string }{
			{"INSERT INTO t VALUES (DEFAULT), (DEFAULT) RETURNING id", "1 2"},
			{"INSERT INTO t VALUES (DEFAULT), (DEFAULT) RETURNING id, repeat('x', 9000000)", "3 4"},
			{"DELETE FROM t RETURNING id, repeat('x', 9000000)", "1 2 3 4"},
		} {
			result := conn.ExecParams(t.Context(), step.sql, nil, nil, nil, nil).Read()
			var ids []string
			for _, row := range result.Rows {
				ids = append(ids, string(row[0]))
			}
			if got := strings.Join(ids, " "); got != step.want {
				t.Errorf("%s returns %q (%v), want %q", step.sql, got, result.Err, step.want)
			}
		}
	})
}

// TestRefusedWriteLetsItsHeirGoFirst: a lone UPDATE offers its row, and runs again while its heir waits for its end.
func TestRefusedWriteLetsItsHeirGoFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const increment = "UPDATE t SET n = n + 1 WHERE id = 1"
		c := sqltest.Start(t, 2)
		block, decided := c.Nodes[1].Connect(), make(chan struct{})
		must(t, block, heldSchema)
		must(t, block, "BEGIN; "+increment)
		lone := sqltest.Later(t, c.Nodes[0].Connect(), increment+" RETURNING n")
		c.Watch(func(e *raftlog.Entry) {
			c.Watch(func(*raftlog.Entry) {})
			c.ServeNotice(e)
			<-decided
			e.Operations[0].Params[1] = types.IntValue(0) // The row has another hash.
		})
		must(t, block, "ROLLBACK")
		time.Sleep(time.Second)
		must(t, block, "BEGIN; "+increment)
		heir := sqltest.Later(t, block, "COMMIT")
		close(decided)
		if committed, got := <-heir, <-lone; committed != "" || got != "2" {
			t.Errorf("the heir's COMMIT answers %q, and the UPDATE %q", committed, got)
		}
	})
}
