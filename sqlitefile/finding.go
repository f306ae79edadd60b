package sqlitefile

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"polyreme/pgsql/types"
)

// Kind is what a Finding is about.
type Kind string

// The kinds.
const (
	Table   Kind = "table"   // a table and its number of rows
	Column  Kind = "column"  // the type that a column had, and the one that was chosen
	Misfit  Kind = "misfit"  // a value that does not fit the type in To, so that its column has got another
	Changed Kind = "changed" // an object that has arrived, but not as it was
	Omitted Kind = "omitted" // one that has not
	Warning Kind = "warning"
	Done    Kind = "done" // the last one, after success
)

// Finding is a line of the report. Names are those of the side that is read.
type Finding struct {
	Kind   Kind   `json:"kind"`
	Table  string `json:"table,omitempty"`
	Column string `json:"column,omitempty"`
	Object string `json:"object,omitempty"` // what else it is about: "index by_name"
	From   string `json:"from,omitempty"`
	To     string `json:"to,omitempty"`
	Rows   int64  `json:"rows,omitempty"` // of a table, of all tables, or the misfits of a column
	Row    string `json:"row,omitempty"`  // its primary key, or its place
	Value  string `json:"value,omitempty"`
	Note   string `json:"note,omitempty"`
}

// Reporter takes the findings as they come.
type Reporter func(Finding)

func (report Reporter) changed(table, object, note string) {
	report(Finding{Kind: Changed, Table: table, Object: object, Note: note})
}

func (report Reporter) omitted(table, object, note string) {
	report(Finding{Kind: Omitted, Table: table, Object: object, Note: note})
}

// misfitsShown is how many misfits of a column a Printer shows.
const misfitsShown = 10

// Printer returns a Reporter that writes for people.
func Printer(out io.Writer) Reporter {
	var misfits, changed, omitted int
	return func(f Finding) {
		var line string
		switch f.Kind {
		case Table:
			line = fmt.Sprintf("table %s: %s", f.Table, count(f.Rows, "row"))
		case Column:
			line, misfits = fmt.Sprintf("  %s: %s -> %s", f.Column, cmp.Or(f.From, "no type"), f.To), 0
			if f.Note != "" {
				line += " (" + f.Note + ")"
			}
		case Misfit:
			switch misfits++; {
			case misfits <= misfitsShown:
				line = fmt.Sprintf("    row %s: %s does not fit %s", f.Row, f.Value, f.To)
			case misfits == misfitsShown+1:
				line = "    --json lists the others"
			default:
				return
			}
		case Changed:
			line, changed = f.remark(), changed+1
		case Omitted:
			line, omitted = f.remark(), omitted+1
		case Warning:
			line = "warning: " + f.Note
		case Done:
			line = fmt.Sprintf("%s, with %s; %d changed, %d omitted", f.Note, count(f.Rows, "row"), changed, omitted)
		}
		fmt.Fprintln(out, printable(line))
	}
}

func (f Finding) remark() string {
	if f.Table != "" {
		f.Object += " of table " + f.Table
	}
	return fmt.Sprintf("%s: %s: %s", f.Kind, f.Object, f.Note)
}

func count(n int64, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// printable escapes what would end a line or control a terminal.
func printable(text string) string {
	var b strings.Builder
	for _, r := range text {
		if unicode.IsGraphic(r) {
			b.WriteRune(r)
		} else {
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return b.String()
}

// shownBytes is how much of a value the report has.
const shownBytes = 60

// shown writes a value as SQLite would, cut short.
func shown(v types.Value) string {
	cut, more := v.Bytes, ""
	if len(cut) > shownBytes {
		cut, more = cut[:shownBytes], "..."
	}
	switch v.Kind {
	case types.Null:
		return "NULL"
	case types.Text:
		return literal(strings.ToValidUTF8(string(cut), "\uFFFD")) + more
	case types.Blob:
		return fmt.Sprintf("x'%x'%s", cut, more)
	}
	return string(appendNumber(nil, v))
}

// lineError is an error whose text is one printable line, whatever names it has.
type lineError struct{ error }

func (e lineError) Error() string {
	lines := slices.Compact(strings.Split(e.error.Error(), "\n")) // a connection fails with TLS and without
	return printable(strings.Join(strings.Fields(strings.Join(lines, " ")), " "))
}

func (e lineError) Unwrap() error { return e.error }

func oneLine(err error) error {
	if err == nil {
		return nil
	}
	return lineError{err}
}
