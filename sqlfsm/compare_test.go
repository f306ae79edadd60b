package sqlfsm

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// TestDigests: machines that have applied the same have the same digests, part by part, and
// one with another row has another. What has not changed is not read again.
func TestDigests(t *testing.T) {
	machines := []*machine{newMachine(t), newMachine(t), newMachine(t)}
	both := func(e *raftlog.Entry) {
		for _, m := range machines {
			m.must(e)
		}
	}
	for _, m := range machines {
		m.script("CREATE TABLE t20001(c1 INTEGER PRIMARY KEY, c2 TEXT) STRICT", "CREATE TABLE t20002(c1 INTEGER PRIMARY KEY) STRICT",
			"CREATE TABLE pg_kinds(oid INTEGER PRIMARY KEY) STRICT")
	}
	both(entry(fmt.Sprintf("WITH RECURSIVE g(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM g WHERE i < %d) INSERT INTO t20001 SELECT i, 'row ' || i FROM g", digestRowsMax+10)))
	both(entry("INSERT INTO t20002 VALUES (1)"))
	machines[2].must(entry(fmt.Sprintf("UPDATE t20001 SET c2 = 'other' WHERE c1 = %d", digestRowsMax+5)))
	for _, m := range machines[:2] {
		m.must(entry("UPDATE t20001 SET c2 = c2 WHERE c1 = 7"))
	}
	compare := func() (read, differ []string) {
		for {
			op, err := machines[0].NextDigest(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if op == nil {
				return read, differ
			}
			both(&raftlog.Entry{Operations: []raftlog.Operation{*op}})
			index := machines[0].AppliedIndex()
			want, name := machines[0].DigestAt(index), string(op.Params[0].Bytes)
			if want == nil || !bytes.Equal(machines[1].DigestAt(index), want) {
				t.Errorf("equal tables %s have other digests", name)
			}
			if read = append(read, name); !bytes.Equal(machines[2].DigestAt(index), want) {
				differ = append(differ, name)
			}
		}
	}
	read, differ := compare()
	if fmt.Sprint(differ) != "[t20001]" || len(read) < 8 {
		t.Errorf("read %v, of which differ %v", read, differ)
	}
	if again, _ := compare(); len(again) > 0 {
		t.Errorf("read again: %v", again)
	}
	both(entry("INSERT INTO t20002 VALUES (2)"))
	again, _ := compare()
	if got := fmt.Sprint(again); !bytes.Contains([]byte(got), []byte("t20002")) || bytes.Contains([]byte(got), []byte("t20001")) {
		t.Errorf("after a change of t20002 read %v", again)
	}

	// A table is read again also if its last write came while the round went on with later tables.
	both(entry("UPDATE t20001 SET c2 = c2 WHERE c1 = 7"))
	both(entry("INSERT INTO t20002 VALUES (3)"))
	both(&raftlog.Entry{Operations: []raftlog.Operation{*firstDigest("t20001")}})
	both(entry("UPDATE t20001 SET c2 = c2 WHERE c1 = 7"))
	if again, _ := compare(); fmt.Sprint(again[:2]) != "[t20001 t20002]" || !slices.Contains(again[2:], "t20001") {
		t.Errorf("after a write during a round read %v", again)
	}
	both(entry("INSERT INTO pg_kinds VALUES (1)"))
	if again, _ := compare(); !slices.Contains(again, "pg_kinds") {
		t.Errorf("after a change of the catalog read %v", again)
	}
	machines[2].Diverged(machines[2].AppliedIndex())
	if !errors.Is(machines[2].Fault(), raftlog.ErrDiverged) {
		t.Errorf("fault %v", machines[2].Fault())
	}
}

// An index that lacks one entry on one machine has another digest there, in just that part.
func TestDigestsOfIndexes(t *testing.T) {
	sound, damaged := newMachine(t), newMachine(t)
	for i, m := range []*machine{sound, damaged} {
		m.format = raftlog.Newest
		m.must(control(raftlog.OpRaiseVersion, types.IntValue(int64(raftlog.Newest))))
		m.script("CREATE TABLE t20001(c1 INTEGER PRIMARY KEY, c2 INTEGER) STRICT", "CREATE INDEX i20002 ON t20001 (c2)",
			fmt.Sprintf("WITH RECURSIVE g(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM g LIMIT %d) INSERT INTO t20001 SELECT i, 7 FROM g", digestRowsMax+10))
		loss := new(raftlog.RowChanges).Write(raftlog.RowChange{Relation: 20001, Action: raftlog.Delete, Tree: "i20002", Keys: true})
		loss.Params = []types.Value{types.IntValue(int64(i * (digestRowsMax + 5))), types.IntValue(7)}
		m.must(&raftlog.Entry{Operations: []raftlog.Operation{loss}})
	}
	var differ []string
	op, err := sound.NextDigest(t.Context())
	for ; op != nil; op, err = sound.NextDigest(t.Context()) {
		sound.must(&raftlog.Entry{Operations: []raftlog.Operation{*op}})
		damaged.must(&raftlog.Entry{Operations: []raftlog.Operation{*op}})
		if index := sound.AppliedIndex(); !bytes.Equal(sound.DigestAt(index), damaged.DigestAt(index)) {
			differ = append(differ, string(op.Params[0].Bytes))
		}
	}
	if err != nil || fmt.Sprint(differ) != "[t20001.i20002]" {
		t.Errorf("%v differ: %v", differ, err)
	}
}
