package workloads

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

const (
	hotKeys = 3
	// hangsAfter is when a statement without an answer is taken to have none.
	hangsAfter = time.Minute
	// besidePause lets the other clients work between two migrations.
	besidePause = 50 * time.Millisecond
)

// server is a node, or PostgreSQL.
type server struct {
	dsn string
	// life is odd from just before the node is killed until it serves again.
	life atomic.Int64
}

func (s *server) connect(ctx context.Context, schema string) (*pgconn.PgConn, error) {
	config, err := pgconn.ParseConfig(s.dsn)
	if err != nil {
		return nil, err
	}
	config.User, config.RuntimeParams["search_path"] = "app", schema
	return pgconn.ConnectConfig(ctx, config)
}

// run is a workload under way.
type run struct {
	*workload
	t       *testing.T
	pause   time.Duration // between two turns of a client
	numbers atomic.Int64
	stop    atomic.Bool
	clients sync.WaitGroup

	mu       sync.Mutex
	outcomes map[int64]outcome // of the counted turns, by $n
	besides  int               // how often the client beside has come to its end
	slowest  time.Duration     // of all statements
	errors   map[string]int    // that PostgreSQL does not give
}

type outcome int

const (
	refused outcome = iota
	acknowledged
	unknown
)

// start makes the schema, and starts so many clients on each server.
func start(t *testing.T, w *workload, servers []*server, each int, pause time.Duration) *run {
	r := &run{workload: w, t: t, pause: pause, outcomes: map[int64]outcome{}, errors: map[string]int{}}
	r.query(servers[0], "CREATE SCHEMA "+w.name+"; "+w.schema)
	turns := append([]string{w.turn}, w.others...)
	for i := range each * len(servers) {
		r.clients.Go(func() { r.client(servers[i%len(servers)], turns, i%2 == 0) })
	}
	if w.beside != "" {
		r.clients.Go(func() { r.client(servers[rand.IntN(len(servers))], []string{w.beside}, true) })
	}
	return r
}

// client takes turns until the run stops. It uses the simple or the extended protocol.
func (r *run) client(s *server, turns []string, simple bool) {
	for !r.stop.Load() {
		life := s.life.Load()
		if life%2 == 1 {
			time.Sleep(100 * time.Millisecond)
			continue
		}
		conn, err := s.connect(r.t.Context(), r.name)
		if err == nil {
			for err == nil && !r.stop.Load() {
				err = r.take(conn, turns[rand.IntN(len(turns))], simple)
			}
			conn.Close(context.Background())
		}
		if _, answered := errors.AsType[*pgconn.PgError](err); err != nil && (answered || s.life.Load() == life) {
			r.mu.Lock()
			r.errors[err.Error()]++
			r.mu.Unlock()
		}
	}
}

// take takes one turn. It returns an error unless PostgreSQL gives that, too.
func (r *run) take(conn *pgconn.PgConn, turn string, simple bool) error {
	n, result := r.numbers.Add(1), acknowledged
	err := r.statements(conn, turn, n, simple)
	if e, answered := errors.AsType[*pgconn.PgError](err); answered && strings.Contains(r.allowed, e.Code) {
		result = refused
		_, err = conn.Exec(r.t.Context(), "ROLLBACK").ReadAll()
	} else if err != nil {
		result = unknown
	}
	pause := r.pause
	r.mu.Lock()
	if turn == r.turn {
		r.outcomes[n] = result
	} else if turn == r.beside && err == nil {
		r.besides, pause = r.besides+1, besidePause+4*pause
	}
	r.mu.Unlock()
	time.Sleep(pause)
	return err
}

func (r *run) statements(conn *pgconn.PgConn, turn string, n int64, simple bool) error {
	k, value, found := 1+rand.IntN(hotKeys), "", false
	fill := strings.NewReplacer("$n", strconv.FormatInt(n, 10), "$k", strconv.Itoa(k), "$h", strconv.Itoa(k+1+rand.IntN(hotKeys)))
	for line := range strings.Lines(turn) {
		line = strings.TrimSpace(line)
		sql, ifNone := strings.CutPrefix(line, "else ")
		sql, ifAny := strings.CutPrefix(sql, "then ")
		if ifNone && found || ifAny && !found {
			continue
		}
		result, err := r.execute(conn, strings.ReplaceAll(fill.Replace(sql), "$r", value), simple)
		if err != nil {
			return fmt.Errorf("%s: %w", line, err)
		}
		if found = result.CommandTag.RowsAffected() > 0; len(result.Rows) > 0 {
			value = string(result.Rows[0][0])
		}
	}
	return nil
}

// execute returns the last result of some statements.
func (r *run) execute(conn *pgconn.PgConn, sql string, simple bool) (*pgconn.Result, error) {
	ctx, done := context.WithTimeout(r.t.Context(), hangsAfter)
	defer done()
	defer func(began time.Time) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.slowest = max(r.slowest, time.Since(began))
	}(time.Now())
	if !simple {
		result := conn.ExecParams(ctx, sql, nil, nil, nil, nil).Read()
		return result, result.Err
	}
	results, err := conn.Exec(ctx, sql).ReadAll()
	if err != nil {
		return nil, err
	}
	return results[len(results)-1], nil
}

// query returns the first column of the last of some statements, which must succeed.
func (r *run) query(s *server, sql string) (values []string) {
	conn, err := s.connect(r.t.Context(), r.name)
	if err != nil {
		r.t.Fatal(err)
	}
	defer conn.Close(context.Background())
	result, err := r.execute(conn, sql, true)
	if err != nil {
		r.t.Fatalf("%s: %s: %v", r.name, sql, err)
	}
	for _, row := range result.Rows {
		values = append(values, string(row[0]))
	}
	return values
}

// done returns how many counted turns have had an outcome, and how often the client beside them has come to its end.
func (r *run) done(how outcome) (turns, besides int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, got := range r.outcomes {
		if got == how {
			turns++
		}
	}
	return turns, r.besides
}

func (r *run) failed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.errors) > 0
}

// finish stops the clients, and compares what they were told with what a server has.
func (r *run) finish(s *server) {
	r.stop.Store(true)
	r.clients.Wait()
	for text, times := range r.errors {
		r.t.Errorf("%s: %d times %s", r.name, times, text)
	}
	sure, besides := r.done(acknowledged)
	unsure, _ := r.done(unknown)
	r.t.Logf("%s: %d turns acknowledged, %d unknown, %d beside them; the slowest statement took %v", r.name, sure, unsure, besides, r.slowest.Round(time.Millisecond))
	if r.count != "" {
		if got, _ := strconv.Atoi(r.query(s, r.count)[0]); got < sure || got > sure+unsure {
			r.t.Errorf("%s: %d turns have had their effect", r.name, got)
		}
	}
	if r.holds != "" && r.query(s, r.holds)[0] != "t" {
		r.t.Errorf("%s: this is not true: %s", r.name, r.holds)
	}
	if r.kept == "" {
		return
	}
	for _, value := range r.query(s, r.kept) {
		n, _ := strconv.ParseInt(value, 10, 64)
		if r.outcomes[n] == refused {
			r.t.Errorf("%s: turn %d is there twice, or was refused", r.name, n)
		}
		delete(r.outcomes, n)
	}
	if lost, _ := r.done(acknowledged); lost > 0 {
		r.t.Errorf("%s: %d acknowledged turns are lost", r.name, lost)
	}
}
