package regress

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A class is what an answer is beside PostgreSQL's.
type class int

const (
	same          class = iota
	otherPlan           // same but for the text of a plan
	accepted            // differs, for a reason in testdata/accepted.txt
	otherNotices        // same but for notices and warnings
	otherMessage        // the same SQLSTATE with other words
	otherCode           // an error as in PostgreSQL, with another SQLSTATE
	unsupported         // refused with 0A000; PostgreSQL answers
	refused             // refused with another SQLSTATE; PostgreSQL answers
	errorFollows        // an error that follows from an earlier difference
	answerFollows       // another answer that follows from an earlier difference
	different           // an answer that PostgreSQL does not give
	foreign             // an internal error or SQLite's words
	silent              // no answer: the server hangs or the connection is lost
	classes       = iota
)

var classNames = [classes]string{
	"same", "plan", "accepted", "notices", "message", "sqlstate", "0A000", "refused", "err.foll.", "dif.foll.", "DIFFERENT", "SQLITE", "SILENT",
}

// sqliteWords are messages that no PostgreSQL writes.
var sqliteWords = regexp.MustCompile(`(?i)no such (table|column:|function|index|savepoint|collation)|near "[^"]*": syntax error|` +
	`constraint failed|datatype mismatch|SQL logic error|sqlite|misuse of|ambiguous column name|wrong number of arguments to function`)

// compare says how an answer differs from PostgreSQL's. The cause is a line that is
// equal for differences that likely have the same reason.
func compare(sql string, want, got Answer) (c class, cause string) {
	switch {
	case strings.HasPrefix(got.Code, "XX") && got.Code != want.Code || sqliteWords.MatchString(got.Message) && want.Message != got.Message:
		return foreign, got.Code + " " + mask(got.Message)
	case got.Code == "0A000" && want.Code == "":
		return unsupported, mask(got.Message)
	case got.Code != "" && want.Code == "":
		return refused, got.Code + " " + mask(got.Message)
	case got.Code != "" && got.Code != want.Code:
		return otherCode, fmt.Sprintf("%s, not %s %s", got.Code, want.Code, mask(want.Message))
	case got.Code == "" && want.Code != "":
		return different, fmt.Sprintf("accepted, not %s %s", want.Code, mask(want.Message))
	}
	if cause := resultsDifference(sql, want.Results, got.Results); cause != "" {
		return different, cause
	}
	if want.Message != "" && want.Message != got.Message {
		return otherMessage, fmt.Sprintf("%q, not %q", mask(got.Message), mask(want.Message))
	}
	for i, n := range want.Notices {
		if i >= len(got.Notices) || got.Notices[i] != n {
			return otherNotices, "not given: " + mask(n)
		}
	}
	if len(got.Notices) > len(want.Notices) {
		return otherNotices, "more: " + mask(got.Notices[len(want.Notices)])
	}
	return same, ""
}

// firstUserOID is the first OID that a server gives away itself.
const firstUserOID = 16384

func resultsDifference(sql string, want, got []Result) string {
	if len(want) != len(got) {
		return fmt.Sprintf("%d results, not %d", len(got), len(want))
	}
	for i := range want {
		if cause := resultDifference(sql, want[i], got[i]); cause != "" {
			return cause
		}
	}
	return ""
}

func resultDifference(sql string, want, got Result) string {
	if len(want.Names) != len(got.Names) {
		return fmt.Sprintf("%d columns, not %d", len(got.Names), len(want.Names))
	}
	for i, name := range want.Names {
		if got.Names[i] != name {
			return fmt.Sprintf("column named %s, not %s", got.Names[i], name)
		}
		if w, g := min(want.Types[i], firstUserOID), min(got.Types[i], firstUserOID); w != g {
			return fmt.Sprintf("column of type %s, not %s", typeName(g), typeName(w))
		}
	}
	if cause := rowsDifference(sql, want, got); cause != "" {
		return cause
	}
	if want.Tag != got.Tag {
		return fmt.Sprintf("tag %s, not %s", got.Tag, want.Tag)
	}
	return ""
}

const otherRows = "another number of rows"

var orderBy = regexp.MustCompile(`(?i)order\s+by`)

func rowsDifference(sql string, want, got Result) string {
	w, g := lines(want, want.Volatile), lines(got, want.Volatile)
	if slices.Equal(w, g) {
		return ""
	}
	slices.Sort(w)
	slices.Sort(g)
	switch {
	case slices.Equal(w, g):
		if ordered(sql) {
			return "rows in another order"
		}
		return ""
	case len(w) != len(g):
		return otherRows
	}
	for i := range w {
		if w[i] != g[i] {
			return valueDifference(want, strings.Split(w[i], "\x00"), strings.Split(g[i], "\x00"))
		}
	}
	return ""
}

// ordered tells whether the outermost query of a statement has an ORDER BY.
func ordered(sql string) bool {
	for _, at := range orderBy.FindAllStringIndex(sql, -1) {
		if strings.Count(sql[:at[0]], "(") == strings.Count(sql[:at[0]], ")") {
			return true
		}
	}
	return false
}

func valueDifference(want Result, w, g []string) string {
	for c := range want.Names {
		if w[c] != g[c] {
			return fmt.Sprintf("other values in %s (%s)", want.Names[c], typeName(want.Types[c]))
		}
	}
	return "other values"
}

// lines writes each row as one string, without the columns that no two servers share.
func lines(r Result, volatile []bool) []string {
	list := make([]string, len(r.Rows))
	for i, row := range r.Rows {
		cells := make([]string, len(row))
		for c, v := range row {
			if c < len(volatile) && volatile[c] {
				continue
			}
			cells[c] = v
		}
		list[i] = strings.Join(cells, "\x00")
	}
	return list
}

var (
	quoted  = regexp.MustCompile(`"[^"]*"`)
	numbers = regexp.MustCompile(`\d+`)
)

// mask hides the names and numbers of a message.
func mask(message string) string {
	message, _, _ = strings.Cut(message, "\n")
	return numbers.ReplaceAllString(quoted.ReplaceAllString(message, `"…"`), "N")
}
