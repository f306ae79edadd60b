package sqlfsm

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// culpritSQL is the first statement of the transaction that an injected error follows from.
const culpritSQL = "INSERT INTO t16384 VALUES(666)"

// injector makes one statement of a machine's connections fail.
type injector struct {
	armed bool
	at    string       // the text of the statement
	fail  func() error // returns the error, or panics
	// once makes the statement fail only the first time, as for something that an old connection has kept. Otherwise it
	// fails in each SQLite transaction in which the culprit has run, as for something that follows from the entry.
	once bool

	culpritRan    bool
	fired         int
	all, afterRun []string // the texts that have run; those of them that ran with the culprit
}

func (in *injector) intercept(sql string) error {
	if !in.armed || sql == "ROLLBACK" {
		in.culpritRan = false
		return nil
	}
	in.culpritRan = sql == culpritSQL || in.culpritRan && sql != "BEGIN IMMEDIATE"
	if !slices.Contains(in.all, sql) {
		in.all = append(in.all, sql)
	}
	if in.culpritRan && !slices.Contains(in.afterRun, sql) {
		in.afterRun = append(in.afterRun, sql)
	}
	fires := sql == in.at && (in.once && in.fired == 0 || !in.once && in.culpritRan)
	if in.culpritRan = in.culpritRan && sql != "COMMIT"; !fires {
		return nil
	}
	in.fired++
	return in.fail()
}

// trial is a machine with an injector, and two raft entries that use each table of the state machine.
type trial struct {
	*machine
	*injector
	logs []*raft.Log
}

func newTrial(t *testing.T) *trial {
	tr := &trial{machine: &machine{t: t, dir: t.TempDir(), clock: 1_000_000, format: raftlog.Newest}, injector: new(injector)}
	tr.start()
	tr.script("CREATE TABLE t16384(c1 INTEGER PRIMARY KEY) STRICT")
	session := tr.session()
	xact := int64(tr.must(control(raftlog.OpDrawXacts, types.TextValue("n1"))).Number)
	insert := func(lane uint32, sequence uint64) *raftlog.Entry {
		return numbered(entry(fmt.Sprintf("INSERT INTO t16384 VALUES(%d%d)", lane, sequence)), session, lane, sequence)
	}
	tr.must(insert(1, 1))
	prepared := insert(4, 1)
	prepared.Xact = xact + 1
	write := new(raftlog.RowChanges).Write(raftlog.RowChange{Relation: 16384, New: []string{"c1"}})
	write.Params = []types.Value{types.IntValue(41)}
	prepared.Operations = append(prepared.Operations[:0], write, raftlog.Operation{Kind: raftlog.OpPrepare, Params: []types.Value{types.TextValue("p"), types.IntValue(10)}})
	tr.must(prepared)

	culprit := numbered(entry(culpritSQL, "CREATE TABLE t16385(c1 INTEGER) STRICT", "INSERT INTO polyreme_relation_version VALUES(16385, 1)"), session, 2, 1)
	culprit.Xact, culprit.Writes, culprit.ChangesSchema = xact, []uint32{16384}, true
	tr.clock += 2 * seenStep
	tr.logs = []*raft.Log{tr.log(insert(1, 2), culprit), tr.log(insert(3, 1), insert(1, 3))}
	return tr
}

// start opens the machine's file.
func (tr *trial) start() {
	config := tr.config()
	config.Register = func(conn *sqlite.Conn, _ *builtin.Env) error {
		tr.culpritRan = false // the connection before was closed
		conn.SetInterceptor(tr.intercept)
		return nil
	}
	tr.open(config)
}

// outcome is what a client or another node can see of a trial.
type outcome struct {
	Results []string
	Rows    string
	Digests map[string][raftlog.DigestBytes]byte
}

// run applies the raft entries in groups of a size.
func (tr *trial) run(size int) (o outcome) {
	tr.armed = true
	for group := range slices.Chunk(tr.logs, size) {
		for _, answer := range tr.FSM().ApplyBatch(group) {
			results, ok := answer.([]raftlog.Result)
			if !ok {
				o.Results = append(o.Results, "stopped")
			}
			for _, r := range results {
				if r.Err != nil {
					o.Results = append(o.Results, r.Err.Code)
				} else if r.Status == raftlog.Applied {
					o.Results = append(o.Results, "ok")
				}
			}
		}
	}
	tr.armed = false
	var err error
	if o.Digests, err = tr.Digest(tr.t.Context()); err != nil {
		tr.t.Fatal(err)
	}
	o.Rows = tr.rows("SELECT c1 FROM t16384")
	return o
}

// undisturbed returns the outcome without an error, and the injector, which knows the steps.
func undisturbed(t *testing.T) (outcome, *injector) {
	tr := newTrial(t)
	tr.armed = true
	tr.FSM().Apply(tr.logs[0])
	steps := *tr.injector
	for _, part := range []string{"COMMIT", "SAVEPOINT", "RELEASE", "polyreme_outcome", "polyreme_xact", "polyreme_written", "polyreme_applied", "polyreme_relation_version"} {
		if !slices.ContainsFunc(steps.afterRun, func(sql string) bool { return strings.Contains(sql, part) }) {
			t.Fatalf("no step has %q: %q", part, steps.afterRun)
		}
	}
	want := newTrial(t).run(1)
	if !slices.Equal(want.Results, []string{"ok", "ok", "ok", "ok"}) {
		t.Fatalf("without an error the results are %v", want.Results)
	}
	return want, &steps
}

var unforeseenErrors = map[string]func() error{
	"plain":      func() error { return errors.New("nobody thought of this") },
	"misuse":     func() error { return &sqlite.Error{Code: 21, Extended: 21} },
	"locked":     func() error { return &sqlite.Error{Code: 6, Extended: 6} },
	"constraint": func() error { return &sqlite.Error{Code: 19, Extended: 19 | 4<<8} },
	"panic":      func() error { panic("index out of range") },
}

// TestErrorAtEachStep: an error that follows from a transaction fails that transaction alone, at whichever statement
// of applying it comes, and however a node groups the log.
func TestErrorAtEachStep(t *testing.T) {
	_, steps := undisturbed(t)
	for name, fail := range unforeseenErrors {
		t.Run(name, func(t *testing.T) {
			for _, sql := range steps.afterRun {
				var outcomes []outcome
				for _, size := range []int{1, 2} {
					tr := newTrial(t)
					tr.at, tr.fail = sql, fail
					o := tr.run(size)
					if len(tr.fatals) > 0 || len(o.Results) != 4 {
						t.Fatalf("at %s: results %v, stopped by %v", sql, o.Results, tr.fatals)
					}
					if o.Results[0] != "ok" || o.Results[1] == "ok" || o.Results[2] != "ok" || o.Results[3] != "ok" || o.Rows != "11;12;13;31" {
						t.Errorf("at %s: results %v and rows %s, want only the second transaction to fail", sql, o.Results, o.Rows)
					}
					outcomes = append(outcomes, o)
					tr.Close()
				}
				if diff := cmp.Diff(outcomes[0], outcomes[1]); diff != "" {
					t.Errorf("at %s the outcome depends on the groups:\n%s", sql, diff)
				}
			}
		})
	}
}

// TestErrorOfOneNodeAtEachStep: an unforeseen error that does not come again on a new connection leaves no trace.
func TestErrorOfOneNodeAtEachStep(t *testing.T) {
	want, steps := undisturbed(t)
	for _, name := range []string{"plain", "panic"} {
		for _, sql := range steps.all {
			tr := newTrial(t)
			tr.at, tr.fail, tr.once = sql, unforeseenErrors[name], true
			if diff := cmp.Diff(want, tr.run(2)); diff != "" || tr.unforeseen != 1 {
				t.Errorf("%s at %s, counted %d times (-want +got):\n%s", name, sql, tr.unforeseen, diff)
			}
			tr.Close()
		}
	}
}

// TestLocalFaultAtEachStep: the machine's own trouble stops the node and decides nothing.
func TestLocalFaultAtEachStep(t *testing.T) {
	want, steps := undisturbed(t)
	faults := []error{
		&sqlite.Error{Code: 10, Extended: 10 | 3<<8}, &sqlite.Error{Code: 13, Extended: 13}, &sqlite.Error{Code: 7, Extended: 7},
		&sqlite.Error{Code: 11, Extended: 11}, &os.PathError{Op: "write", Err: syscall.ENOSPC},
	}
	for i, sql := range steps.all {
		tr, fault := newTrial(t), faults[i%len(faults)]
		before := tr.AppliedIndex()
		tr.at, tr.fail, tr.once = sql, func() error { return fault }, true
		tr.armed = true
		if _, stopped := tr.FSM().ApplyBatch(tr.logs)[0].(error); !stopped || len(tr.fatals) != 1 || tr.AppliedIndex() != before {
			t.Fatalf("%v at %s does not stop the node: %v", fault, sql, tr.fatals)
		}
		tr.armed = false
		tr.Close()
		tr.start()
		if diff := cmp.Diff(want, tr.run(2)); diff != "" {
			t.Errorf("after %v at %s and a restart (-want +got):\n%s", fault, sql, diff)
		}
		tr.Close()
	}
}

// TestLocalFaultWithinFunction: a function that cannot read the disk gives no result that other nodes do not have.
func TestLocalFaultWithinFunction(t *testing.T) {
	m := &machine{t: t, dir: t.TempDir()}
	config := m.config()
	config.Register = func(conn *sqlite.Conn, _ *builtin.Env) error {
		return conn.CreateFunction("reads", 0, sqlite.Innocuous, func(*sqlite.Context, *sqlite.Args) { panic(&sqlite.Error{Code: 10, Extended: 10}) })
	}
	m.open(config)
	if answer := m.FSM().Apply(m.log(entry("SELECT reads()"))); len(m.fatals) != 1 {
		t.Errorf("the node goes on with %v", answer)
	}
}

// TestSeveralCulprits: a proposal that cannot be decoded fails beside one that panics, and the ledger answers for that one again.
func TestSeveralCulprits(t *testing.T) {
	tr := newTrial(t)
	session := tr.session()
	malformed := entry("INSERT INTO t16384 VALUES(?1)")
	malformed.Operations[0].Sets, malformed.Operations[0].Params = 2, []types.Value{types.IntValue(7)}
	culprit := numbered(entry(culpritSQL), session, 1, 1)
	tr.armed, tr.at, tr.fail = true, culpritSQL, unforeseenErrors["panic"]
	results := tr.apply(malformed, entry("INSERT INTO t16384 VALUES(1)"), culprit)
	tr.armed = false
	results = append(results, tr.apply(culprit)...)
	for i, r := range results {
		if failed := r.Err != nil && r.Err.Code == pgerr.InternalError; failed == (i == 1) {
			t.Errorf("proposal %d gives %v %v", i, r.Status, r.Err)
		}
	}
	tr.want("1;11", "SELECT c1 FROM t16384")
}

// TestOwnTablesCannotBeWritten: a node that can record no outcome does not go on.
func TestOwnTablesCannotBeWritten(t *testing.T) {
	m := newMachine(t)
	answer := m.FSM().Apply(m.log(entry("DROP TABLE polyreme_applied"), entry("CREATE TABLE t(a)")))
	if results, ok := answer.([]raftlog.Result); !ok || results[0].Status != raftlog.Failed || results[1].Status != raftlog.Applied {
		t.Fatalf("an entry that drops them gives %v", answer)
	}
	if err := m.fsm.applier.writer.conn.Exec("CREATE TRIGGER refuse BEFORE UPDATE ON polyreme_applied BEGIN SELECT RAISE(ABORT, 'no'); END"); err != nil {
		t.Fatal(err)
	}
	if answer := m.FSM().Apply(m.log(entry("INSERT INTO t VALUES(1)"))); len(m.fatals) != 1 {
		t.Errorf("the node goes on with %v", answer)
	}
}

// TestFailedWorkOnPages: an unforeseen error while space is given back stops no node.
func TestFailedWorkOnPages(t *testing.T) {
	m := newMachine(t)
	if err := m.graftStep(t.Context(), func(*sqlite.Conn) error { panic("slice bounds out of range") }); err == nil {
		t.Error("the step has no error")
	}
	m.script("CREATE TABLE t(a)")
	if len(m.fatals) > 0 || m.unforeseen != 1 {
		t.Errorf("stopped by %v, and counted %d errors", m.fatals, m.unforeseen)
	}
}

// TestStaleKeyUndoesItsEntry: the rows that a statement has stored before it meets a stale key do not stay.
func TestStaleKeyUndoesItsEntry(t *testing.T) {
	m, indexed := &machine{t: t, dir: t.TempDir()}, int64(1)
	config := m.config()
	config.Register = func(conn *sqlite.Conn, _ *builtin.Env) error {
		return conn.CreateFunction("indexed", 1, sqlite.DeterministicFunction|sqlite.Innocuous, func(x *sqlite.Context, _ *sqlite.Args) { x.ResultInt64(indexed) })
	}
	m.open(config)
	m.script("CREATE TABLE t(a, b)", "CREATE UNIQUE INDEX i ON t(a) WHERE indexed(b)", "INSERT INTO t VALUES (1, 1), (2, 2)")
	indexed = 0
	m.must(entry("DELETE FROM t WHERE rowid = 1"))
	indexed = 1
	results := m.apply(entry("INSERT INTO t VALUES (3, 3)"), entry("INSERT INTO t VALUES (4, 4), (1, 1) ON CONFLICT DO UPDATE SET b = 0"), entry("INSERT INTO t VALUES (5, 5)"))
	if pgerr.Code(results[1].Err) != pgerr.IndexCorrupted || m.unforeseen > 0 {
		t.Errorf("the upsert gives %v, after %d unforeseen errors", results[1].Err, m.unforeseen)
	}
	m.want("2;3;5", "SELECT a FROM t ORDER BY rowid")
}
