package regress

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A pin is Polyreme's answer to a statement that PostgreSQL answers otherwise.
type pin struct {
	// key finds the statement again. It does not depend on the values that psql writes into the statement.
	key string
	// mark finds the statement in another minor version of the suite (known_test.go).
	mark string
	// class and sql are for the reader. Only the answer is compared.
	class, sql string
	answer     string
}

// A pinFile is what a file of the suite has reached.
type pinFile struct {
	edition
	// equal counts the answers that are PostgreSQL's, and different those that are wrong without a reason. Neither counts plans.
	equal, different int
	// known has the marks of the statements without a pin, sorted.
	known []string
	pins  []pin
}

const (
	pinHeader  = "script %s on %s has %d equal, %d different\n"
	knownLabel = "\nknown: "
)

func (f *pinFile) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, pinHeader, f.script, f.server, f.equal, f.different)
	for _, p := range f.pins {
		fmt.Fprintf(&b, "\n%s %s %s: %s\n%s", p.key, p.mark, p.class, p.sql, p.answer)
	}
	return b.String() + knownLabel + strings.Join(f.known, " ") + "\n"
}

func parsePins(text string) (*pinFile, error) {
	text, known, _ := strings.Cut(text, knownLabel)
	f := &pinFile{known: strings.Fields(known)}
	paragraphs := strings.Split(strings.TrimSuffix(text, "\n"), "\n\n")
	if _, err := fmt.Sscanf(paragraphs[0]+"\n", pinHeader, &f.script, &f.server, &f.equal, &f.different); err != nil {
		return nil, fmt.Errorf("first line: %w", err)
	}
	for _, paragraph := range paragraphs[1:] {
		var p pin
		var head string
		head, p.answer, _ = strings.Cut(paragraph+"\n", "\n")
		p.key, head, _ = strings.Cut(head, " ")
		p.mark, head, _ = strings.Cut(head, " ")
		p.class, p.sql, _ = strings.Cut(head, ": ")
		f.pins = append(f.pins, p)
	}
	return f, nil
}

func readPins(path string) (*pinFile, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return parsePins(string(text))
}

func (f *pinFile) write(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(f.String()), 0o644)
}

func byKey(list []pin) map[string]pin {
	pins := map[string]pin{}
	for _, p := range list {
		pins[p.key] = p
	}
	return pins
}

func digest(text string) string { return fmt.Sprintf("%.4x", sha256.Sum256([]byte(text))) }

// constants are what psql may have filled in from earlier answers of PostgreSQL.
var constants = regexp.MustCompile(`'[^']*'|-?\b\d+(\.\d+)?\b`)

// keys gives out the keys of a file's statements. It counts those that differ only in their constants.
type keys map[string]int

func (k keys) next(sql string) string {
	shape := digest(steady(constants.ReplaceAllString(sql, "?")))
	k[shape]++
	return fmt.Sprintf("%s.%d", shape, k[shape])
}

// Bounds of what a pin shows. A digest stands for the rest.
const (
	pinnedLinesMax = 12
	pinnedBytesMax = 200 // of a line
)

// pinned writes an answer as a pin has it. That is the same in every run, on every machine.
func pinned(sql string, a Answer) string {
	var b strings.Builder
	line := func(text string) {
		text = strconv.QuoteToGraphic(steady(text))
		text = strings.NewReplacer(`\"`, `"`, `\\`, `\`).Replace(text[1 : len(text)-1])
		if len(text) > pinnedBytesMax {
			text = fmt.Sprintf("%s… (%s)", strings.ToValidUTF8(text[:pinnedBytesMax], ""), digest(text))
		}
		b.WriteString("    " + text + "\n")
	}
	some := func(lines []string) {
		for _, text := range lines[:min(len(lines), pinnedLinesMax)] {
			line(text)
		}
		if rest := len(lines) - pinnedLinesMax; rest > 0 {
			line(fmt.Sprintf("… and %d more (%s)", rest, digest(steady(strings.Join(lines, "\n")))))
		}
	}
	some(a.Notices)
	for _, r := range a.Results {
		columns := make([]string, len(r.Names))
		for c, name := range r.Names {
			columns[c] = name + " " + typeName(min(r.Types[c], firstUserOID))
		}
		if len(columns) > 0 {
			line(strings.Join(columns, ", "))
		}
		some(pinnedRows(r, ordered(sql)))
		line(r.Tag)
	}
	if a.Code != "" {
		line("ERROR " + a.Code + ": " + a.Message)
	}
	return b.String()
}

func pinnedRows(r Result, ordered bool) []string {
	rows := make([]string, len(r.Rows))
	for i, row := range r.Rows {
		cells := make([]string, len(row))
		for c, v := range row {
			cells[c] = strings.TrimPrefix(v, "=")
			if v == "=NULL" {
				cells[c] = "'NULL'"
			} else if n, _ := strconv.Atoi(cells[c]); c < len(r.Types) && r.Types[c] == oidType && n >= firstUserOID {
				cells[c] = "<oid>"
			}
		}
		rows[i] = steady("(" + strings.Join(cells, "|") + ")")
	}
	if !ordered {
		slices.Sort(rows)
	}
	return rows
}

// unsteady are the parts of texts that depend on the run, each with what a pin has in its place.
var unsteady = []struct {
	pattern *regexp.Regexp
	mask    string
}{
	{regexp.MustCompile(`\b(pg_(?:toast_)?temp|pg_toast)_\d+`), "${1}_<n>"},
	{regexp.MustCompile(`(?i)\b(OID|relation|function|type|object|role) \d{5,}\b`), "$1 <oid>"},
	{regexp.MustCompile(`[\w/.-]*/regress\d+`), "<directory>"},
}

func steady(text string) string {
	for _, u := range unsteady {
		text = u.pattern.ReplaceAllString(text, u.mask)
	}
	return text
}
