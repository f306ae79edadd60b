package sqlfsm

import (
	"testing"

	"github.com/hashicorp/raft"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/violation"
)

// What costs 30 ms: more than an entry may that nobody has run, less than a rehearsed one.
const laborious = "INSERT INTO t1 VALUES (2, textlen(repeat('x', 30000000)))"

// endlessWork would take minutes, and gigabytes.
var endlessWork = []string{
	"INSERT INTO t1 VALUES (3, textregexeq(repeat('a', 2000000), '(x?){255}(x?){255}(x?){255}y'))",
	"INSERT INTO t1 VALUES (3, textlen(replace_text(repeat('x', 100000), 'x', repeat('y', 100000))))",
	"UPDATE t1 SET c2 = textlen(numeric_power('1.000000001', repeat('9', 9) || '.5')) + textregexeq(repeat('a', 2000000), '((x?){255}){2}y') WHERE c1 = 1",
	"DELETE FROM t1 WHERE c1 = 1 AND textregexeq(repeat('a', 2000000), '(x?){255}(x?){255}y')",
	"INSERT INTO t2 VALUES (repeat('a', 2000000))",
	"INSERT INTO t3 VALUES (repeat('a', 2000000))",
}

func TestWorkOfFunctionsIsBounded(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 INTEGER PRIMARY KEY, c2 INTEGER) STRICT",
		"CREATE TABLE t2(c1 TEXT CHECK (NOT textregexeq(c1, '(x?){255}(x?){255}(x?){255}y'))) STRICT",
		"CREATE TABLE t3(c1 TEXT) STRICT", "CREATE INDEX i3 ON t3(textregexeq(c1, '(x?){255}(x?){255}(x?){255}y'))")
	rehearsed := func(sql string) *raftlog.Entry {
		e := entry(sql)
		e.Rehearsed = true
		return e
	}
	entries := []*raftlog.Entry{entry("INSERT INTO t1 VALUES (1, 1)"), entry(laborious)}
	want := []raftlog.Status{raftlog.Applied, raftlog.Failed}
	for _, sql := range endlessWork {
		entries, want = append(entries, entry(sql), rehearsed(sql)), append(want, raftlog.Failed, raftlog.Failed)
	}
	entries, want = append(entries, rehearsed(laborious), entry("INSERT INTO t1 VALUES (4, 4)")), append(want, raftlog.Applied, raftlog.Applied)
	results := m.FSM().ApplyBatch([]*raft.Log{m.log(entries...)})[0].([]raftlog.Result)
	for i, r := range results {
		if r.Status != want[i] {
			t.Errorf("%s: %v %v", entries[i].Operations[0].SQL, r.Status, r.Err)
		}
		if r.Status == raftlog.Failed && r.Err.Code != pgerr.ProgramLimitExceeded {
			t.Errorf("%s: %v", entries[i].Operations[0].SQL, r.Err)
		}
	}
	m.want("1,1;2,30000000;4,4", "SELECT c1 || ',' || c2 FROM t1 ORDER BY c1")
	m.want("0", "SELECT (SELECT count(*) FROM t2) + (SELECT count(*) FROM t3)")
}

// The share is one for the entry, however many operations it has.
func TestWorkOfAnEntryAddsUp(t *testing.T) {
	m := newMachine(t)
	m.script("CREATE TABLE t1(c1 INTEGER) STRICT")
	part := "INSERT INTO t1 VALUES (textlen(repeat('x', 3000000)))"
	if r := m.apply(entry(part))[0]; r.Status != raftlog.Applied {
		t.Fatalf("one part: %v %v", r.Status, r.Err)
	}
	if r := m.apply(entry(part, part, part, part, part))[0]; r.Status != raftlog.Failed || r.Err.Message != violation.TooMuchWork {
		t.Errorf("five parts: %v %v", r.Status, r.Err)
	}
	m.want("1", "SELECT count(*) FROM t1")
}
