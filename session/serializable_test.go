package session_test

import (
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
	"polyreme/locks"
)

// nextRow is how kine, which k3s keeps its state with, goes about its table. Where its COMMIT
// fails it ends its process.
var nextRow = []string{
	"BEGIN ISOLATION LEVEL SERIALIZABLE", "SELECT max(id) FROM kine", "INSERT INTO kine(name) VALUES ('next')", "COMMIT",
}

func kine(t *testing.T) *sqltest.Cluster {
	c := sqltest.Start(t, 3)
	c.Nodes[0].Query("CREATE TABLE kine(id bigserial PRIMARY KEY, name text); INSERT INTO kine(name) VALUES ('first')")
	return c
}

// TestInsertsWaitForSerializable: blocks that read the newest row do not fail for the rows that
// others insert all the time.
func TestInsertsWaitForSerializable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := kine(t)
		over, inserted := make(chan struct{}), make(chan int)
		for _, n := range c.Nodes {
			conn := n.Connect()
			go func() {
				for count := 0; ; count++ {
					select {
					case <-over:
						inserted <- count
						return
					case <-time.After(3 * time.Millisecond):
						sqltest.Run(conn, "INSERT INTO kine(name) VALUES ('other')")
					}
				}
			}()
		}
		for range 100 {
			for _, n := range c.Nodes[1:] {
				conn := n.Connect()
				for _, sql := range nextRow {
					time.Sleep(time.Millisecond)
					must(t, conn, sql)
				}
				conn.Close(t.Context())
			}
		}
		close(over)
		if n := <-inserted + <-inserted + <-inserted; n < 300 {
			t.Errorf("only %d rows were inserted meanwhile", n)
		}
	})
}

// TestForgottenSerializable: a block whose client sleeps holds others up once, and not for long.
func TestForgottenSerializable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := kine(t)
		forgotten, other := c.Nodes[1].Connect(), c.Nodes[2].Connect()
		for _, sql := range nextRow[:3] {
			must(t, forgotten, sql)
		}
		for _, most := range []time.Duration{locks.ReadsHeldAsleep, 10 * time.Millisecond} {
			began := time.Now()
			must(t, other, "INSERT INTO kine(name) VALUES ('other')")
			if took := time.Since(began); took > most {
				t.Errorf("an insert took %v, more than %v", took, most)
			}
		}
		sqltest.Expect(t, forgotten, "COMMIT", "ERROR 40001")
	})
}

// TestSerializableRivals: of two blocks that read what the other changes one fails, and nobody
// waits for a time to be over.
func TestSerializableRivals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := kine(t)
		a, b := c.Nodes[1].Connect(), c.Nodes[2].Connect()
		began := time.Now()
		for _, sql := range nextRow[:3] {
			must(t, a, sql)
			must(t, b, sql)
		}
		must(t, a, "COMMIT")
		sqltest.Expect(t, b, "COMMIT", "ERROR 40001")
		if took := time.Since(began); took >= locks.ReadsHeldAsleep {
			t.Errorf("it took %v", took)
		}
	})
}

// In each case the first block learns something about the jobs and writes a note. The second has found no note, and adds a job that changes what the
// first has learnt. No serial order has both, and PostgreSQL refuses the first.
func TestSerializableKeepsAllThatWasLearnt(t *testing.T) {
	const last, fails = "(SELECT max(id) FROM job)", "SELECT 1 / (count(*) - 1) FROM job"
	for name, statements := range map[string][]string{
		"which row was deleted":    {"DELETE FROM job WHERE id = " + last},
		"which row was updated":    {"UPDATE job SET done = true WHERE id = " + last},
		"which row was merged":     {"MERGE INTO job USING " + last + " s ON id = max WHEN MATCHED THEN DELETE"},
		"a failed query":           {"SAVEPOINT s", fails, "ROLLBACK TO s"},
		"a failed cursor":          {"SAVEPOINT s", "DECLARE c CURSOR FOR " + fails, "FETCH c", "ROLLBACK TO s"},
		"an error that was caught": {"DO $$ DECLARE n int; BEGIN " + fails + " INTO n; EXCEPTION WHEN division_by_zero THEN END $$"},
		"read-only for a while":    {"SAVEPOINT s", "SET TRANSACTION READ ONLY", "TABLE job", "ROLLBACK TO s"},
		"read-only in the end":     {"SET TRANSACTION READ ONLY", "TABLE job"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := sqltest.Start(t, 1).Nodes[0]
				n.Query("CREATE TABLE job (id int, done bool); INSERT INTO job VALUES (1, false); CREATE TABLE note (n int)")
				first, second := n.Connect(), n.Connect()
				must(t, first, "BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO note VALUES (1)")
				for _, sql := range statements {
					sqltest.Run(first, sql)
				}
				must(t, second, "BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE note; INSERT INTO job VALUES (2, false); COMMIT")
				sqltest.Expect(t, first, "COMMIT", "ERROR 40001")
			})
		})
	}
}
