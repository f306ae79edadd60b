package main

import (
	_ "embed"
	"math"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
)

//go:embed grammar.txt
var grammarText string

// grammar has the choices of each rule.
type grammar map[string][]string

func readGrammar() grammar {
	g := grammar{}
	for _, paragraph := range strings.Split(strings.TrimSpace(grammarText), "\n\n")[1:] {
		lines := strings.Split(paragraph, "\n")
		g[lines[0]] = lines[1:]
	}
	return g
}

var placeholder = regexp.MustCompile(`<[a-z.]+>|\{\d+\}`)

// query draws that of a seed.
func (g grammar) query(seed uint64) string {
	random := rand.New(rand.NewPCG(seed, 0))
	choose := func(rule string) string { return g[rule][random.IntN(len(g[rule]))] }
	x, y, _ := strings.Cut(choose("link"), " ")
	if random.IntN(2) == 0 {
		x, y = y, x
	}
	link := strings.NewReplacer("$x", x, "$y", y, "$a", strings.Split(x, ".")[0], "$b", strings.Split(y, ".")[0])
	var expand func(string) string
	expand = func(mark string) string {
		name := mark[1 : len(mark)-1]
		if n, err := strconv.Atoi(name); err == nil {
			return strconv.Itoa(int(math.Pow(float64(n+1), random.Float64())) - 1)
		}
		return placeholder.ReplaceAllStringFunc(link.Replace(choose(name)), expand)
	}
	return expand("<query>")
}
