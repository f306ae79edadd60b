package random

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

// player runs a schedule on one kind of server.
type player struct {
	t       *testing.T
	conns   []*pgconn.PgConn // of the sessions
	watcher *pgconn.PgConn
	// settle returns when each statement that is under way has its answer, or waits for a lock.
	settle func(p *player)
	// long has each block run lengthen: at its beginning, or at REPEATABLE READ once it has taken its snapshot.
	long bool

	pending   []chan string // of each session; nil where no answer is due
	out       strings.Builder
	exchanges [][]exchange // of each session
	rows      []string     // the answers to theme.contents at the end
}

// A block must give the same answers after lengthen has filled its write buffer.
const (
	ballast = `CREATE TABLE public.ballast (n int); CREATE TABLE public.parent (id int PRIMARY KEY, n int); INSERT INTO public.parent VALUES (1, 0);
		CREATE TABLE public.child (id int REFERENCES public.parent)`
	lengthen = "INSERT INTO public.ballast SELECT generate_series(1, 200)"
)

// exchange is a message of a session, and its answer.
type exchange struct{ sql, answer string }

// play returns what happens, in the form of the schedules in integration/isolation.
//
// When one commit wakes two sessions, chance decides in PostgreSQL which is first. So a statement that comes to wait
// while another one does is canceled, unless the two are in a deadlock.
func (p *player) play(s *schedule) string {
	must(p.t, p.watcher, "CREATE SCHEMA random; "+s.schema)
	defer must(p.t, p.watcher, "DROP SCHEMA random CASCADE")
	p.pending, p.exchanges = make([]chan string, len(s.messages)), make([][]exchange, len(s.messages))
	next, turns := make([]int, len(s.messages)), slices.Clone(s.turns)
	for len(turns) > 0 {
		at := slices.IndexFunc(turns, func(who int) bool { return p.pending[who] == nil })
		if at < 0 {
			break
		}
		who := turns[at]
		turns = slices.Delete(turns, at, at+1)
		p.send(who, s.messages[who][next[who]])
		next[who]++
		if p.collect(); p.pending[who] != nil {
			fmt.Fprintf(&p.out, "    %c> (waits)\n", 'a'+who)
			if len(p.waiting()) > 1 {
				p.cancel(who)
			}
		}
	}
	for _, who := range p.waiting() {
		fmt.Fprintf(&p.out, "    %c> (waits for ever)\n", 'a'+who)
		p.cancel(who)
	}
	for _, sql := range s.contents {
		rows := execute(p.watcher, sql)
		p.rows = append(p.rows, rows)
		fmt.Fprintf(&p.out, "%s: %s\n", sql, rows)
	}
	return p.out.String()
}

var takesSnapshot = regexp.MustCompile(`^(SELECT|INSERT|UPDATE|DELETE|MERGE|WITH) `)

// lengthenSnapshot lengthens a block at REPEATABLE READ whose first statement has just taken its snapshot. The block then refers to a row that
// another has updated, so that the table writer needs two states.
func (p *player) lengthenSnapshot(who int) {
	sent, conn := p.exchanges[who], p.conns[who]
	if n := len(sent); n < 2 || !strings.HasSuffix(sent[n-2].sql, "REPEATABLE READ") || !takesSnapshot.MatchString(sent[n-1].sql) || conn.TxStatus() != 'T' {
		return
	}
	must(p.t, p.watcher, "BEGIN; UPDATE public.parent SET n = n + 1; COMMIT")
	must(p.t, conn, lengthen+"; INSERT INTO public.child VALUES (1)")
}

func (p *player) send(who int, sql string) {
	if p.long {
		p.lengthenSnapshot(who)
	}
	fmt.Fprintf(&p.out, "%c: %s\n", 'a'+who, sql)
	answer := make(chan string, 1)
	p.pending[who], p.exchanges[who] = answer, append(p.exchanges[who], exchange{sql: sql})
	go func() {
		got := execute(p.conns[who], sql)
		if p.long && sql == "BEGIN" {
			got += strings.TrimPrefix(execute(p.conns[who], lengthen), "INSERT 0 200")
		}
		answer <- got
	}()
}

// collect notes the answers that come without another statement.
func (p *player) collect() {
	p.settle(p)
	for who, answer := range p.pending {
		if len(answer) > 0 {
			last := &p.exchanges[who][len(p.exchanges[who])-1]
			last.answer = <-answer
			fmt.Fprintf(&p.out, "    %c> %s\n", 'a'+who, last.answer)
			p.pending[who] = nil
		}
	}
}

// waiting returns the sessions whose answer has not come.
func (p *player) waiting() (sessions []int) {
	for who, answer := range p.pending {
		if answer != nil && len(answer) == 0 {
			sessions = append(sessions, who)
		}
	}
	return sessions
}

func (p *player) cancel(who int) {
	if answer := p.pending[who]; answer != nil {
		must(p.t, p.watcher, fmt.Sprintf("SELECT pg_cancel_backend(%d)", p.conns[who].PID()))
		answer <- <-answer
		p.collect()
	}
}

func connect(t *testing.T, config *pgconn.Config) *pgconn.PgConn {
	t.Helper()
	config.RuntimeParams["deadlock_timeout"], config.RuntimeParams["search_path"] = deadlockTimeout.String(), "random"
	c, err := pgconn.ConnectConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close(context.Background()) })
	return c
}

func must(t *testing.T, c *pgconn.PgConn, sql string) string {
	t.Helper()
	got := execute(c, sql)
	if strings.HasPrefix(got, "ERROR") {
		t.Fatalf("%s: %s", sql, got)
	}
	return got
}

// execute runs statements and writes their answers in one line, with the rows of each sorted.
func execute(c *pgconn.PgConn, sql string) string {
	results, err := c.Exec(context.Background(), sql).ReadAll()
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return "ERROR " + e.Code
	} else if err != nil {
		return "ERROR " + err.Error()
	}
	var answers []string
	for _, r := range results {
		var rows []string
		for _, row := range r.Rows {
			rows = append(rows, " ("+string(bytes.Join(row, []byte(", ")))+")")
		}
		slices.Sort(rows)
		answers = append(answers, r.CommandTag.String()+strings.Join(rows, ""))
	}
	return strings.Join(answers, "; ")
}
