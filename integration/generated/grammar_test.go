package generated

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// kind is a paragraph of testdata/grammar.txt.
type kind struct {
	name, sqlType string
	canonical     string // "" where equal values are the same
	values        []string
	lines         map[string][]string // by their first word
}

func (k *kind) constant(value string) string { return literal(value) + "::" + k.sqlType }

type grammar []*kind

func readGrammar(t *testing.T) (kinds grammar) {
	file, err := os.ReadFile("testdata/grammar.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, paragraph := range strings.Split(strings.TrimSpace(string(file)), "\n\n")[1:] {
		k, lines := &kind{lines: map[string][]string{}}, strings.Split(paragraph, "\n")
		k.name, k.sqlType, _ = strings.Cut(lines[0], " ")
		for _, line := range lines[1:] {
			word, rest, _ := strings.Cut(line, " ")
			k.lines[word] = append(k.lines[word], rest)
		}
		k.values, k.canonical = strings.Split(strings.Join(k.lines["values"], "|"), "|"), strings.Join(k.lines["canonical"], "")
		kinds = append(kinds, k)
	}
	for _, k := range kinds[1:] {
		k.lines["any"] = kinds[0].lines["is"]
	}
	return kinds[1:]
}

func (g grammar) named(name string) *kind {
	return g[slices.IndexFunc(g, func(k *kind) bool { return k.name == name })]
}

// ofType returns the kind of a column, or nil.
func (g grammar) ofType(sqlType string) *kind {
	for _, k := range g {
		if slices.ContainsFunc(k.lines["column"], func(t string) bool { return t == sqlType || strings.HasPrefix(t, sqlType+"(") }) {
			return k
		}
	}
	return nil
}
