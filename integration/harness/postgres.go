package harness

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// StartPostgres runs a new PostgreSQL of a major version on loopback until the test ends, and returns the DSN of its superuser.
// settings are further lines of its configuration.
func StartPostgres(t testing.TB, version string, settings ...string) string {
	t.Helper()
	cmd := exec.Command(filepath.Join(root(t), "scripts", "with-postgres.sh"), "sh", "-c", `echo "$POLYREME_ORACLE"; cat`)
	cmd.Env, cmd.Stderr = append(os.Environ(), "PG_VERSION="+version, "PG_SETTINGS="+strings.Join(settings, "\n")), os.Stderr
	stdin, err := cmd.StdinPipe() // the server stops when it is closed, also by the death of the test
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		stdin.Close()
		cmd.Wait()
	})
	dsn, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		t.Fatalf("PostgreSQL %s does not start: run make setup (%v)", version, err)
	}
	return strings.TrimSpace(dsn)
}

// PostgresBin returns the directory with the programs of a major version of PostgreSQL.
func PostgresBin(t testing.TB, version string) string {
	t.Helper()
	out, err := Run(t, nil, filepath.Join(root(t), "scripts", "postgres-bin.sh"), version)
	if err != nil {
		t.Fatal(out)
	}
	lines := strings.Split(strings.TrimSpace(out), "\n")
	return lines[len(lines)-1]
}
