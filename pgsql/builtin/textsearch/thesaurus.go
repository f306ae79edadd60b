package textsearch

import (
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// thesaurus is a dictionary that replaces phrases. Each line of its file has a phrase, a colon, and the words that replace it.
// Another dictionary normalizes all these words, and those of the text. In a phrase a question mark stands for any stop word.
// A word of the replacement stays as it is if it begins with a star.
type thesaurus struct {
	words *Dictionary
	rules []phraseRule
}

type phraseRule struct {
	phrase      []string // lexemes, with "" for a stop word
	replacement []Form
}

func readThesaurus(lines []string, words *Dictionary) (*thesaurus, error) {
	t := &thesaurus{words: words}
	for _, line := range lines {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		phrase, replacement, _ := strings.Cut(line, ":")
		rule, err := t.readRule(strings.Fields(phrase), strings.Fields(replacement))
		if err != nil {
			return nil, err
		}
		t.rules = append(t.rules, rule)
	}
	return t, nil
}

func (t *thesaurus) readRule(phrase, replacement []string) (rule phraseRule, err error) {
	if len(phrase) == 0 || len(replacement) == 0 {
		return rule, badFile("unexpected end of line")
	}
	for _, word := range phrase {
		lexeme := ""
		if word != "?" {
			if lexeme, err = t.ruleWord("sample", word); err != nil {
				return rule, err
			}
		}
		rule.phrase = append(rule.phrase, lexeme)
	}
	for i, word := range replacement {
		lexeme, asItIs := strings.CutPrefix(word, "*")
		if !asItIs {
			if lexeme, err = t.ruleWord("substitute", strings.TrimPrefix(word, `\`)); err != nil {
				return rule, err
			}
		}
		rule.replacement = append(rule.replacement, Form{Text: []byte(lexeme), Advances: i > 0})
	}
	return rule, nil
}

// ruleWord normalizes a word of the rule that is being read. side is what messages call its side of the colon.
func (t *thesaurus) ruleWord(side, word string) (string, error) {
	lexeme, err := t.words.Lexeme([]byte(word), &types.Meter{})
	if err == nil && lexeme == nil {
		err = badFile("thesaurus %s word \"%s\" is a stop word (rule %d)", side, word, len(t.rules)+1)
	}
	return string(lexeme), err
}

// forms looks up a word as a phrase of its own.
func (t *thesaurus) forms(word []byte, m *types.Meter) ([]Form, error) {
	forms, _, err := t.longest(word, nil, m)
	return forms, err
}

// longest returns the replacement of the longest phrase that begins with a word, or nil. more is how many further words that has.
// next gives them one by one, and nil after the last; it may be nil itself.
func (t *thesaurus) longest(word []byte, next func() []byte, m *types.Meter) (forms []Form, more int, err error) {
	rules := slices.Clone(t.rules)
	for n := 0; word != nil; n++ {
		lexeme, err := t.words.Lexeme(word, m)
		if err != nil {
			return nil, 0, err
		}
		rules = slices.DeleteFunc(rules, func(r phraseRule) bool { return len(r.phrase) <= n || r.phrase[n] != string(lexeme) })
		if at := slices.IndexFunc(rules, func(r phraseRule) bool { return len(r.phrase) == n+1 }); at >= 0 {
			forms, more = rules[at].replacement, n
		}
		if next == nil || !slices.ContainsFunc(rules, func(r phraseRule) bool { return len(r.phrase) > n+1 }) {
			break
		}
		word = next()
	}
	return forms, more, nil
}
