package regress

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/gob"
	"encoding/hex"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

const (
	recordingFormat = "3" // part of the hash: raise it when what is recorded changes
	fileLimit       = 5 * time.Minute
	recordedAnswer  = 2 * time.Minute
	database        = "regression" // the name that the suite expects
)

// An Exchange is a request and PostgreSQL's answer.
type Exchange struct {
	Connect bool     // the request is the startup of a new connection
	SQL     string   // of the query, or of the prepared statement that is described
	Request []byte   // the messages as psql sent them
	Copies  [][]byte // the messages of each COPY FROM STDIN
	Answer  Answer
}

// An oracle records files on a PostgreSQL that nobody else uses.
type oracle struct {
	dsn     *url.URL
	version string
	client  string // psql of that version
	suite   *suite
	mu      sync.Mutex // guards the databases' names: one file is recorded at a time
	ready   bool       // the template with the setup's tables exists
}

func newOracle(dsn, client string, s *suite) (*oracle, error) {
	u, err := url.Parse(dsn)
	if err != nil {
		return nil, err
	}
	o := &oracle{dsn: u, client: client, suite: s}
	conn, err := pgconn.Connect(context.Background(), dsn)
	if err != nil {
		return nil, err
	}
	defer conn.Close(context.Background())
	o.version = conn.ParameterStatus("server_version")
	// The suite expects a server without pg_stat_statements. With it, each EXPLAIN VERBOSE would end in a query identifier.
	return o, o.exec("ALTER SYSTEM SET compute_query_id = off", "SELECT pg_reload_conf()")
}

// recording returns what PostgreSQL answers to a file, from the cache if it is there.
func (o *oracle) recording(name string) ([]Exchange, error) {
	edition, err := o.edition(name)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(o.suite.dir, "recordings")
	path := filepath.Join(dir, name+"-"+digest(fmt.Sprintln(recordingFormat, o.version, edition.script))+".gob.gz")
	if list, err := load(path); err == nil {
		return list, nil
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if list, err := load(path); err == nil { // another test has recorded it meanwhile
		return list, nil
	}
	list, err := o.record(name)
	if err != nil {
		return nil, err
	}
	again, err := o.record(name)
	if err != nil {
		return nil, err
	}
	markVolatile(list, again)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	return list, save(path, list)
}

// An edition is what decides PostgreSQL's answers to a file.
type edition struct {
	script string // the digest of the file and of those that run before it
	server string // the version, such as 18.6
}

func (o *oracle) edition(name string) (edition, error) {
	hash := sha256.New()
	for _, file := range append(o.suite.prerequisites(name), name) {
		script, err := o.suite.script(file)
		if err != nil {
			return edition{}, err
		}
		fmt.Fprintln(hash, script)
	}
	server, _, _ := strings.Cut(o.version, " ")
	return edition{script: hex.EncodeToString(hash.Sum(nil)[:8]), server: server}, nil
}

func load(path string) ([]Exchange, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		return nil, err
	}
	var list []Exchange
	return list, gob.NewDecoder(z).Decode(&list)
}

func save(path string, list []Exchange) error {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if err := gob.NewEncoder(z).Encode(list); err != nil {
		return err
	}
	if err := z.Close(); err != nil {
		return err
	}
	if err := os.WriteFile(path+".new", b.Bytes(), 0o644); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

// record runs a file on a new database.
func (o *oracle) record(name string) ([]Exchange, error) {
	const template = "regress_setup"
	if !o.ready && name != setupFile {
		if err := o.create(template, "template0"); err != nil {
			return nil, err
		}
		if err := o.psql(o.dsn.Host, template, setupFile); err != nil {
			return nil, err
		}
		o.ready = true
	}
	from := template
	if name == setupFile {
		from = "template0"
	}
	if err := o.create(database, from); err != nil {
		return nil, err
	}
	if err := o.resetTablespace(name); err != nil {
		return nil, err
	}
	for _, file := range o.suite.prerequisites(name) {
		if file != setupFile {
			if err := o.psql(o.dsn.Host, database, file); err != nil {
				return nil, err
			}
		}
	}
	p, err := newProxy(o.dsn.Host)
	if err != nil {
		return nil, err
	}
	err = o.psql(p.listener.Addr().String(), database, name)
	p.close()
	return p.list, err
}

// create makes a database anew.
func (o *oracle) create(name, template string) error {
	return o.exec("DROP DATABASE IF EXISTS "+name+" WITH (FORCE)", "CREATE DATABASE "+name+" TEMPLATE "+template+" STRATEGY file_copy")
}

// resetTablespace leaves the tablespace of the suite as a file expects it. A tablespace belongs to the whole server, and in the suite
// of 18 the setup makes it and another file drops it.
func (o *oracle) resetTablespace(file string) error {
	const create, drop = "CREATE TABLESPACE regress_tblspace LOCATION ''", "DROP TABLESPACE IF EXISTS regress_tblspace"
	setup, err := o.suite.script(setupFile)
	switch {
	case err != nil || !strings.Contains(setup, create):
		return err
	case file == setupFile:
		return o.exec(drop)
	}
	return o.exec(drop, "SET allow_in_place_tablespaces = on", create)
}

// exec runs statements in the database that the server was started with.
func (o *oracle) exec(statements ...string) error {
	ctx, done := context.WithTimeout(context.Background(), fileLimit)
	defer done()
	conn, err := pgconn.Connect(ctx, o.dsn.String())
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	for _, sql := range statements {
		if err := conn.Exec(ctx, sql).Close(); err != nil {
			return fmt.Errorf("%s: %w", sql, err)
		}
	}
	return nil
}

// psql runs a file as PostgreSQL's own test driver does.
func (o *oracle) psql(address, database, name string) error {
	script, err := o.suite.script(name)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "regress")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return err
	}
	ctx, done := context.WithTimeout(context.Background(), fileLimit)
	defer done()
	cmd := exec.CommandContext(ctx, o.client, "-X", "-a", "-q", "-v", "HIDE_TABLEAM=on", "-v", "HIDE_TOAST_COMPRESSION=on",
		"-d", fmt.Sprintf("host=%s port=%s dbname=%s user=postgres sslmode=disable gssencmode=disable", host, port, database))
	cmd.Dir = dir
	// PostgreSQL's driver has PST8PDT, which newer zone data give another history.
	cmd.Env = append(os.Environ(), "PGTZ=America/Los_Angeles", "PGDATESTYLE=Postgres, MDY", "PGOPTIONS=-c intervalstyle=postgres_verbose",
		"LC_ALL=C", "PG_ABS_SRCDIR="+dir, "PG_ABS_BUILDDIR="+dir, "PG_LIBDIR=/nonexistent", "PG_DLSUFFIX=.so")
	cmd.Stdin = bytes.NewReader([]byte(script))
	if out, err := cmd.CombinedOutput(); err != nil && ctx.Err() != nil {
		return fmt.Errorf("%s does not end: %w\n%s", name, err, out[max(0, len(out)-500):])
	}
	return nil
}

// markVolatile marks what two runs of a file do not share.
func markVolatile(list, again []Exchange) {
	for i := range list {
		if i >= len(again) || len(list[i].Answer.Results) != len(again[i].Answer.Results) {
			return // psql has taken another way
		}
		a, b := &list[i].Answer, &again[i].Answer
		if a.Code == b.Code && a.Message != b.Message {
			a.Message = ""
		}
		for j := range a.Results {
			a.Results[j].Volatile = volatileColumns(a.Results[j], b.Results[j])
		}
	}
}

func volatileColumns(a, b Result) []bool {
	volatile := make([]bool, len(a.Names))
	for c := range volatile {
		volatile[c] = len(a.Rows) != len(b.Rows)
		for r := 0; r < len(a.Rows) && !volatile[c]; r++ {
			x, y := a.Rows[r], b.Rows[r]
			volatile[c] = c >= len(x) || c >= len(y) || x[c] != y[c]
		}
	}
	return volatile
}
