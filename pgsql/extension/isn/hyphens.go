package isn

import (
	_ "embed" // the hyphens
	"sort"
	"strings"
	"sync"
)

// hyphenLines is written by PostgreSQL (TestHyphens in pgsql/syscat).
//
//go:embed hyphens.txt
var hyphenLines string

// hyphens has a line for each range of product numbers, in their order: the first number without its check digit, and a form.
var hyphens = sync.OnceValue(func() []string { return strings.Split(strings.TrimSpace(hyphenLines), "\n") })

// formOf returns how to show a number of 13 digits, with # in the place of each.
func formOf(number string) string {
	lines := hyphens()
	after := sort.Search(len(lines), func(i int) bool { return lines[i][:12] > number })
	_, form, _ := strings.Cut(lines[max(after-1, 0)], "\t")
	return form
}
