package upgrade

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
)

// load is clients at all nodes that pay into the same few accounts, in the first database and in
// another. Each payment adds 1 to an account and a row to the journal.
type load struct {
	t       *testing.T
	cluster *harness.Cluster
	clients []*client
	stop    context.CancelFunc
	running sync.WaitGroup
}

var loadDatabases = []string{"postgres", "busy"}

const (
	accounts = 16 // so few that payments meet, and so many that blocks which then fail are not starved
	lone     = "a lone statement"
	pipeline = "a pipeline"
	hotRow   = "a block that inherits its row"
	withDDL  = "a block with DDL"
)

// kinds are the ways to pay: those above, or in a block of an isolation level.
var kinds = []string{lone, pipeline, hotRow, withDDL, "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"}

type client struct {
	name, dsn, database, kind string
	paid                      atomic.Int64
	committed                 map[string]bool // by payment; one whose outcome the client was not told is missing
}

func startLoad(t *testing.T, c *harness.Cluster) *load {
	l := &load{t: t, cluster: c}
	c.Nodes[0].MustQuery("CREATE DATABASE busy")
	for _, database := range loadDatabases {
		l.query(c.Nodes[0], database, fmt.Sprintf(`CREATE SCHEMA load;
			CREATE TABLE load.accounts (id int PRIMARY KEY, balance int NOT NULL);
			CREATE TABLE load.journal (n serial PRIMARY KEY, payment text UNIQUE, account int REFERENCES load.accounts);
			INSERT INTO load.accounts SELECT i, 0 FROM generate_series(0, %d) i`, accounts-1))
	}
	var ctx context.Context
	ctx, l.stop = context.WithCancel(t.Context())
	t.Cleanup(l.running.Wait)
	for _, n := range c.Nodes {
		for _, database := range loadDatabases {
			for _, kind := range kinds {
				cl := &client{
					name: fmt.Sprintf("%s in %s at %s", kind, database, n.Name), dsn: dsn(n, database),
					database: database, kind: kind, committed: map[string]bool{},
				}
				l.clients = append(l.clients, cl)
				l.running.Go(func() { cl.run(ctx, t) })
			}
		}
	}
	return l
}

// progress waits until every client has made some more payments.
func (l *load) progress(when string) {
	l.t.Helper()
	began, before := time.Now(), map[*client]int64{}
	for _, c := range l.clients {
		before[c] = c.paid.Load()
	}
	for _, c := range l.clients {
		eventually(l.t, c.name+" commits "+when, func() bool { return c.paid.Load() >= before[c]+3 })
	}
	l.t.Logf("all clients commit %s, within %v", when, time.Since(began).Round(time.Millisecond))
}

// finish ends the clients, compares what they were told with what each node has, and drops their tables.
func (l *load) finish() {
	l.stop()
	l.running.Wait()
	for _, n := range l.cluster.Nodes {
		for _, database := range loadDatabases {
			journal := map[string]bool{}
			for payment := range strings.Lines(l.query(n, database, "SELECT payment FROM load.journal")) {
				journal[strings.TrimSpace(payment)] = true
			}
			for _, c := range l.clients {
				for payment, committed := range c.committed {
					if c.database == database && journal[payment] != committed {
						l.t.Errorf("%s: the client was told committed = %v, and %s says %v", payment, committed, n.Name, journal[payment])
					}
				}
			}
			wrong := l.query(n, database, `SELECT id, balance, count(account) FROM load.accounts LEFT JOIN load.journal ON account = id
				GROUP BY id HAVING balance <> count(account)`)
			if wrong != "" {
				l.t.Errorf("in %s at %s accounts, balances and numbers of payments do not fit:\n%s", database, n.Name, wrong)
			}
			l.t.Logf("%s has %d payments in %s", n.Name, len(journal), database)
		}
	}
	l.cluster.Nodes[0].MustQuery("DROP SCHEMA load CASCADE")
	l.cluster.Nodes[0].MustQuery("DROP DATABASE busy WITH (FORCE)")
}

func (l *load) query(n *harness.Node, database, sql string) string {
	return run(l.t, "psql", "-XAtq", "-d", dsn(n, database), "-c", sql)
}

// run pays until ctx ends. A node that stops may end the connection, and a block may lose against
// another one. Any other error fails the test.
func (c *client) run(ctx context.Context, t *testing.T) {
	var conn *pgx.Conn
	for i := 0; ctx.Err() == nil; i++ {
		time.Sleep(40 * time.Millisecond)
		if c.kind == withDDL { // Each change of the schema costs all clients.
			time.Sleep(400 * time.Millisecond)
		}
		limited, done := context.WithTimeout(context.Background(), time.Minute)
		var err error
		if conn == nil || conn.IsClosed() {
			conn, err = pgx.Connect(limited, c.dsn)
		}
		payment := fmt.Sprint(c.name, " ", i)
		if err == nil {
			err = c.pay(limited, conn, payment, rand.IntN(accounts))
		}
		done()
		var told *pgconn.PgError
		switch {
		case err == nil:
			c.committed[payment] = true
			c.paid.Add(1)
		case errors.Is(err, context.DeadlineExceeded):
			t.Errorf("%s gets no answer", payment)
		case !errors.As(err, &told), told.Code == "57P01", told.Code == "57P03", told.Code == "08007", told.Code == "40003":
		case told.Code == "40001", told.Code == "40P01":
			c.committed[payment] = false
		default:
			t.Errorf("%s: %v", payment, err)
			ctx = limited // which has ended
		}
	}
	if conn != nil {
		conn.Close(ctx)
	}
}

// pay makes one payment. A block writes a balance that it has computed from the one that it read, so
// that a lock or a check that old and new nodes do not share loses a payment.
func (c *client) pay(ctx context.Context, conn *pgx.Conn, payment string, account int) error {
	if c.kind == lone {
		_, err := conn.Exec(ctx, `WITH noted AS (INSERT INTO load.journal (payment, account) VALUES ($1, $2))
			UPDATE load.accounts SET balance = balance + 1 WHERE id = $2`, payment, account)
		return err
	}
	blindly := "INSERT INTO load.journal (payment, account) VALUES ('%s', %d); UPDATE load.accounts SET balance = balance + 1 WHERE id = %[2]d"
	if sql, ok := map[string]string{
		pipeline: fmt.Sprintf(blindly, payment, account),
		hotRow:   "BEGIN; " + fmt.Sprintf(blindly, payment, 0) + "; COMMIT",
		withDDL:  fmt.Sprintf("DROP TABLE IF EXISTS load.%q; CREATE TABLE load.%[1]q (id int PRIMARY KEY); ", c.name) + fmt.Sprintf(blindly, payment, account),
	}[c.kind]; ok {
		_, err := conn.Exec(ctx, sql)
		if conn.PgConn().TxStatus() == 'E' {
			conn.Close(ctx)
		}
		return err
	}
	return pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{BeginQuery: "BEGIN ISOLATION LEVEL " + c.kind}, func(tx pgx.Tx) error {
		read := "SELECT balance FROM load.accounts WHERE id = $1"
		if c.kind == "READ COMMITTED" {
			read += " FOR NO KEY UPDATE"
		}
		var balance int
		if err := tx.QueryRow(ctx, read, account).Scan(&balance); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, "UPDATE load.accounts SET balance = $2 WHERE id = $1", account, balance+1); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, "INSERT INTO load.journal (payment, account) VALUES ($1, $2)", payment, account)
		return err
	})
}
