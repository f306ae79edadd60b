package regress

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
)

var (
	files      = flag.String("files", "", "files to replay, separated by commas; all without")
	reportFile = flag.String("report", "", "where the report is written")
)

// TestRegress replays the suite. Each file has a node of its own, which begins as a copy of the one that has run the setup.
func TestRegress(t *testing.T) {
	dsn := golden.NeedsOracle(t)
	s, err := openSuite(harness.SuiteDir(t))
	if err != nil {
		t.Fatalf("no regression suite; scripts/pg-regress-sources.sh fetches it: %v", err)
	}
	oracle, err := newOracle(dsn, filepath.Join(harness.PostgresBin(t, harness.SuiteVersion), "psql"), s)
	if err != nil {
		t.Fatal(err)
	}
	rules, err := readRules()
	if err != nil {
		t.Fatal(err)
	}
	names := s.files
	if *files != "" {
		names = strings.Split(*files, ",")
	}
	var mu sync.Mutex // guards r
	node := harness.NewNode(t, "n1")
	node.Args = []string{"--postgres-version", harness.SuiteVersion}
	node.Start()
	node.WaitReady()
	node.MustQuery("CREATE DATABASE " + database)
	// PostgreSQL is through a file before its autovacuum wakes up. Here new statistics would come between any two statements, and change plans.
	node.MustQuery("ALTER SYSTEM SET autovacuum = off")
	setup := &replayed{file: setupFile, player: &player{}, rules: rules, spoiled: map[string]bool{}, tied: map[string][]string{}}
	setup.replay(t, node, oracle, []string{setupFile})
	node.Stop()
	r := report{setupFile: &setup.tally}
	t.Run("files", func(t *testing.T) {
		for _, name := range names {
			if name == setupFile {
				continue
			}
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				result := setup.goOnWith(name)
				result.replay(t, startCopy(t, node), oracle, append(s.prerequisites(name)[1:], name))
				mu.Lock()
				defer mu.Unlock()
				r[name] = &result.tally
			})
		}
	})
	if *reportFile != "" {
		if err := os.WriteFile(*reportFile, []byte(r.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if *files != "" {
		t.Log(r.String())
	}
	t.Run("pins", func(t *testing.T) { checkPins(t, oracle, r) })
	if *files == "" {
		t.Run("patterns", func(t *testing.T) { checkPatterns(t, rules, r) })
	}
}

// startCopy starts a node on a copy of the data of one that has stopped.
func startCopy(t *testing.T, of *harness.Node) *harness.Node {
	node := harness.NewNode(t, of.Name)
	if out, err := harness.Run(t, nil, "cp", "-a", "--sparse=always", of.Dir, node.Dir); err != nil {
		t.Fatalf("cp: %v\n%s", err, out)
	}
	node.Start()
	node.WaitReady()
	return node
}

// goOnWith returns the state in which another file begins after r's.
func (r *replayed) goOnWith(file string) *replayed {
	next := &replayed{
		file: file, player: &player{}, rules: r.rules, spoiled: maps.Clone(r.spoiled), tied: map[string][]string{},
	}
	for name, group := range r.tied {
		next.tied[name] = slices.Clone(group)
	}
	return next
}

// replay replays files on a node, and keeps the tally of the last.
func (r *replayed) replay(t *testing.T, node *harness.Node, o *oracle, files []string) {
	r.player.addr = node.SQL
	defer r.player.close()
	for _, file := range files {
		recording, err := o.recording(file)
		if err != nil {
			t.Fatal(err)
		}
		script, err := o.suite.script(file)
		if err != nil {
			t.Fatal(err)
		}
		r.player.numbers = newTranslation(script)
		r.tally = newTally() // the prerequisites have their own
		for _, e := range recording {
			r.play(e)
			if !node.Running() {
				t.Errorf("the node has ended after %s", clip(e.SQL, 300))
				return
			}
		}
	}
}

// A replayed file knows what earlier differences have left behind.
type replayed struct {
	tally
	file    string
	player  *player
	rules   *rules
	spoiled map[string]bool // objects that are not as in PostgreSQL
	tied    map[string][]string
	failed  string   // the last statement, if it was refused
	block   []string // objects that the transaction block has changed
}

// play replays a request and judges the answer.
func (r *replayed) play(e Exchange) {
	got, silence := r.player.play(e)
	lost, err := r.player.follow(e.Answer.Status)
	if err != nil {
		r.player.close()
	}
	r.note(e, got, silence, lost)
}

// note judges an answer, or the silence in its place. lost tells whether the node has lost a transaction that PostgreSQL has not.
func (r *replayed) note(e Exchange, got Answer, silence error, lost bool) {
	sql := e.SQL
	if e.Connect {
		sql = "(connect)"
	}
	o := r.compare(sql, e.Answer, got)
	if silence != nil {
		o.class, o.cause = silent, mask(silence.Error())
	}
	r.judge(&o, e, got)
	r.add(o)
	if r.failed = ""; got.Code != "" {
		r.failed = sql
	}
	names := changed(sql)
	r.spoil(o, names, e.Answer)
	r.player.numbers.learn(sql, e.Answer, got)
	if r.block = append(r.block, names...); e.Answer.Status != 'T' {
		r.block = nil
	}
	if lost || o.class == silent {
		for _, name := range r.block {
			r.spoiled[name] = true
		}
	}
}

// compare compares what a statement defines of its answer, and keeps ours for the pins.
func (r *replayed) compare(sql string, want, got Answer) outcome {
	o := outcome{file: r.file, key: r.keys.next(sql), sql: sql}
	if reason := find(r.rules.undefined, r.file, sql); reason != nil {
		want, got, r.used[reason] = want.withoutValues(), got.withoutValues(), true
	}
	o.class, o.cause = compare(sql, want, got)
	if reason := find(r.rules.plans, r.file, sql); reason != nil {
		want, got, r.used[reason] = want.withoutRows(), got.withoutRows(), true
		if class, cause := compare(sql, want, got); class != same {
			o.class, o.cause = class, cause
		} else if o.class != same {
			o.class = otherPlan
		}
	} else if o.class == same {
		r.equal++
	}
	if o.class != same {
		o.detail = detail(want, got)
	}
	r.marks[o.key] = markOf(sql, want)
	r.answers[o.key] = func() string { return pinned(sql, got) }
	return o
}

// spoil notes which objects are not as in PostgreSQL after a statement, names being
// those that it has changed.
func (r *replayed) spoil(o outcome, names []string, want Answer) {
	bad := o.class >= unsupported || mentions(o.sql, r.spoiled, names)
	if group := tied(o.sql); len(group) > 1 {
		for _, name := range group {
			r.tied[name] = append(r.tied[name], group...)
		}
	}
	for _, name := range names {
		if bad && writes.MatchString(o.sql) {
			r.spread(name)
		}
		if bad {
			r.spoiled[name] = true
		} else if strings.HasPrefix(strings.ToLower(o.sql), "create") {
			delete(r.spoiled, name)
		}
	}
	if !bad || len(names) > 0 {
		return
	}
	for _, result := range want.Results { // \d goes on with the OID that it has got
		for c, oid := range result.Types {
			if oid == oidType && len(result.Rows) == 1 {
				r.spoiled[strings.TrimPrefix(result.Rows[0][c], "=")] = true
			}
		}
	}
}

// spread notes that what is tied to an object may have changed with it.
func (r *replayed) spread(name string) {
	reached := []string{name}
	for i := 0; i < len(reached); i++ {
		for _, other := range r.tied[reached[i]] {
			if !slices.Contains(reached, other) {
				reached = append(reached, other)
				r.spoiled[other] = true
			}
		}
	}
}

// ends are the statements that check what a block has written.
var ends = regexp.MustCompile(`(?i)^\s*(?:commit|end|set\s+constraints)\b`)

var catalog = regexp.MustCompile(`(?i)\b(pg_\w+|information_schema)\b`)

// judge tells differences apart that have a reason or follow from an earlier one.
func (r *replayed) judge(o *outcome, e Exchange, got Answer) {
	if o.class <= otherPlan || o.class >= foreign {
		return
	}
	reason := find(r.rules.accepted, o.file, o.sql)
	if reason != nil && o.class != unsupported && o.class != refused {
		r.used[reason] = true
	}
	follows := mentions(o.sql+" "+got.Message+" "+e.Answer.Message, r.spoiled, nil) || r.player.numbers.unknownOID(o.sql) ||
		ends.MatchString(o.sql) && slices.ContainsFunc(r.block, func(name string) bool { return r.spoiled[name] }) ||
		e.Request[0] == 'D' && r.failed == o.sql || // what has not been prepared
		o.cause == otherRows && len(r.spoiled) > 0 && catalog.MatchString(o.sql)
	switch {
	case follows && o.class == different:
		o.class = answerFollows
		return
	case follows:
		o.class = errorFollows
		return
	case o.class == unsupported, o.class == refused:
		return
	}
	if reason != nil {
		o.class, o.cause = accepted, classNames[o.class]+": "+reason.text
	}
}
