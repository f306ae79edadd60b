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
	"strconv"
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

	// silenceLimit ends a spec that prints nothing for so long. isolationtester cancels a step after 20 seconds, but waits for ever
	// in a teardown. There is no limit for the whole spec, or its output would depend on the speed of the machine.
	silenceLimit = 90 * time.Second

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
	known := differences(t)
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
		d, listed := known[name]
		delete(known, name)
		if !*all && (listed || len(expected[0]) > manyPermutations) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			spec := read(t, file)
			cluster.Nodes[0].MustQuery("CREATE DATABASE " + database)
			got := run(t, tester, d.shorten(spec), address)
			cluster.Nodes[0].MustQuery("DROP DATABASE " + database + " WITH (FORCE)")
			kind := 0
			if strings.Contains(strings.ToUpper(spec), "SERIALIZABLE") {
				kind = 1
			}
			ran[kind]++
			if slices.ContainsFunc(expected, func(want string) bool { return slices.Equal(sortRows(want), sortRows(got)) }) {
				passed[kind]++
				if listed && !d.mayPass {
					t.Errorf("it passes: take it out of %s, and delete %s (%s)", differencesFile, pinPath(name), d.reason)
				}
				return
			}
			save(t, name, got)
			if listed {
				checkPin(t, name, got, expected[0])
			} else {
				t.Errorf("the output differs (-want +got):\n%s", cmp.Diff(sortRows(expected[0]), sortRows(got)))
			}
		})
	}
	for name := range known {
		t.Errorf("%s lists %s, which the suite does not have", differencesFile, name)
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

// A difference is what is known of a spec that does not pass.
type difference struct {
	reason  string
	mayPass bool // Chance decides whether the output is the expected one or the pinned one.
	// permutations is how many of the spec's permutations are run. All are if it is 0.
	permutations int
}

var listedName = regexp.MustCompile(`^([\w-]+)(\?)?(?::(\d+))?$`)

// shorten returns a spec without the permutations that are not to run. Each permutation has to be one line.
func (d difference) shorten(spec string) string {
	var b strings.Builder
	count := 0
	for line := range strings.Lines(spec) {
		if strings.HasPrefix(line, "permutation") {
			if count++; d.permutations > 0 && count > d.permutations {
				continue
			}
		}
		b.WriteString(line)
	}
	return b.String()
}

// differences returns the specs that are known to differ. In the file a line with the
// names of specs is followed by indented lines with their reason.
func differences(t *testing.T) map[string]difference {
	known := map[string]difference{}
	var names []string
	for line := range strings.Lines(read(t, differencesFile)) {
		switch {
		case strings.HasPrefix(line, "#"):
		case strings.HasPrefix(line, " "):
			for _, name := range names {
				d := known[name]
				d.reason += strings.TrimSpace(line) + " "
				known[name] = d
			}
		default:
			names = nil
			for _, word := range strings.Fields(line) {
				m := listedName.FindStringSubmatch(word)
				if m == nil {
					t.Fatalf("%s: %q is not the name of a spec", differencesFile, word)
				}
				permutations, _ := strconv.Atoi(m[3])
				names, known[m[1]] = append(names, m[1]), difference{mayPass: m[2] != "", permutations: permutations}
			}
		}
	}
	return known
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
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	output := &watchedOutput{silence: time.AfterFunc(silenceLimit, cancel)}
	defer output.silence.Stop()
	cmd := exec.CommandContext(ctx, tester, fmt.Sprintf("host=%s port=%d user=postgres dbname=%s sslmode=disable", address.IP, address.Port, database))
	cmd.Env = append(os.Environ(), "PGISOLATIONTIMEOUT=20", "PG_TEST_TIMEOUT_DEFAULT=10", "PGTZ=America/Los_Angeles", "PGDATESTYLE=Postgres, MDY")
	cmd.Stdin = strings.NewReader(spec)
	cmd.Stdout, cmd.Stderr = output, output
	if err := cmd.Start(); err != nil {
		t.Fatalf("%v: run make setup", err)
	}
	if err := cmd.Wait(); err != nil {
		fmt.Fprintln(output, err)
	}
	return output.text.String()
}

// A watchedOutput starts a timer anew with each write.
type watchedOutput struct {
	text    bytes.Buffer
	silence *time.Timer
}

func (w *watchedOutput) Write(data []byte) (int, error) {
	w.silence.Reset(silenceLimit)
	return w.text.Write(data)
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
