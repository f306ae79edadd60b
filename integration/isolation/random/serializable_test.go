package random

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/golden"
)

// notSerial matches the actions that may commit with answers which no serial order gives, because they show
// what others have locked, catch 40001, or show a system catalog or the value of a sequence, and those that cannot be tried within a block.
var notSerial = regexp.MustCompile(`SKIP LOCKED|NOWAIT|advisory|SAVEPOINT|COMMIT|ROLLBACK|CONCURRENTLY|try\(|pg_largeobject|to_regclass|nextval\('s'\)`)

// TestRandomSerializable: whatever waits or is refused, the transactions that commit have had the answers, and leave
// the rows, that PostgreSQL gives when it runs them one after the other in some order.
func TestRandomSerializable(t *testing.T) {
	config, err := pgconn.ParseConfig(golden.NeedsOracle(t))
	if err != nil {
		t.Fatal(err)
	}
	postgres := connect(t, config)
	var turn sync.Mutex // guards postgres
	eachTheme(t, func(t *testing.T, th *theme) {
		t.Parallel()
		th.actions = slices.DeleteFunc(th.actions, notSerial.MatchString)
		played, several := onCluster(t, drawAll(th, generateSerializable), manner{level: "SERIALIZABLE"}), 0
		turn.Lock()
		defer turn.Unlock()
		for i, p := range played {
			s := serial{t: t, conn: postgres, theme: th, rows: p.rows, sessions: p.committed()}
			if len(slices.Concat(s.sessions...)) > 1 {
				several++
			}
			must(t, postgres, "BEGIN; CREATE SCHEMA random; "+th.schema)
			if !s.finish() {
				t.Errorf("seed %d: no serial order gives this:\n%s", *from+uint64(i), &p.out)
			}
			must(t, postgres, "ROLLBACK")
		}
		if uint64(several) < *seeds/2 {
			t.Errorf("in only %d of %d schedules have several transactions committed", several, *seeds)
		}
	})
}

// generateSerializable draws a schedule whose blocks all have the default level of their sessions.
func generateSerializable(th *theme, seed uint64) *schedule {
	s := (&generator{Rand: rand.New(rand.NewPCG(seed, 2)), theme: th}).schedule()
	for _, messages := range s.messages {
		for i := range messages {
			messages[i] = strings.TrimSuffix(messages[i], " ISOLATION LEVEL REPEATABLE READ")
		}
	}
	return s
}

// transaction is the statements of one, without BEGIN and COMMIT.
type transaction []exchange

// committed returns the transactions of each session that have committed.
func (p *player) committed() [][]transaction {
	sessions := make([][]transaction, len(p.exchanges))
	for who, all := range p.exchanges {
		var block transaction
		inBlock := false
		for _, e := range all {
			switch {
			case e.sql == "BEGIN":
				block, inBlock = nil, true
			case e.sql == "COMMIT" || e.sql == "ROLLBACK":
				if inBlock = false; e.answer == "COMMIT" {
					sessions[who] = append(sessions[who], block)
				}
			case inBlock:
				block = append(block, e)
			case !strings.HasPrefix(e.answer, "ERROR"):
				sessions[who] = append(sessions[who], transaction{e})
			}
		}
	}
	return sessions
}

// serial is the search for an order, within one block on PostgreSQL.
type serial struct {
	t        *testing.T
	conn     *pgconn.PgConn
	theme    *theme
	rows     []string        // that must be left
	sessions [][]transaction // that are not in the order yet
}

// finish tells whether the transactions that are left can follow in some order. Those of a session keep theirs.
func (s *serial) finish() bool {
	done := true
	for who, left := range s.sessions {
		if len(left) == 0 {
			continue
		}
		done, s.sessions[who] = false, left[1:]
		found := s.try(func() bool { return s.repeats(left[0]) && s.finish() })
		if s.sessions[who] = left; found {
			return true
		}
	}
	for i := 0; done && i < len(s.rows); i++ {
		done = s.try(func() bool { return execute(s.conn, s.theme.contents[i]) == s.rows[i] })
	}
	return done
}

// repeats tells whether a transaction has the same answers now.
func (s *serial) repeats(one transaction) bool {
	if strings.Contains(s.theme.schema, "INITIALLY DEFERRED") { // as at a COMMIT; the next transaction is in the same block here
		one = append(slices.Clip(one), exchange{sql: "SET CONSTRAINTS ALL IMMEDIATE; SET CONSTRAINTS ALL DEFERRED", answer: "SET CONSTRAINTS; SET CONSTRAINTS"})
	}
	return !slices.ContainsFunc(one, func(e exchange) bool { return execute(s.conn, e.sql) != e.answer })
}

// try undoes what f does.
func (s *serial) try(f func() bool) bool {
	must(s.t, s.conn, "SAVEPOINT trial")
	defer must(s.t, s.conn, "ROLLBACK TO trial; RELEASE trial")
	return f()
}
