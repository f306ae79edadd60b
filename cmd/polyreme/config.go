package main

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"polyreme/node"
)

// The flags of start in the environment and in a file

// variableOf returns the variable of the environment that stands for a flag.
func variableOf(name string) string {
	return "POLYREME_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
}

// withoutFlags returns an environment without those.
func withoutFlags(environment []string) []string {
	new(starting).flags(io.Discard).VisitAll(func(f *flag.Flag) {
		environment = slices.DeleteFunc(environment, func(entry string) bool { return strings.HasPrefix(entry, variableOf(f.Name)+"=") })
	})
	return environment
}

// configure gives the flags that the command line has left their values from the environment, and then from the file.
func configure(flags *flag.FlagSet) (err error) {
	given := givenFlags(flags)
	flags.VisitAll(func(f *flag.Flag) {
		if value := os.Getenv(variableOf(f.Name)); value != "" && !given[f.Name] && err == nil {
			if err = flags.Set(f.Name, value); err != nil {
				err = fmt.Errorf("invalid value %q of %s: %w", value, variableOf(f.Name), err)
			}
		}
	})
	if path := flags.Lookup("config").Value.String(); path != "" && err == nil {
		return readConfig(flags, path)
	}
	return err
}

func givenFlags(flags *flag.FlagSet) map[string]bool {
	given := map[string]bool{}
	flags.Visit(func(f *flag.Flag) { given[f.Name] = true })
	return given
}

// readConfig sets the flags that have no value yet. The file has lines name = value, and comments after #.
func readConfig(flags *flag.FlagSet, path string) error {
	lines, err := readLines(path)
	if err != nil {
		return err
	}
	given, seen := givenFlags(flags), map[string]int{}
	for i, line := range lines {
		name, value, wrong := splitSetting(line)
		switch {
		case wrong != "" || name == "":
		case flags.Lookup(name) == nil || name == "config":
			wrong = fmt.Sprintf("unknown key %q: did you mean %s?", name, nearestFlag(flags, name))
		case seen[name] != 0:
			wrong = fmt.Sprintf("%s is in line %d already: keep one", name, seen[name])
		case strings.ContainsAny(value, typographicQuotes):
			wrong = "the value has a typographic quote: write ' or \" instead"
		case !given[name]:
			if err := flags.Set(name, value); err != nil {
				wrong = fmt.Sprintf("invalid value %q of %s: %v", value, name, err)
			}
		}
		if seen[name] = i + 1; wrong != "" {
			return fmt.Errorf("%s:%d: %s", path, i+1, wrong)
		}
	}
	return nil
}

// splitSetting reads a line. The name is "" where it has none.
func splitSetting(line string) (name, value, wrong string) {
	if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
		return "", "", ""
	}
	name, value, found := strings.Cut(line, "=")
	if name, value = strings.TrimSpace(name), strings.TrimSpace(value); !found || name == "" {
		return "", "", "a line is name = value, as in: data = /var/lib/polyreme"
	}
	if !strings.HasPrefix(value, `"`) && !strings.HasPrefix(value, `'`) {
		value, _, _ = strings.Cut(value, "#")
		return name, strings.TrimSpace(value), ""
	}
	value, rest, closed := strings.Cut(value[1:], value[:1])
	if rest = strings.TrimSpace(rest); !closed || rest != "" && rest[0] != '#' {
		return "", "", "a value that begins with a quote must end with one"
	}
	return name, value, ""
}

// nearestFlag returns the one that the fewest edits make of a name.
func nearestFlag(flags *flag.FlagSet, name string) string {
	var names []string
	flags.VisitAll(func(f *flag.Flag) {
		if f.Name != "config" {
			names = append(names, f.Name)
		}
	})
	name = strings.ToLower(name[:min(len(name), 64)])
	return slices.MinFunc(names, func(a, b string) int { return cmp.Compare(editDistance(name, a), editDistance(name, b)) })
}

// editDistance is Levenshtein's.
func editDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			if a[i] != b[j] {
				diagonal++
			}
			diagonal, row[j+1] = row[j+1], min(diagonal, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}

// configure makes it the HTTP port of the node that has a configuration file.
func (e *endpoint) configure(path string) error {
	var s starting
	if err := readConfig(s.flags(io.Discard), path); err != nil {
		return err
	}
	e.addr, e.dir = node.LocalAddress(s.config.HTTPAddr), s.config.DataDir
	if e.encryption.KeyFile == "" && e.encryption.KeyCommand == "" {
		e.encryption = s.config.Encryption
	}
	return nil
}
