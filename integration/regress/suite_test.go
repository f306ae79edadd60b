package regress

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// setupFile makes the tables that all other files may use.
const setupFile = "test_setup"

// A suite is the directory that scripts/pg-regress-sources.sh fills.
type suite struct {
	dir   string
	files []string            // in the order of the schedule, the setup first
	needs map[string][]string // files that a file needs to have run, besides the setup
}

var scheduleNeeds = regexp.MustCompile(`^# (\w+) depends on (\w+(?:, \w+)*)`)

func openSuite(dir string) (*suite, error) {
	schedule, err := os.ReadFile(filepath.Join(dir, "parallel_schedule"))
	if err != nil {
		return nil, err
	}
	s := &suite{dir: dir, needs: map[string][]string{}}
	for line := range strings.Lines(string(schedule)) {
		if names, ok := strings.CutPrefix(line, "test:"); ok {
			s.files = append(s.files, strings.Fields(names)...)
		}
		if m := scheduleNeeds.FindStringSubmatch(line); m != nil {
			s.needs[m[1]] = append(s.needs[m[1]], strings.Fields(strings.ReplaceAll(m[2], ",", " "))...)
		}
	}
	// A name without a file is not part of the suite of every minor version. The recorder takes one statement at a time, so it
	// cannot follow a pipeline.
	s.files = slices.DeleteFunc(s.files, func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name+".sql"))
		return err != nil || name == "psql_pipeline"
	})
	return s, nil
}

// prerequisites returns the files that have to run before a file, in order.
func (s *suite) prerequisites(name string) []string {
	if name == setupFile {
		return nil
	}
	list := []string{setupFile}
	for _, need := range s.needs[name] {
		for _, p := range append(s.prerequisites(need), need) {
			if !slices.Contains(list, p) {
				list = append(list, p)
			}
		}
	}
	return list
}

var (
	setFilename  = regexp.MustCompile(`^\\set filename :abs_srcdir '/(data/[\w.]+)'`)
	copyFromFile = regexp.MustCompile(`(?i)^(copy .* from) :'filename'(.*;)$`)
)

// script returns a file with the data that it reads from the server's disk written into
// it: the server may be on another machine, and Polyreme reads no files for clients.
func (s *suite) script(name string) (string, error) {
	text, err := os.ReadFile(filepath.Join(s.dir, name+".sql"))
	if err != nil {
		return "", err
	}
	var out strings.Builder
	data := ""
	for line := range strings.Lines(string(text)) {
		if m := setFilename.FindStringSubmatch(line); m != nil {
			data = m[1]
		} else if strings.HasPrefix(line, `\set filename`) {
			data = ""
		}
		m := copyFromFile.FindStringSubmatch(strings.TrimSpace(line))
		if m == nil || data == "" {
			out.WriteString(line)
			continue
		}
		rows, err := os.ReadFile(filepath.Join(s.dir, data))
		if err != nil {
			return "", err
		}
		out.WriteString(m[1] + " stdin" + m[2] + "\n" + strings.TrimSuffix(string(rows), "\n") + "\n\\.\n")
	}
	return out.String(), nil
}
