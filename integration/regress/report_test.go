package regress

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// An outcome is a statement whose answer is not PostgreSQL's.
type outcome struct {
	file   string
	key    string // as in a pin
	class  class
	cause  string
	sql    string
	detail string
}

// A tally is what became of a file.
type tally struct {
	statements int
	count      [classes]int
	outcomes   []outcome
	// equal counts the answers that are PostgreSQL's, without plans. Whether a plan has PostgreSQL's text may depend on a sample.
	equal int
	// answers has, by the key of each statement, a function that writes our answer as a pin has it.
	answers map[string]func() string
	// marks has, by the key of each statement, its mark with PostgreSQL's answer.
	marks map[string]string
	keys  keys
	used  map[*reason]bool
}

func newTally() tally {
	return tally{answers: map[string]func() string{}, marks: map[string]string{}, keys: keys{}, used: map[*reason]bool{}}
}

func (t *tally) add(o outcome) {
	t.statements++
	t.count[o.class]++
	if o.class != same {
		t.outcomes = append(t.outcomes, o)
	}
}

// A report collects the files of a run.
type report map[string]*tally

func (r report) total() *tally {
	sum := &tally{}
	for _, name := range slices.Sorted(maps.Keys(r)) {
		sum.statements += r[name].statements
		for c, n := range r[name].count {
			sum.count[c] += n
		}
		sum.outcomes = append(sum.outcomes, r[name].outcomes...)
	}
	return sum
}

func (r report) String() string {
	var b strings.Builder
	total := r.total()
	fmt.Fprintf(&b, "%-24s %6s", "file", "all")
	for _, name := range classNames {
		fmt.Fprintf(&b, " %9s", name)
	}
	line := func(name string, t *tally) {
		fmt.Fprintf(&b, "\n%-24s %6d", name, t.statements)
		for _, n := range t.count {
			fmt.Fprintf(&b, " %9d", n)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r)) {
		line(name, r[name])
	}
	line("total", total)
	fmt.Fprintf(&b, "\n%-24s %6s", "", "%")
	for _, n := range total.count {
		fmt.Fprintf(&b, " %9.2f", 100*float64(n)/float64(max(1, total.statements)))
	}
	b.WriteString("\n")
	for _, c := range []class{silent, foreign, different, accepted} {
		total.writeCauses(&b, c, -1)
	}
	for _, c := range []class{refused, unsupported, otherCode, otherMessage, otherNotices} {
		total.writeCauses(&b, c, 3)
	}
	return b.String()
}

// writeCauses lists the statements of a class by their cause, the most frequent first,
// each with at most so many examples; all with -1.
func (t *tally) writeCauses(b *strings.Builder, c class, examples int) {
	causes := map[string][]outcome{}
	for _, o := range t.outcomes {
		if o.class == c {
			causes[o.cause] = append(causes[o.cause], o)
		}
	}
	order := slices.SortedFunc(maps.Keys(causes), func(x, y string) int {
		return cmp.Or(len(causes[y])-len(causes[x]), strings.Compare(x, y))
	})
	fmt.Fprintf(b, "\n==== %s: %d statements, %d causes\n", classNames[c], t.count[c], len(causes))
	for _, cause := range order {
		list := causes[cause]
		fmt.Fprintf(b, "\n%d × %s\n", len(list), cause)
		if examples >= 0 {
			list = list[:min(examples, len(list))]
		}
		for _, o := range list {
			fmt.Fprintf(b, "  %s: %s\n", o.file, clip(o.sql, 300))
			if o.detail != "" {
				fmt.Fprintf(b, "      %s\n", o.detail)
			}
		}
	}
}

// clip writes a text as one line of at most so many bytes.
func clip(text string, n int) string {
	text = strings.Join(strings.Fields(text), " ")
	if len(text) > n {
		text = strings.ToValidUTF8(text[:n], "") + "…"
	}
	return text
}

// detail shows the first place where two answers differ.
func detail(want, got Answer) string {
	if want.Code != "" || got.Code != "" {
		return fmt.Sprintf("PostgreSQL: %s; here: %s", errorText(want), errorText(got))
	}
	for i, w := range want.Results {
		if i >= len(got.Results) {
			break
		}
		g := got.Results[i]
		a, b := lines(w, w.Volatile), lines(g, w.Volatile)
		slices.Sort(a)
		slices.Sort(b)
		for r := range max(len(a), len(b)) {
			x, y := at(a, r), at(b, r)
			if x != y {
				return fmt.Sprintf("PostgreSQL: %s; here: %s", x, y)
			}
		}
	}
	return ""
}

func at(list []string, i int) string {
	if i >= len(list) {
		return "no row"
	}
	return "(" + clip(strings.ReplaceAll(strings.ReplaceAll(list[i], "\x00=", "|"), "\x00", "|"), 160) + ")"
}

func errorText(a Answer) string {
	if a.Code == "" {
		return "no error"
	}
	return a.Code + " " + clip(a.Message, 200)
}
