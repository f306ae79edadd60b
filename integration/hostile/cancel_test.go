package hostile

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
	"polyreme/pgsql/types"
)

var (
	sweepCalls = flag.Int("hostile.calls", 2000, "how many statements TestEveryCallEnds sends; the seed says which")
	sweepLate  = flag.Duration("hostile.late", 400*time.Millisecond,
		"how long a statement may work on after its timeout; beside other tests it takes several times the processor time")
)

const sweepTimeout = 50 * time.Millisecond

// TestEveryCallEnds sends functions, operators and casts with arguments that make them work
// long, alone in a statement, and looks how much the node still works after the statement's
// timeout. It counts the processor's time: the clock's also passes for other tests.
func TestEveryCallEnds(t *testing.T) {
	node := harness.Start(t, 1).Nodes[0]
	node.MustQuery(schemaSQL)
	c, err := pgconn.Connect(t.Context(), node.DSN())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(context.Background())
	work := func(sql string) time.Duration {
		before := processorTime(node.PID())
		c.Exec(t.Context(), sql).ReadAll()
		return processorTime(node.PID()) - before
	}
	work(fmt.Sprintf("SET search_path TO hostile, public; SET statement_timeout TO %d", sweepTimeout.Milliseconds()))
	e := newExpressions(*seed)
	for sent := range *sweepCalls {
		sql := "SELECT count(" + e.single() + ")"
		if sent < len(laborious) {
			sql = laborious[sent]
		}
		took := work(sql)
		if c.IsClosed() {
			t.Fatalf("the connection has ended: %s", shorten(sql))
		}
		for again := 0; again < 3 && took > sweepTimeout+*sweepLate; again++ {
			took = min(took, work(sql)) // the node may have done something else
		}
		if took > sweepTimeout+*sweepLate {
			t.Errorf("%v of work after the timeout: %s", took-sweepTimeout, shorten(sql))
		}
	}
}

// laborious are statements whose length makes the work.
var laborious = []string{
	"SELECT length(v" + strings.Repeat("||v", 900) + ") FROM (SELECT repeat(v, 200) AS v FROM hostile.victim) w",
	"SELECT " + strings.Repeat("v||v||v||v||v = 'a' OR ", 900) + "false FROM (SELECT repeat(v, 2000) AS v FROM hostile.victim) w",
	"SELECT cardinality(ARRAY[1" + strings.Repeat(",1", 1_000_000) + "])",
	"SELECT 1 WHERE 0 IN (1" + strings.Repeat(",1", 1_000_000) + ")",
	"VALUES (1)" + strings.Repeat(",(1)", 1_000_000),
	strings.Repeat("SELECT 1;", 1_000_000) + ")", // none may run: each would have a timeout of its own
	"SELECT similarity('a', repeat('x', 10000000)), word_similarity('a', repeat('x', 10000000))",
	"SELECT (repeat('a.', 30000) || 'a')::ltree ~ ('b' || repeat('.*', 30000))::lquery",
	"SELECT array_fill('a'::ltree, ARRAY[30000]) ? array_fill('b'::lquery, ARRAY[30000])",
	"SELECT index((repeat('a.', 60000) || 'a')::ltree, (repeat('a.', 30000) || 'b')::ltree)",
	"SELECT current_setting(repeat('x', 30000000))",
	"SELECT websearch_to_tsquery(repeat('x', 30000000))",
	"SELECT crypt('secret', gen_salt('bf', 31))",
	"INSERT INTO hostile.victim VALUES (-1, crypt('secret', gen_salt('bf', 31)))",
	"INSERT INTO hostile.victim SELECT -n, crypt('secret', '_zzzzabcd') FROM generate_series(1, 1000) n",
	"UPDATE hostile.victim SET v = crypt(v, gen_salt('bf', 31)) WHERE id = 1",
	"SELECT word_similarity(repeat(v, 1000), repeat('ab c', 100000)) FROM hostile.victim",
}

// processorTime returns how long a process has had a processor, in steps of 10 ms.
func processorTime(pid int) time.Duration {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(text), ") ")
	fields := strings.Fields(rest)
	if len(fields) < 13 {
		return 0
	}
	user, _ := strconv.Atoi(fields[11])
	system, _ := strconv.Atoi(fields[12])
	return time.Duration(user+system) * 10 * time.Millisecond
}

// single returns a call or a cast of constants.
func (e *expressions) single() string {
	if e.IntN(8) == 0 {
		return "(" + e.value(e.plain[e.IntN(len(e.plain))]) + ")::text::" + types.FormatType(e.plain[e.IntN(len(e.plain))], -1)
	}
	results := make([]types.OID, 0, len(e.calls))
	for t := range e.calls {
		results = append(results, t)
	}
	slices.Sort(results)
	ways := e.calls[results[e.IntN(len(results))]]
	one := ways[e.IntN(len(ways))]
	args := make([]string, len(one.args))
	for i, a := range one.args {
		args[i] = e.value(a)
	}
	switch {
	case !one.operator:
		return one.name + "(" + strings.Join(args, ", ") + ")"
	case len(args) == 1:
		return "(" + one.name + " " + args[0] + ")"
	}
	return "(" + args[0] + " " + one.name + " " + args[1] + ")"
}
