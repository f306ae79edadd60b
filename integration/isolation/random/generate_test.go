package random

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// theme is a file of testdata.
type theme struct {
	schema   string
	contents []string
	actions  []string
	marks    []*mark
	// known is the mark whose actions are drawn with the others, or nil.
	known *mark
}

func parseTheme(t *testing.T, text string) *theme {
	text = regexp.MustCompile(`(?m)^#.*\n`).ReplaceAllString(text, "")
	parts := strings.Split(strings.TrimSpace(text), "\n\n")
	if len(parts) < 3 {
		t.Fatalf("a theme has three paragraphs before its marks, not %d", len(parts))
	}
	th := &theme{schema: parts[0], contents: strings.Split(parts[1], "\n"), actions: strings.Split(parts[2], "\n")}
	for _, paragraph := range parts[3:] {
		m := parseMark(t, paragraph)
		m.example.theme = th
		th.marks = append(th.marks, m)
	}
	return th
}

// with returns a theme in which about every fourth action is one of a mark.
func (th *theme) with(m *mark) *theme {
	marked := slices.Repeat(m.actions, max(1, len(th.actions)/3/len(m.actions)))
	return &theme{schema: th.schema, contents: th.contents, actions: slices.Concat(th.actions, marked), marks: th.marks, known: m}
}

// schedule has the messages of each session, and the order in which the sessions take turns. One that waits
// takes its turn later.
type schedule struct {
	*theme
	seed     uint64
	messages [][]string
	turns    []int
}

type generator struct {
	*rand.Rand
	*theme
	value int // the last $v
}

func generate(th *theme, seed uint64) *schedule {
	return (&generator{Rand: rand.New(rand.NewPCG(seed, 1)), theme: th}).schedule()
}

// drawAll returns a schedule for each seed.
func drawAll(th *theme, draw func(*theme, uint64) *schedule) (schedules []*schedule) {
	for seed := *from; seed < *from+*seeds; seed++ {
		s := draw(th, seed)
		s.seed = seed
		schedules = append(schedules, s)
	}
	return schedules
}

func (g *generator) schedule() (s *schedule) {
	s, g.value = &schedule{theme: g.theme}, 10
	for who := range 2 + g.IntN(2) {
		var messages []string
		for range 1 + g.IntN(2) {
			messages = append(messages, g.transaction(who)...)
		}
		s.messages, s.turns = append(s.messages, messages), append(s.turns, slices.Repeat([]int{who}, len(messages))...)
	}
	g.Shuffle(len(s.turns), func(i, j int) { s.turns[i], s.turns[j] = s.turns[j], s.turns[i] })
	return s
}

var needsBlock = regexp.MustCompile("SAVEPOINT|LOCK TABLE")

// transaction returns the messages of a block, or one message with one or several statements.
func (g *generator) transaction(who int) []string {
	body := g.action(who)
	if g.IntN(4) == 0 && !needsBlock.MatchString(body[0]) {
		return []string{strings.Join(body, "; ")}
	}
	for len(body) < 4 && g.IntN(3) > 0 {
		body = append(body, g.action(who)...)
	}
	if message := strings.Join(body, "; "); g.IntN(10) == 0 && !needsBlock.MatchString(message) {
		return []string{message}
	}
	begin, end := "BEGIN", "COMMIT"
	if g.IntN(4) < *repeatable {
		begin += " ISOLATION LEVEL REPEATABLE READ"
	}
	if g.IntN(8) == 0 {
		end = "ROLLBACK"
	}
	return slices.Concat([]string{begin}, body, []string{end})
}

func (g *generator) action(who int) []string {
	k := 1 + g.IntN(4)/3 // mostly the same row
	g.value++
	sql := strings.NewReplacer("$k", strconv.Itoa(k), "$o", strconv.Itoa(3-k), "$w", strconv.Itoa(who+1), "$v", strconv.Itoa(g.value)).
		Replace(g.actions[g.IntN(len(g.actions))])
	if strings.HasPrefix(sql, "DO ") {
		return []string{sql}
	}
	return strings.Split(sql, "; ")
}
