package golden

import (
	"iter"
	"path/filepath"
	"strings"
	"testing"
)

// Case is a question of a file, with its answer.
type Case struct {
	Question string
	want     string

	t       *testing.T
	file    string
	line    int
	long    bool // its answer follows a line ----
	asked   bool // it had no answer
	ours    bool // its answer is Polyreme's
	differs bool // its answer is not Polyreme's
}

// Want returns the answer of the file.
func (c *Case) Want() string { return c.want }

// Answer compares an answer with that of the file and tells whether they are equal. With
// -rewrite it takes its place.
func (c *Case) Answer(got string) bool {
	c.t.Helper()
	got = strings.TrimSuffix(got, "\n")
	switch {
	case c.differs && Oracle() == "" || got == c.want:
		return true
	case strings.Contains(got, "\n\n") || !c.long && strings.Contains(got, "\n"):
		c.t.Errorf("%s:%d: the file has no place for such an answer:\n%s\n%s", c.file, c.line, c.Question, got)
	case *rewrite && (c.ours || Oracle() != ""):
		c.want = got
	case *rewrite:
		c.t.Errorf("%s:%d: the answer is PostgreSQL's: name one in POLYREME_ORACLE", c.file, c.line)
	default:
		c.t.Errorf("%s:%d: %s\n got %s\nwant %s", c.file, c.line, c.Question, got, c.want)
	}
	return false
}

// Cases runs a test for each file that a pattern names, with its cases in their order. The
// test gets their answers from PostgreSQL if Oracle names one.
func Cases(t *testing.T, pattern string, test func(t *testing.T, cases iter.Seq[*Case])) {
	t.Helper()
	Files(t, pattern, func(t *testing.T, name, text string) {
		file, parts := name+filepath.Ext(pattern), parse(text)
		test(t, func(yield func(*Case) bool) {
			for _, p := range parts {
				if c := p.of; c != nil && !(c.ours && Oracle() != "") {
					c.t, c.file = t, file
					if !yield(c) {
						return
					}
				}
			}
		})
		if *rewrite {
			File(t, file, format(parts))
		}
	})
}

// part is a case, or lines between cases.
type part struct {
	text string
	of   *Case
}

// parse reads the cases of a file. Paragraphs are apart by empty lines.
func parse(text string) (parts []part) {
	line, ours := 1, false
	for paragraph := range strings.SplitAfterSeq(text, "\n\n") {
		question, answer, long := strings.Cut(paragraph, "\n----\n")
		body := question
		differs := false
		for strings.HasPrefix(body, "#") || strings.HasPrefix(body, "\n") {
			comment, rest, _ := strings.Cut(body, "\n")
			ours = ours || strings.HasPrefix(comment, "# ours")
			differs = differs || strings.HasPrefix(comment, "# differs")
			body = rest
		}
		head := question[:len(question)-len(body)]
		parts = append(parts, part{text: head})
		at := line + strings.Count(head, "\n")
		if long {
			want := strings.TrimRight(answer, "\n")
			c := &Case{Question: body, want: want, line: at, long: true, asked: want == "", ours: ours, differs: differs}
			parts = append(parts, part{of: c}, part{text: answer[len(want):]})
		} else {
			parts = append(parts, short(body, at, ours)...)
		}
		line += strings.Count(paragraph, "\n")
	}
	return parts
}

// short reads cases of one line each. One without an answer is a new question.
func short(text string, line int, ours bool) (parts []part) {
	for l := range strings.Lines(text) {
		if l == "\n" || strings.HasPrefix(l, "#") {
			parts = append(parts, part{text: l})
		} else {
			question, want, answered := strings.Cut(strings.TrimSuffix(l, "\n"), " => ")
			parts = append(parts, part{of: &Case{Question: question, want: want, line: line, asked: !answered, ours: ours}}, part{text: "\n"})
		}
		line++
	}
	return parts
}

// format is the text of a file.
func format(parts []part) string {
	var out strings.Builder
	for _, p := range parts {
		switch c := p.of; {
		case c == nil:
			out.WriteString(p.text)
		case c.long:
			out.WriteString(c.Question + "\n----\n" + c.want)
			if c.asked && c.want != "" {
				out.WriteByte('\n')
			}
		case c.asked && c.want == "":
			out.WriteString(c.Question)
		default:
			out.WriteString(c.Question + " => " + c.want)
		}
	}
	return out.String()
}
