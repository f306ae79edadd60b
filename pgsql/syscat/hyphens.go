package syscat

import (
	"sort"
	"strings"
	"sync"
)

// hyphens has a line for each range of product numbers, in their order: the first number without its check digit, and a form.
var hyphens = sync.OnceValue(func() []string { return strings.Split(strings.TrimSpace(file("hyphens")), "\n") })

// Hyphens returns how the extension isn shows a number of 13 digits, with # in the place of each.
func Hyphens(number string) string {
	lines := hyphens()
	after := sort.Search(len(lines), func(i int) bool { return lines[i][:12] > number })
	_, form, _ := strings.Cut(lines[max(after-1, 0)], "\t")
	return form
}
