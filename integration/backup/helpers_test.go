package backup

import (
	"context"
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
	"polyreme/node"
	"polyreme/service/archiver"
)

// TestMain gives all programs the credentials of the tests' own server, and no others.
func TestMain(m *testing.M) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") || strings.HasPrefix(name, "POLYREME_ARCHIVE") || strings.HasPrefix(name, "PG") {
			os.Unsetenv(name)
		}
	}
	os.Setenv("AWS_ACCESS_KEY_ID", harness.S3AccessKey)
	os.Setenv("AWS_SECRET_ACCESS_KEY", harness.S3SecretKey)
	m.Run()
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// program runs polyreme with some more variables.
type program struct {
	t   *testing.T
	env []string
}

func (p program) with(env ...string) program { return program{p.t, append(env, p.env...)} }

// run returns what a command prints that has to succeed.
func (p program) run(args ...string) string {
	p.t.Helper()
	out, err := harness.Run(p.t, p.env, harness.Binary(p.t), args...)
	if err != nil {
		p.t.Fatalf("polyreme %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return out
}

// decode runs one with --json.
func (p program) decode(into any, args ...string) {
	p.t.Helper()
	if out := p.run(append(args, "--json")...); json.Unmarshal([]byte(out), into) != nil {
		p.t.Fatalf("polyreme %s prints no JSON:\n%s", strings.Join(args, " "), out)
	}
}

// refuses makes sure that a command fails with one line that has a text.
func (p program) refuses(want string, args ...string) {
	p.t.Helper()
	out, err := harness.Run(p.t, p.env, harness.Binary(p.t), args...)
	if err == nil || !strings.Contains(out, want) || strings.Count(out, "\n") != 1 {
		p.t.Errorf("polyreme %s: %v, want one line with %q:\n%s", strings.Join(args, " "), err, want, out)
	}
}

// restored starts the node that a restore makes.
func (p program) restored(from string, args ...string) *harness.Node {
	p.t.Helper()
	n := harness.NewNode(p.t, "restored")
	p.run(append([]string{"restore", "--from", from, "--data", n.Dir}, args...)...)
	n.Start()
	n.WaitReady()
	return n
}

// archiveTo switches the archive on, and waits for its first state. Settings are given without polyreme.archive_.
func (p program) archiveTo(n *harness.Node, location string, settings ...string) {
	p.t.Helper()
	for _, setting := range append([]string{"verify_interval = 0"}, settings...) {
		n.MustQuery("ALTER SYSTEM SET polyreme.archive_" + setting)
	}
	n.MustQuery("ALTER SYSTEM SET polyreme.archive = '" + location + "'")
	p.await(n)
}

func (p program) await(n *harness.Node) {
	p.t.Helper()
	p.run("backup", "status", "--wait", "--http-addr", n.HTTP)
}

// statusOf is empty where the node does not answer.
func statusOf(n *harness.Node) archiver.Status {
	var s node.Status
	body, _, _ := n.Get("/status")
	json.Unmarshal([]byte(body), &s)
	return s.Archive
}

func connect(ctx context.Context, n *harness.Node, database string) (*pgconn.PgConn, error) {
	return pgconn.Connect(ctx, "postgres://postgres@"+n.SQL+"/"+database+"?sslmode=disable")
}

// in runs statements in a database, and returns the first values of the last one's rows.
func in(t *testing.T, n *harness.Node, database, sql string) string {
	t.Helper()
	conn, err := connect(t.Context(), n, database)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	results, err := conn.Exec(t.Context(), sql).ReadAll()
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	var values []string
	for _, row := range results[len(results)-1].Rows {
		values = append(values, string(row[0]))
	}
	return strings.Join(values, " ")
}

func expect(t *testing.T, n *harness.Node, database, sql, want string) {
	t.Helper()
	if got := in(t, n, database, sql); got != want {
		t.Errorf("%s: got %q, want %q", sql, got, want)
	}
}

func eventually(t *testing.T, what string, is func() bool) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !is(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("not in time: %s", what)
		}
	}
}
