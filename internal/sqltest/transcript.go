package sqltest

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

// Transcript runs a script and returns what
//
//	psql -X -a -q -f NAME
//
// prints, without psql. Commands that ask the system catalog (\d and its kin) print
// nothing: Undescribed takes their output away from what psql printed.
func Transcript(t *testing.T, server *pgconn.Config, name, script string) string {
	t.Helper()
	p := &psql{t: t, server: server, name: name, lines: strings.Split(strings.TrimSuffix(script, "\n"), "\n"), variables: map[string]string{}}
	p.connect()
	for p.next < len(p.lines) {
		p.line(p.lines[p.next])
	}
	if p.scan.pending() {
		p.query(p.scan.take(), nil)
	}
	p.disconnect()
	return Comparable(p.out.String())
}

// Comparable replaces what differs between two runs of a script.
func Comparable(printed string) string {
	printed = processID.ReplaceAllString(printed, "server process with PID N.")
	return temporarySchema.ReplaceAllString(printed, "pg_temp_N")
}

var (
	// processID is how psql names who sent a notification.
	processID = regexp.MustCompile(`server process with PID \d+\.`)
	// temporarySchema is the schema of a session's temporary relations.
	temporarySchema = regexp.MustCompile(`\bpg_temp_\d+\b`)
)

// psql is a script under way.
type psql struct {
	t         *testing.T
	server    *pgconn.Config
	name      string
	lines     []string
	next      int // the line that is read next
	scan      scanner
	variables map[string]string
	null      string // how NULL is printed

	conn     *pgconn.HijackedConn
	notified []*pgproto3.NotificationResponse
	out      strings.Builder
}

func (p *psql) connect() {
	p.t.Helper()
	config := p.server.Copy()
	for name, value := range map[string]string{"application_name": "psql", "timezone": "UTC", "options": "-c timezone=UTC"} {
		config.RuntimeParams[name] = value
	}
	conn, err := pgconn.ConnectConfig(context.Background(), config)
	if err != nil {
		p.t.Fatal(err)
	}
	if p.conn, err = conn.Hijack(); err != nil {
		p.t.Fatal(err)
	}
}

func (p *psql) disconnect() {
	p.conn.Frontend.Send(&pgproto3.Terminate{})
	p.conn.Frontend.Flush()
	p.conn.Conn.Close()
}

// line reads one line of the script, and runs what it ends.
func (p *psql) line(line string) {
	p.next++
	if line == "" && !p.scan.quoted() {
		return
	}
	fmt.Fprintln(&p.out, line)
	for rest := line; rest != ""; {
		var end ending
		rest, end = p.scan.read(rest, p.variables)
		switch end {
		case endsStatement:
			p.query(p.scan.take(), nil)
		case endsInCommand:
			p.command(rest)
			rest = ""
		}
	}
	p.scan.newline()
}

// command runs a backslash command, which takes the rest of its line.
func (p *psql) command(text string) {
	name, argument, _ := strings.Cut(text, " ")
	switch {
	case name == `\set`:
		variable, value, _ := strings.Cut(strings.TrimSpace(argument), " ")
		p.variables[variable] = unquote(strings.TrimSpace(value))
	case name == `\pset`:
		if value, ok := strings.CutPrefix(argument, "null "); ok {
			p.null = unquote(value)
		}
	case name == `\gset`:
		p.query(p.scan.take(), func(t *table) {
			for i, c := range t.columns {
				p.variables[c.name] = t.rows[0][i]
			}
		})
	case name == `\gexec`:
		var made []string
		p.query(p.scan.take(), func(t *table) { made = slices.Concat(t.rows...) })
		for _, sql := range made {
			fmt.Fprintln(&p.out, sql)
			p.query(sql, nil)
		}
	case name == `\c`:
		p.disconnect()
		p.connect()
	case name == `\.`:
		fmt.Fprintf(&p.out, "psql:%s:%d: error: invalid command %s\n", p.name, p.next, name)
	}
}

// unquote reads an argument in single quotes.
func unquote(s string) string {
	if inner, ok := strings.CutPrefix(s, "'"); ok {
		return strings.ReplaceAll(strings.TrimSuffix(inner, "'"), "''", "'")
	}
	return s
}

// described are the commands whose answers psql makes of queries of its own.
var described = regexp.MustCompile(`(?m)^\\(d|l\b|sf\b|sv\b|copy\b|encoding\b)`)

// Describes tells whether a script has such commands.
func Describes(script string) bool { return described.MatchString(script) }

// Undescribed is what psql printed for a script, but for the answers to commands that
// Transcript does not know.
func Undescribed(printed, script string) string {
	var out []string
	rest := strings.Split(printed, "\n")
	lines := strings.Split(strings.TrimSuffix(script, "\n"), "\n")
	for i, line := range lines {
		if !described.MatchString(line) {
			continue
		}
		at := slices.Index(rest, line)
		if at < 0 {
			break
		}
		out, rest = append(out, rest[:at+1]...), rest[at+1:]
		end := len(rest) - 1 // of a script that ends so
		for _, following := range lines[i+1:] {
			if following != "" {
				end = slices.Index(rest, following)
				break
			}
		}
		if end < 0 {
			break
		}
		rest = rest[end:]
	}
	return strings.Join(append(out, rest...), "\n")
}
