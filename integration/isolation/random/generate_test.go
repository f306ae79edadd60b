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
}

func parseTheme(t *testing.T, text string) *theme {
	text = regexp.MustCompile(`(?m)^#.*\n`).ReplaceAllString(text, "")
	parts := strings.Split(strings.TrimSpace(text), "\n\n")
	if len(parts) != 3 {
		t.Fatalf("a theme has three paragraphs, not %d", len(parts))
	}
	return &theme{parts[0], strings.Split(parts[1], "\n"), strings.Split(parts[2], "\n")}
}

// schedule has the messages of each session, and the order in which the sessions take turns. One that waits
// takes its turn later.
type schedule struct {
	*theme
	messages [][]string
	turns    []int
}

type generator struct {
	*rand.Rand
	*theme
	value int // the last $v
}

func generate(th *theme, seed uint64) *schedule {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 1)), theme: th}
	for {
		if s, transactions := g.schedule(); !knownToDiffer(transactions) {
			return s
		}
	}
}

func (g *generator) schedule() (s *schedule, transactions []string) {
	s, g.value = &schedule{theme: g.theme}, 10
	for who := range 2 + g.IntN(2) {
		var messages []string
		for range 1 + g.IntN(2) {
			one := g.transaction(who)
			messages, transactions = append(messages, one...), append(transactions, strings.Join(one, "; "))
		}
		s.messages, s.turns = append(s.messages, messages), append(s.turns, slices.Repeat([]int{who}, len(messages))...)
	}
	g.Shuffle(len(s.turns), func(i, j int) { s.turns[i], s.turns[j] = s.turns[j], s.turns[i] })
	return s, transactions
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
