package specs

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"polyreme/integration/harness"
)

var (
	all  = flag.Bool("all", false, "also run the specs that are slow or known to differ")
	keep = flag.String("keep", "", "a directory for the outputs that differ")
)

const (
	// database has the name that PostgreSQL's own runs give it, which one spec relies on.
	database = "isolation_regression"

	// specLimit ends a spec in whose permutations steps wait that should not.
	specLimit = 90 * time.Second

	// manyPermutations is the size of expected output from which a spec counts as slow.
	manyPermutations = 40 << 10
)

func TestSpecs(t *testing.T) {
	dir := filepath.Join(harness.SuiteDir(t), "isolation")
	tester := filepath.Join(harness.PostgresBin(t, harness.SuiteVersion), "../lib/pgxs/src/test/isolation/isolationtester")
	files, err := filepath.Glob(filepath.Join(dir, "specs", "*.spec"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no isolation suite in %s: run make setup", dir)
	}
	reasons := differences(t)
	cluster := harness.Prepare(t, 0)
	for range 3 {
		cluster.Add("--postgres-version", harness.SuiteVersion)
	}
	cluster.WaitVoters(3)
	// isolationtester knows only one address for all its sessions.
	address := harness.Proxy(t, func(n int) []*harness.Node { return cluster.Nodes[n%3:][:1] })
	var ran, passed [2]int // without SERIALIZABLE, and with it
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".spec")
		expected := expectedOutputs(t, dir, name)
		reason, listed := reasons[name]
		_, mostly := reasons[name+"?"]
		if !*all && (listed || mostly || len(expected[0]) > manyPermutations) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			spec := read(t, file)
			cluster.Nodes[0].MustQuery("CREATE DATABASE " + database)
			got := run(t, tester, spec, address)
			cluster.Nodes[0].MustQuery("DROP DATABASE " + database + " WITH (FORCE)")
			kind := 0
			if strings.Contains(strings.ToUpper(spec), "SERIALIZABLE") {
				kind = 1
			}
			ran[kind]++
			if slices.ContainsFunc(expected, func(want string) bool { return slices.Equal(sortRows(want), sortRows(got)) }) {
				passed[kind]++
				if listed {
					t.Errorf("it passes: take it out of %s (%s)", differencesFile, reason)
				}
				return
			}
			save(t, name, got)
			if !listed && !mostly {
				t.Errorf("the output differs (-want +got):\n%s", cmp.Diff(sortRows(expected[0]), sortRows(got)))
			}
		})
	}
	t.Logf("passed: %d of %d specs that do not name SERIALIZABLE, %d of %d that do", passed[0], ran[0], passed[1], ran[1])
}

func read(t *testing.T, file string) string {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var differencesFile = "testdata/differences" + strings.TrimPrefix(harness.SuiteVersion, "15") + ".txt"

// differences returns the reason for each spec that is known to differ. In the file a line with the
// names of specs is followed by indented lines with their reason.
func differences(t *testing.T) map[string]string {
	reasons := map[string]string{}
	var names []string
	for line := range strings.Lines(read(t, differencesFile)) {
		switch {
		case strings.HasPrefix(line, "#"):
		case strings.HasPrefix(line, " "):
			for _, name := range names {
				reasons[name] += strings.TrimSpace(line) + " "
			}
		default:
			names = strings.Fields(line)
		}
	}
	return reasons
}

// expectedOutputs returns the outputs that the suite accepts for a spec, the usual one first.
func expectedOutputs(t *testing.T, dir, name string) []string {
	outputs := []string{read(t, filepath.Join(dir, "expected", name+".out"))}
	others, _ := filepath.Glob(filepath.Join(dir, "expected", name+"_[0-9].out"))
	for _, file := range others {
		outputs = append(outputs, read(t, file))
	}
	return outputs
}

// run returns what isolationtester prints for a spec. If it gives up, its output says so.
func run(t *testing.T, tester, spec string, address *net.TCPAddr) string {
	ctx, cancel := context.WithTimeout(t.Context(), specLimit)
	defer cancel()
	cmd := exec.CommandContext(ctx, tester, fmt.Sprintf("host=%s port=%d user=postgres dbname=%s sslmode=disable", address.IP, address.Port, database))
	cmd.Env = append(os.Environ(), "PGISOLATIONTIMEOUT=20", "PG_TEST_TIMEOUT_DEFAULT=10", "PGTZ=America/Los_Angeles", "PGDATESTYLE=Postgres, MDY")
	cmd.Stdin = strings.NewReader(spec)
	var output bytes.Buffer
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Start(); err != nil {
		t.Fatalf("%v: run make setup", err)
	}
	if err := cmd.Wait(); err != nil {
		fmt.Fprintln(&output, err)
	}
	return output.String()
}

var (
	stepLine  = regexp.MustCompile(`^step (\S+): `)
	underline = regexp.MustCompile(`^[-+]+$`)
	rowCount  = regexp.MustCompile(`^\(\d+ rows?\)$`)
)

// sortRows returns the lines of an output, with the rows of each step that has no ORDER BY in order.
func sortRows(output string) []string {
	lines := strings.Split(output, "\n")
	ordered := map[string]bool{}
	step, first := "", 0
	for i, line := range lines {
		if m := stepLine.FindStringSubmatch(line); m != nil {
			step = m[1]
		}
		switch {
		case strings.Contains(strings.ToUpper(line), "ORDER BY"):
			ordered[step] = true
		case underline.MatchString(line):
			first = i + 1
		case rowCount.MatchString(line) && !ordered[step]:
			slices.Sort(lines[first:i])
		}
	}
	return lines
}

func save(t *testing.T, name, output string) {
	if *keep == "" {
		return
	}
	if err := os.MkdirAll(*keep, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(*keep, name+".out"), []byte(output), 0o644); err != nil {
		t.Fatal(err)
	}
}
