package generated

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// compareDumps restores the dump of each server on the other.
func (r *run) compareDumps() {
	r.dropOpenViews()
	there, here := fmt.Sprint(r.oracle.Port), r.listen()
	theirDump, ourDump := r.client(there, "generated", "", "pg_dump"), r.client(here, "generated", "", "pg_dump")
	restored := func(port, database, dump string) {
		if out := r.client(port, database, dump, "psql", "-X", "-q", "-o", "/dev/null"); out != "" && port == here {
			r.t.Errorf("PostgreSQL's dump is restored here with errors:\n%.600s", out)
		} else if out != "" {
			r.t.Errorf("our dump is restored on PostgreSQL with errors:\n%.600s", out)
		}
	}
	again := r.newDatabase(r.oracle, "theirs")
	if r.client(there, "theirs", theirDump, "psql", "-X", "-q", "-o", "/dev/null") != "" {
		return // PostgreSQL cannot read its own: rows break a constraint that is NOT VALID, or REFRESH fails
	}
	atTheirs, atOurs := r.newDatabase(r.oracle, "ours"), r.newDatabase(r.cluster.Nodes[0].Config(), "theirs")
	restored(there, "ours", ourDump)
	restored(here, "theirs", theirDump)
	if onlyTheirs, onlyOurs := outline(theirDump), outline(ourDump); !slices.Equal(onlyTheirs, onlyOurs) {
		r.t.Errorf("the dumps differ\nPostgreSQL: %q\nhere: %q", without(onlyTheirs, onlyOurs), without(onlyOurs, onlyTheirs))
	}
	for _, table := range tables {
		insert := "INSERT INTO " + table + " (id) VALUES (-1)" // it shows the defaults, or fails on all
		theirs := again.ask(insert)
		atTheirs.ask(insert)
		if !dependsOnValues(theirs.code()) { // else it is open, as in compare: PostgreSQL folds constants that no row comes to
			atOurs.ask(insert)
		}
	}
	for _, s := range []server{atTheirs, atOurs} {
		if d := r.compareTables(again, s, all); d != nil {
			r.t.Errorf("after a restore: %s", d.detail)
		}
		for _, view := range r.relations {
			if d := compare(&statement{}, again.ask("TABLE "+view.name), s.ask("TABLE "+view.name)); !view.table && d != nil && d != open {
				r.t.Errorf("after a restore: %s\n%s", view.name, d.detail)
			}
		}
	}
}

// dropOpenViews drops the materialized views of which it is open whether REFRESH fails. A restore runs that.
func (r *run) dropOpenViews() {
	for _, view := range r.relations {
		if !strings.HasPrefix(view.name, "kept") {
			continue
		}
		if d, _ := r.try(&statement{sql: text("REFRESH MATERIALIZED VIEW " + view.name), changes: true}, false); d == open {
			r.both("DROP MATERIALIZED VIEW " + view.name + " CASCADE")
		} else if d != nil {
			r.t.Errorf("REFRESH of %s: %s", view.name, d.detail)
		}
	}
}

var (
	// declaration finds the lines of a dump that begin a statement, a column or a constraint.
	declaration = regexp.MustCompile(`(?m)^(CREATE|ALTER|COPY|REFRESH|PARTITION|    (ADD|CONSTRAINT|id|parent|a\d+) ).*`)
	// expressions finds where one may begin.
	expressions = regexp.MustCompile(` (DEFAULT|CHECK|AS|WHEN|WHERE) |,$| USING `)
)

// outline is what a dump declares, without the expressions: PostgreSQL may spell these in another way.
func outline(dump string) (lines []string) {
	for _, line := range declaration.FindAllString(dump, -1) {
		if *spelling {
			lines = append(lines, line)
		} else {
			lines = append(lines, expressions.Split(line, 2)[0])
		}
	}
	slices.Sort(lines)
	return lines
}

func without(lines, others []string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(others, line) })
}

// client runs one of PostgreSQL's programs, and returns what it prints.
func (r *run) client(port, database, input, program string, args ...string) string {
	cmd := exec.CommandContext(r.t.Context(), program, append(args, "-h", "127.0.0.1", "-p", port, "-U", "postgres", "-d", database)...)
	cmd.Stdin, cmd.Env = strings.NewReader(input), append(cmd.Environ(), "PGTZ=Europe/Berlin", "PGSSLMODE=disable")
	out, err := cmd.CombinedOutput()
	if err != nil {
		r.t.Fatalf("%s: %v\n%s", program, err, out[bytes.LastIndex(out, []byte("\n\n"))+1:])
	}
	return string(out)
}

// listen gives the first node a port for programs, until the test ends.
func (r *run) listen() (port string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		r.t.Fatal(err)
	}
	var running sync.WaitGroup
	r.t.Cleanup(func() {
		listener.Close()
		running.Wait()
	})
	config := r.cluster.Nodes[0].Config()
	pass := func(to, from net.Conn) {
		io.Copy(to, from)
		to.Close()
	}
	running.Go(func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			node, err := config.DialFunc(r.t.Context(), "tcp", fmt.Sprint(config.Host, ":", config.Port))
			if err != nil {
				client.Close()
				continue
			}
			running.Go(func() { pass(node, client) })
			running.Go(func() { pass(client, node) })
		}
	})
	return fmt.Sprint(listener.Addr().(*net.TCPAddr).Port)
}
