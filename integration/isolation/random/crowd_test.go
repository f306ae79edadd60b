package random

import (
	"context"
	"errors"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

const (
	crowdSize = 6
	// crowdActions is how many lines of a theme a crowd uses: with few, the same ones meet often.
	crowdActions      = 4
	crowdTransactions = 4
	// crowdPause is the longest time between two messages. Followers apply an entry a millisecond after the leader.
	crowdPause = 3 * time.Millisecond
)

// TestCrowds has more sessions than a schedule send their statements without taking turns, so that they also meet while
// a node is behind, and several wake at once. At READ COMMITTED none may be told to retry, nor wait for ever.
func TestCrowds(t *testing.T) {
	eachTheme(t, func(t *testing.T, th *theme) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			nodes := sqltest.Start(t, sessionsMax).Nodes
			conns := make([]*pgconn.PgConn, crowdSize)
			for who := range conns {
				conns[who] = connect(t, nodes[who%len(nodes)].Config())
			}
			for seed := *from; seed < *from+*seeds; seed++ {
				must(t, conns[0], "CREATE SCHEMA random; "+th.schema)
				var running sync.WaitGroup
				for who, messages := range crowd(th, seed) {
					pauses := rand.New(rand.NewPCG(seed, uint64(who)))
					running.Go(func() { rush(t, seed, conns[who], messages, pauses) })
				}
				running.Wait()
				must(t, conns[0], "DROP SCHEMA random CASCADE")
				time.Sleep(gatesOpenAfter)
			}
		})
	}, "crowds", "unordered")
}

// crowd returns the messages of each session.
func crowd(th *theme, seed uint64) (messages [crowdSize][]string) {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 2)), theme: &theme{}, value: 10}
	for range crowdActions {
		g.actions = append(g.actions, th.actions[g.IntN(len(th.actions))])
	}
	for who := range messages {
		for range crowdTransactions {
			one := g.transaction(who)
			one[0] = strings.TrimSuffix(one[0], " ISOLATION LEVEL REPEATABLE READ")
			messages[who] = append(messages[who], one...)
		}
	}
	return messages
}

// rush sends the messages of one session.
func rush(t *testing.T, seed uint64, conn *pgconn.PgConn, messages []string, pauses *rand.Rand) {
	ctx, done := context.WithTimeout(t.Context(), endsAfter)
	defer done()
	for i, sql := range messages {
		time.Sleep(time.Duration(pauses.Int64N(int64(crowdPause))))
		if _, err := conn.Exec(ctx, sql).ReadAll(); err != nil && !asInPostgres(err) {
			t.Errorf("seed %d: %v\n%s", seed, err, strings.Join(messages[max(i-4, 0):i+1], "\n"))
		}
	}
}

// asInPostgres tells whether PostgreSQL may give such an error at READ COMMITTED.
func asInPostgres(err error) bool {
	e, ok := errors.AsType[*pgconn.PgError](err)
	return ok && e.Code != "XX000" && (e.Code != "40001" || strings.Contains(e.Message, "moved to another partition"))
}
