package regress

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"polyreme/integration/harness"
)

// rules are the files of testdata that say how statements are judged.
type rules struct {
	plans     []*reason // The rows of these statements are the text of a plan.
	undefined []*reason // These statements do not define their values.
	accepted  []*reason // These statements have another answer on purpose.
}

func readRules() (*rules, error) {
	plans, plansErr := readReasons("testdata/plans.txt")
	undefined, undefinedErr := readReasons("testdata/undefined.txt")
	accepted, acceptedErr := readReasons("testdata/accepted.txt")
	return &rules{plans, undefined, accepted}, errors.Join(plansErr, undefinedErr, acceptedErr)
}

// A reason is a pattern of statements, and why they are in a list.
type reason struct {
	pattern *regexp.Regexp
	text    string
	place   string // the file and line
}

const patternFlags = "(?is)"

// onlyInSuite begins a pattern that is for the suite of one version.
var onlyInSuite = regexp.MustCompile(`^in (\d+): `)

// readReasons reads a list of patterns. Lines that begin with # are the reason for the patterns after them.
func readReasons(path string) ([]*reason, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var list []*reason
	text, after := "", false
	for i, line := range strings.Split(string(data), "\n") {
		line = strings.TrimSpace(line)
		if words, ok := strings.CutPrefix(line, "#"); ok {
			if after {
				text, after = "", false
			}
			text = strings.TrimSpace(text + " " + strings.TrimSpace(words))
			continue
		}
		after = true
		if m := onlyInSuite.FindStringSubmatch(line); line == "" || m != nil && m[1] != harness.SuiteVersion {
			continue
		}
		place := fmt.Sprintf("%s:%d", path, i+1)
		pattern, err := regexp.Compile(patternFlags + onlyInSuite.ReplaceAllString(line, ""))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", place, err)
		}
		if text == "" {
			return nil, fmt.Errorf("%s: the pattern has no reason", place)
		}
		list = append(list, &reason{pattern, text, place})
	}
	return list, nil
}

// find returns the first reason of a list that a statement of a file has, or nil.
func find(list []*reason, file, sql string) *reason {
	line := strings.Join(strings.Fields(sql), " ")
	named := file + ": " + line
	for _, r := range list {
		if r.pattern.MatchString(line) || r.pattern.MatchString(named) {
			return r
		}
	}
	return nil
}

// withoutRows returns an answer without its rows and their count.
func (a Answer) withoutRows() Answer {
	a.Results = slices.Clone(a.Results)
	for i := range a.Results {
		r := &a.Results[i]
		r.Rows, r.Tag = nil, strings.TrimRight(r.Tag, " 0123456789")
	}
	return a
}

// withoutValues returns an answer that has as many rows, with a question mark for each value.
func (a Answer) withoutValues() Answer {
	a.Results = slices.Clone(a.Results)
	for i := range a.Results {
		r := &a.Results[i]
		r.Rows = slices.Repeat([][]string{slices.Repeat([]string{"=?"}, len(r.Names))}, len(r.Rows))
	}
	return a
}
