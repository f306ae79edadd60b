package backup

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/archive"
	"polyreme/integration/harness"
)

var (
	kills   = flag.Int("kills", 4, "how many archivers and leaders the test of transfers kills")
	moments = flag.Int("moments", 50, "to how many random moments it restores")
)

var banks = []string{"postgres", "other"}

// transfer is one as its client has seen it.
type transfer struct {
	bank, id     string
	sent, answer time.Time // of its COMMIT; answer is zero unless that has succeeded
}

type teller struct {
	mu        sync.Mutex // guards transfers
	transfers []transfer
}

// work makes transfers on any node until ctx ends.
func (tl *teller) work(ctx context.Context, nodes []*harness.Node, bank string, client int) {
	var conn *pgconn.PgConn
	for i := 0; ctx.Err() == nil; i++ {
		time.Sleep(rand.N(20 * time.Millisecond))
		var err error
		if conn == nil {
			if conn, err = connect(ctx, nodes[rand.N(len(nodes))], bank); err != nil {
				continue
			}
		}
		tr, from, amount := transfer{bank: bank, id: strconv.Itoa(i*10 + client)}, rand.N(9), rand.N(201)-100
		to := from + 1 + rand.N(9-from)
		err = conn.Exec(ctx, fmt.Sprintf(`BEGIN; UPDATE account SET balance = balance - %d WHERE id = %d; UPDATE account SET balance = balance + %[1]d WHERE id = %[3]d;
			INSERT INTO ledger VALUES (%s, %[2]d, %[3]d, %[1]d)`, amount, from, to, tr.id)).Close()
		if err == nil {
			tr.sent = time.Now()
			if err = conn.Exec(ctx, "COMMIT").Close(); err == nil {
				tr.answer = time.Now()
			}
			tl.mu.Lock()
			tl.transfers = append(tl.transfers, tr)
			tl.mu.Unlock()
		}
		if err != nil || ctx.Err() != nil {
			conn.Close(ctx)
			conn = nil
		}
	}
}

// ledgers returns the transfers that a node has, by bank and id. The balances must be what these make them.
func ledgers(t *testing.T, n *harness.Node) map[[2]string]bool {
	has := map[[2]string]bool{}
	for _, bank := range banks {
		for id := range strings.FieldsSeq(in(t, n, bank, "SELECT id FROM ledger")) {
			has[[2]string{bank, id}] = true
		}
		expect(t, n, bank, `SELECT count(*) FROM account a WHERE balance =
			(SELECT coalesce(sum(CASE a.id WHEN payee THEN amount WHEN payer THEN -amount END), 0) FROM ledger)`, "10")
	}
	return has
}

// testTransfers: clients make transfers in two databases while archivers and leaders are killed and the store fails. A restore
// to any moment has all that were acknowledged before it, and none whose COMMIT was sent after it or has not taken effect.
func testTransfers(t *testing.T, g *gateway) {
	p, c := program{t: t}, harness.Start(t, 3)
	c.Nodes[0].MustQuery("CREATE DATABASE other")
	for _, bank := range banks {
		in(t, c.Nodes[0], bank, `CREATE TABLE account(id int PRIMARY KEY, balance int); INSERT INTO account SELECT g, 0 FROM generate_series(0, 9) g;
			CREATE TABLE ledger(id int PRIMARY KEY, payer int, payee int, amount int)`)
	}
	p.archiveTo(c.Nodes[0], g.location, "state_interval = 2")
	began := time.Now()

	var tl teller
	var clients sync.WaitGroup
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	for client := range 4 {
		clients.Go(func() { tl.work(ctx, c.Nodes, banks[client%2], client) })
	}
	faults := []fault{everyOther(breakingOff), full, answering(http.StatusForbidden, "AccessDenied"), hangingUp, answering(http.StatusServiceUnavailable, "SlowDown")}
	for round := range *kills {
		g.suffer(faults[round%len(faults)])
		time.Sleep(time.Second + rand.N(time.Second))
		victim := c.Leader()
		writer := statusOf(victim).Node
		if at := slices.IndexFunc(c.Nodes, func(n *harness.Node) bool { return n.Name == writer }); round%2 == 0 && at >= 0 {
			victim = c.Nodes[at]
		}
		victim.Kill()
		g.suffer(nil)
		time.Sleep(2 * time.Second)
		victim.Start()
		victim.WaitReady()
	}
	stop()
	clients.Wait()
	ended := time.Now()
	c.Nodes[0].MustQuery("SELECT pg_create_restore_point('end')")
	eventually(t, "the last writes in the archive", func() bool { s := statusOf(c.Nodes[0]); return s.Error == "" && s.Newest.Time.After(ended) })
	committed := ledgers(t, c.Nodes[0])
	for _, n := range c.Nodes {
		n.Kill()
	}
	p.run("backup", "verify", "--from", g.location)
	var o archive.Overview
	p.decode(&o, "backup", "list", "--from", g.location)
	t.Logf("%d transfers in %v, %d states", len(committed), ended.Sub(began).Round(time.Second), len(o.States))
	if len(committed) < 100 || len(o.Windows) != 1 {
		t.Fatalf("%d transfers, and the windows %v", len(committed), o.Windows)
	}

	for range *moments {
		moment := began.Add(rand.N(ended.Sub(began))).Truncate(time.Microsecond)
		t.Run("", func(t *testing.T) {
			has := ledgers(t, program{t: t}.restored(g.location, "--at", archive.FormatTime(moment)))
			for _, tr := range tl.transfers {
				key := [2]string{tr.bank, tr.id}
				must, may := !tr.answer.IsZero() && tr.answer.Before(moment), committed[key] && tr.sent.Before(moment.Add(time.Microsecond))
				if has[key] && !may || !has[key] && must {
					t.Errorf("at %v the transfer %+v is there: %v", moment, tr, has[key])
				}
				delete(has, key)
			}
			if len(has) > 0 {
				t.Errorf("at %v there are transfers that nobody has committed: %v", moment, has)
			}
		})
	}
}
