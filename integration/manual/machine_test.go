package manual

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"polyreme/integration/harness"
)

// machine has the package's files in a directory, and its own ports on loopback.
type machine struct {
	t       *testing.T
	name    string
	dir     string
	addrs   map[string]string // by the default port
	site    *site
	service service
}

// site is the three machines of the manual, and the examples that have yet to be run on them.
type site struct {
	t        *testing.T
	dir      string
	machines []*machine
	examples []example
	// values replace the placeholders in the examples, such as DIGEST.
	values map[string]string
	// servers has the names of other servers in the examples, each followed by what the test has in its place.
	servers []string
}

func newSite(t *testing.T, pages ...string) *site {
	s := &site{t: t, dir: t.TempDir(), examples: readExamples(pages...), values: map[string]string{"THE_PASSWORD": harness.Password}}
	for _, name := range []string{"n1", "n2", "n3"} {
		m := &machine{t: t, name: name, dir: filepath.Join(s.dir, name), site: s}
		m.service.machine = m
		m.addrs = map[string]string{"5432": harness.FreeAddr(t), "7432": harness.FreeAddr(t), "8432": harness.FreeAddr(t)}
		s.machines = append(s.machines, m)
	}
	for _, m := range s.machines {
		for _, dir := range []string{"/etc/polyreme", "/var/lib/polyreme", "/run/polyreme"} {
			must(0, os.MkdirAll(m.localize(dir), 0o700))
		}
		for _, file := range []string{"polyreme.conf", "environment"} {
			must(0, os.WriteFile(m.localize("/etc/polyreme/"+file), []byte(m.localize(readFile(root+"/deploy/package/"+file))), 0o600))
		}
		t.Cleanup(func() {
			m.service.kill()
			if log, _ := os.ReadFile(m.journal()); t.Failed() {
				t.Logf("log of %s:\n%s", m.name, log[max(0, len(log)-2500):])
			}
		})
	}
	return s
}

var (
	packagePath = regexp.MustCompile(`/(etc|var/lib|run)/polyreme\b`)
	address     = regexp.MustCompile(`\b(?:0\.0\.0\.0|127\.0\.0\.1|10\.9\.0\.(\d)):(\d+)`)
	placeholder = regexp.MustCompile(`\b(THE_\w+|DIGEST|INDEX)\b`)
)

// localize replaces the paths, addresses and placeholders of the manual by those of the test.
func (m *machine) localize(text string) string {
	text = packagePath.ReplaceAllString(text, m.dir+"$0")
	text = strings.ReplaceAll(text, "/mnt/backup", m.site.dir)
	text = placeholder.ReplaceAllStringFunc(text, func(name string) string { return m.site.values[name] })
	text = address.ReplaceAllStringFunc(text, func(addr string) string {
		parts, owner := address.FindStringSubmatch(addr), m
		if parts[1] != "" {
			owner = m.site.machine("n" + parts[1])
		}
		return owner.addrs[parts[2]]
	})
	return strings.NewReplacer(m.site.servers...).Replace(text)
}

func (m *machine) journal() string { return filepath.Join(m.dir, "journal") }

// run runs commands as the machine's operator, and returns what they print. Its systemctl asks the test, over two pipes.
// So does its ssh, which runs nothing but systemctl on another of the test's machines.
func (m *machine) run(commands string) (string, error) {
	const functions = `systemctl() { echo "$*" >&3; read -r failure <&4; echo -n "$failure"; [ -z "$failure" ]; }
mkdir -p tools; PATH=$PWD/tools:$PATH
printf '#!/bin/sh\necho "@$*" >&3; read -r failure <&4; [ -z "$failure" ]\n' > tools/ssh; chmod +x tools/ssh
journalctl() { tail -n "$4" journal; }
`
	_, port, _ := net.SplitHostPort(m.addrs["5432"])
	cmd := shell(m.t, m.dir, functions+m.localize(commands), "PGPORT="+port, "PGPASSWORD="+harness.Password)
	requests, asks, err := os.Pipe()
	must(0, err)
	hears, answers, err := os.Pipe()
	must(0, err)
	cmd.ExtraFiles = []*os.File{asks, hears}
	var serving sync.WaitGroup
	serving.Go(func() {
		for lines := bufio.NewScanner(requests); lines.Scan(); fmt.Fprintln(answers) {
			on, args := m, strings.Fields(lines.Text())
			if name, remote := strings.CutPrefix(args[0], "@"); remote {
				on, args = m.site.machine(name), args[2:]
			}
			if err := on.service.systemctl(args...); err != nil {
				fmt.Fprintf(answers, "%q", err)
			}
		}
	})
	out, err := cmd.CombinedOutput()
	asks.Close()
	serving.Wait()
	for _, pipe := range []*os.File{requests, hears, answers} {
		pipe.Close()
	}
	return string(out), err
}

func (m *machine) mustRun(commands string) string {
	m.t.Helper()
	out, err := m.run(commands)
	if err != nil {
		m.t.Fatalf("on %s:\n%s\n%v\n%s", m.name, commands, err, out)
	}
	return out
}

// query returns the rows of a statement.
func (m *machine) query(sql string) string {
	m.t.Helper()
	return strings.TrimSpace(m.mustRun(`psql -qAt -h /run/polyreme -U postgres -c "` + sql + `"`))
}

func (s *site) machine(name string) *machine {
	return s.machines[slices.IndexFunc(s.machines, func(m *machine) bool { return m.name == name })]
}

// follow runs the next example of a section, each part on the machines that its comment names, and returns the output.
func (s *site) follow(place string) (printed string) {
	s.t.Helper()
	at := slices.IndexFunc(s.examples, func(e example) bool { return e.place == place })
	if at < 0 {
		s.t.Fatalf("%s has no further example", place)
	}
	e := s.examples[at]
	s.examples = slices.Delete(s.examples, at, at+1)
	parts := strings.Split("\n"+e.commands, "\n# On ")
	if parts[0] != "" {
		s.t.Fatalf("an example of %s does not say on which machine it runs", place)
	}
	var last *machine
	for _, part := range parts[1:] {
		where, commands, _ := strings.Cut(part, "\n")
		for _, name := range regexp.MustCompile(`\bn\d\b`).FindAllString(where, -1) {
			last = s.machine(name)
			printed += last.mustRun(commands)
		}
	}
	e.output = last.localize(e.output)
	e.check(s.t, printed)
	return printed
}

// take gives a placeholder the text that the group of a pattern matches.
func (s *site) take(name, pattern, printed string) {
	s.t.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(printed)
	if m == nil {
		s.t.Fatalf("no %s in:\n%s", name, printed)
	}
	s.values[name] = m[1]
}
