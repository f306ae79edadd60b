package sqltest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"
)

// query runs a statement and prints its answer. Results go to use instead, if it is not nil.
func (p *psql) query(sql string, use func(*table)) {
	time.Sleep(time.Millisecond) // so that time goes by
	if use == nil {
		use = func(t *table) { t.print(&p.out) }
	}
	front := p.conn.Frontend
	front.Send(&pgproto3.Query{String: sql})
	if err := front.Flush(); err != nil {
		p.t.Fatalf("%s:%d: %v", p.name, p.next, err)
	}
	// psql prints a result when it has the next one, and the notices that follow that.
	var result *table
	var complete []*table
	print := func(rest int) {
		for ; len(complete) > rest; complete = complete[1:] {
			if complete[0] != nil {
				use(complete[0])
			}
		}
	}
	for {
		message, err := front.Receive()
		if err != nil {
			p.t.Fatalf("%s:%d: %v", p.name, p.next, err)
		}
		if _, notice := message.(*pgproto3.NoticeResponse); !notice {
			print(1)
		}
		switch m := message.(type) {
		case *pgproto3.RowDescription:
			result = newTable(m.Fields)
		case *pgproto3.DataRow:
			result.add(m.Values, p.null)
		case *pgproto3.CommandComplete:
			complete, result = append(complete, result), nil
			if tag := string(m.CommandTag); p.variables["QUIET"] == "off" && !strings.HasPrefix(tag, "SELECT") {
				print(0)
				fmt.Fprintln(&p.out, tag)
			}
		case *pgproto3.ErrorResponse:
			print(0)
			p.message(m, sql, true)
		case *pgproto3.NoticeResponse:
			p.message((*pgproto3.ErrorResponse)(m), sql, false)
		case *pgproto3.NotificationResponse:
			n := *m
			p.notified = append(p.notified, &n)
		case *pgproto3.CopyInResponse:
			p.copyIn()
		case *pgproto3.CopyData:
			p.out.Write(m.Data)
		case *pgproto3.ReadyForQuery:
			print(0)
			p.notifications()
			return
		}
	}
}

// copyIn sends the lines of the script up to \.
func (p *psql) copyIn() {
	front := p.conn.Frontend
	for p.next < len(p.lines) {
		line := p.lines[p.next]
		p.next++
		if line == `\.` {
			break
		}
		front.Send(&pgproto3.CopyData{Data: []byte(line + "\n")})
	}
	front.Send(&pgproto3.CopyDone{})
	if err := front.Flush(); err != nil {
		p.t.Fatal(err)
	}
}

func (p *psql) notifications() {
	for _, n := range p.notified {
		fmt.Fprintf(&p.out, `Asynchronous notification "%s" `, n.Channel)
		if n.Payload != "" {
			fmt.Fprintf(&p.out, `with payload "%s" `, n.Payload)
		}
		fmt.Fprintf(&p.out, "received from server process with PID %d.\n", n.PID)
	}
	p.notified = nil
}

// message prints an error or a notice.
func (p *psql) message(m *pgproto3.ErrorResponse, sql string, isError bool) {
	print := func(format string, args ...any) { fmt.Fprintf(&p.out, format, args...) }
	print("psql:%s:%d: %s:  ", p.name, p.next, m.Severity)
	verbosity := p.variables["VERBOSITY"]
	switch verbosity {
	case "sqlstate":
		print("%s\n", m.Code)
		return
	case "terse":
		print("%s\n", m.Message)
		return
	case "verbose":
		print("%s: ", m.Code)
	}
	print("%s\n", m.Message)
	if m.InternalPosition > 0 {
		print("%s", pointAt(m.InternalQuery, int(m.InternalPosition)))
	} else {
		print("%s", pointAt(sql, int(m.Position)))
	}
	context := m.Where
	if !isError || p.variables["SHOW_CONTEXT"] == "never" {
		context = ""
	}
	fields := [][2]string{{"DETAIL", m.Detail}, {"HINT", m.Hint}, {"QUERY", m.InternalQuery}, {"CONTEXT", context}}
	if verbosity == "verbose" {
		fields = append(fields, [][2]string{
			{"SCHEMA NAME", m.SchemaName},
			{"TABLE NAME", m.TableName},
			{"COLUMN NAME", m.ColumnName},
			{"DATATYPE NAME", m.DataTypeName},
			{"CONSTRAINT NAME", m.ConstraintName},
		}...)
	}
	for _, f := range fields {
		if f[1] != "" {
			print("%s:  %s\n", f[0], f[1])
		}
	}
	if verbosity == "verbose" && m.File != "" {
		print("LOCATION:  %s, %s:%d\n", m.Routine, m.File, m.Line)
	}
}

const (
	excerptMax = 60 // columns of a line that an error is shown in
	excerptCut = 10 // columns that stay right of the place
)

// pointAt shows the line of a statement that has a position, and a mark below it. A
// position outside of the text shows nothing.
func pointAt(sql string, position int) string {
	text := []rune(strings.ReplaceAll(sql, "\t", " "))
	at := position - 1
	if at < 0 || at >= len(text) {
		return ""
	}
	begin, number := 0, 1
	for i, c := range text[:at] {
		if c == '\n' {
			begin, number = i+1, number+1
		}
	}
	end := len(text)
	if n := slices.Index(text[at:], '\n'); n >= 0 {
		end = at + n
	}
	width := func(from, to int) int { return columnsOf(string(text[from:to])) }
	left, right := "", ""
	if width(begin, end) > excerptMax {
		if width(begin, at)+excerptCut <= excerptMax {
			for width(begin, end) > excerptMax {
				end--
			}
			right = "..."
		} else {
			for width(at, end) > excerptCut {
				end--
				right = "..."
			}
			for width(begin, end) > excerptMax {
				begin++
				left = "..."
			}
		}
	}
	head := fmt.Sprintf("LINE %d: %s", number, left)
	return head + string(text[begin:end]) + right + "\n" + strings.Repeat(" ", len(head)+width(begin, at)) + "^\n"
}
