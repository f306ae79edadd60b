// Package golden compares what tests get with files of expected answers. What it expects
// was written by a program that was asked, never by hand.
//
// # Who answers
//
// Without more, Polyreme. With POLYREME_ORACLE set to the DSN of a PostgreSQL 15, as
// scripts/with-postgres.sh does, a test asks that instead. The flag -rewrite writes the
// answers into the files in place of comparing them:
//
//	go test ./pgsql/plan                                       Polyreme's answers
//	scripts/with-postgres.sh go test ./pgsql/plan              PostgreSQL's
//	scripts/with-postgres.sh go test ./pgsql/plan -rewrite     written into the files
//	go test ./pgsql/plan -rewrite                              those that are ours
//
// # Cases
//
// A file of cases has questions with their answers: of one line, or, where either takes
// several, apart by a line ---- and ended by an empty one. Lines with # before them are
// comments.
//
//	length('four') => "4"
//
//	SELECT 1 AS a
//	----
//	a integer
//	1
//
// After a line "# ours: why" the answers of the rest of the file are Polyreme's, and
// PostgreSQL is not asked for them. In the comment of one case "# differs: why" says that
// PostgreSQL's answer is there, and Polyreme's is another.
//
// # Transcripts
//
// Where a program reads the questions as a whole (a script for psql, a schedule of several
// sessions) they are a file of their own. NAME.out beside it has what PostgreSQL made of
// it. Where Polyreme answers otherwise, NAME.here has what it does.
package golden

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgconn"
)

var rewrite = flag.Bool("rewrite", false, "write the files of expected answers")

// Rewriting tells whether files are written and not compared.
func Rewriting() bool { return *rewrite }

// Oracle returns the DSN of the PostgreSQL to ask instead of Polyreme, "" for none.
func Oracle() string { return os.Getenv("POLYREME_ORACLE") }

// NeedsOracle returns the DSN of a PostgreSQL for a test that cannot do without one. Where none is
// named, it starts one that ends with the test.
func NeedsOracle(t testing.TB) string {
	t.Helper()
	if Oracle() != "" {
		return Oracle()
	}
	module, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		t.Fatalf("go env: %v", err)
	}
	// The server stays until the input of cat ends, which it also does if this process is killed.
	cmd := exec.Command(filepath.Join(filepath.Dir(string(module)), "scripts", "with-postgres.sh"), "sh", "-c", "echo $POLYREME_ORACLE; cat")
	cmd.Stderr = os.Stderr
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := errors.Join(in.Close(), cmd.Wait()); err != nil {
			t.Errorf("PostgreSQL: %v", err)
		}
	})
	var dsn string
	if _, err := fmt.Fscanln(out, &dsn); err != nil {
		t.Fatalf("PostgreSQL does not start (make setup installs it): %v", err)
	}
	return dsn
}

// Connect connects to a new database of the server that NeedsOracle gives, which is dropped with the test.
func Connect(t testing.TB) *pgconn.PgConn {
	t.Helper()
	config, err := pgconn.ParseConfig(NeedsOracle(t))
	if err != nil {
		t.Fatal(err)
	}
	config.RuntimeParams["timezone"] = "UTC"
	connect := func() *pgconn.PgConn {
		conn, err := pgconn.ConnectConfig(t.Context(), config)
		if err != nil {
			t.Fatal(err)
		}
		return conn
	}
	admin := connect()
	name := fmt.Sprintf("golden_%d_%d", os.Getpid(), databases.Add(1))
	if _, err := admin.Exec(t.Context(), "CREATE DATABASE "+name+" TEMPLATE template0").ReadAll(); err != nil {
		t.Fatal(err)
	}
	config.Database = name
	conn := connect()
	t.Cleanup(func() {
		ctx := context.Background()
		conn.Close(ctx)
		if _, err := admin.Exec(ctx, "DROP DATABASE "+name+" WITH (FORCE)").ReadAll(); err != nil {
			t.Error(err)
		}
		admin.Close(ctx)
	})
	return conn
}

// databases counts those that were made.
var databases atomic.Int64

// Files runs a test for each file that a pattern names. name is its path without the extension.
func Files(t *testing.T, pattern string, test func(t *testing.T, name, text string)) {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("no files %s: %v", pattern, err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(file, filepath.Ext(file))
		t.Run(filepath.Base(name), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			test(t, name, string(text))
		})
	}
}

// Transcript compares the answers of the server that was asked with those in NAME.out or
// NAME.here.
func Transcript(t testing.TB, name, got string) {
	t.Helper()
	file := name + ".out"
	if Oracle() == "" {
		if _, err := os.Stat(name + ".here"); !errors.Is(err, fs.ErrNotExist) {
			file = name + ".here"
		} else if *rewrite {
			t.Fatalf("%s has PostgreSQL's answers: name one in POLYREME_ORACLE, or make an empty %s.here for ours", file, name)
		}
	}
	File(t, file, got)
}

// File compares a text with the content of a file, or writes it.
func File(t testing.TB, file, got string) {
	t.Helper()
	if *rewrite {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	Compare(t, file, string(want), got)
}

// Compare reports the lines that differ.
func Compare(t testing.TB, name, want, got string) {
	t.Helper()
	if want == got {
		return
	}
	t.Errorf("%s differs (-want +got):\n%s", name, cmp.Diff(strings.Split(want, "\n"), strings.Split(got, "\n")))
}
