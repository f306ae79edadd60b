package sqlfsm

import (
	"errors"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"polyreme/pgsql/builtin"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// asOtherBuild reopens the machine as a build that has, or lacks, a function, a collation and a setting called extra.
func (m *machine) asOtherBuild(has bool) {
	m.t.Helper()
	config := m.config()
	config.Settings = func(_ *builtin.Env, settings []raftlog.Setting) error {
		if len(settings) > 0 && !has {
			return pgerr.New(pgerr.UndefinedObject, "unrecognized configuration parameter \"extra\"")
		}
		return nil
	}
	if has {
		config.Register = func(conn *sqlite.Conn, env *builtin.Env) error {
			one := func(x *sqlite.Context, _ *sqlite.Args) { x.ResultInt64(1) }
			return errors.Join(builtin.Register(conn, env), conn.CreateCollation("extra", func(_, _ []byte) int { return 0 }),
				conn.CreateFunction("extra", -1, sqlite.DeterministicFunction|sqlite.Innocuous, one))
		}
	}
	if err := m.Close(); err != nil {
		m.t.Fatal(err)
	}
	m.open(config)
}

// applyAs applies an entry that is written in a version, and returns its result or why the node has stopped.
func (m *machine) applyAs(version raftlog.Version, e *raftlog.Entry) (raftlog.Result, error) {
	m.index++
	answer := m.FSM().Apply(&raft.Log{Index: m.index, Term: 1, Type: raft.LogCommand, Data: raftlog.AppendBatch(nil, m.clock, raftlog.EncodeEntryAs(version, e))})
	if results, ok := answer.([]raftlog.Result); ok {
		return results[0], nil
	}
	return raftlog.Result{}, answer.(error)
}

func TestEntriesNotUnderstood(t *testing.T) {
	withSetting, withSet := entry("INSERT INTO t VALUES (1)"), entry("INSERT INTO t VALUES (1)")
	withSetting.Settings = []raftlog.Setting{{Name: "extra", Value: "on"}}
	withSet.Operations = append(withSet.Operations, ChangeSettings(0, withSetting.Settings))
	for _, c := range []struct {
		name, schema string
		entry        *raftlog.Entry
	}{
		{"function", "", entry("INSERT INTO t VALUES (extra(1))")},
		{"function on a new table", "", entry("CREATE TABLE u(b INTEGER)", "INSERT INTO u(b) VALUES (extra())")},
		{"collation", "", entry("INSERT INTO t SELECT 'a' < 'b' COLLATE extra")},
		{"table-valued function", "", entry("INSERT INTO t SELECT 1 FROM extra(1)")},
		{"syntax", "", entry("INSERT INTO t VALUES (1) extra")},
		{"setting", "", withSetting},
		{"setting within a transaction", "", withSet},
		{"check", "CREATE TABLE u(b INTEGER CHECK (extra(b)))", entry("INSERT INTO u VALUES (1)")},
		{"generated column", "CREATE TABLE u(b INTEGER, c INTEGER AS (extra(b)) STORED)", entry("INSERT INTO u VALUES (1)")},
		{"key of an index", "CREATE INDEX i ON t(extra(a))", entry("INSERT INTO t VALUES (1)")},
		{"collation of an index", "CREATE INDEX i ON t(a COLLATE extra)", entry("INSERT INTO t VALUES (1)")},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMachine(t)
			m.asOtherBuild(true)
			m.script("CREATE TABLE t(a INTEGER)")
			if c.schema != "" {
				m.script(c.schema)
			}
			m.asOtherBuild(false)
			if err := m.Vouch(c.entry); c.schema == "" && (pgerr.Code(err) == "" || c.entry.Vouched) {
				t.Errorf("the node would propose it: %v", err)
			}
			c.entry.Vouched = true // by a node of another build
			if result, err := m.applyAs(raftlog.Version5, c.entry); err != nil || result.Status != raftlog.Failed {
				t.Fatalf("in version 5 it gives %v, %v; want a failure", result.Status, err)
			}
			before := m.AppliedIndex()
			_, err := m.applyAs(raftlog.Newest, c.entry)
			if !errors.Is(err, ErrNotUnderstood) || !strings.Contains(err.Error(), "extra") || len(m.fatals) != 1 || m.AppliedIndex() != before {
				t.Errorf("the node does not stop before the entry and name what it lacks: %v", err)
			}
		})
	}
}

// TestFailuresThatStayResults: what is understood and fails stops no node, whatever its data look like.
func TestFailuresThatStayResults(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t(a INTEGER CHECK (a > 0), b TEXT DEFAULT 'extra(')")
	for _, sql := range []string{
		"INSERT INTO gone(a) VALUES (1)", "UPDATE t SET gone = 1", "INSERT INTO t(a) VALUES (int4pl(1))", "INSERT INTO t(a) VALUES (sum_int4(1))",
		"INSERT INTO t AS r(a, b) VALUES (0, 'extra() COLLATE extra') /* extra() */", "INSERT INTO t(a) VALUES (1); SELECT 2", "COMMIT", "PRAGMA hard_heap_limit=1",
		"WITH one(x) AS (SELECT 0), two(y) AS MATERIALIZED (SELECT 0) INSERT INTO t(a) SELECT x FROM one JOIN two ON abs(y) = 0",
		"CREATE UNIQUE INDEX i ON gone(abs(a))", "CREATE TABLE IF NOT EXISTS u(a INTEGER REFERENCES t(a), a TEXT)",
	} {
		e := entry(sql)
		if err := m.Vouch(e); err != nil {
			t.Errorf("%s is refused: %v", sql, err)
		}
		if result, err := m.applyAs(raftlog.Newest, e); err != nil || result.Status != raftlog.Failed {
			t.Fatalf("%s gives %v, %v; want a failure", sql, result.Status, err)
		}
	}
}
