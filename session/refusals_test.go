package session_test

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// The section "Refused" of docs/compatibility.md has a schema, which is indented, and tables with examples in their last column.
// All statements of an example but the last are taken.
func TestRefusals(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 1).Nodes[0].Connect()
	_, section, _ := strings.Cut(readFile(t, "../docs/compatibility.md"), "\n## Refused\n")
	section, _, _ = strings.Cut(section, "\n## ")
	var messages []string
	for line := range strings.Lines(section) {
		if strings.HasPrefix(line, "    ") {
			sqltest.Expect(t, c, line, "")
		}
		if !strings.HasPrefix(line, "| ") || line == "| what | example |\n" {
			continue
		}
		cells := strings.Split(line, " | ")
		for example := range strings.SplitSeq(strings.Trim(cells[len(cells)-1], "` |\n"), "` · `") {
			messages = append(messages, refusalOf(t, c, example))
		}
	}
	for _, kind := range refusedKinds(t, strings.Fields(sqltest.Run(c, "SELECT upper(word) FROM pg_get_keywords()"))) {
		if !slices.Contains(messages, kind+" is not supported") {
			t.Errorf("docs/compatibility.md has no example for the refusal of %s", kind)
		}
	}
}

// refusalOf runs an example, takes back what it has done, and returns the message of its error.
func refusalOf(t *testing.T, c *pgconn.PgConn, example string) string {
	sql, before := "BEGIN; "+example, 1
	if statements, err := parse.Parse(example); err == nil {
		before = len(statements)
	} else if !strings.Contains(example, ";") { // the parser refuses the only statement, so BEGIN does not run either
		before = 0
	}
	if strings.Contains(example, " DATABASE ") { // no block takes it
		sql, before = example, 0
	}
	results, err := c.Exec(t.Context(), sql).ReadAll()
	defer sqltest.Run(c, "ROLLBACK")
	var e *pgconn.PgError
	if !errors.As(err, &e) || e.Code != pgerr.FeatureNotSupported || e.Hint == "" || len(results) < before {
		t.Errorf("docs/compatibility.md: %s: got %v after %d results, want 0A000 with a hint for its last statement", example, err, len(results))
		return ""
	}
	return e.Message
}

// refusedKinds finds the kinds of statements that the parser and the planner refuse as a whole. Where the source has only the
// beginning of a kind, the parser tells which keywords complete it.
func refusedKinds(t *testing.T, keywords []string) (kinds []string) {
	refusal := regexp.MustCompile(`(?:p\.unsupported|refused\[.*\])\("([^"]+)"`)
	files, _ := filepath.Glob("../pgsql/parse/*.go")
	for _, file := range append(files, "../pgsql/plan/kinds.go") {
		for _, found := range refusal.FindAllStringSubmatch(readFile(t, file), -1) {
			if !strings.HasSuffix(found[1], " ") {
				kinds = append(kinds, found[1])
				continue
			}
			for _, word := range keywords {
				if statements, err := parse.Parse(found[1] + word + " x"); err == nil {
					if refused, ok := statements[0].Stmt.(*ast.Unsupported); ok {
						kinds = append(kinds, refused.Kind)
					}
				}
			}
		}
	}
	if len(kinds) == 0 {
		t.Fatal("the source has no refusals in the form that this test looks for")
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

func readFile(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
