package regress

import (
	"slices"
	"strings"
	"testing"
)

func TestChanged(t *testing.T) {
	for _, c := range []struct {
		sql  string
		want []string
	}{
		{"SELECT * FROM t", nil},
		{"CREATE TEMP TABLE IF NOT EXISTS s.t (a int)", []string{"t"}},
		{"create or replace view V as select 1", []string{"v"}},
		{`ALTER TABLE ONLY "T" ADD b int`, []string{"t"}},
		{"CREATE UNIQUE INDEX i ON t (a)", []string{"i", "t"}},
		{"-- note\nWITH x AS (SELECT 1) INSERT INTO t SELECT * FROM x", []string{"t"}},
		{"/* note */ CREATE ROLE r", []string{"r"}},
		{"INSERT INTO t VALUES (1) ON CONFLICT DO UPDATE SET a = 1", []string{"t"}},
		{"CREATE TRIGGER g BEFORE INSERT\n ON t FOR EACH ROW EXECUTE FUNCTION f()", []string{"g", "t"}},
		{"SET ROLE r", []string{"role", "current_user", "session_user", "current_role"}},
	} {
		if got := changed(c.sql); !slices.Equal(got, c.want) {
			t.Errorf("changed(%q) = %q, want %q", c.sql, got, c.want)
		}
	}
}

func TestTied(t *testing.T) {
	for _, c := range []struct {
		sql  string
		want []string
	}{
		{"CREATE VIEW v AS SELECT * FROM t JOIN u USING (a)", []string{"v", "t", "u"}},
		{"create table c (b int) inherits (p)", []string{"c", "p"}},
		{"CREATE TABLE c PARTITION OF s.p DEFAULT", []string{"c", "p"}},
		{"CREATE TABLE t (a int REFERENCES u)", []string{"t", "u"}},
		{"CREATE TABLE t AS SELECT * FROM u", nil},
		{"SELECT * FROM v", nil},
	} {
		if got := tied(c.sql); !slices.Equal(got, c.want) {
			t.Errorf("tied(%q) = %q, want %q", c.sql, got, c.want)
		}
	}
}

func TestCompare(t *testing.T) {
	one := func(tag string, rows ...[]string) Answer {
		return Answer{Results: []Result{{Names: []string{"a"}, Types: []uint32{23}, Rows: rows, Tag: tag}}}
	}
	volatile := one("SELECT 1", []string{"=7"})
	volatile.Results[0].Volatile = []bool{true}
	failed := Answer{Code: "42P01", Message: `relation "t" does not exist`}
	for _, c := range []struct {
		name, sql string
		want, got Answer
		class     class
	}{
		{"equal", "", one("SELECT 1", []string{"=1"}), one("SELECT 1", []string{"=1"}), same},
		{"volatile", "", volatile, one("SELECT 1", []string{"=8"}), same},
		{"volatile with a row more", "", volatile, one("SELECT 1", []string{"=8"}, []string{"=9"}), different},
		{"null", "", one("SELECT 1", []string{"NULL"}), one("SELECT 1", []string{"=NULL"}), different},
		{"no order", "select a from (select a from t order by a) s", one("", []string{"=1"}, []string{"=2"}), one("", []string{"=2"}, []string{"=1"}), same},
		{"order", "select a from t order by a", one("", []string{"=1"}, []string{"=2"}), one("", []string{"=2"}, []string{"=1"}), different},
		{"tag", "", one("INSERT 0 1"), one("INSERT 0 2"), different},
		{"accepted", "", failed, one("SELECT 0"), different},
		{"refused", "", one("SELECT 0"), failed, refused},
		{"unsupported", "", one("SELECT 0"), Answer{Code: "0A000"}, unsupported},
		{"code", "", failed, Answer{Code: "42703"}, otherCode},
		{"message", "", failed, Answer{Code: "42P01", Message: "no t"}, otherMessage},
		{"internal", "", failed, Answer{Code: "XX000", Message: "damaged"}, foreign},
		{"SQLite", "", failed, Answer{Code: "42P01", Message: "no such table: t"}, foreign},
		{"notice", "", Answer{Notices: []string{"x"}}, Answer{}, otherNotices},
	} {
		if got, cause := compare(c.sql, c.want, c.got); got != c.class {
			t.Errorf("%s: %s (%s), want %s", c.name, classNames[got], cause, classNames[c.class])
		}
	}
}

// TestGate pins the answers of a small file, and then changes one answer at a time.
func TestGate(t *testing.T) {
	all, err := readRules()
	if err != nil {
		t.Fatal(err)
	}
	rows := func(values ...string) Answer {
		r := Result{Names: []string{"a"}, Types: []uint32{25}, Tag: "SELECT"}
		for _, v := range values {
			r.Rows = append(r.Rows, []string{"=" + v})
		}
		return Answer{Results: []Result{r}}
	}
	const right, reasoned, plan, counter = "SELECT 1", "SELECT pg_relation_size('t')", "EXPLAIN TABLE t", "SELECT wal_bytes FROM pg_stat_wal"
	const newRight, newWrong, newRefused = "VALUES (1)", "SELECT 2", "LOAD 'new'" // of a later minor version
	const newReasoned = "SELECT pg_relation_size('new')"                          // It takes the key of the pinned statement.
	ours := map[string]Answer{
		right: rows("1"), reasoned: rows("4096"), plan: rows("Index Scan"), counter: rows("7"),
		newRight: rows("1"), newWrong: rows("3"), newRefused: {Code: "0A000"}, newReasoned: rows("8192"),
	}
	first, laterServer, laterScript := edition{"a", "18.0"}, edition{"a", "18.1"}, edition{"b", "18.0"}
	play := func(e edition, changed string, answer Answer) *tally {
		var added []string
		if e == laterScript {
			added = []string{newRight, newWrong, newRefused, newReasoned}
		}
		r := (&replayed{rules: all, spoiled: map[string]bool{}}).goOnWith("stats")
		r.tally, r.player.numbers = newTally(), newTranslation("")
		for _, sql := range append(added, right, reasoned, plan, counter) {
			want, got := rows("1"), ours[sql]
			if e == laterServer && sql == reasoned {
				want = rows("2")
			}
			if sql == changed {
				got = answer
			}
			r.note(Exchange{SQL: sql, Request: query(sql), Answer: want}, got, nil, false)
		}
		return &r.tally
	}
	was, err := parsePins(play(first, "", Answer{}).pins(first, &pinFile{}).String())
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, sql string
		answer    Answer
		fails     bool
	}{
		{"nothing changes", right, rows("1"), false},
		{"a right answer turns wrong", right, rows("2"), true},
		{"a right answer turns into a refusal", right, Answer{Code: "0A000"}, true},
		{"an accepted answer changes", reasoned, rows("0"), true},
		{"an accepted answer turns right", reasoned, rows("1"), true},
		{"a plan changes", plan, rows("Sort", "Seq Scan"), false},
		{"a plan fails", plan, Answer{Code: "0A000"}, true},
		{"a counter changes", counter, rows("8"), false},
		{"a counter has no row", counter, rows(), true},
	} {
		for _, e := range []edition{first, laterServer, laterScript} {
			now := play(e, c.sql, c.answer)
			changes := strings.Join(now.changes(was, now.pins(e, was)), "\n")
			if c.fails && !strings.Contains(changes, c.sql) || !c.fails && changes != "" {
				t.Errorf("%s in the edition %v: the gate says %q", c.name, e, changes)
			}
		}
	}
}

// psql writes names into statements that have PostgreSQL's OIDs in them.
func TestKeysIgnoreOIDs(t *testing.T) {
	if a, b := (keys{}).next("TABLE pg_toast.pg_toast_56682"), (keys{}).next("TABLE pg_toast.pg_toast_77189"); a != b {
		t.Errorf("one statement has the keys %s and %s", a, b)
	}
}

func TestTranslation(t *testing.T) {
	oid := func(number string) Answer {
		return Answer{Results: []Result{{Types: []uint32{oidType}, Rows: [][]string{{"=" + number}}}}}
	}
	n := newTranslation("SELECT 100000;")
	n.learn("", oid("100000"), oid("16400"))
	n.learn("", oid("16401"), Answer{Code: "42P01"})
	n.learn("SELECT txid_current() AS committed ", oid("900"), oid("5"))
	for sql, want := range map[string]string{
		"SELECT f('100000')":      "SELECT f('16400')",
		"SELECT f('16401')":       "SELECT f('" + noSuchOID + "')",
		"SELECT 100000;":          "SELECT 100000;",
		"SELECT txid_status(900)": "SELECT txid_status(5)",
		"SELECT 900":              "SELECT 900",
	} {
		if got := n.translate(sql); got != want {
			t.Errorf("translate(%q) = %q, want %q", sql, got, want)
		}
	}
}
