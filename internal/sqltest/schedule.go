package sqltest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

const (
	// waitsAfter is when a statement without an answer is taken to wait.
	waitsAfter = 300 * time.Millisecond
	endsAfter  = 20 * time.Second
)

// scheduleTable is there when a case begins.
const scheduleTable = "DROP TABLE IF EXISTS test; CREATE TABLE test(id int PRIMARY KEY, value int NOT NULL); INSERT INTO test VALUES (1, 10), (2, 20)"

// Schedule runs the statements of several sessions in one order and returns the text with
// their answers. Of each line "s: SQL" the session s runs the statement; "s:" alone waits
// for its answer. Lines between two blank lines are a case, which begins with the table
// "test" anew. The sessions of a case use the servers in turn. realTime tells that these are processes.
func Schedule(t *testing.T, servers []*pgconn.Config, realTime bool, text string) string {
	t.Helper()
	var out strings.Builder
	for _, part := range strings.Split(text, "\n\n") {
		s := &schedule{t: t, servers: servers, realTime: realTime, sessions: map[string]*scheduled{}}
		s.alone(0, scheduleTable)
		for server := range servers {
			s.alone(server, "TABLE test") // waits until it is there
		}
		for line := range strings.Lines(part) {
			line = strings.TrimSpace(line)
			who, sql, ok := strings.Cut(line, ":")
			fmt.Fprintln(&s.out, line)
			if ok && !strings.HasPrefix(line, "#") {
				s.run(who, strings.TrimSpace(sql))
			}
		}
		s.close()
		if t.Failed() {
			return out.String()
		}
		out.WriteString(strings.TrimSpace(s.out.String()))
		out.WriteString("\n\n")
	}
	return out.String()
}

// schedule is one case under way.
type schedule struct {
	t        *testing.T
	servers  []*pgconn.Config
	realTime bool
	out      strings.Builder
	sessions map[string]*scheduled
	order    []string
}

// scheduled is a connection and the answer that it waits for.
type scheduled struct {
	conn   *pgconn.PgConn
	server int
	answer chan string // nil: none is due
}

func (s *schedule) connect(server int) *pgconn.PgConn {
	s.t.Helper()
	conn, err := pgconn.ConnectConfig(context.Background(), s.servers[server%len(s.servers)])
	if err != nil {
		s.t.Fatal(err)
	}
	return conn
}

// alone runs a statement on a connection of its own.
func (s *schedule) alone(server int, sql string) {
	s.t.Helper()
	conn := s.connect(server)
	defer conn.Close(context.Background())
	if got := execute(conn, sql); strings.HasPrefix(got, "ERROR") {
		s.t.Fatal(got)
	}
}

// run runs a statement, and then shows which of the sessions that wait go on.
func (s *schedule) run(who, sql string) {
	s.t.Helper()
	c := s.sessions[who]
	if c == nil {
		c = &scheduled{conn: s.connect(len(s.sessions)), server: len(s.sessions)}
		s.sessions[who] = c
		s.order = append(s.order, who)
	}
	if sql != "" {
		answer := make(chan string, 1)
		c.answer = answer
		go func() { answer <- execute(c.conn, sql) }()
	}
	s.show(who, waitsAfter, sql == "")
	for _, other := range s.order {
		if other != who && s.sessions[other].answer != nil {
			s.show(other, waitsAfter, false)
		}
	}
}

// show prints the answer of a session if it comes in time.
func (s *schedule) show(who string, limit time.Duration, must bool) {
	s.t.Helper()
	c := s.sessions[who]
	if c.answer == nil {
		return // it was shown
	}
	if must {
		limit = endsAfter
	}
	for began := time.Now(); ; {
		select {
		case got := <-c.answer:
			c.answer = nil
			fmt.Fprintf(&s.out, "    %s> %s\n", who, got)
			return
		case <-time.After(limit):
		}
		if time.Since(began) >= endsAfter || !s.onlySlow(c) {
			break
		}
	}
	if must {
		s.t.Errorf("session %s does not answer", who)
	}
	fmt.Fprintf(&s.out, "    %s> (waits)\n", who)
}

// onlySlow tells whether a session that has not answered yet waits for nobody. On simulated time no statement is slow.
func (s *schedule) onlySlow(c *scheduled) bool {
	if !s.realTime {
		return false
	}
	conn := s.connect(c.server)
	defer conn.Close(context.Background())
	const waiting = "SELECT FROM pg_stat_activity WHERE pid = %d AND (wait_event_type = 'Lock' OR wait_event IN ('PgSleep', 'SafeSnapshot'))"
	return execute(conn, fmt.Sprintf(waiting, c.conn.PID())) == "SELECT 0"
}

// close ends the sessions: what they wait for ends with the others.
func (s *schedule) close() {
	for _, c := range s.sessions {
		if c.answer == nil {
			c.conn.Close(context.Background())
		}
	}
	for _, c := range s.sessions {
		if c.answer != nil {
			<-c.answer
			c.conn.Close(context.Background())
		}
	}
}

// execute runs a statement and writes its answer in one line.
func execute(c *pgconn.PgConn, sql string) string {
	results, err := c.Exec(context.Background(), sql).ReadAll()
	var e *pgconn.PgError
	switch {
	case errors.As(err, &e):
		return "ERROR " + e.Code
	case err != nil:
		return err.Error()
	}
	last := results[len(results)-1]
	var rows []string
	for _, row := range last.Rows {
		var values []string
		for _, v := range row {
			values = append(values, string(v))
		}
		rows = append(rows, "("+strings.Join(values, ", ")+")")
	}
	return strings.TrimSpace(last.CommandTag.String() + " " + strings.Join(rows, " "))
}
