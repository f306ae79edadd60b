package random

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A mark is a known difference from PostgreSQL, with the actions that meet it. The package doc shows how a theme writes one.
type mark struct {
	name    string
	actions []string
	// sent matches a transcript in which a session has begun one of the actions.
	sent *regexp.Regexp
	// shapes match the lines of divergences that are this difference.
	shapes  []*regexp.Regexp
	example *schedule
}

var placeholder = regexp.MustCompile(`\\\$[kowv]`)

func parseMark(t *testing.T, paragraph string) *mark {
	m := &mark{example: &schedule{}}
	var statements []string
	for line := range strings.SplitSeq(paragraph, "\n") {
		switch key, value, _ := strings.Cut(line, ": "); key {
		case "known":
			m.name = value
		case "draw":
			m.actions = append(m.actions, value)
			statements = append(statements, placeholder.ReplaceAllString(regexp.QuoteMeta(telling(value)), `\d+`))
		case "like":
			m.shapes = append(m.shapes, regexp.MustCompile(value))
		case "a", "b", "c":
			m.example.add(int(key[0]-'a'), value)
		default:
			t.Fatalf("a mark has no line like %q", line)
		}
	}
	if m.name == "" || m.actions == nil || m.shapes == nil || m.example.turns == nil {
		t.Fatalf("a mark needs a name, an action, the shape of its difference and an example:\n%s", paragraph)
	}
	m.sent = regexp.MustCompile(strings.Join(statements, "|"))
	return m
}

// telling returns the statement by which an action is found in a transcript: its first one but for a SAVEPOINT.
func telling(action string) string {
	first, _, _ := strings.Cut(strings.TrimPrefix(action, "SAVEPOINT s; "), "; ")
	return first
}

// add gives a session the next turn, with a message.
func (s *schedule) add(who int, sql string) {
	for len(s.messages) <= who {
		s.messages = append(s.messages, nil)
	}
	s.messages[who], s.turns = append(s.messages[who], sql), append(s.turns, who)
}

// tolerates tells whether a divergence is one that a mark of the theme describes. Without marked actions none is tolerated.
func (th *theme) tolerates(d divergence) bool {
	return th.known != nil && slices.ContainsFunc(th.marks, func(m *mark) bool { return m.explains(d) })
}

// explains tells whether a divergence is the known difference.
func (m *mark) explains(d divergence) bool {
	return m.sent.MatchString(d.before) && slices.ContainsFunc(m.shapes, func(shape *regexp.Regexp) bool {
		return slices.ContainsFunc(d.lines, shape.MatchString)
	})
}

// A divergence is the first turn of a schedule after which two servers have given other answers.
type divergence struct {
	// before is the transcript up to the message of that turn.
	before string
	// lines has "STATEMENT -- here: ANSWER -- there: ANSWER" for each session whose answers differ. The second answer is PostgreSQL's.
	lines []string
}

func (d divergence) String() string { return d.before + strings.Join(d.lines, "\n") }

// A turn is a message, and the answers that have come before the next one.
type turn struct {
	who int // is watcher for a query of the final rows
	sql string
	// answers has the first thing that each session has heard.
	answers [sessionsMax + 1]string
	text    string
}

const watcher = sessionsMax

var (
	messageLine = regexp.MustCompile(`^([a-c]): (.*)`)
	answerLine  = regexp.MustCompile(`^    ([a-c])> (.*)`)
)

// turnsOf reads what a player has written.
func turnsOf(transcript string) (turns []turn) {
	for line := range strings.Lines(transcript) {
		if m := messageLine.FindStringSubmatch(line); m != nil {
			turns = append(turns, turn{who: int(m[1][0] - 'a'), sql: m[2], text: line})
		} else if m := answerLine.FindStringSubmatch(line); m != nil {
			last := &turns[len(turns)-1]
			if answer := &last.answers[m[1][0]-'a']; *answer == "" {
				*answer = m[2]
			}
			last.text += line
		} else {
			query := turn{who: watcher, text: line}
			query.sql, query.answers[watcher], _ = strings.Cut(strings.TrimSpace(line), ": ")
			turns = append(turns, query)
		}
	}
	return turns
}

// diverge compares two transcripts of one schedule that differ.
func diverge(got, want string) (d divergence) {
	ours, theirs := turnsOf(got), turnsOf(want)
	var last [sessionsMax + 1]string // the last message of each session
	for i := range min(len(ours), len(theirs)) {
		here, there := ours[i], theirs[i]
		last[here.who] = here.sql
		if here.text == there.text {
			d.before += here.text
			continue
		}
		if here.who != watcher {
			d.before += fmt.Sprintf("%c: %s\n", 'a'+here.who, here.sql)
		}
		for who, sql := range last {
			if a, b := orWaits(here.answers[who]), orWaits(there.answers[who]); a != b {
				d.lines = append(d.lines, fmt.Sprintf("%s -- here: %s -- there: %s", sql, a, b))
			}
		}
		if d.lines == nil {
			d.lines = []string{fmt.Sprintf("here:\n%sthere:\n%s", here.text, there.text)}
		}
		break
	}
	return d
}

func orWaits(answer string) string {
	if answer == "" {
		return "(waits)"
	}
	return answer
}

func TestMarksExplainOnlyTheirDifference(t *testing.T) {
	m := parseMark(t, "known: reindex\ndraw: REINDEX TABLE t$k\nlike: ^TABLE t1 -- here: SELECT .* -- there: \\(waits\\)$\na: BEGIN")
	const reindex, other = "a: REINDEX TABLE t1\n    a> REINDEX\n", "a: TRUNCATE t1\n    a> TRUNCATE TABLE\n"
	const reads, waits, fails = "b: TABLE t1\n    b> SELECT 0\n", "b: TABLE t1\n    b> (waits)\n", "b: TABLE t1\n    b> ERROR 40001\n"
	for _, c := range []struct {
		name, got, want string
		explained       bool
	}{
		{"the known one", reindex + reads, reindex + waits, true},
		{"without the action", other + reads, other + waits, false},
		{"before the action", reads + reindex, waits + reindex, false},
		{"another answer", reindex + fails, reindex + waits, false},
		{"the other way round", reindex + waits, reindex + reads, false},
		{"other rows at the end", reindex + "TABLE t1: SELECT 0\n", reindex + "TABLE t1: SELECT 1 (1)\n", false},
	} {
		if d := diverge(c.got, c.want); m.explains(d) != c.explained {
			t.Errorf("%s: explained is %v for\n%v", c.name, !c.explained, d)
		}
	}
}
