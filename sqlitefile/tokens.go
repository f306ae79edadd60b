package sqlitefile

import (
	"regexp"
	"strings"
)

// token is a piece of a definition in SQLite's SQL.
type token struct {
	kind  tokenKind
	text  string // without quotes
	raw   string // as it is written
	inner tokens // of a group
}

type tokenKind uint8

// The kinds, from blank to symbol in the order of tokenPattern's groups.
const (
	end tokenKind = iota
	blank
	blob
	text
	quoted
	number
	word
	symbol
	group // all that is in a pair of parentheses
)

var tokenPattern = regexp.MustCompile(`(?s)(\s+|--[^\n]*|/\*.*?(?:\*/|$))|([xX]'[[:xdigit:]]*')|('(?:[^']|'')*')` +
	`|("(?:[^"]|"")*"|\x60(?:[^\x60]|\x60\x60)*\x60|\[[^]]*])|(0[xX][[:xdigit:]]+|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)` +
	`|([\w$[:^ascii:]]+)|(\|\||->>?|<<|>>|<>|[<>!=]=|.)`)

// is tells whether the token is one of some key words, in capitals, or symbols.
func (t token) is(texts ...string) bool {
	for _, text := range texts {
		if (t.kind == word || t.kind == symbol) && fold(t.text) == fold(text) {
			return true
		}
	}
	return false
}

type tokens []token

// tokenize takes any text. What is no SQL is symbols.
func tokenize(sql string) (all tokens) {
	var outer []tokens // of the groups that are open
	var starts []int
	for _, match := range tokenPattern.FindAllStringSubmatchIndex(sql, -1) {
		t := token{kind: blank, text: sql[match[0]:match[1]], raw: sql[match[0]:match[1]]}
		for match[2*t.kind] < 0 {
			t.kind++
		}
		switch last := len(outer) - 1; {
		case t.kind == blank:
		case t.is("("):
			outer, starts, all = append(outer, all), append(starts, match[0]), nil
		case t.is(")") && last >= 0:
			all = append(outer[last], token{kind: group, raw: sql[starts[last]:match[1]], inner: all})
			outer, starts = outer[:last], starts[:last]
		default:
			all = append(all, t.unquoted())
		}
	}
	if len(outer) > 0 {
		return outer[0]
	}
	return all
}

func (t token) unquoted() token {
	switch last := len(t.raw) - 1; {
	case t.kind == blob:
		t.text = t.raw[2:last]
	case t.kind == quoted && t.raw[0] == '[':
		t.text = t.raw[1:last]
	case t.kind == quoted || t.kind == text:
		t.text = strings.ReplaceAll(t.raw[1:last], t.raw[:1]+t.raw[:1], t.raw[:1])
	}
	return t
}

// at is the token at a place, or the end.
func (ts tokens) at(i int) token {
	if i < 0 || i >= len(ts) {
		return token{}
	}
	return ts[i]
}

// split cuts a list at its commas.
func (ts tokens) split() (items []tokens) {
	for i, t := range ts {
		if i == 0 || t.is(",") {
			items = append(items, nil)
		}
		if !t.is(",") {
			items[len(items)-1] = append(items[len(items)-1], t)
		}
	}
	return items
}

// cutGroup returns what is in the first group, and what follows it.
func (ts tokens) cutGroup() (inner, after tokens) {
	for i, t := range ts {
		if t.kind == group {
			return t.inner, ts[i+1:]
		}
	}
	return nil, nil
}

// String is the text for the report.
func (ts tokens) String() string {
	var b strings.Builder
	for i, t := range ts {
		if i > 0 && (t.kind != group || ts[i-1].is("IN", "AND", "OR", "NOT") || ts[i-1].kind != word) {
			b.WriteByte(' ')
		}
		b.WriteString(t.raw)
	}
	return strings.Join(strings.Fields(b.String()), " ")
}
